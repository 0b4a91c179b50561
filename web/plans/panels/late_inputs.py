"""The panel that shows a cluster's accepted late inputs to its drafters and reviewers.

A late input, or addendum, is a province's contribution that reached its cluster after the cut-off date. One that was
accepted after an edition was sealed (made read-only) cannot be in that edition.
"""

from __future__ import annotations

import datetime as dt

from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.plans.data_requests.inputs import ACCEPT
from saanphaen.workflows.plans.editions.lifecycle import find_edition, get_document
from saanphaen.workflows.plans.editions.required_files import (
    PLAN_MEETING_STEP,
    SENDING_STEPS,
    UNIT_DECISION_STEPS,
    SendingStep,
)
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.queries.registers import InputView
from saanphaen.workflows.plans.states import InputState


def accepted_inputs_panel(
    read: Reading, task: Task, page: PlanPage, decided_edition: int | None
) -> Contribution | None:
    """Return the panel for an open task, naming the inputs that were accepted after its edition was sealed."""
    accepted = [row for row in page.inputs if row.state == InputState.ACCEPTED]
    writes = SendingStep(task.process_id, task.element_id) in (*SENDING_STEPS, PLAN_MEETING_STEP)
    is_national = task.business_key != page.summary.plan_key
    decides = decided_edition is not None and (is_national or task.element_id in UNIT_DECISION_STEPS)
    if not accepted or task.ended_at is not None or not (writes or decides):
        return None
    document = get_document(read.session, page.summary.plan_key)
    number = decided_edition if decided_edition is not None else last_submitted_number(read.session, document)
    edition = find_edition(read.session, document, number) if number is not None else None
    sealed_at = edition.sealed_at if edition is not None else None
    accepted_after_seal = [
        row.name for row in accepted if sealed_at is not None and _accepted_at(row, page) > sealed_at
    ]
    if not accepted_after_seal and is_national:
        return None  # National bodies find these inputs in the edition itself.
    context = {
        "inputs": accepted,
        "after": list(dict.fromkeys(accepted_after_seal)),
        "edition": number,
        "writes": writes,
    }
    title = str(_("Accepted late input (%(count)s)", count=len(accepted)))
    return Contribution("plans/slots/taken_in.html", context, title)


def addendum_sender(task: Task) -> str:
    """Return the province whose addendum a task settles."""
    return text(mapping(task.variables.get("cluster_input")), "unit")


def _accepted_at(row: InputView, page: PlanPage) -> dt.datetime:
    """Return when an input was accepted in a task that names its province, or else when it arrived."""
    received_at = row.received_at
    assert received_at is not None
    province_steps = (step for step in page.steps if step.element_id == "settle_addendum" and row.name in step.name)
    acceptance_times = (step.done_at for step in province_steps if step.outcome == ACCEPT and step.done_at is not None)
    return min((moment for moment in acceptance_times if moment >= received_at), default=received_at)
