"""Finds surveys, and counts and lists their replies.

Open replies come from the public, and invited replies from stakeholders. A reply in a suspected flood of spam has that
flood's label in `held`, and is not counted.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from functools import cache
from typing import Final

from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.places.geography import cluster_of, provinces
from saanphaen.workflows.participation.surveys.errors import SurveyNotFound
from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply, WrittenAnswer
from saanphaen.workflows.participation.surveys.questions import SurveyQuestion
from saanphaen.workflows.plans.models import Document, PlanStep
from saanphaen.workflows.plans.states import StepState

_MAX_LISTED: Final = 20
_MAX_CURRENT: Final = 10
_RECENT: Final = dt.timedelta(days=365)


def get_survey(session: Session, survey_id: int) -> Survey:
    """Return a survey, or raise `SurveyNotFound`."""
    survey = session.get(Survey, survey_id) if is_valid_id(survey_id) else None
    if survey is None:
        raise SurveyNotFound
    return survey


def get_question(survey: Survey, key: int) -> SurveyQuestion:
    """Return a question, or raise `SurveyNotFound`."""
    for question in survey.questions:
        if question.key == key:
            return question
    raise SurveyNotFound


def surveys_of(unit: str) -> Select[Survey]:
    """Return the query for a unit's surveys, newest first."""
    return select(Survey).filter_by(unit=unit).order_by(Survey.id.desc())


def open_surveys(session: Session, unit: str, now: dt.datetime) -> Sequence[Survey]:
    """Return the surveys that the public can answer."""
    return session.scalars(surveys_of(unit).where(Survey.closes_at > now).limit(_MAX_LISTED)).all()


def current_surveys(session: Session, plan: Document, now: dt.datetime) -> Sequence[Survey]:
    """Return the surveys with replies in the past year. Newer ones replace those that an earlier plan has used."""

    def answered_since(start: dt.datetime) -> Sequence[Survey]:
        replies = select(SurveyReply.id).where(
            SurveyReply.survey_id == Survey.id, SurveyReply.held == "", SurveyReply.recorded_at > start
        )
        return session.scalars(surveys_of(plan.unit).where(replies.exists()).limit(_MAX_CURRENT)).all()

    earlier = select(Document.id).where(Document.unit == plan.unit, Document.id != plan.id)
    recorded = (
        PlanStep.document_id.in_(earlier),
        PlanStep.element_id == "survey",
        PlanStep.state == StepState.DONE,
        ~PlanStep.discarded,
    )
    last_used_at = session.scalar(select(func.max(PlanStep.done_at)).where(*recorded, PlanStep.done_at > now - _RECENT))
    return (answered_since(last_used_at) if last_used_at else ()) or answered_since(now - _RECENT)


def is_counted_reply(survey: Survey, *, invited: bool) -> ColumnElement[bool]:
    """Return the condition for a survey's open or invited replies, excluding held ones."""
    return (SurveyReply.survey_id == survey.id) & (SurveyReply.invited == invited) & (SurveyReply.held == "")


def reply_counts(session: Session, survey_ids: Sequence[int]) -> dict[tuple[int, bool], int]:
    """Return the numbers of replies by survey and by whether they were invited."""
    query = select(SurveyReply.survey_id, SurveyReply.invited, func.count()).where(
        SurveyReply.survey_id.in_(survey_ids), SurveyReply.held == ""
    )
    rows = session.execute(query.group_by(SurveyReply.survey_id, SurveyReply.invited))
    return {(survey_id, invited): count for survey_id, invited, count in rows}


def held_batches(session: Session, survey: Survey) -> list[tuple[str, int, dt.datetime]]:
    """Return the label, size and start of the largest suspected floods."""
    query = select(SurveyReply.held, func.count(), func.min(SurveyReply.recorded_at)).group_by(SurveyReply.held)
    query = query.where(SurveyReply.survey_id == survey.id, SurveyReply.held != "").order_by(
        func.count().desc(), SurveyReply.held
    )
    return [(label, count, start) for label, count, start in session.execute(query.limit(_MAX_LISTED))]


def written_answers(survey: Survey, key: int, *, invited: bool) -> Select[str, int]:
    """Return the query for a question's texts with their frequency. Their order does not reveal who wrote them."""
    query = select(WrittenAnswer.text, func.count()).join(SurveyReply).group_by(WrittenAnswer.text)
    query = query.where(is_counted_reply(survey, invited=invited), WrittenAnswer.question == key)
    return query.order_by(func.count().desc(), WrittenAnswer.text)


def provinces_in(unit: str) -> list[str]:
    """Return a province itself, or the provinces of a cluster."""
    return [code for code in sorted(provinces()) if unit in (code, cluster_of(code))]


@cache
def districts_of(unit: str) -> dict[str, str]:
    """Return the Thai names of a unit's districts by code."""
    from geothai import districts

    return {
        district.code: district.name_th
        for code in provinces_in(unit)
        for district in districts(code.removeprefix("TH-"))
    }
