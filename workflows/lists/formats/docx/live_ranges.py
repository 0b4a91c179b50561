"""Finds what the plan book printed for its live blocks, which must not come back as ordinary tables and images."""

from __future__ import annotations

from workflows.lists.formats.docx.elements import Element
from workflows.lists.formats.docx.marks import is_live, mark_in
from workflows.lists.formats.docx.styles import Styles


def collapse_live_ranges(body: Element, styles: Styles) -> None:
    """Move each live block's figure or table, caption and source into a `live` element. Added paragraphs stay."""
    parts: list[Element] = []
    done = 0
    for name, (first, last) in _ranges(body).items():
        live, roles = Element("live", {"val": mark_in(name)}), {""}
        parts += [*body.parts[done:first], live]
        for part in body.parts[max(first, done) : last + 1]:
            role = _role(part, styles)
            (parts if role in roles else live.parts).append(part)
            roles.add(role)
        done = max(done, last + 1)
    body.parts = [*parts, *body.parts[done:]]


def _ranges(body: Element) -> dict[str, tuple[int, int]]:
    """LibreOffice may save a bookmark as two of the same name, one at each end."""
    names: dict[str, str] = {}
    ranges: dict[str, tuple[int, int]] = {}
    for index, part in enumerate(body.parts):
        for mark in (part, *part.within(("bookmarkStart", "bookmarkEnd"))):
            if mark.name == "bookmarkStart" and is_live(mark_in(mark.said("name"))):
                names[mark.said("id")] = mark.said("name")
            if name := names.get(mark.said("id")):
                ranges[name] = ranges.get(name, (index,))[0], index
    return ranges


def _role(part: Element, styles: Styles) -> str:
    if part.name == "tbl":
        return "table"
    style = styles[part["pPr"]["pStyle"].said()].name
    return "figure" if any(part.within(("drawing", "pict"))) else style if style in {"caption", "source"} else ""
