"""The form in which an area declares records for the search index."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

Changes = Mapping[int, set[str]]
"""The changed parts by the ID of their record. An empty part stands for the whole record."""


@dataclass(frozen=True, slots=True, kw_only=True)
class IndexableEntry:
    """The indexed data of a record, or of one part of it."""

    record: int
    category: str  # a query searches one category
    scope: str | int  # the unit, plan or file whose readers may find it
    part: str = ""
    kind: str = ""
    audience: str = ""  # set if only some readers of the scope may find it
    title: str = ""
    text: str = ""  # excerpts come from it
    keywords: str = ""  # searched, but not shown
    facts: Mapping[str, str | int] = field(default_factory=dict)  # shown, but not searched


@dataclass(frozen=True, slots=True)
class IndexSource:
    """Turns changed records into entries. Triggers queue the records under `name`."""

    name: str
    entries: Callable[[UnitOfWork, Changes], Iterable[IndexableEntry]]
    batch_size: int = 200  # changes in one transaction
