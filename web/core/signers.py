"""Who stands where a signature does: the deputy who gave it by an order, or those who let the plan go on without."""

from __future__ import annotations

from flask import Flask

from web.core.composition import directory, reading_at_hand
from web.core.skipped_tasks import skipped_decision, skipped_words
from workflows.organization.capacities import split_capacity
from workflows.plans.queries.left_out import LeftOutView
from workflows.plans.queries.registers import DecisionView
from workflows.plans.states import Outcome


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


def deputy_of(decision: DecisionView) -> str:
    """Return who has decided by an acting order, with that order; empty where the holder did, or nobody."""
    if decision.outcome == Outcome.SKIPPED or split_capacity(decision.capacity)[1] is None:
        return ""
    with reading_at_hand() as read:
        name = directory().names_then(read.session, [decision.actor]).at(decision.actor, decision.at)
        return f"{name or decision.actor} · {directory().capacity_title(read.session, decision.capacity)}"


def register(app: Flask) -> None:
    """Let templates ask."""
    app.jinja_env.globals.update(skipped_by=skipped_by, decision_skipped_by=decision_skipped_by, deputy_of=deputy_of)
