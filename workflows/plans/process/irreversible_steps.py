"""The steps that cannot be undone, and that a person therefore confirms: signatures, publications and transfers."""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Task, UnitOfWork
from saanphaen.workflows.plans.editions.required_files import SIGNING_STEP_IDS
from saanphaen.workflows.processes.final_steps import FinalReason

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
    return _is_protected(task.form_id, task.element_id) and outcome != _POSTPONING_OUTCOME


def is_final(form_id: str | None, element_id: str, outcome: str | None) -> bool:
    """Return whether a step with this outcome has signed or published something. A signer's return has not."""
    return _is_protected(form_id, element_id) and outcome not in {_POSTPONING_OUTCOME, "return"}


def keep_signatures_final(session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG001
    """Prevent a signature, publication or transfer from being reopened (an engine listener)."""
    if isinstance(event, engine.events.TaskCompleted) and is_final(event.form_id, event.element_id, event.outcome):
        engine.make_final(session, FinalReason.SIGNED)


def _is_protected(form_id: str | None, element_id: str) -> bool:
    return form_id in _FORMS or element_id in _STEPS


def opens_work_for_others(uow: UnitOfWork) -> bool:
    """Return whether this transaction opened a task for someone else, whose first edit would prevent an undo."""
    opened = uow.tasks.named([event.task_id for event in uow.happened if isinstance(event, engine.events.TaskCreated)])
    return not all(task.is_offered_to(uow.actor.id, uow.actor.groups) for task in opened.values())
