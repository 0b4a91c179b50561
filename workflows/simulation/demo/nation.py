"""Demo data for the national view: every unit's spending, and a planner in each other northern province."""

from __future__ import annotations

import datetime as dt
import zlib
from typing import Final

from saanphaen.engine import SYSTEM, ProcessEngine
from saanphaen.workflows.budget.monitoring.national.commands import record_report
from saanphaen.workflows.budget.monitoring.national.figures import SpendingFigures
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_month, fiscal_month_end, fiscal_year
from saanphaen.workflows.core.money import MILLION_BAHT
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
from saanphaen.workflows.organization.positions.appointments import ProposedAppointment, appoint_all, register_people
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.simulation.demo.data_catalogue import UNIT

NEIGHBOURS: Final = tuple(f"TH-{number}" for number in (53, 54, 55, 56, 57, 60, 61, 62, 63, 64, 65, 66, 67))
"""The northern provinces outside the demo's cluster."""


def add_neighbours(engine: ProcessEngine) -> None:
    """Appoint a planner in each of the other northern provinces."""
    positions = {f"demo-{unit.replace('-', '').lower()}-planner": planner_of(unit) for unit in NEIGHBOURS}
    with engine.unit_of_work(SYSTEM) as uow:
        register_people(uow.session, [("เจ้าหน้าที่แผน (สมมติ)", None)] * len(positions), ids=list(positions))
        appointments = [ProposedAppointment(person, position, uow.now, None) for person, position in positions.items()]
        appoint_all(uow.session, appointments, actor=SYSTEM, now=uow.now)


def add_national_spending(engine: ProcessEngine, now: dt.datetime) -> None:
    """Record a national report for each month of the fiscal year so far. Lampang's figures come from its ledger."""
    today = day_of(now)
    year = fiscal_year(today)
    units = [unit for unit in (*provinces(), *clusters()) if unit != UNIT]
    with engine.unit_of_work(SYSTEM) as uow:
        for month in range(1, fiscal_month(today.month) + 1):
            as_of = min(today, fiscal_month_end(year, month))
            record_report(uow, NATION, year, as_of, {unit: _figures(unit, month) for unit in units})


def _figures(unit: str, month: int) -> SpendingFigures:
    """Invent figures that differ between units, but are the same in every demo."""
    seed = zlib.crc32(unit.encode())
    budget = (180 + seed % 211) * MILLION_BAHT
    paid = min(budget, budget * month * (500 + seed % 887) // 12_000)
    committed = (budget - paid) * (10 + seed % 31) // 100
    return SpendingFigures(budget, committed, paid)
