"""What became of invitations: until when each can be used, and whether its letter has left."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from web.accounts.invitees import wanted
from web.accounts.links import Purpose
from web.accounts.models import OneTimeLink
from workflows.notifications.kinds import MessageKind
from workflows.notifications.models import Delivery
from workflows.notifications.states import DeliveryState

_INVITATIONS: Final = Delivery.kind == str(MessageKind.INVITATION)


@dataclass(frozen=True, slots=True)
class Invited:
    """The latest invitation of one person."""

    ends_at: dt.datetime | None  # None: there was none, or it is swept
    letter: DeliveryState | None  # None: on paper
    trouble: str


def invitations_of(session: Session, persons: Mapping[str, int]) -> dict[str, Invited]:
    """Return the latest invitations of people, who are given with their accounts."""
    mine = (OneTimeLink.account_id.in_(persons.values()), OneTimeLink.purpose == Purpose.INVITATION)
    newest = select(func.max(OneTimeLink.id)).where(*mine).group_by(OneTimeLink.account_id)
    links = {link.account_id: link for link in session.scalars(select(OneTimeLink).where(OneTimeLink.id.in_(newest)))}
    letters = select(Delivery).where(Delivery.id.in_(_newest_letters(list(persons))))
    sent = {letter.person_id: letter for letter in session.scalars(letters)}
    found = {}
    for person, account in persons.items():
        link, letter = links.get(account), sent.get(person)
        is_its = link is not None and letter is not None and letter.created_at >= link.created_at
        found[person] = Invited(
            ends_at=link.ends_at if link is not None else None,
            letter=DeliveryState(letter.state) if letter is not None and is_its else None,
            trouble=letter.trouble if letter is not None and is_its else "",
        )
    return found


def count_letters(session: Session, area: str, now: dt.datetime) -> dict[DeliveryState, int]:
    """Count the letters to those of an area who are invited and have not come yet, by what became of them."""
    persons = wanted(session, now, area, None, invited=True).subquery()
    newest = _newest_letters(select(persons.c.id))
    found = select(Delivery.state, func.count()).where(Delivery.id.in_(newest)).group_by(Delivery.state)
    return {DeliveryState(state): count for state, count in session.execute(found)}


def _newest_letters(persons: Collection[str] | Select[str]) -> Select[int]:
    mine = select(func.max(Delivery.id)).where(_INVITATIONS, Delivery.person_id.in_(persons))
    return mine.group_by(Delivery.person_id)
