"""Describes the proposals and submissions that can be taken back. Their ID is that of the action plan."""

from __future__ import annotations

from typing import Final

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.budget.action_plans.proposals.list_forms import TickedProjectsForm
from saanphaen.web.budget.action_plans.proposals.loading import accessible_plan, load_proposal_workspace
from saanphaen.web.budget.labels import amount
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.workflows.budget.action_plans.proposals.editing import withdraw_proposals
from saanphaen.workflows.budget.action_plans.proposals.submissions import withdraw_submission
from saanphaen.workflows.plans.content.annual.requests import requested_amount
from saanphaen.workflows.plans.content.objects.kinds import Project


def _ticked_proposals(read: Reading, document_id: int) -> Entry:
    workspace, _office = load_proposal_workspace(read, document_id)
    plan_key = workspace.document.plan_key
    uids = TickedProjectsForm().uids
    return Entry(
        action=_("Withdraw the proposals"),
        name=translated(workspace.document.title),
        url=url_for("proposals.index", document_id=document_id),
        done=_("Proposals withdrawn: %(count)s. You can restore them under “Changes”.", count=len(uids)),
        withdraw=lambda uow, reason: withdraw_proposals(uow, plan_key, uids, reason),
        consequences=[
            _(
                "“%(name)s” leaves the list, with its request of %(baht)s baht.",
                name=project.body.name,
                baht=amount(requested_amount(workspace.whole, project)),
            )
            for project in workspace.content.every(Project)
            if project.uid in uids
        ],
        is_in_effect=bool(uids),
        hidden_inputs=[("uid", uid) for uid in uids],
    )


def _submission(read: Reading, document_id: int) -> Entry:
    document = accessible_plan(read, document_id)
    return Entry(
        action=_("Withdraw the submission"),
        name=translated(document.title),
        url=url_for("proposals.index", document_id=document_id),
        done=_("Submission withdrawn"),
        withdraw=lambda uow, reason: withdraw_submission(uow, document, reason),
        consequences=[_("Your office keeps its proposals, and can change them and submit them again.")],
    )


PROPOSAL_ENTRIES: Final = (Withdrawable("proposals", _ticked_proposals), Withdrawable("submission", _submission))
