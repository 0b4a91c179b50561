"""An upgrade offers its new holidays, and the doctor warns before the known ones run out."""

import datetime as dt
from importlib import import_module

import pytest
from sqlalchemy import delete, select

from saanphaen.web.cli.doctor.calendar import holiday_calendar
from saanphaen.workflows.core.calendar import HolidayKind, SeedHoliday, add_holidays, seed_holidays, withdraw_holiday
from saanphaen.workflows.core.calendar.gaps import holidays_known_until, new_shipped_holidays
from saanphaen.workflows.core.calendar.models import Holiday
from saanphaen.workflows.core.calendar.queries import holidays_between
from saanphaen.workflows.core.calendar.shipped_holidays import shipped_awaited
from tests.integration.deadlines.holidays.conftest import NOW
from tests.support.deadlines.earlier_calendar import CREMATION, PLOUGHING, make_calendar_earlier

AUTHOR = {"actor": "admin", "note": "ประกาศ", "now": NOW}


@pytest.fixture
def upgraded(session):
    seed_holidays(session, NOW)
    make_calendar_earlier(session)
    return session


def offered(session):
    return [holiday.date for holiday in new_shipped_holidays(session)]


def statuses(session, day):
    now = dt.datetime.fromisoformat(f"{day}T09:00:00+07:00")
    return {finding.check: finding.status for finding in holiday_calendar(session, now)}


def test_a_new_installation_is_offered_nothing(session):
    assert offered(session) == []
    seed_holidays(session, NOW)
    assert offered(session) == []


def test_new_days_are_offered_until_they_are_imported(upgraded):
    assert offered(upgraded) == [CREMATION, PLOUGHING]
    assert statuses(upgraded, "2026-10-01") == {"calendar": "good", "new_holidays": "warning"}

    add_holidays(upgraded, new_shipped_holidays(upgraded), **AUTHOR)

    assert statuses(upgraded, "2026-10-01") == {"calendar": "good"}
    assert HolidayKind.AWAITED not in {
        holiday.kind for holiday in holidays_between(upgraded, CREMATION, PLOUGHING, ["TH"])
    }


def test_a_withdrawn_day_is_not_offered_again(session):
    seed_holidays(session, NOW)
    (holiday,) = holidays_between(session, CREMATION, CREMATION)
    withdraw_holiday(session, holiday.id, **AUTHOR)

    assert offered(session) == []


@pytest.mark.parametrize(
    ("entered", "expected"),
    [
        (SeedHoliday(CREMATION, "วันหยุดพิเศษ", HolidayKind.SPECIAL), [PLOUGHING]),
        (SeedHoliday(CREMATION, "งานประจำปี", HolidayKind.REGIONAL, area="NORTH"), [CREMATION, PLOUGHING]),
        (SeedHoliday(dt.date(2027, 5, 12), "วันพระราชพิธีพืชมงคล", HolidayKind.ANNUAL), [CREMATION]),
    ],
)
def test_an_administrators_own_entry_takes_precedence_in_its_area(upgraded, entered, expected):
    add_holidays(upgraded, [entered], **AUTHOR)

    assert offered(upgraded) == expected


@pytest.mark.parametrize(
    ("announced_until", "last_good_day", "first_warning"),
    [(dt.date(2026, 12, 31), "2026-11-01", "2026-11-02"), (dt.date(2028, 12, 31), "2028-03-01", "2028-03-02")],
    ids=["announced period", "awaited Ploughing Day"],
)
def test_the_doctor_warns_sixty_days_ahead(session, announced_until, last_good_day, first_warning):
    seed_holidays(session, NOW)
    add_holidays(session, [], announced_until=announced_until, **AUTHOR)

    assert statuses(session, last_good_day) == {"calendar": "good"}
    assert statuses(session, first_warning) == {"calendar": "warning"}


def test_southern_holidays_concern_only_the_installations_that_serve_the_south(session):
    seed_holidays(session, NOW)
    session.execute(delete(Holiday).filter_by(area="TH-90", until=None))
    eid = dt.date(2026, 5, 27)

    assert new_shipped_holidays(session, ["TH", "TH-52"]) == []
    assert new_shipped_holidays(session, ["TH", "TH-90"])[0].date == dt.date(2026, 2, 17)
    assert holidays_known_until(session, eid, ["TH", "TH-90"]) < eid < holidays_known_until(session, eid, ["TH"])


def test_the_upgrade_awaits_each_eid_that_the_office_has_not_entered(session):
    migration = import_module("saanphaen.migrations.versions.20270102_1110_erased_names_and_awaited_eids")
    seed_holidays(session, NOW)
    session.execute(delete(Holiday).where(Holiday.kind == "awaited", Holiday.area != "TH"))
    add_holidays(session, [SeedHoliday(dt.date(2026, 5, 27), "วันรายอ", HolidayKind.ANNUAL, area="TH-90")], **AUTHOR)

    migration._add_awaited_eids(session.connection())

    awaited = session.execute(select(Holiday.area, Holiday.date, Holiday.until, Holiday.name).filter_by(kind="awaited"))
    expected = [day for day in shipped_awaited() if (day.area, day.date.year) != ("TH-90", 2026)]
    assert sorted(awaited) == sorted((day.area, day.date, day.until, day.name) for day in expected)
