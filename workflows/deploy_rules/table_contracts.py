"""Refuses a process whose decision tables the application could not evaluate."""

from __future__ import annotations

import json
import random
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from typing import TYPE_CHECKING, Final

from engine import Problem, Rule
from workflows.decision_tables.contracts import contracts_of
from workflows.decision_tables.evaluation import Table, compiled

if TYPE_CHECKING:
    from engine import Definitions, Grid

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
TABLE_RULES: Final = (TABLE_MISSING, TABLE_INPUT, TABLE_OUTPUT, TABLE_FAILS)
_SAMPLES: Final = 200


def table_contracts(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:
    """Return the ways in which the tables of a file's processes break their contracts."""
    keys = contracts_of(*(process.id for process in definitions.processes))
    return [problem for key in keys for problem in _problems(compiled(key, resources.get(f"{key}.dmn", b"")))]


@lru_cache(maxsize=32)
def _problems(table: Table) -> tuple[Problem, ...]:
    file = f"{table.key}.dmn"
    if table.grid is None:
        return (TABLE_MISSING.problem(file=file, name=table.key),)
    if found := tuple(_column_problems(table, table.grid, file)):
        return found
    chance = random.Random(0)  # noqa: S311 - repeatable samples
    for _ in range(_SAMPLES):
        inputs = {name: chance.choice(one.samples) for name, one in table.contract.inputs.items()}
        if table.hits(inputs) is None:
            read = {name for names in table.names.values() for name in names} or inputs.keys()
            shown = ", ".join(f"{name} = {json.dumps(value)}" for name, value in inputs.items() if name in read)
            return (TABLE_FAILS.problem(file=file, element_id=table.key, inputs=shown),)
    return ()


def _column_problems(table: Table, grid: Grid, file: str) -> Iterator[Problem]:
    known = table.contract.inputs.keys()
    for number, rule in enumerate(grid.rules, 1):
        for name in sorted(table.names[rule.id] - known):
            yield TABLE_INPUT.problem(file=file, element_id=rule.id, rule=number, name=name, known=", ".join(known))
    for name, kind in table.contract.outputs.items():
        index = next((at for at, one in enumerate(grid.outputs) if one.text == name and one.type in {kind, ""}), None)
        lacking = [table.key]
        if index is not None:
            lacking = [one.id for one in grid.rules if "".join(one.outputs[index : index + 1]) in {"", "-", "null"}]
        yield from (TABLE_OUTPUT.problem(file=file, element_id=one, name=name, type=kind) for one in lacking)
