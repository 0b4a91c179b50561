"""Deletes flows and nodes of a diagram, as a person does in an editor."""

from __future__ import annotations

from lxml import etree

_ENDS = ("sourceRef", "targetRef", "attachedToRef", "bpmnElement")
_REFERENCES = ("{*}incoming", "{*}outgoing", "{*}flowNodeRef")


def deletable(diagram: bytes) -> tuple[list[str], list[str]]:
    """Return the ids of all sequence flows, and those of the nodes that they connect."""
    flows = list(etree.fromstring(diagram).iter("{*}sequenceFlow"))
    return [flow.get("id") for flow in flows], sorted({flow.get(end) for flow in flows for end in _ENDS[:2]})


def without(diagram: bytes, *ids: str) -> bytes:
    """Return the diagram without these elements and everything that is attached to them. The gaps stay open."""
    root = etree.fromstring(diagram)
    gone = set(ids)
    while attached := [node for node in root.iter("{*}*") if gone.intersection(map(node.get, ("id", *_ENDS)))]:
        for element in attached:
            gone.update(element.xpath(".//@id"))
            element.getparent().remove(element)
    for reference in list(root.iter(*_REFERENCES)):
        if reference.text in gone:
            reference.getparent().remove(reference)
    for element in root.xpath("//*[@default]"):
        if element.get("default") in gone:
            del element.attrib["default"]
    return etree.tostring(root)
