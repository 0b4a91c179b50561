"""The errors that reject the registration of a plan that was approved before the application was in use.

Their `field` detail names the input to correct.
"""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class UnitNotServed(DomainError):
    """Expected the code of a province or cluster that plans in this installation, such as TH-55."""

    code = "registration_unit"
    user_message = N_("Choose a province or cluster that plans in this installation.")


class PeriodInvalid(DomainError):
    """Expected a period of four or five years of the Buddhist era, such as 2566-2570."""

    code = "registration_period"
    user_message = N_("Enter a period of four or five years, such as 2023-2027.")


class PeriodTaken(DomainError):
    """Expected a period for which the unit has no plan. Correct it, or supersede the earlier registration."""

    code = "registration_period_taken"
    user_message = N_(
        "The unit already has a plan for these years. Correct the period, or choose the registration that this one "
        "supersedes."
    )


class ApprovalAfterAdoption(DomainError):
    """Expected an approval before the unit adopted the installation. A later one belongs to a planning cycle."""

    code = "registration_after_adoption"
    user_message = N_(
        "Only a plan approved before the unit started using this system can be registered. Correct the date, or "
        "record the approval in a planning cycle."
    )


class ApprovalOutsidePeriod(DomainError):
    """Expected an approval during the period, or in the three fiscal years before it. Correct the date or period."""

    code = "registration_dates_out_of_order"
    user_message = N_(
        "The approval must fall within the period or the three fiscal years before it. Correct the date or the period."
    )


class LetterInvalid(DomainError):
    """Expected the number of the approval letter, as printable text of at most 200 characters."""

    code = "registration_letter"
    user_message = N_("Enter the number of the approval letter, in at most 200 characters.")


class LetterRepeated(DomainError):
    """Expected a letter that is not registered yet. Correct its number, or supersede the earlier registration."""

    code = "registration_letter_repeated"
    user_message = N_(
        "This letter is already registered. Correct its number, or choose the registration that this one supersedes."
    )


class ScanMissing(DomainError):
    """Expected a scan of the approval letter."""

    code = "registration_scan"
    user_message = N_("Attach a scan of the approval letter.")


class BookInvalid(DomainError):
    """Expected the plan book as a PDF or a text document."""

    code = "registration_book"
    user_message = N_("Attach the plan book as a PDF or a text document.")


class NothingToSupersede(DomainError):
    """Expected the key of a registered plan that has not been superseded."""

    code = "registration_supersedes"
    user_message = N_("Choose a registration that has not been superseded.")


class RowsRejected(DomainError):
    """Expected a name in every row of the list. Complete or delete the other rows."""

    code = "registration_rows"
    user_message = N_(
        "Some rows have no name or are marked for removal. Complete or delete them, and attach the list again."
    )
