"""Alerts administrators to a broken seal, which a reader or the worker's daily check has detected.

A seal is broken if the stored content of a submitted edition, or one of its images, is missing or does not match its
hash.
"""

from __future__ import annotations

import datetime as dt
import logging
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import DatabaseUnavailable
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.approvals.notices import approvers
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.content.storage.images import find_content_or_image_damage
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import FINAL_STATES, EditionState, FileRole

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork

log = logging.getLogger(__name__)
CHECK_INTERVAL: Final = dt.timedelta(days=1)
_BATCH_SIZE: Final = 20


def notify_broken_seal(uow: UnitOfWork, file_id: int) -> None:
    """Notify the administrators of a damaged content file, at most once a day."""
    file = uow.session.get_one(PlanFile, file_id)
    plan = uow.session.get_one(Document, file.document_id)
    edition = uow.session.get_one(Edition, file.edition_id)
    facts = {"seal": file.sha256, "edition": edition.number, "business_key": plan.plan_key, "as": "concerned"}
    key = f"seal:{edition.id}:{uow.now:%Y-%m-%d}"
    notices = [
        Notice(person_id=person_id, kind=MessageKind.STUCK, key=key, facts={**facts, "group": ADMIN}, urgent=True)
        for person_id in sorted(approvers(uow.session, uow.now))
    ]
    notify(uow.session, notices, now=uow.now)


class SealWatch:
    """Checks the sealed content of active plans. The worker calls it after each poll to check one batch."""

    def __init__(self, engine: ProcessEngine, store: FileStore | None = None) -> None:
        self._store = store
        self._engine = engine
        self._round_ended_at: dt.datetime | None = None
        self._last_file_id = 0

    def __call__(self, now: dt.datetime) -> None:
        """Continue the current round, or start one if a day has passed or the clock was set back."""
        if self._round_ended_at is not None and self._round_ended_at <= now < self._round_ended_at + CHECK_INTERVAL:
            return
        try:
            self._last_file_id = self._check_batch()
        except DatabaseUnavailable:  # The worker reports the outage. The next poll resumes here.
            return
        self._round_ended_at = None if self._last_file_id else now

    def _check_batch(self) -> int:
        """Check the next batch, and return the id of its last file, or 0 if the round is complete."""
        query = (
            select(PlanFile.id, PlanFile.sha256)
            .join(Edition, Edition.id == PlanFile.edition_id)
            .join(Document, Document.id == PlanFile.document_id)
            .where(PlanFile.id > self._last_file_id, PlanFile.role == FileRole.CONTENT)
            .where(Edition.state != EditionState.DRAFT, Document.state.not_in(sorted(FINAL_STATES)))
        )
        with self._engine.reading() as read:
            files = read.session.execute(query.order_by(PlanFile.id).limit(_BATCH_SIZE)).all()
            broken = [
                file
                for file in files
                if find_content_or_image_damage(read.session, self._store, file.sha256) is not None
            ]
        for file in broken:
            log.error("seal_broken", extra={"sha256": file.sha256})
            with self._engine.unit_of_work() as uow:
                notify_broken_seal(uow, file.id)
        return files[-1].id if len(files) == _BATCH_SIZE else 0
