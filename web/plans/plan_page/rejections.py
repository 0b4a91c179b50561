"""How a unit has answered a rejection or a postponement, and what it has said with other steps, in words."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from web.core.composition import Reading
from web.core.text import labels
from workflows.core.form_values import mapping, text
from workflows.organization.bodies import Outcome
from workflows.plans.queries import PlanPage
from workflows.plans.queries.registers import last_word
from workflows.plans.queries.rejection_answers import ANSWERS, answer_to_rejection, done_in
from workflows.plans.states import NATIONAL, DocumentState


@dataclass(frozen=True, slots=True)
class Objection:
    """Which body a unit has asked to look at its rejection again, when, and why."""

    body: str
    at: dt.datetime
    reason: str


def open_objection(read: Reading, page: PlanPage) -> Objection | None:
    """Return the objection on which no body has decided yet."""
    last, plan = last_word(page.decisions, NATIONAL), page.summary
    if last is None or last.outcome != Outcome.REJECT or plan.state != DocumentState.SUBMITTED or not plan.instance_id:
        return None
    answer = answer_to_rejection(read, plan.instance_id)
    if answer is None or answer.details.get("outcome") != Outcome.OBJECT:
        return None
    return Objection(last.body, answer.at, str(answer.details.get("comment") or ""))


def said_in_steps(read: Reading, page: PlanPage) -> dict[str, tuple[str, str]]:
    """Return by task the word and the reason of each answer, and the comment with which another step was done."""
    run = page.summary.instance_id
    said = {}
    for one in reversed(done_in(read, run) if run is not None else ()):  # what was done again says the later
        comment = one.details.get("comment") or text(mapping(one.details.get("variables")), "comment")
        word = labels.outcome_word(one.details) if one.element_id in ANSWERS else ""
        said[str(one.details.get("task"))] = (word, str(comment))
    return said
