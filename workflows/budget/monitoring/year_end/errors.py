"""Errors that the year-end commands raise."""

from __future__ import annotations

from workflows.core.errors import DomainError


class NotLeftover(DomainError):
    """The activity has no contract or payment on record."""

    code = "year_end_not_leftover"


class SpendingUnknown(DomainError):
    """Money would lapse although its payments or commitments are unknown."""

    code = "year_end_spending_unknown"


class AmountTooHigh(DomainError):
    """A row carries over and returns more than is unpaid, or returns committed money."""

    code = "year_end_amount_too_high"


class ReasonRequired(DomainError):
    """A row differs from the suggestion without a reason."""

    code = "year_end_reason_required"


class CarryOverExpired(DomainError):
    """The carry-over period has ended."""

    code = "year_end_expired"


class AlreadyCompensated(DomainError):
    """A later year compensates the lapse that the command would reverse."""

    code = "year_end_compensated"
