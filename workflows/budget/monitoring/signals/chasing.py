"""Asks an office to act on one row of the list of lapsing money.

The row becomes an item of a signal, so its task is answered, withdrawn and ended like that of a warning.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.errors import BudgetChanged
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.monitoring.lapsing import LapseRisk
from saanphaen.workflows.budget.monitoring.signals.commands import OWNERS, require_planner_or_leader, start_follow_ups
from saanphaen.workflows.budget.monitoring.signals.facts import gather_year_facts
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalDecision
from saanphaen.workflows.budget.monitoring.signals.queries import lock_year_signals, open_signals
from saanphaen.workflows.budget.monitoring.signals.recompute import store_finding
from saanphaen.workflows.budget.monitoring.signals.rules import lapsing_findings
from saanphaen.workflows.budget.monitoring.signals.states import CHASING_RULES, SignalState, chased_item
from saanphaen.workflows.budget.monitoring.signals.summary import item_states, summarize_signal
from saanphaen.workflows.core.calendar import day_of


def chase_lapsing_money(
    uow: UnitOfWork, year_id: int, risk: LapseRisk, project_id: int | None, due_on: dt.date, *, instruction: str = ""
) -> None:
    """Give a task to the project's office, or else to the planners.

    Raises `BudgetChanged` if the row has left the list, or if its last task still awaits a reply.
    """
    session, today = uow.session, day_of(uow.now)
    require_planner_or_leader(session, year_id, budget_access_of(uow))
    year = lock_year(uow, year_id)
    lock_year_signals(session, year_id)
    rule, key = chased_item(risk, project_id)
    facts = gather_year_facts(session, [year], today)[year_id]
    if (finding := lapsing_findings(facts, rule).get(key)) is None:
        raise BudgetChanged
    signal = session.scalar(select(Signal).filter_by(year_id=year_id, rule=rule))
    if signal:
        session.expire(signal)
    else:
        signal = Signal(year_id=year_id, rule=rule)
        summarize_signal(signal, today)
        session.add(signal)
    item = store_finding(signal, key, finding, facts)
    if item_states(signal, today).get(item) == SignalState.ASSIGNED:
        raise BudgetChanged
    start_follow_ups(uow, signal, [item], OWNERS, due_on, instruction=instruction)


def latest_chases(
    session: Session, year_ids: Collection[int], today: dt.date
) -> dict[tuple[int, str, str], SignalDecision]:
    """Return the assignments that await a reply or have a recent one, by year id, rule and item key."""
    return {
        (year_id, signal.rule, key): decision
        for year_id, signals in open_signals(session, year_ids, with_decisions=True).items()
        for signal in signals
        if signal.rule in CHASING_RULES
        for decision in signal.assignments
        if decision.until is None or today < decision.until
        for key in decision.subject_keys
    }
