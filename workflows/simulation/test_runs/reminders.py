"""Computes the reminders that would be sent in a test run of a process draft. Nothing is sent.

An escalation policy says who is reminded of a task, and how many working days before or after its due date.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import dataclass

from sqlalchemy.orm import Session

import engine
from workflows.core.calendar import late_from, read_calendar
from workflows.deadlines.due_dates import read_escalation_policies
from workflows.deadlines.due_dates.escalation_policy import next_step
from workflows.deadlines.due_dates.listener import POLICY_ATTRIBUTE, role_of
from workflows.organization.roles import unit_of
from workflows.organization.structure.calendar_areas import areas_of


@dataclass(frozen=True, slots=True)
class Reminder:
    """A reminder about a task that an escalation policy would send."""

    at: dt.datetime
    task: str
    days: int
    """The number of working days after the due date. It is negative before the due date."""
    audiences: tuple[str, ...]
    """The audiences to notify, as the escalation levels name them."""


def reminders(session: Session, task: engine.events.TaskCreated, until: dt.datetime) -> Iterator[Reminder]:
    """Yield a task's reminders up to `until`, using the installation's escalation policies and calendar."""
    if task.due_at is None:
        return
    groups = task.candidate_groups
    policy_name = task.properties.get(POLICY_ATTRIBUTE, "")
    policy = read_escalation_policies(session).policy_for(
        task.process_id, task.element_id, role_of(groups), policy_name, unit_of(groups)
    )
    days_off = read_calendar(session, areas_of(session, unit_of(groups))).non_working_days
    last_offset = None
    due = late_from(task.due_at, task.at)
    while (upcoming := next_step(policy.steps, due, days_off, last_fired_days=last_offset, since=task.at)) is not None:
        if upcoming.at > until:
            return
        last_offset = upcoming.step.days
        audiences = dict.fromkeys(audience for level, _time in upcoming.step.levels for audience in level.tells)
        yield Reminder(upcoming.at, task.name, last_offset, tuple(audiences))
