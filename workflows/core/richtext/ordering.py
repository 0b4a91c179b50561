"""Merges two orders of blocks, rows or columns."""

from __future__ import annotations

from collections.abc import Sequence


def merged_order(base: Sequence[str], yours: Sequence[str], theirs: Sequence[str]) -> list[str]:
    """Return the ids of both in their order, or in yours where you have moved one; each new one follows its own."""
    common = {*base} & {*yours}
    has_moved = [one for one in base if one in common] != [one for one in yours if one in common]
    leading, other = (yours, theirs) if has_moved else (theirs, yours)
    known = set(leading)
    following: dict[str | None, list[str]] = {}
    last = None
    for one in other:
        if one in known:
            last = one
        else:
            following.setdefault(last, []).append(one)
    return [*following.get(None, ()), *(each for one in leading for each in (one, *following.get(one, ())))]
