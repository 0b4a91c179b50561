"""The letters with links that an account was sent: when, to which address, and what became of each."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session

from web.text.notifications import DELIVERY_STATES, MESSAGE_KINDS, trouble_in_words
from workflows.notifications.channels import Channel
from workflows.notifications.delivery_log import facts_of
from workflows.notifications.kinds import OF_ACCOUNTS, MessageKind
from workflows.notifications.models import Delivery
from workflows.notifications.states import DeliveryState

SHOWN: Final = 5
_REMEDIES: Final[dict[DeliveryState, LazyString]] = {
    DeliveryState.WAITING: _l(
        "It will be sent within a few minutes. If not, check the “Health” page: the worker may have stopped."
    ),
    DeliveryState.SENT: _l(
        "The mail server accepted it. If the person cannot find it, check the address and ask them to look in their "
        "spam folder. Then send a new link or print a slip."
    ),
    DeliveryState.DEAD: _l("Correct the address on the person's page, then send a new link, or print a slip."),
    DeliveryState.DROPPED: _l("Send a new link, or print a slip."),
}


@dataclass(frozen=True, slots=True)
class SentLetter:
    """One letter in words."""

    kind: LazyString | str
    address: str  # empty where it is not known any more
    at: dt.datetime  # when it left; when it was written, where it has not
    state: DeliveryState
    state_words: LazyString
    trouble: LazyString | str


def letters_of(session: Session, person_id: str) -> Sequence[SentLetter]:
    """Return the last letters with links to the account of a person, the newest first."""
    of_accounts = Delivery.kind.in_([str(kind) for kind in OF_ACCOUNTS])
    mine = select(Delivery).where(Delivery.person_id == person_id, Delivery.channel == str(Channel.EMAIL), of_accounts)
    rows = session.scalars(mine.order_by(Delivery.id.desc()).limit(SHOWN)).all()
    facts = facts_of(session, rows)
    return [
        SentLetter(
            kind=MESSAGE_KINDS.get(MessageKind(row.kind), row.kind),
            address=str(facts[row.notification_id].get("to") or ""),
            at=row.sent_at or row.created_at,
            state=DeliveryState(row.state),
            state_words=DELIVERY_STATES[DeliveryState(row.state)],
            trouble=trouble_in_words(row.trouble),
        )
        for row in rows
    ]


def remedy_of(letters: Sequence[SentLetter]) -> LazyString:
    """Return what to do for somebody who says that no letter has come."""
    if not letters:
        return _l("No link has been emailed to this person. Send one now, or print a slip.")
    return _REMEDIES.get(letters[0].state, _REMEDIES[DeliveryState.DROPPED])
