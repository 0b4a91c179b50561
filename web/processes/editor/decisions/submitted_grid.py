"""Converts the submitted form of the decision table editor to a table with FEEL cells."""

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
"""The maximum number of characters in one cell."""


def mark_of(grid: Grid, known: Known) -> str:
    """Return a hash of a table and its choice labels, with which a page detects later changes."""
    choice_labels = [sorted(words_of(column, known).items()) for column in grid.inputs]
    return hashlib.sha256(repr((grid, choice_labels)).encode()).hexdigest()[:16]


def cell_name(rule: str, column: str) -> str:
    """Return the name of a cell's input."""
    return f"cell:{rule}:{column}"


def otherwise_name(column: str) -> str:
    """Return the name of the input for a column's default output, which applies when no rule matches."""
    return f"otherwise:{column}"


def column_for(value: KnownValue) -> GridColumn:
    """Return a new input column that reads a variable."""
    return GridColumn(label=value.label, text=value.name, type=_TYPE_OF.get(value.kind, ""))


def typed_grid(typed: Typed, grid: Grid, known: Known) -> Grid:
    """Apply the submitted values to a table. Cells that are absent or unchanged keep their exact FEEL text."""
    inputs = tuple(_column(typed, column) for column in grid.inputs)
    outputs = tuple(_output(typed, column) for column in grid.outputs)
    policy = typed.get("policy", "")
    policy = policy if policy in HIT_POLICIES else f"{grid.hit_policy} {grid.aggregation}".strip()
    collects = policy.startswith(_COLLECT)

    def typed_rule(rule: GridRule) -> GridRule:
        def entered(column: GridColumn) -> str | None:
            return typed.get(cell_name(rule.id, column.id))

        input_cells = zip(_whole(rule.inputs, inputs), grid.inputs, inputs, strict=True)
        output_cells = zip(_whole(rule.outputs, outputs), grid.outputs, outputs, strict=True)
        return replace(
            rule,
            inputs=tuple(_cell(entered(old), text, old, new, known) for text, old, new in input_cells),
            outputs=tuple(_cell(entered(old), text, old, new, None) for text, old, new in output_cells),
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
    attributes = {name: _said(typed, f"{name}:{column.id}", getattr(column, name)) for name in names}
    return replace(column, **attributes)


def _output(typed: Typed, before: GridColumn) -> GridColumn:
    column = _column(typed, before)
    return replace(
        column, otherwise=_cell(typed.get(otherwise_name(column.id)), before.otherwise, before, column, None)
    )


def _whole(cells: Sequence[str], columns: Sequence[GridColumn]) -> Sequence[str]:
    """Pad or truncate a rule's cells so that there is one for each column."""
    return [*cells, *[""] * len(columns)][: len(columns)]


def _cell(entered: str | None, text: str, before: GridColumn, after: GridColumn, known: Known | None) -> str:
    """Return a cell's FEEL text. It is preserved if the cell was not submitted, or it and its column are unchanged."""
    is_test = known is not None
    old_labels = words_of(before, known or {})
    new_labels = words_of(after, known or {})
    display_text = shown_cell(text, before.type, is_test=is_test, words=old_labels)
    if entered is None or (entered.strip() == display_text and (before.type, old_labels) == (after.type, new_labels)):
        return text
    return written_cell(
        whole(entered, LONGEST), after.type, is_test=is_test, words=new_labels, unit=unit_of(after, known or {})
    )


def _said(typed: Typed, name: str, current: str) -> str:
    """Return an input's submitted text, or the current text if the input is absent or unchanged."""
    entered = typed.get(name)
    if entered is None or entered.strip() == " ".join(current.split()):
        return current
    return whole(entered.strip(), LONGEST)
