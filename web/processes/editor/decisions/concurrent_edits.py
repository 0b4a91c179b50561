"""A table that two people typed into: cell by cell, what one did not touch is the other's."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _

from engine import Grid
from web.core.task_forms import DifferentLine
from web.core.text.labels import HIT_POLICIES
from web.processes.editor.concurrent_edits import BEGAN, Inputs, Together, began_with, put_together
from web.processes.editor.decisions.submitted_grid import TYPES, Typed, cell_name, otherwise_name
from web.processes.text.expressions.known_values import Known
from web.processes.text.tables.cells import NO_WORDS, heading_of, shown_cell, words_of

_OF_COLUMNS: Final = ("label", "text", "type", "values")
_KINDS: Final = frozenset({"name", "policy", "cell", "otherwise", *_OF_COLUMNS})


def inputs_in(grid: Grid, known: Known) -> Inputs:
    """Return what the inputs of a table show before anything is typed."""
    return {name: [text] for name, _label, text in _shown(grid, known)}


def began_of(grid: Grid, known: Known) -> str:
    """Return what tells later which of them were touched."""
    return began_with(inputs_in(grid, known), _part)


def with_others(typed: Typed, grid: Grid, known: Known) -> Together:
    """Return what was typed with what others changed meanwhile; what was typed into a rule that is gone clashes."""
    now = {name: texts for name, texts in inputs_in(grid, known).items() if name in typed}
    found = put_together(typed[BEGAN], typed.to_dict(flat=False), now, _part)
    lost = {name for name, texts in found.inputs.items() if _part(name) and name not in now and any(texts)}
    return replace(found, clashes=found.clashes | lost)


def both_cells(typed: Typed, grid: Grid, known: Known, names: Collection[str]) -> list[DifferentLine]:
    """Return what was typed into some inputs beside what the table says there."""
    shown = {name: (label, text) for name, label, text in _shown(grid, known)}
    lines = []
    for name in (name for name in typed if name in names):
        label, theirs = shown.get(name, (str(_("In a rule or column that was removed")), ""))
        words = HIT_POLICIES if name == "policy" else TYPES if name.startswith("type:") else {}
        lines.append(DifferentLine(label, *(str(words.get(text, text)) for text in (typed[name], theirs))))
    return lines


def _part(name: str) -> str:
    return name if name.partition(":")[0] in _KINDS else ""


def _shown(grid: Grid, known: Known) -> Iterator[tuple[str, str, str]]:
    """Yield each input with what people call it and what it shows."""
    yield "name", _("Decision name"), grid.name
    yield "policy", _("When several rules match"), f"{grid.hit_policy} {grid.aggregation}".strip()
    for column in (*grid.inputs, *grid.outputs):
        for what in _OF_COLUMNS:
            yield f"{what}:{column.id}", heading_of(column), getattr(column, what)
    for column in grid.outputs:
        yield (
            otherwise_name(column.id),
            _("When no rule matches"),
            shown_cell(column.otherwise, column.type, is_test=False),
        )
    words = {column.id: words_of(column, known) for column in grid.inputs}
    called = _("Rule %(number)s: %(column)s", number="%(number)s", column="%(column)s")
    for number, rule in enumerate(grid.rules, start=1):
        cells = [*zip(grid.inputs, rule.inputs, strict=False), *zip(grid.outputs, rule.outputs, strict=False)]
        for column, text in cells:
            shown = shown_cell(text, column.type, is_test=column.id in words, words=words.get(column.id, NO_WORDS))
            yield (
                cell_name(rule.id, column.id),
                called % {"number": number, "column": heading_of(column)},
                shown,
            )
        label = called % {"number": number, "column": _("Remark")}
        yield cell_name(rule.id, "remark"), label, " ".join(rule.remark.split())
