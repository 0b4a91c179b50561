"""What an object says, in the pieces that people change apart: a field, a paragraph, the money of a year, a link."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Any, Final

from workflows.plans.content.objects.annual_values import Request
from workflows.plans.content.objects.codec import plain, read
from workflows.plans.content.objects.kinds import BODIES, Body
from workflows.plans.content.objects.merging import Clash, merge, merged_order
from workflows.plans.content.objects.text_merge import candidates
from workflows.plans.content.objects.values import Block, Kind

Pieces = dict[str, Any]
"""By `field`, or by `field/which` where a field lists; the values are as JSON has them."""

_TOLD_APART_BY: Final = {
    "blocks": ("id",), "values": ("year",), "money": ("year", "stage"), "links": ("kind", "uid", "typed"),
    "typed": ("field",), "codes": ("scheme",), "alignments": ("tree", "node"), "answers": ("code", "field", "about"),
    "request.evidence": ("topic", "sha256", "note"),
}  # fmt: skip
_REQUEST: Final = "request."
"""Precedes the fields of an annual request, so that undoing an office's answer leaves a planner's ranking."""


def pieces_of(said: Mapping[str, Any]) -> Pieces:
    """Return fields in pieces; what is empty has none."""
    pieces: Pieces = {}
    request = (said.get("request") or {}).items()
    nested = {_REQUEST + name: value for name, value in request if (name, value) != ("part", Request().part)}
    for field, value in {**said, "request": None, **nested}.items():
        if field not in _TOLD_APART_BY:
            pieces |= {} if value is None else {field: value}
            continue
        seen: Counter[str] = Counter()
        for one in value or ():
            which = "/".join(str(one.get(name, "")) for name in _TOLD_APART_BY[field])
            seen[which] += 1
            pieces[f"{field}/{which}/{seen[which]}"] = one
    return pieces


def body_of(kind: Kind, pieces: Mapping[str, Any]) -> Body:
    """Return an object that says these pieces, and nothing else."""
    said: dict[str, Any] = {}
    for key, value in pieces.items():
        field, is_listed, _which = key.partition("/")
        if value is not None:
            said[field] = [*said.get(field, ()), value] if is_listed else value
    if nested := [field for field in said if field.startswith(_REQUEST)]:
        said["request"] = {field.removeprefix(_REQUEST): said.pop(field) for field in nested}
    return read(BODIES[kind], said)


def changed_cells(old: Any, new: Any) -> set[str]:
    """Return the cells that differ between two versions of a piece, if it is a table."""
    if not all(isinstance(one, dict) and "table" in one for one in (old, new)):
        return set()
    before, after = ({row["id"]: row.get("cells", ()) for row in one["table"]["rows"]} for one in (old, new))
    return {
        f"{old['id']}/{row}/{cell['column']}"
        for one, other in ((before, after), (after, before))
        for row, cells in one.items()
        if cells != other.get(row)
        for cell in cells
        if cell not in other.get(row, ())
    }


def taken_back(old: Pieces, new: Pieces, present: Pieces) -> tuple[Pieces, Pieces, list[Clash[Any]]]:
    """Return what stands without a change from `old` to `new`: sparing later ones, over them, and where they are."""
    spared = merge(new, old, present)
    over = merge(new, old, present, {one.choice("yours") for one in spared.clashes})
    clashes = []
    for clash in spared.clashes:
        versions = new.get(clash.key), clash.yours, clash.theirs
        if clash.key.startswith("blocks/") and all(versions):
            both = candidates(*(read(Block, one) for one in versions))
            over.kept[clash.key], spared.kept[clash.key] = plain(both.yours), plain(both.theirs)
            if both.yours == both.theirs:
                continue
        clashes.append(clash)
    order = merged_order([*new], [*old], [*present])
    first, second = ({key: side.kept[key] for key in order if key in side.kept} for side in (spared, over))
    return first, second, clashes
