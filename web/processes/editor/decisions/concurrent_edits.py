"""Merges two users' concurrent edits of a decision table (a `Grid`), cell by cell.

The page carries a baseline, the hashes of its initial values, which shows who changed which input.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import Grid
from saanphaen.web.core.task_forms import DifferentLine
from saanphaen.web.core.text.labels import HIT_POLICIES
from saanphaen.web.processes.editor.concurrent_edits import (
    BASELINE_INPUT,
    Inputs,
    MergedInputs,
    baseline_for,
    merge_inputs,
)
from saanphaen.web.processes.editor.decisions.submitted_grid import TYPES, SubmittedForm, cell_name, otherwise_name
from saanphaen.web.processes.text.expressions.known_values import KnownValuesByName
from saanphaen.web.processes.text.tables.cells import column_heading, show_cell

_COLUMN_ATTRIBUTES: Final = ("label", "text", "type", "values")
_MERGED_INPUT_PREFIXES: Final = frozenset({"name", "policy", "cell", "otherwise", *_COLUMN_ATTRIBUTES})


def initial_table_inputs(grid: Grid, variables: KnownValuesByName) -> Inputs:
    """Return the initial values of a table's HTML inputs."""
    return {name: [text] for name, _label, text in _table_inputs(grid, variables)}


def table_baseline(grid: Grid, variables: KnownValuesByName) -> str:
    """Return the baseline that later shows which of a table's inputs the user changed."""
    return baseline_for(initial_table_inputs(grid, variables), _merge_key)


def merge_table_inputs(form_data: SubmittedForm, grid: Grid, variables: KnownValuesByName) -> MergedInputs:
    """Merge the submitted inputs with others' changes. An edit to a rule that was removed is a conflict."""
    current = {name: texts for name, texts in initial_table_inputs(grid, variables).items() if name in form_data}
    merged = merge_inputs(form_data[BASELINE_INPUT], form_data.to_dict(flat=False), current, _merge_key)
    orphaned = {
        name for name, texts in merged.inputs.items() if _merge_key(name) and name not in current and any(texts)
    }
    return replace(merged, conflicts=merged.conflicts | orphaned)


def compare_cell_values(
    form_data: SubmittedForm, grid: Grid, variables: KnownValuesByName, names: Collection[str]
) -> list[DifferentLine]:
    """Return the submitted and the stored value of each of the specified inputs."""
    stored = {name: (label, text) for name, label, text in _table_inputs(grid, variables)}
    differences = []
    for name in (name for name in form_data if name in names):
        label, stored_text = stored.get(name, (str(_("In a rule or column that was removed")), ""))
        value_labels: Mapping[str, object] = {}
        if name == "policy":
            value_labels = HIT_POLICIES
        elif name.startswith("type:"):
            value_labels = TYPES
        differences.append(
            DifferentLine(label, *(str(value_labels.get(text, text)) for text in (form_data[name], stored_text)))
        )
    return differences


def _merge_key(name: str) -> str:
    """Return the name of an input that is merged, or an empty string for any other input."""
    return name if name.partition(":")[0] in _MERGED_INPUT_PREFIXES else ""


def _table_inputs(grid: Grid, variables: KnownValuesByName) -> Iterator[tuple[str, str, str]]:
    """Yield the name, label and displayed value of each HTML input of a table."""
    yield "name", _("Decision name"), grid.name
    yield "policy", _("When several rules match"), f"{grid.hit_policy} {grid.aggregation}".strip()
    for column in (*grid.inputs, *grid.outputs):
        for attribute in _COLUMN_ATTRIBUTES:
            yield f"{attribute}:{column.id}", column_heading(column), getattr(column, attribute)
    for column in grid.outputs:
        yield (otherwise_name(column.id), _("When no rule matches"), show_cell(column.otherwise, column))
    label_template = _("Rule %(number)s: %(column)s", number="%(number)s", column="%(column)s")
    for number, rule in enumerate(grid.rules, start=1):
        cells = [*zip(grid.inputs, rule.inputs, strict=False), *zip(grid.outputs, rule.outputs, strict=False)]
        for column, text in cells:
            display_text = show_cell(text, column, variables if column in grid.inputs else None)
            yield (
                cell_name(rule.id, column.id),
                label_template % {"number": number, "column": column_heading(column)},
                display_text,
            )
        label = label_template % {"number": number, "column": _("Remark")}
        yield cell_name(rule.id, "remark"), label, " ".join(rule.remark.split())
