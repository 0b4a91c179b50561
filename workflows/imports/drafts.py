"""Stores what a user has entered on a preview, so that it survives reading the file again."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.store import ParsedFile, options_of


def draft_of(stored: StoredImport) -> dict[str, Any]:
    """Return the saved entries of a preview."""
    return dict(options_of(stored).get("draft", {}))


def update_draft(stored: StoredImport, **entries: object) -> None:
    """Replace some of the user's saved entries."""
    stored.options = dump(options_of(stored) | {"draft": draft_of(stored) | entries})


def with_draft(parsed: ParsedFile, draft: Mapping[str, Any]) -> ParsedFile:
    """Return a parsed file with the saved entries added to its options."""
    return replace(parsed, options={**parsed.options, "draft": draft}) if draft else parsed


def record_keys(places: Iterable[RowLocation]) -> list[str]:
    """Identify records by their place in the file. A correction can change their text and their index in the list."""
    seen = Counter[RowLocation]()
    keys = []
    for place in places:
        seen[place] += 1
        keys.append(hashlib.sha256(ascii((place.sheet, place.row, seen[place])).encode()).hexdigest()[:16])
    return keys
