"""The holiday reader handles other programs' exports, encodings and date formats without losing data."""

from __future__ import annotations

import datetime as dt
import io
from dataclasses import replace
from zipfile import ZipFile

import pytest
from openpyxl import Workbook

from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.core.calendar import HolidayKind, NonWorkingDay
from saanphaen.workflows.core.calendar.queries import StoredHoliday
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.deadlines.holidays.exports import as_csv, as_icalendar
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.holidays.reader import (
    HolidayLine,
    HolidayProblem,
    decode,
    read_lines,
    text_of_workbook,
)
from saanphaen.workflows.imports.readers.values.holiday_dates import read_days, writes_month_first

SONGKRAN = dt.date(2027, 4, 13)
GOOGLE = """BEGIN:VCALENDAR\r
PRODID:-//Google Inc//Google Calendar 70.9054//EN\r
VERSION:2.0\r
X-WR-CALNAME:วันหยุดในไทย\r
BEGIN:VEVENT\r
DTSTART;VALUE=DATE:20270413\r
DTEND;VALUE=DATE:20270416\r
DTSTAMP:20261201T000000Z\r
UID:20270413_a@google.com\r
SUMMARY:วันสงกรานต์\r
DESCRIPTION:วันหยุดนักขัตฤกษ์\r
END:VEVENT\r
BEGIN:VEVENT\r
DTSTART;VALUE=DATE:20270501\r
DTEND;VALUE=DATE:20270502\r
UID:20270501_b@google.com\r
SUMMARY:วันแรงงานแห่งชาติ\r
END:VEVENT\r
END:VCALENDAR\r
"""
OUTLOOK = (
    '"Subject","Start Date","Start Time","End Date","End Time","All day event","Description"\r\n'
    '"วันสงกรานต์","4/13/2027","12:00:00 AM","4/13/2027","12:00:00 AM","True",""\r\n'
)
OFFICE = "ลำดับ;วัน เดือน ปี;ชื่อวันหยุด;มติ ครม.;จังหวัด\n1;๑๓ เม.ย. ๗๐;วันสงกรานต์;มติ ๑;\n2;26/3/2570;ประเพณีไหว้พระธาตุ;;ภาคเหนือ\n"


def read(text: str) -> list[HolidayLine]:
    return read_lines(text, area_of=find_area)


@pytest.mark.parametrize(
    ("text", "day"),
    [
        ("2027-04-13", SONGKRAN),
        ("2570-04-13", SONGKRAN),
        ("20270413", SONGKRAN),
        ("2027-04-13T00:00:00", SONGKRAN),
        ("13/4/2570", SONGKRAN),
        ("13.04.2027", SONGKRAN),
        ("13-4-70", SONGKRAN),
        ("๑๓ เม.ย. ๗๐", SONGKRAN),
        ("13 เมษายน พ.ศ. 2570", SONGKRAN),
        ("วันอังคารที่ 13 เมษายน 2570", SONGKRAN),
        ("13-Apr-27", SONGKRAN),
        ("13 April 2027", SONGKRAN),
        ("29 กุมภาพันธ์ 2571", dt.date(2028, 2, 29)),
        ("๑๓/4/๒๕๗0", SONGKRAN),
        ("2570/4/13", SONGKRAN),
        ("13 เมษา 2570", SONGKRAN),
        ("13 เมษายน พุทธศักราช 2570", SONGKRAN),
        ("13 เมษายน ค.ศ. 2027", SONGKRAN),
        ("Tuesday, April 13, 2027", SONGKRAN),
        ("13-16 เมษายน 2570", None),
        ("2027-04-13 - 2027-04-15", None),
        ("29/2/2570", None),
        ("32/1/2570", None),
        ("soon", None),
        ("", None),
        ("1 " * 5000, None),
    ],
)
def test_dates_are_read_as_offices_write_them(text: str, day: dt.date | None) -> None:
    assert read_date(text) == day


@pytest.mark.parametrize(
    ("text", "first", "last"),
    [
        ("13-15 เมษายน 2570", (2027, 4, 13), (2027, 4, 15)),
        ("วันที่ 13 ถึงวันที่ 15 เม.ย. 70", (2027, 4, 13), (2027, 4, 15)),
        ("30 เม.ย. – 2 พ.ค. 2570", (2027, 4, 30), (2027, 5, 2)),
        ("31 ธ.ค. - 1 ม.ค. 2571", (2027, 12, 31), (2028, 1, 1)),
        ("2027-04-13 - 2027-04-15", (2027, 4, 13), (2027, 4, 15)),
        ("13-Apr-27", (2027, 4, 13), (2027, 4, 13)),
        ("13, 14, 15 เมษายน 2570", (2027, 4, 13), (2027, 4, 15)),
        ("วันที่ 13 และ 14 เม.ย. 70", (2027, 4, 13), (2027, 4, 14)),
    ],
)
def test_several_days_in_one_cell_are_all_of_them(
    text: str, first: tuple[int, int, int], last: tuple[int, int, int]
) -> None:
    assert read_days(text) == [(dt.date(*first), dt.date(*last))]


@pytest.mark.parametrize("text", ["5, 4 เมษายน 2570", "0, 4 เมษายน 2570", "30, 31 กุมภาพันธ์ 2570", "13, 14"])
def test_a_list_of_days_that_no_month_has_in_this_order_is_none(text: str) -> None:
    assert read_days(text) == []


def test_months_come_first_only_where_nothing_else_can_be_meant() -> None:
    assert writes_month_first(["4/13/2027", "5/4/2027"])
    assert not writes_month_first(["13/4/2570", "5/4/2570"])
    assert not writes_month_first(["5/4/2570"])


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "cp874", "utf-16"])
def test_every_encoding_of_offices_is_understood(encoding: str) -> None:
    first, second = read(decode(OFFICE.encode(encoding)))

    assert first.holiday is not None
    assert (first.holiday.date, first.holiday.name, first.holiday.source) == (SONGKRAN, "วันสงกรานต์", "มติ ๑")
    assert second.holiday is not None
    assert (second.holiday.area, second.holiday.kind) == ("NORTH", HolidayKind.REGIONAL)


def test_a_calendar_of_google_gives_each_day_and_marks_what_the_civil_service_works() -> None:
    lines = read(GOOGLE)

    assert [line.holiday.date.day for line in lines if line.holiday] == [13, 14, 15, 1]
    assert [line.trouble for line in lines] == [None, None, None, HolidayProblem.WORKED]


@pytest.mark.parametrize("midnight", ["12:00:00 AM", "0:00:00", "00:00"])
def test_a_day_off_of_outlook_ends_where_the_next_day_begins(midnight: str) -> None:
    text = OUTLOOK.replace('"4/13/2027","12:00:00 AM","True"', f'"4/14/2027","{midnight}","True"')

    assert [line.holiday.date for line in read(text) if line.holiday] == [SONGKRAN]


def test_an_export_of_outlook_has_the_month_first() -> None:
    (line,) = read(OUTLOOK)

    assert line.holiday is not None
    assert (line.holiday.date, line.holiday.name) == (SONGKRAN, "วันสงกรานต์")


def test_a_line_that_cannot_be_used_says_why_and_stays_whole() -> None:
    lines = read(
        "date,name,area,kind\nsoon,x,,\n2027-04-13,,,\n2027-04-13,x,ดวงจันทร์,\n2027-04-13,x,,odd\n2027-04-13,a,,\n2027-04-13,a,,\n"
    )

    assert [line.trouble for line in lines] == [
        HolidayProblem.NO_DATE,
        HolidayProblem.NO_NAME,
        HolidayProblem.NO_AREA,
        HolidayProblem.NO_KIND,
        None,
        HolidayProblem.REPEATED,
    ]
    assert (lines[0].number, lines[0].text) == (2, "soon,x,,")


@pytest.mark.parametrize(
    "text",
    [
        "ลำดับที่,วันหยุดราชการ,วัน/เดือน/ปี\n1,วันสงกรานต์,วันอังคารที่ 13 เมษายน 2570\n",
        "วันหยุดราชการประจำปี 2570\n,,\nวันที่,ชื่อวันหยุด\n13 เม.ย. 70,วันสงกรานต์\n",
        "Date,DateThai,HolidayDescription,HolidayDescriptionThai\n2027-04-13,13/04/2570,Songkran,วันสงกรานต์\n",
        "1;วันสงกรานต์;13/4/2570\n",
    ],
)
def test_tables_of_offices_are_read_with_their_titles_and_numbers(text: str) -> None:
    (line,) = read(text)

    assert line.holiday is not None
    assert (line.holiday.date, line.holiday.name) == (SONGKRAN, "วันสงกรานต์")


def test_a_list_without_heads_is_read_by_what_stands_in_it() -> None:
    (line,) = read("วันสงกรานต์\t13 เมษายน 2570\n")

    assert line.holiday is not None
    assert (line.holiday.date, line.holiday.name) == (SONGKRAN, "วันสงกรานต์")


@pytest.mark.parametrize("text", ["", "\n\n", "BEGIN:VCALENDAR\nnonsense", "date,name\n" + "2027-04-13,x\n" * 5_001])
def test_what_is_no_list_of_days_off_is_refused(text: str) -> None:
    with pytest.raises(FileUnreadable):
        read(text)


@pytest.mark.parametrize("content", [b"\x00\x01\x02", b"\xff\xfe\x00", b"PK\x03\x04\x00\x00\xdb"])
def test_what_is_no_text_is_refused(content: bytes) -> None:
    with pytest.raises(FileUnreadable):
        read(decode(content))


def test_what_is_written_is_read_back_as_it_was() -> None:
    held = StoredHoliday(
        id=1,
        date=SONGKRAN,
        until=None,
        name="วันสงกรานต์, ปีใหม่ไทย",
        kind=HolidayKind.REGIONAL,
        area="NORTH",
        source="มติ; ครม.",
        announced_on=dt.date(2026, 12, 1),
        added_in=1,
        withdrawn_in=None,
    )

    formula = replace(held, id=2, date=held.date + dt.timedelta(days=1), name="=1+1")
    of_csv, as_text = read(decode(as_csv([held, formula])))
    (of_ics,) = read(decode(as_icalendar([held], name="x", now=dt.datetime(2026, 12, 1, tzinfo=dt.UTC))))

    assert of_csv.holiday is not None
    assert of_ics.holiday is not None
    assert of_csv.holiday == of_ics.holiday
    assert of_csv.holiday.as_non_working_day() == NonWorkingDay(held.date, held.name, held.source)
    assert (of_csv.holiday.area, of_csv.holiday.kind, of_csv.holiday.announced_on) == (
        "NORTH",
        HolidayKind.REGIONAL,
        held.announced_on,
    )
    assert as_text.holiday is not None
    assert as_text.holiday.name == "=1+1"


def test_a_workbook_that_declares_entities_is_refused() -> None:
    written, hostile = io.BytesIO(), io.BytesIO()
    Workbook().save(written)
    with ZipFile(written) as good, ZipFile(hostile, "w") as bad:
        for name in good.namelist():
            declared = b'<!DOCTYPE worksheet [<!ENTITY a "aaaaaaaaaa">]><worksheet'
            bad.writestr(name, good.read(name).replace(b"<worksheet", declared, 1))

    assert text_of_workbook(written.getvalue()) == ""
    with pytest.raises(FileUnreadable):
        text_of_workbook(hostile.getvalue())
