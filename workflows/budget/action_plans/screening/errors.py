"""Errors that reject screening results."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum

from workflows.core.errors import DomainError


class ScreeningProblem(StrEnum):
    """The reason why a row of the entry grid or of an imported file is invalid."""

    UNKNOWN = "unknown"
    AMBIGUOUS = "ambiguous"
    REPEATED = "repeated"
    OUTCOME = "outcome"
    BOTH = "both"
    AMOUNT = "amount"
    TOO_MUCH = "too_much"
    UNSUPPORTED_AMOUNT = "unsupported_amount"
    UNDIVIDED = "undivided"
    REASON = "reason"
    CHANGED = "changed"


class NotSubmitted(DomainError):
    """Expected the edition of an action plan that was submitted last."""

    code = "action_plan_not_submitted"


class SourceMissing(DomainError):
    """Expected the number of the letter that states the results, in at most 300 characters."""

    code = "screening_source_missing"


class InvalidResults(DomainError):
    """Expected valid screening results."""

    code = "screening_invalid"

    def __init__(self, problems: Mapping[str, ScreeningProblem]) -> None:
        super().__init__()
        self.problems = problems
