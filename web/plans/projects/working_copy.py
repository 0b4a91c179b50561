"""Loads the working copy (a plan's editable draft) for the project pages.

The plan's own unit gets all of it. An office to which parts are assigned gets only its share as `content`, while
`whole` is always the entire plan.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Final

from flask import url_for
from flask_login import current_user
from sqlalchemy import ColumnElement, select

from saanphaen.web.core.composition import Reading, current_or_new_reading
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.working_copy import Workspace, load_workspace, plan_url_arguments, resolve_plan_access
from saanphaen.workflows.plans.content.models import ContentAssignment, Offer
from saanphaen.workflows.plans.content.offers.permissions import office_among
from saanphaen.workflows.plans.content.ownership.assigned_parts import AssignedPart, assigned_parts
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan_and_share
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import FINAL_STATES, intake_key, is_intake_key

_MAX_PLANS: Final = 5


@dataclass(frozen=True, slots=True)
class AssignedOffice:
    """An office to which parts of a plan are assigned, with the shares that it may read and edit."""

    reads: OfficeShare
    writes: OfficeShare | None  # None once the office has submitted all its parts.
    open: list[AssignedPart]

    @property
    def may_add_projects(self) -> bool:
        """Whether the office has an open part under which a new project can stand."""
        return self.writes is not None and self.writes.may_add_projects

    def may_add_to_set(self, uid: str) -> bool:
        """Return whether the office may put projects into a set."""
        return self.writes is not None and uid in self.writes.subtree_uids


@dataclass(frozen=True, slots=True)
class OfficeLists:
    """The ways in which the user's office contributes projects to a plan."""

    has_parts: bool  # whether parts of the draft are assigned to it
    has_proposals: bool  # whether it is invited or has sent proposals
    can_be_invited: bool


def load_project_workspace(
    read: Reading, cycle: str, unit: str, *conditions: ColumnElement[bool], about: str = ""
) -> tuple[Workspace, AssignedOffice | None]:
    """Return a plan's working copy and, if the user sees only an office's share, that office.

    Raises the same errors as `load_workspace`.
    """
    space = load_workspace(read, cycle, unit, *conditions, allow_assigned_parts=True, about=about)
    if space.content is space.whole:
        return space, None
    document = space.document
    assignments = assigned_parts(read, document, positions=current_user.actor.groups)
    open_assignments = {
        uid: assignment
        for uid, assignment in assignments.items()
        if assignment.is_open and document.state not in FINAL_STATES
    }
    reads = OfficeShare.of(read.session, space.whole, assignments)
    writes: OfficeShare | None = None
    if open_assignments == assignments:
        writes = reads
    elif open_assignments:
        writes = OfficeShare.of(read.session, space.whole, open_assignments)
    space = replace(space, content=reads.visible_content(space.whole), may_write=writes is not None)
    return space, AssignedOffice(reads, writes, list(open_assignments.values()))


def load_single_project_workspace(
    read: Reading, cycle: str, unit: str, uid: str
) -> tuple[Workspace, AssignedOffice | None]:
    """Return `load_project_workspace` for the page of one project or activity.

    For users of the plan's own unit, the content omits all other projects.
    """
    space, office = load_project_workspace(read, cycle, unit, about=uid)
    if office is None:
        content = space.whole.narrowed_to_project(uid)
        space = replace(space, content=content, whole=content)
    return space, office


def require_writable_plan_share(
    read: Reading, cycle: str, unit: str, *, lock: bool = False
) -> tuple[Document, OfficeShare | None]:
    """Return a plan that the user may edit and, for an office, its share.

    Raises as `get_writable_plan_and_share` does.
    """
    return get_writable_plan_and_share(
        read, resolve_plan_access(read, cycle, unit)[0].plan_key, lock=lock, actor=current_user.actor
    )


@blueprint.app_template_global()
def office_lists(plan: Document) -> OfficeLists | None:
    """Return where the user's office finds its projects in a plan, or None if the user is in none of its offices."""
    if not (office := office_among(current_user.actor.groups, plan)):
        return None
    assigned = select(ContentAssignment).join(Document).where(ContentAssignment.position.in_(current_user.actor.groups))
    has_parts = assigned.where(Document.id == plan.id).exists()
    is_invited = assigned.where(Document.plan_key == intake_key(plan.plan_key)).exists()
    has_proposed = select(Offer).filter_by(document_id=plan.id, province=office).exists()
    with current_or_new_reading() as read:
        is_writer, is_sender = read.session.execute(select(has_parts, is_invited | has_proposed)).one()
    return OfficeLists(is_writer, is_sender, plan.can_call_for_projects and plan.state not in FINAL_STATES)


@blueprint.app_template_global()
def projects_at_hand() -> list[tuple[str, str, bool]]:
    """Return the title and URL of each list of the user's office, and whether it lists proposals or projects."""
    # Only the staff of an agency have a `seat`, which is their office.
    if not user_visibility().seat:
        return []
    assigned_plan_ids = select(ContentAssignment.document_id).where(
        ContentAssignment.position.in_(current_user.actor.groups)
    )
    has_parts = Document.id.in_(assigned_plan_ids)
    has_proposed = (Document.unit == user_visibility().home) & select(Offer.id).where(
        Offer.document_id == Document.id, Offer.province == user_visibility().seat
    ).exists()
    query = select(Document.title, Document.plan_key, has_parts, has_proposed).where(has_parts | has_proposed)
    with current_or_new_reading() as read:
        plans = read.session.execute(query.order_by(Document.id.desc()).limit(_MAX_PLANS)).all()
    links = []
    for title, key, is_writer, is_sender in plans:
        if is_writer and not is_intake_key(key):
            links.append((title, url_for("projects.index", **plan_url_arguments(key)), False))
        if is_sender:
            links.append((title, url_for("projects.proposals", **plan_url_arguments(key)), True))
    return links
