"""The date of a file's figures comes from its cells, and is never guessed."""

from __future__ import annotations

import pytest

from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.values.figure_dates import agreed_day, dates_of_figures
from tests.support.imports.list_files import workbook

TABLE = (("ชื่อโครงการ", "เบิกจ่าย (บาท)"), ("ฝายชะลอน้ำ", 500_000), ("ตลาดชุมชน", 150_000))


def dates(reading):
    return [(str(date.day), date.source.address) for date in reading.interpretation.dates]


@pytest.mark.parametrize(
    "text",
    [
        "ผลการเบิกจ่าย ตั้งแต่เดือนตุลาคม 2568 ถึงเดือนมีนาคม 2569",
        "ผล 1 ต.ค.-31 มี.ค. 69",
        "ผลการเบิกจ่าย (ต.ค.68-มี.ค.69)",
        "ประจำเดือนตุลาคม - มีนาคม 2569",
        "ระหว่างวันที่ 1/10/2568 - 31/3/2569",
        "ระหว่างวันที่ 1-31 มีนาคม 2569",
        "ตั้งแต่ 1 ต.ค. 68 สิ้นสุดวันที่ 31 มี.ค. 69",
        "from October 2025 to March 2026",
        "As of March 31, 2026",
        "ข้อมูล ณ วันที่ ๓๑ เดือนมีนาคม พ.ศ. ๒๕๖๙ เวลา 16.30 น. พิมพ์ ณ วันที่ 5 เม.ย. 2569",
        "ณ สิ้นเดือนมีนาคม 2569",
        "เสนอที่ประชุมวันที่ 5 เม.ย. 2569 ข้อมูล ณ 31 มี.ค. 2569",
    ],
)
def test_a_text_gives_its_date_or_the_end_of_its_range(text):
    assert [str(date.last) for date in dates_of_figures(text)] == ["2026-03-31"]


@pytest.mark.parametrize(
    "text",
    [
        "ตั้งแต่ 1 ต.ค. 2568",
        "เดือนตุลาคม 2568 ถึงปัจจุบัน",
        "พิมพ์เมื่อวันที่ 5 เม.ย. 2569",
        "ตามหนังสือ ลงวันที่ 5 มกราคม 2569",
        "ผลการเบิกจ่าย ตามมติ ครม. 5 พฤศจิกายน 2568",
        "เสนอที่ประชุมวันที่ 5 เมษายน 2569",
        "เป้าหมายเบิกจ่ายภายในเดือนกันยายน 2569",
        "นับแต่เดือนตุลาคม 2568",
        "เดือนตุลาคม 2568 เป็นต้นมา",
        "ปีงบประมาณ 2569",
    ],
)
def test_the_start_of_a_range_and_the_date_of_a_paper_date_no_figures(text):
    assert dates_of_figures(text) == []


@pytest.mark.parametrize(
    ("titles", "expected"),
    [
        ([], []),
        (["ปีงบประมาณ 2569 (1 ต.ค. 68 – 30 ก.ย. 69)", "ข้อมูล ณ 15 มี.ค. 69"], [("2026-03-15", "A2")]),
        (["ประจำเดือนมีนาคม 2569", "ไตรมาสที่ 2"], [("2026-03-31", "A1")]),
        (["ณ วันที่ 15 มีนาคม 2569", "ณ วันที่ 31 มีนาคม 2569"], [("2026-03-31", "A2"), ("2026-03-15", "A1")]),
    ],
)
def test_the_narrowest_date_of_a_sheet_counts_unless_another_contradicts_it(titles, expected):
    reading = read_progress(workbook(*zip(titles), *TABLE), province="TH-52", fiscal_year=2026)

    assert dates(reading) == expected
    assert {line.as_of for line in reading.lines} == {agreed_day(reading.interpretation.dates)}


def test_rows_with_their_own_months_give_the_cell_of_the_newest():
    rows = [("ชื่อโครงการ", "เดือน", "เบิกจ่ายสะสม (บาท)"), ("ฝาย", "มี.ค. 2569", 9_000), ("ตลาด", "ก.พ. 2569", 5_000)]

    assert dates(read_progress(workbook(*rows), province="TH-52", fiscal_year=2026)) == [("2026-03-31", "B2")]


def test_a_budget_file_is_dated_only_by_an_exact_day():
    table = (("รายการ", "งบประมาณ (บาท)"), *TABLE[1:])
    year = ("ปีงบประมาณ 2569 (1 ต.ค. 2568 - 30 ก.ย. 2569)",)

    assert dates(read_budget(workbook(year, *table), province="TH-52")) == []
    assert dates(read_budget(workbook(year, ("ณ วันที่ 7 พ.ย. 68",), *table), province="TH-52")) == [("2025-11-07", "A2")]
