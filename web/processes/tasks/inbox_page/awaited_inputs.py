"""Lists the inputs that a cluster's planners still await from its member provinces.

A cluster is a group of provinces with a joint plan. These waits have no task, so the inbox lists them separately.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import select

from saanphaen.engine import TaskList
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.web.processes.tasks.inbox_page.lists import Inbox
from saanphaen.workflows.plans.data_requests.inputs import members_without_input
from saanphaen.workflows.plans.editions.lifecycle import includes_planner_group
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import DocumentState, PlanLevel

_MAX_PLANS: Final = 10


@dataclass(frozen=True, slots=True)
class OwedInput:
    """A province whose input a plan of its cluster waits for."""

    province: str
    # The title of the cluster's plan.
    title: str
    # The code of the planning cycle.
    cycle: str
    # The code of the cluster.
    unit: str


def owed_inputs(read: Reading, user: SignedIn) -> list[OwedInput]:
    """Return the inputs that are missing from the plans of the user's cluster that still accept input."""
    # Only a user whose current position writes the cluster's plan sees the list.
    if user.capacity is None or not includes_planner_group(user.actor.groups, PlanLevel.CLUSTER, user.capacity.unit):
        return []
    accepts_input = (Document.state == DocumentState.DRAFTING, Document.inputs_closed_at.is_(None), DEVELOPMENT_CYCLE)
    plans = select(Document, Cycle).join(Cycle, Cycle.id == Document.cycle_id).order_by(Document.id).limit(_MAX_PLANS)
    return [
        OwedInput(translated(member.name), translated(plan.title), cycle.code, plan.unit)
        for plan, cycle in read.session.execute(plans.where(Document.unit == user.capacity.unit, *accepts_input)).all()
        for member in members_without_input(read.session, cycle, plan)
    ]


def add_to_tab_counts(inbox: Inbox, extra_counts: Mapping[TaskList, int]) -> Inbox:
    """Return an inbox whose tabs also count entries that are not tasks. A capped count stays as it is."""
    exact = {tab: int(count) for tab, count in inbox.counts.items() if count.isdecimal()}
    return replace(
        inbox, counts=inbox.counts | {tab: str(count + extra_counts.get(tab, 0)) for tab, count in exact.items()}
    )
