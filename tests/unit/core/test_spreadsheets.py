"""Exported text stays text, and other values keep their type."""

import csv
import datetime as dt
import io
import tempfile
from decimal import Decimal

import pytest
from openpyxl import load_workbook

from saanphaen.workflows.core.spreadsheets import ExportSheet, as_csv, as_workbook, unescape
from saanphaen.workflows.imports.readers.formats.format_detection import open_file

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


def test_a_dash_alone_is_not_escaped():
    assert as_csv(ExportSheet("a", ["-", "-1+1"], [])).decode("utf-8-sig") == "-,'-1+1\r\n"


def test_xlsx_drops_characters_that_xml_forbids():
    (cell,) = cells(ExportSheet("a/b", ["\x00=ก\x0b\ud800\uffffข"], []))

    assert (cell.value, cell.data_type) == ("=กข", "s")


def test_negative_numbers_and_dates_are_not_escaped():
    sheet = ExportSheet("a", list("abcd"), [[-1, Decimal("-2.50"), None, dt.date(2026, 3, 9)]])

    assert as_csv(sheet) == b"\xef\xbb\xbfa,b,c,d\r\n-1,-2.50,,2026-03-09\r\n"
    assert [cell.data_type for cell in cells(sheet)[4:]] == ["n", "n", "n", "d"]


def read_again(text):
    return open_file(as_workbook([ExportSheet("a", [text], [])])).sheets[0].rows[0].values[0]


@pytest.mark.parametrize(
    "text",
    ["a_x000D_b", "a\rb", "a\r\nb", "007", "1e5", "{=1+1}", "https://example.org/", "<r><t>a</t></r>", " a & b "],
)
def test_text_is_read_again_as_it_was_written(text):
    assert read_again(text) == text


def test_a_long_text_is_cut_between_characters_at_excels_limit():
    (cell,) = cells(ExportSheet("a", ["😀" * 20_000], []))

    assert cell.value == "😀" * (32_767 // 2)


def test_a_moment_keeps_its_time_in_thailand():
    moments = [dt.datetime(2026, 3, 9, 18, 30, tzinfo=dt.UTC), dt.datetime.fromisoformat("2026-03-10T01:30")]

    for cell in cells(ExportSheet("a", list("ab"), [moments]))[2:]:
        assert (cell.value.isoformat(), cell.number_format[-5:]) == ("2026-03-10T01:30:00", "hh:mm")


def test_a_protected_sheet_can_be_filtered_and_filled_in():
    sheet = ExportSheet("a", list("ab"), [["x", 1], ["y", None]], locked=[0], dropdowns={1: '"1,2"'})

    page = load_workbook(io.BytesIO(as_workbook([sheet]))).active

    assert (page.protection.sheet, page.protection.autoFilter, page.auto_filter.ref) == (True, False, "A1:B3")
    assert [cell.protection.locked for cell in (*page[3], page.column_dimensions["B"])] == [True, False, False]
    (dropdown,) = page.data_validations.dataValidation
    assert (dropdown.formula1, str(dropdown.sqref), dropdown.showErrorMessage) == ('"1,2"', "B2:B1048576", False)


def test_sheets_get_names_that_excel_accepts():
    names = ["😀" * 20, "😀" * 20, "'a/b'", "A B", ""]

    book = load_workbook(io.BytesIO(as_workbook(ExportSheet(name, ["a"], []) for name in names)))

    assert book.sheetnames == ["😀" * 15, "😀" * 15 + "1", "a b", "A B1", "Sheet"]


def test_rows_beyond_excels_limit_continue_on_another_sheet(monkeypatch):
    monkeypatch.setattr("saanphaen.workflows.core.spreadsheets._MAX_ROWS", 2)

    book = load_workbook(io.BytesIO(as_workbook([ExportSheet("a", ["n"], [[1], [2], [3], [4]])])))

    assert [[cell.value for cell in page["A"]] for page in book] == [["n", 1, 2], ["n", 3, 4]]


def test_a_workbook_does_not_say_when_it_was_written():
    sheets = [ExportSheet("a", ["b"], [["c"]])]

    assert as_workbook(sheets) == as_workbook(sheets)
    assert load_workbook(io.BytesIO(as_workbook(sheets))).properties.modified.year == 1980


def test_no_temporary_file_is_left_even_after_an_error(tmp_path, monkeypatch):
    def failing_rows():
        yield from [["สมมติ ใจดี"]] * 300
        assert list(tmp_path.iterdir())
        raise LookupError

    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    as_workbook([ExportSheet("a", ["b"], [["c"]])])
    with pytest.raises(LookupError):
        as_workbook([ExportSheet("a", ["b"], failing_rows())])

    assert list(tmp_path.iterdir()) == []
