"""Decides who may read and change a budget year."""

from __future__ import annotations

from sqlalchemy import ColumnElement, bindparam, or_, select, true
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.lines import year_is_in_use
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess


class BudgetAccess(PlanningOfficeAccess):
    """A user's access to budget years.

    The planning office maintains a unit's ledger. An office that may not read the whole ledger can still read its own
    projects.
    """

    __slots__ = ()

    @override
    def require_write(self, unit: str) -> None:
        """Raise `NotAuthorized` unless the user may write to a unit's ledger."""
        if refusal := self.why_not_write(unit):
            raise refusal

    def why_not_write(self, unit: str) -> NotAuthorized | None:
        """Return the refusal for a user who may not write to a unit's ledger. It checks permission."""
        if self.may_write(unit):
            return None
        message = f"Only the planning office of {unit} may change its budget records."
        return NotAuthorized(message, act="keep_budget", unit=unit)

    def why_not_report(self, unit: str, owner: str | None) -> NotAuthorized | None:
        """Return the refusal for a user who is neither a planner nor works in the office that owns a project.

        It checks permission.
        """
        if self.may_write(unit) or owner in self.offices:
            return None
        message = "Only a project's owner and the planning office may report on it."
        return NotAuthorized(message, act="keep_budget", unit=unit)

    def years(self) -> ColumnElement[bool]:
        """Return the SQL condition for the years that the user may read in whole or in part."""
        units = [unit for unit in (*provinces(), *clusters()) if self.may_read(unit)]
        owned = select(YearProject.year_id).where(YearProject.owner.in_(self.offices))
        # In a reused query plan, PostgreSQL would assemble a list of parameters again for each row.
        is_readable = BudgetYear.unit.in_(bindparam(None, units, expanding=True, literal_execute=True))
        return or_(is_readable, BudgetYear.id.in_(owned)) & year_is_in_use()

    def projects(self, year: BudgetYear) -> ColumnElement[bool]:
        """Return the SQL condition for the projects of a year that the user may read."""
        readable = true() if self.may_read(year.unit) else YearProject.owner.in_(self.offices)
        return (YearProject.year_id == year.id) & readable


def budget_access_of(uow: Context, actor: Actor | None = None) -> BudgetAccess:
    """Return the budget permissions of the actor's current position."""
    return BudgetAccess.of(uow.session, actor or uow.actor, uow.now)


def readable_year(
    session: Session, year_id: int, access: BudgetAccess, *, require_full_access: bool = True
) -> BudgetYear:
    """Return a year that the user may read, or raise `BudgetNotFound`.

    Without `require_full_access`, owning one of its projects is enough.
    """
    year = session.get(BudgetYear, year_id) if is_valid_id(year_id) else None
    if year and access.may_read(year.unit):
        return year
    if (
        year
        and not require_full_access
        and session.scalar(select(YearProject.id).where(access.projects(year)).limit(1))
    ):
        return year
    raise BudgetNotFound(year_id=year_id)


def readable_project(session: Session, year: BudgetYear, project_id: int, access: BudgetAccess) -> YearProject:
    """Return a project of a year, or raise `BudgetNotFound`."""
    query = select(YearProject).where(access.projects(year), YearProject.id == project_id)
    project = session.scalar(query) if is_valid_id(project_id) else None
    if project is None:
        raise BudgetNotFound(project_id=project_id)
    return project
