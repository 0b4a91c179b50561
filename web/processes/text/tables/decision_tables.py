"""Prepares a process's decisions for reading, with formatted cells and labelled columns."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

from saanphaen.engine import DecisionGrids, DeploymentRejected, Grid, Process, WrittenDecision
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.decisions import decisions_in
from saanphaen.web.processes.text.expressions.known_values import KnownValues, KnownValuesByName
from saanphaen.web.processes.text.tables.analysis import Remark, analyse_table, describe_default_result
from saanphaen.web.processes.text.tables.cells import describe_cells
from saanphaen.web.processes.text.tables.legend import Legend, legend_of


@dataclass(frozen=True, slots=True)
class DescribedDecision(WrittenDecision):
    """A decision table with its default result, the remarks of its analysis, and its legend."""

    otherwise: str = ""
    remarks: Sequence[Remark] = ()
    legend: Legend = field(default_factory=list)


def describe_decisions(processes: Iterable[Process], files: Mapping[str, bytes]) -> list[WrittenDecision]:
    """Describe the decisions in the files. A decision that is not a table is returned unchanged."""
    grids = {grid.id: grid for grid in _grids(files)}
    values = KnownValues(processes, files)
    return [
        _describe_table(
            decision, grids[decision.id], {value.name: value for value in values.before_decision(decision.id)}
        )
        if decision.id in grids
        else decision
        for decision in decisions_in(files)
    ]


def _grids(files: Mapping[str, bytes]) -> Iterator[Grid]:
    for name, content in files.items():
        if name.lower().endswith(".dmn"):
            with suppress(DeploymentRejected):
                yield from DecisionGrids(content, name).grids()


def _describe_table(decision: WrittenDecision, grid: Grid, known_values: KnownValuesByName) -> WrittenDecision:
    if decision.table is None:
        return decision
    input_labels = [
        known_values[column.text].label if column.text in known_values else column.text for column in grid.inputs
    ]
    headings = [translated(column.label) for column in grid.inputs]
    inputs = tuple(
        (heading or value, value if heading and heading != value else "")
        for heading, value in zip(headings, input_labels, strict=True)
    )
    rules = tuple(
        replace(
            written,
            inputs=tuple(describe_cells(grid.inputs, rule.inputs, known_values)),
            outputs=tuple(map(translated, describe_cells(grid.outputs, rule.outputs))),
        )
        for written, rule in zip(decision.table.rules, grid.rules, strict=True)
    )
    table = replace(decision.table, inputs=inputs, outputs=tuple(map(translated, decision.table.outputs)), rules=rules)
    remarks = analyse_table(grid, known_values)
    return DescribedDecision(
        decision.id, decision.name, table, decision.text, describe_default_result(grid), remarks, legend_of(grid)
    )
