"""Collects what a layout must draw besides the flow nodes: lanes, pools, notes, data and their edges."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import vocabulary
from saanphaen.engine.bpmn.model import Definitions
from saanphaen.engine.bpmn.parse_context import text_of
from saanphaen.engine.bpmn.vocabulary import bpmn, local, reference

_ARTIFACT_SIZES: Final = {
    bpmn("textAnnotation"): (120.0, 50.0),
    bpmn("dataObjectReference"): (36.0, 50.0),
    bpmn("dataStoreReference"): (50.0, 50.0),
}
_DATA_ASSOCIATIONS: Final = frozenset({bpmn("dataInputAssociation"), bpmn("dataOutputAssociation")})


@dataclass(frozen=True, slots=True)
class Artifact:
    """A note or a piece of data in a scope."""

    id: str
    scope: str
    width: float
    height: float


@dataclass(frozen=True, slots=True)
class Connection:
    """A connection between two shapes, such as an association or a message flow."""

    id: str
    source: str
    target: str


@dataclass(frozen=True, slots=True)
class Lane:
    """A lane with the lanes in it; only the innermost hold elements."""

    id: str
    inner: tuple[Lane, ...]
    elements: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Pool:
    """A participant, with the process in it unless it is a black box."""

    id: str
    process: str | None


@dataclass(slots=True)
class Scene:
    """Everything to draw in addition to the flow nodes and sequence flows of the model."""

    plane: str  # the ID of the collaboration, or else of the first non-empty process
    pools: list[Pool] = field(default_factory=list)
    lanes: dict[str, list[Lane]] = field(default_factory=dict)  # by process
    artifacts: list[Artifact] = field(default_factory=list)
    associations: list[Connection] = field(default_factory=list)
    messages: list[Connection] = field(default_factory=list)


def read_scene(root: etree._Element, definitions: Definitions) -> Scene:
    """Collect the pools, lanes, artifacts and connections of a parsed file."""
    collaboration = root.find(vocabulary.COLLABORATION)
    processes = [process for process in definitions.processes if process.elements] or definitions.processes
    first_process_id = processes[0].id if processes else ""
    scene = Scene(str(collaboration.get("id") or first_process_id) if collaboration is not None else first_process_id)
    if collaboration is not None:
        for xml in collaboration.iterchildren("*"):
            xml_id = xml.get("id")
            if xml.tag == bpmn("participant") and xml_id:
                process = reference(xml.get("processRef"))
                scene.pools.append(Pool(xml_id, process or None))
            elif xml.tag == bpmn("messageFlow") and xml_id:
                scene.messages.append(_read_connection(xml, xml_id))
    for process_xml in root.iterchildren(vocabulary.PROCESS):
        lanes = [lane for lane_set in process_xml.iterchildren(vocabulary.LANE_SET) for lane in _read_lanes(lane_set)]
        scene.lanes[str(process_xml.get("id") or "")] = lanes
        for xml in process_xml.iter(*_ARTIFACT_SIZES, bpmn("association"), *_DATA_ASSOCIATIONS):
            _add_to_scene(xml, scene)
    return scene


def _read_lanes(lane_set: etree._Element) -> Iterator[Lane]:
    for xml in lane_set.iterchildren(vocabulary.LANE):
        if not xml.get("id"):
            continue
        inner = tuple(lane for child in xml.iterchildren(vocabulary.CHILD_LANE_SET) for lane in _read_lanes(child))
        elements = tuple(text_of(node_ref) for node_ref in xml.iterchildren(vocabulary.FLOW_NODE_REF))
        yield Lane(str(xml.get("id")), inner, elements)


def _add_to_scene(xml: etree._Element, scene: Scene) -> None:
    xml_id = xml.get("id")
    parent = xml.getparent()
    if not xml_id or parent is None:
        return
    if xml.tag in _ARTIFACT_SIZES:
        scene.artifacts.append(Artifact(xml_id, str(parent.get("id") or ""), *_ARTIFACT_SIZES[str(xml.tag)]))
    elif xml.tag in _DATA_ASSOCIATIONS:
        end = xml.find(bpmn("sourceRef" if local(str(xml.tag)) == "dataInputAssociation" else "targetRef"))
        data = text_of(end) if end is not None else ""
        activity = str(parent.get("id") or "")
        ends = (data, activity) if local(str(xml.tag)) == "dataInputAssociation" else (activity, data)
        scene.associations.append(Connection(xml_id, *ends))
    else:
        scene.associations.append(_read_connection(xml, xml_id))


def _read_connection(xml: etree._Element, xml_id: str) -> Connection:
    ends = (reference(xml.get(name)) for name in ("sourceRef", "targetRef"))
    return Connection(xml_id, *ends)
