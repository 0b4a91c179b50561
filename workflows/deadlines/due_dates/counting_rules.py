"""By what due dates are counted: clocks keep the period and the day, so that the sum can be shown and counted again."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable
from dataclasses import replace
from typing import Any, Final

from sqlalchemy import bindparam, update
from sqlalchemy.orm import Session

from engine import Prepared
from workflows.core.calendar import CountedDate, Period, day_of, read_period
from workflows.deadlines.due_dates.models import Clock

_COUNT: Final = Prepared(
    update(Clock)
    .where(Clock.task_id == bindparam("task"))
    .values(period=bindparam("new_period"), period_from=bindparam("new_from"))
)


def counted_by(rule: str, since: dt.datetime) -> dict[str, Any]:
    """Return by what a due date is counted, and from which day; a date that was set is the sum of nothing."""
    counted = read_count(rule, day_of(since))
    if counted is None:
        return {"rule": rule, "period": None, "period_from": None}
    period, start = counted
    words = str(rule) if isinstance(rule, CountedDate) else str(replace(period, whose=""))
    return {"rule": words, "period": str(period), "period_from": start}


def read_count(rule: object, since: dt.date) -> tuple[Period, dt.date] | None:
    """Return the period that a rule stands for and the day from which it is counted, None where it says a date.

    That is the day on which the clock began, unless the rule brings its own, such as that of a cycle's calendar.
    """
    if isinstance(rule, CountedDate):
        return rule.period, rule.since
    period = read_period(rule)
    return (period, since) if period is not None else None


def keep_counts(session: Session, counts: Iterable[tuple[str, Period | str | None, dt.date]]) -> None:
    """Say what due dates that were just set are the sum of: task, period (None where of nothing), the day before it.

    A clock takes a date that is set for the sum of nothing; who has counted it says so afterwards.
    """
    rows = (
        {"task": int(task), "new_period": str(period) if period else None, "new_from": since if period else None}
        for task, period, since in counts
    )
    _COUNT.put(session.connection(), *rows)
