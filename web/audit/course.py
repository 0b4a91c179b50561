"""The decisions on a plan in their order, with their remarks and with what the unit and the desk did between them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from web.audit.centre import circulars_by_whom
from web.core.composition import Reading
from web.plans.history import Happening, between_decisions
from web.plans.rejections import said_in_steps
from workflows.plans.queries import ObservationView, PlanPage
from workflows.plans.queries.registers import DecisionView


@dataclass(frozen=True, slots=True)
class Turn:
    """One decision, and what followed it until the next."""

    decision: DecisionView
    remarks: Sequence[tuple[str, ObservationView | None]]  # each with its entry in the register, where it has one
    followed: Sequence[Happening]


def course_of(read: Reading, page: PlanPage) -> list[Turn]:
    """Return the decisions on a plan, oldest first."""
    between = between_decisions(page, circulars_by_whom(read, page), said_in_steps(read, page))
    turns = []
    for decision in reversed(page.decisions):
        turns.append(Turn(decision, _remarks(page, decision), [one for one in between if one.at >= decision.at]))
        between = [one for one in between if one.at < decision.at]
    return turns[::-1]


def _remarks(page: PlanPage, decision: DecisionView) -> list[tuple[str, ObservationView | None]]:
    kept = {one.text: one for one in page.observations if one.decision_id == decision.id}
    return [(text, kept.get(text)) for text in dict.fromkeys((*decision.remarks, *kept))]
