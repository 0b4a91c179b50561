"""Yearly figures follow their inputs, and never pass part of a year off as a whole one."""

import datetime as dt
from decimal import Decimal

import pytest

from saanphaen.workflows.data.calculations.aggregation import aggregation_of
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.calculations.queries import calculate_figures, offered_formulas
from saanphaen.workflows.data.models import Measure
from tests.support.data.catalogue import months, record_values


def results(data, *steps):
    formula = Formula(data.series.id, *steps)
    figures = calculate_figures(data.session, [formula])[formula]
    return {figure.year: (figure.number, figure.is_complete) for figure in figures}


def test_sums_means_and_growth_by_calendar_and_fiscal_year(data):
    data.record(months(2021, 10) | months(2022, 15))

    assert results(data, "year", "sum") == {"2021": (120, True), "2022": (180, True)}
    assert results(data, "fiscal_year", "sum") == {"2021": (90, False), "2022": (165, True), "2023": (45, False)}
    assert results(data, "fiscal_year", "mean")["2022"] == (Decimal("13.75"), True)
    assert results(data, "year", "sum", "growth") == {"2022": (50, True)}
    assert results(data, "fiscal_year", "sum", "growth") == {}
    data.record({"2021-03": 40})
    assert results(data, "year", "sum", "growth") == {"2022": (20, True)}


def test_nothing_is_added_or_compared_across_a_change_of_method(data):
    data.record(months(2021, 10) | months(2022, 15))
    data.edit(method_since=dt.date(2022, 1, 1))

    assert "2022" not in results(data, "fiscal_year", "sum")
    assert results(data, "year", "sum", "growth") == {}


def test_growth_needs_a_positive_value_in_the_year_before(data):
    data.record({"2018": 0, "2019": 3, "2020": 2, "2022": 4})
    assert results(data, "year", "", "growth") == {"2020": (Decimal("-33.33"), True)}


def test_a_stock_is_not_summed(data):
    data.record(months(2021, 10) | {"2022-01": 12})
    data.edit(aggregation="last")

    assert results(data, "year", "sum") == {}
    assert results(data, "year", "last") == {"2021": (10, True), "2022": (12, False)}


def test_a_rate_per_head_uses_the_population_of_the_same_area_and_year(data):
    data.record({"2021": 50, "2022": 60}, "ตำรวจ")
    record_values(data.session, {"2022-12": 400_000}, name="จำนวนประชากร", source="ทะเบียน", status="provisional")
    record_values(data.session, {"2022-12": 9}, name="จำนวนประชากร", area="5205")
    record_values(data.session, {"2022-12": 9}, name="จำนวนประชากรแฝง")

    _growth, (per_head,), (rate,) = calculate_figures(
        data.session, offered_formulas(data.session, data.measure, data.series)
    ).values()

    assert (per_head.number, rate.number) == (Decimal("0.00015"), 15)
    assert (rate.year, rate.source, rate.provisional) == ("2022", "ตำรวจ; ทะเบียน", True)


@pytest.mark.parametrize(
    ("name", "unit", "expected"),
    [
        ("income_from_thai_visitors", "", "sum"),
        ("รายได้เฉลี่ยของครัวเรือน", "บาท", "mean"),
        ("ค่าใช้จ่าย", "บาท/คน/วัน", "mean"),
        ("ผู้เข้าพัก", "ร้อยละ", "mean"),
        ("รายได้สะสม", "บาท", "last"),
        ("POP", "", "last"),
        ("ผู้มีรายได้น้อย", "คน", ""),
    ],
)
def test_only_a_recognised_flow_is_summed(name, unit, expected):
    assert aggregation_of(Measure(name=name, unit=unit)) == expected
