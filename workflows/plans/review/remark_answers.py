"""Stores the answers to remarks from the forms that submit an edition or answer a postponement.

A remark (`Observation`) is a reviewer's comment on a plan. In each form row, "how" says whether the remark is answered
or carried over to a later plan, and "proof" holds the explanation.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.form_values import number, rows, text
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.errors import EditionCannotAnswer
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import Observation
from saanphaen.workflows.plans.queries.remarks import RemarkStatus, remarks_for_plans
from saanphaen.workflows.plans.review.answering_editions import find_answering_editions
from saanphaen.workflows.plans.review.decisions import close_remark
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP
from saanphaen.workflows.plans.states import RemarkState
from saanphaen.workflows.plans.tracking.carried_remarks import carry_remark_over
from saanphaen.workflows.processes.final_steps import FinalReason


def remarks_to_answer(session: Session, plan_key: str, *, before_meeting: bool = False) -> list[dict[str, object]]:
    """Return a plan's due, unanswered remarks as form rows.

    With `before_meeting`, return only the remarks of a postponement.
    """
    return [
        {"id": remark.id, "row_place": remark.id, "text": remark.text}
        for plan in remarks_for_plans(session, [plan_key])
        for remark in plan.that_are(RemarkStatus.OPEN)
        if remark.before_meeting or not before_meeting
    ]


def store_remark_answers(session: Session, event: object, now: dt.datetime) -> None:
    """Store a completed task's answers to remarks, citing the submitted edition (an engine listener).

    Raises:
        EditionCannotAnswer: The edition is not later than the remark, or was sent back.
        ProofRequired: An answer does not say where the edition addresses the remark.
        ReasonRequired: A remark is carried over without a reason.
    """
    if not isinstance(event, engine.events.TaskCompleted):
        return
    answers = [row for row in rows(event.variables.get("remark_answers")) if text(row, "how")]
    document = find_document(session, event.business_key or "") if answers else None
    if document is None:
        return
    keeps_edition = event.element_id == ANSWER_POSTPONEMENT_STEP
    edition = last_submitted_number(session, document) if keeps_edition else number(event.variables, "edition")
    if edition is None:
        return
    engine.make_final(session, FinalReason.RECORDED)
    actor = engine.Actor.recorded(event.actor, event.capacity)
    due_remarks = remarks_to_answer(session, document.plan_key)
    answering_editions = find_answering_editions(session, document)
    for row in (row for row in answers if number(row, "id") in {due_remark["id"] for due_remark in due_remarks}):
        remark = session.get_one(Observation, number(row, "id"), with_for_update=True, populate_existing=True)
        if remark.state != RemarkState.OPEN:  # A colleague answered first, and that answer is kept.
            continue
        explanation = text(row, "proof")
        if text(row, "how") == RemarkStatus.CARRIED:
            carry_remark_over(session, remark, document, reason=explanation, actor=actor, now=now)
        elif edition not in answering_editions.of(remark):
            raise EditionCannotAnswer
        else:
            close_remark(session, remark, proof=explanation, document=document, edition=edition, actor=actor, now=now)
