"""Describes the new rows of a list, and the projects and indicators that it lacks, to the rule that pairs them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cache
from typing import Final, cast

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.thai import comparison_key
from saanphaen.workflows.imports.codec import parse
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.pairing import Pair, Record, pair_records, replaced_places
from saanphaen.workflows.plans.content.imports.indicators import indicator_cells, listable_indicators
from saanphaen.workflows.plans.content.imports.lines import (
    MONEY,
    TOTAL,
    ListKind,
    ListRow,
    RowOutcome,
    Value,
    comparable_text,
)
from saanphaen.workflows.plans.content.imports.projects import project_cells
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Project
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher, matching_key
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare

_MAX_EARLIER_LISTS: Final = 50
_COMPARED_TEXTS: Final = ("objectives", "output")
"""Issues, sets, sources and the other texts of a brief are no evidence, because many projects share them."""

Cells = Mapping[str, Value]
EarlierLists = Callable[[], Iterable[Sequence[str]]]
"""Loads the uids of the objects in each list that was imported before, in the list's order."""


def load_earlier_lists(session: Session, document_id: int, content: Content) -> list[list[str]]:
    """Return the uids that a plan's latest list imports named, the latest import first."""
    lists = []
    for stored_keys in session.scalars(_earlier_imports(document_id).with_only_columns(StoredImport.item_keys)):
        uids = [uid for uid in parse(stored_keys or "[]") if uid in content.items]
        # Releases before 2.0.0 sorted the uids, so the plan's order stands in for the list's.
        lists.append(sorted(uids, key=content.index_by_uid.__getitem__) if uids == sorted(uids) else uids)
    return lists


def earlier_list_ids(session: Session, document_id: int) -> Sequence[int]:
    """Return the IDs of the imports that `load_earlier_lists` reads."""
    return session.scalars(_earlier_imports(document_id)).all()


def _earlier_imports(document_id: int) -> Select[int]:
    return (
        select(StoredImport.id)
        .filter_by(kind=ImportKind.CONTENT.value, scope=str(document_id), state=ImportState.APPLIED.value)
        .order_by(StoredImport.changed_at.desc(), StoredImport.id.desc())
        .limit(_MAX_EARLIER_LISTS)
    )


def pair_new_rows(
    outcomes: Sequence[tuple[ListRow, RowOutcome]],
    content: Content,
    share: OfficeShare | None,
    earlier_lists: EarlierLists,
    offices: OfficeAndAreaMatcher,
) -> tuple[dict[str, Cells], dict[str, Pair]]:
    """Return the cells of the objects that no row matches, and their pairs by the uid of the new row's outcome.

    Args:
        outcomes: The rows in the list's order, with their outcomes before any pairing.
        content: The plan.
        share: The part of the plan that the importing office may change, if an office imports.
        earlier_lists: The lists that were imported before. The one most like this list is its first version.
        offices: Recognises the spellings of one office.
    """
    listed = {outcome.uid: (row, outcome) for row, outcome in outcomes if outcome.uid}
    added = {uid: (row, outcome) for uid, (row, outcome) in listed.items() if outcome.adds_to(content)}
    new_projects = {uid: row for uid, (row, _outcome) in added.items() if row.kind is ListKind.PROJECTS}
    new_indicators = {
        uid: indicator_cells(cast("Item[Indicator]", outcome.items[0]))
        for uid, (row, outcome) in added.items()
        if row.kind is ListKind.INDICATORS
    }

    def is_gone(uid: str) -> bool:
        return uid not in listed and (share is None or share.has(content, uid))

    projects = content.every(Project) if new_projects else ()
    indicators = listable_indicators(content) if new_indicators else ()
    gone_projects = {item.uid: project_cells(content, item) for item in projects if is_gone(item.uid)}
    gone_indicators = {item.uid: indicator_cells(item) for item in indicators if is_gone(item.uid)}
    if not (gone_projects or gone_indicators):
        return {}, {}
    first_version = max(earlier_lists(), key=lambda uids: _overlap(listed, uids), default=())
    kept = listed.keys() & set(first_version)
    places = replaced_places(first_version, kept) | replaced_places(list(listed), kept)
    answers = {uid: row.same_as for uid, (row, _outcome) in added.items() if row.same_as is not None}
    pairs = pair_records(*_project_records(gone_projects, new_projects, places, offices), answers)
    pairs |= pair_records(
        _indicator_records(gone_indicators, places), _indicator_records(new_indicators, places), answers
    )
    return {**gone_projects, **gone_indicators}, pairs


def _project_records(
    gone: Mapping[str, Cells], new: Mapping[str, ListRow], places: Mapping[str, str], offices: OfficeAndAreaMatcher
) -> tuple[list[Record], list[Record]]:
    """Describe the gone projects and the new rows. `places` has the anchors of their places in the list."""
    office_key = cache(lambda typed: typed and (offices.office(typed) or comparison_key(typed)))
    text_key = cache(comparison_key)

    def describe(uid: str, cells: Cells, area: str | None = None) -> Record:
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

    return (
        [describe(uid, cells) for uid, cells in gone.items()],
        [describe(uid, row.cells, row.area) for uid, row in new.items()],
    )


def _indicator_records(indicators: Mapping[str, Cells], places: Mapping[str, str]) -> list[Record]:
    """Describe indicators. Many share their unit and their area, so the two together count as one value."""
    records = []
    for uid, cells in indicators.items():
        name = matching_key(str(cells["measure"]))
        area = comparison_key(str(cells["place"]))
        fields = {title: comparable_text(figure) for title, figure in cells.items() if figure and "." in title}
        fields["unit and area"] = f"{matching_key(str(cells['unit']))} in {area}"
        anchors = [f"{name} in {area}"]
        records.append(Record(uid, name, fields, [*anchors, places[uid]] if uid in places else anchors))
    return records


def _overlap(listed: Collection[str], earlier: Sequence[str]) -> float:
    """Return the share of two lists' objects that both have."""
    shared = sum(uid in listed for uid in earlier)
    return shared / (len(listed) + len(earlier) - shared)


def _amounts(cells: Cells) -> dict[str, str]:
    """Return a row's yearly amounts and their sum, or its total if it has none. Zero counts as no amount."""
    years = {title: amount for title, amount in cells.items() if amount and title.startswith(f"{MONEY}.")}
    total = sum(amount for amount in years.values() if isinstance(amount, int)) or cells.get(TOTAL)
    return {title: str(amount) for title, amount in (years | {TOTAL: total}).items() if amount}
