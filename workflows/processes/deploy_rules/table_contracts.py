"""Checks the DMN decision tables of a process before it is deployed.

A table's contract lists the inputs that the application gives it and the outputs that it reads. `key` is the table's
decision ID, and a `Grid` holds the text of its cells.

The check refuses a process whose tables the application could not evaluate. It warns about a column that reads a
misspelling of a value that the process supplies.
"""

from __future__ import annotations

import json
import random
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from difflib import get_close_matches
from functools import lru_cache
from typing import TYPE_CHECKING, Final

from saanphaen.engine import GATE_RULES, DecisionGrids, DeploymentRejected, Problem, Rule, Severity
from saanphaen.workflows.processes.decision_tables.contracts import CONTRACTS, contracts_of
from saanphaen.workflows.processes.decision_tables.evaluation import CompiledDecisionTable, compile_decision_table
from saanphaen.workflows.processes.deploy_rules.lost_results import StepResults, names_read
from saanphaen.workflows.processes.deploy_rules.step_settings.table_fields import CELL_MISFITS_FIELD, misfit_cells

if TYPE_CHECKING:
    from saanphaen.engine import Definitions, Grid, GridColumn, GridRule, Process

TABLE_INPUT_MISSPELT: Final = Rule(
    "table_input_misspelt",
    "The table `{name}` reads `{text}`, but no step supplies a value of that name.",
    "Correct the column's input expression. Similar names: {allowed}.",
    Severity.WARNING,
)
_SIMILARITY: Final = 0.8

TABLE_MISSING: Final = Rule(
    "table_missing",
    "Expected the decision table `{name}` in the file `{name}.dmn`, but it is not there.",
    "Import that file from the version in force, and keep its name and its decision ID.",
)
TABLE_INPUT: Final = Rule(
    "table_unknown_input",
    "Expected an input that the application gives this table, but rule {rule} reads `{name}`.",
    "Use one of: {known}.",
)
TABLE_OUTPUT: Final = Rule(
    "table_output_missing",
    "Expected the result `{name}` of type {type} from every rule, but it is missing.",
    "Keep this result column with its name and type, and fill it in for every rule.",
)
TABLE_FAILS: Final = Rule(
    "table_fails",
    "Expected a valid result, but the table gives none for {inputs}.",
    "Try the table with these values. Check its hit policy, gaps and overlaps, and the values of its results.",
)
TABLE_RULES: Final = (TABLE_MISSING, TABLE_INPUT, TABLE_OUTPUT, TABLE_FAILS, TABLE_INPUT_MISSPELT, CELL_MISFITS_FIELD)
_OUTPUT_VALUE: Final = GATE_RULES["decision_output_value"]
_OUTPUT_COLUMN: Final = GATE_RULES["decision_output_column"]
DECISION_MISTAKES: Final = frozenset(
    {
        "decision_unknown_argument",
        "decision_missing_argument",
        "decision_surplus_argument",
        "decision_unknown_function",
        "decision_unknown_name",
        "decision_cell",
        "decision_cell_misread",
        "decision_overlap",
        _OUTPUT_VALUE.code,
        _OUTPUT_COLUMN.code,
    }
)
"""The engine's warnings about decisions that certainly give no result or a wrong one. They block a proposal."""
_SAMPLE_COUNT: Final = 200
_STRING_LITERAL: Final = re.compile(r'"([^"\\]*)"')


def table_contracts(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Return the ways in which the tables of a file's processes do not fit the application or the process."""
    keys = contracts_of(*(process.id for process in definitions.processes))
    problems = [problem for key in keys for problem in contract_problems(key, resources.get(f"{key}.dmn", b""))]
    return [*problems, *check_called_tables(definitions, resources)]


@lru_cache(maxsize=32)
def contract_problems(key: str, data: bytes) -> tuple[Problem, ...]:
    """Return the ways in which a file breaks the contract of the table `key`.

    A mistake is an error if the table fails on a sample, and otherwise a warning.
    """
    table = compile_decision_table(key, data)
    file = f"{key}.dmn"
    if table.grid is None:
        return (TABLE_MISSING.problem(file=file, name=key),)
    if errors := (*_input_problems(table, table.grid, file), *_output_problems(table, table.grid, file)):
        return errors
    mistakes = (*_misspelt_optional_outputs(table, table.grid, file), *_unknown_codes(table, table.grid, file))
    mistakes += tuple(_unknown_choices(table, table.grid, file))
    inputs = _failing_inputs(table)
    if inputs is None:
        return mistakes
    causes = [*(problem for problem in table.problems if problem.rule in DECISION_MISTAKES), *mistakes]
    errors = tuple(replace(problem, severity=Severity.ERROR) for problem in causes)
    return errors or (TABLE_FAILS.problem(file=file, element_id=key, inputs=inputs),)


def _failing_inputs(table: CompiledDecisionTable) -> str | None:
    """Describe the first sample of inputs for which a table fails, or return None if all succeed."""
    generator = random.Random(0)  # noqa: S311 - repeatable samples
    for _ in range(_SAMPLE_COUNT):
        inputs = {name: generator.choice(expected.samples) for name, expected in table.contract.inputs.items()}
        if table.hits(inputs) is None:
            used_names = {name for names in table.names_by_rule.values() for name in names} or inputs.keys()
            return ", ".join(f"{name} = {json.dumps(value)}" for name, value in inputs.items() if name in used_names)
    return None


def _input_problems(table: CompiledDecisionTable, grid: Grid, file: str) -> Iterator[Problem]:
    known = table.contract.inputs.keys()
    for number, rule in enumerate(grid.rules, 1):
        for name in sorted(table.names_by_rule[rule.id] - known):
            yield TABLE_INPUT.problem(file=file, element_id=rule.id, rule=number, name=name, known=", ".join(known))


def _output_problems(table: CompiledDecisionTable, grid: Grid, file: str) -> Iterator[Problem]:
    """Yield missing results. Where a column has another name instead, name that column."""
    unread = _unread_columns(table, grid)
    for name, kind in table.contract.outputs.items():
        index = next((index for index, column in enumerate(grid.outputs) if column.text == name), None)
        if index is None and unread:
            (closest,) = get_close_matches(name, unread, n=1, cutoff=0)
            yield replace(_column_problem(table, unread.pop(closest), file), severity=Severity.ERROR)
            continue
        lacking = [table.key]
        if index is not None and grid.outputs[index].type in {kind, ""}:
            lacking = [rule.id for rule in grid.rules if _cell(rule, index) in {"", "-", "null"}]
        yield from (TABLE_OUTPUT.problem(file=file, element_id=place, name=name, type=kind) for place in lacking)


def _misspelt_optional_outputs(table: CompiledDecisionTable, grid: Grid, file: str) -> Iterator[Problem]:
    unread = _unread_columns(table, grid)
    present = {column.text for column in grid.outputs}
    for name in table.contract.optional_outputs:
        if name not in present:
            yield from (_column_problem(table, unread[text], file) for text in get_close_matches(name, unread, n=1))


def _unknown_codes(table: CompiledDecisionTable, grid: Grid, file: str) -> Iterator[Problem]:
    """Yield results that the application does not know, unless the column's own allowed values reveal them."""
    reported = {problem.facts["text"] for problem in table.problems if problem.rule == _OUTPUT_VALUE.code}
    for index, column in enumerate(grid.outputs):
        codes = table.contract.meanings.get(column.text, {})
        allowed = ", ".join(map(json.dumps, codes))
        cells = [(rule.id, f"rule {number}", _cell(rule, index)) for number, rule in enumerate(grid.rules, 1)]
        for element_id, place, cell in (*cells, (column.id, "a default output", column.otherwise)):
            if codes and (code := _STRING_LITERAL.fullmatch(cell)) and code[1] not in {*codes, *reported}:
                yield _OUTPUT_VALUE.problem(
                    file=file, element_id=element_id, place=place, text=code[1], allowed=allowed
                )


def _unknown_choices(table: CompiledDecisionTable, grid: Grid, file: str) -> Iterator[Problem]:
    """Yield the conditions that name a text which the application never gives as that input."""
    for number, rule in enumerate(grid.rules, 1):
        for column, cell in zip(grid.inputs, rule.inputs, strict=False):
            expected = table.contract.inputs.get(column.text)
            is_list_of_texts = _STRING_LITERAL.sub("", cell).removeprefix("not").strip("(), ") == ""
            for text in _STRING_LITERAL.findall(cell) if expected and is_list_of_texts else ():
                if expected and expected.choices and text not in expected.choices:
                    yield CELL_MISFITS_FIELD.problem(
                        file=file, element_id=rule.id, rule=number, text=text, name=expected.label
                    )


def _unread_columns(table: CompiledDecisionTable, grid: Grid) -> dict[str, GridColumn]:
    """Return the output columns that the application does not read, by name."""
    return {column.text: column for column in grid.outputs if column.text not in {"", *_output_names(table)}}


def _column_problem(table: CompiledDecisionTable, column: GridColumn, file: str) -> Problem:
    allowed = ", ".join(_output_names(table))
    return _OUTPUT_COLUMN.problem(file=file, element_id=column.id, text=column.text, allowed=allowed)


def _output_names(table: CompiledDecisionTable) -> tuple[str, ...]:
    return (*table.contract.outputs, *table.contract.optional_outputs)


def _cell(rule: GridRule, index: int) -> str:
    return rule.outputs[index] if index < len(rule.outputs) else ""


def check_called_tables(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Report misspelt table inputs, and cells that do not suit the question that their input comes from.

    Only names that resemble a known one are reported, because handlers and callers may supply any other.
    """
    problems: list[Problem] = []
    for process in definitions.processes:
        called = {step.decision.decision_id.text for step in process.elements.values() if step.decision is not None}
        if not called:
            continue
        supplied = _supplied_names(process, resources)
        for file, grid in _tables(resources):
            if grid.id in called and grid.id not in CONTRACTS:
                problems += misfit_cells(process, resources, file, grid)
                # The engine checks the names in a model that declares its requirements.
                if b"informationRequirement" not in resources[file]:
                    problems += _misspellings(file, grid, supplied)
    return problems


def _misspellings(file: str, grid: Grid, supplied: set[str]) -> Iterator[Problem]:
    for column in grid.inputs:
        for name in sorted(names_read(column.text) - supplied):
            if "." not in name and (similar := get_close_matches(name, supplied, cutoff=_SIMILARITY)):
                facts = {"name": grid.name or grid.id, "text": name, "allowed": ", ".join(similar)}
                yield TABLE_INPUT_MISSPELT.problem(file=file, element_id=column.id, line=None, **facts)


def _supplied_names(process: Process, resources: Mapping[str, bytes]) -> set[str]:
    names = set(StepResults(process, resources).supplier_by_variable)
    for step in process.elements.values():
        names |= {mapping.target.partition(".")[0] for mapping in step.inputs}
        if step.multi_instance is not None and step.multi_instance.input_element:
            names.add(step.multi_instance.input_element)
    return names


def _tables(resources: Mapping[str, bytes]) -> Iterator[tuple[str, Grid]]:
    """Yield tables with their files."""
    for file, content in resources.items():
        if file.lower().endswith(".dmn"):
            with suppress(DeploymentRejected):  # the engine reports an unreadable file
                yield from ((file, grid) for grid in DecisionGrids(content, file).grids())
