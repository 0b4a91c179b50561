"""Finds work that comes before a plan's open task, which the plan's page then names as the next step."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.dispatch import dispatch_instruction
from saanphaen.web.plans.plan_page.status import Wait
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.organization.approvals.models import RequestState
from saanphaen.workflows.organization.approvals.queries import latest_request_about
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.before_adoption import awaits_earlier_work
from saanphaen.workflows.plans.paper_records.dispatch import signature_to_dispatch
from saanphaen.workflows.plans.paper_records.options import LETTER_TASKS
from saanphaen.workflows.plans.paper_records.recording import task_request_subject
from saanphaen.workflows.plans.queries import PlanPage, StepView
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER


@dataclass(frozen=True, slots=True)
class NextAction:
    """The heading and sentence of the next step, and its button if the reader can act."""

    title: str
    text: str
    url: str = ""
    button: str = ""


MEETING_ACTION: Final = Hook[Callable[[Reading, Document, PlanPage, StepView | None], NextAction | None]](
    "meeting action"
)
"""Returns the action that a meeting needs first. It is passed the plan's next task, or None if there is none."""


def next_action(read: Reading, document: Document, page: PlanPage, wait: Wait) -> NextAction | None:
    """Return what the plan's own office has to do before the step for which the plan waits."""
    step = next((step for step in page.waiting if step.task_id == wait.deadline_task_id), None)
    if awaits_earlier_work(read, document):
        text = _("The work done before adoption is recorded. The plan continues once a second person has confirmed it.")
        return NextAction(_("Confirm the record"), text)
    if step is None or step.element_id not in LETTER_TASKS:
        return MEETING_ACTION.get()(read, document, page, step)
    record = latest_request_about(read.session, task_request_subject(step.task_id))
    if record is not None and record.state == RequestState.WAITING:
        text = _("The letter is recorded. The plan continues once a second person has confirmed the record.")
        return NextAction(_("Confirm the recorded letter"), text)
    if record is None and (step.process_id, step.element_id) == RECORD_LETTER:
        return _dispatch_reminder(document, page, read.now)
    return None


def _dispatch_reminder(document: Document, page: PlanPage, now: dt.datetime) -> NextAction | None:
    """Return a reminder to send the signed plan."""
    if (signature := signature_to_dispatch(page, now)) is None:
        return None
    cycle, unit = document.plan_key.split("/", 1)
    afterwards = _("If it has been sent, wait for the reply and record it.")
    return NextAction(
        _("Send the signed plan"),
        f"{dispatch_instruction(signature.due)} {afterwards}",
        url_for("plans.plan", cycle=cycle, unit=unit, tab="documents", _anchor="letters"),
        _("Open the letters"),
    )
