"""Derives each activity's budget from a year's statements and movements."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final

from saanphaen.workflows.budget.ledger.balances.letters import answered_amounts, new_money_lines
from saanphaen.workflows.budget.ledger.balances.positions import YearPosition, add_amount
from saanphaen.workflows.budget.ledger.lines import AssignedLine
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Movement
from saanphaen.workflows.budget.ledger.states import MovementKind, StatementKind

# The field of `BudgetPosition` that each kind of statement fills.
STAGES: Final[Mapping[str, str]] = {
    StatementKind.BILL: "bill",
    StatementKind.ACT: "act",
    StatementKind.ALLOTMENT: "allotted",
}
BASIS_KINDS: Final = (StatementKind.REGISTERED, StatementKind.ACT, StatementKind.ALLOTMENT)
"""The statements on which the current budget can be based, in order of preference."""

TRANSFERS: Final = (MovementKind.TRANSFER, MovementKind.RELEASE)
YEAR_END_FIELD_BY_MOVEMENT: Final[Mapping[str, str]] = {
    MovementKind.CARRY_OVER: "carried",
    MovementKind.LAPSE: "lapsed",
    MovementKind.CONTRACT_LAPSE: "lapsed",
    MovementKind.RETURN: "recorded_return",
}
"""The movements that do not change the budget, each with the field of `BudgetPosition` that it adds to."""


def derive_budgets(year: YearPosition) -> None:
    """Set the amount of each stage and the current budget. Reservations and movements must be applied first."""
    for kind in STAGES.keys() & year.statements.keys():
        _distribute_statement(year, kind, STAGES[kind])
    _set_budget(year, year.transfers)


def basis_lines(year: YearPosition) -> Sequence[AssignedLine]:
    """Return the lines from which the budgets start, before any transfer."""
    if year.basis is None:
        return ()
    return new_money_lines(year) if year.basis.kind == StatementKind.ALLOTMENT else year.lines[year.basis.kind]


def apply_movement(year: YearPosition, move: Movement) -> None:
    """Apply a movement to the year-end and leftover amounts. `_apply_basis` applies transfers to budgets."""
    source = year.activity_or_pool(move.source_id)
    if move.kind in YEAR_END_FIELD_BY_MOVEMENT:
        add_amount(source, YEAR_END_FIELD_BY_MOVEMENT[move.kind], move.amount)
        source.lapsed_contract += move.amount if move.kind == MovementKind.CONTRACT_LAPSE else 0
    elif move.kind == MovementKind.EXTENSION:
        year.extended_until = move.until
    elif move.kind == MovementKind.RELEASE:
        source.released += move.amount
        year.leftover += move.amount
    elif move.source_id is None:  # a change uses leftover money before the other free funds
        year.leftover = max(0, year.leftover - move.amount)


def _distribute_statement(year: YearPosition, kind: str, field_name: str) -> None:
    """Set one field of every position from the statement of one kind.

    The amount of an activity without a share stays unknown until every line is assigned, and is then 0.
    """
    year.dates[field_name] = year.statements[kind].as_of
    for line in year.lines[kind]:
        add_amount(year.unassigned, field_name, line.remainder)
        for activity_id, portion in line.portions.items():
            add_amount(year.activities[activity_id], field_name, portion.amount)
    if not getattr(year.unassigned, field_name):
        for position in year.activities.values():
            add_amount(position, field_name, 0)


def _set_budget(year: YearPosition, transfers: Sequence[Movement]) -> None:
    """Set the budgets from the first statement in `BASIS_KINDS` that covers the reserved and moved money.

    An act that is recorded late may not cover that money until its lines have been matched with activities.
    """
    bases: list[LedgerStatement | None] = [year.statements[kind] for kind in BASIS_KINDS if kind in year.statements]
    for basis in bases or [None]:
        _apply_basis(year, basis, transfers)
        missing: Counter[int | None] = Counter()
        for activity_id, position in (*year.activities.items(), (None, year.outside_activities)):
            missing[activity_id] += max(
                0, position.reserved + position.lapsed + position.recorded_return - (position.budget or 0)
            )
        missing[None] = max(
            missing[None], *(position.reserved - (position.budget or 0) for position in (year.pool, year.unassigned))
        )
        # Unary plus keeps only the positive counts.
        year.shortfalls = dict(+missing)
        if basis is None or not year.shortfalls:
            return
        year.skipped[basis.kind] = year.shortfalls


def _apply_basis(year: YearPosition, basis: LedgerStatement | None, transfers: Sequence[Movement]) -> None:
    """Set every budget to the statement's amount plus the transfers. Of the allotments, only new money is budget."""
    for position in (*year.activities.values(), year.pool, year.unassigned):
        position.budget = None
    year.basis = basis
    if basis:
        _distribute_statement(year, basis.kind, "budget")
        year.pool.budget = 0
    if basis and basis.kind == StatementKind.ALLOTMENT:
        for activity_id, amount in answered_amounts(year).items():
            add_amount(year.unassigned if activity_id is None else year.activities[activity_id], "budget", -amount)
    for move in transfers:
        year.dates["budget"] = max(move.effective_on, year.dates.get("budget", dt.date.min))
        add_amount(year.activity_or_pool(move.source_id), "budget", -move.amount)
        add_amount(year.activity_or_pool(move.target_id), "budget", move.amount)
