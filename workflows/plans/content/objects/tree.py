"""Represents the content of a plan as an immutable, ordered tree of objects.

Objects are chapters, indicators, projects and so on, and an object's parts are its descendants. Content comes either
from the editable working copy or from a sealed edition, which was submitted and is read-only.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import count
from typing import Any, Generic, NamedTuple, Protocol, TypeVar, cast

from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project, ProjectSet, Section
from saanphaen.workflows.plans.content.objects.values import Link, Stage

B_co = TypeVar("B_co", bound=Body, covariant=True)
B = TypeVar("B", bound=Body)
T = TypeVar("T")


@dataclass(frozen=True, slots=True, kw_only=True)
class ObjectOrigin:
    """The source of a copied object, either in another plan's sealed edition or in an offer from its draft."""

    plan: str
    edition: int
    uid: str
    offer: str = ""  # the hash of the offer, in which a province proposed the project to its cluster

    @property
    def unit(self) -> str:
        """The code of the unit that owns the source plan."""
        return self.plan.rpartition("/")[2]


@dataclass(frozen=True, slots=True, kw_only=True)
class Item(Generic[B_co]):
    """One content object. It keeps its `uid` across editions and years."""

    uid: str
    body: B_co
    parent: str | None = None
    derived_from: ObjectOrigin | None = None
    revision: int = 0  # counts from 1 in the working copy, and is 0 in sealed content
    unseen: bool = False  # in the working copy, marks a carried-over object that nobody has reviewed yet


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanFrame:
    """The plan, unit and years to which content belongs."""

    plan: str
    unit: str
    # province or cluster
    level: str
    first_year: int
    last_year: int
    fiscal_year: int  # the year for which this cycle writes or revises the plan

    @property
    def years(self) -> range:
        """The years of the plan."""
        return range(self.first_year, self.last_year + 1)


class _InheritedResults(NamedTuple):
    """Per-project results from an earlier state of the plan, with the uids whose results are stale."""

    results: dict[str, Any]
    stale: frozenset[str] = frozenset()
    is_in_order: bool = True  # whether the plan still has the same projects in the same order


class Content:
    """All objects of a plan, parents before their parts. The content is immutable, so it caches derived results."""

    def __init__(self, frame: PlanFrame, items: Iterable[Item[Body]], *, previous: Content | None = None) -> None:
        """Build the tree. `previous` is an earlier state of the plan, whose per-project results are reused."""
        self.frame = frame
        self._items = {item.uid: item for item in items}
        self.items: Mapping[str, Item[Body]] = self._items
        self._parts = by_parent(self.items.values())
        self._kinds: dict[type[Body], list[Any]] = {}
        self._project_results: dict[object, dict[str, Any]] = {}
        self._inherited_results = (
            self._inherit_results(previous, _changed_uids(previous, self))
            if previous and previous.frame == frame
            else {}
        )

    def with_replaced(self, changed: Mapping[str, Item[Body]]) -> Content:
        """Return a copy with some objects replaced. They must keep their parent and position.

        The other objects and the cached results that are still valid are reused.
        """
        updated = Content(self.frame, ())
        updated.items = updated._items = self._items | dict(changed)
        updated._parts = self._parts.copy()
        updated._kinds = self._kinds.copy()
        for parent in {item.parent for item in changed.values()}:
            updated._parts[parent] = [changed.get(item.uid, item) for item in self._parts[parent]]
        for kind, items in updated._kinds.items():
            if any(isinstance(item.body, kind) for item in changed.values()):
                updated._kinds[kind] = [changed.get(item.uid, item) for item in items]
        updated.index_by_uid = self.index_by_uid
        if not any(item.body.alignments or self.items[uid].body.alignments for uid, item in changed.items()):
            updated.aligned = self.aligned
        if not any(item.body.typed or self.items[uid].body.typed for uid, item in changed.items()):
            updated.items_with_unparsed_text = self.items_with_unparsed_text
        updated._inherited_results = updated._inherit_results(self, changed, is_in_order=True)
        return updated

    def every(self, kind: type[B]) -> list[Item[B]]:
        """Return the objects of a kind."""
        if kind not in self._kinds:
            self._kinds[kind] = _of_kind(self.items.values(), kind)
        return list(self._kinds[kind])

    @cached_property
    def non_project_objects(self) -> Sequence[Item[Body]]:
        """The objects that are neither projects nor project sets, nor part of one."""
        roots = (item for item in self._parts.get(None, ()) if not isinstance(item.body, (Project, ProjectSet)))
        return [item for root in roots for item in self.subtree(root.uid)]

    @cached_property
    def aligned(self) -> Sequence[Item[Body]]:
        """The objects that are aligned with goals of higher-level plans."""
        return [item for item in self.items.values() if item.body.alignments]

    @cached_property
    def items_with_unparsed_text(self) -> Sequence[Item[Body]]:
        """The objects that keep some input as text, because it could not be parsed."""
        return [item for item in self.items.values() if item.body.typed]

    @cached_property
    def index_by_uid(self) -> Mapping[str, int]:
        """The index of each object in plan order, by uid."""
        return dict(zip(self.items, count()))

    def map_projects(self, calculate: Callable[[Content, Item[Project]], T]) -> Mapping[str, T]:
        """Return the cached result of `calculate` for each project, by uid and in plan order.

        The function may depend on the project, its parts, its set and the positions of the objects outside projects. It
        must not depend on the fields of those other objects.
        """
        if calculate not in self._project_results:
            inherited, stale, is_in_order = self._inherited_results.get(calculate) or _InheritedResults(
                {}, is_in_order=False
            )
            if is_in_order:
                results = inherited | {uid: calculate(self, cast("Item[Project]", self.items[uid])) for uid in stale}
            else:
                results = {}
                for project in self.every(Project):
                    is_reusable = project.uid in inherited and project.uid not in stale
                    results[project.uid] = inherited[project.uid] if is_reusable else calculate(self, project)
            self._project_results[calculate] = results
        return self._project_results[calculate]

    def parts(self, parent: str | None, kind: type[B]) -> list[Item[B]]:
        """Return an object's children of one kind, or the top-level objects of that kind if `parent` is None."""
        return _of_kind(self._parts.get(parent, ()), kind)

    def subtree(self, uid: str | None) -> list[Item[Body]]:
        """Return an object with all its descendants, or all objects if `uid` is None."""
        return [*([self.items[uid]] if uid is not None else []), *walk(self._parts, uid)]

    def parent_of(self, item: Item[Body]) -> Item[Body] | None:
        """Return the parent of an object."""
        return self.items[item.parent] if item.parent is not None else None

    def with_parts_and_set(self, project: Item[Body]) -> list[Item[Body]]:
        """Return a project with its parts and its set. The links of all of them count as the project's links."""
        project_set = self.parent_of(project)
        return [*self.subtree(project.uid), *([project_set] if project_set is not None else [])]

    def narrowed_to_project(self, uid: str) -> Content:
        """Return the content without chapters, and with only the project that is or contains the object `uid`."""
        projects = _projects_at(self, uid)[:1] if uid in self.items else ()
        other_objects = (item for item in self.non_project_objects if not isinstance(item.body, Section))
        selected = [
            *other_objects,
            *self.every(ProjectSet),
            *(item for project in projects for item in self.subtree(project.uid)),
        ]
        return Content(self.frame, sorted(selected, key=lambda item: self.index_by_uid[item.uid]))

    def linked(self, link: Link) -> Item[Body] | None:
        """Return a link's target, or None if the link is not matched yet or its target was removed."""
        return self.items.get(link.uid) if link.uid is not None else None

    def money(self, uid: str | None = None, stage: Stage = Stage.ASKED) -> dict[int, int]:
        """Return the satang of an activity, a project, a set or the whole plan, by year."""
        sums: defaultdict[int, int] = defaultdict(int)
        if uid is None and stage is Stage.ASKED:
            for money in self.map_projects(_requested_by_year).values():
                for year, satang in money.items():
                    sums[year] += satang
        else:
            for activity in _of_kind(self.subtree(uid), Activity):
                for amount in activity.body.money:
                    if amount.stage is stage:
                        sums[amount.year] += amount.satang
        return dict(sorted(sums.items()))

    def _inherit_results(
        self, old: Content, changed: Iterable[str], *, is_in_order: bool = False
    ) -> dict[object, _InheritedResults]:
        """Return an earlier state's per-project results, marking those that the changed objects affect as stale."""
        old_items = old.items
        affected_uids = set()
        for uid in changed:
            sides = [content for content in (old, self) if uid in content.items]
            projects = [project.uid for content in sides for project in _projects_at(content, uid)]
            # An object outside the projects was added, removed or moved, which can affect every result.
            if not projects and (len(sides) == 1 or old_items[uid].parent != self.items[uid].parent):
                return {}
            affected_uids.update(projects)
        reusable = old._inherited_results | {
            calculate: _InheritedResults(results) for calculate, results in old._project_results.copy().items()
        }
        return {
            calculate: _InheritedResults(
                inherited.results, inherited.stale | affected_uids, inherited.is_in_order and is_in_order
            )
            for calculate, inherited in reusable.items()
        }


def _changed_uids(old: Content, new: Content) -> list[str]:
    old_items = old.items
    return [
        *(uid for uid, item in new.items.items() if old_items.get(uid) is not item),
        *(old_items.keys() - new.items.keys()),
    ]


def _projects_at(content: Content, uid: str) -> Sequence[Item[Body]]:
    """Return the project that is or contains an object. For a project set, return its projects."""
    item: Item[Body] | None = content.items[uid]
    while item is not None and not isinstance(item.body, Project):
        item = content.items.get(item.parent or "")
    return [item] if item is not None else content.parts(uid, Project)


def _requested_by_year(content: Content, project: Item[Project]) -> dict[int, int]:
    return content.money(project.uid)


class ContentNode(Protocol):
    """A node of the tree, which is either an object or its database row."""

    @property
    def uid(self) -> str:
        """The uid of the node."""
        ...

    @property
    def parent(self) -> str | None:
        """The uid of the node's parent."""
        ...


N = TypeVar("N", bound=ContentNode)


def by_parent(nodes: Iterable[N]) -> defaultdict[str | None, list[N]]:
    """Group nodes by their parent's uid, keeping their order."""
    parts: defaultdict[str | None, list[N]] = defaultdict(list)
    for node in nodes:
        parts[node.parent].append(node)
    return parts


def walk(parts: Mapping[str | None, Sequence[N]], root_uid: str | None) -> Iterator[N]:
    """Yield all descendants of a node, depth first."""
    stack = list(reversed(parts.get(root_uid, ())))
    while stack:
        node = stack.pop()
        yield node
        if children := parts.get(node.uid):
            stack.extend(reversed(children))


def _of_kind(items: Iterable[Item[Body]], kind: type[B]) -> list[Item[B]]:
    return cast("list[Item[B]]", [item for item in items if isinstance(item.body, kind)])
