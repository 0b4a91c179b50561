"""The demo's budget year is complete on any day of a fiscal year."""

from __future__ import annotations

import datetime as dt
from contextlib import closing

import pytest
from sqlalchemy import select

from saanphaen.workflows import install
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.monitoring.lapsing import LapseRisk, lapsing_groups
from saanphaen.workflows.budget.monitoring.overview import load_monitoring_overviews
from saanphaen.workflows.budget.monitoring.signals.models import Signal
from saanphaen.workflows.budget.monitoring.signals.states import WarningRule
from saanphaen.workflows.simulation.demo.budget import add_budget_year
from saanphaen.workflows.simulation.replay.people import seed_invented_people
from saanphaen.workflows.simulation.replay.plan_content import seed_references
from saanphaen.workflows.simulation.replay.script import at
from tests.support.clock import ManualClock


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("day", "time", "year"),
    [("2026-09-30", "23:59", 2569), ("2026-10-01", "00:01", 2570), ("2032-02-29", "12:00", 2575)],
)
def test_the_governor_sees_spending_a_late_project_and_warnings(database_url, day, time, year):
    now = at(day, time)
    with closing(install.open_engine(database_url, clock=ManualClock(now))) as engine:
        with engine.unit_of_work() as uow:
            seed_invented_people(uow.session, now)
            seed_references(uow.session, now)

        add_budget_year(engine, now)
        engine.run_due()

        assert not engine.incidents()
        assert not engine.tasks()
        with engine.unit_of_work() as uow:
            (found,) = load_monitoring_overviews(uow.session, budget_access_of(uow), ["TH-52"], year, now.date())
            assert (found.own.budget, found.own.paid) == (44_100_000_00, 20_155_000_00)
            assert len(found.reported) == len(found.funded) == 8
            assert [row.days_late for row in found.late] == [75]
            assert sum(one.outcome == "Y2" for one in activities_of(uow.session, found.year.id).values()) == 2
            risks = {group.risk for group in lapsing_groups(uow.session, "TH-52", dt.date(year - 543, 9, 30))}
            assert risks == {LapseRisk.UNCOMMITTED, LapseRisk.ENDS_LATE}
            assert {WarningRule.SLIPPING, WarningRule.LEFTOVER} <= set(uow.session.scalars(select(Signal.rule)))
