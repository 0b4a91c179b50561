"""Binary Excel workbooks (.xls), and the size check before a file is loaded."""

import datetime as dt
import random
import struct

import pytest
import xlwt

from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.formats.format_detection import load_file, open_file
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.imports.readers.sheets import MAX_FILE_BYTES, MAX_ROWS, CellRange, MarkKind
from tests.support.imports.list_layouts import xls


def reason_for(content):
    with pytest.raises(FileUnreadable) as refused:
        open_file(content)
    return refused.value.reason


def test_a_project_list_is_read():
    found = read_projects(xls(("ชื่อโครงการ", "ปี 2571 (บาท)"), ("ก่อสร้างฝาย", 1_250_000.5)), province="TH-52")

    assert [(one.at.sheet, one.at.row, one.name, one.money) for one in found.lines] == [
        ("แผน", 2, "ก่อสร้างฝาย", {2028: 125_000_050})
    ]


@pytest.mark.parametrize(
    ("value", "style", "code", "expected", "marks"),
    [
        (0.125, "", "0.0%", 12.5, []),
        (2_512_345, "", "#,##0.00,,", 2.512345, []),
        (dt.date(2027, 4, 13), "", "[$-107041E]d mmmm yyyy", dt.date(2027, 4, 13), []),
        (5, "font: struck_out on", None, 5, [MarkKind.STRUCK]),
        ("ซ่อน", "font: colour white", None, "ซ่อน", [MarkKind.INVISIBLE]),
        ("ซ่อน", "", ";;;", "ซ่อน", [MarkKind.INVISIBLE]),
        ("หัว", "font: colour white; pattern: pattern solid, fore_colour blue", None, "หัว", []),
        (True, "", None, "TRUE", []),
    ],
)
def test_a_cell_is_read_with_its_formatting(value, style, code, expected, marks):
    [sheet] = open_file(xls(edit=lambda sheet: sheet.write(0, 0, value, xlwt.easyxf(style, code)))).sheets

    assert sheet.rows[0].values == [expected]
    assert [mark.kind for mark in sheet.marks] == marks


def test_struck_out_and_superscript_parts_are_not_digits():
    runs = [("9", xlwt.easyfont("struck_out on")), "7.5", ("1", xlwt.easyfont("escapement superscript"))]

    [sheet] = open_file(xls(edit=lambda sheet: sheet.write_rich_text(0, 0, runs))).sheets

    assert sheet.rows[0].values == ["7.5"]


def test_merged_and_hidden_parts_are_known():
    def edit(sheet):
        sheet.write_merge(1, 2, 0, 1, "รวม")
        sheet.col(2).hidden = sheet.row(0).hidden = True
        hidden = sheet.parent.add_sheet("เก่า")
        hidden.write(0, 0, 1)
        hidden.visibility = 1

    opened = open_file(xls(("ก", "ข", "ค"), edit=edit))

    [sheet] = opened.sheets
    assert (sheet.merged, sheet.hidden_columns, sheet.hidden_rows) == ([CellRange(2, 0, 3, 1)], {2}, {1})
    assert opened.hidden == ["เก่า"]
    whole = open_file(xls(("ก", "ข", "ค"), edit=edit), with_hidden=True)
    assert (len(whole.sheets), whole.hidden, whole.sheets[0].hidden_columns) == (2, [], set())


def test_a_bare_record_stream_from_a_web_application_is_read_as_thai():
    text = "ลำปาง".encode("cp874")
    label = struct.pack("<6H", 0x204, 8 + len(text), 0, 0, 0, len(text)) + text
    content = struct.pack("<6H", 0x809, 8, 0, 0x10, 0, 0) + label + struct.pack("<5Hd2H", 0x203, 14, 0, 1, 0, 7, 10, 0)

    assert open_file(content).sheets[0].rows[0].values == ["ลำปาง", 7]


def test_refusals_name_the_cause():
    content = xls(("ก",))
    with_password = content.replace(struct.pack("<3H", 0xE1, 2, 1200), struct.pack("<3H", 0x2F, 2, 1))

    assert reason_for(content[:1_000]) is UnreadableReason.BROKEN
    assert reason_for(with_password) is UnreadableReason.ENCRYPTED
    assert reason_for(xls(*[(1,)] * (MAX_ROWS + 1))) is UnreadableReason.TOO_LARGE
    with pytest.raises(FileUnreadable, match="spreadsheet"):
        read_text(content)


def test_a_damaged_file_is_read_or_refused():
    chance, outcomes = random.Random(1), set()
    for _ in range(20):
        content = bytearray(xls(("ก", 1), ("ข", 2)))
        for _ in range(6):
            content[chance.randrange(8, 2_000)] = chance.randrange(256)
        try:
            outcomes.add(len(open_file(bytes(content)).sheets))
        except FileUnreadable as error:
            outcomes.add(error.reason)

    assert outcomes == {1, UnreadableReason.BROKEN}


def test_an_oversized_file_is_refused_without_reading_it(tmp_path):
    with (tmp_path / "large.csv").open("wb") as write_only:
        write_only.truncate(MAX_FILE_BYTES + 1)
        with pytest.raises(FileUnreadable) as refused:
            load_file(write_only)

    assert refused.value.reason is UnreadableReason.TOO_LARGE
