"""The page of one project that is proposed in an annual action plan.

It shows the project editor with this year's budget request, its evidence of readiness and the results of the rules.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from flask import redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.budget.action_plans.funding_conflicts import funding_conflicts
from saanphaen.web.budget.action_plans.proposals.forms import ProposalForm, ministries_in
from saanphaen.web.budget.action_plans.proposals.loading import blueprint, load_proposal_workspace, writable_plan_key
from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirm_questions import amount_question
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.checks.display import unresolved_findings
from saanphaen.web.plans.plan_page.shown_version import shows_edition
from saanphaen.web.plans.projects.project_views import project_of, render_project_page
from saanphaen.workflows.budget.action_plans.proposals import editing
from saanphaen.workflows.budget.action_plans.rules.checks import edition_checks
from saanphaen.workflows.budget.action_plans.rules.results import ProjectCheck
from saanphaen.workflows.core.money import is_implausible
from saanphaen.workflows.plans.content.annual.requests import basis_of, request_of, requested_amount
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.project_names import infer_kind_of_work
from saanphaen.workflows.plans.content.objects.tree import Content, Item


@blueprint.get("/proposals/<uid>")
@signed_in
@describe_route(_l("This year's request"), expect.ACTION_PLAN_STAFF)
@shows_edition
def show(document_id: int, uid: str) -> str:
    """Show a proposal. The uid of an activity shows its project."""
    return _render_proposal(document_id, uid)


@blueprint.post("/proposals/<uid>")
@signed_in
@takes_files
@describe_route(_l("Save and check"), expect.ACTION_PLAN_DRAFTERS.checked)
def save(document_id: int, uid: str) -> Response | tuple[str, int]:
    """Save the request and its evidence in one transaction."""
    with reading() as read:
        key = writable_plan_key(read, document_id)
        workspace, _office = load_proposal_workspace(read, document_id)
        project = project_of(workspace, uid)
        check = edition_checks(read.session, workspace.document, workspace.whole).get(project.uid)
    form = _form(project, check)
    if not (saved := form.submit(lambda uow: form.save(uow, key, project.uid))):
        return _render_proposal(document_id, uid, form), form.status
    confirm_edit(saved.result, _("The request is saved and checked."))
    return redirect(url_for(".show", document_id=document_id, uid=uid), code=303)


def _form(project: Item[Project], check: ProjectCheck | None) -> ProposalForm:
    return ProposalForm(request_of(project.body), [evidence.kind for evidence in check.evidence] if check else [])


def _amount_question(content: Content, project: Item[Project]) -> str:
    """Ask about an implausible amount on the page itself, because the editor saves while the user types."""
    amount = requested_amount(content, project)
    basis = basis_of(content)
    envelope = basis.envelope if basis and not request_of(project.body).ministry else None
    is_doubtful = is_implausible(amount) or amount > (envelope or amount)
    return amount_question(_("Budget requested (baht)"), amount) if is_doubtful else ""


def _render_proposal(document_id: int, uid: str, refused_form: ProposalForm | None = None) -> str:
    with reading() as read:
        workspace, office = load_proposal_workspace(read, document_id, about=uid)
        project = project_of(workspace, uid)
        full_content = workspace.whole
        saved = request_of(project.body)
        check = edition_checks(read.session, workspace.document, full_content, workspace.sealed).get(project.uid)
        suggested = saved.facts.works or (infer_kind_of_work(project.body.name) if workspace.may_write else None)
        form = refused_form or _form(project, check)
        findings = [] if office else unresolved_findings(full_content, project_uids=[project.uid])
        # Findings with an `other` project report possible duplicates. An office does not see them.
        duplicate_findings = [pending for pending in findings if pending.finding.other]
        context: dict[str, Any] = {
            "saved_request": saved,
            "request_form": form,
            "chosen_facts": form.chosen_facts(replace(saved.facts, works=suggested)),
            "check": check,
            "conflicts": funding_conflicts(read, full_content, office.reads if office else None),
            "amount": requested_amount(full_content, project),
            "ministries": ministries_in(workspace.content),
            "question": _amount_question(full_content, project),
            "evidence_key": editing.evidence_key,
            "duplicate_findings": [
                pending for pending in duplicate_findings if project.uid in (pending.finding.uid, pending.finding.other)
            ],
        }
        if office is None:
            project_content = full_content.narrowed_to_project(uid)
            workspace = replace(workspace, content=project_content, whole=project_content)
        return render_project_page(
            read, workspace, office, project, focus=uid, template="action_plans/proposals/show.html", **context
        )
