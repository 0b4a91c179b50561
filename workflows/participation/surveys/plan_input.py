"""Copies a survey's results into the plan, either as a need or as the answers to the survey task.

A need is an entry in the plan's list of people's problems and wishes. Open replies come from the public, and invited
replies from stakeholders. A result is visible only if enough people answered to keep them anonymous. `key` identifies a
question.

Completing the survey task on its page generates the survey report if there were respondents, unless one was uploaded.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.personal_data.masking import PUBLIC
from saanphaen.workflows.core.thai import shortened, tidy
from saanphaen.workflows.participation.surveys.commands import lock_survey
from saanphaen.workflows.participation.surveys.errors import NoDraftPlan, SurveyNotFound
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.queries import districts_of, get_question, written_answers
from saanphaen.workflows.participation.surveys.questions import OTHER, digest
from saanphaen.workflows.participation.surveys.results import SurveyResults, Tally
from saanphaen.workflows.plans.content.objects.kinds import Need
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import NeedSource, Place
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid, edit_working_copy
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_PLAN
from saanphaen.workflows.plans.states import FINAL_STATES

_AUDIENCES: Final = {False: "ผู้ตอบทั่วไป", True: "ผู้ได้รับเชิญ"}
_SUMMARY_QUESTIONS: Final = 36  # with shortened labels, they fit the task's field


class AdoptedNeed(NamedTuple):
    """A need that a survey's result has become. It is not new if the plan had it before."""

    plan_key: str
    uid: str
    is_new: bool


def plan_for_needs(session: Session, unit: str) -> Document | None:
    """Return the unit's newest development plan that has started and has not ended."""
    query = (
        select(Document).filter_by(unit=unit).where(Document.state.not_in(FINAL_STATES)).order_by(Document.id.desc())
    )
    return session.scalar(query.where(DEVELOPMENT_PLAN, Document.process_instance_id.is_not(None)).limit(1))


def add_need(
    uow: UnitOfWork, survey_id: int, key: int, option: int | None, *, invited: bool, district: str = "", name: str = ""
) -> AdoptedNeed:
    """Add a visible result to the plan as a need, unless it exists.

    Without `option`, the result is a rating's average or the written answers.
    """
    survey = lock_survey(uow, survey_id)
    question = get_question(survey, key)
    results = SurveyResults(uow.session, survey, invited=invited)
    tally = results.breakdown(question).districts.get(district) if district else results.total(question)
    if tally is None or (option is not None and option not in tally.counts):
        raise SurveyNotFound
    if (plan := plan_for_needs(uow.session, survey.unit)) is None:
        raise NoDraftPlan
    subject = question.text if option is None else question.label(option)
    figure = (
        tally.average_in_thai if option is None else f"เลือก “{shortened(subject, 80)}” ร้อยละ {tally.percent(option)}"
    )
    area = f"อ.{districts_of(survey.unit)[district]}" if district else ""
    question_reference = f"{survey.title} ข้อ “{shortened(question.text, 120)}”"
    source = f"{question_reference} {_AUDIENCES[invited]} {area} {tally.answered:,} คน {figure}"
    need = Need(
        name=f"{tidy(name) or subject} (ที่มา: {tidy(source)})",
        place=Place(text=area, area=district) if district else None,
        source=NeedSource.SURVEY,
    )
    uid = derive_uid("survey", survey.id, key, option, invited, district, tidy(name))
    return _add_to_plan(uow, plan.plan_key, uid, need)


def written_need_uid(survey: Survey, text: str) -> str:
    """Return the id that a written answer has once it is a need of the plan."""
    return derive_uid("survey answer", survey.id, digest(text))


def adopt_written_answer(uow: UnitOfWork, survey_id: int, key: int, uid: str, *, invited: bool) -> AdoptedNeed:
    """Add a visible written answer to the plan as a need, unless it exists.

    The need gets no district, because that could identify the writer.
    """
    survey = lock_survey(uow, survey_id)
    question = get_question(survey, key)
    answers = uow.session.execute(written_answers(survey, key, invited=invited)).all()
    answer = next((row for row in answers if written_need_uid(survey, row[0]) == uid), None)
    if answer is None or SurveyResults(uow.session, survey, invited=invited).total(question) is None:
        raise SurveyNotFound
    if (plan := plan_for_needs(uow.session, survey.unit)) is None:
        raise NoDraftPlan
    text, count = answer
    source = f"{survey.title} ข้อ “{shortened(question.text, 120)}” {_AUDIENCES[invited]} {count:,} คน"
    need = Need(name=f"{tidy(PUBLIC.mask(text))} (ที่มา: {source})", source=NeedSource.SURVEY)
    return _add_to_plan(uow, plan.plan_key, uid, need)


def _add_to_plan(uow: UnitOfWork, plan_key: str, uid: str, need: Need) -> AdoptedNeed:
    with edit_working_copy(uow, plan_key) as copy:
        if is_new := copy.find(uid) is None:
            copy.add(Item(uid=uid, body=need))
    return AdoptedNeed(plan_key, uid, is_new)


def answered_results(session: Session, surveys: Sequence[Survey]) -> list[tuple[str, SurveyResults]]:
    """Return a heading and the results for each survey's open and invited replies, where there are any."""
    return [
        (f"{shortened(survey.title, 150)}: {audience} {results.replies:,} คน", results)
        for survey in surveys
        for invited, audience in _AUDIENCES.items()
        if (results := SurveyResults(session, survey, invited=invited)).replies
    ]


def task_answers(session: Session, surveys: Sequence[Survey]) -> dict[str, object]:
    """Return the answers to the survey task.

    `respondents` is the number of open replies or, if there are none, the number of invited replies.
    """
    sections = answered_results(session, surveys)
    lines = []
    replies = Counter[bool]()
    for heading, results in sections:
        replies[results.invited] += results.replies
        tallies = [tally for question in results.questions if question.options and (tally := results.total(question))]
        listed_tallies = tallies[: _SUMMARY_QUESTIONS // len(sections)]
        lines.append(heading)
        lines += [
            f"- {shortened(result.question.text, 150)}: {result.average_in_thai or _describe_top_options(result)}"
            for result in listed_tallies
        ]
        if more := len(tallies) - len(listed_tallies):
            lines.append(f"- และคำถามอื่นอีก {more} ข้อ")
    return {"respondents": replies[False] or replies[True], "summary": "\n".join(lines)}


def _describe_top_options(tally: Tally) -> str:
    chosen = [option for option in tally.ranked if tally.counts[option] and option != OTHER][:3] or [OTHER]
    return " ".join(
        f"{shortened(tally.question.label(option), 80)} (ร้อยละ {tally.percent(option)})" for option in chosen
    )
