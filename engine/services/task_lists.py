"""Reading user tasks: one by id, lists by filter with keyset pages, counts."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import ColumnElement, Integer, Select, and_, bindparam, func, or_, select, union

from engine.errors import InvalidArgument, TaskNotFound
from engine.execution.rows import task_view
from engine.execution.stepper import visible_variables
from engine.execution.transaction import Transaction
from engine.ports import Actor
from engine.services.ids import number
from engine.services.pagination import bounded
from engine.states import TaskState
from engine.store import DefinitionRow, InstanceRow, StatePartRow, TaskCandidateRow, TaskRow
from engine.store.prepared import Prepared
from engine.store.task import ANYBODY, NOBODY, OPEN, TAKEN
from engine.views import Task

_T: Final = TaskRow.__table__.c
_C: Final = TaskCandidateRow.__table__.c
_D: Final = DefinitionRow.__table__.c
_I: Final = InstanceRow.__table__.c
_P: Final = StatePartRow.__table__.c
_FIND: Final = Prepared(select(TaskRow.__table__).where(_T.id == bindparam("key")))
# A task, and while it is open the head of its run's state, which is read next.
WORK: Final = Prepared(
    select(TaskRow.__table__, _P.data.label("head"))
    .outerjoin(StatePartRow.__table__, and_(_P.instance_id == _T.instance_id, _P.part == "", OPEN))
    .where(_T.id == bindparam("key"))
)
_OPEN_IN: Final = Prepared(
    select(TaskRow.__table__)
    .where(_T.instance_id == bindparam("instance"), OPEN)
    .order_by(_T.id)
    .limit(bindparam("most", type_=Integer))
)
_OPEN_FOR: Final = Prepared(
    select(TaskRow.__table__)
    .where(_T.business_key == bindparam("subject"), OPEN)
    .order_by(_T.id.desc())
    .limit(bindparam("most", type_=Integer))
)
_CANDIDATES_OF: Final = 500  # groups in one question; more is a mistake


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
        row = self._row(task_id)
        try:
            variables = self._variables(row)
        except (
            LookupError
        ):  # where this transaction may write: another one has finished the task since its row was read
            row = self._row(task_id)
            variables = self._variables(row)
        definition = self._tx.models.get(self._tx.connection, row["definition_id"]).definition
        return task_view(row, definition, variables)

    def prefetch(self, task_id: str) -> None:
        """Prefetch the result of `get` with the next query, to save a round trip. Only read-only units do this."""
        if self._tx.read_only and self._tx.locks_rows:
            with suppress(TaskNotFound):
                WORK.ahead(self._tx.connection, {"key": number(task_id, TaskNotFound)})

    def _row(self, task_id: str) -> dict[str, Any]:
        row = WORK.row(self._tx.connection, {"key": number(task_id, TaskNotFound)})
        if row is None:
            raise TaskNotFound(task_id=task_id)
        return row

    def _variables(self, row: Mapping[str, Any]) -> dict[str, object]:
        if row["state"] not in (TaskState.CREATED, TaskState.ASSIGNED):
            return {}
        version = row["definition_id"]  # an open task goes with its run to another one
        run, wait, part = row["instance_id"], row["wait_id"], row["part"]
        head = None if part else row["head"]  # another part must be of the same moment: both are read together
        return visible_variables(self._tx, run, wait, part, definition_id=version, head=head)

    def named(self, task_ids: Collection[str]) -> dict[str, Task]:
        """Return tasks in any state by ID. IDs that match no task are omitted."""
        ids = sorted(number(task_id, TaskNotFound) for task_id in task_ids)
        if not ids:
            return {}
        rows = self._tx.connection.execute(select(TaskRow.__table__).where(_T.id.in_(ids))).mappings().all()
        get = self._tx.models.get
        found = [task_view(row, get(self._tx.connection, row["definition_id"]).definition) for row in rows]
        return {task.id: task for task in found}

    def ask_open_in_ahead(self, instance_id: str, *, limit: int) -> None:
        """Prefetch the result of `open_in` with the next query, to save a database round trip."""
        _OPEN_IN.ahead(self._tx.connection, self._open_in(instance_id, limit))

    def open_in(self, instance_id: str, *, limit: int) -> list[Task]:
        """Return an instance's open tasks, oldest first, using a precompiled query."""
        get = self._tx.models.get
        rows = _OPEN_IN.rows(self._tx.connection, self._open_in(instance_id, limit))
        return [task_view(row, get(self._tx.connection, row["definition_id"]).definition) for row in rows]

    def open_for(self, business_key: str, *, limit: int) -> list[Task]:
        """Return the open tasks of all instances with a business key, newest first, using a precompiled query."""
        get = self._tx.models.get
        rows = _OPEN_FOR.rows(self._tx.connection, {"subject": business_key, "most": bounded(self._tx, limit)})
        return [task_view(row, get(self._tx.connection, row["definition_id"]).definition) for row in rows]

    def _open_in(self, instance_id: str, limit: int) -> dict[str, int]:
        return {"instance": number(instance_id, TaskNotFound), "most": bounded(self._tx, limit)}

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
        statement = _ordered(select(TaskRow.__table__).where(*self._where(wanted)), order)
        if after is not None:
            statement = statement.where(self._beyond(after, order))
        rows = self._tx.connection.execute(statement.limit(bounded(self._tx, limit))).mappings().all()
        get = self._tx.models.get
        return [task_view(row, get(self._tx.connection, row["definition_id"]).definition) for row in rows]

    def count(self, wanted: TaskFilter) -> int:
        """Return the number of tasks that match a filter."""
        statement = select(func.count()).select_from(TaskRow.__table__).where(*self._where(wanted))
        return self._tx.connection.execute(statement).scalar_one()

    def waiting_groups(self, *, limit: int, after: str = "") -> list[str]:
        """Return one sorted page of the candidate groups that have unassigned open tasks."""
        statement = (
            select(_C.candidate)
            .distinct()
            .where(_C.candidate > f"g:{after}", _C.candidate.startswith("g:"), _C.assignee == NOBODY)
            .order_by(_C.candidate)
            .limit(bounded(self._tx, limit))
        )
        return [name.removeprefix("g:") for name in self._tx.connection.execute(statement).scalars()]

    def awaited_persons(self, *, limit: int, after: str = "") -> list[str]:
        """Return one sorted page of the assignees of open tasks and the candidate users of unassigned tasks."""
        named = select(func.substr(_C.candidate, 3).label("person")).where(
            _C.candidate > f"u:{after}", _C.candidate.startswith("u:"), _C.assignee == NOBODY
        )
        having = select(_T.assignee).where(TAKEN, _T.assignee > after)
        statement = union(named, having).order_by("person").limit(bounded(self._tx, limit))
        return list(self._tx.connection.execute(statement).scalars())

    def groups_of(self, actor: Actor) -> frozenset[str]:
        """Return the union of `actor.groups` and the groups that the identity provider reports for the actor."""
        identity = self._tx.ports.identity
        told = identity.groups_of(self._tx.session, actor, self._tx.now) if identity else frozenset()
        return actor.groups | told

    def _where(self, wanted: TaskFilter) -> Sequence[ColumnElement[bool]]:
        found = [*_by_state(wanted), *_by_instance(wanted)]
        for column, value in (
            (_T.definition_id, wanted.definition_id),
            (_T.element_id, wanted.element_id),
            (_T.assignee, wanted.assignee),
            (_T.completed_by, wanted.completed_by),
        ):
            if value is not None:
                found.append(column == value)
        if wanted.business_key is not None:
            found.append(_T.instance_id.in_(select(_I.id).where(_I.business_key == wanted.business_key)))
        if wanted.process_id is not None:
            found.append(_T.definition_id.in_(select(_D.id).where(_D.key == wanted.process_id)))
        found += _by_due(wanted)
        names = _candidates(wanted)
        if names is not None:
            found.append(_T.id.in_(select(_C.task_id).where(_C.candidate.in_(names))))
        if wanted.actor is not None:
            found.append(self._of_actor(wanted.actor))
        if wanted.name_contains:
            found.append(_T.name.contains(wanted.name_contains, autoescape=True))
        return found

    def _of_actor(self, actor: Actor) -> ColumnElement[bool]:
        names = [f"g:{group}" for group in sorted(self.groups_of(actor))] + [f"u:{actor.id}"]
        candidate = _T.id.in_(select(_C.task_id).where(_C.candidate.in_(names)))
        for_anybody = and_(_T.candidate_groups.is_(None), _T.candidate_users.is_(None))
        return or_(_T.assignee == actor.id, and_(_T.assignee.is_(None), or_(candidate, for_anybody)))

    def _beyond(self, after: str | Task, order: str) -> ColumnElement[bool]:
        key = after.id if isinstance(after, Task) else after
        row = _FIND.row(self._tx.connection, {"key": number(key, TaskNotFound)})
        if row is None:
            raise TaskNotFound(task_id=key)
        if order == "created":
            return _T.id > number(key, TaskNotFound)
        if order == "ended":
            at = row["ended_at"]
            return or_(_T.ended_at < at, and_(_T.ended_at == at, _T.id < row["id"]))
        due = row["due_at"]
        if due is None:
            return and_(_T.due_at.is_(None), _T.id > row["id"])
        later = and_(_T.due_at == due, _T.id > row["id"])
        return or_(_T.due_at > due, later, _T.due_at.is_(None))


def _ordered(statement: Select[Any], order: str) -> Select[Any]:
    if order == "created":
        return statement.order_by(_T.id)
    if order == "due":
        return statement.order_by(_T.due_at.is_(None), _T.due_at, _T.id)
    if order == "ended":
        return statement.order_by(_T.ended_at.desc(), _T.id.desc())
    raise InvalidArgument(f"Expected the order created, due or ended, but got {order!r}.")


def _by_instance(wanted: TaskFilter) -> list[ColumnElement[bool]]:
    found: list[ColumnElement[bool]] = []
    if wanted.instance_id is not None:
        found.append(_T.instance_id == number(wanted.instance_id, TaskNotFound))
    if wanted.instance_ids is not None:
        found.append(_T.instance_id.in_([number(key, TaskNotFound) for key in wanted.instance_ids]))
    if wanted.root_id is not None:
        found.append(_T.instance_id.in_(_instances_of(number(wanted.root_id, TaskNotFound))))
    return found


def _by_state(wanted: TaskFilter) -> list[Any]:
    if wanted.state is None:
        return [OPEN if wanted.completed_by is None else _T.state == str(TaskState.COMPLETED)]
    state = TaskState(wanted.state)
    # The words of the partial indexes come first, or they would not serve.
    return (
        [OPEN, _T.state == str(state)] if state in (TaskState.CREATED, TaskState.ASSIGNED) else [_T.state == str(state)]
    )


def _by_due(wanted: TaskFilter) -> list[ColumnElement[bool]]:
    found: list[ColumnElement[bool]] = []
    if wanted.without_candidates:
        found.append(_T.id.in_(select(_C.task_id).where(_C.candidate == ANYBODY, _C.assignee == NOBODY)))
    if wanted.unassigned:
        found.append(_T.assignee.is_(None))
    if wanted.due_before is not None:
        found.append(_T.due_at < wanted.due_before)
    if wanted.due_from is not None:
        found.append(_T.due_at >= wanted.due_from)
    if wanted.without_due:
        found.append(_T.due_at.is_(None))
    return found


def _candidates(wanted: TaskFilter) -> list[str] | None:
    if wanted.candidate_groups is None and wanted.candidate_user is None:
        return None
    names = [f"g:{group}" for group in sorted(set(wanted.candidate_groups or ()))]
    if wanted.candidate_user is not None:
        names.append(f"u:{wanted.candidate_user}")
    if len(names) > _CANDIDATES_OF:
        raise InvalidArgument(
            f"Expected at most {_CANDIDATES_OF} candidate groups in one question, but got {len(names)}."
        )
    return names


def _instances_of(root: int) -> Select[tuple[int]]:
    return select(_I.id).where(_I.root_id == root)
