"""Counts a version's running instances by diagram element, and lists the instances behind each count.

In the queries, `run` is the instance ID, `late` marks an overdue task, and `stuck` marks an open incident.
"""

from __future__ import annotations

from typing import Any, Final

from sqlalchemy import (
    CompoundSelect,
    Integer,
    Select,
    bindparam,
    case,
    cast,
    distinct,
    func,
    literal,
    select,
    union_all,
)

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.errors import InstanceNotFound
from saanphaen.engine.execution.rows import instance_view
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.ids import parse_id
from saanphaen.engine.services.index_hints import indexed_by
from saanphaen.engine.services.instance_overview import InstanceOverview
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.states import InstanceState
from saanphaen.engine.store import IncidentRow, InstanceRow, JobRow, SubscriptionRow, TaskRow
from saanphaen.engine.store.incident import OPEN as OPEN_INCIDENT
from saanphaen.engine.store.job import OPEN as OPEN_JOB
from saanphaen.engine.store.task import OPEN as OPEN_TASK
from saanphaen.engine.store.task import SQLITE_INSTANCE_INDEX
from saanphaen.engine.views import Instance, StepCount

_INSTANCE: Final = InstanceRow.__table__.c
_CHILD_INSTANCE: Final = InstanceRow.__table__.alias("below")
_TASK: Final = TaskRow.__table__.c
_JOB: Final = JobRow.__table__.c
_SUBSCRIPTION: Final = SubscriptionRow.__table__.c
_INCIDENT: Final = IncidentRow.__table__.c
_RUNNING_STATES: Final = (str(InstanceState.ACTIVE), str(InstanceState.SUSPENDED))
_LISTENER_KINDS: Final = frozenset({ElementKind.BOUNDARY_EVENT, ElementKind.START_EVENT})


class InstanceCounts:
    """Count and list running process instances by the element at which they are waiting."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def count(self, definition_id: int) -> dict[str, StepCount]:
        """Count a version's running instances by element ID. An instance can be at several elements at once.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        positions = self._select_positions(definition_id).subquery()
        instance_id = positions.c.run
        late = positions.c.late
        stuck = positions.c.stuck
        statement = select(
            positions.c.element_id,
            func.count(distinct(instance_id)).label("runs"),
            func.count(distinct(case((late == 1, instance_id)))).label("late"),
            func.count(distinct(case((stuck == 1, instance_id)))).label("stuck"),
        ).group_by(positions.c.element_id)
        rows = self._tx.connection.execute(statement)
        return {row.element_id: StepCount(row.runs, row.late, row.stuck) for row in rows}

    def runs(
        self,
        definition_id: int,
        element_id: str,
        *,
        late: bool = False,
        stuck: bool = False,
        limit: int = 100,
        after: str | None = None,
    ) -> list[Instance]:
        """List the instances at an element, newest first. `late` selects overdue tasks and `stuck` incidents.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        positions = self._select_positions(definition_id).subquery()
        instance_ids = select(positions.c.run).where(positions.c.element_id == element_id)
        if late:
            instance_ids = instance_ids.where(positions.c.late == 1)
        if stuck:
            instance_ids = instance_ids.where(positions.c.stuck == 1)
        statement = select(InstanceRow.__table__).where(_INSTANCE.id.in_(instance_ids))
        if after is not None:
            statement = statement.where(_INSTANCE.id < parse_id(after, InstanceNotFound))
        rows = self._tx.connection.execute(
            statement.order_by(_INSTANCE.id.desc()).limit(bounded_page_size(self._tx, limit))
        )
        definition = self._tx.models.get(self._tx.connection, definition_id).definition
        return [instance_view(row, definition) for row in rows.mappings()]

    def overview(self, definition_id: int, *, inside: str | None = None) -> InstanceOverview:
        """Return counts and lists that include called processes, optionally for those `inside` one call activity.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        return InstanceOverview(self._tx, definition_id, inside)

    def _select_positions(self, definition_id: int) -> CompoundSelect[Any]:
        """Return a query with a row for everything for which an instance is waiting.

        Jobs and subscriptions of boundary and start events are excluded, because those events only listen.
        """
        elements = self._tx.models.get(self._tx.connection, definition_id).process.elements.values()
        listener_ids = [element.id for element in elements if element.kind in _LISTENER_KINDS]
        running_ids = select(_INSTANCE.id).where(
            _INSTANCE.definition_id == definition_id, _INSTANCE.state.in_(_RUNNING_STATES)
        )

        def select_waits(instance_column: Any, element_column: Any, *, late: Any = 0, stuck: int = 0) -> Select[Any]:
            flags = (cast(late, Integer).label("late"), cast(literal(stuck), Integer).label("stuck"))
            return select(instance_column.label("run"), element_column.label("element_id"), *flags).where(
                instance_column.in_(running_ids)
            )

        is_late = case((_TASK.due_at < bindparam("now", self._tx.now, type_=_TASK.due_at.type), 1), else_=0)
        child = _CHILD_INSTANCE.c
        tasks = select_waits(_TASK.instance_id, _TASK.element_id, late=is_late).where(OPEN_TASK)
        jobs = select_waits(_JOB.instance_id, _JOB.element_id).where(OPEN_JOB, _JOB.element_id.not_in(listener_ids))
        return union_all(
            indexed_by(tasks, TaskRow, SQLITE_INSTANCE_INDEX),
            indexed_by(jobs, JobRow, "ix_bpm_job_instance_id"),
            select_waits(_SUBSCRIPTION.instance_id, _SUBSCRIPTION.element_id).where(
                _SUBSCRIPTION.element_id.not_in(listener_ids)
            ),
            select_waits(child.parent_id, child.parent_element_id).where(child.state.in_(_RUNNING_STATES)),
            select_waits(_INCIDENT.instance_id, _INCIDENT.element_id, stuck=1).where(
                OPEN_INCIDENT, _INCIDENT.element_id.is_not(None)
            ),
        )
