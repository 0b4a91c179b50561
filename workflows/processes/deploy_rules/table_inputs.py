"""Warns about a table column that reads a misspelling of a value that the process supplies."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from difflib import get_close_matches
from typing import TYPE_CHECKING, Final

from engine import DecisionGrids, DeploymentRejected, Problem, Rule, Severity
from workflows.processes.decision_tables.contracts import CONTRACTS
from workflows.processes.deploy_rules.lost_results import Given, names_read

if TYPE_CHECKING:
    from engine import Definitions, Grid, Process

TABLE_INPUT_MISSPELT: Final = Rule(
    "table_input_misspelt",
    "The table `{name}` reads `{text}`, but no step supplies a value of that name.",
    "Correct the column's input expression. Similar names: {allowed}.",
    Severity.WARNING,
)
_SIMILARITY: Final = 0.8


def misspelt_table_inputs(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Report only names that resemble a known one, because handlers and callers may supply any other."""
    problems: list[Problem] = []
    for process in definitions.processes:
        called = {step.decision.decision_id.text for step in process.elements.values() if step.decision is not None}
        if not called:
            continue
        supplied = _supplied_names(process, resources)
        for file, grid in _tables(resources):
            if grid.id in called and grid.id not in CONTRACTS:
                problems += _misspellings(file, grid, supplied)
    return problems


def _misspellings(file: str, grid: Grid, supplied: set[str]) -> Iterator[Problem]:
    for column in grid.inputs:
        for name in sorted(names_read(column.text) - supplied):
            if "." not in name and (similar := get_close_matches(name, supplied, cutoff=_SIMILARITY)):
                facts = {"name": grid.name or grid.id, "text": name, "allowed": ", ".join(similar)}
                yield TABLE_INPUT_MISSPELT.problem(file=file, element_id=column.id, line=None, **facts)


def _supplied_names(process: Process, resources: Mapping[str, bytes]) -> set[str]:
    names = set(Given(process, resources).everywhere)
    for step in process.elements.values():
        names |= {mapping.target.partition(".")[0] for mapping in step.inputs}
        if step.multi_instance is not None and step.multi_instance.input_element:
            names.add(step.multi_instance.input_element)
    return names


def _tables(resources: Mapping[str, bytes]) -> Iterator[tuple[str, Grid]]:
    """Yield tables with their files. The engine checks the names in a model that declares its requirements."""
    for file, content in resources.items():
        if file.lower().endswith(".dmn") and b"informationRequirement" not in content:
            with suppress(DeploymentRejected):  # the engine reports an unreadable file
                yield from ((file, grid) for grid in DecisionGrids(content, file).grids())
