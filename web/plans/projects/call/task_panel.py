"""Shows the state of a call for projects on the tasks of its planners and offices."""

from __future__ import annotations

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.projects.call.page import find_call
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.organization.assignees import PROJECT_CALL
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.rules.process_contracts import COLLECT_PROPOSALS, PROVINCIAL_PLAN
from saanphaen.workflows.processes.bindings.binding import action_of


def call_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the numbers of sent and unsent drafts, with a link to them."""
    is_invitation = task.process_id == PROJECT_CALL
    if task.ended_at or not (is_invitation or action_of(read, PROVINCIAL_PLAN, task) == COLLECT_PROPOSALS):
        return None
    plan = find_document(read.session, text(task.variables, "plan") if is_invitation else task.business_key or "")
    call = find_call(read, plan) if plan else None
    if call is None or (is_invitation and call.position not in task.candidate_groups):
        return None
    context = {
        "place": call.place,
        "is_office": is_invitation,
        "request": text(task.variables, "request") if is_invitation else "",
        "sent": sum(draft.proposal is not None for draft in call.drafts),
        "unsent": sum(draft.is_unsent for draft in call.drafts),
        "awaited": len(call.awaited_offices),
    }
    return Contribution("projects/call/slots/call.html", context)
