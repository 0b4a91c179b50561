"""Searches over process versions, instances, elements, user tasks and incidents, with sorting and totals.

An element instance is one visit of a token to an element. The `wait_id` of a task or job begins with the ID of its
token, which links it to that visit.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from types import SimpleNamespace
from typing import Any, Final, Generic, NamedTuple, TypeVar

from sqlalchemy import ColumnElement, FromClause, RowMapping, Select, Text, case, func, literal_column, select

from saanphaen.engine import codec
from saanphaen.engine.execution.model_cache import definition_view
from saanphaen.engine.execution.rows import element_instance_view, incident_view, instance_view, task_view
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.index_hints import indexed_by
from saanphaen.engine.services.query_pages import MAX_TOTAL, Column, Condition, Fields, Query, read_page
from saanphaen.engine.states import IncidentState, InstanceState, TaskState
from saanphaen.engine.store import (
    DefinitionRow,
    ElementInstanceRow,
    IncidentRow,
    InstanceRow,
    JobRow,
    MessageRow,
    TaskRow,
)
from saanphaen.engine.store.element_ids import instance_id_in
from saanphaen.engine.views import ElementInstance, Incident, Instance, ProcessDefinition, Task

T = TypeVar("T")
_INSTANCES: Final = InstanceRow.__table__
_DEFINITIONS: Final = DefinitionRow.__table__
_TASKS: Final = TaskRow.__table__
_INCIDENTS: Final = IncidentRow.__table__
_JOBS: Final = JobRow.__table__
_ELEMENT_INSTANCES: Final = ElementInstanceRow.__table__
_SHARED_FIELDS: Final = {
    "instance_id": _INSTANCES.c.id,
    "tenant": _INSTANCES.c.tenant,
    "business_key": _INSTANCES.c.business_key,
    "definition_id": _INSTANCES.c.definition_id,
    "process_id": _DEFINITIONS.c.key,
    "process_name": _DEFINITIONS.c.name,
    "version": _DEFINITIONS.c.version,
    "version_tag": _DEFINITIONS.c.version_tag,
}
_SELECTIVE_FIELDS: Final = frozenset({"id", "instance_id", "parent_id", "business_key", "assignee"})


class _OpenIndex(NamedTuple):
    """A partial index of the rows that are in one of the open `states`."""

    row_class: Any
    name: str
    keys: tuple[str, ...]
    states: tuple[str, ...]


_OPEN_TASKS: Final = _OpenIndex(TaskRow, "ix_bpm_task_open", ("id",), (TaskState.CREATED, TaskState.ASSIGNED))
_RUNNING_INSTANCES: Final = _OpenIndex(
    InstanceRow, "ix_bpm_process_instance_running", ("state", "id"), (InstanceState.ACTIVE, InstanceState.SUSPENDED)
)


@dataclass(frozen=True, slots=True)
class Hit(Generic[T]):
    """A record that a `Query` found, with facts about its process instance."""

    record: T
    definition: ProcessDefinition
    tenant: str | None
    root_id: str
    root_process_id: str
    token: str | None  #: The token of the task or incident. For an instance, it is the calling token of its parent.
    position: tuple[object, ...]  #: The value of `Query.after` that continues after this record.


@dataclass(frozen=True, slots=True)
class QueryResult(Generic[T]):
    """One page of hits, and the number of matches on all pages."""

    hits: list[Hit[T]]
    total: int  #: Counting stops at 10,000.
    exceeds_total: bool


class Queries:
    """Search with conditions, sorting and totals. Searches check no permission and return no variables.

    Every search but `definitions` has the fields `id`, `state`, `instance_id`, `tenant`, `business_key`,
    `definition_id`, `process_id`, `process_name`, `version`, `version_tag` and `element_instance_id`, which belongs to
    `Hit.token`. Record IDs are integers. An unknown field raises `InvalidArgument`.
    """

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def definitions(self, query: Query) -> QueryResult[ProcessDefinition]:
        """Search process versions by `id`, `process_id`, `name`, `version`, `version_tag`, `file` and `is_latest`.

        The hits belong to no instance, so their instance fields are empty.
        """
        newer = _DEFINITIONS.alias()
        has_newer = (
            select(newer.c.id)
            .where(newer.c.key == _DEFINITIONS.c.key, newer.c.version > _DEFINITIONS.c.version)
            .exists()
        )
        fields: Fields = {
            **{name: _DEFINITIONS.c[name] for name in ("id", "name", "version", "version_tag", "file")},
            "process_id": _DEFINITIONS.c.key,
            "is_latest": case((has_newer, 0), else_=1),
        }
        rows, total = read_page(self._tx, select(_DEFINITIONS), fields, query)
        hits = []
        for row, position in rows:
            definition = definition_view(SimpleNamespace(**row))
            hits.append(
                Hit(
                    record=definition,
                    definition=definition,
                    tenant=None,
                    root_id="",
                    root_process_id="",
                    token=None,
                    position=position,
                )
            )
        return QueryResult(hits, min(total, MAX_TOTAL), total > MAX_TOTAL)

    def element_instances(self, query: Query) -> QueryResult[ElementInstance]:
        """Search the visits to elements that began while `EngineConfig.element_instances` was set.

        Further fields are `element_id`, `name`, `kind`, `started_at`, `ended_at`, `incident_id` and `has_incident`.
        """
        incident = (
            select(func.min(_INCIDENTS.c.id))
            .join_from(_INCIDENTS, _JOBS, _JOBS.c.id == _INCIDENTS.c.job_id)
            .where(
                _INCIDENTS.c.instance_id == _ELEMENT_INSTANCES.c.instance_id,
                _INCIDENTS.c.state == str(IncidentState.OPEN),
                _has_token(_JOBS.c.wait_id),
            )
            .correlate(_ELEMENT_INSTANCES)
            .scalar_subquery()
        )
        incident_id = case((_INSTANCES.c.incidents > 0, incident))
        fields = _fields(_ELEMENT_INSTANCES, "element_id", "name", "kind", "started_at", "ended_at")
        fields["element_instance_id"] = _ELEMENT_INSTANCES.c.id
        fields["incident_id"] = incident_id
        fields["has_incident"] = case((incident_id.is_(None), 0), else_=1)
        columns = (
            _INSTANCES.c.tenant,
            _INSTANCES.c.root_id,
            _INSTANCES.c.definition_id,
            _ELEMENT_INSTANCES.c.token.label("wait_id"),
        )
        source = select(_ELEMENT_INSTANCES, *columns, incident_id.label("incident_id")).join_from(
            _ELEMENT_INSTANCES, _INSTANCES, _INSTANCES.c.id == _ELEMENT_INSTANCES.c.instance_id
        )
        if Condition("state", ["active"]) in query.conditions:
            source = source.where(_ELEMENT_INSTANCES.c.ended_at.is_(None))  # the condition of the partial index
        return self._search(source, fields, query, lambda row, _: element_instance_view(row))

    def instances(self, query: Query) -> QueryResult[Instance]:
        """Search instances, also by `started_at`, `ended_at`, `parent_id` and `has_incident`."""
        fields = _fields(_INSTANCES, "started_at", "ended_at", "parent_id")
        fields["has_incident"] = case((_INSTANCES.c.incidents > 0, 1), else_=0)
        fields["element_instance_id"] = _select_element_instance_id(_INSTANCES.c.parent_id, _INSTANCES.c.parent_wait_id)
        columns = [column for column in _INSTANCES.c if column.name != "variables"]
        instances: Select[Any] = select(*columns, _INSTANCES.c.parent_wait_id.label("wait_id")).select_from(_INSTANCES)
        query = _with_implied_instances(query, "parent_id")
        source, index_keys = _within_open_rows(instances, query, _RUNNING_INSTANCES)
        return self._search(source, fields, query, partial(instance_view, variables={}), index_keys)

    def tasks(self, query: Query) -> QueryResult[Task]:
        """Search open and ended user tasks.

        Further fields are `element_id`, `name`, `assignee`, `priority`, `created_at`, `completed_at`, `due_at` and
        `follow_up_at`. `candidate_group` and `candidate_user` support only the operator `in`.
        """
        fields: Fields = {
            **_fields(_TASKS, "element_id", "name", "assignee", "priority", "created_at", "due_at", "follow_up_at"),
            "completed_at": case((_TASKS.c.state == str(TaskState.COMPLETED), _TASKS.c.ended_at)),
            "element_instance_id": _select_element_instance_id(_TASKS.c.instance_id, _TASKS.c.wait_id),
            "candidate_group": partial(_contains, _TASKS.c.candidate_groups),
            "candidate_user": partial(_contains, _TASKS.c.candidate_users),
        }
        source = select(_TASKS, _INSTANCES.c.tenant, _INSTANCES.c.root_id).join_from(
            _TASKS, _INSTANCES, _INSTANCES.c.id == _TASKS.c.instance_id
        )
        query = _with_implied_instances(query, "instance_id")
        source, index_keys = _within_open_rows(source, query, _OPEN_TASKS)
        return self._search(source, fields, query, task_view, index_keys)

    def incidents(self, query: Query) -> QueryResult[Incident]:
        """Search the incidents of instances, also by `element_id`, `code`, `job_id` and `created_at`."""
        source = (
            select(_INCIDENTS, _INSTANCES.c.tenant, _INSTANCES.c.root_id, _INSTANCES.c.definition_id, _JOBS.c.wait_id)
            .join_from(_INCIDENTS, _INSTANCES, _INSTANCES.c.id == _INCIDENTS.c.instance_id)
            .outerjoin(_JOBS, _JOBS.c.id == _INCIDENTS.c.job_id)
        )
        fields = _fields(_INCIDENTS, "element_id", "code", "job_id", "created_at")
        fields["element_instance_id"] = _select_element_instance_id(_INCIDENTS.c.instance_id, _JOBS.c.wait_id)
        return self._search(
            source, fields, _with_implied_instances(query, "instance_id"), lambda row, _: incident_view(row)
        )

    def receiver_of(self, message: int) -> str | None:
        """Return the ID of the instance that received a message or was started by it, if there is one yet."""
        instance_id = self._tx.connection.scalar(select(MessageRow.instance_id).where(MessageRow.id == message))
        return None if instance_id is None else str(instance_id)

    def _search(
        self,
        source: Select[Any],
        fields: Fields,
        query: Query,
        view: Callable[[RowMapping, ProcessDefinition], T],
        index_keys: Sequence[Column] = (),
    ) -> QueryResult[T]:
        tx = self._tx
        root = _INSTANCES.alias()
        version = _DEFINITIONS.alias()
        root_process = select(version.c.key).where(
            root.c.id == _INSTANCES.c.root_id, version.c.id == root.c.definition_id
        )
        source = source.join(_DEFINITIONS, _DEFINITIONS.c.id == _INSTANCES.c.definition_id).add_columns(
            root_process.label("root_process")
        )
        rows, total = read_page(tx, source, fields, query, index_keys)
        hits = []
        for row, position in rows:
            definition = tx.models.get(tx.connection, row["definition_id"]).definition
            token = (row["wait_id"] or "").partition(":")[0] or None
            record = view(row, definition)
            hits.append(
                Hit(
                    record=record,
                    definition=definition,
                    tenant=row["tenant"],
                    root_id=str(row["root_id"]),
                    root_process_id=row["root_process"],
                    token=token,
                    position=position,
                )
            )
        return QueryResult(hits, min(total, MAX_TOTAL), total > MAX_TOTAL)


def _fields(table: FromClause, *names: str) -> dict[str, Column]:
    return {**_SHARED_FIELDS, **{name: table.c[name] for name in ("id", "state", *names)}}


def _within_open_rows(source: Select[Any], query: Query, index: _OpenIndex) -> tuple[Select[Any], Sequence[Column]]:
    """Add the literal condition of the table's partial indexes, if the query asks only for open states.

    Unless another condition selects few rows, the source then uses `index`, whose columns are returned too.
    """
    listed = [condition for condition in query.conditions if condition.operator == "in"]
    asks_for_open = any(
        condition.field == "state" and all(state in index.states for state in condition.values) for condition in listed
    )
    if not asks_for_open:
        return source, ()
    columns = index.row_class.__table__.c
    source = source.where(columns.state.in_([literal_column(f"'{state}'", Text()) for state in index.states]))
    if any(condition.field in _SELECTIVE_FIELDS and None not in condition.values for condition in listed):
        return source, ()
    return indexed_by(source, index.row_class, index.name), [columns[key] for key in index.keys]


def _has_token(wait_id: Column) -> ColumnElement[bool]:
    """Test whether a wait belongs to an element instance. A repeated wait has a colon and a count after the token."""
    without_count = func.rtrim(func.rtrim(wait_id, "0123456789"), ":")
    return _ELEMENT_INSTANCES.c.token == case((wait_id.contains(":"), without_count), else_=wait_id)


def _with_implied_instances(query: Query, instance_field: str) -> Query:
    """Add the instances that a filter by element instance implies, so that the database can use an index."""
    implied = [
        Condition(instance_field, [instance_id_in(value) for value in condition.values if isinstance(value, int)])
        for condition in query.conditions
        if (condition.field, condition.operator) == ("element_instance_id", "in") and None not in condition.values
    ]
    return replace(query, conditions=[*query.conditions, *implied])


def _select_element_instance_id(instance_id: Column, wait_id: Column) -> Column:
    element = select(_ELEMENT_INSTANCES.c.id).where(
        _ELEMENT_INSTANCES.c.instance_id == instance_id, _has_token(wait_id)
    )
    return element.correlate_except(_ELEMENT_INSTANCES).scalar_subquery()


def _contains(names: Column, name: str) -> ColumnElement[bool]:
    """Test whether a JSON array contains a string. `LIKE` would ignore case on SQLite only."""
    encoded_name = codec.dumps(name).decode()
    return func.replace(func.replace(names, f"[{encoded_name}", ""), f",{encoded_name}", "") != names
