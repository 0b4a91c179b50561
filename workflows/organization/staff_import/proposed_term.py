"""Somebody in a position, as lines of a list say together, beside what the register has of it."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, field
from enum import StrEnum

from workflows.organization.staff_import.people_matching import Someone
from workflows.organization.staff_import.questions import Question
from workflows.organization.staff_import.reasons import Why
from workflows.organization.staff_import.register_snapshot import KnownTerm


class Change(StrEnum):
    """What the list says otherwise than the register."""

    NEW = "new"  # holds a position that the register does not know of
    ENDS = "ends"  # up to an earlier day
    GOES_ON = "goes_on"  # up to a later day, or for good
    TITLE = "title"  # the job is called otherwise


@dataclass(slots=True, eq=False)
class Term:
    """Somebody in a position, as lines of the list say together."""

    who: Someone
    position: str
    lines: list[int]
    start: dt.datetime | None
    """None: from now on."""
    end: dt.datetime | None
    title: str
    known: KnownTerm | None = None
    """What the register has of it."""
    follows: KnownTerm | None = None
    """Whom this one succeeds: what is left undone goes over."""
    gives_up: KnownTerm | None = None
    """What the same person holds there up to this one, by another job."""
    changes: tuple[Change, ...] = ()

    def written_from(self, today: dt.datetime) -> dt.datetime | None:
        """Return from when on a holding is to be written; None where the register has it already.

        Args:
            today: The moment at which the day has begun.
        """
        if Change.GOES_ON in self.changes and self.known and self.known.end:
            return max(self.known.end, today) if self.known.was_ended else self.known.end
        return (self.start or today) if Change.NEW in self.changes else None


@dataclass(slots=True)
class Terms:
    """What the list says of positions."""

    found: list[Term] = field(default_factory=list)
    ended: dict[int, dt.datetime] = field(default_factory=dict)
    """Holdings of others that end, because somebody follows."""
    settled: set[int] = field(default_factory=set)
    """Holdings of whom the list names elsewhere: somebody has said, or is asked, which of the two is right."""
    wrong: dict[int, Why] = field(default_factory=dict)
    questions: list[Question] = field(default_factory=list)
