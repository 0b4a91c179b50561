"""Compares two versions of a plan by object ID, reporting each change and its effect on the budget."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from difflib import SequenceMatcher

from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.new_plan.copying import shift_years
from saanphaen.workflows.plans.content.objects.funders import funded_amounts, satang_of
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.tree import Content, ContentNode, Item
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction

_Snapshot = list[tuple[str | None, Body]]


@dataclass(frozen=True, slots=True)
class ObjectChange:
    """A change to one object. Changes to a project's parts are reported on the project."""

    act: ChangeAction  # MOVED only if the object is otherwise unchanged
    item: Item[Body]
    satang: int  # in satang; 0 unless the object is a project
    is_moved: bool = False


def changes_between(old: Content, new: Content) -> list[ObjectChange]:
    """Return the changes, the largest budget change first.

    Answers to findings, and years that shifted with the plan's period, do not count as changes.
    """
    before = _snapshots_by_uid(old)
    after = _snapshots_by_uid(new)
    year_shift = period_shift_years(old, new)
    moved_uids = moved_between(old.items.values(), new.items.values())
    changes: list[ObjectChange] = []
    for uid in {**after, **before}:
        is_moved = uid in moved_uids
        if action := _classify_change(before.get(uid), after.get(uid), year_shift, is_moved=is_moved):
            content = new if uid in after else old
            increase = _project_budget(new, uid) - _project_budget(old, uid)
            changes.append(ObjectChange(action, content.items[uid], increase, is_moved=is_moved))
    return sorted(changes, key=lambda change: -abs(change.satang))


def find_action_on(old: Content, new: Content, uid: str) -> ChangeAction | None:
    """Return how an object and its descendants changed, or None if they did not."""
    before, after = (_take_snapshot(content.subtree(uid)) if uid in content.items else None for content in (old, new))
    siblings = (
        content.parts(content.items[uid].parent, Body) if uid in content.items else () for content in (old, new)
    )
    return _classify_change(before, after, period_shift_years(old, new), is_moved=uid in moved_between(*siblings))


def moved_between(old: Iterable[ContentNode], new: Iterable[ContentNode]) -> set[str]:
    """Return the IDs of objects that changed parent or order. Shifting to make room is not a move."""
    old_parents, new_parents = ({node.uid: node.parent for node in side} for side in (old, new))
    old_order = [(uid, parent) for uid, parent in old_parents.items() if uid in new_parents]
    new_order = [(uid, parent) for uid, parent in new_parents.items() if uid in old_parents]
    if old_order == new_order:
        return set()
    moved_uids = {uid for uid, parent in new_parents.items() if old_parents.get(uid, parent) != parent}
    children: defaultdict[str | None, tuple[list[str], list[str]]] = defaultdict(lambda: ([], []))
    for side, (parents, other_parents) in enumerate(((old_parents, new_parents), (new_parents, old_parents))):
        for uid, parent in parents.items():
            if uid in other_parents and uid not in moved_uids:
                children[parent][side].append(uid)
    for before, after in children.values():
        if before != after:
            blocks = SequenceMatcher(None, before, after, autojunk=False).get_matching_blocks()
            moved_uids |= set(before) - {uid for start, _to, size in blocks for uid in before[start : start + size]}
    return moved_uids


def period_shift_years(old: Content, new: Content) -> int:
    """Return by how many years the period of a plan has moved."""
    return new.frame.first_year - old.frame.first_year


def requested_satang(content: Content, uid: str) -> int | None:
    """Return the satang that a set, project or activity requests, or None for other or missing objects."""
    has_money = uid in content.items and isinstance(content.items[uid].body, ProjectSet | Project | Activity)
    return sum(content.money(uid).values()) if has_money else None


def has_changed_yearly_amounts(old: Content, new: Content, uid: str) -> bool:
    """Return whether an object's yearly amounts differ, other than by shifting with the plan's period."""
    if requested_satang(new, uid) is None:
        return False
    before, after = ({year: satang for year, satang in content.money(uid).items() if satang} for content in (old, new))
    return after not in (before, {year + period_shift_years(old, new): satang for year, satang in before.items()})


def has_changed_funders(old: Content, new: Content, uid: str) -> bool:
    """Return whether one funder pays more for a project of both versions, and another less."""
    before, after = (content.map_projects(funded_amounts)[uid] for content in (old, new))
    differences = [satang_of(after, funder) - satang_of(before, funder) for funder in Funder]
    return min(differences) < 0 < max(differences)


def _classify_change(
    before: _Snapshot | None, after: _Snapshot | None, year_shift: int, *, is_moved: bool
) -> ChangeAction | None:
    if before == after or (
        year_shift and before and [(parent, shift_years(body, year_shift)) for parent, body in before] == after
    ):
        return ChangeAction.MOVED if is_moved else None
    if before is None:
        return ChangeAction.ADDED
    return ChangeAction.REMOVED if after is None else ChangeAction.CHANGED


def _snapshots_by_uid(content: Content) -> dict[str, _Snapshot]:
    projects = {project.uid: content.subtree(project.uid) for project in content.every(Project)}
    parts = {part.uid for subtree in projects.values() for part in subtree[1:]}
    return {uid: _take_snapshot(projects.get(uid, [item])) for uid, item in content.items.items() if uid not in parts}


def _take_snapshot(items: Sequence[Item[Body]]) -> _Snapshot:
    """Return the fields of an object and its parts, without answers, and the parent of each part."""
    root = items[0]
    return [
        (None if item is root else item.parent, replace(item.body, answers=()) if item.body.answers else item.body)
        for item in items
    ]


def _project_budget(content: Content, uid: str) -> int:
    is_project = uid in content.items and isinstance(content.items[uid].body, Project)
    return sum(content.money(uid).values()) if is_project else 0
