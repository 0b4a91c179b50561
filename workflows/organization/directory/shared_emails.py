"""Finds people who have the same email address.

Offices share some addresses (saraban@…) on purpose, while other duplicates are typing mistakes.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.appointments import normalize_email


def others_with_email(
    session: Session, email: str, at: dt.datetime, *, excluded_person: str = "", limit: int = 4
) -> Sequence[str]:
    """Return the names of up to `limit` other people who have this email address and have not left."""
    query = select(Person.name).where(Person.email == normalize_email(email), Person.id != excluded_person)
    has_not_left = or_(Person.left_at.is_(None), Person.left_at > at)
    return session.scalars(query.where(has_not_left).order_by(Person.name_order, Person.id).limit(limit)).all()
