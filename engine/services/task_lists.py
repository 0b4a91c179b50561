"""Reads user tasks by ID, lists them by filter with keyset pagination, and counts them.

Candidates, who may claim a task, are stored with the prefix "u:" for a user and "g:" for a group. An instance's saved
state is split into parts, and the main part, whose name is empty, is called the head.
"""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Integer, and_, bindparam, func, select, union

from saanphaen.engine.arguments import group_names
from saanphaen.engine.errors import InvalidArgument, TaskNotFound
from saanphaen.engine.execution.rows import TASK_VIEW_COLUMNS, definition_id_of_task, task_from_values, task_view
from saanphaen.engine.execution.stepper import visible_variables
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.ports import Actor
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.index_hints import hide_order, indexed_by
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.services.task_statements import LIKE_ESCAPE, TaskShape, count_statement, page_statement
from saanphaen.engine.states import TaskState
from saanphaen.engine.store import InstanceRow, StatePartRow, TaskCandidateRow, TaskRow
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.task import NO_ASSIGNEE, OPEN, TAKEN
from saanphaen.engine.views import Task

_TASK: Final = TaskRow.__table__.c
_CANDIDATE: Final = TaskCandidateRow.__table__.c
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
_OPEN_BY_BUSINESS_KEY: Final = Prepared(
    indexed_by(select(*TASK_VIEW_COLUMNS), TaskRow, "ix_bpm_task_open_subject")
    .where(_TASK.business_key == bindparam("subject"), OPEN)
    .order_by(hide_order(_TASK.id).desc())
    .limit(bindparam("most", type_=Integer))
)
_MAX_CANDIDATES: Final = 500  # A query with more groups than this is assumed to be a mistake.
_PLAIN_CRITERIA: Final = (
    *("business_key", "process_id", "definition_id", "element_id"),
    *("assignee", "completed_by", "due_before", "due_from"),
)
_FLAGS: Final = ("unassigned", "without_candidates", "without_due")
_LIKE_SYMBOL: Final = re.compile(f"[%_{LIKE_ESCAPE}]")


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
        rows = self._tx.connection.execute(select(*TASK_VIEW_COLUMNS).where(_TASK.id.in_(ids))).all()
        return {task.id: task for task in task_views(self._tx, rows)}

    def open_in(self, instance_id: str, *, limit: int) -> list[Task]:
        """Return an instance's open tasks, oldest first."""
        return self.find(TaskFilter(instance_id=instance_id), limit=limit)

    def open_for(self, business_key: str, *, limit: int) -> list[Task]:
        """Return the open tasks of all instances with a business key, newest first."""
        rows = _OPEN_BY_BUSINESS_KEY.plain_rows(
            self._tx.connection, {"subject": business_key, "most": bounded_page_size(self._tx, limit)}
        )
        return task_views(self._tx, rows)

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
        values = self._parameters(wanted)
        if after is not None:
            values |= self._cursor_parameters(after, order)
        statement = page_statement(TaskShape(tuple(values), _state_of(wanted), order, page_size))
        return task_views(self._tx, statement.plain_rows(self._tx.connection, values))

    def count(self, wanted: TaskFilter) -> int:
        """Return the number of tasks that match a filter."""
        values = self._parameters(wanted)
        count: int = count_statement(TaskShape(tuple(values), _state_of(wanted))).scalar(self._tx.connection, values)
        return count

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

    def _parameters(self, criteria: TaskFilter) -> dict[str, object]:
        """Return the parameters of the given criteria, under the names that `task_statements` uses."""
        values = {name: value for name in _PLAIN_CRITERIA if (value := getattr(criteria, name)) is not None}
        values |= {name: True for name in _FLAGS if getattr(criteria, name)}
        if criteria.instance_id is not None:
            values["instance_id"] = parse_id(criteria.instance_id, TaskNotFound)
        if criteria.root_id is not None:
            values["root_id"] = parse_id(criteria.root_id, TaskNotFound)
        if criteria.instance_ids is not None:
            values["instance_ids"] = json.dumps([parse_id(key, TaskNotFound) for key in criteria.instance_ids])
        if (names := _candidates(criteria)) is not None:
            values |= _list_parameters("candidates", names)
        if (actor := criteria.actor) is not None:
            names = [f"u:{actor.id}", *(f"g:{group}" for group in sorted(self.groups_of(actor)))]
            values |= {**_list_parameters("actor", names), "actor": actor.id}
        if criteria.name_contains:
            values["name_contains"] = _LIKE_SYMBOL.sub(rf"{LIKE_ESCAPE}\g<0>", criteria.name_contains)
        return values

    def _cursor_parameters(self, after: str | Task, order: str) -> dict[str, object]:
        """Return the ID of the previous page's last task, and the time by which it is sorted, if it has one."""
        if isinstance(after, Task):  # Its row is not read, because a purge may have deleted it.
            task_id, ended_at, due = parse_id(after.id, TaskNotFound), after.ended_at, after.due_at
        elif row := _FIND.row(self._tx.connection, {"key": parse_id(after, TaskNotFound)}):
            task_id, ended_at, due = row["id"], row["ended_at"], row["due_at"]
        else:
            raise TaskNotFound(task_id=after)
        moment = {"due": due, "ended": ended_at}.get(order)
        return {"after": task_id} if moment is None else {"after": task_id, "after_moment": moment}


def task_views(tx: Transaction, rows: Sequence[Sequence[Any]]) -> list[Task]:
    """Convert the values of `TASK_VIEW_COLUMNS` to public views. Each process version is looked up once."""
    definitions = {key: tx.models.get(tx.connection, key).definition for key in set(map(definition_id_of_task, rows))}
    return [task_from_values(row, definitions[definition_id_of_task(row)]) for row in rows]


def _state_of(criteria: TaskFilter) -> TaskState | None:
    if criteria.state is not None:
        return TaskState(criteria.state)
    return None if criteria.completed_by is None else TaskState.COMPLETED


def _list_parameters(criterion: str, items: Sequence[object]) -> dict[str, object]:
    """Return the parameters of a list. Its last item pads it to a power of two, so that few statements are compiled."""
    length = 1 << (len(items) - 1).bit_length() if items else 0
    return {criterion: True} | {f"{criterion}_{index}": items[min(index, len(items) - 1)] for index in range(length)}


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
