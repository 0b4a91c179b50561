"""Why a line of a list is not taken, or what is to be known about it: told at its cell, in codes that pages word."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum


class Reason(StrEnum):
    """What is wrong, or worth knowing."""

    ACTING = "acting"  # somebody only acts in the position: that takes an order
    ALONE = "alone"  # one person at a time, and somebody else was chosen
    CLOSED = "closed"  # the office is closed
    ELSEWHERE = "elsewhere"  # an office of another province
    KNOWN_EMAIL = "known_email"  # of somebody else in the register
    HELD = "held"  # somebody else held the position in that past time
    LEFT_OUT = "left_out"  # somebody said so
    NO_NAME = "no_name"
    NO_OFFICE = "no_office"
    NOT_YOURS = "not_yours"  # who imports may not say who holds this position
    OPEN = "open"  # a question about it is not answered
    OVER = "over"  # it has ended, and nobody says when it began
    PERIOD = "period"  # it ends before it begins
    SHARED_EMAIL = "shared_email"  # of another person in the list
    UNREADABLE = "unreadable"  # what stands in the cell


@dataclass(frozen=True, slots=True)
class Why:
    """One thing about a line."""

    reason: Reason
    field: str = ""
    """The column: name, position, unit, email, from, to."""
    text: str = ""
    """What stands there, or what it collides with."""
    line: int | None = None
    """The other line that it is about, counted from 0."""
