"""Renders a plan's content file as official forms or as the plan book, and renders official letters.

The forms are the summary (จ.1) and a brief for each project (จ.1-1). The imprint identifies the plan and edition on
each page, and has a verification code once the edition is submitted.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.documents.rendering.filled_forms import DRAFT, Forms, Imprint, Sheet
from saanphaen.workflows.plans.documents.rendering.layout import parse_layout
from saanphaen.workflows.plans.documents.rendering.letter_layout import LetterFacts, build_letter
from saanphaen.workflows.plans.documents.rendering.pdf import Warn, as_pdf, as_pdf_book, as_pdf_letter
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rendering.wording import ContentFormatter
from saanphaen.workflows.plans.references.names import ReferenceNames
from saanphaen.workflows.plans.states import PlanLevel

if TYPE_CHECKING:
    from saanphaen.workflows.plans.documents.rendering.passages import Book


class Format(StrEnum):
    """The generated documents of an edition."""

    PDF = "pdf"
    DOCX = "docx"
    XLSX = "xlsx"
    # the summary as a PDF, without the briefs
    SUMMARY = "form-pdf"

    @property
    def suffix(self) -> str:
        """The file extension."""
        return self.removeprefix("form-")

    @property
    def has_briefs(self) -> bool:
        """Whether each project's จ.1-1 follows the summary."""
        return self in {Format.PDF, Format.DOCX}


REMAINING_FORMATS: Final = ((Format.PDF,), (Format.DOCX, Format.XLSX))
"""The documents that follow the summary, in the groups in which they are stored. No decision waits for them."""


class BookFormat(StrEnum):
    """The files of the plan book, which are made together."""

    PDF = "book-pdf"
    DOCX = "book-docx"

    @property
    def suffix(self) -> str:
        """The file extension."""
        return self.removeprefix("book-")

    @property
    def file_name(self) -> str:
        """The Thai name of the file."""
        return f"เล่มแผน.{self.suffix}"


BookFiles = Mapping[BookFormat, bytes]
ProgressCallback = Callable[[int], None]

MEDIA_TYPES: Final[Mapping[str, str]] = {
    Format.PDF: "application/pdf",
    Format.DOCX: "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
    Format.XLSX: "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
}
"""The media types by file extension."""


def form_file_name(level: str, form: Format) -> str:
    """Return the file name of a generated form."""
    prefix = "กจ" if level == PlanLevel.CLUSTER else "จ"
    briefs = f" และ {prefix}.1-1" if form.has_briefs else ""
    return f"แบบ {prefix}.1{briefs}.{form.suffix}"


def fill_forms(file: bytes, imprint: Imprint, style: DocumentStyle, *, briefs: bool = True) -> Forms:
    """Return the forms, filled in from a content file.

    Raises:
        NotPrinted: The layout is invalid.
    """
    return _build_forms(_create_formatter(file, imprint, style), imprint, briefs=briefs)


def _create_formatter(file: bytes, imprint: Imprint, style: DocumentStyle) -> ContentFormatter:
    return ContentFormatter(content_from_file(file), style, style.number(imprint.unit))


def footer_of(imprint: Imprint, style: DocumentStyle) -> list[str]:
    """Return the lines at the bottom of each page of an edition."""
    edition = style.number(f"{imprint.title} ฉบับที่ {imprint.edition}")
    if imprint.code:
        return [
            f"{edition} · เสนอเมื่อ {style.day(imprint.day)} · แม่แบบรุ่น {style.version}",
            f"ตรวจสอบเอกสาร {imprint.address}",
        ]
    return [f"{DRAFT} {edition} · พิมพ์เมื่อ {style.day(imprint.day)}", "ยังแก้ไขได้ ใช้อ้างอิงไม่ได้"]


def _build_forms(formatter: ContentFormatter, imprint: Imprint, *, briefs: bool = True) -> Forms:
    from saanphaen.workflows.plans.documents.form_pages import (
        build_brief_sheet,
        build_summary_sheets,
        group_projects_by_issue,
    )

    style = formatter.style
    layout = parse_layout(formatter.style.layout)
    issues = group_projects_by_issue(formatter, layout)
    return Forms(
        imprint=imprint,
        foot=footer_of(imprint, style),
        summary=list(build_summary_sheets(formatter, layout, issues)),
        briefs=[build_brief_sheet(layout, project) for _issue, projects in issues if briefs for project in projects],
    )


def render_forms(form: Format, file: bytes, imprint: Imprint, style: DocumentStyle) -> bytes:
    """Render the forms of a content file in one format.

    Raises:
        NotPrinted: The layout or the template fails, or needs too much time or memory.
    """
    from saanphaen.workflows.plans.documents.rendering.excel import as_excel
    from saanphaen.workflows.plans.documents.rendering.word import as_word

    forms = fill_forms(file, imprint, style, briefs=form.has_briefs)
    if form.suffix == Format.PDF:
        return as_pdf(forms, style, file)
    return as_word(forms, style) if form is Format.DOCX else as_excel(forms, style)


def render_letter(suffix: str, facts: LetterFacts, style: DocumentStyle) -> bytes:
    """Return a letter as PDF or Word.

    Raises:
        NotPrinted: The layout or the template fails, or needs too much time or memory.
    """
    from saanphaen.workflows.plans.documents.rendering.word_letter import as_word_letter

    render = as_pdf_letter if suffix == Format.PDF else as_word_letter
    return render(build_letter(facts, style), style)


def lay_out_book(
    file: bytes,
    imprint: Imprint,
    style: DocumentStyle,
    images: Mapping[str, bytes] | None = None,
    *,
    annex: Sequence[Sheet] = (),
    references: ReferenceNames | None = None,
) -> Book:
    """Lay out the plan book of a content file. `images` maps hashes to image files.

    Raises:
        NotPrinted: The layout is invalid.
    """
    from saanphaen.workflows.plans.documents.plan_book.book_digits import book_in_digits
    from saanphaen.workflows.plans.documents.plan_book.contents import build_book, with_annex

    formatter = replace(_create_formatter(file, imprint, style), references=references or ReferenceNames())
    book = with_annex(build_book(formatter, parse_layout(style.layout), _build_forms(formatter, imprint)), annex)
    return replace(book_in_digits(book, style), images=images or {})


def render_book(
    file: bytes,
    imprint: Imprint,
    style: DocumentStyle,
    on_progress: ProgressCallback = lambda _steps: None,
    annex: Sequence[Sheet] = (),
    *,
    images: Mapping[str, bytes] | None = None,
    references: ReferenceNames | None = None,
    warn: Warn = lambda _warning: None,
    earlier: Sequence[bytes] = (),
    with_word: bool = True,
) -> BookFiles:
    """Render the plan book as PDF and Word files. Pages of the `earlier` PDFs are reused if they are still right.

    `on_progress` is called with 1 after the layout, and with 2 after the PDF is rendered.

    Raises:
        NotPrinted: The layout or the template fails, or needs too much time or memory.
    """
    from saanphaen.workflows.plans.documents.plan_book.checks import find_book_warnings
    from saanphaen.workflows.plans.documents.plan_book.word import as_word_book

    book = lay_out_book(file, imprint, style, images, annex=annex, references=references)
    on_progress(1)
    pdf, pages = as_pdf_book(book, style, file, warn, earlier)
    for warning in find_book_warnings(book):
        warn(warning)
    on_progress(2)
    return {BookFormat.PDF: pdf} | ({BookFormat.DOCX: as_word_book(book, style, pages)} if with_word else {})
