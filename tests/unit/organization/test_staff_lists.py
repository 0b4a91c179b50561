"""The staff list reader finds each person's position, office and period in every supported layout."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

import pytest

from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine, StaffList, read_staff
from saanphaen.workflows.organization.staff_import.rejected_rows import as_workbook
from tests.support.imports.list_files import HEADS, PEOPLE, Rows, delimited_text, workbook

ONE = "นาย|สมมติ ใจดี|นักวิชาการเกษตรชำนาญการ|สำนักงานเกษตรจังหวัด|a@x.example|2023-10-01|"
TWO = "นางสาว|ทดลอง รักงาน|นักวิเคราะห์นโยบายและแผน|สำนักงานจังหวัด|b@x.example|2022-10-01|2026-09-30"
SHORT = ("ที่", "ชื่อ-สกุล", "ตำแหน่ง")


def read(content: bytes | str) -> StaffList:
    return read_staff(content.encode() if isinstance(content, str) else content, province="TH-52")


def told(found: StaffList) -> list[str]:
    """Return each line as `row|title|name|position|office|address|from|to`."""
    return [
        "|".join(
            str(part or "")
            for part in (
                line.at.row,
                line.title,
                line.name,
                line.position,
                line.unit,
                line.email,
                line.told.get("from"),
                line.told.get("to"),
            )
        )
        for line in found.lines
    ]


def test_a_line_holds_what_is_read_and_what_was_typed() -> None:
    (line,) = read(workbook(HEADS, (*PEOPLE[0][:5], dt.date(2023, 10, 1)), sheet="บุคลากร")).lines

    assert line == StaffLine(
        at=RowLocation("บุคลากร", 2),
        title="นาย",
        name="สมมติ ใจดี",
        position="นักวิชาการเกษตรชำนาญการ",
        unit="สำนักงานเกษตรจังหวัด",
        email="a@x.example",
        start=dt.date(2023, 10, 1),
        end=None,
        cells=dict(zip(HEADS, ("1", *PEOPLE[0][1:5], "2023-10-01", ""), strict=True)),
        told={"from": "2023-10-01"},
    )


@pytest.mark.parametrize(
    ("rows", "merged", "first"),
    [
        pytest.param([HEADS], [], 2, id="plain"),
        pytest.param([("บัญชีรายชื่อ",), ("ณ 1 ตุลาคม 2569",), (), HEADS], ["A1:G1", "A2:G2"], 5, id="titles above"),
        pytest.param(
            [
                ("ที่", "ชื่อ -\nสกุล", "ตำแหน่ง", "สังกัด", "E-Mail", "ระยะเวลา"),
                (None,) * 5 + ("ตั้งแต่", "ถึง"),
                tuple(f"({number})" for number in range(1, 8)),
            ],
            ["A1:A2", "B1:B2", "C1:C2", "D1:D2", "E1:E2", "F1:G1"],
            4,
            id="headings of two rows, and numbers",
        ),
        pytest.param(
            [("ที่", "ชื่อ - สกุล", "ตำแหน่ง", "สังกัด", "อีเมล์", "ระยะเวลา"), (None,) * 5 + ("ตั้งแต่", "ถึง")],
            [],
            3,
            id="headings of two rows, nothing merged",
        ),
        pytest.param([], [], 1, id="no headings"),
    ],
)
def test_the_list_is_found_wherever_it_stands(rows: Rows, merged: Sequence[str], first: int) -> None:
    notes = [
        ("รวม 2 คน",),
        (),
        ("หมายเหตุ: ข้อมูลเบื้องต้น",),
        (None, None, "ลงชื่อ ............... ผู้รับรอง"),
        (None, None, "(นายผู้ลงนาม ท้ายเอกสาร)"),
        (None, None, "หัวหน้าสำนักงานจังหวัด"),
    ]

    found = read(workbook(*rows, *PEOPLE, *notes, merged=merged))

    assert told(found) == [f"{first}|{ONE}", f"{first + 1}|{TWO}"]
    assert not found.findings


@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        pytest.param(
            [
                ("ที่", "คำนำหน้า", "ชื่อ", "นามสกุล", "ตำแหน่ง", "ระดับ", "สังกัด"),
                (1, "ว่าที่ ร.ต.หญิง", "สมมติ", "ณ ลำปาง", "นิติกร", "ชำนาญการ", "สำนักงานจังหวัด"),
            ],
            ["2|ว่าที่ร้อยตรีหญิง|สมมติ ณ ลำปาง|นิติกรชำนาญการ|สำนักงานจังหวัด|||"],
            id="a name in three columns",
        ),
        pytest.param(
            [
                ("ที่", "ชื่อ-สกุล", "ตำแหน่ง", "ระดับ"),
                (1, "นายสมมติ ใจดี", "ผู้ว่าราชการจังหวัดลำปาง", "สูง"),
                (2, "นางทดลอง รักงาน", "นิติกร", "ชำนาญการ"),
            ],
            ["2|นาย|สมมติ ใจดี|ผู้ว่าราชการจังหวัดลำปาง สูง||||", "3|นาง|ทดลอง รักงาน|นิติกรชำนาญการ||||"],
            id="the level of a post that leads",
        ),
        pytest.param(
            [("ชื่อ", "ชื่อสกุล", "ตำแหน่ง"), ("นางสมมติ", "ใจดี", "นิติกร")],
            ["2|นาง|สมมติ ใจดี|นิติกร||||"],
            id="in two columns",
        ),
        pytest.param(
            [
                ("ที่", "ชื่อ - สกุล / ตำแหน่ง", "หน่วยงาน"),
                (1, "นายสมมติ ใจดี\nปลัดจังหวัด", "ก"),
                (2, "นางทดลอง ณ ลำปาง นิติกร", "ข"),
            ],
            ["2|นาย|สมมติ ใจดี|ปลัดจังหวัด|ก|||", "3|นาง|ทดลอง ณ ลำปาง|นิติกร|ข|||"],
            id="name and position in one cell",
        ),
        pytest.param(
            [
                ("ชื่อ-สกุล", "ตำแหน่ง", "หน่วยงาน"),
                ("1. นายสมมติ ใจดี\n2. นางทดลอง รักงาน", "หัวหน้า\nนิติกร", "ก"),
                ("นายก\nข", "นักวิเคราะห์\nนโยบาย", '"'),
            ],
            ["2|นาย|สมมติ ใจดี|หัวหน้า|ก|||", "2|นาง|ทดลอง รักงาน|นิติกร|ก|||", "3|นาย|ก ข|นักวิเคราะห์ นโยบาย|ก|||"],
            id="two people in a cell, a name in two lines, the same office",
        ),
        pytest.param(
            [
                SHORT,
                ("1. สำนักงานเกษตรจังหวัด (2 คน)",),
                (1, "นายสมมติ ใจดี", "ก"),
                (2, "ทดลอง รักงาน", "ข"),
                ("รวม สำนักงานเกษตรจังหวัด", None, 2),
                ("สำนักงานจังหวัด",),
                (1, "น.ส.ลอง ทำดู", "ค"),
                ("รวมทั้งสิ้น", 3),
            ],
            [
                "3|นาย|สมมติ ใจดี|ก|สำนักงานเกษตรจังหวัด|||",
                "4||ทดลอง รักงาน|ข|สำนักงานเกษตรจังหวัด|||",
                "7|นางสาว|ลอง ทำดู|ค|สำนักงานจังหวัด|||",
            ],
            id="offices above their people",
        ),
        pytest.param(
            [
                ("หน่วยงาน", "ชื่อ สกุล", "ตำแหน่ง"),
                ("สำนักงานจังหวัด", "นายสมมติ ใจดี", "ก"),
                (None, "นายก ข", "ข"),
                ("สำนักงานคลังจังหวัด", "นายค ง", "ก"),
                (None, "นายจ ฉ", "ข"),
            ],
            [
                "2|นาย|สมมติ ใจดี|ก|สำนักงานจังหวัด|||",
                "3|นาย|ก ข|ข|สำนักงานจังหวัด|||",
                "4|นาย|ค ง|ก|สำนักงานคลังจังหวัด|||",
                "5|นาย|จ ฉ|ข|สำนักงานคลังจังหวัด|||",
            ],
            id="an office named once",
        ),
        pytest.param(
            [("รายชื่อ",), SHORT, (1, "นายสมมติ ใจดี", "ก"), ("รายชื่อ",), ("หน้าที่ 2",), SHORT, (2, "นายก ข", "ข")],
            ["3|นาย|สมมติ ใจดี|ก||||", "7|นาย|ก ข|ข||||"],
            id="printed pages",
        ),
        pytest.param(
            [("ชื่อ-สกุล", "ตำแหน่ง", None, "ชื่อ-สกุล", "ตำแหน่ง"), ("นายสมมติ ใจดี", "ก", None, "นายก ข", "ข")],
            ["2|นาย|สมมติ ใจดี|ก||||", "2|นาย|ก ข|ข||||"],
            id="two lists side by side",
        ),
        pytest.param(
            [
                ("No.", "Name", "Position", "Office", "E-mail", "From", "To"),
                (1, "Mr. Sommut Jaidee", "Chief", "Provincial Office", "a@x.example", "1-Oct-23", "9/30/2027"),
            ],
            ["2|Mr.|Sommut Jaidee|Chief|Provincial Office|a@x.example|2023-10-01|2027-09-30"],
            id="english",
        ),
        pytest.param(
            [("สำนักงานเกษตรจังหวัดน่าน",), SHORT, (1, "นายสมมติ ใจดี", "ก")],
            ["3|นาย|สมมติ ใจดี|ก|สำนักงานเกษตรจังหวัดน่าน|||"],
            id="the office of all in the title",
        ),
        pytest.param([SHORT[:2], (1, "นายสมมติ ใจดี")], ["2|นาย|สมมติ ใจดี|||||"], id="names alone"),
        pytest.param(
            [
                ("ที่", "เลขที่ตำแหน่ง", "ชื่อ-สกุล", "ตำแหน่ง", "กลุ่มงาน", "สังกัด", "วันเดือนปีเกิด", "วันที่ดำรงตำแหน่ง"),
                (1, 123, "นายสมมติ ใจดี", "ก", "กลุ่มงานอำนวยการ", "สำนักงานจังหวัด", "1/1/2520", "1/10/66"),
            ],
            ["2|นาย|สมมติ ใจดี|ก|สำนักงานจังหวัด||2023-10-01|"],
            id="columns that look like others",
        ),
        pytest.param(
            [
                ("สำนักงานจังหวัด",),
                SHORT,
                (1, "นายสมมติ ใจดี", "นักวิเคราะห์นโยบาย"),
                (None, None, "และแผน"),
                (),
                ("สำนักงานคลังจังหวัด",),
                ("ชื่อ-สกุล", "ติดต่อ", "ตำแหน่ง"),
                ("นายก ข", "a@x.example", "ก"),
            ],
            ["3|นาย|สมมติ ใจดี|นักวิเคราะห์นโยบายและแผน|สำนักงานจังหวัด|||", "8|นาย|ก ข|ก|สำนักงานคลังจังหวัด|a@x.example||"],
            id="two lists below each other, and a position in two rows",
        ),
        pytest.param(
            [SHORT, (1, "นายสมมติ ใจดี", "ก"), (2, None, None), (3, None, None)],
            ["2|นาย|สมมติ ใจดี|ก||||"],
            id="empty lines",
        ),
    ],
)
def test_each_form_of_a_list_says_the_same_of_people(rows: Rows, expected: list[str]) -> None:
    assert told(read(workbook(*rows))) == expected


def test_merged_cells_say_the_same_of_all_their_rows() -> None:
    rows = [("หน่วยงาน", "ชื่อ สกุล", "ตำแหน่ง"), ("สำนักงานจังหวัด", "นายก ข", "ก"), (None, None, "ข"), (None, "นายค ง", "ก")]

    found = read(workbook(*rows, merged=["A2:A4", "B2:B3"]))

    assert told(found) == [
        "2|นาย|ก ข|ก|สำนักงานจังหวัด|||",
        "3|นาย|ก ข|ข|สำนักงานจังหวัด|||",
        "4|นาย|ค ง|ก|สำนักงานจังหวัด|||",
    ]


@pytest.mark.parametrize(
    ("period", "expected"),
    [
        ("1 ต.ค. 2566 - 30 ก.ย. 2570", "2023-10-01|2027-09-30"),
        ("๑ ตุลาคม ๒๕๖๖ ถึงวันที่ ๓๐ กันยายน พ.ศ. ๒๕๗๐", "2023-10-01|2027-09-30"),
        ("ตั้งแต่ 1 ต.ค. 66 ถึงปัจจุบัน", "2023-10-01|"),
        ("1 ต.ค. 2566 เป็นต้นไป", "2023-10-01|"),
        ("ต.ค. 66 - ก.ย. 70", "2023-10|2027-09"),
        ("2566-2570", "2023|2027"),
        ("1 - 30 ก.ย. 2566", "2023-09-01|2023-09-30"),
    ],
)
def test_a_period_may_stand_in_one_column(period: str, expected: str) -> None:
    (line,) = told(read(workbook(("ชื่อ-สกุล", "ตำแหน่ง", "ระยะเวลาดำรงตำแหน่ง"), ("นายก ข", "ก", period))))

    assert line == f"2|นาย|ก ข|ก|||{expected}"


@pytest.mark.parametrize(
    ("cell", "expected"),
    [
        (dt.date(2023, 10, 1), "2023-10-01"),
        (dt.date(2566, 10, 1), "2023-10-01"),  # a year that Excel took for one of the common era
        (45200, "2023-10-01"),
        ("2566-10-01", "2023-10-01"),
        ("๑ ต.ค.๖๖", "2023-10-01"),
        ("1 ต.ค. 2566 (รักษาการ)", "2023-10-01"),
        ("มี.ค. 69", "2026-03"),
        (2566, "2023"),
        ("-", ""),
        ("ปัจจุบัน", ""),
    ],
)
def test_dates_are_read_as_they_are_told(cell: object, expected: str) -> None:
    found = read(workbook(HEADS, (1, "นายก ข", "ก", "ข", None, cell, None)))

    assert told(found) == [f"2|นาย|ก ข|ก|ข||{expected}|"]
    assert not found.findings


@pytest.mark.parametrize(
    ("typed", "address"),
    [
        ("A.B@X.EXAMPLE", "a.b@x.example"),
        ("mailto:a.b@x.example", "a.b@x.example"),
        ("อีเมล a.b@x.example (งาน)", "a.b@x.example"),
        ("a.b@\nx.example", "a.b@x.example"),
        ("a.b@x.example, c@x.example", "a.b@x.example"),
        ("ไม่มี", None),
    ],
)
def test_addresses_are_taken_out_of_what_is_around_them(typed: str, address: str | None) -> None:
    found = read(workbook(("ชื่อ-สกุล", "ตำแหน่ง", "อีเมล"), ("นายก ข", "ก", typed)))

    assert [line.email for line in found.lines] == [address]
    assert not found.findings


LIST = ("ชื่อ-สกุล", "ตำแหน่ง", "หน่วยงาน", "อีเมล", "ตั้งแต่", "ถึง")
SOMEBODY = ("นายก ข", "ก", "ค", "a@x.example", "1/10/2565", "30/9/2569")


@pytest.mark.parametrize(
    ("other", "finding"),
    [
        (
            ("ก  ข", *SOMEBODY[1:]),
            ReaderFinding(code=Code.DUPLICATE, at=RowLocation(None, 2), other=RowLocation(None, 3)),
        ),
        (
            ("นายค ง", *SOMEBODY[1:]),
            ReaderFinding(code=Code.SHARED_EMAIL, at=RowLocation(None, 2), other=RowLocation(None, 3)),
        ),
        (
            ("นายกอ ข", *SOMEBODY[1:]),
            ReaderFinding(code=Code.DUPLICATE, at=RowLocation(None, 2), other=RowLocation(None, 3)),
        ),
        (
            ("นายค ง", "ก", "ค", "", "1/10/2566", "1/9/2566"),
            ReaderFinding(code=Code.PERIOD_REVERSED, at=RowLocation(None, 3)),
        ),
        (
            ("นายค ง", "ก", "ค", "", "เร็ว ๆ นี้", ""),
            ReaderFinding(code=Code.UNREADABLE, at=RowLocation(None, 3), field="from", text="เร็ว ๆ นี้"),
        ),
        (
            ("นายค ง", "ก", "ค", "c.x.example", "", ""),
            ReaderFinding(code=Code.UNREADABLE, at=RowLocation(None, 3), field="email", text="c.x.example"),
        ),
        (
            ("", "ก", "ค", "c@x.example", "", ""),
            ReaderFinding(code=Code.MISSING, at=RowLocation(None, 3), field="name"),
        ),
        (
            ("นายค ง", "ก", "#N/A", "", "", ""),
            ReaderFinding(code=Code.UNREADABLE, at=RowLocation(None, 3), field="unit", text="#N/A"),
        ),
        (("(ว่าง)", "นิติกร", "ค", "", "", ""), ReaderFinding(code=Code.VACANT, at=RowLocation(None, 3), text="นิติกร")),
        (
            ("นายค ง โทร. 080-000-0001", "ก", "ค", "", "", ""),
            ReaderFinding(code=Code.PERSONAL_DATA, at=RowLocation(None, 3), field="name", kind="phone"),
        ),
        (("นายก ข", "รักษาการ", *SOMEBODY[2:]), None),  # a second position
        ((*SOMEBODY[:4], "1/10/2569", ""), None),  # the same one again, later
        (("นายก ข", "ก", "ค", "other@x.example", "", ""), None),  # somebody else of that name
    ],
)
def test_what_is_odd_is_told_and_nothing_else(other: tuple[str, ...], finding: ReaderFinding | None) -> None:
    found = read(delimited_text(LIST, SOMEBODY, other))

    assert list(found.findings) == ([finding] if finding else [])


def test_a_line_whose_running_number_is_an_error_is_as_good_as_the_others() -> None:
    found = read(delimited_text(("ลำดับ", *LIST), ("#REF!", *SOMEBODY), ("2", "นายค ง", *SOMEBODY[1:3], "", "", "")))

    assert ([line.name for line in found.lines], list(found.findings)) == (["ก ข", "ค ง"], [])


def test_a_number_in_a_name_is_left_out_of_it() -> None:
    (line,) = read(delimited_text(LIST, ("นายก ข (โทร. 080-000-0001)", *SOMEBODY[1:]))).lines

    assert line.name == "ก ข"


def test_hidden_columns_and_numbers_of_persons_are_left_out_and_told() -> None:
    rows = [
        ("ชื่อ-สกุล", "บัตร ปชช.", "ตำแหน่ง", "ติดต่อ", "ลับ"),
        ("นายก ข", "1999900050011", "ก", "080-000-0001", "x"),
        ("นายค ง", "1-9999-00050-02-9", "ก", "0800000002", "y"),
    ]

    found = read(workbook(*rows, hidden="E"))

    assert [(finding.code, finding.column, finding.kind) for finding in found.findings] == [
        (Code.PERSONAL_DATA, "B", "id_number"),
        (Code.PERSONAL_DATA, "D", "phone"),
        (Code.HIDDEN, "E", None),
    ]
    assert [dict(line.cells) for line in found.lines] == [
        {"ชื่อ-สกุล": "นายก ข", "ตำแหน่ง": "ก"},
        {"ชื่อ-สกุล": "นายค ง", "ตำแหน่ง": "ก"},
    ]


def test_all_sheets_are_read_and_one_that_repeats_them_is_none() -> None:
    first, second = [(1, "นายก ข", "ก"), (2, "นายค ง", "ข")], [(1, "นายจ ฉ", "ค"), (2, "นายช ซ", "ง")]
    more = {"เกษตร": [SHORT, *first], "คลัง": [SHORT, *second], "จำนวน": [("หน่วยงาน", "จำนวน"), ("เกษตร", 2)]}

    found = read(workbook(SHORT, *first, *second, sheet="รวม", more=more))

    assert [(line.at.sheet, line.at.row) for line in found.lines] == [
        ("เกษตร", 2),
        ("เกษตร", 3),
        ("คลัง", 2),
        ("คลัง", 3),
    ]
    assert list(found.findings) == [
        ReaderFinding(code=Code.REPEATED_SHEET, sheet="รวม"),
        ReaderFinding(code=Code.SHEET_UNUSED, sheet="จำนวน"),
        *(
            ReaderFinding(code=Code.QUESTION, sheet=one, field=f"context:unit@{one}", kind="sheet_office")
            for one in ("เกษตร", "คลัง")
        ),
    ]


def test_a_remark_that_speaks_of_an_office_is_no_heading():
    found = read(
        "ชื่อ-สกุล,ตำแหน่ง,สังกัด,หมายเหตุ\nนายก้อง สมมติ,นักวิชาการเกษตร,สนง.เกษตรจังหวัด,ย้ายสังกัดจากลำพูน\nนางบุญ สมมติ,พัฒนาการจังหวัด,สนง.พัฒนาชุมชน,\n"
    )

    assert [(one.name, one.unit) for one in found.lines] == [
        ("ก้อง สมมติ", "สนง.เกษตรจังหวัด"),
        ("บุญ สมมติ", "สนง.พัฒนาชุมชน"),
    ]


def test_the_workbook_of_what_was_not_taken_is_read_as_the_list_was():
    lines = read("ชื่อ-สกุล,ตำแหน่ง,สังกัด\nนายก้อง สมมติ,หัวหน้าฝ่าย,ฝ่ายอำนวยการ\n").lines
    book = as_workbook(lines, {0: "หน่วยงาน: ยังไม่ได้ตอบคำถามเกี่ยวกับแถวนี้"}, language="th")

    (again,) = read(book).lines

    assert (again.name, again.position, again.unit) == ("ก้อง สมมติ", "หัวหน้าฝ่าย", "ฝ่ายอำนวยการ")


@pytest.mark.parametrize("position", ["ผู้ประสานงาน", "ผู้แทนหอการค้า"])
@pytest.mark.parametrize("title", ["นาย", ""])
def test_a_person_whose_position_reads_like_a_heading_is_none(position, title):
    names = ["มานพ คำมูล", "สมชาย ใจดี", "วิชัย แสงทอง"]
    rows = [(at, f"{title}{name}", position, "สำนักงานเกษตรจังหวัด") for at, name in enumerate(names, 1)]

    found = read(workbook((*SHORT, "หน่วยงาน"), *rows))

    assert [(line.name, line.position) for line in found.lines] == [(name, position) for name in names]


@pytest.mark.parametrize("signs", ["=====", "```", "____"])
def test_a_row_of_signs_is_no_person(signs):
    found = read(f"ชื่อ-สกุล,ตำแหน่ง\nนายมานพ คำมูล,นักวิชาการ\n{signs}\n")

    assert [line.name for line in found.lines] == ["มานพ คำมูล"]
