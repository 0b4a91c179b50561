"""Progress sheets in the layouts that offices and GFMIS use."""

import pytest

from tests.support.list_files import workbook
from tests.support.progress_files import FIRST, HEAD, fair, sheet, weir
from workflows.lists.progress.reader import read_progress
from workflows.lists.progress.records import latest

PLAIN = ["โครงการ", "งบประมาณ", "ก่อหนี้ผูกพัน", "เบิกจ่าย"]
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
        PLAIN, ["โครงการน้ำ", 900_000, 800_000, 500_000], ["กิจกรรมฝาย", 600_000], ["กิจกรรมคลอง", 300_000],
    ],
}  # fmt: skip
QUESTIONS = {
    "spending_meaning": ([["โครงการ", "PO", "การใช้จ่าย"], ["ฝาย", 300_000, 800_000]], "committed", "paid", 500_000_00),
    "period_payments": ([["โครงการ", "PO", "เบิกจ่ายเดือนนี้"], ["ฝาย", 300_000, 100_000]], "ignore", "paid", None),
    "commitment_meaning": ([PLAIN, ["ฝาย", 900_000, 300_000, 200_000]], "open_orders", "unpaid", 300_000_00),
    "several_figure_columns": (
        [["โครงการ", "เบิกจ่ายไตรมาส 1", "เบิกจ่ายไตรมาส 2"], ["ฝาย", 100_000, 200_000]], "sum", "paid", 300_000_00,
    ),
    "monthly_payments": (
        [["รายการ", "เดือน", "เบิกจ่าย"], ["ฝาย", "ต.ค. 2569", 90_000], ["ฝาย", "ม.ค. 2569", -20_000]],
        "sum", "paid", 70_000_00,
    ),
    "progress_scale": ([["โครงการ", "ความคืบหน้า"], ["ฝาย", 0.45]], "1", "progress", 45),
    "unreadable_amount": ([HEAD, weir("4OO,000")], "400000", "paid", 400_000_00),
    "mismatch": ([*FIRST[:3], FIRST[-1]], "accept", "paid", 400_000_00),
}  # fmt: skip


def read(rows, choices=None, **more):
    return read_progress(workbook(*rows, **more), province="TH-55", choices=choices)


@pytest.mark.parametrize("name", LAYOUTS)
def test_every_layout_gives_the_same_money(name):
    found = read(LAYOUTS[name])
    assert [(one.allotted, one.unpaid, one.paid) for one in latest(found.lines)] == [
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


def test_only_the_last_filled_quarter_counts():
    found = read(FIRST, more={"ค": sheet(3, weir()[:4], fair()[:4]), "ข": sheet(2, weir(300_000), fair(600_000))})
    assert [(one.quarter, one.paid) for one in latest(found.lines)] == [(2, 300_000_00), (2, 600_000_00)]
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
