"""Coordinates and outlines use the same projection."""

from itertools import pairwise

from saanphaen.workflows.core.charts.geometry import district_seats, province_polygons


def contains(ring, x, y):
    crossing = ((a, b) for a, b in pairwise([*ring, ring[0]]) if (a[1] > y) != (b[1] > y))
    return sum(x < a[0] + (y - a[1]) * (b[0] - a[0]) / (b[1] - a[1]) for a, b in crossing) % 2


def test_district_seats_lie_in_their_province():
    outside = {
        code
        for code, at in district_seats().items()
        if not any(contains(ring, *at) for ring in province_polygons(f"TH-{code[:2]}"))
    }

    assert len(outside) <= 7  # the outlines are simplified
    assert outside.isdisjoint({"8301", "8302", "8303"})
