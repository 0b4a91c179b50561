"""Merges two orders of blocks, rows or columns.

`yours` and `theirs` are two users' concurrent edits of the same `base` version.
"""

from __future__ import annotations

from collections.abc import Sequence


def merged_order(base: Sequence[str], yours: Sequence[str], theirs: Sequence[str]) -> list[str]:
    """Return the IDs of both versions, in the order of `theirs` unless `yours` has moved an ID.

    An ID that only the other version has is placed after its predecessor in that version.
    """
    common = {*base} & {*yours}
    has_moved = [item_id for item_id in base if item_id in common] != [
        item_id for item_id in yours if item_id in common
    ]
    leading, other = (yours, theirs) if has_moved else (theirs, yours)
    known = set(leading)
    following: dict[str | None, list[str]] = {}
    last = None
    for item_id in other:
        if item_id in known:
            last = item_id
        else:
            following.setdefault(last, []).append(item_id)
    merged = list(following.get(None, ()))
    for item_id in leading:
        merged.append(item_id)
        merged.extend(following.get(item_id, ()))
    return merged
