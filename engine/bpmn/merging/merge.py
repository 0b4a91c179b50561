"""Performs a three-way merge of a BPMN file, part by part.

A side is one of the two edited copies. A part is an XML element that is compared on its own, such as a step,
a flow or a shape. Its key is its ID; the key of a shape or edge is `DRAWING_PREFIX` plus the ID of the element that it
shows.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from copy import copy, deepcopy
from dataclasses import dataclass
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import vocabulary
from saanphaen.engine.bpmn.layout.drawing import draw
from saanphaen.engine.bpmn.layout.drawn import replace_layout
from saanphaen.engine.bpmn.layout.scene import read_scene
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.merging.drawing import align_merged_drawing
from saanphaen.engine.bpmn.merging.parts import DEFAULT_LIMITS, DRAWING_PREFIX, DiagramParts, child_parts
from saanphaen.engine.bpmn.merging.paths import chain_insertions, connections, is_contested, path_changes
from saanphaen.engine.bpmn.merging.properties import PropertyMerge
from saanphaen.engine.bpmn.merging.rearranged import adopt_layout, is_rearranged
from saanphaen.engine.bpmn.reader import read

_REFERENCE_ATTRIBUTES: Final = (
    "sourceRef",
    "targetRef",
    "attachedToRef",
    "default",
    "processRef",
    "dataObjectRef",
    "messageRef",
    "signalRef",
    "errorRef",
    "escalationRef",
    "activityRef",
)
_LEADING_CHILD_TAGS: Final = frozenset(
    {
        vocabulary.DOCUMENTATION,
        vocabulary.EXTENSION_ELEMENTS,
        vocabulary.bpmn("auditing"),
        vocabulary.bpmn("monitoring"),
    }
)

SideByKey = dict[str, DiagramParts]
"""Maps the key of each part to the side from which the merge takes it."""


@dataclass(frozen=True, slots=True)
class Merged:
    """The result of `merge_diagrams`: the merged file (`content`) and the IDs of conflicting parts (`clashes`)."""

    content: bytes
    clashes: tuple[str, ...]


def merge_diagrams(
    before: bytes, own: bytes, theirs: bytes, *, own_wins: bool, file: str = "", limits: Limits = DEFAULT_LIMITS
) -> Merged:
    """Perform a three-way merge of two edited copies of a BPMN file.

    The copies conflict if they changed the same property or path differently, or if one needs something that the other
    removed. Steps that both inserted on the same flow run in sequence, those of `theirs` first. Shape positions never
    cause a conflict. If both copies rearranged the diagram, `theirs` gives the layout.

    Args:
        before: The common ancestor.
        own: The first edited copy.
        theirs: The second edited copy.
        own_wins: Whether conflicts are resolved in favour of `own`.
        file: The file name for error messages.
        limits: The size limits for parsing.

    Raises:
        DeploymentRejected: One of the three files is not a BPMN file.
    """
    base, our_side, their_side = (DiagramParts(data, file, limits) for data in (before, own, theirs))
    chained = chain_insertions(base, their_side, our_side)
    sides, clashes = _choose_sides(base, our_side, their_side, own_wins=own_wins)
    if chained.intersection(clashes):  # Another conflict would break the chain, so one side decides the whole path.
        chained.clear()
        our_side, their_side = (DiagramParts(data, file, limits) for data in (own, theirs))
        sides, clashes = _choose_sides(base, our_side, their_side, own_wins=own_wins)
    origins = _select_kept_parts(sides, our_side, their_side)
    # If both sides changed one path, they drew in the same place or made space for steps that the merge drops.
    shares_space = bool(chained) or any(connections(our_side, key) != connections(their_side, key) for key in clashes)
    root = _build_with_layout(origins, base, our_side, their_side, limits, shares_space=shares_space)
    etree.indent(root)
    text = etree.tostring(root, encoding="unicode")
    return Merged(f'<?xml version="1.0" encoding="UTF-8"?>\n{text}\n'.encode(), tuple(dict.fromkeys(clashes)))


def _choose_sides(
    base: DiagramParts, our_side: DiagramParts, their_side: DiagramParts, *, own_wins: bool
) -> tuple[SideByKey, list[str]]:
    """Return the side that gives each part, and the conflicts. Parts that both changed come from a combined side."""
    winner, loser = (our_side, their_side) if own_wins else (their_side, our_side)
    keys = list(dict.fromkeys((*their_side, *our_side)))
    sides = {key: our_side if our_side.content_of(key) != base.content_of(key) else their_side for key in keys}
    versions = (base, winner, loser)
    combined = copy(loser)
    combined.update(winner)
    clashes = []
    contested = set()  # the parts that are taken as a whole from the winner
    for key in keys:
        if key.startswith(DRAWING_PREFIX) or len({version.content_of(key) for version in versions}) < len(versions):
            continue
        if not _can_combine(key, versions):
            contested.add(key)
            continue
        merge = PropertyMerge()
        combined.substitute(key, merge.combine(*(_copy_without_child_parts(version[key].xml) for version in versions)))
        sides[key] = combined
        if merge.has_conflict:
            clashes.append(key)
    groups = path_changes(base, our_side, their_side)
    contested.update(*(group for group in groups if is_contested(group, base, our_side, their_side)))
    while True:
        contested.update(*(group for group in groups if group & contested))
        sides |= dict.fromkeys(contested.intersection(keys), winner)
        broken_keys = {key for key in _find_broken_dependencies(sides) if sides[key] is not winner}
        if not broken_keys:
            return sides, [key for key in keys if key in contested or key in clashes]
        contested |= broken_keys


def _can_combine(key: str, versions: tuple[DiagramParts, ...]) -> bool:
    """Return whether a part exists in all versions, with the same kind and parent."""
    if not all(key in version for version in versions):
        return False
    return len({(version[key].xml.tag, version[key].parent) for version in versions}) == 1


def _build_with_layout(
    origins: SideByKey,
    base: DiagramParts,
    our_side: DiagramParts,
    their_side: DiagramParts,
    limits: Limits,
    *,
    shares_space: bool,
) -> etree._Element:
    """Return the merged file. If the two layouts cannot be mixed, one takes in the other side's additions."""

    def assemble() -> tuple[etree._Element, dict[str, etree._Element]]:
        root, merged_parts = _build_tree(origins, our_side, their_side)
        _update_flow_references(merged_parts)
        _update_lane_references(merged_parts, base, our_side, their_side)
        return root, merged_parts

    layout_order = next(
        (pair for pair in ((their_side, our_side), (our_side, their_side)) if is_rearranged(base, pair[0])),
        (our_side, their_side) if shares_space else None,
    )
    # Try the layout of the side that rearranged the diagram, and then that of the other side.
    for layout_side, other_side in (layout_order, layout_order[::-1]) if layout_order else ():
        root, merged_parts = assemble()
        if adopt_layout(root, merged_parts, layout_side, other_side):
            return root
    root, merged_parts = assemble()
    # Neither layout had space for the additions, so the diagram is laid out again.
    if layout_order:
        definitions = read(etree.tostring(root), "", limits)
        replace_layout(root, draw(definitions, read_scene(root, definitions)))
    else:
        align_merged_drawing(merged_parts, origins, base, our_side, their_side)
    return root


def _find_broken_dependencies(sides: SideByKey) -> Iterator[str]:
    """Yield the key of each part that needs a part which the merge would remove, and that part's key."""
    for key, side in sides.items():
        if key.startswith(DRAWING_PREFIX) or key not in side:
            continue
        xml = side[key].xml
        event_definitions = (child for child in xml.iterchildren("*") if child.tag in vocabulary.EVENT_DEFINITIONS)
        needed = [
            side[key].parent,
            *(
                vocabulary.reference(node.get(name))
                for node in (xml, *event_definitions)
                for name in _REFERENCE_ATTRIBUTES
            ),
        ]
        for needed_key in needed:
            if needed_key in side and needed_key not in sides[needed_key]:
                yield from (key, needed_key)


def _select_kept_parts(sides: SideByKey, our_side: DiagramParts, their_side: DiagramParts) -> SideByKey:
    """Return the parts that the merge keeps. A shape is kept if its element is kept."""
    origins = {key: side for key, side in sides.items() if not key.startswith(DRAWING_PREFIX) and key in side}
    for key, side in sides.items():
        if not key.startswith(DRAWING_PREFIX):
            continue
        element_key = key.removeprefix(DRAWING_PREFIX).strip("/")
        if key in side and element_key not in sides:  # the shape of something nested in a step
            origins[key] = side
        elif element_key in origins:
            drawn = [version for version in (side, our_side, their_side) if key in version]
            ends = connections(origins[element_key], element_key)
            origins[key] = next((version for version in drawn if connections(version, element_key) == ends), drawn[0])
    return origins


def _build_tree(
    origins: SideByKey, our_side: DiagramParts, their_side: DiagramParts
) -> tuple[etree._Element, dict[str, etree._Element]]:
    """Return the merged tree and its parts by key. A new part is placed after its previous sibling."""
    merged_parts = {key: _copy_without_child_parts(side[key].xml) for key, side in origins.items()}
    root = _copy_without_child_parts(their_side.root)
    containers = {**merged_parts, "": root}
    placed = set[str]()
    for side in (their_side, our_side):
        for key, part in side.items():
            if (
                key in placed
                or key not in origins
                or origins[key][key].parent != part.parent
                or part.parent not in containers
            ):
                continue
            container = containers[part.parent]
            previous_key = part.previous_key
            while previous_key and (
                previous_key not in placed or merged_parts[previous_key].getparent() is not container
            ):
                previous_key = side[previous_key].previous_key
            if previous_key:
                merged_parts[previous_key].addnext(merged_parts[key])
            elif siblings := child_parts(container):
                siblings[0].addprevious(merged_parts[key])
            else:
                container.append(merged_parts[key])
            placed.add(key)
    return root, {key: xml for key, xml in merged_parts.items() if key in placed}


def _copy_without_child_parts(xml: etree._Element) -> etree._Element:
    bare = deepcopy(xml)
    for part in child_parts(bare):
        bare.remove(part)
    return bare


def _update_flow_references(merged_parts: Mapping[str, etree._Element]) -> None:
    """Update each step's incoming and outgoing lists, keeping their order because flows are tried in it."""
    flows = {key: xml for key, xml in merged_parts.items() if xml.tag == vocabulary.SEQUENCE_FLOW}
    for tag, end in ((vocabulary.OUTGOING, "sourceRef"), (vocabulary.INCOMING, "targetRef")):
        flows_by_step: dict[str, list[str]] = {}
        for key, flow in flows.items():
            flows_by_step.setdefault(vocabulary.reference(flow.get(end)), []).append(key)
        for key, xml in merged_parts.items():
            if xml.tag in vocabulary.NODE_KINDS:
                _set_references(xml, tag, flows_by_step.get(key, []))


def _update_lane_references(
    merged_parts: Mapping[str, etree._Element], base: DiagramParts, our_side: DiagramParts, their_side: DiagramParts
) -> None:
    """List each step in its lanes. Our side decides if it added the step or changed its lanes."""
    base_lanes = base.lanes()
    our_lanes = our_side.lanes()
    their_lanes = their_side.lanes()
    steps: dict[str, list[str]] = {}
    for key in merged_parts:
        moved = key in our_side and (our_lanes.get(key) != base_lanes.get(key) or key not in their_side)
        for lane in (our_lanes if moved else their_lanes).get(key, ()):
            steps.setdefault(lane, []).append(key)
    for key, xml in merged_parts.items():
        if xml.tag == vocabulary.LANE:
            _set_references(xml, vocabulary.FLOW_NODE_REF, steps.get(key, []))


def _set_references(xml: etree._Element, tag: str, names: list[str]) -> None:
    """Replace the reference children with this tag. References that remain keep their order."""
    listed = list(xml.iterchildren(tag))
    order = [(child.text or "").strip() for child in listed]
    for child in listed:
        xml.remove(child)
    position = max((xml.index(child) + 1 for child in xml.iterchildren(*_LEADING_CHILD_TAGS)), default=0)
    for name in reversed(dict.fromkeys([*(name for name in order if name in names), *names])):
        entry = etree.Element(tag)
        entry.text = name
        xml.insert(position, entry)
