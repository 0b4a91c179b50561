"""Offers the lessons of past evaluations to the next development plan, whose writers use or decline each."""

from __future__ import annotations

from functools import cache
from typing import NamedTuple

from sqlalchemy import Select, bindparam, select
from sqlalchemy.orm import Session, aliased, contains_eager

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.evaluation.commands import save_revision, validate_text
from saanphaen.workflows.budget.evaluation.errors import EvaluationChanged
from saanphaen.workflows.budget.evaluation.models import Evaluation, EvaluationNote, LessonAnswer
from saanphaen.workflows.budget.evaluation.scopes import PLAN_YEARS
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import FINAL_STATES, DocumentState


class OfferedLesson(NamedTuple):
    """A lesson with a plan's answer."""

    lesson: EvaluationNote
    answer: LessonAnswer | None
    is_pending: bool  # False once the plan has ended or the lesson is removed

    @property
    def text(self) -> str:
        """The lesson's current wording, or the wording that was answered if the answer is final."""
        return self.answer.lesson if self.answer and not self.is_pending else self.lesson.text

    @property
    def is_open(self) -> bool:
        """Whether this wording still needs an answer."""
        return self.answer is None or self.answer.lesson != self.text

    @property
    def version(self) -> int:
        """A number that grows when the lesson or the answer changes."""
        return self.lesson.revision + (self.answer.revision if self.answer else 0)


@cache
def _offered_lessons_query() -> Select[EvaluationNote, LessonAnswer, bool]:
    answer = aliased(LessonAnswer)
    plan = aliased(Document)
    cycle = aliased(Cycle)
    # A lesson is settled if an announced plan of the same period has answered its current wording.
    settled = (
        select(answer.id)
        .join(plan, plan.id == answer.document_id)
        .join(cycle, cycle.id == plan.cycle_id)
        .where(answer.note_id == EvaluationNote.id, answer.lesson == EvaluationNote.text)
        .where(plan.state == DocumentState.ANNOUNCED, cycle.plan_from == Cycle.plan_from)
    )
    recent = (Evaluation.last_year >= Cycle.plan_from - PLAN_YEARS) & (Evaluation.first_year < Cycle.fiscal_year)
    pending = (EvaluationNote.text != "") & Document.state.not_in(FINAL_STATES)
    return (
        select(EvaluationNote, LessonAnswer, pending)
        .join_from(EvaluationNote, Evaluation)
        .join(Document, Document.unit == Evaluation.unit)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .outerjoin(
            LessonAnswer, (LessonAnswer.note_id == EvaluationNote.id) & (LessonAnswer.document_id == Document.id)
        )
        .where(Document.plan_key == bindparam("plan"), DEVELOPMENT_CYCLE, EvaluationNote.is_lesson)
        .where(LessonAnswer.id.is_not(None) | (pending & recent & ~settled.exists()))
        .options(contains_eager(EvaluationNote.evaluation))
        .order_by(EvaluationNote.id)
    )


def lessons_for(session: Session, plan_key: str) -> list[OfferedLesson]:
    """Return the lessons since the previous period began, except those that an earlier revision has answered."""
    return [OfferedLesson(*row) for row in session.execute(_offered_lessons_query(), {"plan": plan_key})]


def count_open_lessons(session: Session, plan_key: str) -> int:
    """Count the lessons that a plan has not answered."""
    return sum(offer.is_open for offer in lessons_for(session, plan_key))


def answer_lesson(
    uow: UnitOfWork, plan_key: str, lesson_id: int, *, used: bool, reason: str = "", seen_version: int | None = None
) -> bool:
    """Use a lesson, or decline it with a reason. `seen_version` is the `version` that the plan's writer saw.

    Return whether anything changed.
    """
    document = get_writable_plan(uow, plan_key, lock=True)
    offered = next((offer for offer in lessons_for(uow.session, plan_key) if offer.lesson.id == lesson_id), None)
    if offered is None or not offered.is_pending:
        raise EvaluationChanged
    values = (offered.text, used, validate_text(reason, "reason", required=not used))
    answer = offered.answer or LessonAnswer(note_id=lesson_id, document_id=document.id)
    if (answer.lesson, answer.used, answer.reason) == values:
        return False
    if seen_version not in {None, offered.version}:
        raise EvaluationChanged
    answer.lesson, answer.used, answer.reason = values
    save_revision(uow, answer)
    return True
