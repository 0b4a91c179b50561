"""The page that shows which of a plan's files the public gets, with the forms that release or replace the others."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, abort, flash, redirect, render_template
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading
from saanphaen.web.core.http.downloads import continues_download
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Code, Many, RecordId
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form, Hidden, Text, Upload
from saanphaen.web.core.stored_files import damaged_file_response, open_stored, send_bytes
from saanphaen.web.plans.attachments.files import log_file_access
from saanphaen.web.plans.attachments.personal_data import describe_hold, search_uploaded_book
from saanphaen.web.plans.attachments.publication.labels import RULINGS
from saanphaen.web.plans.attachments.publication.task_panel import publication_url
from saanphaen.web.plans.plan_page.page import visible_document
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.plans.access.read_log import FileAccessMethod
from saanphaen.workflows.plans.content.publication import decisions
from saanphaen.workflows.plans.content.publication.queries import reviewable_files
from saanphaen.workflows.plans.content.publication.rule import Book, decisions_in_force, private_pictures
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.schedule.cycles import plan_key

publication = Blueprint("publication", __name__)
_PATH: Final = "/<cycle>/<unit>/publication"
_PICTURES_AT_ONCE: Final = 24


class DecisionForm(Form):
    """The buttons that confirm the ticked pictures or withdraw a decision."""

    pictures = Many(str, name="picture")
    withdraws = RecordId()


class ReleaseForm(Form):
    """The reason for releasing the book with one hash."""

    reason = Text(_l("Reason"), limit=MAX_REASON_LENGTH, hint=_l("Say what you checked. Do not type a citizen number."))
    sha256 = Code()
    ruling = Code()


class CopyForm(Form):
    """The file that the public gets instead of the one with a hash."""

    copy = Upload(_l("Corrected book"), photographs=False)
    sha256 = Hidden(str)


@publication.route(_PATH, methods=["GET", "POST"])
@signed_in
@describe_route(_l("Files for the public"), expect.PLAN_DRAFTERS, post=expect.PLAN_DRAFTERS.checked)
def index(cycle: str, unit: str) -> ResponseReturnValue:
    """Show the files and the decisions about them, or record or withdraw a decision."""
    key = plan_key(cycle, unit)
    with reading() as read:
        url = publication_url(_planned_document(read, key))
    release = ReleaseForm(instance=ReleaseForm().sha256[:12])
    form = release if release.sha256 else DecisionForm()

    def decide(uow: UnitOfWork) -> int:
        """Record the decision, and return the number of ticked pictures that needed none."""
        if not isinstance(form, DecisionForm):
            decisions.release_book(uow, key, release.sha256, release.ruling, release.reason)
        elif form.withdraws:
            decisions.withdraw_decision(uow, key, form.withdraws)
        else:
            return len(set(form.pictures)) - decisions.confirm_pictures(uow, key, form.pictures)
        return 0

    if saved := form.submit(decide):
        is_withdrawal = isinstance(form, DecisionForm) and form.withdraws
        flash(_("The decision is withdrawn.") if is_withdrawal else _("Your decision is recorded."), "done")
        if saved.result:
            flash(_("Skipped, because this was already done: %(count)s", count=saved.result), "due")
        return redirect(url, code=303)
    with reading() as read:
        return _render_files(read, _planned_document(read, key), form), form.status


@publication.route(f"{_PATH}/<int:file_id>", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(
    _l("Replace a book on the public site"), expect.PUBLIC_BOOK_EDITORS, post=expect.PUBLIC_BOOK_EDITORS.checked
)
def replace(cycle: str, unit: str, file_id: int) -> ResponseReturnValue:
    """Take the corrected copy of a private book."""
    key = plan_key(cycle, unit)
    with reading() as read:
        document = _planned_document(read, key)
        book = _get_book(read, document, file_id)
        form = CopyForm({"sha256": book.stored.sha256})
    if form.validate() and (copy := form.copy):
        search_uploaded_book(copy.stored)
        if form.submit(lambda uow: decisions.replace_book(uow, key, form.sha256 or "", copy)):
            with reading() as read:
                is_private = _get_book(read, _planned_document(read, key), file_id).hold is not None
            names = {"new": copy.name, "old": book.name}
            if is_private:
                flash(_("“%(new)s” has replaced “%(old)s”, but it is kept private too.", **names), "due")
            else:
                flash(_("“%(new)s” has replaced “%(old)s” for the public.", **names), "done")
            return redirect(publication_url(document), code=303)
    return form.render("publication/replace.html", document=document, book=book, back=publication_url(document))


@publication.get(f"{_PATH}/<int:file_id>/file")
@signed_in
@describe_route(_l("A book as the public would get it"), expect.PUBLIC_BOOK_EDITORS, trace=_l("File access is logged."))
def download(cycle: str, unit: str, file_id: int) -> ResponseReturnValue:
    """Send a book, or its public copy if it has one."""
    with reading() as read:
        file = _get_book(read, _planned_document(read, plan_key(cycle, unit)), file_id).as_file()
    log_file_access(file, FileAccessMethod.SAVED, is_continuation=continues_download())
    opened = open_stored(file)
    return send_bytes(file, *opened, name=file.name, inline=False) if opened else damaged_file_response(file.sha256)


def _planned_document(read: Reading, key: str) -> Document:
    document = visible_document(read, current_user, key)
    if not decisions.may_decide(read, current_user.actor, document):
        raise NotAuthorized
    if not composition().settings.public_site:
        abort(404)
    return document


def _get_book(read: Reading, document: Document, file_id: int) -> Book:
    books = reviewable_files(read.session, document).books
    return next((book for book in books if book.original.id == file_id), None) or abort(404)


def _render_files(read: Reading, document: Document, sent: Form) -> str:
    files = reviewable_files(read.session, document)
    pictures = sorted(private_pictures(read.session, document, files.pictures))
    in_force = decisions_in_force(read.session, document)[::-1]
    page = offset_page("page", len(in_force))
    forms = {book.stored.sha256: ReleaseForm(instance=book.stored.sha256[:12]) for book in files.books if book.hold}
    is_correctable = sent.refusal is None or bool(sent.refusal.field_keys)
    is_offered = isinstance(sent, ReleaseForm) and sent.sha256 in forms and is_correctable
    if isinstance(sent, ReleaseForm) and is_offered:
        forms[sent.sha256] = sent
    cycle, _slash, unit = document.plan_key.partition("/")
    return render_template(
        "publication/index.html",
        document=document,
        place={"cycle": cycle, "unit": unit},
        books=files.books,
        describe_hold=describe_hold,
        forms=forms,
        unsaved=None if is_offered else sent,
        ruling_for=decisions.RULING_FOR,
        pictures=pictures[:_PICTURES_AT_ONCE],
        picture_count=len(pictures),
        decisions=page.slice(in_force),
        page=page,
        rulings=RULINGS,
        names=directory().names_then(read.session, sorted({decision.actor for decision in in_force})),
    )
