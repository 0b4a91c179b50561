"""Every supported file format yields the same list, and other files are rejected with a reason."""

from __future__ import annotations

import datetime as dt
import io
from zipfile import ZipFile

import pytest

from saanphaen.web.core.text.imports.spreadsheets import describe_unreadable_spreadsheet
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.formats.format_detection import decode, open_file
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.sheets import MAX_ROWS, CellRange, Value
from tests.support.imports.list_files import (
    HEADS,
    OLE,
    PEOPLE,
    delimited_text,
    open_document,
    rewritten,
    strict,
    web_page,
    workbook,
)

TEXT = delimited_text(HEADS, *PEOPLE)
GARBLED = "".join(bytes([byte]).decode("cp874", "ignore") or chr(byte) for byte in TEXT.encode())
"""What Excel shows, and saves, of a UTF-8 file without a mark."""
LOST = "".join("?" if "\x80" <= char < "\xa0" else char for char in GARBLED)


@pytest.mark.parametrize(
    "content",
    [
        pytest.param(workbook(HEADS, *PEOPLE), id="xlsx"),
        pytest.param(strict(workbook(HEADS, *PEOPLE)), id="strict open xml"),
        pytest.param(open_document(HEADS, *PEOPLE), id="ods"),
        pytest.param(web_page(HEADS, *PEOPLE), id="web page as xls"),
        pytest.param(TEXT.encode(), id="utf-8"),
        pytest.param(TEXT.encode("utf-8-sig"), id="utf-8 with a mark"),
        pytest.param(TEXT.encode("cp874"), id="windows-874"),
        pytest.param(TEXT.encode("utf-16"), id="utf-16"),
        pytest.param(delimited_text(HEADS, *PEOPLE, by="\t").encode(), id="pasted from excel"),
        pytest.param(delimited_text(HEADS, *PEOPLE, by=";", ends="\n").encode("cp874"), id="semicolons"),
        pytest.param(("sep=;\r" + delimited_text(HEADS, *PEOPLE, by=";", ends="\r")).encode(), id="sep= and old ends"),
    ],
)
def test_the_same_list_comes_out_of_every_file(content: bytes) -> None:
    found = read_staff(content, province="TH-52")

    assert [(line.at.row, line.title, line.name, line.email, *line.told.values()) for line in found.lines] == [
        (2, "นาย", "สมมติ ใจดี", "a@x.example", "2023-10-01"),
        (3, "นางสาว", "ทดลอง รักงาน", "b@x.example", "2022-10-01", "2026-09-30"),
    ]
    assert not found.findings


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (b"", UnreadableReason.EMPTY),
        (b" \r\n", UnreadableReason.EMPTY),
        (OLE + "Workbook".encode("utf-16-le"), UnreadableReason.BROKEN),
        (OLE + "WordDocument".encode("utf-16-le"), UnreadableReason.OLD_FORMAT),
        (OLE + "EncryptedPackage".encode("utf-16-le"), UnreadableReason.ENCRYPTED),
        (
            b'<?xml version="1.0"?><Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet">',
            UnreadableReason.OLD_FORMAT,
        ),
        (b"%PDF-1.7\n", UnreadableReason.NOT_A_LIST),
        (b"\x89PNG\r\n\x1a\n", UnreadableReason.NOT_A_LIST),
        (b"\x00\x81\xfe", UnreadableReason.NOT_A_LIST),
        (rewritten(workbook(HEADS), (b"xl/", b"ppt/")), UnreadableReason.NOT_A_LIST),
        (open_document(HEADS, *PEOPLE, kind="text"), UnreadableReason.NOT_A_LIST),
        (workbook(HEADS, *PEOPLE)[:3000], UnreadableReason.BROKEN),
        (
            rewritten(workbook(HEADS), (b"<worksheet", b"<!DOCTYPE a [<!ENTITY a 'a'>]><worksheet")),
            UnreadableReason.BROKEN,
        ),
        (TEXT.encode("utf-16-le"), UnreadableReason.GARBLED),
        (TEXT.replace("ใจดี", "ใจดี\0").encode(), UnreadableReason.GARBLED),
        (GARBLED.encode(), UnreadableReason.GARBLED),
        (workbook(), UnreadableReason.NO_TABLE),
        (workbook(HEADS), UnreadableReason.NO_TABLE),
        (workbook(("โครงการ", "งบประมาณ"), ("ก่อสร้างถนน", 1)), UnreadableReason.NO_TABLE),
        (delimited_text(*[("ก",)] * (MAX_ROWS + 1)).encode(), UnreadableReason.TOO_LARGE),
        (delimited_text(["ก"] * 201).encode(), UnreadableReason.TOO_LARGE),
    ],
)
def test_what_cannot_be_read_is_refused_with_its_reason(content: bytes, reason: UnreadableReason) -> None:
    with pytest.raises(FileUnreadable) as refused:
        read_staff(content, province="TH-52")

    assert refused.value.reason is reason


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp874"])
@pytest.mark.parametrize(
    "text",
    ["ชาย", "฿100,a\n", "a,b\n" * 80_000 + "น่าน", "ก,ข\t๑\x0b๒\r\n", "-,-,-,–,…,“”,(ก)", "<meta charset=cp874>ลำดับ"],
    ids=range(6),
)
def test_short_and_untidy_texts_are_decoded(text, encoding):
    assert decode(text.encode(encoding)) == text


@pytest.mark.parametrize(
    "text",
    [
        "Project,Budget (฿)\nRoad,฿100\n",
        "code,unit\n" + "x1,°\n" * 50,
        "name\nA๑\n",
        "°C,day\n",
        "#฿,name\n",
        "\u200bname\n",
    ],
)
def test_symbols_in_an_english_list_do_not_become_thai_letters(text):
    assert decode(text.encode()) == text


def test_a_refusal_quotes_the_first_row_if_no_heading_is_recognised():
    with pytest.raises(FileUnreadable) as refused:
        read_staff(LOST.encode("cp874"), province="TH-52")

    message = " ".join(describe_unreadable_spreadsheet(refused.value, "a.csv"))
    assert f"“{LOST[:12]}" in message
    assert "garbled, export the file again." in message


def test_the_quoted_row_shows_no_phone_number():
    with pytest.raises(FileUnreadable) as refused:
        read_staff("กขค,081-234-5678".encode(), province="TH-52")

    message = " ".join(describe_unreadable_spreadsheet(refused.value, "a.csv"))
    assert "“กขค”, “[ไม่แสดงเบอร์โทร]”. If that looks garbled, export the file again." in message


def _sheet(cells: str, *, after: str = "") -> bytes:
    """Return a workbook whose sheet is given as raw XML."""
    content = workbook((1,))
    with ZipFile(io.BytesIO(content)) as package:
        old = package.read("xl/worksheets/sheet1.xml")
    data = old[old.index(b"<sheetData>") : old.index(b"</sheetData>") + 12]
    return rewritten(content, (data, f"<sheetData>{cells}</sheetData>{after}".encode()))


def _values(content: bytes) -> list[tuple[int, list[Value]]]:
    return [(row.number, list(row.values)) for sheet in open_file(content).sheets for row in sheet.rows]


def test_cells_say_what_excel_shows() -> None:
    cells = (
        '<row r="3"><c r="B3" t="str"><v>ก_x000D_ข</v></c><c r="D3" t="b"><v>1</v></c></row>'
        '<row><c><v>1.50</v></c><c t="d"><v>2026-11-14T00:00:00</v></c><c t="e"><v>#N/A</v></c>'
        '<c t="inlineStr"><is><r><t>สอง</t></r><r><t xml:space="preserve"> ส่วน</t></r><rPh><t>อ่าน</t></rPh></is></c></row>'
        '<row r="9"><c r="A9" s="0"/><c r="B9"><v/></c></row>'
    )

    assert _values(_sheet(cells)) == [
        (3, [None, "ก\rข", None, "TRUE"]),
        (4, [1.5, dt.date(2026, 11, 14), "#N/A", "สอง ส่วน"]),
    ]


@pytest.mark.parametrize(
    ("number", "code", "shown"),
    [
        (0.125, "0.0%", 12.5),
        (46447, "[$-D07041E]d mmm yy", dt.date(2027, 3, 1)),
        (46447, "ว/ด/ปปปป", dt.date(2027, 3, 1)),
        (46447.5, "d/m/bbbb h:mm", dt.datetime(2027, 3, 1, 12)),  # noqa: DTZ001
        (0.5, "h:mm", "12:00"),
        (46447, '#,##0" บาท"', 46447),
        (46447, "[Red]0.00E+00", 46447),
        (46447, "General", 46447),
    ],
)
def test_a_number_is_what_its_format_makes_of_it(number: float, code: str, shown: Value) -> None:
    content = rewritten(
        workbook((number,)),
        (
            b"<cellXfs",
            f'<numFmts><numFmt numFmtId="170" formatCode="{code.replace(chr(34), "&quot;")}"/></numFmts><cellXfs'.encode(),
        ),
        (b'<xf numFmtId="0"', b'<xf numFmtId="170"'),
        part="styles",
    )

    assert _values(content) == [(1, [shown])]


def test_hidden_and_merged_parts_are_known_and_hidden_sheets_are_none() -> None:
    content = rewritten(
        workbook(("ก", "ข"), ("ค", "ง"), merged=["A1:A2"], hidden="B", more={"ซ่อน": [("จ",)]}),
        (b'name="\xe0\xb8\x8b', b'state="hidden" name="\xe0\xb8\x8b'),
        (b'state="visible" state="hidden"', b'state="hidden"'),
        (b' state="visible"', b""),
    )

    (sheet,) = open_file(content).sheets

    assert (sheet.name, set(sheet.hidden_columns), list(sheet.merged)) == ("รายชื่อ", {1}, [CellRange(1, 0, 2, 0)])


def test_a_web_page_has_the_rows_and_merged_cells_that_excel_shows() -> None:
    page = "<h1>บัญชีรายชื่อ</h1><table><tr><td rowspan=2>ก<td colspan=2>ข<tr><td>ค<br>ง<td>จ</table>ท้าย"

    (sheet,) = open_file(page.encode()).sheets

    assert [(row.number, list(row.values)) for row in sheet.rows] == [
        (1, ["บัญชีรายชื่อ"]),
        (2, ["ก", "ข"]),
        (3, [None, "ค\nง", "จ"]),
        (4, ["ท้าย"]),
    ]
    assert list(sheet.merged) == [CellRange(2, 0, 3, 0), CellRange(2, 1, 2, 2)]


def test_formatted_rows_without_content_count_for_nothing() -> None:
    rows = "".join(f'<row r="{number}" ht="21"><c r="A{number}" s="0"/></row>' for number in range(2, 3 * MAX_ROWS))

    assert _values(_sheet(f'<row r="1"><c r="A1" t="str"><v>ก</v></c></row>{rows}')) == [(1, ["ก"])]


@pytest.mark.parametrize(
    "sheet",
    [
        f'<row r="1">{" " * 70_000_000}</row>',  # unpacks to more than it says lists have
        f'<row r="1">{"<c><v>1</v></c>" * 300_000}</row>',
        "".join(f'<row r="{number}"><c><v>1</v></c></row>' for number in range(1, 2 * MAX_ROWS)),
    ],
)
def test_what_unpacks_to_more_than_a_list_is_refused(sheet: str) -> None:
    with pytest.raises(FileUnreadable) as refused:
        open_file(_sheet(sheet))

    assert refused.value.reason is UnreadableReason.TOO_LARGE
