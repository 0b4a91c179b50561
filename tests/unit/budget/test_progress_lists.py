"""Progress sheets in the layouts that offices and GFMIS use."""

import pytest

from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import latest_lines
from tests.support.budget.progress_files import FIRST, HEAD, fair, sheet, weir
from tests.support.imports.list_files import workbook

PLAIN = ["โครงการ", "งบประมาณ", "ก่อหนี้ผูกพัน", "เบิกจ่าย"]
ROW = ["ฝาย", 900_000, 800_000, 500_000]
INSTALMENTS = [["งวดที่ 1", None, None, 200_000], ["- งวดที่ 2", None, None, 300_000]]
LAYOUTS = {
    "commitment includes payments": [PLAIN, ["ฝาย", 900_000, 800_000, 500_000]],
    "commitment is the open part": [PLAIN, ["ฝาย", 900_000, 300_000, 500_000]],
    "millions": [["หน่วย : ล้านบาท"], PLAIN, ["ฝาย", 0.9, 0.8, 0.5], ["รวม", 0.9, 0.8, 0.5]],
    "english": [["Project", "Budget", "Committed", "Disbursed", "% paid"], ["ฝาย", 900_000, 800_000, 500_000, 55]],
    "gfmis with a reversal": [
        ["รหัสงบประมาณ", "งบสุทธิ", "สำรองเงิน", "ใบสั่งซื้อ/สัญญา", "เบิกจ่าย", "เบิกแทน", "คงเหลือ"],
        ["70055190001003210001", 900_000, 5, 300_000, 450_000, 70_000, 80_000],
        ["70055190001003210001", None, None, None, "20,000.00-"],
    ],
    "two header rows": [
        ["โครงการ", "งบตาม พ.ร.บ.", "งบหลังโอน", "PO", "แผนการเบิกจ่าย", None, "ผลการเบิกจ่าย", None],
        [None, None, None, None, "จำนวนเงิน", "ร้อยละ", "จำนวนเงิน", "ร้อยละ"],
        ["ฝาย", 950_000, 900_000, 300_000, 700_000, 77, 500_000, 55],
    ],
    "subtotals above": [
        ["ที่", *PLAIN],
        [None, "ประเด็นการพัฒนาที่ 1 เกษตร", 900_000, 800_000, 500_000],
        [None, "สำนักงานเกษตรจังหวัด", 900_000, 800_000, 500_000],
        [1, "โครงการน้ำ", 900_000, 800_000, 500_000],
        ["1.1", "ฝาย", 900_000, 800_000, 500_000],
    ],
    "activity column": [
        ["โครงการ", "กิจกรรม", *PLAIN[1:]],
        ["พัฒนาแหล่งน้ำ", None, 900_000, 800_000, 500_000],
        [None, "ฝาย", 900_000, 800_000, 500_000],
    ],
    "activities without spending": [
        PLAIN,
        ["โครงการน้ำ", 900_000, 800_000, 500_000],
        ["กิจกรรมฝาย", 600_000],
        ["กิจกรรมคลอง", 300_000],
    ],
    "plan and actual": [
        [*PLAIN, "แผน/ผล"],
        ["ฝาย", 900_000, 900_000, 700_000, "แผน"],
        [None, None, 800_000, 500_000, "ผล"],
    ],
    "instalments": [PLAIN, ROW[:3], *INSTALMENTS],
    "instalments below their total": [PLAIN, ROW, *INSTALMENTS],
    "unlabelled payments": [PLAIN, ROW[:3], *([None, *one[1:]] for one in INSTALMENTS)],
    "unlabelled payments below their total": [PLAIN, ROW, *([None, *one[1:]] for one in INSTALMENTS)],
    "statistics below": [PLAIN, ROW, ["คิดเป็นร้อยละ", 100, 89, 56], ["คงเหลือ", None, None, 400_000]],
    "summary below": [PLAIN, ROW, ["รวม", *ROW[1:]], ["งบลงทุน", *ROW[1:]]],
    "stacked quarters": [["ปีงบประมาณ 2569"], PLAIN, ["ไตรมาสที่ 1"], [*ROW[:3], 200_000], ["ไตรมาสที่ 2"], ROW],
    "amount with its share": [PLAIN, [*ROW[:3], "500,000 (55.56%)"]],
}
QUESTIONS = {
    "spending_meaning": ([["โครงการ", "PO", "การใช้จ่าย"], ["ฝาย", 300_000, 800_000]], "committed", "paid", 500_000_00),
    "period_payments": ([["โครงการ", "PO", "เบิกจ่ายเดือนนี้"], ["ฝาย", 300_000, 100_000]], "ignore", "paid", None),
    "commitment_meaning": ([PLAIN, ["ฝาย", 900_000, 300_000, 200_000]], "open_orders", "unpaid", 300_000_00),
    "several_figure_columns": (
        [["โครงการ", "เบิกจ่ายไตรมาส 1", "เบิกจ่ายไตรมาส 2"], ["ฝาย", 100_000, 200_000]],
        "sum",
        "paid",
        300_000_00,
    ),
    "monthly_payments": (
        [["รายการ", "เดือน", "เบิกจ่าย"], ["ฝาย", "ต.ค. 2569", 90_000], ["ฝาย", "ม.ค. 2569", -20_000]],
        "sum",
        "paid",
        70_000_00,
    ),
    "progress_scale": ([["โครงการ", "ความคืบหน้า"], ["ฝาย", 0.45]], "1", "progress", 45),
    "unreadable_amount": ([HEAD, weir("4OO,000")], "400000", "paid", 400_000_00),
    "mismatch": ([*FIRST[:3], FIRST[-1]], "accept", "paid", 400_000_00),
}


def read(rows, choices=None, **more):
    return read_progress(workbook(*rows, **more), province="TH-55", choices=choices)


@pytest.mark.parametrize("name", LAYOUTS)
def test_every_layout_gives_the_same_money(name):
    found = read(LAYOUTS[name])
    assert [(one.allotted, one.unpaid, one.paid) for one in latest_lines(found.lines)] == [
        (900_000_00, 300_000_00, 500_000_00)
    ]
    assert not found.interpretation.questions


def test_headings_give_the_issue_office_and_project():
    (one,) = read(LAYOUTS["subtotals above"]).lines
    assert (one.issue, one.unit, one.title) == ("ประเด็นการพัฒนาที่ 1 เกษตร", "สำนักงานเกษตรจังหวัด", "โครงการน้ำ / ฝาย")


@pytest.mark.parametrize("reason", QUESTIONS)
def test_what_the_file_leaves_open_is_asked(reason):
    rows, answer, field, expected = QUESTIONS[reason]
    (question,) = read(rows).interpretation.questions
    answered = read(rows, {question.choice.key: answer})
    assert (question.reason, list(answered.interpretation.questions)) == (reason, [])
    assert [getattr(one, field) for one in answered.lines] == [expected]


def test_a_project_is_not_the_heading_of_its_neighbour_with_the_same_budget():
    assert len(read([HEAD, weir(budget=500_000, name="โครงการฝาย"), fair()]).lines) == 2


def test_orders_that_seem_to_include_payments_are_asked_about():
    rows = [["โครงการ", "งบประมาณ", "วงเงิน PO", "เบิกจ่าย"], ROW]
    (question,) = read(rows).interpretation.questions
    assert read(rows, {question.choice.key: "committed"}).lines[0].unpaid == 300_000_00


def test_carried_money_keeps_its_year():
    rows = [["ปีงบประมาณ 2569"], PLAIN, ROW, ["เงินกันไว้เบิกเหลื่อมปี พ.ศ. 2568"], ["ถนน", *ROW[1:]]]
    found = read(rows, more={"เงินกัน 67": [PLAIN, ["คลอง", *ROW[1:]]]})
    assert [one.year for one in found.lines] == [2026, 2025, 2024]


def test_a_report_date_counts_unless_a_period_is_stated():
    rows = [["วันที่รายงาน", *PLAIN, "ไตรมาส"], ["20/4/2569", *ROW, 2], ["15/1/2569", *ROW, 1]]
    for width, day in ((5, "2026-04-20"), (6, "2026-03-31")):
        found = read([["ปีงบประมาณ 2569"], *(row[:width] for row in rows)])
        assert [str(one.as_of) for one in latest_lines(found.lines)] == [day]


def test_categories_divide_the_project_above_them():
    found = read([["ที่", *PLAIN], [1, *ROW], [None, "งบลงทุน", 600_000, 0, 0], [None, "งบดำเนินงาน", 300_000, 0, 0]])
    assert [one.title for one in found.lines] == ["ฝาย / งบลงทุน", "ฝาย / งบดำเนินงาน"]


def test_only_the_last_filled_quarter_counts():
    found = read(FIRST, more={"ค": sheet(3, weir()[:4], fair()[:4]), "ข": sheet(2, weir(300_000), fair(600_000))})
    assert [(one.quarter, one.paid) for one in latest_lines(found.lines)] == [(2, 300_000_00), (2, 600_000_00)]
    assert [one.code for one in found.findings if one.at] == ["went_back", "overspent"]


@pytest.mark.parametrize("title", ["ข้อมูล ณ วันที่ ๓๑ มีนาคม พ.ศ. ๒๕๖๙", "ณ 31/03/2569", "ประจำเดือน มี.ค. 69", "Q2/2569"])
def test_a_title_gives_the_date(title):
    (one,) = read([[title], HEAD, weir()]).lines
    assert (one.year, str(one.as_of)) == (2026, "2026-03-31")


@pytest.mark.parametrize(
    "columns",
    [
        {"PO": 3, "เบิกจ่าย": 5, "รวมใช้จ่าย (ก่อหนี้+เบิกจ่าย)": 8},
        {"PO": 3, "เบิกจ่าย": 5, "รวม PO+เบิกจ่าย": 8},
        {"PO": 3, "เบิกจ่าย": 5, "เบิกจ่ายสะสมสูง/ต่ำกว่าเป้าหมาย": 1, "เบิกจ่ายเพิ่มขึ้น": 1, "เบิกเกินส่งคืน": 1},
        {"PO": 3, "เบิกจ่าย ณ 31 มี.ค. 69": 5, "เบิกจ่าย ณ 28 ก.พ. 69": 2},
        {"PO": 3, "เบิกจ่าย ปี 2569": 5, "เบิกจ่ายสะสม ปี 2568": 7},
        {"PO": 3, "เบิกจ่ายงวดที่ 1": 2, "เบิกจ่ายงวดที่ 2": 3, "งบประมาณที่เสนอขอ": 12},
        {"PO ทั้งหมด": 8, "PO คงเหลือ": 3, "เบิกจ่าย": 5},
        {"PO": 40_012, "วงเงินสัญญา": 8, "เบิกจ่าย": 5},
        {"เบิกจ่าย": 5, "PO+เบิกจ่าย": 8},
        {"PO": 3, "ผลการใช้จ่าย (เบิกจ่าย+PO)": 8},
        {"PO": 3, "เบิกจ่ายสะสมยกมา": 4, "เบิกจ่ายเดือนนี้": 1, "รวมเบิกจ่าย": 5},
        {"PO": 3, "เบิกจ่ายสะสมถึงเดือนก่อน": 4, "เบิกจ่ายเดือนนี้": 1},
        {"PO": 3, "เบิกจ่ายสะสมถึงเดือนนี้": 5, "เบิกจ่ายเดือนนี้": 1},
        {"PO": 3, "เบิกจ่ายสะสมตามแผน": 8, "เบิกจ่ายสะสมปีที่แล้ว": 7, "เบิกจ่ายจริง": 5},
        {"PO": 3, "เบิกจ่ายเอง": 4, "เบิกแทน": 1, "เบิกจ่ายสะสม": 5},
        {"PO": 3, "เบิกจ่าย (ไม่รวม PO)": 4, "เบิกแทน": 1},
        {"PO": 3, "เบิกจ่ายงบดำเนินงาน": 1, "เบิกจ่ายงบลงทุน": 4},
        {"งบประมาณ": 7, "จัดสรรเพิ่มเติม": 2, "PO": 3, "เบิกจ่าย": 5},
        {"งบประมาณ": 7, "งบประมาณหลังปรับ": 9, "PO": 3, "เบิกจ่าย": 5},
    ],
)
def test_parts_sums_and_plans_are_not_taken_for_the_amount(columns):
    columns = {"งบประมาณ": 9} | columns
    file = workbook(["โครงการ", *columns], ["ฝาย", *(one * 100_000 for one in columns.values())])
    (line,) = read_progress(file, province="TH-55").lines
    assert (line.allotted, line.unpaid, line.paid) == (900_000_00, 300_000_00, 500_000_00)


def test_a_percentage_is_no_payment_and_a_count_is_no_progress():
    file = workbook(["โครงการ", "งบประมาณ", "เบิกจ่าย", "ผลการดำเนินงาน (คน)"], ["อบรม", 900_000, "40%", 100])
    found = read_progress(file, province="TH-55")
    assert (found.lines[0].paid, found.lines[0].progress) == (None, None)
    assert "unreadable" in {one.code for one in found.findings}


@pytest.mark.parametrize("label", [None, "ฝาย", '"', "เบิกเพิ่ม", "เงินล่วงหน้า", "งวดที่ 2"])
def test_an_extra_payment_row_is_asked_about(label):
    rows = [PLAIN, ROW, [label, None, None, 100_000], ["ถนน", *ROW[1:]]]
    (question,) = read(rows).interpretation.questions
    assert question.reason == "payment_rows"
    for answer, paid in (("sum", 600_000_00), ("last", 100_000_00), ("skip", 500_000_00)):
        assert [one.paid for one in read(rows, {question.choice.key: answer}).lines] == [paid, 500_000_00]


def test_an_unlabelled_total_is_not_an_extra_payment():
    found = read([PLAIN, ROW, ["ถนน", *ROW[1:]], ["คลอง", 900_000], [None, None, None, 1_000_000]])
    assert [one.paid for one in found.lines] == [500_000_00, 500_000_00, None]


@pytest.mark.parametrize(
    ("head", "merged"),
    [
        ([["โครงการ", "งบประมาณ", None, "เบิกจ่าย"], [None, "บาท", "สต.", "บาท", "สต."]], []),
        ([["โครงการ", "งบประมาณ", None, "เบิกจ่าย"]], ["B1:C1", "D1:E1"]),
        ([["โครงการ", "งบประมาณ", "สตางค์", "เบิกจ่าย (บาท)", "เบิกจ่าย (สต.)"]], []),
    ],
)
def test_satang_columns_are_added_to_the_baht(head, merged):
    rows = [["ฝาย", 900_000, "-", 500_000, 75], ["ถนน", 800_000, 5, 100_000, 50], ["รวม", 1_700_000, "05", 600_001, 25]]
    found = read([*head, *rows], merged=merged)
    assert [(one.allotted, one.paid) for one in found.lines] == [(900_000_00, 500_000_75), (800_000_05, 100_000_50)]
    assert {one.code for one in found.findings} <= {"assumed"}


def test_impossible_satang_are_asked_about():
    (question,) = read([[*PLAIN, "สต."], [*ROW, 750]]).interpretation.questions
    assert question.reason == "unreadable_amount"


def test_exponent_notation_keeps_the_period_unless_the_year_is_rounded():
    head, row = [*PLAIN, "ไตรมาส", "ปีงบประมาณ"], ["ฝาย", "9.00E+05", "8E+05", "5.00E+05", "2.00E+00"]
    (one,) = read([head, [*row, "2.569E+03"]]).lines
    assert (one.year, one.quarter, one.paid) == (2026, 2, 500_000_00)
    assert ("unreadable", "2.57E+03") in [(one.code, one.text) for one in read([head, [*row, "2.57E+03"]]).findings]


def test_a_lone_cell_below_a_project_is_reported_as_a_possible_continuation():
    file = workbook(PLAIN, ROW, ["บ้านห้วยโก๋น"], ["รวม", *ROW[1:]])

    assert "lone_cell" in [finding.kind for finding in read_progress(file, province="TH-55").findings]
    assert read_progress(file, province="TH-55", choices={"row:3": "continued"}).lines[0].name == "ฝาย บ้านห้วยโก๋น"


def test_a_balance_and_a_share_are_not_imported_when_the_payments_have_an_unknown_heading():
    head = ["โครงการ", "งบประมาณ", "ก้อนที่ออกไป", "เบิกจ่าย (ร้อยละ)", "คงเหลือ"]
    file = workbook(head, ["ฝาย", 900_000, 450_000, 50, 450_000], ["ถนน", 800_000, 200_000, 25, 600_000])

    found = read_progress(file, province="TH-55", choices={"column:A": "name", "column:C": "paid"})

    assert [line.paid for line in found.lines] == [450_000_00, 200_000_00]
    assert [column.choice.subject for column in found.interpretation.account if column.fate == "imported"] == ["B", "C"]
