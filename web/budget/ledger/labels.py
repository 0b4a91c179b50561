"""Labels for the ledger's codes and amounts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from workflows.budget.ledger.balances import Position
from workflows.budget.ledger.models import YearEvent
from workflows.budget.ledger.states import Action, Outcome, State, StatementKind
from workflows.core.money import format_baht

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
    "committed": _l("Committed, not yet paid"),
    "paid": _l("Paid"),
    "available": _l("Available budget"),
    "carried": _l("Budget carried over"),
    "returned": _l("Budget returned"),
    "lapsed": _l("Budget lapsed"),
    "lapsed_contract": _l("Lapsed with an unpaid contract"),
    "outstanding": _l("Still to settle"),
    "uncommitted": _l("Uncommitted"),
    "unreported": _l("Spending not recorded"),
}
STAGES: Final = ("requested", "supported", "bill", "act", "allotted")
STATES: Final = {State.CANCELLED: _l("Cancelled by a change"), State.DROPPED: _l("No longer in the plan")}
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


def amount(satang: int | None) -> str:
    """Return an amount in baht, or a dash if it is unknown."""
    return "–" if satang is None else format_baht(satang)


def columns(position: Position) -> list[str]:
    """Return the amounts that deserve a column in a table with this total."""
    names = [name for name in (*STAGES, "budget", "committed", "paid") if getattr(position, name) is not None]
    if {"budget", "committed", "paid"} <= set(names):
        names.append("uncommitted")
    if position.unreported and {"committed", "paid"} & set(names):
        names.append("unreported")
    return [*names, *(name for name in ("returned", "lapsed") if getattr(position, name))]


def detail(event: YearEvent) -> str:
    """Return what an entry of the audit trail is about."""
    return str(KINDS.get(event.detail, event.detail))
