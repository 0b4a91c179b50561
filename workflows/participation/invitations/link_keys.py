"""Keeps the codes of personal links when the secret key is replaced, or changes them all after a breach.

A link is created without the key, so `LinkKey` records which key is in use. When another key appears, the existing
links are marked with the earlier one. They move to the new key as soon as the earlier key is configured beside it.
"""

from __future__ import annotations

import datetime as dt
import hmac
from collections.abc import Collection
from typing import Final, NamedTuple

from sqlalchemy import func, select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.invitations import links
from saanphaen.workflows.participation.invitations.models import InviteeContact, LinkKey, PersonalLink

_ONLY_ROW: Final = 1


class LinkCounts(NamedTuple):
    """The numbers of links whose printed code the current secret key does not give."""

    movable: int  # their key is still configured
    lost: int  # their key is not, and they would otherwise be valid


def needs_adoption(session: Session, secret: str, earlier_secrets: Collection[str]) -> bool:
    """Return whether `adopt_key` would change anything. It only reads, so a service can start on a full disk."""
    known = [_fingerprint(key) for key in (secret, *earlier_secrets)]
    movable = select(PersonalLink.id).where(PersonalLink.earlier_key.in_(known)).limit(1)
    return session.scalar(select(LinkKey.fingerprint)) != _fingerprint(secret) or session.scalar(movable) is not None


def is_other_key_in_use(session: Session, keys: Collection[str]) -> bool:
    """Return whether a secret key is recorded that is none of these."""
    recorded = session.scalar(select(LinkKey.fingerprint))
    return recorded is not None and recorded not in map(_fingerprint, keys)


def adopt_key(session: Session, secret: str, earlier_secrets: Collection[str]) -> int:
    """Record the secret key in use, move the links of the earlier keys to it, and return how many moved."""
    current = _fingerprint(secret)
    insert = postgresql.insert if session.get_bind().dialect.name == "postgresql" else sqlite.insert
    session.execute(insert(LinkKey).values(id=_ONLY_ROW, fingerprint=current).on_conflict_do_nothing())
    # Services start together. The lock lets only one of them move each link.
    recorded = session.get_one(LinkKey, _ONLY_ROW, with_for_update=True, populate_existing=True)
    if recorded.fingerprint != current:
        session.execute(update(PersonalLink).filter_by(earlier_key=None).values(earlier_key=recorded.fingerprint))
        recorded.fingerprint = current
    known = {_fingerprint(key): key for key in (secret, *earlier_secrets)}
    movable = session.scalars(select(PersonalLink).where(PersonalLink.earlier_key.in_(known)).with_for_update()).all()
    for link in movable:
        links.move_to_key(link, known[link.earlier_key or current], secret)
    return len(movable)


def count_links_of_other_keys(
    session: Session, secret: str, earlier_secrets: Collection[str], now: dt.datetime
) -> LinkCounts:
    """Count the links that `adopt_key` would move, and those that it could not."""
    needed_key = func.coalesce(PersonalLink.earlier_key, select(LinkKey.fingerprint).scalar_subquery())
    is_movable = needed_key.in_([_fingerprint(key) for key in earlier_secrets])
    query = select(func.count()).select_from(PersonalLink).where(needed_key != _fingerprint(secret))
    lost = query.where(~is_movable, PersonalLink.revoked_at.is_(None), PersonalLink.expires_at > now)
    return LinkCounts(session.scalars(query.where(is_movable)).one(), session.scalars(lost).one())


def change_all_codes(session: Session) -> int:
    """Give every link a new code, and return their number. No invitee then counts as having been emailed theirs."""
    all_links = session.scalars(select(PersonalLink).with_for_update()).all()
    for link in all_links:
        links.change_code(link)
    session.execute(update(InviteeContact).values(sent_at=None))
    return len(all_links)


def _fingerprint(secret: str) -> str:
    return hmac.digest(secret.encode(), b"key of personal links", "sha256")[:16].hex()
