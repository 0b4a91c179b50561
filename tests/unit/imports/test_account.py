"""Every column of numbers has a fate, and the file's own arithmetic checks what was read."""

from dataclasses import replace
from decimal import Decimal

import pytest

from saanphaen.workflows.imports import codec
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress, read_year_list
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.projects.rows import ProjectSheetReader
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.plans.documents.forms import Format, render_forms
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from tests.support.imports.list_files import csv_text, workbook
from tests.support.plans.printing import DRAFT, as_file
from tests.unit.plans.content.plans import plan

TITLE = "ปีงบประมาณ 2571 หน่วย : บาท"
PROGRESS = "โครงการ|งบประมาณ|เบิกจ่าย"


def content(*rows):
    return csv_text(*([cell or None for cell in row.split("|")] for row in rows)).encode()


def read(reader, *rows, **choices):
    return reader(content(*rows), province="TH-52", choices=choices)


def fates(found):
    return {column.choice.subject: column.formula or column.fate for column in found.interpretation.account}


def asked(found):
    return [(question.reason, question.choice.key) for question in found.interpretation.questions]


def test_each_column_of_numbers_has_a_sum_and_a_fate():
    rows = (
        "ที่|โครงการ|ก|ปี 2571|ปี 2572|ข|ค|ง|จ",
        "1|สร้างฝาย|0012|400000|250,000.25|650000.25|90000|081-234-5678|12 กม.",
        "2|ขุดสระ|0457|1.5 ล้านบาท|-|1500000|35,000 บาท|089-876-5432|ถึงหมู่ 4",
    )

    found = read(read_projects, *rows)

    assert [(column.heading, column.sum, column.fate) for column in found.interpretation.account] == [
        ("ที่", 3, "code"),
        ("ก", 469, "code"),
        ("ปี 2571", 1_900_000, "imported"),
        ("ปี 2572", Decimal("250000.25"), "imported"),
        ("ข", Decimal("2150000.25"), "derived"),
        ("ค", 125_000, "unexplained"),
    ]
    assert (fates(found)["F"], asked(found)) == ("D + E", [("unexplained_column", "column:G")])
    assert codec.build(codec.parse(codec.dump(found.interpretation)), Interpretation).account[-1].sum == 125_000


@pytest.mark.parametrize(("answer", "fate", "baht"), [("ignore", "left_out", 60_000), ("2572", "imported", 67_000)])
def test_any_meaning_answers_for_an_unexplained_column(answer, fate, baht):
    found = read(read_projects, "โครงการ|ปี 2571|ก", "สร้างฝาย|40000|7000", "ขุดสระ|20000", **{"column:C": answer})

    assert (fates(found)["C"], asked(found), found.interpretation.outcome.baht) == (fate, [], baht)


def test_a_sum_has_the_unit_of_its_column_and_the_corrected_cells():
    rows = ("โครงการ|ปี 2571 (ล้านบาท)", "สร้างฝาย|1.5", "ขุดสระ|500,000 บาท", "ซ่อมถนน|สองสามล้าน", "รวม|4.25")

    assert read(read_projects, *rows, **{"cell:B4": "2.25"}).interpretation.account[0].sum == Decimal("4.25")


def test_printed_pages_share_one_column_and_one_question():
    page = "โครงการ|ปี 2571|ก"

    found = read(read_projects, page, "สร้างฝาย|40000|7000", page, "ขุดสระ|20000|800")

    assert [column.sum for column in found.interpretation.account] == [60_000, 7_800]
    assert asked(found) == [("unexplained_column", "column:C")]


@pytest.mark.parametrize(
    ("reader", "rows", "fate"),
    [
        (read_progress, (f"{PROGRESS}|ก", "ฝาย|900000|200000|700000", "ถนน|500000|50000|450000"), "B - C"),
        (read_progress, (f"{PROGRESS}|ก", "ฝาย|900000|200000|22.22", "ถนน|500000|50000|10"), "C / B × 100"),
        (read_progress, (f"{PROGRESS}|ก", "ฝาย|900000|200000|700000", "ถนน|500000|50000|450001"), "unexplained"),
        (read_progress, (f"{PROGRESS}|ก", "ฝาย|900000|200000|900000", "ถนน|500000|50000|500000"), "unexplained"),
        (read_progress, (f"{PROGRESS}|คงเหลือ", "ฝาย|900000|200000|1234", "ถนน|500000|50000|450000"), "left_out"),
        (read_progress, ("โครงการ|PO|เบิกจ่าย|ก", "ฝาย|700000|200000|900000", "ถนน|450000|50000|500000"), "unexplained"),
        (read_projects, ("โครงการ|รวม|ปี 2571|ก", "ฝาย|900000|200000|700000", "ถนน|500000|50000|450000"), "unexplained"),
        (read_projects, ("โครงการ|ปี 2571|ปี 2572|ก", "ฝาย|100000|100000|200000"), "unexplained"),
        (read_projects, ("โครงการ|หน่วยงาน|อำเภอ|ราคากลาง", "ฝาย|กองช่าง|งาว|390000"), "unexplained"),
        (read_indicators, ("อำเภอ|2566|2567|เฉลี่ย", "งาว|100|111|105.5", "เถิน|40|50|45"), "(B + C) / 2"),
        (read_indicators, ("อำเภอ|2566|2567|ก", "งาว|100|111|11", "เถิน|40|50|25"), "(C - B) / B × 100"),
    ],
    ids=[
        "balance",
        "percentage",
        "one row differs",
        "copy",
        "known heading",
        "the only budget",
        "part of a total",
        "sum in a single row",
        "the only money",
        "mean",
        "growth",
    ],
)
def test_a_column_is_derived_only_if_it_holds_nothing_of_its_own(reader, rows, fate):
    assert fates(read(reader, *rows))["D"] == fate


def test_the_ranks_of_a_year_list_need_no_answer():
    opened = open_file(content("โครงการ|ปี 2571|อันดับ", "สร้างฝาย|40000|7", "ขุดสระ|20000|3"))

    found = read_year_list(opened, province="TH-52", members=(), fiscal_year=2028, choices={})

    assert ([line.rank for line in found.lines], fates(found)["C"], asked(found)) == ([7, 3], "code", [])
    assert "question" not in {finding.code for finding in found.findings}


@pytest.mark.parametrize("heading", ["ยอดใหม่", "งบประมาณที่ขอ"])
@pytest.mark.parametrize(("answer", "baht"), [("allotted", 1_500_000), ("ignore", 1_700_000)])
def test_a_balance_shows_which_column_is_the_budget(heading, answer, baht):
    rows = (f"โครงการ|พรบ.|{heading}|เบิกจ่าย|ก", "ฝาย|1200000|1000000|200000|800000", "ถนน|500000|500000|450000|50000")

    (question,) = read(read_progress, *rows).interpretation.questions
    answered = read(read_progress, *rows, **{question.choice.key: answer})

    assert (question.reason, question.choice.value, question.facts["formula"]) == ("other_budget", "allotted", "C - D")
    assert (answered.baht, asked(answered)) == (baht, [])


NESTED = (
    "ประเภท|ระดับ 1|ระดับ 2|รายการ|จำนวนเงิน (บาท)",
    "หมวด|1. งบลงทุน|||7300000",
    "รอง||1.1 ค่าครุภัณฑ์||1100000",
    "|||1.1.1 รถตัดหญ้า|700000",
    "|||1.1.2 เครื่องอบข้าว|400000",
    "รอง||1.2 ค่าปรับปรุงถนน||6200000",
    "รอง|2. งบดำเนินงาน|||350000",
    "รอง|||(1) ค่าจ้างเหมา|190000",
    "รอง|||(2) ค่าเช่ารถ|160000",
)


@pytest.fixture
def without_earlier_search(monkeypatch):
    """Leave all subtotals to the account."""
    monkeypatch.setattr("saanphaen.workflows.imports.readers.subtotals.finder.may_have_subtotals", lambda *_: False)


def test_a_row_that_adds_up_imported_rows_is_proposed_as_a_total():
    found = read(read_budget, *NESTED)

    (question,) = found.interpretation.questions
    assert (found.baht, question.choice.key, question.choice.value) == (7_650_000, "subtotals:2", "skip")
    assert {answer: outcome.baht for answer, outcome in question.outcomes.items()} == {
        "skip": 7_650_000,
        "read": 14_950_000,
    }
    for answer, outcome in question.outcomes.items():
        answered = read(read_budget, *NESTED, **{question.choice.key: answer})
        assert (answered.baht, asked(answered)) == (outcome.baht, [])
        assert "choice_unused" not in {finding.code for finding in answered.findings}


@pytest.mark.parametrize("reader", [read_projects, read_budget, read_progress])
@pytest.mark.parametrize("step", [1, -1], ids=["above", "below"])
def test_one_answer_covers_all_sums_that_the_search_for_subtotals_misses(without_earlier_search, reader, step):
    rows = [
        "น้ำ|1046913|0",
        "ฝาย|701234|0",
        "สระ|345679|0",
        "ไฟฟ้า|88000|0",
        "ทาง|733360|0",
        "ถนน|512345|0",
        "ท่อ|221015|0",
    ]
    rows = (TITLE, PROGRESS, *rows[::step])

    (question,) = read(reader, *rows).interpretation.questions
    answered = read(reader, *rows, **{question.choice.key: "skip"})

    assert (answered.interpretation.outcome.baht, len(answered.lines), asked(answered)) == (1_868_273, 5, [])


def test_round_amounts_add_up_by_chance(without_earlier_search):
    amounts = (300, 100, 200, 500, 250, 250, 700, 400, 300, 150) * 3
    rows = [f"{number}|งานที่ {number}|{amount}000" for number, amount in enumerate(amounts, 1)]

    assert asked(read(read_projects, "ที่|โครงการ|ปี 2571", *rows)) == []


@pytest.mark.parametrize("reader", [read_projects, read_budget, read_progress])
@pytest.mark.parametrize("position", [0, 1])
@pytest.mark.parametrize(("total", "questions"), [("รวมค่าสื่อ|80000", 0), ("รวมค่าสื่อ|85000", 1), ("รวมทั้งสิ้น|80000", 1)])
def test_the_total_of_a_part_can_stand_above_it(reader, position, total, questions):
    rows = ["เต็นท์|240000|500", "จัดงาน|600000|1000"]
    rows[position:position] = [f"{total}|3000", "ป้าย|55000|2000", "แผ่นพับ|25000|1000"]

    found = read(reader, TITLE, PROGRESS, *rows)

    assert (found.interpretation.outcome.baht, len(asked(found))) == (920_000, questions)


def test_a_first_page_with_an_unknown_heading_does_not_vanish():
    rows = (TITLE, "ที่|ก|งบประมาณ", "1|สร้างฝาย|40000", "2|ขุดสระ|25000", "ที่|โครงการ|งบประมาณ", "3|ซ่อมถนน|30000")

    (question,) = read(read_budget, *rows).interpretation.questions

    assert [(finding.at.row, finding.difference) for finding in question.findings] == [(3, 40_000_00), (4, 25_000_00)]


def test_a_column_among_years_does_not_pass_for_their_total():
    header = [("โครงการ", "งบประมาณ"), (None, "ก", 2572), (None, "(บาท)", "(บาท)")]
    file = workbook(*header, ("ฝาย", 40_000, 40_000), ("สระ", 20_000, 20_000), merged=["A1:A3", "B1:C1"], sheet="S")

    answered = read_projects(file, province="TH-52", choices={"column:B": "2571"})

    assert asked(read_projects(file, province="TH-52")) == [("unexplained_column", "column:B@S")]
    assert (answered.interpretation.outcome.baht, asked(answered)) == (120_000, [])


def test_wrong_totals_of_contracts_are_one_question():
    def rows(first, second):
        return (
            "โครงการ|งบประมาณ|PO|เบิกจ่าย",
            *("ฝาย|900000|300000|200000", "สระ|400000|150000|10000", f"รวม|1300000|{first}|210000"),
            *("ถนน|500000|70000|50000", "ท่อ|250000|20000|5000", f"รวม|750000|{second}|55000"),
        )

    (question,) = read(read_progress, *rows(460_000, 99_000)).interpretation.questions

    assert [(finding.cell.address, finding.difference) for finding in question.findings] == [
        ("C4", 10_000_00),
        ("C7", 9_000_00),
    ]
    assert asked(read(read_progress, *rows(460_000, 99_000), **{question.choice.key: "accept"})) == []
    assert asked(read(read_progress, *rows(460_000, 99_000), **{"cell:C2": "310000", "cell:C5": "79000"})) == []
    assert asked(read(read_progress, *rows(450_000, 90_000))) == []


def test_a_reader_that_loses_money_is_noticed(monkeypatch):
    lines = ProjectSheetReader.lines
    monkeypatch.setattr(
        ProjectSheetReader,
        "lines",
        lambda *arguments: [replace(line, money={2028: line.money[2028]}) for line in lines(*arguments)],
    )
    rows = ("โครงการ|ปี 2571|ปี 2572", "สร้างฝาย|40000|7000", "ขุดสระ|20000", "ซ่อมถนน|35000|9000")

    (question,) = read(read_projects, *rows).interpretation.questions

    assert [(finding.at.row, finding.difference) for finding in question.findings] == [(2, 7_000_00), (4, 9_000_00)]
    assert (question.reason, asked(read(read_projects, *rows, **{question.choice.key: "accept"}))) == (
        "doubt_money_lost",
        [],
    )


@pytest.mark.parametrize("cells", [("1", "2", "3"), ("", "2000", ""), ("รอประกาศผล", "250000", "อยู่ระหว่างร่างขอบเขตงาน")])
def test_a_few_amounts_do_not_pass_for_codes_or_text(cells):
    rows = ("ฝาย|500000|1000", "ตลาด|600000|3000", "ถนน|900000|4000")

    found = read(read_progress, f"{PROGRESS}|ก", *map("|".join, zip(rows, cells, strict=True)))

    assert asked(found) == [("unexplained_column", "column:D")]


def test_a_subtotal_above_its_parts_may_have_an_unpaid_part():
    rows = ("รวมค่าอบรม|75000|20000", "ค่าอาหาร|50000|20000", "ค่าวิทยากร|25000|0", "ค่าเช่ารถ|110000|5000")

    found = read(read_progress, PROGRESS, *rows)

    assert (found.baht, asked(found)) == (185_000, [])


def test_a_sheet_that_differs_by_one_unknown_heading_is_not_dropped_unasked():
    other = {"B": [("โครงการ", "งบประมาณ", "ก"), ("สระ", 700_000, 1_500), ("ป่า", 650_000, 3_500)]}
    file = workbook(PROGRESS.split("|"), ("ฝาย", 500_000, 1_000), ("ตลาด", 600_000, 3_000), more=other)

    def answered(choices):
        return read_progress(file, province="TH-52", choices=choices)

    assert asked(answered({})) == [("other_headings_unknown", "column:A@B")]
    assert asked(answered({"column:A@B": "name"})) == [("unexplained_column", "column:C@B")]
    assert [line.paid for line in answered({"column:A@B": "name", "column:C@B": "paid"}).lines[2:]] == [
        150_000,
        350_000,
    ]
    assert asked(answered({"column:A@B": "ignore"})) == asked(answered({"sheet@B": "skip"})) == []


def test_a_column_that_is_given_a_year_keeps_its_heading():
    found = read(read_projects, "โครงการ|ปี 2571|ก้อนถัดไป", "ฝาย|500000|600000", **{"column:C": "year:2029"})

    assert [column.heading for column in found.interpretation.account] == ["ปี 2571", "ก้อนถัดไป"]


@pytest.mark.parametrize("reader", [read_budget, read_progress])
def test_a_total_can_cover_a_page_with_other_headings(reader):
    parts = ("ฝาย|กองช่าง|601234|0", "บ่อ|กองช่าง|100000|0", "สระ|กองช่าง|345679|0")
    first = ("โครงการ|ก|งบประมาณ|เบิกจ่าย", "แผนจังหวัด||1868273|0", *parts)
    second = ("โครงการ|หน่วยงาน|งบประมาณ|เบิกจ่าย", "ถนน|กองช่าง|600345|0", "ท่อ|กองช่าง|221015|0", "รวม||821360|0")

    found = read(reader, TITLE, *first, *second)

    assert (found.baht, asked(found)) == (1_868_273, [("subtotals", "subtotals:3")])


def test_a_page_header_with_one_other_cell_does_not_pass_for_figures():
    rows = ("จำนวนโรงแรม (แห่ง)", "จังหวัด|2565|2566|2567", "ลำปาง|110|120|130", "ก|2565||2567", "ลำพูน|2565|2566|2567")

    answered = read(read_indicators, *rows, **{"row:4": "note"})

    assert asked(read(read_indicators, *rows)) == [("page_header", "row:4")]
    assert ([line.at.row for line in answered.lines], asked(answered)) == ([3, 5], [])
    assert "page_header" not in dict(asked(read(read_indicators, *rows, **{"row:4": "data"})))


def test_codes_under_an_unknown_heading_do_not_pass_for_values():
    found = read(read_indicators, "ปี|จังหวัด|ก|อำเภอ|จำนวนประชากร", "2567|ลำปาง|5205|งาว|12", "2567|ลำปาง|5208|เถิน|9")

    assert (len(found.lines), asked(found)) == (2, [("code_or_value", "column:C")])


def test_the_targets_of_our_own_form_are_no_lost_money():
    found = read_projects(render_forms(Format.XLSX, as_file(plan()), DRAFT, DocumentStyle()), province="TH-52")

    assert (found.interpretation.outcome.baht, asked(found)) == (Decimal("1000000.5"), [])
