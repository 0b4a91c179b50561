"""Merges two users' concurrent edits of a decision table (a `Grid`), cell by cell.

The page carries a baseline, the hashes of its initial values, which shows who changed which input.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _

from engine import Grid
from web.core.task_forms import DifferentLine
from web.core.text.labels import HIT_POLICIES
from web.processes.editor.concurrent_edits import BASELINE_INPUT, Inputs, MergedInputs, baseline_for, merge_inputs
from web.processes.editor.decisions.submitted_grid import TYPES, SubmittedForm, cell_name, otherwise_name
from web.processes.text.expressions.known_values import KnownValuesByName
from web.processes.text.tables.cells import NO_LABELS, column_choice_labels, format_cell, heading_of

_COLUMN_ATTRIBUTES: Final = ("label", "text", "type", "values")
_KINDS: Final = frozenset({"name", "policy", "cell", "otherwise", *_COLUMN_ATTRIBUTES})


def inputs_in(grid: Grid, known: KnownValuesByName) -> Inputs:
    """Return the initial values of a table's HTML inputs."""
    return {name: [text] for name, _label, text in _table_inputs(grid, known)}


def table_baseline(grid: Grid, known: KnownValuesByName) -> str:
    """Return the baseline that later shows which of a table's inputs the user changed."""
    return baseline_for(inputs_in(grid, known), _part)


def merge_table_inputs(typed: SubmittedForm, grid: Grid, known: KnownValuesByName) -> MergedInputs:
    """Merge the submitted inputs with others' changes. An edit to a rule that was removed is a conflict."""
    current = {name: texts for name, texts in inputs_in(grid, known).items() if name in typed}
    merged = merge_inputs(typed[BASELINE_INPUT], typed.to_dict(flat=False), current, _part)
    orphaned = {name for name, texts in merged.inputs.items() if _part(name) and name not in current and any(texts)}
    return replace(merged, clashes=merged.clashes | orphaned)


def both_cells(
    typed: SubmittedForm, grid: Grid, known: KnownValuesByName, names: Collection[str]
) -> list[DifferentLine]:
    """Return the submitted and the stored value of each of the specified inputs."""
    stored = {name: (label, text) for name, label, text in _table_inputs(grid, known)}
    differences = []
    for name in (name for name in typed if name in names):
        label, stored_text = stored.get(name, (str(_("In a rule or column that was removed")), ""))
        value_labels: Mapping[str, object] = {}
        if name == "policy":
            value_labels = HIT_POLICIES
        elif name.startswith("type:"):
            value_labels = TYPES
        differences.append(
            DifferentLine(label, *(str(value_labels.get(text, text)) for text in (typed[name], stored_text)))
        )
    return differences


def _part(name: str) -> str:
    """Return the name of an input that is merged, or an empty string for any other input."""
    return name if name.partition(":")[0] in _KINDS else ""


def _table_inputs(grid: Grid, variables: KnownValuesByName) -> Iterator[tuple[str, str, str]]:
    """Yield the name, label and displayed value of each HTML input of a table."""
    yield "name", _("Decision name"), grid.name
    yield "policy", _("When several rules match"), f"{grid.hit_policy} {grid.aggregation}".strip()
    for column in (*grid.inputs, *grid.outputs):
        for attribute in _COLUMN_ATTRIBUTES:
            yield f"{attribute}:{column.id}", heading_of(column), getattr(column, attribute)
    for column in grid.outputs:
        yield (
            otherwise_name(column.id),
            _("When no rule matches"),
            format_cell(column.otherwise, column.type, is_test=False),
        )
    choice_labels = {column.id: column_choice_labels(column, variables) for column in grid.inputs}
    label_template = _("Rule %(number)s: %(column)s", number="%(number)s", column="%(column)s")
    for number, rule in enumerate(grid.rules, start=1):
        cells = [*zip(grid.inputs, rule.inputs, strict=False), *zip(grid.outputs, rule.outputs, strict=False)]
        for column, text in cells:
            display_text = format_cell(
                text, column.type, is_test=column.id in choice_labels, labels=choice_labels.get(column.id, NO_LABELS)
            )
            yield (
                cell_name(rule.id, column.id),
                label_template % {"number": number, "column": heading_of(column)},
                display_text,
            )
        label = label_template % {"number": number, "column": _("Remark")}
        yield cell_name(rule.id, "remark"), label, " ".join(rule.remark.split())
