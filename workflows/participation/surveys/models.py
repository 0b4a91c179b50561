"""Surveys, their invitees and their replies. A reply does not refer to its sender."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from saanphaen.engine import Base
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt
from saanphaen.workflows.imports.codec import build, parse
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.invitations.models import PersonalLink
from saanphaen.workflows.participation.surveys.questions import SurveyQuestion


class Survey(Base):
    """A questionnaire of a province or cluster."""

    __tablename__ = "survey"
    __table_args__ = ({"sqlite_autoincrement": True},)  # Posters and imports can outlive a survey.

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(ForeignKey(Unit.code), index=True)
    title: Mapped[Txt]
    introduction: Mapped[Txt]
    # the questions as JSON
    questionnaire: Mapped[Txt]
    # results are hidden for groups with fewer replies than this
    smallest_group: Mapped[int]
    revision: Mapped[int]
    closes_at: Mapped[Moment | None]  # None until it is first opened
    instance_id: Mapped[Txt] = mapped_column(default="", index=True)  # of the task that confirms its scores, if any

    owner: Mapped[Unit] = relationship()

    @property
    def questions(self) -> list[SurveyQuestion]:
        """The questions in their order."""
        return build(parse(self.questionnaire), list[SurveyQuestion])

    @property
    def next_key(self) -> int:
        """A key that no question has had. Removing a question raises the revision to at least its key."""
        return max(self.revision, *(question.key for question in self.questions)) + 1

    @property
    def last_day(self) -> dt.date | None:
        """The last day on which people can reply."""
        return day_of(self.closes_at - dt.timedelta(seconds=1)) if self.closes_at else None

    def is_open(self, now: dt.datetime) -> bool:
        """Return whether the public site accepts replies."""
        return self.closes_at is not None and now < self.closes_at


class SurveyInvitee(Base):
    """A stakeholder with a personal link to a survey."""

    __tablename__ = "survey_invitee"
    __table_args__ = (UniqueConstraint("survey_id", "unit"),)

    id: Mapped[Key]
    survey_id: Mapped[Ref] = mapped_column(ForeignKey(Survey.id))
    unit: Mapped[Txt] = mapped_column(ForeignKey(Unit.code))
    link_id: Mapped[Ref] = mapped_column(ForeignKey(PersonalLink.id), unique=True)
    has_replied: Mapped[bool]

    link: Mapped[PersonalLink] = relationship()
    office: Mapped[Unit] = relationship()


class SurveyReply(Base):
    """One filled-in questionnaire."""

    __tablename__ = "survey_reply"
    __table_args__ = (
        UniqueConstraint("survey_id", "key"),
        Index("ix_survey_reply_groups", "survey_id", "held", "invited", "district", "sector"),
    )

    id: Mapped[Key]
    survey_id: Mapped[Ref] = mapped_column(ForeignKey(Survey.id))
    key: Mapped[Txt]  # recognises a row that is imported again
    invited: Mapped[bool]
    district: Mapped[Txt]
    sector: Mapped[Txt]
    choices: Mapped[Txt]  # "3 3.1 3.4" means that question 3 was answered, with options 1 and 4
    held: Mapped[Txt]  # the label of a suspected flood; empty if the reply counts
    import_id: Mapped[Ref | None]
    recorded_at: Mapped[Moment]


class WrittenAnswer(Base):
    """The masked free text of an answer."""

    __tablename__ = "survey_text"

    id: Mapped[Key]
    reply_id: Mapped[Ref] = mapped_column(ForeignKey(SurveyReply.id), index=True)
    question: Mapped[int]
    text: Mapped[Txt]
    recorded_at: Mapped[Moment]
