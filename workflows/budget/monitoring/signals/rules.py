"""The six early-warning rules, as pure functions of a year's facts.

A unit is a province or cluster, and its peers are the other units of its kind. A `measure` is "paid", or "used" for
paid plus committed. Month 1 of the fiscal year is October.

Increase a rule's version when you change what it flags.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping
from enum import Enum
from typing import Any, Final, NamedTuple, TypeGuard

from saanphaen.workflows.budget.ledger.balances import BudgetPosition
from saanphaen.workflows.budget.monitoring import indicators
from saanphaen.workflows.budget.monitoring.national.figures import SpendingFigures
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus
from saanphaen.workflows.budget.monitoring.signals.facts import ProjectFacts, YearFacts
from saanphaen.workflows.budget.monitoring.signals.states import UNIT, WarningRule, chased_item

# One million baht. Smaller amounts raise no warning.
MIN_SATANG: Final = 1_000_000_00
UNIT_GAP: Final = 15  # percentage points
MIN_PEERS: Final = 5
MIN_SLIP_DAYS: Final = 30
MAX_TOPICS: Final = 5
OWN_DATA_DAYS: Final = 120  # The maximum age of a unit's own figures: a quarter, and the time to report on it.
NATIONAL_DATA_DAYS: Final = 45


class UnflaggedReason(Enum):
    """Why a subject is not flagged. `UNKNOWN` neither raises nor clears a warning."""

    PASSED = "passed"
    UNKNOWN = "unknown"


class WarningFinding(NamedTuple):
    """A flagged subject. `evidence` is stored as JSON, and names its sources by id."""

    name: str
    as_of: dt.date
    evidence: dict[str, Any]
    amount: int | None = None
    project_id: int | None = None


Results = dict[str, WarningFinding | UnflaggedReason]


def not_contracted(facts: YearFacts) -> Results:
    """Flag a unit that has paid or committed far less than others."""
    return {UNIT: _check_unit_spending(facts, "used")}


def carry_over(facts: YearFacts) -> Results:
    """Flag a unit whose payments are so far behind that money may be carried over or lapse."""
    return {UNIT: _check_unit_spending(facts, "paid")}


def slipping(facts: YearFacts) -> Results:
    """Flag the fifth of the projects whose reported end has slipped most. Ties are included.

    The fifth has at least three places, and a slip below `MIN_SLIP_DAYS` is ignored. The evidence shows the whole
    delay.
    """
    results: Results = {str(project.id): UnflaggedReason.UNKNOWN for project in facts.running}
    slips = []
    for project in facts.running:
        if (status := _recent_status(facts, project)) and status.first_end and status.expected_end:
            slip = max(status.as_of, status.expected_end) - (status.span.end if status.span else status.first_end)
            slips.append((slip.days, project, status))
    flag_count = max(3, sum(project.followed for project in facts.projects.values()) // 5)
    worst = sorted((days for days, _, _ in slips), reverse=True)[:flag_count]
    for days, project, status in slips:
        evidence = {"days": status.days_late, "first_end": str(status.first_end), **_report_evidence(status)}
        if status.due_on and status.due_on != status.first_end:
            evidence["due_on"] = str(status.due_on)
        finding = WarningFinding(project.name, status.as_of, evidence, project_id=project.id)
        results[str(project.id)] = finding if days >= max(MIN_SLIP_DAYS, worst[-1]) else UnflaggedReason.PASSED
    return results


def off_pace(facts: YearFacts) -> Results:
    """Flag indicators that are behind, and that moved at less than half of the pace that they now need."""
    return {indicator.uid: _check_indicator_pace(facts, indicator) for indicator in facts.indicators} or {
        UNIT: UnflaggedReason.UNKNOWN
    }


def leftover(facts: YearFacts) -> Results:
    """Flag the reserve (Y2) projects that other projects' leftover money can fund in full, in rank order."""
    results: Results = {}
    free = facts.leftover
    for project_id, need in facts.standby.items():
        if need <= free:
            free -= need
            project = facts.projects[project_id]
            evidence = {"leftover": facts.leftover, "budget": project.money.budget or 0}
            results[str(project_id)] = WarningFinding(project.name, facts.today, evidence, need, project_id)
    return results


def needs(facts: YearFacts) -> Results:
    """Flag the largest topics of recent consultations that have no project."""
    if facts.topics is None:
        return {UNIT: UnflaggedReason.UNKNOWN}
    unmet = sorted(
        (topic for topic in facts.topics if not topic.has_project), key=lambda topic: (-topic.opinions, topic.id)
    )
    results: Results = {}
    for topic in unmet[:MAX_TOPICS]:
        evidence = {"opinions": topic.opinions, "plan_key": topic.plan_key, "round": topic.round}
        results[str(topic.id)] = WarningFinding(topic.name, topic.published_on, evidence)
    return results


class RuleDefinition(NamedTuple):
    """A rule with the months of the fiscal year in which it applies."""

    check: Callable[[YearFacts], Results]
    version: int
    first_month: int = 1
    last_month: int = 12


RULES: Final[Mapping[str, RuleDefinition]] = {
    WarningRule.NOT_CONTRACTED: RuleDefinition(not_contracted, version=2, first_month=4),
    WarningRule.CARRY_OVER: RuleDefinition(carry_over, version=2, first_month=7),
    WarningRule.SLIPPING: RuleDefinition(slipping, version=1, last_month=24),  # work continues with carried-over money
    WarningRule.OFF_PACE: RuleDefinition(off_pace, version=1),
    WarningRule.LEFTOVER: RuleDefinition(leftover, version=1),
    WarningRule.NEEDS: RuleDefinition(needs, version=1),
}


def evaluate_rules(facts: YearFacts) -> dict[str, Results]:
    """Return the results of the rules that apply today."""
    return {
        rule: definition.check(facts)
        for rule, definition in RULES.items()
        if facts.month_end(definition.first_month - 1) < facts.today <= facts.month_end(definition.last_month)
    }


def lapsing_findings(facts: YearFacts, rule: str) -> dict[str, WarningFinding]:
    """Return the rows of the list of lapsing money that are chased under a rule.

    They are no warnings. A row becomes an item only when somebody chases it, and stays one while it is on the list.
    """
    findings = {}
    for lapsing in facts.lapsing:
        row_rule, key = chased_item(lapsing.risk, lapsing.project_id)
        if row_rule == rule:
            name = facts.projects[lapsing.project_id].name if lapsing.project_id else ""
            evidence = _amount_evidence(lapsing.money) | {"last_day": str(lapsing.last_day)}
            findings[key] = WarningFinding(name, facts.today, evidence, lapsing.amount, lapsing.project_id)
    return findings


def _is_recent(day: dt.date | None, facts: YearFacts, days: int = OWN_DATA_DAYS) -> TypeGuard[dt.date]:
    return day is not None and (facts.today - day).days <= days


def _recent_status(facts: YearFacts, project: ProjectFacts) -> ReportedStatus | None:
    return project.status if project.status and _is_recent(project.status.as_of, facts) else None


def _report_evidence(status: ReportedStatus) -> dict[str, Any]:
    end = status.expected_end
    return {"report_id": status.report_id, "reported_on": str(status.as_of), "expected_end": str(end) if end else None}


def _check_unit_spending(facts: YearFacts, measure: str) -> WarningFinding | UnflaggedReason:
    """Flag a unit that is in the last tenth of its peers, far below their median and not on target."""
    report = facts.national
    peer_rank = report.rank_among_peers(facts.unit, measure) if report else None
    if (
        not (report and peer_rank and _is_recent(report.as_of, facts, NATIONAL_DATA_DAYS))
        or peer_rank.count < MIN_PEERS
    ):
        return UnflaggedReason.UNKNOWN
    money = report.units[facts.unit]
    target = facts.targets.at(report.as_of, measure)
    amount = money.uncommitted if measure == "used" else money.budget - money.paid
    on_target = target is not None and peer_rank.percent >= target.percent
    lower = sum(percent < peer_rank.percent for percent in report.peers(facts.unit, measure).values())
    in_last_tenth = lower * 10 < peer_rank.count
    if on_target or not in_last_tenth or amount < MIN_SATANG or peer_rank.median - peer_rank.percent < UNIT_GAP:
        return UnflaggedReason.PASSED
    evidence: dict[str, object] = {
        "percent": f"{peer_rank.percent:.1f}",
        "benchmark": f"{peer_rank.median:.1f}",
        "benchmark_kind": "peers",
    }
    evidence |= {"national_id": report.id, **_amount_evidence(money)}
    if target:
        evidence |= {"target": f"{target.percent:.1f}", "target_on": str(target.due_on)}
    return WarningFinding("", report.as_of, evidence, amount)


def _amount_evidence(money: BudgetPosition | SpendingFigures) -> dict[str, Any]:
    uncommitted = None if money.committed is None else money.uncommitted
    return {"budget": money.budget, "paid": money.paid, "committed": money.committed, "uncommitted": uncommitted}


def _check_indicator_pace(facts: YearFacts, indicator: indicators.IndicatorStatus) -> WarningFinding | UnflaggedReason:
    if indicator.state == indicators.IndicatorState.ON_TRACK:
        return UnflaggedReason.PASSED
    actual = indicator.actual
    final = indicator.final_target
    achieved = indicator.achieved_pace
    needed = indicator.needed_pace
    if (
        indicator.state != indicators.IndicatorState.BEHIND
        or not (actual and final)
        or achieved is None
        or needed is None
    ):
        return UnflaggedReason.UNKNOWN
    if not indicator.off_pace or (2 * achieved - needed) * indicator.direction_sign >= 0:
        return UnflaggedReason.PASSED
    values = {"actual": actual.value, "final": final.value, "achieved": achieved, "needed": needed}
    years = {"year": actual.year, "final_year": final.year, "unit": indicator.body.unit}
    return WarningFinding(
        indicator.body.display_name, facts.today, {name: str(value) for name, value in values.items()} | years
    )
