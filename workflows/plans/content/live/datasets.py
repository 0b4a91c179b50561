"""Reads the statistics for live blocks, which are the generated charts and tables in chapters.

A measure is a statistic in the data catalogue, and a release is its published snapshot. A measure is always read in its
public form, so that counts which could identify people stay hidden.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import cluster_of
from saanphaen.workflows.data.errors import InvalidField
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.releases.description import ReleaseDescription
from saanphaen.workflows.data.releases.errors import NothingToRelease, ReleaseTooLarge, RowsAreIndividuals
from saanphaen.workflows.data.releases.models import Release, ReleasedSeries
from saanphaen.workflows.data.releases.preview import MAX_VALUES, default_terms, preview_release
from saanphaen.workflows.data.releases.queries import PublicValue, list_series, released_values


class Dataset(NamedTuple):
    """A measure with its series, the main one first."""

    description: ReleaseDescription
    series: Sequence[ReleasedSeries]
    values: Callable[[Sequence[ReleasedSeries]], Iterable[PublicValue]]


class CitedMeasure(NamedTuple):
    """A measure that a plan may use, with its public release."""

    measure: Measure
    release: Release | None

    @property
    def is_current(self) -> bool:
        """Whether the release reflects the current state of the measure."""
        return self.release is not None and not self.release.is_outdated(self.measure)


def usable_by(unit: str) -> ColumnElement[bool]:
    """Return the condition that a measure is in the catalogue of this unit or of its cluster."""
    return Measure.catalogue.in_([unit, cluster_of(unit) or unit])


def cited_measures(
    session: Session, unit: str, ids: Collection[int], at: dt.datetime | None = None
) -> dict[int, CitedMeasure]:
    """Return the measures among `ids` that a unit may use, each with its public release now or at the time `at`."""
    if not any(ids):
        return {}
    latest_release = select(func.max(Release.id)).where(Release.measure_id == Measure.id).correlate(Measure)
    latest_release = latest_release.where(Release.recorded_at <= at) if at else latest_release
    query = select(Measure, Release).outerjoin(
        Release, (Release.id == latest_release.scalar_subquery()) & ~Release.withdrawn
    )
    rows = session.execute(query.where(Measure.id.in_(ids), usable_by(unit)))
    return {measure.id: CitedMeasure(measure, release) for measure, release in rows}


def list_measures(session: Session, *where: ColumnElement[bool], limit: int) -> Sequence[Measure]:
    """List measures that have numbers, beginning with those that were ever released."""
    released = select(Release.id).where(Release.measure_id == Measure.id).exists()
    query = select(Measure).where(Measure.archived_at.is_(None), Measure.latest_period.is_not(None), *where)
    return session.scalars(query.order_by(released.desc(), Measure.id).limit(limit)).all()


def released_dataset(session: Session, release: Release) -> Dataset:
    """Return the data of a release. Submitted editions use only released data."""
    series = list_series(session, release, limit=MAX_VALUES)
    return Dataset(release.description, series, lambda selected: released_values(session, release, series=selected))


def current_dataset(session: Session, cited: CitedMeasure) -> Dataset | None:
    """Return what a release would contain today. The caller checks that the user may read the catalogue."""
    if not cited.is_current:
        terms = default_terms(session, cited.measure)
        # The owner has not yet chosen a contact, which no block shows.
        terms = replace(terms, contact_email=terms.contact_email or "preview@example.org")
        # If the usual terms give no release, try again with provisional values included.
        for provisional in dict.fromkeys((terms.provisional, True)):
            try:
                preview = preview_release(session, cited.measure, replace(terms, provisional=provisional))
            except (InvalidField, NothingToRelease, ReleaseTooLarge, RowsAreIndividuals):
                continue
            return _in_memory_dataset(preview.description, preview.values)
    return released_dataset(session, cited.release) if cited.release else None


def _in_memory_dataset(description: ReleaseDescription, values: Iterable[PublicValue]) -> Dataset:
    by_series: dict[ReleasedSeries, list[PublicValue]] = {}
    for value in values:
        by_series.setdefault(value.series, []).append(value)
    return Dataset(
        description, list(by_series), lambda selected: [value for series in selected for value in by_series[series]]
    )
