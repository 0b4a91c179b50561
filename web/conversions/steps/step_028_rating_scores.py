"""Stores a score for each option of a rating, and asks the planners to confirm those that change a shown average."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.imports.codec import dump, parse
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.questions import QuestionKind, SurveyQuestion
from saanphaen.workflows.participation.surveys.results import SurveyResults
from saanphaen.workflows.participation.surveys.score_review import update_score_task

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _surveys(read: UnitOfWork) -> Iterable[int]:
    return read.session.scalars(select(Survey.id))


def _store_scores(uow: UnitOfWork, survey_id: int, _installation: Installation) -> None:
    survey = uow.session.get_one(Survey, survey_id, with_for_update=True)
    if any("scores" not in stored for stored in parse(survey.questionnaire)):
        audiences = [SurveyResults(uow.session, survey, invited=invited) for invited in (False, True)]
        survey.questionnaire = dump([_with_doubt(question, audiences) for question in survey.questions])
    update_score_task(uow, survey)


def _with_doubt(question: SurveyQuestion, audiences: Sequence[SurveyResults]) -> SurveyQuestion:
    """Keep a rating's former scores if a shown result has an answer whose score changes."""
    if question.kind is not QuestionKind.RATING:
        return question
    is_numeric = all(option.isdecimal() for option in question.options)
    former = tuple(int(option) if is_numeric else number for number, option in enumerate(question.options, 1))
    changed = [option for option, score in enumerate(question.scores, 1) if score != former[option - 1]]
    tallies = [tally for results in audiences if (tally := results.total(question))]
    is_doubted = any(tally.counts[option] for tally in tallies for option in changed)
    return replace(question, former_scores=former) if is_doubted else question


CONVERSION: Final = Conversion("Scoring the ratings of surveys", _surveys, _store_scores, batch_size=10)
