"""Loads an action plan's proposed projects as the signed-in person sees them.

Planners see the whole plan. An office that was asked for proposals sees and edits only its own share of it.
"""

from __future__ import annotations

from flask import Blueprint, abort
from flask_login import current_user

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.access_expectations import set_access_heading
from saanphaen.web.core.text.annual_requests import request_type
from saanphaen.web.plans.projects.working_copy import AssignedOffice, load_project_workspace
from saanphaen.web.plans.working_copy import Workspace, plan_url_arguments, resolve_plan_access
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import CandidateProject, find_candidates
from saanphaen.workflows.plans.content.objects.project_names import administration_name
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan_and_share
from saanphaen.workflows.plans.models import Document

blueprint = Blueprint("proposals", __name__, url_prefix="/action-plans/<int:document_id>")
set_access_heading(blueprint, "plans")
blueprint.add_app_template_filter(request_type)
blueprint.add_app_template_global(administration_name)


def accessible_plan(read: Reading, document_id: int) -> Document:
    """Return an action plan that the user may see, or for which their office was asked to propose."""
    document = read.session.get(Document, document_id)
    if document is None or not document.is_action_plan:
        abort(404)
    return resolve_plan_access(read, **plan_url_arguments(document.plan_key))[0]


def writable_plan_key(read: Reading, document_id: int) -> str:
    """Return the key of an action plan in which the person may propose now."""
    return get_writable_plan_and_share(read, accessible_plan(read, document_id).plan_key, actor=current_user.actor)[
        0
    ].plan_key


def load_proposal_workspace(
    read: Reading, document_id: int, about: str = ""
) -> tuple[Workspace, AssignedOffice | None]:
    """Return the working copy. An office gets only its own proposals."""
    return load_project_workspace(read, about=about, **plan_url_arguments(accessible_plan(read, document_id).plan_key))


def pickable_projects(read: Reading, workspace: Workspace, office: AssignedOffice | None) -> list[CandidateProject]:
    """Return the development plan's projects that the user can still pick, their own office's first."""
    share = office.writes if office else None
    if not workspace.may_write or (share and not share.may_add_projects):
        return []
    candidates = find_candidates(read, workspace.document, workspace.whole, share)
    available = (candidate for candidate in candidates if candidate.is_open_to(share))
    return sorted(available, key=lambda candidate: not candidate.is_led_by(share))
