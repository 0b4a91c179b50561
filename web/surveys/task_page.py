"""Fills in the plan's survey task from the unit's current survey."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from engine import Task
from web.core.composition import Reading
from web.core.panels import Panels
from web.core.task_slots import Contribution
from web.stakeholders.layout import current_access
from workflows.surveys.plan_input import task_answers
from workflows.surveys.queries import current_survey, held_batches

_STEP: Final = ("provincial-plan", "survey")


def install_panels(panels: Panels) -> None:
    """Register the task's link and its proposed answers."""
    panels.contribute(_slots, order=10)
    panels.add_news(*_STEP, _answers)


def _unit(task: Task) -> str:
    unit = (task.business_key or "").partition("/")[2]
    is_open = (task.process_id, task.element_id) == _STEP and not task.ended_at
    return unit if is_open and current_access().may_read(unit) else ""


def _slots(read: Reading, task: Task) -> Contribution | None:
    if not (unit := _unit(task)):
        return None
    context: dict[str, object] = {"unit": unit}
    if survey := current_survey(read.session, unit, read.now):
        may_change = survey.is_open(read.now) or bool(held_batches(read.session, survey))
        context |= {"survey_id": survey.id, "title": survey.title, "may_change": may_change}
    return Contribution("surveys/slots/survey.html", context)


def _answers(read: Reading, task: Task) -> Mapping[str, object]:
    survey = current_survey(read.session, unit, read.now) if (unit := _unit(task)) else None
    return task_answers(read.session, survey) if survey else {}
