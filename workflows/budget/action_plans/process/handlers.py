"""The service tasks that only the process `action-plan` has."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from saanphaen.engine import HandlerContext, TaskHandler
from saanphaen.workflows.budget.ledger.projects_from_plan import open_from_edition
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.form_values import number, text
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.units import cluster_members_at, units_below
from saanphaen.workflows.plans.content.ownership.assigned_parts import PROPOSER_ROLES
from saanphaen.workflows.plans.editions.lifecycle import (
    committee_of,
    get_document,
    open_document,
    planner_group_of,
    signer_of,
)
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PlanLevel


def _open_action_plan(context: HandlerContext) -> Mapping[str, object]:
    document = get_document(context.session, text(context.variables, "plan_key"))
    open_document(context.session, document, instance_id=context.instance_id, now=context.now)
    return position_variables(document)


def position_variables(document: Document) -> Mapping[str, object]:
    """Return the process variables that differ between a province and a cluster."""
    return {
        "level": str(document.level),
        "secretariat": planner_group_of(document),
        "committee_secretary": group(committee_of(document), document.unit),
        "signer": group(signer_of(document), document.unit),
    }


def _ask_agencies(context: HandlerContext) -> Mapping[str, object]:
    """Return the offices that get a task. An office without staff gets none, because nobody could complete it."""
    if context.variables.get("asks_agencies") is False:
        return {"agencies": []}
    session = context.session
    plan = get_document(session, text(context.variables, "plan_key"))
    provinces = cluster_members_at(session, plan.unit, context.now) if plan.level == PlanLevel.CLUSTER else [plan.unit]
    offices = {
        group(role, office.code): {"unit": office.code, "role": role, "name": office.name_th}
        for office in units_below(session, provinces)
        if (role := PROPOSER_ROLES.get(office.kind))
    }
    staffed = filter_filled_positions(session, offices, context.now)
    return {"agencies": [office for position, office in offices.items() if position in staffed]}


def _submit(submit: TaskHandler, context: HandlerContext) -> Mapping[str, object] | None:
    """Submit a plan, and open the budget year if it is an action plan.

    Both happen in one service task, so that an edited diagram cannot skip opening the year.
    """
    result = submit(context)
    document = get_document(context.session, text(context.variables, "plan_key"))
    if document.is_action_plan:
        acting = ActorContext(context.session, context.actor, context.now)
        open_from_edition(acting, document, number(context.variables, "edition") or 0)
    return result


def with_action_plans(handlers: Mapping[str, TaskHandler]) -> dict[str, TaskHandler]:
    """Extend the handlers of plans for action plans."""
    submit = partial(_submit, handlers["plan.submit"])
    return {**handlers, "action.open": _open_action_plan, "action.ask_agencies": _ask_agencies, "plan.submit": submit}
