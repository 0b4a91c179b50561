"""Splits a plan object into change units, so that undo can revert one without touching the others.

A change unit, or piece, is a value that changes independently, such as a field, paragraph or yearly amount.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Any, Final

from saanphaen.workflows.plans.content.objects.annual_values import Request
from saanphaen.workflows.plans.content.objects.codec import from_plain, to_plain
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Body
from saanphaen.workflows.plans.content.objects.merging import Clash, merge, merged_order
from saanphaen.workflows.plans.content.objects.values import Block, Kind

ChangeUnits = dict[str, Any]
"""JSON values keyed by `field`, or by `field/identity/occurrence` for the elements of a list."""

# For each list field, the attributes that identify one of its elements.
_IDENTITY_FIELDS: Final = {
    "blocks": ("id",),
    "values": ("year",),
    "money": ("year", "stage"),
    "links": ("kind", "uid", "typed"),
    "typed": ("field",),
    "codes": ("scheme",),
    "alignments": ("tree", "node"),
    "answers": ("code", "field", "about"),
    "request.evidence": ("topic", "sha256", "note"),
}
_REQUEST_PREFIX: Final = "request."
"""The prefix of an annual request's fields.

They are separate pieces, so that undoing an office's answer keeps a planner's ranking.
"""


def split_into_change_units(fields: Mapping[str, Any]) -> ChangeUnits:
    """Split an object's fields into pieces. Empty fields have no piece."""
    pieces: ChangeUnits = {}
    request = (fields.get("request") or {}).items()
    nested = {_REQUEST_PREFIX + name: value for name, value in request if (name, value) != ("part", Request().part)}
    for field, value in {**fields, "request": None, **nested}.items():
        if field not in _IDENTITY_FIELDS:
            if value is not None:
                pieces[field] = value
            continue
        occurrences: Counter[str] = Counter()
        for element in value or ():
            identity = "/".join(str(element.get(name, "")) for name in _IDENTITY_FIELDS[field])
            occurrences[identity] += 1
            pieces[f"{field}/{identity}/{occurrences[identity]}"] = element
    return pieces


def body_from_change_units(kind: Kind, pieces: Mapping[str, Any]) -> Body:
    """Build an object's fields from exactly these pieces."""
    fields: dict[str, Any] = {}
    for key, value in pieces.items():
        field, is_listed, _identity = key.partition("/")
        if value is not None:
            fields[field] = [*fields.get(field, ()), value] if is_listed else value
    if nested := [field for field in fields if field.startswith(_REQUEST_PREFIX)]:
        fields["request"] = {field.removeprefix(_REQUEST_PREFIX): fields.pop(field) for field in nested}
    return from_plain(BODIES[kind], fields)


def changed_cells(old: Any, new: Any) -> set[str]:
    """Return the cells that differ between two versions of a piece, if it is a table."""
    if not all(isinstance(piece, dict) and "table" in piece for piece in (old, new)):
        return set()
    before, after = ({row["id"]: row.get("cells", ()) for row in piece["table"]["rows"]} for piece in (old, new))
    return {
        f"{old['id']}/{row}/{cell['column']}"
        for rows, other_rows in ((before, after), (after, before))
        for row, cells in rows.items()
        if cells != other_rows.get(row)
        for cell in cells
        if cell not in other_rows.get(row, ())
    }


def revert_pieces(
    old: ChangeUnits, new: ChangeUnits, present: ChangeUnits
) -> tuple[ChangeUnits, ChangeUnits, list[Clash[Any]]]:
    """Revert the change from `old` to `new` in the `present` pieces.

    Return the result that keeps later changes, the result that overwrites them, and the conflicts.
    """
    from saanphaen.workflows.plans.content.objects.text_merge import merge_candidates

    keeping = merge(new, old, present)
    overwriting = merge(new, old, present, {conflict.choice("yours") for conflict in keeping.clashes})
    clashes = []
    for clash in keeping.clashes:
        versions = new.get(clash.key), clash.yours, clash.theirs
        if clash.key.startswith("blocks/") and all(versions):
            merged_blocks = merge_candidates(*(from_plain(Block, version) for version in versions))
            overwriting.kept[clash.key] = to_plain(merged_blocks.yours)
            keeping.kept[clash.key] = to_plain(merged_blocks.theirs)
            if merged_blocks.yours == merged_blocks.theirs:
                continue
        clashes.append(clash)
    order = merged_order([*new], [*old], [*present])
    with_later_changes, without_later_changes = (
        {key: side.kept[key] for key in order if key in side.kept} for side in (keeping, overwriting)
    )
    return with_later_changes, without_later_changes, clashes
