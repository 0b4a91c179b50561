"""Records values in the statistics catalogue of a province or cluster.

Imports, requests, subscriptions and manual entry all use this module. An observation is an incoming value of a measure
(a statistic). Nothing is overwritten: each change adds a version, in one batch for each source. A jump is a more than
tenfold change.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.data import expiry
from saanphaen.workflows.data.comparison import ObservationComparer
from saanphaen.workflows.data.errors import InvalidLink, UnconfirmedJump
from saanphaen.workflows.data.matching import SeriesMatcher, TargetSeries
from saanphaen.workflows.data.measures import set_archived
from saanphaen.workflows.data.models import Batch, Measure
from saanphaen.workflows.data.observations import Changes, Observation, ObservationOrigin
from saanphaen.workflows.data.permissions import DataAccess, access_of
from saanphaen.workflows.data.versions import (
    SeriesVersionHistory,
    Version,
    add_batch,
    append_versions,
    last_batch_id,
    lock_catalogue,
)


@dataclass(frozen=True, slots=True)
class ComparedObservations:
    """Observations that were compared with a catalogue, whose newest batch was then `last_batch`."""

    matching: SeriesMatcher
    comparison: ObservationComparer
    origin: ObservationOrigin
    last_batch: int | None


def preview(
    session: Session,
    catalogue: str,
    observations: Iterable[Observation],
    origin: ObservationOrigin,
    *,
    actor: Actor,
    now: dt.datetime,
    requested: Collection[int] = (),
) -> Changes:
    """Return what `record` would do, without writing. It makes the same checks, but only reports jumps."""
    compared = compare(session, catalogue, observations, origin, actor=actor, now=now, requested=requested)
    return compared.comparison.changes


def compare(
    session: Session,
    catalogue: str,
    observations: Iterable[Observation],
    origin: ObservationOrigin,
    *,
    actor: Actor,
    now: dt.datetime,
    requested: Collection[int] = (),
) -> ComparedObservations:
    """Do the slow part of `record`, which needs no lock: match the observations to series, and compare the values."""
    access = access_of(session, actor, now)
    if not requested and not access.may_read(catalogue):
        access.require_manage(catalogue)
    if origin.url and not origin.url.lower().startswith(("http://", "https://")):
        raise InvalidLink(field="url")
    last_batch = last_batch_id(session, catalogue)
    observations = list(observations)
    matching = SeriesMatcher(session, catalogue, observations)
    _require_permission(access, catalogue, matching, requested)
    stored = [target.id for target in matching.series.values() if target.id]
    comparison = ObservationComparer(SeriesVersionHistory(session, stored), origin)
    for observation, target in zip(observations, matching.targets, strict=True):
        comparison.add(observation, target)
    changes = comparison.changes
    changes.new_measures = [(description.name, description.unit) for description, _ in matching.new_measures.values()]
    changes.series_ids = stored
    changes.new_series = len(matching.series) - len(stored)
    changes.measure_ids = [measure.id for measure in matching.measures.values()]
    return ComparedObservations(matching, comparison, origin, last_batch)


def record(
    session: Session,
    catalogue: str,
    observations: Iterable[Observation],
    origin: ObservationOrigin,
    *,
    actor: Actor,
    now: dt.datetime,
    confirmed: bool = False,
    requested: Collection[int] = (),
    progress: Callable[[int, int], object] | None = None,
    compared: ComparedObservations | None = None,
) -> Changes:
    """Append a version for each observation that adds, revises or contradicts a value.

    `requested` lists the measures for which a task lets the actor answer without owning them. `progress` receives the
    number of versions written and their total. `compared` is an earlier result of `compare` for these observations,
    which is used if the catalogue has not changed since.

    Raises:
        NotAuthorized: The actor may not change one of the measures, or may not add one.
        DateInFuture: The publication date is after today.
        UnconfirmedJump: A number differs more than tenfold from a stored one, and `confirmed` is false.
    """
    lock_catalogue(session, catalogue)
    _ensure_published(session, catalogue, origin.published_on, day_of(now))
    if compared is not None and _resume(session, catalogue, compared, origin):
        _require_permission(access_of(session, actor, now), catalogue, compared.matching, requested)
    else:
        compared = compare(session, catalogue, observations, origin, actor=actor, now=now, requested=requested)
    matching, comparison = compared.matching, compared.comparison
    changes = comparison.changes
    if not confirmed and (jumps := changes.jumps):
        first = jumps[0]
        number = str(without_exponent(first.observation.number))
        before = str(without_exponent(first.jump_from))
        raise UnconfirmedJump(count=len(jumps), number=number, before=before)
    if not comparison.pending:
        return changes
    matching.create_missing(origin, actor=actor, now=now)
    batch_ids = {}
    for key in dict.fromkeys(row.batch_id for _, row in comparison.pending):
        source = comparison.history.batches[key].source
        batch_ids[key] = add_batch(session, catalogue, replace(origin, source=source), actor=actor, now=now)
    append_versions(session, _versions_to_store(matching, comparison, batch_ids, origin, day_of(now)), progress)
    changed = [matching.measures[key] for key in dict.fromkeys(target.measure for target, _ in comparison.pending)]
    for measure in changed:
        # Any demonstration value marks the whole measure as demonstration data.
        measure.invented |= origin.invented
        if measure.latest_period is None:  # an undo archives the measures that it empties
            set_archived(session, measure, archived=False, actor=actor, now=now)
    expiry.refresh(session, changed, now)
    changes.series_ids = [target.id for target in matching.series.values()]
    changes.batch_ids = list(batch_ids.values())
    changes.measure_ids = [measure.id for measure in matching.measures.values()]
    return changes


def _resume(session: Session, catalogue: str, compared: ComparedObservations, origin: ObservationOrigin) -> bool:
    """Take a comparison over into this transaction if it still holds, and return whether it does."""
    return (
        replace(compared.origin, reference=origin.reference) == origin
        and compared.last_batch == last_batch_id(session, catalogue)
        and compared.matching.resume(session)
    )


def _require_permission(
    access: DataAccess, catalogue: str, matching: SeriesMatcher, requested: Collection[int]
) -> None:
    if matching.new_measures or not (requested or access.may_read(catalogue)):
        access.require_manage(catalogue)
    for measure in matching.measures.values():
        if measure.id not in requested:
            access.require_edit(measure)


def _ensure_published(session: Session, catalogue: str, published_on: dt.date | None, today: dt.date) -> None:
    """Refuse a publication date in the future, unless a corrected value keeps one that is stored."""
    if published_on and published_on > today:
        stored = select(Batch.published_on).where(Batch.catalogue == catalogue, Batch.published_on == published_on)
        ensure_recorded_date(published_on, today, field="published_on", stored=session.scalar(stored.limit(1)))


def _versions_to_store(
    matching: SeriesMatcher,
    comparison: ObservationComparer,
    batch_ids: dict[int, int],
    origin: ObservationOrigin,
    today: dt.date,
) -> list[Version]:
    """Return the pending versions with their real series and batch ids, marked as late where they are."""
    all_late = origin.due_on is not None and origin.due_on < today
    overdue = {
        target: _overdue_period(matching.measures[target.measure], target, today) for target in matching.series.values()
    }
    return [
        # `row[1:8]` copies the fields from `period` to `status`.
        Version(target.id, *row[1:8], all_late or row.period == overdue[target], batch_ids[row.batch_id])
        for target, row in comparison.pending
    ]


def _overdue_period(measure: Measure, target: TargetSeries, today: dt.date) -> str | None:
    """Return the overdue period, if any. A period that expired before the measure existed is not late."""
    if measure.reference_only or measure.expires_on is None or target.kind != measure.period_kind:
        return None
    return measure.next_period if day_of(measure.created_at) <= measure.expires_on < today else None
