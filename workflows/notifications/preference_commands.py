"""What a person sets for themselves: channels and hours, addresses, and plans that are muted for a while."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Final

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.core.errors import DomainError
from workflows.notifications.channels import Channel
from workflows.notifications.models import Address, Mute, Preference
from workflows.notifications.muting import keep_back
from workflows.notifications.preferences import Wishes, read_wishes
from workflows.organization.models import Person

LONGEST_SILENCE: Final = dt.timedelta(days=92)
LONGEST_REASON: Final = 500
MOST_ADDRESSES: Final = 10
MOST_MUTES: Final = 200


class MuteRefused(DomainError):
    """Expected a plan, a reason and an end within three months, but something is missing."""

    code = "mute_refused"


class TooManyAddresses(DomainError):
    """Expected at most ten addresses for messages, but there is no room for another."""

    code = "too_many_addresses"


def wishes_of(session: Session, person: str) -> Wishes:
    """Return what a person has chosen, else the usual."""
    return read_wishes(session.get(Preference, person))


def languages_of(session: Session, people: Collection[str]) -> dict[str, str]:
    """Return the language in which each of some people is written to."""
    chosen = {row.person_id: row for row in session.scalars(select(Preference).where(Preference.person_id.in_(people)))}
    return {person: read_wishes(chosen.get(person)).language for person in people}


def chosen_language(session: Session, person: str) -> str | None:
    """Return the language of a person; None while they have set nothing."""
    return session.scalar(select(Preference.language).where(Preference.person_id == person))


def save_language(session: Session, person: str, language: str, *, now: dt.datetime) -> None:
    """Write the language of a person, and leave all else as they have it."""
    session.execute(select(Person.id).where(Person.id == person).with_for_update(key_share=True))  # a double click
    save_wishes(session, person, replace(wishes_of(session, person), language=language), now=now)


def save_wishes(session: Session, person: str, wishes: Wishes, *, now: dt.datetime) -> None:
    """Write what a person has chosen; it counts for what they are told from now on."""
    row = session.get(Preference, person) or Preference(person_id=person)
    row.choices = json.dumps({kind: list(channels) for kind, channels in wishes.choices.items()}, sort_keys=True)
    row.digest = wishes.digest
    row.new_tasks = str(wishes.new_tasks)
    row.quiet_from = wishes.quiet.start.isoformat("minutes") if wishes.quiet is not None else None
    row.quiet_to = wishes.quiet.end.isoformat("minutes") if wishes.quiet is not None else None
    row.language = wishes.language
    row.changed_at = now
    session.add(row)
    session.flush()


def mutes_of(session: Session, person: str, now: dt.datetime) -> Sequence[Mute]:
    """Return about what a person wants to hear nothing today, the first to end first."""
    mine = select(Mute).where(Mute.person_id == person, Mute.until >= day_of(now))
    return session.scalars(mine.order_by(Mute.until, Mute.id).limit(MOST_MUTES)).all()


def mute(session: Session, person: str, business_key: str, *, reason: str, until: dt.date, now: dt.datetime) -> None:
    """Let a person hear nothing about a plan or cycle up to a day; saying it again replaces reason and end.

    What waits for the morning, or for the end of quiet hours, does not leave any more.

    Raises:
        MuteRefused: There is no reason, or the end lies in the past or further away than three months.
    """
    today = day_of(now)
    if not business_key or not reason.strip() or len(reason) > LONGEST_REASON:
        raise MuteRefused
    if not today <= until <= today + LONGEST_SILENCE:
        raise MuteRefused(f"Expected an end within three months, but found {until.isoformat()}.")
    unmute(session, person, business_key)
    session.add(Mute(person_id=person, business_key=business_key, reason=reason.strip(), until=until, created_at=now))
    session.flush()
    keep_back(session, person, business_key, now=now)


def unmute(session: Session, person: str, business_key: str) -> None:
    """Let a person hear of a plan or cycle again."""
    session.execute(delete(Mute).where(Mute.person_id == person, Mute.business_key == business_key))


def addresses_of(session: Session, person: str) -> Sequence[Address]:
    """Return the addresses of a person, the oldest first."""
    return session.scalars(select(Address).where(Address.person_id == person).order_by(Address.id)).all()


def add_address(
    session: Session,
    person: str,
    channel: Channel | str,
    *,
    lookup: str,
    address: str,
    now: dt.datetime,
    secret: str = "",
    name: str = "",
) -> Address:
    """Add an address of a person; one that is known already (by `lookup`) becomes theirs, whoever had it.

    Raises:
        TooManyAddresses: They have ten.
    """
    if len(addresses_of(session, person)) >= MOST_ADDRESSES:
        raise TooManyAddresses
    session.execute(delete(Address).where(Address.channel == str(channel), Address.lookup == lookup))
    made = Address(
        person_id=person, channel=str(channel), lookup=lookup, address=address, secret=secret, name=name, created_at=now
    )
    session.add(made)
    session.flush()
    return made


def remove_address(session: Session, person: str, address_id: int) -> bool:
    """Take an address of a person out; tells whether it was one of theirs."""
    found = session.scalar(select(Address).where(Address.id == address_id, Address.person_id == person))
    if found is None:
        return False
    session.delete(found)
    session.flush()
    return True
