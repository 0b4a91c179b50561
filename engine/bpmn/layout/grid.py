"""Lays out one process or sub-process (a scope) on a grid.

The grid has columns, called layers, from left to right, a row for each branch and a horizontal band for each lane.

Each cell holds one shape or one flow, so a flow never crosses a shape. Horizontal segments run through the flow's own
cells, vertical segments run in the gutters between layers, and backward flows run in channels above the rows.

Layers are assigned by longest path, following Sugiyama, Tagawa and Toda (1981), but without their reordering of
neighbours. Branches keep the order of the file, so a small change to the file changes the diagram little. The running
time is linear.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Final

Point = tuple[float, float]

EVENT_SIZE: Final = 36.0  # width and height
_MARGIN: Final = 30.0
_GUTTER: Final = 50.0
_ROW_GAP: Final = 40.0
_TRACK_SPACING: Final = 12.0  # distance between parallel flows
_MAX_TRACKS: Final = 12
_MAX_CELLS_PER_FLOW: Final = 4  # if flows need more cells than this on average, long flows use a channel


@dataclass(frozen=True, slots=True)
class Box:
    """A shape to lay out, with its size, its lane number and the number of its boundary events."""

    width: float
    height: float
    lane: int = 0
    boundary_count: int = 0


@dataclass(frozen=True, slots=True)
class Link:
    """A flow between two boxes. `boundary_index` is the index of the boundary event that it starts from."""

    id: str
    source: str
    target: str
    boundary_index: int | None = None


@dataclass(slots=True)
class Arrangement:
    """The positions of boxes, flows and lanes, relative to the top left corner of the scope."""

    # The top left corner of each box.
    corners: dict[str, Point] = field(default_factory=dict)
    routes: dict[str, list[Point]] = field(default_factory=dict)
    lanes: list[tuple[float, float]] = field(default_factory=list)  # top and height of each
    width: float = 0.0
    height: float = 0.0


def boundary_event_corner(box: Box, corner: Point, index: int) -> Point:
    """Return the top left corner of a boundary event, given its index among its host's boundary events."""
    step = box.width / (box.boundary_count + 1)
    return (corner[0] + step * (index + 1) - EVENT_SIZE / 2, corner[1] + box.height - EVENT_SIZE / 2)


def arrange(boxes: Mapping[str, Box], links: Sequence[Link], lane_count: int = 1) -> Arrangement:
    """Lay out one scope."""
    return _Grid(boxes, links, max(1, lane_count)).build_arrangement()


@dataclass(slots=True)
class _Cell:
    layer: int
    lane: int
    row: int = 0


class _Grid:
    """Assigns boxes and flows to cells, and converts the cells to coordinates."""

    def __init__(self, boxes: Mapping[str, Box], links: Sequence[Link], lane_count: int) -> None:
        self._boxes = boxes
        self._links = links
        self._lane_count = lane_count
        self._back_links = _find_back_links(boxes, links)
        self._layer_by_box = _assign_layers(boxes, [link for link in links if link.id not in self._back_links])
        self._cells = {name: _Cell(self._layer_by_box[name], box.lane) for name, box in boxes.items()}
        self._paths = self._make_paths()
        self._place_rows()

    def build_arrangement(self) -> Arrangement:
        arrangement = Arrangement()
        columns = self._columns()
        rows, arrangement.lanes = self._row_tops()
        for name, box in self._boxes.items():
            cell = self._cells[name]
            left, width = columns.spans[cell.layer]
            top, height = rows[cell.lane][cell.row]
            arrangement.corners[name] = (left + (width - box.width) / 2, top + (height - box.height) / 2)
        for link in self._links:
            arrangement.routes[link.id] = self._route(link, arrangement, columns, rows)
        arrangement.width = columns.width
        last_top, last_height = arrangement.lanes[-1]
        arrangement.height = last_top + last_height
        return arrangement

    def _make_paths(self) -> dict[str, list[_Cell]]:
        """Give long flows a cell in every layer that they pass, unless that would be far too many."""
        spans = {
            link.id: self._layer_by_box[link.target] - self._layer_by_box[link.source]
            for link in self._links
            if link.id not in self._back_links
        }
        is_within_cell_limit = sum(spans.values()) <= _MAX_CELLS_PER_FLOW * (len(self._links) + len(self._boxes))
        paths: dict[str, list[_Cell]] = {}
        for link in self._links:
            if link.id not in spans or (spans[link.id] > 1 and not is_within_cell_limit):
                continue
            source = self._cells[link.source]
            between = [_Cell(source.layer + step, source.lane) for step in range(1, spans[link.id])]
            paths[link.id] = [source, *between, self._cells[link.target]]
        return paths

    def _place_rows(self) -> None:
        """Keep the first branch in its predecessor's row, and put the others below it in file order."""
        # Cells are mutable and not hashable, so they are keyed by `id()`.
        predecessors: dict[int, list[_Cell]] = {}
        below: set[int] = set()  # cells that a boundary event leads to
        layers: list[dict[int, _Cell]] = [{} for _ in range(max(self._layer_by_box.values(), default=0) + 1)]
        for cell in self._cells.values():
            layers[cell.layer][id(cell)] = cell
        for link in self._links:
            path = self._paths.get(link.id, [])
            for previous_cell, next_cell in pairwise(path):
                predecessors.setdefault(id(next_cell), []).append(previous_cell)
                layers[next_cell.layer][id(next_cell)] = next_cell
            if link.boundary_index is not None and path:
                below.add(id(path[1]))
        for layer in layers:
            preferred_rows = {
                key: _preferred_row(cell, predecessors.get(key, ()), key in below) for key, cell in layer.items()
            }
            next_free_row: dict[int, int] = {}
            for key in sorted(layer, key=preferred_rows.__getitem__):
                cell = layer[key]
                cell.row = max(next_free_row.get(cell.lane, 0), int(preferred_rows[key]))
                next_free_row[cell.lane] = cell.row + 1

    def _columns(self) -> _Columns:
        widths = [0.0] * (max(self._layer_by_box.values(), default=0) + 1)
        for name, box in self._boxes.items():
            layer = self._layer_by_box[name]
            widths[layer] = max(widths[layer], box.width)
        turn_counts = [0] * (len(widths) + 1)  # flows that turn in the gutter before each layer
        for link in self._links:
            path = self._paths.get(link.id)
            if path is None:
                turn_counts[self._layer_by_box[link.source] + 1] += 1
                turn_counts[self._layer_by_box[link.target]] += 1
                continue
            for cell in path[1:]:
                turn_counts[cell.layer] += 1
        return _Columns(widths, turn_counts)

    def _row_tops(self) -> tuple[list[dict[int, tuple[float, float]]], list[tuple[float, float]]]:
        """Return top and height of each row of each lane, and top and height of the lanes."""
        heights: list[dict[int, float]] = [{} for _ in range(self._lane_count)]
        boundary_counts: list[dict[int, int]] = [{} for _ in range(self._lane_count)]
        for path in self._paths.values():
            for cell in path:
                heights[cell.lane].setdefault(cell.row, _TRACK_SPACING)
        for name, box in self._boxes.items():
            cell = self._cells[name]
            heights[cell.lane][cell.row] = max(heights[cell.lane].get(cell.row, 0.0), box.height)
            boundary_counts[cell.lane][cell.row] = max(boundary_counts[cell.lane].get(cell.row, 0), box.boundary_count)
        channels = min(_MAX_TRACKS, len(self._links) - len(self._paths))
        top = _TRACK_SPACING * channels
        rows: list[dict[int, tuple[float, float]]] = []
        lanes: list[tuple[float, float]] = []
        for lane in range(self._lane_count):
            start = 0.0 if lane == 0 else top
            top += _MARGIN
            tops: dict[int, tuple[float, float]] = {}
            for row in range(max(heights[lane], default=-1) + 1):
                height = heights[lane].get(row, _TRACK_SPACING)
                tops[row] = (top, height)
                boundary_count = boundary_counts[lane].get(row, 0)
                top += height + _ROW_GAP + (EVENT_SIZE / 2 + _TRACK_SPACING * boundary_count if boundary_count else 0.0)
            # The last row needs no gap below it. An empty lane gets 60 units of height in place of rows.
            top += _MARGIN - (_ROW_GAP if tops else -60.0)
            rows.append(tops)
            lanes.append((start, top - start))
        return rows, lanes

    def _route(
        self, link: Link, arrangement: Arrangement, columns: _Columns, rows: Sequence[Mapping[int, tuple[float, float]]]
    ) -> list[Point]:
        """Return a flow's waypoints, which run through its cells or, if it has none, above the rows."""
        source = self._boxes[link.source]
        target = self._boxes[link.target]
        corner = arrangement.corners[link.source]
        target_corner = arrangement.corners[link.target]
        points: list[Point]
        if link.boundary_index is None:
            start_y = corner[1] + source.height / 2
            points = [(corner[0] + source.width, start_y)]
        else:
            event_corner = boundary_event_corner(source, corner, link.boundary_index)
            start_y = event_corner[1] + EVENT_SIZE + _TRACK_SPACING * (link.boundary_index % _MAX_TRACKS + 1) / 2
            points = [
                (event_corner[0] + EVENT_SIZE / 2, event_corner[1] + EVENT_SIZE),
                (event_corner[0] + EVENT_SIZE / 2, start_y),
            ]
        end = (target_corner[0], target_corner[1] + target.height / 2)
        path = self._paths.get(link.id)
        if path is None:
            channel_y = _TRACK_SPACING * (columns.next_channel() % _MAX_TRACKS + 1)
            first_turn_x = columns.next_turn_x(self._layer_by_box[link.source] + 1)
            last_turn_x = columns.next_turn_x(self._layer_by_box[link.target])
            points += [
                (first_turn_x, start_y),
                (first_turn_x, channel_y),
                (last_turn_x, channel_y),
                (last_turn_x, end[1]),
                end,
            ]
            return straightened(points)
        for cell in path[1:]:
            turn = columns.next_turn_x(cell.layer)
            top, size = rows[cell.lane][cell.row]
            points += [(turn, points[-1][1]), (turn, top + size / 2)]
        return straightened([*points, end])


class _Columns:
    """Left edge and width of each layer, and tracks in the gutters before them."""

    def __init__(self, widths: Sequence[float], turn_counts: Sequence[int]) -> None:
        self.spans: list[tuple[float, float]] = []
        self._gutters: list[tuple[float, float]] = []
        self._track_counts = [min(count, _MAX_TRACKS) for count in turn_counts]
        self._used_tracks = [0] * len(turn_counts)
        self._channels = 0
        left = 0.0
        for width, count in zip([*widths, 0.0], self._track_counts, strict=True):
            gutter = (_GUTTER if self.spans else _MARGIN) + 4.0 * count
            self._gutters.append((left, gutter))
            left += gutter
            self.spans.append((left, width))
            left += width
        del self.spans[-1]
        last, gutter = self._gutters[-1]
        self.width = last + (gutter if self._track_counts[-1] else _MARGIN)

    def next_turn_x(self, layer: int) -> float:
        """Return where the next flow turns in the gutter before a layer."""
        left, width = self._gutters[layer]
        count = max(1, self._track_counts[layer])
        place = self._used_tracks[layer] % count
        self._used_tracks[layer] += 1
        return left + width * (place + 1) / (count + 1)

    def next_channel(self) -> int:
        """Return the channel number for the next flow that runs above the rows."""
        self._channels += 1
        return self._channels - 1


# only called in this file
def _preferred_row(cell: _Cell, predecessors: Iterable[_Cell], is_below: bool) -> float:  # noqa: FBT001
    """Return the topmost row of a cell's predecessors in its lane, or the next row if `is_below`."""
    rows = [predecessor.row for predecessor in predecessors if predecessor.lane == cell.lane]
    return float(min(rows, default=0) + (1 if is_below else 0))


def straightened(points: Sequence[Point]) -> list[Point]:
    """Return a line without the points at which it does not turn."""
    corners: list[Point] = []
    for point in points:
        if corners and point == corners[-1]:
            continue
        while len(corners) > 1 and (
            corners[-2][0] == corners[-1][0] == point[0] or corners[-2][1] == corners[-1][1] == point[1]
        ):
            corners.pop()
        corners.append(point)
    return corners if len(corners) > 1 else [*corners, *corners]


def _find_back_links(boxes: Mapping[str, Box], links: Sequence[Link]) -> set[str]:
    """Return the links that close a cycle, using an iterative depth-first search from the start boxes."""
    outgoing: dict[str, list[Link]] = {}
    with_incoming: set[str] = set()
    for link in links:
        outgoing.setdefault(link.source, []).append(link)
        with_incoming.add(link.target)
    back: set[str] = set()
    state: dict[str, int] = {}  # 1: on the current path, 2: finished
    for root in (*(name for name in boxes if name not in with_incoming), *boxes):
        if root in state:
            continue
        state[root] = 1
        stack = [(root, iter(outgoing.get(root, ())))]
        while stack:
            name, remaining_links = stack[-1]
            next_link = next(remaining_links, None)
            if next_link is None:
                state[name] = 2
                stack.pop()
            elif state.get(next_link.target) == 1:
                back.add(next_link.id)
            elif next_link.target not in state:
                state[next_link.target] = 1
                stack.append((next_link.target, iter(outgoing.get(next_link.target, ()))))
    return back


def _assign_layers(boxes: Mapping[str, Box], links: Sequence[Link]) -> dict[str, int]:
    """Return the length of the longest path to each box."""
    waiting_for = dict.fromkeys(boxes, 0)
    outgoing: dict[str, list[str]] = {}
    for link in links:
        waiting_for[link.target] += 1
        outgoing.setdefault(link.source, []).append(link.target)
    layers = dict.fromkeys(boxes, 0)
    ready = [name for name, count in waiting_for.items() if count == 0]
    while ready:
        name = ready.pop()
        for target in outgoing.get(name, ()):
            layers[target] = max(layers[target], layers[name] + 1)
            waiting_for[target] -= 1
            if waiting_for[target] == 0:
                ready.append(target)
    return layers
