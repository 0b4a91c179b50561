"""Saves and assigns escalation policies. Every change is kept, with its author, time and reason.

A policy is a list of levels, each of which notifies audiences (`tells`) or performs actions (`acts`) on a working day
relative to the due date. Stored names and errors call a policy a "ladder" and a level a "rung". A change by which
somebody loses a reminder needs a second administrator's approval.
"""

from __future__ import annotations

import datetime as dt
import re
import uuid
from collections.abc import Iterator, Sequence
from typing import Final

from sqlalchemy import bindparam, case, func, select, text, update
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.deadlines.due_dates.errors import EscalationPolicyRefused
from saanphaen.workflows.deadlines.due_dates.escalation_policy import (
    MAX_LEVEL_DAYS,
    MAX_LEVELS,
    MAX_REPETITIONS,
    POSITION,
    ROLE,
    EscalationAction,
    EscalationActionKind,
    EscalationLevel,
    EscalationPolicy,
    Until,
    serialize_levels,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import (
    EscalationPolicies,
    PolicyTarget,
    forget_cached_policies,
    is_own_case,
    read_escalation_policies,
)
from saanphaen.workflows.deadlines.due_dates.models import (
    EscalationPolicyAssignment,
    EscalationPolicyRevision,
    EscalationPolicyVersion,
    TaskDeadline,
)
from saanphaen.workflows.deadlines.due_dates.states import DeadlineState
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import Audience
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.role_names import role_names
from saanphaen.workflows.organization.roles import find_role, split_group
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule

HIGHEST_PRIORITY: Final = 100
_ADVISORY_LOCK: Final = text("SELECT pg_advisory_xact_lock(4921830056113)")
_NAME: Final = re.compile(r"[a-z][a-z0-9_-]{0,39}")
_CODE: Final = re.compile(r"\S{1,100}")
_DEADLINE: Final = TaskDeadline.__table__.c
_OPEN: Final = text("ended_at IS NULL")  # Written exactly as in the partial index.
_REPLAN: Final = (
    update(TaskDeadline)
    .where(
        _OPEN,
        _DEADLINE.process_id == bindparam("of_process"),
        _DEADLINE.element_id == bindparam("of_element"),
        _DEADLINE.role == bindparam("of_role"),
        _DEADLINE.ladder == bindparam("named"),
        _DEADLINE.unit.in_(bindparam("units", expanding=True)),
        _DEADLINE.state == DeadlineState.RUNNING,
    )
    .values(
        # Levels that are overdue because no worker ran still fire. Of the new policy's past levels, only the latest
        # does.
        laddered_since=case((_DEADLINE.next_at <= bindparam("now"), _DEADLINE.laddered_since), else_=bindparam("now")),
        next_at=bindparam("now"),
    )
)


def save_escalation_policy(
    session: Session,
    name: str,
    title: str,
    levels: Sequence[EscalationLevel],
    *,
    actor: Actor,
    reason: str,
    now: dt.datetime,
) -> int:
    """Save a new policy or a new version of one, and return its number. Open deadlines follow it at once.

    Raises:
        EscalationPolicyRefused: The name, title or reason is missing or invalid, or a level is empty or invalid.
    """
    if not _NAME.fullmatch(name):
        raise EscalationPolicyRefused(
            f"Expected a name of lowercase letters, digits and hyphens, but got {name!r}.", why="name"
        )
    if not title.strip():
        raise EscalationPolicyRefused("Expected a title, but there is none.", why="title")
    check_levels(levels)
    if removes_reminders(
        read_escalation_policies(session).policies_by_name.get(name), EscalationPolicy(name, title, tuple(levels))
    ):
        enforce_two_person_rule(session, actor, "reminders")
    before, revision = _begin_revision(session, actor, reason, now)
    newest = session.scalar(
        select(func.max(EscalationPolicyVersion.version)).where(EscalationPolicyVersion.name == name)
    )
    version = (newest or 0) + 1
    ordered = sorted(levels, key=lambda level: level.days)
    session.add(
        EscalationPolicyVersion(
            revision_id=revision, name=name, version=version, title=title.strip(), rungs=serialize_levels(ordered)
        )
    )
    _replan_affected_deadlines(session, before, now)
    return version


def assign_escalation_policy(
    session: Session, target: PolicyTarget, policy_name: str, *, actor: Actor, reason: str, now: dt.datetime
) -> None:
    """Assign a policy to a process, step, role or unit. Open deadlines follow it at once.

    An empty name removes the assignment.

    Raises:
        EscalationPolicyRefused: The policy does not exist, the assignment has no valid target, or the reason is
        missing.
    """
    if policy_name and policy_name not in read_escalation_policies(session).policies_by_name:
        raise EscalationPolicyRefused(
            f"Expected an existing escalation policy, but {policy_name!r} was not found.", why="ladder"
        )
    if target == PolicyTarget() or (target.element_id and not target.process_id):
        raise EscalationPolicyRefused("Expected a process, a step of one, a role or a unit, but got none.", why="use")
    if target.role and target.role not in role_names(session).roles:
        raise EscalationPolicyRefused(f"Expected a role of the table of roles, but got {target.role!r}.", why="role")
    if target.unit and target.unit not in areas_or_nation(target.unit) and session.get(Unit, target.unit) is None:
        raise EscalationPolicyRefused(f"Expected an existing unit, but got {target.unit!r}.", why="unit")
    if any(removes_reminders(*pair) for pair in policies_replaced_by(session, target, policy_name)):
        enforce_two_person_rule(session, actor, "reminders")
    before, revision = _begin_revision(session, actor, reason, now)
    session.add(
        EscalationPolicyAssignment(
            revision_id=revision,
            process_id=target.process_id,
            element_id=target.element_id,
            role=target.role,
            unit=target.unit,
            ladder=policy_name,
        )
    )
    _replan_affected_deadlines(session, before, now)


def steps_with_open_deadlines(session: Session) -> list[tuple[str, str, str, str, str]]:
    """Return the steps with open deadlines, as process, element, role, the policy the diagram names, and unit."""
    steps = select(_DEADLINE.process_id, _DEADLINE.element_id, _DEADLINE.role, _DEADLINE.ladder, _DEADLINE.unit)
    rows = session.execute(steps.where(_OPEN).distinct())
    return [(row.process_id, row.element_id, row.role, row.ladder, row.unit) for row in rows]


def removes_reminders(before: EscalationPolicy | None, after: EscalationPolicy) -> bool:
    """Return whether anybody loses a reminder, including through fewer repetitions or an earlier end."""
    new_reminders = _reminders(after)
    old_reminders = _reminders(before) if before is not None else set()
    return any(
        new_reminders.isdisjoint({(days, audience, until), (days, audience, Until.DONE)})
        for days, audience, until in old_reminders
    )


def policies_replaced_by(
    session: Session, target: PolicyTarget, name: str
) -> list[tuple[EscalationPolicy, EscalationPolicy]]:
    """Return each policy that an assignment replaces or hides, with the policy that applies instead.

    The role of a step is known from its open tasks. Without any, every role is considered. A unit counts even if
    it has no open task.
    """
    policies = read_escalation_policies(session)
    after = EscalationPolicies(policies.policies_by_name, {**policies.uses, target: name})
    open_steps = steps_with_open_deadlines(session)
    steps = list({step[:4] for step in open_steps})
    if not any((process, element) == (target.process_id, target.element_id) for process, element, *_rest in steps):
        steps += [
            (target.process_id or other.process_id, target.element_id, target.role or other.role, "")
            for other in (target, *policies.uses)
        ]
    units = {"", *(use.unit for use in after.uses)}
    places = {*open_steps, *((*step, unit) for step in steps for unit in units)}
    pairs = {(old.name, new.name): (old, new) for place in places for old, new in _policy_pairs(policies, after, place)}
    return [pairs[old, new] for old, new in sorted(pairs) if old != new]


def _policy_pairs(
    before: EscalationPolicies, after: EscalationPolicies, step: tuple[str, str, str, str, str]
) -> Iterator[tuple[EscalationPolicy, EscalationPolicy]]:
    """Yield a step's old and new policy. An office's own process can run both on its own and as part of a plan."""
    for is_own in {False, is_own_case(step[0], None)}:
        yield before.policy_for(*step, is_own=is_own), after.policy_for(*step, is_own=is_own)


def _reminders(policy: EscalationPolicy) -> set[tuple[int, str, Until]]:
    return {
        (step.days, audience, level.until)
        for step in policy.steps
        for level, _repetition in step.levels
        for audience in level.tells
    }


def _begin_revision(session: Session, actor: Actor, reason: str, now: dt.datetime) -> tuple[EscalationPolicies, int]:
    """Lock the policies and record a revision. Return the policies before the change, and the revision ID."""
    if not reason.strip():
        raise EscalationPolicyRefused("Expected a reason for the change, but there is none.", why="reason")
    if session.connection().dialect.name == "postgresql":  # on SQLite a writer has the database to itself
        session.execute(_ADVISORY_LOCK)
    forget_cached_policies(session)
    before = read_escalation_policies(session)
    revision = EscalationPolicyRevision(
        stamp=uuid.uuid4().hex, at=now, actor=actor.id, capacity=actor.capacity, reason=reason.strip()
    )
    session.add(revision)
    session.flush()
    return before, revision.id


def _replan_affected_deadlines(session: Session, before: EscalationPolicies, now: dt.datetime) -> None:
    """Make the worker replan the open deadlines whose policy has changed."""
    session.flush()
    forget_cached_policies(session)
    after = read_escalation_policies(session)
    changed: dict[tuple[str, str, str, str], list[str]] = {}
    for step in steps_with_open_deadlines(session):
        if any(old.levels != new.levels for old, new in _policy_pairs(before, after, step)):
            changed.setdefault(step[:4], []).append(step[4])
    for (process, element, role, diagram_policy), units in changed.items():
        parameters = {"of_process": process, "of_element": element, "of_role": role, "named": diagram_policy}
        session.connection().execute(_REPLAN, {**parameters, "units": units, "now": now})


def check_levels(levels: Sequence[EscalationLevel]) -> None:
    """Raise `EscalationPolicyRefused` unless all escalation levels are valid."""
    if len(levels) > MAX_LEVELS:
        raise EscalationPolicyRefused(
            f"Expected at most {MAX_LEVELS} escalation levels, but got {len(levels)}.", why="many"
        )
    for number, level in enumerate(levels, 1):
        problem = next(_level_problems(level), None)
        if problem is not None:
            raise EscalationPolicyRefused(
                f"Expected a valid escalation level, but level {number} has {problem}.", why=problem, rung=number
            )


def _level_problems(level: EscalationLevel) -> Iterator[str]:
    """Yield a code for each invalid part of a level. "silent" means that it neither notifies nor acts."""
    last = level.days + level.every * (level.times - 1)
    if not -MAX_LEVEL_DAYS <= level.days <= last <= MAX_LEVEL_DAYS or level.every < 0:
        yield "days"
    if not 1 <= level.times <= MAX_REPETITIONS or (level.times > 1 and not level.every):
        yield "times"
    if not level.tells and not level.acts:
        yield "silent"
    if not all(is_audience(audience) for audience in level.tells):
        yield "audience"
    if not set(level.channels) <= {str(channel) for channel in Channel}:
        yield "channel"
    if not all(_is_valid_action(action) for action in level.acts):
        yield "act"


def is_audience(code: str) -> bool:
    """Return whether a code names an audience that a policy can notify."""
    if code.startswith(ROLE):
        return find_role(code.removeprefix(ROLE)) is not None
    if code.startswith(POSITION):
        role, unit = split_group(code.removeprefix(POSITION))
        return find_role(role) is not None and bool(unit)
    return code in set(Audience)


def _is_valid_action(action: EscalationAction) -> bool:
    if action.deed is EscalationActionKind.PRIORITY:
        return action.value.isascii() and action.value.isdecimal() and int(action.value) <= HIGHEST_PRIORITY
    if action.deed is EscalationActionKind.OFFER:
        return is_audience(action.value) and action.value not in {Audience.OWNER, Audience.GROUP}
    return action.deed is EscalationActionKind.RELEASE or bool(_CODE.fullmatch(action.value))
