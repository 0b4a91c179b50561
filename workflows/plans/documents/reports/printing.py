"""Prints a report as PDF, Word or Excel."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import chain
from typing import Final

from saanphaen.workflows.core.richtext.line_breaks import mark_word_boundaries
from saanphaen.workflows.plans.documents.plan_book.word import book_styles
from saanphaen.workflows.plans.documents.plan_book.word_text import WordText
from saanphaen.workflows.plans.documents.rendering import word
from saanphaen.workflows.plans.documents.rendering.excel import as_excel
from saanphaen.workflows.plans.documents.rendering.filled_forms import (
    DRAFT,
    EMPTY_DASH,
    SMALL_TEXT_SCALE,
    Forms,
    Imprint,
    Table,
)
from saanphaen.workflows.plans.documents.rendering.paragraphs import Paragraph
from saanphaen.workflows.plans.documents.rendering.passages import Passage
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf_report, as_pngs
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.documents.reports.layout import PROVISIONAL, passages_of, worksheets_of
from saanphaen.workflows.plans.documents.reports.model import PrintableReport

SUFFIXES: Final = ("pdf", "docx", "xlsx")
_WIDTH_FACTORS: Final = (1.55, 1.4, 1.25, 1.1)  # Other fonts are about 1.5 times as wide as TH Sarabun.


def print_report(
    report: PrintableReport, suffix: str, style: DocumentStyle | None = None, forms: Forms | None = None
) -> bytes:
    """Return a report as a file, by default with Arabic digits. An edition's `forms` supply its footer and QR code.

    Raises:
        NotPrinted: Printing needs too much time or memory.
    """
    style = style or DocumentStyle(digits=Digits.ARABIC)
    if forms is None:
        # An imprint identifies the printed edition. An empty verification code marks a draft.
        imprint = Imprint(
            title=report.title, unit="", edition=0, day=report.day, code="" if report.draft else EMPTY_DASH
        )
        draft_mark = DRAFT if report.draft else ""
        foot = f"{draft_mark} {report.title} · พิมพ์เมื่อ {style.day(report.day)}".strip()
        forms = Forms(imprint=imprint, foot=[foot], summary=[], briefs=[])
    if report.provisional:
        forms = replace(forms, foot=[*forms.foot, PROVISIONAL])
    if suffix == "xlsx":
        return as_excel(replace(forms, summary=worksheets_of(report, style)), style)
    passages = list(passages_of(report, style))
    if suffix == "docx":
        return _as_word(report, passages, forms, style)
    page = {
        "title": mark_word_boundaries(report.title),
        "subtitle": mark_word_boundaries(report.subtitle),
        "wide": report.wide,
    }
    return as_pdf_report(
        page | {"scale": SMALL_TEXT_SCALE if report.compact else 1, "numbered": report.numbered}, passages, forms, style
    )


def _widen_columns(table: Table, *, wide: bool) -> Table:
    """Leave space for numbers in a substituted font, as far as the page allows without smaller text."""
    candidates = (table.fitted(wide=wide, slack=slack) for slack in _WIDTH_FACTORS)
    return next(
        (replace(table, widths=candidate.widths) for candidate in candidates if candidate.scale >= table.scale), table
    )


def _as_word(report: PrintableReport, passages: Sequence[Passage], forms: Forms, style: DocumentStyle) -> bytes:
    charts = [passage.picture.svg for passage in passages if isinstance(passage, Paragraph) and passage.picture]
    text = WordText(style, dict(zip(charts, as_pngs(charts), strict=True)))
    size = word.body_text_size(style)
    scale = SMALL_TEXT_SCALE if report.compact else 1
    body = [
        word.paragraph(
            word.text_run_xml(line, round(size * (1 if index else 1.25)), bold=not index), word.ALIGNMENT_XML["center"]
        )
        for index, line in enumerate(chain([report.title], report.subtitle.splitlines()))
    ]
    for passage in passages:
        if isinstance(passage, Table):
            body.append(word.paragraph("", "<w:keepNext/>" + word.spacing(0.2)))
            body += word.render_table(
                _widen_columns(passage, wide=report.wide),
                word.usable_width(wide=report.wide),
                int(size * passage.scale),
            )
            body.append(word.paragraph("", word.spacing(0.2)))
        elif passage.level or passage.picture:
            paragraph = replace(passage, level=3) if passage.level and report.compact else passage
            body.append(word.paragraph(text.paragraph_content_xml(paragraph), text.properties(paragraph)))
        else:
            body.append(
                word.paragraph(text.paragraph_content_xml(passage, int(size * scale)), word.spacing(scale * 0.9))
            )
    body.append(word.section_end(style, wide=report.wide, is_last=True))
    return word.build_docx("".join(body), forms, style, book=text.parts(book_styles(size)))
