"""Merges two users' concurrent edits of a step, field or table.

Each editor page carries a baseline: hashes of the values with which it was opened. Comparing the submitted and the
stored values with it shows who changed what. Inputs that the user did not change take the other user's values. Only a
part that both changed is a conflict.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.web.core.task_forms import BoundForm, DifferentLine, differing, told

Inputs = Mapping[str, Sequence[str]]
PartOfInput = Callable[[str], str]
"""Maps an input's name to its part: a group of inputs that is merged as a whole, such as the rows of a list.

The result is empty for an input that is not merged.
"""
BASELINE_INPUT: Final = "began"
"""The hidden input with a page's baseline: each part's hash on the page and, if different, in the draft."""
_EMPTY_BASELINE: Final = ("", "")


@dataclass(frozen=True, slots=True)
class MergedInputs:
    """The result of merging submitted inputs with the draft's current values."""

    inputs: Inputs  # Conflicting parts have the submitted values.
    conflicts: frozenset[str]  # The parts that both users changed, to different values.
    changed_by_other: frozenset[str]  # The parts that only the other user changed.
    part_of_input: PartOfInput
    # The hash of each submitted part, keyed by the hash of the part's name.
    submitted_hashes: Mapping[str, str]
    # Each part's earlier hash on the page and in the draft, keyed in the same way.
    baseline_hashes: Mapping[str, tuple[str, str]]

    def baseline_after_save(self, current: Inputs) -> str:
        """Return the new baseline for a page that stays open after a save, and so lacks the other user's changes."""
        stored = _hash_parts(current, self.part_of_input) | {
            _short_hash(part_name): self._baseline_of(part_name)[1] for part_name in self.changed_by_other
        }
        return _encode_baseline(
            {
                key: (self.submitted_hashes.get(key, ""), stored.get(key, ""))
                for key in {**self.submitted_hashes, **stored}
            }
        )

    def baseline_with_conflicts(self, current: Inputs) -> str:
        """Return the baseline for a page that is rendered again with its conflicts still unresolved."""
        hashes = {key: (digest, digest) for key, digest in _hash_parts(current, self.part_of_input).items()}
        return _encode_baseline(
            hashes | {_short_hash(part_name): self._baseline_of(part_name) for part_name in self.conflicts}
        )

    def _baseline_of(self, part: str) -> tuple[str, str]:
        return self.baseline_hashes.get(_short_hash(part), _EMPTY_BASELINE)


def field_key_of_input(name: str) -> str:
    """Return the key of the form field to which an input belongs. A field's inputs are named `v:<key>[:...]`."""
    return name.split(":")[1] if name.startswith("v:") else ""


def displayed_inputs(form: BoundForm) -> Inputs:
    """Return the values that a form's inputs display."""
    return form.controls[0].shown if form.controls else {}


def baseline_for(shown: Inputs, part: PartOfInput = field_key_of_input) -> str:
    """Return the baseline that a page submits to record its inputs' initial values."""
    return _encode_baseline({key: (digest, digest) for key, digest in _hash_parts(shown, part).items()})


def merge_inputs(
    baseline: str, submitted: Inputs, current: Inputs, part: PartOfInput = field_key_of_input
) -> MergedInputs:
    """Merge submitted inputs with the draft's current values, which replace every part that the user left alone."""
    entries = (entry.split(".") for entry in baseline.split())
    baseline_hashes = {fields[0]: (fields[1], fields[-1]) for fields in entries if len(fields) > 1}
    submitted_hashes = _hash_parts(submitted, part)
    current_hashes = _hash_parts(current, part)
    changed_here = set[str]()
    changed_in_draft = set[str]()
    identical = set[str]()
    for part_name in {part(name) for name in (*submitted, *current)} - {""}:
        key = _short_hash(part_name)
        submitted_hash = submitted_hashes.get(key, "")
        current_hash = current_hashes.get(key, "")
        page_baseline, draft_baseline = baseline_hashes.get(key, _EMPTY_BASELINE)
        if submitted_hash != page_baseline:
            changed_here.add(part_name)
        if current_hash != draft_baseline:
            changed_in_draft.add(part_name)
        if submitted_hash == current_hash:
            identical.add(part_name)
    inputs = {name: values for name, values in submitted.items() if not part(name) or part(name) in changed_here}
    inputs |= {name: values for name, values in current.items() if part(name) not in changed_here}
    conflicts = (changed_here & changed_in_draft) - identical
    changed_by_other = changed_in_draft - changed_here
    return MergedInputs(
        inputs=inputs,
        conflicts=frozenset(conflicts),
        changed_by_other=frozenset(changed_by_other),
        part_of_input=part,
        submitted_hashes=submitted_hashes,
        baseline_hashes=baseline_hashes,
    )


def compare_field_values(submitted: BoundForm, stored: BoundForm, fields: frozenset[str]) -> list[DifferentLine]:
    """Return the differing values of two states of a form, for the specified fields."""

    def labelled_values(form: BoundForm) -> list[tuple[str, str]]:
        controls = (
            control
            for control in form.walk()
            if not control.field.scope and field_key_of_input(control.field.name) in fields
        )
        return told(BoundForm(form.schema, tuple(control for control in controls if not control.row)))

    return differing(labelled_values(submitted), labelled_values(stored))


def _hash_parts(inputs: Inputs, part: PartOfInput) -> dict[str, str]:
    """Return a hash of each non-empty part. Line breaks are normalised, because browsers change them."""
    inputs_by_part: dict[str, list[tuple[str, list[str]]]] = {}
    for name in sorted(inputs):
        texts = [text.replace("\r\n", "\n").strip() for text in inputs[name] if text.strip()]
        if texts and part(name):
            inputs_by_part.setdefault(part(name), []).append((name, texts))
    return {_short_hash(part_name): _short_hash(repr(part_inputs)) for part_name, part_inputs in inputs_by_part.items()}


def _short_hash(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:10]


def _encode_baseline(hashes: Mapping[str, tuple[str, str]]) -> str:
    """Encode a baseline as space-separated `key.page_hash.draft_hash` entries. Equal hashes are written once."""
    return " ".join(".".join([key, *dict.fromkeys(hash_pair)]) for key, hash_pair in hashes.items())
