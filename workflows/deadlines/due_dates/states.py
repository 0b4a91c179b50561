"""The states of a clock, the lines of its history, and the rules by which a due date is counted."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class ClockState(StrEnum):
    """Where a clock stands. An open clock whose due date has passed is running still: it may yet be extended."""

    RUNNING = "running"
    PAUSED = "paused"  # by an order
    MET = "met"  # done by its due date
    MISSED = "missed"  # done after it
    CANCELLED = "cancelled"  # the task was no longer needed


class ClockEventKind(StrEnum):
    """What happened to a clock."""

    OPENED = "opened"
    MOVED = "moved"
    PAUSED = "paused"
    RESUMED = "resumed"
    BEGUN_AGAIN = "begun_again"  # its step begins anew by a repair, and the due date stays
    REOPENED = "reopened"  # what had ended its task was taken back, and the due date stays
    RUNG = "rung"
    REMINDED = "reminded"  # by hand, from the deadline board
    EXPLAINED = "explained"  # the unit said why it is late
    REMARKED = "remarked"  # somebody above it added something
    DEED = "deed"  # something that a rung did beside telling people
    MET = "met"
    MISSED = "missed"
    CANCELLED = "cancelled"


TASK_OPENED: Final = "task_created"
"""The event that starts a clock: its task waits for somebody."""
DUE_GIVEN: Final = "task_due_changed"
"""The event that starts a clock of a task that had no due date before."""
