"""Every reader obeys the same corrections of cells, ranges of rows, hidden rows and repeated sheets."""

from dataclasses import replace
from functools import partial

import pytest

from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, SheetRow
from tests.support.imports.list_files import workbook

WORKS = [("ก่อสร้างฝายน้ำล้น", 510_000), ("ขุดสระเก็บน้ำ", 720_000), ("ปรับปรุงถนนลาดยาง", 940_000)]
PEOPLE = [(name, "นักวิชาการ", "สำนักงานเกษตรจังหวัด") for name in ("นายสมชาย ใจดี", "นางมาลี มีสุข", "นายวิชัย คงมั่น")]
LISTS = {
    "projects": (read_projects, [("ชื่อโครงการ", "งบประมาณ 2571"), *WORKS]),
    "budget": (read_budget, [("รายการ", "งบประมาณ 2571"), *WORKS]),
    "progress": (read_progress, [("ชื่อโครงการ", "งบประมาณ", "เบิกจ่าย"), *((*work, 9_000) for work in WORKS)]),
    "indicators": (read_indicators, [("ตัวชี้วัด", "ปี 2566"), *WORKS]),
    "staff": (partial(read_staff, name="list"), [("ชื่อ-สกุล", "ตำแหน่ง", "หน่วยงาน"), *PEOPLE]),
    "opinions": (read_opinions, [("ความคิดเห็น", "วันที่"), *((name, "25/4/2569") for name, _amount in WORKS)]),
}


def read(kind, choices, *, has_copy=False, hidden_rows=()):
    rows = LISTS[kind][1]
    sheet = Sheet(name="S", rows=[SheetRow(*row) for row in enumerate(rows, 1)], hidden_rows=hidden_rows)
    opened = OpenedFile([sheet, replace(sheet, name="S (2)")] if has_copy else [sheet])
    return read_source(kind, opened, choices)


def read_source(kind, source, choices):
    reader = LISTS[kind][0]
    return reader(source, choices=choices, **({} if kind == "opinions" else {"province": "TH-52"}))


def rows_of(result):
    return [line.at.row for line in result.lines]


def values_of(result):
    return {choice.key: choice.value for choice in result.interpretation.choices}


@pytest.mark.parametrize("kind", LISTS)
def test_any_cell_can_be_corrected(kind):
    result = read(kind, {"cell:A3": "สมศรี รักถิ่น", "cell:A90": "ก"})

    assert "รักถิ่น" in repr(result.lines[1])
    assert values_of(result)["cell:A3@S"] == "สมศรี รักถิ่น"
    assert [finding.text for finding in result.findings if finding.code == "choice_unused"] == ["cell:A90=ก"]


@pytest.mark.parametrize("kind", LISTS)
def test_a_range_of_rows_takes_one_choice_and_a_single_row_overrules_it(kind):
    assert rows_of(read(kind, {"row:3": "data", "row:2-9999999": "rejected"})) == [3]


def test_a_reversed_range_is_refused():
    with pytest.raises(InvalidChoice):
        read("projects", {"row:4-2": "rejected"})


@pytest.mark.parametrize("kind", LISTS)
def test_hidden_rows_are_read_unless_the_user_skips_them(kind):
    assert values_of(read(kind, {}, hidden_rows={3}))["hidden_rows@S"] == "read"
    assert rows_of(read(kind, {"hidden_rows": "skip"}, hidden_rows={3})) == [2, 4]


@pytest.mark.parametrize("kind", [kind for kind in LISTS if kind != "indicators"])
def test_a_repeated_sheet_is_shown_as_skipped_and_can_be_included(kind):
    assert values_of(read(kind, {}, has_copy=True))["sheet@S (2)"] == "skip"
    assert len(read(kind, {"sheet@S (2)": "read"}, has_copy=True).lines) == 6


@pytest.mark.parametrize("kind", LISTS)
def test_a_row_can_be_joined_to_the_record_above(kind):
    rows = LISTS[kind][1]
    rest = (None, "ชำนาญการ") if kind == "staff" else ("โครงการชำนาญการ",)
    result = read_source(kind, workbook(*rows[:3], rest, rows[3]), {"row:4": "continued", "row:2": "continued"})

    assert rows_of(result) == [2, 3, 5]
    assert "ชำนาญการ" in repr(result.lines[1])
    assert [finding.text for finding in result.findings if finding.code == "choice_unused"] == ["row:2=continued"]


@pytest.mark.parametrize(("kind", "rows"), [("projects", [2, 4]), ("budget", [2, 3, 4]), ("progress", [2, 3, 4])])
def test_joining_rows_loses_no_money(kind, rows):
    result = read(kind, {"row:3": "continued"})

    assert rows_of(result) == rows
    assert result.interpretation.outcome.baht == read(kind, {}).interpretation.outcome.baht


@pytest.mark.parametrize("kind", LISTS)
def test_hidden_columns_are_read_on_request(kind):
    result = read_source(kind, workbook(*LISTS[kind][1], hidden="A"), {"hidden_content": "read"})

    assert rows_of(result) == [2, 3, 4]
    assert not {"hidden", "choice_unused"} & {finding.code for finding in result.findings}
