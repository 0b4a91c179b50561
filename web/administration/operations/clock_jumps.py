"""Notices a jump of the system clock, and records an operator's confirmation of the time.

The database holds the latest time that the installation has seen, so a jump is also noticed after a restart. A server
that was off for long and a restore of an old backup look the same as a jump forward. A jump stays on record until an
operator confirms the time, even if the clock is corrected, because only a person can tell which of two times is right.

This module reads the system clock and not the engine's, which the demo and tests advance on purpose.
"""

from __future__ import annotations

import datetime as dt
import logging
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import SystemClock, UnitOfWork
from saanphaen.web.administration.backups.models import OperatorAction, OperatorActionKind
from saanphaen.web.administration.operations.errors import WrongDate
from saanphaen.web.administration.operations.models import SeenTime
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.approvals.notices import approvers
from saanphaen.workflows.organization.roles import ADMIN

log = logging.getLogger(__name__)
MAX_STEP_BACK: Final = dt.timedelta(days=1)
MAX_STEP_FORWARD: Final = dt.timedelta(days=31)


@dataclass(frozen=True, slots=True)
class ClockJump:
    """The latest time that was seen before a jump, and the first time after it."""

    before: dt.datetime
    after: dt.datetime


def find_clock_jump(session: Session) -> ClockJump | None:
    """Return the jump that nobody has confirmed yet, whether or not it is on record. This writes nothing."""
    return _jump_since(session.scalars(select(SeenTime)).one(), SystemClock().now())


def watch_clock(uow: UnitOfWork) -> ClockJump | None:
    """Record the time, and return the jump that nobody has confirmed yet. A new jump notifies the administrators."""
    seen = _lock_seen_time(uow.session)
    now = SystemClock().now()
    jump = _jump_since(seen, now)
    if jump is None:
        seen.latest_at = max(seen.latest_at, now)
    elif seen.jumped_to is None:
        seen.jumped_to = now
        _notify_administrators(uow, jump)
        log.warning("clock_jumped", extra={"before": jump.before.isoformat(), "after": jump.after.isoformat()})
    return jump


def confirm_time(uow: UnitOfWork, today: dt.date, *, operator: str) -> ClockJump | None:
    """Accept the system time as right, and return the jump that this settles, if there is one.

    The operator states the date, so that a clock that is still wrong cannot be confirmed by habit.

    Raises:
        WrongDate: The clock shows another date, both in Thailand and in UTC.
    """
    seen = _lock_seen_time(uow.session)
    now = SystemClock().now()
    if today not in {day_of(now), now.date()}:
        raise WrongDate(
            f"Expected the date that this machine's clock shows, {day_of(now)}, but got {today}. Nothing was confirmed."
            " If the clock is wrong, correct it, for example with `timedatectl set-ntp true`, and repeat the command."
        )
    jump = _jump_since(seen, now)
    if jump is not None:
        seen.latest_at = now
        seen.jumped_to = None
        interval = f"{jump.before.isoformat()}/{jump.after.isoformat()}"
        uow.session.add(
            OperatorAction(at=now, kind=OperatorActionKind.TIME_CONFIRMED, subject=interval, operator=operator)
        )
    return jump


def _lock_seen_time(session: Session) -> SeenTime:
    return session.scalars(select(SeenTime).with_for_update()).one()


def _jump_since(seen: SeenTime, now: dt.datetime) -> ClockJump | None:
    if seen.jumped_to is not None:
        return ClockJump(seen.latest_at, seen.jumped_to)
    is_plausible = -MAX_STEP_BACK <= now - seen.latest_at <= MAX_STEP_FORWARD
    return None if is_plausible else ClockJump(seen.latest_at, now)


def _notify_administrators(uow: UnitOfWork, jump: ClockJump) -> None:
    # Either time may be the wrong one, at which an administrator's term has not begun or is over.
    administrators = approvers(uow.session, jump.before) | approvers(uow.session, jump.after)
    facts = {
        "clock_before": jump.before.isoformat(),
        "clock_after": jump.after.isoformat(),
        "as": "concerned",
        "group": ADMIN,
    }
    key = f"clock_jump:{jump.after.isoformat()}"
    notices = [
        Notice(person_id=person, kind=MessageKind.STUCK, key=key, facts=facts, urgent=True)
        for person in sorted(administrators)
    ]
    notify(uow.session, notices, now=uow.now)
