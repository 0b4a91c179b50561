"""A three-way merge of two drafts of a form, field by field.

The merge base is a list of hashes of the answers that the page started with. The page submits it with the form.
"""

from __future__ import annotations

import hashlib
import json
from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Final

_HASH_LENGTH: Final = 8
_ROW_FIELD_NAME_PARTS: Final = 4  # A field in a row is named "v:list:row:key".
DraftAnswers = Mapping[str, Sequence[str]]
Inputs = dict[str, list[str]]


def are_same_answers(first: DraftAnswers, second: DraftAnswers) -> bool:
    """Return whether two drafts agree in every field."""
    return _group_by_field(first) == _group_by_field(second)


def merge_base_of(answers: DraftAnswers) -> str:
    """Return the merge base for these answers: the hashes of each field's name and value."""
    return " ".join(_hash(name) + _hash(inputs) for name, inputs in _group_by_field(answers).items())


def merge_answers(base: str, my_answers: DraftAnswers, their_answers: DraftAnswers, *, mine_wins: bool) -> Inputs:
    """Take each field from the side that changed it. `mine_wins` decides if both did."""
    base_hashes = _parse_base(base)
    my_fields = _group_by_field(my_answers)
    their_fields = _group_by_field(their_answers)
    result: Inputs = {}
    for name in {**my_fields, **their_fields}:
        base_hash = base_hashes.get(_hash(name), _hash({}))
        my_inputs = my_fields.get(name, {})
        their_inputs = their_fields.get(name, {})
        keeps_mine = _hash(their_inputs) == base_hash or (mine_wins and _hash(my_inputs) != base_hash)
        result |= my_inputs if keeps_mine else their_inputs
        if _hash(my_inputs) != base_hash and _hash(their_inputs) != base_hash and is_row_list(name):
            # Both sides added or removed rows. The rows that have answers are restored below.
            result[name] = []
    # Keep every row that still has an answer in its list, whichever side added it.
    filled = {":".join(name.split(":")[: _ROW_FIELD_NAME_PARTS - 1]) for name in result if not is_row_list(name)}
    for name in filter(is_row_list, {**my_fields, **their_fields}):
        listed = [*my_answers.get(name, ()), *their_answers.get(name, ())]
        used = (row for row in listed if f"{name.removesuffix('row')}{row}" in filled)
        result[name] = list(dict.fromkeys([*result.get(name, ()), *used]))
    return result


def inherited_base(base: str, before: DraftAnswers, after: DraftAnswers, their_answers: DraftAnswers) -> str:
    """Return the merge base of a draft that changes from `before` to `after` in sight of a colleague's answers.

    An answer that the person wrote themselves stays theirs, even if the colleague has the same one.
    """
    written = _written_fields(base, before)
    base_hashes = _parse_base(base)
    new_fields = _group_by_field(after)
    their_fields = _group_by_field(their_answers)
    for name in {**_group_by_field(before), **their_fields}:
        their_inputs = their_fields.get(name, {})
        if new_fields.get(name, {}) == their_inputs != written.get(name):
            base_hashes[_hash(name)] = _hash(their_inputs)
    return " ".join(name + value for name, value in base_hashes.items())


def gives_way(base: str, before: DraftAnswers, after: DraftAnswers, their_answers: DraftAnswers) -> bool:
    """Return whether a change of a draft puts a colleague's answer in the place of one that the person wrote."""
    new_fields = _group_by_field(after)
    their_fields = _group_by_field(their_answers)
    return any(
        inputs != new_fields.get(name) == their_fields.get(name)
        for name, inputs in _written_fields(base, before).items()
        if not is_row_list(name)
    )


def _written_fields(base: str, answers: DraftAnswers) -> dict[str, Inputs]:
    """Return the fields whose answers differ from the merge base."""
    base_hashes = _parse_base(base)
    fields = _group_by_field(answers)
    return {name: inputs for name, inputs in fields.items() if base_hashes.get(_hash(name)) != _hash(inputs)}


def _parse_base(base: str) -> dict[str, str]:
    return {token[:_HASH_LENGTH]: token[_HASH_LENGTH:] for token in base.split()}


def _group_by_field(answers: DraftAnswers) -> dict[str, Inputs]:
    """Group the non-empty inputs by field, so that a date's day, month and year count as one answer."""
    fields: defaultdict[str, Inputs] = defaultdict(dict)
    for name, values in answers.items():
        if any(values):
            parts = name.split(":")
            field = (
                name
                if is_row_list(name)
                else ":".join(parts[: _ROW_FIELD_NAME_PARTS if len(parts) >= _ROW_FIELD_NAME_PARTS else 2])
            )
            fields[field][name] = [value.replace("\r\n", "\n") for value in values]
    return dict(fields)


def is_row_list(name: str) -> bool:
    """Return whether an input is `v:<list>:row`, which holds the IDs of a repeating list's rows."""
    return name.split(":")[2:] == ["row"]


def _hash(value: str | Inputs) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:_HASH_LENGTH]
