"""Errors that the ledger commands raise."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class BudgetNotFound(DomainError):
    """The year, project, activity, statement or line does not exist, or this person may not read it."""

    code = "budget_not_found"
    status = HTTPStatus.NOT_FOUND


class InvalidEntry(DomainError):
    """A value is empty, too long, repeated or out of range. The fact `field` names it."""

    code = "budget_entry_invalid"
    user_message = N_("An entry is missing, too long or out of range. Correct it and try again.")


class LetterNumberMissing(InvalidEntry):
    """An allotment letter is recognised by the digits of its number, and this number has none."""

    code = "budget_letter_number_missing"
    fields = ("reference",)
    user_message = N_("Enter the letter's number with its digits.")


class NoLines(InvalidEntry):
    """A typed statement has no amount."""

    code = "budget_no_lines"
    fields = ("in_full",)
    user_message = N_("Enter an amount for at least one line.")


class TotalMismatch(DomainError):
    """The lines do not add up to the total that the document states."""

    code = "budget_total_mismatch"
    user_message = N_("The lines do not add up to the document's total. Check the amounts.")


class SharesExceedLine(DomainError):
    """The shares of a line add up to more than the line."""

    code = "budget_shares_exceed_line"
    user_message = N_("The shares add up to more than the budget line. Reduce one of them.")


class InsufficientFunds(DomainError):
    """The money is not available. The facts `name` and `missing` say where, and how many satang are missing."""

    code = "budget_funds_insufficient"
    user_message = N_("Not enough money is available. Reduce the amount or choose another source.")


class FundsInUse(DomainError):
    """The command would take away money that is already reserved or moved."""

    code = "budget_funds_in_use"
    user_message = N_("This money is reserved, moved, returned or lapsed. Withdraw that entry first.")


class BudgetChanged(DomainError):
    """Someone else changed or withdrew this record in the meantime."""

    code = "budget_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("Someone else changed this budget record in the meantime. Review it and save again.")


class ImpossibleFigures(DomainError):
    """A release would publish an outdated year end, or a negative part of a budget."""

    code = "budget_figures_impossible"
    user_message = N_("These figures cannot all be right. Correct them before you release them.")


class AlreadyRecorded(DomainError):
    """An allotment letter with this number is already recorded."""

    code = "budget_letter_recorded"
    user_message = N_(
        "A letter or file with this number is already recorded. To change a letter, open it and choose “Correct this "
        "statement”. If this is a different letter, add its year in brackets after the number."
    )


class MeaningMissing(InvalidEntry):
    """A minus line of a letter does not say what it means. The fact `name` is the line's text."""

    code = "budget_letter_meaning_missing"
    user_message = N_("Choose what this minus line does.")


class FallUnexplained(DomainError):
    """The money may have been recalled, because a fall in the allotments lacks its letter or its activities."""

    code = "budget_fall_unexplained"
    user_message = N_(
        "An allotment has fallen, so this money may have been recalled. A planner must first record the letter and "
        "assign its lines."
    )


class StatementReplaced(DomainError):
    """A letter has replaced this statement for good, so withdrawing it would change nothing."""

    code = "budget_statement_replaced"
    status = HTTPStatus.CONFLICT
    user_message = N_("A letter has replaced this statement. Withdraw that letter instead.")
