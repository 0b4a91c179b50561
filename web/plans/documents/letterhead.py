"""The form for a unit's letterhead: address, number prefix, signatory and emblem."""

from __future__ import annotations

from flask import make_response, redirect, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized
from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.documents.letter_page import letters_url
from saanphaen.web.plans.documents.letterhead_form import LetterheadForm
from saanphaen.web.plans.documents.views import blueprint
from saanphaen.web.plans.plan_page.page import may_draft, visible_document
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.plans.documents.official_letters.letterheads import change_letterhead
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.schedule.cycles import plan_key


@blueprint.get("/plans/<cycle>/<unit>/letterhead")
@signed_in
@describe_route(_l("Letterhead"), expect.RUNNING_PLAN_DRAFTERS)
def letterhead(cycle: str, unit: str) -> str:
    """Show the letterhead of the plan's unit."""
    return _render_form(*_open_form(cycle, unit))


@blueprint.post("/plans/<cycle>/<unit>/letterhead")
@takes_files
@signed_in
@describe_route(_l("Change the letterhead of a unit"), expect.RUNNING_PLAN_DRAFTERS)
def save_letterhead(cycle: str, unit: str) -> Response:
    """Save the letterhead for all future letters of the unit."""
    document, form = _open_form(cycle, unit)
    form.validate()
    problem = form.receive_emblem()
    if problem or not (
        saved := form.submit(lambda uow: change_letterhead(uow, document, form.settings(), form.emblem()))
    ):
        if form.picture is not None:
            problem = problem or _("Choose the file of the emblem again.")
            form.add_error("emblem", problem)
        return make_response(_render_form(document, form, problem), form.status)
    confirm_edit(
        saved.result,
        _(
            "The letterhead is saved. Stored letters stay the same until regenerated. A new prefix applies only to "
            "later letters."
        ),
    )
    return redirect(letters_url(document.plan_key), code=303)


def _open_form(cycle: str, unit: str) -> tuple[Document, LetterheadForm]:
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        if not may_draft(current_user, document):
            raise NotAuthorized
        return document, LetterheadForm(read, document)


def _render_form(document: Document, form: LetterheadForm, emblem_problem: str = "") -> str:
    return render_template(
        "documents/letterhead.html",
        document=document,
        place=plan_url_arguments(document.plan_key),
        back=letters_url(document.plan_key),
        form=form,
        problems={"emblem": emblem_problem} if emblem_problem else {},
    )
