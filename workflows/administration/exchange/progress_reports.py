"""Validates and records the project progress reports that another system submits through the API.

The reports follow the same rules as the report form. Nothing is recorded until a planner confirms the submission.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Hashable, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.administration.exchange.queries import budget_access
from saanphaen.workflows.administration.exchange.submissions import InvalidSubmission, Submission
from saanphaen.workflows.administration.service_accounts.authentication import Caller
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.permissions import readable_year
from saanphaen.workflows.budget.monitoring.reports.form_input import find_report_problems
from saanphaen.workflows.budget.monitoring.reports.queries import all_progress
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, record_reports
from saanphaen.workflows.budget.monitoring.reports.states import Milestone, ReportSource
from saanphaen.workflows.budget.monitoring.reports.status import (
    COMPLETE,
    FIELDS,
    HALFWAY,
    ReportedStatus,
    accepts_reports,
    reported_statuses,
)
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import start_of_fiscal_year, why_not_record_date
from saanphaen.workflows.organization.approvals.models import ApprovalRequest

# What the sender must do about each problem code of `find_report_problems`.
_REMEDIES: Final = {
    "no_milestone": "State the milestone reached.",
    "no_reason": "Say in the note why the work went back or stopped.",
    "too_long": "Use at most 1,000 characters in each text.",
    "no_date": "State an expected end within five years, in the Common Era.",
    "future_end": "Finished work cannot end after the day of the report.",
    "early_end": "Another report says that the work was unfinished after this end. Correct it, or add a note.",
    "past_end": "The expected end has passed. State a new one, or report the work as finished.",
}


@dataclass(frozen=True, slots=True)
class ProgressEntry:
    """The report on one project. A field that is None keeps its earlier value."""

    project_id: int
    milestone: str
    expected_end: dt.date | None = None
    percent: int | None = None
    outputs: str | None = None
    obstacles: str | None = None
    risks: str | None = None
    note: str | None = None


@dataclass(frozen=True)
class SubmitProgress(Submission):
    """The state of some projects of one budget year on one day."""

    kind = "submitted_progress"
    # The sender's idempotency key.
    key: str
    year_id: int
    as_of: dt.date
    entries: tuple[ProgressEntry, ...]

    @override
    def entry_keys(self, session: Session) -> Sequence[Hashable]:
        return [(entry.project_id, self.as_of) for entry in self.entries]

    @override
    def validate(self, uow: UnitOfWork, caller: Caller, skipped: Collection[int]) -> str:
        access = budget_access(caller)
        year = readable_year(uow.session, self.year_id, access, require_full_access=False)
        if why_not_record_date(self.as_of, day_of(uow.now), start_of_fiscal_year(year.fiscal_year), field="asOf"):
            raise InvalidSubmission("asOf: State a day between the start of the fiscal year and today.")
        unreported = {
            progress.project.id: progress.status
            for progress in all_progress(uow.session, year.id, self.as_of)
            if accepts_reports(progress.project, progress.money)
        }
        readable_ids = set(uow.session.scalars(select(YearProject.id).where(access.projects(year))))
        for index, report in self._reports(skipped).items():
            if report.project_id not in readable_ids:
                detail = f"This account can read no project with the id {report.project_id} in this year."
                raise BudgetNotFound(f"entries.{index}.projectId: {detail}", project_id=report.project_id)
            if report.project_id not in unreported:
                raise InvalidSubmission(f"entries.{index}: The project has no budget in force, or is listed twice.")
            if remedy := _remedy(report, unreported.pop(report.project_id)):
                raise InvalidSubmission(f"entries.{index}: {remedy}")
        return year.unit

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        lock_year(uow, self.year_id)

    @override
    def replaces(self, uow: UnitOfWork, /) -> Sequence[str]:
        """Describe the current status of each project, which the entries would overwrite."""
        statuses = reported_statuses(uow.session, [self.year_id], day_of(uow.now))
        current_statuses = (statuses.get(entry.project_id) for entry in self.entries)
        return [
            str([getattr(status, name) for name in ("report_id", *FIELDS)]) if status else ""
            for status in current_statuses
        ]

    @override
    def record(self, uow: UnitOfWork, request: ApprovalRequest, skipped: Collection[int]) -> None:
        record_reports(uow, self.year_id, list(self._reports(skipped).values()))

    def _reports(self, skipped: Collection[int]) -> dict[int, NewReport]:
        return {
            index: NewReport(as_of=self.as_of, source=ReportSource.API, **asdict(entry))
            for index, entry in enumerate(self.entries)
            if index not in skipped
        }


def _remedy(report: NewReport, last_status: ReportedStatus | None) -> str:
    """Return how the sender must correct an invalid report, or an empty string if the report is valid."""
    if report.percent is not None and (report.percent == COMPLETE) != (report.milestone == Milestone.FINISHED):
        return "Report 100 percent for finished work, and less for other work."
    if report.percent and report.milestone == Milestone.NOT_STARTED:
        return "Report 0 percent for work that has not started."
    if report.percent is not None and report.percent < HALFWAY and report.milestone == Milestone.HALF:
        return "Report the milestone `started` for work below 50 percent."
    if report.expected_end and report.milestone == Milestone.STOPPED:
        return "Leave out the expected end of work that has stopped."
    report = replace(report, note=(report.note or "").strip())
    return " ".join(_REMEDIES[code] for code in find_report_problems(report, last_status).values() if code)
