"""Renders the Markdown of a form's static text: headings, paragraphs, bullet lists and bold.

The text includes values that people typed, so links, images and HTML stay plain text.
"""

from __future__ import annotations

import re
from itertools import groupby
from typing import Final

from markupsafe import Markup

from saanphaen.web.core.text.typed_text import as_typed

_HEADING: Final = re.compile(r" *#{1,6} +")
_BULLET: Final = re.compile(r" *[-*] +")
_BOLD: Final = re.compile(r"(?<!\*)\*\*([^*<]*)\*\*(?!\*)")


def form_text(text: str) -> Markup:
    """Return a form's text as HTML."""
    blocks: list[Markup] = []
    for kind, lines in groupby(text.splitlines(), key=_kind):
        if kind == "heading":
            blocks += (Markup("<h3>{}</h3>").format(_inline(line.lstrip().lstrip("#"))) for line in lines)
        elif kind == "list":
            items = (Markup("<li>{}</li>").format(_inline(line.lstrip()[1:])) for line in lines)
            blocks.append(Markup("<ul>{}</ul>").format(Markup("").join(items)))
        elif kind == "paragraph":
            blocks.append(Markup("<p>{}</p>").format(_inline("\n".join(lines))))
    return Markup("\n").join(blocks)


def _kind(line: str) -> str:
    if not line.strip():
        return "blank"
    if _HEADING.match(line):
        return "heading"
    return "list" if _BULLET.match(line) else "paragraph"


def _inline(text: str) -> Markup:
    html = as_typed(text.strip())
    parts = list[Markup]()
    end = 0
    for bold in _BOLD.finditer(html):
        parts += html[end : bold.start()], Markup("<strong>{}</strong>").format(html[bold.start(1) : bold.end(1)])
        end = bold.end()
    return Markup("").join([*parts, html[end:]])
