"""Who else has an address for mail: offices share some (saraban@…), others are a slip of whoever typed them."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Sequence
from typing import Final

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from workflows.organization.models import Person
from workflows.organization.positions.appointments import address_of

EMAIL_ADDRESS: Final = re.compile(r"[^@\s]{1,64}@[^@\s.]{1,63}(\.[^@\s.]{1,63}){1,5}")


def others_at(session: Session, email: str, at: dt.datetime, *, without: str = "", limit: int = 4) -> Sequence[str]:
    """Return the names of others who have this address and have not left, some of them."""
    there = select(Person.name).where(Person.email == address_of(email), Person.id != without)
    present = or_(Person.left_at.is_(None), Person.left_at > at)
    return session.scalars(there.where(present).order_by(Person.name_order, Person.id).limit(limit)).all()
