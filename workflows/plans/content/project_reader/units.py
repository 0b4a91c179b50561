"""Decides whether the amounts of a table are in baht, thousands or millions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import islice
from statistics import median_high
from typing import Final

from workflows.core.money import SATANG_PER_BAHT
from workflows.core.numbers import format_trimmed
from workflows.imports.readers.figures import Cells
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, Origin
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import CheckKind, Outcome
from workflows.imports.readers.sheets import letters
from workflows.imports.readers.tables import Column
from workflows.imports.readers.values.amounts import SMALL, named_scale, read_number
from workflows.imports.readers.values.scales import in_unit
from workflows.plans.content.project_reader.suggested_choices import SAMPLE_SIZE, Proposals
from workflows.plans.content.project_reader.totals import Total

Declared = tuple[int, CellRef]
"""A unit in baht, with the cell that declares it."""

IMPOSSIBLE_BAHT: Final = 10_000_000_000
"""A province's own yearly budget is a few hundred million baht, so no project of its plan is likely to cost this."""
_UNUSUAL_BAHT: Final = 200_000_000  # for the median project
_LEAST_UNDECLARED: Final = 10_000  # Smaller figures are as likely to be thousands.
_SCALES: Final = {"baht": 1, "thousand": 1_000, "million": 1_000_000}


def decide_scales(
    columns: Sequence[Column], rows: Sequence[Cells], declared: Declared | None, section: str, proposals: Proposals
) -> dict[int, int]:
    """Return each column's unit in baht. A heading takes precedence over a title or note."""
    own = {one.at: (scale, proposals.heading_of(one)) for one in columns if (scale := _own_scale(one))}
    common = next(iter(own.values()), None)
    common = declared if declared and len(own) < len(columns) else common
    others = {at: unit for at, unit in own.items() if common and unit[0] != common[0]}
    shared = [one.at for one in columns if one.at not in others]
    scales = dict.fromkeys(shared, _decide(shared, rows, common, section, proposals)) if shared else {}
    return scales | {at: _decide([at], rows, unit, letters(at) + section, proposals) for at, unit in others.items()}


def confirm_units(totals: Sequence[Total], interpreter: Interpreter) -> None:
    """An assumed unit is confirmed by a matching total that names its own, as in เป็นเงิน 60,000 บาท."""
    stated = {total.source for total in totals if total.statement and total.statement.amounts}
    checks = [one for one in interpreter.checks if one.kind is CheckKind.MONEY and one.source in stated]
    failed = {one.source.sheet for one in checks if not one.agrees}
    proofs = {one.source.sheet: one.source for one in checks if one.source.sheet not in failed}
    for choice in interpreter.result(Outcome(0)).choices if proofs else ():
        if choice.aspect is Aspect.MONEY_UNIT and choice.origin is Origin.ASSUMED and choice.sheet in proofs:
            interpreter.decide(replace(choice, origin=Origin.CHECKED, source=proofs[choice.sheet]))


def _own_scale(column: Column) -> int | None:
    return next(filter(None, map(named_scale, [*reversed(column.levels), column.heading])), None)


def _decide(
    columns: Sequence[int], rows: Sequence[Cells], declared: Declared | None, subject: str, proposals: Proposals
) -> int:
    """Ask if the unit makes the median amount implausible. Amounts with a unit of their own are no evidence."""
    scale, source = declared or (1, None)
    cells = [
        (CellRef(row.at.sheet, row.at.row, at), row.values[at])
        for at in columns
        for row in islice((one for one in rows if at in one.values), SAMPLE_SIZE)
    ]
    numbers = [(number, at) for at, value in cells if (number := read_number(in_unit(value, scale))) and number > 0]
    options = _SCALES if scale in _SCALES.values() else {**_SCALES, str(scale): scale}
    name = next(name for name, baht in options.items() if baht == scale)
    if not numbers:
        source = source or next((at for at, _value in cells), None)
        return options[proposals.decide(Aspect.MONEY_UNIT, name, source, subject=subject, options=options)]
    typical = median_high(number for number, _at in numbers)
    baht = typical * scale
    # A small number below a heading in millions is what a list of large projects looks like.
    is_large = baht >= IMPOSSIBLE_BAHT or (scale > 1 and baht >= _UNUSUAL_BAHT and typical * SATANG_PER_BAHT >= SMALL)
    if not is_large and baht >= (SMALL // SATANG_PER_BAHT if declared else _LEAST_UNDECLARED):
        return options[proposals.decide(Aspect.MONEY_UNIT, name, source, subject=subject, options=options)]
    value = proposals.ask(
        "amounts_too_large" if is_large else "amounts_too_small",
        Aspect.MONEY_UNIT,
        "baht" if baht >= IMPOSSIBLE_BAHT else name,
        source or next(at for number, at in numbers if number == typical),
        subject=subject,
        options=options,
        origin=Origin.FILE if declared else Origin.ASSUMED,
        text=format_trimmed(baht),
    )
    return options[value]
