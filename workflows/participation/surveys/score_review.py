"""Gives the planners one task for a survey whose averages change with the scores that an upgrade has proposed.

Completing the task confirms the scores as they are then, so a planner can first correct them in the questionnaire.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from typing import Final

from saanphaen import engine
from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.organization.assignees import SURVEY_SCORES
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, FixedRole, Ground, Reason, single_task_contract

CONFIRM: Final = Action("survey.confirm_scores", "confirm_scores")
_TIME_TO_CONFIRM: Final = dt.timedelta(days=14)
_SETTLED_REASON: Final = "ไม่มีคะแนนที่รอการยืนยันแล้ว"
_STEP_REASON: Final = Reason(
    Ground.RECORD,
    "This step confirms the scores of a survey's ratings, whose averages are hidden until then.",
    "ขั้นตอนนี้ยืนยันคะแนนของตัวเลือกในแบบสำรวจ ระบบจะไม่แสดงคะแนนเฉลี่ยจนกว่าจะยืนยัน",
)
_ROLE_REASON: Final = Reason(
    Ground.RECORD,
    "The planners answer for the figures that a survey gives to their plan.",
    "เจ้าหน้าที่แผนเป็นผู้รับผิดชอบตัวเลขจากแบบสำรวจที่นำไปใช้ในแผน",
)


def update_score_task(uow: UnitOfWork, survey: Survey) -> None:
    """Start or end a locked survey's task, so that it is open exactly while scores await confirmation."""
    if not any(question.former_scores for question in survey.questions):
        end_score_task(uow, survey)
    elif not SCORE_REVIEW.is_running(uow, survey):
        due = proposed_due_day(uow.session, survey.unit, uow.now, _TIME_TO_CONFIRM)
        SCORE_REVIEW.start(uow, survey, survey.unit, survey.title, {"due": due.isoformat()})


def end_score_task(uow: UnitOfWork, survey: Survey) -> None:
    """End a survey's task, if it has one."""
    SCORE_REVIEW.stop(uow, survey, _SETTLED_REASON)


def _confirm(context: ActorContext, survey: Survey, _event: engine.events.TaskCompleted) -> None:
    context.session.refresh(survey, with_for_update=True)
    survey.questionnaire = dump([replace(question, former_scores=()) for question in survey.questions])
    survey.revision += 1


SCORE_REVIEW: Final[Binding[Survey]] = Binding(
    single_task_contract(SURVEY_SCORES, CONFIRM, _STEP_REASON, FixedRole(CONFIRM, _ROLE_REASON)),
    Survey.instance_id,
    {CONFIRM: ActionEffects(completed=_confirm)},
)
