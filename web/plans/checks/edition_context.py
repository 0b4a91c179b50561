"""Template helpers that find the edition that replaced another, and the user's task to decide on one."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from flask import request, url_for
from flask_login import current_user

from saanphaen.engine import Task, TaskFilter
from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.plans.attachments.read_permissions import readable_file
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.pinned_remarks import pinning_body
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.plans.content.storage.sealing import content_files_by_plan
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.states import DocumentState, EditionState

_MAX_TASKS: Final = 200  # per cycle: one screening for each province and cluster, plus the meetings


@dataclass(frozen=True, slots=True)
class ReplacingEdition:
    """The edition that was submitted in place of another."""

    number: int
    url: str  # the URL of the same page for that edition; empty if the user may not read it


@dataclass(frozen=True, slots=True)
class DecisionTask:
    """The reader's open task on an edition."""

    task: Task
    allows_pins: bool  # whether the task allows pinning remarks


@blueprint.app_template_global()
def replacing(document: Document, edition: Edition) -> ReplacingEdition | None:
    """Return the last submitted edition if it differs from this one. A draft is never replaced."""
    if edition.state == EditionState.DRAFT:
        return None
    with current_or_new_reading() as read:
        number = last_submitted_number(read.session, document)
        key = document.plan_key
        url = ""
        if number is None or number == edition.number:
            return None
        if (file := content_files_by_plan(read.session, {key: number}).get(key)) is not None:
            with suppress(PlanNotFound):
                readable_file(read, key, file.id)
                page = request.endpoint if request.method == "GET" else None
                url = url_for(page or "documents.show", **plan_url_arguments(key), file_id=file.id)
        return ReplacingEdition(number, url)


@blueprint.app_template_global()
def deciding_on(document: Document, edition: Edition) -> DecisionTask | None:
    """Return the user's open task that decides on an edition, in its plan or in national review."""
    if edition.state == EditionState.DRAFT:
        return None
    person_id = current_user.person_id
    key = document.plan_key
    keys = [key]
    if document.state == DocumentState.SUBMITTED:
        keys.append(plan_url_arguments(key)["cycle"])
    with current_or_new_reading() as read:
        open_tasks = (
            candidate
            for business_key in keys
            for candidate in read.tasks.find(TaskFilter(business_key=business_key), limit=_MAX_TASKS)
        )
        offered = (
            candidate for candidate in open_tasks if candidate.is_offered_to(person_id, current_user.actor.groups)
        )
        for candidate in sorted(offered, key=lambda candidate: candidate.assignee != person_id):
            task = read.tasks.get(candidate.id)
            if editions_for_task(read.session, task).get(key) == edition.number:
                return DecisionTask(task, allows_pins=bool(pinning_body(task)))
    return None
