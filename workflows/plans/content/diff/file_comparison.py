"""Two files of content compared by their bytes, without reading the bulk of what is the same in both."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Final, NamedTuple

from workflows.plans.content.diff.comparison import Change, changes_between, moved_between
from workflows.plans.content.objects.kinds import BODIES, Activity, Body
from workflows.plans.content.objects.rows import Cut, cut_up, item_in
from workflows.plans.content.objects.tree import Content, Item, by_parent, walk
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.projects.budget_totals import asked_in, may_have_unread

_EMPTY: Final = {str(kind): body() for kind, body in BODIES.items()}


class Compared(NamedTuple):
    """The changes between two contents; of the objects that play no part in them, these know at most the place."""

    old: Content
    new: Content
    changes: Sequence[Change]
    years: tuple[Mapping[int, int], Mapping[int, int]]  # satang of the whole plan, before and after

    @property
    def before(self) -> int:
        """What the old one asks for in all years."""
        return sum(self.years[0].values())

    @property
    def after(self) -> int:
        """What the new one does."""
        return sum(self.years[1].values())


def side_by_side(old: bytes, new: bytes, *, known: Content | None = None) -> Compared:
    """Compare two canonical files; `known` is what the new one says, where that has been read."""
    (old_frame, was), (new_frame, now) = cut_up(old), cut_up(new)
    same = {uid for uid, one in now.items() if was.get(uid) == one}
    to_count = {uid for uid in same if now[uid].kind != Kind.SECTION and may_have_unread(now[uid].rest)}
    elsewhere = moved_between(was.values(), now.values())
    wanted = _concerned(was, now, same - to_count - elsewhere)  # both sides tell how many amounts their sums leave out
    come = {uid: known.items[uid] if known else item_in(now[uid].entry()) for uid in wanted & now.keys()}
    gone = {uid: item_in(was[uid].entry()) for uid in (wanted & was.keys()) - same}
    linked = {link.uid for one in (*come.values(), *gone.values()) for link in one.body.links}
    linked |= {cuts[uid].parent for uid in elsewhere for cuts in (was, now)}
    come |= {uid: item_in(now[uid].entry()) for uid in same - wanted if uid in linked}
    above, unread = {one.parent for one in now.values()}, [now[uid] for uid in same - come.keys()]
    come |= {one.uid: _placed(one) for one in unread if one.kind != Kind.ACTIVITY or one.uid in above}
    sides = (
        Content(old_frame, filter(None, map((come | gone).get, was))),
        Content(new_frame, filter(None, map(come.get, now))),
    )
    rest = asked_in(one.entry() for one in unread if one.kind == Kind.ACTIVITY)
    before, after = (rest.copy() for _side in sides)
    for years, side in zip((before, after), sides, strict=True):
        for one in side.every(Activity):
            years.update(side.money(one.uid))
    return Compared(*sides, changes_between(*sides), (before, after))


def one_of_both(old: bytes, new: bytes, uid: str) -> tuple[Content, Content]:
    """Return of two canonical files only one object, with what is above and below it, and what these serve."""
    return _around(old, uid), _around(new, uid)


def _around(file: bytes, uid: str) -> Content:
    frame, cuts = cut_up(file)
    own = [cuts[uid], *walk(by_parent(cuts.values()), uid)] if uid in cuts else []
    items = {one.uid: item_in(one.entry()) for one in own}
    named = [link.uid for one in items.values() for link in one.body.links] + [one.parent for one in own[:1]]
    while named:
        if (cut := cuts.get(named.pop() or "")) is not None and cut.uid not in items:
            items[cut.uid] = item_in(cut.entry())
            named.append(cut.parent)
    return Content(frame, filter(None, map(items.get, cuts)))


def _concerned(was: Mapping[str, Cut], now: Mapping[str, Cut], same: Collection[str]) -> set[str]:
    """Return what differs, or is a project in which something does, with all that stands below it."""
    before, after = by_parent(was.values()), by_parent(now.values())
    tops = {uid for uid in (*was, *now) if uid not in same}
    reordered = {uid for uid in same if before.get(uid) != after.get(uid)}
    tops |= {project for uid in tops | reordered for cuts in (was, now) if (project := _project_of(cuts, uid))}
    return tops | {one.uid for uid in tops for parts in (before, after) for one in walk(parts, uid)}


def _project_of(cuts: Mapping[str, Cut], uid: str) -> str | None:
    one = cuts.get(uid)
    while one is not None and one.kind != Kind.PROJECT:
        one = cuts.get(one.parent or "")
    return one.uid if one else None


def _placed(cut: Cut) -> Item[Body]:
    return Item(uid=cut.uid, parent=cut.parent, body=_EMPTY[cut.kind])
