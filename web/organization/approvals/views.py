"""Lists approval requests, shows one with its attachments, and lets a second person answer it.

A request holds work that was done on paper, or a draft that another system submitted. It takes effect only when
somebody else confirms it. The `MARK_REFUSAL` hook turns an error into messages for the user.
"""

from __future__ import annotations

from contextlib import ExitStack

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized
from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.http.downloads import continues_download
from saanphaen.web.core.inputs import Action, Code, Parameter, Query
from saanphaen.web.core.pagination import CursorPage, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form, LongText
from saanphaen.web.core.stored_files import damaged_file_response, open_stored, send_bytes
from saanphaen.web.organization.approvals.descriptions import HEADINGS, describe
from saanphaen.web.organization.approvals.refusals import MARK_REFUSAL
from saanphaen.workflows.administration.exchange.submissions import corrected_entries
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.kinds import PDF
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.organization.approvals import queries, requests
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.approvals.lifecycle import RequestAnswered
from saanphaen.workflows.organization.approvals.models import ApprovalFile, ApprovalRequest, RequestState
from saanphaen.workflows.organization.safeguards.last_administrator import can_sign_in
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, record_scan_read

blueprint = Blueprint("confirmations", __name__, url_prefix="/confirmations")
set_access_heading(blueprint, "plans")
blueprint.add_app_template_global(HEADINGS.get, "command_heading")
blueprint.add_app_template_test(queries.is_from_system, "from_system")


class AttachmentQuery(Query):
    """Whether an attachment opens in the browser."""

    show = Code()


class Confirmation(Action):
    """The version of the replaced values that the approver saw."""

    seen = Parameter(str)


class ReturnForm(Form):
    """Returns a request for correction."""

    note = LongText(_l("What needs correcting"), limit=MAX_REASON_LENGTH, height=2)


@blueprint.get("")
@signed_in
@describe_route(_l("Paper records awaiting confirmation"), expect.ANY_USER)
def index() -> str:
    """List the requests that the signed-in person may read."""
    with reading() as read:
        page = queries.readable_requests(read.session, current_user.actor.groups, before=int_cursor("before"))
        return render_template(
            "approvals/index.html",
            found=page,
            names=directory().names_then(read.session, {approval_request.asked_by for approval_request in page}),
            pagination=CursorPage("before", page[-1].id if len(page) == queries.PAGE_SIZE else None),
        )


@blueprint.get("/<int:number>")
@signed_in
@describe_route(_l("Read a paper record"), expect.REQUEST_READERS)
def show(number: int) -> str:
    """Show everything that a request records."""
    return _page(number)


@blueprint.get("/<int:number>/files/<int:file_id>")
@signed_in
@describe_route(_l("Open the scan of a record"), expect.REQUEST_READERS, trace=_l("File access is logged."))
def download(number: int, file_id: int) -> Response:
    """Send an attachment. With `show=1`, a PDF opens in the browser."""
    with reading() as read:
        approval_request = _readable_request_or_404(read, number)
        files = queries.files_of(read.session, approval_request)
    file = next((attachment for attachment in files if attachment.id == file_id), None) or abort(404)
    opened = open_stored(file)
    if opened is None:
        return damaged_file_response(file.sha256)
    is_inline = file.media_type == PDF and AttachmentQuery().show == "1"
    with ExitStack() as cleanup:
        cleanup.enter_context(opened[0])
        if request.method != "HEAD":
            _log_scan_access(approval_request.unit, file, is_inline=is_inline)
        cleanup.pop_all()  # The response closes the stream.
    return send_bytes(file, *opened, name=file.name, inline=is_inline)


def _log_scan_access(unit: str, scan: ApprovalFile, *, is_inline: bool) -> None:
    method = FileAccessMethod.SHOWN if is_inline else FileAccessMethod.SAVED
    transact(
        lambda uow: record_scan_read(
            uow.session,
            unit,
            scan,
            access_method=method,
            is_continuation=continues_download(),
            actor=uow.actor,
            now=uow.now,
        )
    )


@blueprint.post("/<int:number>/confirm")
@signed_in
@describe_route(_l("Confirm the record"), expect.REQUEST_APPROVERS)
def confirm(number: int) -> Response | tuple[str, int]:
    """Confirm a request, and go to its result."""
    with reading() as read:
        approval_request = _answerable_request(read, number)
    try:
        transact(lambda uow: requests.confirm(uow, number, seen=Confirmation().seen))
    except RequestAnswered:
        raise
    except requests.ReplacedValuesChanged as error:
        return _page(number, conflict=user_message(error)), 409
    except NotAuthorized:
        if queries.is_from_system(approval_request):
            return _page(number, problem=_("The sender's service account has expired or was cancelled.")), 409
        return _page(number, problem=_("The person who entered it no longer has the permission to do so.")), 409
    except DomainError as error:
        return _page(number, problem=" ".join(MARK_REFUSAL.get()(error, None))), 409
    flash(_("You have confirmed the record."), "done")
    with reading() as read:
        return redirect(
            describe(read, command_of(approval_request)).result_url or url_for(".show", number=number), code=303
        )


@blueprint.post("/<int:number>/refuse")
@signed_in
@describe_route(_l("Return it for correction"), expect.REQUEST_APPROVERS)
def refuse(number: int) -> Response | tuple[str, int]:
    """Refuse a request with a reason."""
    with reading() as read:
        _answerable_request(read, number)
    form = ReturnForm()
    if not form.submit(lambda uow: requests.refuse(uow, number, form.note)):
        return _page(number, return_form=form), form.status
    return redirect(url_for(".show", number=number), code=303)


@blueprint.post("/<int:number>/withdraw")
@signed_in
@describe_route(_l("Withdraw another person's request"), expect.REQUESTER_ONLY)
def withdraw(number: int) -> Response:
    """Withdraw a request that the signed-in user made."""
    with reading() as read:
        _readable_request_or_404(read, number)
    transact(lambda uow: requests.withdraw(uow, number))
    return redirect(url_for(".show", number=number), code=303)


def _readable_request_or_404(read: Reading, number: int) -> ApprovalRequest:
    approval_request = queries.get_request(read.session, number)
    return approval_request if queries.may_read(current_user.actor.groups, approval_request.unit) else abort(404)


def _answerable_request(read: Reading, number: int) -> ApprovalRequest:
    approval_request = _readable_request_or_404(read, number)
    if not queries.may_confirm(read.session, approval_request, current_user.actor, read.now):
        abort(403)
    return approval_request


def _page(number: int, *, problem: str = "", conflict: str = "", return_form: ReturnForm | None = None) -> str:
    with reading() as read:
        approval_request = _readable_request_or_404(read, number)
        waits = approval_request.state == RequestState.WAITING
        confirmers = (
            sorted(can_sign_in(read.session, queries.confirmers(read.session, approval_request, read.now)))
            if waits
            else []
        )
        command = command_of(approval_request)
        # The version is read first, so that it is never newer than the values on the page.
        version = requests.hash_of_replaced_values(read, command) if waits else ""
        description = describe(read, command)
        request_with_files = queries.get_request(read.session, description.files_of_request or number)
        return render_template(
            "approvals/show.html",
            approval_request=approval_request,
            heading=HEADINGS[approval_request.kind],
            description=description,
            version=version,
            files=queries.files_of(read.session, request_with_files),
            names=directory().names_then(
                read.session, {approval_request.asked_by, approval_request.answered_by or "", *confirmers}
            ),
            confirmers=confirmers,
            from_system=queries.is_from_system(approval_request),
            corrected_entries=corrected_entries(read.session, approval_request)
            if waits and queries.is_from_system(approval_request)
            else [],
            is_own=approval_request.asked_by == current_user.person_id,
            may_confirm=waits and queries.may_confirm(read.session, approval_request, current_user.actor, read.now),
            problem=problem,
            conflict=conflict,
            return_form=return_form or ReturnForm(),
            now=read.now,
        )
