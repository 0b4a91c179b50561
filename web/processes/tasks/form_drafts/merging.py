"""Two drafts of one form become one, field by field: a page carries the hashes of the answers with which it began."""

from __future__ import annotations

import hashlib
import json
from collections import defaultdict
from collections.abc import Sequence
from typing import Final

from web.core.task_forms import BoundForm
from web.processes.tasks.form_drafts.store import Typed

_DIGITS: Final = 8
_IN_ROW: Final = 4  # parts of the name of a field in a row: v, list, row, key
Inputs = dict[str, list[str]]


def base_of(typed: Typed) -> str:
    """Return what a page carries of these answers."""
    return " ".join(_hash(name) + _hash(inputs) for name, inputs in _fields(typed).items())


def base_of_form(form: BoundForm | None) -> str:
    """Return what a page carries of the answers that its form shows."""
    asked = (one for one in (form.walk() if form else ()) if not (one.row or one.field.shown))
    inputs: dict[str, Sequence[str]] = {}
    for one in asked:
        inputs |= one.widget.inputs if one.widget else {name: one.shown.get(name, ()) for name in one.field.names()}
    return base_of(inputs)


def merged(base: str, mine: Typed, theirs: Typed, *, mine_wins: bool) -> Inputs:
    """Return each field as the side has it that has changed it; `mine_wins` decides where both have."""
    began = {token[:_DIGITS]: token[_DIGITS:] for token in base.split()}
    own, other = _fields(mine), _fields(theirs)
    result: Inputs = {}
    for name in {**own, **other}:
        was = began.get(_hash(name), _hash({}))
        here, there = own.get(name, {}), other.get(name, {})
        result |= here if _hash(there) == was or (mine_wins and _hash(here) != was) else there
        if _hash(here) != was and _hash(there) != was and _is_rows(name):
            result[name] = []  # both have added or removed rows: those stay in which something stands
    filled = {":".join(name.split(":")[: _IN_ROW - 1]) for name in result if not _is_rows(name)}
    for name in filter(_is_rows, {**own, **other}):
        listed = [*mine.get(name, ()), *theirs.get(name, ())]
        used = (row for row in listed if f"{name.removesuffix('row')}{row}" in filled)
        result[name] = list(dict.fromkeys([*result.get(name, ()), *used]))
    return result


def _fields(typed: Typed) -> dict[str, Inputs]:
    """Return the inputs that hold something by their field: day, month and year are one answer."""
    fields: defaultdict[str, Inputs] = defaultdict(dict)
    for name, values in typed.items():
        if any(values):
            parts = name.split(":")
            field = name if _is_rows(name) else ":".join(parts[: _IN_ROW if len(parts) >= _IN_ROW else 2])
            fields[field][name] = [value.replace("\r\n", "\n") for value in values]
    return dict(fields)


def _is_rows(name: str) -> bool:
    return name.split(":")[2:] == ["row"]


def _hash(value: str | Inputs) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:_DIGITS]
