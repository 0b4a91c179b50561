"""Finds out whether the user can withdraw a completed task, and otherwise explains why not and what to do instead."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import (
    EngineError,
    InstanceNotActive,
    InstanceState,
    NotAuthorized,
    Task,
    TaskFilter,
    TaskFollowed,
    TaskState,
)
from saanphaen.web.core.composition import (
    Reading,
    composition,
    current_access,
    directory,
    present_user,
    reading,
    trying,
)
from saanphaen.web.core.display.instance_labels import AUDIT_ENTRY_LABELS
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.permissions.visibility import is_own_task
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.withdrawals.kinds import Refusal, withdrawal_url
from saanphaen.web.processes.tasks.assignees import describe_task_holders
from saanphaen.web.processes.tasks.page_sections.recorded_decisions import decisions_recorded_by
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.deadlines.conversation.models import ENTRY_KIND
from saanphaen.workflows.deadlines.conversation.queries import unanswered_return_requests
from saanphaen.workflows.deadlines.conversation.return_requests import find_holding_tasks, why_not_ask_approvers
from saanphaen.workflows.plans.content.ownership.assigned_parts import PROPOSE
from saanphaen.workflows.plans.data_requests.queries import request_of_task
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.process.correction_notes.errors import OriginalNotFound
from saanphaen.workflows.plans.process.correction_notes.originals import correctable_original
from saanphaen.workflows.plans.process.withdrawing_answers import try_withdrawal, why_not_withdraw_answer
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind
from saanphaen.workflows.plans.rules.paper_source import is_from_paper
from saanphaen.workflows.processes.final_steps import Dependent, FinalReason
from saanphaen.workflows.processes.tasks.approvals import is_with_approvers

_MAX_LINKS: Final = 5
# The obstacles that the holder of the next task can remove.
_REMOVABLE: Final = ("task_claimed", Dependent.NEXT_TASK, Dependent.AGENDA, Dependent.PREPARED)
REASONS: Final[Mapping[str, object]] = {
    FinalReason.SIGNED: _l("A signature, a publication or a transfer cannot be withdrawn."),
    FinalReason.SEALED: _l("This step froze an edition and sent it on. Changes go into a new edition."),
    FinalReason.DECIDED: _l("This step recorded a decision. Only a correction or a new decision can change it."),
    FinalReason.RECORDED: _l("This step saved records. Correct or withdraw them on their own page."),
    Dependent.AGENDA: _l("The next step is on the agenda of a meeting. The secretary must remove it first."),
    Dependent.NEXT_TASK: _l("Somebody has started to work on the next step."),
    Dependent.PREPARED: _l("The next step has pinned remarks or a waiting paper record. These must be removed first."),
    Dependent.RECORD: _l("What this step recorded has been used or changed since."),
    "other_instance": _l("This step has already sent its result to another process."),
    "automatic_step": _l("An automatic step that cannot be withdrawn has followed this task."),
    "instance_ended": _l("The process of this task has ended."),
    "instance_suspended": _l("This case is paused. It must be resumed first."),
}


@dataclass(frozen=True, slots=True)
class WithdrawalOffer:
    """What the page of a completed task offers: its withdrawal, or else the reason why that is not possible."""

    refusal: Refusal | None
    is_being_approved: bool  # The task is a request that must be asked back, and takes no correction.


def find_withdrawal_offer(task: Task) -> WithdrawalOffer | None:
    """Return the offer for a task that the user's position has completed. It may try the withdrawal and roll it back.

    Call this while no transaction is open.
    """
    if task.state is not TaskState.COMPLETED or not is_own_task(present_user(), task):
        return None
    with reading(hand_on=True) as read:
        error: EngineError | DomainError | None = why_not_withdraw_answer(read, task, current_user.actor)
        is_being_approved = is_with_approvers(read, task)
    if error is None:
        with trying() as trial:
            error = try_withdrawal(trial, task.id)
    return WithdrawalOffer(_describe_refusal(task, error) if error else None, is_being_approved)


def explain_refusal(task_id: str, error: EngineError) -> Refusal:
    """Return the reason for the withdrawal page. If the work cannot be asked back, link to its correction."""
    with reading(hand_on=True) as read:
        task = read.tasks.get(task_id)
    refusal = _describe_refusal(task, error)
    if refusal.links or task.state is not TaskState.COMPLETED:
        return refusal
    with reading() as read:
        return Refusal(refusal.reason, _correction_links(read, task))


def _describe_refusal(task: Task, error: EngineError | DomainError) -> Refusal:
    """Return the reason, with the links that can still get the work back."""
    if task.state is TaskState.CANCELLED:
        return Refusal(_("This task has ended without anybody finishing it."))
    if task.state is not TaskState.COMPLETED:
        return Refusal(_("This task is still open. You can continue on its page."))
    with reading(hand_on=True) as read:
        if refusal := _describe_special_case(read, task, error):
            return refusal
    holding_tasks: list[Task] = []
    if _is_removable(error):
        with trying() as trial:
            holding_tasks, remaining_error = find_holding_tasks(trial, task.id)
        error = remaining_error or error
    with reading(hand_on=True) as read:
        links = _ask_back_links(read, task, holding_tasks) if _is_removable(error) else []
        return Refusal(describe_obstacle(read, task, error), links)


def _describe_special_case(read: Reading, task: Task, error: EngineError | DomainError) -> Refusal | None:
    """Return the refusal if the case has stopped, or if the task has its own way back."""
    state = read.instances.get_many([task.instance_id])[task.instance_id].state
    if state is InstanceState.CANCELLED:
        return Refusal(str(REASONS["instance_ended"]))
    if isinstance(error, NotAuthorized):
        return Refusal(_describe_missing_permission(read, task))
    if is_with_approvers(read, task) and why_not_ask_approvers(read, task, current_user.actor) is None:
        refusal = _describe_open_approval(read, task)
        is_paused = state is InstanceState.SUSPENDED
        return Refusal(str(REASONS["instance_suspended"]), refusal.links) if is_paused else refusal
    if url := _submission_url(read, task):
        advice = _("To change these proposals, withdraw the submission. Once the collection has closed, ask a planner.")
        return Refusal(advice, [(_("Withdraw the submission"), url)])
    return None


def _describe_open_approval(read: Reading, request: Task) -> Refusal:
    """Offer to ask for a request back, or to stop asking if the user has already done so."""
    unanswered = unanswered_return_requests(read.session, request.instance_id)
    if asked := next((note for note in reversed(unanswered) if note.author == current_user.person_id), None):
        reason = _("You have asked the approvers to give this request back: “%(text)s”", text=asked.text)
        return Refusal(reason, [(_("Withdraw the request to have it back"), withdrawal_url(ENTRY_KIND, asked.id))])
    url = url_for("corrections.add", original_kind=OriginalKind.TASK, original_key=request.id)
    reason = _("This request has moved on, and only an approver can give it back now.")
    return Refusal(reason, [(_("Ask to have it back"), url)])


def _is_removable(error: EngineError | DomainError) -> bool:
    return isinstance(error, TaskFollowed) and error.facts.get("kind") in _REMOVABLE


def _ask_back_links(read: Reading, task: Task, holding_tasks: list[Task]) -> list[tuple[str, str]]:
    if task.completed_by != current_user.person_id:
        return []
    holders = describe_task_holders(read, holding_tasks, reader=current_user)
    action = _("Ask to have it back")
    return [
        (f"{action}: {holders[later.id]}", url_for("conversation.ask_back", task_id=later.id))
        for later in holding_tasks[:_MAX_LINKS]
    ]


def _correction_links(read: Reading, task: Task) -> list[tuple[str, str]]:
    """Link to the correction of the task's decisions, or else to a correction note and the record's page."""
    recorded = decisions_recorded_by(read, current_user, task)
    decisions = [line.versions[-1] for line in recorded.lines if line.can_correct] if recorded else []
    if len(decisions) > 1:
        return [(_("Correct the record"), url_for("tasks.show", task_id=task.id))]
    if decisions:
        return [(_("Correct the record"), url_for("tasks.ask_correction", task_id=task.id, decision=decisions[0].id))]
    links: list[tuple[str, str]] = []
    with suppress(OriginalNotFound):
        original = correctable_original(read, current_user.actor, OriginalKind.TASK, task.id)
        note_url = url_for("corrections.add", original_kind=original.kind, original_key=original.key)
        links.append((_("Add a correction"), note_url))
    request = request_of_task(read.session, task.id)
    if request and current_access(DataAccess).may_read(request.catalogue):
        links.append((_("Open the data request"), url_for("data_requests.show", request_id=request.id)))
    elif task.business_key:
        subjects = composition().panels.subjects(read, [task.business_key])
        links += [(subject.title, subject.url or "") for subject in subjects.values()]
    return [(label, url) for label, url in links if url]


def _submission_url(read: Reading, task: Task) -> str:
    """Return the page that withdraws the proposals of a task, while their collection is open."""
    still_asked = TaskFilter(instance_id=task.instance_id, element_id=PROPOSE)
    if task.element_id != PROPOSE or not read.tasks.find(still_asked, limit=1):
        return ""
    plan = find_document(read.session, task.business_key or "")
    return withdrawal_url("submission", plan.id) if plan else ""


def _describe_missing_permission(read: Reading, task: Task) -> str:
    if is_from_paper(read.session, task.id):
        return str(_("A confirmed paper record cannot be withdrawn."))
    if task.completed_by == current_user.person_id:
        return str(_("In your current position you may not do this task. Switch to the one in which you finished it."))
    return str(_("Only the position that completed a task can withdraw it."))


def describe_obstacle(read: Reading, task: Task, error: EngineError | DomainError) -> str:
    """Say what prevents reopening. `task` supplies the diagram that names the steps."""
    if isinstance(error, DomainError):
        return describe_form_refusal(error, error.status)
    facts = error.facts
    kind = "instance_suspended" if isinstance(error, InstanceNotActive) else str(facts.get("kind") or "")
    if kind == FinalReason.RECORDED and request_of_task(read.session, task.id):
        return str(
            _(
                "Your figures are already in the catalogue. To change one, open the data request, select the figure, "
                "and choose “Correct a value” under “More”."
            )
        )
    if kind in REASONS:
        return str(REASONS[kind])
    acted_at = facts.get("at")
    if not isinstance(acted_at, dt.datetime):
        return str(_("The case has moved on, so this task can no longer be withdrawn."))
    actor_id = str(facts.get("by") or "")
    element = read.deployments.process(task.definition_id).elements.get(str(facts.get("element_id") or ""))
    step = translated(element.name) if element is not None else ""
    actor_name = directory().names_of(read.session, [actor_id]).get(actor_id, "")
    action = ": ".join(filter(None, [labels.history_entry_label(kind, actor_id, AUDIT_ENTRY_LABELS), step]))
    description = " · ".join(filter(None, [action, actor_name, date_time(acted_at)]))
    if kind in _REMOVABLE:
        return f"{REASONS[Dependent.NEXT_TASK]} ({description})"
    return str(_("The task can no longer be withdrawn, because it has been acted on: %(what)s.", what=description))
