"""Reads a unit's answers to rejections and postponements, and its comments on other steps."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text import labels
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.queries.registers import latest_valid_decision
from saanphaen.workflows.plans.queries.rejection_answers import ANSWER_STEP_IDS, answer_to_rejection
from saanphaen.workflows.plans.rules.registry_numbers import numbered_completions
from saanphaen.workflows.plans.states import NATIONAL_BODIES, DocumentState


@dataclass(frozen=True, slots=True)
class Objection:
    """A unit's request that a body reconsider its rejection."""

    body: str
    at: dt.datetime
    reason: str


def open_objection(read: Reading, page: PlanPage) -> Objection | None:
    """Return the objection on which no body has decided yet."""
    last_decision = latest_valid_decision(page.decisions, NATIONAL_BODIES)
    plan = page.summary
    if (
        last_decision is None
        or last_decision.outcome != DecisionOutcome.REJECT
        or plan.state != DocumentState.SUBMITTED
        or not plan.instance_id
    ):
        return None
    answer = answer_to_rejection(read, plan.instance_id)
    if answer is None or answer.details.get("outcome") != DecisionOutcome.OBJECT:
        return None
    return Objection(last_decision.body, answer.at, str(answer.details.get("comment") or ""))


def read_step_answers(read: Reading, page: PlanPage) -> dict[str, tuple[str, str]]:
    """Return the outcome label and the comment of each completed task, by task ID.

    Only answers to a rejection or postponement have a label.
    """
    instance_id = page.summary.instance_id
    answers = {}
    # The latest completion wins.
    for entry in reversed(numbered_completions(read, instance_id) if instance_id is not None else ()):
        comment = entry.details.get("comment") or text(mapping(entry.details.get("variables")), "comment")
        outcome_label = labels.outcome_word(entry.details) if entry.element_id in ANSWER_STEP_IDS else ""
        answers[str(entry.details.get("task"))] = (outcome_label, str(comment))
    return answers
