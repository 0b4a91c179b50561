"""What is put somewhere in a drawing as one: a step with all that belongs to it, or a whole piece of a process."""

from __future__ import annotations

from dataclasses import dataclass, replace

from engine.bpmn.layout.drawing import Drawing, Shape
from engine.bpmn.layout.grid import Point


@dataclass(frozen=True, slots=True)
class Block:
    """Shapes and the lines between them, with the step that comes first in it and the one that leads on."""

    drawing: Drawing
    entry: str
    exit: str
    out: tuple[Point, ...] = ()  # the line from the last step to where it leaves the block, where it has to turn

    @property
    def frame(self) -> Shape:
        """The rectangle around it."""
        shapes = self.drawing.shapes.values()
        points = [*self.out, *(point for line in self.drawing.edges.values() for point in line)]
        left = min(*(shape.x for shape in shapes), *(x for x, _ in points), float("inf"))
        top = min(*(shape.y for shape in shapes), *(y for _, y in points), float("inf"))
        right = max(*(shape.right for shape in shapes), *(x for x, _ in points), float("-inf"))
        bottom = max(*(shape.bottom for shape in shapes), *(y for _, y in points), float("-inf"))
        return Shape(left, top, right - left, bottom - top)

    @property
    def first(self) -> Shape:
        """The shape to which a line leads."""
        return self.drawing.shapes[self.entry]

    @property
    def way_out(self) -> tuple[Point, ...]:
        """The line that leads on, up to where it leaves the block to the right."""
        last = self.drawing.shapes[self.exit]
        return self.out or ((last.right, last.middle[1]),)

    def moved(self, right: float, down: float) -> Block:
        """Return it in another place."""
        shapes = {
            name: replace(shape, x=shape.x + right, y=shape.y + down) for name, shape in self.drawing.shapes.items()
        }
        edges = {name: [(x + right, y + down) for x, y in points] for name, points in self.drawing.edges.items()}
        out = tuple((x + right, y + down) for x, y in self.out)
        return replace(self, drawing=Drawing(self.drawing.plane, shapes, edges), out=out)

    def mirrored(self) -> Block:
        """Return it for a row that runs from right to left."""
        shapes = {name: replace(shape, x=-shape.right) for name, shape in self.drawing.shapes.items()}
        edges = {name: [(-x, y) for x, y in points] for name, points in self.drawing.edges.items()}
        out = tuple((-x, y) for x, y in self.way_out)
        return replace(self, drawing=Drawing(self.drawing.plane, shapes, edges), out=out)

    def at(self, left: float, height: float) -> Block:
        """Return it with its left side there, and with the middle of what comes first in it at this height."""
        return self.moved(left - self.frame.x, height - self.first.middle[1])
