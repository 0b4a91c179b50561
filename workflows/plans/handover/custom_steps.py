"""Detects that a custom step returned a plan to its planners for changes.

A custom step is one that an administrator added to a built-in process. It records no decision, so the step history is
used.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.editions.required_files import AMEND_DRAFT_STEP, SENDING_STEPS, UNIT_DECISION_STEPS
from saanphaen.workflows.plans.models import Document, PlanStep
from saanphaen.workflows.plans.records import STEPS
from saanphaen.workflows.plans.states import StepState
from saanphaen.workflows.processes.definitions import stages

_DRAFTING_STEPS: Final = frozenset(SENDING_STEPS) - {AMEND_DRAFT_STEP}
_PROCESSES: Final = frozenset(step.process_id for step in SENDING_STEPS)


def is_custom_step(process_id: str, element_id: str) -> bool:
    """Return whether a step is absent from the built-in diagrams."""
    return (process_id, element_id) not in stages()


def has_returned(step: PlanStep, following: PlanStep | None, *, was_sent: bool) -> bool:
    """Return whether a step returned the plan.

    It did if its outcome is a return, or if a custom outcome led a submitted edition straight back to the planners.
    """
    is_custom_outcome = step.outcome not in {None, DecisionOutcome.APPROVE}
    return step.outcome == DecisionOutcome.RETURN or (
        is_custom_outcome and was_sent and _led_to_drafting(step, following)
    )


def is_sent_back(session: Session, document: Document) -> bool:
    """Return whether a custom step has returned the plan since the planners last submitted it.

    A step counts if its outcome is a return, or if it led straight to a drafting step, whatever its outcome.
    """
    following: PlanStep | None = None
    was_returned = False
    for step in reversed(STEPS.of(session, document.id)):
        if step.state == StepState.DONE and not step.discarded:
            if (step.process_id, step.element_id) in SENDING_STEPS:
                return was_returned
            if _may_be_custom_review(step, document):
                was_returned |= step.outcome == DecisionOutcome.RETURN or _led_to_drafting(step, following)
        following = step
    return False


def _may_be_custom_review(step: PlanStep, document: Document) -> bool:
    """Return whether a step may be a review that records no decision.

    A step of the planners themselves counts only if its outcome is a return.
    """
    is_planners_work = planner_group_of(document) in step.groups.split(",") and step.outcome != DecisionOutcome.RETURN
    return step.process_id in _PROCESSES and step.element_id not in UNIT_DECISION_STEPS and not is_planners_work


def _led_to_drafting(step: PlanStep, following: PlanStep | None) -> bool:
    """Return whether completing `step` immediately opened a drafting step of the same process."""
    if following is None or (following.process_id, following.element_id) not in _DRAFTING_STEPS:
        return False
    return following.process_id == step.process_id and following.opened_at == step.done_at
