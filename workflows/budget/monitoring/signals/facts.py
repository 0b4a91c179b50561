"""Gathers the facts that the early-warning rules read about a batch of budget years.

The facts include the topics that many people raised in recent, published consultations.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition, load_year_positions
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.monitoring.indicators import IndicatorStatus, indicators_of_plans, plans_in_force
from saanphaen.workflows.budget.monitoring.lapsing import LapsingAmount, lapsing_amounts
from saanphaen.workflows.budget.monitoring.national import figures
from saanphaen.workflows.budget.monitoring.national.models import SpendingReport
from saanphaen.workflows.budget.monitoring.national.targets import SpendingTargets, spending_targets_by_scope
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus, determine_project_status
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.status import (
    ReportedStatus,
    is_progress_monitored,
    reported_statuses,
)
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalItem
from saanphaen.workflows.budget.monitoring.signals.states import WarningRule
from saanphaen.workflows.budget.project_changes.queries import standby_projects
from saanphaen.workflows.core.calendar.local_time import day_of, end_of
from saanphaen.workflows.core.fiscal_years import fiscal_month_end, fiscal_year
from saanphaen.workflows.plans.content.objects.kinds import Activity, ProjectSet
from saanphaen.workflows.plans.content.objects.kinds import Project as PlanProject
from saanphaen.workflows.plans.content.publication.editions import find_public_content
from saanphaen.workflows.plans.models import IS_ADMITTED, Consultation, Document, Effect, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import Disposition, EffectKind

MIN_OPINIONS: Final = 20
_MAX_AGE: Final = dt.timedelta(days=730)


class RequestTopic(NamedTuple):
    """A group of opinions that asks for something."""

    id: int
    name: str
    opinions: int
    published_on: dt.date
    plan_key: str
    round: int
    has_project: bool


def large_topics(session: Session, units: Collection[str], today: dt.date) -> dict[str, list[RequestTopic]]:
    """Return each unit's topics with at least `MIN_OPINIONS` opinions.

    A unit without a recent consultation is absent.

    Recent means published in the last two years. Topics that were only noted are left out.
    """
    recent = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
    recent = recent.where(Document.unit.in_(units), Consultation.published_at > end_of(today - _MAX_AGE))
    rounds = {consultation.id: (consultation, plan) for consultation, plan in session.execute(recent)}
    topics: dict[str, list[RequestTopic]] = {plan.unit: [] for _, plan in rounds.values()}
    large = (
        select(OpinionGroup, func.count())
        .join(Opinion, Opinion.group_id == OpinionGroup.id)
        .where(OpinionGroup.consultation_id.in_(rounds), IS_ADMITTED, OpinionGroup.disposition != Disposition.NOTED)
        .group_by(OpinionGroup.id)
        .having(func.count() >= MIN_OPINIONS)
    )
    recorded = select(SignalItem.key).filter_by(outcome=True).join(Signal).filter_by(rule=WarningRule.NEEDS)
    met = set(session.scalars(recorded))
    for group, count in session.execute(large).all():
        consultation, plan = rounds[group.consultation_id]
        has_project = str(group.id) in met or _has_project(session, group, consultation, plan)
        day = day_of(consultation.published_at or consultation.opened_at)
        topics[plan.unit].append(
            RequestTopic(
                id=group.id,
                name=group.topic,
                opinions=count,
                published_on=day,
                plan_key=plan.plan_key,
                round=consultation.round,
                has_project=has_project,
            )
        )
    return topics


def _has_project(session: Session, group: OpinionGroup, consultation: Consultation, plan: Document) -> bool:
    """Return whether a topic concerns a project or has changed one.

    A change to an uploaded plan counts too, because it may concern a project.
    """
    effects = session.scalars(select(Effect).filter_by(group_id=group.id)).all()
    if any(effect.kind in (EffectKind.PROJECT, EffectKind.BOOK) for effect in effects):
        return True
    uids = {uid for uid in (group.about, *(effect.uid for effect in effects)) if uid}
    if not uids:
        return False
    for number in {consultation.edition_number, consultation.amended_number} - {None}:
        content = find_public_content(session, plan, number)
        items = content.items if content else {}
        if any(isinstance(items[uid].body, PlanProject | Activity | ProjectSet) for uid in uids if uid in items):
            return True
    return False


class ProjectFacts(NamedTuple):
    """A project with its money and its latest report."""

    id: int
    name: str
    money: BudgetPosition
    status: ReportedStatus | None = None
    # Whether the project is active and has money left, so that its progress is monitored.
    followed: bool = True


@dataclass(slots=True)
class YearFacts:
    """The current data on a unit's budget year that the rules evaluate."""

    unit: str
    fiscal_year: int
    today: dt.date
    projects: dict[int, ProjectFacts] = field(default_factory=dict)
    outside_projects: BudgetPosition = field(default_factory=BudgetPosition)
    lapsing: Sequence[LapsingAmount] = ()
    national: figures.NationalReport | None = None
    targets: SpendingTargets = field(default_factory=lambda: SpendingTargets({}))
    indicators: Sequence[IndicatorStatus] = ()
    # The satang that projects have given up and that are still free.
    leftover: int = 0
    # The satang that each reserve (Y2) project needs, by project id in rank order.
    standby: dict[int, int] = field(default_factory=dict)
    topics: Sequence[RequestTopic] | None = None  # None without a recent consultation
    # Whether the year end is recorded.
    settled: bool = False
    # The sources that were recorded in error, each as the name of its evidence field and its id.
    withdrawn: set[tuple[str, int | None]] = field(default_factory=set)

    @property
    def running(self) -> list[ProjectFacts]:
        """The funded projects that are neither finished nor stopped."""
        return [
            project
            for project in self.projects.values()
            if project.followed and not (project.status and project.status.closed)
        ]

    def month_end(self, month: int) -> dt.date:
        """Return the last day of a month of the fiscal year. Month 1 is October."""
        return fiscal_month_end(self.fiscal_year, month)


def gather_year_facts(session: Session, years: Sequence[BudgetYear], today: dt.date) -> dict[int, YearFacts]:
    """Return the facts by year id."""
    facts_by_year = {year.id: YearFacts(year.unit, year.fiscal_year, today) for year in years}
    positions = load_year_positions(session, list(facts_by_year), all_sheets=False)
    statuses = reported_statuses(session, list(facts_by_year), today)
    for row in session.scalars(
        select(YearProject).where(YearProject.year_id.in_(facts_by_year)).order_by(YearProject.id)
    ):
        money = positions[row.year_id].projects.get(row.id, BudgetPosition())
        has_lapsed = determine_project_status(row, positions[row.year_id], statuses.get(row.id)) == ProjectStatus.LAPSED
        project = ProjectFacts(
            row.id, row.name, money, statuses.get(row.id), is_progress_monitored(row, money) and not has_lapsed
        )
        facts_by_year[row.year_id].projects[row.id] = project
    for year_id, facts in facts_by_year.items():
        _add_money(session, facts, year_id, positions[year_id])
        facts.lapsing = lapsing_amounts(positions[year_id], statuses, today)
    for year_number in {year.fiscal_year for year in years}:
        facts_by_unit = {
            year_facts.unit: year_facts
            for year_facts in facts_by_year.values()
            if year_facts.fiscal_year == year_number
        }
        _add_context(session, facts_by_unit, year_number, today)
    # A warning about work that spans years can rest on a report of another year.
    report_year = aliased(BudgetYear)
    reports = (
        select(BudgetYear.id, ProgressReport.withdraws_id)
        .join_from(BudgetYear, report_year, report_year.unit == BudgetYear.unit)
        .join(ProgressReport, ProgressReport.year_id == report_year.id)
        .where(BudgetYear.id.in_(facts_by_year), ProgressReport.withdraws_id > 0)
    )
    for year_id, report_id in session.execute(reports):
        facts_by_year[year_id].withdrawn.add(("report_id", report_id))
    return facts_by_year


def _add_money(session: Session, facts: YearFacts, year_id: int, position: YearPosition) -> None:
    facts.leftover = position.leftover
    facts.settled = position.settled
    facts.outside_projects = position.outside_activities
    if facts.leftover:
        standby = standby_projects(session, year_id, position)
        facts.standby = {candidate.project.id: sum(candidate.needs.values()) for candidate in standby}


def _add_context(session: Session, units: dict[str, YearFacts], year: int, today: dt.date) -> None:
    """Add the national report, targets, indicators and consultation topics to each unit's facts."""
    reports = figures.latest_reports(session, units, year, today)
    targets = spending_targets_by_scope(session, units, year)
    plans = plans_in_force(session, units, year)
    indicators = indicators_of_plans(session, plans.values(), fiscal_year(today)) if plans else {}
    topics = large_topics(session, units, today) if year == fiscal_year(today) else {}
    undone = select(SpendingReport.id).filter_by(fiscal_year=year).where(SpendingReport.withdrawn_at.is_not(None))
    withdrawn = {("national_id", key) for key in session.scalars(undone)}
    for unit, facts in units.items():
        facts.national = reports.get(unit)
        facts.targets = targets[unit]
        facts.topics = topics.get(unit)
        facts.indicators = indicators[plans[unit].id] if unit in plans else ()
        facts.withdrawn |= withdrawn
