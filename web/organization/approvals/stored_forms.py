"""Reads the forms that earlier releases stored as requests for approval."""

from __future__ import annotations

from typing import TypeVar

from web.core.composition import Reading
from web.core.forms.confirm_questions import read_answers
from web.core.forms.page_forms import page_form
from web.core.record_forms import Form
from web.core.task_forms.values import RawInputs
from workflows.organization.approvals.lifecycle import RequestOutdated

AnyForm = TypeVar("AnyForm", bound=Form)


def fill_from_stored(read: Reading, form: AnyForm, submission: RawInputs) -> AnyForm:
    """Give a form the values of a stored submission. Its plausibility questions are not asked again.

    Raises:
        RequestOutdated: The submission is no longer valid.
    """
    task_form = page_form(read, form.schema, people=form.people(read), positions=form.positions(read))
    variables = {key: value for key, value in form.initial.items() if key not in form.fields}
    bound, _questions = read_answers(task_form, variables, submission)
    if bound.errors:
        raise RequestOutdated
    form.values = {key: field.to_value(bound.values.get(key)) for key, field in form.fields.items()}
    return form
