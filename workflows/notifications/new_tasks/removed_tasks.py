"""Notifies assignees, and candidates who knew of a task, that it is no longer theirs."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, exists, or_, select
from sqlalchemy.orm import Session

from engine import HistoryFilter, TaskState
from workflows.notifications.kinds import Loss, MessageKind
from workflows.notifications.messages import Notice
from workflows.notifications.models import Delivery, Notification
from workflows.notifications.new_tasks.facts import key_of
from workflows.notifications.states import DeliveryState

if TYPE_CHECKING:
    from engine import Task, UnitOfWork

Lost = tuple[Row[Any], "Task", Mapping[str, str]]
"""The event, its task, and the task's candidates with their candidate groups."""

_N: Final = Notification.__table__.c
_D: Final = Delivery.__table__.c
_SAY_MORE: Final = (str(MessageKind.PLAN_RESULT), str(MessageKind.LEFT_OUT), str(MessageKind.PLAN_PART))
_INTAKE: Final = ("national-review", "close_intake")
_ALL_HERE: Final = "all_here"
_LINES_OF_AN_ACT: Final = 1_000


def notices_of_losses(
    uow: UnitOfWork, removals: Sequence[Lost], *, led_on: Collection[tuple[str, dt.datetime]]
) -> list[Notice]:
    """Return one notice per person for all tasks that one action removed from them.

    People who learn of the same action through its result or a new task are skipped. `given_new_tasks` holds the latter
    as pairs of person and time.
    """
    by_action: dict[tuple[str, dt.datetime, str], list[Lost]] = {}
    for person, removal in _whose(uow.session, removals):
        event, _task, _candidates = removal
        by_action.setdefault((person, event.at, event.actor), []).append(removal)
    already_informed = {*led_on, *_told_of_results(uow.session, by_action)}
    return [
        _notice(uow, person, group)
        for (person, at, _actor), group in by_action.items()
        if (person, at) not in already_informed
    ]


def _whose(session: Session, removals: Sequence[Lost]) -> Iterator[tuple[str, Lost]]:
    """Yield each person who lost a task, unless they caused that or the task has been restored."""
    aware = _knew(session, removals)
    for removal in removals:
        event, task, people = removal
        detail = json.loads(event.detail)
        is_restored = (
            task.state is not TaskState.CANCELLED
            if detail["how"] == Loss.WITHDRAWN
            else task.assignee == detail["from"]
        )
        affected = (
            [detail["from"]] if detail["from"] else [person for person in people if (person, key_of(task.id)) in aware]
        )
        yield from ((person, removal) for person in affected if person != event.actor and not is_restored)


def _knew(session: Session, removals: Sequence[Lost]) -> set[tuple[str, str]]:
    """Return the person and key of each notification of these tasks that was read or sent."""
    was_sent = exists().where(_D.person_id == _N.person_id, _D.notification_id == _N.id, _D.state == DeliveryState.SENT)
    query = select(_N.person_id, _N.key).where(
        _N.person_id.in_({person for _event, _task, people in removals for person in people}),
        _N.key.in_({key_of(task.id) for _event, task, _people in removals}),
        or_(_N.read_at.is_not(None), was_sent),
    )
    return {(person, key) for person, key in session.execute(query)}


def _told_of_results(
    session: Session, actions: Collection[tuple[str, dt.datetime, str]]
) -> set[tuple[str, dt.datetime]]:
    if not actions:
        return set()
    query = select(_N.person_id, _N.created_at).where(
        _N.person_id.in_({action[0] for action in actions}),
        _N.read_at.is_(None),
        _N.created_at.in_({action[1] for action in actions}),
        _N.kind.in_(_SAY_MORE),
    )
    return {(person, at) for person, at in session.execute(query)}


def _all_in(uow: UnitOfWork, task: Task) -> bool:
    """Return whether the task closes the national intake and ended because no plan was missing."""
    if (task.process_id, task.element_id) != _INTAKE or task.ended_at is None:
        return False
    until = task.ended_at + dt.timedelta(microseconds=1)
    criteria = HistoryFilter(kinds=("message_received",), since=task.ended_at, until=until)
    entries = uow.history.search(criteria, limit=_LINES_OF_AN_ACT)
    return any((entry.instance_id, entry.element_id) == (task.instance_id, _ALL_HERE) for entry in entries)


def _notice(uow: UnitOfWork, person: str, removals: Sequence[Lost]) -> Notice:
    event, task, people = removals[0]
    detail = json.loads(event.detail)
    return Notice(
        person_id=person,
        kind=MessageKind.TAKEN_BACK,
        key=f"lost:{task.id}:{event.at.isoformat()}",
        facts={
            "task_id": task.id,
            "name": task.name,
            "process_id": task.process_id,
            "business_key": task.business_key,
            "group": people.get(person, ""),
            "count": len(removals),
            "how": detail["how"],
            "reason": detail["reason"],
            "all_in": len(removals) == 1 and _all_in(uow, task),
        },
    )
