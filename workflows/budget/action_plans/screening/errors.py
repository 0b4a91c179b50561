"""Errors that reject screening results."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum

from saanphaen.workflows.core.errors import N_, DomainError


class ScreeningProblem(StrEnum):
    """The reason why a row of the entry grid or of an imported file is invalid."""

    # The row names no submitted project or activity.
    UNKNOWN = "unknown"
    # The name matches several projects or activities.
    AMBIGUOUS = "ambiguous"
    # Another row has a result for the same activity.
    REPEATED = "repeated"
    # The outcome is missing or not recognised.
    OUTCOME = "outcome"
    # The row states two different outcomes.
    BOTH = "both"
    # The supported amount is unreadable or not positive.
    AMOUNT = "amount"
    # The amount exceeds the request.
    TOO_MUCH = "too_much"
    # An unsupported activity has an amount.
    UNSUPPORTED_AMOUNT = "unsupported_amount"
    # The row cuts a project with several activities without naming the activity.
    UNDIVIDED = "undivided"
    # The reason is too long.
    REASON = "reason"
    # A colleague has changed the result since the page was loaded.
    CHANGED = "changed"


class NotSubmitted(DomainError):
    """Expected the edition of an action plan that was submitted last."""

    code = "action_plan_not_submitted"
    user_message = N_("This needs the plan's latest submitted edition. Check the plan's status.")


class SourceMissing(DomainError):
    """Expected the number of the letter that states the results, in at most 300 characters."""

    code = "screening_source_missing"
    user_message = N_("Enter the number of the letter, in at most 300 characters.")


class InvalidResults(DomainError):
    """Expected valid screening results."""

    code = "screening_invalid"
    user_message = N_("Some screening results are not valid. Correct them in the grid.")

    def __init__(self, problems: Mapping[str, ScreeningProblem]) -> None:
        super().__init__()
        self.problems = problems
