"""When a task is due: what its diagram says, turned into moments by the host's calendar."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping

from engine.execution.calendar import IsoCalendar
from engine.execution.transaction import Transaction
from engine.interpreter.contract import StepFailed, Wait
from engine.ports import SpelledDueDates

DueMoments = tuple[dt.datetime | None, dt.datetime | None]


def due_moments(tx: Transaction, wait: Wait, seen: Mapping[str, object], now: dt.datetime) -> DueMoments:
    """Return the due and the follow-up moment of a task, counted from `now`; `seen` are the variables that it sees.

    One that goes on with the time of an earlier one is due when that was, or counted from when that began.

    Raises:
        StepFailed: A due date cannot be understood.
    """
    if wait.resumed is not None and wait.resumed.moments is not None:
        return wait.resumed.moments
    now = _begun(wait, now)
    return _moment(tx, wait, wait.due_date, seen, now), _moment(tx, wait, wait.follow_up_date, seen, now)


def spelled_due_date(tx: Transaction, wait: Wait, seen: Mapping[str, object], now: dt.datetime) -> object:
    """Return the due date as events tell it: with what it was counted by from `now`, where the calendar says so."""
    calendar = tx.ports.calendar
    if not isinstance(calendar, SpelledDueDates):
        return wait.due_date
    return calendar.spell(tx.session, wait.due_date, now=_begun(wait, now), variables=seen)


def _begun(wait: Wait, now: dt.datetime) -> dt.datetime:
    """Return from when a task is counted: one that goes on with the time of an earlier one, from when that began."""
    return now if wait.resumed is None else wait.resumed.since


def _moment(
    tx: Transaction, wait: Wait, value: object, seen: Mapping[str, object], now: dt.datetime
) -> dt.datetime | None:
    if value is None or value == "":
        return None
    try:
        if tx.ports.calendar is not None:
            return tx.ports.calendar.resolve(tx.session, value, now=now, variables=seen)
        return IsoCalendar(tx.config.zone).resolve(None, value, now=now, variables=seen)
    except (ValueError, TypeError, OverflowError) as error:
        raise StepFailed(wait.element_id, "due_date_error", str(error), wait.token) from error
