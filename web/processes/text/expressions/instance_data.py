"""Describes an instance's variables with the labels of its forms and in readable formats."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal

from flask import url_for
from flask_babel import gettext as _

from saanphaen.engine import Bundle, Instance
from saanphaen.web.core.task_forms.process_variables import Excerpt, Variable, describe_variables, feel_text
from saanphaen.web.core.text.formatting import date_time, long_date
from saanphaen.web.processes.text.expressions.known_values import KnownValue, KnownValues
from saanphaen.workflows.core.numbers import format_number, format_plain
from saanphaen.workflows.deadlines.conversation.form_files import is_file_answer
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.access.masked_variables import masked_variables

# Numbers up to this may be years, so they get no thousands separator.
_MAX_YEAR = 9999
_PAGE_CHARACTERS = 60_000  # The limit for all variables on the page of one instance.


@dataclass(frozen=True, slots=True)
class LabelledValue:
    """A value with its label. A list has several texts."""

    label: str
    texts: Sequence[str]


@dataclass(frozen=True, slots=True)
class DescribedData:
    """The labelled values, and the variables that have no label."""

    lines: Sequence[LabelledValue]
    unlabelled: Sequence[Variable]
    complete_url: str = ""  # The URL of the complete data, if some was shortened.


def known_values_of_bundle(bundle: Bundle) -> KnownValues:
    """Return the values that a version's forms, decisions and steps define, with their labels."""
    files = {name: file.content for name, file in bundle.files.items()}
    return KnownValues([bundle.process], files, include_all_fields=True)


def describe_instance_data(
    variables: Mapping[str, object],
    known_values: Iterable[KnownValue],
    skipped: Callable[[str], str] = lambda _name: "",
) -> DescribedData:
    """Describe variables with the labels of their form fields. Empty values are left out.

    `skipped` takes a variable's name and says who skipped the step that would have set its outcome.
    """
    # A Thai name is derived from its label. An ASCII name used as a label is only a programmer's identifier.
    labelled = {
        known_value.name: known_value
        for known_value in known_values
        if not (known_value.name.isascii() and known_value.label.startswith(known_value.name))
    }
    lines = []
    unlabelled = {}
    for name, value in variables.items():
        parts = {f"{name}.{key}": part for key, part in value.items()} if isinstance(value, Mapping) else {name: value}
        for path, part in parts.items():
            skip_note = (
                skipped(name) if part == DecisionOutcome.SKIPPED and path.rpartition(".")[2] == "outcome" else ""
            )
            if path not in labelled:
                continue
            texts = [skip_note] if skip_note else format_known_value(part, labelled[path])
            if texts:
                lines.append(LabelledValue(labelled[path].label, texts))
        if not parts.keys() <= labelled.keys():
            unlabelled[name] = value
    return DescribedData(lines, describe_variables(unlabelled))


def instance_data(
    instance: Instance, known_values: Iterable[KnownValue] = (), skipped: Callable[[str], str] = lambda _name: ""
) -> DescribedData:
    """Return an instance's variables for its page. Large ones are shortened, with a link to all of them."""
    excerpt = Excerpt(_PAGE_CHARACTERS)
    data = describe_instance_data(
        excerpt.variables(masked_variables(instance.process_id, instance.variables)), known_values, skipped
    )
    if excerpt.is_cut:
        return replace(data, complete_url=url_for("processes.download_data", instance_id=instance.id))
    return data


def format_known_value(value: object, known_value: KnownValue) -> list[str]:
    """Format a value for display. A list gives several texts, and an empty value gives none."""
    items = value if isinstance(value, list | tuple) else [value]
    return [text for item in items if item is not None and (text := _format_item(item, known_value))]


def _format_item(value: object, known_value: KnownValue) -> str:
    if isinstance(value, Mapping):
        columns = [(column.label, format_known_value(value.get(column.name), column)) for column in known_value.columns]
        cells = [f"{label}: {', '.join(texts)}" for label, texts in columns if texts]
        return " · ".join(cells) if columns else feel_text(value)
    if isinstance(value, bool):
        return str(_("yes") if value else _("no"))
    if isinstance(value, dt.datetime):
        return date_time(value)
    if isinstance(value, dt.date):
        return long_date(value)
    if isinstance(value, int | float | Decimal):
        return format_plain(value) if -_MAX_YEAR <= value <= _MAX_YEAR else format_number(value)
    text = str(_("Attached file") if is_file_answer(value) else value)
    return dict(known_value.choices).get(text, text)
