"""Saves and assigns escalation policies. Every change is kept, with its author, time and reason."""

from __future__ import annotations

import datetime as dt
import re
import uuid
from collections.abc import Iterator, Sequence
from typing import Final

from sqlalchemy import bindparam, case, func, select, text, update
from sqlalchemy.orm import Session

from engine import Actor
from workflows.deadlines.due_dates.errors import LadderRefused
from workflows.deadlines.due_dates.escalation_policy import (
    FURTHEST,
    MOST_RUNGS,
    MOST_TIMES,
    POSITION,
    ROLE,
    Act,
    Deed,
    Ladder,
    Rung,
    Until,
    written,
)
from workflows.deadlines.due_dates.escalation_policy_lookup import Book, Use, forget, read_ladders
from workflows.deadlines.due_dates.models import Clock, LadderRevision, LadderUse, LadderVersion
from workflows.deadlines.due_dates.states import ClockState
from workflows.notifications.channels import Channel
from workflows.notifications.kinds import Audience
from workflows.organization.positions.role_names import role_names
from workflows.organization.roles import find_role, split_group
from workflows.organization.safeguards.two_person_rule import guard

HIGHEST_PRIORITY: Final = 100
_ONE_AT_A_TIME: Final = text("SELECT pg_advisory_xact_lock(4921830056113)")
_NAME: Final = re.compile(r"[a-z][a-z0-9_-]{0,39}")
_CODE: Final = re.compile(r"\S{1,100}")
_C: Final = Clock.__table__.c
_OPEN: Final = text("ended_at IS NULL")  # Written exactly as in the partial index.
_LOOK_AGAIN: Final = (
    update(Clock)
    .where(
        _OPEN,
        _C.process_id == bindparam("of_process"),
        _C.element_id == bindparam("of_element"),
        _C.role == bindparam("of_role"),
        _C.ladder == bindparam("named"),
        _C.state == ClockState.RUNNING,
    )
    .values(
        # Levels that are overdue because no worker ran still fire. Of the new policy's past levels, only the latest
        # does.
        laddered_since=case((_C.next_at <= bindparam("now"), _C.laddered_since), else_=bindparam("now")),
        next_at=bindparam("now"),
    )
)


def save_ladder(
    session: Session, name: str, title: str, rungs: Sequence[Rung], *, actor: Actor, reason: str, now: dt.datetime
) -> int:
    """Save a new policy or a new version of one, and return its number. Open deadlines follow it at once.

    Raises:
        LadderRefused: The name, title or reason is missing or invalid, or a level is empty or invalid.
    """
    if not _NAME.fullmatch(name):
        raise LadderRefused(f"Expected a name of small letters, digits and hyphens, but got {name!r}.", why="name")
    if not title.strip():
        raise LadderRefused("Expected a title, but there is none.", why="title")
    check_rungs(rungs)
    if removes_reminders(read_ladders(session).ladders.get(name), Ladder(name, title, tuple(rungs))):
        guard(session, actor, "reminders")
    before, revision = _revise(session, actor, reason, now)
    newest = session.scalar(select(func.max(LadderVersion.version)).where(LadderVersion.name == name))
    version = (newest or 0) + 1
    ordered = sorted(rungs, key=lambda level: level.days)
    session.add(
        LadderVersion(revision_id=revision, name=name, version=version, title=title.strip(), rungs=written(ordered))
    )
    _follow(session, before, now)
    return version


def assign_ladder(session: Session, use: Use, ladder: str, *, actor: Actor, reason: str, now: dt.datetime) -> None:
    """Assign a policy to a process, step or role. Open deadlines follow it at once.

    An empty name removes the assignment.

    Raises:
        LadderRefused: The policy does not exist, the assignment has no valid target, or the reason is missing.
    """
    if ladder and ladder not in read_ladders(session).ladders:
        raise LadderRefused(f"Expected a ladder that exists, but {ladder!r} is none.", why="ladder")
    if use == Use() or (use.element_id and not use.process_id):
        raise LadderRefused("Expected a process, a step of one or a role, but got none.", why="use")
    if use.role and use.role not in role_names(session).roles:
        raise LadderRefused(f"Expected a role of the table of roles, but got {use.role!r}.", why="role")
    if any(removes_reminders(*pair) for pair in replaced_by(session, use, ladder)):
        guard(session, actor, "reminders")
    before, revision = _revise(session, actor, reason, now)
    session.add(
        LadderUse(
            revision_id=revision, process_id=use.process_id, element_id=use.element_id, role=use.role, ladder=ladder
        )
    )
    _follow(session, before, now)


def open_steps(session: Session) -> list[tuple[str, str, str, str]]:
    """Return the steps with open deadlines, as process, element, role and the policy the diagram names."""
    kinds = select(_C.process_id, _C.element_id, _C.role, _C.ladder).where(_OPEN).distinct()
    return [
        (process, element, role, diagram_policy) for process, element, role, diagram_policy in session.execute(kinds)
    ]


def removes_reminders(before: Ladder | None, after: Ladder) -> bool:
    """Return whether anybody loses a reminder, including through fewer repetitions or an earlier end."""
    new_reminders = _reminders(after)
    old_reminders = _reminders(before) if before is not None else set()
    return any(
        new_reminders.isdisjoint({(days, audience, until), (days, audience, Until.DONE)})
        for days, audience, until in old_reminders
    )


def replaced_by(session: Session, use: Use, name: str) -> list[tuple[Ladder, Ladder]]:
    """Return each policy that an assignment replaces or hides, with the policy that applies instead.

    The role of a step is known from its open tasks. Without any, every role is considered.
    """
    policies = read_ladders(session)
    after = Book(policies.ladders, {**policies.uses, use: name})
    steps = open_steps(session)
    if not any((process, element) == (use.process_id, use.element_id) for process, element, *_rest in steps):
        steps += [
            (use.process_id or other.process_id, use.element_id, use.role or other.role, "")
            for other in (use, *policies.uses)
        ]
    names = {(policies.ladder_for(*step).name, after.ladder_for(*step).name) for step in steps}
    return [(policies.ladders[old], policies.ladders[new]) for old, new in sorted(names) if old != new]


def _reminders(policy: Ladder) -> set[tuple[int, str, Until]]:
    return {
        (step.days, audience, level.until)
        for step in policy.steps
        for level, _repetition in step.rungs
        for audience in level.tells
    }


def _revise(session: Session, actor: Actor, reason: str, now: dt.datetime) -> tuple[Book, int]:
    """Lock the policies and record a revision. Return the policies before the change, and the revision ID."""
    if not reason.strip():
        raise LadderRefused("Expected a reason for the change, but there is none.", why="reason")
    if session.connection().dialect.name == "postgresql":  # on SQLite a writer has the database to itself
        session.execute(_ONE_AT_A_TIME)
    forget(session)
    before = read_ladders(session)
    revision = LadderRevision(
        stamp=uuid.uuid4().hex, at=now, actor=actor.id, capacity=actor.capacity, reason=reason.strip()
    )
    session.add(revision)
    session.flush()
    return before, revision.id


def _follow(session: Session, before: Book, now: dt.datetime) -> None:
    """Make the worker replan the open deadlines whose policy has changed."""
    session.flush()
    forget(session)
    after = read_ladders(session)
    changed = [
        {"of_process": process, "of_element": element, "of_role": role, "named": diagram_policy, "now": now}
        for process, element, role, diagram_policy in open_steps(session)
        if before.ladder_for(process, element, role, diagram_policy).rungs
        != after.ladder_for(process, element, role, diagram_policy).rungs
    ]
    if changed:
        session.connection().execute(_LOOK_AGAIN, changed)


def check_rungs(levels: Sequence[Rung]) -> None:
    """Raise `LadderRefused` unless all escalation levels are valid."""
    if len(levels) > MOST_RUNGS:
        raise LadderRefused(f"Expected at most {MOST_RUNGS} rungs, but got {len(levels)}.", why="many")
    for number, level in enumerate(levels, 1):
        problem = next(_wrong(level), None)
        if problem is not None:
            raise LadderRefused(
                f"Expected a rung that can be climbed, but the {number}. has {problem}.", why=problem, rung=number
            )


def _wrong(level: Rung) -> Iterator[str]:
    last = level.days + level.every * (level.times - 1)
    if not -FURTHEST <= level.days <= last <= FURTHEST or level.every < 0:
        yield "days"
    if not 1 <= level.times <= MOST_TIMES or (level.times > 1 and not level.every):
        yield "times"
    if not level.tells and not level.acts:
        yield "silent"
    if not all(is_audience(audience) for audience in level.tells):
        yield "audience"
    if not set(level.channels) <= {str(channel) for channel in Channel}:
        yield "channel"
    if not all(_is_act(action) for action in level.acts):
        yield "act"


def is_audience(code: str) -> bool:
    """Return whether a code names an audience that a policy can notify."""
    if code.startswith(ROLE):
        return find_role(code.removeprefix(ROLE)) is not None
    if code.startswith(POSITION):
        role, unit = split_group(code.removeprefix(POSITION))
        return find_role(role) is not None and bool(unit)
    return code in set(Audience)


def _is_act(action: Act) -> bool:
    if action.deed is Deed.PRIORITY:
        return action.value.isascii() and action.value.isdecimal() and int(action.value) <= HIGHEST_PRIORITY
    if action.deed is Deed.OFFER:
        return is_audience(action.value) and action.value not in {Audience.OWNER, Audience.GROUP}
    return action.deed is Deed.RELEASE or bool(_CODE.fullmatch(action.value))
