"""The results of the checks of `saanphaen doctor`, each with a status, a message and supporting figures."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

from flask_babel import LazyString


class Status(StrEnum):
    """The severity of a finding."""

    GOOD = "good"
    WARNING = "warning"  # needs attention, but does not affect users yet
    FAILING = "failing"  # affects users now or soon


@dataclass(frozen=True, slots=True)
class DoctorFinding:
    """The result of one check."""

    check: str  # the check's stable name
    status: Status
    message: LazyString | str
    facts: Mapping[str, object] = field(default_factory=dict)


def good(check: str, message: LazyString | str, **facts: object) -> DoctorFinding:
    """Return the finding of a check that passed."""
    return DoctorFinding(check, Status.GOOD, message, facts)


def warning(check: str, message: LazyString | str, **facts: object) -> DoctorFinding:
    """Return a finding that needs attention."""
    return DoctorFinding(check, Status.WARNING, message, facts)


def failing(check: str, message: LazyString | str, **facts: object) -> DoctorFinding:
    """Return the finding of a check that failed."""
    return DoctorFinding(check, Status.FAILING, message, facts)


def worst_status(findings: Sequence[DoctorFinding]) -> Status:
    """Return the most severe status among the findings."""
    statuses = {finding.status for finding in findings}
    return next((status for status in (Status.FAILING, Status.WARNING) if status in statuses), Status.GOOD)
