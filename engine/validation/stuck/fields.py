"""Reads from a form-js schema which values a user can submit.

This module is part of the search that simulates a process to find where an instance can get stuck. Each field becomes a
symbol, which stands for the submitted value. The "outcome" field holds the choice with which the user completes the
task, such as approve or return.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Any

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.feel.tree import Literal, Node
from saanphaen.engine.validation.stuck.symbols import UNKNOWN, Symbol, SymbolOrigin, parse_expression


@dataclass(frozen=True, slots=True)
class SymbolicField:
    """A form field that sets the variable `symbol.name`."""

    symbol: Symbol
    hidden_if: tuple[Node, ...] = ()
    limits: tuple[tuple[str, Node], ...] = ()  #: Comparisons that every submitted number satisfies.


def symbolic_fields(form: Mapping[str, Any], writer: str, hidden_if: tuple[Node, ...] = ()) -> Iterator[SymbolicField]:
    """Yield the fields of a form or group that step `writer` submits."""
    components = form.get("components")
    for component in components if isinstance(components, list) else ():
        if not isinstance(component, Mapping) or _is_read_only(component):
            continue
        hide = _section(component, "conditional").get("hide")
        hide_conditions = (
            [parse_expression(Expression(hide.removeprefix("="), is_feel=True))]
            if isinstance(hide, str) and hide
            else []
        )
        key = component.get("key") or component.get("path")
        if not isinstance(key, str):
            yield from symbolic_fields(component, writer, (*hidden_if, *hide_conditions))
        elif "." in key:
            yield SymbolicField(Symbol(key.partition(".")[0], writer=writer))
        else:
            yield SymbolicField(
                _field_symbol(component, key, writer), (*hidden_if, *hide_conditions), tuple(_limits(component))
            )


def _section(component: Mapping[str, Any], name: str) -> Mapping[str, Any]:
    section = component.get(name)
    return section if isinstance(section, Mapping) else {}


def _is_read_only(component: Mapping[str, Any]) -> bool:
    # `shown` marks a field that only displays a value.
    return True in (component.get("disabled"), component.get("readonly"), _section(component, "saanphaen").get("shown"))


def _field_symbol(component: Mapping[str, Any], key: str, writer: str) -> Symbol:
    """Return the symbol of a field, with the `(value, label)` pairs of its options if they are fixed."""
    kind = component.get("type")
    rules = _section(component, "validate")
    required = bool(rules.get("required"))
    symbol = Symbol(key, writer=writer, label=str(component.get("label") or key), required=required)
    if kind == "checkbox":
        return replace(
            symbol, origin=SymbolOrigin.CHOICE, options=((True, ""),) if required else ((False, ""), (True, ""))
        )
    if kind in ("radio", "select") and (options := _options(component)):
        is_outcome = (_section(component, "saanphaen").get("role") or key) == "outcome"
        if not (required or is_outcome or "defaultValue" in component):
            options.append((None, ""))
        return replace(symbol, origin=SymbolOrigin.CHOICE, options=tuple(options), is_outcome=is_outcome)
    is_free = kind in ("number", "textfield", "textarea") and "pattern" not in rules
    return replace(symbol, origin=SymbolOrigin.TYPED) if is_free else symbol


def _options(component: Mapping[str, Any]) -> list[tuple[Hashable, str]]:
    values = component.get("values")
    if not isinstance(values, list) or component.get("valuesKey") or component.get("valuesExpression"):
        return []
    if not all(isinstance(option, Mapping) and isinstance(option.get("value"), str | int) for option in values):
        return []
    return [(option["value"], str(option.get("label") or option["value"])) for option in values]


def _limits(component: Mapping[str, Any]) -> Iterator[tuple[str, Node]]:
    for name, operator in (("min", ">="), ("max", "<=")) if component.get("type") == "number" else ():
        limit = _section(component, "validate").get(name)
        if limit is not None:
            is_number = type(limit) in (int, float) and Decimal(limit).is_finite()
            yield operator, Literal(Decimal(str(limit))) if is_number else UNKNOWN
