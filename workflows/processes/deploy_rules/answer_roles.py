"""A task that is given by an answer: each answer has a role, and not all have the same."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from engine import Rule, Severity

ANSWER_WITHOUT_ROLE: Final = Rule(
    "answer_without_role",
    "Expected a role for each answer by which this task is given, but answer number {row} has none.",
    "Choose who takes it after that answer.",
)
OTHER_ANSWER_WITHOUT_ROLE: Final = Rule(
    "other_answer_without_role",
    "Expected a role in the row “For any other answer, or none”, but it has none.",
    "Choose one there too, so that the task reaches somebody where the question was left unanswered.",
)
ROLES_ALIKE: Final = Rule(
    "roles_alike",
    "Expected the answer to decide who gets this task, but every answer leads to the same role.",
    "Choose another role for an answer. If it is always this one, choose it directly instead of the result.",
    Severity.WARNING,
)
_ANSWER = re.compile(r" then (null else)?")
_CHOSEN = re.compile(r" then (.+?) else (?:(?!if )(.+))?")


def answer_findings(groups: str) -> Iterator[tuple[Rule, dict[str, str]]]:
    """Yield what is wrong with the expression that says who does a task."""
    for row, is_empty in enumerate(_ANSWER.findall(groups), 1):
        if is_empty:
            yield ANSWER_WITHOUT_ROLE, {"row": str(row)}
    if groups.rstrip().endswith(" else null"):
        yield OTHER_ANSWER_WITHOUT_ROLE, {}
    chosen = {who.strip() for both in _CHOSEN.findall(groups) for who in both if who}
    if len(chosen) == 1 and chosen != {"null"}:
        yield ROLES_ALIKE, {}
