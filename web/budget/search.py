"""Finds the projects of fiscal years for the global search."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from saanphaen.web.budget.labels import EXCESSES, PARTS, STATUS_TONES, STATUSES, amount
from saanphaen.web.core.composition import current_access
from saanphaen.web.core.search.sources import Identity, Result, SearchRequest, SearchSource, ranked
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.text.years import format_year
from saanphaen.workflows.budget.ledger.balances import load_year_positions
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.budget.search import readable_projects, searched_years
from saanphaen.workflows.core.search.queries import ReadableEntries, SearchHit, find_readable, load_entries
from saanphaen.workflows.core.search.terms import Rank, bare_name
from saanphaen.workflows.plans.content.objects.values import Kind


def _years(search: SearchRequest) -> dict[int, tuple[str, int]]:
    return searched_years(search.read.session, current_access(BudgetAccess))


def _entries(search: SearchRequest) -> list[ReadableEntries]:
    return [readable_projects(search.shared(_years), current_access(BudgetAccess))]


def _find(search: SearchRequest) -> list[tuple[Rank, SearchHit]]:
    """Find projects. As in a plan, the `part` of a hit is the project's UID."""
    session = search.read.session
    hits = find_readable(session, search.terms, search.shared(_entries), limit=search.limit)
    if not hits:
        return []
    query = select(YearProject.id, YearProject.uid).where(YearProject.id.in_([hit.record for hit in hits]))
    uids = {project.id: project.uid for project in session.connection().execute(query)}
    return ranked(hit._replace(part=uids[hit.record]) for hit in hits)


def _identify(search: SearchRequest, hit: SearchHit) -> Identity:
    unit, year = search.shared(_years)[int(hit.scope)]

    def link() -> tuple[str, str]:
        url = url_for("budget.project", year_id=hit.scope, project_id=hit.record)
        return _("Fiscal year %(year)s", year=format_year(year)), url

    keys = [(unit, Kind.PROJECT, key) for key in (hit.part, bare_name(hit.title_words))]
    return Identity(keys, year, link, funded_year=year)


def _describe(search: SearchRequest, hits: Sequence[SearchHit]) -> Iterator[Result]:
    session = search.read.session
    query = select(YearProject, BudgetYear).join(BudgetYear).where(YearProject.id.in_([hit.record for hit in hits]))
    projects = {project.id: (project, year) for project, year in session.execute(query)}
    year_ids = {year.id for _project, year in projects.values()}
    ledgers = load_year_positions(session, year_ids, all_sheets=False)
    progress = reported_statuses(session, year_ids, bangkok_date(search.read.now))
    for entry in load_entries(session, hits):
        project, year = projects[entry.record]
        row = ProjectSummary.of(project, ledgers[year.id], progress.get(project.id))
        parts = ((name, getattr(row.money, part)) for part, name in {**PARTS, **EXCESSES}.items())
        yield Result(
            title=entry.title,
            url=url_for("budget.project", year_id=year.id, project_id=project.id),
            icon="folder2-open",
            context=[_("Fiscal year %(year)s", year=format_year(year.fiscal_year)), area_name(year.unit)],
            status=STATUSES[row.status],
            tone=STATUS_TONES.get(row.status, ""),
            text=entry.text,
            facts=[(name, _("%(amount)s baht", amount=amount(satang))) for name, satang in parts if satang],
        )


SOURCES: Final = (SearchSource("projects", _find, _describe, _entries, identify=_identify),)
