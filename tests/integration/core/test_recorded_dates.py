"""Commands refuse the date of something that has not happened yet, whichever page or import calls them."""

import datetime as dt
from contextlib import closing

import pytest

from saanphaen.workflows.core.calendar import CalendarChange
from saanphaen.workflows.core.calendar.recorded_dates import DateInFuture
from saanphaen.workflows.core.calendar.shipped_holidays import HolidayKind, SeedHoliday
from saanphaen.workflows.data.observations import Channel, ObservationOrigin
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar
from saanphaen.workflows.deadlines.recalculation import announce
from saanphaen.workflows.organization.delegation.absences import record_absence
from tests.support.data.catalogue import SOURCE, record_values
from tests.support.plans.paper_records import LoneOffice, ago

TOMORROW = ago(-1)


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        yield office


def test_an_acting_order_is_not_dated_in_the_future(office):
    with office.engine.unit_of_work(office.actor("admin")) as uow:
        away, substitute = office.actor("planner"), office.actor("secretary")
        period = {"start": uow.now, "end": uow.now + dt.timedelta(days=3), "reason": "ลา", "number": "1/2569"}
        with pytest.raises(DateInFuture):
            record_absence(uow.session, away.id, substitute.id, **period, dated=TOMORROW, actor=away, now=uow.now)


def test_a_holiday_is_not_announced_in_the_future_unless_that_date_is_stored(office):
    holiday = SeedHoliday(dt.date(2027, 3, 3), "วันหยุดพิเศษ", HolidayKind.SPECIAL, announced_on=TOMORROW)
    change = CalendarChange(add=[holiday])
    with office.engine.unit_of_work() as uow:
        with pytest.raises(DateInFuture):
            ChangeCalendar(change, "มติ").validate(uow)
        announce(uow, change, note="มติ")
        ChangeCalendar(change, "มติ").validate(uow)


def test_a_figure_is_not_published_in_the_future_unless_that_date_is_stored(office):
    origin = ObservationOrigin(Channel.MANUAL, SOURCE, published_on=TOMORROW)
    with office.engine.unit_of_work() as uow:
        with pytest.raises(DateInFuture):
            record_values(uow.session, {"2024": 100}, now=uow.now, origin=origin)
        record_values(uow.session, {"2024": 100}, now=uow.now + dt.timedelta(days=1), origin=origin)
        record_values(uow.session, {"2024": 110}, now=uow.now, origin=origin)
