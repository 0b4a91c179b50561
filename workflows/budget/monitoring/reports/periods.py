"""Opens the reporting periods of a year, as a monthly step of `follow-up-year`."""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import HandlerContext, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import writable_year
from saanphaen.workflows.budget.ledger.follow_up import first_day
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.reports.models import ReportSchedule, ReportSetting
from saanphaen.workflows.budget.monitoring.reports.queries import current_report_period_end, funded_project_progress
from saanphaen.workflows.core.calendar.local_time import day_of, moment_of
from saanphaen.workflows.core.fiscal_years import fiscal_year

# The name under which the process's service task calls `request_reports`.
REQUEST_REPORTS_HANDLER: Final = "progress.request"


def is_monthly(session: Session, unit: str) -> bool:
    """Return whether a unit asks for reports every month instead of every quarter."""
    return bool(session.scalar(select(ReportSetting.monthly).filter_by(unit=unit)))


def set_monthly(uow: UnitOfWork, year_id: int, *, monthly: bool) -> bool:
    """Choose how often the unit of a year asks for reports. It applies to all its years from next month.

    Return whether anything changed.
    """
    unit = writable_year(uow, year_id).unit
    is_changed = monthly != is_monthly(uow.session, unit)
    uow.session.merge(ReportSetting(unit=unit, monthly=monthly))
    return is_changed


def next_month(day: dt.date) -> dt.date:
    """Return the first day of the following month."""
    return (day.replace(day=1) + dt.timedelta(days=31)).replace(day=1)


def request_reports(context: HandlerContext) -> dict[str, object]:
    """Open the reporting period that ended last, and return the process variable `next_check`.

    The variable is None once no more reports are needed.

    Requests do not restart after that. Nobody is asked about a period that ended before the year was opened.
    """
    session = context.session
    today = day_of(context.now)
    year = session.scalar(select(BudgetYear).filter_by(process_instance_id=int(context.instance_id)))
    if year is not None:  # The year is linked to the instance only after the process has started.
        opened = day_of(year.opened_at)
        is_history = fiscal_year(opened) > year.fiscal_year + 1
        unfinished = not is_history and not all(
            progress.closed for progress in funded_project_progress(session, year.id, today)
        )
        if not unfinished and fiscal_year(today) > year.fiscal_year:
            return {"next_check": None}
        # The period ended on the day before the current month or quarter began.
        month = today.month if is_monthly(session, year.unit) else today.month - (today.month - 1) % 3
        end = dt.date(today.year, month, 1) - dt.timedelta(days=1)
        if unfinished and end >= opened and end > (current_report_period_end(session, year.id) or first_day(year)):
            session.merge(ReportSchedule(year_id=year.id, period_end=end, check_at=context.now))
            session.flush()
        today = max(today, first_day(year))
    return {"next_check": moment_of(next_month(today), dt.time(8, 30)).isoformat()}
