"""Combines two sides' changes to one step or flow, property by property.

A property is an attribute, a mapping, a header, or a child element such as an assignment or a timer. The values inside
such an element depend on each other, so it is taken as a whole from one side.
"""

from __future__ import annotations

from collections.abc import Collection
from copy import deepcopy
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import vocabulary
from saanphaen.engine.bpmn.merging.parts import REFERENCE_LIST_TAGS, normalize_attributes, normalize_content

# The elements whose attributes and children are independent of each other.
_CONTAINER_NAMES: Final = frozenset(
    {"extensionElements", "ioMapping", "taskHeaders", "properties", "taskSchedule", "taskDefinition"}
)
_IDENTIFYING_ATTRIBUTES: Final = {"input": "target", "output": "target", "header": "key", "property": "name"}

PropertyKey = tuple[str, str]


class PropertyMerge:
    """A three-way merge of an element. The winner decides only the properties that both sides changed."""

    def __init__(self) -> None:
        self.has_conflict = False

    def combine(self, base: etree._Element, winner: etree._Element, loser: etree._Element) -> etree._Element:
        """Return a new element with the changes of both sides."""
        merged = deepcopy(winner)
        attributes = [normalize_attributes(xml) for xml in (base, winner, loser)]
        for name in attributes[0] | attributes[2]:
            if not self._takes_loser(*(version.get(name) for version in attributes)):
                continue
            if (value := loser.get(name)) is None:
                del merged.attrib[name]
            else:
                merged.set(name, value)
        if self._takes_loser(*((xml.text or "").strip() for xml in (base, winner, loser))):
            merged.text = loser.text
        versions = [_properties_of(xml) for xml in (base, winner, loser)]
        children = [
            child
            for key in _merge_order(*versions)
            for child in self._combine_property(*(version.get(key, []) for version in versions))
        ]
        merged[:] = sorted(children, key=_schema_position)
        return merged

    def _combine_property(
        self, base: list[etree._Element], winner: list[etree._Element], loser: list[etree._Element]
    ) -> list[etree._Element]:
        versions = (base, winner, loser)
        tag = str((winner or loser)[0].tag)
        if vocabulary.local(tag) in _CONTAINER_NAMES and all(len(version) <= 1 for version in versions):
            empty = etree.Element(tag)
            merged = self.combine(*(version[0] if version else empty for version in versions))
            return [merged] if len(merged) or merged.attrib else []
        takes_loser = self._takes_loser(*([normalize_content(xml) for xml in version] for version in versions))
        return [deepcopy(xml) for xml in (loser if takes_loser else winner)]

    def _takes_loser(self, base: object, winner: object, loser: object) -> bool:
        """Return whether only the loser changed a value, and record a conflict if both did."""
        if loser in (base, winner):
            return False
        self.has_conflict |= winner != base
        return winner == base


def _properties_of(xml: etree._Element) -> dict[PropertyKey, list[etree._Element]]:
    properties: dict[PropertyKey, list[etree._Element]] = {}
    for child in xml.iterchildren("*"):
        properties.setdefault(_property_key(child), []).append(child)
    return properties


def _property_key(xml: etree._Element) -> PropertyKey:
    """Identify a property in all versions. The kinds of event, and the kinds of loop, exclude each other."""
    tag = str(xml.tag)
    if tag in vocabulary.EVENT_DEFINITIONS:
        return "event", ""
    if tag.endswith("LoopCharacteristics"):
        return "loop", ""
    if tag in REFERENCE_LIST_TAGS:
        return tag, (xml.text or "").strip()
    attribute = _IDENTIFYING_ATTRIBUTES.get(vocabulary.local(tag))
    return tag, xml.get(attribute, "") if attribute else ""


def _merge_order(
    base: Collection[PropertyKey], winner: Collection[PropertyKey], loser: Collection[PropertyKey]
) -> list[PropertyKey]:
    """Use the order of the side that moved properties. One that the other side added follows its predecessor."""
    has_winner_moved = [key for key in winner if key in base] != [key for key in base if key in winner]
    order, rest = (list(winner), list(loser)) if has_winner_moved else (list(loser), list(winner))
    for index, key in enumerate(rest):
        if key not in order:
            order.insert(order.index(rest[index - 1]) + 1 if index else 0, key)
    return order


def _schema_position(xml: etree._Element) -> int:
    leading_tags = (vocabulary.DOCUMENTATION, vocabulary.EXTENSION_ELEMENTS)
    return leading_tags.index(str(xml.tag)) if xml.tag in leading_tags else len(leading_tags)
