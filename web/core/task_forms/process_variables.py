"""Formats the variables of a process instance for display, and parses the values that administrators enter.

Complex values are written in FEEL, the expression language of process diagrams.
"""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum
from itertools import chain
from typing import Any, Final
from zoneinfo import ZoneInfo

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.task_forms.values import MAX_BUDDHIST_YEAR, MIN_BUDDHIST_YEAR
from saanphaen.web.core.text.formatting import date_time, long_date
from saanphaen.web.core.text.years import reader_year
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.numbers import format_plain, format_trimmed
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.numbers import parse_number

_SHORT_YEAR_FIRST: Final = re.compile(r"^(?=[4-9]\d-\d\d-\d\d$)")  # 40 to 99 cannot be a day of the month.
_NUMBER_LITERAL: Final = re.compile(r"[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d{1,4})?")
_ANSWERS: Final = {"true": True, "yes": True, "ใช่": True, "false": False, "no": False, "ไม่ใช่": False, "ไม่": False}
_COLLAPSE_LENGTH: Final = 200  # Values with more characters are collapsed.
_ELLIPSIS: Final = "…"
_ITEM_COST: Final = 10  # the characters that are counted for the markup of one item
_ROW_COST: Final = 50  # the characters that are counted for the table row of one variable


class ValueKind(StrEnum):
    """The input type of a value. Values without a dedicated input are written in FEEL."""

    TEXT = "text"
    NUMBER = "number"
    YES_NO = "yes_no"
    DATE = "date"
    NOTHING = "nothing"
    FEEL = "feel"


KIND_NAMES: Final[dict[str, LazyString]] = {
    ValueKind.TEXT: _l("text"),
    ValueKind.NUMBER: _l("number"),
    ValueKind.YES_NO: _l("yes or no"),
    ValueKind.DATE: _l("date"),
    ValueKind.NOTHING: _l("empty"),
    ValueKind.FEEL: _l("list, structure or other (written in FEEL)"),
}
_TYPE_NAMES: Final[tuple[tuple[type, LazyString], ...]] = (
    (bool, _l("yes or no")),
    (str, _l("text")),
    (int, _l("number")),
    (float, _l("number")),
    (Decimal, _l("number")),
    (dt.datetime, _l("date and time")),
    (dt.date, _l("date")),
    (dt.time, _l("time")),
    (Mapping, _l("structure")),
    (list, _l("list")),
    (tuple, _l("list")),
    (type(None), _l("empty")),
)


class UnreadableValue(Exception):
    """Expected a value of the chosen kind, but the text is not one; the message is shown to the user."""


@dataclass(frozen=True, slots=True)
class Variable:
    """A process variable prepared for display."""

    name: str
    type_name: str
    value: object

    @property
    def text(self) -> str:
        """The value formatted for display."""
        return _display_text(self.value)

    @property
    def is_long(self) -> bool:
        """Whether the page collapses the value."""
        return len(self.text) > _COLLAPSE_LENGTH

    @property
    def kind(self) -> ValueKind:
        """The input type for editing the value."""
        return _to_input(self.value)[0]

    @property
    def typed(self) -> str:
        """The value as a person would type it."""
        return _to_input(self.value)[1]


class Excerpt:
    """Shortens values so that together they have about `limit` characters. One value gets at most a third of them."""

    def __init__(self, limit: int) -> None:
        self.is_cut = False
        self._remaining = limit
        self._max_value_length = limit // 3

    def variables(self, values: Mapping[str, object]) -> dict[str, object]:
        """Return the variables that fit, with large values shortened."""
        return self._shorten_mapping(values, reserve=0, cost=_ROW_COST)

    def texts(self, texts: Sequence[str]) -> list[str]:
        """Return the texts that fit, with long ones shortened."""
        return [str(text) for text in self._shorten_list(texts, max(0, self._remaining - self._max_value_length))]

    def text(self, text: str) -> str:
        """Return the beginning of a long text. It does not count towards the limit."""
        if len(text) <= self._max_value_length:
            return text
        self.is_cut = True
        return text[: self._max_value_length] + _ELLIPSIS

    def _shorten_value(self, value: object, reserve: int) -> object:
        """Shorten a value, and stop when only `reserve` characters are left."""
        self._remaining -= _ITEM_COST
        if isinstance(value, Mapping):
            return self._shorten_mapping(value, reserve)
        if isinstance(value, list | tuple):
            return self._shorten_list(value, reserve)
        if isinstance(value, str):
            value = self.text(value)
        self._remaining -= len(_display_text(value))
        return value

    def _shorten_mapping(self, values: Mapping[str, object], reserve: int, cost: int = _ITEM_COST) -> dict[str, object]:
        """Keep the shortest values first, so that long ones cannot displace them. The result has the given order."""
        shortened: dict[str, tuple[str, object]] = {}
        for name in sorted(values, key=lambda key: len(key) + _size(values[key], self._max_value_length)):
            if self._remaining <= reserve:
                self.is_cut = True
                break
            short_name = self.text(name)
            self._remaining -= len(short_name) + cost
            shortened[name] = (
                short_name,
                self._shorten_value(values[name], max(reserve, self._remaining - self._max_value_length)),
            )
        return dict(shortened[name] for name in values if name in shortened)

    def _shorten_list(self, items: Sequence[object], reserve: int) -> list[object]:
        shortened: list[object] = []
        for item in items:
            if self._remaining <= reserve:
                self.is_cut = True
                return [*shortened, _ELLIPSIS]
            shortened.append(self._shorten_value(item, reserve))
        return shortened


def _size(value: object, limit: int) -> int:
    """Estimate the characters of a value. Counting stops at `limit`, because the value can be very large."""
    parts: Iterable[object]
    if isinstance(value, Mapping):
        parts = chain.from_iterable(value.items())
    elif isinstance(value, list | tuple):
        parts = value
    else:
        return min(len(str(value)), limit)
    size = 0
    for part in parts:
        size += _ITEM_COST
        if size >= limit:
            return limit
        size += _size(part, limit - size)
    return size


def describe_variables(variables: Mapping[str, object]) -> list[Variable]:
    """Return the variables prepared for display, sorted by name."""
    return [_describe(name, variables[name]) for name in sorted(variables)]


def read_value(kind: str, text: str, evaluate: Callable[[str], object]) -> object:
    """Parse a value that a user entered. `evaluate` evaluates a FEEL expression.

    Raises:
        UnreadableValue: The text is not a valid value of this kind.
    """
    stripped = text.strip()
    if kind == ValueKind.TEXT:
        return text
    if kind == ValueKind.NOTHING:
        return None
    if kind == ValueKind.NUMBER:
        return _parse_number(stripped)
    if kind == ValueKind.YES_NO:
        if stripped.lower() not in _ANSWERS:
            raise UnreadableValue(_("Write yes or no."))
        return _ANSWERS[stripped.lower()]
    if kind == ValueKind.DATE:
        # A leading two-digit year is in the Buddhist Era, so 69-11-25 becomes 2569-11-25.
        day = read_date(_SHORT_YEAR_FIRST.sub("25", stripped))
        if day is None or not MIN_BUDDHIST_YEAR <= to_buddhist_year(day.year) <= MAX_BUDDHIST_YEAR:
            raise UnreadableValue(_("Write the date with day, month and year: 25/11/2569 or 25/11/2026."))
        return day
    return evaluate(stripped)


def feel_text(value: object) -> str:
    """Return a FEEL literal that evaluates to the value."""
    return next(
        (write(value) for value_type, write in _WRITERS if isinstance(value, value_type)), f'duration("{value}")'
    )


def _format_with_zone(value: dt.datetime | dt.time) -> str:
    if isinstance(value.tzinfo, ZoneInfo):
        return f"{value.replace(tzinfo=None).isoformat()}@{value.tzinfo.key}"
    return value.isoformat()


def _format_duration(value: dt.timedelta) -> str:
    sign, rest = ("-", -value) if value < dt.timedelta(0) else ("", value)
    seconds = Decimal(rest.seconds) + Decimal(rest.microseconds) / 1_000_000
    return f'duration("{sign}P{rest.days}DT{format_trimmed(seconds, grouped=False)}S")'


_WRITERS: Final[tuple[tuple[Any, Callable[[Any], str]], ...]] = (
    (type(None), lambda _value: "null"),
    (bool, lambda value: "true" if value else "false"),
    (str, lambda value: json.dumps(value, ensure_ascii=False)),
    ((Decimal, float), format_plain),
    (int, str),
    (dt.datetime, lambda value: f'date and time("{_format_with_zone(value)}")'),
    (dt.date, lambda value: f'date("{value.isoformat()}")'),
    (dt.time, lambda value: f'time("{_format_with_zone(value)}")'),
    (dt.timedelta, _format_duration),
    (
        Mapping,
        lambda value: f"{{{', '.join(f'{feel_text(str(key))}: {feel_text(part)}' for key, part in value.items())}}}",
    ),
    (Sequence, lambda value: f"[{', '.join(map(feel_text, value))}]"),
)


def _describe(name: str, value: object) -> Variable:
    type_name = next(
        (label for value_type, label in _TYPE_NAMES if isinstance(value, value_type)), _l("duration or other")
    )
    return Variable(name, str(type_name), value)


def _display_text(value: object) -> str:
    if isinstance(value, bool):
        return str(_("yes") if value else _("no"))
    if isinstance(value, dt.datetime):
        return date_time(value) if value.tzinfo is not None else feel_text(value)
    if isinstance(value, dt.date):
        return long_date(value)
    return value if isinstance(value, str) else feel_text(value)


def _to_input(value: object) -> tuple[ValueKind, str]:
    if value is None:
        return ValueKind.NOTHING, ""
    if isinstance(value, str):
        return ValueKind.TEXT, value
    if isinstance(value, bool):
        return ValueKind.YES_NO, _display_text(value)
    if isinstance(value, int | float | Decimal):
        return ValueKind.NUMBER, feel_text(value)
    if isinstance(value, dt.date) and not isinstance(value, dt.datetime):
        return ValueKind.DATE, f"{value.day}/{value.month}/{reader_year(value.year)}"
    return ValueKind.FEEL, feel_text(value)


def _parse_number(text: str) -> int | Decimal:
    """Read a FEEL or JSON literal, or a number as people type it."""
    number = Decimal(text) if _NUMBER_LITERAL.fullmatch(text) else parse_number(text)
    if number is None:
        raise UnreadableValue(_("Enter a number, using digits and at most one decimal point."))
    return int(number) if number.as_tuple().exponent == 0 else number
