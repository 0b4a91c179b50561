"""Finds the cells of a statistical table that contradict the unit of some values."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.numbers import SCALE_WORD
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.statistics.headings import CATEGORY_LABEL, ValueHeading
from saanphaen.workflows.imports.readers.kinds.statistics.measures import (
    is_percentage,
    is_unit,
    split_unit,
    unit_multiplier,
)
from saanphaen.workflows.imports.readers.pipeline.validation import NONE
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable

MAX_NAME_LENGTH_IN_KEY: Final = 60
_MAX_UNITS_IN_LINE: Final = 4
_SCALE: Final = re.compile(rf"^(?:{SCALE_WORD}|[\d, ])+", re.IGNORECASE)


def units_in(text: str, source: CellRef) -> Iterator[Clue]:
    """Yield each unit that a line of a title, a note or the name of a sheet states."""
    rest = canonical(text)
    if is_unit(rest):
        yield Clue(rest, source, text)
    for _ in range(_MAX_UNITS_IN_LINE):
        rest, unit = split_unit(rest)
        if unit is None:
            return
        yield Clue(unit, source, text)


def rival_units(unit: str, stated: Sequence[Clue], used: Collection[str | None]) -> list[Clue]:
    """Return the stated units that contradict one of the `used` units of a table.

    A unit that some values have contradicts nothing, because a column or row can be an exception to the title. A unit
    that no value has contradicts the table's only unit, a unit that is stated beside it, and itself in another scale.
    Percentages are derived from values in any unit.
    """
    is_general = any(clue.value == unit for clue in stated)
    is_only = all(other == unit or is_percentage(other or "") for other in used)
    if is_percentage(unit) and not is_general:
        return []
    return [
        clue
        for clue in stated
        if not any(other and _may_be_same(clue.value, other) for other in used)
        and (is_general or is_only or _SCALE.sub("", clue.value) == _SCALE.sub("", unit))
    ]


def _may_be_same(first: str, second: str) -> bool:
    """Return whether one unit can be a translation, an abbreviation or a fuller form of the other."""
    if is_percentage(first) or is_percentage(second):
        return is_percentage(first) and is_percentage(second)
    if first.isascii() != second.isascii():
        return True
    if unit_multiplier(first) != unit_multiplier(second):
        return False
    short, long = sorted((first.lower(), second.lower()), key=len)
    letters = iter(long)
    return short in long or ("." in short and all(letter in letters for letter in short.replace(".", "")))


def with_weighed_units(
    table: SheetTable,
    columns: Mapping[int, SheetColumn],
    headings: Mapping[int, ValueHeading],
    interpreter: Interpreter,
) -> dict[int, ValueHeading]:
    """Ask whether the last line of a heading is a unit, if the same line continues the names of other columns.

    ครอบครัว (family) is a unit below "recipients", but part of the name below "to follow". Headings below a shared
    cell are not typed over several lines, so they are no evidence.
    """
    parents = Counter(tuple(columns[position].levels[:-1]) for position in headings)
    endings = {
        position: canonical(levels[-1])
        for position, heading in headings.items()
        if len(levels := columns[position].levels) > 1 and heading.measure and parents[tuple(levels[:-1])] == 1
    }
    units = [position for position, text in endings.items() if is_unit(text) or split_unit(text)[1]]
    names = [
        position
        for position, text in endings.items()
        if not headings[position].unit
        and headings[position].measure.endswith(f" {text}")
        and not (text.isascii() or text.startswith("(") or CATEGORY_LABEL.fullmatch(text))
    ]
    weighed = dict(headings)
    for position in units if len(names) >= len(units) else ():
        word = endings[position]
        if not is_unit(word) or is_percentage(word):
            continue
        name = f"{headings[position].measure} {word}"
        own, other = (CellRef(table.sheet.name, max(table.header_rows), at) for at in (position, names[0]))
        proposal = InterpretationChoice(
            aspect=Aspect.UNIT,
            subject=re.sub("[@=]", "", f"{NONE}/{name[:MAX_NAME_LENGTH_IN_KEY]}"),
            sheet=table.sheet.name,
            value=NONE if len(names) > len(units) else word,
            source=own,
        )
        clues = [Clue(word, own, columns[position].heading), Clue(NONE, other, columns[names[0]].heading)]
        unit = interpreter.weigh(proposal, clues, "unit_or_name", text=word).value
        if unit != word:
            weighed[position] = replace(headings[position], measure=name, unit=None if unit == NONE else unit)
    return weighed
