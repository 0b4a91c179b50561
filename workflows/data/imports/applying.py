"""Compares an uploaded table of statistics with the data catalogue, and records its values."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.data import recording
from saanphaen.workflows.data.imports.table import DataOptions, DataTable
from saanphaen.workflows.data.observations import Changes, ObservationChange, ObservationOrigin, RecordingOutcome
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.garbage_collection import collector_paused
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.store import mark_applied, require_ready
from saanphaen.workflows.imports.undo import DataRecord

WRITTEN_OUTCOMES: Final = frozenset({RecordingOutcome.NEW, RecordingOutcome.REVISED, RecordingOutcome.DISAGREES})
_CONFLICTING_OUTCOMES: Final = WRITTEN_OUTCOMES - {RecordingOutcome.NEW}


@dataclass(frozen=True)
class ImportComparison:
    """A file's values and their effect on the catalogue."""

    table: DataTable
    changes: Changes

    @cached_property
    def counts(self) -> dict[str, int]:
        """The number of values with each `RecordingOutcome`, of tenfold jumps and of rejected cells."""
        counts = self.changes.counts
        others = {"jumps": len(self.changes.jumps), "rejected": len(self.table.rejected)}
        return {outcome.value: counts[outcome] for outcome in RecordingOutcome} | others

    @property
    def has_changes(self) -> bool:
        """Whether importing writes anything."""
        return any(self.counts[outcome] for outcome in WRITTEN_OUTCOMES)

    @cached_property
    def to_review(self) -> list[ObservationChange]:
        """The values that replace or contradict a stored one, or differ from it more than tenfold."""
        return [
            change
            for change in self.changes.items
            if change.outcome in _CONFLICTING_OUTCOMES or change.jump_from is not None
        ]

    @cached_property
    def fingerprint(self) -> str:
        """A hash of `to_review`, or an empty string if the file only adds values."""
        parts = [(*change.observation[:6], *change[1:]) for change in self.to_review]
        return hashlib.sha256(repr(parts).encode()).hexdigest() if parts else ""


@dataclass(frozen=True, slots=True)
class PreparedImport:
    """All that `apply_import` can work out before the write lock is taken."""

    effect: ImportComparison
    compared: recording.ComparedObservations
    rejected: str  # the content that remains after the import


def may_import(access: DataAccess, catalogue: str) -> bool:
    """Return whether a person may upload files. `recording` limits an office to the measures it owns."""
    return access.may_manage(catalogue) or catalogue in map(province_of, access.offices)


@collector_paused()
def compare(
    session: Session, catalogue: str, file_name: str, content: str, *, now: dt.datetime, actor: Actor = SYSTEM
) -> ImportComparison:
    """Return what importing the content of a preview would do."""
    table = DataTable.load(content)
    observations = list(table.observations())
    origin = _build_origin(table.options, file_name, now)
    return ImportComparison(table, recording.preview(session, catalogue, observations, origin, actor=actor, now=now))


@collector_paused()
def prepare_import(
    session: Session, catalogue: str, file_name: str, table: DataTable, *, now: dt.datetime, actor: Actor = SYSTEM
) -> PreparedImport:
    """Compare a table with the catalogue for `apply_import`. Raises the same errors as `compare`."""
    origin = _build_origin(table.options, file_name, now)
    compared = recording.compare(session, catalogue, table.observations(), origin, actor=actor, now=now)
    effect = ImportComparison(table, compared.comparison.changes)
    _ = effect.fingerprint, effect.counts  # They are cached.
    return PreparedImport(effect, compared, replace(table, series=(), examples=()).dump())


@collector_paused()
def apply_import(
    uow: UnitOfWork,
    stored: StoredImport,
    prepared: PreparedImport,
    *,
    preview_fingerprint: str | None = None,
    confirmed: bool = False,
    progress: Callable[[int, int], None] | None = None,
) -> ImportComparison:
    """Record the values of an import.

    Raise `PreviewOutdated` if the effect no longer matches `preview_fingerprint`. `confirmed` accepts values that
    differ more than tenfold from the stored ones.
    """
    require_ready(stored)
    table = prepared.effect.table
    origin = replace(_build_origin(table.options, stored.name, uow.now), reference=str(stored.id or ""))
    changes = recording.record(
        uow.session,
        stored.scope,
        table.observations(),
        origin,
        actor=uow.actor,
        now=uow.now,
        confirmed=confirmed,
        progress=progress,
        compared=prepared.compared,
    )
    comparison = prepared.effect if changes is prepared.effect.changes else ImportComparison(table, changes)
    if preview_fingerprint is not None and preview_fingerprint != comparison.fingerprint:
        raise PreviewOutdated(target=True)  # This rolls the values back, which saves comparing them twice.
    written = Counter(change.observation.name for change in changes.items if change.outcome in WRITTEN_OUTCOMES)
    stored.undo = dump(DataRecord(changes.batch_ids, list(written.items())))
    mark_applied(
        stored,
        outcome={"counts": comparison.counts, "measures": changes.measure_ids},
        rejected=prepared.rejected,
        now=uow.now,
        item_keys=(change.observation.name for change in changes.items if change.outcome is RecordingOutcome.UNCHANGED),
    )
    return comparison


def _build_origin(options: DataOptions, file_name: str, now: dt.datetime) -> ObservationOrigin:
    """Return the file's origin. A portal's date in the future is left out, because no user can correct it."""
    day = dt.date.fromisoformat(options.published_on[:10]) if options.published_on else None
    published_on = day if day and day <= day_of(now) else None
    return ObservationOrigin(
        Channel(options.how), url=options.url, file_name=file_name, published_on=published_on, invented=options.invented
    )
