"""Normalises people's names for comparison, ignoring titles, spaces and diacritics."""

from __future__ import annotations

from dataclasses import dataclass
from functools import lru_cache

from saanphaen.engine import fold
from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.core.thai import canonical


@dataclass(frozen=True, slots=True)
class NameKey:
    """A normalised given name and family name, without the title."""

    given: str
    family: str


@lru_cache(maxsize=50_000)
def name_key(name: str) -> NameKey:
    """Return the key under which different spellings of one name are equal."""
    given_name, _space, family_name = fold(split_title(canonical(name))[1]).partition(" ")
    return NameKey(given_name, family_name.replace(" ", ""))
