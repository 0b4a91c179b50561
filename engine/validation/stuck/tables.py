"""Rewrites simple DMN decision tables as FEEL `if` expressions.

This module is part of the search that simulates a process to find where an instance can get stuck. The expressions show
the search which results a table has, and how they depend on its inputs. A `Grid` is one table with the text of its
cells.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.decisions.grid import DecisionGrids, Grid, GridRule
from saanphaen.engine.errors import DeploymentRejected
from saanphaen.engine.feel import FeelError, compile_unary_tests
from saanphaen.engine.feel.tree import Conjunction, Context, If, In, Node, Tests
from saanphaen.engine.validation.stuck.symbols import TRUE, UNKNOWN, negated, parse_expression

_SINGLE_HIT: Final = frozenset({"UNIQUE", "FIRST", "ANY"})


def table_expressions(files: Mapping[str, bytes]) -> Iterator[tuple[str, Node]]:
    """Yield the ID and expression of each single-hit table in DMN files whose decisions need no other decision."""
    for name, content in files.items():
        if b"requiredDecision" in content or b"requiredKnowledge" in content:
            continue
        try:
            grids = DecisionGrids(content, name).grids()
            yield from (
                (grid.id, _table_expression(grid)) for grid in grids if grid.rules and grid.hit_policy in _SINGLE_HIT
            )
        except (DeploymentRejected, FeelError, ValueError):  # Validation reports these.
            continue


def _table_expression(grid: Grid) -> Node:
    rows = tuple(
        (Conjunction((TRUE, *_rule_conditions(grid, rule))), _output_expression(grid, rule.outputs))
        for rule in grid.rules
    )
    defaults = tuple(column.otherwise for column in grid.outputs)
    # Without defaults the result is unknown, because nothing proves that an unmatched input occurs.
    return If(rows, _output_expression(grid, defaults) if all(defaults) else UNKNOWN)


def _rule_conditions(grid: Grid, rule: GridRule) -> Iterator[Node]:
    for column, cell in zip(grid.inputs, rule.inputs, strict=True):
        # In DMN, "-" matches any input.
        tests = compile_unary_tests(cell.strip() or "-").tree
        if isinstance(tests, Tests) and tests.tests:
            test = In(_feel(column.text), tests.tests)
            yield negated(test) if tests.negated else test


def _output_expression(grid: Grid, cells: tuple[str, ...]) -> Node:
    entries = tuple((column.text, _feel(cell)) for column, cell in zip(grid.outputs, cells, strict=True))
    return entries[0][1] if len(entries) == 1 else Context(entries)


def _feel(text: str) -> Node:
    return parse_expression(Expression(text, is_feel=True))
