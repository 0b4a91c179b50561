"""Closes the needs surveys of a development plan when it is announced."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from sqlalchemy import select

from saanphaen.engine import HandlerContext, TaskHandler
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.participation.surveys.commands import set_closing_time
from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply
from saanphaen.workflows.participation.surveys.plan_input import plan_for_needs
from saanphaen.workflows.participation.surveys.queries import surveys_of
from saanphaen.workflows.plans.editions.lifecycle import get_document


def with_survey_closing(handlers: Mapping[str, TaskHandler]) -> dict[str, TaskHandler]:
    """Return the handlers of plans, with an announcement that also closes the plan's surveys."""
    return {**handlers, "plan.announce": partial(_announce, handlers["plan.announce"])}


def _announce(handler: TaskHandler, context: HandlerContext) -> Mapping[str, object] | None:
    """Announce a plan and, if it is a development plan, close its unit's open surveys.

    If the next plan has started, only the surveys with replies from before this plan's submission close.
    """
    result = handler(context)
    session = context.session
    plan = get_document(session, text(context.variables, "plan_key"))
    if plan.is_action_plan:
        return result
    surveys = surveys_of(plan.unit).where(Survey.closes_at > context.now)
    if plan_for_needs(session, plan.unit):  # A survey that began after this plan's submission serves the next plan.
        earlier = select(SurveyReply.survey_id).where(SurveyReply.recorded_at <= (plan.submitted_at or context.now))
        surveys = surveys.where(Survey.id.in_(earlier))
    for survey in session.scalars(surveys.with_for_update()).all():
        set_closing_time(session, survey, context.now)
    return result
