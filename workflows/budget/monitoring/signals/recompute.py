"""The job that applies the early-warning rules every day, and whenever a budget year's data has changed.

Each rule has one signal per year, whose items are the flagged projects, indicators or topics. Months are counted from
the start of the fiscal year, so `month_end(12)` is its last day.

The job also scores each flagged item. The outcome is True if the problem occurred or the opportunity was used, and None
until that is known.

It also announces the last days of lapsing money.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import replace
from typing import Any, Final

from sqlalchemy import ScalarSelect, func, select, type_coerce, union_all
from sqlalchemy.orm import selectinload

from saanphaen.engine import Prepared, UnitOfWork
from saanphaen.workflows.budget.ledger.balances import BudgetPosition
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearEvent
from saanphaen.workflows.budget.ledger.owners import link_projects
from saanphaen.workflows.budget.ledger.spans import load_spans
from saanphaen.workflows.budget.monitoring import indicators
from saanphaen.workflows.budget.monitoring.lapsing import NOTICE_DAYS, announce_last_days
from saanphaen.workflows.budget.monitoring.national.models import SpendingReport, TargetEntry
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.signals.commands import close_needless_tasks, lock_open_assignments
from saanphaen.workflows.budget.monitoring.signals.facts import ProjectFacts, YearFacts, gather_year_facts
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalCheck, SignalItem
from saanphaen.workflows.budget.monitoring.signals.queries import lock_year_signals
from saanphaen.workflows.budget.monitoring.signals.rules import (
    RULES,
    Results,
    UnflaggedReason,
    WarningFinding,
    evaluate_rules,
    lapsing_findings,
)
from saanphaen.workflows.budget.monitoring.signals.states import CHASING_RULES, UNIT, WarningRule
from saanphaen.workflows.budget.monitoring.signals.summary import summarize_signal
from saanphaen.workflows.core.calendar.local_time import day_of, moment_of
from saanphaen.workflows.core.fiscal_years import fiscal_month_end, fiscal_year
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.data.models import Batch
from saanphaen.workflows.organization.models import Unit

_FINAL_GAP: Final = 5  # percentage points; the units are closer together at the end of the year
_LAST_WEEK: Final = dt.timedelta(days=7)

_YEARS_PER_TRANSACTION: Final = 10
_DAILY_AT: Final = dt.time(5)
# The fields of an item's evidence that hold the id of a data source.
_SOURCES: Final = ("report_id", "national_id")


def determine_item_outcome(rule: str, item: SignalItem, facts: YearFacts) -> bool | None:
    """Return whether an item's problem occurred or its opportunity was used, or None if that is not known yet."""
    # An unused opportunity counts as missed only once the year is over.
    outcome_if_unused = False if facts.today > facts.month_end(12) else None
    if rule == WarningRule.NEEDS:
        return item.outcome or outcome_if_unused  # A user sets this outcome by recording a project.
    if rule == WarningRule.OFF_PACE:
        return _still_behind(item, facts)
    if item.key == UNIT:
        return _ended_behind(facts, "used" if rule == WarningRule.NOT_CONTRACTED else "paid")
    if rule in CHASING_RULES:
        money = facts.projects[item.project_id].money if item.project_id else facts.outside_projects
        return _money_left(rule, money, item.first_evidence["budget"]) if facts.settled else None
    project = facts.projects[int(item.key)]
    if rule == WarningRule.LEFTOVER:
        return True if (project.money.budget or 0) > item.first_evidence["budget"] else outcome_if_unused
    return _unfinished(project, fiscal_month_end(fiscal_year(item.raised_on), 12))


def _money_left(rule: str, money: BudgetPosition, budget: int) -> bool | None:
    """Return whether a project ended the year with the unspent money that the rule warned about."""
    if rule == WarningRule.CARRY_OVER:
        if money.carried or money.lapsed:
            return True
        return None if money.paid is None else False
    if money.paid is None and not money.lapsed:
        return None
    used = (money.paid or 0) + (money.committed or 0) + money.lapsed_contract
    # The problem occurred if more than a tenth of the budget was unused.
    return (budget - used) * 10 > budget


def _ended_behind(facts: YearFacts, measure: str) -> bool | None:
    """Return whether the unit ended the year well below its peers' median, or None without a final report."""
    report = facts.national
    end = facts.month_end(12)
    if report is None or facts.today <= end or report.as_of < end - _LAST_WEEK:
        return None
    peer_rank = report.rank_among_peers(facts.unit, measure)
    return peer_rank.median - peer_rank.percent >= _FINAL_GAP if peer_rank else None


def _unfinished(project: ProjectFacts, deadline: dt.date) -> bool | None:
    """Return whether a project was unfinished at the deadline, or None if the reports do not show that yet."""
    status = project.status
    if status and status.finished_on:
        return status.finished_on > deadline
    return True if not project.followed or (status and (status.closed or status.as_of >= deadline)) else None


def _still_behind(item: SignalItem, facts: YearFacts) -> bool | None:
    """Return whether the indicator was also behind at its first value after the warning."""
    for indicator in (indicator for indicator in facts.indicators if indicator.uid == item.key):
        for count, point in enumerate(indicator.actuals, 1):
            if point.year > item.first_evidence["year"]:
                state = replace(indicator, year=point.year, actuals=indicator.actuals[:count]).state
                return {indicators.IndicatorState.BEHIND: True, indicators.IndicatorState.ON_TRACK: False}.get(state)
    return None


def _count_national_changes(table: type[SpendingReport | TargetEntry]) -> ScalarSelect[int]:
    count = func.count() + func.count(SpendingReport.withdrawn_at) if table is SpendingReport else func.count()
    visible = (table.scope == NATION) | (table.scope == BudgetYear.unit)
    return select(count).where(table.fiscal_year == BudgetYear.fiscal_year, visible).scalar_subquery()


# These counts only grow. Unlike ids and times, they also reveal a transaction that commits late.
_REVISION: Final = (
    select(func.count()).where(YearEvent.year_id == BudgetYear.id).scalar_subquery()
    + select(func.count()).where(ProgressReport.year_id == BudgetYear.id).scalar_subquery()
    + select(func.count()).where(Batch.catalogue == BudgetYear.unit).scalar_subquery()
    + select(func.count()).where(Unit.parent == BudgetYear.unit).scalar_subquery()
    + _count_national_changes(SpendingReport)
    + _count_national_changes(TargetEntry)
)
_WATCHED: Final = SignalCheck.due_at.is_not(None)
_DUE: Final = union_all(
    select(type_coerce(SignalCheck.due_at, SignalCheck.checked_at.type).label("at"), SignalCheck.year_id).where(
        _WATCHED
    ),
    select(BudgetYear.opened_at, BudgetYear.id).outerjoin(SignalCheck).where(SignalCheck.year_id.is_(None)),
    select(SignalCheck.checked_at, SignalCheck.year_id)
    .join(BudgetYear)
    .where(_WATCHED, SignalCheck.revision != _REVISION),
).order_by("at", "year_id")


class RecomputeSignals(ScheduledJob):
    """Checks the years that are new, changed or due for their daily check."""

    next_due = Prepared(_DUE.limit(1))

    def run(self, uow: UnitOfWork) -> int:
        """Check one batch of years and those that share their progress, after looking for missing project owners."""
        year_ids = {
            year_id for due_at, year_id in uow.session.execute(_DUE.limit(_YEARS_PER_TRANSACTION)) if due_at <= uow.now
        }
        if not year_ids:
            return 0
        year_ids |= {year.year_id for year in load_spans(uow.session, year_ids).sharing_progress(year_ids)}
        assignments = lock_open_assignments(uow, year_ids)
        for year_id in sorted(year_ids):
            if assignments:
                lock_year(uow, year_id)
            link_projects(uow, year_id)
        recompute_signals(uow, year_ids)
        close_needless_tasks(uow, assignments)
        return len(year_ids)


def recompute_signals(uow: UnitOfWork, year_ids: Collection[int]) -> None:
    """Bring the signals and outcomes of these years up to date. Repeating it changes nothing."""
    session = uow.session
    today = day_of(uow.now)
    checks = {
        year_id: lock_year_signals(session, year_id) or _first_check(uow, year_id) for year_id in sorted(year_ids)
    }
    years = session.execute(select(BudgetYear, _REVISION).where(BudgetYear.id.in_(year_ids))).all()
    all_facts = gather_year_facts(session, [year for year, _ in years], today)
    query = select(Signal).where(Signal.year_id.in_(year_ids)).execution_options(populate_existing=True)
    query = query.options(selectinload(Signal.items), selectinload(Signal.decisions))
    stored = {(signal.year_id, signal.rule): signal for signal in session.scalars(query)}
    for year, revision in years:
        facts = all_facts[year.id]
        check = checks[year.id]
        unscored = False
        results = evaluate_rules(facts)
        for rule in RULES:
            signal = stored.get((year.id, rule)) or Signal(year_id=year.id, rule=rule)
            stored_keys = {item.key for item in signal.items}
            chased = {key: finding for key, finding in lapsing_findings(facts, rule).items() if key in stored_keys}
            _update_signal(signal, {**results.get(rule, {}), **chased}, facts)
            if signal.items:
                session.add(signal)
            unscored |= any(item.outcome is None for item in signal.items)
        if any((lapsing.last_day - today).days <= NOTICE_DAYS for lapsing in facts.lapsing):
            announce_last_days(uow, year.unit)
        check.checked_at = uow.now
        check.revision = revision
        check.due_at = _next_check(facts, unscored=unscored)
        check.coverage = {
            rule: [sum(result is not UnflaggedReason.UNKNOWN for result in rule_results.values()), len(rule_results)]
            for rule, rule_results in results.items()
        }
    session.flush()


def _first_check(uow: UnitOfWork, year_id: int) -> SignalCheck:
    lock_year(uow, year_id)
    check = lock_year_signals(uow.session, year_id) or SignalCheck(
        year_id=year_id, checked_at=uow.now, revision=0, coverage={}
    )
    uow.session.add(check)
    return check


def _next_check(facts: YearFacts, *, unscored: bool) -> dt.datetime | None:
    """Return the time of the next daily check.

    Checks stop one year after the fiscal year ends, or three years after it while outcomes are missing.
    """
    if facts.today > facts.month_end(48 if unscored else 24):
        return None
    return moment_of(max(facts.today, facts.month_end(0)) + dt.timedelta(days=1), _DAILY_AT)


def _is_withdrawn(evidence: dict[str, Any], facts: YearFacts) -> bool:
    return any((source, evidence.get(source)) in facts.withdrawn for source in _SOURCES)


def store_finding(signal: Signal, key: str, finding: WarningFinding, facts: YearFacts) -> SignalItem:
    """Store a finding as a signal's flagged item, and return that item."""
    stored = next((item for item in signal.items if item.key == key), None)
    item = stored or SignalItem(key=key, stale=False)
    if stored is None or _is_withdrawn(item.first_evidence, facts):
        item.raised_on = facts.today
        item.first_evidence = finding.evidence
        item.version = RULES[signal.rule].version
    item.name, item.as_of, item.evidence, item.amount, item.project_id = finding
    item.active = True
    if stored is None:
        signal.items.append(item)
    return item


def _update_signal(signal: Signal, results: Results, facts: YearFacts) -> None:
    """Store a rule's findings as the signal's items, and delete the items whose first evidence was withdrawn."""
    for key, finding in results.items():
        if isinstance(finding, WarningFinding):
            store_finding(signal, key, finding, facts)
    signal.items = [item for item in signal.items if not _is_withdrawn(item.first_evidence, facts)]
    for item in signal.items:
        result = results.get(item.key)
        item.stale = result is UnflaggedReason.UNKNOWN and item.active and not _is_withdrawn(item.evidence, facts)
        item.active = item.stale or isinstance(result, WarningFinding)
        item.outcome = determine_item_outcome(signal.rule, item, facts)
    summarize_signal(signal, facts.today)
