"""The labels for the parts of a budget and for a project's status, which all pages and files share."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus
from saanphaen.workflows.budget.monitoring.reports.states import Milestone
from saanphaen.workflows.core.money import format_baht

PARTS: Final[Mapping[str, LazyString]] = {
    "paid": _l("Paid"),
    "committed": _l("Committed, not yet paid"),
    "uncommitted": _l("Uncommitted"),
    "returned": _l("Budget returned"),
    "lapsed": _l("Budget lapsed"),
    "unreported": _l("Spending not recorded"),
}
EXCESSES: Final[Mapping[str, LazyString]] = {
    "overspent": _l("Paid above the budget"),
    "shortfall": _l("Shortfall for contracts"),
    "paid_from_lapse": _l("Paid, but recorded as lapsed"),
    "unmatched": _l("Not yet matched with a budget"),
}
REMEDIES: Final[Mapping[str, LazyString]] = {
    "overspent": _l("Correct the payments or the returned amount, or request a project change that adds money."),
    "shortfall": _l(
        "Correct the contracts, recover released leftover money, or request a project change that adds money."
    ),
    "paid_from_lapse": _l("The year end must be recorded again with newer figures"),
    "unmatched": _l("Assign the budget and spending lines to activities, and divide the spending of shared lines."),
}
STATUSES: Final[Mapping[str, LazyString]] = {
    ProjectStatus.LATE: _l("Behind its schedule"),
    ProjectStatus.STALE: _l("Past its expected end"),
    ProjectStatus.NO_CONTRACT: _l("No contract yet"),
    ProjectStatus.UNREPORTED: _l("No progress report"),
    ProjectStatus.IN_PROGRESS: _l("Work under way"),
    ProjectStatus.LAPSED: _l("Unfinished; budget lapsed"),
    ProjectStatus.STOPPED: _l("Stopped permanently"),
    ProjectStatus.FINISHED: _l("Work finished"),
    ProjectStatus.ADMINISTRATION: _l("Administration budget"),
    ProjectStatus.AWAITING_BUDGET: _l("Awaiting its budget"),
    ProjectStatus.CANCELLED: _l("Cancelled by a change"),
    ProjectStatus.DEFUNDED: _l("Budget given up"),
    ProjectStatus.NOT_FUNDED: _l("Not funded from this budget"),
    ProjectStatus.DROPPED: _l("No longer in the plan"),
}
MILESTONES: Final[dict[str, LazyString]] = {
    Milestone.NOT_STARTED: _l("Work not started"),
    Milestone.PREPARED: _l("Site and preparations ready"),
    Milestone.PROCURING: _l("In procurement"),
    Milestone.CONTRACTED: _l("Contract signed"),
    Milestone.STARTED: _l("Work under way"),
    Milestone.HALF: _l("At least half done"),
    Milestone.FINISHED: _l("Work finished"),
    Milestone.STOPPED: _l("Stopped permanently"),
}
# The style of each status: "late" marks a problem, "due" a warning and "done" a success.
STATUS_TONES: Final[Mapping[str, str]] = {
    ProjectStatus.LATE: "late",
    ProjectStatus.STALE: "due",
    ProjectStatus.NO_CONTRACT: "due",
    ProjectStatus.FINISHED: "done",
}


def amount(satang: int | None) -> str:
    """Return an amount in baht, or a dash if it is unknown."""
    return "–" if satang is None else format_baht(satang)


def continuation_question(value: int, available: int) -> str:
    """Ask whether a contract above the budget spans years, and propose its shares."""
    return str(
        _(
            "Does this contract continue next year? This year's budget covers %(available)s baht, "
            "which leaves %(rest)s baht.",
            available=format_baht(available),
            rest=format_baht(value - available),
        )
    )


def more_errors_message(count: int) -> str:
    """Return the last line in the error summary of a form that has several pages."""
    return str(_("Entries on other pages that need another look: %(count)s", count=f"{count:,}"))
