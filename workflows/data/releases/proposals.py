"""Releases measures (statistics) as open data, under the public names and units that their owner enters.

The terms of a release are its settings, such as the description, keywords and licence.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.data.errors import MeasureExists
from saanphaen.workflows.data.measures import (
    description_of,
    edit_measure,
    find_measure,
    lock_measure,
    validate_description,
)
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.releases.commands import release
from saanphaen.workflows.data.releases.description import ReleaseTerms
from saanphaen.workflows.data.releases.errors import ReleaseOutdated
from saanphaen.workflows.data.releases.kept_preview import KeptPreview
from saanphaen.workflows.data.releases.preview import ReleasePreview, counts_people, keyword_of, preview_release
from saanphaen.workflows.data.releases.queries import find_release


class ProposedRelease(NamedTuple):
    """A release that is not confirmed yet."""

    measure_id: int
    name: str
    unit: str
    terms: ReleaseTerms


def propose_release(
    session: Session, measure: Measure, name: str, unit: str, terms: ReleaseTerms
) -> tuple[ProposedRelease, ReleasePreview]:
    """Preview a release without storing anything.

    Terms that were derived from the old name or unit are updated to match the new ones.
    """
    renamed = validate_description(
        replace(description_of(measure), name=name, unit=measure.unit or unit), measure.catalogue
    )
    if (other := find_measure(session, measure.catalogue, renamed.name, renamed.unit)) and other.id != measure.id:
        raise MeasureExists(field="name", name=other.name)
    if renamed.name != measure.name:
        tags = (keyword_of(renamed.name) if tag == keyword_of(measure.name) else tag for tag in terms.tags)
        terms = replace(
            terms, notes=renamed.name if terms.notes == measure.name else terms.notes, keywords=", ".join(tags)
        )
    if not measure.unit and counts_people(renamed.unit):
        terms = replace(terms, hide_small=True)
    preview = preview_release(session, measure, terms, name=renamed.name, unit=renamed.unit)
    return ProposedRelease(measure.id, renamed.name, renamed.unit, terms), preview


def release_all(
    uow: UnitOfWork,
    proposals: Sequence[ProposedRelease],
    preview_hashes: Sequence[str],
    kept: KeptPreview | None = None,
) -> int:
    """Rename and release all the measures or none. `preview_hashes` identify the confirmed previews.

    Return how many were released. A measure whose release has the same content is skipped. `kept` is the preview of the
    first measure.
    """
    if len(preview_hashes) != len(proposals):
        raise ReleaseOutdated
    released_count = 0
    for proposal, sha256 in zip(proposals, preview_hashes, strict=True):
        measure = lock_measure(uow.session, proposal.measure_id, actor=uow.actor, now=uow.now)
        description = replace(description_of(measure), name=proposal.name, unit=proposal.unit)
        edit_measure(uow.session, measure.id, description, actor=uow.actor, now=uow.now)
        uow.session.flush()
        earlier = find_release(uow.session, measure.id)
        released_count += release(uow, measure.id, proposal.terms, preview_hash=sha256, kept=kept) is not earlier
    return released_count
