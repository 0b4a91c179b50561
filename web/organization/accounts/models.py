"""The tables of accounts, sessions, second factors and lockouts (web_*). People are in the staff register."""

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

from saanphaen.engine import Base, UtcDateTime
from saanphaen.workflows.organization.models import MomentExpression, Person

BIG = BigInteger().with_variant(Integer(), "sqlite")


class Identity(Base):
    """A work account at a provider that is linked to an account here. It is never looked up by name."""

    __tablename__ = "web_identity"
    __table_args__ = (
        Index("ix_web_identity_subject", "subject", "issuer", unique=True),  # the lookup at sign-in
        Index("ix_web_identity_account_id", "account_id", "issuer", unique=True),
    )

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"))
    issuer: Mapped[str] = mapped_column(String(300))
    subject: Mapped[str] = mapped_column(String(255))  # the `sub` claim, or its hash: see subject_hashes
    shown: Mapped[str] = mapped_column(String(200))  # the email address or name to display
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
    """A person's account. Without a password hash, it cannot be signed in to with a password."""

    __tablename__ = "web_account"

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    person_id: Mapped[str] = mapped_column(String(64), unique=True)
    login: Mapped[str] = mapped_column(String(100), unique=True)  # lower case
    password_hash: Mapped[str | None] = mapped_column(String(200))
    # Whether somebody else knows the password, so that the owner must choose a new one first.
    must_choose: Mapped[bool] = mapped_column(default=False)
    # The hash of an email address that once identified only this account. It stays this account's sign-in name if other
    # people get the same address.
    address_mark: Mapped[str | None] = mapped_column(String(64))
    disabled_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())
    created_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    # None if no sign-in is on record. One that stops at the two-factor code does not count.
    last_sign_in_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())
    left_at: Mapped[dt.datetime | None] = column_property(  # when the person leaves or left, as the register says
        select(Person.left_at).where(Person.id == person_id).correlate_except(Person).scalar_subquery()
    )
    has_begun: Mapped[bool] = column_property(  # whether it has a password or a linked work account
        or_(
            password_hash.is_not(None),
            select(Identity.id).where(Identity.account_id == id).correlate_except(Identity).exists(),  # noqa: A003 (the column)
        )
    )

    def is_open(self, now: dt.datetime) -> bool:
        """Return whether the account may be signed in to. Every sign-in method checks this or `are_open`."""
        return self.disabled_at is None and (self.left_at is None or self.left_at > now)


def are_open(now: MomentExpression) -> ColumnElement[bool]:
    """Return the condition that an account is open: it was not closed, and its person has not left."""
    return and_(Account.disabled_at.is_(None), or_(Account.left_at.is_(None), Account.left_at > now))


@cache
def can_sign_in_query(*, demo: bool) -> Select[str]:
    """Return a query for the people who can sign in. In a demo, nobody needs a password."""
    usable = select(Account.person_id).where(Account.disabled_at.is_(None))
    return usable if demo else usable.where(Account.has_begun)


def closed_accounts_query() -> Select[str]:
    """Return a query for the people whose account is closed."""
    return select(Account.person_id).where(Account.disabled_at.is_not(None))


class WebSession(Base):
    """One signed-in browser. Its cookie holds a token, of which only the hash is stored.

    The row is kept for a while after the session ends, and records why it ended.
    """

    __tablename__ = "web_session"
    __table_args__ = (Index("ix_web_session_account_id", "account_id", "created_at"),)

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    token_hash: Mapped[str] = mapped_column(String(64), unique=True)
    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"))
    # The progress of the sign-in: see web.organization.accounts.credentials.sessions.SignInStage.
    stage: Mapped[str] = mapped_column(String(10))
    capacity: Mapped[str] = mapped_column(String(100))  # the position in which the person acts
    # a hash of the person's capacities: see permissions_stamp
    authority: Mapped[str] = mapped_column(String(64))
    created_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    last_seen_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())  # written once a minute at most
    confirmed_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())  # when the person last proved who they are
    expires_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())  # regardless of activity
    ended_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())
    end_reason: Mapped[str | None] = mapped_column(String(30))
    address: Mapped[str] = mapped_column(String(64))
    browser: Mapped[str] = mapped_column(String(100))  # such as "Chrome, Windows"


class SecondFactor(Base):
    """The encrypted secret of an account's authenticator. `last_step` prevents the reuse of a code."""

    __tablename__ = "web_second_factor"

    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"), primary_key=True)
    sealed: Mapped[str] = mapped_column(String(300))
    last_step: Mapped[int] = mapped_column(BIG)
    enabled_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())


class RecoveryCode(Base):
    """A code that replaces a lost authenticator. Its first part is the lookup handle, and the rest is hashed."""

    __tablename__ = "web_recovery_code"
    __table_args__ = (Index("ix_web_recovery_code_account_id", "account_id", "handle", unique=True),)

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"))
    handle: Mapped[str] = mapped_column(String(8))
    code_hash: Mapped[str] = mapped_column(String(200))
    used_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())


class OneTimeLink(Base):
    """A link that sets an account's password once. The row is kept for a while to record the outcome."""

    __tablename__ = "web_one_time_link"
    __table_args__ = (
        Index("ix_web_one_time_link_account_id", "account_id", "purpose"),
        Index("ix_web_one_time_link_ends_at", "ends_at"),  # finds expired links
    )

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    token_hash: Mapped[str] = mapped_column(String(64), unique=True)
    account_id: Mapped[int] = mapped_column(BIG, ForeignKey("web_account.id"))
    purpose: Mapped[str] = mapped_column(String(20))  # see web.organization.accounts.credentials.one_time_links.Purpose
    created_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    ends_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())
    used_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())
    replaced_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())  # by a newer one
    # Set by a restore that cannot know whether the link was used.
    suspended_at: Mapped[dt.datetime | None] = mapped_column(UtcDateTime())
    # the creator's account; None for the command line or self-service
    made_by: Mapped[int | None] = mapped_column(BIG)


class PasswordRequest(Base):
    """A request for a new password. The worker sends the email, so that the page responds to everybody alike."""

    __tablename__ = "web_password_request"

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    # None for an unknown name
    account_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("web_account.id"))
    asked_at: Mapped[dt.datetime] = mapped_column(UtcDateTime(), index=True)  # the worker looks for the earliest


class Throttle(Base):
    """The recent attempts in one bucket, such as a name or an IP address, and when the next is allowed."""

    __tablename__ = "web_throttle"
    __table_args__ = (
        Index("ix_web_throttle_free_at", "free_at"),
        Index("ix_web_throttle_account_id", "account_id"),
    )

    key: Mapped[str] = mapped_column(String(120), primary_key=True)
    account_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("web_account.id"))  # None: an address, or no account
    address: Mapped[str] = mapped_column(String(64))  # empty where attempts from everywhere are counted together
    attempts: Mapped[float] = mapped_column(Float())  # decreases over time
    at: Mapped[dt.datetime] = mapped_column(UtcDateTime())  # the time of the last attempt
    free_at: Mapped[dt.datetime] = mapped_column(UtcDateTime())


class AccountAction(Base):
    """An audit entry for an action on another person's account.

    Triggers protect the row. The only permitted change is the removal of names from its texts.
    """

    __tablename__ = "web_account_act"

    id: Mapped[int] = mapped_column(BIG, primary_key=True)
    person_id: Mapped[str] = mapped_column(String(64), index=True)  # the account's owner
    kind: Mapped[str] = mapped_column(String(20))  # an `AccountChangeKind`, or an action kind from account_log.py
    actor: Mapped[str] = mapped_column(String(64), index=True)
    approved_by: Mapped[str] = mapped_column(String(64), index=True)  # the actor, if there was no second person
    operator: Mapped[str] = mapped_column(Text())  # for the command line: who was logged in to the server
    reason: Mapped[str] = mapped_column(Text())
    at: Mapped[dt.datetime] = mapped_column(UtcDateTime(), index=True)
