"""Added steps that send a plan back: no decision keeps that, but its path does."""

from __future__ import annotations

from typing import Final

from sqlalchemy.orm import Session

from workflows.organization.bodies import Outcome
from workflows.plans.editions.lifecycle import drafters_of
from workflows.plans.editions.required_files import AMENDING, DECIDING, SENDING_STEPS
from workflows.plans.models import Document, Step
from workflows.plans.records import STEPS
from workflows.plans.states import StepState
from workflows.processes.definitions import stages

_WRITING: Final = frozenset(SENDING_STEPS) - {AMENDING}
_PROCESSES: Final = frozenset(step.process_id for step in SENDING_STEPS)


def is_added(process_id: str, element_id: str) -> bool:
    """Tell whether a step is none of the shipped diagrams."""
    return (process_id, element_id) not in stages()


def has_returned(step: Step, following: Step | None, *, was_sent: bool) -> bool:
    """Tell whether it was chosen to send the plan back: by that name, or by one that led an edition to its writers."""
    is_own_word = step.outcome not in {None, Outcome.APPROVE}
    return step.outcome == Outcome.RETURN or (is_own_word and was_sent and _led_to_writers(step, following))


def is_sent_back(session: Session, document: Document) -> bool:
    """Tell whether an added step has sent the plan back since its writers last sent it on.

    It has where its outcome is a return, and, whatever its answers are called, where it led straight to the writers.
    """
    following: Step | None = None
    is_back = False
    for step in reversed(STEPS.of(session, document.id)):
        if step.state == StepState.DONE:
            if (step.process_id, step.element_id) in SENDING_STEPS:
                return is_back
            if _checks(step, document):
                is_back |= step.outcome == Outcome.RETURN or _led_to_writers(step, following)
        following = step
    return False


def _checks(step: Step, document: Document) -> bool:
    """Tell whether it may be a check whose word no decision records; the writers check their plan by a return only."""
    is_own = drafters_of(document) in step.groups.split(",") and step.outcome != Outcome.RETURN
    return step.process_id in _PROCESSES and step.element_id not in DECIDING and not is_own


def _led_to_writers(step: Step, following: Step | None) -> bool:
    if following is None or (following.process_id, following.element_id) not in _WRITING:
        return False
    return following.process_id == step.process_id and following.opened_at == step.done_at
