"""The background job that refreshes a subscription, and the schedule that queues it.

A refresh downloads a dataset from a CKAN open-data portal, and offers each changed table as an import preview.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from functools import partial
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import ProcessEngine, UnitOfWork
from saanphaen.workflows.core.jobs.leases import Lease, Save
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.jobs.queue import Progress, QueueRunner
from saanphaen.workflows.data.subscriptions.ckan import Transport
from saanphaen.workflows.data.subscriptions.errors import CatalogueFailed, SubscriptionFailureCode
from saanphaen.workflows.data.subscriptions.fetching import fetch_dataset
from saanphaen.workflows.data.subscriptions.models import SubscribedTable, Subscription, TableState
from saanphaen.workflows.data.subscriptions.results import finish_refresh, next_refresh, save_refresh, sync_decisions
from saanphaen.workflows.imports.models import ImportState, StoredImport

_MAX_PER_POLL: Final = 50
_SYNC_RETRY_AFTER: Final = dt.timedelta(hours=1)
_SUBSCRIPTIONS_WITH_IMPORTED_PREVIEW: Final = (
    select(SubscribedTable.subscription_id)
    .join(StoredImport, StoredImport.id == SubscribedTable.import_id)
    .where(SubscribedTable.state == TableState.WAITING.value, StoredImport.state != ImportState.PREVIEW.value)
)


@dataclass(frozen=True, slots=True)
class RefreshSubscription:
    """The payload of the job."""

    subscription_id: int


class SubscriptionRefresher(QueueRunner[RefreshSubscription]):
    """Refreshes subscriptions, one at a time."""

    kind = "refresh_subscription"
    payload_type = RefreshSubscription

    def __init__(self, engine: ProcessEngine, transport: Transport) -> None:
        super().__init__(engine)
        self._transport = transport

    @classmethod
    def request(cls, uow: UnitOfWork, subscription_id: int) -> None:
        """Queue a refresh.

        Call this before locking the subscription, because a finishing job also locks its queue row first.
        """
        cls.enqueue(uow, RefreshSubscription(subscription_id), key=str(subscription_id))

    @classmethod
    def running(cls, session: Session, *subscription_ids: int) -> dict[int, QueuedJob]:
        """Return the jobs of these subscriptions that have not ended."""
        query = select(QueuedJob).filter_by(kind=cls.kind).where(QueuedJob.key.in_(map(str, subscription_ids)))
        return {int(job.key): job for job in session.scalars(query.where(QueuedJob.due_at.is_not(None)))}

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        self.queue_due(now)
        super().__call__(self._engine.clock.now())

    def queue_due(self, now: dt.datetime) -> None:
        """Queue the scheduled refreshes, and save the answers of the previews that were imported."""
        skipped = self._skipped()
        unscheduled = [item.subscription_id for item in skipped if isinstance(item, RefreshSubscription)]
        scheduled = select(Subscription.id).where(Subscription.next_at <= now, Subscription.id.not_in(unscheduled))
        just_failed = select(Subscription.id).where(
            Subscription.failure == SubscriptionFailureCode.INTERNAL.value,
            Subscription.checked_at > now - _SYNC_RETRY_AFTER,
        )
        previewed = _SUBSCRIPTIONS_WITH_IMPORTED_PREVIEW.where(
            SubscribedTable.subscription_id.not_in(just_failed),
            SubscribedTable.subscription_id.not_in([item[1] for item in skipped if isinstance(item, tuple)]),
        )
        with self._engine.reading() as read:
            due = set(read.session.scalars(scheduled.limit(_MAX_PER_POLL)))
            imported = set(read.session.scalars(previewed.limit(_MAX_PER_POLL)))
        for subscription_id in sorted(due | imported):
            with self._isolated(("previews", subscription_id), partial(self._record_sync_error, subscription_id)):
                self._sync(subscription_id)
            if subscription_id in due:
                with self._isolated(RefreshSubscription(subscription_id), partial(self._record_error, subscription_id)):
                    self._schedule(subscription_id, now)

    def _sync(self, subscription_id: int) -> None:
        with self._engine.unit_of_work() as uow:
            if subscription := _lock_subscription(uow, subscription_id):
                sync_decisions(uow, subscription)

    def _schedule(self, subscription_id: int, now: dt.datetime) -> None:
        with self._engine.unit_of_work() as uow:
            if not self.running(uow.session, subscription_id):
                self.request(uow, subscription_id)
            if subscription := _lock_subscription(uow, subscription_id):
                subscription.next_at = next_refresh(subscription, now)

    def _record_sync_error(self, subscription_id: int, error: Exception) -> None:
        """Report the failure, but keep the schedule, because no refresh has taken place."""
        with self._engine.unit_of_work() as uow:
            if subscription := _lock_subscription(uow, subscription_id):
                next_at = subscription.next_at
                _save_unexpected(subscription_id, error)(uow)
                subscription.next_at = next_at

    def _record_error(self, subscription_id: int, error: Exception) -> None:
        with self._engine.unit_of_work() as uow:
            _save_unexpected(subscription_id, error)(uow)

    @override
    def run(self, payload: RefreshSubscription, progress: Progress, /) -> Save:
        try:
            fetched = fetch_dataset(self._engine, self._transport, payload.subscription_id, progress)
        except CatalogueFailed as error:
            return _save_failure(payload.subscription_id, error)

        def save(uow: UnitOfWork) -> None:
            if fetched and (subscription := _lock_subscription(uow, payload.subscription_id)):
                save_refresh(uow, subscription, *fetched)

        return save

    @override
    def _fail(self, lease: Lease, error: Exception) -> None:
        with self._engine.reading() as read:
            subscription_id = int(read.session.get_one(QueuedJob, lease.job_id).key)
        self._finish(lease, _save_unexpected(subscription_id, error), error=type(error).__name__)


def _lock_subscription(uow: UnitOfWork, subscription_id: int) -> Subscription | None:
    return uow.session.get(Subscription, subscription_id, with_for_update=True)


def _save_unexpected(subscription_id: int, error: Exception) -> Save:
    return _save_failure(subscription_id, CatalogueFailed(SubscriptionFailureCode.INTERNAL, type(error).__name__))


def _save_failure(subscription_id: int, error: CatalogueFailed) -> Save:
    def save(uow: UnitOfWork) -> None:
        if subscription := _lock_subscription(uow, subscription_id):
            finish_refresh(uow, subscription, error)

    return save
