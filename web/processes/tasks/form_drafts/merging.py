"""A three-way merge of two drafts of a form, field by field.

The merge base is a list of hashes of the answers that the page started with. The page submits it with the form.
"""

from __future__ import annotations

import hashlib
import json
from collections import defaultdict
from collections.abc import Sequence
from typing import Final

from saanphaen.web.core.task_forms import BoundForm
from saanphaen.workflows.processes.tasks.drafts import DraftAnswers

_HASH_LENGTH: Final = 8
_ROW_FIELD_NAME_PARTS: Final = 4  # A field in a row is named "v:list:row:key".
Inputs = dict[str, list[str]]


def merge_base_of(answers: DraftAnswers) -> str:
    """Return the merge base for these answers: the hashes of each field's name and value."""
    return " ".join(_hash(name) + _hash(inputs) for name, inputs in _group_by_field(answers).items())


def merge_base_of_form(form: BoundForm | None) -> str:
    """Return the merge base for the answers that a form shows."""
    controls = (control for control in (form.walk() if form else ()) if not (control.row or control.field.shown))
    inputs: dict[str, Sequence[str]] = {}
    for control in controls:
        if control.widget:
            inputs |= control.widget.inputs
        else:
            inputs |= {name: control.shown.get(name, ()) for name in control.field.names()}
    return merge_base_of(inputs)


def merge_answers(base: str, my_answers: DraftAnswers, their_answers: DraftAnswers, *, mine_wins: bool) -> Inputs:
    """Take each field from the side that changed it. `mine_wins` decides if both did."""
    base_hashes = {token[:_HASH_LENGTH]: token[_HASH_LENGTH:] for token in base.split()}
    my_fields = _group_by_field(my_answers)
    their_fields = _group_by_field(their_answers)
    result: Inputs = {}
    for name in {**my_fields, **their_fields}:
        base_hash = base_hashes.get(_hash(name), _hash({}))
        my_inputs = my_fields.get(name, {})
        their_inputs = their_fields.get(name, {})
        keeps_mine = _hash(their_inputs) == base_hash or (mine_wins and _hash(my_inputs) != base_hash)
        result |= my_inputs if keeps_mine else their_inputs
        if _hash(my_inputs) != base_hash and _hash(their_inputs) != base_hash and _is_row_list(name):
            # Both sides added or removed rows. The rows that have answers are restored below.
            result[name] = []
    # Keep every row that still has an answer in its list, whichever side added it.
    filled = {":".join(name.split(":")[: _ROW_FIELD_NAME_PARTS - 1]) for name in result if not _is_row_list(name)}
    for name in filter(_is_row_list, {**my_fields, **their_fields}):
        listed = [*my_answers.get(name, ()), *their_answers.get(name, ())]
        used = (row for row in listed if f"{name.removesuffix('row')}{row}" in filled)
        result[name] = list(dict.fromkeys([*result.get(name, ()), *used]))
    return result


def _group_by_field(answers: DraftAnswers) -> dict[str, Inputs]:
    """Group the non-empty inputs by field, so that a date's day, month and year count as one answer."""
    fields: defaultdict[str, Inputs] = defaultdict(dict)
    for name, values in answers.items():
        if any(values):
            parts = name.split(":")
            field = (
                name
                if _is_row_list(name)
                else ":".join(parts[: _ROW_FIELD_NAME_PARTS if len(parts) >= _ROW_FIELD_NAME_PARTS else 2])
            )
            fields[field][name] = [value.replace("\r\n", "\n") for value in values]
    return dict(fields)


def _is_row_list(name: str) -> bool:
    """Return whether an input is `v:<list>:row`, which holds the IDs of a repeating list's rows."""
    return name.split(":")[2:] == ["row"]


def _hash(value: str | Inputs) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:_HASH_LENGTH]
