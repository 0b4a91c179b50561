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
