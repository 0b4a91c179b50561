"""Decides which edition of a plan its pages, exports and searches show.

While a plan is being written or corrected, that is the newest edition. During the national review and after it, it is
the submitted edition, and later changes to the working copy are shown only to a reader who asks for the draft.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import Document, Edition, Sending
from saanphaen.workflows.plans.records import EDITIONS
from saanphaen.workflows.plans.states import PAST_DRAFTING_STATES, EditionState

_SIGNED_NUMBER: Final = (
    select(Sending.edition_number)
    .where(Sending.document_id == Document.id, Sending.at <= Document.submitted_at)
    .order_by(Sending.id.desc())
    .limit(1)
    .correlate(Document)
    .scalar_subquery()
)


@dataclass(frozen=True, slots=True)
class ShownVersion:
    """The edition that a page shows. `submitted` and `draft` are set only if the reader can choose between them."""

    number: int  # 0 if the plan has no edition yet
    is_sealed: bool
    submitted: int | None = None  # the edition that was submitted
    draft: int | None = None  # the newer edition, which was not

    @property
    def sealed_number(self) -> int | None:
        """The edition's number, unless it can still change."""
        return self.number if self.is_sealed else None

    @property
    def is_unsent_draft(self) -> bool:
        """Whether this is the draft of a plan that has submitted another edition."""
        return self.number == self.draft

    @property
    def is_working_copy(self) -> bool:
        """Whether the working copy holds this edition's content, so that the page can offer to edit it."""
        return self.number != self.submitted


def choose_version(session: Session, document: Document, *, wants_draft: bool = False) -> ShownVersion:
    """Return the edition to show. A caller that passes `wants_draft` has checked that the reader may read drafts."""
    editions = EDITIONS.of(session, document.id)
    if not editions:
        return ShownVersion(0, is_sealed=False)
    newest = editions[-1]
    is_sealed = newest.state != EditionState.DRAFT
    has_choice = document.state in PAST_DRAFTING_STATES and len(editions) > 1
    submitted = last_submitted_number(session, document) if has_choice else None
    if submitted is None or submitted == newest.number:
        return ShownVersion(newest.number, is_sealed)
    if wants_draft:
        return ShownVersion(newest.number, is_sealed, submitted, newest.number)
    return ShownVersion(submitted, is_sealed=True, submitted=submitted, draft=newest.number)


def was_not_passed_over(edition: type[Edition]) -> ColumnElement[bool]:
    """Return the SQL condition that leaves out a sealed edition if its unit submitted an older one instead.

    Searches, which choose the editions of many plans in one statement, need it to agree with `choose_version`.
    """
    is_sealed_later = edition.sealed_at > Document.submitted_at
    return is_sealed_later | (edition.number <= func.coalesce(_SIGNED_NUMBER, edition.number))
