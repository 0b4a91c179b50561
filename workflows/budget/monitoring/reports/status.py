"""Derives the reported state of each project from all of its progress reports.

A report comes from an office's form or from an imported sheet, and may state only some fields. The reports are replayed
in order, so the latest value of each field counts. The years of a span share their reports.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from sqlalchemy import ColumnElement, Select, case, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import BudgetPosition
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.spans import Span, Spans, load_spans
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.sheet_progress import with_omitted_activities
from saanphaen.workflows.budget.monitoring.reports.states import Milestone, ReportSource
from saanphaen.workflows.core.fiscal_years import fiscal_year_end

COMPLETE: Final = 100
HALFWAY: Final = 50
FIELDS: Final = ("milestone", "percent", "expected_end", "outputs", "obstacles", "risks", "note")
_MILESTONE_AFTER_PROGRESS: Final[dict[str | None, Milestone | None]] = {
    Milestone.PREPARED: None,
    Milestone.PROCURING: None,
    Milestone.CONTRACTED: Milestone.STARTED,
}
"""The replacement for a milestone when a later sheet states that some of the work is done."""
REPORT_ORDER: Final = (ProgressReport.as_of, ProgressReport.source != ReportSource.SHEET, ProgressReport.id)
"""The order in which reports replace each other. An office's report replaces a sheet of the same day."""


@dataclass(slots=True)
class ReportedStatus:
    """The reported state of a project. A field is None if no report has stated it."""

    report_id: int
    as_of: dt.date
    milestone: str | None = None
    percent: int | None = None
    expected_end: dt.date | None = None
    outputs: str = ""
    obstacles: str = ""
    risks: str = ""
    note: str = ""
    stop_reason: str = ""
    # The first expected end that was reported.
    first_end: dt.date | None = None
    postponements: int = 0
    finished_on: dt.date | None = None
    unfinished_on: dt.date | None = None  # the last day on which the work was reported as unfinished
    reached: dict[str, dt.date] = field(default_factory=dict)  # the day on which each milestone was first reported
    # The end of the span. Without one, the first expected end or the end of the fiscal year, whichever is earlier.
    due_on: dt.date | None = None
    days_late: int = 0  # after `due_on`, as far as the reports show
    stale: bool = False  # the expected end has passed since the last report, so the work may be finished
    outputs_on: dt.date | None = None
    outputs_outdated: bool = False  # the milestone or the percentage has changed since the outputs were written
    # `first_end`, `expected_end` and `postponements` before the project was reported as finished.
    schedule_before_finish: tuple[dt.date | None, dt.date | None, int] = (None, None, 0)
    span: Span | None = None
    own_report_on: dt.date | None = None  # The day of the last report in this budget year, which covers its money.

    @property
    def current_outputs(self) -> str:
        """The outputs, if they still describe the work on the day of the last report."""
        return "" if self.outputs_outdated else self.outputs

    @property
    def closed(self) -> bool:
        """Whether the project is finished or stopped, so that no more reports are due."""
        return self.milestone in (Milestone.FINISHED, Milestone.STOPPED)

    @property
    def late(self) -> bool:
        """Whether a report shows that the unfinished project has missed its end, or expects to."""
        return self.days_late > 0


def has_budget_left(position: BudgetPosition | None) -> bool:
    """Return whether some of a budget has neither lapsed nor been returned."""
    return position is not None and (position.budget or 0) > position.lapsed + position.returned


def is_progress_monitored(project: YearProject, position: BudgetPosition | None) -> bool:
    """Return whether a project is active and has money left, so that its progress is monitored."""
    return has_budget_left(position) and project.state == ProjectState.ACTIVE and not project.administration


def accepts_reports(project: YearProject, position: BudgetPosition) -> bool:
    """Return whether the report form and the API take reports on a project.

    The administration budget may report, and so may a project whose whole budget has lapsed: the lapse is derived
    from the reports, so refusing a late one would make the figures depend on the order of entry. An imported sheet
    needs no such check, because it keeps all its rows and can itself supply the budget.
    """
    return (position.budget or 0) > position.returned and (
        project.administration or project.state == ProjectState.ACTIVE
    )


def reports_in_force(year_ids: Collection[int]) -> ColumnElement[bool]:
    """Return the condition for the reports of these years that are not withdrawn."""
    is_report = ProgressReport.year_id.in_(year_ids) & ProgressReport.withdraws_id.is_(None)
    return is_report & ProgressReport.id.not_in(_withdrawn_ids(year_ids, ReportSource.WITHDRAWAL))


def progress_in_force(year_ids: Collection[int]) -> ColumnElement[bool]:
    """Return the condition that a report's milestone and percentage have not been withdrawn by themselves."""
    return ProgressReport.id.not_in(_withdrawn_ids(year_ids, ReportSource.PROGRESS_WITHDRAWAL))


def _withdrawn_ids(year_ids: Collection[int], source: ReportSource) -> Select[int | None]:
    withdrawals = select(ProgressReport.withdraws_id).where(ProgressReport.withdraws_id.is_not(None))
    return withdrawals.where(ProgressReport.year_id.in_(year_ids), ProgressReport.source == source).correlate(None)


def stated_progress(
    session: Session,
    year_ids: Collection[int],
    today: dt.date,
    spans: Spans,
    project_ids: Collection[int] | None = None,
) -> Iterator[Sequence[Any]]:
    """Yield the fiscal year, project id, id, date and `FIELDS` of the reports that count, in their order."""
    sharing = spans.sharing_progress(year_ids)
    all_year_ids = {*year_ids, *(linked.year_id for linked in sharing)}
    counts = progress_in_force(all_year_ids)
    is_unfinished = ProgressReport.milestone.is_distinct_from(Milestone.FINISHED)
    conditions = {"milestone": counts, "percent": counts, "expected_end": is_unfinished | counts}
    columns = (
        case((conditions[name], getattr(ProgressReport, name))).label(name)
        if name in conditions
        else getattr(ProgressReport, name)
        for name in ("project_id", "id", "as_of", *FIELDS, "parts")
    )
    query = select(BudgetYear.fiscal_year, *columns).select_from(ProgressReport).join(BudgetYear)
    query = query.where(
        reports_in_force(all_year_ids),
        ProgressReport.year_id.in_(year_ids) | ProgressReport.project_id.in_([linked.id for linked in sharing]),
        ProgressReport.as_of <= today,
    )
    if project_ids is not None:
        query = query.where(ProgressReport.project_id.in_([*project_ids, *(linked.id for linked in sharing)]))
    return with_omitted_activities(session.execute(query.order_by(*REPORT_ORDER)).all())


def reported_statuses(
    session: Session,
    year_ids: Collection[int],
    today: dt.date,
    spans: Spans | None = None,
    *,
    project_ids: Collection[int] | None = None,
) -> dict[int, ReportedStatus]:
    """Return the status on a day by project id. A project without a report is absent. Pass `spans` if loaded.

    With `project_ids`, the result is right only for these projects, and `spans` needs only their links.
    """
    spans = spans or load_spans(session, year_ids)
    reported_on = {}
    statuses: dict[int, ReportedStatus] = {}
    years = {}
    reports = stated_progress(session, year_ids, today, spans, project_ids)
    # `texts` holds the last four of `FIELDS`: outputs, obstacles, risks and note.
    for year, project_id, report_id, as_of, milestone, percent, end, *texts in reports:
        span = spans.work.get(project_id)
        first_id = span.years[0].id if span else project_id
        if (status := statuses.get(first_id)) is None:
            status = statuses[first_id] = ReportedStatus(report_id, as_of, span=span)
            years[first_id] = year
        reported_on[project_id] = status.own_report_on = as_of
        status.report_id = report_id
        status.as_of = as_of
        stage = status.milestone, status.percent
        _apply_progress(status, milestone, percent)
        _date_outputs(status, texts[0], has_moved=stage != (status.milestone, status.percent))
        # A sheet that reaches 100% often keeps its old expected end, which is not the actual one.
        is_stale = percent == COMPLETE and not milestone and end and end < (status.unfinished_on or end)
        _set_end(status, None if is_stale else end)
        for name, text in zip(FIELDS[3:], texts, strict=True):
            if text is not None:
                setattr(status, name, text)
        if milestone == Milestone.STOPPED:
            status.stop_reason = status.note
    for first_id, year in years.items():
        status = statuses[first_id]
        _measure_delay(status, year, today)
        if status.span:
            del statuses[first_id]
            ids = (linked.id for linked in status.span.years if linked.year_id in year_ids)
            statuses |= {key: replace(status, own_report_on=reported_on.get(key)) for key in ids}
    return statuses


def _measure_delay(status: ReportedStatus, year: int, today: dt.date) -> None:
    if status.closed:
        return
    limit = status.span.end if status.span else fiscal_year_end(year)
    status.due_on = due = limit if status.span else min(filter(None, (status.first_end, status.expected_end, limit)))
    status.days_late = max(0, (max(status.as_of, status.expected_end or due) - due).days)
    status.stale = status.as_of <= (status.expected_end or limit) < today


def _apply_progress(status: ReportedStatus, milestone: str | None, percent: int | None) -> None:
    """Apply a report's milestone and percentage, and drop an older value that may no longer be true."""
    if milestone and milestone != status.milestone:
        status.milestone = milestone
        status.percent = None
    if percent is not None:
        status.percent = percent
        if percent == COMPLETE:
            status.milestone = Milestone.FINISHED
        elif status.milestone == Milestone.FINISHED or (percent and status.milestone == Milestone.NOT_STARTED):
            status.milestone = None
        elif percent and not milestone and status.milestone in _MILESTONE_AFTER_PROGRESS:
            status.milestone = _MILESTONE_AFTER_PROGRESS[status.milestone]
        elif status.milestone == Milestone.HALF and percent < HALFWAY:
            status.milestone = Milestone.STARTED if percent else None
    if (milestone or percent is not None) and status.milestone != Milestone.FINISHED:
        status.unfinished_on = status.as_of
    if status.milestone:
        status.reached.setdefault(status.milestone, status.as_of)


def _date_outputs(status: ReportedStatus, outputs: str | None, *, has_moved: bool) -> None:
    if outputs is not None:
        status.outputs_on = status.as_of
        status.outputs_outdated = False
    elif has_moved:
        status.outputs_outdated = True


def _set_end(status: ReportedStatus, end: dt.date | None) -> None:
    """Update the expected end, the number of postponements and the actual end from one report.

    If a project turns out not to be finished, its supposed day of completion does not count as a deadline.
    """
    if status.finished_on is None:
        status.schedule_before_finish = status.first_end, status.expected_end, status.postponements
    elif status.milestone != Milestone.FINISHED:
        status.first_end, status.expected_end, status.postponements = status.schedule_before_finish
    if end:
        if status.expected_end and end > status.expected_end:
            status.postponements += 1
        status.first_end = status.first_end or end
        status.expected_end = end
    if status.milestone != Milestone.FINISHED:
        status.finished_on = None
    elif end and end <= status.as_of:
        status.finished_on = end
    else:
        status.finished_on = status.finished_on or status.as_of
