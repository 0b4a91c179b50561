"""Checks who may open and manage a planning cycle, and which provinces and clusters (units) may take part.

An installation serves the nation or a single unit. In the second case, that unit's planners manage its cycles, and
other units are external.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable
from contextlib import AbstractContextManager, nullcontext
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from saanphaen.workflows.organization.authority import may_perform
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.roles import CYCLE_MANAGER
from saanphaen.workflows.organization.structure.installation_scope import (
    plans_for_served_unit,
    served_units,
    staffed_units,
)
from saanphaen.workflows.plans.errors import CycleRefused
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.schedule.cycles import UnitOfCycle, find_cycle, units_of

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def may_open_cycle(session: Session, groups: Collection[str]) -> bool:
    """Return whether these positions may open a cycle."""
    return may_perform("start", groups) or plans_for_served_unit(session, groups)


def may_manage_cycle(session: Session, groups: Collection[str], code: str) -> bool:
    """Return whether these positions may reschedule a cycle's steps and add units to it."""
    if may_perform("start", groups):
        return True
    cycle = find_cycle(session, code)
    return cycle is not None and is_own_cycle(session, groups, cycle)


def is_own_cycle(session: Session, groups: Collection[str], cycle: Cycle) -> bool:
    """Return whether these positions plan for the served unit, and the cycle has no unit outside it."""
    if not plans_for_served_unit(session, groups):
        return False
    return {member.unit for member in units_of(session, cycle)} <= (staffed_units(session) or frozenset())


def may_cancel(session: Session, groups: Collection[str], units: Collection[str]) -> bool:
    """Return whether these positions may cancel the plans of these units.

    Administrators may not, because they need a second person to end a process.
    """
    if CYCLE_MANAGER in groups:
        return True
    return plans_for_served_unit(session, groups) and set(units) <= (staffed_units(session) or frozenset())


def as_cycle_manager(uow: UnitOfWork, cycle: Cycle) -> AbstractContextManager[None]:
    """Return a context in which the cycle's own planner moves tasks and sends messages as the system.

    For every other user, the engine checks permissions as usual.
    """
    groups = Directory().groups_of(uow.session, uow.actor, uow.now)
    return uow.as_system() if is_own_cycle(uow.session, groups, cycle) else nullcontext()


def ensure_served(session: Session, units: Iterable[UnitOfCycle], at: dt.datetime) -> None:
    """Raise `CycleRefused` if one of these units is external."""
    served = served_units(session, at)
    external = ", ".join(member.unit for member in units if served is not None and member.unit not in served)
    if external:
        raise CycleRefused(f"Expected units that this installation serves, but got {external}.", unit=external)
