"""Decides whether the amounts of a table are in baht, thousands or millions.

`guesses.decide` records a guess, and `guesses.ask` also makes it a question. Both return the user's choice instead,
if there is one. A `section` or `subject` names the part of the sheet to which the choice applies.

The unit comes from the cell, its heading, or a declaration in a title, note or sheet name. An amount that a text
merely mentions is no declaration. Conflicting units are a question, and so are implausible amounts, such as a median
below 1,000 baht.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import islice
from statistics import median_high
from typing import Final

from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.imports.readers.figures import RowCells
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import CheckKind, InterpretationOutcome
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import SAMPLE_SIZE, TableGuesses
from saanphaen.workflows.imports.readers.kinds.projects.totals import Total
from saanphaen.workflows.imports.readers.sheets import CellRef, column_to_letters
from saanphaen.workflows.imports.readers.tables import SheetColumn
from saanphaen.workflows.imports.readers.values.amounts import (
    MIN_PROJECT_SATANG,
    declared_scale,
    named_scale,
    read_number,
)
from saanphaen.workflows.imports.readers.values.scales import MONEY_UNITS, in_unit

IMPOSSIBLE_BAHT: Final = 10_000_000_000
"""A province's own yearly budget is a few hundred million baht, so no project of its plan is likely to cost this."""
_UNUSUAL_BAHT: Final = 200_000_000  # for the median project
_MIN_UNDECLARED_BAHT: Final = 10_000  # Smaller figures are as likely to be thousands.


def unit_clues(texts: Iterable[tuple[str, CellRef]]) -> list[Clue]:
    """Return the units of money that some titles, notes or names of sheets declare."""
    return [Clue(_unit_name(scale), source, text) for text, source in texts if (scale := declared_scale(text))]


def decide_scales(
    columns: Sequence[SheetColumn],
    rows: Sequence[RowCells],
    declared: Sequence[Clue],
    section: str,
    guesses: TableGuesses,
) -> dict[int, int]:
    """Return each column's unit in baht. `declared` holds the clues from titles, notes and the sheet's name.

    A heading can make an exception from the declared unit. If all headings do, they contradict the declaration.
    """
    headed = {
        column.at: Clue(_unit_name(scale), guesses.heading_of(column), column.heading)
        for column in columns
        if (scale := _heading_scale(column))
    }
    if declared and (len(headed) < len(columns) or declared[0].value in {clue.value for clue in headed.values()}):
        common = [*(clue for clue in headed.values() if clue.value == declared[0].value), *declared]
    else:
        common = [*islice(headed.values(), 1), *declared]
    differing = {index: clue for index, clue in headed.items() if clue.value != common[0].value}
    shared = [column.at for column in columns if column.at not in differing]
    scales = dict.fromkeys(shared, _decide_scale(shared, rows, common, section, guesses)) if shared else {}
    scales |= {
        index: _decide_scale([index], rows, [clue], column_to_letters(index) + section, guesses)
        for index, clue in differing.items()
    }
    guesses.record_scales(scales)
    return scales


def confirm_units(totals: Sequence[Total], interpreter: Interpreter) -> None:
    """Confirm an assumed unit if a matching total states its own unit, as in เป็นเงิน 60,000 บาท."""
    stated = {total.source for total in totals if total.statement and total.statement.amounts}
    checks = [check for check in interpreter.checks if check.kind is CheckKind.MONEY and check.source in stated]
    failed = {check.source.sheet for check in checks if not check.agrees}
    proofs = {check.source.sheet: check.source for check in checks if check.source.sheet not in failed}
    if not proofs:
        return
    for choice in interpreter.result(InterpretationOutcome(0)).choices:
        if choice.aspect is Aspect.MONEY_UNIT and choice.origin is ChoiceOrigin.ASSUMED and choice.sheet in proofs:
            interpreter.decide(replace(choice, origin=ChoiceOrigin.CHECKED, source=proofs[choice.sheet]))


def _unit_name(scale: int) -> str:
    return next((name for name, baht in MONEY_UNITS.items() if baht == scale), str(scale))


def _heading_scale(column: SheetColumn) -> int | None:
    return next(filter(None, map(named_scale, [*reversed(column.levels), column.heading])), None)


def _decide_scale(
    columns: Sequence[int], rows: Sequence[RowCells], declared: Sequence[Clue], subject: str, guesses: TableGuesses
) -> int:
    """Return the unit of some columns in baht, asking if its clues conflict or the median amount is implausible.

    Amounts that state their own unit are not used as evidence.
    """
    options = {**MONEY_UNITS, **{clue.value: int(clue.value) for clue in declared if clue.value not in MONEY_UNITS}}
    if len({clue.value for clue in declared}) > 1:
        return options[guesses.weigh(Aspect.MONEY_UNIT, declared, subject=subject, options=options)]
    name, source = (declared[0].value, declared[0].source) if declared else ("baht", None)
    scale = options[name]
    cells = [
        (CellRef(row.at.sheet, row.at.row, column), row.values[column])
        for column in columns
        for row in islice((candidate for candidate in rows if column in candidate.values), SAMPLE_SIZE)
    ]
    numbers = [(number, cell) for cell, value in cells if (number := read_number(in_unit(value, scale))) and number > 0]
    if not numbers:
        source = source or next((cell for cell, _value in cells), None)
        return options[guesses.decide(Aspect.MONEY_UNIT, name, source, subject=subject, options=options)]
    typical = median_high(number for number, _cell in numbers)
    baht = typical * scale
    # A small number below a heading in millions is what a list of large projects looks like.
    is_large = baht >= IMPOSSIBLE_BAHT or (
        scale > 1 and baht >= _UNUSUAL_BAHT and typical * SATANG_PER_BAHT >= MIN_PROJECT_SATANG
    )
    if not is_large and baht >= (MIN_PROJECT_SATANG // SATANG_PER_BAHT if declared else _MIN_UNDECLARED_BAHT):
        return options[guesses.decide(Aspect.MONEY_UNIT, name, source, subject=subject, options=options)]
    answer = guesses.ask(
        "amounts_too_large" if is_large else "amounts_too_small",
        Aspect.MONEY_UNIT,
        "baht" if baht >= IMPOSSIBLE_BAHT else name,
        source or next(cell for number, cell in numbers if number == typical),
        subject=subject,
        options=options,
        origin=ChoiceOrigin.FILE if declared else ChoiceOrigin.ASSUMED,
        text=format_trimmed(baht),
    )
    return options[answer]
