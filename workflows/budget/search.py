"""Indexes and finds the projects of fiscal years."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import lru_cache
from typing import TYPE_CHECKING, Final

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.search.keywords import common_era_years
from saanphaen.workflows.core.search.models import SearchEntry
from saanphaen.workflows.core.search.queries import ReadableEntries
from saanphaen.workflows.core.search.sources import Changes, IndexableEntry, IndexSource
from saanphaen.workflows.organization.directory.search_scope import unit_keywords

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def searched_years(session: Session, access: BudgetAccess) -> dict[int, tuple[str, int]]:
    """Return the unit and number of the visible fiscal years by ID, with the user's unit and latest years first."""
    years = _years_statement(access)
    return {year_id: (unit, number) for year_id, unit, number in session.connection().execute(years).all()}


@lru_cache(maxsize=128)
def _years_statement(access: BudgetAccess) -> Select[int, str, int]:
    order = (BudgetYear.unit.not_in(access.homes), BudgetYear.fiscal_year.desc(), BudgetYear.id)
    return select(BudgetYear.id, BudgetYear.unit, BudgetYear.fiscal_year).where(access.years()).order_by(*order)


def readable_projects(years: Mapping[int, tuple[str, int]], access: BudgetAccess) -> ReadableEntries:
    """Return the projects of `searched_years` that the user may read. An office reads only its own."""
    units = set(filter(access.may_read, {unit for unit, _number in years.values()}))
    partly_readable = [str(year_id) for year_id, (unit, _number) in years.items() if unit not in units]
    owned = select(YearProject.id).where(YearProject.owner.in_(access.offices))
    conditions = [SearchEntry.scope.not_in(partly_readable) | SearchEntry.record.in_(owned)] if partly_readable else []
    return ReadableEntries("budget", list(years), conditions)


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
