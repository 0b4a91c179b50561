"""Says whether plans are being submitted and decided on in quick succession, as they are just before a deadline.

A document that is being printed cannot be interrupted, and takes a core from the people who sign. During a rush, the
worker therefore puts off the documents of submitted editions, except the one that a decision waits for.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import ColumnElement, SQLColumnExpression, bindparam, exists, func, or_, select

from saanphaen.engine import Clock
from saanphaen.workflows.plans.documents.models import Printing
from saanphaen.workflows.plans.models import Decision

QUIET_PERIOD: Final = dt.timedelta(seconds=10)
"""A rush ends when no summary has been ordered or printed, and no plan decided on, for this long."""
LONGEST_DELAY: Final = dt.timedelta(minutes=15)
"""A document that has waited this long is printed even if the rush goes on."""


def is_put_off(clock: Clock, due_at: SQLColumnExpression[dt.datetime | None]) -> ColumnElement[bool]:
    """Return whether a due job waits for a rush to end. The condition reads the clock whenever its statement runs."""
    earliest = bindparam(None, callable_=lambda: clock.now() - LONGEST_DELAY, type_=Decision.at.type)
    return (due_at > earliest) & _is_rush(clock)


def _is_rush(clock: Clock) -> ColumnElement[bool]:
    start = bindparam(None, callable_=lambda: clock.now() - QUIET_PERIOD, type_=Decision.at.type)
    # A time far ahead means that the clock was set back.
    end = bindparam(None, callable_=lambda: clock.now() + QUIET_PERIOD, type_=Decision.at.type)
    last_decision = select(func.max(Decision.id)).correlate(None).scalar_subquery()
    return or_(
        exists().where(Printing.changed_at > start, Printing.changed_at < end),
        exists().where(Decision.id == last_decision, Decision.at > start, Decision.at < end),
    )
