"""Who has changed which cells of a plan since a list wrote them, as its log tells; a list leaves these as they are."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any, Final

from sqlalchemy import ColumnElement
from sqlalchemy.orm import Session

from workflows.plans.content.imports.lines import MONEY, TARGETS, TOTAL, VALUES, Doubt, Line, Outcome, compared
from workflows.plans.content.models import ContentChange
from workflows.plans.content.objects.codec import read
from workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from workflows.plans.content.objects.name_matching import is_of_the_plan
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind, Part, Place, Stage
from workflows.plans.content.project_reader.headings import POINT
from workflows.plans.content.storage.change_log import Entry, Log
from workflows.plans.content.storage.working_copy import Act

_MOST_READ: Final = 5_000
_CELLS: Final = {"name": ("name", "measure"), "places": ("place", POINT), "stated_total": (TOTAL,)}


class Edits:
    """The log of one plan, read only for objects that a list would change."""

    def __init__(self, session: Session, document_id: int, content: Content) -> None:
        self._log, self._content = Log(session, document_id), content

    def of(self, uid: str) -> dict[str, str]:
        """Return the cells of a project or indicator that a person has written last, each with their name."""
        return {cell: entry.by for cell, entry in self._last_writes(uid).items() if not entry.by_list}

    def shifted_years(self, line: Line, outcome: Outcome) -> list[str]:
        """Return the years that a line lacks and whose money may count twice if the whole line is imported."""
        had = {
            name: one for name, one in outcome.before.items() if name.startswith(f"{MONEY}.") and isinstance(one, int)
        }
        absent = [name for name, amount in had.items() if amount and name not in line.cells]
        changed = ((name, line.cells.get(name)) for name in outcome.changed if name.startswith(f"{MONEY}."))
        raised = [name for name, new in changed if isinstance(new, int) and new > had.get(name, 0)]
        last = self._last_writes(outcome.uid) if absent and raised else {}
        restores = any(name in last and not (last[name].by_list and had.get(name)) for name in raised)
        return [name for name in absent if restores and name in last]

    def _last_writes(self, uid: str) -> dict[str, Entry]:
        parts = {one.uid for one in self._content.parts(uid, Activity)}
        parts |= {one.uid for one in self._removed if one.old["parent"] == uid and one.old["kind"] == Kind.ACTIVITY}
        entries = self._entries(ContentChange.uid.in_([uid, *parts]))
        listed = min((one.id for one in entries if one.by_list), default=None)
        last: dict[str, Entry] = {}
        for entry in entries:
            is_added = entry.act is Act.ADDED and not entry.by_list
            if not is_added or (listed is not None and entry.id > listed):  # else it came with its project
                last = dict.fromkeys(_cells(entry, is_part=entry.uid != uid), entry) | last
        return last

    def remover(self, uid: str) -> str | None:
        """Return who has removed an object."""
        return next((one.by for one in self._removed if one.uid == uid), None)

    @cached_property
    def former(self) -> Content:
        """Renamed, moved or removed projects and renamed indicators, with their earlier names and places."""
        items: dict[str, Item[Body]] = {
            one.uid: Item(uid=one.uid, body=read(Project, one.old["body"]))
            for one in self._removed
            if one.old["kind"] == Kind.PROJECT and one.uid not in self._content.items
        }
        for one in self._entries(ContentChange.act == Act.CHANGED, ContentChange.field.in_(("name", "places"))):
            item = items.get(one.uid) or self._content.items.get(one.uid)
            if item is None or not one.old:
                continue
            if isinstance(item.body, Project) or (
                isinstance(item.body, Indicator) and (item.parent is None or is_of_the_plan(self._content, item))
            ):
                was: Any = one.old if one.field == "name" else tuple(read(Place, its) for its in one.old)
                items[one.uid] = Item(uid=one.uid, body=replace(item.body, **{one.field: was}))
        return Content(self._content.frame, items.values())

    @cached_property
    def _removed(self) -> Sequence[Entry]:
        return self._entries(ContentChange.act == Act.REMOVED)

    def _entries(self, *only: ColumnElement[bool]) -> list[Entry]:
        return self._log.latest(*only, most=_MOST_READ)


def sparing(line: Line, outcome: Outcome, edited: Mapping[str, str], anew: Callable[[Line], Outcome]) -> Outcome:
    """Return what a line does without the cells that somebody has changed; each that differs is a doubt."""
    held = outcome.changed & edited.keys()
    if not held:
        return outcome
    dropped, years = set(held), line.of_years(MONEY).values()
    is_sum = line.cells.get(TOTAL) == sum(one for one in years if isinstance(one, int))
    if (is_sum or TOTAL in edited) and any(name.startswith(f"{MONEY}.") for name in held):
        dropped.add(TOTAL)
    cells = {name: value for name, value in line.cells.items() if name not in dropped}
    spared = anew(replace(line, cells=cells, area=None if "place" in held else line.area))
    held |= dropped & edited.keys()
    others = (
        name for name in held & line.cells.keys() if compared(line.cells[name]) != compared(outcome.before.get(name))
    )
    spared.doubts |= {name: (Doubt.EDITED, edited[name]) for name in sorted(others)}
    return spared


def _cells(entry: Entry, *, is_part: bool) -> Collection[str]:
    """Return the cells of a line that an entry has changed; of an activity a list has only the money."""
    if entry.act is Act.MOVED:
        return ["set"] if not is_part and entry.old["parent"] != entry.new["parent"] else []
    old, new = entry.said
    fields = (old.keys() | new.keys()) & {MONEY, "typed"} if is_part else old.keys() | new.keys()
    sides = [{said for field in fields for said in _said(field, side.get(field))} for side in (old, new)]
    return {cell for cell, _value in sides[0] ^ sides[1]}


def _said(field: str, value: Any) -> Iterator[tuple[str, str]]:
    """Yield the cells in which a field of an object stands, each with what it puts there."""
    if field not in {"links", "parties", "typed", MONEY, VALUES}:
        yield from ((cell, str(value)) for cell in _CELLS.get(field, (field,)) if value is not None)
        return
    for one in value or ():
        if field == "links":
            yield one["kind"], one.get("uid") or one.get("typed", "")
        elif field == "typed":
            yield one["field"], one["text"]
        elif field == VALUES:
            rows = ((VALUES, "actual"), (TARGETS, "target"))
            yield from ((f"{row}.{one['year']}", one[name]) for row, name in rows if name in one)
        elif field == MONEY and one.get("stage", Stage.ASKED) == Stage.ASKED:
            yield from ((f"{MONEY}.{one['year']}", str(one["satang"])), ("source", one.get("source", "")))
        elif field == "parties" and one.get("part", Part.LEADS) == Part.LEADS:
            yield "unit", one.get("unit") or one.get("name", "")
