"""Comments on the objects of a working copy: each has an owner, who is told, and is settled before the hand-over.

They are no part of what is sealed. The plan's unit reads all; an office those that it has written or owns.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import groupby
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select, true, update
from sqlalchemy.orm import Session

from engine import Actor, NotAuthorized
from workflows.core.errors import DomainError
from workflows.core.thai import shortened
from workflows.notifications.approval_requests import settle_proposal
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.positions.capacities import Holder, holders_of_any, may_act_in
from workflows.plans.content.editing.anchors import AnchorRefused, find_anchor
from workflows.plans.content.models import ContentComment, ContentObject
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.ownership.assigned_parts import assigned_parts
from workflows.plans.content.ownership.office_shares import Share
from workflows.plans.content.storage.cache import content_of
from workflows.plans.content.storage.working_copy import POLICY
from workflows.plans.editions.lifecycle import drafters_of, ensure_at_work, get_document
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document

if TYPE_CHECKING:
    from engine import UnitOfWork

LONGEST: Final = 2_000
LONGEST_QUOTE: Final = 300
MOST_OPEN: Final = 500
_NAMED: Final = 120
IS_OPEN: Final = ContentComment.settled_at.is_(None) & (
    select(ContentObject.uid)
    .where(ContentObject.document_id == ContentComment.document_id, ContentObject.uid == ContentComment.uid)
    .exists()
)
"""One on an object that was removed waits for nobody, until that is brought back."""


class CommentRefused(DomainError):
    """Expected some words, and not too many, but got others; the fact `field` says where."""

    code = "comment_refused"


class OwnerRefused(DomainError):
    """Expected somebody who writes this object, but got another."""

    code = "owner_refused"


class TooManyComments(DomainError):
    """Expected no more open comments than a plan may have, but there would be more; settle some."""

    code = "too_many_comments"


class CommentSettled(DomainError):
    """Expected an open comment, but somebody has settled it; their answer stands."""

    code = "comment_settled"


class CommentsOpen(DomainError):
    """Expected every comment to be settled before this step, but some are open."""

    code = "comments_open"


def share_read(read: UnitOfWork, document: Document, whole: Content, actor: Actor) -> Share | None:
    """Return what an office reads of a working copy; None for the plan's unit.

    Raises:
        NotAuthorized: The actor reads nothing of it.
    """
    try:
        POLICY.check_unit(read.session, "read_working_copy", actor, read.now, unit=document.unit)
    except NotAuthorized:
        if given := assigned_parts(read, document, to=POLICY.positions(read.session, actor, read.now)):
            return Share.of(read.session, whole, given)
        raise
    return None


def owners_for(read: UnitOfWork, document: Document, whole: Content, uid: str, *, of: Actor | None) -> list[Holder]:
    """Return who writes an object: the plan's writers, then its offices; `of` an office, no other one."""
    own = POLICY.positions(read.session, of, read.now) if of else None
    given = sorted(assigned_parts(read, document, to=own).values(), key=lambda one: one.position)
    positions = [drafters_of(document)] + [
        position
        for position, parts in groupby(given, lambda one: one.position)
        if Share.of(read.session, whole, {one.uid: one for one in parts}).has(whole, uid)
    ]
    found = {(one.position, one.person): one for one in holders_of_any(read.session, positions, read.now)}
    return sorted(found.values(), key=lambda one: positions.index(one.position))


def comment(
    uow: UnitOfWork, plan_key: str, uid: str, text: str, *, owner: str, position: str, quote: str = "", anchor: str = ""
) -> None:
    """Comment on an object, and tell the owner; the same twice is one.

    Raises:
        NotAuthorized: The actor reads nothing of the working copy.
        PlanNotFound: They read no such object.
        PlanClosed: The plan has come to its end.
        CommentRefused: Nothing is said, or too much.
        AnchorRefused: The `anchor` names no table, figure or cell of the object.
        OwnerRefused: The owner is none of `owners_for` in this position.
        TooManyComments: As many are open as can be.
    """
    session, document = uow.session, get_document(uow.session, plan_key)
    session.refresh(document, with_for_update=True)
    whole = content_of(session, document)
    share = share_read(uow, document, whole, uow.actor)
    if uid not in whole.items or (share and not share.has(whole, uid)):
        raise PlanNotFound(f"Expected an object {uid!r} in {plan_key}, but there is none.", uid=uid)
    ensure_at_work(document)
    if not 0 < len(text) <= LONGEST:
        raise CommentRefused(field="text")
    if anchor and find_anchor(whole.items[uid].body, anchor) is None:
        raise AnchorRefused(field="anchor")
    owners = owners_for(uow, document, whole, uid, of=uow.actor if share else None)
    if not any((one.person, one.position) == (owner, position) for one in owners):
        raise OwnerRefused(field="owner")
    waiting, quote = open_comments(session, document.id), shortened(quote, LONGEST_QUOTE)
    said = (uid, anchor, text, owner, uow.actor.id)
    if any((one.uid, one.anchor, one.text, one.owner, one.asked_by) == said for one in waiting):
        return
    if len(waiting) >= MOST_OPEN:
        raise TooManyComments
    row = ContentComment(
        document_id=document.id, uid=uid, anchor=anchor, quote=quote, text=text, owner=owner, owner_position=position,
        asked_by=uow.actor.id, asked_as=uow.actor.capacity.partition("#")[0], asked_at=uow.now, answer="",
    )  # fmt: skip
    session.add(row)
    session.flush()
    _tell(uow, whole, row, owner, position)


def settle(uow: UnitOfWork, plan_key: str, number: int, answer: str = "") -> None:
    """Settle a comment, and tell whoever wrote it; the same twice is done once.

    Raises:
        NotAuthorized: The actor is none of those who `may_settle` it.
        PlanNotFound: They read no such comment.
        PlanClosed: The plan has come to its end.
        CommentRefused: The answer is too long.
        CommentSettled: Somebody was faster.
    """
    session, document = uow.session, get_document(uow.session, plan_key)
    whole, held = content_of(session, document), POLICY.positions(session, uow.actor, uow.now)
    seen = seen_by(held if share_read(uow, document, whole, uow.actor) else None)
    row = session.scalar(select(ContentComment).filter_by(document_id=document.id, id=number).where(seen))
    if row is None:
        raise PlanNotFound(f"Expected a comment {number} in {plan_key}, but there is none.", comment=number)
    ensure_at_work(document)
    if not may_settle(row, document, uow.actor.id, held):
        raise NotAuthorized("Expected its owner, its author or a writer of the plan.", act="write_content")
    if len(answer) > LONGEST:
        raise CommentRefused(field="answer")
    if (row.settled_by, row.answer) == (uow.actor.id, answer):
        return
    waiting = update(ContentComment).filter_by(id=number, settled_at=None).returning(ContentComment.id)
    if session.scalar(waiting.values(answer=answer, settled_by=uow.actor.id, settled_at=uow.now)) is None:
        raise CommentSettled
    settle_proposal(session, [row.owner], about=_key(row), now=uow.now, kind=MessageKind.PLAN_COMMENT)
    if may_act_in(session, row.asked_by, [row.asked_as], uow.now):
        _tell(uow, whole, row, row.asked_by, row.asked_as, answer=answer)


def may_settle(row: ContentComment, document: Document, person: str, positions: Collection[str]) -> bool:
    """Tell whether somebody wrote a comment, is in its owner's position, or writes the plan."""
    return person == row.asked_by or row.owner_position in positions or drafters_of(document) in positions


def seen_by(office: Collection[str] | None) -> ColumnElement[bool]:
    """Return the condition on comments that an office in some positions reads them; without one, the plan's unit."""
    return true() if office is None else ContentComment.owner_position.in_(office) | ContentComment.asked_as.in_(office)


def open_comments(session: Session, document_id: int) -> Sequence[ContentComment]:
    """Return those that wait for somebody, the oldest first."""
    wanted = select(ContentComment).filter_by(document_id=document_id).where(IS_OPEN)
    return session.scalars(wanted.order_by(ContentComment.id).limit(2 * MOST_OPEN)).all()


def _tell(
    uow: UnitOfWork, whole: Content, row: ContentComment, person: str, position: str, *, answer: str | None = None
) -> None:
    if person == uow.actor.id:
        return
    name = shortened(whole.items[row.uid].body.name, _NAMED) if row.uid in whole.items else ""
    facts = {"business_key": whole.frame.plan, "group": position, "as": "concerned", "name": name, "about": row.uid}
    facts |= (
        {"note": row.text}
        if answer is None
        else {"note": answer or row.text, "result": "answered" if answer else "settled"}
    )
    key = _key(row) + facts.get("result", "asked")
    notify(uow.session, [Notice(person_id=person, kind=MessageKind.PLAN_COMMENT, key=key, facts=facts)], now=uow.now)


def _key(row: ContentComment) -> str:
    return f"content-comment:{row.id}:"
