"""XML elements put into a file and taken out of it: each on a line of its own, as the others there."""

from __future__ import annotations

from typing import Final

from lxml import etree

_STEP: Final = "  "


def put(parent: etree._Element, child: etree._Element, place: int | None = None) -> etree._Element:
    """Put an element, new or from elsewhere in the file, into another one: last, or at a place among its children."""
    take(child)
    level = sum(1 for _ in parent.iterancestors()) + 1
    etree.indent(child, space=_STEP, level=level)
    line = f"\n{_STEP * level}"
    last = next(parent.iterchildren(reversed=True), None)
    if last is None and not (parent.text or "").strip():
        parent.text = line
    if place is None or last is None or place >= len(parent):
        child.tail = f"\n{_STEP * (level - 1)}"
        if last is not None:
            last.tail = line
        parent.append(child)
    else:
        child.tail = line
        parent.insert(place, child)
    return child


def take(child: etree._Element) -> None:
    """Take an element out; what follows stays on its line."""
    parent = child.getparent()
    if parent is None:
        return
    before = child.getprevious()
    if child.getnext() is None:
        if before is not None:
            before.tail = child.tail
        else:
            parent.text = None
    child.tail = None
    parent.remove(child)
