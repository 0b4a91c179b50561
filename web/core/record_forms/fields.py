"""Defines the field types of declared forms, such as text, choice and money. The dates are in `days`.

`schema_field` describes a field for rendering and validation. `to_input` converts a stored value for display,
`to_value` converts a valid answer back, and `in_words` formats a value for a message.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from dataclasses import replace
from decimal import Decimal
from typing import Any, Literal, TypeVar, Unpack, overload

from flask_babel import gettext as _
from typing_extensions import override

from saanphaen.web.core.forms.confirm_questions import amount_question
from saanphaen.web.core.forms.page_forms import PEOPLE
from saanphaen.web.core.record_forms.field_set import DisplayText, FieldOptions, FormField, Value
from saanphaen.web.core.task_forms import Field, FieldType, Option
from saanphaen.web.core.task_forms.values import Wrong
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT
from saanphaen.workflows.core.money import format_baht, is_implausible
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.core.typed_values.numbers import parse_baht

Code = TypeVar("Code")
_LARGEST_INTEGER = 2**31 - 1  # of a database column


class Text(FormField[str]):
    """One line of at most `limit` characters. An empty field is an empty text."""

    is_text = True

    def __init__(
        self,
        label: DisplayText,
        *,
        limit: int,
        required: bool = True,
        kind: Literal["", "email", "phone"] = "",
        **options: Unpack[FieldOptions],
    ) -> None:
        super().__init__(label, required=required, **options)
        self.limit = limit
        self.kind = kind

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        field = super().schema_field(numbers, name_prefix)
        attributes = (*field.attributes, ("data-longest", str(self.limit)))  # A script warns while the user types.
        return replace(field, max_length=self.limit, text_kind=self.kind, attributes=attributes)

    @override
    def to_value(self, answer: Any) -> object:
        return answer or ""


class LongText(Text):
    """A text of several lines. `height` is the number of lines that the input shows."""

    control_type = FieldType.TEXTAREA

    def __init__(
        self, label: DisplayText, *, limit: int, required: bool = True, height: int = 4, **options: Unpack[FieldOptions]
    ) -> None:
        super().__init__(label, limit=limit, required=required, **options)
        self.height = height

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), height=self.height)


class Password(FormField[str]):
    """A password, exactly as it was typed. The form never shows it again.

    Name it `password` or `new_password`, so that error pages do not keep its form either.
    """

    def __init__(
        self,
        label: DisplayText,
        *,
        autocomplete: Literal["current-password", "new-password", "off"] = "current-password",
        limit: int | None = None,
        required: bool = True,
        **options: Unpack[FieldOptions],
    ) -> None:
        super().__init__(label, required=required, **options)
        self.autocomplete = autocomplete
        self.limit = limit

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        field = super().schema_field(numbers, name_prefix)
        attributes = (*field.attributes, ("autocomplete", self.autocomplete))
        return replace(field, max_length=self.limit, text_kind="password", attributes=attributes)

    @override
    def to_value(self, answer: Any) -> object:
        return answer or ""


class Lines(FormField[tuple[str, ...]]):
    """A list with one entry on each line. Empty lines are dropped, and `limit` applies to the whole text."""

    control_type = FieldType.TEXTAREA

    def __init__(
        self, label: DisplayText, *, limit: int, required: bool = True, height: int = 4, **options: Unpack[FieldOptions]
    ) -> None:
        super().__init__(label, required=required, **options)
        self.limit = limit
        self.height = height

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), max_length=self.limit, height=self.height)

    @override
    def to_input(self, value: Any) -> object:
        return "\n".join(value or ())

    @override
    def to_value(self, answer: Any) -> object:
        return tuple(filter(None, map(tidy, (answer or "").splitlines())))

    @override
    def in_words(self, value: Any) -> str:
        return " · ".join(value or ())


class Checkbox(FormField[bool]):
    """A yes-or-no field. A required checkbox must be ticked."""

    control_type = FieldType.CHECKBOX

    def __init__(self, label: DisplayText, *, required: bool = False, **options: Unpack[FieldOptions]) -> None:
        super().__init__(label, required=required, **options)

    @override
    def to_input(self, value: Any) -> object:
        return None if value is None else bool(value)

    @override
    def to_value(self, answer: Any) -> object:
        return bool(answer)

    @override
    def in_words(self, value: Any) -> str:
        return str(_("yes") if value else _("no"))


class Choice(FormField[Code]):
    """One of `choices`, which maps values to labels. An optional choice that is left empty has the value `empty`."""

    control_type = FieldType.SELECT

    def __init__(
        self,
        label: DisplayText,
        choices: Mapping[Code, DisplayText] | None = None,
        *,
        required: bool = True,
        radio: bool = False,
        empty: Code | None = None,
        **options: Unpack[FieldOptions],
    ) -> None:
        super().__init__(label, required=required, **options)
        self.choices = choices or {}
        self.radio = radio
        self.empty = empty

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        kind = FieldType.RADIO if self.radio else FieldType.SELECT
        return replace(super().schema_field(numbers, name_prefix), type=kind, options=_options(self.choices))

    @override
    def to_value(self, answer: Any) -> object:
        return self.empty if answer is None else answer

    @override
    def in_words(self, value: Any) -> str:
        return str(self.choices.get(value, "" if value is None else value))


class Checklist(FormField[list[Code]]):
    """Any number of `choices`, in the order of the choices."""

    control_type = FieldType.CHECKLIST

    def __init__(
        self,
        label: DisplayText,
        choices: Mapping[Code, DisplayText] | None = None,
        *,
        required: bool = True,
        **options: Unpack[FieldOptions],
    ) -> None:
        super().__init__(label, required=required, **options)
        self.choices = choices or {}
        self.folded_choices: frozenset[str] = frozenset()  # These are in a collapsed section unless they are chosen.

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(
            super().schema_field(numbers, name_prefix),
            options=_options(self.choices),
            folded_options=self.folded_choices,
        )

    @override
    def to_input(self, value: Any) -> object:
        return None if value is None else [code for code in self.choices if code in value]

    @override
    def to_value(self, answer: Any) -> object:
        return list(answer or ())

    @override
    def in_words(self, value: Any) -> str:
        return ", ".join(str(self.choices.get(code, code)) for code in value or ())


class Search(FormField[str]):
    """A search for one person, position or office. The form's `people` and `positions` restrict the choice."""

    control_type = FieldType.SEARCH

    def __init__(
        self, label: DisplayText, among: str = PEOPLE, *, required: bool = True, **options: Unpack[FieldOptions]
    ) -> None:
        super().__init__(label, required=required, **options)
        self.among = among

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), search=self.among)

    @override
    def to_value(self, answer: Any) -> object:
        return answer or ""


class TimeOfDay(FormField[dt.time]):
    """Hours and minutes."""

    control_type = FieldType.DATETIME

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), subtype="time")

    @override
    def to_value(self, answer: Any) -> object:
        return dt.time.fromisoformat(answer) if answer else None

    @override
    def in_words(self, value: Any) -> str:
        return f"{value:%H:%M}" if value else ""


class WholeNumber(FormField[Value]):
    """An integer in the range `within`. Thai digits and commas are accepted."""

    control_type = FieldType.NUMBER

    @overload
    def __init__(
        self: WholeNumber[int], label: DisplayText, *, within: range | None = ..., **options: Unpack[FieldOptions]
    ) -> None: ...
    @overload
    def __init__(
        self: WholeNumber[int | None],
        label: DisplayText,
        *,
        required: bool,
        within: range | None = ...,
        **options: Unpack[FieldOptions],
    ) -> None: ...
    def __init__(
        self, label: DisplayText, *, required: bool = True, within: range | None = None, **options: Unpack[FieldOptions]
    ) -> None:
        super().__init__(label, required=required, **options)
        self.within = within or range(_LARGEST_INTEGER + 1)

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        field = super().schema_field(numbers, name_prefix)
        return replace(field, minimum=Decimal(self.within[0]), maximum=Decimal(self.within[-1]), decimal_digits=0)

    @override
    def to_value(self, answer: Any) -> object:
        return None if answer is None else int(answer)


class Number(FormField[Decimal | None]):
    """A decimal number with at most `places` decimal places. Use `Money` for baht."""

    control_type = FieldType.NUMBER

    def __init__(
        self,
        label: DisplayText,
        *,
        required: bool = True,
        minimum: Decimal | None = None,
        maximum: Decimal | None = None,
        places: int | None = None,
        **options: Unpack[FieldOptions],
    ) -> None:
        super().__init__(label, required=required, **options)
        self.minimum = minimum
        self.maximum = maximum
        self.places = places

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        field = super().schema_field(numbers, name_prefix)
        return replace(field, minimum=self.minimum, maximum=self.maximum, decimal_digits=self.places)


class Money(FormField[Value]):
    """An amount that is typed in baht and read in satang, which are hundredths of a baht.

    The user has to confirm an amount that is implausible beside `reference`, or else beside the stored amount.
    """

    @overload
    def __init__(
        self: Money[int], label: DisplayText, *, signed: bool = ..., **options: Unpack[FieldOptions]
    ) -> None: ...
    @overload
    def __init__(
        self: Money[int | None],
        label: DisplayText,
        *,
        required: bool,
        signed: bool = ...,
        **options: Unpack[FieldOptions],
    ) -> None: ...
    def __init__(
        self, label: DisplayText, *, required: bool = True, signed: bool = False, **options: Unpack[FieldOptions]
    ) -> None:
        super().__init__(label, required=required, **options)
        self.signed = signed
        self.reference: int | None = None
        self.usual: int | None = None  # the amount to compare with if none is on record
        self.asks = True  # False where the command refuses an implausible amount

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), parse=self._parse)

    def _parse(self, text: str) -> int:
        satang = parse_baht(text, signed=self.signed)
        if satang is None:
            raise Wrong(str(INVALID_AMOUNT))
        return satang

    @override
    def to_input(self, value: Any) -> object:
        return format_baht(value)

    @override
    def questions(self, value: Any, stored: Any, row_name: str, /) -> list[str]:
        reference = self.reference or stored
        if not self.asks or value in {None, stored} or not is_implausible(value, reference or self.usual):
            return []
        return [amount_question(row_name or str(self.label), value, reference)]


def _options(choices: Mapping[Any, DisplayText]) -> tuple[Option, ...]:
    return tuple(Option(str(label), value) for value, label in choices.items())
