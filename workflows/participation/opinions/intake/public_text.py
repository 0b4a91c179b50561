"""Lets moderators decide whether the public may read an opinion, and with which text."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import ColumnElement, func, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.personal_data.masking import PUBLIC, STAFF
from saanphaen.workflows.participation.opinions.intake.moderation import format_id_ranges
from saanphaen.workflows.participation.opinions.listing import list_distinct_texts
from saanphaen.workflows.participation.opinions.register import MAX_OPINION_LENGTH
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round, record_action
from saanphaen.workflows.plans.access.partner_masking import load_partner_mask
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_PUBLIC_LENGTH: Final = 2 * MAX_OPINION_LENGTH  # a placeholder can be longer than the text that it masks
UNREAD: Final = Opinion.public_text.is_(None)


class TextRelease(NamedTuple):
    """A moderator's decision on the public text of an opinion and of all opinions with the same text.

    `seen` is the opinion's `text_version_of` when the moderator read it. An empty `text` hides the opinion.
    """

    opinion_id: int
    seen: str
    text: str


class ReleaseResult(NamedTuple):
    """The numbers of opinions that were released and hidden, and the reason for each refusal by opinion ID."""

    shown: int
    hidden: int
    refused: dict[int, str]  # "changed", "number" (a personal number remains) or "long"


def text_version_of(opinion: Opinion) -> str:
    """Return a hash that changes when the sender corrects an opinion or a colleague releases it."""
    return hashlib.sha256(repr((opinion.text, opinion.public_text)).encode()).hexdigest()[:16]


def public_text_masker(session: Session, round_: Round) -> Callable[[str], str]:
    """Return a function that proposes a public text by masking personal data and the names in the plan's record."""
    partner_mask = load_partner_mask(session, round_.document.id)
    return lambda text: partner_mask.mask_text(PUBLIC.mask(text))


def count_texts(session: Session, round_: Round, *conditions: ColumnElement[bool]) -> int:
    """Return the total number of rows of `list_texts`."""
    query = select(Opinion.digest, Opinion.public_text).where(
        Opinion.consultation_id == round_.id, IS_ADMITTED, *conditions
    )
    return session.scalars(select(func.count()).select_from(query.distinct().subquery())).one()


def list_texts(
    session: Session, round_: Round, *conditions: ColumnElement[bool], skip: int = 0, limit: int
) -> list[tuple[Opinion, int]]:
    """Return a page of the distinct texts of admitted opinions, in the format of `list_distinct_texts`."""
    return list_distinct_texts(
        session, round_, IS_ADMITTED, *conditions, by=[Opinion.public_text], skip=skip, limit=limit
    )


def release_texts(
    uow: UnitOfWork, round_: Round, decisions: Sequence[TextRelease], *conditions: ColumnElement[bool]
) -> ReleaseResult:
    """Apply each valid decision on a public text. This is also possible after the round has ended.

    Raises:
        NotAuthorized: The actor is not a drafter.
    """
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    filters = (Opinion.consultation_id == round_.id, IS_ADMITTED, *conditions)
    ids_by_action: dict[str, list[int]] = {"released": [], "not_shown": []}
    refused = {}
    for opinion_id, seen, text in decisions:
        query = select(Opinion).where(*filters, Opinion.id == opinion_id)
        opinion = uow.session.scalar(query.execution_options(populate_existing=True))
        if opinion is not None and opinion.public_text == text:
            continue
        if opinion is None or text_version_of(opinion) != seen:
            refused[opinion_id] = "changed"
        elif len(text) > MAX_PUBLIC_LENGTH or STAFF.kinds_in(text):
            refused[opinion_id] = "long" if len(text) > MAX_PUBLIC_LENGTH else "number"
        else:
            statement = (
                update(Opinion).where(*filters).filter_by(digest=opinion.digest, public_text=opinion.public_text)
            )
            changed = uow.session.scalars(statement.values(public_text=text).returning(Opinion.id))
            ids_by_action["released" if text else "not_shown"] += changed
    for action, ids in ids_by_action.items():
        if ids:
            record_action(uow, round_, action, count=len(ids), text=format_id_ranges(ids))
    return ReleaseResult(len(ids_by_action["released"]), len(ids_by_action["not_shown"]), refused)


def release_as_proposed(
    uow: UnitOfWork, round_: Round, ids: Sequence[int], *conditions: ColumnElement[bool]
) -> ReleaseResult:
    """Release opinions with their proposed public texts. The caller ensures that a moderator has read them."""
    propose = public_text_masker(uow.session, round_)
    opinions = uow.session.scalars(select(Opinion).where(Opinion.id.in_(ids), UNREAD))
    return release_texts(
        uow,
        round_,
        [TextRelease(opinion.id, text_version_of(opinion), propose(opinion.text)) for opinion in opinions],
        *conditions,
    )
