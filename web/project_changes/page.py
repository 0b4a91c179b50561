"""What the change page and the pages of its tasks show."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import url_for
from flask_login import current_user

from engine import Task
from web.core.composition import Reading, directory
from web.core.panels import Panels, Subject
from web.core.task_slots import Contribution
from web.text.names import translated
from workflows.approvals.queries import may_read, waiting_for
from workflows.budget.models import BudgetYear
from workflows.budget.permissions import Access, access_of
from workflows.matters import read_key
from workflows.paper_records.recording import subject_of
from workflows.project_changes.commands import may_manage
from workflows.project_changes.contract import REVISE
from workflows.project_changes.decisions import CHANGE, step_of
from workflows.project_changes.models import ProjectChange
from workflows.project_changes.notices import SUBJECT
from workflows.project_changes.projects import find_project
from workflows.project_changes.queries import decisions_of, readable_projects
from workflows.project_changes.routes import position_for
from workflows.project_changes.values import BODIES, ChangeState, Step


@dataclass(frozen=True, slots=True)
class OpenStep:
    """An open task, with the ways in which the signed-in person can complete it."""

    task: Task
    holder: str
    online: bool
    paper_url: str
    awaits_confirmation: bool


class ChangePage:
    """A change as one person sees it."""

    def __init__(self, read: Reading, change: ProjectChange, year: BudgetYear, access: Access) -> None:
        self._read, self.change, self.year, self.access = read, change, year, access
        self.projects = readable_projects(change, year, access)
        self.decisions = decisions_of(read.session, change.id)
        self.may_manage = may_manage(change, year, access)
        self.reads_scans = may_read(access.groups, year.unit)
        people = {change.recorded_by, *(one.recorded_by for one in self.decisions.values())}
        self.names = directory().names_of(read.session, people)

    @property
    def again_url(self) -> str:
        """The form that corrects an unsuccessful request, if the person may use it."""
        if not self.may_manage or self.change.state in {ChangeState.PENDING, ChangeState.APPLIED}:
            return ""
        project = find_project(self._read.session, self.year.id, self.change.proposal.projects[0].after.uid)
        return url_for(
            "project_changes.new", year_id=self.year.id, project=project and project.id, again=self.change.id
        )

    @property
    def open_steps(self) -> list[OpenStep]:
        """The tasks that a pending change waits for."""
        tasks = CHANGE.open_tasks(self._read, self.change)
        return [self.step_of(task) for task in tasks if CHANGE.action_of(self._read, task) != REVISE]

    def step_of(self, task: Task) -> OpenStep:
        """Return how the person can complete an open task."""
        session, paper_url = self._read.session, ""
        online = offered = task.is_offered_to(current_user.person_id, self.access.groups)
        step = step_of(self._read, task)
        if step is not None and step in BODIES and position_for(step, self.year.unit) not in self.access.groups:
            online = False
            if self.access.may_write(self.year.unit) and (offered or step == Step.COMMITTEE):
                paper_url = url_for("project_changes.record", change_id=self.change.id, task=task.id)
        holder = ", ".join(directory().group_titles(session, task.candidate_groups).values())
        return OpenStep(task, holder, online, paper_url, waiting_for(session, subject_of(task.id)) is not None)


def install_panels(panels: Panels) -> None:
    """Show the change on the pages of its tasks."""
    panels.contribute(_slots, order=0)
    panels.add_subjects(_subjects)


def _subjects(_read: Reading, keys: Sequence[str], /, *, linked: bool) -> Mapping[str, Subject]:  # noqa: ARG001
    return {
        key: Subject(*map(translated, found)) for key in keys if key.startswith(SUBJECT) and (found := read_key(key))
    }


def _slots(read: Reading, task: Task) -> Contribution | None:
    if not (change := CHANGE.of_task(read.session, task)):
        return None
    year = read.session.get_one(BudgetYear, change.year_id)
    page = ChangePage(read, change, year, access_of(read, current_user.actor))
    context = {"page": page, "step": page.step_of(task) if task.ended_at is None else None}
    return Contribution("project_changes/slots/change.html", context)
