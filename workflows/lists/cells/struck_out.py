"""Struck-out rows and cells: they are skipped unless the user chooses otherwise, and always reported."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Final

from workflows.lists.cells.editing import Cell, values_at, with_values, without_rows
from workflows.lists.findings import Code, Finding, Place
from workflows.lists.interpretation.choices import Aspect, CellRef, Choice, chosen
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.interpretation.model import RowRole
from workflows.lists.sheets import MarkKind, Row, Sheet, letters, shown

SKIP: Final = "skip"
READ: Final = "read"
SKIP_ROW: Final = "skip_row"
_MIN_NAME: Final = 7  # characters; shorter texts are titles, units or remarks


def marked(sheet: Sheet, kind: MarkKind) -> list[Cell]:
    """Return the non-empty cells with a kind of mark, except in hidden columns."""
    cells = [
        (one.row, one.column) for one in sheet.marks if one.kind == kind and one.column not in sheet.hidden_columns
    ]
    return sorted(values_at(sheet, cells))


def skip_proposal(aspect: Aspect, sheet: Sheet, source: Cell) -> Choice:
    """Return the proposal to skip a kind of cell."""
    return Choice(
        aspect=aspect, value=SKIP, sheet=sheet.name, source=CellRef(sheet.name, *source), options=(SKIP, READ)
    )


def without_struck(sheet: Sheet, interpreter: Interpreter, findings: list[Finding]) -> Sheet:
    """Apply the choice about struck-out text, and add one finding for each row that has any."""

    def report(row: int, columns: Collection[int], kind: str) -> None:
        cells = ", ".join(f"{letters(at)}{row}" for at in columns)
        findings.append(Finding(code=Code.STRUCK_OUT, at=Place(sheet.name, row), kind=kind, text=cells))

    for number, columns in _by_row(marked(sheet, MarkKind.STRUCK_PART)).items():
        report(number, columns, "part")
    cells = marked(sheet, MarkKind.STRUCK)
    if not cells:
        return sheet
    struck = _by_row(cells)
    actions = _actions(
        sheet, struck, interpreter, interpreter.decide(skip_proposal(Aspect.STRUCK_OUT, sheet, cells[0]))
    )
    for number, action in actions.items():
        report(number, struck[number], action)
    sheet = without_rows(sheet, {number for number, action in actions.items() if action == SKIP_ROW})
    return with_values(sheet, {cell: None for cell in cells if actions[cell[0]] == SKIP})


def _by_row(cells: Collection[Cell]) -> dict[int, list[int]]:
    found = defaultdict(list)
    for row, at in cells:
        found[row].append(at)
    return found


def _actions(sheet: Sheet, struck: Mapping[int, list[int]], interpreter: Interpreter, choice: Choice) -> dict[int, str]:
    """Return for each row whether to skip all of it, to skip its struck-out cells, or to read it."""
    intact = Counter(
        at
        for row in sheet.rows
        for at, value in enumerate(row.values)
        if value and at not in struck.get(row.number, ())
    )
    actions = {}
    for row in (row for row in sheet.rows if row.number in struck):
        columns = {at for at in struck[row.number] if intact[at]}  # A column that is struck out cancels no row.
        filled = {at for at, value in enumerate(row.values) if shown(value).strip(" -") and intact[at]}
        filled.difference_update(sheet.hidden_columns)
        names = _names(row, filled)
        struck_names = [at for at in names if at in columns]
        if chosen(interpreter.given, Aspect.ROW, str(row.number), sheet.name) not in (None, RowRole.REJECTED):
            actions[row.number] = READ if struck_names or filled <= columns else choice.value
        elif filled <= columns or (struck_names and 2 * len(columns & filled) > len(filled)):
            actions[row.number] = READ if choice.value == READ else SKIP_ROW
        elif struck_names:
            at = struck_names[0]
            proposal = replace(
                skip_proposal(Aspect.STRUCK_OUT, sheet, (row.number, at)),
                subject=letters(at),
                value=SKIP_ROW if at == names[0] else SKIP,
                options=(SKIP_ROW, SKIP, READ),
            )
            actions[row.number] = interpreter.ask(proposal, "struck_name").value
        else:
            actions[row.number] = choice.value
    return actions


def _names(row: Row, filled: Collection[int]) -> list[int]:
    """Return the columns that may say what a row is about: that of its first text, then that of its longest."""
    lengths = {at: len(text) for at in sorted(filled) if any(map(str.isalpha, text := shown(row.values[at])))}
    if not lengths:
        return []
    longest = max(lengths, key=lengths.__getitem__)
    return [next((at for at, length in lengths.items() if length >= _MIN_NAME), longest), longest]
