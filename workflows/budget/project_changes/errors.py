"""The reasons for which a project change is refused."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class NothingChanged(DomainError):
    """The request changes nothing."""

    code = "project_change_empty"
    user_message = N_("The request changes nothing. Edit a detail or an amount, or choose a project to fund.")


class ChangePending(DomainError):
    """Another change to this project is pending."""

    code = "project_change_pending"
    user_message = N_("Another change to this project is pending. Wait for its result, or withdraw it first.")


class SkipUnexplained(DomainError):
    """A Y2 project of a higher rank still needs funds."""

    code = "project_change_skips"
    user_message = N_("A Y2 project of a higher rank still needs funds. Choose it, or give a reason for skipping it.")


class FormOutdated(DomainError):
    """The project or its route changed while this form was open."""

    code = "project_change_form_outdated"
    user_message = N_(
        "The project or its route changed while this form was open. Review the request again before you send it."
    )


class ChangeOutdated(DomainError):
    """The project or its budget is no longer what was decided on."""

    code = "project_change_outdated"
    user_message = N_(
        "The project or its budget is no longer what was decided on. Withdraw the request and send it again."
    )


class ChangeClosed(DomainError):
    """This request is closed or at another step."""

    code = "project_change_closed"
    user_message = N_("This request is closed or at another step. Check its page.")


class DecisionMissing(DomainError):
    """An earlier opinion or approval is not on record."""

    code = "project_change_decision_missing"
    user_message = N_(
        "This request has no approval from the step “%(step)s”. Ask an administrator to return it to that step."
    )


class NoAuthorityRule(DomainError):
    """The decision table names no body for this case."""

    code = "project_change_no_rule"
    user_message = N_("The decision table names no body for this case. Ask an administrator to correct the table.")


class NotCompensable(DomainError):
    """The contract has not lapsed, is already compensated, or lost less than the amount."""

    code = "project_change_not_compensable"
    user_message = N_("A contract can be compensated once, up to the lapsed amount. Check the contract and the amount.")


class MoneyGone(DomainError):
    """An activity no longer has the money that the request takes from it."""

    code = "project_change_money_gone"
    user_message = N_(
        "“%(name)s” now lacks %(baht)s baht of the money that this request takes, so nothing can move. Correct its "
        "figures if they are wrong, or withdraw the request and send a smaller one."
    )


class LeftoverGone(DomainError):
    """The year no longer has the free money that the request takes."""

    code = "project_change_leftover_gone"
    user_message = N_(
        "The year now lacks %(baht)s baht of the free money that this request takes, so nothing can move. Correct its "
        "figures if they are wrong, or withdraw the request and send a smaller one."
    )


class DebtFell(DomainError):
    """The lapsed contract now owes less than the compensation."""

    code = "project_change_debt_fell"
    user_message = N_(
        "Only %(baht)s baht are still owed on the lapsed contract, so this compensation is too high. Correct the "
        "earlier year's figures if they are wrong, or withdraw the request and send a smaller one."
    )


class YearOver(DomainError):
    """The year end is recorded, so money that moves now would lapse."""

    code = "project_change_year_over"
    user_message = N_(
        "The fiscal year ended on %(limit)s, so money that moves now would lapse. Pay for the work from a later year, "
        "and withdraw this request if it was sent."
    )


class DecidedTooLate(DomainError):
    """A decision that moves money is dated after its fiscal year."""

    code = "project_change_too_late"
    user_message = N_(
        "Money can move only by decisions dated up to %(limit)s, when the fiscal year ended. Check the date, or "
        "withdraw the request."
    )
