"""Headings, codes and sheet names are compared with the cells, and nothing is dropped without a finding."""

import io

import pytest
from PIL import Image

from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.sheets import CellRef
from tests.support.imports.list_files import workbook

PROGRESS = (["โครงการ", "งบประมาณ", "เบิกจ่าย"], ["ฝาย", 500_000, 20_000], ["ถนน", 700_000, 30_000])


def read(reader, *rows, sheet="แผน", **options):
    return reader(workbook(*rows, sheet=sheet), province="TH-52", **options)


def reasons(found):
    return [question.reason for question in found.interpretation.questions]


def unused(found):
    return {finding.column: finding.text for finding in found.findings if finding.code == "column_unused"}


@pytest.mark.parametrize(
    ("sheet", "year", "day", "value"),
    [
        ("Q2-2569", 2026, "2026-03-31", "2026-Q2"),
        ("ไตรมาส2ปี69", 2026, "2026-03-31", "2026-Q2"),
        ("ผล ก.พ. 2569", 2026, "2026-02-28", "2026-02"),
        ("ธันวาคม๖๘", 2026, "2025-12-31", "2025-12"),
        ("ต.ค.68-มี.ค.69", 2026, "2026-03-31", "2026-03"),
        ("150169", 2026, "2026-01-15", "2026-01"),
        ("2569-01", 2026, "2026-01-31", "2026-01"),
        ("งบ 69", 2026, "None", "2026"),
        ("2569", 2026, "None", "2026"),
        ("ไตรมาส 2", None, "None", "Q2"),
    ],
)
def test_the_name_of_a_progress_sheet_gives_its_period(sheet, year, day, value):
    found = read(read_progress, *PROGRESS, sheet=sheet)

    assert {(line.year, str(line.as_of)) for line in found.lines} == {(year, day)}
    (period,) = (choice for choice in found.interpretation.choices if choice.aspect == "period")
    assert (period.value, period.origin, period.source) == (value, "file", CellRef(sheet))
    assert not reasons(found)


@pytest.mark.parametrize("sheet", ["Sheet1", "Market", "อบต.กพร", "รอบ 6 เดือน", "แผน 2566-2570"])
def test_other_names_give_no_period(sheet):
    found = read(read_progress, ["ปีงบประมาณ 2569"], *PROGRESS, sheet=sheet)

    assert ({(line.year, line.quarter) for line in found.lines}, reasons(found)) == ({(2026, None)}, [])


def test_a_chosen_year_keeps_the_quarter_of_the_name():
    assert read(read_progress, *PROGRESS, sheet="ไตรมาส 2").lines[0].quarter == 2
    found = read(read_progress, *PROGRESS, sheet="ไตรมาส 2", choices={"period": "2569"})
    assert str(found.lines[0].as_of) == "2026-03-31"


@pytest.mark.parametrize(
    ("title", "questions", "days"),
    [
        ("ปีงบประมาณ 2569 ไตรมาส 1", [], ["2025-12-31", "2026-03-31"]),
        ("ปีงบประมาณ 2568", ["two_progress_periods"], ["2025-03-31"]),
        ("ข้อมูล ณ วันที่ 5 เมษายน 2569", [], ["2026-04-05"]),
    ],
)
def test_a_title_is_compared_with_the_name_of_its_sheet(title, questions, days):
    found = read(read_progress, [title], *PROGRESS, sheet="Q2-2569")

    assert (reasons(found), [str(date.day) for date in found.interpretation.dates]) == (questions, days)


@pytest.mark.parametrize("reader", [read_budget, read_progress])
def test_a_code_of_another_province_is_a_question(reader):
    codes = ("รหัสงบประมาณ", "70153200001003210001", "70151200001003210001")
    rows = [[code, *row] for code, row in zip(codes, PROGRESS, strict=True)]

    assert reasons(read(reader, *rows)) == ["other_unit_codes"]
    found = read(reader, *rows, choices={"other_provinces": "skip"})
    assert (found.baht, reasons(found)) == (500_000, [])


def test_the_payments_of_a_project_are_compared_with_those_of_its_parts():
    rows = [["ที่", *PROGRESS[0]], [1, "โครงการน้ำ", 1_200_000, 90_000], ["1.1", *PROGRESS[1]], ["1.2", *PROGRESS[2]]]

    found = read(read_progress, *rows)

    assert [one.difference for one in found.findings if one.code == "total_mismatch"] == [4_000_000]
    assert reasons(found) == ["mismatch"]


def test_percentages_below_the_heading_of_payments_are_a_question():
    assert reasons(read(read_progress, PROGRESS[0], ["ฝาย", 500_000, 45.5], ["ถนน", 700_000, 100])) == [
        "payments_or_shares"
    ]


@pytest.mark.parametrize("reader", [read_projects, read_progress])
def test_running_numbers_are_not_names(reader):
    rows = [[first, *row] for first, row in enumerate(PROGRESS[1:], 1)]

    found = read(reader, ["ปีงบประมาณ 2571"], ["โครงการ", "รายละเอียด", "งบประมาณ", "เบิกจ่าย"], *rows)

    assert ([line.name for line in found.lines], reasons(found)) == (["ฝาย", "ถนน"], ["names_elsewhere"])


def test_the_name_of_a_province_outranks_a_number_beside_it():
    rows = [["โครงการ", "จังหวัด", "ชื่อจังหวัด", "ปี 2571"], ["ฝาย", 52, "เลย", 50_000], ["ถนน", 40, "ลำปาง", 60_000]]

    found = read(read_projects, *rows)

    assert ([line.name for line in found.lines], reasons(found)) == (["ถนน"], ["other_provinces"])


def test_every_column_is_read_or_reported():
    projects = [["ข้อ", "โครงการ", "ปี 2571", "อื่น ๆ"], ["ด้านน้ำ", "ฝาย", 50_000], ["ด้านป่า", "กล้าไม้", 60_000]]
    progress = [[*row, cell] for row, cell in zip(PROGRESS, ("เบิกจ่ายเดือนนี้", 500, 600), strict=True)]
    staff = [["ชื่อ-สกุล", "ตำแหน่ง", "หน่วยงาน", "วุฒิ"], ["นายสมมติ ใจดี", "นิติกร", "สำนักงานจังหวัด", "ปริญญาตรี"]]

    assert unused(read(read_projects, *projects)) == {"A": "ข้อ"}
    assert unused(read(read_progress, *progress)) == {"D": "เบิกจ่ายเดือนนี้"}
    assert unused(read(read_staff, *staff)) == {"D": "วุฒิ"}
    assert unused(read(read_staff, *staff, choices={"column:D": "ignore"})) == {}


HEADER = (
    ["ที่", "โครงการ", "งบประมาณ", None, "หน่วยงาน"],
    [None, None, 2571, 2572, "ที่รับผิดชอบ"],
    [None, None, "(บาท)", "(บาท)"],
)


@pytest.mark.parametrize(
    "repeated",
    [
        pytest.param([[None, None, *HEADER[0][2:]], *HEADER[1:]], id="no first headings"),
        pytest.param(HEADER[1:], id="no first row"),
        pytest.param(HEADER[1:2], id="only the years"),
        pytest.param([[None, "โครงการ (ต่อ)", "งบ ประมาณ"], [None, None, "๒๕๗๑", "๒๕๗๒"]], id="typed anew"),
    ],
)
def test_an_incomplete_page_header_is_not_data(repeated):
    rows = [*HEADER, [1, "ฝาย", 50_000, None, "กองช่าง"], [], *repeated, [2, "ถนน", None, 60_000, "กองช่าง"]]

    found = read(read_projects, *rows)

    assert [(line.name, line.unit, line.money) for line in found.lines] == [
        ("ฝาย", "กองช่าง", {2028: 5_000_000, 2029: None}),
        ("ถนน", "กองช่าง", {2028: None, 2029: 6_000_000}),
    ]
    assert not found.findings


def test_a_header_with_other_years_is_not_a_repetition():
    later = [HEADER[0], [None, None, 2573, 2574, "ที่รับผิดชอบ"], HEADER[2]]

    found = read(read_projects, *HEADER, [1, "ฝาย", 50_000], [], *later, [2, "ถนน", 60_000])

    assert found.lines[1].money == {2030: 6_000_000, 2031: None}


@pytest.mark.parametrize(
    ("title", "place"),
    [("บัญชีโครงการ", "ต.ผิดมาก อ.เถิน"), ("บัญชีโครงการ", "ผิดมาก เถิน"), ("บัญชีโครงการ อำเภอเถิน", "ต.ผิดมาก")],
)
def test_a_district_survives_a_misspelt_subdistrict(title, place):
    found = read(read_projects, [title], ["โครงการ", "พื้นที่", "ปี 2571"], ["ฝาย", place, 50_000])

    assert found.lines[0].area == "5208"


def test_only_a_real_bitmap_is_a_picture():
    picture = io.BytesIO()
    Image.new("RGB", (2, 2)).save(picture, "BMP")

    assert open_file(b"BMI,2567\r\nnormal,120\r\n").sheets[0].rows[0].values[0] == "BMI"
    with pytest.raises(FileUnreadable) as refused:
        open_file(picture.getvalue())
    assert refused.value.facts["kind"] == "picture"
