"""The scopes in which an expression looks up names, and the step budget of an evaluation."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

from saanphaen.engine.feel.errors import LimitReached
from saanphaen.engine.feel.limits import MAX_STEPS

if TYPE_CHECKING:
    from saanphaen.engine.feel.values import Value

Closure = Callable[["Scope"], Any]
HostFunctions = Mapping[str, Callable[..., Any]]


class Scope:
    """Names with their values. `outer` is the enclosing scope, and `evaluation` is the one in progress."""

    __slots__ = ("evaluation", "names", "outer")

    def __init__(self, names: Mapping[str, Value], outer: Scope | None, evaluation: Evaluation) -> None:
        self.names = names
        self.outer = outer
        self.evaluation = evaluation

    def inner(self, names: Mapping[str, Value]) -> Scope:
        """Return a scope within this one."""
        return Scope(names, self, self.evaluation)


class Evaluation(Scope):
    """The outermost scope of one evaluation, with its variables, current time and remaining steps."""

    __slots__ = ("functions", "has_faults", "now", "optional", "steps_left", "tested", "zone")

    def __init__(
        self, variables: Mapping[str, Value], now: dt.datetime, zone: dt.tzinfo, functions: HostFunctions | None
    ) -> None:
        self.names = variables
        self.outer = None
        self.evaluation = self
        self.now = now
        self.zone = zone
        self.functions = functions
        self.steps_left = MAX_STEPS
        # Only a checked evaluation uses these: whether it has met an error, the names that may be missing anywhere,
        # and the paths that may be missing because the diagram tests them for null.
        self.has_faults = False
        self.optional: frozenset[str] = frozenset()
        self.tested: frozenset[str] = frozenset()

    def spend(self, steps: int) -> None:
        """Deduct steps from the evaluation's budget.

        Raises:
            LimitReached: The budget is exceeded.
        """
        self.steps_left -= steps
        if self.steps_left < 0:
            raise LimitReached(f"Expected at most {MAX_STEPS} steps, but the expression takes more")
