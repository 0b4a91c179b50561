"""Exported text stays text, and other values keep their type."""

import csv
import datetime as dt
import io
from decimal import Decimal

import pytest
from openpyxl import load_workbook

from workflows.core.spreadsheets import ExportSheet, as_csv, as_workbook, unescape

FORMULAS = ["=1+1", "+66 53 123456", "- ข้อ ๑", "@SUM(A1)", "\t=1", "＝1"]


def cells(sheet):
    return [cell for row in load_workbook(io.BytesIO(as_workbook([sheet]))).active for cell in row]


@pytest.mark.parametrize("text", FORMULAS)
def test_csv_escapes_formulas_in_headings_and_rows(text):
    rows = list(csv.reader(io.StringIO(as_csv(ExportSheet("a", [text], [[text]])).decode("utf-8-sig"))))

    assert rows == [[f"'{text}"]] * 2
    assert unescape(rows[1][0]) == text


@pytest.mark.parametrize("text", [*FORMULAS, "#N/A"])
def test_xlsx_marks_formulas_and_errors_as_text(text):
    found = [(cell.value, cell.data_type, cell.quotePrefix) for cell in cells(ExportSheet("a", [text], [[text]]))]

    assert found == [(text, "s", True)] * 2


def test_xlsx_drops_characters_that_xml_forbids():
    (cell,) = cells(ExportSheet("a/b", ["\x00=ก\x0b\ud800\uffffข"], []))

    assert (cell.value, cell.data_type) == ("=กข", "s")


def test_negative_numbers_and_dates_are_not_escaped():
    sheet = ExportSheet("a", list("abcd"), [[-1, Decimal("-2.50"), None, dt.date(2026, 3, 9)]])

    assert as_csv(sheet) == b"\xef\xbb\xbfa,b,c,d\r\n-1,-2.50,,2026-03-09\r\n"
    assert [cell.data_type for cell in cells(sheet)[4:]] == ["n", "n", "n", "d"]
