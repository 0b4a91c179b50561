"""The facts and concerns with which a task page or a plan page begins. `macros/briefing.html` renders them."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import Final

MAX_FACTS: Final = 5


class Severity(StrEnum):
    """How serious a concern is, the most serious first."""

    BLOCKING = "blocking"  # The work cannot go forward, or its record is invalid. It is never collapsed.
    WARNING = "warning"  # It may change the reader's decision.
    NOTE = "note"


@dataclass(frozen=True, slots=True)
class Fact:
    """One line that the reader must know. Plain text is escaped; `code` becomes the attribute `data-CODE`."""

    text: str
    url: str = ""
    code: str = ""
    label: str = ""  # It precedes the text in the summary beside a document.
    needs_label: bool = False  # The text is unclear without its label, so every page shows that.

    @property
    def has_answers(self) -> bool:
        """Whether the fact shows what was entered in an earlier step. Templates begin such codes with `answers-`."""
        return self.code.startswith("answers-")


@dataclass(frozen=True, slots=True)
class Concern:
    """Something that the reader should fix or weigh. `url` leads to where they can do that."""

    severity: Severity
    text: str
    url: str = ""
    code: str = ""

    @property
    def rank(self) -> int:
        """The sort key that puts the most serious concern first."""
        return list(Severity).index(self.severity)
