"""Hit policies, which turn the matching rules of a decision table into its result (DMN 1.5, 8.2.10 and 8.2.11)."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from saanphaen.engine.decisions.trace import DecisionEvaluationState, shown
from saanphaen.engine.feel.builtins import BUILTINS
from saanphaen.engine.feel.comparison import equal
from saanphaen.engine.feel.environment import Closure, Evaluation, Scope
from saanphaen.engine.feel.values import Value


class HitPolicy(StrEnum):
    """How many rules may match, and which of them count."""

    UNIQUE = "UNIQUE"
    ANY = "ANY"
    PRIORITY = "PRIORITY"
    FIRST = "FIRST"
    COLLECT = "COLLECT"
    RULE_ORDER = "RULE ORDER"
    OUTPUT_ORDER = "OUTPUT ORDER"


# These sort by the order of the output values.
RANKED_POLICIES: Final = frozenset({HitPolicy.PRIORITY, HitPolicy.OUTPUT_ORDER})
MULTI_HIT_POLICIES: Final = frozenset({HitPolicy.COLLECT, HitPolicy.RULE_ORDER, HitPolicy.OUTPUT_ORDER})
AGGREGATIONS: Final = {"SUM": "sum", "MIN": "min", "MAX": "max", "COUNT": "count"}

Rank = Callable[[Value, Evaluation], int]


@dataclass(frozen=True, slots=True)
class Policy:
    """A table's hit policy and aggregation.

    `ranks` has a function per output column that returns a value's priority, where 0 is the highest.
    """

    hit_policy: HitPolicy
    aggregation: str | None = None
    ranks: tuple[Rank | None, ...] = ()

    @property
    def stops_at_first(self) -> bool:
        """Whether evaluation can stop at the first matching rule."""
        return self.hit_policy is HitPolicy.FIRST

    @property
    def compares_outputs(self) -> bool:
        """Whether the result is chosen or calculated from the values of the matching rules' outputs."""
        return self.hit_policy in RANKED_POLICIES or self.hit_policy is HitPolicy.ANY or self.aggregation is not None

    def choose(
        self,
        hits: Sequence[tuple[Value, ...]],
        results: Sequence[Value],
        evaluation: DecisionEvaluationState,
        table_id: str,
    ) -> Value:
        """Return the table's result for the matching rules.

        For each such rule, `hits` has the outputs by column, and `results` has them combined into one value.
        """
        if self.hit_policy in RANKED_POLICIES:
            results = [results[index] for index in self._by_priority(hits, evaluation)]
        if self.hit_policy in MULTI_HIT_POLICIES:
            value = self._aggregate(list(results), evaluation)
            if value is None:
                message = f"Expected outputs with a {self.aggregation}, but got {shown(list(results))}."
                evaluation.fail("hit_policy", table_id, message)
            return value
        if self.hit_policy is HitPolicy.UNIQUE and len(results) > 1:
            evaluation.fail("hit_policy", table_id, f"Expected one rule to match (UNIQUE), but {len(results)} did.")
            return None
        if self.hit_policy is HitPolicy.ANY:
            for other in results[1:]:
                if equal(results[0], other, evaluation) is not True:
                    conflict = f"{shown(results[0])} and {shown(other)}"
                    message = f"Expected all rules that match to agree (ANY), but got {conflict}."
                    evaluation.fail("hit_policy", table_id, message)
                    return None
        return results[0]

    def no_match_result(self, evaluation: DecisionEvaluationState) -> Value:
        """Return the result when no rule matches and the table has no default output."""
        return self._aggregate([], evaluation) if self.hit_policy in MULTI_HIT_POLICIES else None

    def _aggregate(self, values: list[Value], evaluation: Evaluation) -> Value:
        if self.aggregation is None:
            return values
        return BUILTINS[AGGREGATIONS[self.aggregation]].call(evaluation, [values])

    def _by_priority(self, hits: Sequence[tuple[Value, ...]], evaluation: Evaluation) -> list[int]:
        """Return the indexes of the hits, highest priority first. Earlier output columns take precedence."""

        def order(index: int) -> tuple[int, ...]:
            ranked = zip(hits[index], self.ranks, strict=True)
            return tuple(0 if rank is None else rank(value, evaluation) for value, rank in ranked)

        return sorted(range(len(hits)), key=order)


def rank_by(tests: Sequence[Closure]) -> Rank:
    """Return a function that ranks a value by the first of `tests` that it passes. Other values rank last."""

    def rank(value: Value, evaluation: Evaluation) -> int:
        # FEEL unary tests read the tested value as `?`.
        scope = Scope({"?": value}, None, evaluation)
        # Each test counts towards the limit on evaluation steps.
        evaluation.spend(len(tests))
        return next((index for index, test in enumerate(tests) if test(scope) is True), len(tests))

    return rank
