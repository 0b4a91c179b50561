"""Builds the deadline board, which counts running deadlines with a row per unit and a column per stage."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Any, Final

from sqlalchemy import Select, bindparam, case, func, null, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import DaysOff, day_of, is_late_in_sql, late_from
from saanphaen.workflows.deadlines.due_dates.models import ARRIVED_OVERDUE, IS_RUNNING, TaskDeadline
from saanphaen.workflows.deadlines.overview.board_stages import COLUMNS, column_of
from saanphaen.workflows.deadlines.overview.visibility import DeadlineBoardUnit, VisibleUnits, board_unit_of
from saanphaen.workflows.plans.rules.steps import PlanStage

DUE_SOON_DAYS: Final = 3
"""A step is due soon if at most this many working days are left."""

NonWorkingDaysLookup = Callable[[str], DaysOff]
"""Returns the non-working days of a unit."""

_DEADLINE: Final = TaskDeadline.__table__.c


class Lateness(StrEnum):
    """The urgency of a step, the most urgent first."""

    LATE = "late"
    SOON = "soon"
    ON_TIME = "on_time"


@dataclass(frozen=True, slots=True)
class DeadlineBoardCell:
    """The open steps of one unit in one column.

    `working_days` is the number of days by which the most urgent step is late, or that it has left.
    """

    column: str
    lateness: Lateness
    working_days: int
    first_due: dt.datetime
    open: int
    late: int
    arrived_overdue_count: int = 0  # The number of late steps that arrived after their due date.

    @property
    def arrived_overdue(self) -> bool:
        """Whether all late steps arrived after their due date."""
        return 0 < self.late == self.arrived_overdue_count


@dataclass(frozen=True, slots=True)
class DeadlineBoardRow:
    """The board's row for one unit."""

    place: DeadlineBoardUnit
    cells: Mapping[str, DeadlineBoardCell]

    @property
    def open(self) -> int:
        """The number of running deadlines."""
        return sum(cell.open for cell in self.cells.values())

    @property
    def late(self) -> int:
        """The number of overdue deadlines."""
        return sum(cell.late for cell in self.cells.values())

    @property
    def arrived_overdue(self) -> int:
        """The number of deadlines that had passed before their task arrived."""
        return sum(cell.arrived_overdue_count for cell in self.cells.values())

    @property
    def own_late(self) -> int:
        """The number of deadlines that passed while the unit had the task."""
        return self.late - self.arrived_overdue

    @property
    def longest_delay(self) -> int:
        """The longest delay, in working days, among the deadlines that `own_late` counts."""
        return max(
            (cell.working_days for cell in self.cells.values() if cell.late > cell.arrived_overdue_count), default=0
        )


@dataclass(frozen=True, slots=True)
class DeadlineBoard:
    """The deadline board. Columns without open steps are omitted."""

    columns: tuple[PlanStage, ...]
    rows: tuple[DeadlineBoardRow, ...]

    @property
    def open(self) -> int:
        """The number of running deadlines."""
        return sum(row.open for row in self.rows)

    @property
    def late(self) -> int:
        """The number of deadlines that passed while a unit had the task."""
        return sum(row.own_late for row in self.rows)

    @property
    def arrived_overdue(self) -> int:
        """The number of deadlines that had passed before their task arrived. They make no unit late."""
        return sum(row.arrived_overdue for row in self.rows)


_NOW: Final = bindparam("now", type_=_DEADLINE.due.type)
_IS_LATE: Final = is_late_in_sql(_DEADLINE.due, _DEADLINE.started_at, _NOW)
_TOTALS_BY_STEP: Final[Select[*tuple[Any, ...]]] = select(
    _DEADLINE.unit,
    _DEADLINE.process_id,
    _DEADLINE.element_id,
    func.count().label("open"),
    func.sum(case((_DEADLINE.due < _NOW, 1), else_=0)).label("late"),
    func.sum(case((_IS_LATE, 0), (_DEADLINE.due < _NOW, 1), else_=0)).label("came_late"),
    func.min(_DEADLINE.due).label("due"),
    func.min(case((ARRIVED_OVERDUE, _DEADLINE.started_at), else_=_DEADLINE.due)).label("since"),
    func.min(case((~ARRIVED_OVERDUE, _DEADLINE.due), else_=null())).label("own_due"),
).where(IS_RUNNING)


@dataclass(slots=True)
class _DeadlineTotals:
    open: int
    late: int
    arrived_overdue: int
    due: dt.datetime
    # The earliest moment from which a delay counts: a due date, or the arrival of a task after it.
    since: dt.datetime
    own_due: dt.datetime | None  # The earliest due date among the tasks that arrived in time.


def deadline_board(
    session: Session, extent: VisibleUnits, *, now: dt.datetime, days_off_of: NonWorkingDaysLookup
) -> DeadlineBoard:
    """Return the board for the visible units, using one query however many deadlines are open."""
    query = _TOTALS_BY_STEP.where(extent.unit_condition(session, _DEADLINE.unit)).group_by(
        _DEADLINE.unit, _DEADLINE.process_id, _DEADLINE.element_id
    )
    sums: dict[str, dict[str, _DeadlineTotals]] = {}
    for unit, process_id, element_id, *summed in session.connection().execute(query, {"now": now}).all():
        step_totals = _DeadlineTotals(*summed)
        cells = sums.setdefault(board_unit_of(unit), {})
        column = column_of(process_id, element_id)
        cell_totals = cells.get(column)
        if cell_totals is None:
            cells[column] = step_totals
        else:
            cell_totals.open += step_totals.open
            cell_totals.late += step_totals.late
            cell_totals.arrived_overdue += step_totals.arrived_overdue
            cell_totals.due = min(cell_totals.due, step_totals.due)
            cell_totals.since = min(cell_totals.since, step_totals.since)
            cell_totals.own_due = min(filter(None, (cell_totals.own_due, step_totals.own_due)), default=None)
    rows = tuple(
        DeadlineBoardRow(
            place,
            {
                column: _cell(column, totals, now, days_off_of(place.code))
                for column, totals in sums[place.code].items()
            },
        )
        for place in extent.places
        if place.code in sums
    )
    return DeadlineBoard(tuple(_used_columns(rows)), rows)


def lateness_of(due: dt.datetime, arrived_at: dt.datetime, now: dt.datetime, days_off: DaysOff) -> tuple[Lateness, int]:
    """Return a deadline's urgency, and the working days by which it is late or that it has left.

    For a task that arrived after its due date, the delay counts from its arrival.
    """
    if due < now:
        return Lateness.LATE, days_off.between(day_of(late_from(due, arrived_at)), day_of(now))
    days_left = days_off.between(day_of(now), day_of(due))
    return (Lateness.SOON if days_left <= DUE_SOON_DAYS else Lateness.ON_TIME), days_left


def _cell(column: str, totals: _DeadlineTotals, now: dt.datetime, days_off: DaysOff) -> DeadlineBoardCell:
    since = totals.own_due if totals.own_due is not None and totals.own_due < now else totals.since
    lateness, days = lateness_of(totals.due, since, now, days_off)
    return DeadlineBoardCell(
        column=column,
        lateness=lateness,
        working_days=days,
        first_due=totals.due,
        open=totals.open,
        late=totals.late,
        arrived_overdue_count=totals.arrived_overdue,
    )


def _used_columns(rows: Iterable[DeadlineBoardRow]) -> Iterable[PlanStage]:
    used = {column for row in rows for column in row.cells}
    return (column for column in COLUMNS if column.code in used)
