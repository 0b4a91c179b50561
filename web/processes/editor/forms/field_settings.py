"""Shows the settings of one form field as a form of their own, and reads and writes them in the field's JSON.

The user chooses a sentence that says when the field is shown. The JSON stores the opposite: when it is hidden.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Any, Final

from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.page_forms import add_error, choice_field, choices, page_form, schema, text_field
from web.core.task_forms import BoundForm
from web.core.task_forms.numbers import plain_figures, unit_in
from web.core.task_forms.schema_reader import read_option
from web.processes.editor.forms.date_limits import LIMITS, limit_rows, limits_field, write_limits
from web.processes.editor.forms.defaults_and_checks import (
    CHECKS,
    add_unreadable,
    as_expression,
    care_fields,
    check_rows,
    write_checks,
)
from web.processes.editor.forms.document import GROUP, LIST, Component, FormDocument, Part
from web.processes.editor.forms.field_keys import LONGEST_NAME, is_usable, literal, made_name, rename, spelled
from web.processes.editor.forms.field_types import (
    KINDS,
    OUTCOME,
    WITHOUT_ANSWER,
    kind_of,
    label_of,
    label_place,
    name_of,
    name_place,
    names_beside,
)
from web.processes.editor.forms.options import option_rows, options_field, options_problem, write_options
from web.processes.text.choices import Choice

Settings = Mapping[str, object]
_PLACES: Final[Mapping[str, tuple[str, ...]]] = {
    "text": ("text",),
    "type": ("type",),
    "hint": ("description",),
    "required": ("validate", "required"),
    "longest": ("validate", "maxLength"),
    "text_kind": ("validate", "validationType"),
    "least": ("validate", "min"),
    "most": ("validate", "max"),
    "digits": ("decimalDigits",),
    "unit": ("appearance", "suffixAdorner"),
    "subtype": ("subtype",),
    "not_past": ("disallowPassedDates",),
    "day_off": ("saanphaen", "dayOff"),
    "shown": ("conditional", "hide"),
    "source": ("saanphaen", "source"),
    "paste": ("saanphaen", "paste"),
    "table": ("saanphaen", "table"),
    "said": ("saanphaen", "shown"),
}
"""Where the JSON of a field has what is asked under a name; the label, the name and the options are written apart."""
_OFFERED: Final[Mapping[str, tuple[str, ...]]] = {
    "text_kind": ("", "email", "phone"),
    "subtype": ("date", "time", "datetime"),
}
_ALIKE: Final = (("textfield", "textarea"), ("radio", "select", "checklist"))
"""Kinds that can be made of one another."""


def open_settings(read: Reading, document: FormDocument, part: Part) -> BoundForm:
    """Return the form about a field with what the field says."""
    return page_form(read, schema("field", *_asked(document, part))).open(_known(document, part))


def submit_settings(read: Reading, document: FormDocument, part: Part, typed: Mapping[str, Sequence[str]]) -> BoundForm:
    """Return the form about a field with what was typed, and what is wrong with it."""
    unit, label = (next(iter(typed.get(f"v:{name}", ())), "").strip() for name in ("unit", "label"))
    typed = {**typed, **_without_unit(typed, unit or unit_in(label))}
    bound = page_form(read, schema("field", *_asked(document, part))).submit(_known(document, part), typed)
    name = str(bound.values.get("name") or "")
    if name and not is_usable(name):
        add_error(bound, "name", _("This name cannot be used in expressions. Use letters, digits and _."))
    elif name in names_beside(document, str(bound.values.get("inside") or ""), without=part.id):
        add_error(bound, "name", _("Another field has this name already."))
    if "options" in bound.values and (wrong := options_problem(_rows(bound.values, "options"))):
        add_error(bound, "options", wrong)
    add_unreadable(bound)
    least, most = bound.values.get("least"), bound.values.get("most")
    if isinstance(least, Decimal) and isinstance(most, Decimal) and least > most:
        add_error(bound, "most", _("This is less than the minimum."))
    return bound


def _without_unit(typed: Mapping[str, Sequence[str]], unit: str) -> dict[str, list[str]]:
    """Return those limits of a number that were typed with its own unit, without it."""
    plain = {name: plain_figures(text, unit) for name in ("v:least", "v:most") for text in typed.get(name, ())[:1]}
    return {name: [text] for name, text in plain.items() if text.removeprefix("-").replace(".", "", 1).isdecimal()}


def change_part(document: FormDocument, part: Part, values: Settings) -> None:
    """Write into a field what is said otherwise than before; all else in it stays."""
    component, known = part.component, _known(document, part)
    new = {name: value for name, value in values.items() if not _same(known.get(name), value)}
    label = str(values.get("label") or "")
    if "subtype" in new:
        component.pop(label_place(component), None)
    if "source" in new:
        new["source"] = as_expression(new["source"])
    for name in new.keys() & _PLACES.keys():
        _write(component, _PLACES[name], new[name])
    if CHECKS in values:
        write_checks(component, _rows(values, CHECKS))
    if LIMITS in values:
        write_limits(component, _rows(values, LIMITS))
    if "label" in new or "subtype" in new:
        _write(component, (label_place(component),), label)
    if "options" in values:
        write_options(component, _rows(values, "options"))
    if "name" in new:
        taken = names_beside(document, part.inside, without=part.id)
        name = str(new["name"] or made_name(label, taken))
        rename(document, name_of(component), name)
        component[name_place(component)] = name
    if "inside" in new:
        document.put_into(part, str(new["inside"] or ""))


def _rows(values: Settings, name: str) -> Sequence[Mapping[str, Any]]:
    rows = values[name]
    return rows if isinstance(rows, list) else []


def _known(document: FormDocument, part: Part) -> dict[str, Any]:
    """Return what a field says now, with the options of the pickers."""
    component = part.component
    found = {name: _read(component, place) for name, place in _PLACES.items()}
    for name, offered in _OFFERED.items():  # what else a form says there is not asked, and stays
        found[name] = found[name] if found[name] in offered else offered[0]
    return found | {
        "type": kind_of(component),
        "label": label_of(component) if component.get("type") != "text" else "",
        "name": name_of(component),
        "options": [*option_rows(component), {}],  # an empty one for the next, where no script can add it
        CHECKS: [*check_rows(component), {}],
        LIMITS: [*limit_rows(component), {}],
        "inside": part.inside,
        "places": _places(document, part),
        "conditions": conditions_for(document, part, str(found["shown"] or "")),
    }


def _asked(document: FormDocument, part: Part) -> list[Mapping[str, object]]:
    """Return the fields that fit a kind."""
    component = part.component
    kind = kind_of(component)
    fields = [*_words(kind), *_own(kind, component)]
    if kind == "datetime" and component.get("subtype") != "time":
        fields += [_tick("day_off", _("Warn if it is a holiday")), limits_field(document, part)]
    rest: list[Mapping[str, object]] = []
    if kind not in WITHOUT_ANSWER:
        hint = _(
            "Conditions and later steps refer to the answer by this name. If empty, it is generated from the label."
        )
        rest.append(text_field("name", _("Name of the answer"), hint=hint, longest=LONGEST_NAME, required=False))
    if _places(document, part):
        rest.append(choice_field("inside", _("Parent group"), required=False, valuesKey="places"))
    if conditions_for(document, part, str(_read(component, _PLACES["shown"]) or "")):
        hint = _("Leave empty to always show the field.")
        rest.append(choice_field("shown", _("Show only when"), hint=hint, required=False, valuesKey="conditions"))
    fields += care_fields(kind)
    if rest:
        fields.append({"type": GROUP, "label": _("Name and place"), "components": rest})
    return fields


def _words(kind: str) -> list[Mapping[str, object]]:
    """Return the fields about what people read."""
    if kind == "text":
        hint = _("An empty line starts a new paragraph; lines that start with “- ” make a list.")
        return [{**text_field("text", _("Text"), hint=hint, longest=10_000), "type": "textarea"}]
    label = text_field("label", _("Heading") if kind == GROUP else _("Field label"), required=kind != GROUP)
    return [label] if kind == GROUP else [label, text_field("hint", _("Help text"), longest=1000, required=False)]


def _own(kind: str, component: Component) -> list[Mapping[str, object]]:
    """Return the fields that only some kinds have."""
    fields: list[Mapping[str, object]] = []
    if alike := next((kinds for kinds in _ALIKE if kind in kinds), None):
        values = choices([(each, str(KINDS[each].label)) for each in alike])
        fields.append(choice_field("type", _("Kind"), values=values))
    if kind not in {"", OUTCOME, *WITHOUT_ANSWER}:
        words = {"checkbox": _("It must be ticked to continue"), LIST: _("At least one row is needed")}
        fields.append(_tick("required", words.get(kind, _("Required field"))))
    if (options := options_field(kind, component)) is not None:
        fields.append(options)
    if kind == "textfield":
        kinds = choices([("email", _("an email address")), ("phone", _("a telephone number"))])
        fields.append(choice_field("text_kind", _("Required format"), required=False, values=kinds))
    if kind in {"textfield", "textarea"}:
        fields.append(_number("longest", _("Maximum length"), digits=0, least=1))
    if kind == "number":
        fields += [
            text_field("unit", _("Unit after the number"), hint=_("For example baht"), longest=40, required=False),
            _number("least", _("Minimum value")),
            _number("most", _("Maximum value")),
            _number("digits", _("Maximum decimal places"), digits=0, least=0),
        ]
    if kind == "datetime":
        kinds = choices([("date", _("a date")), ("time", _("a time")), ("datetime", _("a date with a time"))])
        fields += [
            choice_field("subtype", _("Input type"), values=kinds),
            _tick("not_past", _("Not before today")),
        ]
    return fields


def _tick(key: str, label: str) -> Mapping[str, object]:
    return {"type": "checkbox", "key": key, "label": label}


def _number(key: str, label: str, *, digits: int | None = None, least: int | None = None) -> Mapping[str, object]:
    return {"type": "number", "key": key, "label": label, "decimalDigits": digits, "validate": {"min": least}}


def _places(document: FormDocument, part: Part) -> list[Choice]:
    """Return the groups and lists into which a component can be put; lists hold plain fields only."""
    plain = kind_of(part.component) not in {GROUP, LIST, OUTCOME}
    own = document.holds(part)
    holders = [one for one in document.parts() if one.id not in own and one.component.get("type") in {GROUP, LIST}]
    return [
        {"value": one.id, "label": label_of(one.component) or str(KINDS[kind_of(one.component)].label)}
        for one in holders
        if plain or one.component.get("type") == GROUP
    ]


def _read(component: Component, place: tuple[str, ...]) -> object:
    found: object = component
    for name in place:
        found = found.get(name) if isinstance(found, dict) else None
    return found


def _write(component: Component, place: tuple[str, ...], value: object) -> None:
    """Write a value; one that says nothing is taken out, with what held nothing else."""
    *around, name = place
    holder = component
    for step in around:
        if not isinstance(holder.get(step), dict):
            holder[step] = {}
        holder = holder[step]
    if _is_nothing(value):
        holder.pop(name, None)
    else:
        holder[name] = value if not isinstance(value, Decimal) else int(value) if value % 1 == 0 else float(value)
    for step in around:
        if not component[step]:
            del component[step]


def _same(before: object, now: object) -> bool:
    if _is_nothing(before) or _is_nothing(now):
        return _is_nothing(before) and _is_nothing(now)
    if isinstance(now, Decimal):
        return str(before).replace(".", "", 1).lstrip("-").isdecimal() and Decimal(str(before)) == now
    return before == now


def _is_nothing(value: object) -> bool:
    return value is None or value is False or value == ""


def conditions_for(document: FormDocument, part: Part, present: str) -> list[Choice]:
    """Return the sentences for a component; what its form says beside them stays, as it is written."""
    choices: list[Choice] = []
    others: dict[str, str] = {}
    for other in _asked_beside(document, part):
        for hide, words, is_offered in _sentences(other):
            if is_offered:
                choices.append({"value": hide, "label": words})
            others[_plain(hide)] = words
    if present and all(choice["value"] != present for choice in choices):
        words = others.get(_plain(present)) or _("hidden when %(expression)s", expression=present.removeprefix("="))
        choices.append({"value": present, "label": words})
    return choices


def _asked_beside(document: FormDocument, part: Part) -> Iterator[Part]:
    """Yield the components whose answers a condition can ask for: those of its own row, and all outside of lists."""
    own = document.holds(part)
    lists = {one.id for one in document.parts() if one.component.get("type") == LIST}
    for other in document.parts():
        in_sight = other.inside not in lists or other.inside == part.inside
        if other.id not in own and in_sight and name_of(other.component) and other.component.get("type") != LIST:
            yield other


def _sentences(part: Part) -> Iterator[tuple[str, str, bool]]:
    """Yield expressions that hide, the words for when a field is in sight by them, and whether they are offered."""
    component = part.component
    name, field = spelled(name_of(component)), label_of(component) or name_of(component)
    kind = kind_of(component)
    values = component.get("values")
    if kind == "checkbox":
        yield f"={name} != true", _("“%(field)s” is ticked", field=field), True
        yield f"={name} = true", _("“%(field)s” is not ticked", field=field), True
    elif isinstance(values, list) and values and kind != GROUP:
        for option in map(read_option, values):
            said = {"field": field, "option": option.label}
            if kind == "checklist":
                hide = f"=list contains({name}, {literal(option.value)}) != true"
                yield hide, _("“%(option)s” is among “%(field)s”", **said), True
            else:
                yield f"={name} != {literal(option.value)}", _("“%(field)s” is “%(option)s”", **said), True
                yield f"={name} = {literal(option.value)}", _("“%(field)s” is not “%(option)s”", **said), False
    else:
        yield f"={name} = null", _("“%(field)s” is filled in", field=field), True


def _plain(expression: str) -> str:
    return "".join(expression.split())
