"""A group of shapes that is placed as a unit: a step with its attachments, or a process fragment."""

from __future__ import annotations

from dataclasses import dataclass, replace

from saanphaen.engine.bpmn.layout.drawing import DiagramShape, Drawing
from saanphaen.engine.bpmn.layout.grid import Point


@dataclass(frozen=True, slots=True)
class LayoutBlock:
    """Shapes and the edges between them, with the steps at which the flow enters and exits."""

    drawing: Drawing
    entry: str
    exit: str
    exit_waypoints: tuple[Point, ...] = ()  # waypoints from the exit step to the block's border, if that edge bends

    @property
    def bounding_box(self) -> DiagramShape:
        """The bounding rectangle of the block."""
        shapes = self.drawing.shapes.values()
        points = [*self.exit_waypoints, *(point for line in self.drawing.edges.values() for point in line)]
        left = min(*(shape.x for shape in shapes), *(x for x, _ in points), float("inf"))
        top = min(*(shape.y for shape in shapes), *(y for _, y in points), float("inf"))
        right = max(*(shape.right for shape in shapes), *(x for x, _ in points), float("-inf"))
        bottom = max(*(shape.bottom for shape in shapes), *(y for _, y in points), float("-inf"))
        return DiagramShape(left, top, right - left, bottom - top)

    @property
    def first(self) -> DiagramShape:
        """The shape of the entry step."""
        return self.drawing.shapes[self.entry]

    @property
    def exit_path(self) -> tuple[Point, ...]:
        """The waypoints of the outgoing edge, up to where it leaves the block on the right."""
        last = self.drawing.shapes[self.exit]
        return self.exit_waypoints or ((last.right, last.middle[1]),)

    def moved(self, right: float, down: float) -> LayoutBlock:
        """Return a copy of the block that is shifted right and down."""
        shapes = {
            name: replace(shape, x=shape.x + right, y=shape.y + down) for name, shape in self.drawing.shapes.items()
        }
        edges = {name: [(x + right, y + down) for x, y in points] for name, points in self.drawing.edges.items()}
        out = tuple((x + right, y + down) for x, y in self.exit_waypoints)
        return replace(self, drawing=Drawing(self.drawing.plane, shapes, edges), exit_waypoints=out)

    def mirrored(self) -> LayoutBlock:
        """Return a mirrored copy of the block, for a row that runs from right to left."""
        shapes = {name: replace(shape, x=-shape.right) for name, shape in self.drawing.shapes.items()}
        edges = {name: [(-x, y) for x, y in points] for name, points in self.drawing.edges.items()}
        out = tuple((-x, y) for x, y in self.exit_path)
        return replace(self, drawing=Drawing(self.drawing.plane, shapes, edges), exit_waypoints=out)

    def at(self, left: float, entry_y: float) -> LayoutBlock:
        """Return a copy with its left side at `left` and the centre of its entry shape at `entry_y`."""
        return self.moved(left - self.bounding_box.x, entry_y - self.first.middle[1])
