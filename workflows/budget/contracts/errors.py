"""Errors that the contract commands raise. The fact `field` names the entry to correct."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class ProjectNotFunded(DomainError):
    """The project has no budget, or it has been cancelled or dropped."""

    code = "contract_project_not_funded"
    user_message = N_("This project has no budget in this year. A planner must first record its budget or a change.")


class SharesMismatch(DomainError):
    """The shares do not add up to the contract's value."""

    code = "contract_shares_mismatch"
    user_message = N_("The yearly shares do not add up to the contract value. Correct them, or leave them all empty.")


class ContinuationUnknown(DomainError):
    """The value exceeds the `available` satang, and nobody has said whether the next year pays the rest."""

    code = "contract_continuation_unknown"
    user_message = N_("Does this contract continue next year?")


class SignedTooLate(DomainError):
    """The contract was signed or raised after `limit`, the last day on which its money was available."""

    code = "contract_signed_too_late"
    user_message = N_(
        "The money of fiscal year %(fiscal_year)s was available for this contract only until %(limit)s. Check the "
        "date, or record the contract in the year that pays it. If the money may be kept, a planner first carries it "
        "over under “Year end”."
    )


class DuplicateContract(DomainError):
    """The project has a contract with this number, or one without a number that has the same terms."""

    code = "contract_duplicate"
    user_message = N_("This contract is already recorded. If it is another one, give it its own number.")


class ContractCancelled(DomainError):
    """A cancelled contract cannot change."""

    code = "contract_cancelled"
    user_message = N_("This contract is cancelled. To change it, withdraw the cancellation first.")


class OwedOutOfRange(DomainError):
    """The amount owed after a cancellation is below the contract's payments or above its value."""

    code = "contract_owed_out_of_range"
    user_message = N_("Enter at least what was paid under this contract, and at most its value.")
