"""FEEL functions for contexts, which are FEEL's dictionaries (DMN 1.5, 10.3.4.9).

A parameter named `run` receives the current evaluation, and `run.spend` counts work towards its step limit.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.values import FeelValueKind, Value, kind_of

LIBRARY: Final = Library()


@LIBRARY.add("get value", "m: context", "key: string")
def get_value(mapping: Mapping[str, Value], key: str) -> Value:
    """Return the value of a key, or null if the key is missing."""
    return mapping.get(key)


@LIBRARY.add("get value", "context: context", "keys: list")
def get_value_within(mapping: Mapping[str, Value], keys: Sequence[Value]) -> Value:
    """Return the value at the end of a path of keys."""
    current: Value = mapping if keys else None
    for key in keys:
        if kind_of(current) is not FeelValueKind.CONTEXT or key not in current:
            return None
        current = current[key]
    return current


@LIBRARY.add("get entries", "m: context")
def get_entries(run: Evaluation, mapping: Mapping[str, Value]) -> list[Value]:
    """Return a list of contexts with `key` and `value`."""
    run.spend(len(mapping))
    return [{"key": key, "value": mapping[key]} for key in mapping]


@LIBRARY.add("context", "entries: list")
def context(entries: Sequence[Value]) -> Value:
    """Build a context from a list of contexts with `key` and `value`. A duplicate key gives null."""
    result: dict[str, Value] = {}
    for entry in entries:
        if kind_of(entry) is not FeelValueKind.CONTEXT or "key" not in entry or "value" not in entry:
            return None
        key = entry["key"]
        if not isinstance(key, str) or key in result:
            return None
        result[key] = entry["value"]
    return result


@LIBRARY.add("context put", "context: context", "key: string", "value: Any")
def context_put(run: Evaluation, mapping: Mapping[str, Value], key: str, value: Value) -> Value:
    """Return a copy of a context with one entry added or replaced."""
    run.spend(len(mapping))
    return {**mapping, key: value}


@LIBRARY.add("context put", "context: context", "keys: list", "value: Any")
def context_put_within(run: Evaluation, mapping: Mapping[str, Value], keys: Sequence[Value], value: Value) -> Value:
    """Return a copy of a context with the value at a path of keys added or replaced."""
    if not keys or not isinstance(keys[0], str):
        return None
    run.spend(len(mapping))
    if len(keys) == 1:
        return {**mapping, keys[0]: value}
    inner = mapping.get(keys[0], {})
    if kind_of(inner) is not FeelValueKind.CONTEXT:
        return None
    updated = context_put_within(run, inner, keys[1:], value)
    return None if updated is None else {**mapping, keys[0]: updated}


@LIBRARY.add("context merge", "contexts: list")
def context_merge(run: Evaluation, contexts: Sequence[Value]) -> Value:
    """Merge several contexts. If a key occurs more than once, its last value is used."""
    merged: dict[str, Value] = {}
    for part in contexts:
        if kind_of(part) is not FeelValueKind.CONTEXT:
            return None
        run.spend(len(part))
        merged.update(part)
    return merged
