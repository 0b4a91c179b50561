"""Converts the cells, the interpretation and the rows of a stored import to and from JSON.

`workflows.core.database.payloads` does not fit, because a cell has no fixed type and mappings have rows or cells
as keys.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Mapping
from dataclasses import fields, is_dataclass
from decimal import Decimal
from functools import cache
from typing import TYPE_CHECKING, Any, Final, TypeVar, get_args, get_origin

from saanphaen.workflows.imports.readers.sheets import ThreeDecimals, Value

if TYPE_CHECKING:
    from cattrs import Converter

T = TypeVar("T")

_ENCODER: Final = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"))


def dump(value: object) -> str:
    """Return dataclasses, collections and cells as JSON."""
    return _ENCODER.encode(_to_json_value(value))


def parse(stored: str) -> Any:
    """Return JSON as dictionaries and lists, with its dates and decimals restored."""
    return json.loads(stored, object_hook=_restore_tagged_value)


def build(parsed: object, target: type[T]) -> T:
    """Build a dataclass, or a list of them, from the result of `parse`."""
    return _converter().structure(parsed, target)


def _to_json_value(value: object) -> object:
    # The most frequent types come first, because the checks for dataclasses and abstract types are slow.
    if value is None or isinstance(value, (str, int, float)):
        return {"three_decimals": value} if isinstance(value, ThreeDecimals) else value
    if isinstance(value, (list, tuple)):
        return [_to_json_value(member) for member in value]
    if isinstance(value, dt.date | Decimal):
        return {"decimal": str(value)} if isinstance(value, Decimal) else {"day": value.isoformat()}
    if is_dataclass(value):
        return {field.name: _to_json_value(getattr(value, field.name)) for field in fields(value)}
    if isinstance(value, Mapping) and all(isinstance(key, str) for key in value):
        return {key: _to_json_value(member) for key, member in value.items()}
    assert isinstance(value, Collection), type(value)
    return [_to_json_value(member) for member in (value.items() if isinstance(value, Mapping) else value)]


def _restore_tagged_value(value: dict[str, Any]) -> object:
    if len(value) == 1 and "decimal" in value:
        return Decimal(value["decimal"])
    if len(value) == 1 and "three_decimals" in value:
        return ThreeDecimals(value["three_decimals"])
    return _parse_date(value["day"]) if len(value) == 1 and "day" in value else value


def _parse_date(value: str | dt.date) -> dt.date:
    if not isinstance(value, str):
        return value
    return dt.datetime.fromisoformat(value) if "T" in value else dt.date.fromisoformat(value)


def _is_generic(hint: object, origin: object) -> bool:
    return get_origin(hint) is origin


@cache
def _converter() -> Converter:
    from cattrs import Converter

    converter = Converter(detailed_validation=False)
    structure = converter.structure

    def mapping(value: Any, hint: object) -> dict[object, object]:
        key_type, value_type = get_args(hint)
        pairs = value.items() if isinstance(value, dict) else value
        return {structure(key, key_type): structure(member, value_type) for key, member in pairs}

    converter.register_structure_hook(dt.date, lambda value, _hint: _parse_date(value))
    converter.register_structure_hook(Decimal, lambda value, _hint: Decimal(value))
    for cell in (Value, str | int | Decimal | None):
        converter.register_structure_hook(cell, lambda value, _hint: value)
    converter.register_structure_hook_func(lambda hint: _is_generic(hint, Mapping), mapping)
    converter.register_structure_hook_func(
        lambda hint: _is_generic(hint, Collection),
        lambda values, hint: frozenset(structure(member, get_args(hint)[0]) for member in values),
    )
    return converter
