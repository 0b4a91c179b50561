"""A fiscal year runs from October to September, and is counted in two eras."""

import datetime as dt

import pytest

from saanphaen.workflows.core import fiscal_years


def test_the_eras_are_543_years_apart():
    assert fiscal_years.to_buddhist_year(2027) == 2570
    assert fiscal_years.to_common_year(2570) == 2027


@pytest.mark.parametrize(
    ("day", "buddhist", "common", "quarter"),
    [
        (dt.date(2026, 9, 30), 2569, 2026, 4),
        (dt.date(2026, 10, 1), 2570, 2027, 1),
        (dt.date(2026, 12, 31), 2570, 2027, 1),
        (dt.date(2027, 1, 1), 2570, 2027, 2),
        (dt.date(2027, 6, 30), 2570, 2027, 3),
    ],
)
def test_a_day_lies_in_one_fiscal_year_and_quarter(day, buddhist, common, quarter):
    assert fiscal_years.fiscal_year(day) == buddhist
    assert fiscal_years.common_fiscal_year(day) == common
    assert fiscal_years.fiscal_quarter(day.month) == quarter
    assert fiscal_years.calendar_year_of_month(common, day.month) == day.year


def test_a_fiscal_year_begins_in_the_previous_calendar_year():
    assert fiscal_years.fiscal_year_start(2570) == dt.date(2026, 10, 1)
    assert fiscal_years.fiscal_year_end(2570) == dt.date(2027, 9, 30)


@pytest.mark.parametrize(
    ("position", "last_day"),
    [(0, "2027-09-30"), (3, "2027-12-31"), (5, "2028-02-29"), (12, "2028-09-30"), (24, "2029-09-30")],
)
def test_months_are_counted_from_october(position, last_day):
    assert fiscal_years.fiscal_month_end(2571, position).isoformat() == last_day
