"""Provides a plan's forecast and the latest safe dates of its steps.

A step's latest safe date is the last day on which it can end so that the plan still meets its deadlines.
"""

from __future__ import annotations

from typing import NamedTuple

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.workflows.core.calendar import read_calendar
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.deadlines.impact.results import SafeDate
from saanphaen.workflows.deadlines.impact.safe_dates import plan_past_pace, plan_safe_dates, task_safe_dates
from saanphaen.workflows.deadlines.overview import forecast_plan
from saanphaen.workflows.plans.models import Document


class _OpenTask(NamedTuple):
    task_id: str
    instance_id: str
    element_id: str


def safe_date_of(read: Reading, task: Task) -> SafeDate | None:
    """Return the latest safe date of an open task, or None if no milestone depends on it."""
    open_task = _OpenTask(task.id, task.instance_id, task.element_id)
    return task_safe_dates(read, [open_task], {int(task.instance_id): task.variables}).get(task.id)


def forecast_template_values(read: Reading, document: Document, *, is_kept: bool, with_pace: bool) -> dict[str, object]:
    """Return the forecast's template values. A plan that is kept unchanged has no forecast."""
    days_off = read_calendar(read.session, areas_or_nation(document.unit)).non_working_days
    dates = plan_safe_dates(read, document.plan_key)
    # A step that is itself the milestone comes last, because its due date gives the same information.
    main_safe_date = min(
        (safe_date for safe_date in dates if safe_date.is_open),
        key=lambda safe_date: safe_date.latest == safe_date.deadline,
        default=None,
    )
    return {
        "forecast": None if is_kept else forecast_plan(read.session, document.id, now=read.now, days_off=days_off),
        "safe_dates": dates,
        "past_pace": plan_past_pace(read, document.plan_key, user_visibility()) if dates and with_pace else {},
        "main_safe_date": main_safe_date,
    }
