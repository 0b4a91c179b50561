"""Slows down guessing. Attempts are counted in buckets, shared by all processes, before any secret is checked.

A bucket allows a number of attempts without delay and forgets them gradually. Each further attempt lengthens the next
wait, up to a limit. Nobody is locked out permanently, and attempts made during a wait are not counted.

Attempts from an IP address that the account has signed in from before are counted separately. Strangers who guess at an
account therefore do not lock out its owner.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import ipaddress
import math
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import Connection, Executable, RowMapping, bindparam, delete, select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.engine import UtcDateTime
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.models import Account, Throttle

BUCKET_RETENTION: Final = dt.timedelta(days=1)  # after the last wait; all attempts are forgotten by then
MAX_SHOWN: Final = 200
_ROUNDING: Final = 1e-6  # An attempt that is almost forgotten does not count.
_HOUR: Final = dt.timedelta(hours=1)
_MINUTE: Final = dt.timedelta(minutes=1)
_MAX_CODE_ATTEMPTS: Final = 5  # attempts at a code of six digits, or at confirming a password
_MAX_RESET_EMAILS: Final = 3  # per account
_PURGE_BATCH_SIZE: Final = 100  # expired rows that one attempt deletes
_IPV6_PREFIX_LENGTH: Final = 64  # the network that one subscriber gets
_NO_WAIT: Final = dt.timedelta(0)


@dataclass(frozen=True, slots=True)
class AttemptLimit:
    """How many attempts a bucket allows, and how long further attempts must wait."""

    max_attempts: int  # the attempts allowed without a wait; 0 means no limit
    forget_interval: dt.timedelta  # after this time one attempt is forgotten
    first: dt.timedelta  # the first wait; each further attempt doubles it
    max_wait: dt.timedelta

    def remaining_attempts_after(self, attempts: float, since: dt.timedelta) -> float:
        """Return how many of the attempts still count after some time."""
        return max(0.0, attempts - since / self.forget_interval)

    def wait(self, attempts: float) -> dt.timedelta:
        """Return how long the next attempt must wait after this many attempts."""
        excess = math.ceil(attempts - self.max_attempts - _ROUNDING)
        if not self.max_attempts or excess < 0:
            return dt.timedelta(0)
        doubled: int = 2 ** min(excess, 20)
        return min(self.max_wait, self.first * doubled)


@dataclass(frozen=True, slots=True)
class Bucket:
    """A counter of attempts, with its limit."""

    key: str
    limit: AttemptLimit
    account_id: int | None = None
    address: str = ""
    clears_on_success: bool = False  # whether a success empties the bucket, instead of refunding only that attempt


def sign_in_buckets(
    login: str, address: str, *, account_id: int | None, is_known_address: bool, settings: Settings
) -> tuple[Bucket, ...]:
    """Return the buckets for a sign-in attempt. An unknown name is counted like any other."""
    longest = settings.sign_in_window
    by_name = AttemptLimit(settings.sign_in_failures, forget_interval=_HOUR, first=_MINUTE, max_wait=longest)
    interval = longest / max(1, settings.sign_in_failures_address)
    by_address = AttemptLimit(
        settings.sign_in_failures_address, forget_interval=interval, first=interval, max_wait=longest
    )
    network = network_of(address)
    name = hashlib.sha256(login.encode()).hexdigest()[:40]
    buckets = (
        Bucket(address_key(address), by_address, address=network),
        _account_bucket("name", name, by_name, account_id, network if is_known_address else ""),
    )
    return tuple(bucket for bucket in buckets if bucket.limit.max_attempts)


def code_buckets(account_id: int, address: str, *, is_known_address: bool, settings: Settings) -> tuple[Bucket, ...]:
    """Return the buckets for an attempt at a two-factor code."""
    limit = AttemptLimit(_MAX_CODE_ATTEMPTS, forget_interval=_HOUR, first=_MINUTE, max_wait=settings.sign_in_window)
    return (
        _account_bucket("code", str(account_id), limit, account_id, network_of(address) if is_known_address else ""),
    )


def confirm_buckets(account_id: int, *, settings: Settings) -> tuple[Bucket, ...]:
    """Return the buckets for a signed-in user's attempt to confirm their identity."""
    limit = AttemptLimit(_MAX_CODE_ATTEMPTS, forget_interval=_HOUR, first=_MINUTE, max_wait=settings.sign_in_window)
    return (_account_bucket("confirm", str(account_id), limit, account_id, ""),)


def password_reset_buckets(
    name: str, address: str, *, account_id: int | None, settings: Settings
) -> tuple[Bucket, ...]:
    """Return the buckets for a password reset request. Successful requests are not refunded."""
    limit = AttemptLimit(_MAX_RESET_EMAILS, forget_interval=_HOUR, first=_MINUTE, max_wait=settings.sign_in_window)
    from_address = AttemptLimit(
        settings.sign_in_failures_address, forget_interval=_MINUTE, first=_MINUTE, max_wait=_HOUR
    )
    network = network_of(address)
    buckets = (
        Bucket(f"asking:{network}", from_address, address=network),
        _account_bucket("asking", hashlib.sha256(name.encode()).hexdigest()[:40], limit, account_id, ""),
    )
    return tuple(bucket for bucket in buckets if bucket.limit.max_attempts)


def address_key(address: str) -> str:
    """Return the key of the bucket in which all sign-ins from an address are counted."""
    return f"address:{network_of(address)}"


def network_of(address: str) -> str:
    """Return what counts as one IP address. For IPv6, that is the network that one subscriber gets."""
    try:
        parsed = ipaddress.ip_address(address)
    except ValueError:
        return address[:60]
    if isinstance(parsed, ipaddress.IPv6Address) and parsed.ipv4_mapped is not None:
        return str(parsed.ipv4_mapped)
    if isinstance(parsed, ipaddress.IPv6Address):
        return str(ipaddress.ip_network((int(parsed), _IPV6_PREFIX_LENGTH), strict=False))
    return str(parsed)


def remaining_wait(session: Session, buckets: Sequence[Bucket], now: dt.datetime) -> dt.timedelta | None:
    """Return how long an attempt must wait, or None if it is allowed. Nothing is written."""
    rows = (session.connection().execute(_FIND, {"bucket": bucket.key}).mappings().first() for bucket in buckets)
    return _longest_wait([row for row in rows if row is not None], now)


def count_attempt(session: Session, buckets: Sequence[Bucket], now: dt.datetime) -> dt.timedelta | None:
    """Count an attempt before it is made and return None, or return how long it must wait instead.

    Concurrent attempts are counted one after the other, whichever process receives them.
    """
    connection = session.connection()
    rows = {bucket: _lock_bucket(connection, bucket, now) for bucket in _in_lock_order(buckets)}
    wait = _longest_wait(rows.values(), now)
    if wait is not None:
        return wait
    for bucket, row in rows.items():
        moment = max(now, row["at"])
        _write(
            connection, bucket, bucket.limit.remaining_attempts_after(row["attempts"], moment - row["at"]) + 1, moment
        )
    if not all(row["attempts"] for row in rows.values()):  # Purge old buckets whenever a new one is added.
        connection.execute(_PURGE, {"before": now - BUCKET_RETENTION})
    return None


def refund_attempt(session: Session, buckets: Sequence[Bucket]) -> None:
    """Stop counting an attempt that succeeded, because it was not a guess."""
    connection = session.connection()
    for bucket in _in_lock_order(buckets):
        if bucket.clears_on_success:
            connection.execute(_EMPTY, {"bucket": bucket.key})
        elif (row := connection.execute(_LOCK, {"bucket": bucket.key}).mappings().first()) is not None:
            _write(connection, bucket, max(0.0, row["attempts"] - 1), row["at"])


def blocked_buckets(
    session: Session, now: dt.datetime, *, account_id: int | None = None
) -> Sequence[tuple[Throttle, str]]:
    """Return the blocked buckets, longest wait first, each with its account's sign-in name or an empty string."""
    query = (
        select(Throttle, Account.login)
        .outerjoin(Account, Account.id == Throttle.account_id)
        .where(Throttle.free_at > now, Throttle.free_at > Throttle.at)
        .order_by(Throttle.free_at.desc(), Throttle.key)
        .limit(MAX_SHOWN)
    )
    if account_id is not None:
        query = query.where(Throttle.account_id == account_id)
    return [(row, login or "") for row, login in session.execute(query)]


def clear(session: Session, *, account_id: int | None = None, key: str | None = None) -> int:
    """Empty all buckets of an account, or one bucket, and return how many were emptied."""
    condition = Throttle.key == key if account_id is None else Throttle.account_id == account_id
    return len(session.execute(delete(Throttle).where(condition).returning(Throttle.key)).all())


def wait_in_minutes(wait: dt.timedelta) -> int:
    """Return a wait for display, rounded up to whole minutes and at least one."""
    return max(1, math.ceil(wait / _MINUTE))


def _account_bucket(kind: str, subject: str, limit: AttemptLimit, account_id: int | None, network: str) -> Bucket:
    """Return the bucket of one account or name. A network that is known for the account has a separate bucket."""
    key = f"{kind}:{subject}@{network}" if network else f"{kind}:{subject}"
    return Bucket(key, limit, account_id, network, clears_on_success=True)


def _in_lock_order(buckets: Sequence[Bucket]) -> list[Bucket]:
    """Return buckets in a fixed locking order, so that two attempts cannot deadlock."""
    return sorted(buckets, key=lambda bucket: bucket.key)


def _lock_bucket(connection: Connection, bucket: Bucket, now: dt.datetime) -> RowMapping:
    """Lock and return the row of a bucket, creating it if necessary."""
    fresh = {
        "key": bucket.key,
        "account_id": bucket.account_id,
        "address": bucket.address,
        "attempts": 0.0,
        "at": now,
        "free_at": now,
    }
    return connection.execute(_UPSERT[connection.dialect.name], fresh).mappings().one()


def _write(connection: Connection, bucket: Bucket, attempts: float, at: dt.datetime) -> None:
    """Store a bucket's number of attempts, and the time at which the next attempt is allowed."""
    free = at + bucket.limit.wait(attempts)
    connection.execute(_WRITE, {"bucket": bucket.key, "count": attempts, "last": at, "free": free})


def _longest_wait(rows: Iterable[RowMapping], now: dt.datetime) -> dt.timedelta | None:
    """Return the longest wait that these buckets require, or None.

    The last attempt can be later than `now`, if a clock is ahead or a later transaction finished first. The wait is
    then measured from that attempt, so that the time difference does not itself cause a wait.
    """
    waits = [row["free_at"] - max(now, row["at"]) for row in rows]
    return max((wait for wait in waits if wait > _NO_WAIT), default=None)


def _locking_upsert(insert: Callable[..., postgresql.Insert | sqlite.Insert]) -> Executable:
    statement = insert(Throttle)
    # The update changes nothing, but it locks an existing row.
    upsert = statement.on_conflict_do_update(index_elements=["key"], set_={"key": statement.excluded.key})
    return upsert.returning(Throttle.attempts, Throttle.at, Throttle.free_at)


_MATCHES_BUCKET: Final = Throttle.key == bindparam("bucket")
_FIND: Final = select(Throttle.at, Throttle.free_at).where(_MATCHES_BUCKET)
_LOCK: Final = select(Throttle.attempts, Throttle.at).where(_MATCHES_BUCKET).with_for_update()
_UPSERT: Final = {"sqlite": _locking_upsert(sqlite.insert), "postgresql": _locking_upsert(postgresql.insert)}
_EMPTY: Final = delete(Throttle).where(_MATCHES_BUCKET)
_WRITE: Final = (
    update(Throttle)
    .where(_MATCHES_BUCKET)
    .values(attempts=bindparam("count"), at=bindparam("last"), free_at=bindparam("free", type_=UtcDateTime()))
)
_EXPIRED_KEYS: Final = (
    select(Throttle.key)
    .where(Throttle.free_at < bindparam("before", type_=UtcDateTime()))
    .order_by(Throttle.free_at)
    .limit(_PURGE_BATCH_SIZE)
    .with_for_update(skip_locked=True)
)
_PURGE: Final = delete(Throttle).where(Throttle.key.in_(_EXPIRED_KEYS))
