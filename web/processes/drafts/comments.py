"""Comments that are pinned to the steps of a draft; each is answered before the draft is approved."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import force_locale
from flask_babel import gettext as _
from sqlalchemy import select, update

from engine import Draft, DraftState, UnitOfWork
from web.core.composition import Reading, directory
from web.core.record_forms import Form
from web.processes.drafts.forms import CommentForm, ReplyForm
from web.processes.models import DraftComment
from web.processes.text.diagrams import steps_by_file
from workflows.notifications.approval_requests import notify_of_proposal, settle_proposal
from workflows.notifications.kinds import MessageKind
from workflows.organization.approvals.notices import approvers

MAX_COMMENTS: Final = 200
_OPEN_STATES: Final = (DraftState.EDITING, DraftState.PROPOSED)


class CommentsOpen(Exception):
    """Expected every comment on a draft to be answered, but some are not."""


class CommentRefused(Exception):
    """Expected input that can be saved, but it is invalid; the message is shown to the user."""


@dataclass(frozen=True, slots=True)
class DraftComments:
    """The comments of a draft, those without an answer first, and the steps to which one can be pinned."""

    draft: Draft
    rows: Sequence[DraftComment]
    steps: Mapping[str, tuple[str, str]]  # The diagram file and the name of each step, by step ID.
    # The names of the people who commented or answered, by person ID.
    people: Mapping[str, str]
    chosen_step: str = ""
    refused: Form | None = None

    def reply_form(self, comment_id: int) -> Form:
        """Return the form that answers a comment."""
        if self.refused is not None and self.refused.instance == str(comment_id):
            return self.refused
        return ReplyForm(instance=comment_id)

    def new_form(self) -> CommentForm:
        """Return the form for a new comment. It takes the text of an answer that came too late."""
        if isinstance(self.refused, CommentForm):
            return self.refused
        form = CommentForm({"step": self.chosen_step}, instance="comment")
        form.change("step", choices={step: name for step, (_file, name) in self.steps.items()})
        answerable = {str(row.id) for row in self.rows if self.is_open and row.answered_at is None}
        if self.refused is not None and self.refused.instance not in answerable:
            form.initial["text"] = self.refused.control("text").value()
        return form

    @property
    def unanswered(self) -> int:
        """The number of comments that have no answer yet."""
        return sum(row.answered_at is None for row in self.rows)

    @property
    def is_open(self) -> bool:
        """Whether the draft still accepts comments and answers."""
        return self.draft.state in _OPEN_STATES


def load_draft_comments(read: Reading, draft_id: int) -> DraftComments:
    """Return the comments of a draft."""
    rows = sorted(_load_comments(read, draft_id), key=lambda row: row.answered_at is not None)
    people = directory().names_of(
        read.session, {person_id for row in rows for person_id in (row.asked_by, row.answered_by) if person_id}
    )
    return DraftComments(read.drafts.get(draft_id), rows, steps_by_file(read.drafts.files(draft_id)), people)


def require_answers(uow: UnitOfWork, draft_id: int) -> None:
    """Reject a draft that has an unanswered comment. Lock the draft first, so that no comment is added meanwhile.

    Raises:
        CommentsOpen: A comment has no answer.
    """
    if any(row.answered_at is None for row in _load_comments(uow, draft_id)):
        raise CommentsOpen


def copy_comments(uow: UnitOfWork, draft_id: int, copy_id: int) -> None:
    """Copy a draft's comments to its copy."""
    names = [column.name for column in DraftComment.__table__.c if column.name not in ("id", "draft_id")]
    for row in _load_comments(uow, draft_id):
        uow.session.add(DraftComment(draft_id=copy_id, **{name: getattr(row, name) for name in names}))


def save_comment(uow: UnitOfWork, draft_id: int, text: str, *, step: str, answers: str | None) -> None:
    """Pin a comment to a step, or answer the comment whose ID is `answers`.

    Raises:
        CommentRefused: The draft is closed or full, the step is gone, or the comment has an answer.
    """
    if answers is None:
        _add_comment(uow, draft_id, step, text)
    else:
        _answer_comment(uow, draft_id, answers, text)
    uow.session.flush()  # The insert waits for a concurrent approval, so the check below sees its result.
    if uow.drafts.get(draft_id).state not in _OPEN_STATES:
        raise CommentRefused(_("This draft has been decided and is closed to comments."))


def _add_comment(uow: UnitOfWork, draft_id: int, step: str, text: str) -> None:
    with force_locale("th"):  # the step's name is stored
        rows = _load_comments(uow, draft_id)
        steps = steps_by_file(uow.drafts.files(draft_id))
    if step not in steps:
        raise CommentRefused(_("Choose the step that it is about."))
    if any((row.element_id, row.text, row.asked_by, row.answer) == (step, text, uow.actor.id, "") for row in rows):
        return  # The same form was submitted twice.
    if len(rows) >= MAX_COMMENTS:
        raise CommentRefused(_("This draft has reached the limit of %(number)s comments.", number=MAX_COMMENTS))
    comment = DraftComment(
        draft_id=draft_id,
        element_id=step,
        step=steps[step][1],
        text=text,
        answer="",
        asked_by=uow.actor.id,
        asked_at=uow.now,
    )
    uow.session.add(comment)
    uow.session.flush()
    _notify_about_comment(
        uow, comment, {uow.drafts.get(draft_id).created_by, *uow.drafts.authors(draft_id)}, "asked", text
    )


def _answer_comment(uow: UnitOfWork, draft_id: int, comment_id: str, text: str) -> None:
    """Save the answer to a comment. Only the first answer counts, and repeating it has no effect."""
    row = next((row for row in _load_comments(uow, draft_id) if str(row.id) == comment_id), None)
    if row is not None and (row.answer, row.answered_by) == (text, uow.actor.id):
        return
    update_unanswered = (
        update(DraftComment).filter_by(id=row.id if row else 0, answered_at=None).returning(DraftComment.id)
    )
    if not row or not uow.session.scalar(
        update_unanswered.values(answer=text, answered_by=uow.actor.id, answered_at=uow.now)
    ):
        raise CommentRefused(
            _("Somebody has answered this comment in the meantime. Your words appear below as a new comment.")
        )
    key_prefix = _notification_key(row)
    # Close the notifications that asked for an answer.
    settle_proposal(
        uow.session, approvers(uow.session, uow.now), key_prefix=key_prefix, now=uow.now, kind=MessageKind.DRAFT_COMMENT
    )
    _notify_about_comment(uow, row, {row.asked_by}, "answered", text)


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


def _load_comments(read: Reading, draft_id: int) -> Sequence[DraftComment]:
    query = select(DraftComment).filter_by(draft_id=draft_id).order_by(DraftComment.id)
    # Concurrent comments can exceed the limit.
    return read.session.scalars(query.limit(2 * MAX_COMMENTS)).all()
