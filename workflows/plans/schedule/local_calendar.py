"""The calendar that is suggested for a cycle. It is shorter in the installation of a province or cluster."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import DaysOff
from saanphaen.workflows.core.places.geography import NATION, clusters
from saanphaen.workflows.organization.structure.installation_scope import served_at
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.rules.steps import calendar_row, calendar_steps_for
from saanphaen.workflows.processes.calendar_steps import CALENDAR, CalendarStep

_NATIONAL_STEPS: Final = frozenset({"central_screening", "regional_review", "policy_committee", "cabinet"})
_ALWAYS_DATED_STEPS: Final = frozenset({"cluster_inputs", "notification", "announcement"})
# Without the national steps, these steps directly follow the submission.
_LOCAL_PREDECESSORS: Final = {"notification": "submission", "announcement": "submission"}
_USUAL_DAYS: Final = {step.code: step.days for step in CALENDAR}
_FIRST_STEP_DAYS: Final = 14
"""The days proposed for the step with which an office starts mid-cycle."""
_INVITATION_DAYS: Final = 3 + 2
"""The working days to plan the meeting and to sign its invitation."""
_RESOLUTION_DAYS: Final = 5 + 3 + 2
"""The working days to answer the opinions, to publish the answers and to hold the committee's meeting."""


def local_calendar_steps(unit: str, kind: str, first_step: str = "") -> list[CalendarStep]:
    """Return the steps that need a date: the unit's own from `first_step` on, and its exchanges with other bodies."""
    steps = [step for step in calendar_steps_for(kind) if step.code not in _NATIONAL_STEPS]
    steps = [step for step in steps if step.code != "cluster_draft" or unit in clusters()]
    start = next((position for position, step in enumerate(steps) if step.code == first_step), 0)
    return [step for position, step in enumerate(steps) if position >= start or step.code in _ALWAYS_DATED_STEPS]


def proposed_calendar(
    unit: str, kind: str, first_step: str, *, today: dt.date, days_off: DaysOff, notice_days: int
) -> list[dict[str, object]]:
    """Return the rows of the calendar form, with the usual intervals counted from today.

    An interval that is too short for the shipped consultation is extended, and the later dates move with it.
    """
    steps = list(calendar_steps_for(kind))
    elapsed_days = 0
    if unit != NATION:
        steps = [
            replace(step, after=_LOCAL_PREDECESSORS.get(step.code, step.after))
            for step in local_calendar_steps(unit, kind, first_step)
        ]
        elapsed_days = max(_USUAL_DAYS.get(first_step, 0) - _FIRST_STEP_DAYS, 0)
    dates: dict[str, dt.date] = {}
    delay = dt.timedelta()
    for step in steps:
        usual = today + delay + dt.timedelta(days=max(step.days - elapsed_days, min(step.days, _FIRST_STEP_DAYS)))
        needed = usual
        if step.code == "consultation":
            drafted = dates.get("cluster_draft") or dates.get("draft") or today
            needed = days_off.shift(drafted, _INVITATION_DAYS) + dt.timedelta(days=notice_days)
        elif step.code == "committee" and "consultation" in dates:
            needed = days_off.shift(dates["consultation"], _RESOLUTION_DAYS)
        due = max(usual, needed)
        delay += due - usual
        dates[step.code] = days_off.next_working(due)
    return [calendar_row(step, dates[step.code]) for step in steps]


def required_steps(session: Session, cycle: Cycle, dates_by_step: Mapping[str, object]) -> tuple[CalendarStep, ...]:
    """Return the steps that a submitted calendar must date. A unit's own calendar may start late, but has no gaps.

    The unit that the installation served when the cycle opened counts, so that a later change does not invalidate an
    open task.
    """
    unit = served_at(session, cycle.opened_at)
    if unit == NATION:
        return calendar_steps_for(cycle.kind)
    dated = (
        step.code
        for step in local_calendar_steps(unit, cycle.kind)
        if step.code in dates_by_step and step.code != "cluster_inputs"
    )
    return tuple(local_calendar_steps(unit, cycle.kind, next(dated, "")))
