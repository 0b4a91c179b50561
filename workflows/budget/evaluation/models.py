"""The tables of evaluations, their judgements and lessons, and the next plan's answers to the lessons."""

from __future__ import annotations

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.models import Document


class RevisedRow(Base):
    """The base of rows that have a revision number and record who changed them last."""

    __abstract__ = True

    id: Mapped[Key] = mapped_column(sort_order=-1)
    revision: Mapped[int]
    recorded_by: Mapped[Txt]
    # The position in which the author was working.
    capacity: Mapped[Txt]
    recorded_at: Mapped[Moment]


class Evaluation(RevisedRow):
    """The evaluation of one fiscal year or of a plan's period. It is created when someone first writes in it."""

    __tablename__ = "evaluation"
    __table_args__ = (UniqueConstraint("unit", "first_year", "last_year"),)

    unit: Mapped[Txt] = mapped_column(ForeignKey(Unit.code))
    first_year: Mapped[int]  # Buddhist era
    last_year: Mapped[int]
    concluded_on: Mapped[Day | None]
    figures: Mapped[Txt | None] = mapped_column(deferred=True)  # as of `concluded_on`


class EvaluationNote(RevisedRow):
    """A written assessment of an issue (a judgement), or a lesson for the next plan.

    Removing a note empties its text.
    """

    __tablename__ = "evaluation_note"
    __table_args__ = (UniqueConstraint("evaluation_id", "is_lesson", "key"),)

    evaluation_id: Mapped[Ref] = mapped_column(ForeignKey(Evaluation.id))
    is_lesson: Mapped[bool]
    key: Mapped[Txt]  # for a judgement, the same as `about`
    about: Mapped[Txt]  # the key of an issue, indicator or project
    about_name: Mapped[Txt]
    text: Mapped[Txt]

    evaluation: Mapped[Evaluation] = relationship()


class LessonAnswer(RevisedRow):
    """Whether a plan uses a lesson."""

    __tablename__ = "evaluation_answer"
    __table_args__ = (UniqueConstraint("note_id", "document_id"),)

    note_id: Mapped[Ref] = mapped_column(ForeignKey(EvaluationNote.id))
    document_id: Mapped[Ref] = mapped_column(ForeignKey(Document.id), index=True)
    lesson: Mapped[Txt]  # the wording that was answered
    used: Mapped[bool]
    reason: Mapped[Txt]
