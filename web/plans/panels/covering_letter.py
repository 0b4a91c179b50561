"""Explains to the signer of a plan where its covering letter comes from."""

from __future__ import annotations

from engine import Task
from web.core.composition import Reading
from web.core.task_panels.slots import Contribution
from web.core.text.dispatch import dispatch_instruction
from workflows.organization.geography import NATION
from workflows.organization.structure.installation_scope import served_unit_code
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.editions.required_files import SIGNING_STEP_IDS


def covering_letter_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the explanation for an open signature task."""
    is_open_signature = task.element_id in SIGNING_STEP_IDS and task.ended_at is None
    document = find_document(read.session, task.business_key or "") if is_open_signature else None
    if document is None:
        return None
    # If the national reviewers do not use this installation, the office must send the letter itself.
    dispatch = dispatch_instruction(task.due_at) if served_unit_code(read.session) != NATION else ""
    return Contribution("plans/slots/covering.html", {"dispatch": dispatch})
