"""Defines when work counts as late, for pages, dashboards and notifications.

An assignee is not responsible for a delay that occurred before the work reached them.
"""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Any, overload

if TYPE_CHECKING:
    from sqlalchemy import ColumnElement, SQLColumnExpression


def is_late(due: dt.datetime | None, received_at: dt.datetime | None, now: dt.datetime) -> bool:
    """Return whether a due date has passed while the assignee had the work. A unit is late if any of its work is."""
    return due is not None and due < now and not was_overdue_on_arrival(due, received_at)


def is_late_in_sql(
    due: SQLColumnExpression[Any], received_at: SQLColumnExpression[Any], now: object
) -> ColumnElement[bool]:
    """Return `is_late` as a condition on two columns."""
    return (due < now) & (received_at <= due)


def was_overdue_on_arrival(due: dt.datetime | None, received_at: dt.datetime | None) -> bool:
    """Return whether the work was already overdue when it was received."""
    return due is not None and received_at is not None and received_at > due


@overload
def late_from(due: dt.datetime, received_at: dt.datetime | None) -> dt.datetime: ...
@overload
def late_from(due: dt.datetime | None, received_at: dt.datetime | None) -> dt.datetime | None: ...
def late_from(due: dt.datetime | None, received_at: dt.datetime | None) -> dt.datetime | None:
    """Return the moment from which a delay is counted: the later of `due` and `received_at`."""
    return received_at if was_overdue_on_arrival(due, received_at) else due


def urgency_sort_key(
    due: dt.datetime | None, received_at: dt.datetime, now: dt.datetime
) -> tuple[int, dt.datetime, dt.datetime]:
    """Return a key that sorts work by urgency.

    Work that became overdue after it was received comes first, then other work by due date, then work without one.
    """
    if due is None:
        return 2, received_at, received_at
    group = 0 if is_late(due, received_at, now) else 1
    return group, due, received_at
