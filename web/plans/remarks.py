"""Views in which planners close a reviewing body's remark with evidence, or carry it forward.

The database and the URLs call a remark an observation.
"""

from __future__ import annotations

from collections.abc import Collection

from flask import Blueprint, flash, make_response, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Choice, Form, LongText
from saanphaen.web.core.text import labels
from saanphaen.web.plans.plan_page.page import PlanView, may_draft, render_page, visible_document
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.errors import PlanNotFound, RemarkClosed
from saanphaen.workflows.plans.models import Document, Observation
from saanphaen.workflows.plans.review.answering_editions import find_answering_editions
from saanphaen.workflows.plans.rules.plan_types import remark_concerns_plan
from saanphaen.workflows.plans.schedule.cycles import plan_key

remarks = Blueprint("remarks", __name__)


@remarks.app_template_global()
class RemarkClosingForm(Form):
    """The edition that answers a remark, and the evidence."""

    edition = Choice[str](_l("Answered in edition"))
    proof = LongText(
        _l("Where and how it is answered"),
        limit=MAX_REASON_LENGTH,
        name="answer",
        hint=_l("For example: page 42, indicator 3 has a baseline now"),
    )

    def __init__(self, remark_id: int, view: PlanView, eligible: Collection[int]) -> None:
        choices = {}
        for edition in view.editions_submitted_first:
            if edition.number in eligible:
                title = _("Edition %(number)s", number=edition.number)
                choices[str(edition.number)] = f"{title} · {labels.label(labels.EDITION_STATES, edition.verdict)}"
        super().__init__({"edition": next(iter(choices), None)}, instance=remark_id)
        self.change("edition", choices=choices)


@remarks.app_template_global()
class RemarkCarryingForm(Form):
    """The reason for carrying a remark over to the next edition."""

    reason = LongText(
        _l("Why this edition does not answer it"),
        limit=MAX_REASON_LENGTH,
        hint=_l("Everybody who decides on this edition reads it."),
    )


@remarks.post("/<cycle>/<unit>/remarks/<int:remark_id>/close")
@signed_in
@describe_route(_l("Close a remark with evidence"), expect.REMARK_EDITORS)
def close(cycle: str, unit: str, remark_id: int) -> AnyResponse:
    """Close a remark."""
    key = plan_key(cycle, unit)
    with reading() as read:
        document = _plan_for_remark(read, key, remark_id)
        remark = read.session.get_one(Observation, remark_id)
        eligible = find_answering_editions(read.session, document).of(remark)
        form = RemarkClosingForm(remark_id, PlanView(read, current_user, document), eligible)

    def close_remark(uow: UnitOfWork) -> None:
        commands.close_remark(uow, remark_id, plan_key=key, edition=int(form.edition), proof=form.proof)

    if form.submit(close_remark):
        flash(_("The remark is closed, answered in edition %(edition)s.", edition=form.edition), "done")
    elif isinstance(form.refusal, RemarkClosed) and _stored_proof(remark_id) == form.proof:
        # "due" is the warning style.
        flash(_("Someone has already closed this remark. Their evidence is kept."), "due")
    else:
        return _refused_page(key, form)
    return redirect(url_for("plans.plan", cycle=cycle, unit=unit, tab="remarks", _anchor="parts"), code=303)


@remarks.post("/<cycle>/<unit>/remarks/<int:remark_id>/carry")
@signed_in
@describe_route(_l("Carry a remark over with a reason"), expect.REMARK_EDITORS)
def carry(cycle: str, unit: str, remark_id: int) -> AnyResponse:
    """Carry a remark forward to the next edition."""
    key = plan_key(cycle, unit)
    with reading() as read:
        _plan_for_remark(read, key, remark_id)
    form = RemarkCarryingForm(instance=f"carry-{remark_id}")
    if not form.submit(lambda uow: commands.carry_remark(uow, remark_id, plan_key=key, reason=form.reason)):
        return _refused_page(key, form)
    flash(_("The remark is carried over to the next edition; decision makers read your reason."), "done")
    return redirect(url_for("plans.plan", cycle=cycle, unit=unit, tab="remarks", _anchor="parts"), code=303)


def _plan_for_remark(read: Reading, key: str, remark_id: int) -> Document:
    """Return the plan, after checking that the user is its planner and that the remark concerns it."""
    document = visible_document(read, current_user, key)
    if not may_draft(current_user, document):
        raise NotAuthorized
    remark = read.session.get(Observation, remark_id)
    if remark is None or not remark_concerns_plan(read.session, remark, document):
        raise PlanNotFound(f"Expected a remark on {key}, but {remark_id} is not one.", observation=remark_id)
    return document


def _stored_proof(remark_id: int) -> str | None:
    with reading() as read:
        return read.session.get_one(Observation, remark_id).proof


def _refused_page(key: str, form: Form) -> AnyResponse:
    with reading() as read:
        document = visible_document(read, current_user, key)
        page = render_page(read, document, PlanView(read, current_user, document), tab="remarks", refused_form=form)
    return make_response(page, form.status)
