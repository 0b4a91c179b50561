"""Decides for how long an office is reminded to send its signed plan to the national bodies."""

from __future__ import annotations

import datetime as dt
from typing import Final

from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.required_files import SIGNING_STEP_IDS
from saanphaen.workflows.plans.queries import PlanPage, StepView
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER

_MIN_REMINDER_PERIOD: Final = dt.timedelta(days=7)


def signature_to_dispatch(page: PlanPage, now: dt.datetime) -> StepView | None:
    """Return the signing step of a plan that the office may still have to send.

    Nobody records the dispatch, so the reminder stays until the deadline has passed or a reply is recorded.
    """
    completed_steps = [
        step for step in page.steps if step.done_at and step.element_id in {*SIGNING_STEP_IDS, RECORD_LETTER[1]}
    ]
    if not completed_steps or completed_steps[-1].element_id not in SIGNING_STEP_IDS:
        return None
    signature = completed_steps[-1]
    if signature.outcome == DecisionOutcome.SKIPPED:
        return None
    is_recent = signature.finished_at is not None and now <= signature.finished_at + _MIN_REMINDER_PERIOD
    if not is_recent and (signature.due is None or signature.due < now):
        return None
    return signature
