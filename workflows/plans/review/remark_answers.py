"""Remarks are answered, or carried on, in the form by which an edition is sent on or a postponement is answered."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

import engine
from workflows.core.form_values import number, rows, text
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.errors import EditionCannotAnswer
from workflows.plans.handover.seal_on_send import sent_last
from workflows.plans.models import Observation
from workflows.plans.queries.remarks import RemarkStanding, remarks_in
from workflows.plans.review.answering_editions import answerers_in
from workflows.plans.review.decisions import close_observation
from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT
from workflows.plans.states import ObservationState
from workflows.plans.tracking.carried_remarks import carry_on


def remarks_to_answer(session: Session, plan_key: str, *, before_meeting: bool = False) -> list[dict[str, object]]:
    """Return the remarks that are due in a plan and have no answer, as rows of a form; or those of a postponement."""
    return [
        {"id": remark.id, "row_place": remark.id, "text": remark.text}
        for plan in remarks_in(session, [plan_key])
        for remark in plan.that_are(RemarkStanding.OPEN)
        if remark.before_meeting or not before_meeting
    ]


def keep_answers(session: Session, event: object, now: dt.datetime) -> None:
    """Keep what a finished task says of remarks, with the edition that it sends on (a listener of the engine).

    Raises:
        EditionCannotAnswer: One is answered by an edition that is not later than it, or was sent back.
        ProofRequired: One is answered, and it does not say where.
        ReasonRequired: One is carried on, and it does not say why.
    """
    if not isinstance(event, engine.events.TaskCompleted):
        return
    said = [row for row in rows(event.variables.get("remark_answers")) if text(row, "how")]
    document = find_document(session, event.business_key or "") if said else None
    if document is None:
        return
    stays = event.element_id == ANSWERS_POSTPONEMENT
    edition = sent_last(session, document) if stays else number(event.variables, "edition")
    if edition is None:
        return
    by, due = engine.Actor(event.actor, event.capacity), remarks_to_answer(session, document.plan_key)
    answerers = answerers_in(session, document)
    for row in (row for row in said if number(row, "id") in {one["id"] for one in due}):
        remark = session.get_one(Observation, number(row, "id"), with_for_update=True, populate_existing=True)
        if remark.state != ObservationState.OPEN:  # a colleague was faster: the first proof stands
            continue
        words = text(row, "proof")
        if text(row, "how") == RemarkStanding.CARRIED:
            carry_on(session, remark, document, reason=words, actor=by, now=now)
        elif edition not in answerers.of(remark):
            raise EditionCannotAnswer
        else:
            close_observation(session, remark, proof=words, document=document, edition=edition, actor=by, now=now)
