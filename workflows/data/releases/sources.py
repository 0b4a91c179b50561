"""Finds the statistics that came from one file without a named publisher.

The open-data form uses this to ask for the publisher only once. A batch holds the values that were recorded together,
and a measure is one statistic.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.data.models import Batch, Series, SeriesValue, is_current
from saanphaen.workflows.data.releases.queries import public_releases


def unsourced_batches(session: Session, measure_ids: Collection[int]) -> dict[int, frozenset[Batch]]:
    """Return, by measure, the batches of current values that name no publisher."""
    query = (
        select(Series.measure_id, Batch)
        .join_from(Series, SeriesValue, SeriesValue.series_id == Series.id)
        .join(Batch, Batch.id == SeriesValue.batch_id)
        .where(Series.measure_id.in_(measure_ids), Batch.source == "", is_current())
    )
    batches = defaultdict(set)
    for measure_id, batch in session.execute(query.distinct()):
        batches[measure_id].add(batch)
    return {measure_id: frozenset(measure_batches) for measure_id, measure_batches in batches.items()}


def stated_source(session: Session, batches: Collection[Batch]) -> str:
    """Return the source that was last entered for a public measure from these batches."""
    measures = select(Series.measure_id).join(SeriesValue, SeriesValue.series_id == Series.id).distinct()
    measure_ids = session.scalars(measures.where(SeriesValue.batch_id.in_([batch.id for batch in batches]))).all()
    sources = (release.description.terms.default_source for release in public_releases(session, measure_ids))
    return next(filter(None, sources), "")
