"""Tells people that tasks are theirs no longer: who had one, and who knew that it waited for them."""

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
"""What has happened, to which task, and who may take that, each with the group through which."""

_N: Final = Notification.__table__.c
_D: Final = Delivery.__table__.c
_SAY_MORE: Final = (str(MessageKind.PLAN_RESULT), str(MessageKind.LEFT_OUT), str(MessageKind.PLAN_PART))
_INTAKE: Final = ("national-review", "close_intake")
_ALL_HERE: Final = "all_here"
_LINES_OF_AN_ACT: Final = 1_000


def notices_of_losses(
    uow: UnitOfWork, lost: Sequence[Lost], *, led_on: Collection[tuple[str, dt.datetime]]
) -> list[Notice]:
    """Return one message for all that a person has lost by one act.

    None goes to who hears of the same act otherwise: by its result, or by a new task (`led_on`, with its moment).
    """
    together: dict[tuple[str, dt.datetime, str], list[Lost]] = {}
    for person, one in _whose(uow.session, lost):
        together.setdefault((person, one[0].at, one[0].actor), []).append(one)
    hears = {*led_on, *_told_of_results(uow.session, together)}
    return [_notice(uow, person, some) for (person, at, _actor), some in together.items() if (person, at) not in hears]


def _whose(session: Session, lost: Sequence[Lost]) -> Iterator[tuple[str, Lost]]:
    knew = _knew(session, lost)
    for one in lost:
        event, task, people = one
        said = json.loads(event.detail)
        is_back = (
            task.state is not TaskState.CANCELLED if said["how"] == Loss.WITHDRAWN else task.assignee == said["from"]
        )
        had = [said["from"]] if said["from"] else [person for person in people if (person, key_of(task.id)) in knew]
        yield from ((person, one) for person in had if person != event.actor and not is_back)


def _knew(session: Session, lost: Sequence[Lost]) -> set[tuple[str, str]]:
    """Return who has read, or was sent, that one of these tasks had come: person and key."""
    has_left = exists().where(_D.person_id == _N.person_id, _D.notification_id == _N.id, _D.state == DeliveryState.SENT)
    told = select(_N.person_id, _N.key).where(
        _N.person_id.in_({person for _event, _task, people in lost for person in people}),
        _N.key.in_({key_of(task.id) for _event, task, _people in lost}),
        or_(_N.read_at.is_not(None), has_left),
    )
    return {(person, key) for person, key in session.execute(told)}


def _told_of_results(session: Session, acts: Collection[tuple[str, dt.datetime, str]]) -> set[tuple[str, dt.datetime]]:
    if not acts:
        return set()
    told = select(_N.person_id, _N.created_at).where(
        _N.person_id.in_({act[0] for act in acts}),
        _N.read_at.is_(None),
        _N.created_at.in_({act[1] for act in acts}),
        _N.kind.in_(_SAY_MORE),
    )
    return {(person, at) for person, at in session.execute(told)}


def _all_in(uow: UnitOfWork, task: Task) -> bool:
    """Tell whether a task is the closing of the national intake, and has ended because no plan was missing."""
    if (task.process_id, task.element_id) != _INTAKE or task.ended_at is None:
        return False
    until = task.ended_at + dt.timedelta(microseconds=1)
    moment = HistoryFilter(kinds=("message_received",), since=task.ended_at, until=until)
    lines = uow.history.search(moment, limit=_LINES_OF_AN_ACT)
    return any((one.instance_id, one.element_id) == (task.instance_id, _ALL_HERE) for one in lines)


def _notice(uow: UnitOfWork, person: str, some: Sequence[Lost]) -> Notice:
    event, task, people = some[0]
    said = json.loads(event.detail)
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
            "count": len(some),
            "how": said["how"],
            "reason": said["reason"],
            "all_in": len(some) == 1 and _all_in(uow, task),
        },
    )
