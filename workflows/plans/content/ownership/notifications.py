"""Tells the holders of a position that an assigned part was submitted or withdrawn."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.plans.models import Document


def part_notice_key(instance_id: str, at: dt.datetime) -> str:
    """Return the key by which a notification about a part can be withdrawn."""
    return f"part:{instance_id}:{at.astimezone(dt.UTC).isoformat()}"


def notify_about_part(
    session: Session, document: Document, position: str, facts: dict[str, str], *, instance_id: str, now: dt.datetime
) -> None:
    """Notify the holders of a position that a part was submitted or withdrawn."""
    notice_facts = {"business_key": document.plan_key, "group": position, "as": "concerned", **facts}
    people = sorted({holder.person for holder in holders_of_any(session, [position], now)})
    key = part_notice_key(instance_id, now)
    notify(
        session,
        [Notice(person_id=person_id, kind=MessageKind.PLAN_PART, key=key, facts=notice_facts) for person_id in people],
        now=now,
    )
