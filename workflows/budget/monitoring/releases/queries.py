"""Reads the published snapshots of budget years.

A year is released when a planner publishes a dated snapshot of its projects and money. The public site accesses budget
years only through these queries.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session, undefer

from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.public_commitments import promises_of_group
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.budget.monitoring.releases.older_snapshots import current_content
from saanphaen.workflows.budget.monitoring.releases.snapshot import ReleasedProject, ReleaseSnapshot, read_snapshot
from saanphaen.workflows.core.calendar import day_of

_CURRENT: Final = DeliveryRelease.ended_at.is_(None)


@dataclass(frozen=True, slots=True)
class ReleasedYear:
    """The public snapshot of a year."""

    unit: str
    fiscal_year: int
    # The day of publication.
    day: dt.date
    snapshot: ReleaseSnapshot


def current_release(session: Session, year_id: int) -> DeliveryRelease | None:
    """Return the record of a year's public release."""
    return session.scalar(select(DeliveryRelease).filter_by(year_id=year_id).where(_CURRENT))


def load_release_snapshot(session: Session, release: DeliveryRelease) -> ReleaseSnapshot:
    """Return the snapshot that a release published."""
    return read_snapshot(current_content(session, release))


def released_years(session: Session, unit: str) -> list[int]:
    """Return a unit's public fiscal years, the latest first."""
    years = select(BudgetYear.fiscal_year).filter_by(unit=unit).join(DeliveryRelease).where(_CURRENT)
    return sorted(session.scalars(years), reverse=True)


def find_published_year(session: Session, unit: str, fiscal_year: int) -> ReleasedYear | None:
    """Return a year's snapshot if it is public."""
    query = select(DeliveryRelease).options(undefer(DeliveryRelease.content)).join(BudgetYear).where(_CURRENT)
    query = query.where(BudgetYear.unit == unit, BudgetYear.fiscal_year == fiscal_year)
    row = session.scalar(query) if fiscal_year <= dt.MAXYEAR else None
    return (
        ReleasedYear(unit, fiscal_year, day_of(row.recorded_at), load_release_snapshot(session, row)) if row else None
    )


def released_span_years(session: Session, unit: str, project: ReleasedProject) -> dict[int, ReleasedProject]:
    """Return the released years of work that spans years, oldest first. Either year's release may state the link."""
    if project.span is None:
        return {}
    years = {}
    for year in sorted(year for year in released_years(session, unit) if year >= project.span.first_year):
        release = find_published_year(session, unit, year)
        for other in release.snapshot.projects if release else ():
            if other.id in project.span.project_ids or (other.span and project.id in other.span.project_ids):
                years[year] = other
    return years


def published_project_name(session: Session, unit: str, uid: str) -> str | None:
    """Return a project's name in the latest public year that lists it."""
    releases = filter(None, (find_published_year(session, unit, year) for year in released_years(session, unit)))
    return next(
        (project.name for release in releases for project in release.snapshot.projects if project.uid == uid), None
    )


def released_promises(session: Session, group_id: int) -> list[tuple[ReleasedYear, ReleasedProject | None]]:
    """Return the projects that the answer to a group of citizens' opinions promised, each with its public year.

    The project is None if the year's release does not list it.
    """
    promised = {}
    for promise in promises_of_group(session, group_id):
        if release := find_published_year(session, promise.year.unit, promise.year.fiscal_year):
            project = release.snapshot.project(promise.project.id) if promise.project else None
            promised[release.fiscal_year, project] = release, project
    return list(promised.values())
