"""Appends and withdraws the progress reports of projects.

Reports are never edited or deleted. A withdrawal is a further row that marks a report as recorded in error.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from sqlalchemy import Select, select, update
from sqlalchemy.orm import selectinload

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.balances.reported_amounts import ReportedAmount, withdrawal_of
from saanphaen.workflows.budget.ledger.command_support import (
    append_entries,
    check_amount,
    checked_text,
    insert_rows,
    lock_year,
    reschedule_checks,
    writable_year,
)
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, BudgetNotFound, InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear, ReportedSpending, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.notifications import announcing_late_figures
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.ledger.spans import load_spans
from saanphaen.workflows.budget.ledger.withdrawing import withdrawing
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport, ReportSchedule
from saanphaen.workflows.budget.monitoring.reports.queries import all_progress, open_requests
from saanphaen.workflows.budget.monitoring.reports.states import Milestone, ReportSource
from saanphaen.workflows.budget.monitoring.reports.status import COMPLETE, FIELDS, progress_in_force, reports_in_force
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal, note_withdrawals
from saanphaen.workflows.core.database.ids import is_valid_id


class Spending(NamedTuple):
    """An activity's amounts to date in satang. `total` is paid plus unpaid, with all contracts, if it is stated."""

    total: int | None
    paid: int


@dataclass(frozen=True, slots=True)
class NewReport:
    """A report to record. None leaves the earlier value in force."""

    project_id: int
    as_of: dt.date
    percent: int | None = None
    expected_end: dt.date | None = None
    note: str | None = None
    milestone: str | None = None
    outputs: str | None = None
    obstacles: str | None = None
    risks: str | None = None
    source: ReportSource = ReportSource.SHEET
    # The progress that an imported sheet states for each activity, by activity id.
    parts: Mapping[str, object] | None = None
    spending: Mapping[int, Spending] = field(default_factory=dict)  # by activity id
    paid_on: dt.date | None = None  # The date of `spending`, if it is earlier than the report.


def may_report(access: BudgetAccess, year: BudgetYear, project: YearProject) -> bool:
    """Return whether a user works in the office that owns the project, or is one of the unit's planners."""
    return access.why_not_report(year.unit, project.owner) is None


def ensure_may_report(uow: UnitOfWork, year: BudgetYear, project_ids: Collection[int]) -> None:
    """Raise `BudgetNotFound` or `NotAuthorized` unless the actor may report on all these projects."""
    access = budget_access_of(uow)
    query = (
        select(YearProject.id, YearProject.owner)
        .filter_by(year_id=year.id)
        .where(YearProject.id.in_([*filter(is_valid_id, project_ids)]))
    )
    owners = {project.id: project.owner for project in uow.session.execute(query)}
    for project_id in project_ids:
        if project_id not in owners:
            raise BudgetNotFound(project_id=project_id)
        if refusal := access.why_not_report(year.unit, owners[project_id]):
            raise refusal


def record_reports(uow: UnitOfWork, year_id: int, reports: Sequence[NewReport]) -> list[int]:
    """Append reports and return their ids. An empty report is skipped, and so is a repeat (see `_content`)."""
    year = lock_year(uow, year_id)
    ensure_may_report(uow, year, {report.project_id for report in reports})
    tasks = {
        office: uow.tasks.get(request.task_id or "") for office, request in open_requests(uow.session, year_id).items()
    }
    # An office without a task of its own is covered by the planners' task, whose key is empty.
    due = {
        row.project.id: task.due_at
        for row in (all_progress(uow.session, year_id, day_of(uow.now)) if tasks else ())
        if row.waiting and (task := tasks.get(row.project.owner) or tasks.get(""))
    }
    return append_reports(uow, year_id, reports, due)


def require_same_money(uow: UnitOfWork, year_id: int, reports: Sequence[NewReport], seen: YearPosition) -> None:
    """Lock a year, and refuse amounts that were checked against money that has changed since."""
    lock_year(uow, year_id)
    position = load_year_position(uow.session, year_id)
    if any(
        position.activity_or_pool(activity_id) != seen.activity_or_pool(activity_id)
        for report in reports
        for activity_id in report.spending
    ):
        raise BudgetChanged


def append_reports(
    uow: Context, year_id: int, reports: Sequence[NewReport], due: Mapping[int, dt.datetime | None]
) -> list[int]:
    """Append reports to a locked year and mark those after their project's deadline. This checks no permission."""
    _check_spending(uow, year_id, reports)
    same_days = select(ProgressReport).where(
        reports_in_force([year_id]), ProgressReport.as_of.in_({report.as_of for report in reports})
    )
    same_days = same_days.where(ProgressReport.project_id.in_({report.project_id for report in reports}))
    same_days = same_days.options(selectinload(ProgressReport.spending)).order_by(ProgressReport.id)
    last_content = {
        (row.project_id, row.as_of): _content(row) if has_progress else ()
        for row, has_progress in uow.session.execute(same_days.add_columns(progress_in_force([year_id])))
    }
    added = []
    for report in reports:
        row = _valid_columns(report)
        deadline = due.get(report.project_id)
        row["after_due"] = deadline is not None and report.as_of > day_of(deadline)
        values = [row[name] for name in FIELDS]
        is_empty = report.source == ReportSource.SHEET and not report.spending and set(values) <= {None, ""}
        amounts = {key: (report.paid_on or report.as_of, *spending) for key, spending in report.spending.items()}
        content = uow.actor.id, report.source, values, row["parts"], amounts
        # Only an import gives `parts`, and it looks for repetition in the sheet as a whole.
        if report.parts or (not is_empty and last_content.get((report.project_id, report.as_of)) != content):
            last_content[report.project_id, report.as_of] = content
            added.append((report, row))
    with announcing_late_figures(uow, year_id):
        report_ids = _insert_reports(uow, year_id, added)
    schedule_task_update(uow, year_id)
    return report_ids


def _insert_reports(uow: Context, year_id: int, reports: Sequence[tuple[NewReport, Mapping[str, object]]]) -> list[int]:
    """Store reports with their columns and amounts. The year is locked, so its newest reports are then these."""
    append_entries(uow, ProgressReport, year_id, [columns for _report, columns in reports])
    newest = select(ProgressReport.id).filter_by(year_id=year_id).order_by(ProgressReport.id.desc())
    report_ids = sorted(uow.session.scalars(newest.limit(len(reports))))
    amounts = [
        {
            "report_id": report_id,
            "year_id": year_id,
            "activity_id": key,
            "as_of": report.paid_on or report.as_of,
            **spending._asdict(),
        }
        for report_id, (report, _columns) in zip(report_ids, reports, strict=True)
        for key, spending in report.spending.items()
    ]
    insert_rows(uow.session, ReportedSpending, amounts)
    return report_ids


def withdraw_reports(uow: UnitOfWork, year_id: int, report_ids: Collection[int], reason: str = "") -> None:
    """Mark reports as recorded in error, as a planner. The figures of all other reports stand."""
    writable_year(uow, year_id)
    with withdrawing(uow, uow.session.scalars(_in_force(year_id, report_ids)).all(), reason):
        append_withdrawals(uow, year_id, report_ids, reason)


def append_withdrawals(uow: Context, year_id: int, report_ids: Collection[int], reason: str) -> None:
    """Withdraw reports of a locked year with their amounts. This checks no permission."""
    with announcing_late_figures(uow, year_id):
        query = _in_force(year_id, report_ids)
        reports = uow.session.scalars(query).all()
        with_amounts = query.where(ProgressReport.spending.any()).options(selectinload(ProgressReport.spending))
        for report in uow.session.scalars(with_amounts).all():
            report.spending += [withdrawal_of(amounts) for amounts in report.spending_in_force]
        rows = [_withdrawal(uow, report, ReportSource.WITHDRAWAL) for report in reports]
        append_entries(uow, ProgressReport, year_id, rows)
        note_withdrawals(uow, "report", [report.id for report in reports], reason)
    schedule_task_update(uow, year_id)


def withdraw_figure(
    uow: Context, report: ProgressReport, activity_id: int | None, amount: ReportedAmount, reason: str
) -> None:
    """Withdraw only one amount of an activity from a report, or its progress for None. This checks no permission."""
    lock_year(uow, report.year_id)
    with announcing_late_figures(uow, report.year_id):
        if activity_id is None:
            append_entries(
                uow, ProgressReport, report.year_id, [_withdrawal(uow, report, ReportSource.PROGRESS_WITHDRAWAL)]
            )
        report.spending += [
            withdrawal_of(amounts, amount)
            for amounts in report.spending_in_force
            if amounts.row.activity_id == activity_id
        ]
    note_withdrawal(uow, "report", report.id, reason)
    schedule_task_update(uow, report.year_id)


def _in_force(year_id: int, report_ids: Collection[int]) -> Select[ProgressReport]:
    return select(ProgressReport).where(reports_in_force([year_id]), ProgressReport.id.in_(report_ids))


def _withdrawal(uow: Context, report: ProgressReport, source: ReportSource) -> dict[str, object]:
    return {"as_of": day_of(uow.now), "source": source, "project_id": report.project_id, "withdraws_id": report.id}


def schedule_task_update(uow: Context, year_id: int) -> None:
    """Have the worker update the tasks of a year, and of the years that share its progress."""
    sharing = load_spans(uow.session, [year_id]).sharing_progress([year_id])
    for affected_id in sorted({year_id, *(year.year_id for year in sharing)}):
        uow.session.execute(update(ReportSchedule).filter_by(year_id=affected_id).values(check_at=uow.now))
        reschedule_checks(uow, affected_id)


def _content(row: ProgressReport) -> tuple[object, ...]:
    """Return what must be equal for a report to repeat the last one of its project and day.

    Only the amounts that still count are compared, so a report whose amounts were withdrawn can be entered again.
    """
    amounts = {figure.activity_id: (figure.as_of, total, paid) for figure, paid, total in row.spending_in_force}
    return row.recorded_by, row.source, [getattr(row, name) for name in FIELDS], row.parts, amounts


def _check_spending(uow: Context, year_id: int, reports: Sequence[NewReport]) -> None:
    if not any(report.spending for report in reports):
        return
    activities = select(YearActivity.id, YearActivity.project_id).filter_by(year_id=year_id)
    project_ids = {activity.id: activity.project_id for activity in uow.session.execute(activities)}
    for report in reports:
        for activity_id, spending in report.spending.items():
            if project_ids.get(activity_id) != report.project_id:
                raise BudgetNotFound(activity_id=activity_id)
            check_amount(spending.total or 0, "total")
            check_amount(spending.paid, "paid")


def _valid_columns(report: NewReport) -> dict[str, object]:
    if not 0 <= (report.percent or 0) <= COMPLETE:
        raise InvalidEntry(field="percent")
    if report.milestone not in (None, *Milestone):
        raise InvalidEntry(field="milestone")
    if report.paid_on and report.paid_on > report.as_of:
        raise InvalidEntry(field="paid_on")
    columns = {name: getattr(report, name) for name in ("project_id", "as_of", "source", *FIELDS)}
    columns |= {name: checked_text(text, name) for name, text in columns.items() if isinstance(text, str)}
    parts = json.dumps(dict(report.parts), ensure_ascii=False, sort_keys=True) if report.parts else None
    return columns | {"parts": parts}
