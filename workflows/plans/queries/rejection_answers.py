"""Reads a unit's answers to rejections and postponements.

The chosen outcome and the reason are stored only in the audit log of the plan's instance.
"""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT, ANSWERS_REJECTION

if TYPE_CHECKING:
    from engine import HistoryEntry, UnitOfWork

ANSWERS: Final = (ANSWERS_REJECTION, ANSWERS_POSTPONEMENT)
_MAX_AUDIT_ENTRIES: Final = 200  # enough, because few steps follow a rejection


def recent_task_completions(read: UnitOfWork, instance_id: str) -> list[HistoryEntry]:
    """Return the audit entries of an instance's most recently completed tasks, newest first."""
    return list(read.history.latest(instance_id, limit=_MAX_AUDIT_ENTRIES, kinds=("task_completed",)))


def answers_in(read: UnitOfWork, instance_id: str) -> list[HistoryEntry]:
    """Return the recent audit entries that answer a rejection or postponement, newest first."""
    return [entry for entry in recent_task_completions(read, instance_id) if entry.element_id in ANSWERS]


def explanation_since(read: UnitOfWork, instance_id: str, postponed_at: dt.datetime) -> str:
    """Return the unit's explanation after a postponement without remarks, or "" if it gave none."""
    answers = (
        entry
        for entry in answers_in(read, instance_id)
        if entry.element_id == ANSWERS_POSTPONEMENT and entry.at >= postponed_at
    )
    return next((str(entry.details.get("comment") or "") for entry in answers), "")


def answer_to_rejection(read: UnitOfWork, instance_id: str, *, recorded_in: str = "") -> HistoryEntry | None:
    """Return the unit's answer to a rejection, or None if it has not answered.

    `recorded_in` is the id of the task that recorded the rejection. Without it, the latest answer is returned.
    """
    answers = [entry for entry in answers_in(read, instance_id) if entry.element_id == ANSWERS_REJECTION]
    if recorded_in:
        answers = [entry for entry in reversed(answers) if int(str(entry.details["task"])) > int(recorded_in)]
    return next(iter(answers), None)
