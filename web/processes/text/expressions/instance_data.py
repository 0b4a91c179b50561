"""What a run knows, as people were asked for it: by the labels of forms, with answers in words."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal

from flask import url_for
from flask_babel import gettext as _

from engine import Bundle, Instance
from web.core.task_forms.process_variables import Excerpt, Variable, described, feel_text
from web.core.text.formatting import date_time, long_date
from web.processes.text.expressions.known_values import KnownValue, KnownValues
from workflows.core.numbers import format_number, format_plain
from workflows.organization.bodies import Outcome
from workflows.plans.access.masked_variables import masked_variables

_LONGEST_YEAR = 9999
_PAGE_CHARACTERS = 60_000  # of the variables on the page of one instance


@dataclass(frozen=True, slots=True)
class ToldLine:
    """One value under its label; a list has several texts."""

    label: str
    texts: Sequence[str]


@dataclass(frozen=True, slots=True)
class ToldData:
    """Values in words, and the variables that nobody has given a label."""

    lines: Sequence[ToldLine]
    rest: Sequence[Variable]
    complete_url: str = ""  # where all of the data is, if some was shortened


def words_in(bundle: Bundle) -> KnownValues:
    """Return what a version's forms, decisions and steps have words for."""
    files = {name: file.content for name, file in bundle.files.items()}
    return KnownValues([bundle.process], files, all_asked=True)


def told_data(
    variables: Mapping[str, object], asked: Iterable[KnownValue], skipped: Callable[[str], str] = lambda _name: ""
) -> ToldData:
    """Return variables in the words of those who were asked for them; empty ones are left out.

    `skipped` says of a variable who has skipped the step that would have decided on its outcome.
    """
    # A name in Thai was made of its label; one in Latin letters that stands for a label is a programmer's.
    known = {one.name: one for one in asked if not (one.name.isascii() and one.label.startswith(one.name))}
    lines, rest = [], {}
    for name, value in variables.items():
        parts = {f"{name}.{key}": part for key, part in value.items()} if isinstance(value, Mapping) else {name: value}
        for path, part in parts.items():
            instead = skipped(name) if part == Outcome.SKIPPED and path.rpartition(".")[2] == "outcome" else ""
            if path in known and (texts := [instead] if instead else in_words(part, known[path])):
                lines.append(ToldLine(known[path].label, texts))
        if not parts.keys() <= known.keys():
            rest[name] = value
    return ToldData(lines, described(rest))


def instance_data(
    instance: Instance, asked: Iterable[KnownValue] = (), skipped: Callable[[str], str] = lambda _name: ""
) -> ToldData:
    """Return an instance's variables for its page. Large ones are shortened, with a link to all of them."""
    excerpt = Excerpt(_PAGE_CHARACTERS)
    data = told_data(excerpt.variables(masked_variables(instance.process_id, instance.variables)), asked, skipped)
    if excerpt.is_cut:
        return replace(data, complete_url=url_for("processes.download_data", instance_id=instance.id))
    return data


def in_words(value: object, known: KnownValue) -> list[str]:
    """Return a value as people read it; a list has several texts, and what is empty none."""
    items = value if isinstance(value, list | tuple) else [value]
    return [text for item in items if item is not None and (text := _text(item, known))]


def _text(value: object, known: KnownValue) -> str:
    if isinstance(value, Mapping):
        columns = [(column.label, in_words(value.get(column.name), column)) for column in known.columns]
        told = [f"{label}: {', '.join(texts)}" for label, texts in columns if texts]
        return " · ".join(told) if columns else feel_text(value)
    if isinstance(value, bool):
        return str(_("yes") if value else _("no"))
    if isinstance(value, dt.datetime):
        return date_time(value)
    if isinstance(value, dt.date):
        return long_date(value)
    if isinstance(value, int | float | Decimal):
        return format_plain(value) if -_LONGEST_YEAR <= value <= _LONGEST_YEAR else format_number(value)
    return dict(known.choices).get(str(value), str(value))
