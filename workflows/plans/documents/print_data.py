"""What a printer needs of an edition, read once, so that no transaction is open while it prints."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import TypeVar

from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.core.files.store import FileStore
from workflows.core.richtext.walk import images
from workflows.organization.models import Unit
from workflows.plans.content.objects.kinds import Section
from workflows.plans.content.objects.rows import from_file
from workflows.plans.content.storage.images import image_bytes
from workflows.plans.content.storage.sealing import bytes_of
from workflows.plans.documents.annual_editions import (
    READ_ANNUAL_EDITION,
    AnnualEdition,
    AnnualPaper,
    PrintsAnnualPapers,
)
from workflows.plans.documents.errors import NotPrinted
from workflows.plans.documents.form_versions import styles_for, with_chosen_digits
from workflows.plans.documents.forms import BookFiles, BookFormat, Done, Format, paper_name, printed, printed_book
from workflows.plans.documents.print_orders import CODE
from workflows.plans.documents.rendering.filled_forms import Imprint, Sheet
from workflows.plans.documents.rendering.style import Style
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.references.names import ReferenceNames
from workflows.plans.states import EditionState

T = TypeVar("T")
Failed = Callable[[str, NotPrinted], None]
"""Hears of a version that has failed."""


@dataclass(frozen=True, slots=True)
class Manuscript:
    """The content of an edition, with the versions of the forms that it may be printed in."""

    file: bytes
    level: str
    imprint: Imprint
    styles: Sequence[Style]
    annex: Sequence[Sheet] = ()  # of the book
    annual: AnnualEdition | None = None  # of an action plan
    references: ReferenceNames | None = None  # for the book's table of links

    def print(self, form: Format, failed: Failed = lambda _version, _error: None) -> tuple[bytes, Style]:
        """Return a paper in the first version that does not fail, and that version.

        Raises:
            NotPrinted: All fail.
        """
        if self.annual:
            return self.print_annual(self.annual, lambda printer: printer.print(stored_as(form), form.suffix), failed)
        return in_first_of(self.styles, lambda style: printed(form, self.file, self.imprint, style), failed)

    def print_annual(
        self,
        annual: AnnualEdition,
        make: Callable[[PrintsAnnualPapers], T],
        failed: Failed = lambda _version, _error: None,
    ) -> tuple[T, Style]:
        """Return an action plan's document in the same way."""
        return in_first_of(self.styles, lambda style: make(annual.printer(self.imprint, style)), failed)

    def print_book(
        self, failed: Failed, done: Done = lambda _steps: None, *, files: FileStore | None = None
    ) -> tuple[BookFiles, Style]:
        """Return the plan book in the same way. `failed` also receives warnings, which have no version.

        Raises:
            SealBroken: An image is missing from `files`, or has been altered.
        """
        if self.annual:
            return self.print_annual(
                self.annual,
                lambda printer: {one: printer.print(AnnualPaper.BOOK, one.suffix) for one in BookFormat},
                failed,
            )
        hashes = {image.sha256 for one in from_file(self.file).every(Section) for image in images(one.body.blocks)}
        stored = {sha256: image_bytes(files, sha256) for sha256 in hashes} if files else {}
        make = partial(
            printed_book,
            self.file,
            self.imprint,
            done=done,
            annex=self.annex,
            images=stored,
            references=self.references,
            warn=partial(failed, ""),
        )
        return in_first_of(self.styles, make, failed)


def stored_as(form: Format) -> AnnualPaper:
    """Return the document that a sealed action plan stores in the place of a five-year form."""
    return AnnualPaper.RANKING if form is Format.SUMMARY else AnnualPaper.BOOK


def file_name(level: str, form: Format, *, annual: bool) -> str:
    """Return the name of a stored document of a development plan or an annual action plan."""
    return f"{stored_as(form).label(level)}.{form.suffix}" if annual else paper_name(level, form)


def in_first_of(
    styles: Sequence[Style], make: Callable[[Style], T], failed: Failed = lambda _version, _error: None
) -> tuple[T, Style]:
    """Return what is made in the first version that does not fail, and that version.

    Raises:
        NotPrinted: All fail.
    """
    for style in styles:
        try:
            return make(style), style
        except NotPrinted as error:
            failed(style.version, error)
            if style is styles[-1]:
                raise
    raise AssertionError(styles)


def manuscript_of(session: Session, file: PlanFile, *, site: str, now: dt.datetime) -> Manuscript:
    """Return that of a file of content: as it was sealed, or of a draft as it stands.

    Raises:
        SealBroken: It is not what was sealed.
    """
    document, edition = session.get_one(Document, file.document_id), session.get_one(Edition, file.edition_id)
    code = "" if edition.state == EditionState.DRAFT else file.sha256[:CODE]
    unit = session.get(Unit, document.unit)
    imprint = Imprint(
        title=document.title,
        unit=unit.name_th if unit is not None else document.unit,
        edition=edition.number,
        day=day_of(edition.sealed_at or now),
        code=code,
        address=code and f"{site.rstrip('/')}/check/{code}",
    )
    content = bytes_of(session, file)
    annual = READ_ANNUAL_EDITION.get()(session, document, edition, content) if document.is_action_plan else None
    styles = with_chosen_digits(session, edition, styles_for(session, document))
    return Manuscript(content, document.level, imprint, styles, annual=annual)
