"""Lists the plans that a province or cluster has submitted. They wait in tasks that it may not open."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final, NamedTuple

from sqlalchemy import bindparam, select

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.permissions.installation_scope import own_unit
from saanphaen.web.core.permissions.visibility import visibility_of_user
from saanphaen.web.core.text.dispatch import dispatch_instruction
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.workflows.organization.approvals.queries import latest_request_about
from saanphaen.workflows.plans.editions.lifecycle import get_document, includes_planner_group
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.paper_records.dispatch import signature_to_dispatch
from saanphaen.workflows.plans.paper_records.recording import task_request_subject
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER
from saanphaen.workflows.plans.states import DocumentState

_MAX_PLANS: Final = 10
_NO_DEADLINE: Final = dt.datetime.max.replace(tzinfo=dt.UTC)
_SUBMITTED_PLANS: Final = (
    select(Document.title, Cycle.code, Document.unit, Document.submitted_at, Document.plan_key, Document.level)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .where(Document.unit == bindparam("unit"), Document.state == DocumentState.SUBMITTED)
    .order_by(Document.id.desc())
    .limit(_MAX_PLANS)
)


class SubmittedPlan(NamedTuple):
    """A plan that is with a national body."""

    title: str
    cycle: str
    unit: str
    since: dt.datetime | None
    key: str
    level: str


def find_submitted_plans(read: Reading, user: SignedIn) -> list[SubmittedPlan]:
    """Return the submitted plans of the user's unit.

    National users and invited offices have none, so no query is made for them.
    """
    visibility = visibility_of_user(user)
    # `home` is the user's province or cluster, and `upward` is false for an office that is only invited.
    if not visibility.home or visibility.is_national or not visibility.upward:
        return []
    return [
        SubmittedPlan(*row) for row in read.session.connection().execute(_SUBMITTED_PLANS, {"unit": visibility.home})
    ]


def plans_to_send(read: Reading, user: SignedIn, plans: Sequence[SubmittedPlan]) -> dict[SubmittedPlan, str]:
    """Return the signed plans that the user's office sends by letter, with instructions, earliest deadline first."""
    deadlines: dict[SubmittedPlan, dt.datetime | None] = {}
    for plan in plans:
        if not includes_planner_group(user.actor.groups, plan.level, plan.unit) or not own_unit():
            continue
        document = get_document(read.session, plan.key)
        page = PlanPage(read.session, document, now=read.now, working_days=directory().working_days)
        reply = next((step for step in page.waiting if (step.process_id, step.element_id) == RECORD_LETTER), None)
        signature = signature_to_dispatch(page, read.now)
        if reply and signature and latest_request_about(read.session, task_request_subject(reply.task_id)) is None:
            deadlines[plan] = signature.due
    ordered_plans = sorted(deadlines, key=lambda plan: deadlines[plan] or _NO_DEADLINE)
    return {plan: dispatch_instruction(deadlines[plan]) for plan in ordered_plans}
