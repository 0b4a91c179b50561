"""The circulars by which a plan was told of cabinet's resolutions; the audit trail of its process knows them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from workflows.core.form_values import mapping, text
from workflows.organization.bodies import Body
from workflows.plans.queries.registers import DecisionView
from workflows.plans.states import FORWARD

if TYPE_CHECKING:
    from engine import UnitOfWork

_MOST_MESSAGES: Final = 200


@dataclass(frozen=True, slots=True)
class Circular:
    """One circular, and when the plan got it."""

    at: dt.datetime
    number: str
    outcome: str  # of which it told
    actor: str = ""  # who has recorded it, where that was asked for
    capacity: str = ""


def circulars_to(read: UnitOfWork, instance_id: str | None) -> tuple[Circular, ...]:
    """Return the circulars that the process of a plan has got, oldest first."""
    lines = read.history.latest(instance_id, limit=_MOST_MESSAGES, kinds=("message_received",)) if instance_id else ()
    told = ((line.at, mapping(mapping(line.details.get("variables")).get("review"))) for line in reversed(lines))
    return tuple(
        Circular(at, number, text(review, "outcome")) for at, review in told if (number := text(review, "circular"))
    )


def circular_of(decision: DecisionView, circulars: Sequence[Circular]) -> str:
    """Return the number of the circular that told of a resolution of cabinet; empty where none has.

    What holds a plan back is told without one, except in reviews of earlier versions.
    """
    following = next((one for one in circulars if one.at >= decision.at), None)
    if following is None or decision.body != Body.CABINET or not decision.stands:
        return ""
    outcomes = {following.outcome, decision.outcome}  # a corrected record may have another word for the same way
    return following.number if len(outcomes) == 1 or outcomes <= FORWARD else ""
