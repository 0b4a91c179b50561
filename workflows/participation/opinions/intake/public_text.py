"""A person reads a text and says in which words the public may read it, if at all."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import ColumnElement, func, select, update
from sqlalchemy.orm import Session

from workflows.core.personal_data.masking import PUBLIC, STAFF
from workflows.participation.opinions.intake.moderation import numbered
from workflows.participation.opinions.listing import firsts
from workflows.participation.opinions.register import LONGEST
from workflows.participation.opinions.rounds import Round, check_drafter, lock, note
from workflows.plans.access.partner_masking import veil_of
from workflows.plans.models import IS_IN, Opinion

if TYPE_CHECKING:
    from engine import UnitOfWork

LONGEST_PUBLIC: Final = 2 * LONGEST  # a veil may be longer than what it covers
UNREAD: Final = Opinion.public_text.is_(None)


class Release(NamedTuple):
    """The public words of an opinion as it was `seen`, and of those that say the same; none: read, and not shown."""

    opinion_id: int
    seen: str
    text: str


class Released(NamedTuple):
    """How many opinions are shown and how many are not; by opinion, why nothing was done."""

    shown: int
    hidden: int
    refused: dict[int, str]  # changed, number, long


def stamp_of(one: Opinion) -> str:
    """Return what is another once its sender has corrected it, or a colleague has released it."""
    return hashlib.sha256(repr((one.text, one.public_text)).encode()).hexdigest()[:16]


def proposer(session: Session, round_: Round) -> Callable[[str], str]:
    """Return what proposes the public words of a text: without its marks, and the names on the plan's record."""
    names = veil_of(session, round_.document.id)
    return lambda text: names.over(PUBLIC.mask(text))


def count_texts(session: Session, round_: Round, *which: ColumnElement[bool]) -> int:
    """Return how many lines `texts` has."""
    same = select(Opinion.digest, Opinion.public_text).where(Opinion.consultation_id == round_.id, IS_IN, *which)
    return session.scalars(select(func.count()).select_from(same.distinct().subquery())).one()


def texts(
    session: Session, round_: Round, *which: ColumnElement[bool], skip: int = 0, limit: int
) -> list[tuple[Opinion, int]]:
    """Return a page of wordings, as `firsts` does."""
    return firsts(session, round_, IS_IN, *which, by=[Opinion.public_text], skip=skip, limit=limit)


def release(uow: UnitOfWork, round_: Round, read: Sequence[Release], *which: ColumnElement[bool]) -> Released:
    """Release each text that may be, also once the round has ended.

    Raises:
        NotAuthorized: The actor is no drafter.
    """
    check_drafter(uow, round_)
    lock(uow.session, round_)
    own = (Opinion.consultation_id == round_.id, IS_IN, *which)
    done: dict[str, list[int]] = {"released": [], "not_shown": []}
    refused = {}
    for opinion_id, seen, text in read:
        wanted = select(Opinion).where(*own, Opinion.id == opinion_id)
        one = uow.session.scalar(wanted.execution_options(populate_existing=True))
        if one is not None and one.public_text == text:
            continue
        if one is None or stamp_of(one) != seen:
            refused[opinion_id] = "changed"
        elif len(text) > LONGEST_PUBLIC or STAFF.kinds_in(text):
            refused[opinion_id] = "long" if len(text) > LONGEST_PUBLIC else "number"
        else:
            same = update(Opinion).where(*own).filter_by(digest=one.digest, public_text=one.public_text)
            changed = uow.session.scalars(same.values(public_text=text).returning(Opinion.id))
            done["released" if text else "not_shown"] += changed
    for act, ids in done.items():
        if ids:
            note(uow, round_, act, count=len(ids), text=numbered(ids))
    return Released(len(done["released"]), len(done["not_shown"]), refused)


def release_as_proposed(uow: UnitOfWork, round_: Round, ids: Sequence[int], *which: ColumnElement[bool]) -> Released:
    """Release opinions in the words that are proposed; the caller knows that a person has read these."""
    propose = proposer(uow.session, round_)
    found = uow.session.scalars(select(Opinion).where(Opinion.id.in_(ids), UNREAD))
    return release(uow, round_, [Release(one.id, stamp_of(one), propose(one.text)) for one in found], *which)
