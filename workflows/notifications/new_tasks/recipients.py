"""Decides who is notified about a batch of task events, based on who is responsible for each task now."""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, and_, or_, select, update

from engine import SYSTEM, TaskState
from workflows.notifications.kinds import Arrival
from workflows.notifications.messages import Notice, tell
from workflows.notifications.models import ARRIVED, Notification
from workflows.notifications.muting import take_back
from workflows.notifications.new_tasks.case_starters import is_back, notices_of_matters
from workflows.notifications.new_tasks.facts import key_of, notice
from workflows.notifications.new_tasks.incidents import notices_of_incidents
from workflows.notifications.new_tasks.models import Happening
from workflows.notifications.new_tasks.removed_tasks import notices_of_losses
from workflows.notifications.new_tasks.returned_tasks import give_to_author
from workflows.notifications.new_tasks.unassignable import persons_of, tell_of_closed, tell_of_nobodys
from workflows.notifications.new_tasks.unsignable import is_barred, tell_of_unsignable
from workflows.organization.custom_cases import is_matter
from workflows.organization.directory.position_holders import Positions, Remembered

if TYPE_CHECKING:
    from engine import Task, UnitOfWork

Returns = Callable[["UnitOfWork", Collection["Task"]], Mapping[str, str]]
"""Receives completed or reopened tasks, and returns by task ID the reasons of those that returned work."""

LATER: Final = dt.timedelta(minutes=15)
"""The delay for a task that the user's own action opened, because the browser takes them to it immediately."""

OVER: Final = "over"
ELSEWHERE: Final = "elsewhere"
TOLD_ANEW: Final = "told_anew"
"""Reasons in the delivery log: the task has ended, others now have it, or a newer notification replaces this one."""

_N: Final = Notification.__table__.c
_OPEN: Final = frozenset({TaskState.CREATED, TaskState.ASSIGNED})
_SILENT: Final = frozenset({Happening.TAKEN, Happening.OVER, Happening.LOST, Happening.SENT_BACK})
_DONE_OR_UNDONE: Final = frozenset({Happening.OVER, Happening.SENT_BACK, Happening.REOPENED})
_TO_A_PERSON: Final = frozenset({Happening.TAKEN, Happening.HANDED_OVER, Happening.LED_TO})
REASONS: Final = {
    Happening.SENT_BACK: Arrival.RETURNED,
    Happening.REJECTED: Arrival.REJECTED,
    Happening.REPAIRED: Arrival.OPENED,
}
"""The events that explain the tasks opened in the same instance at the same moment, with the resulting cause."""

_ONCE_MORE: Final = {
    Happening.HANDED_OVER: Arrival.HANDED_OVER,
    Happening.GIVEN_BACK: Arrival.GIVEN_BACK,
    Happening.REOPENED: Arrival.REOPENED,
}


class Batch:
    """A batch of task events whose notifications are created together."""

    def __init__(self, uow: UnitOfWork, positions: Positions, events: Sequence[Row[Any]]) -> None:
        self._uow = uow
        self._all = events
        self._events: Mapping[int, list[Row[Any]]] = defaultdict(list)
        self._why: dict[tuple[int, dt.datetime], tuple[Arrival, str]] = {}
        for event in events:
            if event.task_id is not None:
                self._events[event.task_id].append(event)
            if event.kind in REASONS:
                self._why[event.instance_id, event.at] = REASONS[Happening(event.kind)], event.detail
        self._positions = positions
        self._tasks: Mapping[str, Task] = {}
        self._carried_on: set[int] = set()
        self.put_off: list[dict[str, object]] = []
        """The event rows for people who are to be notified later."""

    def tell(self, returns: Returns | None) -> None:
        """Notify the people who are now responsible, and withdraw notifications that no longer apply."""
        earlier_task_ids = [
            event.detail for events in self._events.values() for event in events if event.kind == Happening.GOES_ON
        ]
        tasks = self._tasks = self._uow.tasks.named([*map(str, self._events), *earlier_task_ids])
        if returns is not None:
            self._learn_why(returns)
        groups = {group for task in tasks.values() for group in task.candidate_groups}
        positions = Remembered(self._positions, self._uow.session, self._uow.now, groups)
        if reassigned_ids := [
            task.id for task in self._returned() if give_to_author(self._uow, task, _candidates_of(task, positions))
        ]:
            tasks = self._tasks = {**tasks, **self._uow.tasks.named(reassigned_ids)}
        recipients_by_task = {task_id: _people_of(tasks.get(str(task_id)), positions) for task_id in self._events}
        notices: list[Notice] = []
        for task_id, events in self._events.items():
            if recipients_by_task[task_id]:
                previous_assignee = _taken_from(events)
                task = tasks[str(task_id)]
                people = {
                    person: group
                    for person, group in recipients_by_task[task_id].items()
                    if person != previous_assignee
                }
                eligible = {person: group for person, group in people.items() if not is_barred(self._uow, task, person)}
                notices += self._notices(task, eligible, events)
        removals = self._losses(positions, notices)  # Must run before older notifications are marked as read.
        self._take_back(
            recipients_by_task,
            {(task_notice.person_id, str(task_notice.facts["task_id"])): task_notice.key for task_notice in notices},
        )
        returned_to = {
            (task_notice.person_id, str(task_notice.facts["business_key"]))
            for task_notice in notices
            if task_notice.facts["how"] == Arrival.RETURNED
        }
        case_notices = notices_of_matters(self._uow, self._all, tasks, returned_to=returned_to)
        incident_notices = notices_of_incidents(self._uow, self._all)
        tell(self._uow.session, [*notices, *removals, *case_notices, *incident_notices], now=self._uow.now)
        tell_of_nobodys(self._uow.session, list(self._perhaps_unheard(recipients_by_task)), self._uow.now)
        waiting = [(tasks[str(task_id)], people) for task_id, people in recipients_by_task.items() if people]
        tell_of_closed(self._uow.session, waiting, self._uow.now)
        tell_of_unsignable(self._uow, [task for task, _people in waiting])

    def _learn_why(self, returns: Returns) -> None:
        """Add the reasons for work that was sent back under an outcome other than "return"."""
        last_events = {str(event.task_id): event for event in self._all if event.kind in _DONE_OR_UNDONE}
        for task, reason in returns(
            self._uow, [self._tasks[task_id] for task_id in last_events if task_id in self._tasks]
        ).items():
            self._why[last_events[task].instance_id, last_events[task].at] = Arrival.RETURNED, reason

    def _perhaps_unheard(self, recipients_by_task: Mapping[int, Mapping[str, str]]) -> Iterator[Task]:
        """Yield the open tasks that have no recipients, or whose diagram names people who may not be active."""
        for task_id, people in recipients_by_task.items():
            task = self._tasks.get(str(task_id))
            if task is None or task.state not in _OPEN:
                continue
            if not people or (persons_of(task) and self._events[task_id][-1].kind not in _TO_A_PERSON):
                yield task

    def _returned(self) -> Iterator[Task]:
        """Yield the unclaimed tasks of cases that were opened because work was returned."""
        for task_id, (first, *later) in self._events.items():
            task = self._tasks.get(str(task_id))
            if later or first.kind != Happening.OPENED or task is None or task.state is not TaskState.CREATED:
                continue
            how, _reason = self._why.get((first.instance_id, first.at), (Arrival.OPENED, ""))
            if is_matter(task.process_id, task.business_key) and (
                how is Arrival.RETURNED or is_back(self._uow, first, task)
            ):
                yield task

    def _losses(self, positions: Remembered, new_task_notices: Sequence[Notice]) -> list[Notice]:
        removed = [
            (event, task, _candidates_of(task, positions))
            for task_id, events in self._events.items()
            for event in events
            if event.kind == Happening.LOST and (task := self._tasks.get(str(task_id))) is not None
        ]
        given_new_tasks = {
            (task_notice.person_id, self._events[int(str(task_notice.facts["task_id"]))][-1].at)
            for task_notice in new_task_notices
        }
        return notices_of_losses(self._uow, removed, led_on=given_new_tasks) if removed else []

    def _notices(self, task: Task, people: Mapping[str, str], events: Sequence[Row[Any]]) -> Iterator[Notice]:
        """Yield the notices for a task, based on its last relevant event."""
        relevant_events = [event for event in events if event.kind not in _SILENT]
        if not relevant_events:
            return
        last = relevant_events[-1]
        key = key_of(task.id)
        how, reason = self._why.get((last.instance_id, last.at), (Arrival.OPENED, ""))
        match last.kind:
            case Happening.HANDED_OVER | Happening.GIVEN_BACK | Happening.REOPENED:
                key = key_of(task.id, last.id)
                how = _ONCE_MORE[Happening(last.kind)]
                reason = last.detail
            case Happening.OFFERED:
                added_groups = last.detail.split(",")
                people = {person: group for person, group in people.items() if group in added_groups}
            case Happening.GOES_ON if self._tasks[last.detail].state is TaskState.COMPLETED:
                how = Arrival.RETURNED  # The task was completed and starts again.
            case Happening.GOES_ON:
                already_notified = self._go_on(int(last.detail), task.id, people)
                people = {person: group for person, group in people.items() if person not in already_notified}
            case Happening.LED_TO:
                has_claimed = task.assignee == last.actor and task.claimed_at is not None
                is_pending = not has_claimed and last.actor in people
                people = {last.actor: people[last.actor]} if is_pending else {}
        by = None if last.actor == SYSTEM.id else last.actor
        for person, group in people.items():
            if person != last.actor or last.kind == Happening.LED_TO:
                yield notice(task, person, group, key=key, how=how, by=by, reason=reason, now=self._uow.now)
            elif last.kind == Happening.OPENED:
                self._tell_later(last)

    def _tell_later(self, event: Row[Any]) -> None:
        columns = {"instance_id": event.instance_id, "task_id": event.task_id, "at": event.at, "actor": event.actor}
        self.put_off.append(
            {**columns, "kind": str(Happening.LED_TO), "detail": event.detail, "later_at": event.at + LATER}
        )

    def _go_on(self, earlier: int, task_id: str, people: Mapping[str, str]) -> set[str]:
        """Point an earlier task's notifications to the task that continues it, and return their recipients."""
        session = self._uow.session
        earlier_key = key_of(str(earlier))
        self._carried_on.add(earlier)
        is_about_earlier = or_(_N.key == earlier_key, and_(_N.task_id == earlier, ARRIVED))
        notifications = session.execute(
            select(_N.id, _N.person_id, _N.key, _N.facts).where(_N.person_id.in_(people), is_about_earlier)
        )
        already_notified = set()
        for row in notifications.all():
            already_notified.add(row.person_id)
            facts = json.dumps({**json.loads(row.facts), "task_id": task_id}, ensure_ascii=False)
            key = key_of(task_id) + row.key.removeprefix(earlier_key)
            statement = update(Notification).where(_N.id == row.id).values(key=key, facts=facts, task_id=int(task_id))
            session.connection().execute(statement)
        return already_notified

    def _take_back(
        self, recipients_by_task: Mapping[int, Mapping[str, str]], new_keys: Mapping[tuple[str, str], str]
    ) -> None:
        """Mark notifications as read if their task has ended, belongs to someone else or has a newer notification."""
        unread = select(_N.id, _N.person_id, _N.key, _N.task_id).where(
            _N.task_id.in_(recipients_by_task.keys() | self._carried_on), ARRIVED
        )
        stale: Mapping[str, list[int]] = defaultdict(list)
        for row in self._uow.session.execute(unread):
            people = recipients_by_task.get(row.task_id, {})
            if row.person_id not in people:
                stale[ELSEWHERE if people else OVER].append(row.id)
            elif new_keys.get((row.person_id, str(row.task_id)), row.key) != row.key:
                stale[TOLD_ANEW].append(row.id)
        for reason, messages in stale.items():
            take_back(self._uow.session, select(_N.id).where(_N.id.in_(messages)), reason=reason, now=self._uow.now)


def _taken_from(events: Sequence[Row[Any]]) -> str | None:
    """Return who just lost the task. They are notified of that, and not that the task can be claimed."""
    return json.loads(events[-1].detail)["from"] if events[-1].kind == Happening.LOST else None


def _people_of(task: Task | None, positions: Remembered) -> dict[str, str]:
    """Return an open task's assignee, or else its candidates, each with their candidate group."""
    if task is None or task.state not in _OPEN:
        return {}
    return {task.assignee: ""} if task.assignee is not None else _candidates_of(task, positions)


def _candidates_of(task: Task, positions: Remembered) -> dict[str, str]:
    groups_by_person = dict.fromkeys(task.candidate_users, "")
    for group in task.candidate_groups:
        for holder in positions.holders_of(group):
            groups_by_person.setdefault(holder.person, group)
    return groups_by_person
