"""Puts generated tables into the manual.

`make reference` writes each table between its markers, on whichever page has them, and the result is committed.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Final

from saanphaen.web.cli.language import use_language
from saanphaen.web.release.reference import (
    commands,
    engine_api,
    error_codes,
    log_events,
    roles,
    routes,
    settings,
    what_may_change,
)

_BLOCK: Final = re.compile(
    r"^(<!-- make reference: (?P<name>.+) -->\n)(?:(?!<!--).*\n)*(?=<!-- end of generated text -->)", re.MULTILINE
)
_LINK: Final = re.compile(r"(?<=\]\()docs/[^)#]+")


def generated_blocks() -> dict[str, str]:
    """Return the Markdown of each block by its name. Its links are relative to the repository's root."""
    with use_language("en"):
        return {
            **{f"settings, {section}": text for section, text in settings.markdown_by_section().items()},
            **{f"engine, {page}": text for page, text in engine_api.markdown_by_page().items()},
            "commands": commands.markdown(),
            "options of commands": commands.help_texts(),
            "error codes": error_codes.markdown(),
            "log events": log_events.markdown(),
            "roles": roles.markdown(),
            "routes": routes.markdown(),
            "what may change": what_may_change.markdown(),
        }


def stale_pages(root: Path, blocks: Mapping[str, str]) -> dict[Path, str]:
    """Return the correct text of each page that is out of date.

    Raises:
        ValueError: A marker names no block, or a block does not have exactly one pair of markers.
    """
    pages = {path: path.read_text("utf-8") for path in sorted((root / "docs").rglob("*.md"))}
    marked = [match["name"] for text in pages.values() for match in _BLOCK.finditer(text)]
    if wrong := sorted(name for name in {*blocks, *marked} if name not in blocks or marked.count(name) != 1):
        raise ValueError(f"Each block needs a generator and exactly one pair of markers in docs/. Check {wrong}.")
    filled = {path: _fill(text, path.parent.relative_to(root), blocks) for path, text in pages.items()}
    return {path: text for path, text in filled.items() if text != pages[path]}


def _fill(page: str, folder: Path, blocks: Mapping[str, str]) -> str:
    def replacement(marker: re.Match[str]) -> str:
        text = _with_links_from(folder, blocks[marker["name"]])
        return f"{marker[1]}\n{text.strip()}\n\n"

    return _BLOCK.sub(replacement, page)


def _with_links_from(folder: Path, text: str) -> str:
    return _LINK.sub(lambda link: Path(os.path.relpath(link[0], folder)).as_posix(), text)
