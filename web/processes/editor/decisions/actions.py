"""The actions of the decision table editor: adding, removing and moving rules and columns, and pasting cells.

A `Grid` is a DMN decision table, and each rule is one row. Input cells hold conditions (tests) and output cells hold
results. A `side` is either "inputs" or "outputs".
"""

from __future__ import annotations

import csv
import io
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Grid, GridColumn, GridRule
from saanphaen.web.core.text.typed_text import validate_text_length
from saanphaen.web.processes.editor.decisions.submitted_grid import MAX_CELL_LENGTH, TYPES, SubmittedForm, column_for
from saanphaen.web.processes.text.expressions.known_values import KnownValuesByName
from saanphaen.web.processes.text.tables.cells import TEXT, read_cell

MAX_RULES: Final = 1_000
_TOO_MANY: Final = _l("because a table is limited to 1,000 rules.")
_TOO_LONG: Final = _l(
    "because a cell in the next row is longer than 2,000 characters. Shorten it, and paste the rest again."
)


@dataclass(frozen=True, slots=True)
class ActionParams:
    """The input of an action: the target rule or column, the submitted form, and the known variables."""

    # The ID of a rule or column or, for pasting, `cell:<rule ID>:<column ID>`.
    target: str
    form_data: SubmittedForm
    variables: KnownValuesByName


@dataclass(frozen=True, slots=True)
class TableAction:
    """A structural change to a table, and the message that confirms it."""

    do: Callable[[Grid, ActionParams], Grid]
    success_message: LazyString | str = ""


def _with_columns(grid: Grid, side: str, columns: Sequence[GridColumn]) -> Grid:
    """Return a table with new input or output columns, with each rule's cells rearranged to match."""
    old_ids = [column.id for column in getattr(grid, side)]

    def sorted_cells(cells: Sequence[str]) -> tuple[str, ...]:
        cells_by_column = dict(zip(old_ids, cells, strict=False))
        return tuple(cells_by_column.get(column.id, "") for column in columns)

    if side == "inputs":
        rules = tuple(replace(rule, inputs=sorted_cells(rule.inputs)) for rule in grid.rules)
        return replace(grid, rules=rules, inputs=tuple(columns))
    rules = tuple(replace(rule, outputs=sorted_cells(rule.outputs)) for rule in grid.rules)
    return replace(grid, rules=rules, outputs=tuple(columns))


def _side_of(grid: Grid, target: str) -> str:
    return "outputs" if any(column.id == target for column in grid.outputs) else "inputs"


def _shift(entries: Iterable[Any], target: str, offset: int) -> tuple[Any, ...]:
    """Return columns or rules with the target moved by one position, unless it is already at that end."""
    reordered = list(entries)
    position = next((index for index, entry in enumerate(reordered) if entry.id == target), -1)
    if position >= 0 and 0 <= position + offset < len(reordered):
        reordered[position], reordered[position + offset] = reordered[position + offset], reordered[position]
    return tuple(reordered)


def _shift_rule(offset: int) -> Callable[[Grid, ActionParams], Grid]:
    return lambda grid, params: replace(grid, rules=_shift(grid.rules, params.target, offset))


def _shift_column(offset: int) -> Callable[[Grid, ActionParams], Grid]:
    def shift(grid: Grid, params: ActionParams) -> Grid:
        side = _side_of(grid, params.target)
        return _with_columns(grid, side, _shift(getattr(grid, side), params.target, offset))

    return shift


def _new_input(grid: Grid, params: ActionParams) -> Grid:
    """Add an input column for the selected known variable."""
    variable = params.variables.get(params.form_data.get("new_inputs", ""))
    return grid if variable is None else _with_columns(grid, "inputs", [*grid.inputs, column_for(variable)])


def _new_output(grid: Grid, params: ActionParams) -> Grid:
    name = validate_text_length(params.form_data.get("new_outputs", "").strip(), MAX_CELL_LENGTH)
    kind = params.form_data.get("new_type", TEXT)
    column = GridColumn(label=name, text=name, type=kind if kind in TYPES else TEXT)
    return _with_columns(grid, "outputs", [*grid.outputs, column]) if name else grid


def _new_rule(grid: Grid, params: ActionParams) -> Grid:
    """Insert an empty rule after the target rule, or at the end."""
    index = next(
        (number for number, rule in enumerate(grid.rules, start=1) if rule.id == params.target), len(grid.rules)
    )
    if len(grid.rules) >= MAX_RULES:
        return grid
    rule = GridRule(inputs=("",) * len(grid.inputs), outputs=("",) * len(grid.outputs))
    return replace(grid, rules=(*grid.rules[:index], rule, *grid.rules[index:]))


def _remove_target(grid: Grid, params: ActionParams) -> Grid:
    """Remove a rule or a column. The last output column stays, because a table needs a result."""
    rules = tuple(rule for rule in grid.rules if rule.id != params.target)
    side = _side_of(grid, params.target)
    columns = [column for column in getattr(grid, side) if column.id != params.target]
    if side == "outputs" and not columns:
        return replace(grid, rules=rules)
    return _with_columns(replace(grid, rules=rules), side, columns)


def _paste(grid: Grid, params: ActionParams) -> Grid:
    """Paste spreadsheet rows starting at the target cell, adding rules as needed."""
    columns = [*grid.inputs, *grid.outputs]
    column_id = (*params.target.split(":"), "", "")[2]
    top = _first_row(grid, params)
    left = next((index for index, column in enumerate(columns) if column.id == column_id), 0)
    for number, row in enumerate(_parse_pasted_rows(grid, params)[0]):
        if top + number >= len(grid.rules):
            grid = _new_rule(grid, replace(params, target=""))
        rule = grid.rules[top + number]
        cells = [*rule.inputs, *rule.outputs, rule.remark]
        for index, text in enumerate(row, start=left):
            if index < len(columns):
                cells[index] = read_cell(text, columns[index], params.variables if index < len(grid.inputs) else None)
            elif index == len(columns):
                cells[index] = text.strip()
        inputs = tuple(cells[: len(grid.inputs)])
        outputs = tuple(cells[len(grid.inputs) : -1])
        changed = replace(rule, inputs=inputs, outputs=outputs, remark=cells[-1])
        grid = replace(grid, rules=(*grid.rules[: top + number], changed, *grid.rules[top + number + 1 :]))
    return grid


def _first_row(grid: Grid, params: ActionParams) -> int:
    """Return the index of the rule at which pasting starts. Without a target, it starts after the last rule."""
    rule_id = (*params.target.split(":"), "")[1]
    return next((index for index, rule in enumerate(grid.rules) if rule.id == rule_id), len(grid.rules))


def paste_warning(grid: Grid, params: ActionParams) -> str:
    """Return a message explaining why some pasted rows do not fit, or an empty string if all do."""
    rows, reason = _parse_pasted_rows(grid, params)
    if reason is None:
        return ""
    summary = (
        ngettext("%(num)d row was added", "%(num)d rows were added", len(rows)) if rows else _("Nothing was added")
    )
    return f"{summary} {reason}"


def _parse_pasted_rows(grid: Grid, params: ActionParams) -> tuple[list[list[str]], LazyString | None]:
    """Parse spreadsheet rows from the clipboard. Also return the reason if the rows had to be cut short.

    Cells are separated by tabs, and cells with line breaks are quoted.
    """
    text = params.form_data.get("pasted", "")
    max_rows = MAX_RULES - _first_row(grid, params)
    lines = io.StringIO(text.replace("\0", "").replace("\r\n", "\n").replace("\r", "\n"))
    rows: list[list[str]] = []
    try:
        for row in filter(any, csv.reader(lines, delimiter="\t")):
            if len(rows) == max_rows:
                return rows, _TOO_MANY
            if any(len(cell) > MAX_CELL_LENGTH for cell in row):
                return rows, _TOO_LONG
            rows.append(row)
    except csv.Error:  # A cell exceeds the CSV reader's own size limit.
        return rows, _TOO_LONG
    return rows, None


# Keyed by the action that the form submits. "" and "try" (test the table) leave its structure unchanged.
TABLE_ACTIONS: Final[dict[str, TableAction]] = {
    "": TableAction(lambda grid, _params: grid, _l("Saved.")),
    "try": TableAction(lambda grid, _params: grid),
    "rule": TableAction(_new_rule),
    "up": TableAction(_shift_rule(-1)),
    "down": TableAction(_shift_rule(1)),
    "inputs": TableAction(_new_input),
    "outputs": TableAction(_new_output),
    "left": TableAction(_shift_column(-1)),
    "right": TableAction(_shift_column(1)),
    "take": TableAction(_remove_target, _l("Removed. This can be undone.")),
    "paste": TableAction(_paste, _l("Added to the table. This can be undone.")),
}
