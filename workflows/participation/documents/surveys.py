"""Prints a survey's questionnaire, the slips with personal links, and the report of its results."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from pathlib import Path

from saanphaen.workflows.core.richtext.line_breaks import mark_word_boundaries
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.questions import SurveyQuestion
from saanphaen.workflows.participation.surveys.results import SurveyResults
from saanphaen.workflows.plans.documents.rendering.pdf import qr_code, render_builtin_template
from saanphaen.workflows.plans.documents.reports.model import Block, Heading, PrintableReport, ReportColumn, ReportTable


def printed_form(survey: Survey, questions: Sequence[SurveyQuestion], day: dt.date) -> bytes:
    """Return the questionnaire as a PDF. The options are numbered for the typist, unless they are numbers."""
    rows = [
        {
            "text": mark_word_boundaries(f"{number}. {question.text}"),
            "kind": question.kind.value,
            "other": question.has_other,
            "options": [
                mark_word_boundaries(f"({code}) {text}" if question.has_codes else text)
                for code, text in enumerate(question.options, 1)
            ],
        }
        for number, question in enumerate(questions, 1)
    ]
    return _render_pdf(survey, day, introduction=mark_word_boundaries(survey.introduction), questions=rows)


def printed_slips(survey: Survey, links: Sequence[tuple[str, str]], note: str, day: dt.date) -> bytes:
    """Return a PDF with a slip for each name and URL."""
    slips = [(mark_word_boundaries(name), url, list(qr_code(url))) for name, url in links]
    return _render_pdf(survey, day, slips=slips, note=mark_word_boundaries(note))


def results_report(plan_title: str, sections: Sequence[tuple[str, SurveyResults]], day: dt.date) -> PrintableReport:
    """Return the totals of each question. Written answers are left out, because they can name people."""
    blocks: list[Block] = ["ร้อยละคิดจากผู้ที่ตอบคำถามข้อนั้น รายงานนี้ไม่รวมคำตอบแบบเขียน"]
    for heading, results in sections:
        blocks.append(Heading(heading))
        for question in (question for question in results.questions if question.options):
            if (tally := results.total(question)) is None:
                blocks.append(f"{question.text}: ไม่แสดงผล เนื่องจากมีผู้ตอบน้อย")
                continue
            average = f" ({tally.average_in_thai})" if tally.average_in_thai else ""
            rows = [(question.label(option), tally.counts[option], tally.percent(option)) for option in tally.ranked]
            columns = (ReportColumn(question.text, 40), ReportColumn("จำนวน (คน)"), ReportColumn("ร้อยละ"))
            blocks.append(ReportTable(columns, rows, (f"ผู้ตอบข้อนี้{average}", tally.answered, None)))
    return PrintableReport(title="รายงานผลการสำรวจความคิดเห็นประชาชน", subtitle=plan_title, day=day, blocks=blocks)


def summary_report(plan_title: str, respondents: int, summary: str, day: dt.date) -> PrintableReport:
    """Return the report of a survey that was run elsewhere, from the results that the planner recorded."""
    paragraphs = [line for line in summary.splitlines() if line.strip()]
    blocks: list[Block] = [f"จำนวนผู้ตอบ {respondents:,} คน", Heading("ผลการสำรวจ"), *paragraphs]
    return PrintableReport(title="รายงานผลการสำรวจความคิดเห็นประชาชน", subtitle=plan_title, day=day, blocks=blocks)


def _render_pdf(survey: Survey, day: dt.date, **content: object) -> bytes:
    source = Path(__file__).with_suffix(".typ").read_text("utf-8")
    return render_builtin_template(
        source, {"title": mark_word_boundaries(survey.title), "unit": survey.owner.name_th, **content}, "pdf", day
    )
