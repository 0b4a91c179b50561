"""Dates that Excel converted wrongly, in staff, opinion and holiday lists."""

from datetime import date

import pytest

from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.imports.readers.kinds.holidays.reader import read_holidays
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from tests.support.imports.list_files import workbook

each_kind = pytest.mark.parametrize("kind", ["staff", "opinions", "holidays"])


def read(kind, *cells, merged=(), **choices):
    """Return the days of a list with these date cells, followed by the reasons of its questions."""

    def file(headings, *others):
        return workbook(headings, *((cell, *others) for cell in cells), merged=merged)

    if kind == "staff":
        content = file(("ตั้งแต่วันที่", "ชื่อ-สกุล", "ตำแหน่ง"), "นายมานะ ใจดี", "นิติกร")
        found = read_staff(content, province="TH-52", choices=choices)
        days = [line.start for line in found.lines]
    elif kind == "opinions":
        found = read_opinions(file(("วันที่", "ข้อเสนอแนะ"), "ขอให้ซ่อมถนน"), choices=choices)
        days = [line.received for line in found.lines]
    else:
        found = read_holidays(file(("วันที่", "ชื่อวันหยุด"), "งานประจำปี"), area_of=find_area, choices=choices)
        days = [line.holiday.date for line in found.lines]
    return [*map(str, days), *(one.reason for one in found.interpretation.questions)]


@each_kind
@pytest.mark.parametrize("cell", [date(1970, 4, 13), "13/4/1970", 25671])
def test_1970_is_a_short_buddhist_year(kind, cell):
    assert read(kind, cell, None, merged=["A2:A3"]) == ["2027-04-13"] * 2


def test_a_year_that_can_be_real_is_kept_or_asked_about():
    assert read("staff", date(1995, 10, 1)) == ["1995-10-01"]
    cells = date(1975, 10, 1), date(1995, 10, 1)
    assert read("staff", *cells)[-1] == "short_years"
    assert read("staff", *cells, short_years="keep") == ["1975-10-01", "1995-10-01"]


@each_kind
@pytest.mark.parametrize("year", [2027, 2570, 1970])
def test_swapped_date_cells_among_texts_are_a_question(kind, year):
    cells = "30/9/2570", date(year, 1, 10)
    assert read(kind, *cells) == ["2027-09-30", "2027-10-01", "swapped_dates"]
    assert read(kind, *cells, swapped_dates="keep") == ["2027-09-30", "2027-01-10"]


@each_kind
def test_date_cells_that_fit_the_list_are_kept(kind):
    assert read(kind, "30/9/2570", date(2027, 10, 1)) == ["2027-09-30", "2027-10-01"]


def test_opinions_on_the_same_day_of_several_months_are_a_question():
    cells = (date(2026, month, 11) for month in (2, 3, 5))
    assert read("opinions", *cells) == ["2026-11-02", "2026-11-03", "2026-11-05", "swapped_dates"]
