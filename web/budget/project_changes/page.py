"""Loads a project change for its own page and for the pages of its tasks.

A change is a request to edit, cancel or fund projects. Each committee (body) on its route either decides online, or a
planner records its resolution from paper and a second person confirms that.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import url_for
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.task_panels.registry import Panels, TaskSubject
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.tasks.waiting_block import WaitingBlock, waiting_block
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.project_changes.approval_routes import position_for_change_step
from saanphaen.workflows.budget.project_changes.commands import why_not_send_again, why_not_withdraw_change
from saanphaen.workflows.budget.project_changes.contract import REVISE
from saanphaen.workflows.budget.project_changes.decisions import CHANGE, change_step_of_task
from saanphaen.workflows.budget.project_changes.fund_sources import readable_sources
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.notifications import SUBJECT
from saanphaen.workflows.budget.project_changes.projects import find_project
from saanphaen.workflows.budget.project_changes.queries import (
    change_decisions_by_step,
    readable_projects,
    used_reservations,
)
from saanphaen.workflows.budget.project_changes.values import BODIES, ProjectChangeStep
from saanphaen.workflows.organization.approvals.queries import may_read, waiting_request_about
from saanphaen.workflows.organization.custom_cases import parse_case_key
from saanphaen.workflows.plans.paper_records.recording import task_request_subject


@dataclass(frozen=True, slots=True)
class PaperRoute:
    """The link with which a user who does not work for a body records its resolution from paper."""

    url: str  #: Empty if they may not record it at all.
    awaits_confirmation: bool


class ChangePage:
    """A change as one person sees it."""

    def __init__(self, read: Reading, change: ProjectChange, year: BudgetYear, access: BudgetAccess) -> None:
        self._read = read
        self.change = change
        self.year = year
        self.access = access
        self.projects = readable_projects(change, year, access)
        # The projects whose leftover money the change uses, each with its amount.
        self.sources = readable_sources(change.proposal, year, access)
        self.decisions = change_decisions_by_step(read.session, change.id)
        self.withdrawal_refusal = why_not_withdraw_change(access, year, change)
        self.reads_scans = may_read(access.groups, year.unit)
        people = {change.recorded_by, *(decision.recorded_by for decision in self.decisions.values())}
        self.names = directory().names_of(read.session, people)

    @property
    def resubmit_url(self) -> str:
        """The form that corrects an unsuccessful request, if the person may use it."""
        if why_not_send_again(self.access, self.year, self.change):
            return ""
        project = find_project(self._read.session, self.year.id, self.change.proposal.projects[0].after.uid)
        return url_for(
            "project_changes.new", year_id=self.year.id, project=project and project.id, again=self.change.id
        )

    def paper_route(self, task: Task) -> PaperRoute | None:
        """Return the paper route of an open task, or None if the person needs none to complete it."""
        step = change_step_of_task(self._read, task)
        if step is None or step not in BODIES or position_for_change_step(step, self.year.unit) in self.access.groups:
            return None
        is_offered = task.is_offered_to(current_user.person_id, self.access.groups)
        if not self.access.may_write(self.year.unit) or not (is_offered or step == ProjectChangeStep.COMMITTEE):
            return PaperRoute("", awaits_confirmation=False)
        url = url_for("project_changes.record", change_id=self.change.id, task=task.id)
        return PaperRoute(url, waiting_request_about(self._read.session, task_request_subject(task.id)) is not None)

    def waiting(self) -> WaitingBlock:
        """Return the block that shows what the change is waiting for."""
        return waiting_block(self._read, CHANGE, self.change)


def install_panels(panels: Panels) -> None:
    """Show the change on the pages of its tasks."""
    panels.contribute(_change_panel, order=0, details=["comparison"])
    panels.add_subjects(_subjects)


def _subjects(_read: Reading, keys: Sequence[str], /, *, linked: bool) -> Mapping[str, TaskSubject]:  # noqa: ARG001
    """Return the titles that task lists show for the business keys of project changes."""
    return {
        key: TaskSubject(*map(translated, key_parts))
        for key in keys
        if key.startswith(SUBJECT) and (key_parts := parse_case_key(key))
    }


def _change_panel(read: Reading, task: Task) -> Contribution | None:
    if not (change := CHANGE.record_of_task(read.session, task)):
        return None
    year = read.session.get_one(BudgetYear, change.year_id)
    page = ChangePage(read, change, year, budget_access_of(read, current_user.actor))
    is_open = task.ended_at is None
    context = {
        "page": page,
        "paper": page.paper_route(task) if is_open else None,
        "used": used_reservations(read.session, change) if is_open else {},
        "revises": is_open and CHANGE.action_of(read, task) == REVISE,
    }
    return Contribution("project_changes/slots/change.html", context)
