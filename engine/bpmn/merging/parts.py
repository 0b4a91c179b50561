"""A diagram as the parts that people change one by one, each with what it says, however an editor has spelt it."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from lxml import etree

from engine.bpmn import vocabulary as v
from engine.bpmn.hardened_xml import parse
from engine.bpmn.limits import Limits

DRAWN: Final = "drawn:"
"""Before the id of a part: the key of its shape or line."""
LISTINGS: Final = frozenset({v.INCOMING, v.OUTGOING, v.FLOW_NODE_REF})
"""What only repeats where ways lead and where steps stand."""
DEFAULT_LIMITS: Final = Limits()
_PLANE: Final = f"{{{v.BPMNDI}}}BPMNPlane"
_BESIDE: Final = "participant messageFlow textAnnotation association group dataObject dataObjectReference"
_PARTS: Final = frozenset({*v.NODE_KINDS, v.SEQUENCE_FLOW, v.LANE, *map(v.bpmn, _BESIDE.split())})
_TYPE: Final = "{http://www.w3.org/2001/XMLSchema-instance}type"
# What holds where nothing is said: one editor writes it down, the next one leaves it out.
_USUAL: Final = {
    **dict.fromkeys(("cancelActivity", "isInterrupting", "cancelRemainingInstances", "waitForCompletion"), "true"),
    **dict.fromkeys(("isForCompensation", "triggeredByEvent", "isSequential", "instantiate", "isClosed"), "false"),
    **dict.fromkeys(("parallelMultiple", "testBefore", "isCollection"), "false"),
    **dict.fromkeys(("startQuantity", "completionQuantity"), "1"),
    "gatewayDirection": "Unspecified",
    "eventGatewayType": "Exclusive",
    "textFormat": "text/plain",
    "behavior": "All",
}


@dataclass(frozen=True, slots=True)
class Part:
    """A step, way, lane, pool, note, message or shape; `said` is all of it but the parts that it holds."""

    xml: etree._Element
    parent: str
    after: str  # the part before it there
    said: str


@dataclass(frozen=True, slots=True)
class Touch:
    """A part of a diagram that an edit affected.

    `before` and `after` are the part's old and new name, or None if it does not exist in that version.
    """

    id: str
    kind: str  #: The part's BPMN tag.
    before: str | None
    after: str | None
    only_moved: bool


class Parts(dict[str, Part]):
    """The parts of a file by key, each behind the one that holds it."""

    def __init__(self, data: bytes, file: str, limits: Limits) -> None:
        """Raises: UnreadableXml where the bytes are no diagram."""
        super().__init__()
        self.root = parse(data, file, limits, whole=True)
        self._read(self.root, "")

    def said(self, key: str) -> str | None:
        """Return what a part says; None where there is none."""
        return self[key].said if key in self else None

    def name(self, key: str) -> str | None:
        """Return what is written at a part; None where there is none."""
        if key not in self:
            return None
        xml = self[key].xml
        return " ".join((xml.get("name") or xml.findtext(v.bpmn("text")) or "").split())

    def lanes(self) -> dict[str, list[str]]:
        """Return by step the lanes in which it stands."""
        found: dict[str, list[str]] = {}
        for listed in self.root.iter(v.FLOW_NODE_REF):
            lane = listed.getparent()
            found.setdefault((listed.text or "").strip(), []).append("" if lane is None else lane.get("id", ""))
        return found

    def _read(self, holder: etree._Element, parent: str) -> None:
        after = ""
        for xml in held_by(holder):
            key = _key(xml, parent)
            while key in self:  # the gate tells of it; here both stay
                key += "+"
            self[key] = Part(xml, parent, after, repr((parent, _said(xml))))
            self._read(xml, key)
            after = key


def held_by(holder: etree._Element) -> list[etree._Element]:
    """Return the parts that stand right in an element."""
    return [xml for xml in holder.iterchildren("*") if _is_part(xml, holder)]


def touched_parts(before: bytes, after: bytes, file: str = "", limits: Limits = DEFAULT_LIMITS) -> list[Touch]:
    """Return the parts that were added, removed, changed or moved between two versions of a BPMN file.

    Raises:
        DeploymentRejected: One of the two files is not a BPMN file.
    """
    return list(_touches(Parts(before, file, limits), Parts(after, file, limits)))


def _touches(old: Parts, new: Parts) -> Iterator[Touch]:
    for key, part in {**old, **new}.items():
        same = old.said(key) == new.said(key)
        if not key.startswith(DRAWN) and not (same and old.said(DRAWN + key) == new.said(DRAWN + key)):
            yield Touch(key, v.local(str(part.xml.tag)), old.name(key), new.name(key), same)


def _is_part(xml: etree._Element, holder: etree._Element) -> bool:
    if xml.tag in (v.LANE_SET, v.CHILD_LANE_SET, v.DIAGRAM, _PLANE) or holder.tag == _PLANE:
        return True
    return bool(xml.get("id")) and (xml.tag in _PARTS or holder.tag == v.DEFINITIONS)


def _key(xml: etree._Element, parent: str) -> str:
    """Return by what a part is known: editors give the drawing and sets of lanes ids of their own."""
    if xml.tag in (v.LANE_SET, v.CHILD_LANE_SET, _PLANE):
        return f"{parent}/"
    if xml.tag == v.DIAGRAM:
        return f"{DRAWN}/{next((plane.get('bpmnElement') for plane in xml.iterchildren(_PLANE)), '')}"
    return DRAWN + v.reference(xml.get("bpmnElement")) if parent.startswith(DRAWN) else str(xml.get("id"))


def _said(xml: etree._Element) -> tuple[object, ...]:
    told = {str(name): _number(str(value)) for name, value in xml.items() if name not in ("id", _TYPE)}
    attributes = sorted((name, value) for name, value in told.items() if value not in ("", _USUAL.get(name)))
    own = [one for one in xml.iterchildren("*") if one.tag not in LISTINGS and not _is_part(one, xml)]
    inner = (_said(one) for one in sorted(own, key=lambda one: str(one.tag)))
    filled = [one for one in inner if one[0] != v.EXTENSION_ELEMENTS or one[-1]]
    return xml.tag, attributes, (xml.text or "").strip(), filled


def _number(value: str) -> str:
    return value[:-2] if value.endswith(".0") and value[:-2].lstrip("-").isdigit() else value
