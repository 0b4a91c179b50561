"""Rows that a staff import returns for correction keep their meaning when they are read again."""

from dataclasses import replace

import pytest

from saanphaen.workflows.imports.readers.findings import Code, RowLocation
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.organization.staff_import.rejected_rows import as_workbook
from tests.support.imports.list_files import workbook

FARM = "สำนักงานเกษตรจังหวัด"
LISTS = {
    "headings of two rows, a merged office": lambda: workbook(
        ("ที่", "ชื่อ - สกุล", None, None, "ตำแหน่ง", "หน่วยงาน"),
        (None, "คำนำหน้า", "ชื่อ", "นามสกุล"),
        (1, "นาง", "สมพร", "ใจดี", "เกษตรจังหวัด", FARM),
        (2, "นาย", "มานพ", "คำมูล", "นักวิชาการ", None),
        merged=("A1:A2", "B1:D1", "E1:E2", "F1:F2", "F3:F4"),
    ),
    "as above": lambda: workbook(
        ("ชื่อ-สกุล", "ตำแหน่ง", "หน่วยงาน"), ("นางสมพร ใจดี", "นักวิชาการ", FARM), ("นายมานพ คำมูล", '"', '"')
    ),
    "an office above its people": lambda: workbook(
        ("ชื่อ-สกุล", "ตำแหน่ง"), (FARM,), ("นางสมพร ใจดี", "เกษตรจังหวัด"), ("นายมานพ คำมูล", "นักวิชาการ")
    ),
    "a second position": lambda: workbook(
        ("ที่", "ชื่อ-สกุล", "ตำแหน่ง", "หน่วยงาน", "อีเมล"),
        (1, "นายมานพ คำมูล", "ผู้ประสานงาน", FARM, "m@x.example"),
        (None, None, "นักวิชาการ", FARM, None),
    ),
    "no headings": lambda: workbook(("นางสมพร ใจดี", "เกษตรจังหวัด", FARM), ("นายมานพ คำมูล", "นักวิชาการ", FARM)),
}


def said(line):
    return replace(line, at=RowLocation(None, 0), cells={})


@pytest.mark.parametrize("kind", LISTS)
def test_a_line_that_is_given_back_is_read_as_it_was(kind):
    lines = read_staff(LISTS[kind](), province="TH-52").lines

    (again,) = read_staff(as_workbook(lines, {1: "เหตุ"}, language="th"), province="TH-52").lines

    assert (again.title, again.name, again.position, again.unit) == ("นาย", "มานพ คำมูล", "นักวิชาการ", FARM)
    assert said(again) == said(lines[1])


def test_headings_of_two_rows_that_were_joined_into_one_tell_the_parts_of_a_name():
    heads = ("ชื่อ - สกุล คำนำหน้า", "ชื่อ - สกุล ชื่อ", "ชื่อ - สกุล นามสกุล", "ตำแหน่ง")

    (line,) = read_staff(workbook(heads, ("นาย", "มานพ", "คำมูล", "นักวิชาการ")), province="TH-52").lines

    assert (line.title, line.name) == ("นาย", "มานพ คำมูล")


@pytest.mark.parametrize("title", ["นาย", "นางสาว", "น.ส."])
def test_a_title_alone_is_no_name(title):
    found = read_staff(workbook(("ชื่อ-สกุล", "ตำแหน่ง"), (title, "นักวิชาการ")), province="TH-52")

    assert [line.name for line in found.lines] == [""]
    assert [(finding.code, finding.field) for finding in found.findings] == [(Code.MISSING, "name")]
