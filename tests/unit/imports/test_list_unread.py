"""Every list reader reports hidden sheets and formulas without cached values, even in otherwise empty files."""

from __future__ import annotations

import pytest

from saanphaen.web.cli.language import use_language
from saanphaen.web.core.text.imports.spreadsheets import describe_unreadable_spreadsheet
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.hidden_data import unread_content_findings
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS
from tests.support.imports import list_files as files
from tests.support.imports.list_files import open_document, rewritten, workbook

KINDS = [
    (read_staff, (files.HEADS, *files.PEOPLE), "G3"),
    (read_projects, (files.PROJECT_HEADS, *files.PROJECTS), "H3"),
    (read_indicators, files.INDICATORS[:3], "E3"),
]


@pytest.mark.parametrize(("read", "rows", "cell"), KINDS)
def test_they_are_findings_of_a_list_and_causes_of_a_refusal(read, rows, cell) -> None:
    more = {"เก่า": [*rows, ["ก"] * (MAX_COLUMNS + 1)], "ว่าง": []}

    found = read(workbook(*rows[:2], (*rows[2][:-1], "=1+1"), more=more, hidden_sheets=list(more)), province="TH-52")
    with pytest.raises(FileUnreadable) as refused:
        read(workbook(["=เก่า!A1"] * 22, more=more, hidden_sheets=list(more)), province="TH-52")

    assert [line.at for line in found.lines] == [RowLocation("รายชื่อ", 2), RowLocation("รายชื่อ", 3)]
    assert [finding for finding in found.findings if finding.kind != "doubt_uncomputed"] == [
        ReaderFinding(code=Code.HIDDEN_SHEET, sheet="เก่า"),
        ReaderFinding(code=Code.UNCOMPUTED, at=RowLocation("รายชื่อ", 3), text=cell),
        *([ReaderFinding(code=Code.ASSUMED, kind="money_unit", text="baht")] if read is read_projects else []),
    ]
    with use_language("en"):
        _wrong, hidden, formulas, *_rest = describe_unreadable_spreadsheet(refused.value, "a.xlsx")
    assert "“เก่า” is hidden" in hidden
    assert "T1 … (+2) were saved without their values and read as empty. Open the file in Excel" in formulas


@pytest.mark.parametrize(
    ("cell", "computes", "values", "told"),
    [
        (b'<c r="B1"><f>A1</f></c>', b"0", ["a"], ["B1"]),
        (b'<c r="B1" t="str"><f>A1</f><v></v></c>', b"1", ["a"], []),
        (b'<c r="B1"><f>A1</f><v>0</v></c>', b"0", ["a", 0], []),
        (b'<c r="B1"><f>A1</f><v>0</v></c>', b"1", ["a", None], ["B1"]),
        (b'<c r="B1"><f>A1</f><v>0</v></c><c r="C1"><f>2</f><v>2</v></c>', b"1", ["a", 0, 2], []),
    ],
)
def test_an_empty_text_and_zero_are_values_unless_a_program_left_them_to_excel(cell, computes, values, told) -> None:
    changes = (b"</row>", cell + b"</row>"), (b'fullCalcOnLoad="1"', b'fullCalcOnLoad="%b"' % computes)

    opened = open_file(rewritten(workbook(("a",)), *changes))

    assert (opened.sheets[0].rows[0].values, [one.text for one in unread_content_findings(opened)]) == (values, told)


def test_those_of_libreoffice_are_told_too() -> None:
    content = open_document(("a", None))
    formula = rewritten(content, (b"<table:table-cell/>", b'<table:table-cell table:formula="of:=1"/>'))
    style = b'<table:style table:name="h"><table:table-properties table:display="false"/></table:style>'
    hidden = rewritten(content, (b"<table:table ", style + b'<table:table table:style-name="h" '))

    assert [(one.code, one.text) for one in unread_content_findings(open_file(formula))] == [(Code.UNCOMPUTED, "B1")]
    assert unread_content_findings(open_file(hidden)) == [ReaderFinding(code=Code.HIDDEN_SHEET, sheet="รายชื่อ")]
