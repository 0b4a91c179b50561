"""Makes the application's working day calendar available to FEEL expressions, in the engine's transaction."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable

from sqlalchemy.orm import Session

from saanphaen.engine.feel import ADD_WORKING_DAYS, WORKING_DAYS_BETWEEN
from saanphaen.engine.feel.environment import HostFunctions
from saanphaen.engine.ports import Ports


def working_day_functions(ports: Ports, session: Callable[[], Session]) -> HostFunctions | None:
    """Return the working day functions, or None without a calendar.

    `session` is called only when a function is used. `unit` is the organisational unit whose holidays apply.
    """
    calendar = ports.working_days
    if calendar is None:
        return None

    def add(day: dt.date, count: int, unit: str) -> dt.date:
        return calendar.add(session(), day, count, unit)

    def between(start: dt.date, end: dt.date, unit: str) -> int:
        return calendar.between(session(), start, end, unit)

    return {ADD_WORKING_DAYS: add, WORKING_DAYS_BETWEEN: between}
