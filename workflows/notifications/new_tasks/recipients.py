"""Decides who is notified about a batch of task events, based on who is responsible for each task now.

The events are rows of `QueuedTaskEvent`. Of their kinds, `TAKEN` means claimed, `TASK_ENDED` completed, and `LOST`
withdrawn or taken from the assignee. `GOES_ON` is a task that continues an earlier one after a repair. `LED_TO` is the
delayed event for a task that the user's own action opened. A case is an instance of a custom process.
"""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, and_, or_, select, update

from saanphaen.engine import SYSTEM, TaskState
from saanphaen.workflows.notifications.kinds import NewTaskCause
from saanphaen.workflows.notifications.messages import Notice, create_notifications
from saanphaen.workflows.notifications.models import UNREAD_NEW_TASK, Notification
from saanphaen.workflows.notifications.muting import Outdated, dismiss_notifications
from saanphaen.workflows.notifications.new_tasks.case_starters import build_case_notices, was_returned
from saanphaen.workflows.notifications.new_tasks.facts import build_new_task_notice, new_task_key
from saanphaen.workflows.notifications.new_tasks.incidents import build_incident_notices
from saanphaen.workflows.notifications.new_tasks.models import TaskEventKind
from saanphaen.workflows.notifications.new_tasks.removed_tasks import build_removal_notices
from saanphaen.workflows.notifications.new_tasks.returned_tasks import assign_to_author
from saanphaen.workflows.notifications.new_tasks.unassignable import (
    notify_if_accounts_closed,
    notify_unassignable_tasks,
    people_named_by_task,
)
from saanphaen.workflows.notifications.new_tasks.unsignable import is_barred_from_signing, notify_unsignable_tasks
from saanphaen.workflows.organization.custom_cases import is_custom_case
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, PositionLookup

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

ReturnReasonFinder = Callable[["UnitOfWork", Collection["Task"]], Mapping[str, str]]
"""Receives completed or reopened tasks, and returns by task ID the reasons of those that returned work."""

OWN_TASK_DELAY: Final = dt.timedelta(minutes=15)
"""The delay for a task that the user's own action opened, because the browser takes them to it immediately."""

_NOTIFICATION: Final = Notification.__table__.c
_OPEN: Final = frozenset({TaskState.CREATED, TaskState.ASSIGNED})
# The events that give nobody a new task.
_SILENT: Final = frozenset({TaskEventKind.TAKEN, TaskEventKind.OVER, TaskEventKind.LOST, TaskEventKind.SENT_BACK})
_DONE_OR_UNDONE: Final = frozenset({TaskEventKind.OVER, TaskEventKind.SENT_BACK, TaskEventKind.REOPENED})
_TO_A_PERSON: Final = frozenset({TaskEventKind.TAKEN, TaskEventKind.HANDED_OVER, TaskEventKind.LED_TO})
CAUSE_BY_EVENT_KIND: Final = {
    TaskEventKind.SENT_BACK: NewTaskCause.RETURNED,
    TaskEventKind.REJECTED: NewTaskCause.REJECTED,
    TaskEventKind.REPAIRED: NewTaskCause.OPENED,
}
"""The events that explain the tasks opened in the same instance at the same moment, with the resulting cause."""

_REPEAT_CAUSES: Final = {
    TaskEventKind.HANDED_OVER: NewTaskCause.HANDED_OVER,
    TaskEventKind.GIVEN_BACK: NewTaskCause.GIVEN_BACK,
    TaskEventKind.REOPENED: NewTaskCause.REOPENED,
}


class TaskEventBatch:
    """A batch of task events whose notifications are created together."""

    def __init__(self, uow: UnitOfWork, positions: PositionLookup, events: Sequence[Row[Any]]) -> None:
        self._uow = uow
        self._all_events = events
        self._events_by_task: Mapping[int, list[Row[Any]]] = defaultdict(list)
        self._causes: dict[tuple[int, dt.datetime], tuple[NewTaskCause, str]] = {}
        for event in events:
            if event.task_id is not None:
                self._events_by_task[event.task_id].append(event)
            if event.kind in CAUSE_BY_EVENT_KIND:
                self._causes[event.instance_id, event.at] = CAUSE_BY_EVENT_KIND[TaskEventKind(event.kind)], event.detail
        self._positions = positions
        self._tasks: Mapping[str, Task] = {}
        self._continued_task_ids: set[int] = set()
        self.deferred_events: list[dict[str, object]] = []
        """The event rows for people who are to be notified later."""

    def send_notifications(self, find_return_reasons: ReturnReasonFinder | None) -> None:
        """Notify the people who are now responsible, and withdraw notifications that no longer apply."""
        earlier_task_ids = [
            event.detail
            for events in self._events_by_task.values()
            for event in events
            if event.kind == TaskEventKind.GOES_ON
        ]
        tasks = self._tasks = self._uow.tasks.named([*map(str, self._events_by_task), *earlier_task_ids])
        if find_return_reasons is not None:
            self._load_return_reasons(find_return_reasons)
        groups = {group for task in tasks.values() for group in task.candidate_groups}
        positions = CachedPositions(self._positions, self._uow.session, self._uow.now, groups)
        if reassigned_ids := [
            task.id
            for task in self._returned_case_tasks()
            if assign_to_author(self._uow, task, _candidates_of(task, positions))
        ]:
            tasks = self._tasks = {**tasks, **self._uow.tasks.named(reassigned_ids)}
        recipients_by_task = {
            task_id: task_recipients(tasks.get(str(task_id)), positions) for task_id in self._events_by_task
        }
        notices: list[Notice] = []
        for task_id, events in self._events_by_task.items():
            if recipients_by_task[task_id]:
                previous_assignee = _taken_from(events)
                task = tasks[str(task_id)]
                people = {
                    person: group
                    for person, group in recipients_by_task[task_id].items()
                    if person != previous_assignee
                }
                eligible = {
                    person: group
                    for person, group in people.items()
                    if not is_barred_from_signing(self._uow, task, person)
                }
                notices += self._notices(task, eligible, events)
        removals = self._removal_notices(positions, notices)  # Must run before older notifications are marked as read.
        self._dismiss_stale(
            recipients_by_task,
            {(task_notice.person_id, str(task_notice.facts["task_id"])): task_notice.key for task_notice in notices},
        )
        returned_to = {
            (task_notice.person_id, str(task_notice.facts["business_key"]))
            for task_notice in notices
            if task_notice.facts["how"] == NewTaskCause.RETURNED
        }
        case_notices = build_case_notices(self._uow, self._all_events, tasks, returned_to=returned_to)
        incident_notices = build_incident_notices(self._uow, self._all_events)
        create_notifications(
            self._uow.session, [*notices, *removals, *case_notices, *incident_notices], now=self._uow.now
        )
        notify_unassignable_tasks(
            self._uow.session, list(self._possibly_unassignable_tasks(recipients_by_task)), self._uow.now
        )
        waiting = [(tasks[str(task_id)], people) for task_id, people in recipients_by_task.items() if people]
        notify_if_accounts_closed(self._uow.session, waiting, self._uow.now)
        notify_unsignable_tasks(self._uow, [task for task, _people in waiting])

    def _load_return_reasons(self, find_return_reasons: ReturnReasonFinder) -> None:
        """Add the reasons for work that was sent back under an outcome other than "return"."""
        last_events = {str(event.task_id): event for event in self._all_events if event.kind in _DONE_OR_UNDONE}
        for task, reason in find_return_reasons(
            self._uow, [self._tasks[task_id] for task_id in last_events if task_id in self._tasks]
        ).items():
            self._causes[last_events[task].instance_id, last_events[task].at] = NewTaskCause.RETURNED, reason

    def _possibly_unassignable_tasks(self, recipients_by_task: Mapping[int, Mapping[str, str]]) -> Iterator[Task]:
        """Yield the open tasks that have no recipients, or whose diagram names people who may not be active."""
        for task_id, people in recipients_by_task.items():
            task = self._tasks.get(str(task_id))
            if task is None or task.state not in _OPEN:
                continue
            if not people or (
                people_named_by_task(task) and self._events_by_task[task_id][-1].kind not in _TO_A_PERSON
            ):
                yield task

    def _returned_case_tasks(self) -> Iterator[Task]:
        """Yield the unclaimed tasks of cases that were opened because work was returned."""
        for task_id, (first, *later) in self._events_by_task.items():
            task = self._tasks.get(str(task_id))
            if later or first.kind != TaskEventKind.OPENED or task is None or task.state is not TaskState.CREATED:
                continue
            how, _reason = self._causes.get((first.instance_id, first.at), (NewTaskCause.OPENED, ""))
            if is_custom_case(task.process_id, task.business_key) and (
                how is NewTaskCause.RETURNED or was_returned(self._uow, first, task)
            ):
                yield task

    def _removal_notices(self, positions: CachedPositions, new_task_notices: Sequence[Notice]) -> list[Notice]:
        removed = [
            (event, task, _candidates_of(task, positions))
            for task_id, events in self._events_by_task.items()
            for event in _losses(events)
            if (task := self._tasks.get(str(task_id))) is not None
        ]
        given_new_tasks = {
            (task_notice.person_id, self._events_by_task[int(str(task_notice.facts["task_id"]))][-1].at)
            for task_notice in new_task_notices
        }
        reopenings = {(event.actor, event.at) for event in self._all_events if event.kind == TaskEventKind.REOPENED}
        return (
            build_removal_notices(self._uow, removed, reopenings=reopenings, given_new_tasks=given_new_tasks)
            if removed
            else []
        )

    def _notices(self, task: Task, people: Mapping[str, str], events: Sequence[Row[Any]]) -> Iterator[Notice]:
        """Yield the notices for a task, based on its last relevant event."""
        relevant_events = [event for event in events if event.kind not in _SILENT]
        if not relevant_events:
            return
        last = relevant_events[-1]
        key = new_task_key(task.id)
        how, reason = self._causes.get((last.instance_id, last.at), (NewTaskCause.OPENED, ""))
        match last.kind:
            case TaskEventKind.HANDED_OVER | TaskEventKind.GIVEN_BACK | TaskEventKind.REOPENED:
                key = new_task_key(task.id, last.id)
                how = _REPEAT_CAUSES[TaskEventKind(last.kind)]
                reason = last.detail
            case TaskEventKind.OFFERED:
                added_groups = last.detail.split(",")
                people = {person: group for person, group in people.items() if group in added_groups}
            case TaskEventKind.GOES_ON if self._tasks[last.detail].state is TaskState.COMPLETED:
                how = NewTaskCause.RETURNED  # The task was completed and starts again.
            case TaskEventKind.GOES_ON:
                already_notified = self._move_notifications(int(last.detail), task.id, people)
                people = {person: group for person, group in people.items() if person not in already_notified}
            case TaskEventKind.LED_TO:
                has_claimed = task.assignee == last.actor and task.claimed_at is not None
                is_pending = not has_claimed and last.actor in people
                people = {last.actor: people[last.actor]} if is_pending else {}
        by = None if last.actor == SYSTEM.id else last.actor
        for person, group in people.items():
            if person != last.actor or last.kind == TaskEventKind.LED_TO:
                yield build_new_task_notice(
                    task, person, group, key=key, how=how, by=by, reason=reason, now=self._uow.now
                )
            elif last.kind == TaskEventKind.OPENED:
                self._defer_notification(last)

    def _defer_notification(self, event: Row[Any]) -> None:
        columns = {"instance_id": event.instance_id, "task_id": event.task_id, "at": event.at, "actor": event.actor}
        self.deferred_events.append(
            {
                **columns,
                "kind": str(TaskEventKind.LED_TO),
                "detail": event.detail,
                "later_at": event.at + OWN_TASK_DELAY,
            }
        )

    def _move_notifications(self, earlier: int, task_id: str, people: Mapping[str, str]) -> set[str]:
        """Point an earlier task's notifications to the task that continues it, and return their recipients."""
        session = self._uow.session
        earlier_key = new_task_key(str(earlier))
        self._continued_task_ids.add(earlier)
        is_about_earlier = or_(
            _NOTIFICATION.key == earlier_key, and_(_NOTIFICATION.task_id == earlier, UNREAD_NEW_TASK)
        )
        notifications = session.execute(
            select(_NOTIFICATION.id, _NOTIFICATION.person_id, _NOTIFICATION.key, _NOTIFICATION.facts).where(
                _NOTIFICATION.person_id.in_(people), is_about_earlier
            )
        )
        already_notified = set()
        for row in notifications.all():
            already_notified.add(row.person_id)
            facts = json.dumps({**json.loads(row.facts), "task_id": task_id}, ensure_ascii=False)
            key = new_task_key(task_id) + row.key.removeprefix(earlier_key)
            statement = (
                update(Notification)
                .where(_NOTIFICATION.id == row.id)
                .values(key=key, facts=facts, task_id=int(task_id))
            )
            session.connection().execute(statement)
        return already_notified

    def _dismiss_stale(
        self, recipients_by_task: Mapping[int, Mapping[str, str]], new_keys: Mapping[tuple[str, str], str]
    ) -> None:
        """Mark notifications as read if their task has ended, belongs to someone else or has a newer notification."""
        unread = select(_NOTIFICATION.id, _NOTIFICATION.person_id, _NOTIFICATION.key, _NOTIFICATION.task_id).where(
            _NOTIFICATION.task_id.in_(recipients_by_task.keys() | self._continued_task_ids), UNREAD_NEW_TASK
        )
        stale: Mapping[str, list[int]] = defaultdict(list)
        for row in self._uow.session.execute(unread):
            people = recipients_by_task.get(row.task_id, {})
            if row.person_id not in people:
                stale[Outdated.WITH_OTHERS if people else Outdated.TASK_ENDED].append(row.id)
            elif new_keys.get((row.person_id, str(row.task_id)), row.key) != row.key:
                stale[Outdated.SUPERSEDED].append(row.id)
        for reason, messages in stale.items():
            dismiss_notifications(
                self._uow.session,
                select(_NOTIFICATION.id).where(_NOTIFICATION.id.in_(messages)),
                reason=reason,
                now=self._uow.now,
            )


def _losses(events: Sequence[Row[Any]]) -> Iterator[Row[Any]]:
    """Yield the events in which somebody lost a task, except a colleague's withdrawal, which has its own notice.

    That take-back reopens the task, and the system releases it in the same moment for the colleague to claim.
    """
    for index, event in enumerate(events):
        causes = [(earlier.kind, earlier.at) for earlier in events[max(index - 2, 0) : index]]
        is_withdrawal = causes == [(TaskEventKind.REOPENED, event.at), (TaskEventKind.GIVEN_BACK, event.at)]
        if event.kind == TaskEventKind.LOST and not (is_withdrawal and event.actor == SYSTEM.id):
            yield event


def _taken_from(events: Sequence[Row[Any]]) -> str | None:
    """Return who just lost the task. They are notified of that, and not that the task can be claimed."""
    return json.loads(events[-1].detail)["from"] if events[-1].kind == TaskEventKind.LOST else None


def task_recipients(task: Task | None, positions: CachedPositions) -> dict[str, str]:
    """Return an open task's assignee, or else its candidates, each with their candidate group."""
    if task is None or task.state not in _OPEN:
        return {}
    return {task.assignee: ""} if task.assignee is not None else _candidates_of(task, positions)


def _candidates_of(task: Task, positions: CachedPositions) -> dict[str, str]:
    groups_by_person = dict.fromkeys(task.candidate_users, "")
    for group in task.candidate_groups:
        for holder in positions.holders_of(group):
            groups_by_person.setdefault(holder.person, group)
    return groups_by_person
