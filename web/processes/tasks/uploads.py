"""Receives, lists and sends the files of the upload fields in task forms."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress

from flask import abort
from flask.typing import ResponseReturnValue
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.datastructures import FileStorage

from saanphaen.engine import NotAuthorized, StateConflict, Task, TaskNotFound
from saanphaen.web.core.composition import Reading, composition, present_user, reading, unit_of_work
from saanphaen.web.core.http.uploads import describe_file_refusal, receiving
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.core.stored_files import damaged_file_response, open_stored, send_bytes
from saanphaen.web.core.task_forms import Field, FormSchemaError, Option, parse_form
from saanphaen.web.core.task_forms.values import Wrong
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.web.processes.tasks.views import blueprint
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE
from saanphaen.workflows.core.files.names import clean_name
from saanphaen.workflows.deadlines.conversation.form_files import (
    attach_to_form,
    file_answer,
    files_of_task,
    is_file_answer,
    is_file_of_readable_request,
    may_read_files,
)
from saanphaen.workflows.deadlines.conversation.models import CaseFile
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.custom_cases import is_custom_case, is_multi_instance_step
from saanphaen.workflows.organization.requests.readers import request_of_task
from saanphaen.workflows.processes.claiming import can_work_on


class FileQuery(Query):
    """The task through which the user reads a file. The default is the task in which it was uploaded."""

    task = Code()


@blueprint.get("/task-files/<int:upload_id>")
@signed_in
@describe_route(_l("Download a file from a task's form"), expect.PLANNERS_TASK_FILE)
def download_file(upload_id: int) -> ResponseReturnValue:
    """Send a file to the people of its task or of a later task of the case, and to its request's participants."""
    with reading() as read:
        file = read.session.get(CaseFile, upload_id)
        if file is None or file.task_id is None:
            abort(404)
        if not (is_file_of_readable_request(read, file, current_user.person_id) or _is_readable_in_task(read, file)):
            abort(404)
    opened = open_stored(file)
    return send_bytes(file, *opened, name=file.name, inline=False) if opened else damaged_file_response(file.sha256)


def _is_readable_in_task(read: Reading, file: CaseFile) -> bool:
    try:
        task = visible_task(read, present_user(), FileQuery().task or str(file.task_id))
    except TaskNotFound:
        return False
    return _may_read(task) and file_answer(file.id) in files_of_task(read, task).readable


def receive_uploads(task_id: str) -> tuple[dict[str, list[str]], dict[str, str]]:
    """Store the request's files. Return the inputs that name them, and the refusals by field key.

    If the user cannot work on the task, nothing is stored, and the rest of the submission reports why.
    """
    inputs: dict[str, list[str]] = {}
    errors: dict[str, str] = {}
    sent = TaskSubmission().files
    if not sent:
        return inputs, errors
    with reading() as read:
        task = visible_task(read, present_user(), task_id)
        fields = _upload_fields(read, task) if can_work_on(read, task, current_user.actor) else ()
    for field in (field for field in fields if field.upload_name in sent):
        try:
            with suppress(NotAuthorized, StateConflict):
                inputs[field.name] = [_store(task, sent[field.upload_name])]
        except Wrong as refusal:
            errors[field.key] = str(refusal)
    return inputs, errors


def _store(task: Task, upload: FileStorage) -> str:
    with receiving(composition().files, [upload], photographs=True) as received:
        if received.problems:
            raise Wrong(received.problems[0].message)
        ((name, file),) = received.files
        attachment = Attachment(clean_name(name, KIND_OF_TYPE[file.stored.media_type]), file.stored)
        try:
            with unit_of_work() as uow:
                answer = attach_to_form(uow, task.id, attachment, quota=composition().settings.plan_quota)
                received.keep()
        except FileRefused as refusal:
            raise Wrong(describe_file_refusal(refusal, name)) from refusal
        received.mark_committed()
    return answer


def file_options(read: Reading, task: Task) -> Sequence[Option]:
    """Return the files that a task's upload fields can name."""
    return [Option(file.name, answer) for answer, file in files_of_task(read, task).readable.items()]


def readable_file_options(read: Reading, task: Task) -> Sequence[Option]:
    """Return `file_options` if the user may read the task's files."""
    return file_options(read, task) if _may_read(task) else ()


def submitted_files_slots(read: Reading, task: Task) -> Contribution | None:
    """Link to the files that each step has submitted in its latest round. A request lists them among its answers."""
    if not _may_read(task) or request_of_task(read.session, task) or not _may_have_files(read, task):
        return None
    latest = {}
    for form in files_of_task(read, task).forms:
        earlier = form.task
        is_repeated = is_multi_instance_step(read.deployments.process(earlier.definition_id), earlier.element_id)
        latest[earlier.instance_id, earlier.element_id, earlier.completed_by if is_repeated else None] = form
    files = {
        form.files[field.key].id: (field.label or field.key, form.files[field.key].name)
        for form in latest.values()
        if form.files
        for field in _upload_fields(read, form.task)
        if field.key in form.files
    }
    return Contribution("tasks/slots/files.html", {"files": files}) if files else None


def _may_read(task: Task) -> bool:
    return may_read_files(task, current_user.person_id, current_user.actor.groups)


def _may_have_files(read: Reading, task: Task) -> bool:
    """Return whether a query for files is worthwhile. Few plans have an upload field."""
    answers = (
        answer
        for value in task.variables.values()
        for answer in (value.values() if isinstance(value, Mapping) else (value,))
    )
    return (
        is_custom_case(task.process_id, task.business_key)
        or any(map(is_file_answer, answers))
        or bool(_upload_fields(read, task))
    )


def _upload_fields(read: Reading, task: Task) -> tuple[Field, ...]:
    try:
        return parse_form(read.deployments.form(task.definition_id, task.form_id)).uploads if task.form_id else ()
    except FormSchemaError:  # The task page reports this.
        return ()
