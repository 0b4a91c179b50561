"""Reads the forms that earlier releases stored as requests for approval."""

from __future__ import annotations

from typing import TypeVar

from typing_extensions import override
from werkzeug.datastructures import MultiDict

from web.core.composition import Reading
from web.core.forms.confirm_questions import read_answers
from web.core.forms.page_forms import page_form
from web.core.inputs import Action
from web.core.record_forms import Form
from web.core.task_forms.values import RawInputs
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.stored_forms import StoredForm

AnyForm = TypeVar("AnyForm", bound=Form)


class StorableAction(Action):
    """The values that a POST request sends or, if one is given, those of a stored form."""

    def __init__(self, stored_form: StoredForm | None = None) -> None:
        self._stored_form = stored_form

    @override
    def sent_values(self) -> MultiDict[str, str]:
        return super().sent_values() if self._stored_form is None else MultiDict(self._stored_form.fields)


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
