"""Notifies the person who asked for a migration of the cases that stayed on their version."""

from __future__ import annotations

import datetime as dt
from functools import partial

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.roles import ADMIN


class MigrationJob:
    """Processes migration batches, and sends one notification for each that leaves cases behind.

    Undoing a batch notifies nobody, because it is meant to skip the cases that have moved on.
    """

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the oldest unfinished batch was requested, or None if there is none."""
        return engine.BatchedMigrations().earliest(session)

    def run(self, uow: engine.UnitOfWork) -> int:
        """Process the next queued migration."""
        return uow.migration_batches.run_next(on_end=partial(_notify_requester, uow))


def _notify_requester(uow: engine.UnitOfWork, batch: engine.MigrationBatch) -> None:
    count = uow.migration_batches.count(batch.id).get(engine.MigrationState.STAYS, 0)
    if not count or batch.undoes is not None:
        return
    source = uow.deployments.get(batch.source)
    name = source.name or source.key
    notice = Notice(
        person_id=batch.asked_by,
        kind=MessageKind.NOT_MIGRATED,
        key=f"migration:{batch.id}:ended",
        facts={"batch": batch.id, "definition": source.id, "name": name, "count": count, "group": ADMIN},
    )
    notify(uow.session, [notice], now=uow.now)
