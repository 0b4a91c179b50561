"""Who would be told on a day, by the ladders as they are now: a dry run that writes nothing."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Row, select, text
from sqlalchemy.orm import Session

from workflows.core.calendar import AreasOf, day_of, end_of, late_from, moment_of, read_calendar
from workflows.deadlines.due_dates.escalation_job import people_of_step
from workflows.deadlines.due_dates.escalation_policy import Step, moment_of_rung
from workflows.deadlines.due_dates.escalation_policy_lookup import Book, read_ladders
from workflows.deadlines.due_dates.escalation_recipients import Told, ownership_of
from workflows.deadlines.due_dates.models import Clock
from workflows.deadlines.due_dates.states import ClockState
from workflows.organization.directory.position_holders import Positions, Remembered
from workflows.organization.geography import areas_or_nation, cluster_of

LONGEST_LIST: Final = 200
_WORKING_DAYS: Final = 5
_C: Final = Clock.__table__.c
_OPEN: Final = text("ended_at IS NULL")  # as the partial index says it


@dataclass(frozen=True, slots=True, kw_only=True)
class Expected:
    """A clock that speaks on the day, with whom it tells."""

    task_id: str
    name: str
    business_key: str | None
    unit: str
    due: dt.datetime
    rung: int
    people: tuple[Told, ...]


@dataclass(frozen=True, slots=True)
class Forecast:
    """What a day would bring: the first of it in order of due date, and how many clocks speak in all."""

    expected: tuple[Expected, ...]
    total: int


def who_is_told(
    session: Session,
    day: dt.date,
    *,
    positions: Positions,
    areas_of: AreasOf,
    unit: str = "",
    limit: int = LONGEST_LIST,
) -> Forecast:
    """Return who would be told on a day if nothing changed until then.

    Args:
        session: Where.
        day: In Thailand.
        positions: Who holds what.
        areas_of: Where units lie.
        unit: Only tasks of this unit, or of units in this province, cluster or region.
        limit: How many clocks are listed.
    """
    book = read_ladders(session)
    at = moment_of(day, dt.time(12, 0))
    people = Remembered(positions, session, at)
    found: list[Expected] = []
    total = 0
    steps = _Steps(session, areas_of, book, day)
    for clock in session.execute(_around(book, day)):
        if unit and unit not in _places(clock.unit):
            continue
        step = steps.of(clock)
        if step is None:
            continue
        total += 1
        if len(found) < limit:
            told = tuple(person for person, _channels in people_of_step(people, ownership_of(clock), step))
            found.append(
                Expected(
                    task_id=str(clock.task_id),
                    name=clock.name,
                    business_key=clock.business_key,
                    unit=clock.unit,
                    due=clock.due,
                    rung=step.days,
                    people=told,
                )
            )
    return Forecast(tuple(found), total)


class _Steps:
    """Finds the step that a clock climbs on a day; clocks of one unit, date and ladder share the answer."""

    def __init__(self, session: Session, areas_of: AreasOf, book: Book, day: dt.date) -> None:
        self._session = session
        self._areas_of = areas_of
        self._book = book
        self._day = day
        self._known: dict[tuple[str, dt.datetime, str], tuple[tuple[Step, dt.datetime], ...]] = {}

    def of(self, clock: Row[Any]) -> Step | None:
        ladder = self._book.ladder_for(clock.process_id, clock.element_id, clock.role, clock.ladder)
        due = late_from(clock.due, clock.started_at)
        key = (clock.unit, due, ladder.name)
        if key not in self._known:
            days_off = read_calendar(self._session, self._areas_of(self._session, clock.unit)).days_off
            planned = ((step, moment_of_rung(step.days, due, days_off)) for step in ladder.steps)
            self._known[key] = tuple(pair for pair in planned if day_of(pair[1]) == self._day)
        since = clock.laddered_since or clock.started_at
        ahead = (step for step, at in self._known[key] if at > since)
        return next((step for step in ahead if clock.climbed is None or step.days > clock.climbed), None)


def _around(book: Book, day: dt.date) -> Any:
    """Return the question for the clocks whose due date is near enough for a rung on the day."""
    days = [step.days for ladder in book.ladders.values() for step in ladder.steps] or [0]
    before, after = (dt.timedelta(weeks=abs(reach) // _WORKING_DAYS * 2 + 3) for reach in (max(days), min(days)))
    first, last = end_of(day - before), end_of(day + after)
    near = (_C.due <= last) & ((_C.due >= first) | (_C.started_at >= first))
    return select(Clock.__table__).where(_OPEN, _C.state == ClockState.RUNNING, near).order_by(_C.due, _C.id)


def _places(unit: str) -> tuple[str, ...]:
    cluster = cluster_of(unit)
    return (*areas_or_nation(unit), *([cluster] if cluster else []))
