"""The errors that the organization area raises."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class GroupingFixed(DomainError):
    """Expected the cluster that this release gives the province, but got another."""

    code = "grouping_fixed"
    user_message = N_("The provinces of each cluster come with the release. Install a release with the new grouping.")


class OfficeExists(DomainError):
    """Expected an office that is not there yet, but the province has one of this name."""

    code = "office_exists"
    fields = ("name",)
    user_message = N_("The province has an office of this name already. Use that one, or give another name.")


class OfficeRefused(DomainError):
    """Expected an open office of a province, with a name, but got something else."""

    code = "office_refused"
    user_message = N_(
        "Only an open office of a province, with a name, can be used here. Check its name and whether it is closed."
    )


class UnknownRole(DomainError):
    """Expected a role of the table of roles, but found another."""

    code = "unknown_role"
    user_message = N_("This unit has no such position. Choose one from the list.")


class UnknownPerson(DomainError):
    """Expected a person of the register, but there is none with this id."""

    code = "unknown_person"
    fields = ("person",)
    user_message = N_("This person is not in the register. Search for the name again.")


class UnknownRecord(DomainError):
    """Expected an existing appointment or acting order, but there is none with this number."""

    code = "unknown_record"
    user_message = N_("This term, order or absence is not in the register. Reload the page, and choose again.")


class PeriodRefused(DomainError):
    """Expected a period that ends after it begins, but it does not."""

    code = "period_refused"
    fields = ("end", "start")
    user_message = N_("The last day must not be before the first. Correct one of them.")


class PositionTaken(DomainError):
    """Expected a position that is free in this period, but somebody holds it."""

    code = "position_taken"
    fields = ("start",)
    user_message = N_("Somebody holds this position in that period. Choose other days, or end their term first.")


class AddressDiffers(DomainError):
    """Expected no address or the registered one, because an appointment does not change a person's address."""

    code = "address_differs"
    user_message = N_(
        "This is not the registered address of the person you chose. If their entry was a mistake, add them as a new "
        "person. Otherwise clear this field, and correct the address on their page if necessary."
    )


class OrderRefused(DomainError):
    """Expected an acting order that can take effect, but this one cannot."""

    code = "order_refused"
    user_message = N_(
        "An acting order needs its number, and a person who may act in the position and is not in it yet. Check "
        "number, person and days."
    )


class AbsenceRefused(DomainError):
    """Expected an absence with a substitute, but it is invalid; the facts say why."""

    code = "absence_refused"
    user_message = N_(
        "An absence must not be in the past or overlap another, and the substitute must be available. Check both."
    )


class AdministratorNeeded(DomainError):
    """Expected an administrator to remain who can sign in, but this would end the last one.

    The change would leave no administrator who can sign in.
    """

    code = "administrator_needed"
    user_message = N_(
        "This is the last administrator who can sign in. First appoint another one with no end date, and have "
        "them sign in once."
    )


class StaffingRefused(DomainError):
    """Expected somebody who may appoint people to this position, but you may not in this capacity."""

    code = "staffing_refused"
    user_message = N_("Only the head of the office or an administrator can fill this position. Ask one of them.")


class CaseNotRunning(DomainError):
    """Expected a running case, but it is paused or has ended."""

    code = "case_not_running"
    user_message = N_("This case is paused or has ended, so it cannot be cancelled.")


class SubjectRefused(DomainError):
    """Expected a subject for the case that is neither empty nor too long."""

    code = "subject_refused"
    user_message = N_("Write a short subject for the case.")


class UnitNotSuitable(DomainError):
    """Expected a unit at which the roles of the process exist."""

    code = "unit_not_suitable"
    user_message = N_("This process cannot be started for that area or office. Choose another.")
