"""Reads the form that is generated from a survey's questions."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from flask import request
from flask_babel import gettext as _

from saanphaen.web.core.inputs import Action, Code, Parameter
from saanphaen.web.core.text.labels import SECTORS
from saanphaen.web.core.text.typed_text import too_long_message
from saanphaen.web.public.blueprint import blueprint
from saanphaen.web.public.output_masking import masked, public_on_purpose
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.queries import districts_of
from saanphaen.workflows.participation.surveys.questions import (
    MAX_ANSWER_LENGTH,
    MAX_QUESTIONS,
    OTHER,
    OTHER_LABEL,
    Answer,
    QuestionKind,
    SurveyQuestion,
    changed_questions,
)
from saanphaen.workflows.participation.surveys.replies import NewReply

_VERSION_FIELD: Final = re.compile(r"q([0-9]{1,9})-version")


class ReplyForm(Action):
    """The inputs of a reply, as they were sent."""

    form_token = Code()  # the signed ticket
    district = Parameter(str)
    sector = Code()

    def chosen(self, name: str) -> list[str]:
        """Return the options that were chosen for a question."""
        return request.form.getlist(name)

    def written(self, name: str) -> str:
        """Return the text that was written for a question."""
        return request.form.get(f"{name}-text", "")


@blueprint.app_template_global()
def public_options(options: tuple[str, ...]) -> tuple[str, ...]:
    """Return a question's options as the form shows and sends them."""
    masked_options = masked(options)
    if len(set(masked_options)) == len(options):
        return masked_options
    return tuple(public_on_purpose(option, "survey_options") for option in options)


def read_reply(survey: Survey) -> tuple[NewReply, dict[str, str]]:
    """Return the request's reply, still without a key, and its errors by field."""
    form = ReplyForm()
    questions = survey.questions
    answers = {}
    errors = {}
    for question in questions:
        name = f"q{question.key}"
        is_text = question.kind is QuestionKind.TEXT
        text = tidy(form.written(name))
        numbers = {label: number for number, label in enumerate(("", *question.options), OTHER)}
        numbers |= {label: number for number, label in enumerate(public_options(question.options), OTHER + 1)}
        # The empty label means "other", which is also chosen by typing a text for it.
        chosen: set[str] = set()
        if not is_text:
            chosen.update(form.chosen(name))
            if text:
                chosen.add("")
        if len(text) > MAX_ANSWER_LENGTH:
            errors[name] = too_long_message(len(text), MAX_ANSWER_LENGTH)
        elif not chosen <= numbers.keys() or ("" in chosen and not question.has_other):
            errors[name] = _("This question has changed. Answer it again.")
        elif len(chosen) > 1 and question.kind is not QuestionKind.MULTIPLE:
            errors[name] = _("Give only one answer. Choose “Other”, or delete the text below it.")
        elif chosen or text:
            answers[question.key] = Answer(tuple(sorted(numbers[label] for label in chosen)), text)
    errors |= _outdated_answers(questions)
    if not answers and not errors:
        errors[f"q{questions[0].key}"] = _("Answer at least one question.")
    district = form.district or ""
    sector = form.sector
    return NewReply(
        "", answers, district if district in districts_of(survey.unit) else "", sector if sector in SECTORS else ""
    ), errors


def _outdated_answers(questions: Sequence[SurveyQuestion]) -> dict[str, str]:
    """Return an error, which repeats the answer, for each answered question that has changed or is gone."""
    form = request.form
    fields = [match for name in form if (match := _VERSION_FIELD.fullmatch(name))][:MAX_QUESTIONS]
    versions = {int(match[1]): form[match[0]] for match in fields}
    errors: dict[str, str] = {}
    removed: list[str] = []
    for key in changed_questions(questions, versions):
        parts = (*form.getlist(f"q{key}"), form.get(f"q{key}-text", ""))
        answer = ", ".join(filter(None, map(tidy, parts)))
        if any(question.key == key for question in questions):
            if answer or f"q{key}" in form:
                errors[f"q{key}"] = _(
                    "This question has changed since you answered “%(answer)s”. Check your answer and send it again.",
                    answer=answer or OTHER_LABEL,
                )
        elif answer:
            removed.append(answer)
    if removed:
        errors["content"] = _(
            "The question that you answered with “%(answer)s” has been removed. Check the form and send it again.",
            answer=" · ".join(removed),
        )
    return errors
