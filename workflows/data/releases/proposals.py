"""Releases one or several measures under the names and units that their owner gives them for the public."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from sqlalchemy.orm import Session

from engine import UnitOfWork
from workflows.data.errors import MeasureExists
from workflows.data.measures import checked, description_of, edit_measure, find_measure, lock_measure
from workflows.data.models import Measure
from workflows.data.releases.commands import release
from workflows.data.releases.description import Terms
from workflows.data.releases.errors import ReleaseOutdated
from workflows.data.releases.preview import Preview, counts_people, keyword_of, preview_release


class Proposal(NamedTuple):
    """A release that is not confirmed yet."""

    measure_id: int
    name: str
    unit: str
    terms: Terms


def propose(session: Session, measure: Measure, name: str, unit: str, terms: Terms) -> tuple[Proposal, Preview]:
    """Preview a release without storing anything. Terms that were derived from the name or unit follow the new ones."""
    new = checked(replace(description_of(measure), name=name, unit=measure.unit or unit), measure.catalogue)
    if (other := find_measure(session, measure.catalogue, new.name, new.unit)) and other.id != measure.id:
        raise MeasureExists(field="name", name=other.name)
    if new.name != measure.name:
        tags = (keyword_of(new.name) if tag == keyword_of(measure.name) else tag for tag in terms.tags)
        terms = replace(terms, notes=new.name if terms.notes == measure.name else terms.notes, keywords=", ".join(tags))
    if not measure.unit and counts_people(new.unit):
        terms = replace(terms, hide_small=True)
    preview = preview_release(session, measure, terms, name=new.name, unit=new.unit)
    return Proposal(measure.id, new.name, new.unit, terms), preview


def release_all(uow: UnitOfWork, proposals: Sequence[Proposal], seen: Sequence[str]) -> None:
    """Rename and release all the measures or none. `seen` has the hash of each confirmed preview."""
    if len(seen) != len(proposals):
        raise ReleaseOutdated
    for one, sha256 in zip(proposals, seen, strict=True):
        measure = lock_measure(uow.session, one.measure_id, actor=uow.actor, now=uow.now)
        named = replace(description_of(measure), name=one.name, unit=one.unit)
        edit_measure(uow.session, measure.id, named, actor=uow.actor, now=uow.now)
        uow.session.flush()
        release(uow, measure.id, one.terms, seen=sha256)
