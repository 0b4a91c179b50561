"""Likely duplicates across plans: for each of some projects, those of others with like works, the nearest first."""

from __future__ import annotations

import heapq
from bisect import bisect_left
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from enum import IntEnum
from functools import cached_property, lru_cache
from typing import Final

from workflows.imports.readers.values.areas import DISTRICT
from workflows.plans.content.models import SealedProject
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Place
from workflows.plans.content.project_reader.duplicates import Identity, identity_of, repeats
from workflows.plans.content.projects.summaries import Summary
from workflows.plans.content.similarity.similar_names import bits_of, triples_of
from workflows.plans.content.similarity.similar_pairs import areas_of, bare_works, nearness
from workflows.plans.states import Level

MOST: Final = 5
_LOOKED_AT: Final = 12
_MOST_PLACES: Final = 6
_ALIKE: Final = 0.55
"""The share of their triples of letters that the works of two have in common."""


class Near(IntEnum):
    """Where like works are done."""

    SAME = 0  # the same works in the same place, by the rule of lists
    CLOSE = 1  # in one district, or within a kilometre
    ELSEWHERE = 2


@dataclass(frozen=True)
class Sited:
    """What is compared of a project; `unit` is one in whose area all that are compared lie."""

    unit: str
    uid: str
    name: str
    places: str
    areas: Sequence[str]
    points: Sequence[Sequence[str]]

    @classmethod
    def of(cls, unit: str, project: Summary | SealedProject) -> Sited:
        """Return that of a working copy, or of a sealed file."""
        areas: Iterable[str]
        points: Sequence[Sequence[str]]
        if isinstance(project, Summary):
            areas, points = project.areas, project.points
        else:
            areas, points = project.areas.split(), [one.split(",") for one in project.points.split()]
        small = sorted(one for one in areas if one.isdecimal() and len(one) >= DISTRICT)
        return cls(unit, project.uid, project.name, project.places, small[:_MOST_PLACES], points[:_MOST_PLACES])

    @cached_property
    def triples(self) -> set[bytes]:
        """Those of its works, without village and stretch."""
        return _triples(self.name)

    @cached_property
    def identity(self) -> Identity:
        """What tells it from others."""
        return identity_of(self.name, self.places, next(iter(self.areas), None), areas_of(self.unit))

    @cached_property
    def sites(self) -> list[Place]:
        """Its areas and its points."""
        points = (
            Place(latitude=Decimal(latitude), longitude=Decimal(longitude)) for latitude, longitude in self.points
        )
        return [*(Place(area=one) for one in self.areas), *points]


def likely_duplicates(own: Sequence[Sited], others: Sequence[Sited]) -> list[list[tuple[int, Near]]]:
    """Return for each of the own projects where its likely duplicates stand among the others; none is its own."""
    bits = [bits_of(one.triples) for one in others]
    sizes, districts = [one.bit_count() for one in bits], [_districts(one) for one in others]
    found = []
    for project in own:
        its, here = bits_of(project.triples), _districts(project)
        size, shared = its.bit_count(), map(int.bit_count, map(its.__and__, bits))
        alike = [
            (here.isdisjoint(districts[at]), -count / (size + sizes[at]), at)
            for at, count in enumerate(shared)
            if count and 2 * count >= _ALIKE * (size + sizes[at]) and others[at].uid != project.uid
        ]
        near = [(at, _near(project, others[at])) for _far, _share, at in heapq.nsmallest(_LOOKED_AT, alike)]
        found.append(sorted(((at, how) for at, how in near if how is not None), key=lambda one: one[1])[:MOST])
    return found


def like_taken(content: Content, among: Collection[str] | None) -> Iterator[tuple[Item[Project], Item[Project]]]:
    """Yield a cluster's projects, each with the earlier one most like it, where either came from a province.

    They are alike as offers are, wherever they lie. What one set gathers is no pair.
    """
    if content.frame.level != Level.CLUSTER:
        return
    projects = content.every(Project)
    if not any(one.derived_from for one in projects):
        return
    lines = tuple((one.body.name, one.parent, one.derived_from is not None) for one in projects)
    wanted = tuple(at for at, one in enumerate(projects) if among is None or one.uid in among)
    yield from ((projects[again], projects[first]) for again, first in _most_alike(lines, wanted))


@lru_cache(maxsize=8)
def _most_alike(lines: Sequence[tuple[str, str | None, bool]], wanted: Sequence[int]) -> list[tuple[int, int]]:
    """Return pairs by their places; only a name, a set or an origin that changes has them sought anew."""
    bits = [_bits(name) for name, _parent, _is_taken in lines]
    sizes, taken = [one.bit_count() for one in bits], [at for at, line in enumerate(lines) if line[2]]
    found = []
    for again in wanted:
        (name, parent, is_taken), its, size = lines[again], bits[again], sizes[again]
        alike = [
            (-count / (size + sizes[at]), at)
            for at in (range(again) if is_taken else taken[: bisect_left(taken, again)])
            if (count := (its & bits[at]).bit_count())
            and 2 * count >= _ALIKE * (size + sizes[at])
            and (parent is None or parent != lines[at][1])
        ]
        near = (at for _share, at in heapq.nsmallest(_LOOKED_AT, alike))
        if (first := next((at for at in near if _are_alike(_triples(name), _triples(lines[at][0]))), None)) is not None:
            found.append((again, first))
    return found


@lru_cache(maxsize=512)
def _triples(name: str) -> set[bytes]:
    return triples_of(bare_works(name))


@lru_cache(maxsize=8192)
def _bits(name: str) -> int:
    return bits_of(_triples(name))


def _are_alike(one: set[bytes], other: set[bytes]) -> bool:
    return 2 * len(one & other) >= _ALIKE * (len(one) + len(other))


def _districts(project: Sited) -> set[str]:
    return {one[:DISTRICT] for one in project.areas}


def _near(one: Sited, other: Sited) -> Near | None:
    """Return how near two are; None where only their bits were alike."""
    if not _are_alike(one.triples, other.triples):
        return None
    if not any(nearness(here, there) for here in one.sites for there in other.sites):
        return Near.ELSEWHERE
    return Near.SAME if any(repeats((one.identity, other.identity))) else Near.CLOSE
