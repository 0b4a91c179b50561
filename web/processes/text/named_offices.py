"""The offices that diagrams name, by their names: read once with the files, and kept for the request."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from flask import g, has_app_context

from web.core.composition import Reading
from web.core.text.areas import area_name
from workflows.organization.units import unit_names

_OFFICE: Final = re.compile(rb"@(TH-\d+-[A-Za-z0-9_-]+)")


def note_offices(read: Reading, files: Mapping[str, bytes]) -> dict[str, str]:
    """Return the names of the offices that these files name, by code; `unit_words` knows them from now on."""
    diagrams = (content for name, content in files.items() if name.endswith(".bpmn"))
    codes = {code.decode() for content in diagrams for code in _OFFICE.findall(content)}
    found = {code: names[0] for code, names in unit_names(read.session, codes).items()}
    if found:
        g.named_offices = g.get("named_offices", {}) | found
    return found


def unit_words(code: str) -> str:
    """Return the name of an office that was noted, else that of the area."""
    known: Mapping[str, str] = g.get("named_offices", {}) if has_app_context() else {}
    return known.get(code) or area_name(code)
