"""Renders a plan's one list of proposals, with the drafts and the buttons of its call for projects."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from flask import render_template

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.plans.projects.call.forms import SendingForm
from saanphaen.web.plans.projects.call.page import CallView, find_open_call
from saanphaen.web.plans.projects.cluster_offers.access import open_proposals
from saanphaen.web.plans.projects.cluster_offers.forms import ReplyForm
from saanphaen.web.plans.projects.cluster_offers.page import received_offers_context
from saanphaen.web.plans.projects.cluster_offers.table import TableQuery
from saanphaen.workflows.plans.content.call.drafts import Draft, proposing_offices
from saanphaen.workflows.plans.content.projects.summaries import summary_of
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.schedule.cycles import plan_key

DRAFTS_PER_PAGE: Final = 200


def render_proposals(cycle: str, unit: str, reply: ReplyForm | None = None, sending: SendingForm | None = None) -> str:
    """Render the list, with the form that was refused. An office sees only its own drafts and proposals."""
    with reading() as read:
        call = find_open_call(read, get_document(read.session, plan_key(cycle, unit)))
        space, office = open_proposals(read, cycle, unit, is_invited=bool(call and call.position))
        # An office's changed proposal is listed once, with the drafts that it has yet to send.
        drafts = _matching_drafts(call) if call else []
        unsent = {draft.project.uid for draft in drafts} if office else set()
        return render_template(
            "projects/proposals.html",
            space=space,
            form=reply or ReplyForm(),
            **received_offers_context(read, space, office, unlisted_uids=unsent)
            | (_call_context(read, call, drafts, sending) if call else {}),
        )


def _matching_drafts(call: CallView) -> list[Draft]:
    query = TableQuery()
    if query.group or query.issue:
        return []
    return [draft for draft in call.drafts if draft.is_unsent and query.matches(draft.office, draft.project.body.name)]


def _call_context(
    read: Reading, call: CallView, drafts: Sequence[Draft], sending: SendingForm | None
) -> dict[str, Any]:
    return {
        "project_call": call,
        "drafts": drafts,
        "sendable_uids": {draft.project.uid for draft in drafts if call.may_send(draft)},
        "draft_page": offset_page("drafts", len(drafts), size=DRAFTS_PER_PAGE),
        "draft_summaries": call.content.map_projects(summary_of),
        "sending": sending or SendingForm(proposing_offices(read.session, call.plan) if drafts else {}),
    }
