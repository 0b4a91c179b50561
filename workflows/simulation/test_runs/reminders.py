"""Whom the ladders would have reminded of the tasks of a trial, and when: worked out, sent to nobody."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import dataclass

from sqlalchemy.orm import Session

import engine
from workflows.core.calendar import late_from, read_calendar
from workflows.deadlines.due_dates import read_ladders
from workflows.deadlines.due_dates.escalation_policy import next_step
from workflows.deadlines.due_dates.listener import LADDER, role_of
from workflows.organization.roles import unit_of
from workflows.organization.structure.calendar_areas import areas_of


@dataclass(frozen=True, slots=True)
class Reminder:
    """What a ladder says of a task on a day."""

    at: dt.datetime
    task: str
    days: int
    """Working days after the due day; before it, where negative."""
    tells: tuple[str, ...]
    """Audiences, as rungs name them."""


def reminders(session: Session, task: engine.events.TaskCreated, until: dt.datetime) -> Iterator[Reminder]:
    """Yield what the ladder of a task says until a moment, by the ladders and the calendar of the installation."""
    if task.due_at is None:
        return
    groups = task.candidate_groups
    named = task.properties.get(LADDER, "")
    ladder = read_ladders(session).ladder_for(task.process_id, task.element_id, role_of(groups), named)
    days_off = read_calendar(session, areas_of(session, unit_of(groups))).days_off
    climbed = None
    due = late_from(task.due_at, task.at)
    while (found := next_step(ladder.steps, due, days_off, climbed=climbed, since=task.at)) is not None:
        if found.at > until:
            return
        climbed = found.step.days
        told = dict.fromkeys(audience for rung, _time in found.step.rungs for audience in rung.tells)
        yield Reminder(found.at, task.name, climbed, tuple(told))
