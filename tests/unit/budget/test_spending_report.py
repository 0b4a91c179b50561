"""The Comptroller General's report is found by its content and checked against its own totals."""

import datetime as dt
import json
from decimal import Decimal

import pytest
from click.testing import CliRunner

from saanphaen.web.cli.importing.read import command
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.budget.spending.reader import read_spending
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.support.budget.spending import report_file, report_rows
from tests.support.imports.list_files import delimited_text, workbook

ROWS = report_rows()
CENTRAL = report_rows(paid="1", title="ในส่วนของงบประมาณที่ส่วนกลางจัดสรรให้จังหวัด")
NAN = (250_000_000_00, 61_000_000_07, 50_000_000_00)


def read(rows):
    return read_spending(delimited_text(*rows).encode())


def changed(row, column, value):
    rows = report_rows()
    rows[row - 1][column] = value
    return rows


def test_the_sheet_and_columns_are_found_by_content():
    moved = [[*row[:2], *row[10:14], *row[2:10], *row[14:]] for row in ROWS]
    for found in (read(ROWS), read(moved), read_spending(workbook(*CENTRAL, sheet="11", more={"ก": ROWS}))):
        assert (len(found.lines), found.notices, found.lines[0].amounts["all"]) == (94, {}, NAN)
        assert (found.as_of, found.fiscal_year) == (dt.date(2026, 3, 6), 2026)
        assert found.targets == [(6, "all", "used", "61.5")]


def test_the_newest_of_several_weeks_is_read():
    found = read_spending(workbook(*report_rows("31 ต.ค. 68", paid="1"), more={"ใหม่": ROWS}))
    assert (found.lines[0].amounts["all"], found.notices) == (NAN, {"several_sheets": "ใหม่"})


@pytest.mark.parametrize("title", ["ข้อมูล ณ 6 มี.ค. 69", "1 ต.ค. 68 - 6 มี.ค. 69"])
def test_the_date_of_the_figures_is_not_that_of_printing(title):
    assert read([["พิมพ์ ณ วันที่ 30 มีนาคม 2569"], *changed(2, 0, title)]).as_of == dt.date(2026, 3, 6)


def test_a_number_that_is_written_unlike_its_column_is_reported():
    rows = [["หน่วย: พันบาท"], ["จังหวัด", *ROWS[4][2:5]]]
    rows += [[name, "258,000", "96,000", "112,000"] for name in ("น่าน", "แพร่", "ลำปาง")]

    assert "odd_number" not in read_spending(workbook(*rows)).notices
    assert read_spending(workbook(*rows, ["พะเยา", "236.000", "96,000", "112,000"])).notices["odd_number"] == "B6"


def test_what_a_saved_copy_has_lost_is_named():
    rows = report_rows(paid="40.12345")
    rounded = read([[round(one, 2) if isinstance(one, Decimal) else one for one in row] for row in rows])
    assert rounded.notices == {"rounded": "10,000"}
    assert read(changed(5, 2, None)).notices == {"no_split": ""}
    cut = read(ROWS[3:7])
    assert (set(cut.notices), cut.lines[0].amounts["all"]) == (
        {"missing_units", "no_total", "no_scale", "no_date"},
        NAN,
    )


@pytest.mark.parametrize(
    ("rows", "problem", "text"),
    [
        (CENTRAL, "central", ""),
        (changed(1, 0, "ผลการเบิกจ่ายเงินกันไว้เบิกเหลื่อมปี"), "partial", ""),
        ([["ผลการเบิกจ่ายงบลงทุน"], [], ["หน่วย: ล้านบาท"], ["จังหวัด", *ROWS[4][6:9]], ["น่าน", 9, 3, 5]], "partial", ""),
        (changed(5, 11, "การใช้จ่าย"), "no_sheet", ""),
        (changed(6, 12, "#REF!"), "amount", "M6"),
        (changed(6, 12, None), "amount", "M6"),
        (changed(6, 12, 51), "parts", "M6"),
        (changed(7, 1, "จังหวัดตาก"), "unit", "7 (จังหวัดตาก)"),
        (changed(8, 1, "จังหวัดน่าน"), "unit", "8 (จังหวัดน่าน)"),
        (ROWS[:9] + ROWS[10:], "total", "M99"),
    ],
)
def test_a_damaged_report_is_refused_with_its_cause(rows, problem, text):
    with pytest.raises(FileUnreadable) as refused:
        read(rows)
    assert (refused.value.facts["problem"], refused.value.facts["text"]) == (problem, text)


@pytest.mark.parametrize("other", [read_budget, read_indicators, read_projects])
def test_other_readers_point_to_this_one(other):
    with pytest.raises(FileUnreadable) as refused:
        other(report_file(), province="TH-55")
    assert refused.value.reason == "spending_report"


def test_the_command_prints_satang(tmp_path):
    (path := tmp_path / "report.csv").write_bytes(report_file())
    row = json.loads(CliRunner().invoke(command, ["spending", str(path), "--json"]).output)["rows"][0]
    assert (row["unit"], row["budget"], row["committed"], row["paid"]) == ("TH-55", *NAN)
    assert "61,000,000.07" in CliRunner().invoke(command, ["spending", str(path)]).output


def flat(row):
    groups = ("รายจ่ายประจำ", "รายจ่ายลงทุน", "รวม")
    return [f"{groups[(at - 2) // 4]} {one}" if one else ROWS[3][at] for at, one in enumerate(row)]


BY_AMOUNT = [1, 2, 6, 10, 3, 7, 11, 4, 8, 12]
REARRANGED = {
    "repeated headings and an average": [*ROWS[3:40], *ROWS[3:5], *ROWS[40:], [None, "เฉลี่ย", *ROWS[9][2:]]],
    "reversed": [(row + [None] * 15)[14::-1] for row in ROWS[3:100]],
    "centred groups": [[*ROWS[3][:2], None, *ROWS[3][2:13]], *ROWS[4:]],
    "one header row": [flat(ROWS[4]), *ROWS[5:]],
    "grouped by amount": [
        ["จังหวัด", "งบประมาณ", None, None, "PO", None, None, "เบิกจ่าย"],
        [None, *["ประจำ", "ลงทุน", "รวม"] * 3],
        *([row[at] for at in BY_AMOUNT] for row in ROWS[5:100]),
    ],
}


@pytest.mark.parametrize("name", REARRANGED)
def test_rearranged_columns_give_the_same_figures(name):
    assert [one.amounts for one in read(ROWS[:3] + REARRANGED[name]).lines] == [one.amounts for one in read(ROWS).lines]


def test_the_user_can_choose_the_sheet_the_date_and_the_unit_of_money(tmp_path):
    thousands = [[cell * 1_000 if isinstance(cell, Decimal | int) else cell for cell in row] for row in ROWS]
    file = tmp_path / "report.xlsx"
    file.write_bytes(workbook(*report_rows("31 ต.ค. 68"), sheet="เก่า", more={"ใหม่": thousands}))

    def run(*options):
        return json.loads(CliRunner().invoke(command, ["spending", str(file), "--json", *options]).stdout)

    assert run("--sheet", "เก่า")["as_of"] == "2025-10-31"
    assert run("--money-unit", "thousand")["rows"][0]["budget"] == NAN[0]
    assert run("--sheet", "เก่า", "--as-of", "2/3/2569")["as_of"] == "2026-03-02"
    assert run("--sheet", "เก่า", "--as-of", "31/2/2569")["outcome"] == "refused"
    cells = run("--sheet", "เก่า")["cells"]
    assert {"as_of": "A2", "money_unit": "A3", "name": "B4", "all_paid": "M5"}.items() <= cells.items()
    assert run("--sheet", "อื่น")["outcome"] == "refused"
