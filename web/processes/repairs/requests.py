"""The pages that list, show and answer repair requests, and set what needs two-person approval.

A repair is an administrator's manual change to a running process instance. The approval rule lists the actions (`acts`)
that a second administrator must approve.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import InstanceState, ObstacleCode, RepairRefused, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.display.instance_labels import element_names, title_of_plan_or_instance
from saanphaen.web.core.forms.change_commands import ACTION_LABELS, register_change_command, register_value_kind
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.forms.repair_fields import reason_problem
from saanphaen.web.core.pagination import cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.approvals import may_approve_repair
from saanphaen.web.core.permissions.route_guards import opens, requires_admin_or_auditor, requires_role
from saanphaen.web.core.record_forms import Checklist, EditForm, LongText
from saanphaen.web.core.record_forms.field_set import Submission
from saanphaen.web.core.task_forms import told
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.inputs import ReasonForm, RevisionAction, ShowAllQuery
from saanphaen.web.processes.repairs.preview import RepairSummary, preview_repair_plan, summarize_repair
from saanphaen.web.processes.repairs.values import InstanceValues
from saanphaen.web.processes.text.expressions.instance_data import known_values_of_bundle
from saanphaen.web.processes.text.repairs import describe_repair_obstacle, describe_repair_plan
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.organization.approvals.lifecycle import RequestAnswered
from saanphaen.workflows.organization.approvals.models import RequestState
from saanphaen.workflows.organization.approvals.rule_command import ChangeApprovalRule
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.safeguards.last_administrator import is_only_administrator, lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import (
    TWO_PERSON_DEFAULTS,
    actions_needing_approval,
    pending_rule_removals,
    relaxed_actions,
    saved_rule_versions,
)
from saanphaen.workflows.processes.repairs import (
    RepairRequested,
    approve_request,
    close_request,
    get_repair_request,
    list_repair_requests,
    with_current_state,
)

REQUESTS_PER_PAGE: Final = 25
RULES_SHOWN: Final = 10

# Register the title and the value labels with which the approval pages show a change of the rule.
register_change_command(ChangeApprovalRule, title=lambda _read, _command: str(ACTION_LABELS["lower_rule"]))
register_value_kind(
    "approval", lambda _read, code: _("Two-person approval") if code == "two" else _("No approval needed")
)


@dataclass(frozen=True, slots=True)
class RepairRequestRow:
    """A repair request with the title of its instance and a description of the repair."""

    request: RepairRequested
    title: str
    can_be_repaired: bool  # The instance is running, and is not paused.
    descriptions: Sequence[str]


class ApprovalRuleForm(EditForm[frozenset[str]]):
    """The actions that need a second person."""

    merges = False  # Saving also agrees to removing every action that is not ticked.

    acts = Checklist(
        _l("Two-person approval settings"),
        {act: ACTION_LABELS[act] for act in TWO_PERSON_DEFAULTS},
        required=False,
        one_of=True,
        name="act",
    )
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, height=2, stored=False)

    @override
    def values_of(self, acts: frozenset[str], /) -> Mapping[str, object]:
        return {"acts": acts}

    @override
    def lock(self, uow: UnitOfWork) -> frozenset[str]:
        lock_administration(uow.session)
        return actions_needing_approval(uow.session)

    @override
    def submission(self) -> Submission:
        """Ignore actions that this version does not know."""
        submission = super().submission()
        return submission | {"act": [act for act in submission.get("act", ()) if act in TWO_PERSON_DEFAULTS]}

    @override
    def check(self, _read: Reading, /) -> None:
        if problem := reason_problem(self.reason):
            self.add_error("reason", problem)


class RejectionForm(ReasonForm):
    """Rejects a request."""

    def __init__(self) -> None:
        super().__init__()
        self.change("reason", label=_("Reason for rejection"), name="note")


@blueprint.get("/processes/repairs")
@requires_admin_or_auditor
@describe_route(_l("Repair requests"), expect.ADMINS_AND_AUDITORS)
def repair_requests() -> str:
    """List the repair requests, newest first, with the two-person approval settings."""
    with reading() as read:
        return _render_list(read, ApprovalRuleForm(actions_needing_approval(read.session)))


@blueprint.post("/processes/repairs/rule")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Configure two-person approval"), expect.ADMINS)
def save_repair_rule() -> Response | tuple[str, int]:
    """Save which actions need two-person approval. Removing an action needs approval itself."""
    with reading() as read:
        form = ApprovalRuleForm(actions_needing_approval(read.session))
        # Saving the rule in force withdraws a removal that waits for a second administrator.
        had_pending_removals = bool(pending_rule_removals(read.session))
    saved = form.submit_change(lambda: ChangeApprovalRule(tuple(form.acts), form.reason))
    if saved is None:
        with reading() as read:
            return _render_list(read, form), form.status
    if saved.result:
        flash(_("Removing a requirement takes effect only after a second administrator agrees."), "due")
    else:
        confirm_edit(form.is_changed or had_pending_removals, _("Saved. This applies to all future repairs."))
    return redirect(url_for("processes.repair_requests"), code=303)


@blueprint.get("/processes/repairs/<int:request_id>")
@requires_admin_or_auditor
@describe_route(_l("Repair request"), expect.RECORD_ADMINS_AND_AUDITORS)
def repair_request(request_id: int) -> str:
    """Show a request: who asks for what and why, and what would happen now."""
    return _render_request(_load_request(request_id))


@blueprint.post("/processes/repairs/<int:request_id>/<any(approved, refused, withdrawn):answer>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Approve, reject or withdraw a repair"), expect.RECORD_ADMINS)
def answer_repair_request(request_id: int, answer: str) -> Response | tuple[str, int]:
    """Approve and apply a request, reject it with a reason, or withdraw it."""
    state = RequestState(answer)
    form = RejectionForm()
    with reading() as read:
        requested_repair = get_repair_request(read.session, request_id)
        may_approve = may_approve_repair(read, requested_repair.asked_by)
    if state is RequestState.REFUSED and not form.validate():
        return _render_request(requested_repair, form=form), form.status
    note = form.reason if state is RequestState.REFUSED else ""
    if state is RequestState.APPROVED and not may_approve:
        return _render_request(
            requested_repair, problem=_("You cannot approve your own request. Another administrator must approve it.")
        ), 403
    try:
        if state is RequestState.APPROVED:
            return _approve(requested_repair)
        transact(lambda uow: close_request(uow, request_id, state, note=note))
    except RequestAnswered:
        problem = _("Someone else has already acted on this. Check the current status.")
        if state is RequestState.REFUSED:
            return _render_request(_load_request(request_id), form=form, problem=problem), 409
        flash(problem, "due")
        return redirect(url_for("processes.repair_request", request_id=request_id), code=303)
    flash(
        _("Rejected. The requester has been notified.") if state is RequestState.REFUSED else _("Request withdrawn."),
        "done",
    )
    return redirect(url_for("processes.repair_requests"), code=303)


def _approve(requested_repair: RepairRequested) -> Response | tuple[str, int]:
    """Apply a repair as previewed. One that no longer fits is marked outdated and can be requested again."""
    revision = RevisionAction().revision
    try:
        transact(lambda uow: approve_request(uow, requested_repair.id, revision=revision))
    except RepairRefused:
        verdict = preview_repair_plan(requested_repair.plan)
        if verdict.possible or ObstacleCode.SUSPENDED in {obstacle.code for obstacle in verdict.obstacles}:
            problem = _("The case has moved on since you looked. This is what would happen now.")
            return _render_request(requested_repair, problem=problem if verdict.possible else ""), 409
        with reading() as read:
            names = _step_names(read, requested_repair)
        explanation = " ".join(
            dict.fromkeys(describe_repair_obstacle(obstacle, names) for obstacle in verdict.obstacles)
        )
        transact(lambda uow: close_request(uow, requested_repair.id, RequestState.OUTDATED, note=explanation))
        flash(_("The request is out of date, and nothing was changed: %(why)s", why=explanation), "late")
    else:
        flash(_("Approved and applied. See the history for details."), "done")
    return redirect(url_for("processes.repair_request", request_id=requested_repair.id), code=303)


def _render_list(read: Reading, form: ApprovalRuleForm) -> str:
    before = int_cursor("before", strict=True)
    show_all = ShowAllQuery().show_all
    repairs = list_repair_requests(read.session, waiting=not show_all, limit=REQUESTS_PER_PAGE + 1, before=before)
    page_repairs, pagination = cursor_page("before", repairs, REQUESTS_PER_PAGE, lambda repair: repair.id)
    saved_rules = saved_rule_versions(read.session, limit=RULES_SHOWN)
    is_sole_administrator = is_only_administrator(read.session, current_user.person_id, read.now)
    allows_self_approval = composition().settings.single_administrator and not is_sole_administrator
    people = {person_id or "" for repair in repairs for person_id in (repair.asked_by, repair.answered_by)} | {
        rule.saved_by for rule in saved_rules
    }
    rows = [_describe_request(read, repair) for repair in page_repairs]
    return render_template(
        "processes/repairs.html",
        lines=[row for row in rows if show_all or row.request.is_waiting],
        pagination=pagination,
        show_all=show_all,
        names=directory().names_then(read.session, people),
        action_labels={act: ACTION_LABELS[act] for act in TWO_PERSON_DEFAULTS},
        pending_removals=pending_rule_removals(read.session),
        relaxed_actions=relaxed_actions(read.session),
        allows_self_approval=allows_self_approval,
        actions_needing_approval=form.record,
        rules=saved_rules,
        form=form,
    )


def _load_request(request_id: int) -> RepairRequested:
    with reading() as read:
        return get_repair_request(read.session, request_id)


def _render_request(requested_repair: RepairRequested, *, form: RejectionForm | None = None, problem: str = "") -> str:
    verdict = (
        preview_repair_plan(requested_repair.plan)
        if requested_repair.is_waiting and opens("processes.answer_repair_request")
        else None
    )
    with reading() as read:
        outcome: RepairSummary | None = None
        if verdict is not None:
            outcome = summarize_repair(read, requested_repair.plan, verdict)
        people = {requested_repair.asked_by, requested_repair.answered_by or ""}
        return render_template(
            "processes/repair_request.html",
            row=_describe_request(read, requested_repair),
            requested_repair=requested_repair,
            repair_summary=outcome,
            revision=verdict.revision if verdict is not None else 0,
            names=directory().names_then(read.session, people),
            requester_position=directory().capacity_title(read.session, requested_repair.capacity),
            may_approve=may_approve_repair(read, requested_repair.asked_by),
            is_own=requested_repair.asked_by == current_user.person_id,
            form=form or RejectionForm(),
            unsaved_answers=told(form.bound) if form and not requested_repair.is_waiting else (),
            problem=problem,
        )


def _step_names(read: Reading, requested_repair: RepairRequested) -> Mapping[str, str]:
    return element_names(read.deployments.process(read.instances.get(requested_repair.instance_id).definition_id))


def _describe_request(read: Reading, requested_repair: RepairRequested) -> RepairRequestRow:
    instance = read.instances.get(requested_repair.instance_id)

    def describe_values(values: Mapping[str, object], skipped_id: str | None) -> str:
        if skipped_id is None:
            return InstanceValues.load(read, instance).describe(values)
        known_values = known_values_of_bundle(read.deployments.bundle(instance.definition_id))
        return InstanceValues(known_values.results_of_step(skipped_id), {}, (), instance.process_id).describe(values)

    return RepairRequestRow(
        with_current_state(read, requested_repair),
        title_of_plan_or_instance(read, instance),
        instance.state is InstanceState.ACTIVE,
        describe_repair_plan(
            requested_repair.plan, requested_repair.places, _step_names(read, requested_repair), describe_values
        ),
    )
