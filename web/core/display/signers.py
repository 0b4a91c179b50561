"""Who stands where a signature does: the deputy who gave it by an order, or those who let the plan go on without."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass

from flask import Flask
from sqlalchemy.orm import Session

from web.core.composition import directory, reading_at_hand
from web.core.display import provenance
from web.core.display.acting_orders import order_with_authors
from web.core.display.skipped_tasks import skipped_decision, skipped_words
from web.core.text.template_texts import language
from workflows.organization.bodies import Outcome
from workflows.organization.models import ActingOrder
from workflows.organization.positions.capacities import split_capacity
from workflows.organization.positions.signature_blocks import posts_of
from workflows.plans.queries.registers import DecisionView
from workflows.plans.queries.skipped_decisions import LeftOutView


@dataclass(frozen=True, slots=True)
class Signature:
    """A name with the lines under it; `order` is what allows a deputy to sign, and stands beside the paper."""

    name: str
    posts: Sequence[str] = ()
    order: str = ""


def skipped_by(one: LeftOutView) -> str:
    """Return who let a plan go on without a step."""
    with reading_at_hand() as read:
        return skipped_words(read, one.people, one.at)


def decision_skipped_by(decision: DecisionView) -> str:
    """Return the same of a decision; empty where a body has decided."""
    if decision.outcome != Outcome.SKIPPED:
        return ""
    if decision.left_out is not None:
        return skipped_by(decision.left_out)
    with reading_at_hand() as read:
        return skipped_decision(read, decision.id)


def signature_of(session: Session, person: str, capacity: str, at: dt.datetime) -> Signature:
    """Return how somebody signs in a capacity at a moment."""
    name = directory().names_then(session, [person]).at(person, at) or person
    order_id = split_capacity(capacity)[1]
    order = session.get(ActingOrder, order_id) if order_id is not None else None
    posts = posts_of(session, capacity, at, language=language())
    return Signature(name, posts, "" if order is None else order_with_authors(session, order))


def deputy_of(decision: DecisionView) -> Signature | None:
    """Return who has decided by an acting order; None where the holder did, or nobody."""
    if decision.outcome == Outcome.SKIPPED or decision.paper_id or split_capacity(decision.capacity)[1] is None:
        return None
    with reading_at_hand() as read:
        return signature_of(read.session, decision.actor, decision.capacity, decision.at)


def register(app: Flask) -> None:
    """Let templates ask."""
    provenance.register(app)
    app.jinja_env.globals.update(skipped_by=skipped_by, decision_skipped_by=decision_skipped_by, deputy_of=deputy_of)
