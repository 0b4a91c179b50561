"""How a unit has answered a rejection or a postponement, in words."""

from __future__ import annotations

from web.core.composition import Reading
from web.text import labels
from workflows.plans.queries import PlanPage
from workflows.plans.queries.answers import ANSWERS, answers_in


def answers_to_rejections(read: Reading, page: PlanPage) -> dict[str, tuple[str, str]]:
    """Return the word and the reason of each answer, by its task."""
    run = page.summary.instance_id
    if run is None or all(step.element_id not in ANSWERS for step in page.steps):
        return {}
    return {
        str(one.details.get("task")): (labels.outcome_word(one.details), str(one.details.get("comment") or ""))
        for one in answers_in(read, str(run))
    }
