"""Waiting times against guessing: attempts are counted in buckets before anything is compared, in every process alike.

A bucket lets a number of attempts pass at once and forgets them one by one. Beyond it every further attempt makes the
next wait longer, up to a limit: nobody is ever locked out for good, and what an attacker sends while waiting counts
for nothing.

Whoever signs in from an address from which the same account has signed in before is counted apart from the rest of
the world: strangers who guess at a name do not keep its owner out.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import ipaddress
import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Connection, bindparam, delete, select, type_coerce, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session
from sqlalchemy.types import NullType

from engine import Prepared, UtcDateTime
from web.core.config.settings import Settings
from web.organization.accounts.models import Account, Throttle

KEPT: Final = dt.timedelta(days=1)  # after the last wait; by then everything is forgiven
MOST_SHOWN: Final = 200
_ROUNDING: Final = 1e-6  # an attempt that is all but forgiven counts for nothing
_HOUR: Final = dt.timedelta(hours=1)
_MINUTE: Final = dt.timedelta(minutes=1)
_CODES: Final = 5  # attempts at a code of six digits, or at confirming a password
_LETTERS: Final = 3  # with links for a new password, to one account
_SWEPT: Final = 100  # rows that count for nothing any more, deleted by an attempt
_PREFIX: Final = 64  # of IPv6: what one subscriber gets
_AT_ONCE: Final = dt.timedelta(0)


@dataclass(frozen=True, slots=True)
class Limit:
    """How many attempts a bucket takes, and how it makes wait beyond them."""

    most: int  # 0 means no limit
    forgiven: dt.timedelta  # after this time one attempt is forgotten
    first: dt.timedelta  # the first wait; each further attempt doubles it
    longest: dt.timedelta

    def left_of(self, attempts: float, since: dt.timedelta) -> float:
        """Return how many of the attempts still count after some time."""
        return max(0.0, attempts - since / self.forgiven)

    def wait(self, attempts: float) -> dt.timedelta:
        """Return how long the next attempt must wait after so many."""
        beyond = math.ceil(attempts - self.most - _ROUNDING)
        if not self.most or beyond < 0:
            return dt.timedelta(0)
        doubled: int = 2 ** min(beyond, 20)
        return min(self.longest, self.first * doubled)


@dataclass(frozen=True, slots=True)
class Bucket:
    """Where an attempt is counted."""

    key: str
    limit: Limit
    account_id: int | None = None
    address: str = ""
    cleared: bool = False  # success empties it; else success only takes its own attempt back


def sign_in_buckets(
    login: str, address: str, *, account_id: int | None, known: bool, settings: Settings
) -> tuple[Bucket, ...]:
    """Return where an attempt to sign in is counted; a name that nobody has is counted like any other."""
    longest = settings.sign_in_window
    by_name = Limit(settings.sign_in_failures, forgiven=_HOUR, first=_MINUTE, longest=longest)
    each = longest / max(1, settings.sign_in_failures_address)
    by_address = Limit(settings.sign_in_failures_address, forgiven=each, first=each, longest=longest)
    place = network_of(address)
    name = hashlib.sha256(login.encode()).hexdigest()[:40]
    buckets = (
        Bucket(address_key(address), by_address, address=place),
        _own("name", name, by_name, account_id, place if known else ""),
    )
    return tuple(bucket for bucket in buckets if bucket.limit.most)


def code_buckets(account_id: int, address: str, *, known: bool, settings: Settings) -> tuple[Bucket, ...]:
    """Return where an attempt at the second step is counted."""
    limit = Limit(_CODES, forgiven=_HOUR, first=_MINUTE, longest=settings.sign_in_window)
    return (_own("code", str(account_id), limit, account_id, network_of(address) if known else ""),)


def confirm_buckets(account_id: int, *, settings: Settings) -> tuple[Bucket, ...]:
    """Return where an attempt of somebody signed in to prove who they are is counted."""
    limit = Limit(_CODES, forgiven=_HOUR, first=_MINUTE, longest=settings.sign_in_window)
    return (_own("confirm", str(account_id), limit, account_id, ""),)


def asking_buckets(name: str, address: str, *, account_id: int | None, settings: Settings) -> tuple[Bucket, ...]:
    """Return where it is counted that somebody asks for a new password; success takes nothing back."""
    limit = Limit(_LETTERS, forgiven=_HOUR, first=_MINUTE, longest=settings.sign_in_window)
    from_address = Limit(settings.sign_in_failures_address, forgiven=_MINUTE, first=_MINUTE, longest=_HOUR)
    place = network_of(address)
    buckets = (
        Bucket(f"asking:{place}", from_address, address=place),
        _own("asking", hashlib.sha256(name.encode()).hexdigest()[:40], limit, account_id, ""),
    )
    return tuple(bucket for bucket in buckets if bucket.limit.most)


def address_key(address: str) -> str:
    """Return the key of the bucket in which all sign-ins from an address are counted."""
    return f"address:{network_of(address)}"


def network_of(address: str) -> str:
    """Return what is counted as one address: of IPv6 the network that one subscriber gets."""
    try:
        parsed = ipaddress.ip_address(address)
    except ValueError:
        return address[:60]
    if isinstance(parsed, ipaddress.IPv6Address) and parsed.ipv4_mapped is not None:
        return str(parsed.ipv4_mapped)
    if isinstance(parsed, ipaddress.IPv6Address):
        return str(ipaddress.ip_network((int(parsed), _PREFIX), strict=False))
    return str(parsed)


def waiting(session: Session, buckets: Sequence[Bucket], now: dt.datetime) -> dt.timedelta | None:
    """Return how long an attempt must wait, None if it may be made; nothing is written."""
    kept = (_FIND.row(session.connection(), {"bucket": bucket.key}) for bucket in buckets)
    return _longest([row for row in kept if row is not None], now)


def charge(session: Session, buckets: Sequence[Bucket], now: dt.datetime) -> dt.timedelta | None:
    """Count an attempt before it is made; returns how long it must wait instead, None when it may be made now.

    Attempts made at the same time are counted one after the other, whatever process they come to.
    """
    connection = session.connection()
    rows = {bucket: _take(connection, bucket, now) for bucket in _in_order(buckets)}
    wait = _longest(rows.values(), now)
    if wait is not None:
        return wait
    for bucket, row in rows.items():
        moment = max(now, row["at"])
        _write(connection, bucket, bucket.limit.left_of(row["attempts"], moment - row["at"]) + 1, moment)
    if not all(row["attempts"] for row in rows.values()):  # some are new, and for those others may go
        _SWEEP.run(connection, {"before": now - KEPT})
    return None


def refund(session: Session, buckets: Sequence[Bucket]) -> None:
    """Take an attempt back that succeeded: it was no guess."""
    connection = session.connection()
    for bucket in _in_order(buckets):
        if bucket.cleared:
            _EMPTY.run(connection, {"bucket": bucket.key})
        elif (row := _LOCK.row(connection, {"bucket": bucket.key})) is not None:
            _write(connection, bucket, max(0.0, row["attempts"] - 1), row["at"])


def waiting_now(session: Session, now: dt.datetime, *, account_id: int | None = None) -> Sequence[tuple[Throttle, str]]:
    """Return what must wait now with the account's name (empty where there is none), the longest wait first."""
    query = (
        select(Throttle, Account.login)
        .outerjoin(Account, Account.id == Throttle.account_id)
        .where(Throttle.free_at > now, Throttle.free_at > Throttle.at)
        .order_by(Throttle.free_at.desc(), Throttle.key)
        .limit(MOST_SHOWN)
    )
    if account_id is not None:
        query = query.where(Throttle.account_id == account_id)
    return [(row, login or "") for row, login in session.execute(query)]


def clear(session: Session, *, account_id: int | None = None, key: str | None = None) -> int:
    """Let everything of an account, or one bucket, try again at once; returns how many buckets were emptied."""
    which = Throttle.key == key if account_id is None else Throttle.account_id == account_id
    return len(session.execute(delete(Throttle).where(which).returning(Throttle.key)).all())


def minutes_of(wait: dt.timedelta) -> int:
    """Return a wait as it is told: whole minutes, one at least."""
    return max(1, math.ceil(wait / _MINUTE))


def _own(kind: str, subject: str, limit: Limit, account_id: int | None, place: str) -> Bucket:
    """Return the bucket of one account or name; attempts from a place that it is known at are counted apart."""
    key = f"{kind}:{subject}@{place}" if place else f"{kind}:{subject}"
    return Bucket(key, limit, account_id, place, cleared=True)


def _in_order(buckets: Sequence[Bucket]) -> list[Bucket]:
    """Return buckets in the order in which everybody locks them, so that two attempts never wait for each other."""
    return sorted(buckets, key=lambda bucket: bucket.key)


def _take(connection: Connection, bucket: Bucket, now: dt.datetime) -> Mapping[str, Any]:
    """Return the row of a bucket, locked; it is made where there is none."""
    fresh = {
        "key": bucket.key,
        "account_id": bucket.account_id,
        "address": bucket.address,
        "attempts": 0.0,
        "at": now,
        "free_at": now,
    }
    row = _TAKE[connection.dialect.name].row(connection, fresh)
    assert row is not None
    return row


def _write(connection: Connection, bucket: Bucket, attempts: float, at: dt.datetime) -> None:
    """Write how many attempts count, and that the next one is free when the wait that they ask for is over."""
    free = at + bucket.limit.wait(attempts)
    _WRITE.run(connection, {"bucket": bucket.key, "count": attempts, "last": at, "free": free})


def _longest(rows: Iterable[Mapping[str, Any]], now: dt.datetime) -> dt.timedelta | None:
    """Return the longest wait that buckets ask for, None where they ask for none.

    The last attempt may have been counted by a clock that is ahead, or by a transaction that began later and was
    quicker. Nobody comes before it: what made no wait then makes none now.
    """
    waits = [row["free_at"] - max(now, row["at"]) for row in rows]
    return max((wait for wait in waits if wait > _AT_ONCE), default=None)


def _taking(insert: Callable[..., Any]) -> Prepared:
    made = insert(Throttle)
    taken = made.on_conflict_do_update(index_elements=["key"], set_={"key": made.excluded.key})  # which locks it
    return Prepared(taken.returning(_ATTEMPTS, Throttle.at, Throttle.free_at))


# Asked with every attempt, so they are made once.
_ATTEMPTS: Final = type_coerce(Throttle.attempts, NullType()).label("attempts")  # a number of the driver as it is
_THIS: Final = Throttle.key == bindparam("bucket")
_FIND: Final = Prepared(select(Throttle.at, Throttle.free_at).where(_THIS))
_LOCK: Final = Prepared(select(_ATTEMPTS, Throttle.at).where(_THIS).with_for_update())
_TAKE: Final = {"sqlite": _taking(sqlite.insert), "postgresql": _taking(postgresql.insert)}
_EMPTY: Final = Prepared(delete(Throttle).where(_THIS))
_WRITE: Final = Prepared(
    update(Throttle)
    .where(_THIS)
    .values(attempts=bindparam("count"), at=bindparam("last"), free_at=bindparam("free", type_=UtcDateTime()))
)
_OLD: Final = (
    select(Throttle.key)
    .where(Throttle.free_at < bindparam("before", type_=UtcDateTime()))
    .order_by(Throttle.free_at)
    .limit(_SWEPT)
    .with_for_update(skip_locked=True)
)
_SWEEP: Final = Prepared(delete(Throttle).where(Throttle.key.in_(_OLD)))
