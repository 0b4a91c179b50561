"""The list of the projects proposed in an annual action plan, and changes to many of them at once.

The source is the edition of the five-year development plan from which projects are picked. Part 1 of the action plan
holds the key projects, and part 2 the others.
"""

from __future__ import annotations

from typing import Final

from flask import redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized, fold
from saanphaen.web.budget.action_plans.funding_conflicts import funding_conflicts
from saanphaen.web.budget.action_plans.proposals.forms import ministries_in
from saanphaen.web.budget.action_plans.proposals.list_forms import BulkChangeForm, ProposalsQuery
from saanphaen.web.budget.action_plans.proposals.loading import (
    accessible_plan,
    blueprint,
    load_proposal_workspace,
    pickable_projects,
    writable_plan_key,
)
from saanphaen.web.core.composition import present_user, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_count, confirm_outcome
from saanphaen.web.core.http.post_redirect_get import keep_page
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.withdrawals.notes import shown_notes
from saanphaen.web.core.withdrawals.views import withdrawal_page
from saanphaen.web.plans.checks.display import unresolved_findings
from saanphaen.web.plans.plan_page.shown_version import shows_edition
from saanphaen.web.plans.projects.office_notices import describe_change_by_others
from saanphaen.workflows.budget.action_plans.proposals.initial_content import (
    adopt_newest_source,
    find_source_edition,
    newest_source_edition,
)
from saanphaen.workflows.budget.action_plans.proposals.submissions import may_withdraw_submission
from saanphaen.workflows.budget.action_plans.proposals.withdrawal_notes import NOTE_KIND, withdrawal_keys
from saanphaen.workflows.budget.action_plans.rules.checks import edition_checks
from saanphaen.workflows.core.database.entry_notes.models import NoteAction
from saanphaen.workflows.plans.content.annual.requests import request_of, requested_amount
from saanphaen.workflows.plans.content.history.changes_by_others import find_changes_by_others
from saanphaen.workflows.plans.content.linking.planned_projects import find_drafted_plan
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.offers.permissions import office_among
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.projects.summaries import summary_of
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.states import FINAL_STATES

PROPOSALS_PER_PAGE: Final = 100


@blueprint.get("/proposals")
@signed_in
@describe_route(_l("Proposals"), expect.ACTION_PLAN_VIEWERS)
@shows_edition
def index(document_id: int) -> str:
    """List the proposals with their amounts and the results of the rules."""
    return _list_page(document_id, BulkChangeForm())


@blueprint.post("/proposals")
@signed_in
@describe_route(_l("Apply to the ticked projects"), expect.ACTION_PLAN_DRAFTERS.checked)
def change_many(document_id: int) -> Response | tuple[str, int]:
    """Apply one change to the ticked proposals, or withdraw them."""
    with reading() as read:
        key = writable_plan_key(read, document_id)
    form = BulkChangeForm()
    if form.action == "take_back" and form.validate():
        keep_page()
        return withdrawal_page("proposals", document_id)
    if not (saved := form.submit(lambda uow: form.apply(uow, key))):
        return _list_page(document_id, form), form.status
    count = saved.result
    messages = {
        "withdraw": _("Proposals withdrawn: %(count)s. You can restore them under “Changes”.", count=count),
        "decline": _("Proposals declined: %(count)s. You can restore them under “Changes”.", count=count),
        "return": _("Proposals returned to their offices: %(count)s", count=count),
    }
    confirm_count(count, len(set(form.uids)), messages.get(form.action, _("Projects saved: %(count)s", count=count)))
    query = ProposalsQuery()
    return redirect(url_for(".index", document_id=document_id, q=query.search or None, page=query.page), code=303)


@blueprint.post("/source")
@signed_in
@describe_route(_l("Use the newer edition"), expect.ACTION_PLAN_DRAFTERS)
def adopt_source(document_id: int) -> Response:
    """Move to the newest sealed edition of the development plan."""
    is_adopted = transact(lambda uow: adopt_newest_source(uow, accessible_plan(uow, document_id).plan_key))
    confirm_outcome(is_adopted, _("The action plan now uses the newest edition of the development plan."))
    return redirect(url_for(".index", document_id=document_id), code=303)


def _list_page(document_id: int, form: BulkChangeForm) -> str:
    query = ProposalsQuery()
    with reading() as read:
        document = accessible_plan(read, document_id)
        session = read.session
        try:
            workspace, office = load_proposal_workspace(read, document_id)
        except NotAuthorized:
            may_ask = document.state not in FINAL_STATES and bool(office_among(current_user.actor.groups, document))
            return render_template(
                "action_plans/proposals/not_shared.html", document=document, may_ask_planners=may_ask
            )
        summaries = workspace.whole.map_projects(summary_of)
        amounts = workspace.whole.map_projects(requested_amount)
        requests = {project.uid: request_of(project.body) for project in workspace.content.every(Project)}
        search_terms = fold(query.search).split()
        matching_uids = [uid for uid in requests if all(word in summaries[uid].search_text for word in search_terms)]
        page = offset_page("page", len(matching_uids), size=PROPOSALS_PER_PAGE)
        source = find_source_edition(session, document)
        page_uids = page.slice(matching_uids)
        checks = edition_checks(session, document, workspace.whole, workspace.sealed)
        findings = unresolved_findings(workspace.whole, project_uids=page_uids)
        # Findings with an `other` project report possible duplicates.
        pair_findings = [pending.finding for pending in findings if pending.finding.other]
        withdrawn = withdrawal_keys(
            session, document_id, workspace.whole.items, office.reads.office.unit if office else None
        )
        notes = [note for notes in shown_notes(NOTE_KIND, withdrawn).values() for note in notes]
        has_returns = any(note.action == NoteAction.RETURNED for note in notes)
        others_changes = (
            find_changes_by_others(session, document, workspace.whole, office.reads)
            if office and workspace.version.is_working_copy
            else []
        )
        return render_template(
            "action_plans/proposals/index.html",
            document=document,
            workspace=workspace,
            office=office,
            form=form,
            errors=form.errors,
            query=query,
            page=page,
            rows=[summaries[uid] for uid in page_uids],
            requests=requests,
            amounts=amounts,
            checks=checks,
            administration_count=sum(requests[uid].administration for uid in matching_uids),
            own_total=sum(amounts[uid] for uid in matching_uids if not requests[uid].ministry),
            ministry_total=sum(amounts[uid] for uid in matching_uids if requests[uid].ministry),
            possible_duplicate_uids={uid for finding in pair_findings for uid in (finding.uid, finding.other)},
            ministries=ministries_in(workspace.content),
            evidence_labels={
                evidence.kind: evidence.label for uid in page_uids if uid in checks for evidence in checks[uid].evidence
            },
            conflicts=funding_conflicts(read, workspace.whole, office.reads if office else None),
            has_draft=find_drafted_plan(session, workspace.whole.frame) is not None,
            source=source,
            source_title=source and get_document(session, source.plan).title,
            has_newer_source=newest_source_edition(session, document) not in (None, source),
            withdrawals=[note for note in notes if note.action == NoteAction.WITHDRAWN],
            answers=[note for note in notes if note.action != NoteAction.WITHDRAWN],
            returned=assigned_parts(read, document) if has_returns else {},
            may_withdraw=office
            and not office.open
            and may_withdraw_submission(session, document, present_user().actor.groups),
            candidates=pickable_projects(read, workspace, office),
            changes_by_others=[
                (change, description)
                for change in others_changes
                if (description := describe_change_by_others(change, workspace.whole))
            ],
        )
