"""Errors that the ledger commands raise."""

from __future__ import annotations

from workflows.core.errors import DomainError


class BudgetNotFound(DomainError):
    """The year, project, activity, statement or line does not exist, or this person may not read it."""

    code = "budget_not_found"


class InvalidEntry(DomainError):
    """A value is empty, too long, repeated or out of range. The fact `field` names it."""

    code = "budget_entry_invalid"


class TotalMismatch(DomainError):
    """The lines do not add up to the total that the document states."""

    code = "budget_total_mismatch"


class SharesExceedLine(DomainError):
    """The shares of a line add up to more than the line."""

    code = "budget_shares_exceed_line"


class InsufficientFunds(DomainError):
    """The money is not available. The facts `name` and `missing` say where, and how many satang are missing."""

    code = "budget_funds_insufficient"


class FundsInUse(DomainError):
    """The command would take away money that is already reserved or moved."""

    code = "budget_funds_in_use"


class BudgetChanged(DomainError):
    """Someone else changed or withdrew this record in the meantime."""

    code = "budget_changed"


class AlreadyRecorded(DomainError):
    """An allotment letter with this number is already recorded."""

    code = "budget_letter_recorded"
