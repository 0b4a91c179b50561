"""Derives the state and totals of a signal (an early warning) from its flagged items and their decisions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalItem
from saanphaen.workflows.budget.monitoring.signals.states import ACTIVE, CHASING_RULES, UNIT, SignalState


def item_states(signal: Signal, today: dt.date) -> dict[SignalItem, str]:
    """Return the state of each flagged item. A postponement also covers items that were flagged after it."""
    decisions = [
        decision
        for decision in signal.decisions
        if not decision.cancelled and (decision.until is None or today < decision.until)
    ]
    default = (
        SignalState.POSTPONED
        if any(decision.state == SignalState.POSTPONED for decision in decisions)
        else SignalState.OPEN
    )
    decided = {key: decision.state for decision in decisions for key in decision.item_keys}
    states = {item: decided.get(item.key, default) for item in signal.items if item.active}
    if signal.rule not in CHASING_RULES:
        return states
    # Lapsing money has its own list, so it counts here only while somebody chases it.
    chased = (SignalState.ASSIGNED, SignalState.DONE)
    return {item: state for item, state in states.items() if item.key == UNIT or state in chased}


def signal_item_totals(items: Sequence[SignalItem]) -> tuple[int, int | None]:
    """Return the number of items and their satang. The whole unit's amount is never added to its projects'."""
    parts = [item for item in items if item.key != UNIT]
    return len(parts), sum(item.amount or 0 for item in parts or items) or None


def summarize_signal(signal: Signal, today: dt.date) -> None:
    """Update a signal's summary columns. A task or a reply changes its state, but not its totals."""
    states = item_states(signal, today)
    # `SignalState` is declared in order of urgency, and the most urgent item decides.
    signal.state = min(states.values(), key=list[str](SignalState).index, default=SignalState.CLEARED)
    counted = ACTIVE if signal.state in ACTIVE else (signal.state,)
    counted_items = [item for item, state in states.items() if state in counted]
    parts = [item for item in counted_items if item.key != UNIT]
    signal.count, signal.amount = signal_item_totals(counted_items)
    signal.stale = any(item.stale for item in counted_items)
    last_flagged = max((item.as_of for item in signal.items), default=today)
    signal.as_of = min((item.as_of for item in parts or counted_items), default=last_flagged)
