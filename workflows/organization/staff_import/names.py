"""Names of persons as they are compared: titles, blanks and marks do not make another person."""

from __future__ import annotations

from dataclasses import dataclass
from functools import lru_cache

from engine import fold
from workflows.core.thai import canonical
from workflows.imports.readers.values.name_titles import split_title


@dataclass(frozen=True, slots=True)
class NameKey:
    """A name without its title, in one way to write it."""

    given: str
    family: str


@lru_cache(maxsize=50_000)
def name_key(name: str) -> NameKey:
    """Return what two ways to write a name have in common."""
    given, _blank, family = fold(split_title(canonical(name))[1]).partition(" ")
    return NameKey(given, family.replace(" ", ""))
