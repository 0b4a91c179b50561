"""The order of day and month is decided once per column, and timestamps give the Thai calendar day."""

import pytest

from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.imports.readers.kinds.holidays.reader import read_holidays
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from tests.support.imports.list_files import csv_text


def opinions(heading, dates, choices=None):
    rows = [(heading, "ข้อเสนอแนะ"), *((date, "ขอให้ซ่อมถนน") for date in dates)]
    return read_opinions(csv_text(*rows).encode(), choices=choices)


@pytest.mark.parametrize(
    ("heading", "dates", "first", "asks"),
    [
        ("วันที่", ["2/11/2569", "2/12/2569"], "11-02", False),
        ("วันที่", ["2/11/2026", "2/12/2026"], "11-02", False),
        ("วันที่", ["2/11/2569", "13/11/2569", "11/14/2569"], "11-02", False),
        ("ประทับเวลา", ["2/11/2026, 9:15:02"], "11-02", False),
        ("Date", ["2/11/69"], "11-02", False),
        ("Date", ["11/2/2026", "11/13/2026"], "11-02", False),
        ("Date", ["Mon 11/2/2026"], "11-02", False),
        ("Timestamp", ["11/2/2026 9:15 AM"], "11-02", False),
        ("Timestamp", ["11/2/2026 9:15", "11/3/2026 9:15", "11/5/2026 9:15"], "11-02", False),
        ("Timestamp", ["2/11/2026 9:15", "3/11/2026 9:15"], "11-02", False),
        ("Timestamp", ["11/2/2026 9:15", "11/2/2026 9:20"], "11-02", True),
        ("Date", ["11/2/2026"], "02-11", True),
        ("วันที่", ["2/11/2026", "13/11/2026", "11/14/2026"], "11-02", True),
    ],
)
def test_the_evidence_of_a_column_decides_or_the_reader_asks(heading, dates, first, asks):
    read = opinions(heading, dates)
    assert str(read.lines[0].received) == f"2026-{first}"
    assert [one.choice.key for one in read.interpretation.questions] == ["date_order:A"] * asks


def test_one_answer_settles_both_dates_of_a_staff_list():
    content = csv_text(("Name", "From", "To"), ("Mr. Ann Lee", "10/1/2023", "9/1/2027")).encode()
    (question,) = read_staff(content, province="TH-52").interpretation.questions
    read = read_staff(content, province="TH-52", choices={question.choice.key: "mdy"})
    assert (read.lines[0].told, read.findings) == ({"from": "2023-10-01", "to": "2027-09-01"}, [])


def test_a_period_in_one_cell_can_put_the_month_first():
    content = csv_text(("Name", "Period"), ("Mr. Ann Lee", "10/1/2023 - 9/30/2027")).encode()
    assert read_staff(content, province="TH-52").lines[0].told == {"from": "2023-10-01", "to": "2027-09-30"}


@pytest.mark.parametrize(
    "text", ["วัน,วันที่,ชื่อ\nอังคาร,4/6/2027,วันจักรี", "Date,Name\n4/6/2027,Chakri\n5/4/2027,Coronation\n6/3/2027,Queen"]
)
def test_weekdays_or_their_sequence_decide_for_holidays(text):
    read = read_holidays(text.encode(), area_of=find_area)
    assert (str(read.lines[0].holiday.date), read.interpretation.questions) == ("2027-04-06", [])


@pytest.mark.parametrize(
    ("text", "day"),
    [
        ("2026/11/02 9:15:02 PM GMT-7", 3),
        ("2026/11/02 12:15:02 AM GMT-7", 2),
        ("2026/11/02 1:15:02 หลังเที่ยง GMT-8", 3),
        ("2026/11/02 11:15:02 PM GMT+7", 2),
        ("2026-11-02T17:00:00.000Z", 3),
        ("2026-11-02T16:59:59Z", 2),
        ("2026-11-02 01:00:00+09:00", 1),
        ("Mon Nov 02 2026 21:15:02 GMT-0800 (Pacific Standard Time)", 3),
        ("2/11/2569 08:30-12:00", 2),
    ],
)
def test_a_timestamp_gives_the_day_in_thailand(text, day):
    assert str(read_date_cell(text)) == f"2026-11-0{day}"
