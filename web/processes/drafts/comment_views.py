"""The page on which administrators comment on a draft's steps and answer comments."""

from __future__ import annotations

from dataclasses import replace

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from web.core.composition import reading
from web.core.inputs import Action, Code, Parameter
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import requires_role
from web.core.record_forms import Form
from web.processes.blueprint import blueprint
from web.processes.drafts.comments import CommentRefused, load_draft_comments, save_comment
from web.processes.drafts.file_pages import is_background_request
from web.processes.drafts.forms import CommentForm, ReplyForm
from web.processes.inputs import StepQuery
from workflows.organization.roles import ADMINISTRATOR


class CommentTarget(Action):
    """The step that a comment is about, and the comment that it answers, if any."""

    step = Code()
    comment = Parameter(str)


@blueprint.get("/processes/drafts/<int:draft_id>/comments")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Step comments"), expect.RECORD_ADMINS)
def draft_comments(draft_id: int) -> str:
    """Show the comments of a draft."""
    return _render_comments(draft_id, StepQuery().step)


@blueprint.post("/processes/drafts/<int:draft_id>/comments")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Pin a comment to a step, or answer one"), expect.RECORD_ADMINS)
def comment_on_draft(draft_id: int) -> Response | str | tuple[str, int]:
    """Pin a comment to a step, or answer one."""
    target = CommentTarget()
    with reading() as read:
        comments = load_draft_comments(read, draft_id)
    form: CommentForm | ReplyForm = (
        comments.new_form() if target.comment is None else ReplyForm(instance=target.comment)
    )
    try:
        saved = form.submit(
            lambda uow: save_comment(uow, draft_id, form.text, step=target.step, answers=target.comment)
        )
    except CommentRefused as error:
        return _render_comments(draft_id, target.step, form, str(error)), 422
    if saved is None:
        return _render_comments(draft_id, target.step, form, form.errors[0].message), form.status
    if is_background_request():
        return _render_comments(draft_id, target.step)
    flash(_("Saved."), "done")
    return redirect(url_for("processes.draft", draft_id=draft_id, _anchor="comments"), code=303)


def _render_comments(draft_id: int, step: str, refused: Form | None = None, error_message: str = "") -> str:
    page = "processes/_comments.html" if is_background_request() else "processes/comments.html"
    with reading() as read:
        comments = replace(load_draft_comments(read, draft_id), chosen_step=step, refused=refused)
        return render_template(page, comments=comments, comment_refused=error_message)
