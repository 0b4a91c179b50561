"""Comments on the objects of a working copy.

Each comment has an owner, who is notified, and is resolved ("settled") before the plan is submitted.

Comments are not submitted with the plan. The province or cluster that writes the plan reads all of them. An office that
was assigned some objects (its share) reads those that it wrote or owns.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from http import HTTPStatus
from itertools import groupby
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select, true, update
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.notifications.approval_requests import settle_proposal
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.positions.capacities import Holder, holders_of_any, may_act_in
from saanphaen.workflows.plans.content.editing.anchors import AnchorRefused, find_anchor
from saanphaen.workflows.plans.content.models import ContentComment, ContentObject
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import POLICY
from saanphaen.workflows.plans.editions.lifecycle import ensure_plan_in_progress, get_document, planner_group_of
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_COMMENT_LENGTH: Final = 2_000
MAX_QUOTE_LENGTH: Final = 300
MAX_OPEN_COMMENTS: Final = 500
_MAX_NAME_LENGTH: Final = 120
IS_OPEN: Final = ContentComment.settled_at.is_(None) & (
    select(ContentObject.uid)
    .where(ContentObject.document_id == ContentComment.document_id, ContentObject.uid == ContentComment.uid)
    .exists()
)
"""The condition for open comments. A comment on a removed object is not open until the object is restored."""


class CommentRefused(DomainError):
    """Expected text within the length limit, but it is empty or too long; the fact `field` says where."""

    code = "comment_refused"
    user_message = N_("Enter a comment. Comments and replies can have at most 2,000 characters.")


class OwnerRefused(DomainError):
    """Expected somebody who writes this object, but got another."""

    code = "owner_refused"
    user_message = N_("Choose an assignee for the comment from the list.")


class TooManyComments(DomainError):
    """Expected no more open comments than a plan may have, but there would be more; resolve some."""

    code = "too_many_comments"
    user_message = N_("This plan has too many open comments. Resolve some first.")


class CommentSettled(DomainError):
    """Expected an open comment, but somebody has resolved it; their answer is kept."""

    code = "comment_settled"
    status = HTTPStatus.CONFLICT
    user_message = N_("Somebody has resolved this comment in the meantime. To add to it, write a new one.")


class CommentsOpen(DomainError):
    """Expected every comment to be resolved before this step, but some are open."""

    code = "comments_open"
    user_message = N_("Comments on the content are still open. Their assignees or a planner must resolve them first.")


def readable_share(read: UnitOfWork, document: Document, content: Content, actor: Actor) -> OfficeShare | None:
    """Return the share of a working copy that an office may read, or None for the plan's own unit.

    Raises:
        NotAuthorized: The actor may not read any of the working copy.
    """
    try:
        POLICY.check_unit(read.session, "read_working_copy", actor, read.now, unit=document.unit)
    except NotAuthorized:
        if assignments := assigned_parts(read, document, positions=POLICY.positions(read.session, actor, read.now)):
            return OfficeShare.of(read.session, content, assignments)
        raise
    return None


def owners_for(
    read: UnitOfWork, document: Document, content: Content, uid: str, *, office_actor: Actor | None
) -> list[Holder]:
    """Return the possible owners of a comment: the plan's writers, then the object's assigned offices.

    If `office_actor` is given, offices other than that actor's are excluded.
    """
    office_positions = POLICY.positions(read.session, office_actor, read.now) if office_actor else None
    assignments = sorted(
        assigned_parts(read, document, positions=office_positions).values(), key=lambda assignment: assignment.position
    )
    positions = [planner_group_of(document)] + [
        position
        for position, parts in groupby(assignments, lambda assignment: assignment.position)
        if OfficeShare.of(read.session, content, {assignment.uid: assignment for assignment in parts}).has(content, uid)
    ]
    holders = {(holder.position, holder.person): holder for holder in holders_of_any(read.session, positions, read.now)}
    return sorted(holders.values(), key=lambda holder: positions.index(holder.position))


def add_comment(
    uow: UnitOfWork, plan_key: str, uid: str, text: str, *, owner: str, position: str, quote: str = "", anchor: str = ""
) -> ContentComment | None:
    """Comment on an object and notify the owner. Return None if the actor has an identical open comment.

    Raises:
        NotAuthorized: The actor may not read any of the working copy.
        PlanNotFound: The object does not exist or is not visible to the actor.
        PlanClosed: The plan has ended.
        CommentRefused: The text is empty or too long.
        AnchorRefused: The `anchor` names no table, figure or cell of the object.
        OwnerRefused: `owners_for` does not list the owner in this position.
        TooManyComments: The plan already has the maximum number of open comments.
    """
    session = uow.session
    document = get_document(uow.session, plan_key)
    session.refresh(document, with_for_update=True)
    content = get_working_content(session, document)
    share = readable_share(uow, document, content, uow.actor)
    if uid not in content.items or (share and not share.sees(content, uid)):
        raise PlanNotFound(f"Expected an object {uid!r} in {plan_key}, but there is none.", uid=uid)
    ensure_plan_in_progress(document)
    if not 0 < len(text) <= MAX_COMMENT_LENGTH:
        raise CommentRefused(field="text")
    if anchor and find_anchor(content.items[uid].body, anchor) is None:
        raise AnchorRefused(field="anchor")
    owners = owners_for(uow, document, content, uid, office_actor=uow.actor if share else None)
    if not any((holder.person, holder.position) == (owner, position) for holder in owners):
        raise OwnerRefused(field="owner")
    unresolved = open_comments(session, document.id)
    quote = shortened(quote, MAX_QUOTE_LENGTH)
    identity = (uid, anchor, quote, text, owner, position, uow.actor.id)
    if any(
        (other.uid, other.anchor, other.quote, other.text, other.owner, other.owner_position, other.asked_by)
        == identity
        for other in unresolved
    ):
        return None
    if len(unresolved) >= MAX_OPEN_COMMENTS:
        raise TooManyComments
    row = ContentComment(
        document_id=document.id,
        uid=uid,
        anchor=anchor,
        quote=quote,
        text=text,
        owner=owner,
        owner_position=position,
        asked_by=uow.actor.id,
        # the author's position
        asked_as=uow.actor.capacity.partition("#")[0],
        asked_at=uow.now,
        answer="",
    )
    session.add(row)
    session.flush()
    _notify_about_comment(uow, content, row, owner, position)
    return row


def settle_comment(uow: UnitOfWork, plan_key: str, number: int, answer: str = "") -> bool:
    """Resolve a comment and notify its author. Return False if the actor has already given this answer.

    Raises:
        NotAuthorized: `may_settle` does not allow the actor to resolve the comment.
        PlanNotFound: The comment does not exist or is not visible to the actor.
        PlanClosed: The plan has ended.
        CommentRefused: The answer is too long.
        CommentSettled: The comment has already been resolved.
    """
    session = uow.session
    document = get_document(uow.session, plan_key)
    content = get_working_content(session, document)
    positions = POLICY.positions(session, uow.actor, uow.now)
    is_visible = comment_visibility(positions if readable_share(uow, document, content, uow.actor) else None)
    row = session.scalar(select(ContentComment).filter_by(document_id=document.id, id=number).where(is_visible))
    if row is None:
        raise PlanNotFound(f"Expected a comment {number} in {plan_key}, but there is none.", comment=number)
    ensure_plan_in_progress(document)
    if not may_settle(row, document, uow.actor.id, positions):
        raise NotAuthorized("Expected its owner, its author or a writer of the plan.", act="write_content")
    if len(answer) > MAX_COMMENT_LENGTH:
        raise CommentRefused(field="answer")
    if (row.settled_by, row.answer) == (uow.actor.id, answer):
        return False
    update_if_open = update(ContentComment).filter_by(id=number, settled_at=None).returning(ContentComment.id)
    if session.scalar(update_if_open.values(answer=answer, settled_by=uow.actor.id, settled_at=uow.now)) is None:
        raise CommentSettled
    # Mark the owner's notification about this comment as dealt with.
    settle_proposal(session, [row.owner], key_prefix=_notification_key(row), now=uow.now, kind=MessageKind.PLAN_COMMENT)
    if may_act_in(session, row.asked_by, [row.asked_as], uow.now):
        _notify_about_comment(uow, content, row, row.asked_by, row.asked_as, answer=answer)
    return True


def may_settle(row: ContentComment, document: Document, person: str, positions: Collection[str]) -> bool:
    """Return whether a person wrote the comment, holds its owner's position, or writes the plan."""
    return person == row.asked_by or row.owner_position in positions or planner_group_of(document) in positions


def comment_visibility(office_positions: Collection[str] | None) -> ColumnElement[bool]:
    """Return the condition for comments that an office's positions may read. None means the plan's unit."""
    return (
        true()
        if office_positions is None
        else ContentComment.owner_position.in_(office_positions) | ContentComment.asked_as.in_(office_positions)
    )


def open_comments(session: Session, document_id: int) -> Sequence[ContentComment]:
    """Return a plan's open comments, the oldest first."""
    query = select(ContentComment).filter_by(document_id=document_id).where(IS_OPEN)
    return session.scalars(query.order_by(ContentComment.id).limit(2 * MAX_OPEN_COMMENTS)).all()


def _notify_about_comment(
    uow: UnitOfWork, content: Content, row: ContentComment, person: str, position: str, *, answer: str | None = None
) -> None:
    if person == uow.actor.id:
        return
    name = shortened(content.items[row.uid].body.name, _MAX_NAME_LENGTH) if row.uid in content.items else ""
    facts = {"business_key": content.frame.plan, "group": position, "as": "concerned", "name": name, "about": row.uid}
    if answer is None:
        facts |= {"note": row.text}
    else:
        facts |= {"note": answer or row.text, "result": "answered" if answer else "settled"}
    key = _notification_key(row) + facts.get("result", "asked")
    notify(uow.session, [Notice(person_id=person, kind=MessageKind.PLAN_COMMENT, key=key, facts=facts)], now=uow.now)


def _notification_key(row: ContentComment) -> str:
    return f"content-comment:{row.id}:"
