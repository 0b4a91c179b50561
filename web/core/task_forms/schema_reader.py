"""Parses the supported subset of the form-js JSON schema, and rejects unsupported components by name.

This application's own options are stored under a component's `saanphaen` key. `schema.Field` explains each option. The
"outcome" is the choice whose options become the form's submit buttons.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from decimal import Decimal
from functools import lru_cache

from saanphaen.web.core.task_forms.checks import read_checks
from saanphaen.web.core.task_forms.date_limits import NOT_PAST, read_limits
from saanphaen.web.core.task_forms.schema import UPLOAD, Field, FieldType, FormSchema, FormSchemaError, Option
from saanphaen.workflows.core.form_values import rows
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.core.typed_values.safe_patterns import SafePattern
from saanphaen.workflows.organization.form_fields import is_outcome_field
from saanphaen.workflows.processes.deploy_rules.form_rules import (
    FILE_PICKER,
    FORM_FIELD_TYPE,
    IGNORED_TYPES,
    form_problems,
)

_ALIASES = {"taglist": FieldType.CHECKLIST, FILE_PICKER: FieldType.REFERENCE}
_EXTENSION_TYPES = frozenset({FieldType.REFERENCE, FieldType.SEARCH})


@lru_cache(maxsize=256)  # a form never changes within its version
def parse_form(content: bytes | str) -> FormSchema:
    """Parse a form from JSON.

    Raises:
        FormSchemaError: The content is not JSON or uses an unsupported feature.
    """
    try:
        document = json.loads(content)
    except ValueError as error:
        raise FormSchemaError(f"Expected JSON, but {error}.") from error
    if not isinstance(document, dict) or not isinstance(document.get("components"), list):
        raise FormSchemaError("Expected an object with a list `components`, but there is none.")
    for rule, facts in form_problems(document):
        if rule is not FORM_FIELD_TYPE:  # `_type_of` reads a few more types than deployment accepts.
            raise FormSchemaError(rule.message.format(form=_text(document, "id"), **facts))
    reader = _ComponentParser()
    fields = reader.fields(document)
    extensions = _mapping(document, "saanphaen")
    return FormSchema(
        id=_text(document, "id"),
        fields=fields,
        submit_label=_text(extensions, "submitLabel"),
        confirm=_text(extensions, "confirm"),
    )


class _ComponentParser:
    """Converts the components of a checked form to numbered fields."""

    def __init__(self) -> None:
        self._count = 0

    def fields(self, parent: Mapping[str, object]) -> tuple[Field, ...]:
        components = rows(parent.get("components"))
        return tuple(
            self._field(component) for component in components if str(component.get("type")) not in IGNORED_TYPES
        )

    def _field(self, component: Mapping[str, object]) -> Field:
        self._count += 1
        extensions = _mapping(component, "saanphaen")
        kind = _type_of(component, extensions)
        key = _text(component, "path" if kind is FieldType.LIST else "key")
        index = self._count
        children = self.fields(component) if kind in {FieldType.GROUP, FieldType.LIST} else ()
        validate = _mapping(component, "validate")
        appearance = _mapping(component, "appearance")
        is_outcome = is_outcome_field(component)
        text_kind = _text(validate, "validationType")
        listed = extensions.get("reasonRequiredFor")
        reason_required_for = tuple(listed) if isinstance(listed, list) else ()
        return Field(
            index=index,
            type=kind,
            key=key,
            label=_text(component, "label") or _text(component, "dateLabel") or _text(component, "timeLabel"),
            hint=_text(component, "text") if kind is FieldType.TEXT else _text(component, "description"),
            required=validate.get("required") is True,
            min_length=_integer(validate, "minLength"),
            max_length=_integer(validate, "maxLength"),
            minimum=_decimal(validate, "min"),
            maximum=_decimal(validate, "max"),
            decimal_digits=_integer(component, "decimalDigits"),
            pattern=_pattern(validate),
            pattern_message=_text(extensions, "patternMessage"),
            text_kind=text_kind if text_kind in {"email", "phone"} else "",
            subtype=_text(component, "subtype") or "date",
            limits=read_limits(extensions) + (NOT_PAST if component.get("disallowPassedDates") is True else ()),
            tells_day_off=extensions.get("dayOff") is True,
            options=_options(component, reason_required_for),
            options_key=_text(component, "valuesKey"),
            options_expression=_text(component, "valuesExpression"),
            reason_required_for=reason_required_for,
            reference=UPLOAD if component.get("type") == FILE_PICKER else _text(extensions, "reference"),
            search=_text(extensions, "search"),
            widget=_text(extensions, "widget") if kind is FieldType.TEXT else "",
            default=component.get("defaultValue"),
            readonly=component.get("disabled") is True or component.get("readonly") is True,
            prefix=_text(appearance, "prefixAdorner"),
            unit=_text(appearance, "suffixAdorner"),
            hide=_text(_mapping(component, "conditional"), "hide"),
            outcome=is_outcome,
            reason_key=_text(extensions, "reason") or ("comment" if is_outcome else ""),
            source=_text(extensions, "source"),
            fixed_rows=extensions.get("fixedRows") is True,
            others=_text(extensions, "others"),
            ordered=extensions.get("ordered") is True,
            keep=tuple(str(name) for name in keep) if isinstance(keep := extensions.get("keep"), list) else (),
            # Pasting is on by default for a table in which several rows can be answered at once.
            pasted=extensions.get("paste", extensions.get("table") is True and extensions.get("several")) is True,
            table=extensions.get("table") is True,
            several=extensions.get("table") is True and extensions.get("several") is True,
            mark_all=_mark_all(component),
            checks=read_checks(extensions.get("checks")),
            shown=extensions.get("shown") is True,
            folded=extensions.get("folded") in (True, "always"),
            stays_folded=extensions.get("folded") == "always",
            once_found=extensions.get("onceFound") is True,
            one_of=extensions.get("oneOf") is True,
            children=children,
        )


def _type_of(component: Mapping[str, object], extensions: Mapping[str, object]) -> FieldType:
    name = str(component.get("type"))
    if extensions.get("reference"):
        return FieldType.REFERENCE
    if extensions.get("search"):
        return FieldType.SEARCH
    if name in _ALIASES:
        return _ALIASES[name]
    if name in _EXTENSION_TYPES or name not in set(FieldType):
        raise FormSchemaError(f"Expected a component type of the subset, but found `{name}`.")
    return FieldType(name)


def _options(component: Mapping[str, object], needs_reason: Sequence[object] = ()) -> tuple[Option, ...]:
    values = component.get("values")
    return tuple(read_option(value, needs_reason) for value in values) if isinstance(values, list) else ()


def _mark_all(component: Mapping[str, object]) -> Option | None:
    """Read the button for all rows. It is omitted if its option was removed from the field."""
    setting = _mapping(_mapping(component, "saanphaen"), "markAll")
    button = read_option(setting)
    return button if setting and any(option.value == button.value for option in _options(component)) else None


def read_option(value: object, needs_reason: Sequence[object] = ()) -> Option:
    """Read one choice: an object with label and value, or a plain value."""
    if not isinstance(value, Mapping):
        return Option(str(without_exponent(value)), value, reason_required=value in needs_reason)
    code = value.get("value")
    return Option(
        label=str(without_exponent(value.get("label", code))),
        value=code,
        explain=str(value.get("explain", "")),
        reason_required=value.get("reasonRequired") is True or code in needs_reason,
        quiet=value.get("quiet") is True or str(code) in {"return", "reject"},
        also=tuple(map(str, synonyms)) if isinstance(synonyms := value.get("also"), list) else (),
    )


def _pattern(validate: Mapping[str, object]) -> SafePattern | None:
    text = _text(validate, "pattern")
    return SafePattern.compile(text) if text else None


def _mapping(component: Mapping[str, object], name: str) -> Mapping[str, object]:
    value = component.get(name)
    return value if isinstance(value, Mapping) else {}


def _text(component: Mapping[str, object], name: str) -> str:
    value = component.get(name)
    return value if isinstance(value, str) else ""


def _integer(component: Mapping[str, object], name: str) -> int | None:
    value = component.get(name)
    if value is None or isinstance(value, bool):
        return None
    return int(str(value))


def _decimal(component: Mapping[str, object], name: str) -> Decimal | None:
    value = component.get(name)
    if value is None or isinstance(value, bool):
        return None
    return Decimal(str(value))
