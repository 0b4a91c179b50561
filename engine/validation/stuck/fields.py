"""Reads from a form which values a person can submit."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Any

from engine.bpmn.model import Expression
from engine.feel.tree import Literal, Node
from engine.validation.stuck.symbols import UNKNOWN, Origin, Symbol, parsed


@dataclass(frozen=True, slots=True)
class Field:
    """A form field that sets the variable `symbol.name`."""

    symbol: Symbol
    hidden_if: tuple[Node, ...] = ()
    limits: tuple[tuple[str, Node], ...] = ()  #: Comparisons that every submitted number satisfies.


def fields_of(form: Mapping[str, Any], writer: str, hidden_if: tuple[Node, ...] = ()) -> Iterator[Field]:
    """Yield the fields of a form or group that step `writer` submits."""
    components = form.get("components")
    for part in components if isinstance(components, list) else ():
        if not isinstance(part, Mapping) or _is_read_only(part):
            continue
        hide = _section(part, "conditional").get("hide")
        own = [parsed(Expression(hide.removeprefix("="), is_feel=True))] if isinstance(hide, str) and hide else []
        key = part.get("key") or part.get("path")
        if not isinstance(key, str):
            yield from fields_of(part, writer, (*hidden_if, *own))
        elif "." in key:
            yield Field(Symbol(key.partition(".")[0], writer=writer))
        else:
            yield Field(_symbol(part, key, writer), (*hidden_if, *own), tuple(_limits(part)))


def _section(part: Mapping[str, Any], name: str) -> Mapping[str, Any]:
    section = part.get(name)
    return section if isinstance(section, Mapping) else {}


def _is_read_only(part: Mapping[str, Any]) -> bool:
    return True in (part.get("disabled"), part.get("readonly"), _section(part, "saanphaen").get("shown"))


def _symbol(part: Mapping[str, Any], key: str, writer: str) -> Symbol:
    kind, rules = part.get("type"), _section(part, "validate")
    required = bool(rules.get("required"))
    symbol = Symbol(key, writer=writer, label=str(part.get("label") or key), required=required)
    if kind == "checkbox":
        return replace(symbol, origin=Origin.CHOICE, options=((True, ""),) if required else ((False, ""), (True, "")))
    if kind in ("radio", "select") and (options := _options(part)):
        is_outcome = (_section(part, "saanphaen").get("role") or key) == "outcome"
        if not (required or is_outcome or "defaultValue" in part):
            options.append((None, ""))
        return replace(symbol, origin=Origin.CHOICE, options=tuple(options), is_outcome=is_outcome)
    is_free = kind in ("number", "textfield", "textarea") and "pattern" not in rules
    return replace(symbol, origin=Origin.TYPED) if is_free else symbol


def _options(part: Mapping[str, Any]) -> list[tuple[Hashable, str]]:
    values = part.get("values")
    if not isinstance(values, list) or part.get("valuesKey") or part.get("valuesExpression"):
        return []
    if not all(isinstance(one, Mapping) and isinstance(one.get("value"), str | int) for one in values):
        return []
    return [(one["value"], str(one.get("label") or one["value"])) for one in values]


def _limits(part: Mapping[str, Any]) -> Iterator[tuple[str, Node]]:
    for name, sign in (("min", ">="), ("max", "<=")) if part.get("type") == "number" else ():
        limit = _section(part, "validate").get(name)
        if limit is not None:
            is_number = type(limit) in (int, float) and Decimal(limit).is_finite()
            yield sign, Literal(Decimal(str(limit))) if is_number else UNKNOWN
