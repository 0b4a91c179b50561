"""Describes the answers of a form as text and compares two states of a form."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.bound_form import BoundForm, Control
from saanphaen.web.core.task_forms.bulk_entry.paste_report import shorten_quote
from saanphaen.web.core.task_forms.numbers import with_commas
from saanphaen.web.core.task_forms.schema import FieldType
from saanphaen.web.core.text.formatting import long_date
from saanphaen.workflows.core.fiscal_years import from_either_era, to_common_year

_MIN_TWO_DIGIT_YEAR = 10
_TYPES_WITHOUT_ANSWER = frozenset({FieldType.GROUP, FieldType.TEXT, FieldType.LIST})


@dataclass(frozen=True, slots=True)
class DifferentLine:
    """One field in which two states of a form differ."""

    label: str
    mine: str
    theirs: str


def told(bound: BoundForm, *, recorded: bool = False) -> list[tuple[str, str]]:
    """Return the label and text of each non-empty field. With `recorded`, numbers get thousands separators."""
    return [(label, answer) for _control, label, answer in _describe_controls(bound, recorded=recorded)]


def _describe_controls(bound: BoundForm, *, recorded: bool) -> list[tuple[Control, str, str]]:
    lines = []
    rows = {
        id(child): control for control in bound.walk() if control.row and control.row_name for child in control.children
    }
    read_only = {id(child) for control in bound.walk() if _is_display_only(control) for child in control.walk()}
    for control in bound.walk():
        if state := control.widget:
            lines += [(control, label, answer) for label, answer in state.widget.lines(state)]
        if control.field.type in _TYPES_WITHOUT_ANSWER or id(control) in read_only:
            continue
        row = rows.get(id(control))
        if row is not None and control.names_its_row and not all(child.field.shown for child in row.children):
            continue  # The row's name is already in the labels of its other fields.
        if answer := describe_answer(control, recorded=recorded):
            label = control.field.label or control.field.key
            lines.append((control, f"{row.row_name}: {label}" if row is not None else label, answer))
    return lines


def describe_with_row_numbers(bound: BoundForm) -> list[tuple[str, str]]:
    """Return the same pairs as `told`, naming the row of each table cell for readers who cannot see the form."""
    row_labels = {
        id(cell): " · ".join(filter(None, [_("Row %(number)s", number=number), describe_row(row)]))
        for control in bound.walk()
        if control.field.table and not control.row
        for number, row in enumerate(control.children, 1)
        for cell in row.children
    }
    return [
        (f"{row_labels[id(control)]}: {control.field.label}" if id(control) in row_labels else label, answer)
        for control, label, answer in _describe_controls(bound, recorded=False)
    ]


def describe_row(row: Control) -> str:
    """Return the name of a row with the beginning of the texts that it shows."""
    return " · ".join(filter(None, [row.row_name, *(shorten_quote(control.text) for control in row.row_texts)]))


def describe_answer(control: Control, *, recorded: bool = False) -> str:
    """Return the answer in one field as text. Numbers are formatted only if `recorded` is true."""
    if recorded and control.field.type is FieldType.NUMBER:
        return with_commas(" ".join(_input_texts(control)))
    texts = _input_texts(control)
    option_labels = {option.code: option.label for option in control.options}
    if texts and control.field.type is FieldType.CHECKBOX:
        return str(_("Yes"))
    if texts and control.field.is_upload:
        return option_labels.get(texts[0], str(_("Attached file")))
    if control.field.type is FieldType.DATETIME and (date_text := _format_date_parts(texts[:3])):
        return " ".join([date_text, *texts[3:]])  # The time follows the day, month and year.
    separator = ", " if control.field.type is FieldType.CHECKLIST else " "
    return separator.join(option_labels.get(text, text) for text in texts)


def describe_with_unit(control: Control) -> str:
    """Return a recorded answer between its field's prefix and unit, such as "12,500 baht"."""
    text = describe_answer(control, recorded=True)
    return " ".join(filter(None, (control.field.prefix, text, control.field.unit))) if text else ""


def _input_texts(control: Control) -> list[str]:
    if control.field.outcome:
        return [control.chosen.code] if control.chosen else []
    # For a search, use the label.
    names = control.field.names()[1:2] if control.lookup else control.field.names()
    return [text for name in names for text in control.shown.get(name, ()) if text]


def _format_date_parts(parts: Sequence[str]) -> str:
    """Format a day, month and year, or return "" if they are not a valid date."""
    try:
        day, month, year = map(int, parts)
        return long_date(
            dt.date(to_common_year(from_either_era(year) if year >= _MIN_TWO_DIGIT_YEAR else year), month, day)
        )
    except (ValueError, OverflowError):
        return ""


def _is_display_only(control: Control) -> bool:
    """Return whether a control only displays a process value, or is a list of such values."""
    field = control.field
    if field.type is FieldType.LIST:
        return not any(child.has_value for child in field.children)
    return field.shown and not field.scope


def differing(mine: Iterable[tuple[str, str]], theirs: Iterable[tuple[str, str]]) -> list[DifferentLine]:
    """Return the fields in which two states differ; the rows of a list count as one text."""
    my_answers = _join_by_label(mine)
    their_answers = _join_by_label(theirs)
    return [
        DifferentLine(label, my_answers.get(label, ""), their_answers.get(label, ""))
        for label in dict.fromkeys([*my_answers, *their_answers])
        if my_answers.get(label, "") != their_answers.get(label, "")
    ]


def _join_by_label(lines: Iterable[tuple[str, str]]) -> dict[str, str]:
    texts_by_label: dict[str, list[str]] = {}
    for label, text in lines:
        texts_by_label.setdefault(label, []).append(text)
    return {label: " · ".join(texts) for label, texts in texts_by_label.items()}
