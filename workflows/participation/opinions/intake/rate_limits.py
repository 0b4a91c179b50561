"""Counters against stuffing: what goes beyond them is held, under one label for a flood.

Each kind of doubt has counters of its own, and what one counter holds never reaches the next. So a flood uses up
nothing of what other people in its network may send, and they do not stand under its label.
"""

from __future__ import annotations

import datetime as dt
import secrets
from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import case, delete, func, select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from engine import Prepared
from workflows.core.calendar import day_of, end_of
from workflows.participation.opinions.models import Counter, Receipt
from workflows.plans.models import IS_IN, Opinion
from workflows.plans.states import OpinionState

if TYPE_CHECKING:
    from engine import UnitOfWork

# These three are multiples of what one sender may send.
_OF_NETWORK: Final = 10
_DOUBTFUL_OF_NETWORK: Final = 2
_PLAINLY_A_FLOOD: Final = 3
_AT_ONCE: Final = 1_000


class Doubt(StrEnum):
    """Why an opinion is held, beside the marks in its text."""

    NO_FORM = "no_form"  # no page of ours has sent it
    NO_WORK = "no_work"
    REPLAYED = "replayed"
    NETWORK = "network"
    SAME_TEXT = "same_text"
    CORRECTED = "corrected"  # after it was withheld


@dataclass(frozen=True, slots=True)
class Source:
    """Where an opinion comes from, in marks that hold for one round and day, and how much may come in that time."""

    sender: str  # one kind of browser in one network
    network: str
    most: int  # of a sender
    most_alike: int  # of the same words on the same thing, from anywhere


class Counted(NamedTuple):
    """What the counters say of an opinion."""

    doubt: Doubt | None
    label: str
    shows_flood: bool = False  # then what its sender has got in before is doubtful too


def count(session: Session, source: Source, *, words: str, doubt: Doubt | None, now: dt.datetime) -> Counted:
    """Count an opinion by its sender, by the mark of its words and by its network."""
    connection, day = session.connection(), day_of(now)

    def add(mark: str) -> tuple[int, str]:
        new = {"key": f"{day}:{doubt or ''}:{mark}", "label": secrets.token_hex(8), "sent": 1, "ends_at": end_of(day)}
        row = _ADD[connection.dialect.name].row(connection, new)
        assert row is not None
        return row["sent"], row["label"]

    sent, own = add(source.sender)
    if sent > source.most:
        return Counted(doubt or Doubt.NETWORK, own, not doubt and sent == source.most * _PLAINLY_A_FLOOD)
    if not doubt:
        sent, label = add(words)
        if sent > source.most_alike:
            return Counted(Doubt.SAME_TEXT, label)
    sent, label = add(source.network)
    if sent > source.most * (_DOUBTFUL_OF_NETWORK if doubt else _OF_NETWORK):
        return Counted(doubt or Doubt.NETWORK, label)
    return Counted(doubt, own)


def hold_beginning(session: Session, label: str) -> None:
    """Hold what came before a flood could be known for one, unless a person has worked on it."""
    its = Opinion.id.in_(select(Receipt.opinion_id).where(Receipt.counter == label))
    untouched = (Opinion.group_id.is_(None), Opinion.public_text.is_(None), Opinion.held_for == "")
    state = case((IS_IN, OpinionState.HELD.value), else_=Opinion.state)
    session.execute(update(Opinion).where(its, *untouched).values(state=state, held_for=Doubt.NETWORK, burst=label))


class Forgetting:
    """A duty of the engine: counters go when their day ends, and with them all that could lead to an address."""

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the first counter ends."""
        found: dt.datetime | None = session.scalar(select(func.min(Counter.ends_at)))
        return found

    def run(self, uow: UnitOfWork) -> int:
        """Remove some that have ended."""
        ended = select(Counter.label).where(Counter.ends_at <= uow.now).limit(_AT_ONCE)
        return len(uow.session.scalars(delete(Counter).where(Counter.label.in_(ended)).returning(Counter.label)).all())


def _adding(insert: Callable[..., Any]) -> Prepared:
    new = insert(Counter)
    added = new.on_conflict_do_update(index_elements=["key"], set_={"sent": Counter.sent + new.excluded.sent})
    return Prepared(added.returning(Counter.sent, Counter.label))


_ADD: Final = {"sqlite": _adding(sqlite.insert), "postgresql": _adding(postgresql.insert)}
