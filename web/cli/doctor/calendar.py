"""Checks that the calendar has the holidays that coming due dates depend on."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.web.cli.doctor.findings import DoctorFinding, good, warning
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.gaps import holidays_known_until, new_shipped_holidays, runs_out_soon
from saanphaen.workflows.organization.structure.installation_scope import served_holiday_areas


def holiday_calendar(session: Session, now: dt.datetime) -> Iterator[DoctorFinding]:
    """Warn when the known holidays are about to run out, or when an upgrade has holidays not yet imported."""
    today = day_of(now)
    areas = served_holiday_areas(session)
    last_day = holidays_known_until(session, today, areas)
    date = last_day.isoformat()
    if runs_out_soon(last_day, today):
        message = _l(
            "Holidays are known only until %(date)s, so later due dates are tentative. Ask an administrator to "
            "enter the announced days on the Holidays page and to choose “Mark as announced”.",
            date=date,
        )
        yield warning("calendar", message, known_until=date)
    else:
        yield good("calendar", _l("Holidays are known until %(date)s.", date=date), known_until=date)
    if dates := sorted({holiday.date.isoformat() for holiday in new_shipped_holidays(session, areas)}):
        message = _l(
            "This version includes holidays that are not in the calendar: %(dates)s. Ask an administrator to "
            "choose “Review new holidays” on the Holidays page.",
            dates=", ".join(dates),
        )
        yield warning("new_holidays", message, dates=dates)
