"""Reads a unit's answers to rejections and postponements.

The chosen outcome and the reason are stored only in the audit log of the plan's instance.
"""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP, ANSWER_REJECTION_STEP

if TYPE_CHECKING:
    from saanphaen.engine import HistoryEntry, UnitOfWork

ANSWER_STEP_IDS: Final = (ANSWER_REJECTION_STEP, ANSWER_POSTPONEMENT_STEP)
_MAX_AUDIT_ENTRIES: Final = 200  # enough, because few steps follow a rejection


def recent_answer_entries(read: UnitOfWork, instance_id: str) -> list[HistoryEntry]:
    """Return the recent audit entries that answer a rejection or postponement, newest first."""
    completions = read.history.latest(instance_id, limit=_MAX_AUDIT_ENTRIES, kinds=("task_completed",))
    return [entry for entry in completions if entry.element_id in ANSWER_STEP_IDS]


def explanation_since(read: UnitOfWork, instance_id: str, postponed_at: dt.datetime) -> str:
    """Return the unit's explanation after a postponement without remarks, or "" if it gave none."""
    answers = (
        entry
        for entry in recent_answer_entries(read, instance_id)
        if entry.element_id == ANSWER_POSTPONEMENT_STEP and entry.at >= postponed_at
    )
    return next((str(entry.details.get("comment") or "") for entry in answers), "")


def answer_to_rejection(read: UnitOfWork, instance_id: str, *, recorded_in: str = "") -> HistoryEntry | None:
    """Return the unit's answer to a rejection, or None if it has not answered.

    `recorded_in` is the id of the task that recorded the rejection. Without it, the latest answer is returned.
    """
    answers = [entry for entry in recent_answer_entries(read, instance_id) if entry.element_id == ANSWER_REJECTION_STEP]
    if recorded_in:
        answers = [entry for entry in reversed(answers) if int(str(entry.details["task"])) > int(recorded_in)]
    return next(iter(answers), None)
