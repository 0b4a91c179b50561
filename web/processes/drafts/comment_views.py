"""The page on which administrators comment on a draft's steps and answer comments."""

from __future__ import annotations

from dataclasses import replace

from flask import redirect, render_template, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Action, Code, Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import Form
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.comments import load_draft_comments
from saanphaen.web.processes.drafts.file_pages import is_background_request
from saanphaen.web.processes.drafts.forms import CommentForm, ReplyForm
from saanphaen.web.processes.inputs import StepQuery
from saanphaen.web.processes.text.diagrams import steps_by_file
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.processes.drafts.comments import add_comment, answer_comment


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

    def save(uow: UnitOfWork) -> bool:
        if target.comment is not None:
            return answer_comment(uow, draft_id, target.comment, form.text)
        with force_locale("th"):  # The step's name is stored.
            _file, step_name = steps_by_file(uow.drafts.files(draft_id)).get(target.step, ("", target.step))
        return add_comment(uow, draft_id, form.text, step=target.step, step_name=step_name)

    if (saved := form.submit(save)) is None:
        return _render_comments(draft_id, target.step, form, form.errors[0].message), form.status
    if is_background_request():
        return _render_comments(draft_id, target.step)
    confirm_outcome(saved.result, _("Saved."))
    return redirect(url_for("processes.draft", draft_id=draft_id, _anchor="comments"), code=303)


def _render_comments(draft_id: int, step: str, refused: Form | None = None, error_message: str = "") -> str:
    page = "processes/_comments.html" if is_background_request() else "processes/comments.html"
    with reading() as read:
        comments = replace(load_draft_comments(read, draft_id), chosen_step=step, refused=refused)
        return render_template(page, comments=comments, comment_refused=error_message)
