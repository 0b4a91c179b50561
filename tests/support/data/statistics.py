"""Small statistical tables, and the steps that read and import them."""

from __future__ import annotations

import io

from lxml import html
from openpyxl import Workbook

from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators

HOTELS = "รายการ,หน่วย,2565,2566\nโรงแรม,แห่ง,120,130\n"
OUTPUT = "จังหวัด|ผลผลิต (ตัน);ลำปาง|100;น่าน|200"
URL = "/data/import"
UNNAMED = "อำเภอ,2565,2566\nเกาะคา,100,110\nเถิน,200,210\n"


def merged_workbook(rows):
    """`#` begins a sheet. `<` merges a cell with the one to its left, and `^` with the one above it."""
    book, file = Workbook(), io.BytesIO()
    sheet, row, origins, ends = book.active, 0, {}, {}
    for line in rows:
        row += 1
        if line.startswith("#"):
            sheet, row = book.create_sheet(line[1:]), 0
            continue
        for column, text in enumerate(line.split("|"), 1):
            origins[row, column] = (row, column)
            if text in ("<", "^"):
                origins[row, column] = origins[row - (text == "^"), column - (text == "<")]
                ends[sheet, origins[row, column]] = (row, column)
            elif text:
                sheet.cell(row, column, int(text) if text.isdecimal() else text)
    for (sheet, origin), end in ends.items():
        sheet.merge_cells(None, *origin, *end)
    book.save(file)
    return file.getvalue()


def read_statistics(table, **options):
    return read_indicators(merged_workbook(table.split(";")), province="TH-52", **options)


def codes(found):
    return [str(finding.code) for finding in found.findings]


def upload(user, *tables):
    return user.post(URL, {"file": [(io.BytesIO(table.encode()), f"{n}.csv") for n, table in enumerate(tables)]})


def form_of(page, **fields):
    form = html.fromstring(page.text).xpath("//form[@data-import]")[0]
    return form.action, dict(form.form_values()) | fields


def imported(user, table):
    url = upload(user, table).location
    assert user.post(*form_of(user.get(url))).status_code == 303
    return url
