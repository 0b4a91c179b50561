"""Prints a survey's questionnaire, the slips with personal links, and the report of its results."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from pathlib import Path

from workflows.participation.surveys.models import Survey
from workflows.participation.surveys.questions import Question
from workflows.participation.surveys.results import Results
from workflows.plans.documents.rendering.line_breaks import marked
from workflows.plans.documents.rendering.pdf import as_own_page, qr_code
from workflows.plans.documents.reports.model import Block, Column, Grid, Heading, Report


def printed_form(survey: Survey, questions: Sequence[Question], day: dt.date) -> bytes:
    """Return the questionnaire as a PDF. The options are numbered for the typist, unless they are numbers."""
    rows = [
        {
            "text": marked(f"{number}. {question.text}"),
            "kind": question.kind.value,
            "other": question.has_other,
            "options": [
                marked(f"({code}) {text}" if question.has_codes else text)
                for code, text in enumerate(question.options, 1)
            ],
        }
        for number, question in enumerate(questions, 1)
    ]
    return _printed(survey, day, introduction=marked(survey.introduction), questions=rows)


def printed_slips(survey: Survey, links: Sequence[tuple[str, str]], note: str, day: dt.date) -> bytes:
    """Return a PDF with a slip for each name and URL."""
    slips = [(marked(name), url, list(qr_code(url))) for name, url in links]
    return _printed(survey, day, slips=slips, note=marked(note))


def results_report(plan_title: str, sections: Sequence[tuple[str, Results]], day: dt.date) -> Report:
    """Return the totals of each question. Written answers are left out, because they can name people."""
    blocks: list[Block] = ["ร้อยละคิดจากผู้ที่ตอบคำถามข้อนั้น รายงานนี้ไม่รวมคำตอบแบบเขียน"]
    for heading, results in sections:
        blocks.append(Heading(heading))
        for question in (question for question in results.questions if question.options):
            if (tally := results.total(question)) is None:
                blocks.append(f"{question.text}: ไม่แสดงผล เนื่องจากมีผู้ตอบน้อย")
                continue
            average = "" if tally.average is None else f" (คะแนนเฉลี่ย {tally.average} จาก {max(question.scores)})"
            rows = [(question.label(option), tally.counts[option], tally.percent(option)) for option in tally.ranked]
            columns = (Column(question.text, 40), Column("จำนวน (คน)"), Column("ร้อยละ"))
            blocks.append(Grid(columns, rows, (f"ผู้ตอบข้อนี้{average}", tally.answered, None)))
    return Report(title="รายงานผลการสำรวจความคิดเห็นประชาชน", subtitle=plan_title, day=day, blocks=blocks)


def summary_report(plan_title: str, respondents: int, summary: str, day: dt.date) -> Report:
    """Return the report of a survey that was run elsewhere, from the results that the planner recorded."""
    paragraphs = [line for line in summary.splitlines() if line.strip()]
    blocks: list[Block] = [f"จำนวนผู้ตอบ {respondents:,} คน", Heading("ผลการสำรวจ"), *paragraphs]
    return Report(title="รายงานผลการสำรวจความคิดเห็นประชาชน", subtitle=plan_title, day=day, blocks=blocks)


def _printed(survey: Survey, day: dt.date, **content: object) -> bytes:
    source = Path(__file__).with_suffix(".typ").read_text("utf-8")
    return as_own_page(source, {"title": marked(survey.title), "unit": survey.owner.name_th, **content}, "pdf", day)
