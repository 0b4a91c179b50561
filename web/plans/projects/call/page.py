"""Loads a plan's call for projects as a planner or an office sees it."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import Any

from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, current_or_new_reading, directory
from saanphaen.web.plans.plan_page.page import may_draft, require_visible_plan
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.content.call.drafts import Draft, list_drafts, why_not_send
from saanphaen.workflows.plans.content.call.intake import find_intake, get_calling_plan
from saanphaen.workflows.plans.content.call.invitations import SendingRights, invitations_of, sending_rights
from saanphaen.workflows.plans.content.call.process import INVITATION
from saanphaen.workflows.plans.content.call.status import CallStatus, find_call_status
from saanphaen.workflows.plans.content.objects.rows import load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.editions.lifecycle import ensure_plan_in_progress, get_document
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import FINAL_STATES, intake_key


@dataclass
class CallView:
    """A call, whose parts are loaded when a page asks for them."""

    read: Reading
    plan: Document
    intake: Document | None
    position: str  # the position of the user's office, or "" for a planner

    @property
    def place(self) -> dict[str, Any]:
        """The arguments for the plan's URLs."""
        return plan_url_arguments(self.plan.plan_key)

    @property
    def intake_place(self) -> dict[str, Any]:
        """The arguments for the URLs of the editor and the import."""
        return plan_url_arguments(intake_key(self.plan.plan_key))

    @cached_property
    def content(self) -> Content:
        """The whole intake, of which an office may see only its `drafts`."""
        if self.intake is None:
            return Content(load_plan_frame(self.read.session, self.plan), ())
        return get_working_content(self.read.session, self.intake)

    @cached_property
    def drafts(self) -> list[Draft]:
        """The drafts that the user may see."""
        office = split_group(self.position)[1] if self.position else ""
        return list_drafts(self.read.session, self.plan, self.content, office) if self.intake else []

    @cached_property
    def rights(self) -> SendingRights:
        """What the user may send."""
        if self.intake is None:
            return SendingRights(may_add=False, may_resend=False)
        return sending_rights(self.read, self.intake, self.position)

    @property
    def task(self) -> Task | None:
        """The office's open task."""
        return self.rights.task

    @property
    def may_add(self) -> bool:
        """Whether the user may draft and send new proposals."""
        return self.rights.may_add

    def may_send(self, draft: Draft) -> bool:
        """Return whether the user may send a draft now."""
        return why_not_send(draft, self.rights) is None

    def draft_of(self, uid: str) -> Draft | None:
        """Return the draft from which a proposal was sent, if it still exists."""
        return next((draft for draft in self.drafts if draft.project.uid == uid), None)

    @cached_property
    def awaited_offices(self) -> list[str]:
        """For a planner, the names of the invited offices that have not finished."""
        if self.intake is None or self.position:
            return []
        running = INVITATION.running(self.read, invitations_of(self.read.session, self.intake))
        return sorted(directory().group_titles(self.read.session, {row.position for row in running}).values())


def find_call(read: Reading, plan: Document) -> CallView | None:
    """Return a plan's call if the user is its planner, or works for an office that takes part."""
    if not plan.can_call_for_projects:
        return None
    intake = find_intake(read.session, plan)
    if may_draft(current_user, plan):
        return CallView(read, plan, intake, "")
    positions = assigned_parts(read, intake, positions=current_user.actor.groups) if intake else {}
    return CallView(read, plan, intake, min(positions)) if positions else None


def require_call(read: Reading, cycle: str, unit: str) -> CallView:
    """Return the call that a URL names. Raises the errors of `plan_to_write`."""
    plan = get_document(read.session, plan_key(cycle, unit))
    if call := find_call(read, plan):
        ensure_plan_in_progress(plan)
        return call
    get_calling_plan(read, require_visible_plan(read, current_user, plan).plan_key, actor=current_user.actor)
    return CallView(read, plan, find_intake(read.session, plan), "")


def find_open_call(read: Reading, plan: Document) -> CallView | None:
    """Return a plan's call if the user takes part in it, and the plan has not ended."""
    return None if plan.state in FINAL_STATES else find_call(read, plan)


@blueprint.app_template_global()
def open_call(plan: Document) -> CallView | None:
    """Return a plan's call for projects to a template, or None if the plan has ended or the user takes no part."""
    with current_or_new_reading() as read:
        return find_open_call(read, plan)


@blueprint.app_template_global()
def call_status(plan: Document) -> CallStatus | None:
    """Return what is open in a plan's call. The caller has checked that the user may read the working copy."""
    with current_or_new_reading() as read:
        return find_call_status(read, plan)
