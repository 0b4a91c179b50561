"""Resolves the due and follow-up dates in a task's diagram to timestamps, using the calendar.

A `Wait` is the interpreter's description of the task that is about to open. Its `resumed` is set if an administrator's
repair makes the task continue an earlier one.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping

from saanphaen.engine.bpmn.model import Expression, UserTaskSettings
from saanphaen.engine.execution.calendar import IsoCalendar
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.interpreter.contract import StepFailed, Wait
from saanphaen.engine.interpreter.expressions import with_source
from saanphaen.engine.ports import SpelledDueDates

DueMoments = tuple[dt.datetime | None, dt.datetime | None]


def resolve_due_and_follow_up(
    tx: Transaction,
    wait: Wait,
    variables: Mapping[str, object],
    now: dt.datetime,
    settings: UserTaskSettings | None = None,
) -> DueMoments:
    """Return a task's due time and follow-up time, counted from `now` with the variables in the task's scope.

    A task that resumes an earlier task either inherits its times, or is counted from the earlier task's start.
    With the task's `settings`, an error names the expression at fault.

    Raises:
        StepFailed: A due date cannot be understood.
    """
    if wait.resumed is not None and wait.resumed.moments is not None:
        return wait.resumed.moments
    now = _period_start(wait, now)
    settings = settings or UserTaskSettings()
    return (
        _resolve_date(tx, wait, wait.due_date, variables, now, source=settings.due_date),
        _resolve_date(tx, wait, wait.follow_up_date, variables, now, source=settings.follow_up_date),
    )


def describe_due_date(tx: Transaction, wait: Wait, variables: Mapping[str, object], now: dt.datetime) -> object:
    """Return the due date value for events, including how it was calculated if the calendar can describe that."""
    calendar = tx.ports.calendar
    if not isinstance(calendar, SpelledDueDates):
        return wait.due_date
    return calendar.spell(tx.session, wait.due_date, now=_period_start(wait, now), variables=variables)


def resolve_date(
    tx: Transaction, value: object, variables: Mapping[str, object], now: dt.datetime
) -> dt.datetime | None:
    """Return the time of a due date setting that is counted from `now`, or None for an empty one."""
    if value is None or value == "":
        return None
    if tx.ports.calendar is not None:
        return tx.ports.calendar.resolve(tx.session, value, now=now, variables=variables)
    return IsoCalendar(tx.config.zone).resolve(None, value, now=now, variables=variables)


def _period_start(wait: Wait, now: dt.datetime) -> dt.datetime:
    """Return the start of a task's due period, which is `now` unless the task resumes an earlier one."""
    return now if wait.resumed is None else wait.resumed.since


def _resolve_date(
    tx: Transaction,
    wait: Wait,
    value: object,
    variables: Mapping[str, object],
    now: dt.datetime,
    *,
    source: Expression | None,
) -> dt.datetime | None:
    try:
        return resolve_date(tx, value, variables, now)
    except (ValueError, TypeError, OverflowError) as error:
        raise StepFailed(wait.element_id, "due_date_error", with_source(error, source), wait.token) from error
