"""Reads and saves a person's notification preferences, channel addresses and muted plans."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Final

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.models import Address, Mute, Preference
from saanphaen.workflows.notifications.muting import cancel_muted_deliveries
from saanphaen.workflows.notifications.preferences import NotificationPreferences, parse_preferences
from saanphaen.workflows.organization.models import Person

MAX_MUTE_DURATION: Final = dt.timedelta(days=92)
MAX_ADDRESSES: Final = 10
MAX_MUTES: Final = 200


class MuteRefused(DomainError):
    """Expected a plan, a reason and an end within three months, but something is missing."""

    code = "mute_refused"
    user_message = N_("A plan can be muted for at most three months. Enter the plan, a reason and an end date.")


class TooManyAddresses(DomainError):
    """Expected at most ten addresses for messages, but there is no room for another."""

    code = "too_many_addresses"
    user_message = N_("You can have at most ten addresses. Remove one first.")


def get_preferences(session: Session, person: str) -> NotificationPreferences:
    """Return a person's notification preferences, or the defaults."""
    return parse_preferences(session.get(Preference, person))


def languages_of(session: Session, people: Collection[str]) -> dict[str, str]:
    """Return the notification language of each person."""
    stored = {row.person_id: row for row in session.scalars(select(Preference).where(Preference.person_id.in_(people)))}
    return {person: parse_preferences(stored.get(person)).language for person in people}


def chosen_language(session: Session, person: str) -> str | None:
    """Return a person's language, or None if they have not saved any preferences."""
    return session.scalar(select(Preference.language).where(Preference.person_id == person))


def save_language(session: Session, person: str, language: str, *, now: dt.datetime) -> None:
    """Save a person's language without changing their other preferences."""
    # Serialises double clicks.
    session.execute(select(Person.id).where(Person.id == person).with_for_update(key_share=True))
    save_preferences(session, person, replace(get_preferences(session, person), language=language), now=now)


def save_preferences(session: Session, person: str, preferences: NotificationPreferences, *, now: dt.datetime) -> None:
    """Save a person's preferences, which apply to notifications created from now on."""
    row = session.get(Preference, person) or Preference(person_id=person)
    row.choices = json.dumps({kind: list(channels) for kind, channels in preferences.choices.items()}, sort_keys=True)
    row.digest = preferences.digest
    row.new_tasks = str(preferences.new_tasks)
    row.quiet_from = preferences.quiet.start.isoformat("minutes") if preferences.quiet is not None else None
    row.quiet_to = preferences.quiet.end.isoformat("minutes") if preferences.quiet is not None else None
    row.language = preferences.language
    row.changed_at = now
    session.add(row)
    session.flush()


def mutes_of(session: Session, person: str, now: dt.datetime) -> Sequence[Mute]:
    """Return a person's active mutes, ordered by their end date."""
    query = select(Mute).where(Mute.person_id == person, Mute.until >= day_of(now))
    return session.scalars(query.order_by(Mute.until, Mute.id).limit(MAX_MUTES)).all()


def mute(session: Session, person: str, business_key: str, *, reason: str, until: dt.date, now: dt.datetime) -> None:
    """Mute a plan or cycle for a person until a given day. Muting it again replaces the reason and the end.

    Deliveries that are waiting for the morning or for the end of quiet hours are cancelled.

    Raises:
        MuteRefused: There is no reason, or the end lies in the past or further away than three months.
    """
    today = day_of(now)
    if not business_key or not reason.strip() or len(reason) > MAX_REASON_LENGTH:
        raise MuteRefused
    if not today <= until <= today + MAX_MUTE_DURATION:
        raise MuteRefused(f"Expected an end within three months, but found {until.isoformat()}.")
    unmute(session, person, business_key)
    session.add(Mute(person_id=person, business_key=business_key, reason=reason.strip(), until=until, created_at=now))
    session.flush()
    cancel_muted_deliveries(session, person, business_key, now=now)


def unmute(session: Session, person: str, business_key: str) -> bool:
    """Resume a person's notifications about a plan or cycle. Return whether it was muted."""
    removal = delete(Mute).where(Mute.person_id == person, Mute.business_key == business_key)
    return session.scalar(removal.returning(Mute.business_key)) is not None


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
    """Add an address for a person. An existing address with the same `lookup` is replaced, whoever owned it.

    Raises:
        TooManyAddresses: The person already has ten addresses.
    """
    if len(addresses_of(session, person)) >= MAX_ADDRESSES:
        raise TooManyAddresses
    session.execute(delete(Address).where(Address.channel == str(channel), Address.lookup == lookup))
    new_address = Address(
        person_id=person, channel=str(channel), lookup=lookup, address=address, secret=secret, name=name, created_at=now
    )
    session.add(new_address)
    session.flush()
    return new_address


def remove_address(session: Session, person: str, address_id: int) -> bool:
    """Remove an address if it belongs to the person, and return whether it did."""
    address = session.scalar(select(Address).where(Address.id == address_id, Address.person_id == person))
    if address is None:
        return False
    session.delete(address)
    session.flush()
    return True


def clear_channel(session: Session, person: str, channel: Channel | str) -> None:
    """Remove all of a person's addresses on a channel."""
    session.execute(delete(Address).where(Address.person_id == person, Address.channel == str(channel)))


def enable_channel(uow: UnitOfWork, person: str, channel: Channel) -> None:
    """Enable a newly added channel for all kinds of message. The person can then untick unwanted kinds."""
    preferences = get_preferences(uow.session, person)
    choices = {kind: tuple(dict.fromkeys([*channels, channel])) for kind, channels in preferences.choices.items()}
    save_preferences(uow.session, person, replace(preferences, choices=choices), now=uow.now)
