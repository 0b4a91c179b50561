"""Asks the user to confirm form answers that are valid but implausible, such as an unusually large amount.

A confirmation page shows these "questions". Confirming resubmits the form with a fingerprint of the doubtful
answers, in the field `sure`. An answer that has changed since is therefore asked about again.

A date before the event that it answers is asked about at its field instead, where the user has to tick a box.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from flask import Flask, has_request_context, render_template, request
from flask_babel import gettext as _
from typing_extensions import override

from saanphaen.web.core.forms.confirm_effects import Question, sent_again
from saanphaen.web.core.task_forms import BoundForm, FormError, TaskForm, told
from saanphaen.web.core.task_forms.checks import CONFIRMED_BEFORE, SURE, read_confirmed_fingerprints
from saanphaen.web.core.task_forms.values import RawInputs
from saanphaen.workflows.core.money import format_baht

GO_BACK: Final = "effects_leave"
"""The button that leads from the confirmation page back to the form."""


@dataclass(frozen=True, slots=True)
class Questions:
    """The questions about answers that are otherwise valid."""

    texts: Sequence[str] = ()
    fingerprint: str = ""  # the value of the field `sure` that accepts exactly these answers
    # Whether the user has yet to confirm them.
    are_open: bool = False
    asking_form: BoundForm | None = None  # the form with its checkbox, if an open question belongs at its field


class OpenQuestions(Exception):
    """Expected answers that are plausible or confirmed, but the user has not confirmed these."""

    def __init__(self, form: BoundForm, questions: Questions, carried: Mapping[str, str] | None = None) -> None:
        super().__init__(questions.fingerprint)
        self.carried = carried or {}  # further fields that the confirmation page submits
        self.form = form
        self.questions = questions


class PageForm(TaskForm):
    """The form of a page. Its view does not have to know about the confirmation page."""

    clears_hidden_answers = False

    @override
    def submit(self, variables: Mapping[str, object], typed: RawInputs) -> BoundForm:
        """Validate a submission. A page cannot carry files, so a form that uploads some asks beside its fields.

        Raises:
            OpenQuestions: The answers are valid, but the user has to confirm some of them.
        """
        if not has_request_context() or request.method != "POST" or any(request.files.values()):
            return super().submit(variables, typed)
        bound, questions = read_answers(self, variables, typed)
        if questions.asking_form:
            return questions.asking_form
        if questions.are_open:
            raise OpenQuestions(bound, questions)
        bound.confirmed = questions.fingerprint  # a preview that follows does not ask again
        return bound


def read_answers(form: TaskForm, variables: Mapping[str, object], typed: RawInputs) -> tuple[BoundForm, Questions]:
    """Validate a submission. If only questions remain, return it as valid, together with these questions.

    A submission that goes back to the form is never valid, so no view acts on it.
    """
    answers = {name: texts for name, texts in typed.items() if name not in {SURE, CONFIRMED_BEFORE}}
    bound = TaskForm.submit(form, variables, answers)
    fingerprint = bound.to_confirm
    questions = Questions()
    if GO_BACK in typed:
        first = next(
            (control.first_input_id for control in bound.walk() if control.field.has_value and not control.hidden),
            "content",
        )
        notice = FormError(first, _("Not submitted yet. Your input is still below"), filled=True)
        bound.errors = bound.errors or (notice,)
    elif fingerprint and all(error.asked for error in bound.errors):
        are_open = not read_confirmed_fingerprints(typed).issuperset(fingerprint.split())
        asking_form = bound if are_open and bound.asks_at_field else None
        questions = Questions([error.message for error in bound.errors], fingerprint, are_open, asking_form)
        bound = TaskForm.submit(form, variables, {**answers, SURE: [fingerprint]})
    bound.to_confirm = bound.confirmed = ""  # only the confirmation page or the `asking_form` accepts questions
    bound.errors = tuple(replace(error, confirmation_id="") for error in bound.errors)
    return bound, questions


def require_confirmation(form: BoundForm, texts: Sequence[str], carried: Mapping[str, str] | None = None) -> None:
    """Raise `OpenQuestions` unless the user has confirmed exactly these questions, which quote the doubtful values."""
    fingerprint = hashlib.sha256("\n".join(texts).encode()).hexdigest()[:16]
    fingerprints = read_confirmed_fingerprints(request.form.to_dict(flat=False))
    if texts and fingerprint not in fingerprints:
        raise OpenQuestions(
            form, Questions(texts, " ".join(sorted({*fingerprints, fingerprint})), are_open=True), carried
        )


def amount_question(name: str, satang: int, reference: int | None = None) -> str:
    """Return the question about an implausible amount."""
    values = {"name": name, "amount": format_baht(satang)}
    if not reference:
        return str(_("%(name)s: %(amount)s baht is unusually large. Check the number of zeros.", **values))
    values["known"] = format_baht(reference)
    return str(
        _("%(name)s: %(amount)s baht exceeds the %(known)s baht on record. Check the number of zeros.", **values)
    )


def confirmation_context(
    form: BoundForm, questions: Questions, carried: Mapping[str, str] | None = None
) -> dict[str, object]:
    """Return what `confirm.html` needs to show a form's answers and questions, and to submit them again."""
    sent = sent_again({**(carried or {}), SURE: questions.fingerprint})
    return {"lines": told(form), "questions": questions.texts, "sent": sent}


def register(app: Flask) -> None:
    """Answer open questions with the confirmation page."""
    app.register_error_handler(OpenQuestions, render_open_questions)


def render_open_questions(error: OpenQuestions) -> tuple[str, int]:
    """Render the confirmation page for open questions."""
    question = Question(_("Nothing has been saved yet."), _("Confirm and continue"))
    values = confirmation_context(error.form, error.questions, error.carried)
    return render_template("confirm.html", question=question, **values), 422
