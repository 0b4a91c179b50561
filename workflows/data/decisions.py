"""Commands that choose between sources, undo batches and withdraw series.

The data catalogue keeps every version of a value, so these commands append versions and delete nothing. A batch groups
the versions that were recorded together, for example from one file. Each command is logged as a batch too, which the
new versions refer to as `decision_id`. A cell is one period of one series.

A withdrawn series leaves pages, exports, new requests and new releases, until an answer or an import brings it back.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from typing import Final, NamedTuple

from sqlalchemy import literal_column, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.errors import NothingToChange
from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.data import expiry
from saanphaen.workflows.data.errors import DataChanged, MeasureNotFound
from saanphaen.workflows.data.measures import lock_measure, set_archived
from saanphaen.workflows.data.models import Batch, Measure, Series, SeriesValue, is_in_use
from saanphaen.workflows.data.observations import ObservationOrigin
from saanphaen.workflows.data.permissions import access_of
from saanphaen.workflows.data.queries.series import get_series
from saanphaen.workflows.data.states import Channel, VersionKind
from saanphaen.workflows.data.versions import (
    SeriesVersionHistory,
    Version,
    add_batch,
    append_versions,
    chunks,
    current_version,
    lock_catalogue,
    text_key,
)

SERIES_ENTRY: Final = "data_series"


class Disagreement(NamedTuple):
    """A period for which sources state different numbers."""

    series_id: int
    period: str
    candidates: list[Version]  # the current version, then the last report of each other source
    last_version: int
    is_open: bool  # the owner has not chosen a source since the disagreement arose


class VersionChoice(NamedTuple):
    """The version to use for a period. `last_version` is the newest one that the person saw."""

    series_id: int
    period: str
    version: int
    last_version: int | None = None


def disagreements(session: Session, measure_id: int) -> list[Disagreement]:
    """Return the open and the settled disagreements of a measure, latest period first."""
    alternative = SeriesValue.kind == literal_column("'alternative'")  # a parameter would not use the partial index
    series = select(Series.id).where(Series.measure_id == measure_id)
    query = select(SeriesValue.period, SeriesValue.series_id).where(alternative, SeriesValue.series_id.in_(series))
    cells = {(period, series_id) for period, series_id in session.execute(query)}
    if not cells:
        return []
    history = SeriesVersionHistory(session, {series_id for _, series_id in cells})
    candidates = (
        _find_disagreement(history, history.series[series_id][period])
        for period, series_id in sorted(cells, reverse=True)
    )
    return [disagreement for disagreement in candidates if disagreement is not None]


def open_disagreements(session: Session, measure_id: int) -> list[tuple[int, str]]:
    """Return the series and periods for which the owner has yet to choose a source."""
    return [
        (disagreement.series_id, disagreement.period)
        for disagreement in disagreements(session, measure_id)
        if disagreement.is_open
    ]


def choices_for_source(session: Session, measure_id: int, source: str, last_batch_id: int) -> list[VersionChoice]:
    """Return choices that settle every open disagreement in favour of one source.

    Periods with a report after `last_batch_id`, the last batch that the user saw, are skipped.
    """
    cells = [cell for cell in disagreements(session, measure_id) if cell.is_open]
    is_candidate_batch = Batch.id.in_({version.batch_id for cell in cells for version in cell.candidates})
    source_batch_ids = {
        batch.id
        for batch in session.scalars(select(Batch).where(is_candidate_batch))
        if text_key(batch.source) == text_key(source)
    }
    return [
        VersionChoice(cell.series_id, cell.period, version.version, cell.last_version)
        for cell in cells
        for version in cell.candidates
        if version.batch_id in source_batch_ids and all(other.batch_id <= last_batch_id for other in cell.candidates)
    ]


def choose_versions(
    session: Session,
    measure_id: int,
    choices: Sequence[VersionChoice],
    *,
    actor: Actor,
    now: dt.datetime,
    note: str = "",
) -> int:
    """Record which source to use for each period, and return how many choices are new.

    Raise `DataChanged` if a choice is outdated.
    """
    measure = lock_measure(session, measure_id, actor=actor, now=now)
    cells = {
        (disagreement.series_id, disagreement.period): disagreement
        for disagreement in disagreements(session, measure_id)
    }
    chosen = []
    for choice in choices:
        cell = cells.pop((choice.series_id, choice.period), None)
        if cell is None or choice.last_version not in {None, cell.last_version}:
            raise DataChanged
        row = next((candidate for candidate in cell.candidates if candidate.version == choice.version), None)
        if row is None:
            raise DataChanged
        if cell.is_open or row is not cell.candidates[0]:
            chosen.append(row._replace(version=cell.last_version + 1, kind=VersionKind.CHOSEN.value))
    if note and not chosen:
        raise NothingToChange
    if chosen:
        origin = ObservationOrigin(Channel.CHOICE, reference=str(measure_id), note=note)
        decision_id = add_batch(session, measure.catalogue, origin, actor=actor, now=now)
        append_versions(session, [row._replace(decision_id=decision_id) for row in chosen])
        expiry.refresh(session, [measure], now)
    return len(chosen)


def undo_batches(
    session: Session, batch_ids: Collection[int], *, actor: Actor, now: dt.datetime, note: str = ""
) -> int:
    """Undo batches by restoring the earlier values, and return how many values change.

    Revisions that were recorded after these batches stay current.
    """
    access = access_of(session, actor, now)
    catalogues = set(session.scalars(select(Batch.catalogue).where(Batch.id.in_(batch_ids))))
    if not catalogues:
        return 0
    catalogue = catalogues.pop()
    # All batches must belong to one catalogue.
    if catalogues or not access.may_read(catalogue):
        raise MeasureNotFound
    lock_catalogue(session, catalogue)
    batch_ids_to_undo = set(batch_ids) - set(
        session.scalars(select(Batch.undoes_id).where(Batch.undoes_id.in_(batch_ids)))
    )
    series = select(SeriesValue.series_id).where(SeriesValue.batch_id.in_(batch_ids_to_undo)).distinct()
    measure_ids = select(Series.measure_id).where(Series.id.in_(series))
    measures = list(session.scalars(select(Measure).where(Measure.id.in_(measure_ids))))
    for measure in measures:
        access.require_edit(measure)
    origin = ObservationOrigin(Channel.UNDO, note=note)
    undo_batch_ids = {
        batch_id: add_batch(session, catalogue, origin, actor=actor, now=now, undoes_id=batch_id)
        for batch_id in sorted(batch_ids_to_undo)
    }
    rows = [
        after._replace(decision_id=undo_batch_ids[before.batch_id])
        for before, after in undo_changes(session, batch_ids_to_undo)
    ]
    append_versions(session, rows)
    _archive_emptied(session, measures, actor, now)
    expiry.refresh(session, measures, now)
    return len(rows)


def undo_changes(session: Session, batch_ids: Collection[int]) -> list[tuple[Version, Version]]:
    """Return each current version that an undo of these batches replaces, with its replacement."""
    ids = set(batch_ids)
    history = SeriesVersionHistory(
        session, session.scalars(select(SeriesValue.series_id).where(SeriesValue.batch_id.in_(ids)).distinct()).all()
    )
    history.batches |= {key: facts._replace(undone=True) for key, facts in history.batches.items() if key in ids}
    return [
        (current, _restored_version(history, versions, current)._replace(version=len(versions) + 1))
        for cells in history.series.values()
        for versions in cells.values()
        if (current := current_version(versions)) is not None and current.batch_id in ids
    ]


def withdraw_series(
    session: Session, measure_id: int, series_id: int, *, actor: Actor, now: dt.datetime, note: str = ""
) -> int:
    """Withdraw every current value of a series, and return how many there were."""
    measure = lock_measure(session, measure_id, actor=actor, now=now)
    series = get_series(session, measure, series_id)
    rows = [
        _withdrawn_version(current)._replace(version=len(versions) + 1)
        for versions in SeriesVersionHistory(session, [series.id]).series[series.id].values()
        if (current := current_version(versions)) is not None
    ]
    if rows:
        note_withdrawal(ActorContext(session=session, actor=actor, now=now), SERIES_ENTRY, series.id, note)
        origin = ObservationOrigin(Channel.WITHDRAWAL, reference=str(measure_id), note=note)
        decision_id = add_batch(session, measure.catalogue, origin, actor=actor, now=now)
        append_versions(session, [row._replace(decision_id=decision_id) for row in rows])
        _archive_emptied(session, [measure], actor, now)
        expiry.refresh(session, [measure], now)
    return len(rows)


def _find_disagreement(history: SeriesVersionHistory, versions: Sequence[Version]) -> Disagreement | None:
    """Return the disagreement among the versions of one period, or None if the sources agree."""
    current = current_version(versions)
    if current is None:
        return None
    by_source = {history.batches[report.batch_id].key: report for report in history.reported_versions(versions)}
    current_source = history.batches[current.batch_id].key
    others = [
        report
        for key, report in by_source.items()
        if key not in {"", current_source} and report.number not in {None, current.number}
    ]
    if not others:
        return None
    choices = [
        version
        for version in versions
        if version.kind == VersionKind.CHOSEN and not history.batches[version.batch_id].undone
    ]
    last_choice_version = choices[-1].version if choices else 0
    is_open = any(report.kind == VersionKind.ALTERNATIVE and report.version > last_choice_version for report in others)
    return Disagreement(current.series_id, current.period, [current, *others], len(versions), is_open)


def _withdrawn_version(current: Version) -> Version:
    kind = VersionKind.WITHDRAWN.value
    return current._replace(kind=kind, number=None, missing=Missing.NO_DATA.value, expected_on=None)


def _restored_version(history: SeriesVersionHistory, versions: Sequence[Version], current: Version) -> Version:
    """Return the version that replaces an undone one: an earlier valid version, or else a withdrawal."""
    remaining = history.valid_versions(versions)
    if not remaining:
        return _withdrawn_version(current)
    earlier = current_version(remaining)
    if earlier is None or earlier.number is None:  # Another source's number is now undisputed.
        earlier = remaining[-1]
    return earlier._replace(kind=VersionKind.RESTORED.value)


def _archive_emptied(session: Session, measures: Sequence[Measure], actor: Actor, now: dt.datetime) -> None:
    """Archive the measures that no longer have a series in use."""
    for chunk in chunks(measures):
        query = select(Series.measure_id).where(Series.measure_id.in_([measure.id for measure in chunk]), is_in_use())
        ids_in_use = set(session.scalars(query.distinct()))
        for measure in chunk:
            if measure.id not in ids_in_use:
                set_archived(session, measure, archived=True, actor=actor, now=now)
