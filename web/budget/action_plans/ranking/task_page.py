"""Shows an action plan's ranked list on the tasks that rank, sign or review it."""

from __future__ import annotations

from saanphaen.engine import Task
from saanphaen.web.budget.action_plans.funding_conflicts import funding_conflicts
from saanphaen.web.budget.action_plans.ranking.page import RankedListView
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.attachments.read_permissions import readable_contents
from saanphaen.web.plans.working_copy import reads_working_copy
from saanphaen.web.processes.instances.earlier_answers import added_steps
from saanphaen.workflows.budget.action_plans.ranking.commands import RANKING_STEPS
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.storage.cache import get_sealed_content, get_working_content
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.handover.shown_edition import choose_version
from saanphaen.workflows.plans.schedule.cycles import find_cycle
from saanphaen.workflows.plans.states import EditionState, is_action_key

_TEMPLATE = "action_plans/ranking/slots/list.html"


def install_panels(panels: Panels) -> None:
    """Add the list to task pages."""
    panels.contribute(_ranked_list_panel, order=5, details=["documents"])


def _ranked_list_panel(read: Reading, task: Task) -> Contribution | None:
    if not task.business_key or not is_action_key(task.business_key):
        return None
    task_editions = editions_for_task(read.session, task)
    if len(task_editions) > 1 and (cycle := find_cycle(read.session, task.business_key)):
        return Contribution(_TEMPLATE, {"cycle_id": cycle.id, "views": ()})
    document = find_document(read.session, next(iter(task_editions), task.business_key))
    is_ranking = task.ended_at is None and task.element_id in RANKING_STEPS
    is_added_step = _is_open_added_step(read, task)
    if document is None or not (task_editions or is_ranking or is_added_step):
        return None
    readable = {edition.number: (edition, file) for edition, file in readable_contents(read, document)}
    number = task_editions.get(document.plan_key) or min(
        max(readable, default=0), choose_version(read.session, document).number
    )
    if number not in readable:
        return None
    edition, file = readable[number]
    sealed_edition = None if edition.state == EditionState.DRAFT else number
    try:
        content = (
            get_sealed_content(read.session, file) if sealed_edition else get_working_content(read.session, document)
        )
    except SealBroken:  # The task page reports damaged files itself.
        return None
    views = [
        RankedListView(read, document, content, sealed_edition, ministries=ministries) for ministries in (False, True)
    ]
    shows_conflicts = is_added_step and reads_working_copy(read, document)
    conflicts = funding_conflicts(read, content) if shows_conflicts else []
    context = {"views": views, "is_ranking": is_ranking, "document_id": document.id, "conflicts": conflicts}
    return Contribution(_TEMPLATE, context)


def _is_open_added_step(read: Reading, task: Task) -> bool:
    """Return whether the task is open and belongs to a step that the office added, such as an approval."""
    return task.ended_at is None and task.element_id in added_steps(read.deployments.process(task.definition_id))
