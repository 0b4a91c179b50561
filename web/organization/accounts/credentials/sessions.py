"""Opens, finds, renews, lists and ends sessions. The cookie holds a token, and the database holds the rest.

The only routine write while a request is read is `record_use`, which stores the session's last use at most once a
minute.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import secrets
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final, TypeAlias

from sqlalchemy import BindParameter, ColumnElement, and_, bindparam, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import Prepared, UtcDateTime
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.models import Account, WebSession, are_open

LAST_USE_WRITE_INTERVAL: Final = dt.timedelta(minutes=1)
TWO_FACTOR_TIMEOUT: Final = dt.timedelta(minutes=10)
# How long after proving their identity a user may make security changes without proving it again.
CONFIRMED_FOR: Final = dt.timedelta(minutes=10)
Moment: TypeAlias = dt.datetime | BindParameter[dt.datetime]


class SignInStage(StrEnum):
    """How far a session's sign-in has progressed."""

    CODE = "code"  # the password was correct, and the second factor is still needed
    ENROL = "enrol"  # the person must set up a second factor first
    FULL = "full"


class EndReason(StrEnum):
    """Why a session ended."""

    SIGNED_OUT = "signed_out"
    REPLACED = "replaced"  # somebody signed in again in the same browser
    BY_OWNER = "by_owner"
    BY_ADMINISTRATOR = "by_administrator"
    PASSWORD_CHANGED = "password_changed"  # noqa: S105 (a reason)
    ADDRESS_CHANGED = "address_changed"
    FACTOR_CHANGED = "factor_changed"
    IDENTITY_REMOVED = "identity_removed"
    AUTHORITY_CHANGED = "authority_changed"
    DISABLED = "disabled"
    RESTORED = "restored"  # a backup was restored
    IDLE = "idle"
    # the session reached its maximum lifetime
    ABSOLUTE = "absolute"


@dataclass(frozen=True, slots=True)
class OpenSession:
    """An active session, with the details of its account that every request needs."""

    id: int
    account_id: int
    person_id: str
    login: str
    # Whether the user must first choose a new password, because somebody else knows the current one.
    must_choose: bool
    stage: SignInStage
    # The position in which the user is working.
    capacity: str
    # The permissions stamp: a hash of all the user's positions. The session ends when they change.
    authority: str
    created_at: dt.datetime
    last_seen_at: dt.datetime
    # When the user last proved their identity.
    confirmed_at: dt.datetime


def open_session(
    session: Session,
    account_id: int,
    *,
    stage: SignInStage,
    capacity: str,
    authority: str,
    address: str,
    browser: str,
    now: dt.datetime,
    settings: Settings,
) -> tuple[int, str]:
    """Open a session, and return its id and its token. Only the browser keeps the token."""
    token = secrets.token_urlsafe(32)
    web_session = WebSession(
        token_hash=hash_token(token),
        account_id=account_id,
        stage=stage,
        capacity=capacity,
        authority=authority,
        created_at=now,
        last_seen_at=now,
        confirmed_at=now,
        expires_at=now + (TWO_FACTOR_TIMEOUT if stage is SignInStage.CODE else settings.session_absolute),
        address=address[:64],
        browser=browser[:100],
    )
    session.add(web_session)
    session.flush()
    if stage is not SignInStage.CODE:
        _record_sign_in(session, account_id, now)
    return web_session.id, token


def find_session(session: Session, token: str, *, now: dt.datetime, settings: Settings) -> OpenSession | None:
    """Return the session of a token, or None if it has ended or still needs its second factor."""
    web_session = _find(session, token, now=now, settings=settings)
    return web_session if web_session is not None and web_session.stage is not SignInStage.CODE else None


def find_session_awaiting_code(
    session: Session, token: str, *, now: dt.datetime, settings: Settings
) -> OpenSession | None:
    """Return the session of a token if it is waiting for its second factor, or else None."""
    web_session = _find(session, token, now=now, settings=settings)
    return web_session if web_session is not None and web_session.stage is SignInStage.CODE else None


def why_ended(session: Session, token: str, *, now: dt.datetime, settings: Settings) -> EndReason | None:
    """Return why the session of a token ended, or None if it is active or never existed."""
    web_session = session.scalars(select(WebSession).where(WebSession.token_hash == hash_token(token))).one_or_none()
    if web_session is None:
        return None
    is_open = session.get_one(Account, web_session.account_id).is_open(now)
    return end_reason_of(web_session, now, settings) if is_open else EndReason.DISABLED


def end_reason_of(row: WebSession, now: dt.datetime, settings: Settings) -> EndReason | None:
    """Return why a session ended, or None if it is active."""
    if row.ended_at is not None:
        return EndReason(row.end_reason or EndReason.BY_OWNER)
    if row.expires_at <= now:
        return EndReason.ABSOLUTE
    return EndReason.IDLE if row.last_seen_at <= now - settings.session_idle else None


def record_use(session: Session, session_id: int, *, now: dt.datetime) -> None:
    """Record that a session is in use, unless another request did so within the last minute."""
    session.execute(
        update(WebSession)
        .where(
            WebSession.id == session_id,
            WebSession.ended_at.is_(None),
            WebSession.last_seen_at <= now - LAST_USE_WRITE_INTERVAL,
        )
        .values(last_seen_at=now)
    )


def renew(session: Session, session_id: int, *, now: dt.datetime, confirmed: bool = False) -> str:
    """Give a session a new token and invalidate the old one. This is required whenever its rights grow."""
    token = secrets.token_urlsafe(32)
    values: dict[str, object] = {"token_hash": hash_token(token), "last_seen_at": now}
    if confirmed:
        values["confirmed_at"] = now
    session.execute(update(WebSession).where(WebSession.id == session_id).values(values))
    return token


def promote(session: Session, session_id: int, stage: SignInStage, *, now: dt.datetime, settings: Settings) -> str:
    """Advance a session to its next stage, and return its new token."""
    row = session.get_one(WebSession, session_id)
    if row.stage == SignInStage.CODE:
        row.expires_at = now + settings.session_absolute
        _record_sign_in(session, row.account_id, now)
    row.stage = stage
    session.flush()
    return renew(session, session_id, now=now, confirmed=True)


def update_permissions_stamp(session: Session, session_id: int, authority: str, *, now: dt.datetime) -> None:
    """Store a new permissions stamp, so that a session stays valid with its user's new capacities.

    This counts as a use, so that the stamp always describes the capacities at `last_seen_at`.
    """
    session.execute(update(WebSession).where(WebSession.id == session_id).values(authority=authority, last_seen_at=now))


def choose_capacity(session: Session, session_id: int, capacity: str) -> None:
    """Remember the position in which the person acts from now on."""
    session.execute(update(WebSession).where(WebSession.id == session_id).values(capacity=capacity))


def last_capacity(session: Session, account_id: int) -> str:
    """Return the capacity that the person last used in any browser, or an empty string."""
    query = select(WebSession.capacity).where(WebSession.account_id == account_id, WebSession.stage != SignInStage.CODE)
    return session.scalars(query.order_by(WebSession.last_seen_at.desc(), WebSession.id.desc()).limit(1)).first() or ""


def is_known_address(session: Session, login: str, address: str) -> bool:
    """Return whether a sign-in to this account has been completed from this IP address before."""
    return _KNOWN_ADDRESS_QUERY.scalar(session.connection(), {"name": login, "place": address}) is not None


def sessions_of(session: Session, account_id: int, *, now: dt.datetime, settings: Settings) -> Sequence[WebSession]:
    """Return the open sessions of an account, the latest first."""
    is_active = _is_active(now, settings)
    query = select(WebSession).where(
        WebSession.account_id == account_id, WebSession.stage != SignInStage.CODE, is_active
    )
    return session.scalars(query.order_by(WebSession.last_seen_at.desc(), WebSession.id.desc())).all()


def ended_sessions_of(
    session: Session, account_id: int, *, now: dt.datetime, settings: Settings, limit: int
) -> Sequence[WebSession]:
    """Return the latest sessions of an account that are over."""
    has_ended = ~_is_active(now, settings)
    query = select(WebSession).where(
        WebSession.account_id == account_id, WebSession.stage != SignInStage.CODE, has_ended
    )
    return session.scalars(query.order_by(WebSession.created_at.desc()).limit(limit)).all()


def end_session(session: Session, session_id: int, account_id: int, reason: EndReason, *, now: dt.datetime) -> bool:
    """End one session of an account, and return whether it was active. Another account's session is not touched."""
    return _end(session, and_(WebSession.id == session_id, WebSession.account_id == account_id), reason, now) > 0


def end_by_token(session: Session, token: str, reason: EndReason, *, now: dt.datetime) -> None:
    """End the session of a token, if it is active."""
    _end(session, WebSession.token_hash == hash_token(token), reason, now)


def end_all_sessions(
    session: Session, account_id: int, reason: EndReason, *, now: dt.datetime, keeping: int | None = None
) -> int:
    """End all sessions of an account except `keeping`, and return how many ended."""
    return end_sessions_of(session, [account_id], reason, now=now, keeping=keeping)


def end_sessions_of(
    session: Session, account_ids: Collection[int], reason: EndReason, *, now: dt.datetime, keeping: int | None = None
) -> int:
    """End all sessions of several accounts except `keeping`, and return how many ended."""
    condition = WebSession.account_id.in_(account_ids)
    return _end(session, condition if keeping is None else and_(condition, WebSession.id != keeping), reason, now)


def hash_token(token: str) -> str:
    """Return the hash under which a token is stored."""
    return hashlib.sha256(token.encode(errors="surrogatepass")).hexdigest()


def _record_sign_in(session: Session, account_id: int, now: dt.datetime) -> None:
    session.execute(update(Account).where(Account.id == account_id).values(last_sign_in_at=now))


def _find(session: Session, token: str, *, now: dt.datetime, settings: Settings) -> OpenSession | None:
    session.flush()
    parameters = {"token": hash_token(token), "now": now, "alive": now - settings.session_idle}
    row = _OPEN_SESSION_QUERY.row(session.connection(), parameters)
    return None if row is None else OpenSession(**{**row, "stage": SignInStage(row["stage"])})


def _is_active(now: dt.datetime, settings: Settings) -> ColumnElement[bool]:
    return _alive(now, now - settings.session_idle)


def _alive(now: Moment, used_since: Moment) -> ColumnElement[bool]:
    return and_(WebSession.ended_at.is_(None), WebSession.expires_at > now, WebSession.last_seen_at > used_since)


def _end(session: Session, condition: ColumnElement[bool], reason: EndReason, now: dt.datetime) -> int:
    statement = (
        update(WebSession)
        .where(condition, WebSession.ended_at.is_(None), WebSession.expires_at > now)
        .values(ended_at=now, end_reason=reason)
        .returning(WebSession.id)
    )
    return len(session.execute(statement).all())


_NOW: Final = bindparam("now", type_=UtcDateTime())
# Every request runs this statement, so it is prepared once. The columns are the fields of `OpenSession`.
_OPEN_SESSION_QUERY: Final = Prepared(
    select(
        WebSession.id,
        WebSession.account_id,
        Account.person_id,
        Account.login,
        Account.must_choose,
        WebSession.stage,
        WebSession.capacity,
        WebSession.authority,
        WebSession.created_at,
        WebSession.last_seen_at,
        WebSession.confirmed_at,
    )
    .join(Account, Account.id == WebSession.account_id)
    .where(
        WebSession.token_hash == bindparam("token"),
        _alive(_NOW, bindparam("alive", type_=UtcDateTime())),
        are_open(_NOW),
    )
)
_KNOWN_ADDRESS_QUERY: Final = Prepared(
    select(WebSession.id)
    .join(Account, Account.id == WebSession.account_id)
    .where(
        Account.login == bindparam("name"),
        WebSession.address == bindparam("place"),
        WebSession.stage != SignInStage.CODE,
    )
    .limit(1)
)
