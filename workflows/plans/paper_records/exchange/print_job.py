"""The job that prints a PDF for another installation, embeds its data and signs it with the office seal.

The office seal is the installation's digital signature. A file that carries an edition (version) of a plan also
includes the plan book, which is printed from a `Manuscript`.
"""

from __future__ import annotations

import io
from contextlib import AbstractContextManager
from dataclasses import dataclass, replace
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import update
from typing_extensions import override

from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.jobs.leases import Save
from saanphaen.workflows.core.jobs.queue import Progress, QueueRunner
from saanphaen.workflows.core.richtext.walk import images
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.publication.editions import find_public_content, public_edition_files
from saanphaen.workflows.plans.content.storage.images import image_bytes
from saanphaen.workflows.plans.documents.annual_editions import AnnualDocument
from saanphaen.workflows.plans.documents.book_jobs import book_manuscript
from saanphaen.workflows.plans.documents.forms import lay_out_book
from saanphaen.workflows.plans.documents.print_data import Manuscript, render_with_fallback
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf_book
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.documents.reports.printing import print_report
from saanphaen.workflows.plans.models import Document, IssuedFile
from saanphaen.workflows.plans.paper_records.exchange.errors import NoOfficeKey, NothingToIssue
from saanphaen.workflows.plans.paper_records.exchange.package import ExchangePackage, file_code, write_package
from saanphaen.workflows.plans.paper_records.exchange.pages import build_package_report
from saanphaen.workflows.plans.paper_records.exchange.parsing import decode_package
from saanphaen.workflows.plans.paper_records.exchange.reduction import shareable_content_json
from saanphaen.workflows.plans.seals.sealing import OfficeSeal
from saanphaen.workflows.plans.seals.statement import EmbeddedData, SealStatement
from saanphaen.workflows.plans.states import FileRole

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork

DATA_NAME: Final = "saanphaen-exchange.json"
_PROGRESS_STEPS: Final = 4


@dataclass(frozen=True, slots=True)
class PrintOrder:
    """Names the `IssuedFile` to print."""

    serial: int


class ExchangePrinter(QueueRunner[PrintOrder]):
    """Prints the files for other installations."""

    kind = "exchange_file"
    payload_type = PrintOrder

    def __init__(self, engine: ProcessEngine, seal: OfficeSeal, *, site: str, files: FileStore) -> None:
        super().__init__(engine)
        self._seal = seal
        self._site = site
        self._files = files

    @override
    def _turn(self) -> AbstractContextManager[None]:
        return printing_turn()

    @override
    def run(self, payload: PrintOrder, progress: Progress, /) -> Save:
        if (sealer := self._seal.sealer()) is None:
            raise NoOfficeKey
        manuscript = None
        with self._engine.reading() as read:
            issued = read.session.get_one(IssuedFile, payload.serial)
            package = decode_package(issued.data.encode())
            if package.edition:
                manuscript = self._reduced_manuscript(read, issued)
                package = replace(package, edition=replace(package.edition, content=manuscript.file.decode()))
        data = EmbeddedData(DATA_NAME, write_package(package), description=package.title)
        progress.report(1, _PROGRESS_STEPS)
        report = build_package_report(package, code=file_code(data.body))
        pdf = print_report(report, "pdf")
        progress.report(2, _PROGRESS_STEPS)
        if manuscript is not None:
            book, _style = render_with_fallback(manuscript.styles, partial(self._print_book, manuscript))
            pdf = _with_covering_page(book, pdf)
        progress.report(3, _PROGRESS_STEPS)
        sealed = sealer.seal(pdf, _statement(package, f"{report.title} {package.title}"), data)
        progress.report(_PROGRESS_STEPS, _PROGRESS_STEPS)

        def save(uow: UnitOfWork) -> None:
            printed = {"pdf": sealed, "size": len(sealed), "version": package.version}
            uow.session.execute(update(IssuedFile).filter_by(id=payload.serial).values(printed))

        return save

    def _reduced_manuscript(self, read: UnitOfWork, issued: IssuedFile) -> Manuscript:
        """Return the data for the plan book, without private content and without the annex of opinions."""
        document = read.session.get_one(Document, issued.document_id)
        if (content := find_public_content(read.session, document, issued.edition)) is None:
            raise NothingToIssue
        source = public_edition_files(read.session, document, issued.edition, FileRole.CONTENT)[0]
        manuscript = book_manuscript(read.session, source, site=self._site, now=read.now)
        file = shareable_content_json(read.session, content).encode()
        # `annual` is set only for an annual action plan, which has a book layout of its own.
        annual = manuscript.annual.reduced_to(file) if manuscript.annual else None
        return replace(manuscript, file=file, annex=(), annual=annual)

    def _print_book(self, manuscript: Manuscript, style: DocumentStyle) -> bytes:
        if manuscript.annual:
            return manuscript.annual.printer(manuscript.imprint, style).print(AnnualDocument.BOOK, "pdf")
        chapters = content_from_file(manuscript.file).every(Section)
        hashes = {image.sha256 for chapter in chapters for image in images(chapter.body.blocks)}
        pictures = {sha256: image_bytes(self._files, sha256) for sha256 in hashes}
        book = lay_out_book(manuscript.file, manuscript.imprint, style, pictures, references=manuscript.references)
        return as_pdf_book(book, style, manuscript.file)[0]


def _with_covering_page(book: bytes, covering_page: bytes) -> bytes:
    from pypdf import PdfReader, PdfWriter

    writer = PdfWriter(clone_from=io.BytesIO(book), keep_initial_header=True)
    for index, page in enumerate(PdfReader(io.BytesIO(covering_page)).pages):
        writer.insert_page(page, index)
    writer.root_object.pop("/PageLabels", None)  # They would be shifted by the new page.
    output = io.BytesIO()
    writer.write(output)
    return output.getvalue()


def _statement(package: ExchangePackage, title: str) -> SealStatement:
    edition = package.edition
    official = edition.signer if edition and edition.signer else package.issuer
    return SealStatement(
        unit=package.sender,
        title=title,
        signer=official.name,
        capacity=official.capacity,
        signed_at=official.time,
        is_signed=bool(edition and edition.signer),
        edition=edition.number if edition else None,
        edition_hash=edition.hash if edition else "",
    )
