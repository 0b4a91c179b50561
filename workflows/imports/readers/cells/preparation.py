"""Cleans up the cells of an imported file, as the first step of reading any table from it.

This step removes footnote marks that are typed as characters, as in 7.5¹, 7.5 1/ and 7.5*, and normalises decimal
commas. It skips struck-out and invisible cells unless the user chooses otherwise, and reports them as findings. The
`Interpreter` holds the user's choices. `Sheet.marks` lists the cells with such formatting.
"""

from __future__ import annotations

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.typed_values.numbers import MONEY_UNIT
from saanphaen.workflows.imports.readers.cells.decimal_marks import with_decimal_points
from saanphaen.workflows.imports.readers.cells.editing import Cell, values_at, with_values, without_rows
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.formats.formatting import STATUS_MARK, SUPERSCRIPT_CONTEXT_LENGTH, is_exponent
from saanphaen.workflows.imports.readers.formats.quoting import without_text_prefix
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, InterpretationChoice, get_chosen_value
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.merged_cells import find_covered_cells
from saanphaen.workflows.imports.readers.sheets import (
    CellRef,
    MarkKind,
    OpenedFile,
    Sheet,
    SheetRow,
    Value,
    column_to_letters,
    format_cell_value,
    join_truncated,
    name_cells,
)
from saanphaen.workflows.imports.readers.values.scales import with_scale

SKIP: Final = "skip"
READ: Final = "read"
SKIP_ROW: Final = "skip_row"
_MIN_NAME_LENGTH: Final = 7  # characters; shorter texts are titles, units or remarks

POSSIBLE_MARK: Final = re.compile(r"[⁰¹²³⁴-⁹ᵃᵇᶜᵈᵉᵖʳ/*†‡\]](?<!\D/)(?!(?<=/)\d)| [pe]\b")
"""A quick test that finds every mark, but not the slashes of dates."""
_SUPERSCRIPT_MARK: Final = re.compile("⁽?(⁻?[⁰¹²³⁴-⁹ᵃᵇᶜᵈᵉᵖʳ]++)(?>(?:,[⁰¹²³⁴-⁹]++)*)(?:⁾|[/)ᐟ](?=\\s|$))?")
_MARK_AFTER_NUMBER: Final = re.compile(
    rf"((?:\s*+[-−(]?\d[\d,./-]*+[%)]?(?: ?{MONEY_UNIT})?)|.{{1,40}}\b2[05]\d\d)"
    r"(?>(?: *+(?:\*++|[†‡]|\[\d\d?\])| ++(?:\d\d?/,?|[pe]))+)\s*"
)
_STATUS: Final = re.compile(rf"\d *+{STATUS_MARK}\s*$")
_MARK_AFTER_WORD: Final = re.compile(r"(?:(?<=[ก-๏)])|(?<=[^\s/]) )\d/(?=\s*+(?:$|\())")


def prepare_cells(
    opened: OpenedFile, interpreter: Interpreter, *, keep_provisional_marks: bool = False
) -> tuple[OpenedFile, list[ReaderFinding]]:
    """Return the sheets as readers should see them, and findings about what was skipped.

    With `keep_provisional_marks`, figures keep the footnote marks that can mean "provisional", such as the asterisk of
    7.5*.
    """
    findings: list[ReaderFinding] = []
    sheets = []
    for unfiltered in opened.sheets:
        original = _with_row_filter(unfiltered, interpreter, findings)
        sheet = _with_formatting(original, interpreter, findings)
        # One search through all text is much faster than one for each cell, and most sheets need nothing more.
        text = "\n".join(["", *(value for row in sheet.rows for value in row.values if isinstance(value, str)), ""])
        if POSSIBLE_MARK.search(text) or "\n'" in text or '\n="' in text:
            sheet = with_values(sheet, _without_typed_marks(sheet, keep_provisional_marks=keep_provisional_marks))
        sheets.append(with_values(sheet, with_decimal_points(sheet, text, interpreter)))
        if len(sheet.rows) < len(original.rows):
            removed = {row.number for row in original.rows} - {row.number for row in sheet.rows}
            marked_rows = {mark.row for mark in sheet.marks}
            for number in sorted(removed):
                interpreter.roles[RowLocation(sheet.name, number)] = (
                    RowRole.REJECTED if number in marked_rows else RowRole.NOTE
                )
    return replace(opened, sheets=sheets), findings


def prepare_exported(sheet: Sheet, findings: list[ReaderFinding]) -> Sheet:
    """Prepare a sheet that Saanphaen exported. No cell is skipped, because an empty cell would erase a stored value."""
    return _with_formatting(sheet, Interpreter({Aspect.STRUCK_OUT: READ, Aspect.HIDDEN_TEXT: READ}), findings)


def _with_row_filter(sheet: Sheet, interpreter: Interpreter, findings: list[ReaderFinding]) -> Sheet:
    """Apply the choice about hidden rows. They are read by default, because a filter is often left on by accident."""
    hidden = [row.number for row in sheet.rows if row.number in sheet.hidden_rows] if sheet.hidden_rows else []
    if not hidden:
        return sheet
    source = CellRef(sheet.name, hidden[0])
    proposal = InterpretationChoice(
        aspect=Aspect.HIDDEN_ROWS, value=READ, sheet=sheet.name, source=source, options=(READ, SKIP)
    )
    if interpreter.decide(proposal).value == READ:
        return sheet
    skipped = [number for number in hidden if not interpreter.chosen_role(RowLocation(sheet.name, number))]
    if skipped:
        interpreter.roles |= {RowLocation(sheet.name, number): RowRole.REJECTED for number in skipped}
        numbers = join_truncated([str(number) for number in skipped])
        findings.append(ReaderFinding(code=Code.ROWS_EXCLUDED, sheet=sheet.name, text=numbers))
    return without_rows(sheet, set(skipped))


def _with_formatting(sheet: Sheet, interpreter: Interpreter, findings: list[ReaderFinding]) -> Sheet:
    """Apply the scales of number formats, and the choices about invisible and struck-out text."""
    sheet = _without_invisible(with_values(sheet, _scaled(sheet)), interpreter, findings)
    return without_struck(sheet, interpreter, findings)


def _scaled(sheet: Sheet) -> dict[Cell, Value]:
    # A scale is a number format that shows a value in thousands or millions.
    scales = {(scale.row, scale.column): scale for scale in sheet.scales}
    values = values_at(sheet, scales)
    return {cell: with_scale(value, scales[cell]) for cell, value in values.items() if isinstance(value, int | float)}


def _without_invisible(sheet: Sheet, interpreter: Interpreter, findings: list[ReaderFinding]) -> Sheet:
    """Empty the cells that nobody sees. A copy of a merged cell's own value underneath it is not worth a finding."""
    copies, leftovers = find_covered_cells(sheet)
    cells = sorted({*marked_cells(sheet, MarkKind.INVISIBLE), *leftovers}.difference(copies))
    if cells and interpreter.decide(skip_proposal(Aspect.HIDDEN_TEXT, sheet, cells[0])).value == READ:
        cells = []
    if skipped := sorted({*cells, *marked_cells(sheet, MarkKind.INVISIBLE_PART)}):
        names = name_cells(skipped)
        findings.append(ReaderFinding(code=Code.HIDDEN_TEXT, at=RowLocation(sheet.name, skipped[0][0]), text=names))
    return with_values(sheet, dict.fromkeys([*copies, *cells]))


def _without_typed_marks(sheet: Sheet, *, keep_provisional_marks: bool) -> dict[Cell, Value]:
    return {
        (row.number, column): bare
        for row in sheet.rows
        for column, value in enumerate(row.values)
        if isinstance(value, str)
        and (bare := without_footnotes(without_text_prefix(value), keep_provisional_marks=keep_provisional_marks))
        != value
    }


def without_footnotes(text: str, *, keep_provisional_marks: bool = False) -> str:
    """Return a text without its footnote marks. A mark at the start stays, because that text is the footnote."""
    if not POSSIBLE_MARK.search(text):
        return text

    def replace(match: re.Match[str]) -> str:
        before = text[max(match.start() - SUPERSCRIPT_CONTEXT_LENGTH, 0) : match.start()]
        digits = unicodedata.normalize("NFKC", match[1]).replace("−", "-")
        if not before.strip() or is_exponent(before, digits) or text.startswith("⁄", match.end()):
            return match[0]
        return ")" if match[0].endswith(")") and has_bracket else ""

    has_bracket = "(" in text
    bare = _SUPERSCRIPT_MARK.sub(replace, text)
    if keep_provisional_marks and _STATUS.search(bare):
        return bare
    number = _MARK_AFTER_NUMBER.fullmatch(bare)
    return number[1] if number else _MARK_AFTER_WORD.sub("", bare)


def marked_cells(sheet: Sheet, kind: MarkKind) -> list[Cell]:
    """Return the non-empty cells with a kind of mark, except in hidden columns."""
    cells = [
        (mark.row, mark.column) for mark in sheet.marks if mark.kind == kind and mark.column not in sheet.hidden_columns
    ]
    return sorted(values_at(sheet, cells))


def skip_proposal(aspect: Aspect, sheet: Sheet, source: Cell) -> InterpretationChoice:
    """Return the proposal to skip a kind of cell."""
    return InterpretationChoice(
        aspect=aspect, value=SKIP, sheet=sheet.name, source=CellRef(sheet.name, *source), options=(SKIP, READ)
    )


def without_struck(sheet: Sheet, interpreter: Interpreter, findings: list[ReaderFinding]) -> Sheet:
    """Apply the choice about struck-out text, and add one finding for each row that has any."""

    def report(row: int, columns: Collection[int], kind: str) -> None:
        cells = ", ".join(f"{column_to_letters(column)}{row}" for column in columns)
        findings.append(ReaderFinding(code=Code.STRUCK_OUT, at=RowLocation(sheet.name, row), kind=kind, text=cells))

    for number, columns in _by_row(marked_cells(sheet, MarkKind.STRUCK_PART)).items():
        report(number, columns, "part")
    cells = marked_cells(sheet, MarkKind.STRUCK)
    if not cells:
        return sheet
    struck = _by_row(cells)
    actions = _struck_row_actions(
        sheet, struck, interpreter, interpreter.decide(skip_proposal(Aspect.STRUCK_OUT, sheet, cells[0]))
    )
    for number, action in actions.items():
        report(number, struck[number], action)
    sheet = without_rows(sheet, {number for number, action in actions.items() if action == SKIP_ROW})
    return with_values(sheet, {cell: None for cell in cells if actions[cell[0]] == SKIP})


def _by_row(cells: Collection[Cell]) -> dict[int, list[int]]:
    columns_by_row = defaultdict(list)
    for row, column in cells:
        columns_by_row[row].append(column)
    return columns_by_row


def _struck_row_actions(
    sheet: Sheet, struck: Mapping[int, list[int]], interpreter: Interpreter, choice: InterpretationChoice
) -> dict[int, str]:
    """Return for each row whether to skip all of it, to skip its struck-out cells, or to read it."""
    intact = Counter(
        column
        for row in sheet.rows
        for column, value in enumerate(row.values)
        if value and column not in struck.get(row.number, ())
    )
    actions = {}
    for row in (row for row in sheet.rows if row.number in struck):
        # A column that is struck out as a whole does not cancel any row.
        columns = {column for column in struck[row.number] if intact[column]}
        filled = {
            column for column, value in enumerate(row.values) if format_cell_value(value).strip(" -") and intact[column]
        }
        filled.difference_update(sheet.hidden_columns)
        names = _name_columns(row, filled)
        struck_names = [column for column in names if column in columns]
        if get_chosen_value(interpreter.user_choices, Aspect.ROW, str(row.number), sheet.name) not in (
            None,
            RowRole.REJECTED,
        ):
            actions[row.number] = READ if struck_names or filled <= columns else choice.value
        elif filled <= columns or (struck_names and 2 * len(columns & filled) > len(filled)):
            actions[row.number] = READ if choice.value == READ else SKIP_ROW
        elif struck_names:
            column = struck_names[0]
            proposal = replace(
                skip_proposal(Aspect.STRUCK_OUT, sheet, (row.number, column)),
                subject=column_to_letters(column),
                value=SKIP_ROW if column == names[0] else SKIP,
                options=(SKIP_ROW, SKIP, READ),
            )
            actions[row.number] = interpreter.ask(proposal, "struck_name").value
        else:
            actions[row.number] = choice.value
    return actions


def _name_columns(row: SheetRow, filled: Collection[int]) -> list[int]:
    """Return the columns that may hold a row's name: the first substantial text and the longest text."""
    lengths = {
        column: len(text)
        for column in sorted(filled)
        if any(map(str.isalpha, text := format_cell_value(row.values[column])))
    }
    if not lengths:
        return []
    longest = max(lengths, key=lengths.__getitem__)
    return [next((column for column, length in lengths.items() if length >= _MIN_NAME_LENGTH), longest), longest]
