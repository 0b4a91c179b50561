"""The stamp on each line of a workbook of ours: on return it tells which cells were changed there, and which here."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from workflows.plans.content.imports.lines import MONEY, TOTAL, Line, Value, compared
from workflows.plans.content.objects.codec import dumps
from workflows.plans.content.objects.merging import years_conflict

_ROW, _NAME, _VALUE = 12, 4, 6
_CELL: Final = _NAME + _VALUE


def stamp_of(cells: Mapping[str, Value]) -> str:
    """Return the mark of a whole line, and behind a point those of its cells."""
    said = {name: text for name, value in cells.items() if (text := compared(value))}
    marks = sorted(_mark(name, _NAME) + _mark(text, _VALUE) for name, text in said.items())
    return f"v{_mark(dumps(said), _ROW)}.{''.join(marks)}"


def is_as_stamped(cells: Mapping[str, Value], stamp: str) -> bool:
    """Tell whether a line says what it said when it went out."""
    return stamp_of(cells).partition(".")[0] == stamp.partition(".")[0]


def changed_since(cells: Mapping[str, Value], stamp: str, names: Mapping[str, object]) -> set[str]:
    """Return those of some cells that have changed since; all, where the stamp knows only the whole line."""
    if "." not in stamp:
        return set() if is_as_stamped(cells, stamp) else set(names)
    had = _cell_marks(stamp)
    texts = {name: compared(cells.get(name)) for name in names}
    return {name for name, text in texts.items() if had.get(_mark(name, _NAME), "") != (text and _mark(text, _VALUE))}


def caught_up(line: Line, present: Mapping[str, Value]) -> Line:
    """Return a line whose untouched cells say what the plan says now; an untouched sum follows its years."""
    touched = changed_since(line.cells, line.stamp, line.cells)
    cells = {name: value if name in touched else present.get(name) for name, value in line.cells.items()}
    if TOTAL in cells and _is_sum(present) and (TOTAL not in touched or _is_sum(line.cells)):
        cells[TOTAL] = None
    return replace(line, cells=cells)


def conflicting_years(line: Line, present: Mapping[str, Value]) -> dict[str, Value]:
    """Return the line's amounts for all years if they cannot be merged with the plan's year by year."""
    had = _cell_marks(line.stamp)
    years = (name for name in (*line.cells, *present) if name.startswith(f"{MONEY}."))
    names = [name for name in years if name in line.cells or _mark(name, _NAME) not in had]  # not deleted columns
    base = {name: had.get(_mark(name, _NAME)) for name in names}
    yours, theirs = (
        {name: _mark(text, _VALUE) for name in names if (text := compared(side.get(name)))}
        for side in (line.cells, present)
    )
    return {name: line.cells.get(name) for name in names} if years_conflict(base, yours, theirs) else {}


def _cell_marks(stamp: str) -> dict[str, str]:
    marks = stamp.partition(".")[2]
    return {marks[at : at + _NAME]: marks[at + _NAME : at + _CELL] for at in range(0, len(marks), _CELL)}


def _is_sum(cells: Mapping[str, Value]) -> bool:
    years = (one for name, one in cells.items() if name.startswith(f"{MONEY}.") and isinstance(one, int))
    return (cells.get(TOTAL) or 0) == sum(years)


def _mark(text: str, signs: int) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:signs]
