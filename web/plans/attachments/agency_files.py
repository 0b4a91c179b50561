"""The files with an agency's data: attached and taken out in its task, opened by those who make the plan."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from flask import Blueprint, flash, make_response, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user
from werkzeug.utils import redirect
from werkzeug.wrappers import Response as AnyResponse

from engine import NotAuthorized, StateConflict, Task, TaskNotActive, UnitOfWork
from web.core.composition import Reading, composition, reading, transact
from web.core.http.request_limits import takes_files
from web.core.http.uploads import Wanted, receiving, sent_files, told_refusal
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.core.task_panels.slots import Contribution
from web.plans.attachments.files import answer_file
from web.plans.plan_page.page import visible_document
from workflows.core.files.errors import FileRefused
from workflows.plans.access.edition_access import Reader, reader_of
from workflows.plans.data_requests import agency_files
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.models import DataReturn
from workflows.plans.queries.registers import owed_to
from workflows.plans.schedule.cycles import plan_key
from workflows.processes.claiming import can_work_on, claim_for_work

returns = Blueprint("returns", __name__)


def attached_slots(read: Reading, task: Task) -> Contribution | None:
    """The files of an agency in its own task; in every other task of the plan all that they have sent."""
    key = task.business_key or ""
    owed = agency_files.return_of(read.session, task)
    if owed is not None and task.is_offered_to(current_user.person_id, current_user.actor.groups):
        context = _context(read, task, owed)
        if not context["files"] and task.ended_at is not None:
            return None
        return Contribution("plans/slots/attached.html", context)
    document = find_document(read.session, key) if key else None
    if document is None:
        return None
    sent = agency_files.sent_to(read.session, document, current_user.actor)
    is_own, senders = reader_of(current_user.actor.capacity, document) is Reader.OWN, {one.unit for one in sent}
    owed_rows = owed_to(read.session, document) if is_own or senders else ()
    returned = [row for row in owed_rows if row.returned_at and (is_own or row.unit in senders)]
    if not returned:
        return None
    title, is_read_now = str(_("What the offices have sent")), task.element_id in {"close_collection", "analysis"}
    shown = {"returned": returned, "sent": sent, "key": key, "is_subject": is_read_now}
    return Contribution("plans/slots/sent_files.html", shown, title)


@returns.post("/data/<task_id>/attach")
@signed_in
@takes_files
def attach(task_id: str) -> AnyResponse:
    """Attach files to the data of a task; all of them or none."""
    with reading() as read:
        _owed(read, visible_task(read, current_user, task_id))
    sent = sent_files()
    if problems := Wanted().problems(sent):
        return _answer(task_id, wrong=[problem.message for problem in problems])
    with receiving(composition().files, sent, photographs=True) as coming:
        if coming.problems:
            wrong = [problem.message for problem in coming.problems]
            return _answer(task_id, wrong=wrong, status=503 if coming.unavailable else 422)

        def keep(uow: UnitOfWork) -> None:
            owed, quota = _owed(uow, claim_for_work(uow, task_id)), composition().settings.plan_quota
            for name, file in coming.files:
                agency_files.attach(
                    uow.session, owed, file.stored, name=name, quota=quota, actor=uow.actor, now=uow.now
                )
            coming.keep()

        try:
            transact(keep)
        except FileRefused as refused:
            return _answer(task_id, wrong=[told_refusal(refused, "")])
        coming.stay()
    told = ngettext("%(num)d file is attached now.", "%(num)d files are attached now.", len(sent))
    return _answer(task_id, told=told)


@returns.post("/data/<task_id>/detach")
@signed_in
def detach(task_id: str) -> AnyResponse:
    """Take a file out of the data of a task."""

    def take_out(uow: UnitOfWork) -> str | None:
        _owed(uow, visible_task(uow, current_user, task_id))
        return agency_files.detach(
            uow.session, _owed(uow, claim_for_work(uow, task_id)), request.form.get("attached", "")
        )

    name = transact(take_out)
    return _answer(task_id, told=_("“%(name)s” was removed.", name=name) if name else "")


@returns.get("/<cycle>/<unit>/data/<int:file_id>")
@signed_in
def download(cycle: str, unit: str, file_id: int) -> AnyResponse:
    """Answer a file that came with an agency's data."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        file = agency_files.readable_file(read.session, document, file_id, current_user.actor)
    return answer_file(file)


def _owed(read: Reading, task: Task) -> DataReturn:
    """Return the data that this person is at work on."""
    owed = agency_files.return_of(read.session, task)
    if owed is None:
        raise StateConflict("Expected a task by which an agency sends its data, but it is another.")
    if task.ended_at is not None:
        raise TaskNotActive
    if not can_work_on(read, task, current_user.actor):
        raise NotAuthorized
    return owed


def _context(read: Reading, task: Task, owed: DataReturn) -> Mapping[str, Any]:
    files = agency_files.files_of(read.session, owed)
    return {
        "task": task,
        "files": files,
        "unsent": {file.id for file in files if not agency_files.is_sent(file, owed)},
        "is_mine": can_work_on(read, task, current_user.actor),
        "limit": composition().settings.upload_limit,
    }


def _answer(task_id: str, *, told: str = "", wrong: Sequence[str] = (), status: int = 422) -> AnyResponse:
    """Answer the list alone where a script asks, so that what is typed into the task stays."""
    if not request.headers.get("HX-Request"):
        for message in filter(None, (told, *wrong)):
            flash(message, "due" if wrong else "done")
        return redirect(url_for("tasks.show", task_id=task_id), code=303)
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        context = {**_context(read, task, _owed(read, task)), "told": told, "wrong": " ".join(wrong)}
        return make_response(render_template("plans/_attached.html", context=context), status if wrong else 200)
