"""Finds subscriptions and the states of their tables.

A subscription regularly downloads a CKAN dataset for the statistics catalogue of a province or cluster. A changed table
waits as an import preview until someone applies or declines it.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Sequence
from typing import Final, NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.ids import MAX_ID
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.data.subscriptions.errors import SubscriptionNotFound
from saanphaen.workflows.data.subscriptions.models import SubscribedTable, Subscription, TableState
from saanphaen.workflows.imports.models import ImportState, StoredImport
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.structure.installation_scope import planner_of

_WITH_PREVIEW: Final = (
    select(SubscribedTable.subscription_id)
    .join(StoredImport, StoredImport.id == SubscribedTable.import_id)
    .where(SubscribedTable.state == TableState.WAITING.value, StoredImport.state == ImportState.PREVIEW.value)
)


class TableStatus(NamedTuple):
    """A table with its latest import, unless that has expired."""

    table: SubscribedTable
    stored_import: StoredImport | None

    @property
    def state(self) -> TableState:
        """The table's state, including what has happened in the import flow. An undone import counts as declined."""
        if self.stored_import is None or self.stored_import.is_preview:
            return TableState(self.table.state)
        return TableState.CURRENT if self.stored_import.state == ImportState.APPLIED else TableState.DECLINED

    @property
    def is_expired(self) -> bool:
        """Whether the preview was deleted before anyone decided on it."""
        return self.stored_import is None and self.state is TableState.WAITING


def managed_subscription(
    session: Session, subscription_id: int, access: DataAccess, *, lock: bool = False
) -> Subscription:
    """Return a subscription that the person manages, or raise `SubscriptionNotFound`."""
    query = select(Subscription).filter_by(id=min(subscription_id, MAX_ID))
    subscription = session.scalar(query.with_for_update().execution_options(populate_existing=True) if lock else query)
    if subscription is None or not access.may_manage(subscription.catalogue):
        raise SubscriptionNotFound
    return subscription


def subscription_of_preview(session: Session, import_id: int) -> Subscription | None:
    """Return the subscription that has downloaded a preview."""
    offering = _WITH_PREVIEW.where(StoredImport.id == import_id)
    return session.scalar(select(Subscription).where(Subscription.id.in_(offering)))


def list_subscriptions(session: Session, catalogue: str, *, offset: int, limit: int) -> Sequence[Subscription]:
    """Return one page of subscriptions, starting with those that need attention."""
    order = Subscription.id.not_in(_WITH_PREVIEW), Subscription.failure == "", Subscription.title, Subscription.id
    query = select(Subscription).filter_by(catalogue=catalogue).order_by(*order)
    return session.scalars(query.offset(offset).limit(limit)).all()


def count_subscriptions(session: Session, catalogue: str, *, waiting: bool = False) -> int:
    """Count a catalogue's subscriptions, or only those with changes to review."""
    query = select(func.count(Subscription.id)).filter_by(catalogue=catalogue)
    return session.scalar(query.where(Subscription.id.in_(_WITH_PREVIEW)) if waiting else query) or 0


def subscribed_datasets(session: Session, catalogue: str, site: str, datasets: Collection[str]) -> set[str]:
    """Return the ids in `datasets` to which a catalogue already subscribes on this site."""
    query = select(Subscription.dataset).filter_by(catalogue=catalogue, site=site)
    return set(session.scalars(query.where(Subscription.dataset.in_(datasets))))


def table_statuses(session: Session, *subscription_ids: int) -> defaultdict[int, list[TableStatus]]:
    """Return the tables of each subscription."""
    query = select(SubscribedTable, StoredImport).outerjoin(StoredImport, StoredImport.id == SubscribedTable.import_id)
    query = query.where(SubscribedTable.subscription_id.in_(subscription_ids)).order_by(SubscribedTable.id)
    tables = defaultdict(list)
    for table, stored in session.execute(query):
        tables[table.subscription_id].append(TableStatus(table, stored))
    return tables


def possible_owners(session: Session, catalogue: str, now: dt.datetime) -> list[str]:
    """Return the ids of the people who manage a catalogue."""
    return sorted({holder.person for holder in holders_of(session, planner_of(catalogue), now)})
