"""Keeps the preview of a release for the transaction that publishes it, which then need not compute it again."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.releases.description import ReleaseTerms
from saanphaen.workflows.data.releases.models import Release
from saanphaen.workflows.data.releases.preview import ReleasePreview
from saanphaen.workflows.data.versions import last_batch_id
from saanphaen.workflows.organization.structure.register_version import RegisterVersion


class KeptPreview:
    """A preview of a measure under its present name and unit. Create it in the snapshot that made the preview."""

    def __init__(
        self, session: Session, measure: Measure, terms: ReleaseTerms, preview: ReleasePreview, now: dt.datetime
    ) -> None:
        self.preview = preview
        self._inputs = _inputs(session, measure, terms)
        self._register = RegisterVersion.of(session, now)  # The names of staff are masked.

    def holds(self, session: Session, measure: Measure, terms: ReleaseTerms, now: dt.datetime) -> bool:
        """Return whether a new preview would be the same."""
        return self._inputs == _inputs(session, measure, terms) and self._register.holds(session, now)


def _inputs(session: Session, measure: Measure, terms: ReleaseTerms) -> tuple[object, ...]:
    """Return the state of the whole catalogue, because other measures and their releases decide what is hidden."""
    catalogue = measure.catalogue
    measures = session.execute(select(Measure.__table__).where(Measure.catalogue == catalogue).order_by(Measure.id))
    last_release = session.scalar(select(func.max(Release.id)).where(Release.catalogue == catalogue))
    return measure.id, terms, measures.all(), last_release, last_batch_id(session, catalogue)
