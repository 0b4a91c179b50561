"""Gives a diagram's conditions the total that its plan requests."""

from __future__ import annotations

from saanphaen.engine import HandlerContext
from saanphaen.workflows.core.form_values import number, text
from saanphaen.workflows.core.job_types import PLAN_TOTAL
from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.projects.budget_totals import project_budget
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.sealing import find_content_file, read_content_bytes
from saanphaen.workflows.plans.editions.lifecycle import find_edition, get_document
from saanphaen.workflows.plans.states import EditionState


def read_plan_facts(context: HandlerContext) -> dict[str, object]:
    """Return the plan's total in baht, or None if no budget is entered, as in a plan of uploaded files.

    The submitted edition that the case carries counts, so that a later draft cannot avoid a review. Until there is one,
    the working copy counts. An action plan's total is that of its ranked list.
    """
    session = context.session
    document = get_document(session, text(context.variables, "plan_key"))
    if document.is_action_plan:
        satang = ranked_list(get_working_content(session, document)).total
    else:
        edition = find_edition(session, document, number(context.variables, "edition") or 0)
        if edition is None or edition.state == EditionState.DRAFT:
            content = get_working_content(session, document)
        elif file := find_content_file(session, edition):
            content = content_from_file(read_content_bytes(session, file))
        else:
            return {PLAN_TOTAL: None}
        satang = sum(project_budget(content, project.uid) for project in content.every(Project))
    return {PLAN_TOTAL: to_baht(satang) if satang else None}
