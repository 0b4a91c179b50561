"""Forecasts who would be notified on a day under the current escalation policies. Nothing is written."""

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
_OPEN: Final = text("ended_at IS NULL")  # Written exactly as in the partial index.


@dataclass(frozen=True, slots=True, kw_only=True)
class Expected:
    """A deadline whose escalation level fires on the day, with the recipients."""

    task_id: str
    name: str
    business_key: str | None
    unit: str
    due: dt.datetime
    rung: int
    people: tuple[Told, ...]


@dataclass(frozen=True, slots=True)
class Forecast:
    """The first reminders of a day in order of due date, and the total number."""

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
    """Return who would be notified on a day if nothing changed until then.

    Args:
        session: The database session.
        day: The day, in Thai time.
        positions: Finds the holders of positions.
        areas_of: Finds the areas that contain a unit.
        unit: Only tasks of this unit, or of units in this province, cluster or region.
        limit: The maximum number of deadlines to list.
    """
    policies = read_ladders(session)
    noon = moment_of(day, dt.time(12, 0))
    people = Remembered(positions, session, noon)
    reminders: list[Expected] = []
    total = 0
    steps = _Steps(session, areas_of, policies, day)
    for deadline in session.execute(_around(policies, day)):
        if unit and unit not in _places(deadline.unit):
            continue
        step = steps.of(deadline)
        if step is None:
            continue
        total += 1
        if len(reminders) < limit:
            recipients = tuple(person for person, _channels in people_of_step(people, ownership_of(deadline), step))
            reminders.append(
                Expected(
                    task_id=str(deadline.task_id),
                    name=deadline.name,
                    business_key=deadline.business_key,
                    unit=deadline.unit,
                    due=deadline.due,
                    rung=step.days,
                    people=recipients,
                )
            )
    return Forecast(tuple(reminders), total)


class _Steps:
    """Finds the escalation step that fires for a deadline on a day. Caches by unit, due date and policy."""

    def __init__(self, session: Session, areas_of: AreasOf, book: Book, day: dt.date) -> None:
        self._session = session
        self._areas_of = areas_of
        self._book = book
        self._day = day
        self._known: dict[tuple[str, dt.datetime, str], tuple[tuple[Step, dt.datetime], ...]] = {}

    def of(self, deadline: Row[Any]) -> Step | None:
        policy = self._book.ladder_for(deadline.process_id, deadline.element_id, deadline.role, deadline.ladder)
        due = late_from(deadline.due, deadline.started_at)
        key = (deadline.unit, due, policy.name)
        if key not in self._known:
            days_off = read_calendar(self._session, self._areas_of(self._session, deadline.unit)).days_off
            planned = ((step, moment_of_rung(step.days, due, days_off)) for step in policy.steps)
            self._known[key] = tuple(pair for pair in planned if day_of(pair[1]) == self._day)
        since = deadline.laddered_since or deadline.started_at
        upcoming = (step for step, moment in self._known[key] if moment > since)
        return next((step for step in upcoming if deadline.climbed is None or step.days > deadline.climbed), None)


def _around(policies: Book, day: dt.date) -> Any:
    """Return a query for the deadlines that are near enough to the day for a level to fire on it."""
    days = [step.days for policy in policies.ladders.values() for step in policy.steps] or [0]
    before, after = (dt.timedelta(weeks=abs(offset) // _WORKING_DAYS * 2 + 3) for offset in (max(days), min(days)))
    first = end_of(day - before)
    last = end_of(day + after)
    near = (_C.due <= last) & ((_C.due >= first) | (_C.started_at >= first))
    return select(Clock.__table__).where(_OPEN, _C.state == ClockState.RUNNING, near).order_by(_C.due, _C.id)


def _places(unit: str) -> tuple[str, ...]:
    cluster = cluster_of(unit)
    return (*areas_or_nation(unit), *([cluster] if cluster else []))
