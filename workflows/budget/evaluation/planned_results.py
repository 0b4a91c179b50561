"""Reads the issues, indicators and projects of a plan and its revisions for an evaluation.

An issue is a strategic theme under which projects are grouped, and a revision is the yearly update of a five-year plan.
Only sealed (read-only) editions are read, never drafts.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping
from dataclasses import replace
from decimal import Decimal

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.evaluation.figures import (
    NO_ISSUE,
    IndicatorResult,
    IssueResult,
    ProjectResult,
    YearMeasurement,
)
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.origins import match_projects
from saanphaen.workflows.budget.monitoring.indicators import (
    IndicatorPoint,
    IndicatorState,
    IndicatorStatus,
    indicators_of_plans,
    plans_in_force,
)
from saanphaen.workflows.core.fiscal_years import to_buddhist_year, to_common_year
from saanphaen.workflows.core.thai import canonical, comparison_key
from saanphaen.workflows.plans.content.linking.issues import with_derived_issues
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label, without_number
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Issue, Project
from saanphaen.workflows.plans.content.objects.name_matching import matching_key
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.storage.sealing import editions_with_content, sealed_bytes
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import DocumentState, EditionState


class PlanOutline:
    """Issues and projects, matched by uid or else by name, because imported lists have their own uids."""

    def __init__(self) -> None:
        """Create an empty outline."""
        self.issues: dict[str, IssueResult] = {}
        self.projects: dict[str, ProjectResult] = {}
        self._issue_names: dict[str, IssueResult] = {}
        self.latest_uids: set[str] = set()  # The uids of the projects in the latest revision.

    def issue(self, uid: str, name: str) -> IssueResult:
        """Return an issue, adding it if it is new."""
        normalized_name = "".join(canonical(name).split())  # The key that is derived from this is stored.
        title = comparison_key(without_number(name))
        if (issue := self.issues.get(uid) or self._issue_names.get(title)) is None:
            key = uid
            if not key:
                key = derive_uid(normalized_name) if normalized_name else NO_ISSUE
            issue = IssueResult(key, name)
            self.issues[issue.key] = self._issue_names[title] = issue
        return issue

    def add(self, project: ProjectResult, issue: IssueResult) -> ProjectResult:
        """Add a project to an issue and return it."""
        self.projects[project.key] = project
        issue.projects.append(project)
        return project

    def match(self, names: Mapping[str, str]) -> dict[str, ProjectResult]:
        """Match one year's projects, given as names by uid, with the outline's projects.

        The projects of the latest revision are tried first.

        Projects match by uid, or else by a name that is unique on both sides.
        """
        matches = {uid: uid for uid in names if uid in self.projects}
        for candidates in (self.latest_uids, self.projects.keys() - self.latest_uids):
            unmatched = {uid: self.projects[uid].name for uid in candidates - set(matches.values())}
            matches |= match_projects({uid: name for uid, name in names.items() if uid not in matches}, unmatched)
        return {uid: self.projects[key] for uid, key in matches.items()}

    def missing_projects(self, revision: Content) -> list[Item[Project]]:
        """Return the revision's projects that the outline lacks.

        Each project of the outline accounts for only one project of the same name.
        """
        name_counts = Counter(
            matching_key(project.name) for uid, project in self.projects.items() if uid not in revision.items
        )
        missing = []
        for item in revision.every(Project):
            if item.uid in self.projects:
                continue
            if name_counts and name_counts[key := matching_key(item.body.name)]:
                name_counts[key] -= 1
            else:
                missing.append(item)
        return missing


def read_plans(
    session: Session, scope: EvaluationScope, current_year: int, *, with_indicators: bool = True
) -> PlanOutline:
    """Return an outline of the latest revision, followed by the content that only earlier revisions had.

    A project that serves several issues counts under the first.
    """
    outline = PlanOutline()
    plans = _plans_in_scope(session, scope)
    indicators = indicators_of_plans(session, plans, scope.last) if plans and with_indicators else {}
    seen: set[str] = set()
    for plan in plans:
        sealed = [file for edition, file in editions_with_content(session, plan) if edition.state != EditionState.DRAFT]
        if not sealed:
            continue
        content = with_derived_issues(content_from_file(sealed_bytes(session, sealed[-1].sha256)))
        # The newest revision is read first, so whatever an older one adds has since been removed from the plan.
        removed = bool(outline.issues)
        for issue in content.every(Issue):
            outline.issue(issue.uid, item_label(content, issue))
        for row in indicators.get(plan.id, ()):
            if seen.isdisjoint((row.uid, comparison_key(row.body.display_name))):
                # Years that are still to come must not make a recent value look outdated.
                status = replace(row, year=min(row.year, to_common_year(current_year)))
                outline.issue(row.issue_uid, row.issue_name).indicators.append(
                    _indicator_result(status, scope, removed=removed)
                )
        seen.update(
            key for row in indicators.get(plan.id, ()) for key in (row.uid, comparison_key(row.body.display_name))
        )
        for item in outline.missing_projects(content):
            first_issue = next(iter(issues_of(content, item)), "")
            if isinstance(first_issue, str):
                uid = ""
                name = first_issue
            else:
                uid = first_issue.uid
                name = item_label(content, first_issue)
            outline.add(_project_result(content, item, scope, current_year, removed=removed), outline.issue(uid, name))
        if not removed:
            outline.latest_uids = set(outline.projects)
    return outline


def public_values(session: Session, scope: EvaluationScope) -> set[tuple[str, int, Decimal]]:
    """Return the indicator uid, year and value of each actual that is published or is in an announced plan."""
    plans = indicators_of_plans(session, _plans_in_scope(session, scope), scope.last, released=True)
    rows = [row for plan_rows in plans.values() for row in plan_rows]
    return {(row.uid, to_buddhist_year(point.year), point.value) for row in rows for point in row.actuals}


def _plans_in_scope(session: Session, scope: EvaluationScope) -> Collection[Document]:
    if scope.is_year:
        return plans_in_force(session, [scope.unit], scope.first).values()
    query = select(Document).join(Cycle).where(Document.unit == scope.unit, Document.state == DocumentState.ANNOUNCED)
    query = query.where(DEVELOPMENT_CYCLE, Cycle.plan_from == scope.first, Cycle.plan_to == scope.last)
    return session.scalars(query.order_by(Cycle.fiscal_year.desc(), Cycle.id.desc())).all()


def _project_result(
    content: Content, item: Item[Project], scope: EvaluationScope, current_year: int, *, removed: bool
) -> ProjectResult:
    planned_by_year = {to_buddhist_year(year): satang for year, satang in content.money(item.uid).items() if satang}
    years = [year for year in scope.years if year in planned_by_year]
    project = ProjectResult(item.uid, item.body.name, planned_years=years, removed=removed)
    if years and not removed:
        project.money["planned"] = sum(planned_by_year[year] for year in years)
    for part in content.subtree(item.uid):
        if isinstance(body := part.body, Indicator):
            values = (year_value for year_value in body.values if to_buddhist_year(year_value.year) <= scope.last)
            actuals = sorted(
                IndicatorPoint(year_value.year, year_value.actual)
                for year_value in values
                if year_value.actual is not None
            )
            year = to_common_year(min(scope.last, current_year))
            status = IndicatorStatus(part.uid, body, "", "", content.frame.first_year, year, actuals)
            project.indicators.append(_indicator_result(status, scope, removed=removed))
    return project


def _indicator_result(status: IndicatorStatus, scope: EvaluationScope, *, removed: bool) -> IndicatorResult:
    """Return an indicator's result for the scope's years. A value from an earlier year does not count."""
    actuals = {point.year: point.value for point in status.actuals}
    values = [
        YearMeasurement(year, status.targets.get(to_common_year(year)), actuals.get(to_common_year(year)))
        for year in scope.years
    ]
    missing = IndicatorState.NOT_YEARLY if status.shorter_series_id else IndicatorState.NO_ACTUAL
    state = status.state if any(measured.actual is not None for measured in values) else missing
    return IndicatorResult(status.uid, status.body.display_name, status.body.unit, state, values, removed)
