"""How a person wants to be told: by which channels, when, and about what not for a while."""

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

from workflows.core.calendar import day_of
from workflows.notifications.channels import OUTWARD, Channel
from workflows.notifications.kinds import MessageKind
from workflows.notifications.models import Address, Mute, Preference
from workflows.organization.models import Person

EVERY_KIND: Final = "*"
THAI: Final = "th"


@dataclass(frozen=True, slots=True)
class Quiet:
    """Hours of the day, in Thailand, in which nothing leaves; they may reach over midnight."""

    start: dt.time
    end: dt.time

    def covers(self, time: dt.time) -> bool:
        """Tell whether a time of the day is quiet."""
        if self.start <= self.end:
            return self.start <= time < self.end
        return time >= self.start or time < self.end


class NewTasks(StrEnum):
    """When somebody wants to be told that a task has come to them."""

    AT_ONCE = "at_once"  # many at a time are one message
    MORNING = "morning"  # with the summary
    LIST = "list"  # they look into the application by themselves


@dataclass(frozen=True, slots=True, kw_only=True)
class Wishes:
    """What a person has chosen; as it stands here, the usual: e-mail, silence at night.

    New tasks come at once, for the next one waits until they are done; all that is not urgent in a summary.
    """

    choices: Mapping[str, tuple[Channel, ...]] = field(default_factory=lambda: {EVERY_KIND: (Channel.EMAIL,)})
    digest: bool = True
    new_tasks: NewTasks = NewTasks.AT_ONCE
    quiet: Quiet | None = Quiet(dt.time(20, 0), dt.time(7, 0))
    language: str = THAI

    def channels(self, kind: MessageKind) -> tuple[Channel, ...]:
        """Return by which channels the person wants messages of a kind."""
        return self.choices.get(str(kind), self.choices.get(EVERY_KIND, ()))


@dataclass(frozen=True, slots=True, kw_only=True)
class Reach:
    """By which channels a person can be reached today, what they have chosen, and what is muted."""

    open: frozenset[Channel]
    wishes: Wishes
    muted: frozenset[str]  # business keys


NOWHERE: Final = Reach(open=frozenset(), wishes=Wishes(), muted=frozenset())
"""Somebody of whom the organisation knows nothing: told in the application only."""


def reach_of(
    session: Session, persons: Collection[str], now: dt.datetime, *, left_too: Collection[str] = ()
) -> dict[str, Reach]:
    """Return how these persons can be reached, in one question.

    Unknown ones are missing, and so are those who have left, unless they are among `left_too`.
    """
    asked = {"persons": sorted(set(persons)), "left_too": list(left_too), "now": now, "today": day_of(now)}
    found = session.execute(_of_reach(with_left=bool(left_too)), asked)
    return {row.id: _reach(row) for row in found}


def read_wishes(row: Row[Any] | Preference | None) -> Wishes:
    """Return what stands in a row of preferences; without one, the usual."""
    if row is None or row.choices is None:
        return Wishes()
    chosen = {
        kind: tuple(channel for channel in OUTWARD if channel in names)
        for kind, names in json.loads(row.choices).items()
    }
    quiet = None
    if row.quiet_from and row.quiet_to:
        quiet = Quiet(dt.time.fromisoformat(row.quiet_from), dt.time.fromisoformat(row.quiet_to))
    # Who chose before there was this choice gets new tasks with everything else that is not urgent.
    usual = NewTasks.MORNING if row.digest else NewTasks.AT_ONCE
    new_tasks = NewTasks(row.new_tasks) if row.new_tasks else usual
    return Wishes(choices=chosen, digest=row.digest, new_tasks=new_tasks, quiet=quiet, language=row.language)


_CHOSEN: Final = (
    Preference.choices, Preference.digest, Preference.new_tasks, Preference.quiet_from, Preference.quiet_to,
    Preference.language,
)  # fmt: skip


@cache
def _of_reach(*, with_left: bool) -> Executable:
    there = Person.left_at.is_(None) | (Person.left_at > bindparam("now"))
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
            *_CHOSEN,
        )
        .join(Preference, Preference.person_id == Person.id, isouter=True)
        .where(
            Person.id.in_(bindparam("persons")), there | Person.id.in_(bindparam("left_too")) if with_left else there
        )
    )


def _reach(row: Row[Any]) -> Reach:
    names = set((row.channels or "").split(","))
    if row.email:
        names.add(Channel.EMAIL)
    muted = frozenset((row.muted or "").split("\n")) - {""}
    return Reach(open=frozenset(c for c in OUTWARD if c in names), wishes=read_wishes(row), muted=muted)
