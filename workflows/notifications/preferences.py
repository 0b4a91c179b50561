"""A person's notification preferences: channels, timing and muted plans."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cache
from typing import Any, Final

from sqlalchemy import Executable, Row, bindparam, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.channels import EXTERNAL_CHANNELS, Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Address, Mute, Preference
from saanphaen.workflows.organization.models import Person

EVERY_KIND: Final = "*"
THAI: Final = "th"


@dataclass(frozen=True, slots=True)
class QuietHours:
    """The hours, in Thai time, during which nothing is sent. They may span midnight."""

    start: dt.time
    end: dt.time

    def covers(self, time: dt.time) -> bool:
        """Return whether a time of day is within the quiet hours."""
        if self.start <= self.end:
            return self.start <= time < self.end
        return time >= self.start or time < self.end


class NewTaskTiming(StrEnum):
    """When a person wants to be notified of new tasks."""

    AT_ONCE = "at_once"  # tasks that arrive together are sent as one message
    MORNING = "morning"  # in the morning digest
    LIST = "list"  # only in the inbox


@dataclass(frozen=True, slots=True, kw_only=True)
class NotificationPreferences:
    """A person's notification preferences. The defaults are email, with quiet hours at night.

    By default, new tasks are sent immediately because later work waits for them. Other non-urgent messages go into the
    digest.
    """

    choices: Mapping[str, tuple[Channel, ...]] = field(default_factory=lambda: {EVERY_KIND: (Channel.EMAIL,)})
    digest: bool = True
    new_tasks: NewTaskTiming = NewTaskTiming.AT_ONCE
    quiet: QuietHours | None = QuietHours(dt.time(20, 0), dt.time(7, 0))
    language: str = THAI

    def channels(self, kind: MessageKind) -> tuple[Channel, ...]:
        """Return the channels that the person has selected for a kind of message."""
        return self.choices.get(str(kind), self.choices.get(EVERY_KIND, ()))


@dataclass(frozen=True, slots=True, kw_only=True)
class RecipientSettings:
    """A person's available channels, their preferences and their muted plans."""

    open: frozenset[Channel]
    preferences: NotificationPreferences
    muted: frozenset[str]  # business keys


IN_APP_ONLY: Final = RecipientSettings(open=frozenset(), preferences=NotificationPreferences(), muted=frozenset())
"""The settings for a person who is not in the staff register and is notified only in the application."""


def load_recipient_settings(
    session: Session, persons: Collection[str], now: dt.datetime, *, include_departed: Collection[str] = ()
) -> dict[str, RecipientSettings]:
    """Load the notification settings of these people in one query.

    Unknown people are omitted, and so are those who have left, unless they are in `include_departed`.
    """
    parameters = {"persons": sorted(set(persons)), "left_too": list(include_departed), "now": now, "today": day_of(now)}
    rows = session.execute(_settings_query(with_departed=bool(include_departed)), parameters)
    return {row.id: _settings_from_row(row) for row in rows}


def parse_preferences(row: Row[Any] | Preference | None) -> NotificationPreferences:
    """Return the preferences in a database row, or the defaults if there is no row."""
    if row is None or row.choices is None:
        return NotificationPreferences()
    channels_by_kind = {
        kind: tuple(channel for channel in EXTERNAL_CHANNELS if channel in names)
        for kind, names in json.loads(row.choices).items()
    }
    quiet = None
    if row.quiet_from and row.quiet_to:
        quiet = QuietHours(dt.time.fromisoformat(row.quiet_from), dt.time.fromisoformat(row.quiet_to))
    new_tasks = NewTaskTiming(str(row.new_tasks))
    return NotificationPreferences(
        choices=channels_by_kind, digest=row.digest, new_tasks=new_tasks, quiet=quiet, language=row.language
    )


_PREFERENCE_COLUMNS: Final = (
    Preference.choices,
    Preference.digest,
    Preference.new_tasks,
    Preference.quiet_from,
    Preference.quiet_to,
    Preference.language,
)


@cache
def _settings_query(*, with_departed: bool) -> Executable:
    in_service = Person.left_at.is_(None) | (Person.left_at > bindparam("now"))
    addresses = select(func.aggregate_strings(Address.channel, ",")).where(Address.person_id == Person.id)
    mutes = select(func.aggregate_strings(Mute.business_key, "\n")).where(
        Mute.person_id == Person.id, Mute.until >= bindparam("today")
    )
    return (
        select(
            Person.id,
            Person.email,
            addresses.correlate(Person).scalar_subquery().label("channels"),
            mutes.correlate(Person).scalar_subquery().label("muted"),
            *_PREFERENCE_COLUMNS,
        )
        .join(Preference, Preference.person_id == Person.id, isouter=True)
        .where(
            Person.id.in_(bindparam("persons")),
            in_service | Person.id.in_(bindparam("left_too")) if with_departed else in_service,
        )
    )


def _settings_from_row(row: Row[Any]) -> RecipientSettings:
    names = set((row.channels or "").split(","))
    if row.email:
        names.add(Channel.EMAIL)
    muted = frozenset((row.muted or "").split("\n")) - {""}
    return RecipientSettings(
        open=frozenset(channel for channel in EXTERNAL_CHANNELS if channel in names),
        preferences=parse_preferences(row),
        muted=muted,
    )
