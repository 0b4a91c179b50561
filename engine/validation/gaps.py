"""Finds the gaps that deleted flows and nodes leave in a diagram, and closes them in a copy.

`causes.py` validates the copy to learn which problems a gap causes. Gaps are found by comparing the diagram with its
previous version, or are guessed from the positions of disconnected shapes. A `key` is an element ID.
"""

from __future__ import annotations

import copy
import math
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.vocabulary import BPMN
from saanphaen.engine.bpmn.walks import walk_from

_FLOW: Final = f"{{{BPMN}}}sequenceFlow"


@dataclass(frozen=True, slots=True)
class Gap:
    """One place where something is missing, and the change that would close it."""

    file: str
    sources: tuple[str, ...]  # the remaining nodes before the gap
    targets: tuple[str, ...]  # the remaining nodes after the gap
    additions: tuple[tuple[str, etree._Element], ...]  # each element with the id of its scope
    deleted_node_ids: tuple[str, ...] = ()  # the ids of the deleted nodes
    bridging_flow_ids: tuple[str, ...] = ()  # new flows that replace the deleted nodes
    default_flows: tuple[tuple[str, str], ...] = ()  # nodes with the default flow that they had
    is_guess: bool = False


class Graph:
    """The nodes and sequence flows of a BPMN file."""

    def __init__(self, file: str, root: etree._Element) -> None:
        self.file = file
        self.root = root
        self.elements = {key: xml for xml in root.iter(f"{{{BPMN}}}*") if (key := xml.get("id"))}
        ends = {xml.get("id", ""): (xml.get("sourceRef", ""), xml.get("targetRef", "")) for xml in root.iter(_FLOW)}
        self.flows = {key: pair for key, pair in ends.items() if self.elements.keys() >= {key, *pair}}
        attached = [(host, key) for key, xml in self.elements.items() if (host := xml.get("attachedToRef"))]
        self.successors: dict[str, list[str]] = defaultdict(list)
        self.predecessors: dict[str, list[str]] = defaultdict(list)
        for source, target in (*self.flows.values(), *attached):
            self.successors[source].append(target)
            self.predecessors[target].append(source)

    def scope(self, key: str) -> str:
        """Return the id of the process or sub-process around an element."""
        parent = self.elements[key].getparent()
        return "" if parent is None else parent.get("id", "")

    def reachable_from(self, key: str) -> set[str]:
        """Return a node and all nodes that follow it in its scope."""
        return set(walk_from([key], lambda node_id: self.successors[node_id]))

    def with_gaps_closed(self, gaps: Iterable[Gap]) -> bytes:
        """Return the file with these gaps closed. It has no shapes for them, so it serves only for validation."""
        root = copy.deepcopy(self.root)
        elements = Graph(self.file, root).elements
        for gap in gaps:
            for key in (*gap.bridging_flow_ids, *(addition.get("id", "") for _scope, addition in gap.additions)):
                if key in elements and (parent := elements[key].getparent()) is not None:
                    parent.remove(elements[key])
            for scope, element in gap.additions:
                elements[scope].append(copy.deepcopy(element))
            for key, flow in gap.default_flows:
                elements[key].set("default", flow)
        etree.strip_elements(root, f"{{{BPMN}}}incoming", f"{{{BPMN}}}outgoing")
        return etree.tostring(root, encoding="utf-8")


def find_deletion_gaps(old: Graph, new: Graph) -> Iterator[Gap]:
    """Yield one gap for each connected set of deleted nodes, and for each flow that was deleted and not replaced."""
    old_pairs = set(old.flows.values())
    new_pairs = set(new.flows.values())
    lost_flows = {
        key: pair for key, pair in old.flows.items() if pair not in new_pairs and old.scope(key) in new.elements
    }
    added = {key: pair for key, pair in new.flows.items() if pair not in old_pairs}

    def build_gap(nodes: list[str], flows: list[str]) -> Gap:
        sources, targets = (
            tuple(lost_flows[key][end] for key in flows if lost_flows[key][end] not in nodes) for end in (0, 1)
        )
        return Gap(
            new.file,
            sources,
            targets,
            additions=tuple((old.scope(key), old.elements[key]) for key in (*nodes, *flows)),
            deleted_node_ids=tuple(key for key in nodes if old.elements[key].get("attachedToRef") not in nodes),
            bridging_flow_ids=tuple(
                key for key, (source, target) in added.items() if source in sources and target in targets
            ),
            default_flows=tuple(
                (key, flow) for key in sources if (flow := old.elements[key].get("default", "")) in flows
            ),
        )

    deleted_ids = {key for pair in lost_flows.values() for key in pair if key not in new.elements}
    while deleted_ids:
        nodes = list(
            walk_from(
                [min(deleted_ids)], lambda key: sorted(deleted_ids & {*old.successors[key], *old.predecessors[key]})
            )
        )
        deleted_ids.difference_update(nodes)
        if all(old.scope(key) in new.elements for key in nodes):
            yield build_gap(
                nodes, [key for key, (source, target) in lost_flows.items() if source in nodes or target in nodes]
            )
    new_sources, new_targets = ({pair[end] for pair in added.values()} for end in (0, 1))
    for key, (source, target) in lost_flows.items():
        if new.elements.keys() >= {source, target} and source not in new_sources and target not in new_targets:
            yield build_gap([], [key])


def guess_gaps(graph: Graph, dead_ends: Collection[str], cut_off: Collection[str]) -> Iterator[Gap]:
    """Yield a flow into each part that is cut off, from the nearest dead end, or else from the nearest other node."""
    dead_end_ids = set(dead_ends) & graph.elements.keys()
    cut_off_ids = set(cut_off) & graph.elements.keys()
    cut_off_ids = {
        key for key in cut_off_ids if graph.scope(key) in graph.elements and graph.scope(key) not in cut_off_ids
    }
    centres = _centres(graph)
    reachable = {key: graph.reachable_from(key) for key in cut_off_ids}
    while cut_off_ids:
        # Connect the largest disconnected part first, because it may contain others.
        largest_head = max(sorted(cut_off_ids), key=lambda key: len(reachable[key]))
        part = reachable[largest_head]
        scope = graph.scope(largest_head)
        entries = [key for key in cut_off_ids if reachable[key] == part]  # several, if the part begins with a loop
        candidate_sources = {key for pair in graph.flows.values() for key in pair} | dead_end_ids
        candidate_sources = {
            key for key in candidate_sources if graph.scope(key) == scope and (key not in part or key in dead_end_ids)
        }
        if part == {largest_head} and largest_head in dead_end_ids:
            sources = part  # a shape with no flow at all is one gap, which a flow to itself closes
        else:
            # Prefer a dead end outside the part, then any dead end, then any node that has a successor.
            sources = (
                (candidate_sources & dead_end_ids) - part
                or candidate_sources & dead_end_ids
                or {key for key in candidate_sources if graph.successors[key]}
            )
        cut_off_ids -= part
        if sources:
            _distance, source, target = min(
                (math.dist(centres[source_id], centres[entry_id]), source_id, entry_id)
                for source_id in sources
                for entry_id in entries
            )
            flow = etree.Element(_FLOW, id=f"gap_before_{target}", sourceRef=source, targetRef=target)
            before = (source,) if source in dead_end_ids else ()
            dead_end_ids.discard(source)
            yield Gap(graph.file, before, (target,), ((scope, flow),), is_guess=True)


def _centres(graph: Graph) -> dict[str, tuple[float, float]]:
    centres: dict[str, tuple[float, float]] = defaultdict(lambda: (0, 0))
    for shape in graph.root.iter("{*}BPMNShape"):
        for bounds in shape.iterchildren("{*}Bounds"):
            with suppress(ValueError):
                x, y, width, height = (float(bounds.get(name, "")) for name in ("x", "y", "width", "height"))
                centres[shape.get("bpmnElement", "")] = (x + width / 2, y + height / 2)
    return centres
