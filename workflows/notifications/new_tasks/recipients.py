"""Works out who hears what of some tasks: by whose they are now, whatever has happened to them on the way."""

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
"""Hears of tasks that were finished or taken back; answers by task the reasons of those that sent something back."""

LATER: Final = dt.timedelta(minutes=15)
"""After which somebody hears of a task that their own act has opened for them: the pages lead them to it at once."""

OVER: Final = "over"
ELSEWHERE: Final = "elsewhere"
TOLD_ANEW: Final = "told_anew"
"""Reasons that stand in the delivery log: the task is over, others have it now, a newer message says what has come."""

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
"""What says why a task has opened that opens in the same run at the same moment, and how it then comes."""

_ONCE_MORE: Final = {
    Happening.HANDED_OVER: Arrival.HANDED_OVER,
    Happening.GIVEN_BACK: Arrival.GIVEN_BACK,
    Happening.REOPENED: Arrival.REOPENED,
}


class Batch:
    """What has happened to some tasks, told together."""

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
        """Rows for those who are told later."""

    def tell(self, returns: Returns | None) -> None:
        """Tell whom it concerns now, and take back what concerns somebody no more."""
        earlier = [one.detail for events in self._events.values() for one in events if one.kind == Happening.GOES_ON]
        tasks = self._tasks = self._uow.tasks.named([*map(str, self._events), *earlier])
        if returns is not None:
            self._learn_why(returns)
        groups = {group for task in tasks.values() for group in task.candidate_groups}
        positions = Remembered(self._positions, self._uow.session, self._uow.now, groups)
        if given := [
            one.id for one in self._returned() if give_to_author(self._uow, one, _candidates_of(one, positions))
        ]:
            tasks = self._tasks = {**tasks, **self._uow.tasks.named(given)}
        whose = {number: _people_of(tasks.get(str(number)), positions) for number in self._events}
        notices: list[Notice] = []
        for number, events in self._events.items():
            if whose[number]:
                loser = _taken_from(events)
                task = tasks[str(number)]
                people = {one: group for one, group in whose[number].items() if one != loser}
                able = {one: group for one, group in people.items() if not is_barred(self._uow, task, one)}
                notices += self._notices(task, able, events)
        losses = self._losses(positions, notices)  # before what they were told counts as read
        self._take_back(whose, {(one.person_id, str(one.facts["task_id"])): one.key for one in notices})
        back = {
            (one.person_id, str(one.facts["business_key"])) for one in notices if one.facts["how"] == Arrival.RETURNED
        }
        of_matters = notices_of_matters(self._uow, self._all, tasks, returned_to=back)
        stuck = notices_of_incidents(self._uow, self._all)
        tell(self._uow.session, [*notices, *losses, *of_matters, *stuck], now=self._uow.now)
        tell_of_nobodys(self._uow.session, list(self._perhaps_unheard(whose)), self._uow.now)
        waiting = [(tasks[str(number)], people) for number, people in whose.items() if people]
        tell_of_closed(self._uow.session, waiting, self._uow.now)
        tell_of_unsignable(self._uow, [task for task, _people in waiting])

    def _learn_why(self, returns: Returns) -> None:
        """Let what was sent back under another name than a return come with its reason too."""
        last = {str(one.task_id): one for one in self._all if one.kind in _DONE_OR_UNDONE}
        for task, reason in returns(self._uow, [self._tasks[one] for one in last if one in self._tasks]).items():
            self._why[last[task].instance_id, last[task].at] = Arrival.RETURNED, reason

    def _perhaps_unheard(self, whose: Mapping[int, Mapping[str, str]]) -> Iterator[Task]:
        """Yield the open tasks that have no people, or persons whom a diagram has named and who may not be there."""
        for number, people in whose.items():
            task = self._tasks.get(str(number))
            if task is None or task.state not in _OPEN:
                continue
            if not people or (persons_of(task) and self._events[number][-1].kind not in _TO_A_PERSON):
                yield task

    def _returned(self) -> Iterator[Task]:
        """Yield the tasks of matters that have opened because something was sent back, and that nobody has yet."""
        for number, (first, *later) in self._events.items():
            task = self._tasks.get(str(number))
            if later or first.kind != Happening.OPENED or task is None or task.state is not TaskState.CREATED:
                continue
            how, _reason = self._why.get((first.instance_id, first.at), (Arrival.OPENED, ""))
            if is_matter(task.process_id, task.business_key) and (
                how is Arrival.RETURNED or is_back(self._uow, first, task)
            ):
                yield task

    def _losses(self, positions: Remembered, coming: Sequence[Notice]) -> list[Notice]:
        lost = [
            (event, task, _candidates_of(task, positions))
            for number, events in self._events.items()
            for event in events
            if event.kind == Happening.LOST and (task := self._tasks.get(str(number))) is not None
        ]
        led_on = {(one.person_id, self._events[int(str(one.facts["task_id"]))][-1].at) for one in coming}
        return notices_of_losses(self._uow, lost, led_on=led_on) if lost else []

    def _notices(self, task: Task, people: Mapping[str, str], events: Sequence[Row[Any]]) -> Iterator[Notice]:
        """Yield what people are told of a task: the last that has happened counts."""
        telling = [event for event in events if event.kind not in _SILENT]
        if not telling:
            return
        last = telling[-1]
        key, (how, reason) = key_of(task.id), self._why.get((last.instance_id, last.at), (Arrival.OPENED, ""))
        match last.kind:
            case Happening.HANDED_OVER | Happening.GIVEN_BACK | Happening.REOPENED:
                key, how, reason = key_of(task.id, last.id), _ONCE_MORE[Happening(last.kind)], last.detail
            case Happening.OFFERED:
                further = last.detail.split(",")
                people = {person: group for person, group in people.items() if group in further}
            case Happening.GOES_ON if self._tasks[last.detail].state is TaskState.COMPLETED:
                how = Arrival.RETURNED  # it was done, and begins again
            case Happening.GOES_ON:
                known = self._go_on(int(last.detail), task.id, people)
                people = {person: group for person, group in people.items() if person not in known}
            case Happening.LED_TO:
                has_taken_it = task.assignee == last.actor and task.claimed_at is not None
                people = {} if has_taken_it else {last.actor: people[last.actor]} if last.actor in people else {}
        by = None if last.actor == SYSTEM.id else last.actor
        for person, group in people.items():
            if person != last.actor or last.kind == Happening.LED_TO:
                yield notice(task, person, group, key=key, how=how, by=by, reason=reason, now=self._uow.now)
            elif last.kind == Happening.OPENED:
                self._tell_later(last)

    def _tell_later(self, event: Row[Any]) -> None:
        known = {"instance_id": event.instance_id, "task_id": event.task_id, "at": event.at, "actor": event.actor}
        self.put_off.append(
            {**known, "kind": str(Happening.LED_TO), "detail": event.detail, "later_at": event.at + LATER}
        )

    def _go_on(self, earlier: int, task_id: str, people: Mapping[str, str]) -> set[str]:
        """Let what people were told of an earlier task lead to the one that goes on with it; returns who knows."""
        session, before = self._uow.session, key_of(str(earlier))
        self._carried_on.add(earlier)
        told = or_(_N.key == before, and_(_N.task_id == earlier, ARRIVED))
        found = session.execute(select(_N.id, _N.person_id, _N.key, _N.facts).where(_N.person_id.in_(people), told))
        known = set()
        for row in found.all():
            known.add(row.person_id)
            facts = json.dumps({**json.loads(row.facts), "task_id": task_id}, ensure_ascii=False)
            key = key_of(task_id) + row.key.removeprefix(before)
            goes_on = update(Notification).where(_N.id == row.id).values(key=key, facts=facts, task_id=int(task_id))
            session.connection().execute(goes_on)
        return known

    def _take_back(self, whose: Mapping[int, Mapping[str, str]], told: Mapping[tuple[str, str], str]) -> None:
        """Let what was told of these tasks count as read where it is somebody else's by now, over, or told anew."""
        unread = select(_N.id, _N.person_id, _N.key, _N.task_id).where(
            _N.task_id.in_(whose.keys() | self._carried_on), ARRIVED
        )
        stale: Mapping[str, list[int]] = defaultdict(list)
        for row in self._uow.session.execute(unread):
            people = whose.get(row.task_id, {})
            if row.person_id not in people:
                stale[ELSEWHERE if people else OVER].append(row.id)
            elif told.get((row.person_id, str(row.task_id)), row.key) != row.key:
                stale[TOLD_ANEW].append(row.id)
        for why, messages in stale.items():
            take_back(self._uow.session, select(_N.id).where(_N.id.in_(messages)), reason=why, now=self._uow.now)


def _taken_from(events: Sequence[Row[Any]]) -> str | None:
    """Return from whom a task was taken last: they are told that, and not that it can be taken."""
    return json.loads(events[-1].detail)["from"] if events[-1].kind == Happening.LOST else None


def _people_of(task: Task | None, positions: Remembered) -> dict[str, str]:
    """Return whose an open task is, each with the group through which: who has it, else all who may take it."""
    if task is None or task.state not in _OPEN:
        return {}
    return {task.assignee: ""} if task.assignee is not None else _candidates_of(task, positions)


def _candidates_of(task: Task, positions: Remembered) -> dict[str, str]:
    found = dict.fromkeys(task.candidate_users, "")
    for group in task.candidate_groups:
        for holder in positions.holders_of(group):
            found.setdefault(holder.person, group)
    return found
