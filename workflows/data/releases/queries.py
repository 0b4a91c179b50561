"""Reads open data. These queries need no permission, and never return an unreleased value.

A release is a public copy of one measure (a statistic), with a series for each area and category. The last `Release`
row of a measure is public unless it is a withdrawal. `catalogue` is the code of a province or cluster.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from decimal import Decimal
from typing import Final, NamedTuple

from sqlalchemy import ColumnElement, Numeric, case, exists, func, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from saanphaen.workflows.data.models import Batch, Measure, Series, SeriesValue, is_current
from saanphaen.workflows.data.releases.description import ReleaseSource
from saanphaen.workflows.data.releases.models import Release, ReleasedSeries, ReleasedValue

_BATCH_SIZE: Final = 1_000
_SERIES_PER_QUERY: Final = 200
_MAX_SEARCH_WORDS: Final = 8
_LATER: Final = Release.__table__.alias("later").c
_IS_PUBLIC: Final = ~Release.withdrawn & ~exists().where(
    _LATER.measure_id == Release.measure_id, _LATER.id > Release.id
)


class PublicValue(NamedTuple):
    """A value as the public sees it."""

    series: ReleasedSeries
    period: str
    number: Decimal | None
    status: str  # a `Status` with a number; otherwise a `Missing` or `hidden`
    source: ReleaseSource


def find_release(session: Session, measure_id: int) -> Release | None:
    """Return the release of a measure that is public now, if there is one."""
    return session.scalar(select(Release).where(Release.measure_id == measure_id, _IS_PUBLIC))


def public_releases(session: Session, measure_ids: Collection[int]) -> Sequence[Release]:
    """Return the public releases of some measures, newest first."""
    query = select(Release).where(Release.measure_id.in_(measure_ids), _IS_PUBLIC)
    return session.scalars(query.order_by(Release.id.desc())).all()


def unwithdrawn_releases(session: Session, measure_ids: Collection[int]) -> Sequence[int]:
    """Return the ids of the current and earlier releases of some measures that no withdrawal has followed."""
    withdrawn = exists().where(_LATER.measure_id == Release.measure_id, _LATER.id >= Release.id, _LATER.withdrawn)
    return session.scalars(select(Release.id).where(Release.measure_id.in_(measure_ids), ~withdrawn)).all()


def count_releases(session: Session, catalogue: str = "", search_text: str = "") -> int:
    """Count the public measures, optionally of one catalogue and with all these words in their title."""
    return session.execute(
        select(func.count(Release.id)).where(*_listing_conditions(catalogue, search_text))
    ).scalar_one()


def list_releases(
    session: Session, catalogue: str = "", search_text: str = "", *, offset: int = 0, limit: int
) -> Sequence[Release]:
    """Return a page of the public measures, in an order that a new release of a measure does not change."""
    query = select(Release).where(*_listing_conditions(catalogue, search_text)).order_by(Release.measure_id)
    return session.scalars(query.offset(offset).limit(limit)).all()


def outdated_measures(session: Session, catalogue: str) -> Sequence[Measure]:
    """Return the public measures that have changed since their release, the latest change first. For staff only."""
    query = (
        select(Measure)
        .join(Release)
        .where(*_listing_conditions(catalogue, ""), Measure.updated_at > Release.recorded_at)
    )
    return session.scalars(query.order_by(Measure.updated_at.desc(), Measure.id).limit(_BATCH_SIZE)).all()


def releases_containing_batches(session: Session, batch_ids: Sequence[int]) -> Sequence[Release]:
    """Return the public releases that contain a number from one of these batches. For staff only.

    A batch holds the values that were recorded together, for example by one import. A number that was revised after
    its release counts too, but not one that is now current on the word of another batch.
    """
    public = ReleasedValue
    same = (
        (SeriesValue.series_id == public.series_id)
        & (SeriesValue.period == public.period)
        & (SeriesValue.number == public.number)
    )
    confirmed = select(SeriesValue.series_id).where(same, SeriesValue.batch_id.not_in(batch_ids), is_current())
    showing = select(public.release_id).join(SeriesValue, same).join(Batch, Batch.id == SeriesValue.batch_id)
    showing = showing.where(Batch.id.in_(batch_ids), Batch.recorded_at <= Release.recorded_at)
    showing = showing.where(public.release_id == Release.id, ~confirmed.correlate(public).exists())
    query = select(Release).where(_IS_PUBLIC, showing.exists())
    measures = (
        select(Series.measure_id)
        .join(SeriesValue, SeriesValue.series_id == Series.id)
        .where(SeriesValue.batch_id.in_(batch_ids))
    )
    return session.scalars(query.where(Release.measure_id.in_(measures)).order_by(Release.measure_id)).all()


def count_series(session: Session, release: Release, search_text: str = "") -> int:
    """Count the series of a release that have all these words in their label."""
    query = select(func.count()).where(
        ReleasedSeries.release_id == release.id, *_contains_words(ReleasedSeries.label, search_text)
    )
    return session.execute(query).scalar_one()


def list_series(session: Session, release: Release, *, limit: int) -> Sequence[ReleasedSeries]:
    """Return the series of a release, beginning with the main one."""
    query = select(ReleasedSeries).filter_by(release_id=release.id).order_by(ReleasedSeries.position)
    return session.scalars(query.limit(limit)).all()


def main_series(session: Session, release: Release) -> ReleasedSeries:
    """Return the series that represents a release."""
    return list_series(session, release, limit=1)[0]


def largest_series(
    session: Session, release: Release, reference: PublicValue, search_text: str = "", *, offset: int, limit: int
) -> Sequence[ReleasedSeries]:
    """Return a page of a release's series, ordered by their number in the period of `reference`.

    The largest number comes first.
    """
    number = select(ReleasedValue.number.cast(Numeric)).where(
        ReleasedValue.release_id == release.id,
        ReleasedValue.series_id == ReleasedSeries.series_id,
        ReleasedValue.period == reference.period,
        ReleasedSeries.period_kind == reference.series.period_kind,
    )
    query = (
        select(ReleasedSeries)
        .filter_by(release_id=release.id)
        .where(*_contains_words(ReleasedSeries.label, search_text))
    )
    query = query.order_by(number.scalar_subquery().desc().nulls_last(), ReleasedSeries.position)
    return session.scalars(query.offset(offset).limit(limit)).all()


def dimension_names(session: Session, release: Release) -> list[str]:
    """Return the sorted names of the dimensions that any series of a release has."""
    query = select(ReleasedSeries.dimensions).filter_by(release_id=release.id).execution_options(yield_per=_BATCH_SIZE)
    return sorted({name for dimensions in session.scalars(query) for name in dimensions})


def released_values(
    session: Session, release: Release, *, series: Sequence[ReleasedSeries] | None = None, period: str = ""
) -> Iterator[PublicValue]:
    """Stream the values of a release by series and period. A release never changes, so a document can cite its id."""
    value = ReleasedValue
    sources = release.description.sources
    query = select(value.series_id, value.period, value.number, value.status, value.source)
    query = query.where(value.release_id == release.id, *([value.period == period] if period else []))
    all_series = select(ReleasedSeries).filter_by(release_id=release.id).order_by(ReleasedSeries.position)
    groups = (
        session.scalars(all_series.execution_options(yield_per=_SERIES_PER_QUERY)).partitions()
        if series is None
        else [series]
    )
    # A join would depend on table statistics, which are outdated just after a release.
    for group in filter(None, groups):
        by_id = {member.series_id: member for member in group}
        order = case({member.series_id: member.position for member in group}, value=value.series_id)
        rows = query.where(value.series_id.in_(by_id)).order_by(order, value.period)
        for series_id, value_period, number, status, source in session.execute(
            rows.execution_options(yield_per=_BATCH_SIZE)
        ):
            yield PublicValue(by_id[series_id], value_period, number, status, sources[source])


def _listing_conditions(catalogue: str, search_text: str) -> list[ColumnElement[bool]]:
    return [
        _IS_PUBLIC,
        *([Release.catalogue == catalogue] if catalogue else []),
        *_contains_words(Release.title, search_text),
    ]


def _contains_words(column: InstrumentedAttribute[str], search_text: str) -> list[ColumnElement[bool]]:
    return [column.icontains(word, autoescape=True) for word in search_text.split()[:_MAX_SEARCH_WORDS]]
