"""The pages that edit a questionnaire."""

from __future__ import annotations

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import reading, transact
from web.core.error_pages.error_messages import ERROR_MESSAGES
from web.core.permissions.route_guards import signed_in
from web.core.text.typed_text import with_plain_lines
from web.participation.surveys import labels
from web.participation.surveys.blueprint import SURVEY, back_to, blueprint, open_survey
from workflows.core.thai import tidy
from workflows.participation.surveys import commands
from workflows.participation.surveys.errors import OptionsReworded
from workflows.participation.surveys.queries import get_question
from workflows.participation.surveys.questions import Question, QuestionKind


def typed_options(name: str) -> tuple[str, ...]:
    """Return the options in a field that has one on each line."""
    return tuple(filter(None, map(tidy, request.form.get(name, "").splitlines())))


@blueprint.get(f"{SURVEY}/questions")
@signed_in
def questions(survey_id: int) -> str:
    """List the questions, with the survey's settings."""
    with reading() as read:
        survey, frame = open_survey(read, survey_id, write=True)
        has_replies = commands.has_replies(read, survey)
        return render_template(
            "surveys/questions.html", frame=frame, survey=survey, words=labels, has_replies=has_replies
        )


@blueprint.post(f"{SURVEY}/questions")
@signed_in
def save_settings(survey_id: int) -> Response:
    """Save the title, the introduction and the smallest group."""
    title, introduction = (with_plain_lines(request.form.get(name, "")) for name in ("title", "introduction"))
    transact(
        lambda uow: commands.describe(
            commands.lock_survey(uow, survey_id, _number("revision")), title, introduction, _number("smallest_group")
        )
    )
    flash(_("The questionnaire is saved."), "done")
    return back_to("questions", survey_id)


@blueprint.get(f"{SURVEY}/questions/<int:key>")
@signed_in
def question(survey_id: int, key: int) -> str:
    """Show the form for a question. Key 0 is a new one."""
    with reading() as read:
        survey, frame = open_survey(read, survey_id, write=True)
        shown = get_question(survey, key) if key else Question(0, "", QuestionKind.SINGLE)
        position = [*survey.questions, shown].index(shown) + 1
        return render_template(
            "surveys/question.html", frame=frame, survey=survey, question=shown, position=position, words=labels
        )


@blueprint.post(f"{SURVEY}/questions/<int:key>")
@signed_in
def save_question(survey_id: int, key: int) -> Response | tuple[str, int]:
    """Save or remove a question."""
    form, revision = request.form, _number("revision")
    if "remove" in form:
        transact(lambda uow: commands.remove_question(uow, survey_id, key, revision=revision))
    else:
        kind = form.get("kind", QuestionKind.SINGLE, type=QuestionKind)
        new = Question(key, tidy(form.get("text", "")), kind, typed_options("options"), "has_other" in form)
        position, confirmed = _number("position"), form.get("same_meaning", "")
        try:
            transact(
                lambda uow: commands.save_question(
                    uow, survey_id, new, position=position, revision=revision, confirmed=confirmed
                )
            )
        except OptionsReworded as reworded:
            return _ask_about_rewording(survey_id, new, reworded), 422
    flash(_("The questionnaire is saved."), "done")
    return back_to("questions", survey_id)


@blueprint.post(f"{SURVEY}/delete")
@signed_in
def delete(survey_id: int) -> Response:
    """Delete a survey that has no replies."""
    with reading() as read:
        unit = open_survey(read, survey_id, write=True)[0].unit
    transact(lambda uow: commands.delete_survey(uow, survey_id))
    return redirect(url_for("surveys.index", unit=unit), code=303)


def _ask_about_rewording(survey_id: int, typed: Question, reworded: OptionsReworded) -> str:
    with reading() as read:
        survey, frame = open_survey(read, survey_id, write=True)
        return render_template(
            "surveys/question.html",
            frame=frame,
            survey=survey,
            question=typed,
            position=_number("position"),
            words=labels,
            reworded=reworded,
            message=ERROR_MESSAGES[reworded.code],
        )


def _number(name: str) -> int:
    return request.form.get(name, 0, type=int)
