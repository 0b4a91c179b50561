"""Counts and lists a version's running instances by groups of elements, including called processes.

An instance is `late` if it has an overdue task, and `stuck` if it has an open incident.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, Final

from sqlalchemy import Select, Subquery, Text, case, cast, distinct, func, null, select, union_all

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.execution.rows import incident_view, instance_view
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.services.index_hints import indexed_by
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.states import InstanceState
from saanphaen.engine.store import IncidentRow, InstanceRow, JobRow, SubscriptionRow, TaskRow
from saanphaen.engine.store.base import BIG
from saanphaen.engine.store.incident import OPEN as OPEN_INCIDENT
from saanphaen.engine.store.job import OPEN as OPEN_JOB
from saanphaen.engine.store.task import OPEN as OPEN_TASK
from saanphaen.engine.views import StepCount, WaitingInstance

_INSTANCE: Final = InstanceRow.__table__.c
_TASK: Final = TaskRow.__table__.c
_JOB: Final = JobRow.__table__.c
_SUBSCRIPTION: Final = SubscriptionRow.__table__.c
_INCIDENT: Final = IncidentRow.__table__.c
_RUNNING: Final = (str(InstanceState.ACTIVE), str(InstanceState.SUSPENDED))
# These events only listen in the background, so an instance does not count as waiting at them.
_LISTENERS: Final = frozenset({ElementKind.BOUNDARY_EVENT, ElementKind.START_EVENT})


class InstanceOverview:
    """The running instances of one process version.

    An overdue task or an incident in a called process, at any depth, counts for the call activity. With `inside`, the
    ID of a call activity, element IDs refer to the process that it calls.
    """

    def __init__(self, tx: Transaction, definition_id: int, inside: str | None) -> None:
        self._tx = tx
        self._model = tx.models.get(tx.connection, definition_id)
        self._waits = self._all_waits(definition_id, inside)

    def total(self) -> StepCount:
        """Count all instances."""
        return StepCount(*self._tx.connection.execute(self._counts(self._waits)).one())

    def count(self, groups: Mapping[str, str]) -> dict[str, StepCount]:
        """Count each instance once in every group in which it waits. `groups` maps element IDs to group names."""
        if not groups:
            return {}
        grouped = select(self._waits, case(dict(groups), value=self._waits.c.element).label("name")).subquery()
        rows = self._tx.connection.execute(self._counts(grouped).add_columns(grouped.c.name).group_by(grouped.c.name))
        return {name: StepCount(total, late, stuck) for total, late, stuck, name in rows if name is not None}

    def most_urgent(
        self,
        elements: Collection[str] | None = None,
        *,
        late: bool = False,
        stuck: bool = False,
        limit: int = 100,
        offset: int = 0,
    ) -> list[WaitingInstance]:
        """List the instances at some elements, or at any: those with an incident first, and then by due date."""
        waits = self._waits.c
        urgency = [column.nulls_last() for column in (waits.incident, waits.due_at, waits.task, waits.element)]
        ranked_waits = select(
            self._waits, func.row_number().over(partition_by=waits.run, order_by=urgency).label("rank")
        )
        if elements is not None:
            ranked_waits = ranked_waits.where(waits.element.in_(list(elements)))
        if late:
            ranked_waits = ranked_waits.where(waits.due_at < self._tx.now)
        if stuck:
            ranked_waits = ranked_waits.where(waits.incident.is_not(None))
        ranked = ranked_waits.subquery().c
        statement = (
            select(InstanceRow.__table__, ranked.element, ranked.task, ranked.incident)
            .where(_INSTANCE.id == ranked.run, ranked.rank == 1)
            .order_by(ranked.incident.nulls_last(), ranked.due_at.nulls_last(), _INSTANCE.id.desc())
            .limit(bounded_page_size(self._tx, limit))
            .offset(offset)
        )
        rows = self._tx.connection.execute(statement).mappings().all()
        incident_query = select(IncidentRow.__table__).where(
            _INCIDENT.id.in_([row["incident"] for row in rows if row["incident"]])
        )
        incidents = {row["id"]: incident_view(row) for row in self._tx.connection.execute(incident_query).mappings()}
        return [
            WaitingInstance(
                instance=instance_view(row, self._model.definition),
                element_id=row["element"],
                task_id=str(row["task"]) if row["task"] else None,
                incident=incidents.get(row["incident"]),
            )
            for row in rows
        ]

    def _counts(self, waits: Subquery) -> Select[int, int, int]:
        instance_id = waits.c.run
        return select(
            func.count(distinct(instance_id)),
            func.count(distinct(case((waits.c.due_at < self._tx.now, instance_id)))),
            func.count(distinct(case((waits.c.incident.is_not(None), instance_id)))),
        )

    def _all_waits(self, definition_id: int, inside: str | None) -> Subquery:
        """Return a row for everything for which an instance, or one that it has called, is waiting."""
        running = (_INSTANCE.definition_id == definition_id, _INSTANCE.state.in_(_RUNNING))
        child = InstanceRow.__table__.alias("child").c
        member = _INSTANCE.id if inside is None else child.id
        # The recursive query `family` pairs each counted instance (`run`) with the instances in its call tree
        # (`member`). `caller` is the outermost call activity that leads to the member.
        roots = select(_INSTANCE.id.label("run"), member.label("member"), cast(null(), Text).label("caller")).where(
            *running
        )
        if inside is not None:
            roots = roots.where(
                child.parent_id == _INSTANCE.id, child.parent_element_id == inside, child.state.in_(_RUNNING)
            )
        family = roots.cte("family", recursive=True)
        called = select(family.c.run, child.id, func.coalesce(family.c.caller, child.parent_element_id))
        family = family.union_all(called.where(child.parent_id == family.c.member, child.state.in_(_RUNNING)))
        elements = self._model.process.elements.values() if inside is None else ()
        listeners = [element.id for element in elements if element.kind in _LISTENERS]
        no_id = cast(null(), BIG)
        no_date = cast(null(), _TASK.due_at.type)

        def select_waits(table: Any, task: Any = no_id, due_at: Any = no_date, incident: Any = no_id) -> Select[Any]:
            element = func.coalesce(family.c.caller, table.element_id).label("element")
            details = (task.label("task"), due_at.label("due_at"), incident.label("incident"))
            return select(family.c.run, element, *details).where(table.instance_id == family.c.member)

        tasks = select_waits(_TASK, _TASK.id, _TASK.due_at).where(OPEN_TASK)
        jobs = select_waits(_JOB).where(OPEN_JOB, _JOB.element_id.not_in(listeners))
        return union_all(
            indexed_by(tasks, TaskRow, "ix_bpm_task_open"),
            indexed_by(jobs, JobRow, "ix_bpm_job_open"),
            select_waits(_SUBSCRIPTION).where(_SUBSCRIPTION.element_id.not_in(listeners)),
            select_waits(_INCIDENT, incident=_INCIDENT.id).where(OPEN_INCIDENT),
            # This row makes an instance count even if it has no task, job, subscription or incident.
            select(family.c.run, family.c.caller, cast(null(), BIG), no_date, cast(null(), BIG)),
        ).subquery()
