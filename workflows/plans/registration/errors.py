"""The errors that reject the registration of a plan that was approved before the application was in use.

Their `field` detail names the input to correct.
"""

from __future__ import annotations

from workflows.core.errors import DomainError


class UnitNotServed(DomainError):
    """Expected the code of a province or cluster that plans in this installation, such as TH-55."""

    code = "registration_unit"


class PeriodInvalid(DomainError):
    """Expected a period of four or five years of the Buddhist era, such as 2566-2570."""

    code = "registration_period"


class PeriodTaken(DomainError):
    """Expected a period for which the unit has no plan. Correct it, or supersede the earlier registration."""

    code = "registration_period_taken"


class ApprovalInFuture(DomainError):
    """Expected an approval date in the past. Enter the date that the letter gives."""

    code = "registration_future"


class ApprovalAfterAdoption(DomainError):
    """Expected an approval before the unit adopted the installation. A later one belongs to a planning cycle."""

    code = "registration_after_adoption"


class ApprovalOutsidePeriod(DomainError):
    """Expected an approval during the period, or in the three fiscal years before it. Correct the date or period."""

    code = "registration_dates_out_of_order"


class LetterInvalid(DomainError):
    """Expected the number of the approval letter, as printable text of at most 200 characters."""

    code = "registration_letter"


class LetterRepeated(DomainError):
    """Expected a letter that is not registered yet. Correct its number, or supersede the earlier registration."""

    code = "registration_letter_repeated"


class ScanMissing(DomainError):
    """Expected a scan of the approval letter."""

    code = "registration_scan"


class BookInvalid(DomainError):
    """Expected the plan book as a PDF or a text document."""

    code = "registration_book"


class NothingToSupersede(DomainError):
    """Expected the key of a registered plan that has not been superseded."""

    code = "registration_supersedes"


class RowsRejected(DomainError):
    """Expected a name in every row of the list. Complete or delete the other rows."""

    code = "registration_rows"
