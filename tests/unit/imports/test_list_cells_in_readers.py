"""Every kind of list gets its cells as a person sees them."""

from decimal import Decimal

import pytest

from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.holidays.reader import read_holidays
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.plans.content.imports.workbook import read_workbook
from tests.support.imports.formatted_files import (
    FORMATTED,
    HEADINGS,
    MARKET,
    MILLIONS,
    OFFICE,
    ROAD,
    STRAY_QUOTES,
    STRUCK,
    WEIR,
    styled,
    with_superscript,
)
from tests.support.imports.list_files import HEADS, PEOPLE, workbook


def baht(content, year=2028):
    found = read_projects(content, province="TH-52")
    assert not found.interpretation.questions
    return [line.money[year] / 100 for line in found.lines]


@pytest.mark.parametrize("name", FORMATTED)
def test_formatted_projects(name):
    assert baht(FORMATTED[name]) == [2_512_345.67, 6_000_000]


def test_projects_with_stray_quotes_ditto_marks_and_decimal_commas():
    assert baht(STRAY_QUOTES.encode()) == [2_525_000, 4_250_000, 1_200_000]
    assert baht(STRAY_QUOTES.encode(), 2029) == [1_500_000, 1_500_000, 6_000_000]


@pytest.mark.parametrize("unit", ["", "(บาท)", "(ล้านบาท)"])
def test_scaled_money_is_right_under_any_heading(unit):
    rows = [(*HEADINGS[:3], f"งบประมาณ ปี 2571 {unit}"), (1, WEIR, OFFICE, 2_571_000), (2, ROAD, OFFICE, "〃")]

    assert baht(styled([*rows, (None, "รวม", None, 5_142_000)], {"D2:D4": MILLIONS})) == [2_571_000] * 2


def test_a_ditto_mark_does_not_repeat_a_subtotal():
    rows = [(1, WEIR, OFFICE, 1), (2, ROAD, OFFICE, 2), (None, "รวม", None, 3), (3, MARKET, '"', '"')]

    assert baht(workbook(HEADINGS[:4], *rows)) == [1_000_000, 2_000_000, 2_000_000]


def test_a_merged_ditto_mark_applies_to_all_its_rows():
    content = workbook(HEADINGS[:4], (1, WEIR, OFFICE, 1), (2, ROAD, '"', 2), (3, MARKET, None, 4), merged=["C3:C4"])

    assert [line.unit for line in read_projects(content, province="TH-52").lines] == [OFFICE] * 3


def test_a_total_that_includes_a_struck_out_row_does_not_bring_it_back():
    rows = [HEADINGS[:4], (1, WEIR, OFFICE, 1), (2, ROAD, OFFICE, 2), (3, MARKET, OFFICE, 4), (None, "รวม", None, 7)]
    found = read_projects(styled(rows, {"A3:D3": STRUCK}), province="TH-52")

    assert [line.name for line in found.lines] == [WEIR, MARKET]
    assert [question.choice.aspect for question in found.interpretation.questions] == ["struck_out"]


@pytest.mark.parametrize(("unit", "value"), [("คน", "2512345"), ("ล้านคน", "2.512345"), ("สายพันธุ์", "2512345")])
def test_scaled_statistics_match_their_unit(unit, value):
    rows = [("ตัวชี้วัด", "หน่วย", 2565, 2566), ("ผู้เยี่ยมเยือน", unit, 2_512_345, with_superscript("2.6", "1/"))]
    [line] = read_indicators(styled(rows, {"C2": MILLIONS}), province="TH-52").lines

    assert line.values == {2022: Decimal(value), 2023: Decimal("2.6")}


@pytest.mark.parametrize(
    ("read", "rows"),
    [
        (lambda content: read_staff(content, province="TH-52"), [HEADS, *PEOPLE]),
        (read_opinions, [("วันที่", "ข้อเสนอแนะ"), ("13/11/2569", "ขอให้สร้างฝาย"), ('"', "ขอให้ซ่อมถนน")]),
        (
            lambda content: read_holidays(content, area_of=find_area),
            [("วันที่", "ชื่อวันหยุด"), ("13 เม.ย. 2570", "วันสงกรานต์"), ("14 เม.ย. 2570", '"')],
        ),
        (
            lambda content: read_indicators(content, province="TH-52"),
            [("ตัวชี้วัด", "หน่วย", 2565, 2566), ("โรงแรม", "แห่ง", 4, 5), ("โรงเรียน", '"', 6, 7)],
        ),
    ],
    ids=["staff", "opinions", "holidays", "indicators"],
)
def test_a_struck_out_row_is_skipped_and_reported(read, rows):
    found = read(styled(rows, {"A2:H2": STRUCK}))

    assert [line.at.row for line in found.lines] == [3]
    assert [one.at.row for one in found.findings if one.code == "struck_out"] == [2]
    assert {at.row: role for at, role in found.interpretation.roles.items()} == {1: "heading", 2: "rejected", 3: "data"}


def test_an_exported_workbook_keeps_its_values_whatever_their_formatting():
    rows = [("ชื่อโครงการ", "งบประมาณ (บาท) พ.ศ. 2571", "รหัสในระบบ (ห้ามแก้ไข)"), ("ฝาย¹", 2_500_000, "a")]
    found = read_workbook(open_file(styled(rows, {"B2": MILLIONS | STRUCK})))

    assert found.lines[0].cells == {"name": "ฝาย¹", "money.2028": 250_000_000}
    assert [(one.code, one.kind) for one in found.findings] == [("struck_out", "read")]
