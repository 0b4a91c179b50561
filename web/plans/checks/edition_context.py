"""What each page of an edition knows of it: that it was replaced, and the task in which its reader decides on it."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from flask import request, url_for
from flask_login import current_user

from engine import Task, TaskFilter
from web.core.composition import reading_at_hand
from web.plans.attachments.read_permissions import readable_file
from web.plans.checks.blueprint import blueprint
from web.plans.checks.pinned_remarks import pinning_body
from web.plans.working_copy import place_of
from workflows.plans.content.storage.sealing import files_of_content
from workflows.plans.editions.task_edition import editions_before
from workflows.plans.errors import PlanNotFound
from workflows.plans.handover.seal_on_send import sent_last
from workflows.plans.models import Document, Edition
from workflows.plans.states import DocumentState, EditionState

_MOST_TASKS: Final = 200  # of a cycle: one screening for each province and cluster, and its meetings


@dataclass(frozen=True, slots=True)
class Replacing:
    """The edition that was sent on in the place of another."""

    number: int
    address: str  # of the same page of it; empty where it is not for this reader


@dataclass(frozen=True, slots=True)
class Deciding:
    """The reader's open task on an edition."""

    task: Task
    pins: bool  # remarks can be pinned in it


@blueprint.app_template_global()
def replacing(document: Document, edition: Edition) -> Replacing | None:
    """Return the edition that was sent on last, where that is another than this sealed one."""
    if edition.state == EditionState.DRAFT:
        return None
    with reading_at_hand() as read:
        number, key, address = sent_last(read.session, document), document.plan_key, ""
        if number is None or number == edition.number:
            return None
        if (file := files_of_content(read.session, {key: number}).get(key)) is not None:
            with suppress(PlanNotFound):
                readable_file(read, key, file.id)
                page = request.endpoint if request.method == "GET" else None
                address = url_for(page or "papers.show", **place_of(key), file_id=file.id)
        return Replacing(number, address)


@blueprint.app_template_global()
def deciding_on(document: Document, edition: Edition) -> Deciding | None:
    """Return the reader's open task in which an edition is decided on: of its plan, or of the national review."""
    if edition.state == EditionState.DRAFT:
        return None
    me, key = current_user.person_id, document.plan_key
    keys = [key, *([place_of(key)["cycle"]] if document.state == DocumentState.SUBMITTED else [])]
    with reading_at_hand() as read:
        found = (one for of in keys for one in read.tasks.find(TaskFilter(business_key=of), limit=_MOST_TASKS))
        offered = (one for one in found if one.is_offered_to(me, current_user.actor.groups))
        for one in sorted(offered, key=lambda one: one.assignee != me):
            task = read.tasks.get(one.id)
            if editions_before(read.session, task).get(key) == edition.number:
                return Deciding(task, pins=bool(pinning_body(task)))
    return None
