"""Reads evaluations, and gathers their figures from the plan, the ledger and the reports.

Every project gets a result or a named gap. Whoever may read a unit's ledger may read its evaluations; callers check
that permission.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session, contains_eager

from workflows.budget.evaluation.figures import (
    NO_ISSUE,
    OVERALL,
    Check,
    Figures,
    IssueResult,
    Money,
    ProjectResult,
    ProjectYear,
    Result,
    YearResult,
    amounts_of,
    total,
)
from workflows.budget.evaluation.frozen import read_frozen
from workflows.budget.evaluation.models import Evaluation, Note
from workflows.budget.evaluation.planned_results import Outline, read_plans
from workflows.budget.evaluation.scopes import Scope, years_of
from workflows.budget.ledger.balances import Position, YearPosition, positions_of
from workflows.budget.ledger.breakdown import breakdown_of
from workflows.budget.ledger.models import YearProject
from workflows.budget.ledger.states import State
from workflows.budget.monitoring.project_status import ProjectStatus, status_of
from workflows.budget.monitoring.reports.models import Report
from workflows.budget.monitoring.reports.states import Milestone
from workflows.budget.monitoring.reports.status import REPORT_ORDER, Status, in_force, statuses_of
from workflows.budget.monitoring.visits.checks import checks_of
from workflows.core.fiscal_years import fiscal_year
from workflows.plans.content.objects.issue_numbers import without_number
from workflows.plans.content.objects.name_matching import key_of

_RESULTS: Final = {
    ProjectStatus.LATE: Result.LATE,
    ProjectStatus.STALE: Result.UNREPORTED,
    ProjectStatus.NO_CONTRACT: Result.RUNNING,
    ProjectStatus.UNREPORTED: Result.UNREPORTED,
    ProjectStatus.IN_PROGRESS: Result.RUNNING,
    ProjectStatus.LAPSED: Result.DROPPED,
    ProjectStatus.STOPPED: Result.DROPPED,
    ProjectStatus.FINISHED: Result.FINISHED,
    ProjectStatus.ADMINISTRATION: Result.ADMINISTRATION,
    ProjectStatus.AWAITING_BUDGET: Result.NO_LEDGER,
    ProjectStatus.CANCELLED: Result.DROPPED,
    ProjectStatus.DEFUNDED: Result.DROPPED,
    ProjectStatus.NOT_FUNDED: Result.NOT_FUNDED,
    ProjectStatus.DROPPED: Result.DROPPED,
}
_PRECEDENCE: Final = (
    Result.LATE, Result.UNREPORTED, Result.RUNNING, Result.FINISHED_LATE, Result.FINISHED, Result.ADMINISTRATION,
    Result.DROPPED, Result.NO_LEDGER, Result.NOT_DUE, Result.NOT_FUNDED,
)  # fmt: skip
"""A project of several years takes the first of these that any of its years has."""


def find_evaluation(session: Session, scope: Scope) -> Evaluation | None:
    """Return the stored evaluation, if anyone has written in it."""
    return session.scalar(select(Evaluation).filter_by(unit=scope.unit, first_year=scope.first, last_year=scope.last))


def figures_of(session: Session, scope: Scope, today: dt.date, *, latest: bool = False) -> Figures:
    """Return the frozen figures, or else the current ones. With `latest`, frozen interim figures do not count."""
    evaluation = find_evaluation(session, scope)
    if evaluation and evaluation.concluded_on and (scope.is_over(evaluation.concluded_on) or not latest):
        return with_checks(session, read_frozen(session, evaluation.figures or ""), today)
    figures = gather(session, scope, today)
    judged = {
        one.about: one.about_name
        for one in notes_of(session, scope)
        if one.text and not one.is_lesson and one.evaluation is evaluation
    }
    # A judgement stays visible when its issue gets another key or disappears, as after a plan is registered.
    unjudged = {without_number(one.name): one for one in figures.issues if one.key not in judged}
    for key in sorted(judged.keys() - {OVERALL, *(one.key for one in figures.issues)}):
        if namesake := unjudged.pop(without_number(judged[key]), None):
            namesake.key = key
        else:
            figures.issues.append(IssueResult(key, judged[key]))
    return figures


def judgements_by_issue(notes: Iterable[Note], figures: Figures) -> dict[str, list[Note]]:
    """Group judgements by issue. One whose issue has neither a known key nor a known name goes under `OVERALL`."""
    keys = {OVERALL, *(issue.key for issue in figures.issues)}
    by_name = {without_number(issue.name): issue.key for issue in figures.issues}
    found: dict[str, list[Note]] = {key: [] for key in keys}
    for one in sorted(notes, key=lambda one: (one.evaluation.first_year, -one.evaluation.last_year)):
        if one.text and not one.is_lesson:
            found[one.about if one.about in keys else by_name.get(without_number(one.about_name), OVERALL)].append(one)
    return found


def notes_of(session: Session, scope: Scope) -> list[Note]:
    """Return the judgements and lessons of an evaluation, and for a plan also those of its years."""
    wanted = select(Note).join(Evaluation).options(contains_eager(Note.evaluation)).order_by(Note.id)
    within = (Evaluation.first_year >= scope.first) & (Evaluation.last_year <= scope.last)
    return list(session.scalars(wanted.where(Evaluation.unit == scope.unit, within)))


def gather(session: Session, scope: Scope, today: dt.date) -> Figures:
    """Return the current figures. The number of queries does not depend on the number of projects."""
    current = fiscal_year(today)
    outline = read_plans(session, scope, current)
    has_plan = bool(outline.issues)
    recorded = {one.id: one.fiscal_year for one in years_of(session, scope)}
    statuses = statuses_of(session, recorded, today)
    years = {year: YearResult(year) for year in scope.years if year <= current}
    years |= _add_results(session, outline, scope, recorded, statuses=statuses, current=current)
    parts = {part.project_id: part for project in outline.projects.values() for part in project.years}
    _add_problems(session, recorded, parts)
    for issue in outline.issues.values():
        issue.projects = [one for one in issue.projects if one.years or one.planned_years or not scope.is_year]
    issues = [one for one in outline.issues.values() if one.name or one.projects or one.indicators]
    figures = Figures(today, has_plan, list(years.values()), sorted(issues, key=lambda one: one.key == NO_ISSUE))
    return with_checks(session, figures, today, statuses)


def results_of(
    session: Session, scope: Scope, today: dt.date, uids: Collection[str] | None = None
) -> dict[str, ProjectResult]:
    """Return the results of all planned projects, or of `uids`. There are none without a budget year.

    This reads no problems, checks or catalogue values, and only the budget years that concern these projects.
    """
    recorded = {year.id: year.fiscal_year for year in years_of(session, scope)}
    if not recorded:
        return {}
    current = fiscal_year(today)
    outline = read_plans(session, scope, current, with_indicators=False)
    projects = {uid: project for uid, project in outline.projects.items() if uids is None or uid in uids}
    if projects:
        recorded = _years_concerning(session, scope, recorded, projects)
        statuses = statuses_of(session, recorded, today)
        _add_results(session, outline, scope, recorded, statuses=statuses, current=current)
    return projects


def _years_concerning(
    session: Session, scope: Scope, recorded: Mapping[int, int], projects: Mapping[str, ProjectResult]
) -> dict[int, int]:
    """Return the recorded years for which these projects are planned, or which may list them."""
    planned = {year for project in projects.values() for year in project.planned_years or scope.years}
    names = {key_of(project.name) for project in projects.values()}
    others = {year_id for year_id, year in recorded.items() if year not in planned}
    rows = select(YearProject.year_id, YearProject.uid, YearProject.name).where(YearProject.year_id.in_(others))
    others -= {row.year_id for row in session.execute(rows) if row.uid in projects or key_of(row.name) in names}
    return {year_id: year for year_id, year in recorded.items() if year_id not in others}


def _add_results(
    session: Session,
    outline: Outline,
    scope: Scope,
    recorded: Mapping[int, int],
    *,
    statuses: Mapping[int, Status],
    current: int,
) -> dict[int, YearResult]:
    """Give the outline's projects their budget years and results, and return the totals by fiscal year."""
    positions = positions_of(session, recorded)
    years = {}
    for year_id, year in recorded.items():
        ledger = positions[year_id]
        years[year] = YearResult(
            year, year_id, _money(ledger, ledger.total), ledger.dates.get("budget"), ledger.dates.get("paid")
        )
        listed = select(YearProject).filter_by(year_id=year_id).order_by(YearProject.state, YearProject.id)
        rows = [one for one in session.scalars(listed) if _counts(one, ledger, statuses)]
        known = outline.match({row.uid: row.name for row in rows})
        for row in rows:
            project = known.get(row.uid) or outline.add(
                ProjectResult(row.uid, row.name), outline.issue(row.issue_uid, row.issue_name)
            )
            progress = statuses.get(row.id)
            status = status_of(row, ledger, progress)
            result = _year_result(status, progress, year)
            result = Result.NOT_DUE if result.is_gap and year > current else result
            part = _project_year(row, year, result, progress)
            part.status = status
            project.years.append(part)
            project.money = total([project.money, _money(ledger, ledger.projects.get(row.id, Position()))])
    budgeted = {year for year, totals in years.items() if "budget" in totals.money}
    for project in outline.projects.values():
        unlisted = budgeted - {part.fiscal_year for part in project.years}
        project.unlisted_years = [year for year in project.planned_years if year in unlisted]
        project.result = _result(project, scope, budgeted, current)
    return years


def with_checks(
    session: Session, figures: Figures, today: dt.date, statuses: Mapping[int, Status] | None = None
) -> Figures:
    """Set the checks that are done or due. Frozen figures get them too, because checks come years later."""
    parts = {part.project_id: part for project in figures.projects for part in project.years}
    for part in parts.values():
        part.checks = []
    for check in checks_of(session, {part.year_id for part in parts.values()}, today, statuses):
        found = parts[check.project.id].checks if check.project.id in parts else []
        if visit := check.visit:
            found.append(Check(check.years, visit.visited_on, visit.verdict, visit.finding))
        elif check.is_due(today):
            found.append(Check(check.years, check.anniversary))
    return figures


def _project_year(row: YearProject, year: int, result: Result, status: Status | None) -> ProjectYear:
    part = ProjectYear(year, row.year_id, row.id, result, None, "", owner=row.owner_name)
    if status:
        part.reported_on, part.outputs = status.as_of, status.current_outputs
        part.first_end, part.finished_on = status.first_end, status.finished_on
        part.expected_end = status.expected_end if result in {Result.RUNNING, Result.LATE} else None
        part.stop_reason = status.stop_reason if status.milestone == Milestone.STOPPED else ""
    return part


def _counts(row: YearProject, ledger: YearPosition, statuses: Collection[int]) -> bool:
    """Leave out what an undone import or a resubmission removed before it had money or reports."""
    return row.state != State.DROPPED or row.id in statuses or bool(ledger.projects.get(row.id, Position()).budget)


def _money(ledger: YearPosition, position: Position) -> Money:
    carried = {"carried": position.carried} if position.carried else {}
    return amounts_of(breakdown_of(ledger, position)) | carried


def _year_result(status: ProjectStatus, progress: Status | None, year: int) -> Result:
    if status == ProjectStatus.FINISHED and progress and (end := progress.finished_on):
        is_late = fiscal_year(end) > year or end > (progress.first_end or end)
        return Result.FINISHED_LATE if is_late else Result.FINISHED
    if status == ProjectStatus.NO_CONTRACT and progress is None:
        return Result.UNREPORTED
    return _RESULTS[status]


def _result(project: ProjectResult, scope: Scope, budgeted: Collection[int], current: int) -> Result:
    found = {one.result for one in project.years}
    expected = project.planned_years or ([] if found else scope.years)
    if project.removed:
        found.add(Result.DROPPED)
    else:
        for year in set(expected) - {one.fiscal_year for one in project.years}:
            found.add(Result.NOT_FUNDED if year in budgeted else Result.NOT_DUE if year > current else Result.NO_LEDGER)
    result = min(found, key=_PRECEDENCE.index)
    return Result.RUNNING if result in {Result.FINISHED, Result.FINISHED_LATE} and Result.NOT_DUE in found else result


def _add_problems(session: Session, year_ids: Collection[int], parts: Mapping[int, ProjectYear]) -> None:
    """Add every obstacle and risk once, including those that were later resolved."""
    wanted = select(Report.project_id, Report.obstacles, Report.risks).order_by(*REPORT_ORDER)
    for row in session.execute(wanted.where(in_force(year_ids), (Report.obstacles != "") | (Report.risks != ""))):
        if part := parts.get(row.project_id):
            for texts, text in ((part.obstacles, row.obstacles), (part.risks, row.risks)):
                if text and text not in texts:
                    texts.append(text)
