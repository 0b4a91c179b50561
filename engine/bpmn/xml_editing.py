"""Inserts and removes XML elements while keeping the file indented, with one element per line."""

from __future__ import annotations

from typing import Final

from lxml import etree

_INDENT: Final = "  "


def insert_element(parent: etree._Element, child: etree._Element, position: int | None = None) -> etree._Element:
    """Insert a new or existing element into a parent, at `position` or at the end, and return it."""
    remove_element(child)
    level = sum(1 for _ in parent.iterancestors()) + 1
    etree.indent(child, space=_INDENT, level=level)
    line_break = f"\n{_INDENT * level}"
    last = next(parent.iterchildren(reversed=True), None)
    if last is None and not (parent.text or "").strip():
        parent.text = line_break
    if position is None or last is None or position >= len(parent):
        child.tail = f"\n{_INDENT * (level - 1)}"
        if last is not None:
            last.tail = line_break
        parent.append(child)
    else:
        child.tail = line_break
        parent.insert(position, child)
    return child


def remove_element(child: etree._Element) -> None:
    """Remove an element from its parent, preserving the indentation of what follows."""
    parent = child.getparent()
    if parent is None:
        return
    previous = child.getprevious()
    if child.getnext() is None:
        if previous is not None:
            previous.tail = child.tail
        else:
            parent.text = None
    child.tail = None
    parent.remove(child)
