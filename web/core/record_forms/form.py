"""Defines declared forms, which validate input, ask for confirmation, save and show domain errors.

A subclass declares its fields as class attributes. They are rendered and validated by `task_forms`, whose `BoundForm`
holds a `Control` for each field. A "question" asks the user to confirm a valid but implausible answer.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from http import HTTPStatus
from itertools import count, groupby
from typing import Any, ClassVar, Final, Generic, TypeVar

from flask import render_template, request
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_or_new_reading, transact
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.forms.change_commands import submit_change
from saanphaen.web.core.forms.confirm_questions import require_confirmation
from saanphaen.web.core.forms.page_forms import add_control_error, page_form
from saanphaen.web.core.forms.people_picker import People, Positions
from saanphaen.web.core.inputs import Action, Query
from saanphaen.web.core.record_forms.field_set import FieldSet, Submission
from saanphaen.web.core.record_forms.parameters import Hidden
from saanphaen.web.core.record_forms.uploads import FileField, Upload
from saanphaen.web.core.repeated_forms.records import classify_form
from saanphaen.web.core.task_forms import BoundForm, Control, Field, FieldType, FormError, TaskForm
from saanphaen.web.core.task_forms.date_limits import Days
from saanphaen.web.core.task_forms.schema import FormSchema
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.approvals.commands import ChangeCommand

Result = TypeVar("Result")
FormAction = Callable[[UnitOfWork], Result]
_SHOWN_IN_THE_FORM: Final = frozenset({HTTPStatus.CONFLICT, HTTPStatus.UNPROCESSABLE_ENTITY})


@dataclass(frozen=True, slots=True)
class Saved(Generic[Result]):
    """The outcome of a form that was saved, with the result of its command."""

    result: Result


class Form(FieldSet, Action):
    """A form that creates a record or performs an action. A form that changes stored values is an `EditForm`.

    Args:
        initial: The initial values of the fields, by key.
        instance: Makes the HTML ids unique, if a page has several forms with the same fields.
    """

    # the prefix of the HTML input names; "v:" gives the same names as a task form
    name_prefix: ClassVar[str] = ""
    # whether saving it again would add a second record, which an edit does not
    is_entry: ClassVar[bool] = True

    def __init__(self, initial: Mapping[str, object] | None = None, *, instance: object = "") -> None:
        super().__init__()
        self.initial = dict(initial or {})
        self.instance = str(instance)
        self.problems: list[str] = []  # errors that belong to no field
        self.refusal: DomainError | None = None
        self.is_submitted = False
        self._status = HTTPStatus.UNPROCESSABLE_ENTITY

    # Methods that views call

    def submit(
        self, action: FormAction[Result], *, run: Callable[[FormAction[Result]], Result] = transact
    ) -> Saved[Result] | None:
        """Validate a POST request and run `action` in one transaction. Call it outside `reading()`.

        Args:
            action: Calls the domain's command. It reads the form's attributes, which are only final in the transaction.
            run: Opens the transaction, for example `transact_shown` for an action whose effects are confirmed first.

        Returns:
            None if the view has to show the form, because the request is not a POST, an entry is invalid, or the domain
                rejected the command.
        """
        return self.attempt(lambda: run(lambda uow: self._run(uow, action)))

    def submit_change(self, build: Callable[[], ChangeCommand[Result]], *, back: str = "") -> Saved[Result] | None:
        """Like `submit`, for a command that a second person may have to approve."""
        return self.attempt(lambda: submit_change(lambda uow: self._run(uow, lambda _uow: build()), back=back))

    def attempt(self, action: Callable[[], Result]) -> Saved[Result] | None:
        """Like `submit`, for an action that opens its own transaction, in which it has to call `prepare`."""
        if not self.validate():
            return None
        try:
            return Saved(action())
        except DomainError as error:
            self.refuse(error)
            return None

    def validate(self) -> bool:
        """Read a POST request into the form's attributes, and return whether it is valid.

        Raises:
            OpenQuestions: The entries are valid, but the user has to confirm some. The application shows that page.
        """
        if not self._is_sent():
            return False
        if not self.is_submitted:
            self.is_submitted = True
            if not isinstance(self, Query):
                classify_form(is_entry=self.is_entry)
            self._bind()
        return not self.errors

    def show_as_typed(self) -> None:
        """Keep the entries of a POST request for the next page, without validating them."""
        with current_or_new_reading() as read:
            self.bound = self._decorate(self._task_form(read).open(self._variables(), self.submission()))

    def render(self, template: str, **context: object) -> tuple[str, int]:
        """Return the response for a page that shows this form as `form`."""
        return render_template(template, form=self, **context), self.status

    def refuse(self, error: DomainError) -> None:
        """Show a domain's conflict or validation error in the form, and raise any other error."""
        if error.status not in _SHOWN_IN_THE_FORM:
            raise error
        self.refusal = error
        self._status = error.status
        self.show_refusal(error)

    def add_error(self, key: str, message: str, *, row: int | None = None) -> None:
        """Show a message at a field, or at a cell of the form's rows. Without such a field, only the summary has it."""
        file = next((file for file in self.files if file.key == key), None)
        if file is not None:
            file.error = message
        elif control := self._control_for(key, row):
            add_control_error(self.bound, control, message)
        else:
            self.problems.append(message)

    # Methods that a subclass may override

    def check(self, read: Reading, /) -> None:
        """Check valid entries against each other, and call `add_error`. Rules belong in the domain instead."""

    def questions(self, _read: Reading, /) -> list[str]:
        """Return the questions that the user must confirm about valid entries. An override adds to this list."""
        return [
            question
            for key, field in self.fields.items()
            if field.control_type
            for question in field.questions(self._value_to_save(key), self._stored_value(key), "")
        ]

    def show_refusal(self, error: DomainError) -> None:
        """Show a domain error at the field identified by its `field` and `row` facts, or by its code."""
        row = error.facts.get("row")
        row = row if isinstance(row, int) else None
        file_keys = {file.key for file in self.files}
        key = next((key for key in error.field_keys if key in file_keys or self._control_for(key, row)), "")
        self.add_error(key, describe_form_refusal(error, error.status), row=row)

    def submission(self) -> Submission:
        """Return the inputs of the request. An override can adjust them before they are validated."""
        return self.sent_values().to_dict(flat=False)

    def people(self, _read: Reading, /) -> People | None:
        """Return who can be chosen in the form's searches for people. The default is anybody."""
        return None

    def positions(self, _read: Reading, /) -> Positions | None:
        """Return the positions that can be chosen in the form's position fields."""
        return None

    def days(self, _read: Reading, /) -> Days | None:
        """Return the named days and the days off with which the form's dates are compared."""
        return None

    def prepare(self, uow: UnitOfWork) -> None:
        """Make the form's attributes final, at the start of the transaction that saves them."""

    # Members that the macros in `macros/form.html` read

    @cached_property
    def schema(self) -> FormSchema:
        """The fields for the renderer. `change`, `omit` and `add` have no effect once it is built."""
        return FormSchema(type(self).__name__, tuple(map(self._with_html_id, self._schema_fields())))

    @cached_property
    def bound(self) -> BoundForm:
        """The controls with their values and errors."""
        with current_or_new_reading() as read:
            return self._decorate(self._task_form(read).open(self._variables()))

    @cached_property
    def files(self) -> list[FileField]:
        """The file inputs, each of which follows the field that is declared before it."""
        files = []
        previous = ""
        for key, field in self.fields.items():
            if isinstance(field, Upload):
                files.append(field.file_field(previous, self.initial.get(key)))
            elif field.control_type and not field.folded:
                previous = key
        return files

    @property
    def html_id(self) -> str:
        """The id of the form's element, to which the summary links the errors that belong to no field."""
        return "-".join(filter(None, ["form", type(self).__name__.lower().removesuffix("form"), self.instance]))

    @property
    def hidden_inputs(self) -> list[tuple[str, object]]:
        """The names and values of the `Hidden` fields."""
        names = {field.name or key: key for key, field in self.fields.items() if isinstance(field, Hidden)}
        if self.is_submitted:
            return [(name, request.form[name]) for name in names if name in request.form]
        return [(name, self.initial[key]) for name, key in names.items() if self.initial.get(key) is not None]

    @property
    def errors(self) -> tuple[FormError, ...]:
        """All errors, for the summary."""
        field_errors = self.bound.errors if "bound" in vars(self) else ()
        file_errors = (FormError(f"file-{file.key}", file.error) for file in self.files if file.error)
        return (*field_errors, *file_errors, *(FormError(self.html_id, problem) for problem in self.problems))

    @property
    def status(self) -> int:
        """The HTTP status of a page that shows the form."""
        return self._status if self.errors else HTTPStatus.OK

    def control(self, key: str) -> Control:
        """Return the control of a field, for a template that places the fields itself."""
        return next(control for control in self.bound.walk() if control.field.key == key and not control.field.scope)

    def _is_sent(self) -> bool:
        return request.method == "POST"

    def _bind(self) -> None:
        """Validate the submission, receive its files, convert its values and ask any open questions."""
        with current_or_new_reading() as read:
            self.bound = self._decorate(self._task_form(read).submit(self._variables(), self.submission()))
        for file in self.files:
            file.receive()
        if self.errors:
            return
        self.values = {
            key: field.to_value(self.bound.values.get(key)) for key, field in self.fields.items() if field.control_type
        }
        self.values |= {file.key: file.value for file in self.files}
        with current_or_new_reading() as read:
            self.check(read)
            questions = [] if self.errors else self.questions(read)
        # The tokens keep the uploaded files attached while the confirmation page is shown.
        require_confirmation(self.bound, questions, {f"{file.key}:kept": file.token for file in self.files})

    def _run(self, uow: UnitOfWork, action: FormAction[Result]) -> Result:
        self.prepare(uow)
        return action(uow)

    def _task_form(self, read: Reading) -> TaskForm:
        return page_form(
            read, self.schema, people=self.people(read), positions=self.positions(read), days=self.days(read)
        )

    def _variables(self) -> dict[str, object]:
        """Return the initial values for the renderer. Those without a field are used by FEEL conditions."""
        return {
            key: self.fields[key].to_input(value) if key in self.fields else value
            for key, value in self.initial.items()
            if key not in self.fields or self.fields[key].control_type
        }

    def _decorate(self, bound: BoundForm) -> BoundForm:
        """Return the bound form unchanged. `EditForm` overrides this and the next two methods to merge edits."""
        return bound

    def _value_to_save(self, key: str, /) -> Any:
        return self.values[key]

    def _stored_value(self, _key: str, /) -> Any:
        return None

    def _schema_fields(self) -> Iterator[Field]:
        numbers = count(1)
        visible_fields = (field for field in self.fields.values() if field.control_type)
        for group, members in groupby(visible_fields, key=lambda field: field.group):
            if group is None:
                yield from (field.schema_field(numbers, self.name_prefix) for field in members)
                continue
            index = next(numbers)
            children = tuple(field.schema_field(numbers, self.name_prefix) for field in members)
            yield Field(index=index, type=FieldType.GROUP, label=str(group.label), hide=group.hide, children=children)

    def _with_html_id(self, field: Field, list_key: str = "") -> Field:
        is_named = field.key and not self.name_prefix
        name = "-".join(filter(None, [list_key, field.key])) if is_named else f"field-{field.index}"
        children = tuple(self._with_html_id(child, field.key) for child in field.children)
        return replace(field, input_id=f"{name}-{self.instance}" if self.instance else name, children=children)

    def _control_for(self, key: str, row: int | None) -> Control | None:
        """Return the control for a top-level field, or for a cell in the row with this index."""
        if row is None:
            controls = [control for control in self.bound.walk() if not control.row and not control.field.scope]
            return next((control for control in controls if control.field.key == key and not control.hidden), None)
        rows = self._filled_rows()
        if not 0 <= row < len(rows):
            return None
        cells = rows[row].children
        return next((cell for cell in cells if cell.field.key == key and not cell.hidden), cells[0])

    def _filled_rows(self, key: str = "") -> list[Control]:
        """Return the controls of the rows that have values. An empty new row has none."""

        def is_filled(row: Control) -> bool:
            inputs = (text for cell in row.children for name in cell.field.names() for text in cell.shown.get(name, ()))
            return bool(row.base) or any(text.strip() for text in inputs)

        rows = (control for control in self.bound.walk() if control.row and key in {"", control.field.key})
        return [row for row in rows if is_filled(row)]


class FilterForm(Form, Query):
    """A GET form with typed values, such as dates. `validate` reads the URL's arguments, whatever the method is."""

    @override
    def _is_sent(self) -> bool:
        return True
