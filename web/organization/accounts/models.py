"""Accounts, their sessions, second factors and waiting times (web_*); who the people are stands in the organisation."""

from __future__ import annotations

import datetime as dt
from functools import cache

from sqlalchemy import (
    BigInteger,
    ColumnElement,
    Float,
    ForeignKey,
    Index,
    Integer,
    Select,
    String,
    Text,
    and_,
    or_,
    select,
)
from sqlalchemy.orm import Mapped, column_property, mapped_column

from engine import Base, UtcDateTime
from workflows.organization.models import At, Person

BIG = BigInteger().with_variant(Integer(), "sqlite")


class Identity(Base):
    """The account of a person at a provider, which opens the account here; never found by a name."""

    __tablename__ = "web_identity"
    __table_args__ = (
        Index("ix_web_identity_subject", "subject", "issuer", unique=True),  # who comes from there
        Index("ix_web_identity_account_id", "account_id", "issuer", unique=True),
    )

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"))
    issuer: Mapped[str] = mapped_column(String(300))
    subject: Mapped[str] = mapped_column(String(255))  # the `sub` claim, or its hash: see subject_hashes
    shown: Mapped[str] = mapped_column(String(200))  # as what people know it: an address, a name there
    linked_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    used_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())


class SubjectKey(Base):
    """A random key that hashes subjects. It is encrypted with the installation's key."""

    __tablename__ = "web_subject_key"

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    sealed: Mapped[str] = mapped_column(Text())


class AuthTimeException(Base):
    """A provider that was in use before `auth_time` became required."""

    __tablename__ = "web_auth_time_exception"

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    issuer: Mapped[str] = mapped_column(Text())
    client_id: Mapped[str | None] = mapped_column(Text())  # None until the settings have been read


class Account(Base):
    """The right of a person to sign in; without a password hash nobody can sign in by password."""

    __tablename__ = "web_account"

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    person_id: Mapped[str] = mapped_column(String(64), unique=True)
    login: Mapped[str] = mapped_column(String(100), unique=True)  # lower case
    password_hash: Mapped[str | None] = mapped_column(String(200))
    must_choose: Mapped[bool] = mapped_column(
        default=False
    )  # somebody else knows the password: another one comes first
    # A hash of the address that led to this account alone: it goes on doing so when others get the same one.
    address_mark: Mapped[str | None] = mapped_column(String(64))
    disabled_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())
    created_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    left_at: Mapped[dt.datetime | None] = column_property(  # when the person leaves or left, as the register says
        select(Person.left_at).where(Person.id == person_id).correlate_except(Person).scalar_subquery()
    )
    has_begun: Mapped[bool] = column_property(  # whether something opens it: a password, or an account of the office
        or_(
            password_hash.is_not(None),
            select(Identity.id).where(Identity.account_id == id).correlate_except(Identity).exists(),  # noqa: A003 (the column)
        )
    )

    def is_open(self, now: dt.datetime) -> bool:
        """Tell whether somebody may be let in; everything that opens an account asks here, or `are_open`."""
        return self.disabled_at is None and (self.left_at is None or self.left_at > now)


def are_open(now: At) -> ColumnElement[bool]:
    """Return the condition that an account is open: it was not closed, and its person has not left."""
    return and_(Account.disabled_at.is_(None), or_(Account.left_at.is_(None), Account.left_at > now))


@cache
def who_signs_in(*, demo: bool) -> Select[str]:
    """Return the question who can sign in; in a demo nobody needs a password for that."""
    usable = select(Account.person_id).where(Account.disabled_at.is_(None))
    return usable if demo else usable.where(Account.has_begun)


def whose_is_closed() -> Select[str]:
    """Return the question whose account is closed."""
    return select(Account.person_id).where(Account.disabled_at.is_not(None))


class WebSession(Base):
    """One signed-in browser; the cookie holds a token of which only the hash stands here.

    The row stays for a while when the session is over, and says why it ended.
    """

    __tablename__ = "web_session"
    __table_args__ = (Index("ix_web_session_account_id", "account_id", "created_at"),)

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    token_hash: Mapped[str] = mapped_column(String(64), unique=True)
    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"))
    stage: Mapped[str] = mapped_column(
        String(10)
    )  # what is still missing: see web.organization.accounts.credentials.sessions.Stage
    capacity: Mapped[str] = mapped_column(String(100))  # the position in which the person acts
    authority: Mapped[str] = mapped_column(String(64))  # a hash of all that the person might act in when it began
    created_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    last_seen_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())  # written once a minute at most
    confirmed_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())  # when the person last proved who they are
    expires_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())  # whatever happens
    ended_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())
    end_reason: Mapped[str | None] = mapped_column(String(30))
    address: Mapped[str] = mapped_column(String(64))
    browser: Mapped[str] = mapped_column(String(100))  # in words


class SecondFactor(Base):
    """The shared secret of an account's authenticator, encrypted; a code's step is used once."""

    __tablename__ = "web_second_factor"

    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"), primary_key=True)
    sealed: Mapped[str] = mapped_column(String(300))
    last_step: Mapped[int] = mapped_column(BIG)
    enabled_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())


class RecoveryCode(Base):
    """One of the codes that stand in for a lost authenticator: its first part to find it, the rest hashed."""

    __tablename__ = "web_recovery_code"
    __table_args__ = (Index("ix_web_recovery_code_account_id", "account_id", "handle", unique=True),)

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"))
    handle: Mapped[str] = mapped_column(String(8))
    code_hash: Mapped[str] = mapped_column(String(200))
    used_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())


class OneTimeLink(Base):
    """A link that sets the password of an account once; the row stays for a while and says what became of it."""

    __tablename__ = "web_one_time_link"
    __table_args__ = (
        Index("ix_web_one_time_link_account_id", "account_id", "purpose"),
        Index("ix_web_one_time_link_ends_at", "ends_at"),  # what is over its time
    )

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    token_hash: Mapped[str] = mapped_column(String(64), unique=True)
    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"))
    purpose: Mapped[str] = mapped_column(String(20))  # see web.organization.accounts.credentials.one_time_links.Purpose
    created_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    ends_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    used_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())
    replaced_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())  # by a newer one
    made_by: Mapped[int | None] = mapped_column(BIG)  # the account of who made it; none: the command, or its owner


class PasswordRequest(Base):
    """Somebody has asked for a new password; the worker sends the letter, so that the page answers everybody alike."""

    __tablename__ = "web_password_request"

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    account_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("web_account.id"))  # None: nobody has the name
    asked_at: Mapped[dt.datetime] = mapped_column(UtcDateTime(), index=True)  # the worker looks for the earliest


class Throttle(Base):
    """How many attempts were made lately in one bucket (a name, an address, …), and until when the next must wait."""

    __tablename__ = "web_throttle"
    __table_args__ = (
        Index("ix_web_throttle_free_at", "free_at"),
        Index("ix_web_throttle_account_id", "account_id"),
    )

    key: Mapped[str] = mapped_column(String(120), primary_key=True)
    account_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("web_account.id"))  # None: an address, or no account
    address: Mapped[str] = mapped_column(String(64))  # empty where attempts from everywhere are counted together
    attempts: Mapped[float] = mapped_column(Float())  # falls with time
    at: Mapped[dt.datetime] = mapped_column(UtcDateTime())  # of the last attempt
    free_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())


class AccountAct(Base):
    """What somebody has done with the account of another; triggers let it stay, and only names leave its texts."""

    __tablename__ = "web_account_act"

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    person_id: Mapped[str] = mapped_column(String(64), index=True)  # whose account
    kind: Mapped[str] = mapped_column(String(20))  # WayIn, or web.organization.accounts.acts.Deed
    actor: Mapped[str] = mapped_column(String(64), index=True)
    approved_by: Mapped[str] = mapped_column(String(64), index=True)  # the actor, where one did it alone
    operator: Mapped[str] = mapped_column(Text())  # of a command: who was signed in to the machine
    reason: Mapped[str] = mapped_column(Text())
    at: Mapped[dt.datetime] = mapped_column(UtcDateTime(), index=True)
