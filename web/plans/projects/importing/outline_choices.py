"""What a user has decided about the outline of a Word document, as stored with its preview."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.formats.docx.passages import Text
from saanphaen.workflows.imports.readers.kinds.word_documents.outline import lookalikes, with_levels
from saanphaen.workflows.imports.store import options_of


@dataclass(frozen=True, slots=True)
class OutlineChoices:
    """Heading levels by position, and whether the user has confirmed the outline."""

    levels: Mapping[int, int]  # those that differ from the document's own
    former_levels: Mapping[int, int]  # of the lines that were changed last, whose lookalikes the preview offers
    is_confirmed: bool

    @classmethod
    def of(cls, stored: StoredImport) -> OutlineChoices:
        """Return the choices of a stored preview."""
        options = options_of(stored)
        return cls(
            dict(options.get("levels", ())), dict(options.get("former_levels", ())), bool(options.get("confirmed"))
        )

    def as_options(self) -> dict[str, Any]:
        """Return the choices as the options of a stored import."""
        return {
            "levels": list(self.levels.items()),
            "former_levels": list(self.former_levels.items()),
            "confirmed": self.is_confirmed,
        }

    def is_open(self, original: Text) -> bool:
        """Return whether the import waits for the user to confirm the outline."""
        return original.needs_confirmation and not self.is_confirmed

    def updated(self, original: Text, entries: Mapping[str, str], *, like: str, confirms: bool) -> OutlineChoices:
        """Return the choices after the form was sent. A level that the form omits stays as it was.

        `like` is the position of a changed line whose lookalikes get its level, or an empty string.
        """
        own = {position: passage.level for position, passage in enumerate(original.passages, 1)}
        shown = own | dict(self.levels)
        changes = {
            position: int(entry)
            for position, level in shown.items()
            if re.fullmatch("[0-9]", entry := entries.get(str(position), "")) and int(entry) != level
        }
        chosen = shown | changes
        former_levels = {position: shown[position] for position in changes}
        if like:
            for position, others in lookalikes(with_levels(original, self.levels), self.former_levels).items():
                if str(position) == like:
                    chosen |= {other: chosen[position] for other in others if other not in changes}
        if like or not changes:
            former_levels = {**self.former_levels, **former_levels}
        levels = {position: level for position, level in chosen.items() if level != own[position]}
        return OutlineChoices(levels, former_levels, self.is_confirmed or confirms)
