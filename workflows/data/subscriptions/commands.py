"""The commands with which a planning office manages its subscriptions.

A subscription regularly downloads a dataset from a CKAN open-data portal for the statistics catalogue of a province or
cluster. Each changed table becomes an import preview, which the subscription's owner reviews.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final
from urllib.parse import quote

from sqlalchemy.dialects import postgresql, sqlite

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.data.errors import InvalidField
from saanphaen.workflows.data.permissions import access_of
from saanphaen.workflows.data.subscriptions.datasets import json_text
from saanphaen.workflows.data.subscriptions.job import SubscriptionRefresher
from saanphaen.workflows.data.subscriptions.models import SubscribedTable, Subscription, TableState
from saanphaen.workflows.data.subscriptions.queries import managed_subscription, possible_owners
from saanphaen.workflows.data.subscriptions.results import close_preview, dismiss_notice, next_refresh, sync_decisions
from saanphaen.workflows.data.subscriptions.urls import parse_address
from saanphaen.workflows.imports.errors import PreviewOutdated

INTERVALS: Final = (1, 7, 30, 0)  # days; 0 means only on request
DEFAULT_INTERVAL: Final = 7


def subscribe(uow: UnitOfWork, catalogue: str, address: str, titles: Mapping[str, str]) -> list[int]:
    """Subscribe to a site's datasets, given as titles by id. Return the new subscriptions, which refresh at once."""
    access_of(uow.session, uow.actor, uow.now).require_manage(catalogue)
    site = parse_address(address).site
    insert = sqlite.insert if uow.session.get_bind().dialect.name == "sqlite" else postgresql.insert
    shared = {"catalogue": catalogue, "site": site, "owner_id": uow.actor.id, "interval_days": DEFAULT_INTERVAL}
    added: list[int] = []
    for key, title in sorted(titles.items()):
        if not (dataset := json_text(key)):
            raise InvalidField(field="dataset")
        url = f"{site}/dataset/{quote(dataset, safe='')}"
        row = insert(Subscription).values(dataset=dataset, title=json_text(title) or dataset, url=url, **shared)
        added += uow.session.scalars(row.on_conflict_do_nothing().returning(Subscription.id))
    for subscription_id in added:
        SubscriptionRefresher.request(uow, subscription_id)
    return added


def refresh_now(uow: UnitOfWork, subscription_id: int) -> None:
    """Queue a refresh."""
    SubscriptionRefresher.request(uow, _load_subscription(uow, subscription_id, lock=False).id)


def configure(uow: UnitOfWork, subscription_id: int, *, interval_days: int, owner_id: str) -> bool:
    """Change the schedule and the owner. Return whether anything changed."""
    subscription = _load_subscription(uow, subscription_id)
    if interval_days not in INTERVALS:
        raise InvalidField(field="interval_days")
    if owner_id not in possible_owners(uow.session, subscription.catalogue, uow.now):
        raise InvalidField(field="owner")
    is_changed = (owner_id, interval_days) != (subscription.owner_id, subscription.interval_days)
    subscription.owner_id = owner_id
    if interval_days != subscription.interval_days:
        subscription.interval_days = interval_days
        subscription.next_at = next_refresh(subscription, subscription.checked_at or uow.now)
    return is_changed


def decline(uow: UnitOfWork, subscription_id: int, import_id: int) -> None:
    """Discard a preview. The same changes are not offered again."""
    subscription = _load_subscription(uow, subscription_id)
    waiting = {
        table.import_id: table for table in sync_decisions(uow, subscription) if table.state == TableState.WAITING
    }
    if import_id not in waiting:
        raise PreviewOutdated
    close_preview(uow, waiting[import_id], TableState.DECLINED)
    if len(waiting) == 1:
        dismiss_notice(uow, subscription)


def ignore_table(uow: UnitOfWork, subscription_id: int, table_id: int) -> None:
    """Stop downloading one table of a dataset."""
    close_preview(uow, _reset_table(uow, subscription_id, table_id), TableState.IGNORED)


def offer_again(uow: UnitOfWork, subscription_id: int, table_id: int) -> None:
    """Compare a declined or ignored table with the catalogue again."""
    close_preview(uow, _reset_table(uow, subscription_id, table_id), TableState.WAITING)


def unsubscribe(uow: UnitOfWork, subscription_id: int) -> str:
    """Delete a subscription with its previews, and return its catalogue. Imported values stay."""
    subscription = _load_subscription(uow, subscription_id)
    for table in sync_decisions(uow, subscription):
        close_preview(uow, table, TableState.IGNORED)
        uow.session.delete(table)
    uow.session.flush()
    dismiss_notice(uow, subscription)
    uow.session.delete(subscription)
    return subscription.catalogue


def _load_subscription(uow: UnitOfWork, subscription_id: int, *, lock: bool = True) -> Subscription:
    return managed_subscription(uow.session, subscription_id, access_of(uow.session, uow.actor, uow.now), lock=lock)


def _reset_table(uow: UnitOfWork, subscription_id: int, table_id: int) -> SubscribedTable:
    """Queue a refresh, and clear a table's hashes and failure so that it counts as never read."""
    refresh_now(uow, subscription_id)
    for table in sync_decisions(uow, _load_subscription(uow, subscription_id)):
        if table.id == table_id:
            table.sha256 = table.fingerprint = table.failure = ""
            return table
    raise PreviewOutdated
