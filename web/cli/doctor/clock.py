"""Checks that the system clock has not jumped, and that it agrees with the database server and the workers."""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from sqlalchemy import func, select, text
from sqlalchemy.orm import Session

from saanphaen.engine import SystemClock
from saanphaen.web.administration.operations.clock_jumps import find_clock_jump
from saanphaen.web.administration.operations.models import WorkerSign
from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good, warning
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.text.notifications import describe_clock_jump

SKEW: Final = dt.timedelta(seconds=5)
_SKEW_HARMFUL: Final = dt.timedelta(minutes=1)


def clock(session: Session, settings: Settings) -> DoctorFinding:
    """Compare this machine's clock with the latest time seen, the database server's clock and the last heartbeat."""
    skew = _skew_of_database(session)
    seconds = round(abs(skew.total_seconds()), 1)
    facts = {"skew_seconds": round(skew.total_seconds(), 3)}
    if not settings.demo and (jump := find_clock_jump(session)) is not None:
        message = LazyString(describe_clock_jump, jump.before, jump.after)
        return failing("clock", message, before=jump.before.isoformat(), after=jump.after.isoformat(), **facts)
    last_heartbeat = session.scalar(select(func.max(WorkerSign.seen_at)))
    if last_heartbeat is not None and last_heartbeat - SystemClock().now() > _SKEW_HARMFUL:
        return failing("clock", _l("The clock went back: a worker's last heartbeat is in the future."), **facts)
    if abs(skew) > SKEW:
        message = _l(
            "The clocks of this machine and of the database differ by %(seconds)s s: set both by NTP.", seconds=seconds
        )
        return (failing if abs(skew) > _SKEW_HARMFUL else warning)("clock", message, **facts)
    return good("clock", _l("The clocks of this machine and of the database agree."), **facts)


def _skew_of_database(session: Session) -> dt.timedelta:
    if session.connection().dialect.name != "postgresql":
        return dt.timedelta()  # SQLite uses this machine's clock.
    asked_at = SystemClock().now()
    database_time: dt.datetime = session.execute(text("SELECT clock_timestamp()")).scalar_one()
    answered_at = SystemClock().now()
    return database_time - (asked_at + (answered_at - asked_at) / 2)
