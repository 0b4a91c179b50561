"""Releases a measure (a statistic) as open data, or withdraws it from the public site.

The office that owns the measure and the planning office may do both.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import insert, select
from sqlalchemy.orm import make_transient

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.data.decisions import withdraw_series
from saanphaen.workflows.data.errors import InvalidField
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.permissions import access_of, readable_measure
from saanphaen.workflows.data.releases.description import ReleaseTerms
from saanphaen.workflows.data.releases.errors import ReleaseOutdated
from saanphaen.workflows.data.releases.kept_preview import KeptPreview
from saanphaen.workflows.data.releases.listeners import notify
from saanphaen.workflows.data.releases.models import Release, ReleasedSeries, ReleasedValue
from saanphaen.workflows.data.releases.preview import preview_release
from saanphaen.workflows.data.releases.queries import find_release
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.organization.positions.acting_orders import lock_rows

RELEASE_ENTRY: Final = "open_data"


def release(
    uow: UnitOfWork,
    measure_id: int,
    terms: ReleaseTerms,
    *,
    preview_hash: str | None = None,
    kept: KeptPreview | None = None,
) -> Release:
    """Publish a copy of the current values. Later changes stay private until the next release.

    `preview_hash` identifies the preview that the owner confirmed. Repeating a release changes nothing. A `kept`
    preview is used if it still holds.
    """
    session = uow.session
    measure = _lock_measure(uow, measure_id)
    session.flush()
    preview = (
        kept.preview
        if kept and kept.holds(session, measure, terms, uow.now)
        else preview_release(session, measure, terms)
    )
    if preview_hash is not None and preview_hash != preview.sha256:
        raise ReleaseOutdated
    current = find_release(session, measure_id)
    if current and current.sha256 == preview.sha256 and not current.is_outdated(measure):
        return current
    description = preview.description
    row = _add_release_row(
        uow, measure, withdrawn=False, title=description.title, body=dump(description), sha256=preview.sha256, reason=""
    )
    for series in dict.fromkeys(value.series for value in preview.values):
        make_transient(series)  # An attempt that was rolled back may have stored this object of a kept preview.
        series.release_id = row.id
        session.add(series)
    sources = {source: index for index, source in enumerate(description.sources)}
    values = [
        {
            "release_id": row.id,
            "series_id": value.series.series_id,
            "period": value.period,
            "number": value.number,
            "status": value.status,
            "source": sources[value.source],
        }
        for value in preview.values
    ]
    session.connection().execute(insert(ReleasedValue), values)
    session.flush()
    notify(session, measure.catalogue, uow.now)
    return row


def withdraw(uow: UnitOfWork, measure_id: int, reason: str = "") -> None:
    """Remove a measure from the public site. Nothing happens if it is not public."""
    measure = _lock_measure(uow, measure_id)
    if len(reason) > MAX_REASON_LENGTH:
        raise InvalidField(field="reason")
    end_release(uow, measure, reason)


def withdraw_series_everywhere(uow: UnitOfWork, measure_id: int, series_id: int, reason: str) -> None:
    """Withdraw a series from the catalogue, and with it the release that shows it."""
    measure = _lock_measure(uow, measure_id)
    is_withdrawn = withdraw_series(uow.session, measure_id, series_id, actor=uow.actor, now=uow.now, note=reason)
    current = find_release(uow.session, measure_id)
    if is_withdrawn and current and uow.session.get(ReleasedSeries, (current.id, series_id)):
        end_release(uow, measure, reason)


def end_release(uow: UnitOfWork, measure: Measure, reason: str) -> None:
    """Withdraw a measure's release, if it has one. The caller checks the permission."""
    if last := find_release(uow.session, measure.id):
        _add_release_row(
            uow, measure, withdrawn=True, title=last.title, body=last.body, sha256=last.sha256, reason=reason
        )
        note_withdrawal(uow, RELEASE_ENTRY, measure.id, reason)
        notify(uow.session, measure.catalogue, uow.now)


def _lock_measure(uow: UnitOfWork, measure_id: int) -> Measure:
    """Lock a measure's catalogue and return the measure, if the actor may edit it."""
    lock_rows(uow.session, select(Measure.catalogue).where(Measure.id == measure_id))
    access = access_of(uow.session, uow.actor, uow.now)
    measure = readable_measure(uow.session, measure_id, access)
    access.require_edit(measure)
    return measure


def _add_release_row(uow: UnitOfWork, measure: Measure, **columns: object) -> Release:
    # `capacity` is the position in which the actor was working.
    audit_columns = {"recorded_by": uow.actor.id, "capacity": uow.actor.capacity, "recorded_at": uow.now}
    row = Release(measure_id=measure.id, catalogue=measure.catalogue, **audit_columns, **columns)
    uow.session.add(row)
    uow.session.flush()
    return row
