"""Money that could be lost or counted twice is a question, and the answer makes the list right."""

import pytest

from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from tests.support.imports.list_files import csv_text, workbook

HEAD = "ที่|โครงการ|หน่วยงาน|งบประมาณ"
TOP = ("บัญชีโครงการ ปี 2571 (หน่วย : บาท)", HEAD)
ROWS = ("1|สร้างฝาย|กองช่าง|40000", "2|ขุดสระ|กองช่าง|20000", "3|ซ่อมถนน|กองช่าง|30000")
LAST = "4|ปลูกป่า|กองช่าง|125000"
AMOUNTS = [40_000, 20_000, 30_000, 125_000]


def cells(*rows):
    return [[cell or None for cell in row.split("|")] for row in rows]


def read(rows, choices=None):
    content = rows if isinstance(rows, bytes) else csv_text(*cells(*rows)).encode()
    return read_projects(content, province="TH-52", choices=choices)


def result(found):
    return [line.satang // 100 for line in found.lines], [one.choice.key for one in found.interpretation.questions]


@pytest.mark.parametrize("amount", ["1.25E+05", "125, 000", "125,000.="])
def test_typed_and_exported_amounts(amount):
    assert result(read((*TOP, *ROWS, f"4|ปลูกป่า||{amount}"))) == (AMOUNTS, [])


@pytest.mark.parametrize("heading", ["งบฯ", "ยอดจัดสรร", "มูลค่าโครงการ"])
def test_other_headings_of_money(heading):
    assert result(read((TOP[0], f"ที่|ชื่องาน|หน่วยงาน|{heading}", *ROWS, LAST))) == (AMOUNTS, [])


@pytest.mark.parametrize(
    ("row", "key", "answer"),
    [
        ("4|แผนงานปลูกป่า||125000", "row:6", "data"),
        ("5|ปลูกป่า||125000", "mismatch", "accept"),
    ],
)
def test_one_answer_corrects_a_doubtful_row(row, key, answer):
    assert result(read((*TOP, *ROWS, row)))[1] == [key]
    found = read((*TOP, *ROWS, row), {key: answer})
    assert result(found) == (AMOUNTS, [])
    assert (found.lines[-1].name.endswith("ปลูกป่า"), found.findings) == (True, [])


@pytest.mark.parametrize(
    ("row", "code", "key", "answer"),
    [
        *((f"4|ปลูกป่า||{text}", "unreadable", "cell:D6", "125,000") for text in ("12o,ooo", "#REF!", "-125000")),
        ("4|||125000", "missing", "cell:B6", "ปลูกป่า"),
    ],
)
def test_an_unusable_cell_is_reported_and_can_be_corrected(row, code, key, answer):
    found = read((*TOP, *ROWS, row))
    assert (result(found)[1], found.findings[0].code) == ([], code)
    assert key in [one.key for one in found.interpretation.choices]
    found = read((*TOP, *ROWS, row), {key: answer})
    assert (result(found), found.lines[-1].name, found.findings) == ((AMOUNTS, []), "ปลูกป่า", [])


@pytest.mark.parametrize(("answer", "questions"), [("12o", []), ("keep", []), ("13o", ["cell:D6"]), ("x", ["cell:D6"])])
def test_an_unreadable_amount_can_be_kept_but_not_replaced_by_another(answer, questions):
    found = read((*TOP, *ROWS, "4|ปลูกป่า||12o"), {"cell:D6": answer})
    assert (result(found)[1], found.findings[0].code) == (questions, "unreadable")


def test_a_tiny_amount_is_corrected_in_its_cell():
    rows = (*TOP, *ROWS, "4|ปลูกป่า||12")
    (question,) = read(rows).interpretation.questions
    assert (question.reason, question.choice.source.address) == ("doubt_tiny_amount", "D6")
    found = read(rows, {"cell:D6": "125,000"})
    assert (result(found), found.findings) == ((AMOUNTS, []), [])


def test_many_tiny_amounts_share_one_question():
    rows = (*TOP, *ROWS, *(f"{number}|ปลูกป่า {number}||{12 if number < 10 else 125000}" for number in range(4, 30)))
    (question,) = read(rows).interpretation.questions
    assert [finding.at.row for finding in question.findings] == list(range(6, 12))
    assert result(read(rows, {question.choice.key: "accept"}))[1] == result(read(rows, {"cell": "keep"}))[1] == []


def test_one_of_several_ticks_can_be_chosen():
    rows = cells(TOP[0], f"{HEAD}|แหล่งงบประมาณ", "||||จังหวัด|กระทรวง", f"{ROWS[0]}|✓|✓")
    found = read(workbook(*rows, merged=["E2:F2"]), {"cell:E4": "กระทรวง"})
    assert (found.lines[0].source, found.findings) == ("กระทรวง", [])


def test_the_total_of_an_unreadable_year_does_not_move_to_an_empty_year():
    found = read(("ชื่อโครงการ|ปี 2571|ปี 2572|รวม", "คลอง|4,O81,2OO||4081200"))
    assert found.lines[0].money == {2028: None, 2029: None}


@pytest.mark.parametrize("numbers", ["3467", "2153", "1357", "1134"])
def test_extracts_ranks_and_typos_in_the_numbering_ask_nothing(numbers):
    rows = (number + row[1:] for number, row in zip(numbers, (*ROWS, LAST), strict=True))
    assert result(read((*TOP, *rows))) == (AMOUNTS, [])


def test_a_total_or_a_rejected_row_explains_a_gap():
    assert result(read((*TOP, *ROWS, f"5{LAST[1:]}", "|รวม||215000"))) == (AMOUNTS, [])
    assert result(read((*TOP, *ROWS), {"row:4": "rejected"})) == ([40_000, 30_000], [])


def test_stacked_tables_have_their_own_unit_and_year():
    rows = ("บัญชีโครงการ ปี 2571", f"{HEAD} (บาท)", *ROWS, "บัญชีโครงการ ปี 2572", HEAD, "1|ปลูกป่า||0.125")
    assert result(read(rows))[1] == ["money_unit:8"]
    found = read(rows, {"money_unit:8": "million", "period:3": "2573"})
    assert result(found) == (AMOUNTS, [])
    assert [year for line in found.lines for year in line.money] == [2030, 2030, 2030, 2029]


def test_tables_side_by_side_give_no_notices():
    found = read((TOP[0], f"{HEAD}||{HEAD}", f"{ROWS[0]}||{ROWS[2]}", f"{ROWS[1]}||{LAST}"))
    assert (result(found)[0], found.findings) == (AMOUNTS, [])


def test_a_name_continues_after_a_page_number_between_empty_rows():
    assert read((*TOP, ROWS[0], "", "|-๒-", "", "|บ้านใหม่", ROWS[1])).lines[0].name == "สร้างฝาย บ้านใหม่"


def test_a_summary_with_its_own_labels_is_skipped_unless_the_user_wants_it():
    book = workbook(*cells(*TOP, "1|น้ำ||60000", "2|อื่น||155000"), sheet="A", more={"B": cells(*TOP, *ROWS, LAST)})
    assert result(read(book)) == (AMOUNTS, ["sheet@A"])
    assert result(read(book, {"sheet@A": "read"})) == ([60_000, 155_000, *AMOUNTS], [])


def test_two_versions_of_a_list_are_a_question():
    book = workbook(*cells(*TOP, *ROWS, f"{LAST}0"), sheet="A", more={"B": cells(*TOP, *ROWS, LAST)})
    assert result(read(book))[1] == ["sheet@A", "sheet@B"]
    assert result(read(book, {"sheet@A": "skip"})) == (AMOUNTS, [])


def test_a_summary_below_the_list_does_not_double_its_money():
    rows = (*TOP, *ROWS, LAST, "1|น้ำ||60000", "2|อื่น||155000")
    assert result(read(rows)) == (AMOUNTS, ["other_table:7"])
    assert result(read(rows, {"other_table:7": "read"})) == ([*AMOUNTS, 60_000, 155_000], [])


def test_amounts_below_an_unknown_heading_are_a_question():
    rows = (TOP[0], "ที่|โครงการ|หน่วยงาน|ราคา|อำเภอ", *ROWS, LAST)
    assert result(read(rows))[1] == ["column:D"]
    assert result(read(rows, {"column:D": "money"})) == (AMOUNTS, [])


def test_each_unknown_column_of_amounts_is_asked_about():
    rows = ("ที่|สิ่งที่จะทำ|ขอปีแรก|ขอปีที่สอง|กลุ่มที่ได้", "1|สร้างฝาย|40000|50000|1200", "2|ขุดสระ|20000|70000|1300")

    assert result(read(rows, {"column:B": "name"})) == ([0, 0], ["column:C", "column:D", "column:E"])
    assert result(read(rows, {"column:B": "name", "column:C": "year:2028"})) == (
        [40_000, 20_000],
        ["column:D", "column:E"],
    )
    assert result(read(rows, {"column:B": "name", "column:C": "year:2028", "column:D": "year:2029"})) == (
        [90_000, 90_000],
        ["column:E"],
    )


@pytest.mark.parametrize("figure", ["0.75", "350", "7"])
def test_small_numbers_may_be_the_only_money(figure):
    assert result(
        read(("ที่|โครงการ|หน่วยงาน|ก้อนแรก", f"1|สร้างฝาย|กองช่าง|{figure}", "2|ขุดสระ|กองช่าง|4"), {"column:B": "name"})
    )[1] == ["column:D"]


@pytest.mark.parametrize(
    ("totals", "cell"), [("170000|60000|120000", "C4"), ("|65000|120000", "D4"), ("|60000|125000", "E4")]
)
def test_a_mismatch_cites_the_cell_of_its_figure(totals, cell):
    rows = ("ที่|โครงการ|รวม|ปี 2571|ปี 2572", "1|สร้างฝาย|90000|40000|50000", "2|ขุดสระ|90000|20000|70000", f"|รวม|{totals}")

    assert [one.facts["cell"] for one in read(rows).interpretation.questions] == [cell]


@pytest.mark.parametrize(("headings", "key"), [("ก้อนแรก|ก้อนหลัง", "money_columns"), ("งบดำเนินงาน|งบลงทุน", "mismatch")])
def test_a_wrong_total_does_not_drop_its_money_column(headings, key):
    rows = (TOP[0], f"ที่|โครงการ|{headings}", "1|สร้างฝาย|40000|50000", "2|ขุดสระ|20000|70000", "|รวม|65000|120000")

    assert result(read(rows, {"column:C": "money", "column:D": "money"}))[1] == [key]
