"""Counting periods forwards and backwards across days off matches a slow reference and known cases."""

from __future__ import annotations

import csv
import datetime as dt
from collections.abc import Iterable

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from saanphaen.workflows.core.calendar import (
    DaysOff,
    NonWorkingDay,
    Unit,
    count,
    days_left,
    end_of_period,
    extend,
    resume_period,
    shipped_calendar,
)
from saanphaen.workflows.core.calendar.counting import MAX_PERIOD_DAYS
from saanphaen.workflows.core.calendar.errors import PeriodTooLong
from saanphaen.workflows.core.places.geography import areas_of_code
from tests.support.core.golden_counts import TABLE
from tests.support.core.reference_calendar import slow_count, slow_is_working

DAY = dt.timedelta(days=1)
FIRST = dt.date(2023, 12, 1)
days = st.integers(0, 200).map(lambda number: FIRST + number * DAY)
holidays = st.lists(days, max_size=60).map(lambda found: [NonWorkingDay(day, f"holiday {day}") for day in found])


@given(days, st.integers(-120, 120), st.sampled_from([Unit.WORKING, Unit.CALENDAR]), holidays)
def test_counting_agrees_with_counting_on_a_wall_calendar(
    start: dt.date, number: int, unit: Unit, off: list[NonWorkingDay]
) -> None:
    found = count(start, number, unit, DaysOff(off))

    due, skipped = slow_count(start, number, unit, {day.date for day in off})
    assert found.due == due
    assert [day.date for day in found.skipped] == skipped
    assert found.counted == abs(number)


@given(days, st.integers(-40, 40), st.sampled_from([Unit.MONTHS, Unit.YEARS]), holidays)
def test_months_and_years_agree_with_turning_the_pages(
    start: dt.date, number: int, unit: Unit, off: list[NonWorkingDay]
) -> None:
    number = number if unit is Unit.MONTHS else number // 10

    found = count(start, number, unit, DaysOff(off))

    due, skipped = slow_count(start, number, unit, {day.date for day in off})
    assert found.due == due
    assert [day.date for day in found.skipped] == skipped


@given(days, st.integers(1, 90), st.integers(0, 90), st.integers(0, 40), holidays)
@example(dt.date(2026, 1, 2), 5, 8, 0, [])  # due on a Friday, paused on the Saturday after it
def test_a_pause_takes_nothing_away_and_gives_nothing(
    start: dt.date, number: int, after: int, pause: int, off: list[NonWorkingDay]
) -> None:
    days_off = DaysOff(off)
    due = count(start, number, Unit.WORKING, days_off).due
    paused, resumed = start + after * DAY, start + (after + pause) * DAY

    left, late = days_left(due, paused, Unit.WORKING, days_off), due < paused

    assert resume_period(paused, left, Unit.WORKING, days_off, late=late).due == due
    again = resume_period(resumed, left, Unit.WORKING, days_off, late=late).due
    if due != paused:  # paused on its last day it goes on with the whole of the next one
        assert days_off.between(resumed, again) == left


def test_an_extension_begins_after_the_last_day_whether_that_has_passed_or_not() -> None:
    days_off = shipped_calendar(("TH",)).non_working_days

    assert extend(dt.date(2026, 4, 10), 3, Unit.WORKING, days_off).due == dt.date(2026, 4, 20)
    assert extend(dt.date(2026, 4, 10), 3, Unit.CALENDAR, days_off).due == dt.date(2026, 4, 16)


@given(days, days, holidays)
def test_working_days_between_are_those_after_the_first_day_up_to_the_last(
    start: dt.date, end: dt.date, off: list[NonWorkingDay]
) -> None:
    closed = {day.date for day in off}
    first, last = sorted((start, end))
    slow = sum(slow_is_working(first + number * DAY, closed) for number in range(1, (last - first).days + 1))

    assert DaysOff(off).between(first, last) == slow
    assert DaysOff(off).between(last, first) == -slow


@given(days, st.integers(1, 120), holidays)
def test_a_period_in_working_days_has_as_many_working_days_as_it_says(
    start: dt.date, number: int, off: list[NonWorkingDay]
) -> None:
    days_off = DaysOff(off)

    assert days_off.between(start, count(start, number, Unit.WORKING, days_off).due) == number


@given(days, st.integers(-120, 120), st.sampled_from([Unit.WORKING, Unit.CALENDAR]), holidays)
def test_a_period_ends_on_a_working_day_and_never_before_its_days_are_over(
    start: dt.date, number: int, unit: Unit, off: list[NonWorkingDay]
) -> None:
    days_off = DaysOff(off)

    found = count(start, number, unit, days_off)

    assert days_off.is_working(found.due)
    end = start + number * DAY
    assert found.due <= end if number < 0 else found.due >= end


@given(days, st.integers(1, 60), holidays)
def test_one_day_more_is_due_later(start: dt.date, number: int, off: list[NonWorkingDay]) -> None:
    days_off = DaysOff(off)

    assert count(start, number, Unit.WORKING, days_off).due < count(start, number + 1, Unit.WORKING, days_off).due


@given(st.lists(days, max_size=60), st.randoms())
def test_the_order_in_which_days_off_are_told_is_of_no_matter(off: list[dt.date], random: object) -> None:
    told = [NonWorkingDay(day, "day off") for day in off]
    shuffled = sorted(told, key=lambda _day: random.random())  # type: ignore[attr-defined]

    first, second = DaysOff(told), DaysOff(shuffled)

    assert count(FIRST, 90, Unit.WORKING, first).due == count(FIRST, 90, Unit.WORKING, second).due


def test_every_case_of_the_golden_table() -> None:
    """The table holds what the wall calendar says (tests/support/core/golden_counts.py), and model-labelled cases."""
    with TABLE.open(encoding="utf-8", newline="") as file:
        cases = list(csv.DictReader(file))

    wrong = [
        f"{case} but {due}"
        for case in cases
        if str(due := _due(case["start"], int(case["number"]), case["unit"], case["area"])) != case["due"]
    ]

    assert len(cases) >= 500
    assert not wrong, "\n".join(wrong)


def _due(start: str, number: int, unit: str, area: str) -> dt.date:
    days_off = shipped_calendar(areas_of_code(area)).non_working_days
    return count(dt.date.fromisoformat(start), number, Unit(unit), days_off).due


def test_two_reasons_for_one_day_off_are_both_told() -> None:
    day = dt.date(2026, 1, 6)
    days_off = DaysOff(
        [NonWorkingDay(day, "one", "source"), NonWorkingDay(day, "two", "source"), NonWorkingDay(day, "three")]
    )

    assert days_off.find(day) == NonWorkingDay(day, "one; two; three", "source")


def test_a_weekend_has_its_name_and_no_source_and_a_holiday_goes_before_it() -> None:
    saturday = dt.date(2026, 1, 10)

    assert DaysOff().find(saturday) == NonWorkingDay(saturday, "วันเสาร์")
    assert DaysOff().find(saturday + DAY) == NonWorkingDay(saturday + DAY, "วันอาทิตย์")
    assert DaysOff([NonWorkingDay(saturday, "วันเด็ก", "มติ")]).find(saturday) == NonWorkingDay(saturday, "วันเด็ก", "มติ")
    assert DaysOff().find(dt.date(2026, 1, 12)) is None


@pytest.mark.parametrize(
    ("start", "number"),
    [
        (dt.date(2026, 1, 5), MAX_PERIOD_DAYS + 1),
        (dt.date(2026, 1, 5), -MAX_PERIOD_DAYS - 1),
        (dt.date(9999, 12, 1), 60),
        (dt.date(9999, 12, 31), 1),
        (dt.date(1, 1, 3), -5),
    ],
)
@pytest.mark.parametrize("unit", Unit)
def test_a_period_that_no_calendar_reaches_is_refused(start: dt.date, number: int, unit: Unit) -> None:
    with pytest.raises(PeriodTooLong):
        count(start, number, unit, DaysOff())


def test_counting_a_hundred_years_is_as_quick_as_a_week() -> None:
    steps: list[dt.date] = []

    class Watched(DaysOff):
        def is_working(self, day: dt.date) -> bool:
            steps.append(day)
            return super().is_working(day)

    found = Watched(_songkran(range(2026, 2126))).shift(dt.date(2026, 1, 5), 25_000)

    assert found > dt.date(2120, 1, 1)
    assert not steps, "no day is looked at one by one"


def _songkran(years: Iterable[int]) -> list[NonWorkingDay]:
    return [NonWorkingDay(dt.date(year, 4, day), "วันสงกรานต์") for year in years for day in (13, 14, 15)]


def test_days_off_across_which_a_period_ran_are_not_left_of_it() -> None:
    """30 days from 14 March end at Songkran, and are due on 16 April; paused on 10 April they have three days left."""
    days_off = shipped_calendar(("TH",)).non_working_days
    start, paused = dt.date(2026, 3, 14), dt.date(2026, 4, 10)
    due, ends = count(start, 30, Unit.CALENDAR, days_off).due, end_of_period(start, 30, Unit.CALENDAR)

    assert (due, ends) == (dt.date(2026, 4, 16), dt.date(2026, 4, 13))
    assert days_left(due, paused, Unit.CALENDAR, days_off, original_end=ends) == 3
    assert days_left(due, dt.date(2026, 4, 14), Unit.CALENDAR, days_off, original_end=ends) == 0
    assert days_left(due, dt.date(2026, 4, 18), Unit.CALENDAR, days_off, original_end=ends) == -2
