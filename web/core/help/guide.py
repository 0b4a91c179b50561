"""Loads and renders the guide's Markdown files.

A file has front matter, a title and a one-sentence summary for the index. The front matter has these keys, of which
only the first is required. Lists are separated by spaces.

- `section`, one of `SECTIONS`, and `order` place the page in the index.
- `roles` lists the roles for which the index opens on this page.
- `pages` lists the endpoints that it explains, which the search then finds by its words.
- `tasks` lists the steps that link to it, as `process/element`. Each shipped task must be on exactly one page.

Link to another page by its file name, without an anchor. Raw HTML is not supported. Pictures come from scenes in
tests/screenshots.py. A role's page fits on one printed A4 sheet, and `role-citizen.md` has no links, because the public
site shows it alone.
"""

from __future__ import annotations

import hashlib
import inspect
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from email.parser import HeaderParser
from functools import cache
from pathlib import Path
from threading import Lock
from typing import Any, Final

import orjson
from flask_babel import lazy_gettext as _l
from markupsafe import Markup

from saanphaen.engine import fold
from saanphaen.web.core.runtime.prebuilt import PREBUILT, write_atomically

PAGES: Final = Path(__file__).with_name("pages")
INDEXES: Final = PREBUILT / "help"
SECTIONS: Final = {
    "roles": _l("Guides by role"),
    "everyday": _l("Everyday work"),
    "planning": _l("Preparing a plan"),
    "administration": _l("Administration and audit"),
}
DEFAULT_ORDER: Final = 1_000
_LOAD_LOCK: Final = Lock()


@dataclass(frozen=True, slots=True)
class Page:
    """One page of the guide in one language."""

    slug: str
    section: str
    order: int
    # The roles, tasks and application pages to which this help page applies.
    roles: frozenset[str]
    tasks: frozenset[str]
    endpoints: frozenset[str]
    title: str
    summary: str
    body: Markup
    search_text: str

    @property
    def body_for_index(self) -> Markup:
        """The body for the index, where its headings are one level lower and its links start one level higher."""
        body = self.body.replace(Markup("h2>"), Markup("h3>"))
        return body.replace(Markup('<a href="'), Markup('<a href="help/'))


def pages(language: str) -> Mapping[str, Page]:
    """Return the pages of a language by slug, in the order of the index. Each process reads them once."""
    # The Markdown library fills its URL tables on first use, which fails if two threads do it at once.
    with _LOAD_LOCK:
        return _read_pages(language)


@cache
def _read_pages(language: str) -> Mapping[str, Page]:
    return {page.slug: page for page in sorted(load_pages(language), key=lambda page: (page.order, page.slug))}


def load_pages(language: str) -> list[Page]:
    """Return the pages from the prebuilt index, or parse them if the index is missing or outdated."""
    try:
        index = orjson.loads(_index_file(language).read_bytes())
    except (OSError, orjson.JSONDecodeError):
        return [read_page(path) for path in _sources(language)]
    return [_indexed_page(fields) for fields in index]


def write_index() -> None:
    """Store the parsed pages of each language, unless they are stored already."""
    files = {_index_file(folder.name): folder.name for folder in PAGES.iterdir() if folder.is_dir()}
    for file, language in files.items():
        if not file.exists():
            index = [asdict(read_page(path)) for path in _sources(language)]
            write_atomically(file, orjson.dumps(index, default=sorted))
    for outdated in set(INDEXES.iterdir()) - files.keys():
        outdated.unlink(missing_ok=True)


def _sources(language: str) -> list[Path]:
    return sorted((PAGES / language).glob("*.md"))


def _index_file(language: str) -> Path:
    """Return the index's path.

    It contains a hash of the pages and the parsing code, so an outdated index is ignored.
    """
    digest = hashlib.sha256()
    for path in (Path(__file__), Path(inspect.getfile(inspect.unwrap(fold))), *_sources(language)):
        digest.update(path.name.encode() + path.read_bytes())
    return INDEXES / f"{language}-{digest.hexdigest()[:16]}.json"


def _indexed_page(fields: dict[str, Any]) -> Page:
    for name in ("roles", "tasks", "endpoints"):
        fields[name] = frozenset(fields[name])
    fields["body"] = Markup(fields["body"])  # noqa: S704 (`read_page` has rendered it)
    return Page(**fields)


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
    markdown = MarkdownIt("commonmark", {"html": False}).enable("table")
    tokens = markdown.parse(source)
    # The title and the summary each have an opening, an inline and a closing token.
    head = tokens[:6]
    body = tokens[6:]
    if [token.tag for token in head] != ["h1", "", "h1", "p", "", "p"]:
        raise ValueError(f"{path}: the page must start with a title and a summary paragraph.")
    for token in body:
        for child in token.children or ():
            if child.type == "link_open":  # pages are siblings both as files and as URLs
                child.attrs["href"] = str(child.attrs["href"]).removesuffix(".md")
            elif child.type == "image":  # the file is four levels below `web`, and its URL is one below the root
                child.attrs["src"] = str(child.attrs["src"]).removeprefix("../../../")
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
