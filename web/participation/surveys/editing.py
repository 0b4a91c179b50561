"""The pages that edit a questionnaire."""

from __future__ import annotations

from flask import flash, redirect, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.surveys import labels
from saanphaen.web.participation.surveys.blueprint import SURVEY_PATH, blueprint, load_survey, redirect_to_survey
from saanphaen.web.participation.surveys.forms import QuestionForm, SettingsForm
from saanphaen.workflows.participation.surveys import commands


@blueprint.get(f"{SURVEY_PATH}/questions")
@signed_in
@describe_route(_l("Edit the questionnaire"), expect.UNIT_PLANNERS_AND_SECRETARY)
def questions(survey_id: int) -> ResponseReturnValue:
    """List the questions, with the survey's settings."""
    with reading() as read:
        return _questions_page(read, survey_id)


@blueprint.post(f"{SURVEY_PATH}/questions")
@signed_in
@describe_route(_l("Edit the questionnaire"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def save_settings(survey_id: int) -> ResponseReturnValue:
    """Save the title, the introduction and the minimum size of a group whose results are shown."""
    with reading() as read:
        form = SettingsForm(load_survey(read, survey_id, write=True)[0])
    if form.submit(lambda uow: commands.update_settings(commands.lock_survey(uow, survey_id), **form.values)):
        return _redirect_after_save(survey_id, is_changed=form.is_changed)
    with reading() as read:
        return _questions_page(read, survey_id, form)


@blueprint.get(f"{SURVEY_PATH}/questions/<int:key>")
@signed_in
@describe_route(_l("Edit the questionnaire"), expect.UNIT_PLANNERS_AND_SECRETARY)
def question(survey_id: int, key: int) -> ResponseReturnValue:
    """Show the form for a question. Key 0 is a new one."""
    with reading() as read:
        survey, frame = load_survey(read, survey_id, write=True)
        return QuestionForm(survey, key).render("surveys/question.html", frame=frame, survey=survey)


@blueprint.post(f"{SURVEY_PATH}/questions/<int:key>")
@signed_in
@describe_route(_l("Edit the questionnaire"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def save_question(survey_id: int, key: int) -> ResponseReturnValue:
    """Save or remove a question."""
    with reading() as read:
        survey, frame = load_survey(read, survey_id, write=True)
        form = QuestionForm(survey, key)
    if form.remove and form.is_removed:
        flash(_("This item no longer exists. Check the current status."), "due")
        return redirect_to_survey("questions", survey_id)

    def save(uow: UnitOfWork) -> None:
        commands.save_question(
            uow,
            survey_id,
            form.question(),
            position=form.position or 0,
            confirmed=form.same_meaning or "",
        )

    def remove(uow: UnitOfWork) -> None:
        commands.remove_question(uow, survey_id, key)

    saved = form.submit_unchanged(remove) if form.remove else form.submit(save)
    if saved:
        is_added_or_removed = bool(not key or form.is_removed or form.remove)
        return _redirect_after_save(survey_id, is_changed=is_added_or_removed or form.is_changed)
    return form.render("surveys/question.html", frame=frame, survey=survey)


@blueprint.post(f"{SURVEY_PATH}/delete")
@signed_in
@describe_route(_l("Delete the survey"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def delete(survey_id: int) -> Response:
    """Delete a survey that has no replies."""
    with reading() as read:
        unit = load_survey(read, survey_id, write=True)[0].unit
    transact(lambda uow: commands.delete_survey(uow, survey_id))
    return redirect(url_for("surveys.index", unit=unit), code=303)


def _questions_page(read: Reading, survey_id: int, form: SettingsForm | None = None) -> ResponseReturnValue:
    survey, frame = load_survey(read, survey_id, write=True)
    has_replies = commands.has_replies(read, survey)
    form = form or SettingsForm(survey)
    return form.render("surveys/questions.html", frame=frame, survey=survey, words=labels, has_replies=has_replies)


def _redirect_after_save(survey_id: int, *, is_changed: bool) -> Response:
    confirm_edit(is_changed, _("The questionnaire is saved."))
    return redirect_to_survey("questions", survey_id)
