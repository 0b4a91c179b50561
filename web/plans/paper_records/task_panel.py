"""Adds a link to a task's page for recording the task, or related work, from paper.

A second person must confirm such a record. "Before adoption" is work that a unit did before it began to use the
application.
"""

from __future__ import annotations

from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.paper_records.letter_fields import plan_url
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.approvals.models import RequestState
from saanphaen.workflows.organization.approvals.queries import latest_request_about, may_read, waiting_request_about
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.editions.lifecycle import find_document, includes_planner_group
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.paper_records import before_adoption
from saanphaen.workflows.plans.paper_records.options import LETTER_TASKS, find_paper_option
from saanphaen.workflows.plans.paper_records.recording import task_request_subject
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due

# The steps at which the link for work done before adoption is offered, each with its step of the calendar.
_EARLIER_WORK_STEPS: Final = {
    "decide_review": "review_decision",
    "work_plan": "work_plan",
    "close_gathering": "work_plan",
    "plan_meeting": "consultation",
}
_CLOSE_COLLECTION_STEP: Final = "close_collection"


def install_panels(panels: Panels) -> None:
    """Register the link."""
    panels.contribute(_contribute_link, order=0, details=[])


def _contribute_link(read: Reading, task: Task) -> Contribution | None:
    """Return the link for an open task, or None if the user can record nothing from paper there."""
    if task.ended_at is not None or task.element_id not in {
        *LETTER_TASKS,
        *_EARLIER_WORK_STEPS,
        _CLOSE_COLLECTION_STEP,
    }:
        return None
    document = find_document(read.session, task.business_key or "")
    if document is None or (link := _choose_link(read, task, document)) is None:
        return None
    title, url, subject = link
    latest_request = latest_request_about(read.session, subject) if subject else None
    if latest_request is not None and latest_request.state == RequestState.WAITING:
        title = _("See the record that is waiting for confirmation")
    elif (
        latest_request is not None
        and latest_request.state == RequestState.REFUSED
        and latest_request.asked_by == current_user.person_id
    ):
        title = _("Correct the record that was returned")
        url = url_for("confirmations.show", number=latest_request.id)
    replaces_form = (task.process_id, task.element_id) == RECORD_LETTER
    is_main = task.element_id in LETTER_TASKS or _precedes_first_step(read, task, document)
    context = {"url": url, "is_main": is_main, "replaces_form": replaces_form}
    return Contribution("paper_records/slots/link.html", context, title)


def _precedes_first_step(read: Reading, task: Task, document: Document) -> bool:
    """Return whether the cycle was opened at a later step, so that its calendar has no date for the task."""
    if (step := _EARLIER_WORK_STEPS.get(task.element_id)) is None:
        return False
    return find_cycle_due(read.session, read.session.get_one(Cycle, document.cycle_id), step, document.unit) is None


def _choose_link(read: Reading, task: Task, document: Document) -> tuple[str, str, str] | None:
    """Return the text and URL of the link, and the subject of its approval requests."""
    key = document.plan_key
    groups = current_user.actor.groups
    option = find_paper_option(read, task, document, groups)
    if option is not None and option.refusal is None:
        return _("Record the letter"), plan_url("paper_records.record", key, task.id), task_request_subject(task.id)
    if task.element_id in LETTER_TASKS:
        return _waiting_record_link(read, task, document)
    if not includes_planner_group(groups, document.level, document.unit):
        return None
    if task.element_id == _CLOSE_COLLECTION_STEP and not document.is_action_plan:
        return _("Record an agency's reply from paper"), plan_url("paper_records.index", key), ""
    if served_unit_code(read.session) == NATION or not before_adoption.recordable_stages(read, document):
        return None
    title = _("Already done? Record the work done before adoption")
    return title, plan_url("paper_records.earlier_work", key), before_adoption.earlier_work_subject(document)


def _waiting_record_link(read: Reading, task: Task, document: Document) -> tuple[str, str, str] | None:
    """Return the link to a colleague's waiting record, so that a signer does not decide twice on one letter."""
    waiting = waiting_request_about(read.session, task_request_subject(task.id))
    if waiting is None or not may_read(current_user.actor.groups, document.unit):
        return None
    return _("See the record that is waiting for confirmation"), url_for("confirmations.show", number=waiting.id), ""
