"""Commands with which staff create, edit, open and close a survey."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.calendar import day_of, end_of
from saanphaen.workflows.core.database.text_columns import write_texts
from saanphaen.workflows.core.fiscal_years import buddhist_year
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.participation.invitations.models import PersonalLink
from saanphaen.workflows.participation.stakeholders.permissions import access_of
from saanphaen.workflows.participation.surveys.errors import (
    AlreadyAnswered,
    LastDayPassed,
    OptionsReworded,
    SettingsInvalid,
    SurveyChanged,
    SurveyNotFound,
)
from saanphaen.workflows.participation.surveys.models import Survey, SurveyInvitee, SurveyReply
from saanphaen.workflows.participation.surveys.queries import get_question, get_survey
from saanphaen.workflows.participation.surveys.questions import (
    DEFAULT_INTRODUCTION,
    DEFAULT_QUESTIONS,
    DEFAULT_TITLE,
    MAX_ANSWER_LENGTH,
    QuestionKind,
    SurveyQuestion,
    digest,
    doubtful_rewordings,
    validate,
)
from saanphaen.workflows.participation.surveys.scales import FIVE_LEVELS
from saanphaen.workflows.participation.surveys.score_review import end_score_task, update_score_task

MAX_TITLE: Final = 200
# Results are hidden for groups with fewer replies than the survey's `smallest_group`, to keep people anonymous.
DEFAULT_SMALLEST_GROUP: Final = 5
GROUP_SIZES: Final = range(3, 101)


def lock_survey(uow: UnitOfWork, survey_id: int, revision: int | None = None) -> Survey:
    """Lock a survey for somebody who may change it."""
    survey = get_survey(uow.session, survey_id)
    access = access_of(uow)
    if not access.may_read(survey.unit):
        raise SurveyNotFound
    access.require_write(survey.unit)
    uow.session.flush()
    uow.session.refresh(survey, with_for_update=True)
    if revision not in (None, survey.revision):
        raise SurveyChanged
    return survey


def create_survey(
    uow: UnitOfWork, unit: str, title: str = "", questions: Sequence[SurveyQuestion] = DEFAULT_QUESTIONS
) -> Survey:
    """Create a survey that is not open yet."""
    access_of(uow).require_write(unit)
    survey = Survey(unit=unit, revision=0)
    title = title or f"{DEFAULT_TITLE} พ.ศ. {buddhist_year(day_of(uow.now))}"
    update_settings(survey, title, DEFAULT_SMALLEST_GROUP, introduction=DEFAULT_INTRODUCTION)
    set_questions(survey, questions)
    uow.session.add(survey)
    uow.session.flush()
    return survey


def update_settings(survey: Survey, title: str, smallest_group: int, **texts: str) -> None:
    """Change the settings of a locked survey. `texts` are its other text columns, such as the introduction."""
    if not 0 < len(tidy(title)) <= MAX_TITLE or smallest_group not in GROUP_SIZES:
        raise SettingsInvalid
    if any(len(text) > MAX_ANSWER_LENGTH for text in texts.values()):
        raise SettingsInvalid
    survey.title = tidy(title)
    survey.smallest_group = smallest_group
    write_texts(survey, texts)
    survey.revision += 1


def set_questions(survey: Survey, questions: Sequence[SurveyQuestion]) -> None:
    """Replace the questions of a locked survey."""
    validate(questions)
    survey.questionnaire = dump(questions)
    survey.revision += 1


def save_question(
    uow: UnitOfWork,
    survey_id: int,
    new_question: SurveyQuestion,
    *,
    position: int,
    confirmed: str = "",
) -> None:
    """Change a question, or add one if its key is 0. An answered question can be reworded and get more options.

    Raises:
        OptionsReworded: The meaning of earlier replies may change. To accept this, pass the error's `version` as
            `confirmed`.
    """
    survey = lock_survey(uow, survey_id)
    if new_question.kind is QuestionKind.TEXT:
        new_question = replace(new_question, options=(), has_other=False)
    elif new_question.kind is QuestionKind.RATING:
        new_question = new_question.with_options(new_question.options or FIVE_LEVELS)
    questions = [question for question in survey.questions if question.key != new_question.key]
    if new_question.key:
        old_question = get_question(survey, new_question.key)
        # Replies store options by number, so an option that moves would change their meaning.
        moved = any(
            after != before and after in old_question.options
            for before, after in zip(old_question.options, new_question.options, strict=False)
        )
        moved |= not set(old_question.options).isdisjoint(new_question.options[len(old_question.options) :])
        if moved or new_question.kind is not old_question.kind or len(new_question.options) < len(old_question.options):
            _require_unanswered(uow, survey, old_question.key)
        if (rewordings := doubtful_rewordings(old_question, new_question)) and _is_answered(
            uow, survey, old_question.key
        ):
            version = digest(*(text for pair in rewordings for text in pair))
            if confirmed != version:
                raise OptionsReworded(rewordings, version)
        former_scores = old_question.former_scores if new_question.kind is old_question.kind else ()
        # A sheet for paper replies that was downloaded earlier still has the old wording as its heading.
        heading = old_question.heading or (old_question.text if new_question.text != old_question.text else "")
        new_question = replace(new_question, heading=heading, former_scores=former_scores)
    else:
        new_question = replace(new_question, key=survey.next_key)
    questions.insert(min(max(position - 1, 0), len(questions)), new_question)
    set_questions(survey, questions)
    update_score_task(uow, survey)


def remove_question(uow: UnitOfWork, survey_id: int, key: int) -> None:
    """Remove a question that nobody has answered."""
    survey = lock_survey(uow, survey_id)
    _require_unanswered(uow, survey, key)
    set_questions(survey, [question for question in survey.questions if question.key != key])
    survey.revision = max(survey.revision, key)  # keeps `next_key` above the removed key
    update_score_task(uow, survey)


def open_until(uow: UnitOfWork, survey_id: int, last_day: dt.date | None) -> bool:
    """Open a survey until the end of a day, or close it now if none is given. Its personal links expire with it.

    Return false if a survey that is not open is to be closed.
    """
    survey = lock_survey(uow, survey_id)
    if last_day is not None and last_day < day_of(uow.now):
        raise LastDayPassed(field="last_day")
    if not (last_day or survey.is_open(uow.now)):
        return False
    set_closing_time(uow.session, survey, end_of(last_day) if last_day else uow.now)
    return True


def set_closing_time(session: Session, survey: Survey, closes_at: dt.datetime) -> None:
    """Set when a locked survey closes and its personal links expire."""
    survey.closes_at = closes_at
    links = PersonalLink.id.in_(select(SurveyInvitee.link_id).filter_by(survey_id=survey.id))
    session.execute(update(PersonalLink).where(links).values(expires_at=closes_at))


def has_replies(uow: UnitOfWork, survey: Survey) -> bool:
    """Return whether a survey has any reply, including those held as suspected spam."""
    return uow.session.scalar(select(SurveyReply.id).filter_by(survey_id=survey.id).limit(1)) is not None


def delete_survey(uow: UnitOfWork, survey_id: int) -> None:
    """Delete a survey without replies, and its personal links."""
    survey = lock_survey(uow, survey_id)
    if has_replies(uow, survey):
        raise AlreadyAnswered
    end_score_task(uow, survey)
    links = uow.session.scalars(
        delete(SurveyInvitee).filter_by(survey_id=survey.id).returning(SurveyInvitee.link_id)
    ).all()
    uow.session.execute(delete(PersonalLink).where(PersonalLink.id.in_(links)))
    uow.session.delete(survey)


def _is_answered(uow: UnitOfWork, survey: Survey, key: int) -> bool:
    # `choices` is a space-separated list that contains the key of each answered question.
    answered = (" " + SurveyReply.choices + " ").contains(f" {key} ")
    return (
        uow.session.scalar(select(SurveyReply.id).filter_by(survey_id=survey.id).where(answered).limit(1)) is not None
    )


def _require_unanswered(uow: UnitOfWork, survey: Survey, key: int) -> None:
    if _is_answered(uow, survey, key):
        raise AlreadyAnswered(field="options")
