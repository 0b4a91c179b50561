"""Computes the reminders that would be sent in a test run of a process draft. Nothing is sent.

An escalation policy says who is reminded of a task, and how many working days before or after its due date.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import dataclass

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.calendar import late_from, read_calendar
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.due_dates import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.escalation_policy import POSITION, ROLE, next_step
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import (
    PolicyTarget,
    diagram_policy_of,
    is_own_case,
)
from saanphaen.workflows.deadlines.due_dates.escalation_recipients import Ownership, positions_of_audience
from saanphaen.workflows.deadlines.due_dates.listener import role_of
from saanphaen.workflows.notifications.new_tasks.office_requests import waiting_planner
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, OrganizationPositions
from saanphaen.workflows.organization.roles import unit_of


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
    policy_name = diagram_policy_of(task.properties)
    step = PolicyTarget(task.process_id, task.element_id, role_of(groups), unit_of(groups))
    policies = read_escalation_policies(session)
    is_own = is_own_case(task.process_id, task.business_key)
    policy = policies.policy_for(step.process_id, step.element_id, step.role, policy_name, step.unit, is_own=is_own)
    stays_local = policies.step_stays_local(step, task.business_key, policy_name)
    planner = waiting_planner(task.process_id, task.business_key, groups)
    ownership = Ownership(task.assignee, task.candidate_users, groups, step.unit, stays_local, planner=planner)
    positions = CachedPositions(OrganizationPositions(), session, task.at)
    days_off = read_calendar(session, areas_of(session, step.unit)).non_working_days
    last_offset = None
    due = late_from(task.due_at, task.at)
    while (upcoming := next_step(policy.steps, due, days_off, last_fired_days=last_offset, since=task.at)) is not None:
        sent_at = days_off.awake(upcoming.at)
        if sent_at > until:
            return
        last_offset = upcoming.step.days
        audiences = dict.fromkeys(audience for level, _time in upcoming.step.levels for audience in level.tells)
        if reached := tuple(audience for audience in audiences if _is_reached(positions, ownership, audience)):
            yield Reminder(sent_at, task.name, last_offset, reached)


def _is_reached(positions: CachedPositions, ownership: Ownership, audience: str) -> bool:
    """Return whether an audience is notified. A local task reaches no role or position outside its area."""
    is_restricted = ownership.stays_local and audience.startswith((ROLE, POSITION))
    return not is_restricted or bool(positions_of_audience(positions, ownership, audience))
