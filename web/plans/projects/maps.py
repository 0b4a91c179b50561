"""Places projects on a map of their provinces, by district or by coordinates."""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Final

from workflows.core.charts.geometry import Position, outlines, point_of, rings, seats, spread
from workflows.imports.readers.values.areas import DISTRICT

_LEEWAY: Final = 20
"""About six kilometres: the outlines are simplified."""
_MARGIN: Final = 0.06


@dataclass(frozen=True, slots=True)
class Mark:
    """A dot on the map; `size` is its radius in hundredths of the map."""

    at: Position
    title: str
    label: str = ""
    size: float = 1.2
    kind: str = "area"


@dataclass(frozen=True, slots=True)
class Drawing:
    """What a template draws: outlines with their shade from 0 to 4 and title, and dots."""

    box: tuple[float, float, float, float]
    shapes: Sequence[tuple[str, int, str]]
    marks: Sequence[Mark]
    names: Sequence[tuple[Position, str]] = ()

    @property
    def unit(self) -> float:
        """A hundredth of the longer side."""
        return max(self.box[2:]) / 100


def drawing(shades: Mapping[str, tuple[int, str]], marks: Sequence[Mark], *, with_strays: bool = False) -> Drawing:
    """Return a map of provinces; `with_strays` widens it to the dots that lie outside of them."""
    points = [point for code in shades for ring in rings(code) for point in ring]
    xs, ys = zip(*points, *(mark.at for mark in marks if with_strays), strict=True)
    margin = _MARGIN * max(max(xs) - min(xs), max(ys) - min(ys))
    box = (min(xs) - margin, min(ys) - margin, max(xs) - min(xs) + 2 * margin, max(ys) - min(ys) + 2 * margin)
    shapes = [(outlines()[code], shade, title) for code, (shade, title) in shades.items()]
    numbered = _apart([mark for mark in marks if mark.label], max(box[2:]) / 100)
    return Drawing(box, shapes, [*(mark for mark in marks if not mark.label), *numbered])


def middle_of(province: str, marks: Sequence[Mark], unit: float) -> Position:
    """Return where the name of a province stands: at its centre of gravity, or above or below it if dots are there."""
    ring = max(rings(province), key=len)
    edges = [(ax + bx, ay + by, ax * by - bx * ay) for (ax, ay), (bx, by) in pairwise((*ring, ring[0]))]
    weight = 3 * sum(edge[2] for edge in edges)
    x, y = (round(sum(edge[axis] * edge[2] for edge in edges) / weight, 1) for axis in (0, 1))
    inside = [(x, at) for lines in (0, -1, 1, -2, 2) if _holds(ring, (x, at := round(y + lines * 4 * unit, 1)))]

    def covered(at: Position) -> int:
        return sum(abs(one.at[0] - at[0]) < 8 * unit and abs(one.at[1] - at[1]) < 3 * unit for one in marks)

    return min(inside, key=covered, default=(x, y))


def seat_of(area: str) -> Position | None:
    """Return where the district of an area has its seat; None for a province, and for the few that are not known."""
    return seats().get(area[:DISTRICT])


def lies_in(provinces: Collection[str], latitude: float, longitude: float) -> bool:
    """Tell whether coordinates lie in one of these provinces, or just beside it."""
    at = point_of(latitude, longitude)
    borders = [ring for code in provinces for ring in rings(code)]
    return any(_holds(ring, at) or any(math.dist(at, corner) <= _LEEWAY for corner in ring) for ring in borders)


def _apart(marks: Sequence[Mark], unit: float) -> list[Mark]:
    """Return dots moved just so far that none covers the number of another."""
    at = spread([mark.at for mark in marks], [mark.size * unit for mark in marks])
    return [replace(mark, at=to) for mark, to in zip(marks, at, strict=True)]


def _holds(ring: Sequence[Position], at: Position) -> bool:
    x, y = at
    crossing = ((a, b) for a, b in pairwise((*ring, ring[0])) if (a[1] > y) != (b[1] > y))
    return sum(x < ax + (y - ay) * (bx - ax) / (by - ay) for (ax, ay), (bx, by) in crossing) % 2 == 1
