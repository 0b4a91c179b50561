"""Reads a BPMN file into `Definitions`.

The reader first translates the settings of other engines. It then makes one pass over the nodes and one over the flows,
without recursion. Whatever it cannot represent is recorded as "unread", for validation to judge; `Attributes.close`
does that for the attributes that were not taken. `Roots` holds the file's top-level declarations, such as messages and
signals.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace

from lxml import etree

from saanphaen.engine.bpmn import rules, vocabulary
from saanphaen.engine.bpmn.collaboration import read_collaboration
from saanphaen.engine.bpmn.correlation import PROPERTY, SUBSCRIPTION, Correlation
from saanphaen.engine.bpmn.data import apply_data, data_objects_by_scope, read_data
from saanphaen.engine.bpmn.dialects import translate
from saanphaen.engine.bpmn.flows import FlowReader, move_flows_to_their_process
from saanphaen.engine.bpmn.global_tasks import GLOBAL_TASKS, mark_called_global_tasks, read_global_task
from saanphaen.engine.bpmn.hardened_xml import parse
from saanphaen.engine.bpmn.implicit_defaults import assume_conditions, assume_names, drop_default_flow_conditions
from saanphaen.engine.bpmn.lanes import read_lanes
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.message_flows import infer_messages_from_flows
from saanphaen.engine.bpmn.missing_shapes import report_undrawn
from saanphaen.engine.bpmn.model import Definitions, Element, ElementKind, EventKind, Process
from saanphaen.engine.bpmn.nodes import ParsedNode, read_node
from saanphaen.engine.bpmn.parse_context import Attributes, ParseContext
from saanphaen.engine.bpmn.references import check_references
from saanphaen.engine.bpmn.roots import Roots, read_root
from saanphaen.engine.bpmn.rules import UnreadableXml
from saanphaen.engine.bpmn.settings import Settings, read_extensions, read_saanphaen_attributes
from saanphaen.engine.bpmn.vocabulary import reference

__all__ = ["Limits", "UnreadableXml", "read"]

_DEFAULT_LIMITS = Limits()
_ANNOTATION_TAGS = tuple(
    map(vocabulary.bpmn, ("documentation", "textAnnotation", "association", "group", "category", "categoryValue"))
)
_Associations = Mapping[str, list[str]]


def read(data: bytes, file: str, limits: Limits = _DEFAULT_LIMITS) -> Definitions:
    """Read a BPMN 2.0 file.

    Raises:
        UnreadableXml: The bytes are not BPMN 2.0 XML, are unsafe, or exceed the limits.
    """
    root = parse(data, file, limits)
    context = ParseContext(file, limits)
    translate(root, context)
    attributes = Attributes(root, context)
    attributes.element_id = attributes.text("id")
    exporter = attributes.text("exporter")
    language = root.get("expressionLanguage") or ""
    context.declares_feel = "feel" in language.lower()
    attributes.close()

    _report_duplicates(root, context)
    check_references(root, context)
    roots = Roots()
    correlation = Correlation(root, context)
    processes_xml: list[etree._Element] = []
    tasks_xml: list[etree._Element] = []
    has_diagram = False
    for child in root.iterchildren("*"):
        if child.tag == vocabulary.PROCESS:
            processes_xml.append(child)
        elif child.tag in GLOBAL_TASKS:
            tasks_xml.append(child)
        elif child.tag == vocabulary.DIAGRAM:
            has_diagram = True
        elif child.tag == vocabulary.COLLABORATION:
            read_collaboration(child, context)
        elif child.tag != PROPERTY and not read_root(child, roots, context):
            context.record_unread(child, child.get("id"))
    roots.inferred_messages = infer_messages_from_flows(root, roots.messages, by_name=not context.uses_camunda_8_rules)
    associations = _read_associations(root)
    move_flows_to_their_process(processes_xml, context)
    has_executable_process = not all(map(_is_non_executable, processes_xml))
    processes = []
    for xml in processes_xml:
        # Errors in a process that is only a drawing are downgraded if the file also has an executable process.
        with context.descriptive_part(is_descriptive=has_executable_process and _is_non_executable(xml)):
            processes.append(_read_process(xml, roots, associations, correlation, context))
    processes += [read_global_task(xml, roots, context) for xml in tasks_xml]
    if has_diagram:
        report_undrawn(root, processes, context)
    return Definitions(
        file=file,
        processes=mark_called_global_tasks(processes),
        unread=tuple(context.unread),
        exporter=exporter,
        has_diagram=has_diagram,
        forms=dict(context.forms),
        problems=tuple(context.problems),
    )


def _is_non_executable(process: etree._Element) -> bool:
    return process.get("isExecutable", "false").strip() in ("false", "0")


def _report_duplicates(root: etree._Element, context: ParseContext) -> None:
    id_counts: Counter[str] = Counter()
    duplicates: dict[str, etree._Element] = {}
    for xml in root.iter(f"{{{vocabulary.BPMN}}}*"):
        if xml.tag == vocabulary.DEFINITIONS:
            continue
        xml_id = xml.get("id")
        if xml_id is not None:
            id_counts[xml_id] += 1
            if id_counts[xml_id] == 2:  # noqa: PLR2004 - the second is the duplicate
                duplicates[xml_id] = xml
    note_id_counts = Counter(xml.get("id") for xml in root.iter(*_ANNOTATION_TAGS)) if duplicates else Counter()
    for xml_id, xml in duplicates.items():
        # A duplicate ID is only a warning if nothing but annotations uses it.
        with context.descriptive_part(is_descriptive=note_id_counts[xml_id] == id_counts[xml_id]):
            context.report(rules.DUPLICATE_ID, xml, xml_id, id=xml_id, count=id_counts[xml_id])


def _read_associations(root: etree._Element) -> _Associations:
    """Return the IDs that each element is associated with, in either direction."""
    associations: dict[str, list[str]] = {}
    for xml in root.iter(vocabulary.ASSOCIATION):
        ends = [reference(xml.get(name)) for name in ("sourceRef", "targetRef")]
        for element_id, associated_id in (ends, reversed(ends)):
            associations.setdefault(element_id, []).append(associated_id)
    return associations


def _read_process(
    xml: etree._Element, roots: Roots, associations: _Associations, correlation: Correlation, context: ParseContext
) -> Process:
    attributes = Attributes(xml, context)
    attributes.element_id = attributes.name("id") or None
    process_id = attributes.element_id or ""
    if not process_id:
        context.report(rules.MISSING_ID, xml, None, tag="process")
    context.process = process_id
    settings = Settings()
    read_saanphaen_attributes(attributes, settings.properties)
    name = attributes.name("name")
    executable = attributes.flag("isExecutable", default=False)
    attributes.close()

    documentation: list[str] = []
    content_xml: list[etree._Element] = []
    for child in xml.iterchildren("*"):
        if child.tag == vocabulary.DOCUMENTATION:
            documentation.append(context.documentation_text(child, process_id))
        elif child.tag == vocabulary.EXTENSION_ELEMENTS:
            read_extensions(child, settings, None, process_id, context)
        elif child.tag in vocabulary.SCOPE_CONTENT_TAGS:
            content_xml.append(child)
        elif child.tag != SUBSCRIPTION and not read_data(child, process_id, roots.data, context):
            context.record_unread(child, child.get("id") or process_id)

    nodes, flows, lanes, children = _read_contents(process_id, content_xml, roots, context)
    flows.connect(nodes)
    drop_default_flow_conditions(nodes, flows, context)
    assume_names(nodes, xml.getroottree().getroot(), context)
    assume_conditions(nodes, flows, context)
    data_objects = data_objects_by_scope(children, roots.data)
    elements = {
        element.id: apply_data(element, roots.data, context)
        for element in _connect_elements(nodes, flows, lanes, associations, context, xml=xml).values()
    }
    for element_id in elements.keys() & data_objects.keys():
        elements[element_id] = replace(elements[element_id], data_objects=data_objects[element_id])
    context.process = ""
    return Process(
        id=process_id,
        name=name,
        executable=executable,
        version_tag=settings.version_tag,
        elements=correlation.apply(elements, xml),
        flows=flows.flows_by_id,
        children=children,
        documentation="\n".join(documentation) or None,
        data=tuple(roots.data.source_texts.get(process_id, ())),
        data_objects=data_objects.get(process_id, {}),
        properties=settings.properties,
        line=xml.sourceline,
    )


def _read_contents(
    process_id: str, content_xml: list[etree._Element], roots: Roots, context: ParseContext
) -> tuple[dict[str, ParsedNode], FlowReader, list[etree._Element], dict[str, tuple[str, ...]]]:
    """Read the contents of a process in document order, with an explicit stack so that any depth is safe.

    The result holds the nodes by ID, the queued flows, the lane sets, and the child IDs of each scope.
    """
    nodes: dict[str, ParsedNode] = {}
    flows = FlowReader(context)
    lanes: list[etree._Element] = []
    children: dict[str, list[str]] = {process_id: []}
    waiting = [(xml, process_id) for xml in reversed(content_xml)]
    while waiting:
        xml, scope = waiting.pop()
        kind = vocabulary.NODE_KINDS.get(str(xml.tag))
        if kind is None:
            if xml.tag == vocabulary.LANE_SET:
                lanes.append(xml)
            else:
                flows.queue_flow(xml, scope)
            continue
        node = read_node(xml, kind, scope, roots, context)
        element_id = node.element.id
        if not element_id or element_id in nodes or element_id == process_id:
            continue  # the missing or duplicate ID is already reported, and its content has no unique scope
        nodes[element_id] = node
        children[scope].append(element_id)
        if kind in vocabulary.CONTAINERS:
            children.setdefault(element_id, [])
            waiting.extend((child, element_id) for child in reversed(node.nested_xml))
    return nodes, flows, lanes, {scope: tuple(ids) for scope, ids in children.items()}


def _connect_elements(
    nodes: Mapping[str, ParsedNode],
    flows: FlowReader,
    lanes: list[etree._Element],
    associations: _Associations,
    context: ParseContext,
    *,
    xml: etree._Element,
) -> dict[str, Element]:
    """Return the elements with their flows, boundary events, compensation handlers and lanes filled in."""
    lane_by_element = read_lanes(lanes, nodes, context)
    boundary_ids_by_host: dict[str, list[str]] = {}
    for node in nodes.values():
        host = node.element.attached_to
        if host is not None and host in nodes:
            boundary_ids_by_host.setdefault(host, []).append(node.element.id)
    elements: dict[str, Element] = {}
    for element_id, node in nodes.items():
        element = node.element
        flows.check_listed_flows(node, context)
        elements[element_id] = replace(
            element,
            incoming=tuple(flows.incoming.get(element_id, ())),
            outgoing=tuple(flows.outgoing.get(element_id, ())),
            default_flow=_check_reference(element, "default", element.default_flow, flows.flows_by_id, context),
            attached_to=_check_reference(element, "attachedToRef", element.attached_to, nodes, context),
            boundary=tuple(boundary_ids_by_host.get(element_id, ())),
            handlers=_compensation_handlers(element, associations, nodes),
            broken_association=any(other not in context.ids_in_file(xml) for other in associations.get(element_id, ())),
            lane=lane_by_element.get(element_id),
        )
    return elements


def _compensation_handlers(
    element: Element, associations: _Associations, nodes: Mapping[str, ParsedNode]
) -> tuple[str, ...]:
    """Return the activities associated with a compensation boundary event, ignoring associated notes."""
    if element.kind is not ElementKind.BOUNDARY_EVENT or element.event_kind is not EventKind.COMPENSATE:
        return ()
    associated_ids = dict.fromkeys(other for other in associations.get(element.id, ()) if other in nodes)
    return (
        tuple(other for other in associated_ids if nodes[other].element.for_compensation) or tuple(associated_ids)[:1]
    )


def _check_reference(
    element: Element, attribute: str, reference: str | None, targets: Mapping[str, object], context: ParseContext
) -> str | None:
    """Return the reference if its target exists. Otherwise report it and return None."""
    if reference is None or reference in targets:
        return reference
    context.problems.append(
        rules.DANGLING_REFERENCE.problem(
            element_id=element.id, file=context.file, line=element.line, attribute=attribute, reference=reference
        )
    )
    return None
