"""The web form that an earlier release stored as a request for approval."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, TypeAlias, TypeVar

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.confirm_questions import read_answers
from saanphaen.web.core.forms.page_forms import page_form
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.task_forms.values import RawInputs
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class StoredForm:
    """The endpoint to which a form was sent, the arguments in its URL, and its fields."""

    endpoint: str
    arguments: Mapping[str, Any]
    form: Mapping[str, Sequence[str]]
    summary: str = ""  # what the approver was shown

    @property
    def fields(self) -> dict[str, str]:
        """The first value of each field."""
        return {name: self.first(name) for name in self.form}

    def number(self, name: str) -> int:
        """Return a field as a whole number, or 0."""
        return int(value) if (value := self.first(name)).isdecimal() else 0

    def first(self, name: str) -> str:
        """Return the first value of a field, or an empty string."""
        return next(iter(self.form.get(name, ())), "")


Converter: TypeAlias = Callable[["UnitOfWork", StoredForm], ChangeCommand[Any]]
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
