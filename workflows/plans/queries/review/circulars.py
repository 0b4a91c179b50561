"""Reads from the audit log the circulars that notified a plan of the Cabinet's resolutions.

A circular is an official letter to all provinces. It reaches a plan's process instance as a message.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.plans.queries.registers import DecisionView
from saanphaen.workflows.plans.states import ADVANCING_OUTCOMES

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_MESSAGES: Final = 200


@dataclass(frozen=True, slots=True)
class Circular:
    """A circular and the time at which the plan received it."""

    at: dt.datetime
    number: str
    outcome: str  # the outcome that the circular reported
    actor: str = ""  # who recorded the circular; filled in only on request
    # The position in which the actor acted.
    capacity: str = ""


def circulars_to(read: UnitOfWork, instance_id: str | None) -> tuple[Circular, ...]:
    """Return the circulars that a plan's instance has received, oldest first."""
    entries = read.history.latest(instance_id, limit=_MAX_MESSAGES, kinds=("message_received",)) if instance_id else ()
    circulars: list[Circular] = []
    for entry in reversed(entries):
        review = mapping(mapping(entry.details.get("variables")).get("review"))
        if number := text(review, "circular"):
            circulars.append(Circular(entry.at, number, text(review, "outcome")))
    return tuple(circulars)


def circular_number_for_decision(decision: DecisionView, circulars: Sequence[Circular]) -> str:
    """Return the number of the circular that reported a Cabinet resolution, or "" if there is none.

    A resolution that holds a plan back has no circular, except in earlier versions of the review process.
    """
    next_circular = next((circular for circular in circulars if circular.at >= decision.at), None)
    # A decision `stands` unless it was corrected or withdrawn.
    if next_circular is None or decision.body != DecisionBody.CABINET or not decision.stands:
        return ""
    # A correction may have swapped one favourable outcome for another.
    outcomes = {next_circular.outcome, decision.outcome}
    return next_circular.number if len(outcomes) == 1 or outcomes <= ADVANCING_OUTCOMES else ""
