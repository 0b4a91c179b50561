"""Two contents side by side, by uid: which objects have come, gone, moved or changed, and by how much money."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from difflib import SequenceMatcher

from workflows.plans.content.new_plan.copying import moved
from workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet
from workflows.plans.content.objects.tree import Content, Item, Node
from workflows.plans.content.storage.working_copy import Act

_Whole = list[tuple[str | None, Body]]


@dataclass(frozen=True, slots=True)
class Change:
    """What has become of an object; a project stands for all its parts."""

    act: Act  # MOVED: and it says the same
    item: Item[Body]
    satang: int  # more than before, of a project
    is_moved: bool = False


def changes_between(old: Content, new: Content) -> list[Change]:
    """Return the changes, those that move most money first; answers and carried-over years are none."""
    before, after, later = _wholes(old), _wholes(new), years_later(old, new)
    elsewhere = moved_between(old.items.values(), new.items.values())
    found = [
        Change(
            act, (new if uid in after else old).items[uid], _of_project(new, uid) - _of_project(old, uid),
            is_moved=uid in elsewhere,
        )
        for uid in {**after, **before}
        if (act := _act(before.get(uid), after.get(uid), later, is_moved=uid in elsewhere))
    ]  # fmt: skip
    return sorted(found, key=lambda one: -abs(one.satang))


def done_to(old: Content, new: Content, uid: str) -> Act | None:
    """Return what was done to one object with all that is below it; None where nothing was."""
    was, now = (_whole(one.within(uid)) if uid in one.items else None for one in (old, new))
    beside = (one.parts(one.items[uid].parent, Body) if uid in one.items else () for one in (old, new))
    return _act(was, now, years_later(old, new), is_moved=uid in moved_between(*beside))


def moved_between(old: Iterable[Node], new: Iterable[Node]) -> set[str]:
    """Return what stands below another parent, or out of its order; who only makes room has not moved."""
    was, now = ({one.uid: one.parent for one in side} for side in (old, new))
    if [one for one in was.items() if one[0] in now] == [one for one in now.items() if one[0] in was]:
        return set()
    found = {uid for uid, parent in now.items() if was.get(uid, parent) != parent}
    rows: defaultdict[str | None, tuple[list[str], list[str]]] = defaultdict(lambda: ([], []))
    for side, (own, other) in enumerate(((was, now), (now, was))):
        for uid, parent in own.items():
            if uid in other and uid not in found:
                rows[parent][side].append(uid)
    for before, after in rows.values():
        if before != after:
            blocks = SequenceMatcher(None, before, after, autojunk=False).get_matching_blocks()
            found |= set(before) - {uid for at, _to, size in blocks for uid in before[at : at + size]}
    return found


def years_later(old: Content, new: Content) -> int:
    """Return by how many years the period of a plan has moved."""
    return new.frame.first_year - old.frame.first_year


def asked_for(content: Content, uid: str) -> int | None:
    """Return the satang of a set, a project or an activity; None of any other object, and of one that is not there."""
    has_money = uid in content.items and isinstance(content.items[uid].body, ProjectSet | Project | Activity)
    return sum(content.money(uid).values()) if has_money else None


def has_other_years(old: Content, new: Content, uid: str) -> bool:
    """Tell whether an object of both asks for other sums by year; years that moved with the period are the same."""
    if asked_for(new, uid) is None:
        return False
    was, now = ({year: satang for year, satang in one.money(uid).items() if satang} for one in (old, new))
    return now not in (was, {year + years_later(old, new): satang for year, satang in was.items()})


def _act(was: _Whole | None, now: _Whole | None, later: int, *, is_moved: bool) -> Act | None:
    if was == now or (later and was and [(above, moved(body, later)) for above, body in was] == now):
        return Act.MOVED if is_moved else None
    return Act.ADDED if was is None else Act.REMOVED if now is None else Act.CHANGED


def _wholes(content: Content) -> dict[str, _Whole]:
    projects = {one.uid: content.within(one.uid) for one in content.every(Project)}
    parts = {one.uid for within in projects.values() for one in within[1:]}
    return {uid: _whole(projects.get(uid, [item])) for uid, item in content.items.items() if uid not in parts}


def _whole(items: Sequence[Item[Body]]) -> _Whole:
    """Return what an object and its parts say, and where the parts stand."""
    top = items[0]
    return [
        (None if one is top else one.parent, replace(one.body, answers=()) if one.body.answers else one.body)
        for one in items
    ]


def _of_project(content: Content, uid: str) -> int:
    is_project = uid in content.items and isinstance(content.items[uid].body, Project)
    return sum(content.money(uid).values()) if is_project else 0
