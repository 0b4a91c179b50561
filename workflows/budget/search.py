"""Indexes and finds the projects of fiscal years."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.budget.ledger.models import BudgetYear, YearProject
from workflows.budget.ledger.permissions import BudgetAccess
from workflows.core.search.keywords import common_era_years
from workflows.core.search.models import SearchEntry
from workflows.core.search.queries import SearchHit, find_entries, may_match
from workflows.core.search.sources import Changes, IndexableEntry, IndexSource
from workflows.core.search.terms import SearchTerms
from workflows.imports.readers.values.areas import thai_area_name
from workflows.organization.directory.search_scope import unit_keywords

if TYPE_CHECKING:
    from engine import UnitOfWork


def search_projects(session: Session, terms: SearchTerms, access: BudgetAccess, *, limit: int) -> list[SearchHit]:
    """Return the matching projects that the user may read, with their own unit and latest years first."""
    if not may_match(session, terms, "budget"):
        return []
    order = (BudgetYear.unit.not_in(access.homes), BudgetYear.fiscal_year.desc(), BudgetYear.id)
    years = session.execute(select(BudgetYear.id, BudgetYear.unit).where(access.years()).order_by(*order)).all()
    units = set(filter(access.may_read, {unit for _year_id, unit in years}))
    partly_readable = [str(year_id) for year_id, unit in years if unit not in units]
    owned = select(YearProject.id).where(YearProject.owner.in_(access.offices))
    conditions = [SearchEntry.scope.not_in(partly_readable) | SearchEntry.record.in_(owned)] if partly_readable else []
    return find_entries(session, terms, "budget", [year_id for year_id, _unit in years], *conditions, limit=limit)


def _entries(read: UnitOfWork, changes: Changes) -> Iterator[IndexableEntry]:
    projects = select(YearProject, BudgetYear).join(BudgetYear).where(YearProject.id.in_(changes))
    for project, year in read.session.execute(projects):
        yield IndexableEntry(
            record=project.id,
            category="budget",
            scope=year.id,
            title=project.name,
            text=" · ".join(filter(None, (project.code, project.owner_name, thai_area_name(project.district)))),
            keywords=f"{year.fiscal_year} {common_era_years(str(year.fiscal_year))} {unit_keywords(year.unit)}",
        )


PROJECTS: Final = IndexSource("budget", _entries)
