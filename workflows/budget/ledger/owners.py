"""Finds the owners of projects that know their office only by name."""

from __future__ import annotations

from functools import cache

from sqlalchemy import select

from workflows.budget.ledger.command_support import lock_year, log
from workflows.budget.ledger.models import BudgetYear, YearProject
from workflows.budget.ledger.states import Action, State
from workflows.core.database.command_context import Context
from workflows.organization.geography import provinces_around
from workflows.organization.roles import UnitKind
from workflows.organization.structure.office_names import read_office
from workflows.plans.content.objects.name_matching import Surroundings


def is_own_office(name: str, unit: str) -> bool:
    """Tell whether a name means the office of a province or cluster itself, for which its planners act."""
    words = read_office(name, min(provinces_around(unit)))
    if words.kind is UnitKind.CLUSTER:
        return words.key == unit
    return bool(name) and words.kind is UnitKind.PROVINCE and not words.elsewhere and unit in provinces_around(unit)


def match_owners(uow: Context, year_id: int) -> None:
    """Give projects to the offices that were added or renamed after them. A planner's own choice stays."""
    session = uow.session
    unowned = select(YearProject).filter_by(year_id=year_id, owner="", state=State.ACTIVE)
    unowned = unowned.where(YearProject.owner_name != "").execution_options(populate_existing=True)
    if not (names := set(session.scalars(unowned.with_only_columns(YearProject.owner_name)))):
        return
    office = cache(Surroundings.of(session, session.get_one(BudgetYear, year_id).unit).office)
    if any(map(office, names)):
        lock_year(uow, year_id)
        for project in session.scalars(unowned).all():
            if "owner" not in project.corrected and (code := office(project.owner_name)):
                project.owner, project.revision = code, project.revision + 1
                log(uow, year_id, Action.PROJECT_CORRECTED, f"{project.name}: – → {project.owner_name}")
