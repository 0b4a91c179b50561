"""The drawing of two changes put together: room that each has made stays, and lines follow their ends."""

from __future__ import annotations

import math
from collections.abc import Mapping
from itertools import pairwise
from typing import Final

from lxml import etree

from engine.bpmn import vocabulary as v
from engine.bpmn.merging.parts import DRAWN, Parts

Box = tuple[float, ...]
Shift = tuple[float, float]
_MEASURES: Final = ("x", "y", "width", "height")
_BOUNDS: Final = "{*}Bounds"


def fit_drawing(
    made: Mapping[str, etree._Element], kept: Mapping[str, Parts], base: Parts, mine: Parts, other: Parts
) -> None:
    """Move the shapes and lines of a merged file, each of which is as one of the two drew it, so that they agree."""
    was, own, theirs = (_boxes(side) for side in (base, mine, other))
    drawn = {key: own if side is mine else theirs for key, side in kept.items() if key in made}
    now = {key: boxes[key] for key, boxes in drawn.items() if key in boxes}
    if own.keys() - theirs.keys() - was.keys() and theirs.keys() - own.keys() - was.keys():  # both have made room
        old = [key for key in now if key in was and key in own and key in theirs]
        for key in old:
            now[key] = tuple(one + two - first for one, two, first in zip(own[key], theirs[key], was[key], strict=True))
        steps = [key for key in old if _is_step(key, made)]
        for key in now.keys() - was.keys():
            now[key] = _beside(drawn[key][key], {step: drawn[key][step] for step in steps}, now)
    for key, boxes in drawn.items():
        if key in now:
            _place(made[key], boxes[key], now[key])
        elif key.startswith(DRAWN) and (line := made.get(key.removeprefix(DRAWN))) is not None:
            ends = (DRAWN + v.reference(line.get(end)) for end in ("sourceRef", "targetRef"))
            _follow(made[key], *(_shift(boxes.get(end), now.get(end)) for end in ends))


def _boxes(side: Parts) -> dict[str, Box]:
    found = {key: part.xml.find(_BOUNDS) for key, part in side.items() if key.startswith(DRAWN)}
    return {key: tuple(_read(xml, name) for name in _MEASURES) for key, xml in found.items() if xml is not None}


def _is_step(key: str, made: Mapping[str, etree._Element]) -> bool:
    shown = made.get(key.removeprefix(DRAWN))
    return shown is not None and shown.tag in v.NODE_KINDS


def _beside(box: Box, steps: Mapping[str, Box], now: Mapping[str, Box]) -> Box:
    """Return where a new shape comes: it goes along with the nearest step before it."""
    nearest = min(steps, key=lambda key: (steps[key][0] > box[0], math.dist(steps[key][:2], box[:2])), default="")
    across, down = _shift(steps.get(nearest), now.get(nearest))
    return (box[0] + across, box[1] + down, *box[2:])


def _shift(before: Box | None, after: Box | None) -> Shift:
    return (after[0] - before[0], after[1] - before[1]) if before and after else (0, 0)


def _place(shape: etree._Element, before: Box, after: Box) -> None:
    if before == after:
        return
    own, *labels = shape.iter(_BOUNDS)
    for name, value in zip(_MEASURES, after, strict=True):
        _write(own, name, value)
    for label in labels:
        _move(label, _shift(before, after))


def _follow(line: etree._Element, source: Shift, target: Shift) -> None:
    """Move each half of a line with the step at its end; what was level or upright stays so where it can."""
    points = list(line.iterchildren("{*}waypoint"))
    if not any((*source, *target)):
        return
    straight = [[name for name in "xy" if _read(one, name) == _read(two, name)] for one, two in pairwise(points)]
    for number, point in enumerate(points):
        _move(point, source if 2 * number < len(points) else target)
    for (one, two), names in zip(pairwise(points), straight, strict=True):
        led, leading = (one, two) if two is points[-1] else (two, one)
        for name in names if led is not points[0] else ():
            _write(led, name, _read(leading, name))
    for label in line.iter(_BOUNDS):
        _move(label, source)


def _move(xml: etree._Element, by: Shift) -> None:
    for name, distance in zip("xy", by, strict=True):
        _write(xml, name, _read(xml, name) + distance)


def _read(xml: etree._Element, name: str) -> float:
    try:
        number = float(xml.get(name, "0"))
    except ValueError:
        return 0
    return number if math.isfinite(number) else 0


def _write(xml: etree._Element, name: str, value: float) -> None:
    xml.set(name, f"{value:.2f}".rstrip("0").rstrip("."))
