"""The appointments that a staff list proposes, each compared with the register."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, field
from enum import StrEnum

from saanphaen.workflows.organization.staff_import.people_matching import ListedPerson
from saanphaen.workflows.organization.staff_import.questions import StaffImportQuestion
from saanphaen.workflows.organization.staff_import.reasons import LineIssue
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm


class AppointmentChangeKind(StrEnum):
    """How a proposed appointment differs from the register."""

    NEW = "new"  # The appointment is not in the register.
    STARTS = "starts"  # It starts on another day.
    ENDS = "ends"  # It ends earlier.
    GOES_ON = "goes_on"  # It ends later, or has no end.
    TITLE = "title"  # The job title differs.


@dataclass(frozen=True, slots=True)
class StartCorrection:
    """A new start for a registered appointment."""

    appointment: KnownTerm
    start: dt.datetime
    predecessor: KnownTerm | None = None
    """The appointment that continues until the later start."""


@dataclass(slots=True, eq=False)
class ProposedTerm:
    """A person's appointment to a position, combined from one or more lines of the list."""

    who: ListedPerson
    position: str
    lines: list[int]
    start: dt.datetime | None
    """The start, or None to start today."""
    end: dt.datetime | None
    title: str
    known: KnownTerm | None = None
    """The matching appointment in the register."""
    follows: KnownTerm | None = None
    """The predecessor's appointment, whose open tasks pass to this one."""
    gives_up: KnownTerm | None = None
    """The same person's previous appointment, which ends when this one starts."""
    start_correction: StartCorrection | None = None
    changes: tuple[AppointmentChangeKind, ...] = ()

    def new_appointment_start(self, today: dt.datetime) -> dt.datetime | None:
        """Return the start of the appointment to create, or None if the register already has it.

        Args:
            today: The start of the current day.
        """
        if AppointmentChangeKind.GOES_ON in self.changes and self.known and self.known.end:
            returns_today = self.known.was_ended and (self.end is None or self.end > today)
            return max(self.known.end, today) if returns_today else self.known.end
        return (self.start or today) if AppointmentChangeKind.NEW in self.changes else None


@dataclass(slots=True)
class ProposedTerms:
    """The appointments that a list proposes, with the rejected lines and the questions."""

    appointments: list[ProposedTerm] = field(default_factory=list)
    ended: dict[int, dt.datetime] = field(default_factory=dict)
    """The new end of each appointment that ends because the list names a successor."""
    disputed_ids: set[int] = field(default_factory=set)
    """Appointments whose holder the list has in another position. The user decides which position is right."""
    rejected_lines: dict[int, LineIssue] = field(default_factory=dict)
    questions: list[StaffImportQuestion] = field(default_factory=list)

    def end_at(self, outgoing: ProposedTerm | KnownTerm, moment: dt.datetime) -> None:
        """End a listed or registered term at a moment, unless it ends earlier."""
        if isinstance(outgoing, ProposedTerm):
            outgoing.end = min(outgoing.end or moment, moment)
        elif outgoing.end is None or outgoing.end > moment:
            self.ended[outgoing.id] = min(self.ended.get(outgoing.id, moment), moment)
