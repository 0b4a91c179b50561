"""An invented survey for the demo."""

from __future__ import annotations

import datetime as dt
import random
from collections.abc import Iterator
from typing import Final

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.surveys.commands import create_survey, open_until
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.queries import districts_of
from saanphaen.workflows.participation.surveys.questions import (
    DEFAULT_QUESTIONS,
    DEFAULT_TITLE,
    Answer,
    QuestionKind,
    SurveyQuestion,
)
from saanphaen.workflows.participation.surveys.replies import NewReply, store_replies
from saanphaen.workflows.plans.states import Sector

_TEXT_ANSWERS: Final = ("ขุดลอกลำห้วยก่อนฤดูฝน", "เพิ่มรถโดยสารไปโรงพยาบาล", "หาตลาดรับซื้อผลผลิต", "ติดไฟถนนเข้าหมู่บ้าน")
_ABOUT_SERVICES: Final = 5  # the key of the rating that also offers "don't know"
_QUESTIONS: Final = tuple(
    question.with_options((*question.options, "ไม่ทราบ")) if question.key == _ABOUT_SERVICES else question
    for question in DEFAULT_QUESTIONS
)


def add_survey(engine: ProcessEngine, unit: str, replies: int = 240) -> int:
    """Open the default survey, add open and invited replies, and return its id."""
    with engine.unit_of_work() as uow:
        survey = create_survey(uow, unit, f"{DEFAULT_TITLE} (ข้อมูลสมมติ)", _QUESTIONS)
        open_until(uow, survey.id, day_of(uow.now) + dt.timedelta(days=30))
        store_replies(uow, survey, list(invented_replies(survey, replies, "open")))
        store_replies(uow, survey, list(invented_replies(survey, replies // 8, "invited")), invited=True)
        return survey.id


def invented_replies(survey: Survey, count: int, seed: str) -> Iterator[NewReply]:
    """Yield the same random replies for the same seed."""
    rng = random.Random(seed)  # noqa: S311 (sample data)
    questions = survey.questions
    districts = list(districts_of(survey.unit))
    for number in range(count):
        answers = {question.key: _random_answer(question, rng) for question in questions}
        yield NewReply(f"{seed}-{number}", answers, rng.choice(districts), rng.choice(list(Sector)).value)


def _random_answer(question: SurveyQuestion, rng: random.Random) -> Answer:
    if question.kind is QuestionKind.TEXT:
        return Answer(text=rng.choice(_TEXT_ANSWERS))
    draws = range(4 if question.kind is QuestionKind.MULTIPLE else 1)
    return Answer(tuple({int(rng.triangular(1, len(question.options) + 1, 3.5)) for _draw in draws}))
