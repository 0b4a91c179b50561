"""Reads all sheets of a file as one tree."""

from __future__ import annotations

from workflows.lists.errors import no_table
from workflows.lists.findings import Code, Finding
from workflows.lists.interpretation.choices import Choices
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.left_out import row_findings
from workflows.lists.reading.driver import Reading, interpret
from workflows.lists.reading.layouts import sheet_tables
from workflows.lists.row_tally import RowTally
from workflows.lists.sheets import Opened, letters
from workflows.lists.trees.entries import Entry, Report
from workflows.lists.trees.headings import TREES
from workflows.lists.trees.hierarchy import as_tree
from workflows.lists.trees.rows import TreeRows


def read_tree(content: bytes | Opened, choices: Choices | None = None) -> Reading[Entry]:
    """Return the goals of a file, parents before their children, or raise `FileUnreadable`."""
    return interpret(content, choices, _read)


def _read(opened: Opened, interpreter: Interpreter) -> Reading[Entry]:
    report, entries = Report(interpreter), []
    for sheet in opened.sheets:
        tally, tables = RowTally(sheet, interpreter), sheet_tables(sheet, interpreter, TREES)
        for table in tables:
            entries += TreeRows(table, tally, report).entries()
            report.findings += row_findings(table)
            for column in table.columns:
                if not (column.field or column.is_chosen):
                    code, at = Code.HIDDEN if column.is_hidden else Code.COLUMN_UNUSED, letters(column.at)
                    report.findings.append(Finding(code=code, sheet=sheet.name, column=at, text=column.heading))
        tally.check(tables, "รายการ|รหัส|items|codes")
    if not entries:
        raise no_table("references", [])
    return Reading(as_tree(entries, report), report.findings)
