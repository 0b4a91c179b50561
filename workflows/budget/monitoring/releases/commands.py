"""The commands with which planners publish a year's progress and money, and withdraw the release."""

from __future__ import annotations

import datetime as dt
from typing import NamedTuple

import orjson
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.balances.revision import ledger_revision
from saanphaen.workflows.budget.ledger.command_support import audit_columns, log_year_event, writable_year
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, ImpossibleFigures
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearEvent
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.ledger.states import LedgerAction
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.budget.monitoring.releases.preview import build_snapshot
from saanphaen.workflows.budget.monitoring.releases.queries import current_release, load_release_snapshot
from saanphaen.workflows.budget.monitoring.releases.snapshot import ReleaseSnapshot
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.errors import DomainError


def why_not_publish(
    access: BudgetAccess, year: BudgetYear, snapshot: ReleaseSnapshot, outdated_lapses: int
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot release a snapshot. It checks permission."""
    if refusal := access.why_not_write(year.unit):
        return refusal
    if not snapshot.projects:
        return BudgetChanged()
    return None if snapshot.is_possible and not outdated_lapses else ImpossibleFigures()


class PreparedRelease(NamedTuple):
    """A year's snapshot with its stored form, and the state of the records from which it was built."""

    version: object
    snapshot: ReleaseSnapshot
    sha256: str
    content: str
    outdated_lapses: int
    public_id: int | None  # The id of the current release, if it has the same content.


def prepare_release(session: Session, year: BudgetYear, today: dt.date) -> PreparedRelease:
    """Build a snapshot without writing, so that a large year is not locked meanwhile."""
    version = _records_version(session, year, today)
    snapshot = build_snapshot(session, year, today)
    current = current_release(session, year.id)
    public_id = current.id if current and load_release_snapshot(session, current) == snapshot else None
    outdated_lapses = load_year_position(session, year.id).outdated_lapses
    content = orjson.dumps(snapshot).decode()
    return PreparedRelease(version, snapshot, snapshot.sha256, content, outdated_lapses, public_id)


def _records_version(session: Session, year: BudgetYear, today: dt.date) -> object:
    """Return a value that changes with the money, the reports, and the events that schedules and releases leave."""
    year_ids = select(BudgetYear.id).filter_by(unit=year.unit)
    counts = (select(func.count()).where(table.year_id.in_(year_ids)) for table in (ProgressReport, YearEvent))
    return today, ledger_revision(session, year.id), [session.scalar(count) for count in counts]


def publish_year_progress(
    uow: Context, year_id: int, previewed: str | None = None, prepared: PreparedRelease | None = None
) -> bool:
    """Replace the public snapshot. Return False if the public already has the same content.

    The snapshot is built under the year's lock only if none is `prepared`, or if the year has changed since.

    Raises:
        BudgetChanged: The snapshot no longer has the hash `previewed`, or has no project.
        ImpossibleFigures: The year end is outdated, or a part of a budget is negative.
    """
    year = writable_year(uow, year_id)
    today = day_of(uow.now)
    if prepared is None or prepared.version != _records_version(uow.session, year, today):
        prepared = prepare_release(uow.session, year, today)
    if previewed not in (None, prepared.sha256):
        raise BudgetChanged
    if refusal := why_not_publish(budget_access_of(uow), year, prepared.snapshot, prepared.outdated_lapses):
        raise refusal
    if current := current_release(uow.session, year_id):
        if current.id == prepared.public_id:
            return False
        current.ended_at = uow.now
    uow.session.add(DeliveryRelease(**audit_columns(uow, year_id), sha256=prepared.sha256, content=prepared.content))
    log_year_event(uow, year_id, LedgerAction.PUBLISHED)
    return True


def unpublish_year_progress(uow: Context, year_id: int, reason: str = "") -> None:
    """Remove a year from the public site. Earlier releases do not become public again."""
    writable_year(uow, year_id)
    if current := current_release(uow.session, year_id):
        end_year_release(uow, current, reason)


def end_year_release(uow: Context, release: DeliveryRelease, reason: str) -> None:
    """Withdraw a year's current release. The caller checks the permission."""
    release.ended_at = uow.now
    log_year_event(uow, release.year_id, LedgerAction.UNPUBLISHED)
    note_withdrawal(uow, "public-progress", release.year_id, reason)
