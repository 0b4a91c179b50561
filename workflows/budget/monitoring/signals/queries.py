"""Queries on signals, which are the early warnings of budget years. Callers check who may read a year."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session, selectinload

from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalCheck, SignalItem
from saanphaen.workflows.budget.monitoring.signals.states import ACTIVE, SignalState, WarningRule
from saanphaen.workflows.budget.monitoring.signals.summary import item_states
from saanphaen.workflows.core.database.ids import is_valid_id


class RuleScore(NamedTuple):
    """The outcomes of the items that one version of a rule flagged."""

    rule: str
    version: int
    flagged: int
    occurred: int
    not_occurred: int
    pending: int


def open_signals(
    session: Session,
    year_ids: Collection[int],
    states: Collection[SignalState] = ACTIVE,
    *,
    with_decisions: bool = False,
) -> dict[int, list[Signal]]:
    """Return each year's signals, the most urgent first."""
    signals: dict[int, list[Signal]] = {year_id: [] for year_id in year_ids}
    query = select(Signal).where(Signal.year_id.in_(year_ids), Signal.state.in_(states))
    if with_decisions:
        query = query.options(selectinload(Signal.items), selectinload(Signal.decisions))
    for signal in _most_urgent_first(session.scalars(query)):
        signals[signal.year_id].append(signal)
    return signals


def project_warnings(signals: Sequence[Signal], today: dt.date) -> dict[int, Signal]:
    """Return the first of the signals that warns about each project, by project id.

    Opportunities are no warnings, and neither are items that were postponed or dismissed.
    """
    warnings: dict[int, Signal] = {}
    for signal in signals:
        for item, state in item_states(signal, today).items():
            if item.project_id and state in ACTIVE and not signal.is_opportunity:
                warnings.setdefault(item.project_id, signal)
    return warnings


def project_warning(session: Session, year_id: int, project_id: int, today: dt.date) -> Signal | None:
    """Return the first signal that warns about one project. In a reading, signals then hold only its items."""
    items = Signal.items.and_(SignalItem.project_id == project_id)
    query = select(Signal).where(Signal.year_id == year_id, Signal.state.in_(ACTIVE))
    signals = session.scalars(query.options(selectinload(items), selectinload(Signal.decisions)))
    return project_warnings(_most_urgent_first(signals), today).get(project_id)


def _most_urgent_first(signals: Iterable[Signal]) -> list[Signal]:
    order: list[str] = [*SignalState, *WarningRule]
    return sorted(signals, key=lambda signal: (order.index(signal.state), order.index(signal.rule)))


def last_signal_checks(session: Session, year_ids: Collection[int]) -> dict[int, SignalCheck]:
    """Return each year's last check. A year that was never checked is absent."""
    return {
        check.year_id: check for check in session.scalars(select(SignalCheck).where(SignalCheck.year_id.in_(year_ids)))
    }


def lock_year_signals(session: Session, year_id: int) -> SignalCheck | None:
    """Lock and return a year's `SignalCheck` row, which serialises changes to the year's signals."""
    session.flush()
    return session.get(SignalCheck, year_id, with_for_update=True, populate_existing=True)


def get_year_signal(session: Session, year_id: int, signal_id: int) -> Signal:
    """Return a signal of a year, or raise `BudgetNotFound`."""
    signal = session.get(Signal, signal_id) if is_valid_id(signal_id) else None
    if signal is None or signal.year_id != year_id:
        raise BudgetNotFound(signal_id=signal_id)
    return signal


def warning_rule_scores(session: Session, unit: str) -> list[RuleScore]:
    """Count the outcomes of all of a unit's years by rule and version."""
    counts = (func.count().filter(SignalItem.outcome.is_(value)) for value in (True, False, None))
    query = select(Signal.rule, SignalItem.version, func.count(), *counts).join_from(SignalItem, Signal)
    query = query.join(BudgetYear).where(BudgetYear.unit == unit).group_by(Signal.rule, SignalItem.version)
    scores = map(RuleScore._make, session.execute(query))
    return sorted(scores, key=lambda score: (list(WarningRule).index(WarningRule(score.rule)), score.version))
