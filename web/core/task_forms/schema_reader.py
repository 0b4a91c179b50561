"""Parses the supported subset of the form-js JSON schema, and rejects unsupported components by name.

This application's own options are stored under a component's `saanphaen` key. `schema.Field` explains each option. The
"outcome" is the choice whose options become the form's submit buttons.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from decimal import Decimal, InvalidOperation
from functools import lru_cache

from web.core.task_forms.checks import read_checks
from web.core.task_forms.date_limits import NOT_PAST, read_limits
from web.core.task_forms.patterns import SafePattern, UnsafePattern
from web.core.task_forms.schema import UPLOAD, WITHOUT_VALUE, Field, FieldType, FormSchema, FormSchemaError, Option
from workflows.core.numbers import without_exponent
from workflows.processes.deploy_rules.form_rules import FILE_PICKER, IGNORED_TYPES

MAX_FIELDS = 300
MAX_DEPTH = 8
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
    reader = _ComponentParser()
    fields = reader.fields(document["components"], depth=0)
    extensions = _mapping(document, "saanphaen")
    form = FormSchema(
        id=_text(document, "id"),
        fields=fields,
        submit_label=_text(extensions, "submitLabel"),
        confirm=_text(extensions, "confirm"),
    )
    _reject_duplicate_keys(tuple(form.walk()))
    if len([field for field in form.walk() if field.outcome]) > 1:
        raise FormSchemaError("Expected one outcome at most, but found several.")
    return form


class _ComponentParser:
    """Converts components to fields, numbering them and enforcing the size limits."""

    def __init__(self) -> None:
        self._count = 0

    def fields(self, components: list[object], *, depth: int) -> tuple[Field, ...]:
        if depth > MAX_DEPTH:
            raise FormSchemaError(f"Expected groups in at most {MAX_DEPTH} levels, but found more.")
        fields = []
        for component in components:
            if not isinstance(component, dict):
                raise FormSchemaError("Expected components to be objects, but found something else.")
            if component.get("type") in IGNORED_TYPES:
                continue
            fields.append(self._field(component, depth=depth))
        return tuple(fields)

    def _field(self, component: Mapping[str, object], *, depth: int) -> Field:
        self._count += 1
        if self._count > MAX_FIELDS:
            raise FormSchemaError(f"Expected at most {MAX_FIELDS} components, but found more.")
        extensions = _mapping(component, "saanphaen")
        kind = _type_of(component, extensions)
        key = _text(component, "path" if kind is FieldType.LIST else "key")
        if kind not in WITHOUT_VALUE and not key:
            raise FormSchemaError(f"Expected a key on every {kind}, but `{_text(component, 'label')}` has none.")
        index = self._count
        children = self._children(component, kind, depth)
        validate = _mapping(component, "validate")
        appearance = _mapping(component, "appearance")
        is_outcome = extensions.get("role") == "outcome" or (
            key == "outcome" and kind in {FieldType.RADIO, FieldType.SELECT} and extensions.get("role") is None
        )
        needs_reason = extensions.get("reasonRequiredFor")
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
            text_kind=_text(validate, "validationType") if validate.get("validationType") in {"email", "phone"} else "",
            subtype=_text(component, "subtype") or "date",
            limits=read_limits(extensions) + (NOT_PAST if component.get("disallowPassedDates") is True else ()),
            tells_day_off=extensions.get("dayOff") is True,
            options=_options(component, needs_reason if isinstance(needs_reason, list) else []),
            options_key=_text(component, "valuesKey"),
            options_expression=_text(component, "valuesExpression"),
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

    def _children(self, component: Mapping[str, object], kind: FieldType, depth: int) -> tuple[Field, ...]:
        if kind not in {FieldType.GROUP, FieldType.LIST}:
            return ()
        nested = component.get("components", [])
        if not isinstance(nested, list) or (kind is FieldType.GROUP and component.get("path")):
            raise FormSchemaError("Expected a group without `path` and with a list of components, but it differs.")
        children = self.fields(nested, depth=depth + 1)
        if kind is FieldType.LIST:
            child_types = {child.type for child in children}
            if (
                not children
                or child_types & {FieldType.LIST, FieldType.GROUP}
                or any(child.outcome for child in children)
            ):
                raise FormSchemaError(
                    "Expected a list of plain fields, but it has none, or groups, lists or an outcome."
                )
            _reject_duplicate_keys(children)
        return children


def _reject_duplicate_keys(fields: tuple[Field, ...]) -> None:
    keys = [field.key for field in fields if field.type not in WITHOUT_VALUE]
    duplicates = {key for key in keys if keys.count(key) > 1}
    if duplicates:
        raise FormSchemaError(f"Expected each key once, but found several times: {', '.join(sorted(duplicates))}.")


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


def _options(component: Mapping[str, object], needs_reason: list[object]) -> tuple[Option, ...]:
    values = component.get("values", [])
    if not isinstance(values, list):
        raise FormSchemaError("Expected `values` to be a list, but it is not.")
    return tuple(read_option(value, needs_reason) for value in values)


def _mark_all(component: Mapping[str, object]) -> Option | None:
    """Read the button for all rows. It is omitted if its option was removed from the field."""
    setting = _mapping(_mapping(component, "saanphaen"), "markAll")
    button = read_option(setting)
    return button if setting and any(option.value == button.value for option in _options(component, [])) else None


def read_option(value: object, needs_reason: list[object] | None = None) -> Option:
    """Read one choice: an object with label and value, or a plain value."""
    if not isinstance(value, Mapping):
        return Option(str(without_exponent(value)), value)
    code = value.get("value")
    return Option(
        label=str(without_exponent(value.get("label", code))),
        value=code,
        explain=str(value.get("explain", "")),
        reason_required=value.get("reasonRequired") is True or code in (needs_reason or []),
        quiet=value.get("quiet") is True or code in {"return", "reject"},
        also=tuple(map(str, synonyms)) if isinstance(synonyms := value.get("also"), list) else (),
    )


def _pattern(validate: Mapping[str, object]) -> SafePattern | None:
    text = _text(validate, "pattern")
    if not text:
        return None
    try:
        return SafePattern.compile(text)
    except UnsafePattern as error:
        raise FormSchemaError(str(error)) from error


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
    try:
        return int(str(value))
    except ValueError as error:
        raise FormSchemaError(f"Expected `{name}` to be a whole number, but it is `{value}`.") from error


def _decimal(component: Mapping[str, object], name: str) -> Decimal | None:
    value = component.get(name)
    if value is None or isinstance(value, bool):
        return None
    try:
        return Decimal(str(value))
    except InvalidOperation as error:
        raise FormSchemaError(f"Expected `{name}` to be a number, but it is `{value}`.") from error
