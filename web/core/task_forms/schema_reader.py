"""Reads the subset of the form-js JSON schema that task pages show; what it does not know it refuses by name."""

from __future__ import annotations

import json
from collections.abc import Mapping
from decimal import Decimal, InvalidOperation
from functools import lru_cache

from web.core.task_forms.checks import read_checks
from web.core.task_forms.date_limits import NOT_PAST, read_limits
from web.core.task_forms.patterns import SafePattern, UnsafePattern
from web.core.task_forms.schema import WITHOUT_VALUE, Field, FieldType, FormSchema, FormSchemaError, Option
from workflows.core.numbers import without_exponent
from workflows.processes.deploy_rules.form_rules import IGNORED_TYPES

MAX_FIELDS = 300
MAX_DEPTH = 8
_ALIASES = {"taglist": FieldType.CHECKLIST}
_OWN = frozenset({FieldType.REFERENCE, FieldType.SEARCH})


@lru_cache(maxsize=256)  # a form never changes within its version
def parse_form(content: bytes | str) -> FormSchema:
    """Read a form.

    Raises:
        FormSchemaError: It is not JSON, or uses what the subset does not have.
    """
    try:
        document = json.loads(content)
    except ValueError as error:
        raise FormSchemaError(f"Expected JSON, but {error}.") from error
    if not isinstance(document, dict) or not isinstance(document.get("components"), list):
        raise FormSchemaError("Expected an object with a list `components`, but there is none.")
    reader = _Reader()
    fields = reader.fields(document["components"], depth=0)
    own = _mapping(document, "saanphaen")
    form = FormSchema(
        id=_text(document, "id"),
        fields=fields,
        submit_label=_text(own, "submitLabel"),
        confirm=_text(own, "confirm"),
    )
    _refuse_doubled(tuple(form.walk()))
    if len([field for field in form.walk() if field.outcome]) > 1:
        raise FormSchemaError("Expected one outcome at most, but found several.")
    return form


class _Reader:
    def __init__(self) -> None:
        self._count = 0

    def fields(self, components: list[object], *, depth: int) -> tuple[Field, ...]:
        if depth > MAX_DEPTH:
            raise FormSchemaError(f"Expected groups in at most {MAX_DEPTH} levels, but found more.")
        found = []
        for component in components:
            if not isinstance(component, dict):
                raise FormSchemaError("Expected components to be objects, but found something else.")
            if component.get("type") in IGNORED_TYPES:
                continue
            found.append(self._field(component, depth=depth))
        return tuple(found)

    def _field(self, component: Mapping[str, object], *, depth: int) -> Field:
        self._count += 1
        if self._count > MAX_FIELDS:
            raise FormSchemaError(f"Expected at most {MAX_FIELDS} components, but found more.")
        own = _mapping(component, "saanphaen")
        kind = _type_of(component, own)
        key = _text(component, "path" if kind is FieldType.LIST else "key")
        if kind not in WITHOUT_VALUE and not key:
            raise FormSchemaError(f"Expected a key on every {kind}, but `{_text(component, 'label')}` has none.")
        index = self._count
        children = self._children(component, kind, depth)
        validate = _mapping(component, "validate")
        look = _mapping(component, "appearance")
        is_outcome = own.get("role") == "outcome" or (
            key == "outcome" and kind in {FieldType.RADIO, FieldType.SELECT} and own.get("role") is None
        )
        needs_reason = own.get("reasonRequiredFor")
        return Field(
            index=index,
            type=kind,
            key=key,
            label=_text(component, "label") or _text(component, "dateLabel") or _text(component, "timeLabel"),
            hint=_text(component, "text") if kind is FieldType.TEXT else _text(component, "description"),
            required=validate.get("required") is True,
            min_length=_whole(validate, "minLength"),
            max_length=_whole(validate, "maxLength"),
            minimum=_decimal(validate, "min"),
            maximum=_decimal(validate, "max"),
            decimal_digits=_whole(component, "decimalDigits"),
            pattern=_pattern(validate),
            pattern_message=_text(own, "patternMessage"),
            text_kind=_text(validate, "validationType") if validate.get("validationType") in {"email", "phone"} else "",
            subtype=_text(component, "subtype") or "date",
            limits=read_limits(own) + (NOT_PAST if component.get("disallowPassedDates") is True else ()),
            tells_day_off=own.get("dayOff") is True,
            options=_options(component, needs_reason if isinstance(needs_reason, list) else []),
            options_key=_text(component, "valuesKey"),
            options_expression=_text(component, "valuesExpression"),
            reference=_text(own, "reference"),
            search=_text(own, "search"),
            widget=_text(own, "widget") if kind is FieldType.TEXT else "",
            default=component.get("defaultValue"),
            readonly=component.get("disabled") is True or component.get("readonly") is True,
            prefix=_text(look, "prefixAdorner"),
            unit=_text(look, "suffixAdorner"),
            hide=_text(_mapping(component, "conditional"), "hide"),
            outcome=is_outcome,
            reason_key=_text(own, "reason") or ("comment" if is_outcome else ""),
            source=_text(own, "source"),
            fixed_rows=own.get("fixedRows") is True,
            others=_text(own, "others"),
            ordered=own.get("ordered") is True,
            keep=tuple(str(name) for name in keep) if isinstance(keep := own.get("keep"), list) else (),
            pasted=own.get("paste", own.get("table") is True and own.get("several")) is True,
            table=own.get("table") is True,
            several=own.get("table") is True and own.get("several") is True,
            mark_all=_mark_all(component),
            checks=read_checks(own.get("checks")),
            shown=own.get("shown") is True,
            folded=own.get("folded") in (True, "always"),
            stays_folded=own.get("folded") == "always",
            once_found=own.get("onceFound") is True,
            one_of=own.get("oneOf") is True,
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
            inside = {child.type for child in children}
            if not children or inside & {FieldType.LIST, FieldType.GROUP} or any(child.outcome for child in children):
                raise FormSchemaError(
                    "Expected a list of plain fields, but it has none, or groups, lists or an outcome."
                )
            _refuse_doubled(children)
        return children


def _refuse_doubled(fields: tuple[Field, ...]) -> None:
    keys = [field.key for field in fields if field.type not in WITHOUT_VALUE]
    doubled = {key for key in keys if keys.count(key) > 1}
    if doubled:
        raise FormSchemaError(f"Expected each key once, but found several times: {', '.join(sorted(doubled))}.")


def _type_of(component: Mapping[str, object], own: Mapping[str, object]) -> FieldType:
    name = str(component.get("type"))
    if own.get("reference"):
        return FieldType.REFERENCE
    if own.get("search"):
        return FieldType.SEARCH
    if name in _ALIASES:
        return _ALIASES[name]
    if name in _OWN or name not in set(FieldType):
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
    return button if setting and any(one.value == button.value for one in _options(component, [])) else None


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
        also=tuple(map(str, also)) if isinstance(also := value.get("also"), list) else (),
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


def _whole(component: Mapping[str, object], name: str) -> int | None:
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
