"""Explains to the signer of a plan where its covering letter comes from, and which corrections it carries."""

from __future__ import annotations

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.correction_notes import describe_corrections_for_staff
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.dispatch import dispatch_instruction
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.documents.official_letters.decision_facts import find_cited_decision
from saanphaen.workflows.plans.documents.official_letters.printing import letters_of_task
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.required_files import SIGNING_STEP_IDS
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.rules.correction_notes import corrected_keys, original_of_decision


def covering_letter_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the explanation for an open signature task."""
    is_open_signature = task.element_id in SIGNING_STEP_IDS and task.ended_at is None
    document = find_document(read.session, task.business_key or "") if is_open_signature else None
    if document is None:
        return None
    # If the national reviewers do not use this installation, the office must send the letter itself.
    dispatch = dispatch_instruction(task.due_at) if served_unit_code(read.session) != NATION else ""
    corrections = _resolution_corrections(read, document, task)
    return Contribution("plans/slots/covering.html", {"dispatch": dispatch, "corrections": corrections})


def _resolution_corrections(read: Reading, document: Document, task: Task) -> list[str]:
    """Describe the correction notes on the resolution that the task's letter cites."""
    if not any(corrected_keys(read.session).values()):
        return []
    letter = next(letters_of_task(read, document, task), None)
    if letter is None or (decision := find_cited_decision(read, letter)) is None:
        return []
    return describe_corrections_for_staff(read, *original_of_decision(read.session, decision))
