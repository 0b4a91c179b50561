"""The errors that the organization area raises."""

from __future__ import annotations

from workflows.core.errors import DomainError


class UnknownUnit(DomainError):
    """Expected the code of a unit, but there is none with it."""

    code = "unknown_unit"


class OfficeExists(DomainError):
    """Expected an office that is not there yet, but the province has one of this name."""

    code = "office_exists"


class OfficeRefused(DomainError):
    """Expected an open office of a province, with a name, but got something else."""

    code = "office_refused"


class UnknownRole(DomainError):
    """Expected a role of the table of roles, but found another."""

    code = "unknown_role"


class UnknownPerson(DomainError):
    """Expected a person of the register, but there is none with this id."""

    code = "unknown_person"


class UnknownRecord(DomainError):
    """Expected an existing appointment or acting order, but there is none with this number."""

    code = "unknown_record"


class PeriodRefused(DomainError):
    """Expected a period that ends after it begins, but it does not."""

    code = "period_refused"


class PositionTaken(DomainError):
    """Expected a position that is free in this period, but somebody holds it."""

    code = "position_taken"


class OrderRefused(DomainError):
    """Expected an acting order that can take effect, but this one cannot."""

    code = "order_refused"


class AbsenceRefused(DomainError):
    """Expected an absence with a substitute, but it is invalid; the facts say why."""

    code = "absence_refused"


class AdministratorNeeded(DomainError):
    """Expected an administrator to remain who can sign in, but this would end the last one.

    The change would leave no administrator who can sign in.
    """

    code = "administrator_needed"


class StaffingRefused(DomainError):
    """Expected somebody who may appoint people to this position, but you may not in this capacity."""

    code = "staffing_refused"
