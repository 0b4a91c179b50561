"""Extends a running wait for a statutory period whose last day has become a holiday.

The wait is never shortened, because people may rely on the later date even if the holiday is withdrawn.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import Element, EngineTables, JobKind, JobState
from saanphaen.workflows.core.calendar import day_of, moment_of, read_calendar, read_statutory_wait
from saanphaen.workflows.core.places.geography import areas_or_nation

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_JOBS: Final = EngineTables.jobs.c
_ONE_DAY: Final = dt.timedelta(days=1)


def extend_statutory_waits(uow: UnitOfWork, new_holidays: Collection[dt.date]) -> None:
    """Let each wait that ends with one of these days run to the end of its unit's next working day."""
    timers = select(_JOBS.instance_id, _JOBS.element_id, _JOBS.due_at).where(
        _JOBS.kind == str(JobKind.TIMER),
        _JOBS.state == str(JobState.WAITING),
        _JOBS.instance_id.is_not(None),
        _JOBS.due_at.in_([_midnight_after(day) for day in new_holidays]),
    )
    for instance_id, element_id, due_at in uow.session.execute(timers.order_by(_JOBS.instance_id)).all():
        instance = uow.instances.get(str(instance_id))
        timer = uow.deployments.process(instance.definition_id).elements.get(element_id)
        if timer is not None and _is_statutory_wait(timer):
            calendar = read_calendar(uow.session, areas_or_nation(str(instance.variables.get("unit"))))
            last_day = calendar.non_working_days.next_working(day_of(due_at) - _ONE_DAY)
            uow.jobs.move_timers(instance.id, due_at=due_at, to=_midnight_after(last_day))


def _is_statutory_wait(element: Element) -> bool:
    return any(event.timer and read_statutory_wait(event.timer.value.text) for event in element.events)


def _midnight_after(day: dt.date) -> dt.datetime:
    return moment_of(day + _ONE_DAY, dt.time())
