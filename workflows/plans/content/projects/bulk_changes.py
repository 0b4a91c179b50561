"""Previews and applies one change to many projects."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from enum import Enum, auto
from fractions import Fraction
from typing import TYPE_CHECKING, TypeVar, cast

from engine import NotAuthorized
from workflows.core.numbers import format_plain
from workflows.plans.content.errors import ContentRefused
from workflows.plans.content.objects.kinds import Activity, Body, Issue, Project, ProjectSet
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind, Link, Party, Stage
from workflows.plans.content.ownership.office_shares import Share
from workflows.plans.content.projects.amounts import (
    Activities,
    requested,
    rounded,
    total_of,
    with_stated_total,
    with_totals,
)
from workflows.plans.content.projects.batches import Batch, Saved
from workflows.plans.content.projects.lead_offices import reassigned

if TYPE_CHECKING:
    from engine import UnitOfWork

B = TypeVar("B", Project, Activity)


@dataclass(frozen=True, slots=True)
class Scale:
    """Raise the requested money, or cut it by a negative percentage. Each project's yearly total is rounded once."""

    percent: Decimal
    step: int = 1  # in satang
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


Change = Scale | Shift | MoveToIssue | MoveToSet | Reassign


class NotApplied(Enum):
    """Why a confirmed change wrote nothing."""

    ALREADY_DONE = auto()
    STALE = auto()


@dataclass(frozen=True, slots=True)
class Preview:
    """What a change would do."""

    before: Content
    after: Content
    selected: Sequence[str]
    changed: Sequence[str]  # the selected projects that differ afterwards
    token: str  # identifies the change, its starting point and its result


def preview(content: Content, share: Share | None, uids: Collection[str], change: Change) -> Preview:
    """Calculate a change to those of the projects that exist and, for an office, are its own.

    Raises:
        NotAuthorized: An office tries to reassign projects or to move them between sets.
        ContentRefused: The plan has no such issue or set.
    """
    _check(content, share, change)
    wanted = set(uids) & share.projects if share else set(uids)
    projects = [one for one in content.every(Project) if one.uid in wanted]
    items, changed = dict(content.items), []
    for old in projects:
        project, activities = _changed(old, content.parts(old.uid, Activity), change)
        new: list[Item[Body]] = [replace(project, body=cast("Project", share.keeping(project))) if share else project]
        new += activities
        if any(one != items[one.uid] for one in new):
            changed.append(old.uid)
            items.update((one.uid, one) for one in new)
    after, selected = Content(content.frame, items.values()), [one.uid for one in projects]
    start = _hash(change, [(one.uid, one.parent, one.revision) for uid in selected for one in content.within(uid)])
    return Preview(content, after, selected, changed, f"{start}.{_state(after, selected)}")


def apply(uow: UnitOfWork, plan_key: str, uids: Collection[str], change: Change, token: str) -> Saved | NotApplied:
    """Apply a change if its projects are still as the preview with this token found them."""
    batch = Batch(uow, plan_key)
    now = preview(batch.content, batch.share, uids, change)
    if now.token == token:
        items = (one for uid in now.changed for one in now.after.within(uid))
        return batch.write(items, {**_label(change), "projects": len(now.changed)}) or NotApplied.ALREADY_DONE
    is_done = token.partition(".")[2] == _state(now.before, now.selected)
    return NotApplied.ALREADY_DONE if is_done else NotApplied.STALE


def _label(change: Change) -> dict[str, object]:
    match change:
        case Scale(percent, _, year):
            return {"change": "cut" if percent < 0 else "raise", "percent": format_plain(abs(percent)), "year": year}
        case Shift(years):
            return {"change": "later" if years > 0 else "earlier"}
    return {"change": {MoveToIssue: "to_issue", MoveToSet: "to_set", Reassign: "to_office"}[type(change)]}


def _check(content: Content, share: Share | None, change: Change) -> None:
    if share is not None and isinstance(change, Reassign | MoveToSet):
        raise NotAuthorized("Expected one of the plan's writers, but got an office.", act="write_content")
    if isinstance(change, MoveToIssue | MoveToSet) and change.uid is not None:
        kind = Issue.kind if isinstance(change, MoveToIssue) else ProjectSet.kind
        if change.uid not in content.items or content.items[change.uid].body.kind is not kind:
            raise ContentRefused(f"Expected a {kind} of this plan, but got {change.uid!r}.", field=kind)


def _changed(project: Item[Project], activities: Activities, change: Change) -> tuple[Item[Project], Activities]:
    body = project.body
    match change:
        case Scale():
            scaled = _scaled(activities, change)
            body, activities = with_stated_total(body, activities, scaled), scaled
        case Shift(years):
            first, last = (year and year + years for year in (body.first_year, body.last_year))
            body = replace(_shift_typed(body, years), first_year=first, last_year=last)
            activities = [replace(one, body=_shifted(one.body, years)) for one in activities]
        case MoveToIssue(uid) if [one.uid for one in body.links if one.kind is Kind.ISSUE] != [uid]:
            others = (one for one in body.links if one.kind is not Kind.ISSUE)
            link = next((one for one in body.links if one.uid == uid), Link(kind=Kind.ISSUE, uid=uid))
            body = replace(body, links=(*others, link))
        case MoveToSet(parent):
            project = replace(project, parent=parent)
        case Reassign(office):
            body, activities = reassigned(body, activities, [office])
    return replace(project, body=body), activities


def _scaled(activities: Activities, change: Scale) -> Activities:
    factor = 1 + Fraction(change.percent) / 100
    years = {one.year for one in requested(activities, change.year)}
    totals = {year: rounded(total_of(activities, year) * factor, change.step) for year in years}
    return with_totals(activities, totals, change.step)


def _shifted(activity: Activity, years: int) -> Activity:
    money = (replace(one, year=one.year + years) if one.stage is Stage.ASKED else one for one in activity.money)
    return replace(_shift_typed(activity, years), money=tuple(money))


def _shift_typed(body: B, years: int) -> B:
    """Move the amounts that are stored as text, because they could not be read."""
    fields = ((one, one.field.removeprefix("money.")) for one in body.typed)
    typed = (replace(one, field=f"money.{int(year) + years}") if year.isdecimal() else one for one, year in fields)
    return replace(body, typed=tuple(typed))


def _state(content: Content, uids: Sequence[str]) -> str:
    return _hash([(one.uid, one.parent, one.body) for uid in sorted(uids) for one in content.within(uid)])


def _hash(*values: object) -> str:
    return hashlib.sha256(repr(values).encode()).hexdigest()[:24]
