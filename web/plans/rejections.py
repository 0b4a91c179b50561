"""How a unit has answered a rejection or a postponement: its word and its reason, which only the run keeps."""

from __future__ import annotations

from typing import Final

from web.core.composition import Reading
from web.text import labels
from workflows.plans.queries import PlanPage
from workflows.plans.steps import ANSWERS_POSTPONEMENT, ANSWERS_REJECTION

_ANSWERS: Final = (ANSWERS_REJECTION, ANSWERS_POSTPONEMENT)
_LAST_STEPS: Final = 200  # few follow a rejection


def answers_to_rejections(read: Reading, page: PlanPage) -> dict[str, tuple[str, str]]:
    """Return the word and the reason of each answer, by its task."""
    run = page.summary.instance_id
    if run is None or all(step.element_id not in _ANSWERS for step in page.steps):
        return {}
    return {
        str(one.details.get("task")): (labels.outcome_word(one.details), str(one.details.get("comment") or ""))
        for one in read.history.latest(str(run), limit=_LAST_STEPS, kinds=("task_completed",))
        if one.element_id in _ANSWERS
    }
