"""The usual limits of date fields."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.web.core.task_forms.date_limits import DAYS_PER_YEAR, TODAY

DateRange = Mapping[str, object]
"""The earliest and latest value of a date field, in the format of form schemas."""


def limit_years_from_today(years: int, *, ask: bool = False) -> Mapping[str, object]:
    """Return a date limit `years` after today, or before it if negative. With `ask`, users may override it."""
    return {"day": TODAY, "days": years * DAYS_PER_YEAR, "ask": ask}


WIDE_DATE_LIMITS: Final[DateRange] = {"earliest": limit_years_from_today(-60), "latest": limit_years_from_today(60)}
"""The limits for a date that may be far in the past or future."""
PAST_DATE_LIMITS: Final[DateRange] = {"earliest": [limit_years_from_today(-60), limit_years_from_today(-5, ask=True)]}
"""The usual limits of a `PastDay`, which adds today as the latest day."""
RECENT_DATE_LIMITS: Final[DateRange] = {
    "earliest": [limit_years_from_today(-60), {"day": TODAY, "days": -360, "ask": True}]
}
"""The limits of a new order or letter that answers no dated event. They ask about a date with last year's number."""
ANY_PAST_DATE: Final[DateRange] = {"earliest": limit_years_from_today(-60)}
"""The limits of a `PastDay` for which an old date is no sign of a mistake, as in a search."""
DUE_DATE_LIMITS: Final[DateRange] = {
    "earliest": [limit_years_from_today(-5), limit_years_from_today(-1, ask=True)],
    "latest": [limit_years_from_today(10), limit_years_from_today(2, ask=True)],
}
"""The limits for a new due date, which may be set retroactively."""
