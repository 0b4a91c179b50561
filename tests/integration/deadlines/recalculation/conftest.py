"""Fixtures for an engine with deadlines, a seeded calendar and due date recalculation."""

from __future__ import annotations

import datetime as dt
from typing import Any

import pytest
from sqlalchemy import text

from saanphaen.workflows.core.calendar import CalendarChange, HolidayKind, SeedHoliday, seed_holidays
from saanphaen.workflows.deadlines.recalculation import DueDateRecalculationJob, announce
from saanphaen.workflows.deadlines.recalculation.models import DeadlineRecalculation
from tests.integration.deadlines.due_dates.conftest import Clockwork, areas_of
from tests.support.engine.driver import Driver

SPECIAL = dt.date(2026, 1, 14)  # a Wednesday in the middle of ten working days from Monday, 5 January


class Announcements(Clockwork):
    """Drives an engine whose calendar changes."""

    def __init__(self, driver: Driver) -> None:
        super().__init__(driver)
        duties = (DueDateRecalculationJob(areas_of=areas_of, positions=self.office), *driver.ports.duties)
        driver.plug(duties=duties)
        with driver.engine.unit_of_work() as uow:
            seed_holidays(uow.session, uow.now)

    def announce(self, day: dt.date = SPECIAL, area: str = "TH", *, run: bool = True) -> DeadlineRecalculation:
        """Announce a special day off."""
        holiday = SeedHoliday(
            day, "วันหยุดพิเศษ", HolidayKind.SPECIAL, area=area, source="มติคณะรัฐมนตรีเมื่อวันที่ 6 มกราคม 2569"
        )
        return self.change(CalendarChange(add=[holiday]), run=run)

    def change(
        self, change: CalendarChange, *, note: str = "ประกาศวันหยุดพิเศษ", run: bool = True
    ) -> DeadlineRecalculation:
        """Change the calendar and let due dates follow."""
        with self.driver.engine.unit_of_work("admin") as uow:
            recount = announce(uow, change, note=note)
        if run:
            self.driver.engine.run_due()
        return recount

    def rows(self, statement: str) -> list[Any]:
        """Read."""
        with self.driver.engine.reading() as read:
            return list(read.session.execute(text(statement)).all())


@pytest.fixture
def office(driver: Driver) -> Announcements:
    return Announcements(driver)
