"""Errors that the year-end commands raise."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class NotLeftover(DomainError):
    """The activity has no contract or payment on record."""

    code = "year_end_not_leftover"
    user_message = N_("Enter an amount for an activity whose contract or payment is already imported.")


class ProjectHasNoLeftover(NotLeftover):
    """No activity of the project has started and has money left."""

    code = "leftover_none"
    user_message = N_("This project has no leftover money. To give up work that has not started, request a change.")


class YearEndRecorded(DomainError):
    """The year end has decided what happens to all unpaid money."""

    code = "leftover_year_end_recorded"
    user_message = N_("The year end is recorded. Change its list, or withdraw it first.")


class BudgetUsedUp(DomainError):
    """The year's whole budget is paid or returned, although no year end is recorded."""

    code = "leftover_budget_used_up"
    user_message = N_("This year's whole budget is paid or returned, so no money is left to release or recover.")


class YearNotEnded(DomainError):
    """Nothing is carried over before the fiscal year ends."""

    code = "year_end_too_early"
    user_message = N_("The fiscal year has not ended, so there is no carry-over to extend.")


class NoBudget(DomainError):
    """The year has no statement from which its budget follows."""

    code = "year_end_no_budget"
    user_message = N_("This year has no budget yet. Record the budget act or import a progress sheet first.")


class SpendingUnknown(DomainError):
    """Money would lapse although its payments or commitments are unknown."""

    code = "year_end_spending_unknown"
    user_message = N_("Some payments or commitments are unknown. Import them, or confirm that they count as zero.")


class AmountTooHigh(DomainError):
    """A row carries over and returns more than is unpaid, or returns committed money."""

    code = "year_end_amount_too_high"
    user_message = N_("These amounts exceed the unpaid budget or return committed money. Lower them.")


class ReasonRequired(DomainError):
    """A row differs from the suggestion without a reason."""

    code = "year_end_reason_required"
    user_message = N_("Give a reason for changing the suggested amounts.")


class ReturningActivityUnknown(DomainError):
    """The total return of a project's line has changed, and the planner has not said whose money it is."""

    code = "year_end_returning_activity_unknown"
    user_message = N_("Choose the activity whose return changes.")


class CarryOverExpired(DomainError):
    """The carry-over period has ended."""

    code = "year_end_expired"
    user_message = N_("The carry-over has ended. Record its extension first, or enter 0.")


class AlreadyCompensated(DomainError):
    """A later year compensates the lapse that the command would reverse."""

    code = "year_end_compensated"
    user_message = N_(
        "A later year compensates this lapse. Check the spending, or withdraw that request if it is pending."
    )


class ProjectIsShort(DomainError):
    """A project whose payments or contracts exceed an activity's budget cannot release money."""

    code = "leftover_project_short"
    user_message = N_("This project is short of money, so it has no leftover. Cover the shortfall first.")


class FiguresDisagree(DomainError):
    """An activity whose figures disagree cannot release money."""

    code = "leftover_figures_disagree"
    user_message = N_(
        "The figures of this activity disagree, so it has no leftover. The project's page says what to do."
    )


class CarryOverUndecided(DomainError):
    """The figures of a row disagree, and the planner has given no reason for its carry-over."""

    code = "year_end_carry_over_undecided"
    user_message = N_(
        "Give a reason for the amount that is carried over, because the figures of this activity disagree."
    )


class BelowRecall(DomainError):
    """A row returns less than an allotment letter has recalled."""

    code = "year_end_below_recall"
    user_message = N_(
        "An allotment letter has recalled more than this. Enter at least that amount, or correct the letter."
    )
