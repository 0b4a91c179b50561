"""The application's reasons why a completed task cannot be taken back."""

from __future__ import annotations

from enum import StrEnum

from saanphaen.engine import TaskFollowed


class FinalReason(StrEnum):
    """What a completion has done for good. Code that does it passes the reason to `engine.make_final`."""

    SIGNED = "signed"  # It signed, published or transferred something.
    SEALED = "sealed"  # It sealed an edition and sent it on.
    DECIDED = "decided"  # It recorded a body's decision.
    RECORDED = "recorded"  # It wrote other records that no inverse removes.


class Dependent(StrEnum):
    """The later work, outside the process instance, that depends on a completion."""

    AGENDA = "on_agenda"
    NEXT_TASK = "next_task_started"
    PREPARED = "next_task_prepared"
    RECORD = "record_used"


def built_on(dependent: Dependent) -> TaskFollowed:
    """Return the error with which an inverse or a listener refuses to reopen a task."""
    return TaskFollowed(None, kind=str(dependent))
