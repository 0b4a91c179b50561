"""Tracks who has a draft open. Each open page sends a heartbeat, and entries without one expire."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Final

from sqlalchemy import delete, select

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.processes.drafts.models import DraftPresence

PRESENCE_TIMEOUT: Final = dt.timedelta(seconds=60)
"""How long a user counts as present after their last heartbeat. Pages send one every 20 seconds."""


def record_presence(uow: UnitOfWork, draft_id: int) -> None:
    """Record that the actor has a draft open."""
    # This raises an error if the draft does not exist.
    uow.drafts.get(draft_id)
    uow.session.execute(delete(DraftPresence).where(DraftPresence.seen_at < uow.now - PRESENCE_TIMEOUT))
    presence_key = {"draft_id": draft_id, "person_id": uow.actor.id}
    presence = uow.session.scalars(select(DraftPresence).filter_by(**presence_key)).first()
    if presence is None:
        uow.session.add(DraftPresence(**presence_key, seen_at=uow.now))
    else:
        presence.seen_at = uow.now


def people_present(read: UnitOfWork, draft_ids: Collection[int], *, without: str) -> dict[int, list[str]]:
    """Return the IDs of the people who have each draft open."""
    rows = read.session.execute(
        select(DraftPresence.draft_id, DraftPresence.person_id)
        .where(DraftPresence.draft_id.in_(draft_ids), DraftPresence.seen_at >= read.now - PRESENCE_TIMEOUT)
        .where(DraftPresence.person_id != without)
        .order_by(DraftPresence.draft_id, DraftPresence.person_id)
        .distinct()  # somebody who has it open twice is one person
    ).all()
    present: dict[int, list[str]] = {}
    for row in rows:
        present.setdefault(row.draft_id, []).append(row.person_id)
    return present
