"""Says whether plans are being submitted and decided on in quick succession, as they are just before a deadline.

A document that is being printed cannot be interrupted, and takes a core from the people who sign. During a rush, the
worker therefore starts no document of a submitted edition except the one that a decision waits for.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import ColumnElement, bindparam, func, or_, select

from saanphaen.engine import Clock
from saanphaen.workflows.plans.models import Decision, Sending

QUIET_PERIOD: Final = dt.timedelta(seconds=10)
"""A rush ends when no plan has been submitted or decided on for this long."""


def is_rush(clock: Clock) -> ColumnElement[bool]:
    """Return a condition that reads the clock whenever a statement with it runs."""

    def is_recent(table: type[Sending | Decision]) -> ColumnElement[bool]:
        start = bindparam(None, callable_=lambda: clock.now() - QUIET_PERIOD, type_=table.at.type)
        # A time far ahead means that the clock was set back.
        end = bindparam(None, callable_=lambda: clock.now() + QUIET_PERIOD, type_=table.at.type)
        latest = select(func.max(table.id)).correlate(None).scalar_subquery()
        return select(table.id).where(table.id == latest, table.at > start, table.at < end).exists()

    return or_(is_recent(Sending), is_recent(Decision))
