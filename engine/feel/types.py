"""FEEL types such as `list<number>` and `context<a: string>`, and type checks on values."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.engine.feel.values import FeelType, FeelValueKind, Value, kind_of

UNKNOWN: Final = FeelType("unknown")
"""The type of an expression whose type cannot be inferred without evaluating it."""

# The types by name. The last three are aliases that older diagrams use.
SIMPLE_TYPES: Final[Mapping[str, FeelType]] = {
    name: FeelType(name)
    for name in (
        "Any",
        "Null",
        *(kind.value for kind in FeelValueKind if kind not in (FeelValueKind.NULL, FeelValueKind.OTHER)),
    )
} | {
    "dateTime": FeelType(FeelValueKind.DATE_TIME.value),
    "dayTimeDuration": FeelType(FeelValueKind.DAYS.value),
    "yearMonthDuration": FeelType(FeelValueKind.MONTHS.value),
}


def is_instance(value: Value, feel_type: FeelType) -> bool | None:
    """Return whether a value has a type, or None if the type is unknown. Null matches only `Null`."""
    if feel_type.name not in SIMPLE_TYPES:
        return None
    if value is None:
        return feel_type.name == "Null"
    return conforms(value, feel_type)


def conforms(value: Value, feel_type: FeelType) -> bool:
    """Return whether a value is acceptable where a type is required. Null is always acceptable."""
    name = feel_type.name
    if value is None or name == "Any":
        return True
    value_kind = kind_of(value)
    if name != value_kind.value:
        return False
    if value_kind is FeelValueKind.LIST and feel_type.inner:
        return all(conforms(item, feel_type.inner[0]) for item in value)
    if value_kind is FeelValueKind.CONTEXT:
        return all(member in value and conforms(value[member], inner) for member, inner in feel_type.members)
    if value_kind is FeelValueKind.RANGE and feel_type.inner:
        ends = [end for end in (value.start, value.end) if end is not None]
        return all(conforms(end, feel_type.inner[0]) for end in ends)
    return value_kind is not FeelValueKind.FUNCTION or value.type is None or is_subtype(value.type, feel_type)


def is_subtype(narrow: FeelType, wide: FeelType) -> bool:
    """Return whether `narrow` is a subtype of `wide` (DMN 1.5, 10.3.2.9.2). `UNKNOWN` always is."""
    if wide.name == "Any" or narrow is UNKNOWN:
        return True
    if narrow.name != wide.name:
        return False
    if wide.name == FeelValueKind.CONTEXT.value:
        members = dict(narrow.members)
        return all(name in members and is_subtype(members[name], inner) for name, inner in wide.members)
    if wide.name != FeelValueKind.FUNCTION.value:
        return all(is_subtype(*pair) for pair in zip(narrow.inner, wide.inner, strict=False))
    if not wide.inner:
        return True
    *narrow_parameters, narrow_result = narrow.inner
    *wide_parameters, wide_result = wide.inner
    return (
        len(narrow_parameters) == len(wide_parameters)
        and all(map(is_subtype, wide_parameters, narrow_parameters))
        and is_subtype(narrow_result, wide_result)
    )
