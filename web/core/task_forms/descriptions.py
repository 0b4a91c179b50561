"""What was typed into a form in words, and in what two states of it differ."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from web.core.task_forms.bound_form import BoundForm, Control
from web.core.task_forms.bulk_entry.paste_report import short
from web.core.task_forms.numbers import with_commas
from web.core.task_forms.schema import FieldType
from web.core.text.formatting import long_date
from workflows.core.fiscal_years import from_either_era, to_common_year

_SHORTEST_YEAR = 10
_SILENT = frozenset({FieldType.GROUP, FieldType.TEXT, FieldType.LIST})


@dataclass(frozen=True, slots=True)
class DifferentLine:
    """One field in which two states of a form differ."""

    label: str
    mine: str
    theirs: str


def told(bound: BoundForm, *, recorded: bool = False) -> list[tuple[str, str]]:
    """Return what a form shows as label and text, for keeping and for comparing; what is empty is left out."""
    return [(label, said) for _control, label, said in _lines(bound, recorded=recorded)]


def _lines(bound: BoundForm, *, recorded: bool) -> list[tuple[Control, str, str]]:
    lines = []
    rows = {
        id(child): control for control in bound.walk() if control.row and control.row_name for child in control.children
    }
    read_only = {id(child) for control in bound.walk() if _only_shows(control) for child in control.walk()}
    for control in bound.walk():
        if state := control.widget:
            lines += [(control, label, said) for label, said in state.widget.lines(state)]
        if control.field.type in _SILENT or id(control) in read_only:
            continue
        row = rows.get(id(control))
        if row is not None and control.names_its_row and not all(child.field.shown for child in row.children):
            continue  # it names the others
        if said := said_in(control, recorded=recorded):
            label = control.field.label or control.field.key
            lines.append((control, f"{row.row_name}: {label}" if row is not None else label, said))
    return lines


def told_by_row(bound: BoundForm) -> list[tuple[str, str]]:
    """Return the same lines for whoever has not the form before them: each of a table says in which row it stands."""
    called = {
        id(cell): " · ".join(filter(None, [_("Row %(number)s", number=number), about_row(row)]))
        for control in bound.walk()
        if control.field.table and not control.row
        for number, row in enumerate(control.children, 1)
        for cell in row.children
    }
    return [
        (f"{called[id(one)]}: {one.field.label}" if id(one) in called else label, said)
        for one, label, said in _lines(bound, recorded=False)
    ]


def about_row(row: Control) -> str:
    """Return the name of a row with the beginning of the texts that it shows."""
    return " · ".join(filter(None, [row.row_name, *(short(one.text) for one in row.row_texts)]))


def said_in(control: Control, *, recorded: bool = False) -> str:
    """Return what one field holds, in words; a number stays as it was typed until it is `recorded`."""
    if recorded and control.field.type is FieldType.NUMBER:
        return with_commas(" ".join(_texts(control)))
    texts, chosen = _texts(control), {option.code: option.label for option in control.options}
    if texts and control.field.type is FieldType.CHECKBOX:
        return str(_("Yes"))
    words = _day(texts) if control.field.type is FieldType.DATETIME else ""
    return words or " ".join(chosen.get(text, text) for text in texts)


def _texts(control: Control) -> list[str]:
    if control.field.outcome:
        return [control.chosen.code] if control.chosen else []
    names = control.field.names()[1:2] if control.lookup else control.field.names()  # of a choice, what it is called
    return [text for name in names for text in control.shown.get(name, ()) if text]


def _day(parts: Sequence[str]) -> str:
    """Return a day in words; empty where the parts are none."""
    try:
        day, month, year = map(int, parts)
        return long_date(dt.date(to_common_year(from_either_era(year) if year >= _SHORTEST_YEAR else year), month, day))
    except (ValueError, OverflowError):
        return ""


def _only_shows(control: Control) -> bool:
    """Tell whether nothing can be typed there: a text of the process, or a list of such."""
    field = control.field
    if field.type is FieldType.LIST:
        return not any(child.has_value for child in field.children)
    return field.shown and not field.scope


def differing(mine: Iterable[tuple[str, str]], theirs: Iterable[tuple[str, str]]) -> list[DifferentLine]:
    """Return the fields in which two states differ; the rows of a list count as one text."""
    own, other = _joined(mine), _joined(theirs)
    return [
        DifferentLine(label, own.get(label, ""), other.get(label, ""))
        for label in dict.fromkeys([*own, *other])
        if own.get(label, "") != other.get(label, "")
    ]


def _joined(lines: Iterable[tuple[str, str]]) -> dict[str, str]:
    found: dict[str, list[str]] = {}
    for label, text in lines:
        found.setdefault(label, []).append(text)
    return {label: " · ".join(texts) for label, texts in found.items()}
