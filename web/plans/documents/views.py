"""The routes for an edition's generated documents: progress, downloads, and recovery from failed printing.

The official forms and the plan book are generated from the content file of an edition (a version of a plan). URLs call
them "papers". A manuscript is the data from which they are printed. `SealBroken` means that stored bytes no longer
match their hash, whereas the office seal is a digital signature.
"""

from __future__ import annotations

import hashlib
import io
from collections.abc import Sequence
from typing import Final

from flask import Blueprint, abort, flash, make_response, redirect, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, composition, current_or_new_reading, reading, transact
from saanphaen.web.core.inputs import Action, Code, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import background, signed_in
from saanphaen.web.plans.attachments.files import respond_to_damaged_file, serve_verified_bytes
from saanphaen.web.plans.attachments.first_pages import no_first_page, send_first_page, wants_first_page
from saanphaen.web.plans.attachments.read_permissions import readable_content, readable_contents
from saanphaen.web.plans.documents.page import (
    GeneratedDocuments,
    load_generated_documents,
    load_requested_forms,
    troubles_of,
)
from saanphaen.web.plans.documents.printed_downloads import keep_hash
from saanphaen.web.plans.documents.reports import requested_format
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.web.plans.plan_page.reason_form import ReasonForm
from saanphaen.web.plans.seals.office_seal import office_seal
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.documents import print_orders
from saanphaen.workflows.plans.documents.annual_editions import AnnualDocument
from saanphaen.workflows.plans.documents.book_jobs import (
    BookRenderer,
    ask_for_book,
    book_bytes,
    book_manuscript,
    can_add_office_seal,
    earlier_books,
    find_book_job,
    read_stored_book,
)
from saanphaen.workflows.plans.documents.forms import MEDIA_TYPES, BookFormat, Format
from saanphaen.workflows.plans.documents.models import BookPrinting, EarlierBook
from saanphaen.workflows.plans.documents.print_data import Manuscript, file_name, load_manuscript
from saanphaen.workflows.plans.documents.print_records import PrintSource
from saanphaen.workflows.plans.documents.queries import read_stored_form
from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer, retry_forms
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.documents.requested_forms import RequestedFormRenderer, order_forms, read_requested_form
from saanphaen.workflows.plans.editions.lifecycle import latest_edition_status
from saanphaen.workflows.plans.models import Document, Edition, PlanFile

_GENERATED_DOCUMENTS_URL: Final = "/plans/<cycle>/<unit>/files/<int:file_id>/papers"
blueprint = Blueprint("documents", __name__)
set_access_heading(blueprint, "plans")
blueprint.add_app_template_global(troubles_of)


class DocumentQuery(Query):
    """The project whose brief is printed, or a replaced copy of the book."""

    project = Code()
    copy_id = Parameter(str, name="print")


class PrintAction(Action):
    """The pressed button."""

    act = Code()


@blueprint.get(_GENERATED_DOCUMENTS_URL)
@signed_in
@describe_route(_l("The printed forms of an edition"), expect.EDITION_READERS)
def show(cycle: str, unit: str, file_id: int) -> str:
    """Show the book and the forms, or why there are none and what can be done."""
    return _page(cycle, unit, file_id, _waiver_form())


@blueprint.get(f"{_GENERATED_DOCUMENTS_URL}/progress")
@signed_in
@background
@describe_route(_l("Progress of an edition's forms"), expect.EDITION_READERS)
def progress(cycle: str, unit: str, file_id: int) -> str:
    """Render the progress of the print job, for a page that polls it."""
    with reading() as read:
        readable_content(read, cycle, unit, file_id)
        return render_template(
            "documents/progress.html", edition_documents=load_generated_documents(read.session, cycle, unit, file_id)
        )


@blueprint.get(f"{_GENERATED_DOCUMENTS_URL}/<form>")
@signed_in
@describe_route(_l("A form of an edition as a file"), expect.EDITION_READERS, trace=_l("File access is logged."))
def download(cycle: str, unit: str, file_id: int, form: str) -> Response:
    """Send a document, or open the page on which it is ordered or awaited."""
    if form in set(BookFormat):
        return _serve_book(cycle, unit, file_id, BookFormat(form))
    if form == AnnualDocument.BOOK:
        form = requested_format()
    elif form in set(AnnualDocument):
        return _serve_annual_document(cycle, unit, file_id, AnnualDocument(form))
    if form not in set(Format):
        abort(404)
    if form == Format.SUMMARY and wants_first_page():
        return _first_page_of_summary(cycle, unit, file_id)
    return _serve_form(cycle, unit, file_id, Format(form))


def _serve_form(cycle: str, unit: str, file_id: int, form: Format) -> Response:
    with reading() as read:
        document, file = readable_content(read, cycle, unit, file_id)
        documents = load_generated_documents(read.session, cycle, unit, file_id)
        printed_from = PrintSource.of_content(read.session, file)
        try:
            body = (read_stored_form if documents.state else read_requested_form)(read.session, file, form)
        except SealBroken:
            body = b""
    if form is Format.SUMMARY and documents.shows_current_ranking:
        return _serve_annual_document(cycle, unit, file_id, AnnualDocument.RANKING)
    if body is None:
        return redirect(documents.url(_anchor="forms"), code=303)
    if not body:
        return respond_to_damaged_file(file)
    name = file_name(document.level, form, annual=document.is_action_plan)
    return serve_document(file, name, form.suffix, body, printed_from)


def _first_page_of_summary(cycle: str, unit: str, file_id: int) -> Response:
    source: bytes | Manuscript | None
    with reading() as read:
        _document, file = readable_content(read, cycle, unit, file_id)
        try:
            if load_generated_documents(read.session, cycle, unit, file_id).shows_current_ranking:
                source = load_manuscript(read.session, file, site=composition().settings.printed_site_url, now=read.now)
            else:
                source = read_stored_form(read.session, file, Format.SUMMARY)
        except SealBroken:
            source = None
    if source is None:
        return no_first_page()
    return send_first_page(source, lambda: source if isinstance(source, bytes) else source.print(Format.SUMMARY)[0])


def _serve_annual_document(cycle: str, unit: str, file_id: int, annual_document: AnnualDocument) -> Response:
    """Print a list or the briefs of an action plan, with the results and answers that are known today."""
    suffix = requested_format()
    project = DocumentQuery().project
    with reading() as read:
        document, file = readable_content(read, cycle, unit, file_id)
        source = book_manuscript(read.session, file, site=composition().settings.printed_site_url, now=read.now)
        if source.annual is None:
            abort(404)
        edition = read.session.get_one(Edition, file.edition_id)
        printed_from = PrintSource.of_content(read.session, file)
        annual = source.annual.with_replies(read.session, edition, day_of(read.now))
    with printing_turn():
        body, _style = source.print_annual(annual, lambda printer: printer.print(annual_document, suffix, project))
    return serve_document(file, f"{annual_document.label(document.level)}.{suffix}", suffix, body, printed_from)


@blueprint.app_template_global()
def annual_place(document: Document, number: int | None) -> dict[str, object] | None:
    """Return the URL arguments for an edition's documents, by default the last one's, if the user may read it."""
    with current_or_new_reading() as read:
        files = {edition.number: file.id for edition, file in readable_contents(read, document)}
        file_id = files.get(number or latest_edition_status(read.session, document)[0])
    return (
        {"cycle": document.plan_key.rpartition("/")[0], "unit": document.unit, "file_id": file_id} if file_id else None
    )


def _serve_book(cycle: str, unit: str, file_id: int, form: BookFormat) -> Response:
    body: bytes | None
    with reading() as read:
        _document, file = readable_content(read, cycle, unit, file_id)
        printed_from = PrintSource.of_content(read.session, file)
        try:
            if (copy_id := DocumentQuery().copy_id) is not None:
                prints = {str(book.id): book for book in _earlier_books(read, file)}
                body = book_bytes(prints.get(copy_id) or abort(404), form)
            elif (body := read_stored_book(read.session, file, form)) is None:
                return redirect(
                    load_generated_documents(read.session, cycle, unit, file_id).url(_anchor="book"), code=303
                )
        except SealBroken:
            body = None
    if body is None:
        return respond_to_damaged_file(file)
    return serve_document(file, form.file_name, form.suffix, body, printed_from)


def serve_document(file: PlanFile, name: str, suffix: str, body: bytes, source: PrintSource) -> Response:
    """Send a generated document, log the access and keep its hash."""
    keep_hash(body, source)
    metadata = {"name": name, "media_type": MEDIA_TYPES[suffix], "sha256": hashlib.sha256(body).hexdigest()}
    return serve_verified_bytes(
        PlanFile(id=file.id, document_id=file.document_id, edition_id=file.edition_id, **metadata),
        io.BytesIO(body),
        len(body),
    )


@blueprint.post(_GENERATED_DOCUMENTS_URL)
@signed_in
@describe_route(_l("Print the forms again, or continue without them"), expect.EDITION_STAFF)
def retry_printing(cycle: str, unit: str, file_id: int) -> Response:
    """Print failed or stalled documents in this request, or let the edition continue without them."""
    with reading() as read:
        _document, file = readable_content(read, cycle, unit, file_id)
        return_url = load_generated_documents(read.session, cycle, unit, file_id).url()
    if PrintAction().act == "waive":
        form = _waiver_form()
        if not form.submit(lambda uow: print_orders.waive(uow, file, form.reason)):
            return make_response(_page(cycle, unit, file_id, form), form.status)
        flash(_("The edition continues without printed forms. Add your own to the plan as a whole."), "done")
    else:
        transact(lambda uow: retry_forms(uow, file))
        for renderer in (FormRenderer, RemainingFormRenderer):
            renderer(composition().engine, site=composition().settings.printed_site_url).print_due(file_id)
    return redirect(return_url, code=303)


@blueprint.post(f"{_GENERATED_DOCUMENTS_URL}/forms")
@signed_in
@describe_route(_l("Print the forms"), expect.EDITION_READERS)
def ask_forms(cycle: str, unit: str, file_id: int) -> Response:
    """Queue the forms of a working copy for printing, or print them in this request if no worker picks them up."""
    with reading() as read:
        _document, file = readable_content(read, cycle, unit, file_id)
        return_url = load_generated_documents(read.session, cycle, unit, file_id).url(_anchor="forms")
    if PrintAction().act == "now":
        RequestedFormRenderer(composition().engine, site=composition().settings.printed_site_url).print_due(file_id)
    else:
        transact(lambda uow: order_forms(uow, file))
    return redirect(return_url, code=303)


@blueprint.get(f"{_GENERATED_DOCUMENTS_URL}/forms/progress")
@signed_in
@background
@describe_route(_l("Progress of an edition's forms"), expect.EDITION_READERS)
def forms_progress(cycle: str, unit: str, file_id: int) -> str:
    """Render the progress of a working copy's forms, for a page that polls it."""
    with reading() as read:
        document, file = readable_content(read, cycle, unit, file_id)
        return render_template(
            "documents/_requested_forms.html",
            edition_documents=load_generated_documents(read.session, cycle, unit, file_id),
            requested=load_requested_forms(read.session, document, file),
        )


@blueprint.post(f"{_GENERATED_DOCUMENTS_URL}/book")
@signed_in
@describe_route(_l("Print the book"), expect.EDITION_READERS)
def ask_book(cycle: str, unit: str, file_id: int) -> Response:
    """Queue the plan book for printing, or print it in this request if no worker picks it up."""
    with reading() as read:
        _document, file = readable_content(read, cycle, unit, file_id)
        return_url = load_generated_documents(read.session, cycle, unit, file_id).url(_anchor="book")
    if PrintAction().act == "now":
        app = composition()
        seal = office_seal(app.engine, app.settings)
        BookRenderer(app.engine, site=app.settings.printed_site_url, files=app.files, seal=seal).print_due(file_id)
    else:
        transact(lambda uow: ask_for_book(uow, file))
    return redirect(return_url, code=303)


@blueprint.get(f"{_GENERATED_DOCUMENTS_URL}/book/progress")
@signed_in
@background
@describe_route(_l("Progress of an edition's book"), expect.EDITION_READERS)
def book_progress(cycle: str, unit: str, file_id: int) -> str:
    """Render the progress of the plan book, for a page that polls it."""
    with reading() as read:
        _document, file = readable_content(read, cycle, unit, file_id)
        documents = load_generated_documents(read.session, cycle, unit, file_id)
        book = find_book_job(read.session, file)
        return render_template("documents/_book.html", edition_documents=documents, book=book, content=file)


@blueprint.app_template_global()
def documents_beside(cycle: str, unit: str, file_id: int) -> GeneratedDocuments:
    """Return the generated documents to show next to a listed content file."""
    with current_or_new_reading() as read:
        return load_generated_documents(read.session, cycle, unit, file_id)


@blueprint.app_template_global()
def book_of_file(file_id: int) -> BookPrinting | None:
    """Return the book of a listed content file, if one was ordered."""
    with current_or_new_reading() as read:
        file = read.session.get(PlanFile, file_id)
        return find_book_job(read.session, file) if file else None


@blueprint.app_template_global()
def book_can_be_sealed(file_id: int) -> bool:
    """Return whether printing a book again would give it the current office seal."""
    with current_or_new_reading() as read:
        file = read.session.get(PlanFile, file_id)
        return file is not None and can_add_office_seal(read.session, file, current_user.actor, read.now)


@blueprint.app_template_global()
def readable_earlier_books(file_id: int) -> Sequence[EarlierBook]:
    """Return the replaced prints of a book that the user may download."""
    with current_or_new_reading() as read:
        file = read.session.get(PlanFile, file_id)
        return _earlier_books(read, file) if file else ()


def _earlier_books(read: Reading, file: PlanFile) -> Sequence[EarlierBook]:
    """Return the replaced copies of a book to the plan's own staff, auditors and administrators."""
    reader = classify_reader(current_user.actor.capacity, read.session.get_one(Document, file.document_id))
    return earlier_books(read.session, file) if reader in {Reader.OWN, Reader.WATCHER} else ()


def _waiver_form() -> ReasonForm:
    return ReasonForm(
        _("The decision opens immediately. The forms count as missing until you add your own to the plan as a whole.")
    )


def _page(cycle: str, unit: str, file_id: int, waiver: ReasonForm) -> str:
    with reading() as read:
        document, file = readable_content(read, cycle, unit, file_id)
        documents = load_generated_documents(read.session, cycle, unit, file_id)
        return render_template(
            "documents/show.html",
            edition_documents=documents,
            book=find_book_job(read.session, file),
            requested=None if documents.state else load_requested_forms(read.session, document, file),
            content=file,
            document=document,
            edition=read.session.get_one(Edition, file.edition_id),
            is_own=classify_reader(current_user.actor.capacity, document) is Reader.OWN,
            may_waive=may_draft(current_user, document),
            waiver=waiver,
        )
