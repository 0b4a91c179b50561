"""Camunda-compatible endpoints that search, assign and complete user tasks, and read their forms."""

from __future__ import annotations

from functools import partial
from typing import Final

from flask import Response

from saanphaen.engine import Hit, Task, TaskAlreadyClaimed, TaskState, UnitOfWork
from saanphaen.web.api.common.authentication import caller, requires, transact_as_caller
from saanphaen.web.api.v2 import filters
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.bodies import MAX_NAME, read_body
from saanphaen.web.api.v2.form_answers import read_submission
from saanphaen.web.api.v2.keys import KeyKind, decode_key, derived_key, element_key, encode_key
from saanphaen.web.api.v2.responses import json_response, no_content
from saanphaen.web.api.v2.search import definition_fields, instance_fields, search_response
from saanphaen.web.api.v2.visibility import get_visible_record
from saanphaen.web.core.composition import reading
from saanphaen.workflows.plans.process import completion

_STATES: Final[dict[str, str]] = {
    TaskState.CREATED: "CREATED",
    TaskState.ASSIGNED: "CREATED",
    TaskState.COMPLETED: "COMPLETED",
    TaskState.CANCELLED: "CANCELED",
}
_FIELDS: Final = {
    **filters.PROCESS_FIELDS,
    "userTaskKey": filters.key("id", KeyKind.TASK),
    "state": filters.choice(
        "state", _STATES, ("CREATING", "ASSIGNING", "UPDATING", "COMPLETING", "CANCELING", "FAILED")
    ),
    "elementId": filters.text("element_id"),
    "elementInstanceKey": filters.ELEMENT_KEY,
    "name": filters.text("name"),
    "assignee": filters.text("assignee"),
    "candidateGroup": filters.member("candidate_group"),
    "candidateUser": filters.member("candidate_user"),
    "priority": filters.number("priority"),
    "creationDate": filters.time("created_at"),
    "completionDate": filters.time("completed_at"),
    "dueDate": filters.time("due_at"),
    "followUpDate": filters.time("follow_up_at"),
}


@blueprint.post("/user-tasks/search")
@requires("read", "tasks")
def search_tasks() -> Response:
    """Search open and ended user tasks."""
    with reading() as read:
        return search_response(read, read.queries.tasks, _FIELDS, partial(_describe, read))


@blueprint.get("/user-tasks/<key>")
@requires("read", "tasks")
def get_task(key: str) -> Response:
    """Return one user task."""
    with reading() as read:
        return json_response(_describe(read, _find(read, key)))


@blueprint.get("/user-tasks/<key>/form")
@requires("read", "tasks")
def get_task_form(key: str) -> Response:
    """Return a task's form, if it has one."""
    with reading() as read:
        hit = _find(read, key)
        task = hit.record
        if not task.form_id:
            return no_content()
        schema = read.deployments.form(task.definition_id, task.form_id).decode("utf-8-sig")
    form = {"formId": task.form_id, "formKey": _form_key(task), "version": task.version}
    return json_response({**form, "schema": schema, "tenantId": hit.tenant or caller().unit})


@blueprint.post("/user-tasks/<key>/assignment")
@requires("tasks")
def assign_task(key: str) -> Response:
    """Assign a task."""
    body = read_body("assignee", "allowOverride", "action")
    assignee = body.required_text("assignee")
    overrides = body.flag("allowOverride", default=True)

    def assign(uow: UnitOfWork) -> None:
        task = uow.tasks.hold(_find(uow, key).record.id)
        if task.assignee and not overrides:
            raise TaskAlreadyClaimed("The task already has an assignee. Send `allowOverride` to replace them.")
        uow.tasks.assign(task.id, assignee, reason=body.text("action", MAX_NAME) or "")

    transact_as_caller(assign)
    return no_content()


@blueprint.post("/user-tasks/<key>/completion")
@requires("tasks")
def complete_task(key: str) -> Response:
    """Complete a task. If it has a form, the variables must pass the form's checks.

    A draft that a person had saved stays readable on the task page as unsent, and its author is told.
    """
    body = read_body("variables", "action")
    variables = body.variables()
    action = body.text("action", MAX_NAME)

    def complete(uow: UnitOfWork) -> None:
        task = uow.tasks.hold(_find(uow, key).record.id)
        completion.complete_task(uow, task, read_submission(uow, task, variables, action))

    transact_as_caller(complete)
    return no_content()


def _find(uow: UnitOfWork, key: str) -> Hit[Task]:
    return get_visible_record(uow, uow.queries.tasks, KeyKind.TASK, decode_key(KeyKind.TASK, key))


def _form_key(task: Task) -> str | None:
    return derived_key(KeyKind.FORM, task.definition_id, task.form_id) if task.form_id else None


def _describe(read: UnitOfWork, hit: Hit[Task]) -> dict[str, object]:
    task = hit.record
    element = read.deployments.process(task.definition_id).elements.get(task.element_id)
    settings = element.user_task if element else None
    return {
        **definition_fields(hit.definition),
        **instance_fields(hit, task.instance_id),
        "userTaskKey": encode_key(KeyKind.TASK, task.id),
        "elementId": task.element_id,
        "elementInstanceKey": element_key(task.instance_id, hit.token),
        "name": task.name,
        "processName": hit.definition.name,
        "businessId": task.business_key or None,
        "state": _STATES[task.state],
        "priority": task.priority,
        "assignee": task.assignee,
        "candidateGroups": task.candidate_groups,
        "candidateUsers": task.candidate_users,
        "creationDate": task.created_at,
        "completionDate": task.ended_at if task.state is TaskState.COMPLETED else None,
        "dueDate": task.due_at,
        "followUpDate": task.follow_up_at,
        "formKey": _form_key(task),
        "externalFormReference": settings.form_key if settings else None,
        "customHeaders": settings.headers if settings else {},
        "tags": [],
    }
