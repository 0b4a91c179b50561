"""Build the site's navigation from plain Markdown lists, so that contents pages also work on GitHub.

A list of links that follows the comment `<!-- contents -->` or `<!-- contents: Caption -->` becomes a `toctree`.
On a page with the comment `<!-- subpages -->`, the lists stay as they are, and the sidebar shows their pages.
"""

from __future__ import annotations

import re
from typing import Any

from sphinx import addnodes
from sphinx.application import Sphinx

_CONTENTS = re.compile(r"^<!-- contents(?:: (?P<caption>.+))? -->\n(?P<links>(?:- \[.+\]\(.+\)\n)+)", re.MULTILINE)
_LISTED_PAGE = re.compile(r"^- \[.+?\]\((.+?)\)", re.MULTILINE)
_LINK = re.compile(r"\[(.+)\]\((.+)\)")


def _toctree(found: re.Match[str]) -> str:
    entries = [f"{title} <{target}>" for title, target in _LINK.findall(found["links"])]
    caption = [f":caption: {found['caption']}"] if found["caption"] else []
    return "\n".join(["```{toctree}", ":maxdepth: 1", *caption, "", *entries, "```", ""])


def _replace_lists(_app: Sphinx, _page: str, source: list[str]) -> None:
    source[0] = _CONTENTS.sub(_toctree, source[0])
    if "\n<!-- subpages -->\n" in source[0]:
        pages = dict.fromkeys(_LISTED_PAGE.findall(source[0]))
        source[0] += "\n".join(["", "```{toctree}", ":hidden:", "", *pages, "```", ""])


def _prepare_sidebar(app: Sphinx, page: str, _template: str, context: dict[str, Any], _tree: object) -> None:
    """Supply the data for `sidebar/navigation.html`, which shows one collapsible list per section."""
    # Otherwise the theme resolves the whole site's table of contents for every page, which dominates the build time.
    del context["toctree"]
    subpages = app.env.toctree_includes
    context["subpages"], context["page_titles"] = subpages, app.env.titles
    context["sections"] = [
        {
            "caption": section["caption"],
            "entries": section["entries"],
            "open": any(page in (entry, *subpages.get(entry, ())) for entry in section["includefiles"]),
        }
        for section in app.env.tocs[app.config.root_doc].findall(addnodes.toctree)
    ]


def setup(app: Sphinx) -> None:
    """Register the extension."""
    app.connect("source-read", _replace_lists)
    app.connect("html-page-context", _prepare_sidebar, priority=400)  # before the theme's own handler
