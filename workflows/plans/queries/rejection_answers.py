"""How a unit has answered rejections and postponements: only the history of its run keeps the word and the reason."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT, ANSWERS_REJECTION

if TYPE_CHECKING:
    from engine import HistoryEntry, UnitOfWork

ANSWERS: Final = (ANSWERS_REJECTION, ANSWERS_POSTPONEMENT)
_LAST_STEPS: Final = 200  # few follow a rejection


def done_in(read: UnitOfWork, run: str) -> list[HistoryEntry]:
    """Return the last steps that were done in the run of a plan, the latest first."""
    return list(read.history.latest(run, limit=_LAST_STEPS, kinds=("task_completed",)))


def answers_in(read: UnitOfWork, run: str) -> list[HistoryEntry]:
    """Return the answers among them."""
    return [one for one in done_in(read, run) if one.element_id in ANSWERS]


def explanation_since(read: UnitOfWork, run: str, postponed_at: dt.datetime) -> str:
    """Return what a unit has written to a postponement that had no remarks; empty where nothing."""
    found = (one for one in answers_in(read, run) if one.element_id == ANSWERS_POSTPONEMENT and one.at >= postponed_at)
    return next((str(one.details.get("comment") or "") for one in found), "")


def answer_to_rejection(read: UnitOfWork, run: str, *, recorded_in: str = "") -> HistoryEntry | None:
    """Return the answer to the rejection that a task has recorded, else to the last; None while there is none."""
    found = [one for one in answers_in(read, run) if one.element_id == ANSWERS_REJECTION]
    if recorded_in:
        found = [one for one in reversed(found) if int(str(one.details["task"])) > int(recorded_in)]
    return next(iter(found), None)
