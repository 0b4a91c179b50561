"""Every layout of a budget gives the same lines: one unit, one year and no subtotals."""

from __future__ import annotations

from typing import Any

import pytest

from saanphaen.workflows.core.places.province_table import province_rows
from saanphaen.workflows.imports.readers.budget_names import units_named
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import BudgetLine, read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.pipeline.driver import Reading
from tests.support.budget.budget_files import EXTRACT, FARMING, PIPE_3, PIPE_7, PRINTED, SERVICES, WATER
from tests.support.imports.list_files import delimited_text, workbook

HEAD = ("รายการ", "งบประมาณ")
LAYOUTS: dict[str, Any] = {
    "extract": EXTRACT,
    "thai": [("หน่วยรับงบประมาณ", "ผลผลิต/โครงการ", "งบรายจ่าย", "รายการ", "ปีงบประมาณ", "จำนวนเงิน"), *EXTRACT[1:]],
    "printed": PRINTED,
    "category columns": [
        ("บัญชีจัดสรรงบประมาณ จังหวัดลำปาง",),
        ("ที่", "โครงการ/กิจกรรม", "งบประมาณที่ได้รับจัดสรร", None, None, "เบิกจ่าย"),
        (None, None, "งบดำเนินงาน", "งบลงทุน", "รวม"),
        (None, "รวมทั้งสิ้น", 500_000.25, 24_000_000, 24_500_000.25),
        (1, FARMING, 500_000.25, "-", 500_000.25),
        ("1.1", SERVICES, 500_000.25, "-", 500_000.25, 20_000),
        (2, WATER, None, 24_000_000, 24_000_000),
        (None, PIPE_3, None, 12_000_000, 12_000_000),
        (None, PIPE_7, None, 12_000_000, 12_000_000),
    ],
    "millions by year": [
        ("ปีงบประมาณ 2571 (หน่วย: ล้านบาท)",),
        ("โครงการ", "หมวดรายจ่าย", "รายการ", "ปี 2570", "ปี 2571", "ปี 2572", "รวม"),
        (FARMING, "ดำเนินงาน", SERVICES, 1, 0.50000025, None, 1.50000025),
        ("รวม", None, None, 1, 0.50000025),
        (WATER, None, None, None, 24),
        (None, "ลงทุน", PIPE_3, None, 12, 30, 42),
        (None, "ลงทุน", PIPE_7, None, 12, None, 12),
        (None, None, None, 1, 24.50000025),
    ],
    "categories first": [
        HEAD,
        ("งบดำเนินงาน",),
        (FARMING,),
        (SERVICES, 500_000.25),
        ("งบลงทุน", 24_000_000),
        (WATER, 24_000_000),
        (PIPE_3, 12_000_000),
        (PIPE_7, 12_000_000),
        ("รวมงบลงทุน", 24_000_000),
    ],
}


def read(*rows: Any, province: str = "TH-52", **options: Any) -> Reading[BudgetLine]:
    return read_budget(delimited_text(*rows).encode(), province=province, **options)


def questions(found: Reading[BudgetLine]) -> list[str]:
    return [one.reason for one in found.interpretation.questions]


@pytest.mark.parametrize("layout", LAYOUTS)
def test_every_layout_gives_the_same_lines(layout: str) -> None:
    for found in (read(*LAYOUTS[layout]), read_budget(workbook(*LAYOUTS[layout]), province="TH-52")):
        assert [(one.project, one.category, one.text, one.amount) for one in found.lines] == [
            (FARMING, "งบดำเนินงาน", SERVICES, 500_000_25),
            (WATER, "งบลงทุน", PIPE_3, 12_000_000_00),
            (WATER, "งบลงทุน", PIPE_7, 12_000_000_00),
        ]
        assert not questions(found)
        assert all(one.agrees for one in found.interpretation.checks)


def test_every_unit_is_recognised_without_tone_marks() -> None:
    damage = str.maketrans("ำ", "า", "่้๊๋์")
    for row in province_rows():
        assert units_named(f"จังหวัด{row['province_th']}".translate(damage)) == {row["iso_code"]}
        assert units_named(row["cluster_th"].translate(damage)) == {row["cluster_code"]}


def test_what_is_left_out_is_reported() -> None:
    assert {"other_units", "other_years"} <= {one.code for one in read(*EXTRACT).findings}
    assert [one.amount for one in read(*EXTRACT, province="NL2").lines] == [90_000_00]


@pytest.mark.parametrize(
    ("layout", "unit", "reason"),
    [("extract", "TH-53", "no_data"), ("category columns", "TH-53", "no_data"), ("extract", "NU1", "ambiguous_unit")],
)
def test_an_absent_or_ambiguous_unit_is_refused(layout: str, unit: str, reason: str) -> None:
    with pytest.raises(FileUnreadable) as refused:
        read(*LAYOUTS[layout], province=unit)
    assert refused.value.reason == reason


def test_a_cluster_can_list_its_lines_by_province() -> None:
    rows = [("กลุ่มจังหวัดภาคเหนือตอนบน 1",), ("จังหวัด", *HEAD), ("ลำปาง", "ฝาย", 50_000), ("ลำพูน", "ถนน", 60_000)]
    assert read(*rows, province="NU1").baht == 110_000


def test_a_project_without_activities_is_a_line() -> None:
    found = read(("โครงการ", "กิจกรรม", "งบประมาณ"), (FARMING, None, 50_000), (WATER, "ฝาย", 50_000))
    assert [one.text for one in found.lines] == [FARMING, "ฝาย"]


def test_equal_neighbours_are_not_subtotals() -> None:
    found = read(("ที่", *HEAD), (1, FARMING, 50_000), (2, "ฝาย", 50_000), (3, "รวมกลุ่มเกษตรกร", 100_000))
    assert (len(found.lines), questions(found)) == (3, [])


@pytest.mark.parametrize(
    ("rows", "reason"),
    [
        ([HEAD, ("ฝาย", 50_000), ("รวม", 60_000)], "mismatch"),
        ([HEAD, ("งบลงทุน", 60_000), ("ฝาย", 50_000)], "mismatch"),
        ([HEAD, (FARMING, 60_000), ("ฝาย", 50_000)], "line_or_subtotal"),
        ([HEAD, ("ฝาย", 50_000), ("ถนน", "5O000")], "budget_amount"),
        ([HEAD, ("ฝาย", 50_000), ("ถนน", "50,000")], "budget_amount"),
        ([HEAD, ("ฝาย", 50_000), ("ถนน", -50_000)], "budget_amount"),
        ([HEAD, ("ฝาย", 1.5)], "amounts_too_small"),
        ([("รายการ", "ร่าง พ.ร.บ.", "พ.ร.บ."), ("ฝาย", 60_000, 50_000)], "several_money_columns"),
        (EXTRACT, "other_budget_year"),
    ],
)
def test_doubts_become_questions(rows: Any, reason: str) -> None:
    assert questions(read(*rows, fiscal_year=2029)) == [reason]


def test_a_summary_sheet_is_not_added() -> None:
    file = workbook(HEAD, ("ฝาย", 50_000), ("ถนน", 60_000), more={"สรุป": [HEAD, (FARMING, 110_000)]})
    found = read_budget(file, province="TH-52")
    assert (found.baht, questions(found)) == (110_000, ["summary_sheet"])


def test_the_project_reader_points_to_the_budget_reader() -> None:
    with pytest.raises(FileUnreadable) as refused:
        read_projects(delimited_text(*EXTRACT).encode(), province="TH-52")
    assert refused.value.facts["looks_like"] == "budget"
