"""The form of the completion check task, and the panel that shows a site visit on its follow-up task.

A completion check asks whether a project's outputs are in use, one and three years after it was finished.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import select

from saanphaen.engine import Task
from saanphaen.web.budget.monitoring.visits.labels import VERDICTS
from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.permissions.visibility import is_own_task
from saanphaen.web.core.task_forms.values import RawInputs
from saanphaen.web.core.task_forms.widgets import WidgetState
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.visits import tasks
from saanphaen.workflows.budget.monitoring.visits.checks import CompletionCheck
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.form_values import mapping, text

_INPUTS: Final = ("verdict", "finding")


@dataclass(slots=True)
class CheckWidget:
    """The task form widget `completion_checks`, with a verdict and a finding for each check."""

    checks: Sequence[CompletionCheck]
    key: str = tasks.VARIABLE
    template: str = "monitoring/visits/_widget.html"
    makes_optional: Collection[str] = ()

    def name(self, check_key: str, part: str) -> str:
        """Return the name of an input. All inputs of task forms begin with "v:"."""
        return f"v:{self.key}:{check_key}:{part}"

    def inputs_of(self, value: object) -> dict[str, list[str]]:
        """Return the inputs that show submitted answers."""
        answers = mapping(value).items()
        return {
            self.name(key, part): [text(mapping(check_answers), part)]
            for key, check_answers in answers
            for part in _INPUTS
        }

    def defaults(self) -> dict[str, list[str]]:
        """Return no defaults, so that no verdict is preselected."""
        return {}

    def submit(self, state: WidgetState, form_data: RawInputs) -> None:  # noqa: ARG002 - part of the protocol
        """Validate the answers, and attach each error to its input."""
        state.value = {
            check.key: {part: state.text(self.name(check.key, part)) for part in _INPUTS} for check in self.checks
        }
        messages = {
            "verdict": _("Choose the result of the check."),
            "finding": _("Say what was found, in at most 5,000 characters."),
        }
        invalid = list(tasks.invalid_answers(self.checks, state.value))
        state.notes = {self.name(check.key, part): messages[part] for check, part in invalid}
        state.entries = [
            (f"check-{check.key}-{part}", f"{check.project.name}: {messages[part]}") for check, part in invalid
        ]
        state.error = state.entries[0][1] if invalid else ""

    def lines(self, state: WidgetState) -> Iterator[tuple[str, str]]:
        """Return each answered project with its answer."""
        for check in self.checks:
            verdict, finding = (state.text(self.name(check.key, part)) for part in _INPUTS)
            if answer := " · ".join(filter(None, (str(VERDICTS.get(verdict, "")), finding))):
                yield check.project.name, answer


def check_widget_for_task(read: Reading, task: Task) -> CheckWidget | None:
    """Return the form of a check task."""
    is_check = tasks.CHECK_REQUEST.action_of(read, task) == tasks.CHECK
    request = tasks.CHECK_REQUEST.record_of_task(read.session, task) if is_check else None
    return CheckWidget(tasks.requested_checks(read.session, request, day_of(read.now))) if request else None


def added_step_slots(read: Reading, task: Task) -> Contribution | None:
    """List the projects being checked on a task that an office added to the diagram."""
    request = tasks.CHECK_REQUEST.record_of_task(read.session, task)
    if request is None or tasks.CHECK_REQUEST.action_of(read, task):
        return None
    year = read.session.get_one(BudgetYear, request.year_id)
    if not current_access(BudgetAccess).may_read(year.unit):
        return None
    # A check's key begins with its project's id.
    project_ids = {int(key.partition("-")[0]) for key in request.checks}
    projects = select(YearProject).where(YearProject.id.in_(project_ids)).order_by(YearProject.id)
    return Contribution("monitoring/visits/slots/checked.html", {"projects": read.session.scalars(projects).all()})


def follow_up_slots(read: Reading, task: Task) -> Contribution | None:
    """Show what the visitors found and asked for, but not to other agencies that only wait for the task."""
    visit = tasks.VISIT.record_of_task(read.session, task)
    if visit is None or visit.withdrawn:
        return None
    year = read.session.get_one(BudgetYear, visit.year_id)
    if not is_own_task(current_user, task) and not current_access(BudgetAccess).may_read(year.unit):
        return None
    context = {name: getattr(visit, name) for name in ("id", "year_id", "visited_on", "finding", "follow_up")}
    return Contribution("monitoring/visits/slots/follow_up.html", context)
