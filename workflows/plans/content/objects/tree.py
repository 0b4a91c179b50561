"""The content of a plan as a plain value: its objects, each below its parent and in its order."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import count
from typing import Any, Generic, NamedTuple, Protocol, TypeVar, cast

from workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet, Section
from workflows.plans.content.objects.values import Link, Stage

B_co = TypeVar("B_co", bound=Body, covariant=True)
B = TypeVar("B", bound=Body)
T = TypeVar("T")


@dataclass(frozen=True, slots=True, kw_only=True)
class Origin:
    """An object of a sealed edition of another plan, or of an offer from the edition at work."""

    plan: str
    edition: int
    uid: str
    offer: str = ""  # its hash

    @property
    def unit(self) -> str:
        """Whose plan that is."""
        return self.plan.rpartition("/")[2]


@dataclass(frozen=True, slots=True, kw_only=True)
class Item(Generic[B_co]):
    """One object; it keeps its `uid` through editions and years."""

    uid: str
    body: B_co
    parent: str | None = None
    derived_from: Origin | None = None
    revision: int = 0  # of the working copy, from 1; what is sealed has none
    unseen: bool = False  # of the working copy: it came from last year's plan, and nobody has looked at it yet


@dataclass(frozen=True, slots=True, kw_only=True)
class Frame:
    """Whose content it is, and for which years."""

    plan: str
    unit: str
    level: str
    first_year: int
    last_year: int
    fiscal_year: int  # for which this cycle makes or revises it

    @property
    def years(self) -> range:
        """The years of the plan."""
        return range(self.first_year, self.last_year + 1)


class _Begun(NamedTuple):
    """What was reckoned of the projects of an earlier state."""

    said: dict[str, Any]
    stale: frozenset[str] = frozenset()
    is_in_order: bool = True  # the same projects stand in the same order


class Content:
    """All objects of a plan, parents before their parts. It never changes, so it keeps what was reckoned of it."""

    def __init__(self, frame: Frame, items: Iterable[Item[Body]], *, after: Content | None = None) -> None:
        """With `after`, an earlier state of the same plan, go on from what was reckoned of its projects."""
        self.frame = frame
        self._items = {item.uid: item for item in items}
        self.items: Mapping[str, Item[Body]] = self._items
        self._parts = by_parent(self.items.values())
        self._kinds: dict[type[Body], list[Any]] = {}
        self._reckoned: dict[object, dict[str, Any]] = {}
        self._begun = self._untouched(after, _differing(after, self)) if after and after.frame == frame else {}

    def saying(self, changed: Mapping[str, Item[Body]]) -> Content:
        """Return it with some objects that say something else and stand where they stood; the others are not read."""
        new = Content(self.frame, ())
        new.items = new._items = self._items | dict(changed)
        new._parts, new._kinds = self._parts.copy(), self._kinds.copy()
        for parent in {one.parent for one in changed.values()}:
            new._parts[parent] = [changed.get(one.uid, one) for one in self._parts[parent]]
        for kind, items in new._kinds.items():
            if any(isinstance(one.body, kind) for one in changed.values()):
                new._kinds[kind] = [changed.get(one.uid, one) for one in items]
        new.places = self.places
        if not any(one.body.alignments or self.items[uid].body.alignments for uid, one in changed.items()):
            new.aligned = self.aligned
        if not any(one.body.typed or self.items[uid].body.typed for uid, one in changed.items()):
            new.with_typed = self.with_typed
        new._begun = new._untouched(self, changed, is_in_order=True)
        return new

    def every(self, kind: type[B]) -> list[Item[B]]:
        """Return the objects of a kind."""
        if kind not in self._kinds:
            self._kinds[kind] = _of_kind(self.items.values(), kind)
        return list(self._kinds[kind])

    @cached_property
    def beside_projects(self) -> Sequence[Item[Body]]:
        """The objects that are no set or project, and no part of one."""
        tops = (one for one in self._parts.get(None, ()) if not isinstance(one.body, (Project, ProjectSet)))
        return [item for top in tops for item in self.within(top.uid)]

    @cached_property
    def aligned(self) -> Sequence[Item[Body]]:
        """The objects that name what they serve above the plan."""
        return [item for item in self.items.values() if item.body.alignments]

    @cached_property
    def with_typed(self) -> Sequence[Item[Body]]:
        """The objects that keep a text as it was typed."""
        return [item for item in self.items.values() if item.body.typed]

    @cached_property
    def places(self) -> Mapping[str, int]:
        """Where each object stands among all, by uid."""
        return dict(zip(self.items, count()))

    def of_projects(self, reckon: Callable[[Content, Item[Project]], T]) -> Mapping[str, T]:
        """Return what a function says of each project, by uid and in their order; it is asked once for each.

        It may depend on the project, its parts and its set, and on where objects beside projects stand; not on
        what these say.
        """
        if reckon not in self._reckoned:
            had, stale, is_in_order = self._begun.get(reckon) or _Begun({}, is_in_order=False)
            if is_in_order:
                said = had | {uid: reckon(self, cast("Item[Project]", self.items[uid])) for uid in stale}
            else:
                said = {
                    one.uid: had[one.uid] if one.uid in had and one.uid not in stale else reckon(self, one)
                    for one in self.every(Project)
                }
            self._reckoned[reckon] = said
        return self._reckoned[reckon]

    def parts(self, parent: str | None, kind: type[B]) -> list[Item[B]]:
        """Return those of a kind directly below an object, or directly in the plan."""
        return _of_kind(self._parts.get(parent, ()), kind)

    def within(self, uid: str | None) -> list[Item[Body]]:
        """Return an object with all that is below it; everything for None."""
        return [*([self.items[uid]] if uid is not None else []), *walk(self._parts, uid)]

    def above(self, item: Item[Body]) -> Item[Body] | None:
        """Return the parent of an object."""
        return self.items[item.parent] if item.parent is not None else None

    def around(self, project: Item[Body]) -> list[Item[Body]]:
        """Return a project with its parts and its set: what any of them serves, it serves."""
        above = self.above(project)
        return [*self.within(project.uid), *([above] if above is not None else [])]

    def around_project(self, uid: str) -> Content:
        """Return it without chapters, and without all projects but that of an id or an activity."""
        own = _projects_at(self, uid)[:1] if uid in self.items else ()
        beside = (one for one in self.beside_projects if not isinstance(one.body, Section))
        kept = [*beside, *self.every(ProjectSet), *(one for project in own for one in self.within(project.uid))]
        return Content(self.frame, sorted(kept, key=lambda one: self.places[one.uid]))

    def linked(self, link: Link) -> Item[Body] | None:
        """Return what a link leads to; None where it is not matched yet, or that was removed."""
        return self.items.get(link.uid) if link.uid is not None else None

    def money(self, uid: str | None = None, stage: Stage = Stage.ASKED) -> dict[int, int]:
        """Return the satang of an activity, a project, a set or the whole plan, by year."""
        sums: defaultdict[int, int] = defaultdict(int)
        if uid is None and stage is Stage.ASKED:
            for money in self.of_projects(_asked).values():
                for year, satang in money.items():
                    sums[year] += satang
        else:
            for activity in _of_kind(self.within(uid), Activity):
                for amount in activity.body.money:
                    if amount.stage is stage:
                        sums[amount.year] += amount.satang
        return dict(sorted(sums.items()))

    def _untouched(self, old: Content, changed: Iterable[str], *, is_in_order: bool = False) -> dict[object, _Begun]:
        """Return what was reckoned of the projects of an earlier state, and which of them the changed objects touch."""
        had, touched = old.items, set()
        for uid in changed:
            sides = [content for content in (old, self) if uid in content.items]
            projects = [one.uid for content in sides for one in _projects_at(content, uid)]
            if not projects and (len(sides) == 1 or had[uid].parent != self.items[uid].parent):
                return {}
            touched.update(projects)
        kept = old._begun | {reckon: _Begun(said) for reckon, said in old._reckoned.copy().items()}
        return {
            reckon: _Begun(one.said, one.stale | touched, one.is_in_order and is_in_order)
            for reckon, one in kept.items()
        }


def _differing(old: Content, new: Content) -> list[str]:
    had = old.items
    return [*(uid for uid, item in new.items.items() if had.get(uid) is not item), *(had.keys() - new.items.keys())]


def _projects_at(content: Content, uid: str) -> Sequence[Item[Body]]:
    """Return the project that an object is or is part of; of a set, its projects."""
    item: Item[Body] | None = content.items[uid]
    while item is not None and not isinstance(item.body, Project):
        item = content.items.get(item.parent or "")
    return [item] if item is not None else content.parts(uid, Project)


def _asked(content: Content, project: Item[Project]) -> dict[int, int]:
    return content.money(project.uid)


class Node(Protocol):
    """An object, or its row."""

    @property
    def uid(self) -> str:
        """Its own."""
        ...

    @property
    def parent(self) -> str | None:
        """That of the one above."""
        ...


N = TypeVar("N", bound=Node)


def by_parent(nodes: Iterable[N]) -> defaultdict[str | None, list[N]]:
    """Return the parts of each parent, in the order in which they come."""
    parts: defaultdict[str | None, list[N]] = defaultdict(list)
    for node in nodes:
        parts[node.parent].append(node)
    return parts


def walk(parts: Mapping[str | None, Sequence[N]], top: str | None) -> Iterator[N]:
    """Yield all that is below one, each followed by its own parts."""
    waiting = list(reversed(parts.get(top, ())))
    while waiting:
        node = waiting.pop()
        yield node
        if below := parts.get(node.uid):
            waiting.extend(reversed(below))


def _of_kind(items: Iterable[Item[Body]], kind: type[B]) -> list[Item[B]]:
    return cast("list[Item[B]]", [item for item in items if isinstance(item.body, kind)])
