"""The labels and messages of progress reports."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.labels import MILESTONES as MILESTONES  # noqa: PLC0414
from saanphaen.web.budget.labels import continuation_question
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT
from saanphaen.workflows.budget.ledger.contracts.committed import Cause, Disagreement, Source
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus, determine_project_status
from saanphaen.workflows.budget.monitoring.reports.money_input import known_amount, spending_limit
from saanphaen.workflows.budget.monitoring.reports.queries import FundedActivity, ProjectProgress
from saanphaen.workflows.core.money import format_baht

TEXTS: Final = {
    "outputs": _l("Outputs so far"),
    "obstacles": _l("Obstacles"),
    "risks": _l("Risks and countermeasures"),
    "note": _l("Reason or remark"),
}
AMOUNTS: Final = {"paid": _l("Paid to date (baht)"), "total": _l("Paid and committed together (baht)")}
# The answers in tasks from version 1.0.0 have the input `contracted`.
ANSWERED_AMOUNTS: Final = AMOUNTS | {"contracted": _l("Contracted, without the recorded contracts (baht)")}
PROBLEMS: Final = {
    "unanswered": _l("Say whether anything has changed."),
    "needs_update": _l("Update the milestone and the expected end."),
    "no_milestone": _l("Choose the milestone reached."),
    "no_reason": _l("Say why the work went back or stopped."),
    "too_long": _l("Use at most 1,000 characters."),
    "no_date": _l("Enter a day or month within five years, such as 31/8/2027 or 8/2027."),
    "invalid_date": _l("This is not a date in the calendar. Enter a day or month, such as 30/9/2027 or 9/2027."),
    "future_end": _l("Enter the day on which the work was finished. It cannot be in the future."),
    "early_end": _l("A later report says that the work was unfinished. Enter the actual end, or give a reason below."),
    "past_end": _l("This date has passed. Enter a new one, or report the work as finished."),
    "no_percent": _l("Enter a percentage from 0 to 100."),
    "percent_conflict": _l("This percentage does not fit the milestone. Correct one of them."),
    "no_amount": INVALID_AMOUNT,
    "undivided_payments": _l("Enter this activity's payments too. The sheet states only those of the whole project."),
    "no_contract": _l("Enter the total with the value of the signed contract."),
    "lapsed": _l(
        "The time for using this money has ended. Was it contracted or paid in time? "
        "If you confirm, your figure counts. A contract signed after 30 September needs the planners' exception."
    ),
    "no_payment_date": _l("Enter a day between the start of the fiscal year and today."),
    "end_before_year": _l("This date is before the fiscal year began. Is the year right?"),
    "older_payment": _l("Newer amounts are on record and stay in force. Is this date right?"),
    "very_small": _l("This is very little for this budget. Is it the full amount in baht?"),
    "over_total": _l("This is more than the paid and committed money together. Is it right?"),
}
SOURCES: Final = {
    Source.SHEET: _l("Imported sheet"),
    Source.REPORT: _l("Office's report"),
    Source.ACTIVITIES: _l("Sum of the activities"),
    Source.CONTRACTS: _l("Recorded contracts"),
    Source.CONTRACT: _l("Contract"),
    Source.CUTS: _l("Cancelled or cut from contracts"),
}
CAUSES: Final = {
    Cause.RECORDED_TWICE: _l("One contract is recorded twice. It counts once."),
    Cause.BELOW_CONTRACTS: _l("The total is less than the contracts of its day. The contracts count."),
    Cause.BELOW_ACTIVITIES: _l("The project's row is less than the sum of its activities. The higher one counts."),
    Cause.CANCELLED_CONTRACT: _l("The total may still include cancelled work. The new contract replaces that work."),
    Cause.TOTALS_DIFFER: _l("The sheet and the report state different totals. The second one counts."),
    Cause.PAYMENTS_DIFFER: _l("The sheet and the report state different payments. The second one counts."),
}
_REMEDIES: Final = {
    Cause.RECORDED_TWICE: _l(
        "Keep the entry that has the whole contract, and choose “Withdraw this contract” for the other."
    ),
    Cause.BELOW_CONTRACTS: _l(
        "Report the whole total of a later day, import a corrected sheet, or correct the contract."
    ),
    Cause.BELOW_ACTIVITIES: _l("Import a corrected sheet, or report the payments and the total of every activity."),
    Cause.CANCELLED_CONTRACT: _l("Import a newer sheet, or send a progress report with today's total."),
}


def project_status(row: ProjectProgress) -> ProjectStatus:
    """Return the status that every page shows for a project."""
    return determine_project_status(row.project, row.ledger, row.status)


def remedy(disagreement: Disagreement) -> str:
    """Return what ends a disagreement. Between a sheet and a report, that depends on which of them is older."""
    if disagreement.cause in _REMEDIES:
        return str(_REMEDIES[disagreement.cause])
    if disagreement.amounts[0].source is Source.SHEET:
        return str(_("If the report is right, the planners import a newer sheet. Otherwise send a corrected report."))
    return str(
        _("If the sheet is right, send a report with its amounts. Otherwise the planners import a correct sheet.")
    )


def amount_message(code: str, activity: FundedActivity, amount_name: str, typed: int) -> str:
    """Return a problem or question about an amount, with the figure that it conflicts with."""
    known = format_baht(known_amount(activity, amount_name))
    if code == "needs_contract" and not activity.contracted:
        question = continuation_question(typed, max(0, spending_limit(activity)))
        return " ".join((question, _("If the value is right, choose “Record a contract”.")))
    if code in {"over_budget", "needs_contract"}:
        limit = format_baht(spending_limit(activity))
        return str(_("This exceeds the available budget of %(baht)s baht. Check the zeros.", baht=limit))
    if code == "below_contracts":
        contracts = format_baht(activity.contracted)
        return str(_("The total includes the recorded contracts of %(baht)s baht. Is it really lower?", baht=contracts))
    if code == "went_down":
        return str(_("This is less than the %(baht)s baht already recorded. Is it the total to date?", baht=known))
    if code == "jumped":
        return str(_("This is at least ten times the %(baht)s baht already recorded. Is it right?", baht=known))
    return str(PROBLEMS[code])
