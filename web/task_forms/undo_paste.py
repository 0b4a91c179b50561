"""Taking a paste back: the rows that it has added go, and the cells that it has filled hold what they held."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Final

from web.task_forms.values import Raw

UNPASTE: Final = "unpaste"
"""Part of the name of the button that does it; its value says what the paste has changed."""


def way_back(names: Sequence[str], before: Raw, after: Raw) -> str:
    """Return what the button sends of the lists into which a paste may go; nothing where it has changed nothing."""
    ways = [_way(name, before, after) for name in names]
    return json.dumps({**ways[0], "others": ways[1:]}) if any(any(way.values()) for way in ways) else ""


def _way(name: str, before: Raw, after: Raw) -> dict[str, object]:
    rows = f"{name}:row"
    added = set(after.get(rows, ())) - set(before.get(rows, ()))
    left_out = {"", *added}
    stood = {
        cell: "".join(before.get(cell, ()))
        for cell in after
        if _row_of(name, cell) not in left_out and "".join(after[cell]) != "".join(before.get(cell, ()))
    }
    return {"added": sorted(added), "stood": stood}


def go_back(names: Sequence[str], sent: str, now: dict[str, Sequence[str]]) -> bool:
    """Take a paste out of what is typed; what was typed elsewhere since stays. False where `sent` is no way back."""
    try:
        first = json.loads(sent)
        ways = [
            ({str(row) for row in way["added"]}, {cell: str(text) for cell, text in way["stood"].items()})
            for way in (first, *first.get("others", ()))
        ]
    except (ValueError, TypeError, KeyError, AttributeError, RecursionError):
        return False
    for name, (added, stood) in zip(names, ways, strict=False):
        _take_out(name, added, stood, now)
    return True


def _take_out(name: str, added: set[str], stood: dict[str, str], now: dict[str, Sequence[str]]) -> None:
    for cell in [cell for cell in now if _row_of(name, cell) in added]:
        del now[cell]
    if added:
        now[f"{name}:row"] = [row for row in now.get(f"{name}:row", ()) if row not in added]
    now.update({cell: [text] for cell, text in stood.items() if _row_of(name, cell)})


def _row_of(name: str, cell: str) -> str:
    """Return the row of the list to which an input belongs, if it does."""
    row, inside, _key = cell.removeprefix(f"{name}:").partition(":")
    return row if inside and cell.startswith(f"{name}:") else ""
