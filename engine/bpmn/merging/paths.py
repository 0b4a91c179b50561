"""Keeps the paths of a diagram whole when both sides of a merge have changed them."""

from __future__ import annotations

from collections.abc import Iterator
from copy import deepcopy
from dataclasses import dataclass
from typing import Final

from saanphaen.engine.bpmn import vocabulary
from saanphaen.engine.bpmn.merging.parts import REFERENCE_LIST_TAGS, DiagramParts

_FLOW_ID_ATTRIBUTES: Final = ("id", "default", "bpmnElement", "sourceRef", "targetRef")


@dataclass(frozen=True, slots=True)
class _Insertion:
    """The steps that one side put on a flow. `entry` leads to the first, and `exits` lead to the flow's old target."""

    entry: str
    first_step: str
    exits: tuple[str, ...]


def chain_insertions(base: DiagramParts, first: DiagramParts, second: DiagramParts) -> set[str]:
    """Rewrite the sides so that steps which both put on one flow merge in sequence. Return each insertion's first step.

    Editors differ in which half of an interrupted flow keeps its ID, so both entries first get that ID. The first
    side's exits then lead to the second side's steps, and the second side no longer redirects the flow.
    """
    chained = set()
    redirections = []
    for flow, (_source, target) in _flows(base).items():
        earlier = _find_insertion(flow, base, first, second)
        later = _find_insertion(flow, base, second, first)
        if earlier is None or later is None:
            continue
        _swap_ids(first, flow, earlier.entry)
        _swap_ids(second, flow, later.entry)
        redirections += [(first, earlier.entry if key == flow else key, later.first_step) for key in earlier.exits]
        redirections.append((second, flow, target))
        chained |= {earlier.first_step, later.first_step}
    for side, flow, target in redirections:
        xml = deepcopy(side[flow].xml)
        xml.set("targetRef", target)
        side.substitute(flow, xml)
    return chained


def path_changes(base: DiagramParts, *sides: DiagramParts) -> list[set[str]]:
    """Group the added, removed and redirected parts that give a whole path only if they come from the same side."""
    groups: list[set[str]] = []
    for side in sides:
        for linked in _linked_changes(base, side):
            joined = linked.union(*(group for group in groups if group & linked))
            groups = [*(group for group in groups if not group & linked), joined]
    return groups


def is_contested(group: set[str], base: DiagramParts, our_side: DiagramParts, their_side: DiagramParts) -> bool:
    """Return whether each side has changed a group's paths in a way that the other has not."""
    differing = [key for key in group if connections(our_side, key) != connections(their_side, key)]
    return all(
        any(connections(side, key) != connections(base, key) for key in differing) for side in (our_side, their_side)
    )


def connections(side: DiagramParts, key: str) -> tuple[str, ...] | None:
    """Return a flow's source and target, or a boundary event's step. Return None if the part does not exist."""
    if key not in side:
        return None
    values = (side[key].xml.get(name) for name in ("sourceRef", "targetRef", "attachedToRef"))
    return tuple(vocabulary.reference(value) for value in values if value)


def _flows(side: DiagramParts) -> dict[str, tuple[str, str]]:
    return {
        key: (vocabulary.reference(part.xml.get("sourceRef")), vocabulary.reference(part.xml.get("targetRef")))
        for key, part in side.items()
        if part.xml.tag == vocabulary.SEQUENCE_FLOW
    }


def _linked_changes(base: DiagramParts, side: DiagramParts) -> Iterator[set[str]]:
    """Yield each changed part with the added or removed steps that it touches, and with the flows that replace it."""
    added_or_removed = base.keys() ^ side.keys()
    new_sources = {key: source for key, (source, _target) in _flows(side).items() if key not in base}
    for key, part in {**base, **side}.items():
        is_flow = part.xml.tag == vocabulary.SEQUENCE_FLOW
        before = connections(base, key)
        after = connections(side, key)
        if before == after or not (is_flow or part.xml.tag in vocabulary.NODE_KINDS):
            continue
        linked = {key} | added_or_removed.intersection((*(before or ()), *(after or ()), part.parent))
        if is_flow and before and after is None:
            linked |= {flow for flow, source in new_sources.items() if source == before[0]}
        yield linked


def _find_insertion(flow: str, base: DiagramParts, side: DiagramParts, other_side: DiagramParts) -> _Insertion | None:
    """Return the steps that only this side has between the ends of a flow, if a single flow leads into them."""
    if connections(side, flow) == connections(base, flow):
        return None
    source, target = _flows(base)[flow]
    added = side.keys() - base.keys() - other_side.keys()
    flows = {key: ends for key, ends in _flows(side).items() if key == flow or key in added}
    found = []
    for entry, (entry_source, first_step) in flows.items():
        if entry_source != source or first_step not in added:
            continue
        steps = _reachable_steps(side, first_step, added)
        exits = tuple(key for key, (start, end) in flows.items() if start in steps and end == target)
        if exits and (flow not in side or flow in (entry, *exits)):
            found.append(_Insertion(entry, first_step, exits))
    return found[0] if len(found) == 1 else None


def _reachable_steps(side: DiagramParts, first_step: str, added: set[str]) -> set[str]:
    """Return the added steps that follow a step, also through boundary events."""
    links = [ends for ends in _flows(side).values() if ends[1] in added]
    links += [(vocabulary.reference(side[key].xml.get("attachedToRef")), key) for key in added]
    steps = {first_step}
    while following := {end for start, end in links if start in steps} - steps:
        steps |= following
    return steps


def _swap_ids(side: DiagramParts, flow: str, other_flow: str) -> None:
    """Exchange the IDs of two flows, of which one may be missing. Their edges exchange IDs too."""
    if flow == other_flow:
        return
    swapped = {flow: other_flow, other_flow: flow, f"{flow}_di": f"{other_flow}_di", f"{other_flow}_di": f"{flow}_di"}
    for xml in side.root.iter("*"):
        for name in _FLOW_ID_ATTRIBUTES:
            if new_id := swapped.get(vocabulary.reference(xml.get(name))):
                xml.set(name, new_id)
        if xml.tag in REFERENCE_LIST_TAGS:
            xml.text = swapped.get((xml.text or "").strip(), xml.text)
    side.reread()
