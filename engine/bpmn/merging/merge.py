"""What two people made of one diagram, put together part by part."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from copy import deepcopy
from dataclasses import dataclass
from typing import Final

from lxml import etree

from engine.bpmn import vocabulary as v
from engine.bpmn.layout.drawing import draw
from engine.bpmn.layout.drawn import draw_anew
from engine.bpmn.layout.scene import read_scene
from engine.bpmn.limits import Limits
from engine.bpmn.merging.drawing import fit_drawing
from engine.bpmn.merging.parts import DEFAULT_LIMITS, DRAWN, Parts, held_by
from engine.bpmn.merging.rearranged import adopt_layout, is_rearranged
from engine.bpmn.reader import read

_REFERENCES: Final = (
    "sourceRef", "targetRef", "attachedToRef", "default", "processRef", "dataObjectRef", "messageRef", "signalRef",
    "errorRef", "escalationRef", "activityRef",
)  # fmt: skip
_FIRST: Final = frozenset({v.DOCUMENTATION, v.EXTENSION_ELEMENTS, v.bpmn("auditing"), v.bpmn("monitoring")})

Sides = dict[str, Parts]
"""For each part that stays, whose it is."""


@dataclass(frozen=True, slots=True)
class Merged:
    """The result of `merge_diagrams`: the merged file (`content`) and the IDs of conflicting parts (`clashes`)."""

    content: bytes
    clashes: tuple[str, ...]


def merge_diagrams(
    before: bytes, own: bytes, theirs: bytes, *, own_wins: bool, file: str = "", limits: Limits = DEFAULT_LIMITS
) -> Merged:
    """Perform a three-way merge of two edited copies of a BPMN file.

    The copies conflict if they changed the same element or flow differently, or if one needs something that the other
    removed. Shape positions never cause a conflict. If both copies rearranged the diagram, `theirs` gives the layout.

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
    base, mine, other = (Parts(data, file, limits) for data in (before, own, theirs))
    winner = mine if own_wins else other
    keys = list(dict.fromkeys((*other, *mine)))
    sides = {key: mine if mine.said(key) != base.said(key) else other for key in keys}
    clashes = [
        key
        for key in keys
        if not key.startswith(DRAWN) and len({one.said(key) for one in (base, mine, other)}) == 3  # noqa: PLR2004
    ]
    sides |= dict.fromkeys(clashes, winner)
    while loose := [key for key in dict.fromkeys(_loose(sides)) if sides[key] is not winner]:
        clashes += loose
        sides |= dict.fromkeys(loose, winner)
    kept = _with_drawing(sides, mine, other)
    root = _drawn(kept, base, mine, other, limits)
    etree.indent(root)
    text = etree.tostring(root, encoding="unicode")
    return Merged(f'<?xml version="1.0" encoding="UTF-8"?>\n{text}\n'.encode(), tuple(dict.fromkeys(clashes)))


def _drawn(kept: Sides, base: Parts, mine: Parts, other: Parts, limits: Limits) -> etree._Element:
    """Return the merged file. A rearranged layout is kept if the other side's additions fit into it."""

    def assemble() -> tuple[etree._Element, dict[str, etree._Element]]:
        root, made = _written(kept, mine, other)
        _list_ways(made)
        _list_lanes(made, base, mine, other)
        return root, made

    preferred = next((pair for pair in ((other, mine), (mine, other)) if is_rearranged(base, pair[0])), None)
    for layout, edited in (preferred, preferred[::-1]) if preferred else ():
        root, made = assemble()
        if adopt_layout(root, made, layout, edited):
            return root
    root, made = assemble()
    if preferred:
        definitions = read(etree.tostring(root), "", limits)
        draw_anew(root, draw(definitions, read_scene(root, definitions)))
    else:
        fit_drawing(made, kept, base, mine, other)
    return root


def _loose(sides: Sides) -> Iterator[str]:
    """Yield the parts that need one which would be gone, each with that one."""
    for key, side in sides.items():
        if key.startswith(DRAWN) or key not in side:
            continue
        xml = side[key].xml
        inner = (one for one in xml.iterchildren("*") if one.tag in v.EVENT_DEFINITIONS)
        needed = [side[key].parent, *(v.reference(one.get(name)) for one in (xml, *inner) for name in _REFERENCES)]
        for other in needed:
            if other in side and other not in sides[other]:
                yield from (key, other)


def _with_drawing(sides: Sides, mine: Parts, other: Parts) -> Sides:
    """Return the parts that stay; a shape stays as long as what it shows does."""
    kept = {key: side for key, side in sides.items() if not key.startswith(DRAWN) and key in side}
    for key, side in sides.items():
        if not key.startswith(DRAWN):
            continue
        shown = key.removeprefix(DRAWN).strip("/")
        if key in side and shown not in sides:  # of something inside a step
            kept[key] = side
        elif shown in kept:
            kept[key] = next(one for one in (side, mine, other) if key in one)
    return kept


def _written(kept: Sides, mine: Parts, other: Parts) -> tuple[etree._Element, dict[str, etree._Element]]:
    """Return the new file, and its parts by key; what is new stands behind what it followed."""
    made = {key: _alone(side[key].xml) for key, side in kept.items()}
    root = _alone(other.root)
    holders, placed = {**made, "": root}, set[str]()
    for side in (other, mine):
        for key, part in side.items():
            if key in placed or key not in kept or kept[key][key].parent != part.parent or part.parent not in holders:
                continue
            holder, after = holders[part.parent], part.after
            while after and (after not in placed or made[after].getparent() is not holder):
                after = side[after].after
            if after:
                made[after].addnext(made[key])
            elif there := held_by(holder):
                there[0].addprevious(made[key])
            else:
                holder.append(made[key])
            placed.add(key)
    return root, {key: xml for key, xml in made.items() if key in placed}


def _alone(xml: etree._Element) -> etree._Element:
    copy = deepcopy(xml)
    for part in held_by(copy):
        copy.remove(part)
    return copy


def _list_ways(made: Mapping[str, etree._Element]) -> None:
    """Let steps list the ways that come and go now, in the order that they had: ways are tried in it."""
    flows = {key: xml for key, xml in made.items() if xml.tag == v.SEQUENCE_FLOW}
    for tag, end in ((v.OUTGOING, "sourceRef"), (v.INCOMING, "targetRef")):
        ways: dict[str, list[str]] = {}
        for key, flow in flows.items():
            ways.setdefault(v.reference(flow.get(end)), []).append(key)
        for key, xml in made.items():
            if xml.tag in v.NODE_KINDS:
                _list(xml, tag, ways.get(key, []))


def _list_lanes(made: Mapping[str, etree._Element], base: Parts, mine: Parts, other: Parts) -> None:
    was, own, theirs = base.lanes(), mine.lanes(), other.lanes()
    steps: dict[str, list[str]] = {}
    for key in made:
        moved = key in mine and (own.get(key) != was.get(key) or key not in other)
        for lane in (own if moved else theirs).get(key, ()):
            steps.setdefault(lane, []).append(key)
    for key, xml in made.items():
        if xml.tag == v.LANE:
            _list(xml, v.FLOW_NODE_REF, steps.get(key, []))


def _list(xml: etree._Element, tag: str, names: list[str]) -> None:
    listed = list(xml.iterchildren(tag))
    order = [(one.text or "").strip() for one in listed]
    for one in listed:
        xml.remove(one)
    place = max((xml.index(one) + 1 for one in xml.iterchildren(*_FIRST)), default=0)
    for name in reversed(dict.fromkeys([*(name for name in order if name in names), *names])):
        entry = etree.Element(tag)
        entry.text = name
        xml.insert(place, entry)
