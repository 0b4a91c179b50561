"""The commands with which planners publish a year's progress and money, and withdraw the release."""

from __future__ import annotations

import orjson

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.command_support import audit_columns, log_year_event, writable_year
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, ImpossibleFigures
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.ledger.states import LedgerAction
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.budget.monitoring.releases.preview import build_snapshot
from saanphaen.workflows.budget.monitoring.releases.queries import current_release, load_release_snapshot
from saanphaen.workflows.budget.monitoring.releases.snapshot import ReleaseSnapshot
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.errors import DomainError


def why_not_publish(
    access: BudgetAccess, year: BudgetYear, snapshot: ReleaseSnapshot, position: YearPosition
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot release a snapshot."""
    if refusal := access.why_not_write(year.unit):
        return refusal
    if not snapshot.projects:
        return BudgetChanged()
    return None if snapshot.is_possible and not position.outdated_lapses else ImpossibleFigures()


def publish_year_progress(uow: Context, year_id: int, previewed: str | None = None) -> bool:
    """Replace the public snapshot. Return False if the public already has the same content.

    Raises:
        BudgetChanged: The snapshot no longer has the hash `previewed`, or has no project.
        ImpossibleFigures: The year end is outdated, or a part of a budget is negative.
    """
    year = writable_year(uow, year_id)
    snapshot = build_snapshot(uow.session, year, day_of(uow.now))
    sha256 = snapshot.sha256
    if previewed not in (None, sha256):
        raise BudgetChanged
    if refusal := why_not_publish(budget_access_of(uow), year, snapshot, load_year_position(uow.session, year_id)):
        raise refusal
    if current := current_release(uow.session, year_id):
        if load_release_snapshot(uow.session, current) == snapshot:
            return False
        current.ended_at = uow.now
    uow.session.add(
        DeliveryRelease(**audit_columns(uow, year_id), sha256=sha256, content=orjson.dumps(snapshot).decode())
    )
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
