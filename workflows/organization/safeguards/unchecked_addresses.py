"""Finds the people whose email address a head supplied, and that no administrator has checked.

Whoever reads an address can use its account, and a head could have typed a mailbox of their own.
"""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.roles import needs_known_identity


def with_unchecked_address(session: Session, people: Collection[str]) -> set[str]:
    """Return the given people whose address is unchecked."""
    query = select(Person.id).where(Person.id.in_(people), Person.email_supplied_by != "")
    return set(session.scalars(query)) if people else set()


def needs_address_check(session: Session, person: str, positions: Collection[str]) -> bool:
    """Return whether a person may get one of these positions only with an administrator's approval."""
    return any(map(needs_known_identity, positions)) and bool(with_unchecked_address(session, [person]))
