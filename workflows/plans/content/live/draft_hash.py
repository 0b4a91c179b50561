"""Updates the hash of a draft when the statistics in its charts and tables (live blocks) are published.

A page that was opened before such a release then cannot submit the changed draft unnoticed.
"""

from __future__ import annotations

import datetime as dt
import hashlib

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.sealing import LIVE_MARK, find_content_file, read_content_bytes
from saanphaen.workflows.plans.editions.lifecycle import last_edition, lock_edition, update_draft_hash
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import FINAL_STATES, EditionState


def follow_release(session: Session, catalogue: str, now: dt.datetime) -> None:
    """Update the drafts that may use a catalogue in which a measure was just released or withdrawn."""
    units = [catalogue, *provinces_overlapping(catalogue)]
    plans = select(Document).where(Document.unit.in_(units), Document.state.not_in(FINAL_STATES))
    for document in session.scalars(plans.order_by(Document.id).with_for_update(key_share=True)).all():
        if (edition := last_edition(session, document)) is not None:
            lock_edition(session, edition)
            if edition.state == EditionState.DRAFT and (file := find_content_file(session, edition)):
                refresh_draft(session, file, now)


def refresh_draft(session: Session, file: PlanFile, now: dt.datetime) -> None:
    """Hash a draft's content again if it has live blocks or results of decision tables. Its author stays the same."""
    chapters = select(ContentObject.uid).filter_by(document_id=file.document_id, kind=Kind.SECTION)
    is_live = session.scalar(chapters.where(ContentObject.body.contains(LIVE_MARK)).limit(1)) is not None
    if not is_live and not session.get_one(Document, file.document_id).is_action_plan:
        return
    file_bytes = read_content_bytes(session, file)
    if (sha256 := hashlib.sha256(file_bytes).hexdigest()) != file.sha256:
        file.sha256 = sha256
        file.size = len(file_bytes)
        file.copied = False
        session.flush()
        update_draft_hash(session, session.get_one(Edition, file.edition_id), now=now)
