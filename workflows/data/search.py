"""Indexes and finds the measures (statistics) of the data catalogues for the global search."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.workflows.core.search.queries import ReadableEntries
from saanphaen.workflows.core.search.sources import Changes, IndexableEntry, IndexSource
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.organization.directory.search_scope import readable_units, unit_keywords

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def readable_measures(access: DataAccess) -> ReadableEntries:
    """Return the measures of all catalogues that the user reads."""
    catalogues = readable_units(access, access.may_read) if access.reads_all else access.catalogues
    return ReadableEntries("measure", list(catalogues))


def _index_entries(read: UnitOfWork, changes: Changes) -> Iterator[IndexableEntry]:
    for measure in read.session.scalars(select(Measure).where(Measure.id.in_(changes))):
        yield IndexableEntry(
            record=measure.id,
            category="measure",
            scope=measure.catalogue,
            title=measure.name,
            text=measure.meaning,
            keywords=f"{measure.unit} {unit_keywords(measure.catalogue)}",
        )


MEASURES: Final = IndexSource("measure", _index_entries)
