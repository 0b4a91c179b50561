"""Adds a past absence, so that the pages of absences and acting orders have an example."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING

from saanphaen.workflows.core.fiscal_years import buddhist_year
from saanphaen.workflows.organization.delegation.absences import record_absence
from saanphaen.workflows.organization.positions.dates import end_of_day, start_of_day
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.simulation.replay.people import office_holder

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


def add_past_absence(engine: ProcessEngine, unit: str, *, day: dt.date) -> None:
    """Let a province's governor have been away for a day, with the deputy as the substitute."""
    start = start_of_day(day)
    governor, deputy = (
        office_holder(engine, group(role, unit), start).actor for role in ("governor", "deputy_governor")
    )
    with engine.unit_of_work(governor) as uow:
        record_absence(
            uow.session,
            governor.id,
            deputy.id,
            start=start,
            end=end_of_day(day),
            reason="ไปราชการที่กรุงเทพมหานคร",
            number=f"1204/{buddhist_year(day)}",
            dated=day,
            actor=governor,
            now=start,
        )
