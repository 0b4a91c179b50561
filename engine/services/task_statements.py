"""Builds the statements that list and count tasks by filter. Each is compiled once for a combination of criteria.

The database may have no statistics, or ones from a time when every task was open. A statement therefore shows it only
the most selective criterion, the *lead*, and hides the others. The lead's index is then the only good plan, and no list
of open tasks reads an ended one.

A criterion with a list of candidates has the parameters `NAME_0`, `NAME_1` and so on, and `NAME` itself only marks it
as given. `instance_ids` is one JSON array, because it can be longer than the databases' limits on parameters.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from typing import Any, Final, NamedTuple

from sqlalchemy import (
    ColumnElement,
    Select,
    Text,
    and_,
    bindparam,
    cast,
    false,
    func,
    literal_column,
    or_,
    select,
    union,
)

from saanphaen.engine.errors import InvalidArgument
from saanphaen.engine.execution.rows import TASK_VIEW_COLUMNS
from saanphaen.engine.services.index_hints import (
    hide_order,
    hide_selectivity,
    in_by_index_lookup,
    in_index_order,
    indexed_by,
)
from saanphaen.engine.states import TaskState
from saanphaen.engine.store import DefinitionRow, InstanceRow, TaskCandidateRow, TaskRow
from saanphaen.engine.store.base import BIG, select_json_elements
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.task import ANYBODY, NO_ASSIGNEE, OPEN, SQLITE_INSTANCE_INDEX, TAKEN

_TASK: Final = TaskRow.__table__.c
_CANDIDATE: Final = TaskCandidateRow.__table__.c
_DEFINITION: Final = DefinitionRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c

LIKE_ESCAPE: Final = "/"
_ORDERS: Final = ("created", "due", "ended")
_OF_INSTANCES: Final = ("instance_id", "instance_ids", "root_id")
_OF_CANDIDATES: Final = ("candidates", "without_candidates", "actor")
_OF_DUE_DATES: Final = ("due_before", "due_from", "without_due")
# The criteria that can lead, the most selective first.
_LEADS_OF_OPEN: Final = (*_OF_INSTANCES, "business_key", "assignee", *_OF_CANDIDATES)
_LEADS_OF_ENDED: Final = (*_OF_INSTANCES, "business_key")
_INDEXES_OF_OPEN: Final = {"business_key": "ix_bpm_task_open_subject", "assignee": "ix_bpm_task_open_assignee"}

_AFTER_ID: Final = bindparam("after", type_=_TASK.id.type)
_AFTER_MOMENT: Final = bindparam("after_moment", type_=_TASK.due_at.type)
_INSTANCE_IDS: Final = select_json_elements(bindparam("instance_ids", type_=Text())).subquery()
_IS_UNCLAIMED: Final = _CANDIDATE.assignee == NO_ASSIGNEE
_FIXED_CONDITIONS: Final[dict[str, ColumnElement[bool]]] = {
    **{
        name: _TASK[name] == bindparam(name)
        for name in ("instance_id", "business_key", "definition_id", "element_id", "assignee", "completed_by")
    },
    "instance_ids": in_by_index_lookup(_TASK.instance_id, select(cast(_INSTANCE_IDS.c.value, BIG))),
    "root_id": in_by_index_lookup(
        _TASK.instance_id, select(_INSTANCE.id).where(_INSTANCE.root_id == bindparam("root_id"))
    ),
    "process_id": _TASK.definition_id.in_(select(_DEFINITION.id).where(_DEFINITION.key == bindparam("process_id"))),
    "unassigned": _TASK.assignee.is_(None),
    "due_before": _TASK.due_at < bindparam("due_before"),
    "due_from": _TASK.due_at >= bindparam("due_from"),
    "without_due": _TASK.due_at.is_(None),
    "name_contains": _TASK.name.contains(bindparam("name_contains"), escape=LIKE_ESCAPE),
}
# Only open tasks are indexed by business key.
_OF_INSTANCES_WITH_KEY: Final = in_by_index_lookup(
    _TASK.instance_id, select(_INSTANCE.id).where(_INSTANCE.business_key == bindparam("business_key"))
)


class TaskShape(NamedTuple):
    """Everything that affects the SQL text of a statement."""

    parameters: tuple[str, ...]
    state: TaskState | None  # None stands for both open states.
    order: str = "created"
    limit: int | None = None  # It is an SQL literal, because PostgreSQL would otherwise plan every query again.

    @property
    def is_open(self) -> bool:
        """Whether only open tasks match."""
        return self.state in {None, TaskState.CREATED, TaskState.ASSIGNED}

    @property
    def lead(self) -> str | None:
        """The criterion whose index finds the tasks, if there is one."""
        leads = _LEADS_OF_OPEN if self.is_open else _LEADS_OF_ENDED
        return next((name for name in leads if name in self.parameters), None)

    def items(self, criterion: str) -> list[Any]:
        """Return the parameters of a criterion's list."""
        return [bindparam(name) for name in self.parameters if name.startswith(f"{criterion}_")]


@lru_cache(maxsize=500)
def page_statement(shape: TaskShape) -> Prepared:
    """Return the statement that selects one page of tasks.

    Raises:
        InvalidArgument: The order is unknown.
    """
    if shape.order not in _ORDERS:
        raise InvalidArgument(f"Expected the order created, due or ended, but got {shape.order!r}.")
    is_read_in_order = shape.lead is None or shape.lead in _OF_CANDIDATES
    task_id = _TASK.id if is_read_in_order else hide_order(_TASK.id)
    order: Sequence[ColumnElement[Any]] = [task_id]
    if shape.order == "due":
        order = [_TASK.due_at.nulls_last(), task_id]
    elif shape.order == "ended":
        order = [task_id.desc()] if shape.is_open else [_TASK.ended_at.desc(), task_id.desc()]
    statement = _matching(shape, select(*TASK_VIEW_COLUMNS))
    return Prepared(statement.order_by(*order).limit(literal_column(str(shape.limit))))


@lru_cache(maxsize=500)
def count_statement(shape: TaskShape) -> Prepared:
    """Return the statement that counts tasks."""
    tasks = _matching(shape, select(_TASK.id))
    if shape.is_open and shape.lead is None:
        tasks = in_index_order(tasks, _TASK.due_at if _has_due_criterion(shape) else _TASK.id)
    return Prepared(select(func.count()).select_from(tasks.subquery()))


def _matching(shape: TaskShape, query: Select[Any]) -> Select[Any]:
    conditions = _conditions(shape)
    lead = shape.lead
    if lead is None and not shape.is_open:
        return query.where(*conditions.values())
    if lead is None:
        by_due_date = shape.order == "due" or _has_due_criterion(shape)
        index = "ix_bpm_task_open_due_at" if by_due_date else "ix_bpm_task_open"
        shown = ["open", "after", *_OF_DUE_DATES]
    elif lead in _OF_INSTANCES or not shape.is_open:
        index = SQLITE_INSTANCE_INDEX
        # Without statistics, PostgreSQL takes the instances of a root for a large part of the table.
        shown = [lead] if lead == "instance_id" else [lead, "open"]
    else:
        index = _INDEXES_OF_OPEN.get(lead, "ix_bpm_task_open")
        shown = [lead, "open"]
    if lead == "assignee":
        query = query.where(TAKEN)
    query = indexed_by(query, TaskRow, index)
    hidden = [condition for name, condition in conditions.items() if name not in shown]
    query = query.where(*(conditions[name] for name in shown if name in conditions))
    return query.where(hide_selectivity(and_(*hidden))) if hidden else query


def _has_due_criterion(shape: TaskShape) -> bool:
    return any(name in shape.parameters for name in _OF_DUE_DATES)


def _conditions(shape: TaskShape) -> dict[str, Any]:
    """Return the condition of each given criterion, and those of the state."""
    given = shape.parameters
    conditions: dict[str, Any] = {name: _FIXED_CONDITIONS[name] for name in given if name in _FIXED_CONDITIONS}
    if shape.is_open:
        conditions["open"] = OPEN
    elif "business_key" in given:
        conditions["business_key"] = _OF_INSTANCES_WITH_KEY
    if shape.state is not None:
        conditions["state"] = _TASK.state == literal_column(f"'{shape.state}'")
    for name in _OF_CANDIDATES:
        if name in given:
            conditions[name] = _is_offered(shape, name)
    if "after" in given:
        conditions["after"] = _is_after_cursor(shape)
    return conditions


def _is_offered(shape: TaskShape, criterion: str) -> ColumnElement[bool]:
    """Return the condition of a criterion about candidates, whose rows exist only while a task is open."""
    if criterion == "actor" and not shape.is_open:
        for_anybody = and_(_TASK.candidate_groups.is_(None), _TASK.candidate_users.is_(None))
        return or_(_TASK.assignee == bindparam("actor"), and_(_TASK.assignee.is_(None), for_anybody))
    task_ids = _offered_task_ids(shape, criterion)
    if criterion != shape.lead:
        return _TASK.id.in_(task_ids)
    if _lead_alone_fills_page(shape, criterion):
        (task_id,) = task_ids.selected_columns
        task_ids = task_ids.where(task_id > _AFTER_ID) if "after" in shape.parameters else task_ids
        task_ids = task_ids.order_by(task_id).limit(literal_column(str(shape.limit)))
    return in_by_index_lookup(_TASK.id, task_ids)


def _offered_task_ids(shape: TaskShape, criterion: str) -> Select[Any]:
    """Return a query that has the ID of each task that meets a criterion about candidates once."""
    names = shape.items(criterion) if criterion == "candidates" else [*shape.items(criterion), ANYBODY]
    task_ids = select(_CANDIDATE.task_id).where(_is_one_of(_CANDIDATE.candidate, names))
    if criterion != "candidates" or "unassigned" in shape.parameters:
        task_ids = task_ids.where(_IS_UNCLAIMED)
    if criterion != "actor":
        return task_ids.distinct() if len(names) > 1 else task_ids
    assigned = select(_TASK.id).where(TAKEN, _TASK.assignee == bindparam("actor")).correlate(None)
    return select(union(task_ids, indexed_by(assigned, TaskRow, "ix_bpm_task_open_assignee")).subquery())


def _lead_alone_fills_page(shape: TaskShape, lead: str) -> bool:
    """Return whether the page consists of the lead's oldest tasks, so that no other task has to be read."""
    covered = ("after", lead) if lead == "actor" else ("after", lead, "unassigned")
    is_covered = all(name.startswith(covered) for name in shape.parameters)
    return is_covered and shape.limit is not None and shape.state is None and shape.order == "created"


def _is_one_of(column: ColumnElement[Any], values: Sequence[Any]) -> ColumnElement[bool]:
    """Return `column IN values` with a fixed number of parameters, as `Prepared` requires."""
    items: list[Any] = [bindparam(None, value) if isinstance(value, str) else value for value in values]
    return column.in_(items) if items else false()


def _is_after_cursor(shape: TaskShape) -> ColumnElement[bool]:
    """Return the condition that a task sorts after the last task of the previous page."""
    has_moment = "after_moment" in shape.parameters
    if shape.order == "created":
        return _TASK.id > _AFTER_ID
    if shape.order == "ended":
        if not has_moment:
            return _TASK.id < _AFTER_ID
        return or_(_TASK.ended_at < _AFTER_MOMENT, and_(_TASK.ended_at == _AFTER_MOMENT, _TASK.id < _AFTER_ID))
    if not has_moment:
        return and_(_TASK.due_at.is_(None), _TASK.id > _AFTER_ID)
    later = and_(_TASK.due_at == _AFTER_MOMENT, _TASK.id > _AFTER_ID)
    return or_(_TASK.due_at > _AFTER_MOMENT, later, _TASK.due_at.is_(None))
