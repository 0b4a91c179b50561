"""The tables of progress reports, report requests and reporting schedules."""

from __future__ import annotations

import json

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from saanphaen.engine import Base
from saanphaen.workflows.budget.ledger.balances.reported_amounts import StandingAmounts, standing_amounts
from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerRecord, ReportedSpending, YearProject
from saanphaen.workflows.budget.monitoring.reports.sheet_progress import combine_progress
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.organization.models import Unit


class ProgressReport(LedgerRecord):
    """One progress report on a project.

    A field that is None keeps its value from earlier reports. A trigger makes the table append-only.
    """

    __tablename__ = "progress_report"

    project_id: Mapped[Ref] = mapped_column(ForeignKey(YearProject.id), index=True)
    as_of: Mapped[Day]
    source: Mapped[Txt]
    milestone: Mapped[Txt | None]
    percent: Mapped[int | None]
    expected_end: Mapped[Day | None]  # the actual end once the project is finished
    outputs: Mapped[Txt | None]
    obstacles: Mapped[Txt | None]
    risks: Mapped[Txt | None]
    note: Mapped[Txt | None]  # a sheet's remark, or the reason why progress went back
    # Whether the report came after its deadline.
    after_due: Mapped[bool] = mapped_column(default=False)
    parts: Mapped[Txt | None]  # a sheet's rows by activity id, as JSON text that can be searched for personal data
    # Set on a row that only withdraws an earlier report, or its progress.
    withdraws_id: Mapped[Ref | None] = mapped_column(ForeignKey("progress_report.id"))

    spending: Mapped[list[ReportedSpending]] = relationship()

    @property
    def spending_in_force(self) -> list[StandingAmounts]:
        """The report's amounts that have not been withdrawn."""
        return list(standing_amounts(self.spending))

    @property
    def listed_percent(self) -> int | None:
        """The progress of the activities that a sheet lists, if it omits others."""
        rows = json.loads(self.parts or "{}").get("rows")
        percent = combine_progress(rows).get("percent") if rows else None
        return None if percent is None else int(percent)


class ReportRequest(Base):
    """A request to one position for the reports of one period. It covers the projects that the office now owns."""

    __tablename__ = "progress_request"
    __table_args__ = (UniqueConstraint("process_instance_id"),)

    id: Mapped[Key]
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id), index=True)
    period_end: Mapped[Day]
    office: Mapped[Txt]  # empty for the planners
    process_instance_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_instance.id"))
    task_id: Mapped[Txt | None]  # Set while the task is open.


class ReportSchedule(Base):
    """The reporting period that is open in a year."""

    __tablename__ = "progress_schedule"

    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id), primary_key=True)
    period_end: Mapped[Day]
    last_event: Mapped[Ref | None]  # The newest audit entry of the year that the report tasks reflect.
    # When to compare the tasks with the projects next.
    check_at: Mapped[Moment | None] = mapped_column(index=True)


class ReportSetting(Base):
    """Whether a unit requests reports monthly. A unit without a row requests them quarterly."""

    __tablename__ = "progress_setting"

    unit: Mapped[Txt] = mapped_column(ForeignKey(Unit.code), primary_key=True)
    monthly: Mapped[bool]
