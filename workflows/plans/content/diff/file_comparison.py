"""Compares two content files by their bytes, without parsing most of the objects that are identical.

A content file holds a plan's objects as canonical JSON, so equal objects have equal bytes. A segment is the unparsed
entry of one object.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Final, NamedTuple

from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.diff.comparison import ObjectChange, changes_between, moved_between
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Activity, Body
from saanphaen.workflows.plans.content.objects.rows import FUNDED_KINDS, RawEntry, item_from_entry, split_entries
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame, by_parent, walk
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.projects.budget_totals import (
    funders_in_entries,
    may_have_omitted_amounts,
    requested_in_entries,
)

_EMPTY_BODIES: Final = {str(kind): body() for kind, body in BODIES.items()}


class ContentComparison(NamedTuple):
    """The changes between two versions of a plan's content.

    In `old` and `new`, objects that the changes do not involve are missing or are empty placeholders.
    """

    old: Content
    new: Content
    changes: Sequence[ObjectChange]
    years: tuple[Mapping[int, int], Mapping[int, int]]  # satang of the whole plan, before and after
    funders: tuple[Mapping[Funder, int], Mapping[Funder, int]]  # the same by funder, with the own budget first

    @property
    def old_total(self) -> int:
        """The satang that the old version requests over all years."""
        return sum(self.years[0].values())

    @property
    def new_total(self) -> int:
        """The satang that the new version requests over all years."""
        return sum(self.years[1].values())

    @property
    def funder_sums(self) -> list[tuple[Funder, int, int]]:
        """Each funder's satang before and after. It is empty if only the own budget has changed."""
        old, new = self.funders
        sums = [(funder, old.get(funder, 0), new.get(funder, 0)) for funder in {**new, **old}]
        return sums if any(before != after for _funder, before, after in sums[1:]) else []


def compare_content_files(old: bytes, new: bytes, *, new_content: Content | None = None) -> ContentComparison:
    """Compare two canonical files. The caller can pass `new_content` if it has parsed the new file."""
    old_frame, old_segments = split_entries(old)
    new_frame, new_segments = split_entries(new)
    identical = {uid for uid, segment in new_segments.items() if old_segments.get(uid) == segment}
    with_unreadable_amounts = {
        uid
        for uid in identical
        if new_segments[uid].kind != Kind.SECTION and may_have_omitted_amounts(new_segments[uid].raw_json)
    }
    moved_uids = moved_between(old_segments.values(), new_segments.values())
    # Objects with unreadable amounts are parsed too, so that both sides can count the amounts missing from their sums.
    to_parse = _affected_uids(old_segments, new_segments, identical - with_unreadable_amounts - moved_uids)
    new_items = {
        uid: new_content.items[uid] if new_content else item_from_entry(new_segments[uid].entry())
        for uid in to_parse & new_segments.keys()
    }
    old_items = {
        uid: item_from_entry(old_segments[uid].entry()) for uid in (to_parse & old_segments.keys()) - identical
    }
    # Link targets and the parents of moved objects are parsed as well. The rest needs at most a placeholder.
    linked = {link.uid for item in (*new_items.values(), *old_items.values()) for link in item.body.links}
    linked |= {segments[uid].parent for uid in moved_uids for segments in (old_segments, new_segments)}
    new_items |= {uid: item_from_entry(new_segments[uid].entry()) for uid in identical - to_parse if uid in linked}
    parent_uids = {segment.parent for segment in new_segments.values()}
    unparsed = [new_segments[uid] for uid in identical - new_items.keys()]
    new_items |= {
        segment.uid: _placeholder(segment)
        for segment in unparsed
        if segment.kind != Kind.ACTIVITY or segment.uid in parent_uids
    }
    sides = (
        Content(old_frame, filter(None, map((new_items | old_items).get, old_segments))),
        Content(new_frame, filter(None, map(new_items.get, new_segments))),
    )
    unparsed_budget = requested_in_entries(segment.entry() for segment in unparsed if segment.kind == Kind.ACTIVITY)
    before, after = (unparsed_budget.copy() for _side in sides)
    for years, side in zip((before, after), sides, strict=True):
        for activity in side.every(Activity):
            years.update(side.money(activity.uid))
    funders = _by_funder(old_frame, old_segments), _by_funder(new_frame, new_segments)
    return ContentComparison(*sides, changes_between(*sides), (before, after), funders)


def _by_funder(frame: PlanFrame, segments: Mapping[str, RawEntry]) -> Mapping[Funder, int]:
    entries = [segment.entry() for segment in segments.values() if segment.kind in FUNDED_KINDS]
    return funders_in_entries(frame, entries).by_funder


def read_object_versions(old: bytes, new: bytes, uid: str) -> tuple[Content, Content]:
    """Read one object from two canonical files, with its ancestors, descendants and linked objects."""
    return _read_with_context(old, uid), _read_with_context(new, uid)


def _read_with_context(file: bytes, uid: str) -> Content:
    frame, segments = split_entries(file)
    subtree = [segments[uid], *walk(by_parent(segments.values()), uid)] if uid in segments else []
    items = {part.uid: item_from_entry(part.entry()) for part in subtree}
    pending_uids = [link.uid for item in items.values() for link in item.body.links] + [
        root.parent for root in subtree[:1]
    ]
    while pending_uids:
        if (segment := segments.get(pending_uids.pop() or "")) is not None and segment.uid not in items:
            items[segment.uid] = item_from_entry(segment.entry())
            pending_uids.append(segment.parent)
    return Content(frame, filter(None, map(items.get, segments)))


def _affected_uids(
    old: Mapping[str, RawEntry], new: Mapping[str, RawEntry], unchanged_uids: Collection[str]
) -> set[str]:
    """Return the IDs of changed objects, of the projects that contain them, and of all their descendants."""
    before = by_parent(old.values())
    after = by_parent(new.values())
    roots = {uid for uid in (*old, *new) if uid not in unchanged_uids}
    reordered = {uid for uid in unchanged_uids if before.get(uid) != after.get(uid)}
    roots |= {
        project for uid in roots | reordered for segments in (old, new) if (project := _project_of(segments, uid))
    }
    return roots | {descendant.uid for uid in roots for parts in (before, after) for descendant in walk(parts, uid)}


def _project_of(segments: Mapping[str, RawEntry], uid: str) -> str | None:
    segment = segments.get(uid)
    while segment is not None and segment.kind != Kind.PROJECT:
        segment = segments.get(segment.parent or "")
    return segment.uid if segment else None


def _placeholder(segment: RawEntry) -> Item[Body]:
    return Item(uid=segment.uid, parent=segment.parent, body=_EMPTY_BODIES[segment.kind])
