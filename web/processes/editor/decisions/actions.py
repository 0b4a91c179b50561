"""What can be done with a decision's table beside typing into it: rules and columns come, go and change places."""

from __future__ import annotations

import csv
import io
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from engine import Grid, GridColumn, GridRule
from web.core.text.typed_text import whole
from web.processes.editor.decisions.submitted_grid import LONGEST, TYPES, Typed, column_for
from web.processes.text.expressions.known_values import Known
from web.processes.text.tables.cells import NO_WORDS, TEXT, unit_of, words_of, written_cell

MOST_RULES: Final = 1_000
_TOO_MANY: Final = _l("because a table is limited to 1,000 rules.")
_TOO_LONG: Final = _l(
    "because a cell in the next row is longer than 2,000 characters. Shorten it, and paste the rest again."
)


@dataclass(frozen=True, slots=True)
class Wish:
    """What something is done with: a rule or a column, what was typed, and the values that are known."""

    target: str
    typed: Typed
    known: Known


@dataclass(frozen=True, slots=True)
class Act:
    """A change of the table beside what is typed into it."""

    do: Callable[[Grid, Wish], Grid]
    done: LazyString | str = ""


def _with_columns(grid: Grid, side: str, columns: Sequence[GridColumn]) -> Grid:
    """Return a table with other columns on one side; their cells go with them."""
    before = [column.id for column in getattr(grid, side)]

    def sorted_cells(cells: Sequence[str]) -> tuple[str, ...]:
        present = dict(zip(before, cells, strict=False))
        return tuple(present.get(column.id, "") for column in columns)

    if side == "inputs":
        rules = tuple(replace(rule, inputs=sorted_cells(rule.inputs)) for rule in grid.rules)
        return replace(grid, rules=rules, inputs=tuple(columns))
    rules = tuple(replace(rule, outputs=sorted_cells(rule.outputs)) for rule in grid.rules)
    return replace(grid, rules=rules, outputs=tuple(columns))


def _side_of(grid: Grid, target: str) -> str:
    return "outputs" if any(column.id == target for column in grid.outputs) else "inputs"


def _shift(items: Iterable[Any], target: str, by: int) -> tuple[Any, ...]:
    """Return columns or rules with one of them a place further on or back; the outermost stays."""
    found = list(items)
    here = next((place for place, one in enumerate(found) if one.id == target), -1)
    if here >= 0 and 0 <= here + by < len(found):
        found[here], found[here + by] = found[here + by], found[here]
    return tuple(found)


def _shift_rule(by: int) -> Callable[[Grid, Wish], Grid]:
    return lambda grid, wish: replace(grid, rules=_shift(grid.rules, wish.target, by))


def _shift_column(by: int) -> Callable[[Grid, Wish], Grid]:
    def shift(grid: Grid, wish: Wish) -> Grid:
        side = _side_of(grid, wish.target)
        return _with_columns(grid, side, _shift(getattr(grid, side), wish.target, by))

    return shift


def _new_input(grid: Grid, wish: Wish) -> Grid:
    """Let the table look at one more of the values that are known by then."""
    value = wish.known.get(wish.typed.get("new_inputs", ""))
    return grid if value is None else _with_columns(grid, "inputs", [*grid.inputs, column_for(value)])


def _new_output(grid: Grid, wish: Wish) -> Grid:
    name, kind = whole(wish.typed.get("new_outputs", "").strip(), LONGEST), wish.typed.get("new_type", TEXT)
    column = GridColumn(label=name, text=name, type=kind if kind in TYPES else TEXT)
    return _with_columns(grid, "outputs", [*grid.outputs, column]) if name else grid


def _new_rule(grid: Grid, wish: Wish) -> Grid:
    """Put an empty rule behind another one, else last."""
    place = next((number for number, rule in enumerate(grid.rules, start=1) if rule.id == wish.target), len(grid.rules))
    if len(grid.rules) >= MOST_RULES:
        return grid
    rule = GridRule(inputs=("",) * len(grid.inputs), outputs=("",) * len(grid.outputs))
    return replace(grid, rules=(*grid.rules[:place], rule, *grid.rules[place:]))


def _take(grid: Grid, wish: Wish) -> Grid:
    """Take a rule or a column out; the last output stays, because a table without one says nothing."""
    rules = tuple(rule for rule in grid.rules if rule.id != wish.target)
    side = _side_of(grid, wish.target)
    columns = [column for column in getattr(grid, side) if column.id != wish.target]
    return (
        replace(grid, rules=rules)
        if side == "outputs" and not columns
        else _with_columns(replace(grid, rules=rules), side, columns)
    )


def _paste(grid: Grid, wish: Wish) -> Grid:
    """Fill cells from one on with rows of a spreadsheet, below the last rule with new ones."""
    columns = [*grid.inputs, *grid.outputs]
    column_id = (*wish.target.split(":"), "", "")[2]
    top = _first_row(grid, wish)
    left = next((place for place, column in enumerate(columns) if column.id == column_id), 0)
    for number, line in enumerate(_rows(grid, wish)[0]):
        if top + number >= len(grid.rules):
            grid = _new_rule(grid, replace(wish, target=""))
        rule = grid.rules[top + number]
        cells = [*rule.inputs, *rule.outputs, rule.remark]
        for place, text in enumerate(line, start=left):
            if place < len(columns):
                column, is_test = columns[place], place < len(grid.inputs)
                words = words_of(column, wish.known) if is_test else NO_WORDS
                cells[place] = written_cell(
                    text, column.type, is_test=is_test, words=words, unit=unit_of(column, wish.known)
                )
            elif place == len(columns):
                cells[place] = text.strip()
        inputs, outputs = tuple(cells[: len(grid.inputs)]), tuple(cells[len(grid.inputs) : -1])
        changed = replace(rule, inputs=inputs, outputs=outputs, remark=cells[-1])
        grid = replace(grid, rules=(*grid.rules[: top + number], changed, *grid.rules[top + number + 1 :]))
    return grid


def _first_row(grid: Grid, wish: Wish) -> int:
    """Return the place of the rule from which on cells are filled; behind the last one where none is named."""
    rule_id = (*wish.target.split(":"), "")[1]
    return next((place for place, rule in enumerate(grid.rules) if rule.id == rule_id), len(grid.rules))


def left_out(grid: Grid, wish: Wish) -> str:
    """Return in words why not all rows of a spreadsheet have room in a table; empty where they have."""
    rows, why = _rows(grid, wish)
    if why is None:
        return ""
    taken = ngettext("%(num)d row was added", "%(num)d rows were added", len(rows)) if rows else _("Nothing was added")
    return f"{taken} {why}"


def _rows(grid: Grid, wish: Wish) -> tuple[list[list[str]], LazyString | None]:
    """Return the rows of what a spreadsheet puts on the clipboard, and why they end before it does.

    Tabs stand between the cells, quotes around line breaks.
    """
    text, room = wish.typed.get("pasted", ""), MOST_RULES - _first_row(grid, wish)
    lines = io.StringIO(text.replace("\0", "").replace("\r\n", "\n").replace("\r", "\n"))
    found: list[list[str]] = []
    try:
        for row in filter(any, csv.reader(lines, delimiter="\t")):
            if len(found) == room:
                return found, _TOO_MANY
            if any(len(cell) > LONGEST for cell in row):
                return found, _TOO_LONG
            found.append(row)
    except csv.Error:  # a cell beyond all bounds
        return found, _TOO_LONG
    return found, None


ACTS: Final[dict[str, Act]] = {
    "": Act(lambda grid, _wish: grid, _l("Saved.")),
    "try": Act(lambda grid, _wish: grid),
    "rule": Act(_new_rule),
    "up": Act(_shift_rule(-1)),
    "down": Act(_shift_rule(1)),
    "inputs": Act(_new_input),
    "outputs": Act(_new_output),
    "left": Act(_shift_column(-1)),
    "right": Act(_shift_column(1)),
    "take": Act(_take, _l("Removed. This can be undone.")),
    "paste": Act(_paste, _l("Added to the table. This can be undone.")),
}
