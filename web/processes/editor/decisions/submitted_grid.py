"""What the grid of a decision sends: the table as it was typed, in FEEL."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import MultiDict

from engine import Grid, GridColumn, GridRule
from web.core.text.labels import HIT_POLICIES
from web.core.text.typed_text import whole
from web.processes.text.expressions.known_values import Known, KnownValue
from web.processes.text.tables.cells import DATE, NUMBER, TEXT, YES_NO, shown_cell, unit_of, words_of, written_cell

Typed = MultiDict[str, str]
TYPES: Final[dict[str, LazyString]] = {
    TEXT: _l("text"),
    NUMBER: _l("number"),
    YES_NO: _l("yes or no"),
    DATE: _l("date"),
}
_TYPE_OF: Final = {"choice": TEXT, "text": TEXT, "yes-no": YES_NO, "number": NUMBER, "date": DATE}
_COLLECT: Final = "COLLECT "
LONGEST: Final = 2_000
"""Characters of one cell."""


def mark_of(grid: Grid, known: Known) -> str:
    """Return by what a page tells later whether a table still says what it showed, the words of its values included."""
    words = [sorted(words_of(column, known).items()) for column in grid.inputs]
    return hashlib.sha256(repr((grid, words)).encode()).hexdigest()[:16]


def cell_name(rule: str, column: str) -> str:
    """Return the name of a cell's input."""
    return f"cell:{rule}:{column}"


def otherwise_name(column: str) -> str:
    """Return the name of the input for what comes of a table when no rule fits."""
    return f"otherwise:{column}"


def column_for(value: KnownValue) -> GridColumn:
    """Return a new column that looks at a value."""
    return GridColumn(label=value.label, text=value.name, type=_TYPE_OF.get(value.kind, ""))


def typed_grid(typed: Typed, grid: Grid, known: Known) -> Grid:
    """Return a table with what was typed into it; what was not sent, or says the same, stays as it is written."""
    inputs = tuple(_column(typed, column) for column in grid.inputs)
    outputs = tuple(_output(typed, column) for column in grid.outputs)
    policy = typed.get("policy", "")
    policy = policy if policy in HIT_POLICIES else f"{grid.hit_policy} {grid.aggregation}".strip()
    collects = policy.startswith(_COLLECT)

    def typed_rule(rule: GridRule) -> GridRule:
        def entered(column: GridColumn) -> str | None:
            return typed.get(cell_name(rule.id, column.id))

        asked = zip(_whole(rule.inputs, inputs), grid.inputs, inputs, strict=True)
        given = zip(_whole(rule.outputs, outputs), grid.outputs, outputs, strict=True)
        return replace(
            rule,
            inputs=tuple(_cell(entered(old), text, old, new, known) for text, old, new in asked),
            outputs=tuple(_cell(entered(old), text, old, new, None) for text, old, new in given),
            remark=_said(typed, cell_name(rule.id, "remark"), rule.remark),
        )

    return replace(
        grid,
        name=whole(typed.get("name", "").strip(), LONGEST) or grid.name,
        hit_policy=_COLLECT.strip() if collects else policy,
        aggregation=policy.removeprefix(_COLLECT) if collects else "",
        inputs=inputs,
        outputs=outputs,
        rules=tuple(map(typed_rule, grid.rules)),
    )


def _column(typed: Typed, column: GridColumn) -> GridColumn:
    names = ("label", "text", "type", "values")
    said = {name: _said(typed, f"{name}:{column.id}", getattr(column, name)) for name in names}
    return replace(column, **said)


def _output(typed: Typed, before: GridColumn) -> GridColumn:
    column = _column(typed, before)
    return replace(
        column, otherwise=_cell(typed.get(otherwise_name(column.id)), before.otherwise, before, column, None)
    )


def _whole(cells: Sequence[str], columns: Sequence[GridColumn]) -> Sequence[str]:
    """Return a cell for each column, also of a rule that has fewer or more."""
    return [*cells, *[""] * len(columns)][: len(columns)]


def _cell(entered: str | None, text: str, before: GridColumn, now: GridColumn, known: Known | None) -> str:
    """Return a cell in FEEL; one that was not sent, or says the same in a column of the same kind, stays."""
    is_test = known is not None
    old, new = ((column, words_of(column, known or {})) for column in (before, now))
    shown = shown_cell(text, old[0].type, is_test=is_test, words=old[1])
    if entered is None or (entered.strip() == shown and (old[0].type, old[1]) == (new[0].type, new[1])):
        return text
    return written_cell(
        whole(entered, LONGEST), new[0].type, is_test=is_test, words=new[1], unit=unit_of(now, known or {})
    )


def _said(typed: Typed, name: str, present: str) -> str:
    entered = typed.get(name)
    return (
        present if entered is None or entered.strip() == " ".join(present.split()) else whole(entered.strip(), LONGEST)
    )
