"""Lists the changes that others made to an office's projects and indicators since its first edit.

An office's share is the part of a plan that it was assigned to write. A cell is one yearly number: an amount, keyed by
its year, or an indicator's figure, with a key such as `targets.2028`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.imports.lines import MONEY, TARGETS, VALUES
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.codec import from_plain
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.ownership.budget_cuts import asked_by_year
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.storage.change_log import Entry, Log, has_action
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction
from saanphaen.workflows.plans.models import Document

_MAX_ENTRIES: Final = 2_000


@dataclass(slots=True)
class ChangesByOthers:
    """Others' changes to one project or indicator that the office has not overwritten since."""

    uid: str
    name: str
    at: dt.datetime  # the time of the latest change
    editor_names: list[str] = field(default_factory=list)  # names, the latest first
    is_indicator: bool = False
    former_name: str = ""
    # Satang before and after, by year and activity.
    amounts: dict[tuple[int, str], tuple[int, int]] = field(default_factory=dict)
    figures: dict[str, tuple[Decimal | None, Decimal | None]] = field(default_factory=dict)  # before and after, by cell
    fields: set[str] = field(default_factory=set)  # changed fields; `activities` covers any activity
    is_removed: bool = False
    is_reassigned: bool = False  # still in the plan, but no longer in the office's share

    @property
    def satang(self) -> int:
        """The increase in the requested budget, in satang."""
        return sum(after - before for before, after in self.amounts.values())


def find_changes_by_others(
    session: Session, document: Document, content: Content, share: OfficeShare
) -> list[ChangesByOthers]:
    """Return the office's objects that others have changed or removed, the latest first."""
    log = ContentChange
    unit = share.office.unit
    in_plan = log.document_id == document.id
    # A capacity is the position in which a user acted: "role@unit", optionally followed by a "#" suffix.
    by_office = log.capacity.endswith(f"@{unit}") | log.capacity.contains(f"@{unit}#")
    first_edit_id = session.scalar(select(func.min(log.id)).where(in_plan, by_office))
    if first_edit_id is None:
        return []
    project_of = {item.uid: uid for uid in share.projects for item in content.subtree(uid)}
    indicator_names = {
        item.uid: item.body.display_name for item in content.every(Indicator) if share.has(content, item.uid)
    }
    project_of |= {uid: uid for uid in indicator_names}
    office_was_named = (log.field == "parties") & log.old.contains(f'"{unit}"')
    change_log = Log(session, document.id)
    by_others = (log.id > first_edit_id) & ~by_office & (log.field != "answers")
    is_relevant = log.uid.in_(project_of) | has_action(ChangeAction.REMOVED) | office_was_named
    rows = change_log.latest(by_others, ~has_action(ChangeAction.MOVED), is_relevant, most=_MAX_ENTRIES)
    removed = {row.uid: row.old for row in rows if row.act is ChangeAction.REMOVED}
    touched = {*share.projects, *(row.uid for row in rows)}
    names = {item.uid: item.body.name for item in content.every(Project) if item.uid in touched} | indicator_names
    for uid, entry in removed.items():
        if entry["kind"] == Kind.PROJECT:
            project = Item(uid=uid, parent=entry["parent"], body=from_plain(Project, entry["body"]))
            if share.owns(project):
                names[uid] = project.body.name
        elif entry["kind"] == Kind.INDICATOR and entry["parent"] in share.subtree_uids:
            names[uid] = entry["body"].get("name", "")
        else:
            project_of[uid] = entry["parent"]
    is_office_edit = by_office & log.uid.in_({row.uid for row in rows}) & ~has_action(ChangeAction.MOVED)
    office_entries = change_log.latest(is_office_edit, most=_MAX_ENTRIES) if rows else ()
    summaries: dict[str, ChangesByOthers] = {}
    for row, cells in _not_overwritten(rows, office_entries):
        if (uid := project_of.get(row.uid, row.uid)) in names:
            summary = summaries.setdefault(
                uid, ChangesByOthers(uid, names[uid], row.at, is_removed=uid not in content.items)
            )
            summary.is_indicator = uid in indicator_names
            summary.is_reassigned = not summary.is_removed and not share.has(content, uid)
            summary.fields.add(row.field if row.uid == uid else "activities")
            if row.by and row.by not in summary.editor_names:
                summary.editor_names.append(row.by)
            _add_to_summary(summary, row, cells)
    return list(summaries.values())


def _not_overwritten(
    other_entries: Sequence[Entry], office_entries: Sequence[Entry]
) -> Iterator[tuple[Entry, set[int | str]]]:
    """Yield others' log entries, the latest first, each with the cells that the office has not changed since."""
    office_entry_ids = {row.id for row in office_entries}
    # an object's ID with a cell, a field, or "" for the whole object
    overwritten: set[tuple[str, int | str]] = set()
    for row in sorted((*other_entries, *office_entries), key=lambda entry: -entry.id):
        # `said` is the pair of an entry's old and new field values.
        before, after = map(_cells, row.said)
        cells = {cell for cell in before.keys() | after.keys() if before.get(cell) != after.get(cell)}
        touched = cells if cells and row.field else {row.field}
        if row.id in office_entry_ids:
            overwritten |= {(row.uid, key) for key in touched}
        elif (row.uid, "") not in overwritten and any((row.uid, key) not in overwritten for key in touched):
            yield row, {cell for cell in cells if (row.uid, cell) not in overwritten}


def _add_to_summary(summary: ChangesByOthers, row: Entry, cells: Collection[int | str]) -> None:
    """Add some cells of a log entry to a summary. Entries must be added from the latest to the oldest."""
    old, new = row.said
    old_amounts = asked_by_year(old.get(MONEY))
    new_amounts = asked_by_year(new.get(MONEY))
    for year in (key for key in cells if isinstance(key, int)):
        summary.amounts[year, row.uid] = (
            old_amounts[year],
            summary.amounts.get((year, row.uid), (0, new_amounts[year]))[1],
        )
    if row.uid != summary.uid:
        return
    if row.field == "name":
        summary.former_name = old["name"] or ""
    before = _figures(old)
    after = _figures(new)
    for cell in (key for key in cells if isinstance(key, str)):
        summary.figures[cell] = (before.get(cell), summary.figures.get(cell, (None, after.get(cell)))[1])


def _cells(body: Mapping[str, Any]) -> dict[int | str, object]:
    return dict((*asked_by_year(body.get(MONEY)).items(), *_figures(body).items()))


def _figures(body: Mapping[str, Any]) -> dict[str, Decimal]:
    return {
        f"{row}.{yearly['year']}": Decimal(str(yearly[name]))
        for yearly in body.get(VALUES) or ()
        for row, name in ((VALUES, "actual"), (TARGETS, "target"))
        if yearly.get(name) is not None
    }
