"""Comments that are pinned to the steps of a draft; each is answered before the draft is approved."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import flash, redirect, render_template, request, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select, update
from werkzeug.wrappers import Response

from engine import Draft, DraftState, UnitOfWork
from web.core.composition import Reading, directory, reading, transact
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import requires_role
from web.core.text.typed_text import clean_text
from web.processes.blueprint import blueprint
from web.processes.drafts.file_pages import is_background_request
from web.processes.models import DraftComment
from web.processes.text.diagrams import steps_by_file
from workflows.notifications.approval_requests import notify_of_proposal, settle_proposal
from workflows.notifications.kinds import MessageKind
from workflows.organization.approvals.notices import approvers
from workflows.organization.roles import ADMINISTRATOR

MAX_COMMENTS: Final = 200
MAX_COMMENT_LENGTH: Final = 2000
_OPEN_STATES: Final = (DraftState.EDITING, DraftState.PROPOSED)


class CommentsOpen(Exception):
    """Expected every comment on a draft to be answered, but some are not."""


class _Refused(Exception):
    """Expected input that can be saved, but it is invalid; the message is shown to the user."""


@dataclass(frozen=True, slots=True)
class DraftComments:
    """The comments of a draft, those without an answer first, and the steps to which one can be pinned."""

    draft: Draft
    rows: Sequence[DraftComment]
    steps: Mapping[str, tuple[str, str]]  # The diagram file and the name of each step, by step ID.
    # The names of the people who commented or answered, by person ID.
    people: Mapping[str, str]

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


@blueprint.get("/processes/drafts/<int:draft_id>/comments")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Step comments"), expect.RECORD_ADMINS)
def draft_comments(draft_id: int) -> str:
    """Show the comments of a draft."""
    return _render_comments(draft_id, {"step": request.args.get("step", "")})


@blueprint.post("/processes/drafts/<int:draft_id>/comments")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Pin a comment to a step, or answer one"), expect.RECORD_ADMINS)
def comment_on_draft(draft_id: int) -> Response | str | tuple[str, int]:
    """Pin a comment to a step, or answer one."""
    text = clean_text(request.form.get("text", ""))
    step = request.form.get("step", "")

    def write(uow: UnitOfWork) -> None:
        # This raises an error if the draft does not exist.
        uow.drafts.get(draft_id)
        if not text or len(text) > MAX_COMMENT_LENGTH:
            raise _Refused(_("Write something, in at most 2,000 characters."))
        if "comment" in request.form:
            _answer_comment(uow, draft_id, request.form["comment"], text)
        else:
            _add_comment(uow, draft_id, step, text)
        uow.session.flush()  # The insert waits for a concurrent approval, so the check below sees its result.
        if uow.drafts.get(draft_id).state not in _OPEN_STATES:
            raise _Refused(_("This draft has been decided and is closed to comments."))

    try:
        transact(write)
    except _Refused as error:
        return _render_comments(draft_id, request.form, str(error)), 422
    if is_background_request():
        return _render_comments(draft_id, {"step": step})
    flash(_("Saved."), "done")
    return redirect(url_for("processes.draft", draft_id=draft_id, _anchor="comments"), code=303)


def _add_comment(uow: UnitOfWork, draft_id: int, step: str, text: str) -> None:
    with force_locale("th"):  # the step's name is stored
        rows = _load_comments(uow, draft_id)
        steps = steps_by_file(uow.drafts.files(draft_id))
    if step not in steps:
        raise _Refused(_("Choose the step that it is about."))
    if any((row.element_id, row.text, row.asked_by, row.answer) == (step, text, uow.actor.id, "") for row in rows):
        return  # The same form was submitted twice.
    if len(rows) >= MAX_COMMENTS:
        raise _Refused(_("This draft has reached the limit of %(number)s comments.", number=MAX_COMMENTS))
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
        raise _Refused(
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


def _render_comments(draft_id: int, form_values: Mapping[str, str], error_message: str = "") -> str:
    page = "processes/_comments.html" if is_background_request() else "processes/comments.html"
    with reading() as read:
        return render_template(
            page, comments=load_draft_comments(read, draft_id), typed=form_values, comment_refused=error_message
        )


def _load_comments(read: Reading, draft_id: int) -> Sequence[DraftComment]:
    query = select(DraftComment).filter_by(draft_id=draft_id).order_by(DraftComment.id)
    # Concurrent comments can exceed the limit.
    return read.session.scalars(query.limit(2 * MAX_COMMENTS)).all()
