"""Decides who reads a request, who works on its tasks, who may cancel it and who hears its result.

A request is a case of an office's own process that a person started, with the processes that it calls. It is personal,
unless its diagram declares that it belongs to the requester's position.

These people take part in a request: the requester, the holders of their position if it belongs there, the holders of
the positions to which a later task or optional work is or was offered, everybody who held a task or to whom one was
escalated, and the substitute of any of them during an absence. Administrators and auditors read it too. All positions
of a person count.

Each rule is written once, as an SQL condition. Lists add it to their queries, and the functions for one request run it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, Final, TypeAlias

from sqlalchemy import BindParameter, ColumnElement, Select, Text, and_, bindparam, literal, or_, select, text
from sqlalchemy.orm import Session

from saanphaen.engine import EngineTables, HiddenTasks, Prepared, PreparedOfSome, UtcDateTime, element_of
from saanphaen.workflows.core.database.columns import BIG
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.models import Absence, Person, covers
from saanphaen.workflows.organization.positions.capacities import (
    capacities_of,
    holders_of,
    is_active,
    select_positions_of,
)
from saanphaen.workflows.organization.requests.models import RequestReader, RequestRow, RequestTask
from saanphaen.workflows.organization.roles import ADMIN, CYCLE_MANAGER

if TYPE_CHECKING:
    from saanphaen.engine import Process, Task

BELONGS_TO: Final = "saanphaen:belongsTo"
"""The attribute of a process that gives its requests to the requester's position, with the value `POSITION`."""
POSITION: Final = "position"

_PersonId: TypeAlias = str | ColumnElement[str]
_Moment: TypeAlias = dt.datetime | BindParameter[dt.datetime]

_REQUEST: Final = RequestRow.__table__.c
_READER: Final = RequestReader.__table__.c
_REQUEST_TASK: Final = RequestTask.__table__.c
_INSTANCE: Final = EngineTables.instances.alias("request_instance")
_TASK: Final = EngineTables.tasks.c
_HELD_TASK: Final = EngineTables.tasks.alias("held_task")
_CANDIDATE: Final = Person.__table__.alias("candidate_person")
_PERSON: Final = bindparam("person", type_=Text())
_AT: Final = bindparam("at", type_=UtcDateTime())
_KEY: Final = bindparam("key", type_=BIG)
_TASKS_PER_QUERY: Final = 500
_FOUND_REQUESTS: Final = "requests_by_instance"  # The key in `Session.info`, which lasts for one transaction.


@dataclass(frozen=True, slots=True)
class Request:
    """A request. `id` is that of its case, and `position` is the one in which the requester started it."""

    id: str
    requester: str
    position: str
    is_personal: bool


def belongs_to_position(process: Process) -> bool:
    """Return whether a diagram declares that its requests belong to the requester's position."""
    return process.properties.get(BELONGS_TO) == POSITION


def find_request(session: Session, instance_id: str) -> Request | None:
    """Return the request that an instance is, or is called by. Any other case gives None."""
    return _load_once(session, instance_id, _REQUEST_OF_INSTANCE, instance_id)


def request_of_task(session: Session, task: Task) -> Request | None:
    """Return the request to which a task belongs. A task of a shipped process costs no query."""
    return None if task.process_id in SHIPPED else _load_once(session, task.instance_id, _REQUEST_OF_TASK, task.id)


def prefetch_request(session: Session, task_id: int) -> None:
    """Send the query of `request_of_task` with the next one, which saves a round trip to PostgreSQL."""
    _REQUEST_OF_TASK.ahead(session.connection(), {"key": task_id})


def forget_requests(session: Session) -> None:
    """Make a transaction look its requests up again, because it has added or changed one."""
    session.info.pop(_FOUND_REQUESTS, None)


def _load_once(session: Session, instance_id: str, query: Prepared, key: str) -> Request | None:
    found: dict[str, Request | None] = session.info.setdefault(_FOUND_REQUESTS, {})
    if instance_id not in found:
        row = query.row(session.connection(), {"key": int(key)})
        found[instance_id] = (
            Request(str(row["id"]), row["requester"], row["position"], bool(row["is_personal"])) if row else None
        )
    return found[instance_id]


@once_per_reading
def takes_part(session: Session, request: Request, person: str, at: dt.datetime) -> bool:
    """Return whether a person reads a request because of their part in it, and not as an administrator or auditor."""
    return _holds(_TAKES_PART, session, request.id, person, at)


@once_per_reading
def may_read_request(session: Session, request: Request, person: str, at: dt.datetime) -> bool:
    """Return whether a person may learn a request's subject, answers, files and participants."""
    return _holds(_MAY_READ, session, request.id, person, at)


def is_case_hidden_from(session: Session, instance_id: str, person: str, at: dt.datetime) -> bool:
    """Return whether an instance belongs to a request that a person may not read."""
    request = find_request(session, instance_id)
    return request is not None and not may_read_request(session, request, person, at)


def is_hidden_from(session: Session, task: Task, person: str, at: dt.datetime) -> bool:
    """Return whether a task belongs to a request that a person may not read."""
    return task.process_id not in SHIPPED and is_case_hidden_from(session, task.instance_id, person, at)


def as_told_to(session: Session, task: Task, person: str, at: dt.datetime) -> Task:
    """Return a task as a person may hear of it. Outside its readers, a request has no subject or computed names."""
    if not is_hidden_from(session, task, person, at):
        return task
    step = element_of(session, task)
    return replace(task, name=(step and step.name) or task.element_id, business_key=None, variables={})


@once_per_reading
def is_requesters_task(session: Session, task_id: str) -> bool:
    """Return whether a task is the requester's own, such as the one in which they write or correct the request."""
    return bool(_IS_REQUESTERS.scalar(session.connection(), {"key": int(task_id)}))


def unclaimed_requesters_tasks(session: Session) -> list[str]:
    """Return the IDs of the requesters' own tasks that are open and that nobody holds."""
    is_requesters = select(_REQUEST_TASK.is_requesters).where(_REQUEST_TASK.task_id == _TASK.id).scalar_subquery()
    is_open = text("state IN ('created', 'assigned')")  # A literal, so that the partial index applies.
    return list(map(str, session.scalars(select(_TASK.id).where(is_open, _TASK.assignee.is_(None), is_requesters))))


@once_per_reading
def people_kept_from(session: Session, task_id: str, candidates: frozenset[str], at: dt.datetime) -> frozenset[str]:
    """Return those of a task's candidates who may not work on it, because it is in somebody else's request."""
    if not candidates:
        return frozenset()
    session.flush()
    rows = _KEPT_FROM.rows(session.connection(), candidates, {"key": int(task_id), "at": at})
    return frozenset(row["id"] for row in rows)


def people_kept_from_each(
    session: Session, task_ids: Sequence[str], candidates: frozenset[str], at: dt.datetime
) -> dict[str, frozenset[str]]:
    """Return `people_kept_from` by task ID, for many tasks with the same candidates."""
    kept_out: dict[str, set[str]] = {task_id: set() for task_id in task_ids}
    query = _select_kept_out(sorted(candidates))
    session.flush()
    for start in range(0, len(task_ids), _TASKS_PER_QUERY):
        some_ids = [*map(int, task_ids[start : start + _TASKS_PER_QUERY])]
        for row in session.execute(query.where(_REQUEST_TASK.task_id.in_(some_ids)), {"at": at}):
            kept_out[str(row.task_id)].add(row.id)
    return {task_id: frozenset(people) for task_id, people in kept_out.items()}


def is_kept_from(session: Session, task: Task, person: str, at: dt.datetime) -> bool:
    """Apply `people_kept_from` to one person. A task of a shipped process costs no query."""
    return task.process_id not in SHIPPED and bool(people_kept_from(session, task.id, frozenset({person}), at))


def offered_positions(request: Request, positions: Collection[str]) -> frozenset[str]:
    """Return which of these positions a request's work is offered to. A personal one omits its requester's."""
    return frozenset(positions) - {request.position} if request.is_personal else frozenset(positions)


def positions_for_choice(
    session: Session, instance_id: str, person: str, groups: Collection[str], at: dt.datetime
) -> frozenset[str]:
    """Return those of a person's positions in which they may be asked to choose an instance's optional work."""
    request = find_request(session, instance_id)
    if request is None or may_read_request(session, request, person, at):
        return frozenset(groups)
    return offered_positions(request, groups) - {CYCLE_MANAGER}


def may_cancel_request(
    session: Session, request: Request, person: str, groups: Collection[str], at: dt.datetime
) -> bool:
    """Return whether a person who works in `groups` may cancel a request.

    The requester cancels a personal request, and the holders of the position cancel one that belongs to it. An
    administrator may if the requester has left that position or, for a request of the position, if it is vacant.
    """
    if request.is_personal and person == request.requester:
        return True
    if not request.is_personal and request.position in groups:
        return True
    return ADMIN in groups and is_abandoned(session, request, at)


def is_abandoned(session: Session, request: Request, at: dt.datetime) -> bool:
    """Return whether nobody is left in the position from which a request came to answer for it."""
    if request.is_personal:
        return all(holder.position != request.position for holder in capacities_of(session, request.requester, at))
    return not holders_of(session, request.position, at)


def result_recipients(session: Session, request: Request, at: dt.datetime) -> list[str]:
    """Return who hears a request's result: the requester while in service, and the position if it belongs there."""
    people = {request.requester} if is_active(session, request.requester, at) else set()
    if not request.is_personal:
        people.update(holder.person for holder in holders_of(session, request.position, at))
    return sorted(people)


def task_is_readable(task_id: Any, person: str, at: dt.datetime) -> ColumnElement[bool]:
    """Return the SQL condition that a column names no task of a request that a person may not read."""
    hidden = _select_tasks(~_may_read(person, at)).where(_REQUEST_TASK.task_id == task_id)
    return ~hidden.correlate_except(RequestTask.__table__, RequestRow.__table__).exists()


def case_is_readable(instance_id: Any, person: str, at: dt.datetime) -> ColumnElement[bool]:
    """Return the SQL condition that a column names no instance of a request that a person may not read."""
    hidden = _select_request_of(instance_id).where(~_may_read(person, at))
    return ~hidden.correlate_except(_INSTANCE, RequestRow.__table__).exists()


def _is_among_people_of(column: Any, person: _PersonId, at: _Moment) -> ColumnElement[bool]:
    """Return the condition that a column names a person, or somebody who is absent with them as the substitute."""
    absence = select(literal(1)).where(
        Absence.person_id == column, Absence.substitute_id == person, covers(Absence, at)
    )
    return or_(column == person, absence.correlate_except(Absence).exists())


def _is_on_requesters_side(person: _PersonId, at: _Moment) -> ColumnElement[bool]:
    holds_position = and_(~_REQUEST.is_personal, _REQUEST.position.in_(select_positions_of(person, at)))
    return or_(_is_among_people_of(_REQUEST.requester, person, at), holds_position)


def _has_later_part(person: _PersonId, at: _Moment) -> ColumnElement[bool]:
    part = select(literal(1)).where(
        _READER.request_id == _REQUEST.id,
        or_(_READER.position.in_(select_positions_of(person, at)), _is_among_people_of(_READER.person_id, person, at)),
    )
    return part.correlate_except(RequestReader.__table__).exists()


def _takes_part(person: _PersonId, at: _Moment) -> ColumnElement[bool]:
    return or_(_is_on_requesters_side(person, at), _has_later_part(person, at))


def _may_read(person: _PersonId, at: _Moment) -> ColumnElement[bool]:
    (position,) = select_positions_of(person, at).subquery().c
    oversees = select(position).where(or_(position == ADMIN, position.startswith("auditor@")))
    return or_(oversees.exists(), _takes_part(person, at))


def _is_kept_from(person: _PersonId, at: _Moment) -> ColumnElement[bool]:
    """Return the condition that a task is another requester's own, unless the person has it, or is not readable."""
    held = select(literal(1)).where(
        _HELD_TASK.c.id == _REQUEST_TASK.task_id,
        or_(_HELD_TASK.c.assignee == person, _HELD_TASK.c.completed_by == person),
    )
    is_reserved = and_(_REQUEST_TASK.is_requesters, ~held.correlate_except(_HELD_TASK).exists())
    return and_(~_is_on_requesters_side(person, at), or_(is_reserved, ~_has_later_part(person, at)))


def _select_kept_out(people: Sequence[str | BindParameter[str]]) -> Select[Any, Any]:
    """Select each pair of a request's task and one of these people who may not work on it."""
    return (
        select(_REQUEST_TASK.task_id, _CANDIDATE.c.id)
        .select_from(RequestTask.__table__.join(RequestRow.__table__).join(_CANDIDATE, _CANDIDATE.c.id.in_(people)))
        .where(_is_kept_from(_CANDIDATE.c.id, _AT))
    )


def _select_tasks(condition: ColumnElement[bool]) -> Select[Any]:
    return select(_REQUEST_TASK.task_id).where(_REQUEST.id == _REQUEST_TASK.request_id, condition)


def _select_request_of(instance_id: Any) -> Select[Any]:
    return select(RequestRow.__table__).where(_INSTANCE.c.id == instance_id, _REQUEST.id == _INSTANCE.c.root_id)


def _holds(query: Prepared, session: Session, key: str, person: str, at: dt.datetime) -> bool:
    session.flush()
    return query.row(session.connection(), {"key": int(key), "person": person, "at": at}) is not None


HIDDEN_TASKS: Final = HiddenTasks(
    unreadable=_select_tasks(~_may_read(_PERSON, _AT)), unclaimable=_select_tasks(_is_kept_from(_PERSON, _AT))
)
"""The tasks of other people's requests, which the inbox omits."""

_REQUEST_OF_INSTANCE: Final = Prepared(_select_request_of(_KEY))
_REQUEST_OF_TASK: Final = Prepared(_select_request_of(_TASK.instance_id).where(_TASK.id == _KEY))
_TAKES_PART: Final = Prepared(select(_REQUEST.id).where(_REQUEST.id == _KEY, _takes_part(_PERSON, _AT)))
_MAY_READ: Final = Prepared(select(_REQUEST.id).where(_REQUEST.id == _KEY, _may_read(_PERSON, _AT)))
_KEPT_FROM: Final = PreparedOfSome(lambda people: _select_kept_out(people).where(_REQUEST_TASK.task_id == _KEY))
_IS_REQUESTERS: Final = Prepared(select(_REQUEST_TASK.is_requesters).where(_REQUEST_TASK.task_id == _KEY))
