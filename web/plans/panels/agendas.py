"""Adds a body's earlier meetings and its other waiting agendas to its decision form.

A body is a reviewing committee, and an agenda is its task of deciding on one batch of plans. The form proposes the
latest meeting, and asks for confirmation if the entered meeting has already decided on a plan.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms.checks import QUESTIONS, field_warning
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.processes.tasks.assignees import describe_task_holders
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.plans.editions.required_files import COMMITTEE_STEP
from saanphaen.workflows.plans.queries.review.meetings import Meeting, last_meeting, plan_titles_by_meeting
from saanphaen.workflows.plans.review import agendas
from saanphaen.workflows.plans.review.batches import outstanding_plan_titles
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS


@dataclass(frozen=True, slots=True)
class OtherAgenda:
    """Another agenda of the same body. `holder` names the colleague who claimed it, which prevents merging."""

    task: Task
    plans: list[str]
    holder: str


def register(panels: Panels) -> None:
    """Register the agenda panel and the form variables about meetings."""
    panels.contribute(agenda_slots, order=2, details=[])
    for element in agendas.AGENDA_STEPS:
        if element != agendas.CIRCULAR_STEP:
            panels.add_live_variables(NATIONAL_REVIEW_PROCESS, element, _current_agenda_variables)
    for process_id in ("provincial-plan", "cluster-plan", "action-plan"):
        panels.add_live_variables(
            process_id, COMMITTEE_STEP, lambda read, task: _meeting_questions(read, task, [task.business_key or ""])
        )


def agenda_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the body's other open agendas and its latest meeting."""
    is_agenda = (
        task.process_id == NATIONAL_REVIEW_PROCESS and task.element_id in agendas.AGENDA_STEPS and task.ended_at is None
    )
    if not is_agenda or not _may_do(read, task):
        return None
    other_tasks = agendas.parallel_agenda_tasks(read, task)
    assignees = describe_task_holders(read, [other for other in other_tasks if not _may_do(read, other)])
    others = [
        OtherAgenda(
            other, [text(row, "name") for row in rows(other.variables.get("plans"))], assignees.get(other.id, "")
        )
        for other in other_tasks
    ]
    is_circular = task.element_id == agendas.CIRCULAR_STEP
    meeting = None if is_circular else _last_meeting(read, task)
    if not others and meeting is None:
        return None
    context = {"others": others, "meeting": meeting, "is_circular": is_circular}
    return Contribution("plans/slots/agenda.html", context, str(_("Other plans are waiting at this step")))


def _may_do(read: Reading, task: Task) -> bool:
    action = "complete" if task.assignee == current_user.person_id else "claim"
    return read.tasks.refusal(action, task, current_user.actor) is None


def _last_meeting(read: Reading, task: Task) -> Meeting | None:
    position = next(iter(task.candidate_groups), "")
    return last_meeting(read.session, position, agendas.agenda_plan_keys(task))


def _same_meeting_question(number: str, plans: Sequence[str]) -> str:
    message = _(
        "Meeting %(number)s has decided on %(plans)s already. Is this a further decision of that same meeting?",
        number=number,
        plans=", ".join(plans),
    )
    return str(message)


def _meeting_questions(read: Reading, task: Task, plan_keys: Collection[str]) -> dict[str, object]:
    """Return the questions about meetings at which the body of a task has decided on these plans already."""
    plans_by_meeting = plan_titles_by_meeting(read.session, next(iter(task.candidate_groups), ""), plan_keys)
    return {
        QUESTIONS: [
            field_warning("meeting_no", _same_meeting_question(number, plans), meeting_no=number)
            for number, plans in plans_by_meeting.items()
        ]
    }


def _current_agenda_variables(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the proposed meeting, the questions about earlier meetings, and the plans that a region still lacks."""
    meeting = _last_meeting(read, task)
    variables: dict[str, object] = {}
    if meeting is not None and meeting.is_candidate:
        variables = {"meeting_no": meeting.number, "meeting_date": meeting.day}
    variables |= _meeting_questions(read, task, agendas.agenda_plan_keys(task))
    if region := mapping(task.variables.get("region")):
        missing = outstanding_plan_titles(
            read.session, get_cycle(read.session, task.business_key or ""), text(region, "unit")
        )
        variables["region"] = {**region, "missing": missing}
    return variables
