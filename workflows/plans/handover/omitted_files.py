"""Handles files that the signing step requires and a plan lacks.

Whoever submits the plan to its signer must explain why they are missing.

An API client sends the reason as `missing_files_reason`. Otherwise the signer must give it.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.plans.editions.required_files import (
    ACTION_PLAN_RESOLUTION_STEP,
    COMMITTEE_STEP,
    SIGN_SUBMISSION_STEP,
    Demand,
    RequiredFilesMissing,
    SendingStep,
    missing_files_at_step,
    signing_step_for,
)
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.records import SENDINGS
from saanphaen.workflows.plans.rules.steps import CORRECT_PLAN_STEP
from saanphaen.workflows.plans.states import FileRole

OMISSION_REASON: Final = "missing_files_reason"
"""The task variable that holds the explanation."""
BEFORE_SIGNATURE: Final = frozenset(
    SendingStep(process, element)
    for process in ("provincial-plan", "cluster-plan")
    for element in (COMMITTEE_STEP, CORRECT_PLAN_STEP)
) | {ACTION_PLAN_RESOLUTION_STEP}


def files_to_explain(session: Session, document: Document, edition: Edition | None) -> list[FileRole]:
    """Return the missing file roles for which the signing step accepts a reason."""
    missing = missing_files_at_step(session, signing_step_for(document), document, edition)
    return [role for role, demand in missing.items() if demand is Demand.REASON]


def explained_files(
    session: Session, document: Document, edition: Edition, event: engine.events.TaskCompleted
) -> list[FileRole]:
    """Return the missing file roles that a completed task explains.

    A client that does not send the variable is accepted. It must give the reason at the signing step instead.

    Raises:
        RequiredFilesMissing: The edition goes to its signer without some files, and the reason was left empty.
    """
    if OMISSION_REASON not in event.variables:
        return []
    missing = files_to_explain(session, document, edition)
    if text(event.variables, OMISSION_REASON):
        return missing
    # A substantial correction goes back to consultation, so it does not reach the signer yet.
    is_consulted_again = event.element_id == CORRECT_PLAN_STEP and event.variables.get("substance_changed") is True
    if missing and (event.process_id, event.element_id) in BEFORE_SIGNATURE and not is_consulted_again:
        raise RequiredFilesMissing(dict.fromkeys(missing, Demand.REASON), document.level)
    return []


def previous_omission_reason(session: Session, document: Document, edition: Edition) -> str:
    """Return the reason from the last submission, if it covers all the files that the edition still lacks.

    The result is empty if that submission was of another edition, or if a further file has become necessary since.
    """
    missing = files_to_explain(session, document, edition)
    if not missing:
        return ""
    sendings = reversed(SENDINGS.of(session, document.id))
    # The signer's own submission is skipped, because the reason comes from whoever submitted the plan to the signer.
    last = next((sending for sending in sendings if sending.element_id != SIGN_SUBMISSION_STEP), None)
    if last is None or last.edition_number != edition.number:
        return ""
    return last.reason if set(last.missing.split(",")).issuperset(missing) else ""
