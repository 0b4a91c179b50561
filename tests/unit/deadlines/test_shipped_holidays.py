"""The shipped holidays are those of the civil service, with sources where they are known and none where they are not."""

from __future__ import annotations

import datetime as dt
from collections import Counter

import pytest

from saanphaen.workflows.core.calendar import HolidayKind, SeedHoliday
from saanphaen.workflows.core.calendar.shipped_holidays import (
    FIRST_YEAR,
    LAST_YEAR,
    UNCONFIRMED,
    shipped_awaited,
    shipped_holidays,
)
from saanphaen.workflows.core.places.geography import areas_or_nation, provinces, regions
from saanphaen.workflows.deadlines.holidays.exports import as_csv, as_icalendar
from saanphaen.workflows.imports.readers.kinds.holidays.reader import read_holidays

FROM_LIBRARY = f"{UNCONFIRMED}: ข้อมูลจากไลบรารี holidays รุ่น 0.111"
HOLIDAYS = shipped_holidays()
NATIONAL = {holiday.date: holiday for holiday in HOLIDAYS if holiday.area == "TH"}


def on(text: str) -> SeedHoliday | None:
    return NATIONAL.get(dt.date.fromisoformat(text))


def test_it_reaches_from_2560_to_the_end_of_the_next_plan() -> None:
    years = Counter(day.year for day in NATIONAL)

    assert (min(years), max(years)) == (FIRST_YEAR, LAST_YEAR) == (2560 - 543, 2575 - 543)
    assert all(18 <= found <= 32 for found in years.values()), years


def test_it_is_the_same_each_time() -> None:
    shipped_holidays.cache_clear()

    assert shipped_holidays() == HOLIDAYS
    assert len({(holiday.date, holiday.area) for holiday in HOLIDAYS}) == len(HOLIDAYS)


@pytest.mark.parametrize("year", range(FIRST_YEAR, LAST_YEAR + 1))
def test_labour_day_and_childrens_day_are_no_days_off_of_the_civil_service(year: int) -> None:
    names = " ".join(holiday.name for holiday in HOLIDAYS if holiday.date.year == year)

    assert "แรงงาน" not in names
    assert "วันเด็ก" not in names
    assert on(f"{year}-05-01") is None


@pytest.mark.parametrize("day", ["2021-05-03", "2022-05-02", "2027-05-03"])
def test_the_substitute_of_labour_day_is_worked(day: str) -> None:
    assert on(day) is None


@pytest.mark.parametrize("day", ["2017-05-12", "2018-05-14", "2023-05-17", "2025-05-09", "2026-05-13", "2027-05-10"])
def test_the_ploughing_day_is_off_and_marked_as_unconfirmed(day: str) -> None:
    found = on(day)

    assert found is not None
    assert (found.name, found.kind, found.source) == ("วันพืชมงคล", HolidayKind.ANNUAL, FROM_LIBRARY)


def test_the_ploughing_days_of_coming_years_are_not_guessed() -> None:
    assert not [holiday for holiday in HOLIDAYS if holiday.date.year > 2027 and "พืชมงคล" in holiday.name]
    assert [holiday.date.year for holiday in shipped_awaited() if holiday.area == "TH"] == list(
        range(2028, LAST_YEAR + 1)
    )


@pytest.mark.parametrize(
    ("day", "kind", "source"),
    [
        ("2025-06-02", HolidayKind.SPECIAL, "มติคณะรัฐมนตรีเมื่อวันที่ 12 พฤศจิกายน 2567"),
        ("2025-08-11", HolidayKind.SPECIAL, "มติคณะรัฐมนตรีเมื่อวันที่ 12 พฤศจิกายน 2567"),
        ("2026-01-02", HolidayKind.SPECIAL, "มติคณะรัฐมนตรีเมื่อวันที่ 12 พฤศจิกายน 2567"),
        ("2024-04-12", HolidayKind.SPECIAL, "มติคณะรัฐมนตรีเมื่อวันที่ 13 กุมภาพันธ์ 2567"),
        ("2023-05-05", HolidayKind.SPECIAL, "มติคณะรัฐมนตรีเมื่อวันที่ 10 มกราคม 2566"),
        ("2023-12-29", HolidayKind.SUBSTITUTION, "มติคณะรัฐมนตรีเมื่อวันที่ 24 ตุลาคม 2566"),
        ("2021-10-22", HolidayKind.SUBSTITUTION, "มติคณะรัฐมนตรีเมื่อวันที่ 29 ธันวาคม 2563"),
        ("2020-12-11", HolidayKind.SUBSTITUTION, "มติคณะรัฐมนตรีเมื่อวันที่ 22 กันยายน 2563"),
        ("2026-06-01", HolidayKind.SUBSTITUTION, "มติคณะรัฐมนตรีเมื่อวันที่ 1 พฤษภาคม 2544"),
        ("2026-10-23", HolidayKind.ANNUAL, "ประกาศสำนักนายกรัฐมนตรี ลงวันที่ 24 พฤษภาคม 2562"),
        ("2018-10-23", HolidayKind.ANNUAL, None),  # before that announcement
        ("2017-10-26", HolidayKind.SPECIAL, FROM_LIBRARY),
        ("2026-12-16", HolidayKind.SPECIAL, FROM_LIBRARY),
    ],
)
def test_a_day_off_has_its_kind_and_source(day: str, kind: HolidayKind, source: str | None) -> None:
    found = on(day)

    assert found is not None
    assert (found.kind, found.source) == (kind, source)


@pytest.mark.parametrize(
    ("by_rule", "moved_to"), [("2020-12-07", "2020-12-11"), ("2021-10-25", "2021-10-22"), ("2024-01-02", "2023-12-29")]
)
def test_a_day_that_cabinet_moved_is_worked_where_the_rule_put_it(by_rule: str, moved_to: str) -> None:
    assert on(by_rule) is None
    assert on(moved_to) is not None


def test_every_day_that_is_not_annual_cites_a_resolution_or_is_marked_as_unconfirmed() -> None:
    for holiday in HOLIDAYS:
        if holiday.kind is not HolidayKind.ANNUAL:
            assert (holiday.source or "").startswith(("มติคณะรัฐมนตรี", UNCONFIRMED)), holiday


def test_the_import_reads_every_day_unchanged_so_that_an_upgrade_can_offer_it() -> None:
    areas = {holiday.area: holiday.area for holiday in HOLIDAYS}

    listed = read_holidays(as_csv(HOLIDAYS), area_of=areas.get, area="TH")

    assert [(line.holiday, line.trouble) for line in listed.lines] == [(holiday, None) for holiday in HOLIDAYS]


def test_an_export_without_holidays_has_the_component_that_rfc_5545_requires() -> None:
    content = as_icalendar([], name="2600", now=dt.datetime(2026, 1, 1, tzinfo=dt.UTC))

    assert b"BEGIN:VTIMEZONE" in content


def test_the_regional_days_of_2564_belong_to_regions_of_the_country() -> None:
    regional = [holiday for holiday in HOLIDAYS if holiday.kind is HolidayKind.REGIONAL]

    assert [(str(holiday.date), holiday.area) for holiday in regional] == [
        ("2021-03-26", "NORTH"),
        ("2021-05-10", "NORTHEAST"),
        ("2021-10-06", "SOUTH"),
        ("2021-10-21", "CENTRAL"),
        ("2021-12-28", "EAST"),
    ]
    assert {holiday.area for holiday in HOLIDAYS} - {"TH"} <= {*regions(), "TH-90", "TH-91"}
    assert all(holiday.source for holiday in regional)


@pytest.mark.parametrize("name", ["วันตรุษจีน", "วันตรุษอีดิ้ลฟิตรี", "วันตรุษอีดิ้ลอัฎฮา"])
def test_five_southern_provinces_have_three_more_holidays_each_year(name: str) -> None:
    """The Prime Minister's Office announcements on holidays No. 20 (2555) and No. 21 (2556) name the provinces."""
    days = [day for day in (*HOLIDAYS, *shipped_awaited()) if day.name == name]

    closed = [(code, day.date.year) for code in provinces() for day in days if day.area in areas_or_nation(code)]

    assert sorted(closed) == [(f"TH-{code}", year) for code in (90, 91, 94, 95, 96) for year in range(2026, 2033)]


def test_songkhla_closed_on_the_day_that_the_government_confirmed() -> None:
    """The source is mgronline.com/politics/detail/9690000015693."""
    assert (dt.date(2026, 2, 17), "TH-90") in {(day.date, day.area) for day in HOLIDAYS}
