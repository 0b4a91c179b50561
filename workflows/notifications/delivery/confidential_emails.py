"""Letters that enclose what only their reader may see, such as a link to an account: by mail, at once, at any hour.

What is enclosed stands in the delivery, sealed, and is taken out as soon as the letter has left or never will.
"""

from __future__ import annotations

import datetime as dt
import json
import uuid
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import insert, update
from sqlalchemy.orm import Session

from workflows.notifications.channels import Channel
from workflows.notifications.kinds import MessageKind
from workflows.notifications.models import WAITING, Delivery, Notification
from workflows.notifications.states import DeliveryState

_D: Final = Delivery.__table__.c
_N: Final = Notification.__table__.c


@dataclass(frozen=True, slots=True, kw_only=True)
class Enclosed:
    """A letter to one person; `enclosed` is sealed by whoever writes and opened by whoever sends."""

    person_id: str
    kind: MessageKind
    facts: Mapping[str, object]
    enclosed: str


def purpose_of(person_id: str) -> str:
    """Return what is enclosed to a person is sealed for: in a letter to somebody else it does not open."""
    return f"letter to {person_id}"


def send_enclosed(session: Session, letters: Sequence[Enclosed], *, now: dt.datetime) -> None:
    """Let letters leave, each in place of an earlier one of its kind; in the person's list they stand as read."""
    if not letters:
        return
    key = f"letter:{uuid.uuid4()}"  # each is told, also where another one was a moment ago
    told = [
        {
            "person_id": letter.person_id,
            "kind": str(letter.kind),
            "key": key,
            "facts": json.dumps(dict(letter.facts), ensure_ascii=False),
            "created_at": now,
            "read_at": now,
        }
        for letter in letters
    ]
    numbers = {(row.person_id, row.kind): row.id for row in session.execute(_TELL, told)}
    leaving = [
        {
            "notification_id": numbers[letter.person_id, str(letter.kind)],
            "person_id": letter.person_id,
            "channel": str(Channel.EMAIL),
            "kind": str(letter.kind),
            "state": str(DeliveryState.WAITING),
            "digest": False,
            "created_at": now,
            "due_at": now,
            "attempts": 0,
            "trouble": "",
            "texts": "",
            "enclosed": letter.enclosed,
        }
        for letter in letters
    ]
    session.execute(insert(Delivery), leaving)
    again = (_D.person_id.in_({each.person_id for each in letters}), _D.kind.in_({str(each.kind) for each in letters}))
    lost = update(Delivery).where(_D.state == str(DeliveryState.DEAD), *again)
    session.execute(lost.values(state=str(DeliveryState.REPEATED)))


def take_back_enclosed(session: Session, persons: Collection[str], kind: MessageKind) -> None:
    """Let letters of a kind that are still on their way not leave: what they enclose opens nothing any more."""
    waiting = (WAITING, _D.state == str(DeliveryState.WAITING), _D.kind == str(kind), _D.person_id.in_(set(persons)))
    dropped = {"state": str(DeliveryState.DROPPED), "due_at": None, "enclosed": None, "trouble": "replaced"}
    session.execute(update(Delivery).where(*waiting).values(**dropped))


_TELL: Final = insert(Notification).returning(_N.id, _N.person_id, _N.kind)
