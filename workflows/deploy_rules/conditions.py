"""Evaluates the condition of a flow when only some variables are known."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Any, Final

from engine import FeelError, compile_expression
from workflows.deploy_rules.lost_results import names_read

Known = Mapping[str, object]
"""Values by variable name. The name of a part of a variable has a dot, as in `committee.outcome`."""

_TOKEN: Final = re.compile(r'"(?:\\.|[^"\\])*"|[()\[\]{}]|\w+')
_TAKES_THE_REST: Final = frozenset({"if", "between", "some", "every", "for", "function"})
_READS_THE_CLOCK: Final = re.compile(r"\b(now|today)\s*\(")
_ANY_MOMENT: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)


def holds(condition: str, known: Known) -> bool | None:
    """Return whether a condition is true, or None if that depends on something that is not known."""
    for operator, decisive in (("or", True), ("and", False)):
        operands = _operands(condition, operator)
        if len(operands) > 1:
            results = {holds(operand, known) for operand in operands}
            if decisive in results:
                return decisive
            return None if None in results else not decisive
    if _READS_THE_CLOCK.search(condition) or not all(name in known for name in _leaves(condition)):
        return None
    try:
        return compile_expression(condition).evaluate(_nested(known), now=_ANY_MOMENT, zone=dt.UTC) is True
    except FeelError:  # the engine's own rules report it
        return None


@lru_cache(maxsize=1024)
def _operands(condition: str, operator: str) -> tuple[str, ...]:
    """Split a condition at an operator that stands outside all brackets."""
    operands = []
    depth = start = 0
    for token in _TOKEN.finditer(condition):
        word = token[0]
        if word in "([{":
            depth += 1
        elif word in ")]}":
            depth -= 1
        elif depth == 0 and word in _TAKES_THE_REST:
            return (condition,)
        elif depth == 0 and word == operator:
            operands.append(condition[start : token.start()])
            start = token.end()
    return (*operands, condition[start:])


@lru_cache(maxsize=1024)
def _leaves(condition: str) -> frozenset[str]:
    """Return the names that a condition reads, with `committee.outcome` in the place of `committee`."""
    names = names_read(condition)
    return frozenset(names - {name.partition(".")[0] for name in names if "." in name})


def _nested(known: Known) -> dict[str, Any]:
    variables: dict[str, Any] = {}
    for name, value in known.items():
        variable, _, part = name.partition(".")
        if part:
            variables.setdefault(variable, {})[part] = value
        else:
            variables[variable] = value
    return variables
