"""Converts decision table cells between FEEL and what users type: `เห็นชอบ, เลื่อน`, `5–10`, `1/10/2570`.

Users type lists of choices, ranges, and dates in either era. A cell that this notation cannot express is typed
and shown as FEEL after an equals sign. Input that does not suit its column is stored as a text, and validation reports
it at the cell. `is_test` is true for an input cell, which holds a condition, and false for a result.
"""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from decimal import Decimal
from types import MappingProxyType
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import GridColumn
from saanphaen.web.core.task_forms.numbers import normalize_numbers, unit_from_label, with_commas
from saanphaen.web.core.task_forms.values import plain_digits
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.years import reader_year
from saanphaen.web.processes.text.expressions.known_values import KnownValuesByName
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.numbers import BAHT

ChoiceLabels = Mapping[str, str]
"""The labels of the values that can be chosen, by value."""
TEXT = "string"
NUMBER = "number"
YES_NO = "boolean"
DATE = "date"
NO_LABELS: Final[ChoiceLabels] = MappingProxyType({})
_ANYTHING: Final = frozenset({"", "-"})
_LITERAL: Final = r'"(?:[^"\\]|\\.)*"'
_LITERALS: Final = re.compile(rf"{_LITERAL}(?:\s*,\s*{_LITERAL})*")
_SINGLE_LITERAL: Final = re.compile(_LITERAL)
# Finds what may be a date within a condition. It skips quoted texts, so that a FEEL literal stays as it is.
_DAY: Final = re.compile(
    r'"[^"]*"|(?<!\d)(?P<day>\d{4}-\d\d-\d\d|\d\d?(?:[/.-]\d\d?[/.-]|[ก-๙A-Za-z. -]{2,30})(?:\d{4}|\d\d))(?!\d)'
)
_FEEL_DATE: Final = re.compile(r'date\(\s*"(\d{4})-(\d{2})-(\d{2})"\s*\)')
_VALUE_PATTERNS: Final = {NUMBER: r"-?\d+(?:\.\d+)?", DATE: r'date\(\s*"\d{4}-\d{2}-\d{2}"\s*\)'}
_DASH_RANGES: Final = {kind: re.compile(rf"({value})\s*[-–]\s*({value})") for kind, value in _VALUE_PATTERNS.items()}
_FEEL_RANGES: Final = {
    kind: re.compile(rf"([\[(\]])\s*({value})\s*\.\.\s*({value})\s*([\])\[])")
    for kind, value in _VALUE_PATTERNS.items()
}
_SINGLE_VALUES: Final = {kind: re.compile(value) for kind, value in _VALUE_PATTERNS.items()}
_UNARY_TESTS: Final = {
    kind: re.compile(rf"{test}(?:\s*,\s*{test})*")
    for kind, test in (
        (kind, rf"(?:(?:[<>]=?\s*)?{value}|\[\s*{value}\s*\.\.\s*{value}\s*\])")
        for kind, value in _VALUE_PATTERNS.items()
    )
}
# Splits alternatives at a comma or the Thai "or", except in "or equal to".
_OR: Final = re.compile(r", |หรือ(?!เท่ากับ)")
_OPERATOR_SYMBOLS: Final = (("≥", ">="), ("≤", "<="))


def usable_choice_labels(choices: Iterable[tuple[str, str]]) -> ChoiceLabels:
    """Return the choices whose labels can be typed in a cell: those that are unique and have no cell syntax."""
    labels = {value: " ".join(label.split()) for value, label in choices}
    all_texts = [*labels, *labels.values()]
    return {
        value: label
        for value, label in labels.items()
        if label and label[0] not in '="-' and "," not in label and all_texts.count(label) == 1
    }


def column_choice_labels(column: GridColumn, known_values: KnownValuesByName) -> ChoiceLabels:
    """Return the labels of the values that a column can have."""
    return usable_choice_labels(known_values[column.text].choices) if column.text in known_values else NO_LABELS


def column_heading(column: GridColumn) -> str:
    """Return a column's heading in the reader's language, or else its expression or name."""
    return translated(column.label) or column.text


def allowed_texts(column: GridColumn) -> list[str]:
    """Return the allowed values of a column if they are a list of texts, as a result cell shows them."""
    literals = _SINGLE_LITERAL.findall(column.values) if _LITERALS.fullmatch(column.values) else []
    return [literal[1:-1] for literal in literals if "\\" not in literal]


def column_unit(column: GridColumn, known_values: KnownValuesByName) -> str:
    """Return the unit that may follow a column's numbers, from its variable or else from its heading."""
    return (known_values[column.text].unit if column.text in known_values else "") or unit_from_label(
        column.label or column.text
    )


def describe_cells(
    columns: Sequence[GridColumn], cells: Sequence[str], known_values: KnownValuesByName | None = None
) -> list[str]:
    """Format a rule's cells for reading. They are input tests if the known values are passed, else outputs."""
    is_test = known_values is not None
    formatted = (
        format_cell(text, column.type, is_test=is_test, labels=column_choice_labels(column, known_values or {}))
        for column, text in zip(columns, cells, strict=False)
    )
    with_separators = (
        with_commas(text) if column.type == NUMBER else text for column, text in zip(columns, formatted, strict=False)
    )
    return [text or (str(_("any")) if is_test else "–") for text in with_separators]


def format_cell(text: str, kind: str, *, is_test: bool, labels: ChoiceLabels = NO_LABELS) -> str:
    """Convert a FEEL cell to the user's notation. A test is an input cell, and may list several values."""
    text = " ".join(text.split())
    if text in _ANYTHING:
        return ""
    span = _FEEL_RANGES[kind].fullmatch(text) if is_test and kind in _VALUE_PATTERNS else None
    if span or (kind in _VALUE_PATTERNS and (_UNARY_TESTS if is_test else _SINGLE_VALUES)[kind].fullmatch(text)):
        text = _format_range(*span.groups()) if span else text
        for symbol, operator in _OPERATOR_SYMBOLS:
            text = text.replace(operator, symbol)
        return _FEEL_DATE.sub(lambda day: f"{int(day[3])}/{int(day[2])}/{reader_year(int(day[1]))}", text)
    if kind == YES_NO and text in {"true", "false"}:
        return str(_("yes") if text == "true" else _("no"))
    return _format_string_literals(text, labels, is_test=is_test) if kind in {TEXT, YES_NO, *_VALUE_PATTERNS} else text


def cell_to_feel(typed: str, kind: str, *, is_test: bool, labels: ChoiceLabels = NO_LABELS, unit: str = "") -> str:
    """Convert the text typed into a cell to FEEL. `unit` may follow its numbers."""
    typed = typed.strip()
    if typed in _ANYTHING or typed.startswith("="):
        return typed.removeprefix("=").strip() if typed != "-" else ""
    if typed.startswith('"') or kind not in {TEXT, YES_NO, *_VALUE_PATTERNS}:
        # In a column without a type, try the text as a number first.
        amount = cell_to_feel(typed, NUMBER, is_test=is_test, unit=unit) if not kind else typed
        # FEEL would misread `เกิน 500,000` ("over 500,000").
        return typed if amount.startswith('"') else amount
    if kind == YES_NO:
        return _boolean_literal(typed) or _quoted(typed)
    if kind == TEXT:
        values = {label: value for value, label in labels.items()}
        items = [item.strip() for item in typed.split(",")] if is_test else [typed]
        return ", ".join(_quoted(values.get(item, values.get(translated(item), item))) for item in items if item)
    plain = _normalize_to_feel(typed, kind, unit)
    if (_UNARY_TESTS if is_test else _SINGLE_VALUES)[kind].fullmatch(plain):
        return plain
    tests = [_bounds_to_feel(alternative, kind, unit) for alternative in _OR.split(typed)]
    return ", ".join(tests) if is_test and all(tests) else _quoted(typed)


def parse_trial_value(
    typed: str, kind: str, evaluate: Callable[[str], object], labels: ChoiceLabels = NO_LABELS, unit: str = ""
) -> object:
    """Parse a value that the user typed to try out a table. `evaluate` evaluates a FEEL expression."""
    text = typed.strip()
    if not text:
        return None
    if text.startswith("="):
        return evaluate(text[1:])
    if kind in {TEXT, YES_NO}:
        truth = {"true": True, "false": False}.get(_boolean_literal(text)) if kind == YES_NO else None
        return truth if truth is not None else next((value for value, label in labels.items() if label == text), text)
    if kind == DATE:
        match = _FEEL_DATE.fullmatch(plain_digits(text))
        return dt.date(int(match[1]), int(match[2]), int(match[3])) if match else read_date(text) or text
    number = normalize_numbers(text, unit or BAHT)
    return Decimal(number) if _SINGLE_VALUES[NUMBER].fullmatch(number) else text


def _format_string_literals(text: str, labels: ChoiceLabels, *, is_test: bool) -> str:
    if not _LITERALS.fullmatch(text):
        return f"={text}"
    items = [str(json.loads(item)) for item in _SINGLE_LITERAL.findall(text)]
    plain = all(item and item == item.strip() and item[0] not in '="-' for item in items)
    if not plain or (is_test and any("," in item for item in items)) or (not is_test and len(items) > 1):
        return text
    return ", ".join(labels.get(item, item) for item in items)


def _format_range(opens: str, low: str, high: str, closes: str) -> str:
    if opens + closes == "[]":
        return f"{low}–{high}"
    lower_operator = ">=" if opens == "[" else ">"
    upper_operator = "<=" if closes == "]" else "<"
    return f"{lower_operator} {low} {_('and')} {upper_operator} {high}"


def _bounds_to_feel(typed: str, kind: str, unit: str) -> str:
    """Convert limits written as a phrase or with a dash to FEEL, or return "" if they cannot be parsed."""
    from saanphaen.web.processes.text.tables.ranges import parse_bounds

    bounds = parse_bounds(" ".join(plain_digits(typed).split()))
    values = _normalize_to_feel("–".join(value for _operator, value in bounds), kind, unit)
    if len(bounds) == 1:
        return f"{bounds[0][0]} {values}".strip() if _SINGLE_VALUES[kind].fullmatch(values) else ""
    span = _DASH_RANGES[kind].fullmatch(values)
    if span is None:
        return ""
    opening = "[" if bounds[0][0] == ">=" else "("
    closing = "]" if bounds[1][0] == "<=" else ")"
    return f"{opening}{span[1]}..{span[2]}{closing}"


def _normalize_to_feel(typed: str, kind: str, unit: str) -> str:
    """Rewrite numbers, dates and comparison symbols in FEEL syntax."""
    text = plain_digits(typed)
    for symbol, operator in _OPERATOR_SYMBOLS:
        text = text.replace(symbol, operator)
    if kind == DATE:
        return _DAY.sub(_date_to_feel, text)
    return normalize_numbers(text, unit or BAHT)


def _quoted(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)


def _boolean_literal(typed: str) -> str:
    """Return `true` or `false`, or an empty string if the text means neither."""
    literals = {"yes": "true", "no": "false", str(_("yes")): "true", str(_("no")): "false"}
    return literals.get(typed.lower(), typed if typed in {"true", "false"} else "")


def _date_to_feel(match: re.Match[str]) -> str:
    """Convert a matched date to FEEL. An impossible date is left as typed, for validation to report."""
    day = read_date(match["day"]) if match["day"] else None
    return f'date("{day.isoformat()}")' if day else match[0]
