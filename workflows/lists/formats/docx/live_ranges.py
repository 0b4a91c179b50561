"""Finds what the plan book printed for its live blocks, which must not come back as ordinary tables and images."""

from __future__ import annotations

from workflows.lists.formats.docx.elements import Element
from workflows.lists.formats.docx.marks import is_live, mark_in


def collapse_live_ranges(body: Element) -> None:
    """Replace the content of each live block's bookmark with a `live` element. Text typed around it stays."""
    parts: list[Element] = []
    begun: dict[str, tuple[int, Element]] = {}
    for part in body.parts:
        parts.append(part)
        for mark in (part, *part.within(("bookmarkStart", "bookmarkEnd"))):
            if mark.name == "bookmarkStart" and is_live(mark_in(mark.said("name"))):
                begun[mark.said("id")] = len(parts) - 1, mark
            elif mark.name == "bookmarkEnd" and mark.said("id") in begun:
                first, start = begun.pop(mark.said("id"))
                printed = parts[first:]
                live = Element("live", {"val": mark_in(start.said("name"))})
                live.parts = printed
                parts[first:] = [_outside(printed[0], start), live, _outside(part, mark)]
                begun = {key: (len(parts) - 1, other) for key, (_index, other) in begun.items()}
    body.parts = parts


def _outside(paragraph: Element, mark: Element) -> Element:
    rest = Element("p", {})
    if paragraph.name == "p" and mark in paragraph.parts:
        at = paragraph.parts.index(mark)
        runs = paragraph.parts[:at] if mark.name == "bookmarkStart" else paragraph.parts[at:]
        rest.parts = [one for one in runs if one.words()]
    return rest
