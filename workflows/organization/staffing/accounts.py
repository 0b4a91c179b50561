"""The interface through which staffing commands use the sign-in accounts that the host application stores."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import cache
from typing import TYPE_CHECKING, Final, Protocol, TypeAlias
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, event, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment, RegisterCorrection

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork


@dataclass(frozen=True, slots=True)
class AccountUpdates:
    """The effects of changed email addresses on accounts."""

    resent_to: Sequence[str] = ()  # the addresses that get a replacement for an open link
    unreachable: Sequence[str] = ()  # the names of people whose link was revoked without a replacement
    login: str = ""  # the new sign-in name, if exactly one address changed


Welcome: TypeAlias = "Callable[[UnitOfWork, Sequence[PositionAppointment]], None]"


class Accounts(Protocol):
    """The host's accounts."""

    @property
    def welcome(self) -> Welcome | None:
        """The function that invites newly appointed people, or None if appointments invite nobody."""

    def in_use(self, session: Session, people: Collection[str]) -> set[str]:
        """Return the given people who have started to use an account."""

    def revoke_links(self, uow: UnitOfWork, people: Collection[str]) -> None:
        """Revoke the open invitations and sign-in slips of these people, and cancel their queued emails."""

    def revoke_for_return(self, session: Session, person: str, now: dt.datetime) -> None:
        """End the links and sessions that somebody had when they left, so that their return does not revive them."""

    def update(self, uow: UnitOfWork, renamed: Collection[str], readdressed: Collection[str]) -> AccountUpdates:
        """Notify the owners of new names and addresses, and revoke the links that went to earlier addresses."""


_CONNECTED: Final[WeakKeyDictionary[Engine, Accounts]] = WeakKeyDictionary()


def connect_accounts(engine: ProcessEngine, accounts: Accounts) -> None:
    """Use these accounts in the commands of an engine."""
    with engine.reading() as read:
        _CONNECTED[read.session.connection().engine] = accounts
    _listen()


@cache
def _listen() -> None:
    event.listen(Session, "before_flush", _revoke_for_returns)


def _revoke_for_returns(session: Session, *_flush: object) -> None:
    """Tell the accounts of each past departure that is corrected, whichever command corrects it.

    A departure takes effect by its date alone, so no command can end the leaver's links and sessions at that moment.
    """
    for row in session.new:
        if not (isinstance(row, RegisterCorrection) and row.what == "left_at" and row.person_id and row.before):
            continue
        had_left = dt.datetime.fromisoformat(row.before) <= row.recorded_at
        if had_left and (accounts := connected_accounts(session)):
            accounts.revoke_for_return(session, row.person_id, row.recorded_at)


def connected_accounts(session: Session) -> Accounts | None:
    """Return the host's accounts, if it has connected any."""
    return _CONNECTED.get(session.connection().engine)


def account_users(session: Session, people: Collection[str]) -> set[str]:
    """Return the given people who use an account. If the host has connected no accounts, return all of them."""
    accounts = connected_accounts(session)
    return accounts.in_use(session, people) if accounts and people else set(people)


def without_terms(session: Session, people: Collection[str], now: dt.datetime) -> set[str]:
    """Return the given people who have no present or future appointment or acting order."""
    remaining = set(people)
    for table in (PositionAppointment, ActingOrder):
        lasts = or_(table.valid_to.is_(None), (table.valid_to > now) & (table.valid_to > table.valid_from))
        if remaining:
            remaining -= set(session.scalars(select(table.person_id).where(table.person_id.in_(remaining), lasts)))
    return remaining


def update_accounts(uow: UnitOfWork, *, renamed: Collection[str], readdressed: Collection[str]) -> AccountUpdates:
    """Pass changed names and email addresses on to the host's accounts."""
    accounts = connected_accounts(uow.session)
    return accounts.update(uow, renamed, readdressed) if accounts else AccountUpdates()
