"""Reads evaluations, and gathers their figures from the plan, the ledger and the reports.

Every project gets either a result or a marker that names the missing data. Anyone who may read a unit's ledger may read
its evaluations, and callers must check that permission.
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
    Result.LATE,
    Result.UNREPORTED,
    Result.RUNNING,
    Result.FINISHED_LATE,
    Result.FINISHED,
    Result.ADMINISTRATION,
    Result.DROPPED,
    Result.NO_LEDGER,
    Result.NOT_DUE,
    Result.NOT_FUNDED,
)
"""A project that spans several years gets the first result in this list that any of its years has."""


def find_evaluation(session: Session, scope: Scope) -> Evaluation | None:
    """Return the stored evaluation, if anyone has written in it."""
    return session.scalar(select(Evaluation).filter_by(unit=scope.unit, first_year=scope.first, last_year=scope.last))


def figures_of(session: Session, scope: Scope, today: dt.date, *, latest: bool = False) -> Figures:
    """Return the frozen figures of a concluded evaluation, or else the current figures.

    With `latest`, figures that were frozen before the period ended are ignored.
    """
    evaluation = find_evaluation(session, scope)
    if evaluation and evaluation.concluded_on and (scope.is_over(evaluation.concluded_on) or not latest):
        return with_checks(session, read_frozen(session, evaluation.figures or ""), today)
    figures = gather(session, scope, today)
    judged_names = {
        note.about: note.about_name
        for note in notes_of(session, scope)
        if note.text and not note.is_lesson and note.evaluation is evaluation
    }
    # A judgement stays visible when its issue gets another key or disappears, as after a plan is registered.
    unjudged = {without_number(issue.name): issue for issue in figures.issues if issue.key not in judged_names}
    for key in sorted(judged_names.keys() - {OVERALL, *(issue.key for issue in figures.issues)}):
        if same_name_issue := unjudged.pop(without_number(judged_names[key]), None):
            same_name_issue.key = key
        else:
            figures.issues.append(IssueResult(key, judged_names[key]))
    return figures


def judgements_by_issue(notes: Iterable[Note], figures: Figures) -> dict[str, list[Note]]:
    """Group judgements by issue key. A judgement that matches no issue by key or name goes under `OVERALL`."""
    keys = {OVERALL, *(issue.key for issue in figures.issues)}
    by_name = {without_number(issue.name): issue.key for issue in figures.issues}
    judgements: dict[str, list[Note]] = {key: [] for key in keys}
    for note in sorted(notes, key=lambda note: (note.evaluation.first_year, -note.evaluation.last_year)):
        if note.text and not note.is_lesson:
            judgements[
                note.about if note.about in keys else by_name.get(without_number(note.about_name), OVERALL)
            ].append(note)
    return judgements


def notes_of(session: Session, scope: Scope) -> list[Note]:
    """Return the judgements and lessons of an evaluation, and for a plan also those of its years."""
    query = select(Note).join(Evaluation).options(contains_eager(Note.evaluation)).order_by(Note.id)
    in_scope = (Evaluation.first_year >= scope.first) & (Evaluation.last_year <= scope.last)
    return list(session.scalars(query.where(Evaluation.unit == scope.unit, in_scope)))


def gather(session: Session, scope: Scope, today: dt.date) -> Figures:
    """Return the current figures. The number of queries does not depend on the number of projects."""
    current_year = fiscal_year(today)
    outline = read_plans(session, scope, current_year)
    has_plan = bool(outline.issues)
    fiscal_years_by_id = {budget_year.id: budget_year.fiscal_year for budget_year in years_of(session, scope)}
    statuses = statuses_of(session, fiscal_years_by_id, today)
    years = {year: YearResult(year) for year in scope.years if year <= current_year}
    years |= _add_results(session, outline, scope, fiscal_years_by_id, statuses=statuses, current=current_year)
    project_years = {
        project_year.project_id: project_year for project in outline.projects.values() for project_year in project.years
    }
    _add_problems(session, fiscal_years_by_id, project_years)
    for issue in outline.issues.values():
        issue.projects = [
            project for project in issue.projects if project.years or project.planned_years or not scope.is_year
        ]
    issues = [issue for issue in outline.issues.values() if issue.name or issue.projects or issue.indicators]
    figures = Figures(today, has_plan, list(years.values()), sorted(issues, key=lambda issue: issue.key == NO_ISSUE))
    return with_checks(session, figures, today, statuses)


def results_of(
    session: Session, scope: Scope, today: dt.date, uids: Collection[str] | None = None
) -> dict[str, ProjectResult]:
    """Return the results of all planned projects, or of `uids`. The result is empty without a budget year.

    This reads no problems, checks or catalogue values, and only the budget years that concern these projects.
    """
    fiscal_years_by_id = {year.id: year.fiscal_year for year in years_of(session, scope)}
    if not fiscal_years_by_id:
        return {}
    current_year = fiscal_year(today)
    outline = read_plans(session, scope, current_year, with_indicators=False)
    projects = {uid: project for uid, project in outline.projects.items() if uids is None or uid in uids}
    if projects:
        fiscal_years_by_id = _years_concerning(session, scope, fiscal_years_by_id, projects)
        statuses = statuses_of(session, fiscal_years_by_id, today)
        _add_results(session, outline, scope, fiscal_years_by_id, statuses=statuses, current=current_year)
    return projects


def _years_concerning(
    session: Session, scope: Scope, fiscal_years_by_id: Mapping[int, int], projects: Mapping[str, ProjectResult]
) -> dict[int, int]:
    """Return the recorded years for which these projects are planned, or which may list them."""
    planned = {year for project in projects.values() for year in project.planned_years or scope.years}
    names = {key_of(project.name) for project in projects.values()}
    irrelevant_ids = {year_id for year_id, year in fiscal_years_by_id.items() if year not in planned}
    rows = select(YearProject.year_id, YearProject.uid, YearProject.name).where(YearProject.year_id.in_(irrelevant_ids))
    irrelevant_ids -= {row.year_id for row in session.execute(rows) if row.uid in projects or key_of(row.name) in names}
    return {year_id: year for year_id, year in fiscal_years_by_id.items() if year_id not in irrelevant_ids}


def _add_results(
    session: Session,
    outline: Outline,
    scope: Scope,
    fiscal_years_by_id: Mapping[int, int],
    *,
    statuses: Mapping[int, Status],
    current: int,
) -> dict[int, YearResult]:
    """Set the budget years and the result of each project in the outline, and return totals by fiscal year."""
    positions = positions_of(session, fiscal_years_by_id)
    years = {}
    for year_id, year in fiscal_years_by_id.items():
        ledger = positions[year_id]
        years[year] = YearResult(
            fiscal_year=year,
            year_id=year_id,
            money=_money(ledger, ledger.total),
            budget_on=ledger.dates.get("budget"),
            paid_on=ledger.dates.get("paid"),
        )
        query = select(YearProject).filter_by(year_id=year_id).order_by(YearProject.state, YearProject.id)
        rows = [row for row in session.scalars(query) if _counts(row, ledger, statuses)]
        matches = outline.match({row.uid: row.name for row in rows})
        for row in rows:
            project = matches.get(row.uid) or outline.add(
                ProjectResult(row.uid, row.name), outline.issue(row.issue_uid, row.issue_name)
            )
            progress = statuses.get(row.id)
            status = status_of(row, ledger, progress)
            result = _year_result(status, progress, year)
            result = Result.NOT_DUE if result.is_gap and year > current else result
            project_year = _project_year(row, year, result, progress)
            project_year.status = status
            project.years.append(project_year)
            project.money = total([project.money, _money(ledger, ledger.projects.get(row.id, Position()))])
    budgeted = {year for year, totals in years.items() if "budget" in totals.money}
    for project in outline.projects.values():
        unlisted = budgeted - {project_year.fiscal_year for project_year in project.years}
        project.unlisted_years = [year for year in project.planned_years if year in unlisted]
        project.result = _result(project, scope, budgeted, current)
    return years


def with_checks(
    session: Session, figures: Figures, today: dt.date, statuses: Mapping[int, Status] | None = None
) -> Figures:
    """Add the checks after completion that are done or due.

    Frozen figures get them too, because these checks take place years later.
    """
    project_years = {
        project_year.project_id: project_year for project in figures.projects for project_year in project.years
    }
    for project_year in project_years.values():
        project_year.checks = []
    for check in checks_of(session, {project_year.year_id for project_year in project_years.values()}, today, statuses):
        project_checks = project_years[check.project.id].checks if check.project.id in project_years else []
        if visit := check.visit:
            project_checks.append(Check(check.years, visit.visited_on, visit.verdict, visit.finding))
        elif check.is_due(today):
            project_checks.append(Check(check.years, check.anniversary))
    return figures


def _project_year(row: YearProject, year: int, result: Result, status: Status | None) -> ProjectYear:
    project_year = ProjectYear(
        fiscal_year=year,
        year_id=row.year_id,
        project_id=row.id,
        result=result,
        reported_on=None,
        outputs="",
        owner=row.owner_name,
    )
    if status:
        project_year.reported_on = status.as_of
        project_year.outputs = status.current_outputs
        project_year.first_end = status.first_end
        project_year.finished_on = status.finished_on
        project_year.expected_end = status.expected_end if result in {Result.RUNNING, Result.LATE} else None
        project_year.stop_reason = status.stop_reason if status.milestone == Milestone.STOPPED else ""
    return project_year


def _counts(row: YearProject, ledger: YearPosition, statuses: Collection[int]) -> bool:
    """Return False for a project that an undo or a resubmission dropped before it had money or reports."""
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


def _result(project: ProjectResult, scope: Scope, budgeted: Collection[int], current_year: int) -> Result:
    """Combine the results of a project's years, including planned years in which the ledger lacks it."""
    results = {project_year.result for project_year in project.years}
    expected_years = project.planned_years or ([] if results else scope.years)
    if project.removed:
        results.add(Result.DROPPED)
    else:
        for year in set(expected_years) - {project_year.fiscal_year for project_year in project.years}:
            if year in budgeted:
                results.add(Result.NOT_FUNDED)
            elif year > current_year:
                results.add(Result.NOT_DUE)
            else:
                results.add(Result.NO_LEDGER)
    result = min(results, key=_PRECEDENCE.index)
    return Result.RUNNING if result in {Result.FINISHED, Result.FINISHED_LATE} and Result.NOT_DUE in results else result


def _add_problems(session: Session, year_ids: Collection[int], project_years: Mapping[int, ProjectYear]) -> None:
    """Add every obstacle and risk once, including those that were later resolved."""
    query = select(Report.project_id, Report.obstacles, Report.risks).order_by(*REPORT_ORDER)
    for row in session.execute(query.where(in_force(year_ids), (Report.obstacles != "") | (Report.risks != ""))):
        if project_year := project_years.get(row.project_id):
            for texts, text in ((project_year.obstacles, row.obstacles), (project_year.risks, row.risks)):
                if text and text not in texts:
                    texts.append(text)
