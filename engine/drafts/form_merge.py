"""Performs a three-way merge of a form-js schema, field by field.

`before` is the common ancestor of the edited copies `ours` and `theirs`. With `own_wins`, `ours` wins conflicts.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator
from typing import Any, Final

import orjson

_FIELDS: Final = "components"
_ABSENT: Final = object()


def merge_forms(before: bytes, ours: bytes, theirs: bytes, *, own_wins: bool) -> tuple[bytes, bool] | None:
    """Return the merged form and whether there was a conflict, or None if the forms cannot be merged by field."""
    try:
        forms = [json.loads(content) for content in (before, ours, theirs)]
    except (ValueError, RecursionError):
        return None
    if not all(isinstance(form, dict) for form in forms):
        return None
    merge = _JsonMerge(own_wins=own_wins)
    try:
        merged = merge.value(*forms)
        # If both sides put one field into different groups, the merged form would ask for it twice.
        if Counter(_field_keys(merged)) - (Counter(_field_keys(forms[1])) | Counter(_field_keys(forms[2]))):
            return None
        return orjson.dumps(merged, option=orjson.OPT_INDENT_2 | orjson.OPT_APPEND_NEWLINE), merge.has_conflict
    except (RecursionError, orjson.JSONEncodeError):
        return None


class _JsonMerge:
    """A three-way merge of form JSON that records whether there was a conflict."""

    def __init__(self, *, own_wins: bool) -> None:
        self._own_wins = own_wins
        self.has_conflict = False

    def value(self, before: Any, ours: Any, theirs: Any, name: str = "") -> Any:
        """Return the merged JSON value. `name` is its key in the enclosing object."""
        if ours in (before, theirs):
            return theirs
        if theirs == before:
            return ours
        sides = (before, ours, theirs)
        if all(isinstance(side, dict) for side in sides) and ours.get("type") == theirs.get("type"):
            return self._merge_entries(*sides)
        if name == _FIELDS:
            base_fields, our_fields, their_fields = map(_by_key, sides)
            if base_fields is not None and our_fields is not None and their_fields is not None:
                fields = self._merge_entries(base_fields, our_fields, their_fields)
                return [
                    fields[key]
                    for key in self._merge_order(list(base_fields), list(our_fields), list(their_fields))
                    if key in fields
                ]
        self.has_conflict = True
        return ours if self._own_wins else theirs

    def _merge_entries(self, before: dict[str, Any], ours: dict[str, Any], theirs: dict[str, Any]) -> dict[str, Any]:
        merged = {
            key: self.value(before.get(key, _ABSENT), ours.get(key, _ABSENT), theirs.get(key, _ABSENT), key)
            for key in theirs | ours
        }
        return {key: value for key, value in merged.items() if value is not _ABSENT}

    def _merge_order(self, before: list[str], ours: list[str], theirs: list[str]) -> list[str]:
        """Use the order of the side that moved fields. A field of the other side follows its predecessor."""
        shared = set(before).intersection(ours, theirs)
        base_order, our_order, their_order = ([key for key in side if key in shared] for side in (before, ours, theirs))
        order, rest = (
            (theirs, ours) if self.value(base_order, our_order, their_order) == their_order else (ours, theirs)
        )
        for index, key in enumerate(rest):
            if key not in order:
                order.insert(order.index(rest[index - 1]) + 1 if index else 0, key)
        return order


def _by_key(fields: Any) -> dict[str, Any] | None:
    """Index a list of fields by key. Return None if it is not a list of fields with unique keys."""
    if not isinstance(fields, list) or not all(isinstance(field, dict) for field in fields):
        return None
    fields_by_key = {
        str(field.get("key") or field.get("path") or field.get("id") or field.get("type")): field for field in fields
    }
    return fields_by_key if len(fields_by_key) == len(fields) else None


def _field_keys(field: Any) -> Iterator[str]:
    if isinstance(field, dict):
        if "key" in field:
            yield str(field["key"])
        if isinstance(children := field.get(_FIELDS), list):
            for child in children:
                yield from _field_keys(child)
