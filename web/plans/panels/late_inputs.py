"""Inputs that a cluster has taken in after its closing: before whoever writes an edition, or decides on one."""

from __future__ import annotations

import datetime as dt

from flask_babel import gettext as _

from engine import Task
from web.core.composition import Reading
from web.core.task_panels.slots import Contribution
from workflows.core.form_values import mapping, text
from workflows.plans.data_requests.inputs import ACCEPT
from workflows.plans.editions.lifecycle import find_edition, get_document
from workflows.plans.editions.required_files import DECIDING, MEETING, SENDING_STEPS, SendingStep
from workflows.plans.handover.seal_on_send import sent_last
from workflows.plans.queries import PlanPage
from workflows.plans.queries.registers import InputView
from workflows.plans.states import InputState


def taken_in_slots(read: Reading, task: Task, page: PlanPage, decides_on: int | None) -> Contribution | None:
    """Return them for an open task, with those named that the edition before it was sealed without."""
    taken = [row for row in page.inputs if row.state == InputState.ACCEPTED]
    writes = SendingStep(task.process_id, task.element_id) in (*SENDING_STEPS, MEETING)
    is_national = task.business_key != page.summary.plan_key
    decides = decides_on is not None and (is_national or task.element_id in DECIDING)
    if not taken or task.ended_at is not None or not (writes or decides):
        return None
    document = get_document(read.session, page.summary.plan_key)
    number = decides_on if decides_on is not None else sent_last(read.session, document)
    edition = find_edition(read.session, document, number) if number is not None else None
    sealed_at = edition.sealed_at if edition is not None else None
    after = [row.name for row in taken if sealed_at is not None and _taken_at(row, page) > sealed_at]
    if not after and is_national:
        return None  # national bodies read the edition
    context = {"inputs": taken, "after": list(dict.fromkeys(after)), "edition": number, "writes": writes}
    title = str(_("Accepted late input (%(count)s)", count=len(taken)))
    return Contribution("plans/slots/taken_in.html", context, title)


def sender_of(task: Task) -> str:
    """Return the province whose addendum a task settles."""
    return text(mapping(task.variables.get("cluster_input")), "unit")


def _taken_at(row: InputView, page: PlanPage) -> dt.datetime:
    """Return when the task that names its province took an input in; where none does, when it came."""
    came = row.received_at
    assert came is not None
    own = (one for one in page.steps if one.element_id == "settle_addendum" and row.name in one.name)
    done = (one.done_at for one in own if one.outcome == ACCEPT and one.done_at is not None)
    return min((moment for moment in done if moment >= came), default=came)
