"""Shows the settings of one form field as a form of their own, and reads and writes them in the field's JSON.

This is part of the editor for task forms. A `part` is a component (a field or group) with its position in the form. The
HTML input of a setting is named `v:<setting>`.

The user chooses a sentence that says when the field is shown. The JSON stores the opposite: when it is hidden.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Any, Final

from flask_babel import gettext as _

from saanphaen.engine import field_identity
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.record_forms import Checkbox, Choice, LongText, Number, Text
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.core.task_forms.numbers import normalize_numbers, unit_from_label
from saanphaen.web.core.task_forms.schema_reader import read_option
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.editor.forms.date_limits import LIMITS, limit_rows, limits_field, write_limits
from saanphaen.web.processes.editor.forms.defaults_and_checks import (
    CHECKS,
    add_feel_errors,
    as_expression,
    check_rows,
    input_option_fields,
    write_checks,
)
from saanphaen.web.processes.editor.forms.document import GROUP, LIST, Component, FormDocument, PlacedComponent
from saanphaen.web.processes.editor.forms.field_keys import (
    MAX_KEY_LENGTH,
    feel_literal,
    feel_name,
    is_valid_key,
    key_from_label,
    rename_key_references,
)
from saanphaen.web.processes.editor.forms.field_types import (
    KINDS,
    NOT_IN_LISTS,
    OUTCOME,
    WITHOUT_ANSWER,
    answer_key_of,
    component_kind,
    component_label,
    key_property,
    keys_in_scope,
    label_property,
)
from saanphaen.web.processes.editor.forms.options import option_rows, options_field, options_problem, write_options
from saanphaen.web.processes.text.choices import PickerOption
from saanphaen.web.processes.text.editor_forms import Fields, editor_form, grouped, picker, refuse_setting

Settings = Mapping[str, object]
_SETTING_PATHS: Final[Mapping[str, tuple[str, ...]]] = {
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
    # The display condition.
    "shown": ("conditional", "hide"),
    # The expression for the default value.
    "source": ("saanphaen", "source"),
    "paste": ("saanphaen", "paste"),
    "table": ("saanphaen", "table"),
    # Whether the field is read-only.
    "said": ("saanphaen", "shown"),
}
"""The path of each setting in a field's JSON. The label, key and options are handled separately."""
_OFFERED_VALUES: Final[Mapping[str, tuple[str, ...]]] = {
    "text_kind": ("", "email", "phone"),
    "subtype": ("date", "time", "datetime"),
}
_CONVERTIBLE_KINDS: Final = (("textfield", "textarea"), ("radio", "select", "checklist"))
"""Groups of field kinds that can be converted into one another."""


def open_settings(read: Reading, document: FormDocument, part: PlacedComponent) -> BoundForm:
    """Return a field's settings form, filled with its current settings."""
    return editor_form(read, _settings_fields(document, part)).open(_current_settings(part))


def submit_settings(
    read: Reading, document: FormDocument, part: PlacedComponent, form_data: Mapping[str, Sequence[str]]
) -> BoundForm:
    """Return a field's settings form with the submitted values and their errors."""
    unit, label = (next(iter(form_data.get(f"v:{name}", ())), "").strip() for name in ("unit", "label"))
    form_data = {**form_data, **_without_unit(form_data, unit or unit_from_label(label))}
    bound = editor_form(read, _settings_fields(document, part)).submit(_current_settings(part), form_data)
    name = str(bound.values.get("name") or "")
    if name and not is_valid_key(name):
        refuse_setting(bound, "name", _("This name cannot be used in expressions. Use letters, digits and _."))
    elif name in keys_in_scope(document, str(bound.values.get("inside") or ""), excluded_id=part.id):
        refuse_setting(bound, "name", _("Another field has this name already."))
    if "options" in bound.values and (options_error := options_problem(_list_setting_rows(bound.values, "options"))):
        refuse_setting(bound, "options", options_error)
    add_feel_errors(bound)
    minimum = bound.values.get("least")
    maximum = bound.values.get("most")
    if isinstance(minimum, Decimal) and isinstance(maximum, Decimal) and minimum > maximum:
        refuse_setting(bound, "most", _("This is less than the minimum."))
    return bound


def _without_unit(form_data: Mapping[str, Sequence[str]], unit: str) -> dict[str, list[str]]:
    """Return the submitted minimum and maximum of a number field with the field's unit removed."""
    plain = {
        name: normalize_numbers(text, unit) for name in ("v:least", "v:most") for text in form_data.get(name, ())[:1]
    }
    return {name: [text] for name, text in plain.items() if text.removeprefix("-").replace(".", "", 1).isdecimal()}


def apply_settings(document: FormDocument, part: PlacedComponent, values: Settings) -> None:
    """Write the changed settings into a field, and leave everything else in it untouched."""
    component = part.component
    current = _current_settings(part)
    changed = {name: value for name, value in values.items() if not _is_unchanged(current.get(name), value)}
    label = str(values.get("label") or "")
    if "subtype" in changed:
        component.pop(label_property(component), None)
    if "source" in changed:
        changed["source"] = as_expression(changed["source"])
    for name in changed.keys() & _SETTING_PATHS.keys():
        _write_path(component, _SETTING_PATHS[name], changed[name])
    if CHECKS in values:
        write_checks(component, _list_setting_rows(values, CHECKS))
    if LIMITS in values:
        write_limits(component, _list_setting_rows(values, LIMITS))
    if "label" in changed or "subtype" in changed:
        _write_path(component, (label_property(component),), label)
    if "options" in values:
        write_options(component, _list_setting_rows(values, "options"))
    if "name" in changed:
        taken = keys_in_scope(document, part.inside, excluded_id=part.id)
        _rename(document, part, str(changed["name"] or key_from_label(label, taken)))
    if "inside" in changed:
        document.move_into(part, str(changed["inside"] or ""))


def _rename(document: FormDocument, part: PlacedComponent, key: str) -> None:
    """Change a field's key, and store the identity by which a migration finds its earlier answers."""
    component = part.component
    parent = document.part(part.inside)
    scope = parent.component if parent and parent.component.get("type") == LIST else document.root
    identity = field_identity(component, scope)
    rename_key_references(document, answer_key_of(component), key)
    if component_kind(component) == OUTCOME:  # Its key alone may have made it the outcome.
        _write_path(component, ("saanphaen", "role"), OUTCOME)
    component[key_property(component)] = key
    _write_path(component, ("saanphaen", "identity"), "" if identity == key else identity)


def _list_setting_rows(values: Settings, name: str) -> Sequence[Mapping[str, Any]]:
    rows = values[name]
    return rows if isinstance(rows, list) else []


def _current_settings(part: PlacedComponent) -> dict[str, Any]:
    """Return a field's current settings."""
    component = part.component
    settings = {name: _read_path(component, path) for name, path in _SETTING_PATHS.items()}
    for name, offered in _OFFERED_VALUES.items():  # An unsupported value is not offered, but stays in the JSON.
        settings[name] = settings[name] if settings[name] in offered else offered[0]
    return settings | {
        "type": component_kind(component),
        "label": component_label(component) if component.get("type") != "text" else "",
        "name": answer_key_of(component),
        "options": [*option_rows(component), {}],  # The empty row lets users add an option without JavaScript.
        CHECKS: [*check_rows(component), {}],
        LIMITS: [*limit_rows(component), {}],
        "inside": part.inside,
    }


def _settings_fields(document: FormDocument, part: PlacedComponent) -> Fields:
    """Return the fields of the settings form for a component's kind."""
    component = part.component
    kind = component_kind(component)
    fields = _wording_fields(kind) | _kind_specific_fields(kind, component)
    if kind == "datetime" and component.get("subtype") != "time":
        fields["day_off"] = Checkbox(_("Warn if it is a holiday"))
        fields[LIMITS] = limits_field(document, part)
    placement: Fields = {}
    if kind not in WITHOUT_ANSWER:
        hint = _(
            "Conditions and later steps refer to the answer by this name. If empty, it is generated from the label."
        )
        placement["name"] = Text(_("Name of the answer"), hint=hint, limit=MAX_KEY_LENGTH, required=False)
    if parents := _parent_choices(document, part):
        placement["inside"] = picker(_("Parent group"), parents)
    current_condition = str(_read_path(component, _SETTING_PATHS["shown"]) or "")
    if conditions := display_condition_choices(document, part, current_condition):
        placement["shown"] = picker(_("Show only when"), conditions, hint=_("Leave empty to always show the field."))
    return fields | input_option_fields(kind) | grouped(_("Name and place"), placement)


def _wording_fields(kind: str) -> Fields:
    """Return the settings fields for a component's label, help text or static text."""
    if kind == "text":
        hint = _("An empty line starts a new paragraph; lines that start with “- ” make a list.")
        return {"text": LongText(_("Text"), hint=hint, limit=10_000)}
    if kind == GROUP:
        return {"label": Text(_("Heading"), limit=300, required=False)}
    return {"label": Text(_("Field label"), limit=300), "hint": Text(_("Help text"), limit=1000, required=False)}


def _kind_specific_fields(kind: str, component: Component) -> Fields:
    """Return the fields that only some kinds have."""
    fields: Fields = {}
    if convertible := next((kinds for kinds in _CONVERTIBLE_KINDS if kind in kinds), None):
        fields["type"] = Choice(_("Kind"), {other_kind: str(KINDS[other_kind].label) for other_kind in convertible})
    if kind not in {"", OUTCOME, *WITHOUT_ANSWER}:
        required_labels = {"checkbox": _("It must be ticked to continue"), LIST: _("At least one row is needed")}
        fields["required"] = Checkbox(required_labels.get(kind, _("Required field")))
    if (options := options_field(kind, component)) is not None:
        fields["options"] = options
    if kind == "textfield":
        formats = {"email": _("an email address"), "phone": _("a telephone number")}
        fields["text_kind"] = Choice(_("Required format"), formats, required=False)
    if kind in {"textfield", "textarea"}:
        fields["longest"] = Number(_("Maximum length"), required=False, places=0, minimum=Decimal(1))
    if kind == "number":
        fields["unit"] = Text(_("Unit after the number"), hint=_("For example baht"), limit=40, required=False)
        fields["least"] = Number(_("Minimum value"), required=False)
        fields["most"] = Number(_("Maximum value"), required=False)
        fields["digits"] = Number(_("Maximum decimal places"), required=False, places=0, minimum=Decimal(0))
    if kind == "datetime":
        subtypes = {"date": _("a date"), "time": _("a time"), "datetime": _("a date with a time")}
        fields["subtype"] = Choice(_("Input type"), subtypes)
        fields["not_past"] = Checkbox(_("Not before today"))
    return fields


def _parent_choices(document: FormDocument, part: PlacedComponent) -> list[PickerOption]:
    """Return the groups and lists into which a component can be put; lists hold plain fields only."""
    is_plain_field = component_kind(part.component) not in NOT_IN_LISTS
    subtree_ids = document.subtree_ids(part)
    containers = [
        other
        for other in document.parts()
        if other.id not in subtree_ids and other.component.get("type") in {GROUP, LIST}
    ]
    return [
        {
            "value": other.id,
            "label": component_label(other.component) or str(KINDS[component_kind(other.component)].label),
        }
        for other in containers
        if is_plain_field or other.component.get("type") == GROUP
    ]


def _read_path(component: Component, path: tuple[str, ...]) -> object:
    node: object = component
    for name in path:
        node = node.get(name) if isinstance(node, dict) else None
    return node


def _write_path(component: Component, path: tuple[str, ...], value: object) -> None:
    """Write a value at a path. An empty value is removed instead, as is a parent object that becomes empty."""
    *parents, name = path
    node = component
    for parent in parents:
        if not isinstance(node.get(parent), dict):
            node[parent] = {}
        node = node[parent]
    if _is_empty(value):
        node.pop(name, None)
    elif isinstance(value, Decimal):
        node[name] = int(value) if value % 1 == 0 else float(value)
    else:
        node[name] = value
    for parent in parents:
        if not component[parent]:
            del component[parent]


def _is_unchanged(stored: object, submitted: object) -> bool:
    if _is_empty(stored) or _is_empty(submitted):
        return _is_empty(stored) and _is_empty(submitted)
    if isinstance(submitted, Decimal):
        return str(stored).replace(".", "", 1).lstrip("-").isdecimal() and Decimal(str(stored)) == submitted
    return stored == submitted


def _is_empty(value: object) -> bool:
    return value is None or value is False or value == ""


def display_condition_choices(
    document: FormDocument, part: PlacedComponent, current_expression: str
) -> list[PickerOption]:
    """Return the display conditions to offer for a component. Its present condition is always included as written."""
    choices: list[PickerOption] = []
    labels_by_expression: dict[str, str] = {}
    for other in _referable_parts(document, part):
        for hide, label, is_offered in _display_conditions(other):
            if is_offered:
                choices.append({"value": hide, "label": label})
            labels_by_expression[_without_whitespace(hide)] = label
    if current_expression and all(choice["value"] != current_expression for choice in choices):
        label = labels_by_expression.get(_without_whitespace(current_expression)) or _(
            "hidden when %(expression)s", expression=current_expression.removeprefix("=")
        )
        choices.append({"value": current_expression, "label": label})
    return choices


def _referable_parts(document: FormDocument, part: PlacedComponent) -> Iterator[PlacedComponent]:
    """Yield the components that a condition can refer to: those in the same list, and all outside lists."""
    subtree_ids = document.subtree_ids(part)
    lists = {candidate.id for candidate in document.parts() if candidate.component.get("type") == LIST}
    for other in document.parts():
        is_in_scope = other.inside not in lists or other.inside == part.inside
        if (
            other.id not in subtree_ids
            and is_in_scope
            and answer_key_of(other.component)
            and other.component.get("type") != LIST
        ):
            yield other


def _display_conditions(part: PlacedComponent) -> Iterator[tuple[str, str, bool]]:
    """Yield each hide expression based on a field, a label saying when it shows, and whether it is offered."""
    component = part.component
    name = feel_name(answer_key_of(component))
    field = translated(component_label(component)) or answer_key_of(component)
    kind = component_kind(component)
    values = component.get("values")
    if kind == "checkbox":
        yield f"={name} != true", _("“%(field)s” is ticked", field=field), True
        yield f"={name} = true", _("“%(field)s” is not ticked", field=field), True
    elif isinstance(values, list) and values and kind != GROUP:
        for option in map(read_option, values):
            placeholders = {"field": field, "option": translated(option.label)}
            if kind == "checklist":
                hide = f"=list contains({name}, {feel_literal(option.value)}) != true"
                yield hide, _("“%(option)s” is among “%(field)s”", **placeholders), True
            else:
                yield f"={name} != {feel_literal(option.value)}", _("“%(field)s” is “%(option)s”", **placeholders), True
                yield (
                    f"={name} = {feel_literal(option.value)}",
                    _("“%(field)s” is not “%(option)s”", **placeholders),
                    False,
                )
    else:
        yield f"={name} = null", _("“%(field)s” is filled in", field=field), True


def _without_whitespace(expression: str) -> str:
    return "".join(expression.split())
