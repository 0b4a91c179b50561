"""Finds the cells that people edited after a list import, so that the next import keeps their edits.

A list is a spreadsheet of projects or indicators. A cell is named after its column, such as `name` or `money.2028`. In
a change log entry, `by_list` means that an import wrote it, and `said` holds its old and new values.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any, Final

from sqlalchemy import ColumnElement
from sqlalchemy.orm import Session

from saanphaen.workflows.imports.readers.kinds.projects.headings import POINT, STRATEGY
from saanphaen.workflows.plans.content.imports.lines import (
    ACTIVITIES,
    MONEY,
    TARGETS,
    TOTAL,
    VALUES,
    Doubt,
    ListRow,
    RowOutcome,
    comparable_text,
)
from saanphaen.workflows.plans.content.imports.strategies import STRATEGY_TREE
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.codec import from_plain
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from saanphaen.workflows.plans.content.objects.name_matching import is_link_target
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Part, Place, Stage
from saanphaen.workflows.plans.content.storage.change_log import Entry, Log
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction

_MAX_ENTRIES: Final = 5_000
_CELLS_BY_FIELD: Final = {"name": ("name", "measure"), "places": ("place", POINT), "stated_total": (TOTAL,)}


class ManualEdits:
    """Looks up manual edits in a plan's change log, in a fixed number of queries.

    It reads the history only of the objects that a person has touched, because imports write most of a long log.
    """

    def __init__(self, session: Session, document_id: int, content: Content) -> None:
        self._log = Log(session, document_id)
        self._content = content

    def editors_by_cell(self, uid: str) -> dict[str, str]:
        """Return the cells of a project or indicator that were last edited by hand, with each editor's name."""
        return {cell: entry.by for cell, entry in self._last_writes(uid).items() if not entry.by_list}

    def _last_writes(self, uid: str) -> dict[str, Entry]:
        """Return the latest log entry for each cell of an object, including the amounts of its activities."""
        entries = self._histories.get(uid, ())
        first_import_id = min((entry.id for entry in entries if entry.by_list), default=None)
        last: dict[str, Entry] = {}
        for entry in entries:
            is_added = entry.act is ChangeAction.ADDED and not entry.by_list
            # skip additions from before the first import
            if not is_added or (first_import_id is not None and entry.id > first_import_id):
                last = dict.fromkeys(_changed_cells(entry, is_part=entry.uid != uid), entry) | last
        return last

    def remover(self, uid: str) -> str | None:
        """Return the name of the person who removed an object, if anyone did."""
        return self._removers.get(uid)

    @cached_property
    def former_content(self) -> Content:
        """Renamed, moved or removed projects and renamed indicators, with their earlier names and places."""
        items: dict[str, Item[Body]] = {
            entry.uid: Item(uid=entry.uid, body=from_plain(Project, entry.old["body"]))
            for entry in self._removed
            if entry.old["kind"] == Kind.PROJECT and entry.uid not in self._content.items
        }
        for entry in self._entries(
            ContentChange.act == ChangeAction.CHANGED, ContentChange.field.in_(("name", "places"))
        ):
            item = items.get(entry.uid) or self._content.items.get(entry.uid)
            if item is None or not entry.old:
                continue
            if isinstance(item.body, Project) or (
                isinstance(item.body, Indicator) and (item.parent is None or is_link_target(self._content, item))
            ):
                old_value: Any = (
                    entry.old if entry.field == "name" else tuple(from_plain(Place, place) for place in entry.old)
                )
                items[entry.uid] = Item(uid=entry.uid, body=replace(item.body, **{entry.field: old_value}))
        return Content(self._content.frame, items.values())

    @cached_property
    def _removed(self) -> Sequence[Entry]:
        return self._entries(ContentChange.act == ChangeAction.REMOVED)

    @cached_property
    def _removers(self) -> dict[str, str]:
        return {entry.uid: entry.by for entry in reversed(self._removed)}

    @cached_property
    def _histories(self) -> dict[str, list[Entry]]:
        """The entries of each project or indicator that a person has touched, with its activities', latest first."""
        owners = {entry.uid: entry.old["parent"] for entry in self._removed if entry.old["kind"] == Kind.ACTIVITY}
        owners |= {activity.uid: activity.parent for activity in self._content.every(Activity)}
        owners |= {item.uid: item.uid for item in (*self._content.every(Project), *self._content.every(Indicator))}
        touched = {owners[uid] for uid in self._log.manually_changed_uids() if uid in owners}
        histories: defaultdict[str, list[Entry]] = defaultdict(list)
        for entry in self._log.of_objects([uid for uid, owner in owners.items() if owner in touched]):
            histories[owners[entry.uid]].append(entry)
        return histories

    def _entries(self, *conditions: ColumnElement[bool]) -> list[Entry]:
        return self._log.latest(*conditions, most=_MAX_ENTRIES)


def keep_manual_edits(
    row: ListRow, outcome: RowOutcome, edited: Mapping[str, str], recalculate: Callable[[ListRow], RowOutcome]
) -> RowOutcome:
    """Return a row's outcome without the manually edited cells, flagging each one that differs."""
    protected = outcome.changed & edited.keys()
    if not protected:
        return outcome
    dropped = set(protected)
    years = row.cells_by_year(MONEY).values()
    is_sum = row.cells.get(TOTAL) == sum(amount for amount in years if isinstance(amount, int))
    if (is_sum or TOTAL in edited) and any(name.startswith(f"{MONEY}.") for name in protected):
        dropped.add(TOTAL)
    cells = {name: value for name, value in row.cells.items() if name not in dropped}
    new_outcome = recalculate(replace(row, cells=cells, area=None if "place" in protected else row.area))
    protected |= dropped & edited.keys()
    differing = (
        name
        for name in protected & row.cells.keys()
        if comparable_text(row.cells[name]) != comparable_text(outcome.before.get(name))
    )
    new_outcome.doubts |= {name: (Doubt.EDITED, edited[name]) for name in sorted(differing)}
    return new_outcome


def _changed_cells(entry: Entry, *, is_part: bool) -> Collection[str]:
    """Return the list cells that a log entry changed. For an activity, these are the amounts and its own cell."""
    if entry.act is ChangeAction.MOVED:
        return ["set"] if not is_part and entry.old["parent"] != entry.new["parent"] else []
    old, new = entry.said
    fields = (old.keys() | new.keys()) & {MONEY, "typed"} if is_part else old.keys() | new.keys()
    sides = [
        {cell_and_value for field in fields for cell_and_value in _cell_values(field, side.get(field))}
        for side in (old, new)
    ]
    cells = {cell for cell, _value in sides[0] ^ sides[1]}
    return cells | {ACTIVITIES} if is_part else cells


def _cell_values(field: str, value: Any) -> Iterator[tuple[str, str]]:
    """Yield the name and value of each list cell that an object's field fills."""
    if field not in {"links", "alignments", "parties", "typed", MONEY, VALUES}:
        yield from ((cell, str(value)) for cell in _CELLS_BY_FIELD.get(field, (field,)) if value is not None)
        return
    for element in value or ():
        if field == "links":
            yield element["kind"], element.get("uid") or element.get("typed", "")
        elif field == "alignments" and element["tree"] == STRATEGY_TREE:
            yield STRATEGY, element["node"]
        elif field == "typed":
            yield element["field"], element["text"]
        elif field == VALUES:
            rows = ((VALUES, "actual"), (TARGETS, "target"))
            yield from ((f"{row}.{element['year']}", element[name]) for row, name in rows if name in element)
        elif field == MONEY and element.get("stage", Stage.ASKED) == Stage.ASKED:
            yield from ((f"{MONEY}.{element['year']}", str(element["satang"])), ("source", element.get("source", "")))
        elif field == "parties" and element.get("part", Part.LEADS) == Part.LEADS:
            yield "unit", element.get("unit") or element.get("name", "")
