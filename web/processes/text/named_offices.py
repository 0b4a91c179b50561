"""Loads the names of the offices that diagrams mention, and caches them for the request."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from flask import g, has_app_context

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.areas import area_name
from saanphaen.workflows.organization.units import unit_names

_OFFICE: Final = re.compile(rb"@(TH-\d+-[A-Za-z0-9_-]+)")


def load_office_names(read: Reading, files: Mapping[str, bytes]) -> dict[str, str]:
    """Return the names of the offices in these files by code, and cache them for `office_or_area_name`."""
    diagrams = (content for name, content in files.items() if name.lower().endswith(".bpmn"))
    codes = {code.decode() for content in diagrams for code in _OFFICE.findall(content)}
    office_names = {code: names[0] for code, names in unit_names(read.session, codes).items()}
    if office_names:
        g.named_offices = g.get("named_offices", {}) | office_names
    return office_names


def office_or_area_name(code: str) -> str:
    """Return the cached name of an office, or else the name of the area with this code."""
    office_names: Mapping[str, str] = g.get("named_offices", {}) if has_app_context() else {}
    return office_names.get(code) or area_name(code)
