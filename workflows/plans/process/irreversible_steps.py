"""The steps that cannot be undone, and that a person therefore confirms: signatures, publications and transfers."""

from __future__ import annotations

from typing import Final

import engine
from engine import Task, UnitOfWork
from workflows.plans.editions.required_files import SIGNING_STEP_IDS

# A step is recognised by its form or by its ID, so that it stays protected when an office replaces one of them.
_FORMS: Final = frozenset(
    {
        "change-transfer",
        "consultation-publish",
        "consultation-sign",
        "cycle-announced",
        "cycle-circular",
        "meeting-sign",
        "piece-publish",
        "piece-sign",
        "plan-announce",
        "plan-sign",
        "plan-sign-unchanged",
        "review-circular",
    }
)
_STEPS: Final = SIGNING_STEP_IDS | {"announce", "publish_answers", "sign_invitation"}
_POSTPONING_OUTCOME: Final = "amend"  # the outcome that postpones a publication


def is_irreversible(task: Task, outcome: str | None) -> bool:
    """Return whether completing a task with this outcome decides on a signature or publishes something."""
    return (task.form_id in _FORMS or task.element_id in _STEPS) and outcome != _POSTPONING_OUTCOME


def opens_work_for_others(uow: UnitOfWork) -> bool:
    """Return whether this transaction opened a task for someone else, whose first edit would prevent an undo."""
    opened = uow.tasks.named([event.task_id for event in uow.happened if isinstance(event, engine.events.TaskCreated)])
    return not all(task.is_offered_to(uow.actor.id, uow.actor.groups) for task in opened.values())
