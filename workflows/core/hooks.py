"""Hooks, through which an area calls code of a higher area without importing it.

An area is a feature package, such as plans or budget. Areas are layered, and one may import only those below it.

The lower area defines a `Hook` beside the code that calls it. The higher area lists `HOOK.provided_by(...)` in its
declaration. `workflows.install` connects the two for the whole process, and `web.create_app` does so for the pages.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Generic, TypeVar

Implementation = TypeVar("Implementation")


class Hook(Generic[Implementation]):
    """A typed place for one implementation, which is usually a function."""

    def __init__(self, name: str) -> None:
        self.name = name
        self._implementation: Implementation | None = None

    def provided_by(self, implementation: Implementation) -> Provider[Implementation]:
        """Pair this hook with its implementation, for the declaration of an area."""
        return Provider(self, implementation)

    def connect(self, implementation: Implementation) -> None:
        """Use this implementation from now on."""
        self._implementation = implementation

    def find(self) -> Implementation | None:
        """Return the implementation, or None in a program that has not imported `workflows.install`."""
        return self._implementation

    def get(self) -> Implementation:
        """Return the implementation.

        Raises:
            LookupError: Nothing provides the hook.
        """
        if self._implementation is None:
            raise LookupError(
                f"Expected an area to provide the hook {self.name!r}, but none does. Import workflows.install first."
            )
        return self._implementation


@dataclass(frozen=True)
class Provider(Generic[Implementation]):
    """A hook and the implementation that an area provides for it."""

    hook: Hook[Implementation]
    implementation: Implementation
