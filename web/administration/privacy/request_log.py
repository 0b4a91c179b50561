"""Reads the log of exports and anonymisations."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.administration.privacy.models import PrivacyAction
from saanphaen.workflows.organization.positions.capacities import names_of_people


@dataclass(frozen=True, slots=True)
class LoggedRequest:
    """One export or anonymisation."""

    id: int
    at: dt.datetime
    is_erasure: bool
    person: str  # the present name or reference; empty for somebody who is not in the register
    actor: str  # empty for a command on the server
    reason: str | None  # None if the person downloaded their own data


def logged_requests(
    session: Session, *, limit: int, person_id: str | None = None, before: int | None = None
) -> list[LoggedRequest]:
    """Return the exports and anonymisations of one person or of everybody, the latest first."""
    query = select(PrivacyAction).where(PrivacyAction.kind.in_(("export", "anonymise")))
    if person_id is not None:
        query = query.where(PrivacyAction.person_id == person_id)
    if before is not None:
        query = query.where(PrivacyAction.id < before)
    actions = session.scalars(query.order_by(PrivacyAction.id.desc()).limit(limit)).all()
    names = names_of_people(session, {person for action in actions for person in (action.person_id, action.actor)})
    return [
        LoggedRequest(
            id=action.id,
            at=action.at,
            is_erasure=action.kind == "anonymise",
            person=names.get(action.person_id, ""),
            actor=names.get(action.actor, ""),
            reason=None if (action.reason, action.actor) == ("own", action.person_id) else action.reason,
        )
        for action in actions
    ]
