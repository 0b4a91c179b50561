"""Asks for more time, and grants or declines it. A request never pauses the deadline.

A day off that is asked for or granted is stored as the next working day. If two people answer a request at once, the
first answer counts and the other person is told.
"""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from saanphaen.engine import NotAuthorized, Task
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.conversation.commands import checked_text, lock_conversation, save_note, settle_note
from saanphaen.workflows.deadlines.conversation.errors import (
    CauseNotDescribed,
    DeadlineIsFixed,
    NewDueDateRefused,
    NoteAlreadyAnswered,
    PastSafeDate,
)
from saanphaen.workflows.deadlines.conversation.models import CaseNote, NoteKind
from saanphaen.workflows.deadlines.conversation.permissions import TASK_SIDE
from saanphaen.workflows.deadlines.conversation.queries import find_delay, task_notes
from saanphaen.workflows.deadlines.conversation.time_rules import (
    Extension,
    applicable_day,
    find_safe_date,
    may_decide,
    may_grant_until,
    time_rule_for,
)
from saanphaen.workflows.deadlines.due_dates import DeadlineState, DeadlineView, find_deadline
from saanphaen.workflows.deadlines.due_dates.extensions import GRANT_AUTHORITY, Order, Orders
from saanphaen.workflows.deadlines.overview.board import NonWorkingDaysLookup
from saanphaen.workflows.deadlines.overview.delay_causes import Cause, record_cause, store_cause
from saanphaen.workflows.deadlines.overview.visibility import VisibleUnits
from saanphaen.workflows.deadlines.overview.worklist import WorkItem
from saanphaen.workflows.organization.authority import GRANT_TIME

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_GRANT: Final = dt.timedelta(days=366)


def request_time(uow: UnitOfWork, task_id: str, until: dt.date | None, cause: Cause, text: str = "") -> CaseNote:
    """Give the cause of a delay and, with `until`, ask for a later due date. The board gets only the cause's code.

    The note replaces the task's open request, whoever made it. Without `until`, it therefore withdraws that request.

    Raises:
        NotAuthorized: The actor does not have the task.
        DeadlineIsFixed: The deadline is not running, or is statutory.
        NewDueDateRefused: The day is not later, has passed or is too far away.
    """
    task, writer = lock_conversation(uow, task_id)
    if not writer.is_holder:
        raise NotAuthorized(act="request_time", task_id=task_id)
    deadline = _running_deadline(uow, task)
    text = _checked_explanation(cause, text)
    note = CaseNote(kind=NoteKind.REQUEST, text=text, side=TASK_SIDE, cause=Cause(cause), until=until)
    if until is not None:
        rule = time_rule_for(uow, task, deadline)
        if rule.extension is Extension.FIXED:
            raise DeadlineIsFixed(field="until")
        note.until = _checked_day(uow, deadline, until)
        note.deciders = ",".join(sorted(rule.deciders))
        note.awaits_answer = True
    store_cause(uow, deadline.id, deadline.due, cause)
    saved = save_note(uow, task, note)
    for earlier in task_notes(uow.session, task_id):
        if earlier.kind == NoteKind.REQUEST and earlier.awaits_answer and earlier.id != saved.id:
            settle_note(uow, task, earlier)
    return saved


def explain_delay(
    uow: UnitOfWork,
    extent: VisibleUnits,
    work_item: WorkItem,
    cause: str,
    text: str,
    *,
    days_off_of: NonWorkingDaysLookup,
) -> CaseNote:
    """Record why a step of the actor's office is late. The text stays on the task's side, and a request stays open."""
    task, _writer = lock_conversation(uow, work_item.task_id)
    record_cause(uow, extent, work_item.deadline_id, cause, days_off_of=days_off_of)
    text = _checked_explanation(cause, text)
    note = CaseNote(kind=NoteKind.REQUEST, text=text, side=TASK_SIDE, cause=cause)
    return save_note(uow, task, note)


def grant_time(
    uow: UnitOfWork, task_id: str, until: dt.date, text: str = "", *, request_id: int | None = None
) -> CaseNote:
    """Extend a deadline, which also answers its open request. `request_id` is the request that the actor saw.

    Raises:
        NotAuthorized: The actor may not give this task time, has the task, or made the request.
        DeadlineIsFixed: Only an official order can extend the deadline.
        NoteAlreadyAnswered: Somebody else answered first.
        NewDueDateRefused: The day is not later, has passed or is too far away.
        PastSafeDate: The day would make the plan late, and the actor does not head the province or cluster.
    """
    task, writer = lock_conversation(uow, task_id)
    deadline = _running_deadline(uow, task)
    rule = time_rule_for(uow, task, deadline)
    if rule.extension is not Extension.LOCAL:
        raise DeadlineIsFixed
    if not may_decide(uow, task, rule, writer):
        raise NotAuthorized(act=GRANT_TIME, task_id=task_id)
    request = _request_to_answer(uow, task, request_id)
    until = _checked_day(uow, deadline, until)
    if not may_grant_until(writer.positions, until, find_safe_date(uow, task)):
        raise PastSafeDate(field="until")
    note = _save_answer(uow, task, request, until, text)
    order = Order(
        number=str((request or note).id),
        dated=day_of(uow.now),
        authority=GRANT_AUTHORITY,
        reason=str(request.cause if request else Cause.OTHER),
    )
    Orders(areas_of).extend(uow, task_id, order, until, action=GRANT_TIME)
    return note


def decline_time(uow: UnitOfWork, task_id: str, request_id: int, text: str = "") -> CaseNote:
    """Decline a request for time.

    Raises:
        NotAuthorized: The request does not go to the actor.
        NoteAlreadyAnswered: Somebody else answered first.
    """
    task, writer = lock_conversation(uow, task_id)
    if not may_decide(uow, task, time_rule_for(uow, task, _running_deadline(uow, task)), writer):
        raise NotAuthorized(act=GRANT_TIME, task_id=task_id)
    return _save_answer(uow, task, _request_to_answer(uow, task, request_id), None, text)


def extend_by_order(uow: UnitOfWork, task_id: str, order: Order, until: dt.date) -> dt.date:
    """Record an official order that extends a deadline, answer the open request, and return the day that applies."""
    request = find_delay(uow.session, task_id).open_request
    until = Orders(areas_of).extend(uow, task_id, order, until)
    if request is not None:
        uow.session.refresh(request)  # The task is locked now, and somebody may have answered before that.
        if request.awaits_answer:
            _save_answer(uow, uow.tasks.get(task_id), request, until, "")
    return until


def _checked_explanation(cause: str, text: str) -> str:
    if cause == Cause.OTHER and not text.strip():
        raise CauseNotDescribed
    return checked_text(text, required=False)


def _running_deadline(uow: UnitOfWork, task: Task) -> DeadlineView:
    deadline = find_deadline(uow.session, task.id)
    if deadline is None or deadline.state is not DeadlineState.RUNNING:
        raise DeadlineIsFixed
    return deadline


def _checked_day(uow: UnitOfWork, deadline: DeadlineView, until: dt.date) -> dt.date:
    until = applicable_day(uow, deadline, until)
    earliest = max(day_of(deadline.due) + dt.timedelta(days=1), day_of(uow.now))
    if not earliest <= until < earliest + MAX_GRANT:
        raise NewDueDateRefused(field="until")
    return until


def _request_to_answer(uow: UnitOfWork, task: Task, request_id: int | None) -> CaseNote | None:
    request = find_delay(uow.session, task.id).open_request
    if request_id is not None and (request is None or request.id != request_id):
        raise NoteAlreadyAnswered
    if request is not None and request.author == uow.actor.id:
        raise NotAuthorized(act=GRANT_TIME, task_id=task.id)
    return request


def _save_answer(uow: UnitOfWork, task: Task, request: CaseNote | None, until: dt.date | None, text: str) -> CaseNote:
    kind = NoteKind.GRANT if until else NoteKind.REFUSAL
    note = CaseNote(kind=kind, text=checked_text(text, required=False), side=TASK_SIDE, until=until)
    if request is not None:
        settle_note(uow, task, request)
        note.answers_id = request.id
        note.deciders = request.deciders
        note.responsible = request.responsible
    return save_note(uow, task, note)
