"""Lists the cases behind each figure of the process analytics, one page at a time.

The rows come from tables that are derived from the history: `CaseFact` for each instance, `StepFact` for each execution
of a step, and `EscalationFact` for each reminder that fired.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import ColumnElement, Row, Select, func, select

from saanphaen.engine import read_variables
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.deadlines.analytics.models import CaseFact, EscalationFact, StepFact
from saanphaen.workflows.deadlines.analytics.owners import area_of, task_unit
from saanphaen.workflows.deadlines.analytics.results import MEASURED_STATES, CasePage, CaseRow, StepKind, Subset
from saanphaen.workflows.deadlines.analytics.selection import AnalyticsScope, Selection
from saanphaen.workflows.deadlines.analytics.sources import INSTANCES, TASKS
from saanphaen.workflows.deadlines.analytics.working_days import WorkingDays
from saanphaen.workflows.organization.requests.readers import case_is_readable
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_PAGE_SIZE: Final = 500
_MEASURED: Final = StepFact.state.in_(MEASURED_STATES)
_SUBSETS: Final[dict[Subset, ColumnElement[bool]]] = {
    **{state: StepFact.state == state for state in (*MEASURED_STATES, Subset.CANCELLED, Subset.PAPER)},
    Subset.MEASURED: _MEASURED,
    Subset.RETURNS: StepFact.is_return.is_(True),
    Subset.REWORK: _MEASURED & StepFact.is_rework,
}
_SLOWEST_FIRST: Final = (
    StepFact.ended_at.is_not(None),
    StepFact.total_days.desc().nulls_last(),
    StepFact.started_at,
    StepFact.instance_id,
    StepFact.number,
)


def step_cases(
    read: UnitOfWork,
    selection: Selection,
    process_id: str,
    element_id: str,
    subset: Subset = Subset.MEASURED,
    *,
    offset: int = 0,
    limit: int = 50,
) -> CasePage:
    """List a step's executions: first the open ones, oldest first, and then the others, slowest first."""
    scope = AnalyticsScope(read, selection)
    if not (process_id + element_id).isprintable():
        return CasePage((), 0)
    query = select(StepFact.__table__).where(
        StepFact.process_id == process_id, StepFact.element_id == element_id, _SUBSETS[subset], scope.includes(StepFact)
    )
    return _step_page(read, scope, query, offset, limit)


def escalation_cases(
    read: UnitOfWork, selection: Selection, level: int, *, acted: bool = False, offset: int = 0, limit: int = 50
) -> CasePage:
    """List the task of each firing of an escalation level. `acted` keeps only those on which somebody then acted."""
    scope = AnalyticsScope(read, selection)
    # Such a level would overflow the database's integer column.
    if abs(level) >= 2**31:
        return CasePage((), 0)
    query = select(StepFact.__table__).where(
        EscalationFact.instance_id == StepFact.instance_id,
        EscalationFact.number == StepFact.number,
        EscalationFact.level == level,
        scope.includes(EscalationFact),
    )
    return _step_page(read, scope, query.where(EscalationFact.acted) if acted else query, offset, limit)


def path_cases(read: UnitOfWork, selection: Selection, key: str = "", *, offset: int = 0, limit: int = 50) -> CasePage:
    """List the instances that took a path, or all selected instances, newest first."""
    query = (
        select(CaseFact.__table__)
        .where(AnalyticsScope(read, selection).own_cases)
        .order_by(CaseFact.instance_id.desc())
    )
    if not key.isprintable():
        return CasePage((), 0)
    rows, total = _load_page(read, query.where(CaseFact.path_key == key) if key else query, offset, limit)
    days = WorkingDays(read.session)
    cases = (
        CaseRow(
            **_identifying_fields(row, case),
            started_at=case.started_at,
            ended_at=case.ended_at,
            total_days=days.between(case.unit, case.started_at, case.ended_at or read.now),
        )
        for row, case in rows
    )
    return CasePage(tuple(cases), total)


def hide_private_requests(read: UnitOfWork, rows: Sequence[CaseRow], person: str) -> list[CaseRow]:
    """Remove the subject and the office from the rows of requests that a person may not read. The figures stay."""
    instance_ids = {int(row.instance_id) for row in rows if row.process_id not in SHIPPED}
    query = select(INSTANCES.c.id).where(
        INSTANCES.c.id.in_(instance_ids), ~case_is_readable(INSTANCES.c.id, person, read.now)
    )
    hidden = set(map(str, read.session.scalars(query))) if instance_ids else set()
    return [replace(row, business_key=None, office="") if row.instance_id in hidden else row for row in rows]


def _step_page(read: UnitOfWork, scope: AnalyticsScope, query: Select[Any], offset: int, limit: int) -> CasePage:
    rows, count = _load_page(read, query.order_by(*_SLOWEST_FIRST), offset, limit)
    days = WorkingDays(read.session)
    cases = []
    offices = _visible_agencies(read, scope.visibility, {row.task_id for row, _case in rows} - {None})
    for row, case in rows:
        total = row.total_days
        waiting = row.waiting_days
        if row.state in (Subset.OPEN, Subset.TIMED_OUT):
            total, waiting = days.of_step(row.area, row.started_at, row.claimed_at, row.ended_at or read.now)
        was_worked_on = (
            total is not None and row.kind == StepKind.TASK and (row.claimed_at or row.state == Subset.COMPLETED)
        )
        cases.append(
            CaseRow(
                **_identifying_fields(row, case),
                started_at=row.started_at,
                ended_at=row.ended_at,
                total_days=total,
                waiting_days=waiting,
                working_days=total - waiting if was_worked_on else None,
                element_id=row.element_id,
                name=scope.name(row.process_id, row.element_id),
                task_id=None if row.task_id is None else str(row.task_id),
                office=offices.get(row.task_id, ""),
                is_return=row.is_return,
                is_rework=row.is_rework,
            )
        )
    return CasePage(tuple(cases), count)


def _visible_agencies(read: UnitOfWork, visibility: Visibility, task_ids: set[int]) -> dict[int, str]:
    """Return the agency of each task that has one. An agency may not see how long another agency took."""
    tasks = read.session.execute(select(TASKS.c.id, TASKS.c.candidate_groups).where(TASKS.c.id.in_(task_ids)))
    units = {key: task_unit(read_variables(groups or "[]")) for key, groups in tasks}
    # An agency's user has `upward` unset, and `seat` is their own office.
    return {
        key: unit
        for key, unit in units.items()
        if area_of(unit) != unit and (visibility.upward or unit == visibility.seat)
    }


def _load_page(
    read: UnitOfWork, query: Select[Any], offset: int, limit: int
) -> tuple[list[tuple[Row[Any], Row[Any]]], int]:
    """Return a page of rows, each with the row of its instance, and the number of rows on all pages."""
    session = read.session
    instance = INSTANCES.c
    total = session.execute(select(func.count()).select_from(query.order_by(None).subquery())).scalar_one()
    rows = session.execute(query.offset(max(0, min(offset, total))).limit(max(0, min(limit, _MAX_PAGE_SIZE)))).all()
    case_rows = session.execute(
        select(CaseFact.unit, CaseFact.cycle_id, Document.plan_key)
        .add_columns(instance.id, instance.business_key, instance.started_at, instance.ended_at)
        .join_from(CaseFact, INSTANCES, instance.id == CaseFact.instance_id)
        .outerjoin(Document, (Document.cycle_id == CaseFact.cycle_id) & (Document.unit == CaseFact.unit))
        .where(CaseFact.instance_id.in_({row.instance_id for row in rows}))
    )
    cases = {case.id: case for case in case_rows}
    return [(row, cases[row.instance_id]) for row in rows], total


def _identifying_fields(row: Row[Any], case: Row[Any]) -> dict[str, Any]:
    return {
        "instance_id": str(case.id),
        "process_id": row.process_id,
        "version": row.version,
        "state": Subset(row.state),
        **{name: getattr(case, name) for name in ("unit", "cycle_id", "plan_key", "business_key")},
    }
