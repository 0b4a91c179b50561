"""Codes for why a line of a staff list is rejected or has a note. The web layer translates them."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum


class StaffImportReason(StrEnum):
    """The reason for a rejection or a note."""

    ACTING = "acting"  # The person only acts in the position, which requires an acting order.
    ALONE = "alone"  # The position allows one holder, and somebody else was chosen.
    CLOSED = "closed"  # The office is closed.
    ELSEWHERE = "elsewhere"  # The office is in another province.
    KNOWN_EMAIL = "known_email"  # Somebody else in the register has the email address.
    HELD = "held"  # Somebody else held the position in that past period.
    LEFT_OUT = "left_out"  # The user chose to skip the line.
    NATIONAL = "national"  # The list of a province or cluster names a national or regional body.
    NO_NAME = "no_name"
    NO_OFFICE = "no_office"
    NOT_YOURS = "not_yours"  # The importer may not appoint people to this position.
    OPEN = "open"  # A question about the line is unanswered.
    OUTSIDE_CLUSTER = "outside_cluster"  # A cluster's list names somebody who works at another office.
    OVER = "over"  # The appointment has ended, and the list gives no start.
    PERIOD = "period"  # The appointment ends before it begins.
    SHARED_EMAIL = "shared_email"  # Another person in the list has the email address.
    UNREADABLE = "unreadable"  # A cell cannot be read.
    WORDED = "worded"  # The text is the whole reason.


@dataclass(frozen=True, slots=True)
class LineIssue:
    """A rejection or note about one line."""

    reason: StaffImportReason
    field: str = ""
    """The column: name, position, unit, email, from, to."""
    text: str = ""
    """The text of the cell, or the value that it conflicts with."""
    line: int | None = None
    """The zero-based number of the other line that is involved."""
