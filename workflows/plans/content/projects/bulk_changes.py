"""Previews and applies one change to many projects of a plan.

`share` is the part of the plan that an office may edit. It is None for the plan's own writers.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from enum import Enum, auto
from fractions import Fraction
from typing import TYPE_CHECKING, TypeVar

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.core.numbers import format_plain
from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Issue, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.lead_offices import reassign_lead_offices
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Party, Stage
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.projects.amounts import (
    Activities,
    requested_amounts,
    requested_total,
    rounded,
    with_stated_total,
    with_totals,
)
from saanphaen.workflows.plans.content.projects.batches import ProjectBatch, SavedStep

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

B = TypeVar("B", Project, Activity)


@dataclass(frozen=True, slots=True)
class ScaleAmounts:
    """Raise the requested money, or cut it by a negative percentage. Each project's yearly total is rounded once."""

    percent: Decimal
    step: int = 1  # totals are rounded to a multiple of this many satang
    year: int | None = None  # None means every year


@dataclass(frozen=True, slots=True)
class Shift:
    """Move the requested money and the period. Money that leaves the plan's years is kept in its new year."""

    years: int


@dataclass(frozen=True, slots=True)
class MoveToIssue:
    """Replace the development issue. Guidelines and indicators stay linked."""

    uid: str


@dataclass(frozen=True, slots=True)
class MoveToSet:
    """Put the projects into a set, or into none."""

    uid: str | None


@dataclass(frozen=True, slots=True)
class Reassign:
    """Put another office in charge."""

    office: Party


Change = ScaleAmounts | Shift | MoveToIssue | MoveToSet | Reassign


class NotApplied(Enum):
    """Why a confirmed change wrote nothing."""

    ALREADY_DONE = auto()
    STALE = auto()


@dataclass(frozen=True, slots=True)
class BulkChangePreview:
    """The calculated effect of a change that has not been saved yet."""

    before: Content
    after: Content
    selected: Sequence[str]
    changed: Sequence[str]  # the selected projects that differ afterwards
    token: str  # identifies the change, its starting point and its result


def preview(content: Content, share: OfficeShare | None, uids: Collection[str], change: Change) -> BulkChangePreview:
    """Calculate the effect of a change on the selected projects.

    Projects that do not exist are ignored. An office can change only its own projects.

    Raises:
        NotAuthorized: An office tries to reassign projects or to move them between sets.
        ContentRefused: The plan has no such issue or set.
    """
    _validate_change(content, share, change)
    allowed_uids = set(uids) & share.projects if share else set(uids)
    projects = [project for project in content.every(Project) if project.uid in allowed_uids]
    items = dict(content.items)
    changed = []
    for old_project in projects:
        project, activities = _apply_to_project(old_project, content.parts(old_project.uid, Activity), change)
        new_objects: list[Item[Body]] = [share.kept_in_share(project, activities) if share else project]
        new_objects += activities
        if any(new_object != items[new_object.uid] for new_object in new_objects):
            changed.append(old_project.uid)
            items.update((new_object.uid, new_object) for new_object in new_objects)
    after = Content(content.frame, items.values())
    selected = [project.uid for project in projects]
    start_hash = _hash(
        change, [(part.uid, part.parent, part.revision) for uid in selected for part in content.subtree(uid)]
    )
    return BulkChangePreview(content, after, selected, changed, f"{start_hash}.{_hash_projects(after, selected)}")


def apply(uow: UnitOfWork, plan_key: str, uids: Collection[str], change: Change, token: str) -> SavedStep | NotApplied:
    """Apply a change if its projects are unchanged since the preview that produced `token`."""
    batch = ProjectBatch(uow, plan_key)
    current = preview(batch.content, batch.share, uids, change)
    if current.token == token:
        changed_objects = (part for uid in current.changed for part in current.after.subtree(uid))
        return (
            batch.write(changed_objects, {**_describe_change(change), "projects": len(current.changed)})
            or NotApplied.ALREADY_DONE
        )
    is_done = token.partition(".")[2] == _hash_projects(current.before, current.selected)
    return NotApplied.ALREADY_DONE if is_done else NotApplied.STALE


def _describe_change(change: Change) -> dict[str, object]:
    """Return the details that identify the change in the change log."""
    match change:
        case ScaleAmounts(percent, _, year):
            return {"change": "cut" if percent < 0 else "raise", "percent": format_plain(abs(percent)), "year": year}
        case Shift(years):
            return {"change": "later" if years > 0 else "earlier"}
    return {"change": {MoveToIssue: "to_issue", MoveToSet: "to_set", Reassign: "to_office"}[type(change)]}


def _validate_change(content: Content, share: OfficeShare | None, change: Change) -> None:
    if share is not None and isinstance(change, Reassign | MoveToSet):
        raise NotAuthorized("Expected one of the plan's writers, but got an office.", act="write_content")
    if isinstance(change, MoveToIssue | MoveToSet) and change.uid is not None:
        kind = Issue.kind if isinstance(change, MoveToIssue) else ProjectSet.kind
        if change.uid not in content.items or content.items[change.uid].body.kind is not kind:
            raise ContentRefused(f"Expected a {kind} of this plan, but got {change.uid!r}.", field=kind)


def _apply_to_project(
    project: Item[Project], activities: Activities, change: Change
) -> tuple[Item[Project], Activities]:
    body = project.body
    match change:
        case ScaleAmounts():
            scaled = _scale_activities(activities, change)
            body = with_stated_total(body, activities, scaled)
            activities = scaled
        case Shift(years):
            first, last = (year and year + years for year in (body.first_year, body.last_year))
            body = replace(_shift_unreadable_amounts(body, years), first_year=first, last_year=last)
            activities = [replace(activity, body=_shift_activity(activity.body, years)) for activity in activities]
        case MoveToIssue(uid) if [link.uid for link in body.links if link.kind is Kind.ISSUE] != [uid]:
            other_links = (link for link in body.links if link.kind is not Kind.ISSUE)
            issue_link = next((link for link in body.links if link.uid == uid), Link(kind=Kind.ISSUE, uid=uid))
            body = replace(body, links=(*other_links, issue_link))
        case MoveToSet(parent):
            project = replace(project, parent=parent)
        case Reassign(office):
            body, activities = reassign_lead_offices(body, activities, [office])
    return replace(project, body=body), activities


def _scale_activities(activities: Activities, change: ScaleAmounts) -> Activities:
    """Scale each year's total and round it once, with halves rounding up. Amounts that are stored as text stay."""
    factor = 1 + Fraction(change.percent) / 100
    years = {amount.year for amount in requested_amounts(activities, change.year)}
    totals = {year: rounded(requested_total(activities, year) * factor, change.step) for year in years}
    return with_totals(activities, totals, change.step)


def _shift_activity(activity: Activity, years: int) -> Activity:
    money = (
        replace(amount, year=amount.year + years) if amount.stage is Stage.ASKED else amount
        for amount in activity.money
    )
    return replace(_shift_unreadable_amounts(activity, years), money=tuple(money))


def _shift_unreadable_amounts(body: B, years: int) -> B:
    """Shift the years of the amounts that are stored as text because they could not be parsed."""
    fields = ((entry, entry.field.removeprefix("money.")) for entry in body.typed)
    typed = (
        replace(entry, field=f"money.{int(year) + years}") if year.isdecimal() else entry for entry, year in fields
    )
    return replace(body, typed=tuple(typed))


def _hash_projects(content: Content, uids: Sequence[str]) -> str:
    return _hash([(part.uid, part.parent, part.body) for uid in sorted(uids) for part in content.subtree(uid)])


def _hash(*values: object) -> str:
    return hashlib.sha256(repr(values).encode()).hexdigest()[:24]
