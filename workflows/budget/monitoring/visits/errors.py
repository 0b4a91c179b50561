"""The errors of visits and checks."""

from __future__ import annotations

from workflows.core.errors import DomainError


class IncompleteCheck(DomainError):
    """A check lacks its result or its finding."""

    code = "completion_check_incomplete"


class CheckNotOpen(DomainError):
    """No check of the project can be recorded for that day."""

    code = "completion_check_not_open"
