"""Defines the base class of declared form fields, the set of fields in a form or row, and the `Rows` field.

Each declared field is converted to a `task_forms.Field`, which that package (the "renderer") draws and validates.
Conditions are written in FEEL, the expression language of process diagrams.
"""

from __future__ import annotations

import copy
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Final, Generic, Self, TypeAlias, TypedDict, TypeVar, Unpack, cast, overload

from flask_babel import LazyString
from typing_extensions import override

from saanphaen.web.core.inputs import Input
from saanphaen.web.core.task_forms import Field, FieldType
from saanphaen.web.core.task_forms.checks import Check
from saanphaen.workflows.core.form_values import rows

Value = TypeVar("Value")
Row = TypeVar("Row", bound="FieldSet")
DisplayText: TypeAlias = str | LazyString
Submission: TypeAlias = dict[str, list[str]]
_INSTANCE_MEMBERS: Final = frozenset({"fields", "values", "initial", "instance", "problems", "refusal", "record"})


@dataclass(frozen=True, slots=True, eq=False)
class Group:
    """A heading above neighbouring fields. `hide` is a FEEL condition on the other fields."""

    label: DisplayText = ""
    hide: str = ""


class FieldOptions(TypedDict, total=False):
    """The options that every field accepts."""

    hint: DisplayText
    name: str  # the name of the input, if it is not the name of the attribute
    default: object
    stored: bool  # False for an input that is no part of the edited record, such as a reason
    folded: bool  # The field is rarely needed, so it is in a collapsed section.
    stays_folded: bool  # The section stays collapsed although the field has a value.
    hide: str  # a FEEL condition on the other fields
    group: Group
    one_of: bool  # One of several fields is needed, so the label does not call this one optional.
    unit: DisplayText
    checks: Sequence[Check]
    attributes: Mapping[str, str]  # further HTML attributes of a text input, such as `autofocus` or `list`


class FormField(Generic[Value]):
    """A field that is declared as a class attribute. On a valid form, the attribute returns the field's value."""

    control_type: ClassVar[FieldType | None] = FieldType.TEXTFIELD  # None if the renderer does not draw the field
    is_text: ClassVar[bool] = False

    def __init__(self, label: DisplayText, *, required: bool = True, **options: Unpack[FieldOptions]) -> None:
        self.key = ""
        self.label = label
        self.required = required
        self.hint = options.get("hint", "")
        self.name = options.get("name", "")
        self.default = options.get("default")
        self.stored = options.get("stored", True)
        self.folded = options.get("folded", False)
        self.stays_folded = options.get("stays_folded", False)
        self.hide = options.get("hide", "")
        self.group = options.get("group")
        self.one_of = options.get("one_of", False)
        self.unit = options.get("unit", "")
        self.checks = options.get("checks", ())
        self.attributes = options.get("attributes", {})

    def __set_name__(self, _owner: object, key: str) -> None:
        self.key = key

    @overload
    def __get__(self, fields: None, owner: object) -> Self: ...
    @overload
    def __get__(self, fields: FieldSet, owner: object) -> Value: ...
    def __get__(self, fields: FieldSet | None, owner: object) -> Self | Value:
        if fields is None:
            return self
        return self.read(fields)

    def read(self, fields: FieldSet) -> Value:
        """Return the field's value in a valid form or row. A field that the form omits is empty."""
        if self.key not in fields.fields:
            return cast("Value", self.to_value(None))
        return cast("Value", fields.values[self.key])

    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        """Return the field for the renderer, with its texts in the reader's language.

        `numbers` supplies an index that is unique within the form.
        """
        return Field(
            index=next(numbers),
            type=self.control_type or FieldType.TEXTFIELD,
            key=self.key,
            name_prefix=name_prefix,
            input_name=self.name,
            label=str(self.label),
            hint=str(self.hint),
            required=self.required,
            default=self.to_input(self.default),
            unit=str(self.unit),
            hide=self.hide,
            checks=tuple(self.checks),
            attributes=tuple(self.attributes.items()),
            folded=self.folded,
            stays_folded=self.stays_folded,
            one_of=self.one_of,
        )

    def editing(self, _stored: Sequence[Any], /) -> Self:
        """Return the field for an edit form that shows these stored values. A field in rows has several."""
        return self

    def to_input(self, value: Any) -> object:
        """Convert a stored value to one that the renderer shows."""
        return value

    def to_value(self, answer: Any) -> object:
        """Convert a valid answer to the field's value. The answer is None if the field is empty or hidden."""
        return answer

    def in_words(self, value: Any) -> str:
        """Format a value for use in a message."""
        shown = self.to_input(value)
        return "" if shown is None else str(shown)

    def questions(self, _value: Any, _stored: Any, _row_name: str, /) -> list[str]:
        """Return the questions that the user has to confirm before a valid value is saved."""
        return []


class FieldSet:
    """Declared fields and their values. A form is one, and so is each row of a `Rows` field."""

    @override
    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        for key, field in vars(cls).items():
            if isinstance(field, FormField | Input) and _is_reserved(cls, key):
                raise TypeError(f"{cls.__name__}.{key} hides a member of the form. Rename it, and set its `name`.")

    def __init__(self) -> None:
        self.fields = declared_fields(type(self))
        self.values: dict[str, Any] = {}

    def change(self, key: str, **options: object) -> None:
        """Change the options of a field for this form only. The key of a field in rows is `rows.field`."""
        fields, key = self._owner_of(key)
        changed = copy.copy(fields[key])
        for option, value in options.items():
            if not hasattr(changed, option):
                raise TypeError(f"The field {key} has no option {option}.")
            setattr(changed, option, value)
        fields[key] = changed

    def omit(self, *keys: str) -> None:
        """Leave fields out of this form."""
        for path in keys:
            fields, key = self._owner_of(path)
            del fields[key]

    def add(self, key: str, field: FormField[Any]) -> None:
        """Append a field that depends on data, such as one for each indicator. Its value is `values[key]`."""
        field.key = key
        self.fields[key] = field

    def texts_except(self, *keys: str) -> dict[str, str]:
        """Return the other stored texts by their keys, so that a new text field needs no further code."""
        texts = (key for key, field in self.fields.items() if field.is_text and field.stored)
        return {key: self.values[key] for key in texts if key not in keys}

    def _owner_of(self, path: str) -> tuple[dict[str, FormField[Any]], str]:
        """Return the dictionary that holds a field, and its key. A `Rows` field is first copied for this form."""
        if path in self.fields:
            return self.fields, path
        rows_key, _dot, key = path.partition(".")
        rows_field = copy.copy(cast("Rows[Any]", self.fields[rows_key]))
        rows_field.fields = dict(rows_field.fields)
        self.fields[rows_key] = rows_field
        return rows_field.fields, key


class Rows(FormField[list[Row]]):
    """A list to which the user adds rows. If its rows have a `RowId`, edits to different cells are merged."""

    control_type = FieldType.LIST

    def __init__(
        self, label: DisplayText, row_type: type[Row], *, required: bool = True, **options: Unpack[FieldOptions]
    ) -> None:
        super().__init__(label, required=required, **options)
        self.row_type = row_type
        self.fields = declared_fields(row_type)

    @property
    def id_key(self) -> str:
        """The key of the rows' `RowId`, or an empty text."""
        return next((key for key, field in self.fields.items() if field.control_type is None), "")

    @override
    def read(self, fields: FieldSet) -> list[Row]:
        if self.key not in fields.fields:
            return []
        rows_field = cast("Rows[Row]", fields.fields[self.key])
        return [rows_field.row(values) for values in fields.values[self.key]]

    def row(self, values: Mapping[str, Any]) -> Row:
        """Return a row whose attributes are these values."""
        row = self.row_type()
        row.fields = self.fields
        row.values = dict(values)
        return row

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        field = super().schema_field(numbers, name_prefix)
        cells = tuple(cell.schema_field(numbers, name_prefix) for cell in self.fields.values() if cell.control_type)
        return replace(field, children=cells, keep=(self.id_key,) if self.id_key else (), default=None)

    @override
    def editing(self, stored: Sequence[Any]) -> Self:
        stored_rows = [row for value in stored for row in rows(value)]
        field = copy.copy(self)
        field.fields = {key: cell.editing([row.get(key) for row in stored_rows]) for key, cell in self.fields.items()}
        return field

    @override
    def to_input(self, value: Any) -> object:
        return [{key: cell.to_input(row.get(key)) for key, cell in self.fields.items()} for row in rows(value)]

    @override
    def to_value(self, answer: Any) -> object:
        return [{key: cell.to_value(row.get(key)) for key, cell in self.fields.items()} for row in rows(answer)]

    @override
    def in_words(self, value: Any) -> str:
        return "; ".join(self.row_in_words(row) for row in value)

    def row_in_words(self, row: Mapping[str, Any]) -> str:
        """Format the cells of a row for use in a message."""
        cells = (cell.in_words(row.get(key)) for key, cell in self.fields.items() if cell.control_type)
        return " · ".join(filter(None, cells))

    @override
    def questions(self, value: Any, stored: Any, _row_name: str, /) -> list[str]:
        stored_rows = {str(row.get(self.id_key)): row for row in rows(stored) if self.id_key}
        first_text = next((key for key, cell in self.fields.items() if cell.is_text), "")
        questions = []
        for row in value:
            stored_row = stored_rows.get(str(row.get(self.id_key)), {})
            for key, cell in self.fields.items():
                questions += cell.questions(row[key], stored_row.get(key), row.get(first_text, ""))
        return questions


def declared_fields(owner: type[FieldSet]) -> dict[str, FormField[Any]]:
    """Return the fields of a class in the order of their declaration. Inherited fields come first."""
    fields: dict[str, FormField[Any]] = {}
    for base in reversed(owner.__mro__):
        fields |= {key: field for key, field in vars(base).items() if isinstance(field, FormField)}
    return fields


def _is_reserved(owner: type[FieldSet], key: str) -> bool:
    inherited = [vars(base)[key] for base in owner.__mro__[1:] if key in vars(base)]
    return key in _INSTANCE_MEMBERS or any(not isinstance(member, FormField | Input) for member in inherited)
