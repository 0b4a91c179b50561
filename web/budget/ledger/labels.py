"""Labels for the ledger's codes and amounts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from web.budget.labels import PARTS, STATUSES
from web.budget.labels import amount as amount  # noqa: PLC0414
from workflows.budget.ledger.models import YearEvent
from workflows.budget.ledger.states import Action, Outcome, State, StatementKind

KINDS: Final[Mapping[str, LazyString]] = {
    StatementKind.BILL: _l("Budget bill"),
    StatementKind.ACT: _l("Budget act"),
    StatementKind.ALLOTMENT: _l("Allotment"),
    StatementKind.REGISTERED: _l("Registered project list"),
    StatementKind.SPENDING: _l("Spending report"),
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
}
STAGES: Final = ("requested", "supported", "bill", "act", "allotted")
STATES: Final = {state: STATUSES[state] for state in (State.CANCELLED, State.DROPPED)}
OUTCOMES: Final = {Outcome.Y1: "Y1", Outcome.Y2: "Y2", Outcome.UNSUPPORTED: _l("Not supported")}
ACTIONS: Final[Mapping[str, LazyString]] = {
    Action.PROJECTS_SET: _l("Project list updated"),
    Action.PROJECT_CORRECTED: _l("Project details corrected"),
    Action.STATEMENT_RECORDED: _l("Statement recorded"),
    Action.STATEMENT_WITHDRAWN: _l("Statement withdrawn"),
    Action.SHARES_CONFIRMED: _l("Line assigned to activities"),
    Action.RESERVED: _l("Funds held"),
    Action.FREED: _l("Hold on funds ended"),
    Action.MOVED: _l("Funds moved"),
    Action.PUBLISHED: _l("Progress released to the public"),
    Action.UNPUBLISHED: _l("Public progress withdrawn"),
    Action.RELEASE: _l("Leftover money released"),
    Action.CARRY_OVER: AMOUNTS["carried"],
    Action.EXTENSION: _l("Carry-over extended"),
    Action.LAPSE: AMOUNTS["lapsed"],
    Action.CONTRACT_LAPSE: AMOUNTS["lapsed_contract"],
    Action.RETURN: AMOUNTS["returned"],
}


def detail(event: YearEvent) -> str:
    """Return the subject of an audit entry as a label."""
    return str(KINDS.get(event.detail, event.detail))
