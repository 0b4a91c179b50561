"""Reads a filled-in questionnaire. Options are sent as text, so an edit cannot change what somebody chose."""

from __future__ import annotations

from flask import request
from flask_babel import gettext as _

from web.text.labels import SECTORS
from web.text.typed_text import told_too_long
from workflows.surveys.models import Survey
from workflows.surveys.queries import districts_of
from workflows.surveys.questions import MAX_ANSWER, OTHER, Answer, QuestionKind
from workflows.surveys.replies import NewReply
from workflows.thai import tidy


def read_reply(survey: Survey) -> tuple[NewReply, dict[str, str]]:
    """Return the request's reply, still without a key, and its errors by field."""
    form, questions, answers, errors = request.form, survey.questions, {}, {}
    for one in questions:
        name, is_text = f"q{one.key}", one.kind is QuestionKind.TEXT
        text = tidy(form.get(f"{name}-text", ""))
        numbers = {label: number for number, label in enumerate(("", *one.options), OTHER)}
        chosen = set() if is_text else {*form.getlist(name), *([""] if text else [])}
        if len(text) > MAX_ANSWER:
            errors[name] = told_too_long(len(text), MAX_ANSWER)
        elif not chosen <= numbers.keys() or ("" in chosen and not one.has_other):
            errors[name] = _("This question has changed. Answer it again.")
        elif len(chosen) > 1 and one.kind is not QuestionKind.MULTIPLE:
            errors[name] = _("Give only one answer. Choose “Other”, or delete the text below it.")
        elif chosen or text:
            answers[one.key] = Answer(tuple(sorted(numbers[label] for label in chosen)), text)
    if not answers and not errors:
        errors[f"q{questions[0].key}"] = _("Answer at least one question.")
    district, sector = form.get("district", ""), form.get("sector", "")
    return NewReply(
        "", answers, district if district in districts_of(survey.unit) else "", sector if sector in SECTORS else ""
    ), errors
