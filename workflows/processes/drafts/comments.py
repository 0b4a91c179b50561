"""Comments that are pinned to the steps of a draft. Each is answered before the draft is approved."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from sqlalchemy import select, update

from saanphaen.engine import Draft, DraftState, UnitOfWork
from saanphaen.workflows.core.errors import N_, DomainError, ensure_possible
from saanphaen.workflows.notifications.approval_requests import notify_of_proposal, settle_proposal
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.organization.approvals.notices import approvers
from saanphaen.workflows.processes.drafts.models import DraftComment

MAX_COMMENTS: Final = 200


class DraftCommentsOpen(DomainError):
    """Expected every comment on a draft to be answered, but some are not."""

    code = "draft_comments_open"
    user_message = N_("A comment at a step has no answer yet. Have it answered, then approve.")


class DraftClosedToComments(DomainError):
    """Expected a draft that is being edited or is proposed, but it has been decided."""

    code = "draft_closed_to_comments"
    user_message = N_("This draft has been decided and is closed to comments.")


class TooManyDraftComments(DomainError):
    """Expected room for another comment, but the draft is full."""

    code = "too_many_draft_comments"
    user_message = N_("This draft has reached the limit of %(number)s comments.")


class DraftCommentAnswered(DomainError):
    """Expected a comment without an answer, but somebody has answered it."""

    code = "draft_comment_answered"
    user_message = N_("Somebody has answered this comment in the meantime. Your words appear below as a new comment.")


def comments_of(read: UnitOfWork, draft_id: int) -> Sequence[DraftComment]:
    """Return the comments of a draft, oldest first."""
    query = select(DraftComment).filter_by(draft_id=draft_id).order_by(DraftComment.id)
    # Concurrent comments can exceed the limit.
    return read.session.scalars(query.limit(2 * MAX_COMMENTS)).all()


def why_not_comment(draft: Draft) -> DomainError | None:
    """Return why a draft takes no comments and answers, or None if it does. It does not check permission."""
    return None if draft.state in {DraftState.EDITING, DraftState.PROPOSED} else DraftClosedToComments()


def why_comments_block(read: UnitOfWork, draft_id: int) -> DomainError | None:
    """Refuse the approval of a draft that has an unanswered comment."""
    return DraftCommentsOpen() if any(row.answered_at is None for row in comments_of(read, draft_id)) else None


def copy_comments(uow: UnitOfWork, draft_id: int, copy_id: int) -> None:
    """Copy a draft's comments to its copy."""
    names = [column.name for column in DraftComment.__table__.c if column.name not in ("id", "draft_id")]
    for row in comments_of(uow, draft_id):
        uow.session.add(DraftComment(draft_id=copy_id, **{name: getattr(row, name) for name in names}))


def add_comment(uow: UnitOfWork, draft_id: int, text: str, *, step: str, step_name: str) -> bool:
    """Pin a comment to a step, and tell the draft's authors. Return false if the same comment is open already.

    Raises:
        DraftClosedToComments: The draft has been decided.
        TooManyDraftComments: The draft has as many comments as it can have.
    """
    comments = comments_of(uow, draft_id)
    if any((row.element_id, row.text, row.asked_by, row.answer) == (step, text, uow.actor.id, "") for row in comments):
        return False
    if len(comments) >= MAX_COMMENTS:
        raise TooManyDraftComments(number=MAX_COMMENTS)
    comment = DraftComment(
        draft_id=draft_id,
        element_id=step,
        step=step_name,
        text=text,
        answer="",
        asked_by=uow.actor.id,
        asked_at=uow.now,
    )
    uow.session.add(comment)
    uow.session.flush()  # The insert waits for a concurrent approval, so the check below sees its result.
    draft = uow.drafts.get(draft_id)
    ensure_possible(why_not_comment(draft))
    _notify_about_comment(uow, comment, {draft.created_by, *uow.drafts.authors(draft_id)}, "asked", text)
    return True


def answer_comment(uow: UnitOfWork, draft_id: int, comment_id: str, text: str) -> bool:
    """Answer a comment, and tell its author. Only the first answer counts, and repeating it returns false.

    Raises:
        DraftClosedToComments: The draft has been decided.
        DraftCommentAnswered: The comment has another answer, or does not exist.
    """
    comment = next((row for row in comments_of(uow, draft_id) if str(row.id) == comment_id), None)
    if comment is None:
        raise DraftCommentAnswered
    if (comment.answer, comment.answered_by) == (text, uow.actor.id):
        return False
    unanswered = update(DraftComment).filter_by(id=comment.id, answered_at=None).returning(DraftComment.id)
    if not uow.session.scalar(unanswered.values(answer=text, answered_by=uow.actor.id, answered_at=uow.now)):
        raise DraftCommentAnswered
    ensure_possible(why_not_comment(uow.drafts.get(draft_id)))
    # Close the notifications that asked for an answer.
    administrators = approvers(uow.session, uow.now)
    key_prefix = _notification_key(comment)
    settle_proposal(uow.session, administrators, key_prefix=key_prefix, now=uow.now, kind=MessageKind.DRAFT_COMMENT)
    _notify_about_comment(uow, comment, {comment.asked_by}, "answered", text)
    return True


def _notify_about_comment(uow: UnitOfWork, comment: DraftComment, people: set[str], event: str, text: str) -> None:
    """Notify the specified people if they can still open the draft. The actor is never notified."""
    recipients = (people & approvers(uow.session, uow.now)) - {uow.actor.id}
    draft = uow.drafts.get(comment.draft_id)
    facts = {"draft": draft.id, "name": draft.title, "step": comment.step, "note": text, "result": event}
    notify_of_proposal(
        uow.session,
        MessageKind.DRAFT_COMMENT,
        recipients,
        facts,
        key_prefix=_notification_key(comment),
        key_suffix=event,
        now=uow.now,
    )


def _notification_key(comment: DraftComment) -> str:
    return f"comment:{comment.id}:"
