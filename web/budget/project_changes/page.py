"""Loads a project change for its own page and for the pages of its tasks.

A change is a request to edit, cancel or fund projects. Each committee (body) on its route either decides online, or a
planner records its resolution from paper and a second person confirms that.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from flask import url_for
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.task_panels.registry import Panels, TaskSubject
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.tasks.waiting_block import WaitingBlock, waiting_block
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.follow_up import REVIEW_YEAR_END, requested_step
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.monitoring.year_end.review import excess_compensations
from saanphaen.workflows.budget.project_changes.approval_routes import position_for_change_step
from saanphaen.workflows.budget.project_changes.commands import why_not_send_again, why_not_withdraw_change
from saanphaen.workflows.budget.project_changes.compensation import compensations, debt_of, excess_over
from saanphaen.workflows.budget.project_changes.contract import REVISE
from saanphaen.workflows.budget.project_changes.decisions import CHANGE, change_step_of_task
from saanphaen.workflows.budget.project_changes.errors import DecidedTooLate
from saanphaen.workflows.budget.project_changes.fund_sources import readable_sources
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.notifications import SUBJECT
from saanphaen.workflows.budget.project_changes.obstacles import uncovered_givers, why_not_move_money
from saanphaen.workflows.budget.project_changes.projects import find_project
from saanphaen.workflows.budget.project_changes.queries import change_decisions_by_step, readable_projects
from saanphaen.workflows.budget.project_changes.values import BODIES, ChangeState, ProjectChangeStep
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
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

    @cached_property
    def obstacle(self) -> DomainError | None:
        """Why the money of a pending change cannot move by a decision of today."""
        if self.change.state != ChangeState.PENDING:
            return None
        return why_not_move_money(self._read.session, self.change, day_of(self._read.now))

    @property
    def is_blocked(self) -> bool:
        """Whether no decision can move the money, whatever its date is."""
        return self.obstacle is not None and not isinstance(self.obstacle, DecidedTooLate)

    @property
    def reads_every_project(self) -> bool:
        """Whether the person may learn the figures of every giver."""
        return len(self.projects) == len(self.change.proposal.projects)

    @property
    def shortfalls(self) -> list[tuple[str, int]]:
        """The givers that an order from paper has left short, each with its amount."""
        order = self.decisions.get(ProjectChangeStep.TRANSFER)
        is_shown = order and order.request_id and self.reads_every_project
        return uncovered_givers(self._read.session, self.change) if is_shown else []

    @property
    def excess_compensation(self) -> int:
        """The amount by which a transferred compensation exceeds today's debt."""
        compensation = self.change.proposal.compensation
        if compensation is None or self.change.state != ChangeState.APPLIED or not self.reads_every_project:
            return 0
        return excess_over(self._read.session, self.change, debt_of(self._read.session, compensation))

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
    panels.contribute(_excess_panel, order=0, details=())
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
    step = change_step_of_task(read, task)
    context = {
        "page": page,
        "paper": page.paper_route(task) if is_open else None,
        "is_open": is_open,
        "decides": step in {ProjectChangeStep.OPINION, *BODIES},
        # A committee can still reject a request that it cannot approve.
        "only_approves": step in {ProjectChangeStep.OPINION, ProjectChangeStep.TRANSFER},
        "revises": is_open and CHANGE.action_of(read, task) == REVISE,
    }
    return Contribution("project_changes/slots/change.html", context)


def _excess_panel(read: Reading, task: Task) -> Contribution | None:
    """Name the compensations that are too high on the task that reviews a year end."""
    if (step := requested_step(read, task, (REVIEW_YEAR_END,))) is None:
        return None
    year = step[0]
    if not budget_access_of(read, current_user.actor).may_write(year.unit):
        return None
    changes = compensations(read.session, year.unit, year.fiscal_year)
    excesses = excess_compensations(read.session, year, load_year_position(read.session, year.id))
    rows = [(changes[key].id, changes[key].proposal.compensation, satang) for key, satang in excesses.items()]
    return Contribution("project_changes/slots/excess.html", {"excesses": rows})
