"""The holiday reader parses provincial announcements, including PDF sentences and non-consecutive dates."""

import io

import pytest
from openpyxl import Workbook

from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.imports.readers.kinds.holidays.reader import decode, read_lines


def read(text):
    return [
        (str(line.holiday.date), line.holiday.name, line.trouble) if line.holiday else line.trouble
        for line in read_lines(text, area_of=find_area)
    ]


@pytest.mark.parametrize("days", ["15, 16, 19 เม.ย. 70", "๑๕, ๑๖ และ ๑๙ เมษายน ๒๕๗๐"])
def test_of_days_with_a_gap_only_those_named_are_off(days):
    assert [day for day, *_ in read(f'วันที่,ชื่อ\n"{days}",ปี๋ใหม่')] == ["2027-04-15", "2027-04-16", "2027-04-19"]


@pytest.mark.parametrize(
    ("line", "name", "days"),
    [
        ("๒. วันสืบชะตาแม่น้ำ วันศุกร์ที่ ๑๔ พฤษภาคม ๒๕๗๐", "วันสืบชะตาแม่น้ำ", [14]),
        ("14 พ.ค. 70 : วันสืบชะตาแม่น้ำ", "วันสืบชะตาแม่น้ำ", [14]),
        ("งานประจำปี ตรงกับวันที่ 13 - 14 พฤษภาคม พ.ศ. 2570", "งานประจำปี", [13, 14]),
        ("(3) งานประจำปี 12, 14 พฤษภาคม 2570", "งานประจำปี", [12, 14]),
        ("วันรำลึกรัชกาลที่ ๕ วันที่ ๑๔ พฤษภาคม ๒๕๗๐", "วันรำลึกรัชกาลที่ ๕", [14]),
        ("งาน 100 ปี เมืองน่าน 14/5/2570", "งาน 100 ปี เมืองน่าน", [14]),
        ("๓. วันไหว้พระธาตุ วันศุกร์ที่ ๑๔ พฤษภาคม\n๒๕๗๐", "วันไหว้พระธาตุ", [14]),
        ("๓. วันไหว้พระธาตุ\nวันศุกร์ที่ ๑๔ พฤษภาคม ๒๕๗๐", "วันไหว้พระธาตุ", [14]),
    ],
)
def test_a_sentence_of_an_announcement_says_days_and_name(line, name, days):
    assert read(line) == [(f"2027-05-{day}", name, None) for day in days]


def test_the_day_of_the_paper_itself_is_no_day_off():
    text = "งานประจำปี 14 พฤษภาคม 2570\nประกาศ ณ วันที่ ๒๑ ธันวาคม พ.ศ. ๒๕๖๙\n- ๒ -\nตามมติเมื่อวันที่ 1 ธ.ค. 2569"

    assert read(text) == [("2027-05-14", "งานประจำปี", None), "no_name", "no_date", "no_name"]


@pytest.mark.parametrize("head", ["ที่,วันที่,ชื่อ\n1,14 พ.ค. 2570,งาน\n2,{},งาน", "งาน 14 พ.ค. 2570\nงาน {}"])
@pytest.mark.parametrize("day", ["31 มิถุนายน 2570", "๒๙ ก.พ. ๗๐", "31/4/2570", "30-31 มิ.ย. 2570"])
def test_a_day_that_no_month_has_is_told_so_and_a_footnote_is_no_line(head, day):
    text = f"{head.format(day)}\nหมายเหตุ ข้อมูล ณ วันที่ 15 ธันวาคม 2569"

    assert read(text) == [("2027-05-14", "งาน", None), "no_such_day"]


def test_no_sheet_that_names_a_day_is_left_out():
    book, file = Workbook(), io.BytesIO()
    book.active.append(["14 พ.ค. 2570", "งานประจำปี"])
    book.create_sheet("จาก PDF").append(["๑. วันป\uf702ใหม\uf70a วันศุกร\uf70eที่ ๑ มกราคม ๒๕๗๐"])
    book.create_sheet("ไม่มีปี").append(["19 พฤษภาคม", "วันไหว้พระธาตุ"])
    book.save(file)

    assert read(decode(file.getvalue())) == [
        ("2027-05-14", "งานประจำปี", None),
        ("2027-01-01", "วันปีใหม่", None),
        "no_date",
    ]


@pytest.mark.parametrize(
    ("row", "doubt"),
    [
        ("วันอังคารที่ 9 กุมภาพันธ์ 2570,วันบวงสรวง,", None),
        ("วันจันทร์ที่ 9 กุมภาพันธ์ 2570,วันบวงสรวง,", "other_weekday"),
        ("9 ก.พ. 2570,วันบวงสรวง,ยกเลิก", "cancelled"),
        ("9 ก.พ. 2570,วันบวงสรวง,เฉพาะอำเภอลอง", "limited"),
        ("9 ก.พ. 2570,นายบุญมี ต๊ะแก้ว,", "a_person"),
    ],
)
def test_a_row_that_may_be_no_day_off_says_why(row, doubt):
    ((day, _name, trouble),) = read(f"วันที่,ชื่อวันหยุด,หมายเหตุ\n{row}")

    assert (day, trouble) == ("2027-02-09", doubt)


@pytest.mark.parametrize(("ends", "doubt"), [("120000", "some_hours"), ("163000", None)])
def test_a_meeting_is_no_day_off(ends, doubt):
    entry = f"BEGIN:VEVENT\nSUMMARY:ประชุม\nDTSTART:20270128T083000\nDTEND:20270128T{ends}\nEND:VEVENT"
    clock = {"120000": "12:00:00 PM", "163000": "4:30:00 PM"}[ends]
    table = f"Subject,Start Date,Start Time,End Date,End Time\nประชุม,1/28/2027,8:30:00 AM,1/28/2027,{clock}"

    assert read(f"BEGIN:VCALENDAR\n{entry}\nEND:VCALENDAR\n") == read(table) == [("2027-01-28", "ประชุม", doubt)]


def test_a_title_names_the_province_and_a_row_does_not():
    def areas(text):
        return [line.holiday.area for line in read_lines(text, area_of=find_area)]

    assert areas("ประกาศจังหวัดน่าน เรื่อง วันหยุด ๒๕๗๐,,\nวันที่,ชื่อ\n2027-02-09,งาน") == ["TH-55"]
    assert areas("วันที่,ชื่อ,พื้นที่\n2027-02-08,ตรุษจีน,จังหวัดยะลา\n2027-02-09,งาน,") == ["TH-95", "TH"]
