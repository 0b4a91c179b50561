"""A survey on paper: the questionnaire, and slips with personal links."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from pathlib import Path

from workflows.papers.breaks import marked
from workflows.papers.pdf import as_own_page, qr_code
from workflows.surveys.models import Survey
from workflows.surveys.questions import Question


def printed_form(survey: Survey, questions: Sequence[Question], day: dt.date) -> bytes:
    """Return the questionnaire as a PDF. The options are numbered for the typist, unless they are numbers."""
    rows = [
        {
            "text": marked(f"{number}. {one.text}"),
            "kind": one.kind.value,
            "other": one.has_other,
            "options": [
                marked(f"({code}) {text}" if one.has_codes else text) for code, text in enumerate(one.options, 1)
            ],
        }
        for number, one in enumerate(questions, 1)
    ]
    return _printed(survey, day, introduction=marked(survey.introduction), questions=rows)


def printed_slips(survey: Survey, links: Sequence[tuple[str, str]], note: str, day: dt.date) -> bytes:
    """Return a PDF with a slip for each name and URL."""
    slips = [(marked(name), url, list(qr_code(url))) for name, url in links]
    return _printed(survey, day, slips=slips, note=marked(note))


def _printed(survey: Survey, day: dt.date, **content: object) -> bytes:
    source = Path(__file__).with_suffix(".typ").read_text("utf-8")
    return as_own_page(source, {"title": marked(survey.title), "unit": survey.owner.name_th, **content}, "pdf", day)
