"""The scheduled job that creates anchors, which are signed checkpoints of the audit log's hash chains.

Every worker can run the job, but only one creates each anchor.
"""

from __future__ import annotations

import datetime as dt
import logging

from sqlalchemy.orm import Session

from saanphaen.engine import SigningKey, UnitOfWork
from saanphaen.web.administration.audit.anchors.latest import has_unanchored_entries, latest_anchor_at
from saanphaen.web.administration.audit.anchors.signing_record import SigningRecord

log = logging.getLogger(__name__)


class Anchoring:
    """Anchors the hash chains that have changed, waiting at least `every` after the previous anchor."""

    def __init__(self, key: SigningKey, *, every: dt.timedelta, record: SigningRecord | None = None) -> None:
        self._record = record
        self._key = key
        self._every = every

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the next anchor is due, or None if there is nothing to anchor."""
        if not has_unanchored_entries(session):
            return None
        latest = latest_anchor_at(session)
        return dt.datetime.min.replace(tzinfo=dt.UTC) if latest is None else latest + self._every

    def run(self, uow: UnitOfWork) -> int:
        """Create an anchor if one is due, or several if the changed chains do not fit into one."""
        due = self.earliest(uow.session)
        if due is None or due > uow.now:
            return 0
        while (signed := uow.anchors.take(self._key)) is not None:
            if self._record is not None:
                self._record.add([signed])  # before the commit, so that a crash cannot leave an anchor unlisted
            anchor = signed.anchor
            log.info("anchor_made", extra={"sequence": anchor.sequence, "count": len(anchor.chains)})
            if anchor.complete:
                break
        return 1
