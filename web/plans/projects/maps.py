"""Places projects on a map of their provinces, by district or by coordinates."""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.charts.geometry import (
    Position,
    district_seats,
    grid_position,
    province_outlines,
    province_polygons,
    separate_circles,
)
from saanphaen.workflows.core.places.area_names import DISTRICT

_BORDER_TOLERANCE: Final = 20
"""About six kilometres. The tolerance is needed because the outlines are simplified."""
_MARGIN: Final = 0.06


@dataclass(frozen=True, slots=True)
class MapMarker:
    """A dot on the map; `size` is its radius in hundredths of the map."""

    at: Position
    title: str
    label: str = ""
    size: float = 1.2
    kind: str = "area"


@dataclass(frozen=True, slots=True)
class MapDrawing:
    """A map for a template: outlines with a shade from 0 to 4 and a title, and dots."""

    # x, y, width and height
    box: tuple[float, float, float, float]
    shapes: Sequence[tuple[str, int, str]]
    marks: Sequence[MapMarker]
    names: Sequence[tuple[Position, str]] = ()

    @property
    def unit(self) -> float:
        """A hundredth of the longer side."""
        return max(self.box[2:]) / 100


def draw_provinces(
    shades: Mapping[str, tuple[int, str]], marks: Sequence[MapMarker], *, with_strays: bool = False
) -> MapDrawing:
    """Return a map of provinces; `with_strays` widens it to the dots that lie outside of them."""
    points = [point for code in shades for ring in province_polygons(code) for point in ring]
    xs, ys = zip(*points, *(mark.at for mark in marks if with_strays), strict=True)
    margin = _MARGIN * max(max(xs) - min(xs), max(ys) - min(ys))
    box = (min(xs) - margin, min(ys) - margin, max(xs) - min(xs) + 2 * margin, max(ys) - min(ys) + 2 * margin)
    shapes = [(province_outlines()[code], shade, title) for code, (shade, title) in shades.items()]
    numbered = _separate_marks([mark for mark in marks if mark.label], max(box[2:]) / 100)
    return MapDrawing(box, shapes, [*(mark for mark in marks if not mark.label), *numbered])


def province_label_position(province: str, marks: Sequence[MapMarker], unit: float) -> Position:
    """Return where to put a province's name: at its centroid, or above or below it to avoid dots."""
    ring = max(province_polygons(province), key=len)
    # The shoelace formula gives the centroid of the polygon.
    edges = [(ax + bx, ay + by, ax * by - bx * ay) for (ax, ay), (bx, by) in pairwise((*ring, ring[0]))]
    weight = 3 * sum(edge[2] for edge in edges)
    x, y = (round(sum(edge[axis] * edge[2] for edge in edges) / weight, 1) for axis in (0, 1))
    candidates = [(x, round(y + offset * 4 * unit, 1)) for offset in (0, -1, 1, -2, 2)]
    inside = [candidate for candidate in candidates if _ring_contains(ring, candidate)]

    def count_covered_marks(at: Position) -> int:
        return sum(abs(mark.at[0] - at[0]) < 8 * unit and abs(mark.at[1] - at[1]) < 3 * unit for mark in marks)

    return min(inside, key=count_covered_marks, default=(x, y))


def district_seat_position(area: str) -> Position | None:
    """Return the position of an area's district seat, or None for a province or an unknown seat."""
    return district_seats().get(area[:DISTRICT])


def is_within_provinces(provinces: Collection[str], latitude: float, longitude: float) -> bool:
    """Return whether coordinates lie in one of these provinces or close to its border."""
    point = grid_position(latitude, longitude)
    borders = [ring for code in provinces for ring in province_polygons(code)]
    return any(
        _ring_contains(ring, point) or any(math.dist(point, corner) <= _BORDER_TOLERANCE for corner in ring)
        for ring in borders
    )


def _separate_marks(marks: Sequence[MapMarker], unit: float) -> list[MapMarker]:
    """Move dots just far enough apart that none covers the number of another."""
    positions = separate_circles([mark.at for mark in marks], [mark.size * unit for mark in marks])
    return [replace(mark, at=position) for mark, position in zip(marks, positions, strict=True)]


def _ring_contains(ring: Sequence[Position], point: Position) -> bool:
    """Return whether a point is inside a polygon, by counting the edges that a ray from it crosses."""
    x, y = point
    crossing = ((a, b) for a, b in pairwise((*ring, ring[0])) if (a[1] > y) != (b[1] > y))
    return sum(x < ax + (y - ay) * (bx - ax) / (by - ay) for (ax, ay), (bx, by) in crossing) % 2 == 1
