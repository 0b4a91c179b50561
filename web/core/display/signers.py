"""Provides the names shown in a signature block: the signer, an acting deputy, or who skipped the step.

A capacity is the position in which a person signed. For a deputy, it includes the ID of the acting order, which is the
official order that lets them sign for the holder.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass

from flask import Flask
from sqlalchemy.orm import Session

from saanphaen.web.core.composition import current_or_new_reading, directory
from saanphaen.web.core.display import provenance
from saanphaen.web.core.display.acting_orders import order_with_authors
from saanphaen.web.core.display.skipped_tasks import skipped_by_label, skipped_decision_label
from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.models import ActingOrder
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.organization.positions.signature_blocks import signature_block_lines
from saanphaen.workflows.plans.queries.registers import DecisionView
from saanphaen.workflows.plans.queries.skipped_decisions import SkippedDecisionView


@dataclass(frozen=True, slots=True)
class SignatureBlock:
    """A signer's name and titles. `order` describes a deputy's acting order, shown beside the document."""

    name: str
    # The lines with the signer's positions, shown under the name.
    posts: Sequence[str] = ()
    order: str = ""


def skipped_by(skipped_step: SkippedDecisionView) -> str:
    """Return the "Skipped by …" label for a step of a plan."""
    with current_or_new_reading() as read:
        return skipped_by_label(read, skipped_step.people, skipped_step.at)


def decision_skipped_by(decision: DecisionView) -> str:
    """Return the "Skipped by …" label for a decision, or an empty string if it was not skipped."""
    if decision.outcome != DecisionOutcome.SKIPPED:
        return ""
    if decision.skipped_step is not None:
        return skipped_by(decision.skipped_step)
    with current_or_new_reading() as read:
        return skipped_decision_label(read, decision.id)


def build_signature_block(session: Session, person: str, capacity: str, at: dt.datetime) -> SignatureBlock:
    """Return the signature block of a person in a given capacity at a given time."""
    name = directory().names_then(session, [person]).at(person, at) or person
    order_id = split_capacity(capacity)[1]
    order = session.get(ActingOrder, order_id) if order_id is not None else None
    posts = signature_block_lines(session, capacity, at, language=language())
    return SignatureBlock(name, posts, "" if order is None else order_with_authors(session, order))


def deputy_of(decision: DecisionView) -> SignatureBlock | None:
    """Return the signature of the deputy who decided under an acting order, or None if no deputy did."""
    if decision.outcome == DecisionOutcome.SKIPPED or decision.paper_id or split_capacity(decision.capacity)[1] is None:
        return None
    with current_or_new_reading() as read:
        return build_signature_block(read.session, decision.actor, decision.capacity, decision.at)


def register(app: Flask) -> None:
    """Make the signature and provenance helpers available to templates."""
    provenance.register(app)
    app.jinja_env.globals.update(skipped_by=skipped_by, decision_skipped_by=decision_skipped_by, deputy_of=deputy_of)
