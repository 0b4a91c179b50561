"""Lists as files: workbooks with merged and hidden parts, in the forms of several programs."""

from __future__ import annotations

import csv
import io
from collections.abc import Mapping, Sequence
from html import escape
from zipfile import ZIP_DEFLATED, ZipFile

from openpyxl import Workbook, load_workbook
from openpyxl.styles import Font

Rows = Sequence[Sequence[object]]

HEADS = ("ลำดับ", "ชื่อ - สกุล", "ตำแหน่ง", "หน่วยงาน", "อีเมล", "ตั้งแต่วันที่", "ถึงวันที่")
PEOPLE = (
    (1, "นายสมมติ ใจดี", "นักวิชาการเกษตรชำนาญการ", "สำนักงานเกษตรจังหวัด", "a@x.example", "1 ต.ค. 2566", None),
    (2, "น.ส.ทดลอง รักงาน", "นักวิเคราะห์นโยบายและแผน", "สำนักงานจังหวัด", "b@x.example", "1/10/2565", "30 ก.ย. 69"),
)
"""A list that every form of file has to give."""
PROJECT_HEADS = ("ลำดับ", "ชุดโครงการ", "ชื่อโครงการ", "หน่วยดำเนินงาน", "พื้นที่ดำเนินการ", "ปี 2571", "ปี 2572", "รวม")
PROJECTS = (
    (
        1,
        "ชุดโครงการน้ำ",
        "ก่อสร้างฝายน้ำล้นคอนกรีต",
        "โครงการชลประทาน",
        "หมู่ที่ 4 ตำบลผาปัง อำเภอแม่พริก",
        2_500_000,
        None,
        2_500_000,
    ),
    (2, "ชุดโครงการน้ำ", "รวมพลังขุดลอกลำห้วย", "โครงการชลประทาน", "อำเภองาว", 100_000, 1_100_000, 1_200_000),
)
INDICATORS = (
    ("ตัวชี้วัด", "หน่วยนับ", "อำเภอ", 2568, 2569),
    ("รายได้เฉลี่ย", "บาท", "งาว", 2560, 2571),
    ("รายได้เฉลี่ย", "บาท", "เถิน", 21000, None),
    ("ครัวเรือนที่มีโทรศัพท์", "ร้อยละ", "งาว", 65.4, 66),
    ("ครัวเรือนที่มีโทรศัพท์", "ร้อยละ", "เถิน", 0, 70.1),
)
OLE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + bytes(504)


def workbook(
    *rows: Sequence[object],
    merged: Sequence[str] = (),
    hidden: str = "",
    sheet: str = "รายชื่อ",
    more: Mapping[str, Rows] | None = None,
    hidden_sheets: Sequence[str] = (),
    three_decimals: Sequence[str] = (),
) -> bytes:
    """Return a workbook of Excel."""
    book = Workbook()
    page = book.active
    assert page is not None
    page.title = sheet
    for row in rows:
        page.append(row)
    for area in merged:
        page.merge_cells(area)
    for cell in three_decimals:
        page[cell].number_format = "0.000"
    for column in hidden:
        page.column_dimensions[column].hidden = True
    for name, others in (more or {}).items():
        other = book.create_sheet(name)
        other.sheet_state = "hidden" if name in hidden_sheets else "visible"
        for row in others:
            other.append(row)
    written = io.BytesIO()
    book.save(written)
    return written.getvalue()


def csv_text(*rows: Sequence[object], by: str = ",") -> str:
    """Return CSV as Excel writes it, with cells in quotes where they need them."""
    written = io.StringIO()
    csv.writer(written, delimiter=by).writerows(rows)
    return written.getvalue()


def rewritten(content: bytes, *changes: tuple[bytes, bytes], part: str = "") -> bytes:
    """Return a packed file with texts of its parts changed."""
    written = io.BytesIO()
    with ZipFile(io.BytesIO(content)) as old, ZipFile(written, "w", ZIP_DEFLATED) as new:
        for name in old.namelist():
            data = old.read(name)
            for before, after in changes if part in name else ():
                data = data.replace(before, after)
            new.writestr(name, data)
    return written.getvalue()


def strict(content: bytes) -> bytes:
    """Return a workbook as Excel saves it as “Strict Open XML”."""
    return rewritten(
        content,
        (
            b"http://schemas.openxmlformats.org/spreadsheetml/2006/main",
            b"http://purl.oclc.org/ooxml/spreadsheetml/main",
        ),
        (
            b"http://schemas.openxmlformats.org/officeDocument/2006/relationships",
            b"http://purl.oclc.org/ooxml/officeDocument/relationships",
        ),
    )


def open_document(*rows: Sequence[object], kind: str = "spreadsheet", sheet: str = "รายชื่อ") -> bytes:
    """Return a workbook of LibreOffice, with the endless empty cells and rows that it writes."""
    names = {
        "office": "urn:oasis:names:tc:opendocument:xmlns:office:1.0",
        "table": "urn:oasis:names:tc:opendocument:xmlns:table:1.0",
        "text": "urn:oasis:names:tc:opendocument:xmlns:text:1.0",
        "manifest": "urn:oasis:names:tc:opendocument:xmlns:manifest:1.0",
    }
    spaces = " ".join(f'xmlns:{name}="{uri}"' for name, uri in names.items())
    media = f"application/vnd.oasis.opendocument.{kind}"
    content = (
        f'<office:document-content {spaces}><office:body><office:{kind}><table:table table:name="{sheet}">'
        f'<table:table-column table:number-columns-repeated="16384"/>{"".join(map(_row, rows))}'
        '<table:table-row table:number-rows-repeated="1048000"><table:table-cell table:number-columns-repeated="16384"/>'
        f"</table:table-row></table:table></office:{kind}></office:body></office:document-content>"
    )
    entry = f'<manifest:file-entry manifest:full-path="/" manifest:media-type="{media}"/>'
    written = io.BytesIO()
    with ZipFile(written, "w") as package:
        package.writestr("mimetype", media)
        package.writestr("content.xml", content)
        package.writestr("META-INF/manifest.xml", f"<manifest:manifest {spaces}>{entry}</manifest:manifest>")
    return written.getvalue()


def _row(row: Sequence[object]) -> str:
    cells = (
        "<table:table-cell/>"
        if value is None
        else f'<table:table-cell office:value-type="float" office:value="{value}"><text:p>{value}</text:p></table:table-cell>'
        if isinstance(value, int)
        else f'<table:table-cell office:value-type="string"><text:p>{escape(str(value))}</text:p></table:table-cell>'
        for value in row
    )
    return f"<table:table-row>{''.join(cells)}</table:table-row>"


def web_page(*rows: Sequence[object]) -> bytes:
    """Return a table of a web page, as systems of offices save it with the name .xls."""
    cells = ("".join(f"<td nowrap>{escape(str(value or ''))}<br></td>" for value in row) for row in rows)
    table = "".join(f"<tr>{row}</tr>" for row in cells)
    text = f'<html><head><meta charset="windows-874"><style>td {{color: red}}</style></head><table border=1>{table}</table>'
    return text.encode("cp874")


def delimited_text(*rows: Sequence[object], by: str = ",", ends: str = "\r\n") -> str:
    """Return rows as lines of text."""
    return "".join(by.join("" if value is None else str(value) for value in row) + ends for row in rows)


def struck_out(content: bytes, *, row: int) -> bytes:
    """Return a workbook with one row of its first sheet struck out."""
    book = load_workbook(io.BytesIO(content))
    file = io.BytesIO()
    for cell in book.worksheets[0][row]:
        cell.font = Font(strike=True)
    book.save(file)
    return file.getvalue()


def workbook_bytes(book) -> bytes:
    """Return the file of a workbook that a test has edited with openpyxl."""
    book.save(file := io.BytesIO())
    return file.getvalue()
