"""Labels and charts of survey results."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.labels import SECTORS
from saanphaen.workflows.core.charts import Bar, BarChart
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.queries import districts_of
from saanphaen.workflows.participation.surveys.questions import QuestionKind, SurveyQuestion
from saanphaen.workflows.participation.surveys.results import SurveyBreakdown, Tally

KINDS: Final = {
    QuestionKind.SINGLE: _l("One option"),
    QuestionKind.MULTIPLE: _l("Several options"),
    QuestionKind.RATING: _l("Rating"),
    QuestionKind.TEXT: _l("Written answer"),
}
# Keyed by whether the replies came through personal invitations.
AUDIENCES: Final = {False: _l("Open replies"), True: _l("Invited replies")}


def group_tables(survey: Survey, breakdown: SurveyBreakdown) -> Iterator[tuple[str, list[tuple[str, Tally]]]]:
    """Yield the heading and the named rows of the district table and of the sector table."""
    names: Mapping[str, object] = {**districts_of(survey.unit), **SECTORS, "": _("Remaining groups and not stated")}
    for heading, tallies in zip((_("District"), _("Sector")), breakdown, strict=True):
        yield heading, [(str(names.get(code, code)), tally) for code, tally in tallies.items()]


def options_chart(survey: Survey, tally: Tally, *, invited: bool, chosen: int | None = None) -> BarChart:
    """Draw the share of each option, with a link to its breakdown."""
    question = tally.question
    bars = (
        Bar(
            question.label(option),
            tally.percent(option),
            highlighted=option == chosen,
            note=f"({tally.counts[option]:,})",
            url=url_for("surveys.result", survey_id=survey.id, key=question.key, invited=int(invited), option=option),
        )
        for option in tally.ranked
    )
    return BarChart(question.text, tuple(bars), "%", _("Answer given"))


def groups_chart(heading: str, rows: Sequence[tuple[str, Tally]], option: int | None) -> BarChart:
    """Draw each group's share of an option, or its average rating."""
    if option is None:
        return BarChart(
            heading,
            tuple(Bar(name, tally.average, note=_respondents(tally)) for name, tally in rows),
            _("Average rating"),
            heading,
        )
    bars = (
        Bar(name, tally.percent(option), note=f"({tally.counts[option]:,}/{tally.answered:,})") for name, tally in rows
    )
    return BarChart(heading, tuple(bars), "%", heading)


def _respondents(tally: Tally) -> str:
    if not tally.unrated:
        return f"({tally.rated:,})"
    return str(
        _("(%(rated)s, and %(unrated)s without a score)", rated=f"{tally.rated:,}", unrated=f"{tally.unrated:,}")
    )


def scored_options(question: SurveyQuestion) -> str:
    """Return a question's options on one line, with the scores of a rating."""
    if not question.scores:
        return " · ".join(question.options)
    scores = (_("no score") if score is None else score for score in question.scores)
    return " · ".join(f"{option} ({score})" for option, score in zip(question.options, scores, strict=True))
