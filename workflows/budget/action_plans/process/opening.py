"""Opens the action plans of a fiscal year in one step, and changes a plan's envelope.

An action plan is the ranked budget request of a province or cluster, and its envelope is the budget that it can expect.
A cycle groups the plans of one year under a shared schedule.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from saanphaen.workflows.budget.action_plans.basis import update_basis
from saanphaen.workflows.budget.action_plans.proposals.initial_content import start_content
from saanphaen.workflows.budget.action_plans.rules.versions import pin_tables
from saanphaen.workflows.organization.assignees import ACTION_CYCLE, ACTION_PLAN
from saanphaen.workflows.plans.commands import open_cycle
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.process.join_open_cycle import join_cycle
from saanphaen.workflows.plans.schedule.cycles import NewCycle, UnitOfCycle, get_cycle, plans_of_cycle
from saanphaen.workflows.plans.states import FINAL_STATES, CycleKind, is_action_key
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.shipped.commands import deploy_if_missing

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def action_cycle(year: int, units: Sequence[UnitOfCycle] = ()) -> NewCycle:
    """Describe the action cycle of a fiscal year (B.E.)."""
    return NewCycle(fiscal_year=year, kind=CycleKind.ACTION_PLAN, plan_from=year, plan_to=year, units=units)


def open_action_plans(
    uow: UnitOfWork,
    year: int,
    units: Sequence[UnitOfCycle],
    *,
    envelopes: Mapping[str, int | None],
    calendar: object = None,
    circular: Mapping[str, object] | None = None,
) -> str:
    """Start each unit's action plan with its provisional envelope in satang, and return the cycle's code.

    Raises:
        CycleRefused: The year is already open, or a unit is external.
        CalendarRefused: A step has no date.
        NotAuthorized: The actor may not open cycles.
    """
    with uow.as_system():  # An upgraded installation may not have deployed these processes yet.
        for process_id in (ACTION_PLAN, ACTION_CYCLE):
            deploy_if_missing(uow, process_id, bundle)
    code = open_cycle(uow, action_cycle(year, units), calendar=calendar, circular=circular)
    cycle = get_cycle(uow.session, code)
    pin_tables(uow.session, cycle.id, uow.actor.id, uow.now)
    for document in plans_of_cycle(uow.session, cycle):
        if document.state not in FINAL_STATES:
            start_content(uow, document, envelopes.get(document.unit))
    return code


def add_to_cycle(uow: UnitOfWork, code: str, units: Sequence[UnitOfCycle], calendar: object) -> None:
    """Add units to a cycle of any kind, as `join_cycle` does, and start the content of their action plans."""
    join_cycle(uow, code, units, calendar)
    if is_action_key(code):
        for unit in units:
            start_content(uow, get_document(uow.session, f"{code}/{unit.unit}"))


def set_envelope(uow: UnitOfWork, plan_key: str, satang: int | None, *, provisional: bool) -> bool:
    """Change the envelope in the plan's draft. Sealed editions keep theirs.

    Return whether anything changed.

    Raises:
        PlanNotFound: There is no such action plan.
        NotAuthorized: The actor may not edit it.
        PlanClosed: The plan has ended.
    """
    with edit_working_copy(uow, plan_key) as copy:
        if not copy.document.is_action_plan:
            raise PlanNotFound(f"Expected an action plan, but {plan_key} is a development plan.", plan=plan_key)
        update_basis(copy, envelope=satang, envelope_provisional=provisional)
    return copy.has_changes
