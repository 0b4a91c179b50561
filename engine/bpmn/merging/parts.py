"""Splits a diagram into parts that can be compared and merged, regardless of an editor's formatting."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import vocabulary
from saanphaen.engine.bpmn.hardened_xml import parse
from saanphaen.engine.bpmn.limits import Limits

DRAWING_PREFIX: Final = "drawn:"
"""The prefix that turns the ID of a part into the key of its shape or edge."""
REFERENCE_LIST_TAGS: Final = frozenset({vocabulary.INCOMING, vocabulary.OUTGOING, vocabulary.FLOW_NODE_REF})
"""The reference lists of steps and lanes. The merge rebuilds them instead of comparing them."""
DEFAULT_LIMITS: Final = Limits()
_PLANE: Final = f"{{{vocabulary.BPMNDI}}}BPMNPlane"
_OTHER_PART_NAMES: Final = "participant messageFlow textAnnotation association group dataObject dataObjectReference"
_PART_TAGS: Final = frozenset(
    {
        *vocabulary.NODE_KINDS,
        vocabulary.SEQUENCE_FLOW,
        vocabulary.LANE,
        *map(vocabulary.bpmn, _OTHER_PART_NAMES.split()),
    }
)
_XSI_TYPE: Final = "{http://www.w3.org/2001/XMLSchema-instance}type"
# Default attribute values, which some editors write and others omit.
_DEFAULT_VALUES: Final = {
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
class DiagramPart:
    """A step, flow, lane, pool, note, message or shape. `content` is its normalised XML without child parts."""

    xml: etree._Element
    parent: str
    previous_key: str  # the key of the previous sibling part
    content: str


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


class DiagramParts(dict[str, DiagramPart]):
    """The parts of a file by key. Each part comes after its parent."""

    def __init__(self, data: bytes, file: str, limits: Limits) -> None:
        """Parse a file into its parts. Raise `UnreadableXml` if it is not a diagram."""
        super().__init__()
        self.root = parse(data, file, limits, round_trip=True)
        self._read(self.root, "")

    def reread(self) -> None:
        """Read the parts again after `root` has changed."""
        self.clear()
        self._read(self.root, "")

    def substitute(self, key: str, xml: etree._Element) -> None:
        """Let the merge use another element for a part. `root` stays as it is, and so still matches its drawing."""
        self[key] = replace(self[key], xml=xml, content=repr((self[key].parent, normalize_content(xml))))

    def content_of(self, key: str) -> str | None:
        """Return the normalised content of a part, or None if the part does not exist."""
        return self[key].content if key in self else None

    def name(self, key: str) -> str | None:
        """Return the label of a part, or None if the part does not exist."""
        if key not in self:
            return None
        xml = self[key].xml
        return " ".join((xml.get("name") or xml.findtext(vocabulary.bpmn("text")) or "").split())

    def lanes(self) -> dict[str, list[str]]:
        """Return the IDs of the lanes that contain each step."""
        lanes_by_step: dict[str, list[str]] = {}
        for node_ref in self.root.iter(vocabulary.FLOW_NODE_REF):
            lane = node_ref.getparent()
            lanes_by_step.setdefault((node_ref.text or "").strip(), []).append(
                "" if lane is None else lane.get("id", "")
            )
        return lanes_by_step

    def _read(self, container: etree._Element, parent: str) -> None:
        previous_key = ""
        for xml in child_parts(container):
            key = _part_key(xml, parent)
            while key in self:  # validation reports the duplicate ID; both parts are kept here
                key += "+"
            self[key] = DiagramPart(xml, parent, previous_key, repr((parent, normalize_content(xml))))
            self._read(xml, key)
            previous_key = key


def child_parts(container: etree._Element) -> list[etree._Element]:
    """Return the parts that are direct children of an element."""
    return [xml for xml in container.iterchildren("*") if _is_part(xml, container)]


def touched_parts(before: bytes, after: bytes, file: str = "", limits: Limits = DEFAULT_LIMITS) -> list[Touch]:
    """Return the parts that were added, removed, changed or moved between two versions of a BPMN file.

    Raises:
        DeploymentRejected: One of the two files is not a BPMN file.
    """
    return list(_find_touched_parts(DiagramParts(before, file, limits), DiagramParts(after, file, limits)))


def _find_touched_parts(old: DiagramParts, new: DiagramParts) -> Iterator[Touch]:
    for key, part in {**old, **new}.items():
        same = old.content_of(key) == new.content_of(key)
        if not key.startswith(DRAWING_PREFIX) and not (
            same and old.content_of(DRAWING_PREFIX + key) == new.content_of(DRAWING_PREFIX + key)
        ):
            yield Touch(key, vocabulary.local(str(part.xml.tag)), old.name(key), new.name(key), same)


def _is_part(xml: etree._Element, container: etree._Element) -> bool:
    if (
        xml.tag in (vocabulary.LANE_SET, vocabulary.CHILD_LANE_SET, vocabulary.DIAGRAM, _PLANE)
        or container.tag == _PLANE
    ):
        return True
    return bool(xml.get("id")) and (xml.tag in _PART_TAGS or container.tag == vocabulary.DEFINITIONS)


def _part_key(xml: etree._Element, parent: str) -> str:
    """Return a stable key for a part. Editors generate their own IDs for drawings and lane sets."""
    if xml.tag in (vocabulary.LANE_SET, vocabulary.CHILD_LANE_SET, _PLANE):
        return f"{parent}/"
    if xml.tag == vocabulary.DIAGRAM:
        return f"{DRAWING_PREFIX}/{next((plane.get('bpmnElement') for plane in xml.iterchildren(_PLANE)), '')}"
    return (
        DRAWING_PREFIX + vocabulary.reference(xml.get("bpmnElement"))
        if parent.startswith(DRAWING_PREFIX)
        else str(xml.get("id"))
    )


def normalize_content(xml: etree._Element) -> tuple[object, ...]:
    """Return an element's content in a comparable form, without its ID, default values and child parts."""
    attributes = sorted(normalize_attributes(xml).items())
    children = [
        child for child in xml.iterchildren("*") if child.tag not in REFERENCE_LIST_TAGS and not _is_part(child, xml)
    ]
    child_contents = (normalize_content(child) for child in sorted(children, key=lambda child: str(child.tag)))
    # An `extensionElements` without children counts as absent.
    non_empty = [content for content in child_contents if content[0] != vocabulary.EXTENSION_ELEMENTS or content[-1]]
    return xml.tag, attributes, (xml.text or "").strip(), non_empty


def normalize_attributes(xml: etree._Element) -> dict[str, str]:
    """Return an element's attributes in a comparable form, without its ID and default values."""
    values = {str(name): _normalize_number(str(value)) for name, value in xml.items() if name not in ("id", _XSI_TYPE)}
    return {name: value for name, value in values.items() if value not in ("", _DEFAULT_VALUES.get(name))}


def _normalize_number(value: str) -> str:
    return value[:-2] if value.endswith(".0") and value[:-2].lstrip("-").isdigit() else value
