"""The content of a plan as a plain value: its objects, each below its parent and in its order."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Generic, Protocol, TypeVar, cast

from workflows.content.kinds import Activity, Body
from workflows.content.values import Link, Stage

B_co = TypeVar("B_co", bound=Body, covariant=True)
B = TypeVar("B", bound=Body)


@dataclass(frozen=True, slots=True, kw_only=True)
class Origin:
    """An object of a sealed edition of another plan."""

    plan: str
    edition: int
    uid: str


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


class Content:
    """All objects of a plan, parents before their parts."""

    def __init__(self, frame: Frame, items: Iterable[Item[Body]]) -> None:
        self.frame = frame
        self.items: Mapping[str, Item[Body]] = {item.uid: item for item in items}
        self._parts = by_parent(self.items.values())

    def every(self, kind: type[B]) -> list[Item[B]]:
        """Return the objects of a kind."""
        return _of_kind(self.items.values(), kind)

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

    def linked(self, link: Link) -> Item[Body] | None:
        """Return what a link leads to; None where it is not matched yet, or that was removed."""
        return self.items.get(link.uid) if link.uid is not None else None

    def money(self, uid: str | None = None, stage: Stage = Stage.ASKED) -> dict[int, int]:
        """Return the satang of an activity, a project, a set or the whole plan, by year."""
        sums: Counter[int] = Counter()
        for activity in _of_kind(self.within(uid), Activity):
            for amount in activity.body.money:
                if amount.stage is stage:
                    sums[amount.year] += amount.satang
        return dict(sorted(sums.items()))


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
        waiting.extend(reversed(parts.get(node.uid, ())))


def _of_kind(items: Iterable[Item[Body]], kind: type[B]) -> list[Item[B]]:
    return [cast("Item[B]", item) for item in items if isinstance(item.body, kind)]
