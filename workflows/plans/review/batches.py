"""Bundles of the national review: what goes to which body together, and what goes its own way.

Plans that come for the first time are gathered until all are there or the desk closes the intake; what comes later
opens the next bundle. What a body has sent back or postponed is a bundle of its own for the next meeting of that body.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.form_values import code, mapping, number, rows, text
from workflows.organization.bodies import Body, Outcome
from workflows.organization.geography import regions
from workflows.plans.editions.edition_status import last_outcomes
from workflows.plans.models import STANDS, Cycle, Decision, Document, Step
from workflows.plans.review.national_review import Answers, agenda_items, documents_of, record_outcomes
from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT
from workflows.plans.schedule.cycles import units_of
from workflows.plans.states import ReviewStage, StepState
from workflows.plans.tracking.decision_notifications import tell_intake_closed, withdraw_intake_closed

NEXT: Final = "next"
"""The end of the key by which the desk hears that the next bundle is open."""
_COMING: Final = (ReviewStage.AWAITED, ReviewStage.ARRIVED)
WAITS_FOR: Final = {
    Body.REGIONAL_SUBCOMMITTEE: ReviewStage.SCREENED,
    Body.POLICY_COMMITTEE: ReviewStage.REGIONAL,
    Body.CABINET: ReviewStage.POLICY,
}
"""The stage at which a plan stands before a body."""


def place(session: Session, cycle: Cycle, document: Document) -> dict[str, object]:
    """Tell where a plan goes that needs no more screening: its own way, or into the bundle that is gathered.

    Returns:
        `formed`, a bundle that goes to a body now, and `turn`, what the desk has to hear: that all plans are there, or
        that the next bundle is open. None where there is neither.
    """
    if document.bundle and document.review_stage != ReviewStage.FINAL:
        return {"formed": form(session, cycle, [document], _returned_by(session, document)), "turn": None}
    if not _gathered(session, cycle, *_COMING):
        if cycle.gathering:
            return {"formed": None, "turn": _turn(cycle, str(cycle.gathering))}
        return form_bundle(session, cycle) | {"turn": None}
    if document.review_stage == ReviewStage.FINAL or cycle.gathering:
        return {"formed": None, "turn": None}
    return {"formed": None, "turn": open_next(session, cycle)}


def open_next(session: Session, cycle: Cycle) -> dict[str, object]:
    """Open the next bundle for plans that come for the first time; returns what the desk hears."""
    cycle.bundle += 1
    cycle.gathering = cycle.bundle
    session.flush()
    return _turn(cycle, NEXT)


def form_bundle(session: Session, cycle: Cycle) -> dict[str, object]:
    """Close the intake: what is screened goes to the regions together; `more` tells whether others are to come."""
    cycle.gathering = 0
    found = _gathered(session, cycle, ReviewStage.SCREENED)
    formed = form(session, cycle, found, Body.REGIONAL_SUBCOMMITTEE) if found else None
    session.flush()
    return {"formed": formed, "more": are_missing(session, cycle)}


def close_intake(session: Session, cycle: Cycle, *, now: dt.datetime) -> dict[str, object]:
    """Form the bundle, and tell the drafters of each plan that it goes without."""
    for document in _gathered(session, cycle, *_COMING):
        tell_intake_closed(session, document, cycle.gathering, now=now)
    return form_bundle(session, cycle)


def gather_again(session: Session, cycle: Cycle, formed: int | None, opened: int, *, now: dt.datetime) -> None:
    """Let an intake be open as before it was closed; the bundle that was formed by that never was."""
    for document in documents_of(session, cycle):
        if formed is not None and document.bundle == formed:
            document.bundle = 0
    if formed is not None and cycle.bundle == formed:
        cycle.bundle -= 1
    for document in _gathered(session, cycle, *ReviewStage):
        withdraw_intake_closed(session, document, opened, now=now)
    cycle.gathering = opened
    session.flush()


def form(session: Session, cycle: Cycle, documents: Iterable[Document], body: Body) -> dict[str, object]:
    """Let plans stand before a body together; those that their region still misses are named there."""
    cycle.bundle += 1
    chosen = list(documents)
    for document in chosen:
        document.bundle = cycle.bundle
        document.review_stage = WAITS_FOR[body]
    session.flush()
    parts = by_region(session, cycle, chosen) if body is Body.REGIONAL_SUBCOMMITTEE else []
    return {"number": cycle.bundle, "body": body, "regions": parts}


def agenda(session: Session, cycle: Cycle, formed: object, body: Body) -> dict[str, object]:
    """Return the plans of a bundle that stand before a body, and whether this body may end one.

    A plan is `objected` where a rejection is the last word on it: one that was revised has been screened since.
    """
    bundle = number(mapping(formed), "number")
    waiting = [
        document
        for document in documents_of(session, cycle)
        if document.bundle == bundle and document.review_stage == WAITS_FOR[body]
    ]
    usual = code(Outcome, cycle.cabinet_verb) if body is Body.CABINET else Outcome.APPROVE_WITH_OBSERVATIONS
    last = last_outcomes(session, waiting, besides=(Outcome.DEFER,))
    plans = [
        item | {"objected": last.get(document.id) == Outcome.REJECT}
        for document, item in zip(waiting, agenda_items(session, waiting, usual), strict=True)
    ]
    return {"plans": plans, "ends": body == cycle.ending_body}


def are_missing(session: Session, cycle: Cycle) -> bool:
    """Tell whether plans that were in no bundle yet are still to come."""
    return bool(_gathered(session, cycle, *_COMING))


def record_meeting(
    session: Session, cycle: Cycle, body: Body, decision: object, *, answers: Answers, actor: Actor, now: dt.datetime
) -> dict[str, object]:
    """Record what a body decided on each plan of its agenda.

    Returns:
        `told`, what units hear at once; `settled`, the same of plans that cabinet is done with, which hear it by
        circular; and `again`, the bundle of those that were postponed, if any: for the next meeting of the same body.
    """
    said = rows(record_outcomes(session, cycle, body, decision, answers=answers, actor=actor, now=now)["told"])
    documents = {document.plan_key: document for document in documents_of(session, cycle)}
    asked = _asked_to_answer(session, cycle)
    told, settled, postponed = [], [], []
    for row in said:
        document, review = documents[text(row, "plan_key")], mapping(row.get("review"))
        if body is not Body.CABINET or document.review_stage != ReviewStage.FINAL:
            told.append(row)
        else:
            settled.append(row)
            if document.id in asked:  # its task ends with the meeting, not with the circular
                told.append({**row, "review": {**review, "final": False}})
        if review.get("outcome") == Outcome.DEFER:
            postponed.append(document)
    return {"told": told, "settled": settled, "again": [form(session, cycle, postponed, body)] if postponed else []}


def _asked_to_answer(session: Session, cycle: Cycle) -> set[int | None]:
    """Return the plans whose units have not yet answered a postponement."""
    asked = (Step.cycle_id == cycle.id, Step.state == StepState.OPEN, Step.element_id == ANSWERS_POSTPONEMENT)
    return set(session.scalars(select(Step.document_id).where(*asked)))


def _gathered(session: Session, cycle: Cycle, *stages: ReviewStage) -> list[Document]:
    """Return the plans at these stages that were in no bundle yet."""
    return [one for one in documents_of(session, cycle) if not one.bundle and one.review_stage in stages]


def _returned_by(session: Session, document: Document) -> Body:
    """Return who sent a plan back last: that body gets it again."""
    found = session.scalar(
        select(Decision.body)
        .where(Decision.document_id == document.id, Decision.body.in_(tuple(WAITS_FOR)))
        .where(Decision.outcome.in_((Outcome.RETURN, Outcome.REJECT)), STANDS)
        .order_by(Decision.id.desc())
        .limit(1)
    )
    return Body(found) if found is not None else Body.REGIONAL_SUBCOMMITTEE


def by_region(session: Session, cycle: Cycle, chosen: Sequence[Document]) -> list[dict[str, object]]:
    """Return plans as the agendas of their regions."""
    homes = {unit.unit: unit.region for unit in units_of(session, cycle)}
    return [
        {
            "unit": region,
            "name": regions()[region].name_th,
            "plans": agenda_items(
                session, [one for one in chosen if homes[one.unit] == region], Outcome.APPROVE_WITH_OBSERVATIONS
            ),
            "missing": missing_in(session, cycle, region),
        }
        for region in sorted({homes[one.unit] for one in chosen})
    ]


def missing_in(session: Session, cycle: Cycle, region: str) -> list[str]:
    """Return the titles of the plans of a region that are still to come for the first time."""
    own = {unit.unit for unit in units_of(session, cycle) if unit.region == region}
    return [one.title for one in _gathered(session, cycle, *_COMING) if one.unit in own]


def _turn(cycle: Cycle, end: str) -> dict[str, object]:
    return {"bundle": cycle.gathering, "key": f"{cycle.code}/{end}"}
