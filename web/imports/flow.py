"""The steps of a file import that change something: upload, correct and apply.

An upload is stored as a preview. The user corrects how it is read with choices, such as the meaning of a column.
Applying the import remembers these choices for the office's next file, and confirms the layout if the form showed the
whole account of its numbers.
"""

from __future__ import annotations

import hashlib
import io
import re
from collections.abc import Callable
from dataclasses import replace
from http import HTTPStatus
from typing import IO, Any, Final

from flask import abort, flash, make_response, redirect, request
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal, specific_error_message
from saanphaen.web.core.http.uploads import scan_problem
from saanphaen.web.core.inputs import Action, Button, Flag, Parameter
from saanphaen.web.core.text.typed_text import TooMuchText, too_long_message
from saanphaen.web.imports.importer import IMPORTERS, Importer, TableImporter, current_user_office
from saanphaen.web.imports.pages import import_page, upload_page
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.imports.drafts import draft_of, with_draft
from saanphaen.workflows.imports.errors import PreviewOutdated, QuestionsOpen
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.preparation import require_unchanged, until_current
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.readers.formats.format_detection import load_file
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice
from saanphaen.workflows.imports.reading import prepare_remembering, read_table, with_offer_questions
from saanphaen.workflows.imports.store import (
    MAX_FILE_NAME_LENGTH,
    ParsedFile,
    add_import,
    options_of,
    recalled_choices_of,
    replace_reading,
    require_preview,
    require_ready,
    stored_cells_of,
)
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.plans.content.objects.codec import clean_content_text

_JSON: Final = re.compile(rb'[\s\[]*\{\s*"')


class PreviewAction(Action):
    """The revision of the preview that the user saw, and whether it showed the whole account."""

    revision = Parameter(int)
    has_account = Flag()
    confirms_layout = Flag()
    only_updates = Button(name="refresh")


class ReadingRefused(Exception):
    """Expected a file that can be previewed, but it cannot. The arguments are sentences for the user."""


def open_import(read: Reading, import_id: int) -> tuple[Importer, StoredImport]:
    """Return an import of any kind with its importer, if the user may use it."""
    stored = read.session.get(StoredImport, import_id) or abort(404)
    importer = IMPORTERS[stored.kind].for_scope(read, stored.scope)
    return importer, importer.find(read, import_id)


def uploaded_file() -> tuple[str, IO[bytes]] | None:
    """Return the name and the stream of the request's file."""
    return next(iter(uploaded_files()), None)


def uploaded_files() -> list[tuple[str, IO[bytes]]]:
    """Return all files of a form that accepts several."""
    return [(file.filename, file.stream) for file in request.files.getlist("file") if file.filename]


def upload(importer: Importer, file: tuple[str, IO[bytes]] | None = None) -> Response | tuple[str, int]:
    """Handle the upload form. Redirect to the preview, or show the form again with its error."""
    try:
        return redirect(importer.url(store_file(importer, file or uploaded_file())), code=303)
    except ReadingRefused as refused:
        return upload_page(importer, refused.args), 422


def store_file(importer: Importer, file: tuple[str, IO[bytes]] | None) -> int:
    """Scan, read and store an uploaded file, and return the id of its import. Raises `ReadingRefused`."""
    if file is None:
        raise ReadingRefused(_("Choose a file first."))
    return _store(importer, *file, is_upload=True)


def store_text(importer: Importer, name: str, text: str) -> int:
    """Read and store typed, pasted or shipped text, and return the id of its import. Raises `ReadingRefused`.

    The virus scanner does not check the text, so the content of an upload must go through `store_file`.
    """
    return _store(importer, name, io.BytesIO(text.encode()), is_upload=False)


def _store(importer: Importer, name: str, stream: IO[bytes], *, is_upload: bool) -> int:
    name = clean_content_text(name)[:MAX_FILE_NAME_LENGTH]
    try:
        content = load_file(stream)
        if is_upload and (problem := scan_problem(name, content)):
            raise ReadingRefused(problem)
        with reading() as read:
            parsed = importer.read(read, name, content)
    except FileUnreadable as error:
        raise ReadingRefused(*importer.refusal(error, name)) from error
    if parsed.refusal is not None and not _is_correctable(content, parsed, parsed.refusal):
        raise ReadingRefused(*importer.refusal(parsed.refusal, name))
    parsed = replace(_validate_parsed(importer, parsed), sha256=hashlib.sha256(content).hexdigest()).with_json()

    def store(uow: UnitOfWork) -> int:
        return add_import(uow, importer.kind, importer.scope, name, importer.store_files(uow, parsed)).id

    return transact(store)


def read_again(
    read: Reading, importer: TableImporter, stored: StoredImport, choices: Choices | None, **options: object
) -> ParsedFile:
    """Read the stored cells with other choices (None for the remembered ones) or options. Raises `ReadingRefused`."""
    source = stored_cells_of(stored) or abort(404)
    reader = importer.reader(stored.name, options_of(stored) | {"kind": stored.table_kind} | options)
    office = current_user_office() if choices is None else ""
    try:
        parsed = read_table(read.session, reader, source, choices or {}, office=office)
    except FileUnreadable as error:
        raise ReadingRefused(*importer.refusal(error, stored.name)) from error
    except InvalidChoice as error:
        raise ReadingRefused(specific_error_message(error)) from error
    parsed = parsed if office else with_offer_questions(replace(parsed, recalled=recalled_choices_of(stored)))
    parsed = importer.carry_over(read, with_draft(parsed, draft_of(stored)), stored)
    return _validate_parsed(importer, parsed).with_json()


def save_reading(uow: UnitOfWork, importer: Importer, import_id: int, parsed: ParsedFile, revision: int) -> None:
    """Store the result of `read_again`, unless the import has changed since `revision`."""
    replace_reading(importer.find(uow, import_id, lock=True), parsed, revision=revision, now=uow.now)


def seen_revision(importer: Importer) -> int | None:
    """Return the revision that the form is about, which the user's answers in the account may have renewed."""
    return importer.answered.revision or PreviewAction().revision


def save_draft(importer: TableImporter, import_id: int, revision: int | None = None) -> None:
    """Store the entries of the preview's form. Raises `PreviewOutdated`."""

    def attempt() -> None:
        with reading() as read:
            previewed = importer.find(read, import_id)
            require_preview(previewed, revision)
            if not previewed.content:
                return
            prepared_from = _versions(read, importer, previewed)
            importer.prepare_draft(read, previewed)

        def save(uow: UnitOfWork) -> None:
            stored = importer.find(uow, import_id, lock=True)
            require_unchanged(prepared_from, _versions(uow, importer, stored))
            importer.save_draft(uow, stored)

        transact(save)

    until_current(attempt)


def apply(importer: Importer, import_id: int, return_url: str = "") -> Response:
    """Handle the preview's form. Redirect to the result, or show the preview again with the reason for a refusal.

    A preview that is outdated or has open questions is loaded afresh, because its entries may no longer fit its rows.
    """
    if PreviewAction().only_updates and not importer.answered.errors:
        return redirect(importer.url(import_id), code=303)
    if importer.answered.is_held:
        return make_response(import_page(importer, import_id), HTTPStatus.UNPROCESSABLE_ENTITY)
    try:
        if not apply_once(importer, import_id):
            flash(_("This file was already imported, so it was not imported again."), "due")
    except (PreviewOutdated, QuestionsOpen) as error:
        with reading() as read:
            if importer.find(read, import_id).is_preview:  # Otherwise a double click has already applied it.
                # "due" is the flash style for a warning.
                flash(refusal_of(importer, error), "due")
    except TooMuchText as error:
        message = too_long_message(len(error.text), error.longest)
        return make_response(import_page(importer, import_id, errors=[message]), HTTPStatus.UNPROCESSABLE_ENTITY)
    except DomainError as error:
        status = http_status_for_error(error)
        if status not in {HTTPStatus.CONFLICT, HTTPStatus.UNPROCESSABLE_ENTITY}:
            raise
        message = describe_form_refusal(error, status)
        return make_response(import_page(importer, import_id, errors=[message]), status)
    return redirect(return_url or importer.url(import_id), code=303)


def apply_once(importer: Importer, import_id: int, revision: int | None = None) -> bool:
    """Apply an import, or return False if that has been done. Raises `PreviewOutdated` or `QuestionsOpen`.

    The slow work happens before the write lock is taken, and is repeated if somebody changes what it has read.
    """
    revision = seen_revision(importer) if revision is None else revision
    is_applied, command = until_current(lambda: transact(_prepare_transaction(importer, import_id, revision)))
    if command is not None:
        importer.submit(command)
    return is_applied


def _prepare_transaction(
    importer: Importer, import_id: int, revision: int | None
) -> Callable[[UnitOfWork], tuple[bool, ChangeCommand[Any] | None]]:
    """Prepare an import in a reading, and return the transaction that applies it if nothing has changed since."""
    with reading() as read:
        previewed = importer.find(read, import_id)
        if not previewed.is_preview:
            return lambda _uow: (False, None)
        require_ready(previewed, revision)
        prepared_from = _versions(read, importer, previewed)
        remember = prepare_remembering(previewed, confirms_layout=PreviewAction().confirms_layout)
        importer.prepare(read, previewed)

    def apply_locked(uow: UnitOfWork) -> tuple[bool, ChangeCommand[Any] | None]:
        stored = importer.find(uow, import_id, lock=True)
        if not stored.is_preview:
            return False, None
        require_unchanged(prepared_from, _versions(uow, importer, stored))
        command = importer.apply(uow, stored)
        if command is not None or stored.applied_at is not None:
            remember(uow, current_user_office())
        return True, command

    return apply_locked


def _versions(read: Reading, importer: Importer, stored: StoredImport) -> tuple[object, ...]:
    """Return the state of a preview and its target. Saving the form's answers does not renew the revision."""
    return stored.revision, stored.content, stored.options, importer.target_version(read, stored)


def refusal_of(importer: Importer, error: PreviewOutdated | QuestionsOpen) -> str:
    """Return why nothing was imported."""
    return str(importer.outdated_message) if error.facts.get("target") else specific_error_message(error)


def _is_correctable(content: bytes, parsed: ParsedFile, refusal: FileUnreadable) -> bool:
    """Return whether the user's choices could make a file readable as a table.

    They cannot for JSON, or for formulas that were saved without values.
    """
    if any(cause.code is Code.UNCOMPUTED for cause in refusal.causes) or parsed.source is None or _JSON.match(content):
        return False
    return any(sheet.rows[1:] for sheet in parsed.source.sheets)


def _validate_parsed(importer: Importer, parsed: ParsedFile) -> ParsedFile:
    """Refuse too many rows, and note for the preview why a file may have been unrecognised."""
    if parsed.rows > importer.max_rows:
        row_counts = {"count": f"{parsed.rows:,}", "most": f"{importer.max_rows:,}"}
        raise ReadingRefused(
            _("The list has %(count)s rows; %(most)s are imported at a time. Send it in several files.", **row_counts)
        )
    if parsed.refusal is None:
        return parsed
    reasons = {"looks_like": parsed.refusal.facts.get("looks_like"), "causes": parsed.refusal.causes}
    return replace(parsed, options={**parsed.options, **reasons})
