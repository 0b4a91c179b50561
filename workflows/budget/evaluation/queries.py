"""Reads evaluations, and gathers their figures from the plan, the ledger and the reports.

An evaluation reviews one fiscal year or one plan period (its scope), by development issue. A judgement is the planners'
written assessment of an issue.

Every project gets either a result or a marker that names the missing data. Anyone who may read a unit's ledger may read
its evaluations, and callers must check that permission.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session, contains_eager

from saanphaen.workflows.budget.evaluation.figures import (
    NO_ISSUE,
    OVERALL,
    CompletionCheckResult,
    DeliveryResult,
    EvaluationFigures,
    IssueResult,
    Money,
    ProjectResult,
    ProjectYear,
    YearResult,
    breakdown_to_amounts,
    sum_money,
)
from saanphaen.workflows.budget.evaluation.frozen import load_frozen_figures
from saanphaen.workflows.budget.evaluation.models import Evaluation, EvaluationNote
from saanphaen.workflows.budget.evaluation.planned_results import PlanOutline, read_plans
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope, budget_years_in_scope
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition, load_year_positions
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus, determine_project_status
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.states import Milestone
from saanphaen.workflows.budget.monitoring.reports.status import (
    REPORT_ORDER,
    ReportedStatus,
    reported_statuses,
    reports_in_force,
)
from saanphaen.workflows.budget.monitoring.visits.checks import load_completion_checks
from saanphaen.workflows.core.fiscal_years import fiscal_year, fiscal_year_end
from saanphaen.workflows.plans.content.objects.issue_numbers import without_number
from saanphaen.workflows.plans.content.objects.name_matching import matching_key

_RESULT_BY_STATUS: Final = {
    ProjectStatus.LATE: DeliveryResult.LATE,
    ProjectStatus.STALE: DeliveryResult.UNREPORTED,
    ProjectStatus.NO_CONTRACT: DeliveryResult.RUNNING,
    ProjectStatus.UNREPORTED: DeliveryResult.UNREPORTED,
    ProjectStatus.IN_PROGRESS: DeliveryResult.RUNNING,
    ProjectStatus.LAPSED: DeliveryResult.DROPPED,
    ProjectStatus.STOPPED: DeliveryResult.DROPPED,
    ProjectStatus.FINISHED: DeliveryResult.FINISHED,
    ProjectStatus.ADMINISTRATION: DeliveryResult.ADMINISTRATION,
    ProjectStatus.AWAITING_BUDGET: DeliveryResult.NO_LEDGER,
    ProjectStatus.CANCELLED: DeliveryResult.DROPPED,
    ProjectStatus.DEFUNDED: DeliveryResult.DROPPED,
    ProjectStatus.NOT_FUNDED: DeliveryResult.NOT_FUNDED,
    ProjectStatus.DROPPED: DeliveryResult.DROPPED,
}
_PRECEDENCE: Final = (
    DeliveryResult.LATE,
    DeliveryResult.UNREPORTED,
    DeliveryResult.RUNNING,
    DeliveryResult.FINISHED_LATE,
    DeliveryResult.FINISHED,
    DeliveryResult.ADMINISTRATION,
    DeliveryResult.DROPPED,
    DeliveryResult.NO_LEDGER,
    DeliveryResult.NOT_DUE,
    DeliveryResult.NOT_FUNDED,
)
"""A project that spans several years gets the first result in this list that any of its years has."""


def find_evaluation(session: Session, scope: EvaluationScope) -> Evaluation | None:
    """Return the stored evaluation, if anyone has written in it."""
    return session.scalar(select(Evaluation).filter_by(unit=scope.unit, first_year=scope.first, last_year=scope.last))


def evaluation_figures(
    session: Session, scope: EvaluationScope, today: dt.date, *, ignore_interim: bool = False
) -> EvaluationFigures:
    """Return the frozen figures of a concluded evaluation, or else the current figures.

    With `ignore_interim`, figures that were frozen before the period ended are ignored.
    """
    evaluation = find_evaluation(session, scope)
    if evaluation and evaluation.concluded_on and (scope.is_over(evaluation.concluded_on) or not ignore_interim):
        return add_completion_checks(session, load_frozen_figures(session, evaluation.figures or ""), today)
    figures = gather_figures(session, scope, today)
    judged_names = {
        note.about: note.about_name
        for note in evaluation_notes(session, scope)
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


def judgements_by_issue(notes: Iterable[EvaluationNote], figures: EvaluationFigures) -> dict[str, list[EvaluationNote]]:
    """Group judgements by issue key. A judgement that matches no issue by key or name goes under `OVERALL`."""
    keys = {OVERALL, *(issue.key for issue in figures.issues)}
    by_name = {without_number(issue.name): issue.key for issue in figures.issues}
    judgements: dict[str, list[EvaluationNote]] = {key: [] for key in keys}
    for note in sorted(notes, key=lambda note: (note.evaluation.first_year, -note.evaluation.last_year)):
        if note.text and not note.is_lesson:
            key = note.about if note.about in keys else by_name.get(without_number(note.about_name), OVERALL)
            judgements[key].append(note)
    return judgements


def evaluation_notes(session: Session, scope: EvaluationScope) -> list[EvaluationNote]:
    """Return the judgements and lessons of an evaluation, and for a plan also those of its years."""
    query = (
        select(EvaluationNote)
        .join(Evaluation)
        .options(contains_eager(EvaluationNote.evaluation))
        .order_by(EvaluationNote.id)
    )
    in_scope = (Evaluation.first_year >= scope.first) & (Evaluation.last_year <= scope.last)
    return list(session.scalars(query.where(Evaluation.unit == scope.unit, in_scope)))


def gather_figures(session: Session, scope: EvaluationScope, today: dt.date) -> EvaluationFigures:
    """Return the current figures. The number of queries does not depend on the number of projects."""
    current_year = fiscal_year(today)
    outline = read_plans(session, scope, current_year)
    has_plan = bool(outline.issues)
    fiscal_years_by_id = {
        budget_year.id: budget_year.fiscal_year for budget_year in budget_years_in_scope(session, scope)
    }
    statuses = reported_statuses(session, fiscal_years_by_id, today)
    years = {year: YearResult(year) for year in scope.years if year <= current_year}
    years |= _add_results(session, outline, scope, fiscal_years_by_id, statuses=statuses, current_year=current_year)
    project_years = {
        project_year.project_id: project_year for project in outline.projects.values() for project_year in project.years
    }
    _add_problems(session, fiscal_years_by_id, project_years)
    for issue in outline.issues.values():
        issue.projects = [
            project for project in issue.projects if project.years or project.planned_years or not scope.is_year
        ]
    issues = [issue for issue in outline.issues.values() if issue.name or issue.projects or issue.indicators]
    figures = EvaluationFigures(
        today, has_plan, list(years.values()), sorted(issues, key=lambda issue: issue.key == NO_ISSUE)
    )
    return add_completion_checks(session, figures, today, statuses)


def planned_project_results(
    session: Session, scope: EvaluationScope, today: dt.date, uids: Collection[str] | None = None
) -> dict[str, ProjectResult]:
    """Return the results of all planned projects, or of `uids`. The result is empty without a budget year.

    This reads no problems, checks or catalogue values, and only the budget years that concern these projects.
    """
    fiscal_years_by_id = {year.id: year.fiscal_year for year in budget_years_in_scope(session, scope)}
    if not fiscal_years_by_id:
        return {}
    current_year = fiscal_year(today)
    outline = read_plans(session, scope, current_year, with_indicators=False)
    projects = {uid: project for uid, project in outline.projects.items() if uids is None or uid in uids}
    if projects:
        fiscal_years_by_id = _relevant_years(session, scope, fiscal_years_by_id, projects)
        statuses = reported_statuses(session, fiscal_years_by_id, today)
        _add_results(session, outline, scope, fiscal_years_by_id, statuses=statuses, current_year=current_year)
    return projects


def _relevant_years(
    session: Session,
    scope: EvaluationScope,
    fiscal_years_by_id: Mapping[int, int],
    projects: Mapping[str, ProjectResult],
) -> dict[int, int]:
    """Return the recorded years for which these projects are planned, or which may list them."""
    planned = {year for project in projects.values() for year in project.planned_years or scope.years}
    names = {matching_key(project.name) for project in projects.values()}
    irrelevant_ids = {year_id for year_id, year in fiscal_years_by_id.items() if year not in planned}
    rows = select(YearProject.year_id, YearProject.uid, YearProject.name, YearProject.continues_id)
    rows = rows.where(YearProject.year_id.in_(irrelevant_ids))
    irrelevant_ids -= {
        row.year_id
        for row in session.execute(rows)
        if row.continues_id or row.uid in projects or matching_key(row.name) in names
    }
    return {year_id: year for year_id, year in fiscal_years_by_id.items() if year_id not in irrelevant_ids}


def _add_results(
    session: Session,
    outline: PlanOutline,
    scope: EvaluationScope,
    fiscal_years_by_id: Mapping[int, int],
    *,
    statuses: Mapping[int, ReportedStatus],
    current_year: int,
) -> dict[int, YearResult]:
    """Set the budget years and the result of each project in the outline, and return totals by fiscal year."""
    positions = load_year_positions(session, fiscal_years_by_id)
    years = {}
    results_by_id: dict[int | None, ProjectResult] = {}
    for year_id, year in fiscal_years_by_id.items():
        ledger = positions[year_id]
        years[year] = YearResult(
            fiscal_year=year,
            year_id=year_id,
            money=_position_money(ledger, ledger.total),
            budget_on=ledger.dates.get("budget"),
            paid_on=ledger.dates.get("paid"),
        )
        query = select(YearProject).filter_by(year_id=year_id).order_by(YearProject.state, YearProject.id)
        rows = [row for row in session.scalars(query) if _is_evaluated(row, ledger, statuses)]
        matches = outline.match({row.uid: row.name for row in rows})
        for row in rows:
            project = (
                matches.get(row.uid)
                or results_by_id.get(row.continues_id)
                or outline.add(ProjectResult(row.uid, row.name), outline.issue(row.issue_uid, row.issue_name))
            )
            results_by_id[row.id] = project
            progress = statuses.get(row.id)
            status = determine_project_status(row, ledger, progress)
            if status == ProjectStatus.NOT_FUNDED and ledger.basis is None:
                # Only screening has rejected the project. That is neither final nor public, and plans quote results.
                status = ProjectStatus.AWAITING_BUDGET
            result = _year_result(status, progress, year)
            result = DeliveryResult.NOT_DUE if result.is_gap and year > current_year else result
            project_year = _project_year(row, year, result, progress)
            project_year.status = status
            project.years.append(project_year)
            project.money = sum_money(
                [project.money, _position_money(ledger, ledger.projects.get(row.id, BudgetPosition()))]
            )
    budgeted = {year for year, totals in years.items() if "budget" in totals.money}
    for project in outline.projects.values():
        unlisted = budgeted - {project_year.fiscal_year for project_year in project.years}
        project.unlisted_years = [year for year in project.planned_years if year in unlisted]
        project.result = _combined_result(project, scope, budgeted, current_year)
    return years


def add_completion_checks(
    session: Session, figures: EvaluationFigures, today: dt.date, statuses: Mapping[int, ReportedStatus] | None = None
) -> EvaluationFigures:
    """Add the checks after completion that are done or due.

    Frozen figures get them too, because these checks take place years later.
    """
    project_years = {
        project_year.project_id: project_year for project in figures.projects for project_year in project.years
    }
    for project_year in project_years.values():
        project_year.checks = []
    for check in load_completion_checks(
        session, {project_year.year_id for project_year in project_years.values()}, today, statuses
    ):
        project_checks = project_years[check.project.id].checks if check.project.id in project_years else []
        if visit := check.visit:
            project_checks.append(CompletionCheckResult(check.years, visit.visited_on, visit.verdict, visit.finding))
        elif check.is_due(today):
            project_checks.append(CompletionCheckResult(check.years, check.anniversary))
    return figures


def _project_year(row: YearProject, year: int, result: DeliveryResult, status: ReportedStatus | None) -> ProjectYear:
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
        project_year.first_end = status.span.original_end if status.span else status.first_end
        project_year.finished_on = status.finished_on
        project_year.expected_end = (
            status.expected_end if result in {DeliveryResult.RUNNING, DeliveryResult.LATE} else None
        )
        project_year.stop_reason = status.stop_reason if status.milestone == Milestone.STOPPED else ""
    return project_year


def _is_evaluated(row: YearProject, ledger: YearPosition, statuses: Collection[int]) -> bool:
    """Return False for a project that an undo or a resubmission dropped before it had money or reports."""
    return (
        row.state != ProjectState.DROPPED
        or row.id in statuses
        or bool(ledger.projects.get(row.id, BudgetPosition()).budget)
    )


def _position_money(ledger: YearPosition, position: BudgetPosition) -> Money:
    carried = {"carried": position.carried} if position.carried else {}
    return breakdown_to_amounts(budget_breakdown(ledger, position)) | carried


def _year_result(status: ProjectStatus, progress: ReportedStatus | None, year: int) -> DeliveryResult:
    if status == ProjectStatus.FINISHED and progress and (end := progress.finished_on):
        due_on = progress.span.end if progress.span else min(fiscal_year_end(year), progress.first_end or end)
        return DeliveryResult.FINISHED_LATE if end > due_on else DeliveryResult.FINISHED
    if status == ProjectStatus.NO_CONTRACT and progress is None:
        return DeliveryResult.UNREPORTED
    return _RESULT_BY_STATUS[status]


def _combined_result(
    project: ProjectResult, scope: EvaluationScope, budgeted: Collection[int], current_year: int
) -> DeliveryResult:
    """Combine the results of a project's years, including planned years in which the ledger lacks it.

    An unfinished year outweighs a finished one.
    """
    results = {project_year.result for project_year in project.years}
    expected_years = project.planned_years or ([] if results else scope.years)
    if project.removed:
        results.add(DeliveryResult.DROPPED)
    else:
        for year in set(expected_years) - {project_year.fiscal_year for project_year in project.years}:
            if year in budgeted:
                results.add(DeliveryResult.NOT_FUNDED)
            elif year > current_year:
                results.add(DeliveryResult.NOT_DUE)
            else:
                results.add(DeliveryResult.NO_LEDGER)
    result = min(results, key=_PRECEDENCE.index)
    return (
        DeliveryResult.RUNNING
        if result in {DeliveryResult.FINISHED, DeliveryResult.FINISHED_LATE} and DeliveryResult.NOT_DUE in results
        else result
    )


def _add_problems(session: Session, year_ids: Collection[int], project_years: Mapping[int, ProjectYear]) -> None:
    """Add every obstacle and risk once, including those that were later resolved."""
    query = select(ProgressReport.project_id, ProgressReport.obstacles, ProgressReport.risks).order_by(*REPORT_ORDER)
    for row in session.execute(
        query.where(reports_in_force(year_ids), (ProgressReport.obstacles != "") | (ProgressReport.risks != ""))
    ):
        if project_year := project_years.get(row.project_id):
            for texts, text in ((project_year.obstacles, row.obstacles), (project_year.risks, row.risks)):
                if text and text not in texts:
                    texts.append(text)
