"""The states of a deadline and the kinds of event in its history."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class DeadlineState(StrEnum):
    """The state of a deadline. An overdue one is still running, because it may yet be extended."""

    RUNNING = "running"
    PAUSED = "paused"  # Paused by an official order.
    MET = "met"  # The task was completed by its due date.
    MISSED = "missed"  # The task was completed after its due date.
    CANCELLED = "cancelled"  # The task was no longer needed.


class DeadlineEventKind(StrEnum):
    """The kinds of event in a deadline's history."""

    OPENED = "opened"
    MOVED = "moved"
    PAUSED = "paused"
    RESUMED = "resumed"
    BEGUN_AGAIN = "begun_again"  # A repair restarted the step, and the due date stays.
    REOPENED = "reopened"  # The end of the task was undone, and the due date stays.
    LEVEL = "rung"  # An escalation level was triggered.
    REMINDED = "reminded"  # Somebody sent a reminder from the deadline board.
    EXPLAINED = "explained"  # The unit explained why it is late.
    REMARKED = "remarked"  # A superior of the unit added a remark.
    ACTION = "deed"  # An escalation level ran an action other than a notification.
    MET = "met"
    MISSED = "missed"
    CANCELLED = "cancelled"


TASK_OPENED: Final = "task_created"
"""The event that starts a deadline when its task is created."""
DUE_DATE_ASSIGNED: Final = "task_due_changed"
"""The event that starts a deadline for a task that had no due date before."""
