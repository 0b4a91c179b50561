"""Routes that upload, download and remove the files of a plan.

A file belongs to an edition (a version of the plan) or to the plan as a whole. Only a draft edition can change.
Partners are outside organisations that may read some files. The flash category "due" is a warning, and "done" a
success.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from http import HTTPStatus
from typing import BinaryIO

import structlog
from flask import Blueprint, flash, make_response, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from flask_login import current_user
from werkzeug.utils import redirect
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.error_pages.error_handlers import RETRY_AFTER
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.downloads import continues_download
from saanphaen.web.core.http.preferences import safe_local_url
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.http.uploads import (
    UploadOptions,
    accepted_endings,
    describe_accepted_types,
    describe_file_refusal,
    largest_file,
    receiving,
    sent_files,
)
from saanphaen.web.core.inputs import Action, Code, Flag, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.stored_files import damaged_file_response, open_stored, send_bytes
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.attachments.first_pages import send_first_page, wants_first_page
from saanphaen.web.plans.attachments.integrity_alerts import report_broken_seal
from saanphaen.web.plans.attachments.personal_data import search_uploaded_book
from saanphaen.web.plans.attachments.read_permissions import readable_file
from saanphaen.web.plans.attachments.upload_notices import (
    describe_partner_access,
    describe_private_books,
    describe_readable_copies,
)
from saanphaen.web.plans.plan_page.page import PlanView, may_draft, render_page, visible_document
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.kinds import PDF
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, LoggedFile, record_file_read
from saanphaen.workflows.plans.commands import AttachedFile, ReplacementSlot
from saanphaen.workflows.plans.editions.download_names import add_edition_label
from saanphaen.workflows.plans.editions.files import get_file
from saanphaen.workflows.plans.editions.resubmission import is_answering_national_decision
from saanphaen.workflows.plans.errors import EditionFrozen, PlanClosed, PlanNotFound
from saanphaen.workflows.plans.handover.shown_content import selectable_editions, serialise_shown_editions
from saanphaen.workflows.plans.models import Document, PlanFile, ReturnFile
from saanphaen.workflows.plans.queries import edition_choices
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import GENERATED_FILE_ROLES, WITHHOLDABLE, FileRole, is_action_key

log = structlog.get_logger(__name__)
files = Blueprint("files", __name__)
files.add_app_template_global(describe_accepted_types)
files.add_app_template_global(largest_file)
files.record_once(lambda state: state.app.jinja_env.globals.update(withholdable=WITHHOLDABLE))
files.add_app_template_global(accepted_endings)


class UploadOrigin(Action):
    """The page from which a file is uploaded or removed."""

    is_on_task_page = Flag(name="beside")
    return_url = Code(name="next")


class FileQuery(Query):
    """With `show=1`, a PDF opens in the browser."""

    show = Code()


@files.post("/<cycle>/<unit>/files")
@signed_in
@takes_files
@describe_route(_l("Attach a file to a plan"), expect.DRAFT_UPLOADERS)
def upload(cycle: str, unit: str) -> AnyResponse:
    """Attach files to a plan's draft, or to the plan as a whole. Either all are stored or none."""
    key = plan_key(cycle, unit)
    with reading() as read:
        document = visible_document(read, current_user, key)
        _ensure_may_draft(document)
        is_answering_review = is_answering_national_decision(read.session, document)
        upload_options = UploadOptions.from_form()
        uploads = sent_files()
        old_file = read.session.get(PlanFile, upload_options.replaces) if upload_options.replaces is not None else None
        replacement_role = (
            upload_options.role_for_replacement(FileRole(old_file.role))
            if old_file and old_file.document_id == document.id
            else None
        )
    problems = upload_options.problems(uploads)
    if problems or upload_options.role is None:
        return _upload_error_response(key, upload_options, problems)
    role = replacement_role or upload_options.role
    # An answer to a postponement or rejection needs no new edition, so its files go to the plan as a whole.
    for_whole_plan = upload_options.whole_plan or (is_answering_review and upload_options.accompanies_answer)
    with receiving(composition().files, uploads, role) as incoming:
        if incoming.problems:
            return _upload_error_response(
                key, upload_options, incoming.problems, status=503 if incoming.unavailable else 422
            )

        def attach(uow: UnitOfWork) -> tuple[list[AttachedFile], str]:
            commands.ensure_within_quota(
                uow, key, incoming_bytes=incoming.size, quota=composition().settings.plan_quota
            )
            destination = ReplacementSlot("", to_edition=not for_whole_plan)
            if upload_options.replaces is not None:
                destination = commands.remove_for_replacement(uow, key, upload_options.replaces)
            uploaded = [
                commands.attach_file(
                    uow,
                    key,
                    file.stored,
                    name=name,
                    role=role,
                    to_edition=destination.to_edition,
                    supersedes=destination.supersedes,
                )
                for name, file in incoming.files
            ]
            # Move the files into the store, last in the transaction.
            incoming.keep()
            return uploaded, destination.name

        try:
            uploaded, replaced = transact(attach)
        except PlanClosed:
            message = _("This plan is finished and no longer accepts files.")
            return _upload_error_response(key, upload_options, [FormError("upload-file", message)])
        except PlanNotFound:
            message = _("The file that was to be replaced no longer exists. Choose again.")
            return _upload_error_response(key, upload_options, [FormError("upload-replaces", message)])
        except FileRefused as refused:
            return _upload_error_response(
                key, upload_options, [FormError("upload-file", describe_file_refusal(refused, ""))]
            )
        # The transaction is committed, so the files must not be cleaned up.
        incoming.mark_committed()
    if role is FileRole.PLAN and uploaded[-1].edition is not None and not is_action_key(key):
        for _name, file in incoming.files:
            search_uploaded_book(file.stored)
    return _upload_success_response(key, uploaded, replaced)


@files.post("/<cycle>/<unit>/editions")
@signed_in
@describe_route(_l("Start an edition as a copy of the last one"), expect.PLAN_DRAFTERS)
def begin(cycle: str, unit: str) -> AnyResponse:
    """Begin the next edition as a copy of the last one."""
    key = plan_key(cycle, unit)
    with reading() as read:
        _ensure_may_draft(visible_document(read, current_user, key))
    try:
        number, is_new = transact(lambda uow: commands.begin_edition(uow, key))
    except PlanClosed:
        flash(_("This plan is finished and no longer accepts files."), "due")
    except PlanNotFound:
        flash(_("There is no edition yet; the first file starts one."), "due")
    else:
        message = _("Edition %(number)s has been started. Replace the files that need to change.", number=number)
        confirm_outcome(is_new, message)
        return redirect(_return_url(key, number), code=303)
    return redirect(_return_url(key), code=303)


@files.get("/<cycle>/<unit>/files/<int:file_id>")
@signed_in
@describe_route(_l("A file of a plan"), expect.EDITION_READERS, trace=_l("File access is logged."))
def download(cycle: str, unit: str, file_id: int) -> AnyResponse:
    """Log the access and send a file. Only a PDF can be shown inline, and other files are downloaded."""
    with reading() as read:
        _document, file = readable_file(read, plan_key(cycle, unit), file_id)
    if wants_first_page():
        return send_first_page(file.sha256, lambda: _open_book(file))
    return serve_file(file)


def _open_book(file: PlanFile) -> BinaryIO | None:
    """Open a plan book in PDF. Other files have no picture, because showing one is not logged."""
    opened = open_stored(file) if file.media_type == PDF and file.role == FileRole.PLAN else None
    return opened[0] if opened else None


def respond_to_damaged_file(file: PlanFile | ReturnFile) -> AnyResponse:
    """Return the error response for a file that does not match its hash."""
    if isinstance(file, PlanFile) and file.role in GENERATED_FILE_ROLES:
        report_broken_seal(file)
    return damaged_file_response(file.sha256)


def serve_file(file: PlanFile | ReturnFile) -> AnyResponse:
    """Send a file to a user whose permission has already been checked."""
    opened = open_stored(file)
    return respond_to_damaged_file(file) if opened is None else serve_verified_bytes(file, *opened)


def serve_verified_bytes(file: PlanFile | ReturnFile, stream: BinaryIO, size: int) -> AnyResponse:
    """Log the access, then send a file's bytes, which have already been verified."""
    name = file.name
    is_inline = file.media_type == PDF and FileQuery().show == "1"
    try:
        if isinstance(file, PlanFile):
            with reading() as read:
                name = add_edition_label(read.session, name, file.edition_id)
        log_file_access(
            file, FileAccessMethod.SHOWN if is_inline else FileAccessMethod.SAVED, is_continuation=continues_download()
        )
    except BaseException:
        stream.close()
        raise
    return send_bytes(file, stream, size, name=name, inline=is_inline)


@files.post("/<cycle>/<unit>/files/<int:file_id>/remove")
@signed_in
@describe_route(_l("Remove a file from a draft"), expect.PLAN_FILE_EDITORS)
def remove(cycle: str, unit: str, file_id: int) -> AnyResponse:
    """Remove a file from a draft."""
    key = plan_key(cycle, unit)

    def detach(uow: UnitOfWork) -> tuple[str, bool]:
        document = visible_document(uow, current_user, key)
        _ensure_may_draft(document)
        file = get_file(uow.session, file_id)
        if file.document_id != document.id:
            raise PlanNotFound(f"Expected a file of {key}, but {file_id} belongs elsewhere.", file=file_id)
        removed = file.name, file.edition_id is None
        commands.detach_file(uow, file_id)
        return removed

    try:
        name, was_plan_level = transact(detach)
    except EditionFrozen:
        flash(_("In the meantime this edition was handed in or decided on; its files stay as they are."), "due")
    else:
        draft_message = _("“%(name)s” was removed from the draft.", name=name)
        flash(_("“%(name)s” was removed from the plan.", name=name) if was_plan_level else draft_message, "done")
    return redirect(_return_url(key), code=303)


def log_file_access(file: LoggedFile, access_mode: FileAccessMethod, *, is_continuation: bool) -> None:
    """Log that the user reads a file, in a separate transaction. If logging fails, the file is not sent."""
    if request.method == "HEAD":
        return
    transact(
        lambda uow: record_file_read(
            uow.session, file, access_method=access_mode, is_continuation=is_continuation, actor=uow.actor, now=uow.now
        )
    )


def _ensure_may_draft(document: Document) -> None:
    if not may_draft(current_user, document):
        raise NotAuthorized


def _upload_success_response(key: str, uploaded: Sequence[AttachedFile], replaced: str) -> AnyResponse:
    edition = uploaded[-1].edition
    names = ", ".join(file.name for file in uploaded)
    added_count = sum(not file.is_repeat for file in uploaded)
    if not (added_count or replaced):
        message = _("Nothing was changed.")
    elif edition is None and replaced:
        message = _("“%(new)s” has replaced “%(old)s” in the plan's general files.", new=names, old=replaced)
    elif edition is None:
        message = ngettext("%(num)d file added to the plan.", "%(num)d files added to the plan.", added_count)
    elif replaced:
        message = _(
            "“%(new)s” has replaced “%(old)s” in edition %(edition)s.", new=names, old=replaced, edition=edition
        )
    else:
        message = ngettext(
            "%(num)d file added to edition %(edition)s.",
            "%(num)d files added to edition %(edition)s.",
            added_count,
            edition=edition,
        )
    message = " ".join(
        [message, *(_describe_name_clash(file) for file in uploaded if file.replaced or file.has_duplicate)]
    )
    if added_count < len(uploaded):
        message += " " + _("Files that were already attached: %(count)s.", count=len(uploaded) - added_count)
    with reading() as read:
        view = PlanView(read, current_user, visible_document(read, current_user, key))
        message = f"{message} {describe_partner_access(view.page, uploaded[-1].file_id)}"
        warnings = [describe_readable_copies(view.page, {file.file_id for file in uploaded}, replaced)]
        warnings += describe_private_books(read, key, {file.sha256 for file in uploaded})
        copies_warning = " ".join(filter(None, warnings))
        # Set if the plan is in national review, which does not see a new draft.
        submitted = view.unsent_draft_warning
    if not request.headers.get("HX-Request"):
        if submitted is not None and edition is not None:
            flash(f"{submitted.fact} {message}", "due")
        else:
            flash(message, "done" if added_count or replaced else "due")
        if copies_warning:
            flash(copies_warning, "due")
        return redirect(_return_url(key, edition), code=303)
    with reading() as read:
        response = make_response(_render_documents(key, message=message, copies_warning=copies_warning))
        labels = dict(edition_choices(read.session, key))
    if edition is not None:
        added = {"kind": "edition", "value": str(edition), "label": translated(labels.get(edition, str(edition)))}
        response.headers["HX-Trigger"] = json.dumps({"reference-added": added})
    return response


def _describe_name_clash(file: AttachedFile) -> str:
    if file.replaced:
        return str(_("“%(name)s” has replaced the file of the same name.", name=file.name))
    message = _("Another “%(name)s” stays beside it: it is of another kind, or was submitted already.", name=file.name)
    return str(message)


def _upload_error_response(
    key: str, upload_options: UploadOptions, problems: Sequence[FormError], *, status: int = 422
) -> AnyResponse:
    log.info("upload_refused", plan=key, count=len(problems))
    if request.headers.get("HX-Request"):
        response = make_response(_render_documents(key, upload_options=upload_options, problems=problems), status)
    else:
        with reading() as read:
            document = visible_document(read, current_user, key)
            view = PlanView(read, current_user, document)
            page = render_page(read, document, view, tab="documents", upload_choice=upload_options, problems=problems)
        response = make_response(page, status)
    if status == HTTPStatus.SERVICE_UNAVAILABLE:
        response.headers["Retry-After"] = RETRY_AFTER
    return response


def _render_documents(
    key: str,
    *,
    upload_options: UploadOptions | None = None,
    problems: Sequence[FormError] = (),
    message: str = "",
    copies_warning: str = "",
) -> str:
    with reading() as read:
        # The hashes are read first, so that the displayed list is at least as recent.
        offered = serialise_shown_editions(selectable_editions(read.session, key))
        view = PlanView(read, current_user, visible_document(read, current_user, key))
        return render_template(
            "plans/_documents.html",
            offered=offered,
            view=view,
            plan=view.page.summary,
            limit=composition().settings.upload_limit,
            wanted=upload_options or view.default_upload_options(UploadOptions.from_form().step),
            problems=problems,
            success_message=message,
            still_open=copies_warning,
            beside=UploadOrigin().is_on_task_page,
            back=safe_local_url(UploadOrigin().return_url, ""),
        )


def _return_url(key: str, edition: int | None = None) -> str:
    """Return the URL of the user's task, with the new edition selected, or else of the plan's documents."""
    cycle, _slash, unit = key.partition("/")
    back = safe_local_url(UploadOrigin().return_url, "")
    if not back:
        return url_for("plans.plan", cycle=cycle, unit=unit, tab="documents", _anchor="parts")
    if edition is None:
        return back
    return f"{back}{'&' if '?' in back else '?'}edition={edition}"
