"""Describes the new rows of a project list, and the projects that the list lacks, to the rule that pairs them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cache
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.thai import comparison_key
from saanphaen.workflows.imports.codec import parse
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.pairing import Pair, Record, pair_records, replaced_places
from saanphaen.workflows.plans.content.imports.lines import MONEY, TOTAL, ListRow, Value
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher, matching_key
from saanphaen.workflows.plans.content.objects.tree import Content

_MAX_EARLIER_LISTS: Final = 50
_COMPARED_TEXTS: Final = ("objectives", "output")
"""Issues, sets, sources and the other texts of a brief are no evidence, because many projects share them."""

EarlierLists = Callable[[], Iterable[Sequence[str]]]
"""Loads the uids of the objects in each list that was imported before, in the list's order."""


def load_earlier_lists(session: Session, document_id: int, content: Content) -> list[list[str]]:
    """Return the uids that a plan's latest list imports named, the latest import first."""
    query = (
        select(StoredImport.item_keys)
        .filter_by(kind=ImportKind.CONTENT.value, scope=str(document_id), state=ImportState.APPLIED.value)
        .order_by(StoredImport.changed_at.desc(), StoredImport.id.desc())
        .limit(_MAX_EARLIER_LISTS)
    )
    lists = []
    for stored_keys in session.scalars(query):
        uids = [uid for uid in parse(stored_keys or "[]") if uid in content.items]
        # Releases before 2.0.0 sorted the uids, so the plan's order stands in for the list's.
        lists.append(sorted(uids, key=content.index_by_uid.__getitem__) if uids == sorted(uids) else uids)
    return lists


def pair_projects(
    new_rows: Mapping[str, ListRow],
    gone: Mapping[str, Mapping[str, Value]],
    *,
    listed_uids: Sequence[str],
    earlier_lists: Iterable[Sequence[str]],
    offices: OfficeAndAreaMatcher,
) -> dict[str, Pair]:
    """Return the pairs of a list by the uid that their row would get as a new project.

    Args:
        new_rows: The rows that match no project, by that uid.
        gone: The cells of the projects that no row matches, by their uids.
        listed_uids: The uids of all rows in the list's order.
        earlier_lists: The lists that were imported before. The one most like this list is its first version.
        offices: Recognises the spellings of one office.
    """
    listed = set(listed_uids)
    first_version = max(earlier_lists, key=lambda uids: _overlap(listed, uids), default=())
    kept = listed.intersection(first_version)
    places = replaced_places(first_version, kept) | replaced_places(listed_uids, kept)
    office_key = cache(lambda typed: typed and (offices.office(typed) or comparison_key(typed)))
    text_key = cache(comparison_key)

    def describe(uid: str, cells: Mapping[str, Value], area: str | None = None) -> Record:
        name = matching_key(str(cells["name"] or ""))
        office = office_key(str(cells.get("unit") or ""))
        fields = {"unit": office, "place": text_key(str(cells.get("place") or area or ""))}
        fields |= {title: text_key(str(text)) for title in _COMPARED_TEXTS if (text := cells.get(title))}
        # A project of the same name is asked about wherever it is, unless another office leads it.
        if uid in gone:
            anchors = [f"{name} of {office}", f"{name} of any office"]
        else:
            anchors = [f"{name} of {office}", f"{name} of "] if office else [f"{name} of any office"]
        return Record(uid, name, fields | _amounts(cells), [*anchors, places[uid]] if uid in places else anchors)

    return pair_records(
        [describe(uid, cells) for uid, cells in gone.items()],
        [describe(uid, row.cells, row.area) for uid, row in new_rows.items()],
        {uid: row.same_as for uid, row in new_rows.items() if row.same_as is not None},
    )


def _overlap(listed: Collection[str], earlier: Sequence[str]) -> float:
    """Return the share of two lists' objects that both have."""
    shared = sum(uid in listed for uid in earlier)
    return shared / (len(listed) + len(earlier) - shared)


def _amounts(cells: Mapping[str, Value]) -> dict[str, str]:
    """Return a row's yearly amounts and their sum, or its total if it has none. Zero counts as no amount."""
    years = {title: amount for title, amount in cells.items() if amount and title.startswith(f"{MONEY}.")}
    total = sum(amount for amount in years.values() if isinstance(amount, int)) or cells.get(TOTAL)
    return {title: str(amount) for title, amount in (years | {TOTAL: total}).items() if amount}
