"""Converts the submitted form of the decision table editor to a table (a `Grid`) with FEEL cells.

The editor shows each cell as readable text, while the DMN file stores a FEEL expression. `variables` describes the
process variables that the table can read, including the labels of their choices.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import MultiDict

from saanphaen.engine import Grid, GridColumn, GridRule
from saanphaen.web.core.text.labels import HIT_POLICIES
from saanphaen.web.core.text.typed_text import validate_text_length
from saanphaen.web.processes.text.expressions.known_values import KnownValue, KnownValuesByName
from saanphaen.web.processes.text.tables.cells import (
    DATE,
    NUMBER,
    TEXT,
    TYPES_BY_KIND,
    YES_NO,
    column_choice_labels,
    column_type,
    read_cell,
    show_cell,
)

SubmittedForm = MultiDict[str, str]
TYPES: Final[dict[str, LazyString]] = {
    TEXT: _l("text"),
    NUMBER: _l("number"),
    YES_NO: _l("yes or no"),
    DATE: _l("date"),
}
# The form submits this hit policy together with its aggregation, as in "COLLECT SUM".
_COLLECT: Final = "COLLECT "
MAX_CELL_LENGTH: Final = 2_000
"""The maximum number of characters in one cell."""


def table_hash(grid: Grid, variables: KnownValuesByName) -> str:
    """Return a hash of a table and its choice labels, with which a page detects later changes."""
    choice_labels = [sorted(column_choice_labels(column, variables).items()) for column in grid.inputs]
    return hashlib.sha256(repr((grid, choice_labels)).encode()).hexdigest()[:16]


def cell_name(rule: str, column: str) -> str:
    """Return the name of a cell's input."""
    return f"cell:{rule}:{column}"


def otherwise_name(column: str) -> str:
    """Return the name of the input for a column's default output, which applies when no rule matches."""
    return f"otherwise:{column}"


def column_for(value: KnownValue) -> GridColumn:
    """Return a new input column that reads a variable."""
    return GridColumn(label=value.label, text=value.name, type=TYPES_BY_KIND.get(value.kind, ""))


def apply_submitted_values(form_data: SubmittedForm, grid: Grid, variables: KnownValuesByName) -> Grid:
    """Apply the submitted values to a table. Cells that are absent or unchanged keep their exact FEEL text."""
    inputs = tuple(_updated_column(form_data, column) for column in grid.inputs)
    outputs = tuple(_updated_output_column(form_data, column) for column in grid.outputs)
    policy = form_data.get("policy", "")
    policy = policy if policy in HIT_POLICIES else f"{grid.hit_policy} {grid.aggregation}".strip()
    collects = policy.startswith(_COLLECT)

    def updated_rule(rule: GridRule) -> GridRule:
        def entered(column: GridColumn) -> str | None:
            return form_data.get(cell_name(rule.id, column.id))

        input_cells = zip(_fit_to_columns(rule.inputs, inputs), grid.inputs, inputs, strict=True)
        output_cells = zip(_fit_to_columns(rule.outputs, outputs), grid.outputs, outputs, strict=True)
        return replace(
            rule,
            inputs=tuple(_updated_cell(entered(old), text, old, new, variables) for text, old, new in input_cells),
            outputs=tuple(_updated_cell(entered(old), text, old, new, None) for text, old, new in output_cells),
            remark=_submitted_text(form_data, cell_name(rule.id, "remark"), rule.remark),
        )

    return replace(
        grid,
        name=validate_text_length(form_data.get("name", "").strip(), MAX_CELL_LENGTH) or grid.name,
        hit_policy=_COLLECT.strip() if collects else policy,
        aggregation=policy.removeprefix(_COLLECT) if collects else "",
        inputs=inputs,
        outputs=outputs,
        rules=tuple(map(updated_rule, grid.rules)),
    )


def _updated_column(form_data: SubmittedForm, column: GridColumn) -> GridColumn:
    names = ("label", "text", "type", "values")
    attributes = {name: _submitted_text(form_data, f"{name}:{column.id}", getattr(column, name)) for name in names}
    return replace(column, **attributes)


def _updated_output_column(form_data: SubmittedForm, before: GridColumn) -> GridColumn:
    column = _updated_column(form_data, before)
    return replace(
        column,
        otherwise=_updated_cell(form_data.get(otherwise_name(column.id)), before.otherwise, before, column, None),
    )


def _fit_to_columns(cells: Sequence[str], columns: Sequence[GridColumn]) -> Sequence[str]:
    """Pad or truncate a rule's cells so that there is one for each column."""
    return [*cells, *[""] * len(columns)][: len(columns)]


def _updated_cell(
    entered: str | None, text: str, before: GridColumn, after: GridColumn, variables: KnownValuesByName | None
) -> str:
    """Return a cell's FEEL text. It is preserved if the cell was not submitted, or it and its column are unchanged."""
    # Callers pass variables only for input cells, which hold tests (conditions).
    old_notation, new_notation = (
        (column_type(column, variables or {}), column_choice_labels(column, variables or {}))
        for column in (before, after)
    )
    # A text in a column of another type was not understood, or came from a file, so it is read again.
    is_unread = text.startswith('"') and new_notation[0] in {NUMBER, DATE, YES_NO}
    if entered is None or (
        entered.strip() == show_cell(text, before, variables) and old_notation == new_notation and not is_unread
    ):
        return text
    return read_cell(validate_text_length(entered, MAX_CELL_LENGTH), after, variables)


def _submitted_text(form_data: SubmittedForm, name: str, current: str) -> str:
    """Return an input's submitted text, or the current text if the input is absent or unchanged."""
    entered = form_data.get(name)
    if entered is None or entered.strip() == " ".join(current.split()):
        return current
    return validate_text_length(entered.strip(), MAX_CELL_LENGTH)
