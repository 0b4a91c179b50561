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
from workflows.organization.geography import regions
from workflows.plans.cycles import units_of
from workflows.plans.models import STANDS, Cycle, Decision, Document
from workflows.plans.results import tell_intake_closed, withdraw_intake_closed
from workflows.plans.review import agenda_items, documents_of, record_outcomes
from workflows.plans.states import Body, DocumentState, Outcome, ReviewStage
from workflows.plans.values import code, mapping, number, rows, text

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
    """Return the plans of a bundle that stand before a body, and whether this body may end one."""
    bundle = number(mapping(formed), "number")
    waiting = [
        document
        for document in documents_of(session, cycle)
        if document.bundle == bundle and document.review_stage == WAITS_FOR[body]
    ]
    usual = code(Outcome, cycle.cabinet_verb) if body is Body.CABINET else Outcome.APPROVE_WITH_OBSERVATIONS
    return {"plans": agenda_items(session, waiting, usual), "ends": body == cycle.ending_body}


def are_missing(session: Session, cycle: Cycle) -> bool:
    """Tell whether plans that were in no bundle yet are still to come."""
    return bool(_gathered(session, cycle, *_COMING))


def record_meeting(
    session: Session, cycle: Cycle, body: Body, decision: object, *, actor: Actor, now: dt.datetime
) -> dict[str, object]:
    """Record what a body decided on each plan of its agenda.

    Returns:
        `told`, what units hear at once; `settled`, the same of approved plans, which hear it by circular;
        and `again`, the bundle of those that were postponed, if any: they come to the next meeting of the same body.
    """
    told = rows(record_outcomes(session, cycle, body, decision, actor=actor, now=now)["told"])
    outcomes = {text(row, "plan_key"): mapping(row.get("review")) for row in told}
    decided = [document for document in documents_of(session, cycle) if document.plan_key in outcomes]
    postponed = [one for one in decided if outcomes[one.plan_key].get("outcome") == Outcome.DEFER]
    for document in decided:
        if outcomes[document.plan_key].get("outcome") == Outcome.REJECT:  # the unit revises it, objects, or lets it end
            document.review_stage = ReviewStage.AWAITED
            document.state = DocumentState.SUBMITTED
    session.flush()
    return {
        "told": [row for row in told if mapping(row.get("review")).get("final") is not True],
        "settled": [row for row in told if mapping(row.get("review")).get("final") is True],
        "again": [form(session, cycle, postponed, body)] if postponed else [],
    }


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
