"""Loads, renders and searches the guide's Markdown files (docs/recipes/add-a-help-page.md has their format)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from email.parser import HeaderParser
from functools import cache
from pathlib import Path
from threading import Lock
from typing import Final

from flask_babel import lazy_gettext as _l
from markupsafe import Markup

from engine import fold, sought_words

PAGES: Final = Path(__file__).with_name("pages")
SECTIONS: Final = {
    "roles": _l("Guides by role"),
    "everyday": _l("Everyday work"),
    "planning": _l("Preparing a plan"),
    "administration": _l("Administration and audit"),
}
DEFAULT_ORDER: Final = 1_000
_READING: Final = Lock()


@dataclass(frozen=True, slots=True)
class Page:
    """One page of the guide in one language."""

    slug: str
    section: str
    order: int
    roles: frozenset[str]
    tasks: frozenset[str]
    endpoints: frozenset[str]
    title: str
    summary: str
    body: Markup
    search_text: str


def pages(language: str) -> Mapping[str, Page]:
    """Return the pages of a language by slug, in the order of the index. Each process reads them once."""
    with _READING:  # The Markdown library fills its URL tables on first use, which fails if two threads do it at once.
        return _read_pages(language)


@cache
def _read_pages(language: str) -> Mapping[str, Page]:
    found = map(read_page, (PAGES / language).glob("*.md"))
    return {page.slug: page for page in sorted(found, key=lambda page: (page.order, page.slug))}


def read_page(path: Path) -> Page:
    """Parse a file that has front matter, a title, a one-paragraph summary and a body.

    Raises:
        ValueError: The file lacks a known section, its title or its summary.
    """
    from markdown_it import MarkdownIt

    front_matter, _, source = path.read_text("utf-8").removeprefix("---\n").partition("\n---\n")
    fields = HeaderParser().parsestr(front_matter)
    if fields["section"] not in SECTIONS:
        raise ValueError(f"{path}: the front matter must name one of these sections: {', '.join(SECTIONS)}.")
    markdown = MarkdownIt("commonmark", {"html": False})
    tokens = markdown.parse(source)
    head, body = tokens[:6], tokens[6:]
    if [token.tag for token in head] != ["h1", "", "h1", "p", "", "p"]:
        raise ValueError(f"{path}: the page must start with a title and a summary paragraph.")
    for token in body:
        for child in token.children or ():
            if child.type == "link_open":  # pages are siblings both as files and as URLs
                child.attrs["href"] = str(child.attrs["href"]).removesuffix(".md")
    title, summary, rest = (
        Markup(markdown.renderer.render(part, markdown.options, {}))  # noqa: S704 (raw HTML is escaped)
        for part in (head[:3], head[3:], body)
    )
    return Page(
        slug=path.stem,
        section=fields["section"],
        order=int(fields.get("order", DEFAULT_ORDER)),
        roles=frozenset(fields.get("roles", "").split()),
        tasks=frozenset(fields.get("tasks", "").split()),
        endpoints=frozenset(fields.get("pages", "").split()),
        title=title.striptags(),
        summary=summary.striptags(),
        body=rest,
        search_text=fold((title + summary + rest).striptags()),
    )


def search(language: str, query: str) -> list[Page]:
    """Return the pages that contain every word, those with matches in the title or summary first.

    Words match as substrings, because Thai is written without spaces.
    """
    words = sought_words(query)

    def matches(page: Page) -> Iterator[int]:
        for text in (fold(page.title), fold(page.summary), page.search_text):
            yield sum(text.count(word) for word in words)

    found = [page for page in pages(language).values() if all(word in page.search_text for word in words)]
    return sorted(found, key=lambda page: tuple(matches(page)), reverse=True)
