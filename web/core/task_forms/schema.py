"""The data model of a form: its fields, their options and their HTML input names."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from decimal import Decimal
from enum import StrEnum
from functools import cached_property, lru_cache
from urllib.parse import quote

from saanphaen.web.core.task_forms.checks import Check
from saanphaen.web.core.task_forms.date_limits import Limit
from saanphaen.workflows.core.typed_values.safe_patterns import SafePattern

CHOSEN = "chosen"  # The input name suffix that remembers which outcome button was pressed last.
UPLOAD = "upload"  # The kind of record to which an upload field refers.
_INDEX_OFFSET = 1_000  # Larger than the number of fields in any form.


class FormSchemaError(Exception):
    """Expected a form of the documented subset, but it is not."""


class FieldType(StrEnum):
    """The supported form-js component types."""

    TEXTFIELD = "textfield"
    TEXTAREA = "textarea"
    NUMBER = "number"
    CHECKBOX = "checkbox"
    RADIO = "radio"
    SELECT = "select"
    CHECKLIST = "checklist"
    DATETIME = "datetime"
    TEXT = "text"
    GROUP = "group"
    LIST = "dynamiclist"
    REFERENCE = "reference"  # A filepicker, or a textfield with saanphaen.reference that chooses a plan's record.
    SEARCH = "search"  # Extension for page forms: a textfield with saanphaen.search, to search for a record.


WITHOUT_VALUE = frozenset({FieldType.TEXT, FieldType.GROUP})


@dataclass(frozen=True, slots=True)
class Option:
    """One option of a choice. `value` is stored in the variable, and `code` appears in the HTML."""

    label: str
    value: object
    explain: str = ""  # Describes the consequences of an outcome.
    reason_required: bool = False
    quiet: bool = False  # Marks an unusual outcome, whose button is less prominent.
    also: tuple[str, ...] = ()  # Synonyms that are recognised in pasted text.
    original: Option | None = None  # set on a translated option

    @property
    def source_label(self) -> str:
        """The untranslated label, which records store and pasted lists use."""
        return (self.original or self).label

    @property
    def code(self) -> str:
        """The value as the text that the browser sends back."""
        return self.value if isinstance(self.value, str) else json.dumps(self.value, ensure_ascii=False)


@dataclass(frozen=True, slots=True, kw_only=True)
class Field:
    """One component of a form."""

    index: int
    type: FieldType
    key: str = ""
    label: str = ""
    hint: str = ""
    required: bool = False
    min_length: int | None = None
    max_length: int | None = None
    minimum: Decimal | None = None
    maximum: Decimal | None = None
    decimal_digits: int | None = None
    pattern: SafePattern | None = None
    pattern_message: str = ""
    text_kind: str = ""  # email, phone or password
    subtype: str = "date"  # For datetime fields: date, time or datetime.
    limits: tuple[Limit, ...] = ()  # The allowed range of a date.
    stored_days: frozenset[dt.date] = frozenset()  # These stay valid outside the limits.
    # Whether the user must confirm a date on which offices are closed.
    tells_day_off: bool = False
    options: tuple[Option, ...] = ()
    options_key: str = ""  # a variable that holds the options
    options_expression: str = ""
    reason_required_for: tuple[object, ...] = ()  # The values of options that require a reason.
    reference: str = ""  # kind of record to choose from
    search: str = ""  # kind of record to search among
    widget: str = ""  # The kind of widget that replaces a text component and uses the text as its label.
    default: object = None
    readonly: bool = False
    prefix: str = ""
    unit: str = ""
    hide: str = ""  # A FEEL condition that hides the field when true.
    outcome: bool = False  # The options are the submit buttons at the end of the form.
    reason_key: str = ""  # The key of the field with the reason for this outcome or row choice.
    source: str = ""  # A FEEL expression for the initial value, or for the rows of a list.
    fixed_rows: bool = False  # The list's rows come only from `source`.
    others: str = ""  # The key of the table that receives pasted names which match none of the fixed rows.
    ordered: bool = False  # The list's rows can be reordered.
    keep: tuple[str, ...] = ()  # Keys of the source rows that a list returns without displaying them.
    pasted: bool = False  # A table can be pasted into the list.
    table: bool = False  # The list is displayed as a table.
    several: bool = False  # Several rows of the table can be answered at once.
    mark_all: Option | None = None  # The label and value of a button that sets this choice in unanswered rows.
    is_declaration: bool = False  # A yes/no question that is never prefilled with an earlier answer.
    checks: tuple[Check, ...] = ()  # Conditions that reject the answer or require confirmation.
    shown: bool = False  # The field is display-only. In a list, its value is returned unchanged.
    folded: bool = False  # The field is rarely needed and appears in a collapsed section.
    stays_folded: bool = False  # The section stays collapsed even if the field is filled in.
    folded_options: frozenset[str] = frozenset()  # The codes of options that are collapsed unless they are chosen.
    once_found: bool = False  # In page forms, the field appears once its group's search has a selection.
    one_of: bool = False  # One of several fields is required, so none of them is marked as optional.
    children: tuple[Field, ...] = ()
    scope: str = ""  # The list key and row ID of a field in a list, as part of its HTML name.
    original: Field | None = None  # set on a translated field
    holds_name: bool = False  # The field shows a name from the system, which is translated too.
    name_prefix: str = "v:"  # This and the next five are set only by the declared forms of pages.
    input_name: str = ""  # the name of the input, if it is not the key
    input_id: str = ""
    attributes: tuple[tuple[str, str], ...] = ()  # further HTML attributes of a text input
    height: int = 4  # the lines of a textarea
    parse: Callable[[str], object] | None = None  # converts a valid text, or raises `Wrong`

    @property
    def untranslated(self) -> Field:
        """The field with its original texts. Rules that read a label must use these."""
        return self.original or self

    @property
    def name(self) -> str:
        """The HTML name. Any key is allowed, so it is quoted and prefixed to avoid the page's other inputs."""
        return f"{self.name_prefix}{self.scope}{self.input_name or _quoted(self.key)}"

    @property
    def html_id(self) -> str:
        """The HTML id."""
        row = self.scope.split(":")[1] if self.scope else ""
        base_id = self.input_id or f"field-{self.index}"
        return f"{base_id}-{row}" if row else base_id

    def in_row(self, parent: Field, row: str) -> Field:
        """Return a copy of this field for one row of a list."""
        return replace(self, scope=f"{quote(parent.key, safe='')}:{row}:")

    @property
    def has_value(self) -> bool:
        """Whether the field contributes a variable."""
        return self.type not in WITHOUT_VALUE and not self.is_read_only

    @property
    def is_read_only(self) -> bool:
        """Whether the field shows a value of the process, which the user cannot change."""
        return self.readonly or self.shown

    @property
    def is_signed(self) -> bool:
        """Whether a number field accepts negative numbers."""
        return self.minimum is None or self.minimum < 0

    @property
    def is_upload(self) -> bool:
        """Whether the user attaches a file in this field."""
        return self.reference == UPLOAD

    @property
    def upload_name(self) -> str:
        """The HTML name of an upload field's file input. `name` carries the file that is already attached."""
        return f"{self.name}:file"

    def names(self) -> tuple[str, ...]:
        """Return every HTML name that carries a part of this field."""
        if self.type in WITHOUT_VALUE:
            return ()
        if self.type is FieldType.LIST:
            return (f"{self.name}:row",)
        if self.type is FieldType.SEARCH:
            return (self.name, f"{self.name}:text", f"{self.name}:find")
        if self.outcome:
            return (self.name, f"{self.name}:{CHOSEN}")
        if self.type is not FieldType.DATETIME:
            return (self.name,)
        date = tuple(f"{self.name}:{part}" for part in ("day", "month", "year"))
        time = (f"{self.name}:time",)
        return {"date": date, "time": time}.get(self.subtype, date + time)


@dataclass(frozen=True)
class FormSchema:
    """A whole form."""

    id: str
    fields: tuple[Field, ...]
    submit_label: str = ""
    confirm: str = ""  # Explains above the button what completing the task will do.

    def walk(self) -> Iterator[Field]:
        """Return all fields, with groups before their children. Fields inside lists are not included."""
        return iter(self._all_fields)

    @cached_property
    def _all_fields(self) -> tuple[Field, ...]:
        return tuple(_walk(self.fields))

    @cached_property
    def names(self) -> frozenset[str]:
        """The HTML names of all fields outside of lists."""
        return frozenset(name for field in self._all_fields for name in field.names())

    @cached_property
    def searched(self) -> frozenset[str]:
        """The kinds of records that the form's search fields use, including those in lists."""
        fields = (field for parent in self.walk() for field in (parent, *parent.children))
        return frozenset(field.search for field in fields if field.search)

    @cached_property
    def uploads(self) -> tuple[Field, ...]:
        """The fields that take a file."""
        return tuple(field for field in self.walk() if field.is_upload and field.has_value)

    @cached_property
    def outcome(self) -> Field | None:
        """The field whose options are the outcome buttons, if any."""
        return next((field for field in self.walk() if field.outcome), None)


def with_distinct_ids(schema: FormSchema) -> FormSchema:
    """Return the form with different HTML IDs, so that it can share a page with another form."""

    def renumbered(fields: tuple[Field, ...]) -> tuple[Field, ...]:
        return tuple(
            replace(field, index=field.index + _INDEX_OFFSET, children=renumbered(field.children)) for field in fields
        )

    return replace(schema, fields=renumbered(schema.fields))


def without_uploads(fields: tuple[Field, ...]) -> tuple[Field, ...]:
    """Return the fields except those that take a file."""
    return tuple(replace(field, children=without_uploads(field.children)) for field in fields if not field.is_upload)


@lru_cache(maxsize=4096)  # the keys of the forms in use
def _quoted(key: str) -> str:
    return quote(key, safe="")


def _walk(fields: tuple[Field, ...]) -> Iterator[Field]:
    for field in fields:
        yield field
        if field.type is not FieldType.LIST:
            yield from _walk(field.children)
