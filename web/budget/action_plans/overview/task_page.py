"""Shows planners who has not submitted proposals yet, and which requests conflict with another plan."""

from __future__ import annotations

from flask_login import current_user
from sqlalchemy import select

from saanphaen.engine import Task
from saanphaen.web.budget.action_plans.funding_conflicts import funding_conflicts
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.workflows.organization.assignees import ACTION_PLAN
from saanphaen.workflows.plans.content.ownership.assigned_parts import PROPOSE
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.models import PlanStep
from saanphaen.workflows.plans.states import StepState


def install_panels(panels: Panels) -> None:
    """Register the panel."""
    panels.contribute(_collection_panel, order=6, details=[])


def _collection_panel(read: Reading, task: Task) -> Contribution | None:
    if (
        task.process_id != ACTION_PLAN
        or task.ended_at
        or task.element_id not in {"close_collection", "rank", "correct"}
    ):
        return None
    document = find_document(read.session, task.business_key or "")
    if document is None or not may_draft(current_user, document):
        return None
    waiting = select(PlanStep.groups).filter_by(document_id=document.id, element_id=PROPOSE, state=StepState.OPEN)
    offices = directory().group_titles(read.session, read.session.scalars(waiting).all())
    content = get_working_content(read.session, document)
    conflicts = funding_conflicts(read, content)
    context = {"document_id": document.id, "offices": sorted(offices.values()), "conflicts": conflicts}
    return Contribution("action_plans/slots/collection.html", context)
