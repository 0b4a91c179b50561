"""Reads user tasks by ID, lists them by filter with keyset pagination, and counts them.

Candidates, who may claim a task, are stored with the prefix "u:" for a user and "g:" for a group. An instance's saved
state is split into parts, and the main part, whose name is empty, is called the head.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cache
from typing import Any, Final

from sqlalchemy import ColumnElement, Integer, Select, and_, bindparam, func, or_, select, union

from saanphaen.engine.arguments import group_names
from saanphaen.engine.errors import InvalidArgument, TaskNotFound
from saanphaen.engine.execution.rows import task_view
from saanphaen.engine.execution.stepper import visible_variables
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.ports import Actor
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.states import TaskState
from saanphaen.engine.store import DefinitionRow, InstanceRow, StatePartRow, TaskCandidateRow, TaskRow
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.task import ANYBODY, NO_ASSIGNEE, OPEN, TAKEN
from saanphaen.engine.views import Task

_TASK: Final = TaskRow.__table__.c
_CANDIDATE: Final = TaskCandidateRow.__table__.c
_DEFINITION: Final = DefinitionRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
_STATE_PART: Final = StatePartRow.__table__.c
_FIND: Final = Prepared(select(TaskRow.__table__).where(_TASK.id == bindparam("key")))
# Selects a task and, if it is open, the main part of its instance's state, which is needed next.
_WITH_STATE: Final = (
    select(TaskRow.__table__, _STATE_PART.data.label("head"))
    .outerjoin(StatePartRow.__table__, and_(_STATE_PART.instance_id == _TASK.instance_id, _STATE_PART.part == "", OPEN))
    .where(_TASK.id == bindparam("key"))
)
TASK_WITH_STATE: Final = Prepared(_WITH_STATE)
_INSTANCE_STATE: Final = select(_INSTANCE.state).where(_INSTANCE.id == _TASK.instance_id).scalar_subquery()
_TASK_IN_FULL: Final = Prepared(_WITH_STATE.add_columns(_INSTANCE_STATE.label("instance_state")))
_OPEN_BY_INSTANCE: Final = Prepared(
    select(TaskRow.__table__)
    .where(_TASK.instance_id == bindparam("instance"), OPEN)
    .order_by(_TASK.id)
    .limit(bindparam("most", type_=Integer))
)
_OPEN_BY_BUSINESS_KEY: Final = Prepared(
    select(TaskRow.__table__)
    .where(_TASK.business_key == bindparam("subject"), OPEN)
    .order_by(_TASK.id.desc())
    .limit(bindparam("most", type_=Integer))
)
_MAX_CANDIDATES: Final = 500  # A query with more groups than this is assumed to be a mistake.


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskFilter:
    """The criteria for `uow.tasks.find` and `uow.tasks.count`.

    A task must match all given criteria, except that one of `candidate_groups` and `candidate_user` is enough.
    """

    instance_id: str | None = None
    root_id: str | None = None
    business_key: str | None = None
    process_id: str | None = None
    definition_id: int | None = None
    element_id: str | None = None
    assignee: str | None = None
    unassigned: bool = False
    without_candidates: bool = False  #: Select open tasks that have no assignee and no candidates.
    candidate_groups: Iterable[str] | None = None
    candidate_user: str | None = None
    actor: Actor | None = None  #: Select the tasks that this person is assigned to or can claim.
    completed_by: str | None = None
    state: TaskState | str | None = None  #: The task state. None selects open tasks (created or assigned).
    due_before: dt.datetime | None = None
    due_from: dt.datetime | None = None
    without_due: bool = False
    name_contains: str | None = None
    instance_ids: Iterable[str] | None = None  #: Select the tasks of any of these instances.


class TaskLists:
    """Read user tasks."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def get(self, task_id: str) -> Task:
        """Return a task with the variables in its scope.

        Raises:
            TaskNotFound: The task does not exist.
        """
        row = self._load_row(task_id)
        try:
            variables = self._variables(row)
        except LookupError:
            # In a writable transaction, another transaction may have completed the task since its row was read.
            row = self._load_row(task_id)
            variables = self._variables(row)
        definition = self._tx.models.get(self._tx.connection, row["definition_id"]).definition
        return task_view(row, definition, variables)

    def prefetch(self, task_id: str) -> None:
        """Prefetch the result of `get` with the next query, to save a round trip. Only read-only units do this."""
        # `locks_rows` is true on PostgreSQL.
        if self._tx.read_only and self._tx.locks_rows:
            with suppress(TaskNotFound):
                _TASK_IN_FULL.ahead(self._tx.connection, {"key": parse_id(task_id, TaskNotFound)})

    def _load_row(self, task_id: str) -> dict[str, Any]:
        row = _TASK_IN_FULL.row(self._tx.connection, {"key": parse_id(task_id, TaskNotFound)})
        if row is None:
            raise TaskNotFound(task_id=task_id)
        return row

    def _variables(self, row: Mapping[str, Any]) -> dict[str, object]:
        if row["state"] not in (TaskState.CREATED, TaskState.ASSIGNED):
            return {}
        version = row["definition_id"]  # An open task migrates together with its instance.
        instance_id = row["instance_id"]
        wait_id = row["wait_id"]
        part = row["part"]
        # Another part must be read together with the head to be consistent.
        head = None if part else row["head"]
        return visible_variables(self._tx, instance_id, wait_id, part, definition_id=version, head=head)

    def named(self, task_ids: Collection[str]) -> dict[str, Task]:
        """Return tasks in any state by ID. IDs that match no task are omitted."""
        ids = sorted(parse_id(task_id, TaskNotFound) for task_id in task_ids)
        if not ids:
            return {}
        return {task.id: task for task in self._select(select(TaskRow.__table__).where(_TASK.id.in_(ids)))}

    def open_in(self, instance_id: str, *, limit: int) -> list[Task]:
        """Return an instance's open tasks, oldest first, using a precompiled query."""
        rows = _OPEN_BY_INSTANCE.rows(self._tx.connection, self._open_in_parameters(instance_id, limit))
        return task_views(self._tx, rows)

    def open_for(self, business_key: str, *, limit: int) -> list[Task]:
        """Return the open tasks of all instances with a business key, newest first, using a precompiled query."""
        rows = _OPEN_BY_BUSINESS_KEY.rows(
            self._tx.connection, {"subject": business_key, "most": bounded_page_size(self._tx, limit)}
        )
        return task_views(self._tx, rows)

    def _open_in_parameters(self, instance_id: str, limit: int) -> dict[str, int]:
        return {"instance": parse_id(instance_id, TaskNotFound), "most": bounded_page_size(self._tx, limit)}

    def find(
        self,
        wanted: TaskFilter,
        *,
        order: str = "created",
        limit: int = 100,
        after: str | Task | None = None,
    ) -> list[Task]:
        """Return one page of the tasks that match a filter, without their variables.

        Args:
            wanted: The filter.
            order: `created` (oldest first), `due` (earliest first, no due date last) or `ended` (newest first).
            limit: The page size.
            after: The last task of the previous page, or its ID.
        """
        page_size = bounded_page_size(self._tx, limit)
        if order == "created" and after is None and _names_only_candidates(wanted):
            parameters = {"names": _candidates(wanted), "most": page_size}
            return self._select(_first_page_of_candidates(unassigned=wanted.unassigned), parameters)
        statement = _ordered(select(TaskRow.__table__).where(*self._where(wanted)), order)
        if after is not None:
            statement = statement.where(self._after_task(after, order))
        return self._select(statement.limit(page_size))

    def _select(self, statement: Select[Any], parameters: Mapping[str, object] | None = None) -> list[Task]:
        result = self._tx.connection.execute(statement, parameters)
        columns = tuple(result.keys())
        # A dictionary is much faster to read than SQLAlchemy's row mapping.
        return task_views(self._tx, [dict(zip(columns, row, strict=True)) for row in result.all()])

    def count(self, wanted: TaskFilter) -> int:
        """Return the number of tasks that match a filter."""
        statement = select(func.count()).select_from(TaskRow.__table__).where(*self._where(wanted))
        return self._tx.connection.execute(statement).scalar_one()

    def waiting_groups(self, *, limit: int, after: str = "") -> list[str]:
        """Return one sorted page of the candidate groups that have unassigned open tasks."""
        statement = (
            select(_CANDIDATE.candidate)
            .distinct()
            .where(
                _CANDIDATE.candidate > f"g:{after}",
                _CANDIDATE.candidate.startswith("g:"),
                _CANDIDATE.assignee == NO_ASSIGNEE,
            )
            .order_by(_CANDIDATE.candidate)
            .limit(bounded_page_size(self._tx, limit))
        )
        return [name.removeprefix("g:") for name in self._tx.connection.execute(statement).scalars()]

    def awaited_persons(self, *, limit: int, after: str = "") -> list[str]:
        """Return one sorted page of the assignees of open tasks and the candidate users of unassigned tasks."""
        candidate_users = select(func.substr(_CANDIDATE.candidate, 3).label("person")).where(
            _CANDIDATE.candidate > f"u:{after}",
            _CANDIDATE.candidate.startswith("u:"),
            _CANDIDATE.assignee == NO_ASSIGNEE,
        )
        assignees = select(_TASK.assignee).where(TAKEN, _TASK.assignee > after)
        statement = union(candidate_users, assignees).order_by("person").limit(bounded_page_size(self._tx, limit))
        return list(self._tx.connection.execute(statement).scalars())

    def groups_of(self, actor: Actor) -> frozenset[str]:
        """Return the union of `actor.groups` and the groups that the identity provider reports for the actor."""
        identity = self._tx.ports.identity
        provider_groups = identity.groups_of(self._tx.session, actor, self._tx.now) if identity else frozenset()
        return actor.groups.union(provider_groups)

    def _where(self, criteria: TaskFilter) -> Sequence[ColumnElement[bool]]:
        conditions = [*_by_state(criteria), *_by_instance(criteria)]
        for column, value in (
            (_TASK.definition_id, criteria.definition_id),
            (_TASK.element_id, criteria.element_id),
            (_TASK.assignee, criteria.assignee),
            (_TASK.completed_by, criteria.completed_by),
        ):
            if value is not None:
                conditions.append(column == value)
        if criteria.business_key is not None:
            conditions.append(
                _TASK.instance_id.in_(select(_INSTANCE.id).where(_INSTANCE.business_key == criteria.business_key))
            )
        if criteria.process_id is not None:
            conditions.append(
                _TASK.definition_id.in_(select(_DEFINITION.id).where(_DEFINITION.key == criteria.process_id))
            )
        conditions += _by_assignment_and_due_date(criteria)
        names = _candidates(criteria)
        if names is not None:
            conditions.append(_TASK.id.in_(select(_CANDIDATE.task_id).where(_CANDIDATE.candidate.in_(names))))
        if criteria.actor is not None:
            conditions.append(self._of_actor(criteria.actor))
        if criteria.name_contains:
            conditions.append(_TASK.name.contains(criteria.name_contains, autoescape=True))
        return conditions

    def _of_actor(self, actor: Actor) -> ColumnElement[bool]:
        """Return the condition that a task is assigned to the actor or that the actor can claim it."""
        names = [f"g:{group}" for group in sorted(self.groups_of(actor))] + [f"u:{actor.id}"]
        candidate = _TASK.id.in_(select(_CANDIDATE.task_id).where(_CANDIDATE.candidate.in_(names)))
        for_anybody = and_(_TASK.candidate_groups.is_(None), _TASK.candidate_users.is_(None))
        return or_(_TASK.assignee == actor.id, and_(_TASK.assignee.is_(None), or_(candidate, for_anybody)))

    def _after_task(self, after: str | Task, order: str) -> ColumnElement[bool]:
        """Return the condition that a task sorts after the last task of the previous page."""
        if isinstance(after, Task):  # Its row is not read, because a purge may have deleted it.
            task_id, ended_at, due = parse_id(after.id, TaskNotFound), after.ended_at, after.due_at
        elif row := _FIND.row(self._tx.connection, {"key": parse_id(after, TaskNotFound)}):
            task_id, ended_at, due = row["id"], row["ended_at"], row["due_at"]
        else:
            raise TaskNotFound(task_id=after)
        if order == "created":
            return _TASK.id > task_id
        if order == "ended":
            return or_(_TASK.ended_at < ended_at, and_(_TASK.ended_at == ended_at, _TASK.id < task_id))
        if due is None:
            return and_(_TASK.due_at.is_(None), _TASK.id > task_id)
        later = and_(_TASK.due_at == due, _TASK.id > task_id)
        return or_(_TASK.due_at > due, later, _TASK.due_at.is_(None))


def task_views(tx: Transaction, rows: Sequence[Mapping[str, Any]]) -> list[Task]:
    """Convert rows of `bpm_task` to their public views. Each process version is looked up once."""
    definition_ids = {row["definition_id"] for row in rows}
    definitions = {key: tx.models.get(tx.connection, key).definition for key in definition_ids}
    return [task_view(row, definitions[row["definition_id"]]) for row in rows]


def _ordered(statement: Select[Any], order: str) -> Select[Any]:
    if order == "created":
        return statement.order_by(_TASK.id)
    if order == "due":
        return statement.order_by(_TASK.due_at.is_(None), _TASK.due_at, _TASK.id)
    if order == "ended":
        return statement.order_by(_TASK.ended_at.desc(), _TASK.id.desc())
    raise InvalidArgument(f"Expected the order created, due or ended, but got {order!r}.")


def _by_instance(criteria: TaskFilter) -> list[ColumnElement[bool]]:
    conditions: list[ColumnElement[bool]] = []
    if criteria.instance_id is not None:
        conditions.append(_TASK.instance_id == parse_id(criteria.instance_id, TaskNotFound))
    if criteria.instance_ids is not None:
        conditions.append(_TASK.instance_id.in_([parse_id(key, TaskNotFound) for key in criteria.instance_ids]))
    if criteria.root_id is not None:
        conditions.append(_TASK.instance_id.in_(_instances_of(parse_id(criteria.root_id, TaskNotFound))))
    return conditions


def _by_state(criteria: TaskFilter) -> list[Any]:
    if criteria.state is None:
        return [OPEN if criteria.completed_by is None else _TASK.state == str(TaskState.COMPLETED)]
    state = TaskState(criteria.state)
    # The database uses a partial index only if the query repeats its condition, `OPEN`, literally.
    if state in (TaskState.CREATED, TaskState.ASSIGNED):
        return [OPEN, _TASK.state == str(state)]
    return [_TASK.state == str(state)]


def _by_assignment_and_due_date(criteria: TaskFilter) -> list[ColumnElement[bool]]:
    conditions: list[ColumnElement[bool]] = []
    if criteria.without_candidates:
        conditions.append(
            _TASK.id.in_(
                select(_CANDIDATE.task_id).where(_CANDIDATE.candidate == ANYBODY, _CANDIDATE.assignee == NO_ASSIGNEE)
            )
        )
    if criteria.unassigned:
        conditions.append(_TASK.assignee.is_(None))
    if criteria.due_before is not None:
        conditions.append(_TASK.due_at < criteria.due_before)
    if criteria.due_from is not None:
        conditions.append(_TASK.due_at >= criteria.due_from)
    if criteria.without_due:
        conditions.append(_TASK.due_at.is_(None))
    return conditions


def _names_only_candidates(criteria: TaskFilter) -> bool:
    rest = replace(criteria, candidate_groups=None, candidate_user=None)
    return rest != criteria and rest in (TaskFilter(), TaskFilter(unassigned=True))


@cache
def _first_page_of_candidates(*, unassigned: bool) -> Select[Any]:
    """Select the `most` oldest tasks of the candidates in `names`, whose rows exist only for open tasks.

    With the limit outside, PostgreSQL walks through all tasks in the order of their IDs until the page is full.
    """
    ids = select(_CANDIDATE.task_id).where(_CANDIDATE.candidate.in_(bindparam("names", expanding=True)))
    if unassigned:
        ids = ids.where(_CANDIDATE.assignee == NO_ASSIGNEE)
    oldest = ids.distinct().order_by(_CANDIDATE.task_id).limit(bindparam("most"))
    return select(TaskRow.__table__).where(_TASK.id.in_(oldest)).order_by(_TASK.id)


def _candidates(criteria: TaskFilter) -> list[str] | None:
    if criteria.candidate_groups is None and criteria.candidate_user is None:
        return None
    names = [f"g:{group}" for group in sorted(group_names("candidate_groups", criteria.candidate_groups))]
    if criteria.candidate_user is not None:
        names.append(f"u:{criteria.candidate_user}")
    if len(names) > _MAX_CANDIDATES:
        raise InvalidArgument(
            f"Expected at most {_MAX_CANDIDATES} candidate groups in one query, but got {len(names)}."
        )
    return names


def _instances_of(root: int) -> Select[tuple[int]]:
    return select(_INSTANCE.id).where(_INSTANCE.root_id == root)
