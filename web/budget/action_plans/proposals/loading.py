"""Loads an action plan's proposals as the signed-in person sees them."""

from __future__ import annotations

from flask import Blueprint, abort
from flask_login import current_user

from web.core.composition import Reading
from web.core.text.annual_requests import request_type
from web.plans.projects.working_copy import Office, project_space
from web.plans.working_copy import Workspace, place_of, written_plan
from workflows.budget.action_plans.proposals.copy_projects import Candidate, candidates
from workflows.budget.action_plans.proposals.initial_content import source_of
from workflows.plans.content.objects.project_names import administration_name
from workflows.plans.content.storage.working_copy import writable_share
from workflows.plans.models import Document

blueprint = Blueprint("proposals", __name__, url_prefix="/action-plans/<int:document_id>")
blueprint.add_app_template_filter(request_type)
blueprint.add_app_template_global(administration_name)


def known_plan(read: Reading, document_id: int) -> Document:
    """Return an action plan that the user may see, or for which their office was asked to propose."""
    document = read.session.get(Document, document_id)
    if document is None or not document.is_action_plan:
        abort(404)
    return written_plan(read, **place_of(document.plan_key))[0]


def key_to_write(read: Reading, document_id: int) -> str:
    """Return the key of an action plan in which the person may propose now."""
    return writable_share(read, known_plan(read, document_id).plan_key, actor=current_user.actor)[0].plan_key


def proposals_of(read: Reading, document_id: int) -> tuple[Workspace, Office | None]:
    """Return the working copy. An office gets only its own proposals."""
    return project_space(read, **place_of(known_plan(read, document_id).plan_key))


def open_candidates(read: Reading, workspace: Workspace, office: Office | None) -> list[Candidate]:
    """Return the development plan's projects that the user can still pick, their own office's first."""
    source = source_of(read.session, workspace.document)
    share = office.writes if office else None
    if source is None or not workspace.may_write:
        return []
    available = (
        candidate
        for candidate in candidates(source.content(read.session), workspace.whole)
        if candidate.is_open_to(share)
    )
    return sorted(available, key=lambda candidate: not candidate.is_led_by(share))
