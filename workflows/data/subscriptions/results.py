"""Stores the result of refreshing a subscription, schedules the next refresh and notifies the owner.

A refresh downloads the tables of a CKAN dataset. A table's fingerprint is a hash of the changes that it would make, and
is empty if there are none. New changes become an import preview for the owner to review. Callers must lock the
subscription.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from sqlalchemy import delete

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.data.subscriptions.datasets import Dataset
from saanphaen.workflows.data.subscriptions.errors import TEMPORARY_FAILURES, CatalogueFailed
from saanphaen.workflows.data.subscriptions.fetching import FetchedTable
from saanphaen.workflows.data.subscriptions.models import SubscribedTable, Subscription, TableState
from saanphaen.workflows.data.subscriptions.queries import possible_owners, table_statuses
from saanphaen.workflows.data.subscriptions.saved_choices import answers_of
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.imports.subscription_notices import SUBSCRIPTION_NOTIFIER
from saanphaen.workflows.organization.structure.installation_scope import planner_of

RETRY_DELAYS: Final = (dt.timedelta(hours=1), dt.timedelta(hours=6))
_MAX_RETRY_AFTER: Final = dt.timedelta(days=1)
_MAX_SKIPPED_NAMES: Final = 50


def save_refresh(
    uow: UnitOfWork, subscription: Subscription, dataset: Dataset, fetched_tables: Sequence[FetchedTable]
) -> None:
    """Store a preview of each table that has new changes. No value is written.

    Changes that were already offered are not offered again, unless their preview has expired. Other changes replace a
    waiting preview. A table that fails does not block the others.
    """
    subscription.title = dataset.title
    subscription.url = dataset.url
    subscription.publisher = dataset.publisher
    subscription.skipped = "\n".join(dataset.skipped[:_MAX_SKIPPED_NAMES])
    known = {table.id: table for table in sync_decisions(uow, subscription)}
    tables = [
        known.pop(fetched.table_id) if fetched.table_id in known else _new_table(uow, subscription, fetched)
        for fetched in fetched_tables
    ]
    for removed in known.values():
        close_preview(uow, removed, TableState.IGNORED)
        uow.session.delete(removed)
    has_changes = False
    for table, fetched in zip(tables, fetched_tables, strict=True):
        table.resource = fetched.resource.id
        table.name = fetched.resource.name
        table.failure, table.failure_detail = _failure_columns(fetched.error)
        if fetched.parsed is None or table.state == TableState.IGNORED:
            continue
        table.sha256 = fetched.sha256
        if fetched.fingerprint and fetched.fingerprint == table.fingerprint:
            continue
        offered = {other.fingerprint for other in tables if other.state in {TableState.WAITING, TableState.DECLINED}}
        is_new = fetched.fingerprint not in {"", *offered}  # A copy of another table needs no second review.
        close_preview(uow, table, TableState.WAITING if is_new else TableState.CURRENT)
        table.fingerprint = fetched.fingerprint
        table.answers = fetched.answers.to_json()
        if is_new:
            stored = add_import(uow, ImportKind.DATA, subscription.catalogue, table.name, fetched.parsed)
            stored.person_id = subscription.owner_id
            table.import_id = stored.id
            has_changes = True
    finish_refresh(uow, subscription, next((fetched.error for fetched in fetched_tables if fetched.error), None))
    if has_changes:
        _notify(uow, subscription, failed=False)


def finish_refresh(uow: UnitOfWork, subscription: Subscription, error: CatalogueFailed | None) -> None:
    """Schedule the next refresh. Retry a temporary failure, and report a lasting one once.

    The retries wait one hour and then six hours. The server's `Retry-After` can extend each wait to a day.
    """
    subscription.checked_at = uow.now
    subscription.next_at = next_refresh(subscription, uow.now)
    subscription.failure, subscription.failure_detail = _failure_columns(error)
    if error is None:
        subscription.failures = 0
        subscription.reported_failure = ""
        return
    subscription.failures += 1
    cause = "temporary" if error.failure in TEMPORARY_FAILURES else error.failure.value
    if error.failure in TEMPORARY_FAILURES and subscription.failures <= len(RETRY_DELAYS):
        requested_delay = min(dt.timedelta(seconds=error.retry_after), _MAX_RETRY_AFTER)
        subscription.next_at = uow.now + max(RETRY_DELAYS[subscription.failures - 1], requested_delay)
    elif subscription.reported_failure != cause:
        subscription.reported_failure = cause
        _notify(uow, subscription, failed=True)


def next_refresh(subscription: Subscription, last: dt.datetime) -> dt.datetime | None:
    """Return when the schedule asks for the next refresh."""
    return last + dt.timedelta(days=subscription.interval_days) if subscription.interval_days else None


def sync_decisions(uow: UnitOfWork, subscription: Subscription) -> list[SubscribedTable]:
    """Copy the owner's decisions and answers from the imports, which expire, and return the tables."""
    statuses = table_statuses(uow.session, subscription.id)[subscription.id]
    for status in statuses:
        status.table.state = status.state.value
        status.table.answers = answers_of(status).to_json()
        if status.is_expired:
            status.table.fingerprint = ""
    if not subscription.failure and all(status.state is not TableState.WAITING for status in statuses):
        dismiss_notice(uow, subscription)
    return [status.table for status in statuses]


def close_preview(uow: UnitOfWork, table: SubscribedTable, state: TableState) -> None:
    """Change a table's state, and delete its import unless that was applied."""
    if table.import_id is not None:
        uow.session.execute(delete(StoredImport).filter_by(id=table.import_id, state=ImportState.PREVIEW.value))
    table.state = state.value
    table.import_id = None


def dismiss_notice(uow: UnitOfWork, subscription: Subscription) -> None:
    """Mark the owner's latest notification as read."""
    SUBSCRIPTION_NOTIFIER.get().dismiss(uow, subscription.owner_id, _notice_key(subscription))


def _new_table(uow: UnitOfWork, subscription: Subscription, fetched: FetchedTable) -> SubscribedTable:
    table = SubscribedTable(subscription_id=subscription.id, resource=fetched.resource.id, name=fetched.resource.name)
    table.state = TableState.CURRENT.value
    uow.session.add(table)
    return table


def _failure_columns(error: CatalogueFailed | None) -> tuple[str, str]:
    return (error.failure.value, error.detail) if error else ("", "")


def _notice_key(subscription: Subscription) -> str:
    return f"subscription:{subscription.id}:{subscription.notices}"


def _notify(uow: UnitOfWork, subscription: Subscription, *, failed: bool) -> None:
    """Notify the owner, or the whole planning office if the owner has left it."""
    dismiss_notice(uow, subscription)
    subscription.notices += 1
    planners = possible_owners(uow.session, subscription.catalogue, uow.now)
    key = _notice_key(subscription)
    facts = {"subscription": subscription.id, "name": subscription.title, "failed": failed}
    # These facts say in which position and why the recipient is notified.
    facts |= {"group": planner_of(subscription.catalogue), "as": "concerned"}
    people = [subscription.owner_id] if subscription.owner_id in planners else planners
    SUBSCRIPTION_NOTIFIER.get().send(uow, people, key, facts)
