"""Limits the rate of public opinions. Opinions over a limit are held for a moderator.

The opinions that one counter holds form a flood, and store that counter's random label as `burst`.

Each kind of `Doubt` has its own counters, and an opinion that one limit holds does not count towards the next. A flood
therefore does not use up the limit of other people in its network, and their opinions do not get its label.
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

from saanphaen.engine import Prepared
from saanphaen.workflows.core.calendar import day_of, end_of
from saanphaen.workflows.participation.opinions.models import Counter, Receipt
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion
from saanphaen.workflows.plans.states import OpinionState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# These three factors multiply the limit for one sender.
_NETWORK_FACTOR: Final = 10
_DOUBTFUL_NETWORK_FACTOR: Final = 2
_FLOOD_FACTOR: Final = 3
_BATCH_SIZE: Final = 1_000


class Doubt(StrEnum):
    """A reason for holding an opinion, other than sensitive content in its text."""

    NO_FORM = "no_form"  # the opinion was not sent from this site's form
    # The form came without a valid proof of work.
    NO_WORK = "no_work"
    REPLAYED = "replayed"
    NETWORK = "network"
    SAME_TEXT = "same_text"
    CORRECTED = "corrected"  # after it was withheld


@dataclass(frozen=True, slots=True)
class SubmissionSource:
    """The keys that identify an opinion's origin for one round and day, with the limits for that day."""

    sender: str  # one kind of browser in one network
    network: str
    max_per_sender: int
    max_same_text: int  # the same text on the same subject, from any source


class RateLimitVerdict(NamedTuple):
    """The reason for holding an opinion, if any, and the label of the counter that decided."""

    doubt: Doubt | None
    label: str
    shows_flood: bool = False  # if true, the sender's earlier opinions are also held


def count_submission(
    session: Session, source: SubmissionSource, *, text_key: str, doubt: Doubt | None, now: dt.datetime
) -> RateLimitVerdict:
    """Count an opinion towards the limits for its sender, its text and its network.

    A sender that reaches three times its limit counts as a flood, unless `doubt` already holds its opinions.
    """
    connection = session.connection()
    day = day_of(now)

    def increment(source_key: str) -> tuple[int, str]:
        counter = {
            "key": f"{day}:{doubt or ''}:{source_key}",
            "label": secrets.token_hex(8),
            "sent": 1,
            "ends_at": end_of(day),
        }
        row = _INCREMENT[connection.dialect.name].row(connection, counter)
        assert row is not None
        return row["sent"], row["label"]

    sent, sender_label = increment(source.sender)
    if sent > source.max_per_sender:
        return RateLimitVerdict(
            doubt or Doubt.NETWORK, sender_label, not doubt and sent == source.max_per_sender * _FLOOD_FACTOR
        )
    if not doubt:
        sent, label = increment(text_key)
        if sent > source.max_same_text:
            return RateLimitVerdict(Doubt.SAME_TEXT, label)
    sent, label = increment(source.network)
    if sent > source.max_per_sender * (_DOUBTFUL_NETWORK_FACTOR if doubt else _NETWORK_FACTOR):
        return RateLimitVerdict(doubt or Doubt.NETWORK, label)
    return RateLimitVerdict(doubt, sender_label)


def hold_start_of_flood(session: Session, label: str) -> None:
    """Hold the opinions that arrived before a flood was detected, unless a moderator has worked on them."""
    is_in_flood = Opinion.id.in_(select(Receipt.opinion_id).where(Receipt.counter == label))
    untouched = (Opinion.group_id.is_(None), Opinion.public_text.is_(None), Opinion.held_for == "")
    state = case((IS_ADMITTED, OpinionState.HELD.value), else_=Opinion.state)
    session.execute(
        update(Opinion).where(is_in_flood, *untouched).values(state=state, held_for=Doubt.NETWORK, burst=label)
    )


class Forgetting:
    """The scheduled job that purges counters after their day, so that no IP address can be traced from them."""

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the first counter ends."""
        ends_at: dt.datetime | None = session.scalar(select(func.min(Counter.ends_at)))
        return ends_at

    def run(self, uow: UnitOfWork) -> int:
        """Delete a batch of expired counters, and return their number."""
        ended = select(Counter.label).where(Counter.ends_at <= uow.now).limit(_BATCH_SIZE)
        return len(uow.session.scalars(delete(Counter).where(Counter.label.in_(ended)).returning(Counter.label)).all())


def _prepare_increment(insert: Callable[..., Any]) -> Prepared:
    statement = insert(Counter)
    upsert = statement.on_conflict_do_update(
        index_elements=["key"], set_={"sent": Counter.sent + statement.excluded.sent}
    )
    return Prepared(upsert.returning(Counter.sent, Counter.label))


_INCREMENT: Final = {"sqlite": _prepare_increment(sqlite.insert), "postgresql": _prepare_increment(postgresql.insert)}
