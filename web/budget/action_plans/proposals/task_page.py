"""Shows an office, on its task, what it has proposed and what is still missing."""

from __future__ import annotations

from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.budget.action_plans.funding_conflicts import funding_conflicts
from saanphaen.web.budget.action_plans.proposals.loading import pickable_projects
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Flag, Query
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.projects.working_copy import load_project_workspace
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.budget.action_plans.rules.checks import edition_checks
from saanphaen.workflows.plans.content.annual.requests import requested_amount
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.ownership.assigned_parts import PROPOSE
from saanphaen.workflows.plans.states import is_action_key


class ProposingQuery(Query):
    """Whether the office has chosen to answer without proposals."""

    empty = Flag()


def install_panels(panels: Panels) -> None:
    """Register the panel."""
    panels.contribute(_proposals_panel, order=10, details=[])


def _proposals_panel(read: Reading, task: Task) -> Contribution | None:
    key = task.business_key or ""
    if task.element_id != PROPOSE or task.ended_at or not is_action_key(key):
        return None
    if set(task.candidate_groups).isdisjoint(current_user.actor.groups):
        return None
    workspace, office = load_project_workspace(read, **plan_url_arguments(key))
    projects = workspace.content.every(Project)
    checks = edition_checks(read.session, workspace.document, workspace.whole)
    share = office.writes if office else None
    candidates = pickable_projects(read, workspace, office)
    due = [
        candidate for candidate in candidates if candidate.needs_money_this_year and not candidate.is_requested_twice
    ]
    context = {
        "conflicts": funding_conflicts(read, workspace.whole, office.reads if office else None),
        "document_id": workspace.document.id,
        "count": len(projects),
        "satang": sum(requested_amount(workspace.whole, project) for project in projects),
        "to_pick": sum(candidate.is_led_by(share) for candidate in due),
        "sends_nothing": ProposingQuery().empty,
        "can_pick": bool(due),
        "to_complete": sum(
            checks[project.uid].status not in ("passed", "overridden") for project in projects if project.uid in checks
        ),
    }
    return Contribution("action_plans/proposals/slots/propose.html", context)
