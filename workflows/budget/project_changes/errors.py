"""The reasons for which a project change is refused."""

from __future__ import annotations

from workflows.core.errors import DomainError


class NothingChanged(DomainError):
    """The request changes nothing."""

    code = "project_change_empty"


class ChangePending(DomainError):
    """Another change to this project is pending."""

    code = "project_change_pending"


class SkipUnexplained(DomainError):
    """A Y2 project of a higher rank still needs funds."""

    code = "project_change_skips"


class FormOutdated(DomainError):
    """The project or its route changed while this form was open."""

    code = "project_change_form_outdated"


class ChangeOutdated(DomainError):
    """The project or its budget is no longer what was decided on."""

    code = "project_change_outdated"


class ChangeClosed(DomainError):
    """This request is closed or at another step."""

    code = "project_change_closed"


class DecisionMissing(DomainError):
    """An earlier opinion or approval is not on record."""

    code = "project_change_decision_missing"


class NoAuthorityRule(DomainError):
    """The decision table names no body for this case."""

    code = "project_change_no_rule"


class NotCompensable(DomainError):
    """The contract has not lapsed, is already compensated, or lost less than the amount."""

    code = "project_change_not_compensable"
