"""The deadline board: units down, steps across, over all work whose due date still runs."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from sqlalchemy import bindparam, case, func, null, select
from sqlalchemy.orm import Session

from workflows.core.calendar import DaysOff, day_of, late_from
from workflows.deadlines.due_dates.models import CAME_LATE, RUNNING, Clock
from workflows.deadlines.overview.board_stages import COLUMNS, column_of
from workflows.deadlines.overview.visibility import Extent, Place, home_of
from workflows.plans.rules.steps import Stage

DUE_SOON: Final = 3
"""Working days before the due day from which a step is due soon."""

DaysOffOf = Callable[[str], DaysOff]
"""Gives the days off of a unit."""

_C: Final = Clock.__table__.c


class Lateness(StrEnum):
    """How a step stands, the most pressing first."""

    LATE = "late"
    SOON = "soon"
    ON_TIME = "on_time"


@dataclass(frozen=True, slots=True)
class Cell:
    """The open steps of one unit in one column; `working_days` it is late by, or has left, where it presses most."""

    column: str
    lateness: Lateness
    working_days: int
    first_due: dt.datetime
    open: int
    late: int
    after_date: int = 0  # how many of the late ones came after their date

    @property
    def came_late(self) -> bool:
        """Tell whether all that are late came after their date."""
        return 0 < self.late == self.after_date


@dataclass(frozen=True, slots=True)
class Row:
    """One unit."""

    place: Place
    cells: Mapping[str, Cell]

    @property
    def open(self) -> int:
        """How many due dates run."""
        return sum(cell.open for cell in self.cells.values())

    @property
    def late(self) -> int:
        """How many of them have passed."""
        return sum(cell.late for cell in self.cells.values())

    @property
    def came_late(self) -> int:
        """How many of those had passed before their task came."""
        return sum(cell.after_date for cell in self.cells.values())

    @property
    def own_late(self) -> int:
        """How many of them passed while the task was there."""
        return self.late - self.came_late

    @property
    def worst(self) -> int:
        """By how many working days the latest of those is late."""
        return max((cell.working_days for cell in self.cells.values() if cell.late > cell.after_date), default=0)


@dataclass(frozen=True, slots=True)
class DeadlineBoard:
    """The board; columns in which nothing is open are left out."""

    columns: tuple[Stage, ...]
    rows: tuple[Row, ...]

    @property
    def open(self) -> int:
        """How many due dates run."""
        return sum(row.open for row in self.rows)

    @property
    def late(self) -> int:
        """How many of them have passed."""
        return sum(row.late for row in self.rows)


_NOW: Final = bindparam("now", type_=_C.due.type)
_OPEN: Final = select(
    _C.unit,
    _C.process_id,
    _C.element_id,
    func.count().label("open"),
    func.sum(case((_C.due < _NOW, 1), else_=0)).label("late"),
    func.sum(case((CAME_LATE, 1), else_=0)).label("came_late"),
    func.min(_C.due).label("due"),
    func.min(case((CAME_LATE, _C.started_at), else_=_C.due)).label("since"),
    func.min(case((~CAME_LATE, _C.due), else_=null())).label("own_due"),
).where(RUNNING)


@dataclass(slots=True)
class _Sum:
    open: int
    late: int
    came_late: int
    due: dt.datetime
    since: dt.datetime
    own_due: dt.datetime | None  # the first of those that came in time


def deadline_board(session: Session, extent: Extent, *, now: dt.datetime, days_off_of: DaysOffOf) -> DeadlineBoard:
    """Return the board of an extent; one question to the database, however much is open."""
    wanted = _OPEN.where(extent.counts(session, _C.unit)).group_by(_C.unit, _C.process_id, _C.element_id)
    sums: dict[str, dict[str, _Sum]] = {}
    for unit, process_id, element_id, *summed in session.connection().execute(wanted, {"now": now}).all():
        more = _Sum(*summed)
        cells = sums.setdefault(home_of(unit), {})
        column = column_of(process_id, element_id)
        known = cells.get(column)
        if known is None:
            cells[column] = more
        else:
            known.open += more.open
            known.late += more.late
            known.came_late += more.came_late
            known.due = min(known.due, more.due)
            known.since = min(known.since, more.since)
            known.own_due = min(filter(None, (known.own_due, more.own_due)), default=None)
    rows = tuple(
        Row(
            place,
            {column: _cell(column, found, now, days_off_of(place.code)) for column, found in sums[place.code].items()},
        )
        for place in extent.places
        if place.code in sums
    )
    return DeadlineBoard(tuple(_used(rows)), rows)


def standing(due: dt.datetime, came: dt.datetime, now: dt.datetime, days_off: DaysOff) -> tuple[Lateness, int]:
    """Return how a due date stands, and the working days that it is late by since it came, or has left."""
    if due < now:
        return Lateness.LATE, days_off.between(day_of(late_from(due, came)), day_of(now))
    left = days_off.between(day_of(now), day_of(due))
    return (Lateness.SOON if left <= DUE_SOON else Lateness.ON_TIME), left


def _cell(column: str, found: _Sum, now: dt.datetime, days_off: DaysOff) -> Cell:
    since = found.own_due if found.own_due is not None and found.own_due < now else found.since
    lateness, days = standing(found.due, since, now, days_off)
    return Cell(column, lateness, days, found.due, found.open, found.late, found.came_late)


def _used(rows: Iterable[Row]) -> Iterable[Stage]:
    used = {column for row in rows for column in row.cells}
    return (column for column in COLUMNS if column.code in used)
