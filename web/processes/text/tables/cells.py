"""Converts decision table cells between FEEL and what users type: `เห็นชอบ, เลื่อน`, `5–10`, `1/10/2570`.

Users type lists of choices, comparisons, and dates in either era. A cell that this notation cannot express is typed
and shown as FEEL after an equals sign. Input that does not suit its column is stored as a text, and validation refuses
it at the cell. `is_test` is true for an input cell, which holds a condition, and false for a result.
"""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from decimal import Decimal
from functools import lru_cache, partial
from types import MappingProxyType
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import GridColumn
from saanphaen.web.core.task_forms.numbers import parse_quantity, quantity_unit, with_commas
from saanphaen.web.core.task_forms.values import plain_digits
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.years import reader_year
from saanphaen.web.processes.text.expressions.conditions import COMPARISONS
from saanphaen.web.processes.text.expressions.known_values import KnownValuesByName
from saanphaen.web.processes.text.tables.comparisons import (
    NEGATION,
    Alternative,
    CellValue,
    Comparison,
    read_comparison,
)
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.numbers import BAHT

ChoiceLabels = Mapping[str, str]
"""The labels of the values that can be chosen, by value."""
TEXT = "string"
NUMBER = "number"
YES_NO = "boolean"
DATE = "date"
TYPES_BY_KIND: Final = {"choice": TEXT, "text": TEXT, "yes-no": YES_NO, "number": NUMBER, "date": DATE}
"""The type of a column that reads a known value of each kind."""
NO_LABELS: Final[ChoiceLabels] = MappingProxyType({})
OTHER_NUMBER_TYPES: Final = frozenset({"integer", "long", "double"})  # Camunda 7's names
_ANYTHING: Final = frozenset({"", "-"})
_LITERAL: Final = r'"(?:[^"\\]|\\["\\nrt]|\\u[0-9a-fA-F]{4})*"'
_LITERALS: Final = re.compile(rf"{_LITERAL}(?:\s*,\s*{_LITERAL})*")
_SINGLE_LITERAL: Final = re.compile(_LITERAL)
_NEGATED_LITERALS: Final = re.compile(rf"not\(\s*({_LITERALS.pattern})\s*\)")
_FEEL_DATE: Final = re.compile(r'date\(\s*"(\d{4}-\d\d-\d\d)"\s*\)')
_FEEL_VALUES: Final = {NUMBER: r"-?(?:0|[1-9]\d*)(?:\.\d+)?", DATE: _FEEL_DATE.pattern}
# FEEL that only compares with constants, such as `< 5, [7..9)` or `not(5)`.
_FEEL_COMPARISONS: Final = {
    kind: re.compile(rf"{test}(?: ?, ?{test})*|not\( ?{test}(?: ?, ?{test})* ?\)")
    for kind, value in _FEEL_VALUES.items()
    for test in [rf"(?:(?:[<>]=? ?)?{value}|[\[(\]] ?{value} ?\.\. ?{value} ?[\])\[])"]
}
_SYMBOLS: Final = {"=": "", "<": "< ", "<=": "≤ ", ">": "> ", ">=": "≥ "}
_BOOLEANS: Final = {"yes": "true", "true": "true", "ใช่": "true", "no": "false", "false": "false", "ไม่ใช่": "false"}
_OR: Final = re.compile(r" or |หรือ")
_EQUALS_WORDS: Final = re.compile(r"==? ([^\"'()\[\]?+*<>=]+)")  # as in `= construction`
_LOOKALIKES: Final = str.maketrans("−＜＞＝", "-<>=", "\u200b")
_MAX_NUMBER_LENGTH: Final = 34  # FEEL rounds a longer number.


def usable_choice_labels(choices: Iterable[tuple[str, str]]) -> ChoiceLabels:
    """Return the choices whose labels can be typed in a cell: those that are unique and have no cell syntax."""
    labels = {value: " ".join(label.split()) for value, label in choices}
    all_texts = [*labels, *labels.values()]
    return {
        value: label
        for value, label in labels.items()
        if _is_plain_text(label) and "," not in label and all_texts.count(label) == 1
    }


def column_choice_labels(column: GridColumn, known_values: KnownValuesByName) -> ChoiceLabels:
    """Return the labels of the values that a column can have."""
    return usable_choice_labels(known_values[column.text].choices) if column.text in known_values else NO_LABELS


def column_heading(column: GridColumn) -> str:
    """Return a column's heading in the reader's language, or else its expression or name."""
    return translated(column.label) or column.text


def column_type(column: GridColumn, known_values: KnownValuesByName) -> str:
    """Return the type that a column declares, or else that of the variable which it reads."""
    if column.type in OTHER_NUMBER_TYPES:
        return NUMBER
    return column.type or (TYPES_BY_KIND.get(known_values[column.text].kind, "") if column.text in known_values else "")


def allowed_texts(column: GridColumn) -> list[str]:
    """Return the allowed values of a column if they are a list of texts, as a result cell shows them."""
    literals = _SINGLE_LITERAL.findall(column.values) if _LITERALS.fullmatch(column.values) else []
    return [literal[1:-1] for literal in literals if "\\" not in literal]


def column_unit(column: GridColumn, known_values: KnownValuesByName) -> str:
    """Return the unit that may follow a column's numbers, from its variable or else from its heading."""
    return (known_values[column.text].unit if column.text in known_values else "") or quantity_unit(
        column.label or column.text
    )


def show_cell(text: str, column: GridColumn, known_values: KnownValuesByName | None = None) -> str:
    """Return a cell in the user's notation. It is a condition if the known values are passed, else a result."""
    values = known_values or {}
    labels = column_choice_labels(column, values)
    return format_cell(text, column_type(column, values), is_test=known_values is not None, labels=labels)


def read_cell(typed: str, column: GridColumn, known_values: KnownValuesByName | None = None) -> str:
    """Return a typed cell in FEEL. It is a condition if the known values are passed, else a result."""
    values = known_values or {}
    return cell_to_feel(
        typed,
        column_type(column, values),
        is_test=known_values is not None,
        labels=column_choice_labels(column, values),
        unit=column_unit(column, values),
    )


def explain_cell(text: str, column: GridColumn, known_values: KnownValuesByName) -> str:
    """Say in words which values a stored condition matches. An empty or unsuitable cell has no explanation."""
    text = " ".join(text.split())
    kind = column_type(column, known_values)
    if comparison := _stored_comparison(text, kind or NUMBER):
        words = f" {_('or')} ".join(map(_explain_alternative, comparison.alternatives))
        return _("anything, unless it %(condition)s", condition=words) if comparison.is_negated else words
    negated = _NEGATED_LITERALS.fullmatch(text)
    if kind in {TEXT, ""} and (negated or _LITERALS.fullmatch(text)):
        labels = column_choice_labels(column, known_values)
        words = f" {_('or')} ".join(f"“{labels.get(item, item)}”" for item in _texts_in(text))
        return f"{_(COMPARISONS['!=' if negated else '='])} {words}"
    if text == "null":
        return str(_(COMPARISONS["empty"]))
    return str(_("a formula (FEEL)")) if show_cell(text, column, known_values).startswith("=") else ""


def describe_cells(
    columns: Sequence[GridColumn], cells: Sequence[str], known_values: KnownValuesByName | None = None
) -> list[str]:
    """Format a rule's cells for reading. They are input tests if the known values are passed, else outputs."""
    formatted = ((column, show_cell(text, column, known_values)) for column, text in zip(columns, cells, strict=False))
    with_separators = (
        with_commas(text) if column_type(column, known_values or {}) == NUMBER else text for column, text in formatted
    )
    return [text or ("–" if known_values is None else str(_("any"))) for text in with_separators]


def format_cell(text: str, kind: str, *, is_test: bool, labels: ChoiceLabels = NO_LABELS) -> str:
    """Convert a FEEL cell to the user's notation. A test is an input cell, and may list several values."""
    text = " ".join(text.split())
    if text in _ANYTHING:
        return ""
    comparison = _stored_comparison(text, kind)
    if comparison and (is_test or _single_value(comparison)) and (shown := _format_comparison(comparison)):
        return shown
    if kind == YES_NO and text in {"true", "false"}:
        return str(_("yes") if text == "true" else _("no"))
    return _format_texts(text, kind, labels, is_test=is_test) if kind in TYPES_BY_KIND.values() else text


def _format_texts(text: str, kind: str, labels: ChoiceLabels, *, is_test: bool) -> str:
    """Show texts without their quotation marks where that is unambiguous, and anything else as a formula."""
    negated = _NEGATED_LITERALS.fullmatch(text) if is_test and kind == TEXT else None
    if not negated and not _LITERALS.fullmatch(text):
        return f"= {text}" if text[0] in "<>=" else f"={text}"  # Without the space, `=<` would mean "at most".
    items = _texts_in(text)
    is_ambiguous = any("," in item for item in items) if is_test else len(items) > 1
    if is_ambiguous or not all(map(_is_plain_text, items)):
        return f"={text}" if negated else text
    return ("≠ " if negated else "") + ", ".join(labels.get(item, item) for item in items)


def cell_to_feel(typed: str, kind: str, *, is_test: bool, labels: ChoiceLabels = NO_LABELS, unit: str = "") -> str:
    """Convert the text typed into a cell to FEEL. `unit` may follow its numbers."""
    typed = typed.strip()
    if typed in _ANYTHING or (is_test and kind != TEXT and typed in {"–", str(_("any"))}):
        return ""
    if typed.startswith('"'):
        return typed
    if kind == TEXT:
        feel = _texts_to_feel(typed, labels) if is_test else "" if typed.startswith("=") else _quoted(typed)
    elif kind == YES_NO:
        feel = _BOOLEANS.get(typed.lstrip("= ").lower(), "")
    else:
        # A column without a type may hold numbers, and FEEL would misread `เกิน 500,000` ("over 500,000").
        feel = _comparison_to_feel(typed, kind or NUMBER, unit, is_test=is_test) if kind in {"", NUMBER, DATE} else ""
    if feel or typed.startswith("="):
        return feel or _formula(typed)
    return _quoted(typed) if kind in TYPES_BY_KIND.values() else typed


def parse_test_value(
    typed: str, kind: str, evaluate: Callable[[str], object], labels: ChoiceLabels = NO_LABELS, unit: str = ""
) -> object:
    """Parse a value that the user typed to try out a table. `evaluate` evaluates a FEEL expression."""
    text = typed.strip()
    if not text:
        return None
    if kind == YES_NO and text.lower() in _BOOLEANS:
        return _BOOLEANS[text.lower()] == "true"
    if kind in {"", NUMBER, DATE} and (value := _read_value(_simplified(text.lstrip("=")), kind, unit)) is not None:
        return value
    if text.startswith("="):
        return evaluate(text[1:])
    return next((choice for choice, label in labels.items() if label == text), text)


def format_result(value: object) -> str:
    """Format a decision's result for display."""
    if value is None:
        return str(_("nothing"))
    if isinstance(value, bool):
        return str(_("yes") if value else _("no"))
    if isinstance(value, Mapping):
        return ", ".join(f"{name}: {format_result(part)}" for name, part in value.items())
    if isinstance(value, list):
        return ", ".join(map(format_result, value)) or str(_("nothing"))
    return long_date(value) if isinstance(value, dt.date) else translated(str(without_exponent(value)))


def _formula(typed: str) -> str:
    """Return the FEEL after an equals sign. `=< limit` and `=> limit` include the limit."""
    return f"{typed[1]}={typed[2:]}" if re.match("=[<>](?!=)", typed) else typed.lstrip("= ")


def _texts_to_feel(typed: str, labels: ChoiceLabels) -> str:
    """Convert a list of texts or choices, which may be negated. Return an empty string for a formula."""
    values = {**{value: value for value in labels}, **{label: value for value, label in labels.items()}}

    def choice(item: str) -> str | None:
        return values.get(item, values.get(translated(item)))

    def items_of(text: str) -> list[str]:
        items = [item.strip() for item in text.split(",") if item.strip()]
        parts = [part.strip() for item in items for part in ([item] if choice(item) else _OR.split(item))]
        return parts if all(map(choice, parts)) else items

    def are_choices(text: str) -> bool:
        return all(map(choice, items_of(text)))

    def literals(text: str) -> str:
        return ", ".join(_quoted(choice(item) or item) for item in items_of(text))

    if typed.startswith("=") and not are_choices(typed.lstrip("=")) and not _EQUALS_WORDS.fullmatch(typed):
        return ""
    negation = None if are_choices(typed) else NEGATION.fullmatch(typed)
    # A word such as "not" may begin a free text, so it negates only choices.
    if negation and (typed[0] in "≠!<" or are_choices(negation[1])):
        return f"not({literals(negation[1])})"
    return literals(typed.lstrip("="))


def _comparison_to_feel(typed: str, kind: str, unit: str, *, is_test: bool) -> str:
    """Return the FEEL for a typed comparison, or for the single value of a result. It is empty if that is unclear."""
    text = _simplified(typed)
    read_value = partial(_read_value, kind=kind, unit=unit)
    comparison = read_comparison(text, read_value)
    if text.startswith("=") and (comparison is None or not text.startswith(("=<", "=>"))):
        comparison = read_comparison(text.lstrip("= "), read_value) or comparison
    if comparison is None or not (is_test or _single_value(comparison)):
        return ""
    tests = ", ".join(map(_alternative_to_feel, comparison.alternatives))
    return f"not({tests})" if comparison.is_negated else tests


def _alternative_to_feel(bounds: Alternative) -> str:
    values = [f"{value:f}" if isinstance(value, Decimal) else f'date("{value}")' for _operator, value in bounds]
    if len(bounds) == 1:
        return f"{bounds[0].operator} {values[0]}".removeprefix("= ")
    opening, closing = "[" if bounds[0].operator == ">=" else "(", "]" if bounds[1].operator == "<=" else ")"
    return f"{opening}{values[0]}..{values[1]}{closing}"


def _read_value(text: str, kind: str, unit: str) -> CellValue | None:
    if kind == DATE:
        return read_date(day[1] if (day := _FEEL_DATE.fullmatch(text)) else text)
    # Only accountants mean a negative number by `(500)`.
    number = None if text.startswith("(") else parse_quantity(text, unit or BAHT)
    return number if number is not None and len(f"{number:f}") <= _MAX_NUMBER_LENGTH else None


@lru_cache(maxsize=4096)
def _stored_comparison(text: str, kind: str) -> Comparison | None:
    """Return the meaning of FEEL that only compares with constants of a type. In FEEL, every comma means "or"."""
    if kind not in _FEEL_COMPARISONS or not _FEEL_COMPARISONS[kind].fullmatch(text):
        return None
    return read_comparison(text.replace(",", ";"), partial(_feel_constant, kind=kind))


def _feel_constant(text: str, kind: str) -> CellValue | None:
    match = re.fullmatch(_FEEL_VALUES[kind], text)
    try:
        return match and (Decimal(text) if kind == NUMBER else dt.date.fromisoformat(match[1]))
    except ValueError:  # an impossible date
        return None


def _single_value(comparison: Comparison) -> bool:
    operators = [bound.operator for bounds in comparison.alternatives for bound in bounds]
    return operators == ["="] and not comparison.is_negated


def _format_comparison(comparison: Comparison) -> str:
    """Return a comparison as users type it, or an empty string for a negation that only FEEL can express."""
    alternatives = []
    for bounds in comparison.alternatives:
        values = [
            f"{value:f}" if isinstance(value, Decimal) else f"{value.day}/{value.month}/{reader_year(value.year)}"
            for _operator, value in bounds
        ]
        limits = [_SYMBOLS[bound.operator] + value for bound, value in zip(bounds, values, strict=True)]
        is_closed = [bound.operator for bound in bounds] == [">=", "<="]
        alternatives.append("–".join(values) if is_closed else f" {_('and')} ".join(limits))
    text = ", ".join(alternatives)
    if comparison.is_negated:
        return "" if set(text) & set("<>≤≥") else f"≠ {text}"
    return text


def _explain_alternative(bounds: Alternative) -> str:
    day_words = {"<": _("is before"), "<=": _("is on or before"), ">": _("is after"), ">=": _("is on or after")}
    return f" {_('and')} ".join(
        f"{_(COMPARISONS[operator])} {with_commas(f'{value:f}')}"
        if isinstance(value, Decimal)
        else f"{day_words.get(operator) or _(COMPARISONS[operator])} {long_date(value)}"
        for operator, value in bounds
    )


def _simplified(typed: str) -> str:
    return " ".join(plain_digits(typed).translate(_LOOKALIKES).lower().split())


def _is_plain_text(text: str) -> bool:
    """Return whether a text can be typed without quotation marks."""
    return bool(text) and text == text.strip() and not text.startswith(("=", '"', "-", "≠", "!=", "<>"))


def _texts_in(cell: str) -> list[str]:
    return [json.loads(literal, strict=False) for literal in _SINGLE_LITERAL.findall(cell)]


def _quoted(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)
