"""Labels for the ledger's codes and amounts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.labels import EXCESSES, PARTS, STATUSES
from saanphaen.web.budget.labels import amount as amount  # noqa: PLC0414
from saanphaen.workflows.budget.ledger.models import StatementLine, YearEvent
from saanphaen.workflows.budget.ledger.states import (
    LedgerAction,
    LineMeaning,
    ProjectState,
    ScreeningOutcome,
    StatementKind,
)
from saanphaen.workflows.budget.monitoring.project_groups import ProjectGroup
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus

KINDS: Final[Mapping[str, LazyString]] = {
    StatementKind.BILL: _l("Budget bill"),
    StatementKind.ACT: _l("Budget act"),
    StatementKind.ALLOTMENT: _l("Allotment"),
    StatementKind.REGISTERED: _l("Registered project list"),
    StatementKind.SPENDING: _l("Spending report"),
}
MINUS_MEANINGS: Final[Mapping[str, LazyString]] = {
    LineMeaning.ACTIVITY: _l("Returns the activity's money"),
    LineMeaning.LEFTOVER: _l("Returns leftover money"),
    LineMeaning.FOLLOWS: _l("Follows a transfer or a recorded return"),
}
PLUS_MEANINGS: Final[Mapping[str, LazyString]] = {
    LineMeaning.NEW: _l("New money"),
    LineMeaning.ACTIVITY: _l("Gives back the activity's returned money"),
    LineMeaning.LEFTOVER: _l("Gives back returned leftover money"),
    LineMeaning.FOLLOWS: _l("Follows a transfer"),
}
AMOUNTS: Final = {
    "requested": _l("Budget request"),
    "supported": _l("Supported (Y1)"),
    "standby": _l("Reserve list (Y2)"),
    "bill": _l("Budget bill"),
    "act": _l("Budget act"),
    "allotted": _l("Allotted"),
    "budget": _l("Current budget"),
    "reserved": _l("Held for pending changes"),
    "committed": PARTS["committed"],
    "paid": PARTS["paid"],
    "available": _l("Available budget"),
    "carried": _l("Budget carried over"),
    "returned": PARTS["returned"],
    "lapsed": PARTS["lapsed"],
    "lapsed_contract": _l("Lapsed with an unpaid contract"),
    "outstanding": _l("Still to settle"),
    "uncommitted": PARTS["uncommitted"],
    "unreported": PARTS["unreported"],
    **EXCESSES,
}
STAGES: Final = ("requested", "supported", "bill", "act", "allotted")
STATES: Final = {state: STATUSES[state] for state in (ProjectState.CANCELLED, ProjectState.DROPPED)}
GROUPS: Final = {
    ProjectGroup.ATTENTION: _l("Needs attention"),
    ProjectGroup.UNDER_WAY: STATUSES[ProjectStatus.IN_PROGRESS],
    ProjectGroup.AWAITING_BUDGET: STATUSES[ProjectStatus.AWAITING_BUDGET],
    ProjectGroup.ENDED: _l("Finished or stopped"),
    ProjectGroup.UNFUNDED: _l("Unfunded projects and other money"),
}
OUTCOMES: Final = {
    ScreeningOutcome.Y1: "Y1",
    ScreeningOutcome.Y2: "Y2",
    ScreeningOutcome.UNSUPPORTED: _l("Not supported"),
}
ACTIONS: Final[Mapping[str, LazyString]] = {
    LedgerAction.PROJECTS_SET: _l("Project list updated"),
    LedgerAction.PROJECT_CORRECTED: _l("Project details corrected"),
    LedgerAction.STATEMENT_RECORDED: _l("Statement recorded"),
    LedgerAction.STATEMENT_WITHDRAWN: _l("Statement withdrawn"),
    LedgerAction.REPORT_WITHDRAWN: _l("Progress report withdrawn"),
    LedgerAction.LEFTOVER_WITHDRAWN: _l("Release of leftover money withdrawn"),
    LedgerAction.CONTRACT_RECORDED: _l("Contract recorded"),
    LedgerAction.CONTRACT_AMENDED: _l("Contract amended"),
    LedgerAction.CONTRACT_CANCELLED: _l("Contract cancelled"),
    LedgerAction.CONTRACT_WITHDRAWN: _l("Contract entry withdrawn"),
    LedgerAction.SHARES_CONFIRMED: _l("Line assigned to activities"),
    LedgerAction.RESERVED: _l("Funds held"),
    LedgerAction.FREED: _l("Hold on funds ended"),
    LedgerAction.MOVED: _l("Funds moved"),
    LedgerAction.PUBLISHED: _l("Progress released to the public"),
    LedgerAction.UNPUBLISHED: _l("Public progress withdrawn"),
    LedgerAction.RELEASE: _l("Leftover money released"),
    LedgerAction.CARRY_OVER: AMOUNTS["carried"],
    LedgerAction.EXTENSION: _l("Carry-over extended"),
    LedgerAction.LAPSE: AMOUNTS["lapsed"],
    LedgerAction.CONTRACT_LAPSE: AMOUNTS["lapsed_contract"],
    LedgerAction.RETURN: AMOUNTS["returned"],
}


def meaning(line: StatementLine) -> str:
    """Return what a line of a letter does, or nothing for a line that simply allots money."""
    if line.amount < 0 and line.meaning:
        return str(MINUS_MEANINGS.get(line.meaning) or _l("Lowers the earlier total"))
    return "" if line.meaning in {None, LineMeaning.NEW} else str(PLUS_MEANINGS[line.meaning or ""])


def detail(event: YearEvent) -> str:
    """Return the subject of an audit entry as a label."""
    return str(KINDS.get(event.detail, event.detail))
