"""Accounts that are in use have an owner, who is told whenever somebody else opens a way into one."""

from __future__ import annotations

import uuid
from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import SYSTEM, UnitOfWork
from web.accounts.models import Account
from workflows.notifications import MessageKind, Notice, notify
from workflows.notifications.kinds import WayIn


def owners_among(session: Session, persons: Collection[str]) -> set[str]:
    """Return those of some people who have begun to use an account; closing it for a while changes nothing of that."""
    return set(session.scalars(select(Account.person_id).where(Account.person_id.in_(persons), Account.has_begun)))


def tell_owners(uow: UnitOfWork, persons: Collection[str], what: WayIn, *, by: str) -> None:
    """Tell people at once who has opened a way into their accounts; the actor has approved it, or is that one."""
    who, approver = ("" if one == SYSTEM.id else one for one in (by, uow.actor.id))
    facts = {"what": str(what), "by": who, "approved_by": approver, "as": "concerned"}
    notices = [
        Notice(person_id=one, kind=MessageKind.WAY_IN, key=f"way-in:{uuid.uuid4().hex}", facts=facts, urgent=True)
        for one in sorted(set(persons) - {by})
    ]
    notify(uow.session, notices, now=uow.now)
