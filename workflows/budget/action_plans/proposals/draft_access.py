"""Decides what the proposers of an action plan may read of the development plan's draft."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sqlalchemy import select

from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.content.linking.planned_projects import find_drafted_plan, planned_projects
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.lead_offices import project_lead_offices
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def readable_draft_projects(read: UnitOfWork, drafted: Document, share: OfficeShare | None) -> set[str]:
    """Return the uids of the draft's projects that the holder of an action plan's `share` may read.

    The unit's own staff have no share and read all. An office reads the projects that it writes in the draft, and those
    that it proposed and leads. Being named as a project's lead does not open the draft to an office.
    """
    draft = get_working_content(read.session, drafted)
    if share is None:
        return {project.uid for project in draft.every(Project)}
    office = share.office.unit
    proposed = set(read.session.scalars(select(Offer.into).filter_by(document_id=drafted.id, province=office)))
    readable = {
        project.uid
        for project in draft.every(Project)
        if project.uid in proposed
        and any(lead.unit == office for lead in project_lead_offices(project.body, draft.parts(project.uid, Activity)))
    }
    parts = {
        uid: part for uid, part in assigned_parts(read, drafted).items() if split_group(part.position)[1] == office
    }
    return readable | OfficeShare.of(read.session, draft, parts).projects if parts else readable


def readable_planned_amounts(read: UnitOfWork, action_plan: Content, share: OfficeShare | None) -> dict[str, int]:
    """Return the satang that the development plan provides for each proposal, where the reader may know them."""
    drafted = find_drafted_plan(read.session, action_plan.frame)
    readable = readable_draft_projects(read, drafted, share) if drafted else set()
    return {
        uid: project.satang
        for uid, project in planned_projects(read.session, action_plan).items()
        if project.satang is not None and (not project.is_in_draft or project.uid in readable)
    }
