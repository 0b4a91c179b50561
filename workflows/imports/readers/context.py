"""Reads values that an imported sheet's name or title states for all rows, such as their office or date.

The `Interpreter` records each proposed value, and replaces it with the user's choice if there is one.
"""

from __future__ import annotations

from typing import Final, NamedTuple

from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable

NO_CONTEXT: Final = "none"


class Title(NamedTuple):
    """A text and the place that it came from."""

    text: str
    source: CellRef


def titles_of(table: SheetTable) -> list[Title]:
    """Return the texts above a table, nearest first, and then the name of its sheet."""
    sheet = table.sheet
    titles = [Title(text, cell) for cell, text in reversed(table.titles)]
    return [*titles, Title(sheet.name, CellRef(sheet.name))] if sheet.name else titles


def ask_context(interpreter: Interpreter, table: SheetTable, field: str, guess: str, reason: str) -> str:
    """Return the value of a field that the sheet's name may give, and ask the user to confirm the guess."""
    sheet = table.sheet.name
    proposal = InterpretationChoice(
        aspect=Aspect.CONTEXT,
        subject=field,
        sheet=sheet,
        value=guess,
        origin=ChoiceOrigin.ASSUMED,
        source=CellRef(sheet),
        options=(guess, NO_CONTEXT),
    )
    value = interpreter.ask(proposal, reason).value
    return "" if value == NO_CONTEXT else value


def decide_context(interpreter: Interpreter, table: SheetTable, field: str, stated: Title | None) -> str:
    """Return the value of a field that has no column: what the user typed, what a title states, or nothing."""
    proposal = InterpretationChoice(
        aspect=Aspect.CONTEXT,
        subject=field,
        sheet=table.sheet.name,
        value=stated.text if stated else NO_CONTEXT,
        origin=ChoiceOrigin.FILE if stated else ChoiceOrigin.ASSUMED,
        source=stated.source if stated else None,
    )
    value = interpreter.decide(proposal).value
    return "" if value == NO_CONTEXT else value
