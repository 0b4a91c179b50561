"""The forms of the calendar, in the same schema as task forms: a day off, its withdrawal, working hours."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from functools import cache

from flask_babel import gettext as _

from web.core.composition import Reading, evaluate
from web.core.forms.confirm_questions import PageForm
from web.core.forms.page_forms import ON_A_PAPER, choice_field, date_field, years_away
from web.core.http.preferences import select_locale
from web.core.permissions.installation_scope import served_choices
from web.core.task_forms import TaskForm, parse_form
from web.core.task_forms.schema import FormSchema
from web.core.text import labels
from web.core.text.formatting import bangkok_date
from workflows.core.calendar import Kind

LONGEST = 200
_SOME_YEARS = {
    "earliest": [years_away(-30), years_away(-5, ask=True)],
    "latest": [years_away(30), years_away(5, ask=True)],
}
Component = Mapping[str, object]


def holiday_form(read: Reading) -> TaskForm:
    """Return the form of a day off."""
    return _form(read, _holiday(select_locale(), tuple(served_choices())))


def withdrawal_form(read: Reading) -> TaskForm:
    """Return the form in which somebody says why a day is worked after all."""
    return _form(read, _withdrawal(select_locale()))


def hours_form(read: Reading) -> TaskForm:
    """Return the form of the working hours of an area."""
    return _form(read, _hours(select_locale()))


def announced_form(read: Reading) -> TaskForm:
    """Return the form in which somebody says until when days off are announced."""
    return _form(read, _announced(select_locale()))


def _form(read: Reading, schema: FormSchema) -> TaskForm:
    return PageForm(schema, evaluate=evaluate, today=bangkok_date(read.now))


@cache
def _holiday(_locale: str, areas: tuple[tuple[str, str], ...]) -> FormSchema:
    return _schema(
        "holiday",
        date_field("date", _("Day"), within=_SOME_YEARS),
        _text("name", _("Name"), required=True),
        _select(
            "kind", _("Kind"), [(str(kind), str(labels.HOLIDAY_KINDS[kind])) for kind in Kind if kind != Kind.AWAITED]
        ),
        _select("area", _("Where"), list(areas)),
        _text(
            "source",
            _("Resolution or announcement"),
            _("With its number and date. Leave it empty where it is not known."),
        ),
        date_field("announced_on", _("Announced on"), required=False, within=ON_A_PAPER),
        _note(_("Reason for this change"), required=False),
    )


@cache
def _withdrawal(_locale: str) -> FormSchema:
    return _schema("holiday-withdrawal", _note(_("Reason for removing the holiday"), required=True))


@cache
def _hours(_locale: str) -> FormSchema:
    return _schema(
        "working-hours",
        choice_field("area", _("Where"), valuesKey="areas"),
        date_field("valid_from", _("From"), within=_SOME_YEARS),
        _time("opens", _("Opening time")),
        _time("closes", _("Closing time")),
        _select(
            "due_at",
            _("On the due date, work is on time"),
            [("day", _("until midnight")), ("business", _("until the offices close"))],
        ),
        _note(_("Authorising order or announcement"), required=True),
    )


@cache
def _announced(_locale: str) -> FormSchema:
    return _schema(
        "announced-until",
        date_field("until", _("All holidays are announced until"), within=_SOME_YEARS),
        _note(_("Resolution or announcement"), required=True),
    )


def _schema(name: str, *components: Component) -> FormSchema:
    return parse_form(json.dumps({"type": "default", "id": name, "components": list(components)}, ensure_ascii=False))


def _time(key: str, label: str) -> Component:
    return {"type": "datetime", "subtype": "time", "key": key, "timeLabel": label, "validate": {"required": True}}


def _text(key: str, label: str, hint: str = "", *, required: bool = False) -> Component:
    limits = {"required": required, "maxLength": LONGEST}
    return {"type": "textfield", "key": key, "label": label, "description": hint, "validate": limits}


def _select(key: str, label: str, values: Sequence[tuple[str, str]]) -> Component:
    options = [{"value": value, "label": words} for value, words in values]
    return {"type": "select", "key": key, "label": label, "values": options, "validate": {"required": True}}


def _note(label: str, *, required: bool) -> Component:
    hint = _("It appears in the history of every due date that moves.")
    limits = {"required": required, "maxLength": 1000}
    return {"type": "textarea", "key": "note", "label": label, "description": hint, "validate": limits}
