"""Changes of the ladders: a new version of one, or for whom it is; each with who, when and why, and nothing is lost."""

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
_OPEN: Final = text("ended_at IS NULL")  # as the partial index says it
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
        # What is overdue already, because no worker ran, is still told; of what is new only the newest.
        laddered_since=case((_C.next_at <= bindparam("now"), _C.laddered_since), else_=bindparam("now")),
        next_at=bindparam("now"),
    )
)


def save_ladder(
    session: Session, name: str, title: str, rungs: Sequence[Rung], *, actor: Actor, reason: str, now: dt.datetime
) -> int:
    """Write a new version of a ladder, or a new ladder; returns its number. Open clocks follow it from now on.

    Raises:
        LadderRefused: It has no name, title or reason, or a rung that says nothing or cannot be climbed.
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
    ordered = sorted(rungs, key=lambda rung: rung.days)
    session.add(
        LadderVersion(revision_id=revision, name=name, version=version, title=title.strip(), rungs=written(ordered))
    )
    _follow(session, before, now)
    return version


def assign_ladder(session: Session, use: Use, ladder: str, *, actor: Actor, reason: str, now: dt.datetime) -> None:
    """Say which ladder a process, step or role has; an empty one takes that back. Open clocks follow from now on.

    Raises:
        LadderRefused: There is no such ladder, it is for nothing in particular, or no reason is given.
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
    """Return of which steps clocks are open: process, step, role, and the ladder that the diagram names."""
    kinds = select(_C.process_id, _C.element_id, _C.role, _C.ladder).where(_OPEN).distinct()
    return [(process, element, role, named) for process, element, role, named in session.execute(kinds)]


def removes_reminders(before: Ladder | None, after: Ladder) -> bool:
    """Tell whether somebody loses a reminder, also by fewer repetitions or an earlier end."""
    kept = _reminders(after)
    had = _reminders(before) if before is not None else set()
    return any(kept.isdisjoint({(days, whom, until), (days, whom, Until.DONE)}) for days, whom, until in had)


def replaced_by(session: Session, use: Use, name: str) -> list[tuple[Ladder, Ladder]]:
    """Return each policy that an assignment replaces or hides, with the policy that applies instead.

    The role of a step is known from its open tasks. Without any, every role is considered.
    """
    book = read_ladders(session)
    after, steps = Book(book.ladders, {**book.uses, use: name}), open_steps(session)
    if not any((process, element) == (use.process_id, use.element_id) for process, element, *_rest in steps):
        steps += [
            (use.process_id or one.process_id, use.element_id, use.role or one.role, "") for one in (use, *book.uses)
        ]
    names = {(book.ladder_for(*step).name, after.ladder_for(*step).name) for step in steps}
    return [(book.ladders[old], book.ladders[new]) for old, new in sorted(names) if old != new]


def _reminders(ladder: Ladder) -> set[tuple[int, str, Until]]:
    return {(step.days, whom, rung.until) for step in ladder.steps for rung, _time in step.rungs for whom in rung.tells}


def _revise(session: Session, actor: Actor, reason: str, now: dt.datetime) -> tuple[Book, int]:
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
    """Let the worker look at the open clocks whose ladder is another now."""
    session.flush()
    forget(session)
    after = read_ladders(session)
    changed = [
        {"of_process": process, "of_element": element, "of_role": role, "named": named, "now": now}
        for process, element, role, named in open_steps(session)
        if before.ladder_for(process, element, role, named).rungs
        != after.ladder_for(process, element, role, named).rungs
    ]
    if changed:
        session.connection().execute(_LOOK_AGAIN, changed)


def check_rungs(rungs: Sequence[Rung]) -> None:
    """Raise `LadderRefused` unless all escalation levels are valid."""
    if len(rungs) > MOST_RUNGS:
        raise LadderRefused(f"Expected at most {MOST_RUNGS} rungs, but got {len(rungs)}.", why="many")
    for number, rung in enumerate(rungs, 1):
        why = next(_wrong(rung), None)
        if why is not None:
            raise LadderRefused(
                f"Expected a rung that can be climbed, but the {number}. has {why}.", why=why, rung=number
            )


def _wrong(rung: Rung) -> Iterator[str]:
    last = rung.days + rung.every * (rung.times - 1)
    if not -FURTHEST <= rung.days <= last <= FURTHEST or rung.every < 0:
        yield "days"
    if not 1 <= rung.times <= MOST_TIMES or (rung.times > 1 and not rung.every):
        yield "times"
    if not rung.tells and not rung.acts:
        yield "silent"
    if not all(is_audience(told) for told in rung.tells):
        yield "audience"
    if not set(rung.channels) <= {str(channel) for channel in Channel}:
        yield "channel"
    if not all(_is_act(act) for act in rung.acts):
        yield "act"


def is_audience(code: str) -> bool:
    """Tell whether a code names somebody whom a ladder can tell."""
    if code.startswith(ROLE):
        return find_role(code.removeprefix(ROLE)) is not None
    if code.startswith(POSITION):
        role, unit = split_group(code.removeprefix(POSITION))
        return find_role(role) is not None and bool(unit)
    return code in set(Audience)


def _is_act(act: Act) -> bool:
    if act.deed is Deed.PRIORITY:
        return act.value.isascii() and act.value.isdecimal() and int(act.value) <= HIGHEST_PRIORITY
    if act.deed is Deed.OFFER:
        return is_audience(act.value) and act.value not in {Audience.OWNER, Audience.GROUP}
    return act.deed is Deed.RELEASE or bool(_CODE.fullmatch(act.value))
