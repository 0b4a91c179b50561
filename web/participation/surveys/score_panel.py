"""Shows the proposed scores and both averages on the task that confirms a survey's scores."""

from __future__ import annotations

from flask import url_for

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.participation.surveys.labels import AUDIENCES, scored_options
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.participation.surveys.results import SurveyResults, Tally
from saanphaen.workflows.participation.surveys.scales import Scores
from saanphaen.workflows.participation.surveys.score_review import SCORE_REVIEW


def score_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the ratings that await confirmation, if the user may read the survey."""
    survey = SCORE_REVIEW.record_of_task(read.session, task) if task.ended_at is None else None
    if survey is None or not current_access(ParticipationAccess).may_read(survey.unit):
        return None
    audiences = {str(name): SurveyResults(read.session, survey, invited=invited) for invited, name in AUDIENCES.items()}
    ratings = [
        {
            "text": question.text,
            "scores": scored_options(question),
            "url": url_for("surveys.question", survey_id=survey.id, key=question.key),
            "averages": [
                (
                    name,
                    _average(tally, question.former_scores[: len(question.options)]),
                    _average(tally, question.scores),
                )
                for name, results in audiences.items()
                if (tally := results.total(question))
            ],
        }
        for question in survey.questions
        if question.former_scores
    ]
    return Contribution("surveys/slots/scores.html", {"survey_id": survey.id, "ratings": ratings})


def _average(tally: Tally, scores: Scores) -> str:
    scored = tally.scored_with(scores)
    return "–" if scored.average is None else f"{scored.average} / {scored.question.top_score}"
