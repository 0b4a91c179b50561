"""Loads the data for rendering an edition in advance, so that no transaction is open during rendering.

A style is one version of the official forms, and the imprint identifies the edition on each page. A sealed edition has
been submitted and is read-only.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import TypeVar

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.richtext.walk import images
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.storage.images import image_bytes
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.documents.annual_editions import (
    READ_ANNUAL_EDITION,
    AnnualDocument,
    AnnualDocumentPrinter,
    AnnualEdition,
)
from saanphaen.workflows.plans.documents.errors import NotPrinted
from saanphaen.workflows.plans.documents.form_versions import load_style, styles_for, with_chosen_digits
from saanphaen.workflows.plans.documents.forms import (
    BookFiles,
    BookFormat,
    Format,
    ProgressCallback,
    form_file_name,
    render_book,
    render_forms,
)
from saanphaen.workflows.plans.documents.models import GeneratedDocument, Printing, Template
from saanphaen.workflows.plans.documents.print_orders import CODE_LENGTH
from saanphaen.workflows.plans.documents.rendering.filled_forms import Imprint, Sheet
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.references.names import ReferenceNames
from saanphaen.workflows.plans.states import EditionState

T = TypeVar("T")
FailureCallback = Callable[[str, NotPrinted], None]
"""Receives a template version that failed, and its error."""


@dataclass(frozen=True, slots=True)
class Manuscript:
    """The content of an edition, with the versions of the forms that it may be printed in."""

    file: bytes
    level: str
    imprint: Imprint
    styles: Sequence[DocumentStyle]
    annex: Sequence[Sheet] = ()  # The sheets of the book's annex.
    annual: AnnualEdition | None = None  # Set only for an action plan.
    references: ReferenceNames | None = None  # for the book's table of links
    earlier_books: Sequence[bytes] = field(default=(), repr=False)  # PDFs whose pages a new book may reuse

    def print(
        self, form: Format, failed: FailureCallback = lambda _version, _error: None
    ) -> tuple[bytes, DocumentStyle]:
        """Render a document with the first version that works, and return the file and that version.

        Raises:
            NotPrinted: Every version fails.
        """
        if self.annual:
            return self.print_annual(
                self.annual, lambda printer: printer.print(annual_document_for(form), form.suffix), failed
            )
        with printing_turn():
            return render_with_fallback(
                self.styles, lambda style: render_forms(form, self.file, self.imprint, style), failed
            )

    def document(self, file_id: int, form: Format, body: bytes) -> GeneratedDocument:
        """Return the row that stores a rendered document."""
        name = file_name(self.level, form, annual=bool(self.annual))
        sha256 = hashlib.sha256(body).hexdigest()
        return GeneratedDocument(file_id=file_id, format=form, name=name, sha256=sha256, size=len(body), body=body)

    def print_annual(
        self,
        annual: AnnualEdition,
        render: Callable[[AnnualDocumentPrinter], T],
        failed: FailureCallback = lambda _version, _error: None,
    ) -> tuple[T, DocumentStyle]:
        """Render an action plan's document, falling back through the versions as `print` does."""
        with printing_turn():
            return render_with_fallback(self.styles, lambda style: render(annual.printer(self.imprint, style)), failed)

    def print_book(
        self,
        failed: FailureCallback,
        on_progress: ProgressCallback = lambda _steps: None,
        *,
        files: FileStore | None = None,
        with_word: bool = True,
    ) -> tuple[BookFiles, DocumentStyle]:
        """Render the plan book, falling back through the versions as `print` does.

        `failed` also receives warnings, with an empty version.

        Raises:
            SealBroken: An image is missing from `files`, or has been altered.
        """
        if self.annual:
            formats = [*BookFormat] if with_word else [BookFormat.PDF]
            return self.print_annual(
                self.annual,
                lambda printer: {
                    book_format: printer.print(AnnualDocument.BOOK, book_format.suffix) for book_format in formats
                },
                failed,
            )
        hashes = {
            image.sha256
            for section in content_from_file(self.file).every(Section)
            for image in images(section.body.blocks)
        }
        stored_images = {sha256: image_bytes(files, sha256) for sha256 in hashes} if files else {}
        render = partial(
            render_book,
            self.file,
            self.imprint,
            on_progress=on_progress,
            annex=self.annex,
            images=stored_images,
            references=self.references,
            warn=partial(failed, ""),
            earlier=self.earlier_books,
            with_word=with_word,
        )
        with printing_turn():
            return render_with_fallback(self.styles, render, failed)


def annual_document_for(form: Format) -> AnnualDocument:
    """Return the document that a sealed action plan stores in the place of a five-year form."""
    return AnnualDocument.RANKING if form is Format.SUMMARY else AnnualDocument.BOOK


def file_name(level: str, form: Format, *, annual: bool) -> str:
    """Return the name of a stored document of a development plan or an annual action plan."""
    return f"{annual_document_for(form).label(level)}.{form.suffix}" if annual else form_file_name(level, form)


def render_with_fallback(
    styles: Sequence[DocumentStyle],
    render: Callable[[DocumentStyle], T],
    failed: FailureCallback = lambda _version, _error: None,
) -> tuple[T, DocumentStyle]:
    """Call `render` with each version until one works, and return the result and that version.

    Raises:
        NotPrinted: Every version fails.
    """
    for style in styles:
        try:
            return render(style), style
        except NotPrinted as error:
            failed(style.version, error)
            if style is styles[-1]:
                raise
    raise AssertionError(styles)


def printed_styles(session: Session, file: PlanFile, printing: Printing) -> Sequence[DocumentStyle]:
    """Return the version in which an edition's forms were printed and, if that is a custom one, the built-in one."""
    styles = [DocumentStyle()]
    if printing.version.isdigit():
        styles.insert(0, load_style(session, session.get_one(Template, int(printing.version))))
    return with_chosen_digits(session, session.get_one(Edition, file.edition_id), styles)


def load_manuscript(session: Session, file: PlanFile, *, site: str, now: dt.datetime) -> Manuscript:
    """Load the manuscript of a content file: the sealed content or, for a draft, the working copy.

    Raises:
        SealBroken: The content differs from what was sealed.
    """
    document = session.get_one(Document, file.document_id)
    edition = session.get_one(Edition, file.edition_id)
    code = "" if edition.state == EditionState.DRAFT else file.sha256[:CODE_LENGTH]
    unit = session.get(Unit, document.unit)
    imprint = Imprint(
        title=document.title,
        unit=unit.name_th if unit is not None else document.unit,
        edition=edition.number,
        day=day_of(edition.sealed_at or now),
        code=code,
        address=f"{site.rstrip('/')}/check/{code}" if code else "",
    )
    content = read_content_bytes(session, file)
    annual = READ_ANNUAL_EDITION.get()(session, document, edition, content) if document.is_action_plan else None
    styles = with_chosen_digits(session, edition, styles_for(session, document))
    return Manuscript(content, document.level, imprint, styles, annual=annual)
