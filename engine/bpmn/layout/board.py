"""A drawing that is there takes something new: room is made for it, and lines lead around what they pass.

Whoever has arranged a diagram by hand finds it again: what is there keeps its order and its rows, and moves only to
the right or down. Where no clean place is found the answer is no, and the diagram can be laid out anew.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import partial
from itertools import pairwise
from typing import Final

from engine.bpmn.layout.block import Block
from engine.bpmn.layout.drawing import Drawing, Shape
from engine.bpmn.layout.gaps import AROUND, DOWN, RIGHT, open_gap
from engine.bpmn.layout.grid import EVENT, straightened
from engine.bpmn.layout.routes import crosses, joined, name_boxes, route

_GAP: Final = 40.0  # between steps
_LEAST: Final = 20.0  # of a line at either side of what is put on it, and between steps and the border around them
_AIR: Final = 12.0  # around a step
_ROWS: Final = 6  # below what it follows, in which a place is sought


@dataclass(slots=True)
class Board:
    """A drawing with what its lines connect, and what its boundary events hang at."""

    drawing: Drawing
    ends: dict[str, tuple[str, str]]
    hosts: Mapping[str, str]
    labels: Mapping[str, Shape]  # relative to their shapes

    def put_on(self, way: str, block: Block, onward: str) -> bool:
        """Put a block onto a line between two steps; `onward` is the line from the block to where the first one led."""
        source, target = self.ends.get(way, ("", ""))
        if source not in self.drawing.shapes or target not in self.drawing.shapes:
            return False
        points = self.drawing.edges[way] = straightened(self.drawing.edges.get(way, []))
        level = [place for place, (one, other) in enumerate(pairwise(points)) if one[1] == other[1]]
        level.sort(key=lambda place: -abs(points[place][0] - points[place + 1][0]))
        tries = [partial(self._on_level, way, place, block, onward) for place in level]
        tries += [
            partial(self._in_taller_row, way, place, block, onward, above)
            for above in (0, _GAP + _LEAST)
            for place in level
        ]
        return self.attempt([*tries, partial(self._between, way, block, onward)])

    def put_after(self, source: str, block: Block, way: str) -> bool:
        """Put a block behind a step, with a new line to it."""
        return self.attempt([lambda: self._beside(source, block) and self.connect(way, source, block.entry)])

    def connect(self, way: str, source: str, target: str) -> bool:
        """Draw a line between two steps, around what lies between them."""
        shapes = self.drawing.shapes
        if source not in shapes or target not in shapes:
            return False
        around = next((shapes[name] for name in self._around(source) if shapes[name].kind != "lane"), None)
        inner = shapes[self.hosts.get(source, source)]
        in_way = [
            shape
            for shape in shapes.values()
            if shape.kind not in AROUND or (shape.kind == "expanded" and (shape == inner or not shape.holds(inner)))
        ]
        others = [points for name, points in self.drawing.edges.items() if name != way]
        hangs = source in self.hosts
        names = name_boxes({key: shape for key, shape in shapes.items() if key != source or not hangs}, self.labels)
        points = route(shapes[source], shapes[target], in_way, others, around, hangs=hangs, names=names)
        if points is None:
            return False
        self.ends[way] = (source, target)
        self.drawing.edges[way] = points
        return True

    def hang(self, event: str, host: str) -> None:
        """Put a new boundary event onto the lower side of its host, left of those that hang there."""
        shape = self.drawing.shapes[host]
        there = [
            self.drawing.shapes[name].x for name, of in self.hosts.items() if of == host and name in self.drawing.shapes
        ]
        x = min([shape.right - EVENT / 2, *there]) - EVENT - _AIR
        self.drawing.shapes[event] = Shape(max(x, shape.x - EVENT / 2), shape.bottom - EVENT / 2, EVENT, EVENT)

    def take_out(self, names: Collection[str], coming: Iterable[str], onward: str) -> bool:
        """Take shapes away with their lines; those that came lead on along the line that went on."""
        rest = self.drawing.edges.pop(onward, [])
        for way in coming:
            points = self.drawing.edges.pop(way, [])
            if points and not rest:
                return False
            if points:
                self.drawing.edges[way] = joined(points, rest)
                self.ends[way] = (self.ends[way][0], self.ends[onward][1])
        for name in names:
            self.drawing.shapes.pop(name, None)
        for name, ends in self.ends.items():
            if not set(ends).isdisjoint(names):
                self.drawing.edges.pop(name, None)
        return True

    def block_of(self, step: str, names: Collection[str]) -> Block | None:
        """Return a step with all that moves with it; None where it is not drawn."""
        shapes = {name: shape for name, shape in self.drawing.shapes.items() if name in names}
        inner = {name for name, ends in self.ends.items() if set(ends) <= set(names)}
        edges = {name: points for name, points in self.drawing.edges.items() if name in inner}
        return Block(Drawing(self.drawing.plane, shapes, edges), step, step) if step in shapes else None

    def leaving(self, names: Collection[str], but: Collection[str]) -> dict[str, tuple[str, str]]:
        """Return the lines between these shapes and others, without some, with what they connect."""
        return {
            way: ends
            for way, ends in self.ends.items()
            if way not in but and ends[0] != ends[1] and (ends[0] in names) != (ends[1] in names)
        }

    def attempt(self, tries: Iterable[Callable[[], bool]]) -> bool:
        """Do the first thing that succeeds; what failed leaves no trace."""
        for change in tries:
            before = Drawing(self.drawing.plane, dict(self.drawing.shapes), dict(self.drawing.edges)), dict(self.ends)
            if change():
                return True
            self.drawing, self.ends = before
        return False

    def _on_level(self, way: str, place: int, block: Block, onward: str) -> bool:
        """Put a block onto a level part of a line, which is made longer where it is too short."""
        size = block.frame.width
        one, other = self.drawing.edges[way][place : place + 2]
        low, high = sorted((one[0], other[0]))
        if high - low < size + 2 * _LEAST:
            self._open(RIGHT, low, size + 2 * _GAP - (high - low))
            one, other = self.drawing.edges[way][place : place + 2]
            low, high = sorted((one[0], other[0]))
        leads_right = one[0] < other[0]
        if one[1] != other[1] or high - low < size + 2 * _LEAST:
            return False
        source, target = self.ends[way]
        placed = (block if leads_right or block.entry == block.exit else block.mirrored()).at(
            (low + high - size) / 2, one[1]
        )
        frame = placed.frame
        if not all(self.drawing.shapes[name].holds(frame) for name in self._around(source)):
            return False
        if not self._take_in(placed, way):
            return False
        points = self.drawing.edges[way]
        near = placed.first.x if leads_right else placed.first.right
        out = placed.way_out if leads_right or block.entry != block.exit else ((placed.first.x, one[1]),)
        corner = out[-1][0] + (_LEAST if leads_right else -_LEAST)
        turn = () if out[-1][1] == one[1] else ((corner, out[-1][1]), (corner, one[1]))
        self.drawing.edges[way] = straightened([*points[: place + 1], (near, one[1])])
        self.drawing.edges[onward] = straightened([*out, *turn, *points[place + 1 :]])
        self.ends[way], self.ends[onward] = (source, block.entry), (block.exit, target)
        return True

    def _in_taller_row(self, way: str, place: int, block: Block, onward: str, above: float) -> bool:
        """Put a block onto a level part of a line, after moving the neighbouring rows away from it."""
        points = self.drawing.edges[way]
        row = points[place][1]
        self._open(DOWN, row + 1, block.frame.bottom - block.first.middle[1])
        self._open(DOWN, row - 1, above)
        return len(self.drawing.edges[way]) == len(points) and self._on_level(way, place, block, onward)

    def _between(self, way: str, block: Block, onward: str) -> bool:
        """Put a block beside the step from which a line comes, and draw the line anew through it."""
        source, target = self.ends[way]
        self.drawing.edges.pop(way, None)
        return (
            self._beside(source, block)
            and self.connect(way, source, block.entry)
            and self.connect(onward, block.exit, target)
        )

    def _beside(self, source: str, block: Block) -> bool:
        """Put a block to the right of a step, in its row or in one below it, where need be with room made for it."""
        if source not in self.drawing.shapes:
            return False
        places = [(row, opened) for row in range(_ROWS) for opened in (False, True)]
        return self.attempt([partial(self._in_row, source, block, row, opened) for row, opened in places])

    def _in_row(self, source: str, block: Block, row: int, opened: bool) -> bool:  # noqa: FBT001 - of this file only
        before, size = self.drawing.shapes[source], block.frame
        if opened:
            self._open(RIGHT, before.right, size.width + _GAP)
        height = before.middle[1] + row * (size.height + _GAP)
        return self._take_in(self._within(source, block.at(before.right + _GAP, height)))

    def _take_in(self, block: Block, *own: str) -> bool:
        """Take a block in where nothing else is; `own` lines may run there."""
        frame = block.frame
        wide = Shape(frame.x - _AIR, frame.y - _AIR, frame.width + 2 * _AIR, frame.height + 2 * _AIR)
        for shape in self.drawing.shapes.values():
            if shape.kind == "group" or (shape.kind in AROUND and shape.holds(frame)):
                continue
            if shape.meets(frame if shape.kind in AROUND else wide):
                return False
        for name, points in self.drawing.edges.items():
            if name not in own and any(crosses(one, other, frame) for one, other in pairwise(points)):
                return False
        self.drawing.shapes |= block.drawing.shapes
        self.drawing.edges |= block.drawing.edges
        return True

    def _within(self, source: str, block: Block) -> Block:
        """Let sub-process, lane and pool grow, so that a block lies in those in which its forerunner lies."""
        for name in self._around(source):
            above = self.drawing.shapes[name].y + _LEAST - block.frame.y
            if above > 0:
                self._open(DOWN, self.drawing.shapes[name].y + 1, above)
                block = block.moved(0, above)
            around, frame = self.drawing.shapes[name], block.frame
            self._open(RIGHT, around.right - 1, frame.right + _LEAST - around.right)
            self._open(DOWN, around.bottom - 1, frame.bottom + _LEAST - around.bottom)
        return block

    def _around(self, source: str) -> list[str]:
        """Return the sub-processes, lanes and pool in which a step lies, the innermost first."""
        shapes = self.drawing.shapes
        inner = shapes[self.hosts.get(source, source)]
        found = [
            name
            for name, shape in shapes.items()
            if shape.kind in AROUND and shape.kind != "group" and shape != inner and shape.holds(inner)
        ]
        return sorted(found, key=lambda name: shapes[name].width * shapes[name].height)

    def _open(self, axis: int, at: float, size: float) -> None:
        open_gap(self.drawing, self.hosts, self.ends, axis=axis, at=at, size=size)
