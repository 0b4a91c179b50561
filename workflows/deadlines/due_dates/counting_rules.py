"""Stores the period and start day of each deadline, so that its date can be explained and recalculated."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable
from dataclasses import replace
from typing import Any, Final

from sqlalchemy import bindparam, update
from sqlalchemy.orm import Session

from saanphaen.engine import Prepared
from saanphaen.workflows.core.calendar import CalendarPeriod, CountedDate, day_of, read_period
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline

_UPDATE_PERIOD: Final = Prepared(
    update(TaskDeadline)
    .where(TaskDeadline.task_id == bindparam("task"))
    .values(period=bindparam("new_period"), period_from=bindparam("new_from"))
)


def calculation_columns(rule: str, since: dt.datetime) -> dict[str, Any]:
    """Return a deadline's rule, period and start day as column values. A fixed date has no period."""
    calculation = read_period_and_start(rule, day_of(since))
    if calculation is None:
        return {"rule": rule, "period": None, "period_from": None}
    period, start = calculation
    rule_text = str(rule) if isinstance(rule, CountedDate) else str(replace(period, calendar_unit=""))
    return {"rule": rule_text, "period": str(period), "period_from": start}


def read_period_and_start(rule: object, since: dt.date) -> tuple[CalendarPeriod, dt.date] | None:
    """Return a rule's period and the day from which it is counted, or None for a fixed date.

    The start is the day on which the deadline began, unless the rule has its own, such as a day in a cycle's calendar.
    """
    if isinstance(rule, CountedDate):
        return rule.period, rule.since
    period = read_period(rule)
    return (period, since) if period is not None else None


def store_calculations(
    session: Session, calculations: Iterable[tuple[str, CalendarPeriod | str | None, dt.date]]
) -> None:
    """Record how newly set due dates were calculated, as task ID, period and the day before the period.

    Setting a due date stores it as a fixed date, so code that calculated the date calls this afterwards. A period of
    None means a fixed date.
    """
    rows = (
        {"task": int(task_id), "new_period": str(period) if period else None, "new_from": since if period else None}
        for task_id, period, since in calculations
    )
    _UPDATE_PERIOD.put(session.connection(), *rows)
