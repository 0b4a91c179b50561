"""Forecasts who would be notified on a day under the current escalation policies. Nothing is written.

A policy's step is the set of its levels that fire on one working day. In a deadline's row, `ladder` is the policy that
the diagram names, `laddered_since` is when the present policy and due date began to apply, and `climbed` is the last
level that fired.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Row, select, text
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import AreasOf, day_of, end_of, late_from, moment_of, read_calendar
from saanphaen.workflows.core.places.geography import areas_or_nation, cluster_of
from saanphaen.workflows.deadlines.due_dates.escalation_job import recipients_of_step
from saanphaen.workflows.deadlines.due_dates.escalation_policy import (
    EscalationPolicy,
    EscalationStep,
    moment_of_level,
    next_step,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import (
    EscalationPolicies,
    read_escalation_policies,
)
from saanphaen.workflows.deadlines.due_dates.escalation_recipients import EscalationRecipient, Ownership, ownership_of
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineState
from saanphaen.workflows.notifications.kinds import Audience
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, PositionLookup

MAX_LISTED: Final = 200
_WORKING_DAYS_PER_WEEK: Final = 5
_DEADLINE: Final = TaskDeadline.__table__.c
_OPEN: Final = text("ended_at IS NULL")  # Written exactly as in the partial index.


@dataclass(frozen=True, slots=True, kw_only=True)
class ExpectedReminder:
    """A deadline whose escalation level fires on the day, with the recipients."""

    task_id: str
    name: str
    business_key: str | None
    unit: str
    due: dt.datetime
    level: int
    people: tuple[EscalationRecipient, ...]


@dataclass(frozen=True, slots=True)
class Forecast:
    """The first reminders of a day in order of due date, and the total number."""

    expected: tuple[ExpectedReminder, ...]
    total: int


def forecast_reminders(
    session: Session,
    day: dt.date,
    *,
    positions: PositionLookup,
    areas_of: AreasOf,
    unit: str = "",
    limit: int = MAX_LISTED,
) -> Forecast:
    """Return who would be notified on a day if nothing changed until then.

    Args:
        session: The database session.
        day: The day, in Thai time.
        positions: Finds the holders of positions.
        areas_of: Finds the areas that contain a unit.
        unit: Only tasks of this unit, or of units in this province, cluster or region.
        limit: The maximum number of deadlines to list.
    """
    policies = read_escalation_policies(session)
    noon = moment_of(day, dt.time(12, 0))
    people = CachedPositions(positions, session, noon)
    reminders: list[ExpectedReminder] = []
    total = 0
    steps = _StepFinder(session, areas_of, policies, day)
    for deadline in session.execute(_nearby_deadlines_query(policies, day)):
        if unit and unit not in _enclosing_areas(deadline.unit):
            continue
        step = steps.step_for(deadline)
        if step is None:
            continue
        total += 1
        if len(reminders) < limit:
            ownership = ownership_of(deadline, stays_local=policies.stays_local(deadline))
            recipients = _expected_recipients(people, ownership, policies.policy_of(deadline), step)
            reminders.append(
                ExpectedReminder(
                    task_id=str(deadline.task_id),
                    name=deadline.name,
                    business_key=deadline.business_key,
                    unit=deadline.unit,
                    due=deadline.due,
                    level=step.days,
                    people=recipients,
                )
            )
    return Forecast(tuple(reminders), total)


def next_escalation(
    session: Session, deadline: Row[Any], *, positions: CachedPositions, areas_of: AreasOf, besides: str
) -> tuple[dt.datetime, list[str]] | None:
    """Return when a deadline next escalates, and to which positions. The owners and `besides` do not count."""
    policies = read_escalation_policies(session)
    policy = policies.policy_of(deadline)
    ownership = ownership_of(deadline, stays_local=policies.stays_local(deadline))
    days_off = read_calendar(session, areas_of(session, deadline.unit)).non_working_days
    due = late_from(deadline.due, deadline.started_at)
    since = deadline.laddered_since or deadline.started_at
    last_level = deadline.climbed
    while planned := next_step(policy.steps, due, days_off, last_fired_days=last_level, since=since):
        recipients = _expected_recipients(positions, ownership, policy, planned.step)
        others = (recipient for recipient in recipients if recipient.person != besides)
        if groups := [recipient.group for recipient in others if recipient.audience != Audience.OWNER]:
            return days_off.awake(planned.at), list(dict.fromkeys(groups))
        last_level = planned.step.days
    return None


def _expected_recipients(
    positions: CachedPositions, ownership: Ownership, policy: EscalationPolicy, step: EscalationStep
) -> tuple[EscalationRecipient, ...]:
    """Return a step's recipients, assuming that the earlier levels have reached the present holders."""
    informed = {
        recipient.person
        for earlier in policy.steps
        if 0 < earlier.days < step.days
        for recipient, _channels in recipients_of_step(positions, ownership, earlier, ())
    }
    return tuple(recipient for recipient, _channels in recipients_of_step(positions, ownership, step, informed))


class _StepFinder:
    """Finds the escalation step that fires for a deadline on a day. Caches by unit, due date and policy."""

    def __init__(self, session: Session, areas_of: AreasOf, policies: EscalationPolicies, day: dt.date) -> None:
        self._session = session
        self._areas_of = areas_of
        self._policies = policies
        self._day = day
        self._cache: dict[tuple[str, dt.datetime, str], tuple[tuple[EscalationStep, dt.datetime], ...]] = {}

    def step_for(self, deadline: Row[Any]) -> EscalationStep | None:
        policy = self._policies.policy_of(deadline)
        due = late_from(deadline.due, deadline.started_at)
        key = (deadline.unit, due, policy.name)
        if key not in self._cache:
            days_off = read_calendar(self._session, self._areas_of(self._session, deadline.unit)).non_working_days
            planned = ((step, moment_of_level(step.days, due, days_off)) for step in policy.steps)
            self._cache[key] = tuple(pair for pair in planned if day_of(pair[1]) == self._day)
        since = deadline.laddered_since or deadline.started_at
        upcoming = (step for step, moment in self._cache[key] if moment > since)
        return next((step for step in upcoming if deadline.climbed is None or step.days > deadline.climbed), None)


def _nearby_deadlines_query(policies: EscalationPolicies, day: dt.date) -> Any:
    """Return a query for the deadlines that are near enough to the day for a level to fire on it."""
    days = [step.days for policy in policies.policies_by_name.values() for step in policy.steps] or [0]
    # Convert working days to weeks with a generous margin for holidays.
    before, after = (
        dt.timedelta(weeks=abs(offset) // _WORKING_DAYS_PER_WEEK * 2 + 3) for offset in (max(days), min(days))
    )
    first = end_of(day - before)
    last = end_of(day + after)
    near = (_DEADLINE.due <= last) & ((_DEADLINE.due >= first) | (_DEADLINE.started_at >= first))
    return (
        select(TaskDeadline.__table__)
        .where(_OPEN, _DEADLINE.state == DeadlineState.RUNNING, near)
        .order_by(_DEADLINE.due, _DEADLINE.id)
    )


def _enclosing_areas(unit: str) -> tuple[str, ...]:
    cluster = cluster_of(unit)
    return (*areas_or_nation(unit), *([cluster] if cluster else []))
