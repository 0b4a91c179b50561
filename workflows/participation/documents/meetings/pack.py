"""Joins a meeting's notice and the documents of its items into one PDF with bookmarks."""

from __future__ import annotations

import datetime as dt
import io
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.files.integrity import is_intact
from saanphaen.workflows.core.files.limits import MEGABYTE
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.jobs.queue import Progress
from saanphaen.workflows.participation.committees.models import AgendaItem, Meeting
from saanphaen.workflows.plans.documents.book_jobs import book_manuscript, read_stored_book
from saanphaen.workflows.plans.documents.forms import BookFormat, Format
from saanphaen.workflows.plans.documents.queries import stored_document_or_manuscript
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.reports.digits import report_in_digits
from saanphaen.workflows.plans.documents.reports.model import PrintableReport
from saanphaen.workflows.plans.editions.lifecycle import files_of, find_documents, get_document, get_edition
from saanphaen.workflows.plans.editions.printed_documents import find_substituted_roles
from saanphaen.workflows.plans.editions.submission_package import plan_level_files
from saanphaen.workflows.plans.handover.shown_content import parse_shown_editions
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.states import PERSONAL_DATA_FILE_ROLES, EditionState, FileRole

if TYPE_CHECKING:
    from pypdf import PdfReader, PdfWriter

MAX_BYTES: Final = 100 * MEGABYTE
MAX_PAGES: Final = 5000
_PLANS_KEY: Final = "/SaanphaenPlans"
"""The entry of the PDF's metadata that lists the keys of the plans whose documents it contains, one per line."""


@dataclass(frozen=True, slots=True)
class PackDocument:
    """A document in a pack, whose PDF is loaded after the database session has closed.

    `load` returns empty bytes if the document has no PDF.
    """

    name: str
    load: Callable[[], bytes]
    plan_key: str = ""  # set for the files of a plan


@dataclass(frozen=True, slots=True)
class PackSection:
    """A cover page and the documents behind it."""

    bookmark: str
    cover: PrintableReport
    attachments: Sequence[PackDocument] = ()
    style: DocumentStyle = field(default_factory=DocumentStyle)


def edition_documents(
    session: Session, item: AgendaItem, store: FileStore, *, site: str, now: dt.datetime
) -> Iterator[PackDocument]:
    """Yield the documents of an item's edition, without withheld files and lists of people."""
    for shown in parse_shown_editions(item.shown):
        document = get_document(session, shown.plan_key)
        edition = get_edition(session, document, shown.edition)
        for file in (*files_of(session, edition), *plan_level_files(session, document)):
            if file.role == FileRole.CONTENT:
                stored_book = (
                    read_stored_book(session, file, BookFormat.PDF) if edition.state != EditionState.DRAFT else None
                )
                load = partial(bytes, stored_book) if stored_book else _content_printer(session, file, store, site, now)
                yield PackDocument(document.title, load, shown.plan_key)
            elif file.role not in PERSONAL_DATA_FILE_ROLES and not file.withheld:
                fits = file.media_type == "application/pdf" and file.size <= MAX_BYTES
                # Calling `bytes` returns no content, so the file is listed as omitted.
                yield PackDocument(
                    file.name, partial(_read_stored_file, store, file.sha256) if fits else bytes, shown.plan_key
                )


def plans_in_pack(session: Session, meeting: Meeting, body: bytes) -> list[int]:
    """Return the IDs of the plans whose documents a pack contains, even if the agenda has changed since.

    A pack that version 1.0.0 built does not list its plans, so the current agenda stands in for that list.
    """
    from pypdf import PdfReader

    metadata = PdfReader(io.BytesIO(body)).metadata if _PLANS_KEY.encode() in body else None
    if metadata is not None and _PLANS_KEY in metadata:
        keys = str(metadata[_PLANS_KEY]).splitlines()
    else:
        keys = [shown.plan_key for item in meeting.items for shown in parse_shown_editions(item.shown)]
    return sorted(document.id for document in find_documents(session, keys).values())


def build_pack(notice: bytes, sections: Sequence[PackSection], progress: Progress) -> tuple[bytes, list[str]]:
    """Return the pack, and the names of the documents that were omitted as unreadable or too large."""
    from pypdf import PdfWriter

    from saanphaen.workflows.participation.documents.meetings.page_numbers import number_pages
    from saanphaen.workflows.plans.documents.reports.printing import print_report

    writer = PdfWriter()
    omitted = []
    plan_keys = set()
    size = 0
    writer.append(io.BytesIO(notice), "หนังสือนัดประชุมและระเบียบวาระ", import_outline=False)
    for done, section in enumerate(sections):
        progress.report(done, len(sections))
        start = len(writer.pages)
        lines = []
        for document in section.attachments:
            body = document.load()
            if size + len(body) <= MAX_BYTES and (pages := _append_pdf(writer, body)):
                size += len(body)
                plan_keys.add(document.plan_key)
                lines.append(f"เอกสารแนบ: {document.name} ({pages} หน้า)")
            else:
                omitted.append(document.name)
                lines.append(f"เอกสารที่ส่งแยกต่างหาก: {document.name}")
        report = replace(section.cover, blocks=[*section.cover.blocks, *lines], numbered=False)
        cover = print_report(report_in_digits(report, section.style), "pdf", section.style)
        writer.merge(start, io.BytesIO(cover), import_outline=False)
        writer.add_outline_item(title=section.bookmark, page_number=start)
    number_pages(writer)
    writer.add_metadata({_PLANS_KEY: "\n".join(sorted(plan_keys - {""}))})
    writer.page_mode = "/UseOutlines"
    writer.write(output := io.BytesIO())
    return output.getvalue(), omitted


def _append_pdf(writer: PdfWriter, body: bytes) -> int:
    """Append a whole document or none of it, and return the number of pages added."""
    from pypdf import PdfReader

    start = len(writer.pages)
    try:
        reader = PdfReader(io.BytesIO(body))
        if start + len(reader.pages) <= MAX_PAGES:
            _drop_signatures(reader)
            writer.append(reader, import_outline=False)
    except Exception:  # noqa: BLE001 - pypdf also raises built-in errors for damaged files
        while len(writer.pages) > start:
            writer.remove_page(start)
    return len(writer.pages) - start


def _drop_signatures(reader: PdfReader) -> None:
    """Remove digital signatures, which would be broken in the pack. A visible one stays as a picture."""
    from pypdf.generic import ArrayObject, NameObject

    for page in reader.pages:
        annotations = page.annotations or ArrayObject()
        for reference in list(annotations):
            widget = reference.get_object()
            if not isinstance(widget, dict) or "/Sig" not in (
                widget.get("/FT"),
                widget.get("/Parent", widget).get("/FT"),
            ):
                continue
            reader.root_object.pop("/AcroForm", None)
            for key in ("/FT", "/V", "/Parent"):
                widget.pop(key, None)
            widget[NameObject("/Subtype")] = NameObject("/Stamp")
            if not any(widget["/Rect"]):
                annotations.remove(reference)


def _read_stored_file(store: FileStore, sha256: str) -> bytes:
    if not is_intact(store, sha256):
        return b""
    with store.open(sha256) as source:
        return source.read()


def _content_printer(
    session: Session, file: PlanFile, store: FileStore, site: str, now: dt.datetime
) -> Callable[[], bytes]:
    """Return a function that prints the content as a plan book, or as official forms if it has no chapters."""
    if FileRole.PLAN in find_substituted_roles(session, [file]).get(file.id, ()):
        book = book_manuscript(session, file, site=site, now=now)
        return lambda: book.print_book(lambda _version, _error: None, files=store, with_word=False)[0][BookFormat.PDF]
    forms = stored_document_or_manuscript(session, file, Format.PDF, site=site, now=now)
    return lambda: forms if isinstance(forms, bytes) else forms.print(Format.PDF)[0]
