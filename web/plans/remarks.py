"""Views in which planners close a reviewing body's remark with evidence, or carry it forward.

The database and the URLs call a remark an observation.
"""

from __future__ import annotations

from flask import Blueprint, flash, make_response, redirect, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from engine import NotAuthorized, UnitOfWork
from web.core.composition import Reading, reading, transact
from web.core.http.uploads import UploadProblem
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.text.typed_text import clean_text, validate_text_length
from web.plans.plan_page.page import PlanView, RemarkClosingInput, may_draft, render_page, visible_document
from workflows.plans import commands
from workflows.plans.errors import ObservationClosed, PlanNotFound
from workflows.plans.models import Document, Observation
from workflows.plans.review.answering_editions import find_answering_editions
from workflows.plans.rules.plan_types import remark_concerns_plan
from workflows.plans.schedule.cycles import plan_key

remarks = Blueprint("observations", __name__)
MAX_PROOF_LENGTH = 5_000


@remarks.post("/<cycle>/<unit>/observations/<int:observation_id>/close")
@signed_in
@describe_route(_l("Close a remark with evidence"), expect.REMARK_EDITORS)
def close(cycle: str, unit: str, observation_id: int) -> AnyResponse:
    """Close a remark."""
    key = plan_key(cycle, unit)
    # Earlier releases named the field `proof`.
    answer = request.form.get("answer") or request.form.get("proof", "")
    closing = RemarkClosingInput(
        observation_id, request.form.get("edition", "")[:10], validate_text_length(clean_text(answer), MAX_PROOF_LENGTH)
    )
    with reading() as read:
        document = _plan_for_remark(read, key, observation_id)
        remark = read.session.get_one(Observation, observation_id)
        allowed_editions = {str(number) for number in find_answering_editions(read.session, document).of(remark)}
        problems = _validate_closing(closing, allowed_editions)
        if problems:
            view = PlanView(read, current_user, document)
            page = render_page(read, document, view, tab="observations", closing=closing, problems=problems)
            return make_response(page, 422)

    def close_remark(uow: UnitOfWork) -> None:
        commands.close_observation(uow, observation_id, plan_key=key, edition=int(closing.edition), proof=closing.proof)

    try:
        transact(close_remark)
    except ObservationClosed:
        with reading() as read:
            if read.session.get_one(Observation, observation_id).proof != closing.proof:
                raise  # A colleague closed it first. The error page shows the user's text again.
        # "due" is the warning style.
        flash(_("Someone has already closed this remark. Their evidence is kept."), "due")
    else:
        flash(_("The remark is closed, answered in edition %(edition)s.", edition=closing.edition), "done")
    return redirect(url_for("plans.plan", cycle=cycle, unit=unit, tab="observations", _anchor="parts"), code=303)


@remarks.post("/<cycle>/<unit>/observations/<int:observation_id>/carry")
@signed_in
@describe_route(_l("Carry a remark over with a reason"), expect.REMARK_EDITORS)
def carry(cycle: str, unit: str, observation_id: int) -> AnyResponse:
    """Carry a remark forward to the next edition."""
    key = plan_key(cycle, unit)
    reason = validate_text_length(clean_text(request.form.get("reason", "")), MAX_PROOF_LENGTH)
    with reading() as read:
        document = _plan_for_remark(read, key, observation_id)
        if not reason:
            problems = [
                UploadProblem(f"reason-{observation_id}", _("Say why this edition does not answer the remark."))
            ]
            view = PlanView(read, current_user, document)
            closing = RemarkClosingInput(observation_id, carries=True)
            page = render_page(read, document, view, tab="observations", closing=closing, problems=problems)
            return make_response(page, 422)
    transact(lambda uow: commands.carry_observation(uow, observation_id, plan_key=key, reason=reason))
    flash(_("The remark is carried over to the next edition; decision makers read your reason."), "done")
    return redirect(url_for("plans.plan", cycle=cycle, unit=unit, tab="observations", _anchor="parts"), code=303)


def _plan_for_remark(read: Reading, key: str, observation_id: int) -> Document:
    """Return the plan, after checking that the user is its planner and that the remark concerns it."""
    document = visible_document(read, current_user, key)
    if not may_draft(current_user, document):
        raise NotAuthorized
    observation = read.session.get(Observation, observation_id)
    if observation is None or not remark_concerns_plan(read.session, observation, document):
        raise PlanNotFound(f"Expected a remark on {key}, but {observation_id} is not one.", observation=observation_id)
    return document


def _validate_closing(closing: RemarkClosingInput, allowed_editions: set[str]) -> list[UploadProblem]:
    problems = []
    if closing.edition not in allowed_editions:
        problems.append(
            UploadProblem(
                f"edition-{closing.observation}",
                _("Choose an edition that was written after the remark and was not sent back."),
            )
        )
    if not closing.proof:
        problems.append(UploadProblem(f"proof-{closing.observation}", _("Say where and how the remark is answered.")))
    return problems
