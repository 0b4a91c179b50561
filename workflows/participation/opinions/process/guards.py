"""Enforces the consultation preconditions in the service tasks and user tasks that advance a plan.

The comment period must be over, all opinions must be answered, and the plan must still contain the changes (effects)
that the answers promised, or a reason for dropping them.

If only the service task failed, the preceding user task would stay completed and the instance would stop with an
incident. The user task is therefore rejected too, before the commit.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from functools import partial
from typing import Final

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Actor, HandlerContext, TaskHandler
from saanphaen.workflows.core.form_values import mapping, number, rows, text
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.participation.opinions.answers.lost_effects import recheck_effects
from saanphaen.workflows.participation.opinions.comment_period import ensure_comment_period_over
from saanphaen.workflows.participation.opinions.errors import OpinionRefused
from saanphaen.workflows.participation.opinions.process.closing import (
    close_answers,
    ensure_publishable,
    open_rounds,
    settle_open_rounds,
)
from saanphaen.workflows.participation.opinions.process.legacy_answers_form import store_form_answers
from saanphaen.workflows.participation.opinions.register import MAX_OPINION_LENGTH
from saanphaen.workflows.participation.opinions.rounds import find_round_of_instance
from saanphaen.workflows.plans.editions.required_files import (
    ANNOUNCE_STEP,
    ANSWER_OPINIONS_STEP,
    COMMITTEE_STEP,
    GIVE_OPINION_STEP,
    HOLD_MEETING_STEP,
    PUBLISH_ANSWERS_STEP,
    SENDING_STEPS,
    SIGN_SUBMISSION_STEP,
)
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.states import DecisionSubject

GUARDED_TASKS: Final = frozenset({COMMITTEE_STEP, SIGN_SUBMISSION_STEP, ANNOUNCE_STEP})
"""The tasks in a plan's own process at which its rounds are checked."""
# Maps each guarded handler to whether it announces the plan.
_ANNOUNCES: Final = {"plan.record_decision": False, "plan.submit": False, "plan.announce": True}
_ENDS_PLAN: Final = ("plan.keep_unchanged", "plan.end")
_SIGNING_UNCHANGED: Final = "sign_unchanged"
_NON_ADVANCING_OUTCOMES: Final = frozenset({DecisionOutcome.RETURN, DecisionOutcome.DEFER})
_AMEND_AGAIN: Final = "amend"


def guard_handlers(handlers: Mapping[str, TaskHandler]) -> dict[str, TaskHandler]:
    """Add the precondition checks to the handlers that record a decision, or submit, announce or end a plan."""
    advancing = {
        task_type: partial(_check_and_advance, handlers[task_type], announces=announces)
        for task_type, announces in _ANNOUNCES.items()
    }
    endings = {task_type: partial(_end_plan, handlers[task_type]) for task_type in _ENDS_PLAN}
    return {**handlers, **advancing, **endings}


def guard_rounds(session: Session, event: object, now: dt.datetime) -> None:
    """Reject a task that would bypass the preconditions.

    Also reopen a round's answers when its instance returns to the minutes or the answering step.
    """
    if isinstance(event, engine.events.TaskCompleted):
        _check_completed_task(session, event, now)
        if _submits_edition(event):
            recheck_effects(session, event.business_key or "", now=now)
    elif isinstance(event, engine.events.TaskCreated | engine.events.TaskReopened):
        is_back = (event.process_id, event.element_id) in {HOLD_MEETING_STEP, ANSWER_OPINIONS_STEP}
        if is_back and (round_ := find_round_of_instance(session, event.instance_id)) and not round_.is_final:
            round_.consultation.answered_at = None


def _check_and_advance(
    handler: TaskHandler, context: HandlerContext, *, announces: bool
) -> Mapping[str, object] | None:
    outcome = text(mapping(context.variables.get("decision")), "outcome")
    if context.headers.get("subject", DecisionSubject.PLAN) == DecisionSubject.PLAN and (
        announces or outcome not in _NON_ADVANCING_OUTCOMES
    ):
        plan_key = text(context.variables, "plan_key")
        settle_open_rounds(context.session, plan_key, announces=announces, actor=context.actor, now=context.now)
        recheck_effects(context.session, plan_key, edition=number(context.variables, "edition"), now=context.now)
    return handler(context)


def _submits_edition(event: engine.events.TaskCompleted) -> bool:
    """Return whether a task submits an edition. `check_submission` has already made it read-only."""
    if (text(event.variables, "outcome") or event.outcome) in _NON_ADVANCING_OUTCOMES:
        return (event.process_id, event.element_id) in SENDING_STEPS
    return event.element_id in GUARDED_TASKS or event.variables.get("edition") is not None


def _end_plan(handler: TaskHandler, context: HandlerContext) -> Mapping[str, object] | None:
    _ensure_periods_over(context.session, text(context.variables, "plan_key"), context.now)
    return handler(context)


def _ensure_periods_over(session: Session, plan_key: str, now: dt.datetime) -> None:
    """Refuse to end a plan during a comment period, because a plan that has ended accepts no opinions."""
    for round_ in open_rounds(session, plan_key):
        ensure_comment_period_over(round_, now)


def _check_completed_task(session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
    step = (event.process_id, event.element_id)
    outcome = text(event.variables, "outcome") or event.outcome
    if event.element_id in GUARDED_TASKS and outcome not in _NON_ADVANCING_OUTCOMES:
        actor = Actor.recorded(event.actor, event.capacity)
        announces = event.element_id == ANNOUNCE_STEP
        settle_open_rounds(session, event.business_key or "", announces=announces, actor=actor, now=now)
    elif event.element_id == _SIGNING_UNCHANGED and outcome not in _NON_ADVANCING_OUTCOMES:
        _ensure_periods_over(session, event.business_key or "", now)
    elif step in {HOLD_MEETING_STEP, GIVE_OPINION_STEP}:
        # The minutes and the invited offices' forms contain opinions.
        if any(len(text(row, "text")) > MAX_OPINION_LENGTH for row in rows(event.variables.get("opinions"))):
            raise OpinionRefused(field="opinions")
    elif step in {ANSWER_OPINIONS_STEP, PUBLISH_ANSWERS_STEP} and (
        round_ := find_round_of_instance(session, event.instance_id)
    ):
        if round_.is_final:
            return
        if step == PUBLISH_ANSWERS_STEP and outcome != _AMEND_AGAIN:
            ensure_publishable(session, round_, last_submitted_number(session, round_.document), now)
        elif step == ANSWER_OPINIONS_STEP:
            # Store the form's answers before counting the missing ones.
            if round_.consultation.window_opens_at is None:
                store_form_answers(session, round_, event.variables.get("answers"), by=event.actor, now=now)
            close_answers(session, round_, now)
