"""Records an indicator's actual value in the data catalogue, because an announced plan cannot be edited."""

from __future__ import annotations

from sqlalchemy.orm import Session

from workflows.budget.context import Context
from workflows.budget.errors import BudgetNotFound, InvalidEntry
from workflows.budget.permissions import access_of
from workflows.budget.writing import checked_text
from workflows.calendar import day_of
from workflows.calendar import fiscal_year as fiscal_year_of
from workflows.data.models import Measure
from workflows.data.observations import Observation, Origin
from workflows.data.recording import record
from workflows.data.states import Channel, Status
from workflows.monitoring.indicators import IndicatorStatus, Point, catalogue_area, catalogue_name, indicators_for
from workflows.thai import BUDDHIST_ERA


def find_indicator(session: Session, unit: str, fiscal_year: int, uid: str) -> IndicatorStatus | None:
    """Return an indicator of the plan in force."""
    for plan in indicators_for(session, [unit], fiscal_year).values():
        for row in plan.rows:
            if row.uid == uid:
                return row
    return None


def open_years(context: Context, row: IndicatorStatus) -> range:
    """Return the years that can have an actual value, newest first. The year before the plan gives a baseline."""
    return range(min(row.year, fiscal_year_of(day_of(context.now)) - BUDDHIST_ERA), row.first_year - 2, -1)


def record_actual(
    uow: Context, unit: str, fiscal_year: int, uid: str, point: Point, *, confirmed: bool = False
) -> None:
    """Add or correct a value. An indicator without a measure in the unit's catalogue gets one.

    Raises:
        UnconfirmedJump: The value differs more than tenfold from a stored one, and `confirmed` is false.
    """
    access_of(uow).require_write(unit)
    row = find_indicator(uow.session, unit, fiscal_year, uid)
    if row is None:
        raise BudgetNotFound(uid=uid)
    if point.year not in open_years(uow, row):
        raise InvalidEntry(field="year")
    is_own = row.measure_id is not None and uow.session.get_one(Measure, row.measure_id).catalogue == unit
    observation = Observation(
        str(point.year), point.value, catalogue_name(row.body), row.body.unit, catalogue_area(row.body, unit),
        status=Status.PROVISIONAL if point.provisional else Status.FINAL,
        series_id=row.series_id if is_own else None, by_owner=True,
    )  # fmt: skip
    origin = Origin(Channel.MANUAL, checked_text(point.source, "source"))
    record(uow.session, unit, [observation], origin, actor=uow.actor, now=uow.now, confirmed=confirmed)
