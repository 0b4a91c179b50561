"""The rule that says whether a notification about a task still holds.

A sender applies it to each parcel just before sending, on every channel. The deadline listener applies it when a task
ends, moves or changes hands, so that the bell's entries are settled at once. An outdated notification is marked as read
and is not sent. One that still holds is sent with the present name, due date and delay. A dropped reminder is queued
again if it holds once more, for example after a withdrawn answer or migration.

In a notification's facts, `clock` is the deadline and `as` is the audience as which the person was notified.
"""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import Row, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.conversation.models import AWAITS_ANSWER, CaseNote, NoteKind, is_unanswered
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.escalation_recipients import find_recipients, ownership_of
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.due_dates.notifications import (
    SentReminder,
    lateness_facts,
    notified_about,
    sent_reminders,
)
from saanphaen.workflows.deadlines.due_dates.queries import deadline_rows
from saanphaen.workflows.deadlines.due_dates.states import DeadlineState
from saanphaen.workflows.notifications.delivery.dispatch import Parcel
from saanphaen.workflows.notifications.delivery.log import messages_on_channel
from saanphaen.workflows.notifications.kinds import Audience, MessageKind, NewTaskCause, TaskRemoval
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import Outdated, dismiss_notifications, free_keys, restore_notifications
from saanphaen.workflows.notifications.new_tasks.blocked_task_notices import check_blocked_task
from saanphaen.workflows.notifications.new_tasks.recipients import task_recipients
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, OrganizationPositions
from saanphaen.workflows.organization.positions.capacities import holders_of_any

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

Facts = Mapping[str, object]

_DEADLINE: Final = TaskDeadline.__table__.c
_ADVANCE_REMINDERS: Final = frozenset({MessageKind.DUE_SOON, MessageKind.DUE_TODAY})
_REMINDERS: Final = _ADVANCE_REMINDERS | {MessageKind.OVERDUE, MessageKind.OVERDUE_BELOW}
_ABOUT_TASKS: Final = frozenset({MessageKind.NEW_TASK, MessageKind.TAKEN_BACK})
_ASKING_NOTES: Final = frozenset({NoteKind.QUESTION, NoteKind.REQUEST, NoteKind.RETURN_REQUEST})
_ANSWERS_ABOUT_TIME: Final = frozenset({NoteKind.GRANT, NoteKind.REFUSAL})
_DEADLINES_PER_QUERY: Final = 50  # The database looks up every combination of their people and keys.


class CheckedParcel(NamedTuple):
    """A parcel with only the messages that still hold, and the reasons for the others by notification ID."""

    parcel: Parcel
    outdated: Mapping[int, Outdated]


def check_parcels(read: UnitOfWork, parcels: Sequence[Parcel]) -> list[CheckedParcel]:
    """Check parcels against the present state. Of several reminders about one due date, only the last is sent."""
    messages = [message for parcel in parcels for message in parcel.messages]
    state = _PresentState(read, messages)
    reminders_sent = sent_reminders(
        read.session, {_deadline_id(message) for message in messages if _is_reminder(message)}
    )
    return [_check_parcel(parcel, state, _superseded_ids(read.session, parcel, reminders_sent)) for parcel in parcels]


def _superseded_ids(session: Session, parcel: Parcel, reminders_sent: Mapping[int, Sequence[SentReminder]]) -> set[int]:
    """Return a parcel's reminders that a later one about the same due date follows on the same channel."""
    reminders = list(filter(_is_reminder, parcel.messages))
    keys: set[str] = set()
    for message in reminders:
        since = {sent.key for sent in reminders_sent.get(_deadline_id(message), ()) if sent.at >= message.created_at}
        if len(since) > 1:  # One of them is the message's own.
            keys |= since
    newest_ids = {
        _due_date_key(facts): message_id for message_id, facts in messages_on_channel(session, parcel, keys).items()
    }
    return {message.id for message in reminders if newest_ids.get(_due_date_key(message.facts), 0) > message.id}


def _is_reminder(message: NotificationMessage) -> bool:
    return message.kind in _REMINDERS and "clock" in message.facts


def _deadline_id(message: NotificationMessage) -> int:
    return int(str(message.facts["clock"]))


def _check_parcel(parcel: Parcel, state: _PresentState, superseded: Collection[int]) -> CheckedParcel:
    messages = []
    outdated = {}
    for message in parcel.messages:
        verdict = state.check(parcel.person, message)
        if isinstance(verdict, Outdated):
            outdated[message.id] = verdict
        elif message.id in superseded:
            outdated[message.id] = Outdated.SUPERSEDED
        else:
            messages.append(replace(message, facts=verdict))
    return CheckedParcel(replace(parcel, messages=tuple(messages)), outdated)


def settle_notifications(deadline_ids: Sequence[int], uow: UnitOfWork) -> None:
    """Dismiss the outdated reminders, questions and requests of some deadlines, and restore reminders that hold."""
    for start in range(0, len(deadline_ids), _DEADLINES_PER_QUERY):
        _settle(uow, deadline_ids[start : start + _DEADLINES_PER_QUERY])


def _settle(uow: UnitOfWork, deadline_ids: Collection[int]) -> None:
    session = uow.session
    people, keys = notified_about(session, deadline_ids)
    asking = (
        select(CaseNote.id, CaseNote.addressee, CaseNote.deciders, _DEADLINE.groups, _DEADLINE.assignee)
        .join(TaskDeadline, _DEADLINE.task_id == CaseNote.task_id)
        .where(_DEADLINE.id.in_(deadline_ids), AWAITS_ANSWER)
    )
    for note_id, addressee, deciders, groups, assignee in session.execute(asking).all():
        holders = holders_of_any(session, (deciders or groups).split(","), uow.now)
        people |= {addressee, assignee or "", *(holder.person for holder in holders)}
        keys.add(f"note:{note_id}")
    query = select(Notification.__table__).where(Notification.person_id.in_(people), Notification.key.in_(keys))
    person_by_id = {}
    messages = []
    for row in session.execute(query):
        person_by_id[row.id] = row.person_id
        messages.append(
            NotificationMessage(
                id=row.id,
                kind=MessageKind(row.kind),
                facts=json.loads(row.facts),
                created_at=row.created_at,
                read_at=row.read_at,
            )
        )
    state = _PresentState(uow, messages)
    verdicts = {message.id: state.check(person_by_id[message.id], message) for message in messages}
    outdated = {key: verdict for key, verdict in verdicts.items() if isinstance(verdict, Outdated)}
    dismiss_outdated(uow, outdated)
    read_reminders = {message.id for message in messages if message.kind in _REMINDERS and message.read_at}
    if holding := read_reminders - outdated.keys():
        restore_notifications(session, holding, now=uow.now)


def dismiss_outdated(uow: UnitOfWork, outdated: Mapping[int, Outdated]) -> None:
    """Mark notifications as read, and drop their queued deliveries on every channel."""
    ids_by_reason = defaultdict(list)
    for message_id, reason in outdated.items():
        ids_by_reason[reason].append(message_id)
    for reason, ids in ids_by_reason.items():
        query = select(Notification.id).where(Notification.id.in_(ids))
        dismiss_notifications(uow.session, query, reason=reason, now=uow.now)
        if reason is Outdated.UNBLOCKED:  # Their keys allow one notice a day, and a task may be blocked again today.
            free_keys(uow.session, ids)


class _PresentState:
    """The deadlines, notes and tasks that some notifications are about."""

    def __init__(self, read: UnitOfWork, messages: Sequence[NotificationMessage]) -> None:
        self._read = read
        self._deadlines: dict[Any, Row[Any]] = {}
        self._notes: dict[object, CaseNote] = {}
        if deadline_ids := {message.facts["clock"] for message in messages if "clock" in message.facts}:
            self._deadlines = dict(deadline_rows(read.session, deadline_ids))
        if note_ids := {message.facts["note_id"] for message in messages if "note_id" in message.facts}:
            notes = select(CaseNote).where(CaseNote.id.in_(note_ids))
            self._notes = {note.id: note for note in read.session.scalars(notes)}
        task_ids = {message.facts.get("task_id") for message in messages if message.kind in _ABOUT_TASKS}
        task_ids |= {note.task_id for note in self._notes.values()}
        self._tasks = read.tasks.named([str(task_id) for task_id in task_ids if task_id])
        all_task_ids = [*self._tasks, *(deadline.task_id for deadline in self._deadlines.values())]
        self._positions = CachedPositions(OrganizationPositions(), read.session, read.now, task_ids=all_task_ids)

    def check(self, person: str, message: NotificationMessage) -> Outdated | Facts:
        """Return why a person's notification is outdated, or else its facts as they stand now."""
        facts = message.facts
        deadline = self._deadlines.get(facts.get("clock"))
        task = self._tasks.get(str(facts.get("task_id")))
        note = self._notes.get(facts.get("note_id"))
        match message.kind:
            case kind if kind in _REMINDERS and deadline is not None:
                return self._check_reminder(person, message, deadline)
            case MessageKind.DUE_MOVED if deadline is not None:
                return self._check_moved_dates(person, facts, deadline)
            case MessageKind.NEW_TASK if task is not None:
                return self._check_new_task(person, facts, task)
            case MessageKind.TAKEN_BACK if task is not None and facts.get("count", 1) == 1:
                return _check_removal(person, facts, task)
            case MessageKind.TASK_NOTE if note is not None and facts.get("how") == note.kind:
                return _why_note_is_outdated(note, self._tasks[str(note.task_id)]) or facts
        return check_blocked_task(self._read, person, facts) if message.kind is MessageKind.NOBODYS_TASK else facts

    def _check_reminder(self, person: str, message: NotificationMessage, deadline: Row[Any]) -> Outdated | Facts:
        now = self._read.now
        if reason := self._why_deadline_has_changed(person, message.facts, deadline):
            return reason
        if message.kind in _ADVANCE_REMINDERS and message.created_at <= deadline.due < now:
            return Outdated.DATE_PASSED
        days_off = read_calendar(self._read.session, areas_of(self._read.session, deadline.unit)).non_working_days
        return {**message.facts, "name": deadline.name, **lateness_facts(deadline, days_off, now)}

    def _check_moved_dates(self, person: str, facts: Facts, deadline: Row[Any]) -> Outdated | Facts:
        """Check the first of the moved dates. If it is outdated, a message about several no longer names it."""
        reason = self._why_deadline_has_changed(person, facts, deadline)
        if reason and facts.get("count") != 1:
            return {**facts, "name": "", "due": None}
        return reason or facts

    def _why_deadline_has_changed(self, person: str, facts: Facts, deadline: Row[Any]) -> Outdated | None:
        if deadline.ended_at is not None:
            return Outdated.TASK_ENDED
        if deadline.state != DeadlineState.RUNNING or deadline.due != dt.datetime.fromisoformat(str(facts["due"])):
            return Outdated.DATE_MOVED
        return None if self._is_still_concerned(person, facts, deadline) else Outdated.WITH_OTHERS

    def _is_still_concerned(self, person: str, facts: Facts, deadline: Row[Any]) -> bool:
        """Return whether an owner still has the task or may claim it. A superior only has to be still in office."""
        session = self._read.session
        if facts["as"] != Audience.OWNER:
            return any(
                holder.person == person for holder in holders_of_any(session, [str(facts["group"])], self._read.now)
            )
        if deadline.assignee == person:
            return True
        if deadline.assignee not in {None, facts["assignee"]}:
            return False
        ownership = ownership_of(deadline, stays_local=read_escalation_policies(session).stays_local(deadline))
        candidates = find_recipients(self._positions, ownership, (Audience.GROUP,))
        return any(candidate.person == person for candidate in candidates)

    def _check_new_task(self, person: str, facts: Facts, task: Task) -> Outdated | Facts:
        """Check a new task. It is still news after its date has moved, so it is sent with the new date."""
        if task.ended_at is not None:
            return Outdated.TASK_ENDED
        if person not in task_recipients(task, self._positions):
            return Outdated.WITH_OTHERS
        is_claimed_again = facts.get("how") == NewTaskCause.GIVEN_BACK and task.assignee is not None
        is_released_again = facts.get("how") == NewTaskCause.HANDED_OVER and task.assignee is None
        if is_claimed_again or is_released_again:
            return Outdated.CHANGED_HANDS
        return {**facts, "name": task.name, "due": task.due_at.isoformat() if task.due_at else None}


def _check_removal(person: str, facts: Facts, task: Task) -> Outdated | Facts:
    """Check the news that a person has lost a task. Once a colleague has claimed it, they cannot claim it again."""
    is_open = task.ended_at is None
    how = facts.get("how")
    if how == TaskRemoval.WITHDRAWN and is_open:
        return Outdated.CHANGED_HANDS
    if how in {TaskRemoval.HANDED_ON, TaskRemoval.RELEASED} and task.assignee == person:
        return Outdated.CHANGED_HANDS
    if how == TaskRemoval.RELEASED and not is_open:
        return Outdated.TASK_ENDED
    if how == TaskRemoval.RELEASED and task.assignee:
        return {**facts, "how": TaskRemoval.HANDED_ON}
    return facts


def _why_note_is_outdated(note: CaseNote, task: Task) -> Outdated | None:
    is_asking = note.kind in _ASKING_NOTES and (note.kind != NoteKind.REQUEST or note.until is not None)
    if task.ended_at is not None and (is_asking or note.kind in _ANSWERS_ABOUT_TIME):
        return Outdated.TASK_ENDED
    if note.is_withdrawn or (is_asking and not is_unanswered(note, task.due_at)):
        return Outdated.NOTE_SETTLED
    if note.kind == NoteKind.GRANT and (task.due_at is None or day_of(task.due_at) != note.until):
        return Outdated.DATE_MOVED
    return None


def _due_date_key(facts: Facts) -> tuple[object, object]:
    return facts.get("clock"), facts.get("due")
