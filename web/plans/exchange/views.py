"""The page on which a plan issues and imports sealed files.

A sealed file is a digitally signed PDF for another installation. It carries the projects that a province offers for its
cluster's plan, the cluster's answers, or an edition (version) of a plan. A second person confirms each import.
"""

from __future__ import annotations

import hashlib
from contextlib import suppress
from typing import Any

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import ConcurrentUpdate, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, current_or_new_reading, reading, transact, trying
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.http.post_redirect_get import keep_page
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Code, Parameter, QueryOrAction
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.installation_scope import own_unit
from saanphaen.web.core.permissions.route_guards import background, signed_in
from saanphaen.web.core.text.exchange_files import incoming_label, outgoing_label, recipient_label
from saanphaen.web.organization.approvals.forms import send_for_confirmation
from saanphaen.web.plans.attachments.files import log_file_access
from saanphaen.web.plans.documents.printed_downloads import download_print
from saanphaen.web.plans.exchange.forms import ImportForm, IssueForm
from saanphaen.web.plans.exchange.preview import describe_import, import_choices
from saanphaen.web.plans.plan_page.page import visible_document
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.kinds import PDF
from saanphaen.workflows.organization.approvals.queries import may_read
from saanphaen.workflows.organization.approvals.requests import rehearse, submit
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, UnattachedFile
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.documents.models import PrintKind
from saanphaen.workflows.plans.documents.print_records import PrintSource
from saanphaen.workflows.plans.editions.lifecycle import get_document, includes_planner_group
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.exchange import issuing, queries
from saanphaen.workflows.plans.paper_records.exchange.errors import NoOfficeKey, PackageTooLarge
from saanphaen.workflows.plans.paper_records.exchange.importing import received_call
from saanphaen.workflows.plans.paper_records.exchange.package import ExchangePackage
from saanphaen.workflows.plans.paper_records.exchange.receipts import open_repairs
from saanphaen.workflows.plans.paper_records.exchange.unsent import is_outdated, unsent_offers
from saanphaen.workflows.plans.paper_records.task_letters import is_letter_due
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import PlanLevel

blueprint = Blueprint("plan_exchange", __name__, url_prefix="/plans/<cycle>/<unit>/exchange")
set_access_heading(blueprint, "plans")


class FileSelection(QueryOrAction):
    """An issued file by its serial number, or an imported one by its sender."""

    serial = Parameter(int, default=0)
    sender = Code()


@blueprint.app_template_global()
def exchange_partners(key: str) -> list[str]:
    """Return the units with which a plan exchanges sealed files."""
    with current_or_new_reading() as read:
        return queries.exchange_partners(read.session, get_document(read.session, key), read.now)


@blueprint.app_template_global()
def exchanges_files() -> bool:
    """Return whether any unit works outside this installation."""
    return bool(own_unit())


@blueprint.app_template_global()
def awaits_file(offer: Offer) -> bool:
    """Return whether an offer, its withdrawal or its answer still has to go into a sealed file."""
    with current_or_new_reading() as read:
        return offer.id in unsent_offers(read.session, offer.document_id, read.now)


@blueprint.app_template_global()
def cluster_call(plan: Document) -> ExchangePackage | None:
    """Return the last call for offers that a plan has imported."""
    with current_or_new_reading() as read:
        return received_call(read.session, plan.id)


@blueprint.route("", methods=["GET", "POST"])
@signed_in
@describe_route(
    _l("Send and import files"),
    expect.RUNNING_PLAN_STAFF_AND_OVERSEERS,
    post=expect.RUNNING_PLAN_DRAFTERS.checked,
    post_label=_l("Create the sealed file"),
)
def index(cycle: str, unit: str) -> ResponseReturnValue:
    """List the files that a plan has issued and imported, and issue another."""
    with reading() as read:
        document = _authorised_plan(read, cycle, unit, as_planner=request.method == "POST")
        form = IssueForm(issuing.possible_dispatches(read.session, document, read.now), day_of(read.now))

    def issue(uow: UnitOfWork) -> int:
        dispatch = form.dispatches[form.contents]
        return issuing.issue_file(
            uow, document.plan_key, dispatch, number=form.document_number, dated=form.document_date
        )

    if form.submit(issue):
        return redirect(url_for(".index", cycle=cycle, unit=unit), code=303)
    with reading() as read:
        return form.render(
            "plan_exchange/index.html",
            repairs=open_repairs(read.session, document),
            recipient_label=recipient_label,
            document=document,
            received=queries.latest_received(read.session, document).values(),
            incoming_label=incoming_label,
            **_issued_files(read, document),
        )


@blueprint.get("/progress")
@signed_in
@background
@describe_route(_l("Files to send"), expect.RUNNING_PLAN_STAFF_AND_OVERSEERS)
def progress(cycle: str, unit: str) -> str:
    """Show the issued files again while one is being printed."""
    with reading() as read:
        return render_template("plan_exchange/_issued.html", **_issued_files(read, _authorised_plan(read, cycle, unit)))


@blueprint.get("/file")
@signed_in
@describe_route(_l("Sealed PDF file"), expect.RUNNING_PLAN_DRAFTERS.not_found, trace=_l("File access is logged."))
def download_file(cycle: str, unit: str) -> ResponseReturnValue:
    """Send an issued file, and log the access."""
    with reading() as read:
        document = _authorised_plan(read, cycle, unit, as_planner=True)
        issued = queries.get_issued(read.session, document, FileSelection().serial)
        pdf = issued.pdf
        name = issuing.file_name(document, issued)
        source = PrintSource(PrintKind.EDITION if issued.edition else PrintKind.REPORT, document.id, issued.edition)
    file = UnattachedFile(document.id, name, hashlib.sha256(pdf).hexdigest())
    log_file_access(file, FileAccessMethod.SAVED, is_continuation=False)
    return download_print(pdf, name, PDF, source=source)


@blueprint.post("/sent")
@signed_in
@describe_route(_l("Record that it was sent"), expect.RUNNING_PLAN_DRAFTERS.not_found)
def record_sent(cycle: str, unit: str) -> ResponseReturnValue:
    """Record a file of offers as the province's letter to its cluster."""
    with reading() as read:
        document = _authorised_plan(read, cycle, unit, as_planner=True)
        issued = queries.get_issued(read.session, document, FileSelection().serial)
        command = issuing.build_sent_letter_command(read, composition().files, document, issued)
    transact(lambda uow: submit(uow, command).id)
    flash(_("The file is recorded as sent."), "done")
    return redirect(url_for(".index", cycle=cycle, unit=unit), code=303)


@blueprint.route("/import", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(_l("Import a sealed file"), expect.RUNNING_PLAN_DRAFTERS, post=expect.RUNNING_PLAN_DRAFTERS.checked)
def import_file(cycle: str, unit: str) -> ResponseReturnValue:
    """Verify an uploaded file, preview its contents, and send it for confirmation."""
    with reading() as read:
        document = _authorised_plan(read, cycle, unit, as_planner=True)
    form = ImportForm(document.plan_key)
    preview = None
    choices = []
    if form.previewed:
        if response := send_for_confirmation(form, form.command):
            return response
    elif attempt := form.attempt(lambda: _rehearse(form)):
        if attempt.result is not None:
            flash(_("This file is already waiting for confirmation."), "done")
            return redirect(url_for("confirmations.show", number=attempt.result), code=303)
        with reading() as read:
            preview = describe_import(read, form.command())
            choices = import_choices(read, form.command())
        keep_page()
    return form.render("plan_exchange/import.html", document=document, preview=preview, choices=choices)


@blueprint.get("/edition")
@signed_in
@describe_route(_l("Latest imported files"), expect.RUNNING_PLAN_STAFF_AND_OVERSEERS.not_found)
def edition(cycle: str, unit: str) -> str:
    """Show the newest edition that another unit has sent."""
    from saanphaen.web.plans.exchange.received_edition import render_received_edition

    with reading() as read:
        return render_received_edition(read, _authorised_plan(read, cycle, unit), FileSelection().sender)


def _rehearse(form: ImportForm) -> int | None:
    """Try the import in a transaction that is rolled back.

    If the file already awaits confirmation, return the number of that request instead.
    """
    with reading() as read:
        if waiting := form.command().waiting_request(read):
            return waiting.id
    with suppress(ConcurrentUpdate), trying() as test_run:
        rehearse(test_run, form.command())
    return None


def _issued_files(read: Reading, document: Document) -> dict[str, Any]:
    from saanphaen.workflows.plans.paper_records.exchange.print_job import ExchangePrinter

    page = offset_page("page", queries.count_issued(read.session, document))
    files = queries.issued_files(read.session, document, offset=page.offset, limit=PAGE_SIZE)
    clusters = (
        queries.exchange_partners(read.session, document, read.now) if document.level == PlanLevel.PROVINCE else []
    )
    latest = queries.latest_serials(read.session, document)
    return {
        "issued": files,
        "page": page,
        "latest": latest,
        "outdated": {file.id for file in files if file.id in latest and is_outdated(read.session, document, file)},
        # A file has no size until it is printed.
        "jobs": {file.id: ExchangePrinter.find(read.session, str(file.id)) for file in files if not file.size},
        "is_planner": _is_planner(document),
        "letter_is_due": any(is_letter_due(read, document, cluster) for cluster in clusters),
        "outgoing_label": outgoing_label,
        "job_failure": _job_failure,
    }


def _authorised_plan(read: Reading, cycle: str, unit: str, *, as_planner: bool = False) -> Document:
    document = visible_document(read, current_user, plan_key(cycle, unit))
    is_allowed = _is_planner(document) if as_planner else may_read(current_user.actor.groups, document.unit)
    return document if is_allowed else abort(403)


def _is_planner(document: Document) -> bool:
    return includes_planner_group(current_user.actor.groups, document.level, document.unit)


def _job_failure(error_name: str) -> str:
    """Return why a file was not printed."""
    for error in (NoOfficeKey, PackageTooLarge):
        if error.__name__ == error_name:
            return user_message(error)
    return str(_("The file could not be printed. Create it again, or tell the administrator."))
