"""Who may read and change a budget year."""

from __future__ import annotations

from dataclasses import dataclass

from sqlalchemy import ColumnElement, or_, select, true
from sqlalchemy.orm import Session

from engine import SYSTEM, Actor, NotAuthorized
from workflows.budget.context import Context
from workflows.budget.errors import BudgetNotFound
from workflows.budget.lines import is_in_use
from workflows.budget.models import BudgetYear, YearProject
from workflows.data.permissions import OWNER_ROLES
from workflows.organization.capacities import Directory
from workflows.organization.geography import clusters, containing_units, provinces
from workflows.organization.roles import split_group
from workflows.organization.scope import planner_of


@dataclass(frozen=True, slots=True)
class Access:
    """What a person's positions allow. The system may do everything."""

    groups: frozenset[str]
    system: bool = False

    @property
    def offices(self) -> frozenset[str]:
        """The agencies, district offices and local governments in which the person works."""
        return frozenset(unit for role, unit in map(split_group, self.groups) if role in OWNER_ROLES.values())

    @property
    def homes(self) -> frozenset[str]:
        """The units in which the person holds any other position."""
        return frozenset(unit for role, unit in map(split_group, self.groups) if role not in OWNER_ROLES.values())

    def may_read(self, unit: str) -> bool:
        """Tell whether the person reads a unit's whole ledger, as its own staff and those above it do."""
        return self.system or not self.homes.isdisjoint(containing_units(unit))

    def may_write(self, unit: str) -> bool:
        """Tell whether the person keeps a unit's ledger."""
        return self.system or planner_of(unit) in self.groups

    def require_write(self, unit: str) -> None:
        """Raise `NotAuthorized` unless the person keeps a unit's ledger."""
        if not self.may_write(unit):
            message = f"Only the planning office of {unit} may change its budget records."
            raise NotAuthorized(message, act="keep_budget", unit=unit)

    def years(self) -> ColumnElement[bool]:
        """Return the condition for the years that the person reads in whole or in part."""
        units = [unit for unit in (*provinces(), *clusters()) if self.may_read(unit)]
        owned = select(YearProject.year_id).where(YearProject.owner.in_(self.offices))
        return or_(BudgetYear.unit.in_(units), BudgetYear.id.in_(owned)) & is_in_use()

    def projects(self, year: BudgetYear) -> ColumnElement[bool]:
        """Return the condition for the projects of a year that the person reads."""
        readable = true() if self.may_read(year.unit) else YearProject.owner.in_(self.offices)
        return (YearProject.year_id == year.id) & readable


def access_of(uow: Context, actor: Actor | None = None) -> Access:
    """Return what the actor may do in the capacity in which they act."""
    actor = actor or uow.actor
    return Access(Directory().groups_of(uow.session, actor, uow.now), system=actor.id == SYSTEM.id)


def readable_year(session: Session, year_id: int, access: Access, *, whole: bool = True) -> BudgetYear:
    """Return a year, or raise `BudgetNotFound`. Unless `whole` is set, owning one of its projects is enough."""
    year = session.get(BudgetYear, year_id) if 0 < year_id < 2**63 else None
    if year and access.may_read(year.unit):
        return year
    if year and not whole and session.scalar(select(YearProject.id).where(access.projects(year)).limit(1)):
        return year
    raise BudgetNotFound(year_id=year_id)


def readable_project(session: Session, year: BudgetYear, project_id: int, access: Access) -> YearProject:
    """Return a project of a year, or raise `BudgetNotFound`."""
    wanted = select(YearProject).where(access.projects(year), YearProject.id == project_id)
    project = session.scalar(wanted) if 0 < project_id < 2**63 else None
    if project is None:
        raise BudgetNotFound(project_id=project_id)
    return project
