"""What others have done to the projects and indicators of an office since it began to write, from the log."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.plans.content.imports.lines import MONEY, TARGETS, VALUES
from workflows.plans.content.models import ContentChange
from workflows.plans.content.objects.codec import read
from workflows.plans.content.objects.kinds import Indicator, Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.ownership.budget_cuts import asked_by_year
from workflows.plans.content.ownership.office_shares import Share
from workflows.plans.content.storage.change_log import Entry, Log, does
from workflows.plans.content.storage.working_copy import Act
from workflows.plans.models import Document

_MOST_READ: Final = 2_000


@dataclass(slots=True)
class Done:
    """All that others did to one project or indicator, and the office has not changed since."""

    uid: str
    name: str
    at: dt.datetime  # last
    by: list[str] = field(default_factory=list)  # names, the latest first
    is_indicator: bool = False
    former_name: str = ""
    amounts: dict[tuple[int, str], tuple[int, int]] = field(default_factory=dict)  # satang, by year and activity
    figures: dict[str, tuple[Decimal | None, Decimal | None]] = field(default_factory=dict)  # before and after, by cell
    fields: set[str] = field(default_factory=set)  # of the project itself; `activities` for any of theirs
    is_removed: bool = False
    is_anothers: bool = False  # it stands in the plan, and is the office's no longer

    @property
    def satang(self) -> int:
        """How much more it asks for than before."""
        return sum(after - before for before, after in self.amounts.values())


def done_by_others(session: Session, document: Document, whole: Content, share: Share) -> list[Done]:
    """Return what was the office's and others have changed or removed, the latest first."""
    log, unit = ContentChange, share.office.unit
    here = log.document_id == document.id
    is_own = log.capacity.endswith(f"@{unit}") | log.capacity.contains(f"@{unit}#")
    began = session.scalar(select(func.min(log.id)).where(here, is_own))
    if began is None:
        return []
    project_of = {one.uid: uid for uid in share.projects for one in whole.within(uid)}
    measures = {one.uid: one.body.called for one in whole.every(Indicator) if share.has(whole, one.uid)}
    project_of |= {uid: uid for uid in measures}
    was_named = (log.field == "parties") & log.old.contains(f'"{unit}"')
    lines, theirs = Log(session, document.id), (log.id > began) & ~is_own & (log.field != "answers")
    concerns = log.uid.in_(project_of) | does(Act.REMOVED) | was_named
    rows = lines.latest(theirs, ~does(Act.MOVED), concerns, most=_MOST_READ)
    removed = {row.uid: row.old for row in rows if row.act is Act.REMOVED}
    touched = {*share.projects, *(row.uid for row in rows)}
    names = {one.uid: one.body.name for one in whole.every(Project) if one.uid in touched} | measures
    for uid, entry in removed.items():
        if entry["kind"] == Kind.PROJECT:
            project = Item(uid=uid, parent=entry["parent"], body=read(Project, entry["body"]))
            names |= {uid: project.body.name} if share.owns(project) else {}
        elif entry["kind"] == Kind.INDICATOR and entry["parent"] in share.within:
            names[uid] = entry["body"].get("name", "")
        else:
            project_of[uid] = entry["parent"]
    since = is_own & log.uid.in_({row.uid for row in rows}) & ~does(Act.MOVED)
    own = lines.latest(since, most=_MOST_READ) if rows else ()
    found: dict[str, Done] = {}
    for row, cells in _standing(rows, own):
        if (uid := project_of.get(row.uid, row.uid)) in names:
            done = found.setdefault(uid, Done(uid, names[uid], row.at, is_removed=uid not in whole.items))
            done.is_indicator = uid in measures
            done.is_anothers = not done.is_removed and not share.has(whole, uid)
            done.fields.add(row.field if row.uid == uid else "activities")
            done.by += [row.by] if row.by and row.by not in done.by else []
            _note(done, row, cells)
    return list(found.values())


def _standing(others: Sequence[Entry], own: Sequence[Entry]) -> Iterator[tuple[Entry, set[int | str]]]:
    """Yield what others did, the latest first, with the cells of it that the office has not written since."""
    owns = {row.id for row in own}
    written: set[tuple[str, int | str]] = set()  # of an object: a cell, a field, or nothing for all of it
    for row in sorted((*others, *own), key=lambda one: -one.id):
        before, after = map(_cells, row.said)
        cells = {cell for cell in before.keys() | after.keys() if before.get(cell) != after.get(cell)}
        touched = cells if cells and row.field else {row.field}
        if row.id in owns:
            written |= {(row.uid, one) for one in touched}
        elif (row.uid, "") not in written and any((row.uid, one) not in written for one in touched):
            yield row, {cell for cell in cells if (row.uid, cell) not in written}


def _note(done: Done, row: Entry, cells: Collection[int | str]) -> None:
    """Add some cells of an entry that is older than those noted so far."""
    old, new = row.said
    asked, asks = asked_by_year(old.get(MONEY)), asked_by_year(new.get(MONEY))
    for year in (one for one in cells if isinstance(one, int)):
        done.amounts[year, row.uid] = (asked[year], done.amounts.get((year, row.uid), (0, asks[year]))[1])
    if row.uid != done.uid:
        return
    if row.field == "name":
        done.former_name = old["name"] or ""
    before, after = _figures(old), _figures(new)
    for cell in (one for one in cells if isinstance(one, str)):
        done.figures[cell] = (before.get(cell), done.figures.get(cell, (None, after.get(cell)))[1])


def _cells(body: Mapping[str, Any]) -> dict[int | str, object]:
    return dict((*asked_by_year(body.get(MONEY)).items(), *_figures(body).items()))


def _figures(body: Mapping[str, Any]) -> dict[str, Decimal]:
    return {
        f"{row}.{one['year']}": Decimal(str(one[name]))
        for one in body.get(VALUES) or ()
        for row, name in ((VALUES, "actual"), (TARGETS, "target"))
        if one.get(name) is not None
    }
