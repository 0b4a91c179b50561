"""A form that changes a stored record, and never silently overwrites what a colleague saved in the meantime.

A field's "version" is a hash of the value that the form first showed. Comparing it with the submitted and the stored
value reveals who changed the field.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from functools import cached_property
from http import HTTPStatus
from typing import Any, ClassVar, Final, Generic, TypeVar, cast

from flask import abort, flash, request
from flask_babel import gettext as _
from sqlalchemy import inspect
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import current_or_new_reading, transact
from saanphaen.web.core.record_forms.field_set import FormField, Rows, Submission
from saanphaen.web.core.record_forms.fields import Checklist, Choice
from saanphaen.web.core.record_forms.form import Form, FormAction, Result, Saved
from saanphaen.web.core.record_forms.versions import (
    VERSION_PREFIX,
    Conflict,
    Merge,
    RemovedRow,
    RowVersions,
    digest,
    read_rows_version,
    rows_version,
)
from saanphaen.web.core.task_forms import BoundForm, Control, Field, FieldType, FormError
from saanphaen.web.core.task_forms.values import RawInputs, value_to_inputs
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.workflows.core.errors import DomainError

Record = TypeVar("Record")
_STATE_VERSION_KEY: Final = "*"  # the key of the version of `state_of`
_BOXES: Final = frozenset({FieldType.CHECKBOX, FieldType.CHECKLIST})


class EditConflict(Exception):
    """Expected the values that the form showed, but a colleague has changed some of them."""

    def __init__(self, merge: Merge) -> None:
        super().__init__([conflict.key for conflict in merge.conflicts])
        self.merge = merge


class EditForm(Form, Generic[Record]):
    """A form whose fields show a record's attributes of the same names, each with a hidden version.

    When it is saved, a field that only a colleague changed keeps the colleague's value. If both changed a field, the
    form comes back with status 409, shows both values, and saves the typed one when it is sent again. A form that
    lacks any of its versions is refused, because nobody can tell who changed those fields.

    Args:
        record: The record to edit. It is read here, so create the form inside `reading()`.
        initial: Values to show instead of the stored ones, such as a suggestion for an empty field.
    """

    merges: ClassVar[bool] = True  # False if the fields only make sense together: then every change is a conflict
    is_entry = False

    def __init__(self, record: Record, initial: Mapping[str, object] | None = None, *, instance: object = "") -> None:
        super().__init__(instance=instance)
        self.record = record
        self._stored = self._read_stored_values(record)
        self._state = digest(self.state_of(record))
        # The submitted values, before they are merged with the stored ones.
        self._typed: dict[str, Any] | None = None
        self._fields_changed_by_others: list[str] = []
        self.is_changed = False  # After saving: whether any stored field got another value.
        self.initial = {**self._stored, **(initial or {})}

    # Methods that a subclass may override

    def values_of(self, _record: Record, /) -> Mapping[str, object]:
        """Return the stored values that are not attributes of the record, and those of fields from `add`.

        The value of a `Rows` field is a list of dictionaries or of objects.
        """
        return {}

    def state_of(self, _record: Record, /) -> object:
        """Return other data on the page, if the user must see any change to it before saving."""
        return None

    def lock(self, uow: UnitOfWork) -> Record:
        """Lock the record and return its present state. Override this if the domain has a locking function."""
        identity = cast("Any", inspect(self.record)).identity
        locking = {"key_share": True}
        record = uow.session.get(type(self.record), identity, with_for_update=locking, populate_existing=True)
        return record or abort(HTTPStatus.NOT_FOUND)

    # Methods that views call

    def is_sent_untouched(self) -> bool:
        """Return whether the request holds only the stored values, so that a required reason need not be asked for."""
        if not self._is_sent() or self._unversioned_keys:
            return False
        submission = self.submission()
        fields = (field for field in self.schema.walk() if field.key)
        return all(_texts_of(field, submission) == _texts_of(field, self._stored_inputs) for field in fields)

    def submit_unchanged(self, action: FormAction[Result]) -> Saved[Result] | None:
        """Run an action that ignores the entries, such as removing the record, unless the record has changed."""
        self.is_submitted = True
        self.show_as_typed()
        if self._unversioned_keys:
            self._show_unversioned_fields()
            self.problems.append(_unversioned_message())
            return None

        def run_if_unchanged(uow: UnitOfWork) -> Result:
            self._require_unchanged(self.lock(uow))
            return action(uow)

        try:
            return Saved(transact(run_if_unchanged))
        except EditConflict as conflict:
            self._show_conflicts(conflict.merge)
        except DomainError as error:
            self.refuse(error)
        return None

    @override
    def validate(self) -> bool:
        if self.is_submitted or not self._is_sent() or not self._unversioned_keys:
            return super().validate()
        self.problems.append(_unversioned_message())
        super().validate()
        self._show_unversioned_fields()
        return False

    @override
    def submission(self) -> Submission:
        """Return the inputs of the request. A field that came with neither inputs nor a version gets its stored value.

        An unticked box sends no input, so it stays unticked if no version tells which fields the page had.
        """
        submission = super().submission()
        for field in self._unversioned_fields():
            may_be_unticked = field.type in _BOXES and not self._sent_versions
            if not may_be_unticked and submission.keys().isdisjoint(field.names()):
                submission |= _inputs_of(field, self._stored_inputs)
        return submission

    @override
    def attempt(self, action: Callable[[], Result]) -> Saved[Result] | None:
        try:
            saved = super().attempt(action)
        except EditConflict as conflict:
            self._show_conflicts(conflict.merge)
            return None
        if saved and self._fields_changed_by_others:
            labels = ", ".join(dict.fromkeys(str(self.fields[key].label) for key in self._fields_changed_by_others))
            # "due" is the warning style of a flashed message.
            flash(_("Somebody else changed this in the meantime, and that was kept: %(fields)s", fields=labels), "due")
        return saved

    @override
    def prepare(self, uow: UnitOfWork) -> None:
        """Merge the entries with the present record.

        Raises:
            EditConflict: The user and a colleague changed the same field.
        """
        if self._typed is None:
            self._typed = self.values  # A transaction that is run again starts from the entries.
        record = self.lock(uow)
        merge = self._start_merge(record)
        values = dict(self._typed)
        self.is_changed = False
        for key, stored in self._read_stored_values(record).items():
            if key in values and key in self._versions:
                values[key] = self._merge_field(merge, key, values[key], stored)
                self.is_changed |= digest(values[key]) != digest(self._comparable(key, stored))
        if merge.conflicts:
            raise EditConflict(merge)
        self.values = values
        self._fields_changed_by_others = merge.preserved_keys

    @override
    def _schema_fields(self) -> Iterator[Field]:
        self.fields |= {key: self.fields[key].editing([self._stored[key]]) for key in self._stored.keys() & self.fields}
        return super()._schema_fields()

    @cached_property
    def _sent_versions(self) -> dict[str, str]:
        sent = request.form.items()
        return {name.removeprefix(VERSION_PREFIX): value for name, value in sent if name.startswith(VERSION_PREFIX)}

    @cached_property
    def _versions(self) -> dict[str, str]:
        """The versions of the stored values, as they were when the form was created."""
        drawn_keys = (key for key, field in self.fields.items() if field.control_type and key in self._stored)
        return {key: self._version(key, self._stored[key]) for key in drawn_keys} | {_STATE_VERSION_KEY: self._state}

    @property
    def _shown_versions(self) -> dict[str, str]:
        """The versions that the page carries. A redisplayed form keeps those that it first showed."""
        return self._versions | self._sent_versions if self.is_submitted else self._versions

    @cached_property
    def _unversioned_keys(self) -> AbstractSet[str]:
        return self._versions.keys() - self._sent_versions.keys()

    def _unversioned_fields(self) -> list[Field]:
        return [field for field in self.schema.walk() if field.key in self._unversioned_keys]

    @cached_property
    def _stored_inputs(self) -> RawInputs:
        """The inputs that the form would submit if it showed the stored values."""
        stored = {
            key: field.to_input(self._stored[key])
            for key, field in self.fields.items()
            if key in self._versions and not _is_unchosen(field, self._stored[key])
        }
        with current_or_new_reading() as read:
            return self._task_form(read).inputs_of(stored)

    def _show_unversioned_fields(self) -> None:
        """Show the stored value beside each entry that differs from it. The form then carries that value's version."""
        if not self.bound.errors:
            self._status = HTTPStatus.CONFLICT
        submission = self.submission()
        for field in self._unversioned_fields():
            if _texts_of(field, submission) != _texts_of(field, self._stored_inputs):
                control = self.control(field.key)
                value = _in_words(self.fields[field.key], self._stored[field.key], control)
                message = _("The saved value is “%(value)s”. Save again to replace it with yours.", value=value or "–")
                self._add_conflict_error(control, field.label, message)

    def _read_stored_values(self, record: Record) -> dict[str, Any]:
        values = dict(self.values_of(record))
        for key, field in self.fields.items():
            if not field.control_type or not field.stored:
                continue
            value = values[key] if key in values else getattr(record, key)
            if isinstance(field, Rows):
                value = [_stored_cells(row, field.fields) for row in cast("list[object]", value)]
            values[key] = value
        return values

    def _comparable(self, key: str, stored: Any) -> Any:
        """Return a stored value as the form would submit it untouched."""
        field = self.fields[key]
        return (field.to_input(stored) or []) if isinstance(field, Checklist) else stored

    def _version(self, key: str, stored: Any) -> str:
        field = self.fields[key]
        if isinstance(field, Rows) and field.id_key:
            return rows_version([_stored_cells(row, field.fields) for row in stored], field.id_key)
        return digest(self._comparable(key, stored))

    def _start_merge(self, record: Record) -> Merge:
        merge = Merge(self.merges)
        state = digest(self.state_of(record))
        if self._sent_versions[_STATE_VERSION_KEY] != state:
            merge.conflicts.append(Conflict(_STATE_VERSION_KEY, None))
            merge.versions[_STATE_VERSION_KEY] = state
        return merge

    def _merge_field(self, merge: Merge, key: str, typed: Any, stored: Any) -> Any:
        field = self.fields[key]
        if isinstance(field, Rows) and field.id_key:
            rows = merge.rows(key, field.id_key, typed, stored, self._shown_rows(key))
            empty_row = {name: cell.to_value(None) for name, cell in field.fields.items()}
            return [{**empty_row, **row} for row in rows]
        return merge.value(key, typed, self._comparable(key, stored), self._sent_versions[key])

    def _require_unchanged(self, record: Record) -> None:
        merge = self._start_merge(record)
        for key, stored in self._read_stored_values(record).items():
            if key not in self._versions:
                continue
            version = self._version(key, stored)
            if self._sent_versions[key] != version:
                merge.conflicts.append(Conflict(key, stored))
                merge.versions[key] = version
        if merge.conflicts:
            raise EditConflict(merge)

    def _shown_rows(self, key: str) -> RowVersions:
        rows = read_rows_version(self._shown_versions[key])
        return abort(HTTPStatus.BAD_REQUEST) if rows is None else rows

    @override
    def _variables(self) -> dict[str, object]:
        """Give each submitted row the id that it had when it was shown, because rows are named by their position."""
        variables = super()._variables()
        for key, field in self.fields.items():
            if self.is_submitted and isinstance(field, Rows) and field.id_key and key in self._versions:
                variables[key] = [{field.id_key: row_id} for row_id in self._shown_rows(key)]
        return variables

    @override
    def _value_to_save(self, key: str, /) -> Any:
        """Anticipate the merge, so that nobody is asked about an untouched value that a colleague has corrected."""
        if key in self._versions:
            return self._merge_field(Merge(self.merges), key, self.values[key], self._stored[key])
        return self.values[key]

    @override
    def _stored_value(self, key: str, /) -> Any:
        return self._stored.get(key)

    @override
    def _decorate(self, bound: BoundForm) -> BoundForm:
        _attach_versions(bound, self._shown_versions)
        return bound

    def _show_conflicts(self, merge: Merge) -> None:
        self._status = HTTPStatus.CONFLICT
        self._sent_versions |= merge.versions
        self._decorate(self.bound)
        for conflict in merge.conflicts:
            if conflict.key == _STATE_VERSION_KEY:
                self.problems.append(_("This record has changed since you opened it. Check it, and save again."))
            elif isinstance(conflict, Conflict) and conflict.is_untouched and self._is_plain(conflict.key):
                self._show_stored(conflict)
            else:
                self._show_conflict(conflict)

    def _is_plain(self, key: str) -> bool:
        return self.fields[key].control_type not in {FieldType.LIST, FieldType.SEARCH}

    def _show_stored(self, conflict: Conflict) -> None:
        """Put the colleague's value into a field that the user did not touch, so that saving again keeps it."""
        field = self.fields[conflict.key]
        control = self.control(conflict.key)
        # `control.shown` holds the texts that the form's inputs display, by input name.
        others = {name: texts for name, texts in control.shown.items() if name not in control.field.names()}
        control.shown = others | value_to_inputs(control.field, field.to_input(conflict.stored))
        message = _(
            "Somebody else has changed this in the meantime to “%(value)s”. Check that your entries fit it.",
            value=field.in_words(conflict.stored) or "–",
        )
        self._add_conflict_error(control, control.field.label, message)

    def _show_conflict(self, conflict: Conflict | RemovedRow) -> None:
        field = self.fields[conflict.key]
        control = self.control(conflict.key)
        if isinstance(conflict, RemovedRow):
            row = cast("Rows[Any]", field).row_in_words(conflict.stored)
            message = _("Somebody else has saved the row “%(row)s”. Saving again removes it.", row=row)
            if conflict.stays:
                message = _("The row “%(row)s” was added in the meantime. Remove yours if it is the same.", row=row)
        elif conflict.row is None:
            message = _changed_message(field, conflict.stored, control)
        else:
            cells = self._filled_rows(conflict.key)[conflict.row].children
            control = next((cell for cell in cells if cell.field.key == conflict.cell), cells[0])
            message = _("Somebody else has removed this row in the meantime. Saving again adds it as a new row.")
            if conflict.cell:
                message = _changed_message(cast("Rows[Any]", field).fields[conflict.cell], conflict.stored, control)
        label = control.field.label
        if isinstance(conflict, Conflict) and conflict.row is not None:
            label = f"{_('Row %(number)s', number=conflict.row + 1)} · {label}"
        self._add_conflict_error(control, label, message)

    def _add_conflict_error(self, control: Control, label: str, message: str) -> None:
        control.error = f"{control.error} {message}".strip()
        summary_line = FormError(control.first_input_id, f"{label}: {message}")
        self.bound.errors = (*self.bound.errors, summary_line)


def conflict_message(value: str, author: str | None = None) -> str:
    """Return the message for a field that a colleague has changed to `value`."""
    return str(
        _(
            "%(who)s has changed this in the meantime to “%(value)s”. Save again if what you typed is right.",
            who=_("Somebody else") if author is None else author,
            value=value or "–",
        )
    )


def _changed_message(field: FormField[Any], stored: Any, control: Control) -> str:
    if lines := _missing_lines(field.to_input(stored), control.value()):
        return str(_("Somebody else has saved these lines: “%(lines)s”. Saving again replaces them.", lines=lines))
    return conflict_message(_in_words(field, stored, control))


def _in_words(field: FormField[Any], stored: Any, control: Control) -> str:
    chosen = control.lookup.records.chosen(str(stored)) if control.lookup and stored else None
    return chosen.label if chosen else field.in_words(stored)


def _unversioned_message() -> str:
    return str(
        _(
            "Nothing was saved, because this form could not be checked for changes by others. "
            "Your entries are still here. Check them, and save again."
        )
    )


def _is_unchosen(field: FormField[Any], value: object) -> bool:
    return isinstance(field, Choice) and value == field.empty and value not in field.choices


def _inputs_of(field: Field, inputs: RawInputs) -> Submission:
    """Return the inputs of a field, with its parts and cells, such as `due:day` or `commitments:s0:amount`."""
    return {name: list(texts) for name, texts in inputs.items() if f"{name}:".startswith(f"{field.name}:")}


def _texts_of(field: Field, inputs: RawInputs) -> set[tuple[str, str]]:
    """Return the names and texts of a field's filled inputs."""
    texts = ((name, clean_text(text)) for name, texts in _inputs_of(field, inputs).items() for text in texts)
    return {(name, text) for name, text in texts if text}


def _missing_lines(stored: object, typed: str) -> str:
    """Return the lines of a stored text that the typed text lacks, if the two texts share any."""
    stored_lines = [line.strip() for line in stored.splitlines() if line.strip()] if isinstance(stored, str) else []
    typed_lines = {line.strip() for line in typed.splitlines()}
    missing = [line for line in stored_lines if line not in typed_lines]
    return " · ".join(missing) if len(missing) < len(stored_lines) else ""


def _stored_cells(row: object, fields: Mapping[str, FormField[Any]]) -> dict[str, Any]:
    keys = [key for key, field in fields.items() if field.stored]
    if isinstance(row, Mapping):
        return {key: row[key] for key in keys}
    return {key: getattr(row, key) for key in keys}


def _attach_versions(bound: BoundForm, versions: Mapping[str, str]) -> None:
    """Give each control its version, so that no template can show a stored value without it."""
    # Rows and their cells (which have a `scope`) are covered by the version of their list.
    controls = [
        control for control in bound.walk() if control.field.key and not control.row and not control.field.scope
    ]
    for control in controls:
        keys = [control.field.key, _STATE_VERSION_KEY] if control is controls[0] else [control.field.key]
        control.hidden_inputs = {f"{VERSION_PREFIX}{key}": versions[key] for key in keys if key in versions}
