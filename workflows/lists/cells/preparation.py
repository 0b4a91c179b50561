"""The first step of reading any list: applies everything that can be decided from the cells alone."""

from __future__ import annotations

from dataclasses import replace

from workflows.lists.cells.decimal_marks import with_decimal_points
from workflows.lists.cells.editing import Cell, values_at, with_values
from workflows.lists.cells.footnotes import POSSIBLE_MARK, without_footnotes
from workflows.lists.cells.struck_out import READ, marked, skip_proposal, without_struck
from workflows.lists.findings import Code, Finding, Place
from workflows.lists.formats.quoting import without_text_prefix
from workflows.lists.interpretation.choices import Aspect
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import RowRole
from workflows.lists.merging import covered
from workflows.lists.sheets import MarkKind, Opened, Sheet, Value, letters, listed
from workflows.lists.values.scales import with_scale


def prepare(opened: Opened, interpreter: Interpreter, *, keeps_status: bool = False) -> tuple[Opened, list[Finding]]:
    """Return the sheets as readers should see them, and findings about what was skipped.

    With `keeps_status`, figures keep the footnote marks that can mean "provisional", such as the asterisk of 7.5*.
    """
    findings: list[Finding] = []
    sheets = []
    for original in opened.sheets:
        sheet = _with_formatting(original, interpreter, findings)
        # One search through all text is much faster than one for each cell, and most sheets need nothing more.
        text = "\n".join(["", *(value for row in sheet.rows for value in row.values if isinstance(value, str)), ""])
        if POSSIBLE_MARK.search(text) or "\n'" in text or '\n="' in text:
            sheet = with_values(sheet, _without_typed_marks(sheet, keeps_status=keeps_status))
        sheets.append(with_values(sheet, with_decimal_points(sheet, text, interpreter)))
        if len(sheet.rows) < len(original.rows):
            removed = {row.number for row in original.rows} - {row.number for row in sheet.rows}
            marked_rows = {mark.row for mark in sheet.marks}
            for number in sorted(removed):
                interpreter.roles[Place(sheet.name, number)] = (
                    RowRole.REJECTED if number in marked_rows else RowRole.NOTE
                )
    return replace(opened, sheets=sheets), findings


def prepare_exported(sheet: Sheet, findings: list[Finding]) -> Sheet:
    """Prepare a sheet that Saanphaen exported. No cell is skipped, because an empty cell would erase a stored value."""
    return _with_formatting(sheet, Interpreter({Aspect.STRUCK_OUT: READ, Aspect.HIDDEN_TEXT: READ}), findings)


def _with_formatting(sheet: Sheet, interpreter: Interpreter, findings: list[Finding]) -> Sheet:
    sheet = _without_invisible(with_values(sheet, _scaled(sheet)), interpreter, findings)
    return without_struck(sheet, interpreter, findings)


def _scaled(sheet: Sheet) -> dict[Cell, Value]:
    scales = {(scale.row, scale.column): scale for scale in sheet.scales}
    values = values_at(sheet, scales)
    return {cell: with_scale(value, scales[cell]) for cell, value in values.items() if isinstance(value, int | float)}


def _without_invisible(sheet: Sheet, interpreter: Interpreter, findings: list[Finding]) -> Sheet:
    """Empty the cells that nobody sees. A copy of a merged cell's own value underneath it is not worth a finding."""
    copies, leftovers = covered(sheet)
    cells = sorted({*marked(sheet, MarkKind.INVISIBLE), *leftovers}.difference(copies))
    if cells and interpreter.decide(skip_proposal(Aspect.HIDDEN_TEXT, sheet, cells[0])).value == READ:
        cells = []
    if skipped := sorted({*cells, *marked(sheet, MarkKind.INVISIBLE_PART)}):
        names = listed([f"{letters(at)}{row}" for row, at in skipped])
        findings.append(Finding(code=Code.HIDDEN_TEXT, at=Place(sheet.name, skipped[0][0]), text=names))
    return with_values(sheet, dict.fromkeys([*copies, *cells]))


def _without_typed_marks(sheet: Sheet, *, keeps_status: bool) -> dict[Cell, Value]:
    return {
        (row.number, at): bare
        for row in sheet.rows
        for at, value in enumerate(row.values)
        if isinstance(value, str)
        and (bare := without_footnotes(without_text_prefix(value), keeps_status=keeps_status)) != value
    }
