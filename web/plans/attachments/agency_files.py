"""Routes with which an agency attaches files to its data, and planners download them.

A province asks its government agencies for data for its plan. Each agency replies in a task, and its reply is a
`DataReturn`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from flask import Blueprint, flash, make_response, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from flask_login import current_user
from werkzeug.utils import redirect
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.engine import NotAuthorized, StateConflict, Task, TaskNotActive, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.http.uploads import UploadOptions, describe_file_refusal, receiving, sent_files
from saanphaen.web.core.inputs import Action, Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.attachments.files import serve_file
from saanphaen.web.plans.plan_page.page import visible_document
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.data_requests import agency_files
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.models import DataReturn
from saanphaen.workflows.plans.queries.registers import agencies_asked_for_data
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.processes.claiming import can_work_on, claim_for_work

returns = Blueprint("returns", __name__)


class FileRemoval(Action):
    """The button that removes an attached file."""

    file_id = Code(name="attached")


def agency_files_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with an agency's own files in its task, or with all agencies' files in other tasks."""
    key = task.business_key or ""
    data_return = agency_files.find_data_return(read.session, task)
    if data_return is not None and task.is_offered_to(current_user.person_id, current_user.actor.groups):
        context = _context(read, task, data_return)
        if not context["files"] and task.ended_at is not None:
            return None
        return Contribution("plans/slots/attached.html", {**context, "success_message": "", "wrong": ""})
    document = find_document(read.session, key) if key else None
    if document is None:
        return None
    agency_uploads = agency_files.list_sent_files(read.session, document, current_user.actor)
    is_own_unit = classify_reader(current_user.actor.capacity, document) is Reader.OWN
    senders = {file.unit for file in agency_uploads}
    agencies = agencies_asked_for_data(read.session, document) if is_own_unit or senders else ()
    returned = [row for row in agencies if row.returned_at and (is_own_unit or row.unit in senders)]
    if not returned:
        return None
    title = str(_("What the offices have sent"))
    # In these tasks, the agencies' data is the main subject.
    is_subject = task.element_id in {"close_collection", "analysis"}
    panel_context = {"returned": returned, "sent": agency_uploads, "key": key, "is_subject": is_subject}
    return Contribution("plans/slots/sent_files.html", panel_context, title)


@returns.post("/data/<task_id>/attach")
@signed_in
@takes_files
@describe_route(_l("Attach files to your task"), expect.TASK_VIEWERS.conflict, heading="tasks")
def attach(task_id: str) -> AnyResponse:
    """Attach files to an agency's data. Either all files are stored or none."""
    with reading() as read:
        _editable_data_return(read, visible_task(read, current_user, task_id))
    uploads = sent_files()
    if problems := UploadOptions().problems(uploads):
        return _respond(task_id, errors=[problem.message for problem in problems])
    with receiving(composition().files, uploads, photographs=True) as incoming:
        if incoming.problems:
            errors = [problem.message for problem in incoming.problems]
            return _respond(task_id, errors=errors, status=503 if incoming.unavailable else 422)

        def store_files(uow: UnitOfWork) -> int:
            data_return = _editable_data_return(uow, claim_for_work(uow, task_id))
            quota = composition().settings.plan_quota
            count = sum(
                agency_files.attach(
                    uow.session, data_return, file.stored, name=name, quota=quota, actor=uow.actor, now=uow.now
                )
                for name, file in incoming.files
            )
            # Move the files into the store, last in the transaction.
            incoming.keep()
            return count

        try:
            count = transact(store_files)
        except FileRefused as refused:
            return _respond(task_id, errors=[describe_file_refusal(refused, "")])
        # The transaction is committed, so the files must not be cleaned up.
        incoming.mark_committed()
    attached = ngettext("%(num)d file is attached now.", "%(num)d files are attached now.", count)
    skipped = _("Files that were already attached: %(count)s.", count=len(uploads) - count)
    sentences = [attached if count else "", skipped if count < len(uploads) else ""]
    return _respond(task_id, confirmation=" ".join(sentences).strip())


@returns.post("/data/<task_id>/detach")
@signed_in
@describe_route(_l("Remove a file from your task"), expect.TASK_VIEWERS.conflict, heading="tasks")
def detach(task_id: str) -> AnyResponse:
    """Remove a file from an agency's data."""

    def remove_file(uow: UnitOfWork) -> str | None:
        _editable_data_return(uow, visible_task(uow, current_user, task_id))
        return agency_files.detach(
            uow.session, _editable_data_return(uow, claim_for_work(uow, task_id)), FileRemoval().file_id
        )

    name = transact(remove_file)
    return _respond(task_id, confirmation=_("“%(name)s” was removed.", name=name) if name else "")


@returns.get("/<cycle>/<unit>/data/<int:file_id>")
@signed_in
@describe_route(
    _l("A file that an office sent with its data"), expect.OFFICE_FILE_READERS, trace=_l("File access is logged.")
)
def download(cycle: str, unit: str, file_id: int) -> AnyResponse:
    """Send a file that came with an agency's data."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        file = agency_files.readable_file(read.session, document, file_id, current_user.actor)
    return serve_file(file)


def _editable_data_return(read: Reading, task: Task) -> DataReturn:
    """Return the task's data return, after checking that the user may still work on it."""
    data_return = agency_files.find_data_return(read.session, task)
    if data_return is None:
        raise StateConflict("Expected a task by which an agency sends its data, but it is another.")
    if task.ended_at is not None:
        raise TaskNotActive
    if not can_work_on(read, task, current_user.actor):
        raise NotAuthorized
    return data_return


def _context(read: Reading, task: Task, data_return: DataReturn) -> Mapping[str, Any]:
    files = agency_files.files_of(read.session, data_return)
    return {
        "task": task,
        "files": files,
        "unsent": {file.id for file in files if not agency_files.is_sent(file, data_return)},
        "is_mine": can_work_on(read, task, current_user.actor),
        "limit": composition().settings.upload_limit,
    }


def _respond(task_id: str, *, confirmation: str = "", errors: Sequence[str] = (), status: int = 422) -> AnyResponse:
    """Render only the file list for htmx, which preserves the task form's input. Otherwise redirect."""
    if not request.headers.get("HX-Request"):
        for message in filter(None, (confirmation, *errors)):
            # The category "due" is styled as a warning, and "done" as a success.
            flash(message, "due" if errors else "done")
        return redirect(url_for("tasks.show", task_id=task_id), code=303)
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        # "told" is the success message and "wrong" the error text.
        context = {
            **_context(read, task, _editable_data_return(read, task)),
            "success_message": confirmation,
            "wrong": " ".join(errors),
        }
        return make_response(render_template("plans/_attached.html", context=context), status if errors else 200)
