"""Queries the state of the audit anchors, for the anchoring job and the `doctor` command.

An anchor is a numbered, signed checkpoint of the audit log, which has one hash chain for each process instance.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection

from sqlalchemy import func, select, text
from sqlalchemy.orm import Session

from saanphaen.engine import EngineTables
from saanphaen.web.administration.audit.anchors.models import AnchorDelivery

_ANCHOR = EngineTables.anchors.c
_INSTANCE = EngineTables.instances.c
_LATEST = select(_ANCHOR.at).order_by(_ANCHOR.sequence.desc()).limit(1)
_LATEST_SEQUENCE = select(func.max(_ANCHOR.sequence))
_UNANCHORED_INSTANCE = select(_INSTANCE.id).where(text("NOT anchored")).limit(1)  # As the partial index spells it.


def latest_anchor_at(session: Session) -> dt.datetime | None:
    """Return when the last anchor was made."""
    anchored_at: dt.datetime | None = session.execute(_LATEST).scalar()
    return anchored_at


def latest_anchor_number(session: Session) -> int:
    """Return the sequence number of the latest anchor, or 0 if there is none."""
    return int(session.execute(_LATEST_SEQUENCE).scalar() or 0)


def has_unanchored_entries(session: Session) -> bool:
    """Return whether any hash chain has changed since it was last anchored."""
    return session.execute(_UNANCHORED_INSTANCE).first() is not None


def count_undelivered_anchors(session: Session, channels: Collection[str]) -> int:
    """Return how many anchors the slowest of these channels still has to send."""
    delivered = session.scalars(select(AnchorDelivery.delivered).where(AnchorDelivery.channel.in_(channels))).all()
    return latest_anchor_number(session) - min(delivered) if delivered else 0
