"""Puts the texts that a user has typed into the cells of an imported file.

This overrules whatever a reader infers from one cell, such as a misspelt area, a date or a ditto mark.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.imports.readers.cells.editing import with_values
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    choice_key,
    get_chosen_value,
    split_key,
)
from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS, CellRef, OpenedFile, Sheet, column_to_letters

_ADDRESS: Final = re.compile(r"([A-Z]{1,3})([1-9][0-9]{0,6})")


def find_cell(sheet: Sheet, address: str) -> CellRef | None:
    """Return the cell at an address such as `D7`, unless its row is empty or its column is hidden."""
    match = _ADDRESS.fullmatch(address)
    if match is None or int(match[2]) not in (row.number for row in sheet.rows):
        return None
    column = next((index for index in range(MAX_COLUMNS) if column_to_letters(index) == match[1]), None)
    return None if column is None or column in sheet.hidden_columns else CellRef(sheet.name, int(match[2]), column)


def remaining_corrections(
    opened: OpenedFile, choices: Choices, applied: Iterable[InterpretationChoice]
) -> Iterator[InterpretationChoice]:
    """Yield the corrections of cells, except those that the reader has `applied` itself.

    A reader gives its own meaning to the answer about a doubtful cell, such as which of several ticks counts.
    """
    handled = {choice_key(choice.aspect, choice.subject, name) for choice in applied for name in (choice.sheet, None)}
    for key, text in choices.items():
        aspect, address, name = split_key(key)
        if aspect is not Aspect.CELL or key in handled or text == "keep":
            continue
        for sheet in opened.sheets:
            applies = name in (None, sheet.name) and get_chosen_value(choices, aspect, address, sheet.name) == text
            if applies and (cell := find_cell(sheet, address)):
                yield InterpretationChoice(
                    aspect=aspect, subject=address, sheet=sheet.name, value=text, origin=ChoiceOrigin.USER, source=cell
                )


def with_corrections(opened: OpenedFile, corrections: Sequence[InterpretationChoice]) -> OpenedFile:
    """Return a file with the typed texts. A corrected cell is no longer struck out, invisible or uncomputed."""
    sheets = []
    for sheet in opened.sheets:
        texts = {
            (cell.row, cell.column): choice.value
            for choice in corrections
            if (cell := choice.source) and cell.sheet == sheet.name and cell.row and cell.column is not None
        }
        marks = [mark for mark in sheet.marks if (mark.row, mark.column) not in texts]
        uncomputed = [position for position in sheet.uncomputed if position not in texts]
        sheets.append(replace(with_values(sheet, texts), marks=marks, uncomputed=uncomputed))
    return replace(opened, sheets=sheets)
