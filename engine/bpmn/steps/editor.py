"""Edits a diagram one step at a time, keeping the flow connected and the drawing legible.

A step is an activity, event or gateway. In the public names, a `way` is a sequence flow and a `piece` is a process
fragment. Each edit changes the XML and then tries to adjust the existing drawing, in which a block is a group of shapes
that is placed as a unit. If the edit does not fit, the whole diagram is laid out again.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Final, NoReturn

from lxml import etree

from saanphaen.engine.bpmn.layout.block import LayoutBlock
from saanphaen.engine.bpmn.layout.board import Board
from saanphaen.engine.bpmn.layout.columns import put_in_column
from saanphaen.engine.bpmn.layout.drawn import DiagramPlane
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.model import Definitions, EventKind, MultiInstance
from saanphaen.engine.bpmn.parse_context import text_of
from saanphaen.engine.bpmn.steps.closing_gaps import close_gaps
from saanphaen.engine.bpmn.steps.data_settings import rename_output, write_header, write_input, write_loop
from saanphaen.engine.bpmn.steps.document import BpmnDocument, ids_in
from saanphaen.engine.bpmn.steps.lanes import put_into_lanes, shift_to_lane
from saanphaen.engine.bpmn.steps.messages import message_settings, write_message
from saanphaen.engine.bpmn.steps.settings import map_result_variable, write_setting
from saanphaen.engine.bpmn.steps.step import Step, forward_flows_to, inner_lanes, steps_in
from saanphaen.engine.bpmn.vocabulary import (
    ACTIVITIES,
    BPMN,
    CONDITION_EXPRESSION,
    FLOW_NODE_REF,
    LANE,
    NODE_KINDS,
    PROCESS,
    bpmn,
    reference,
)
from saanphaen.engine.bpmn.xml_editing import insert_element, remove_element
from saanphaen.engine.errors import ChangeRefused

_DEFAULT_LIMITS: Final = Limits()
# The name of a step's message and its correlation key.
_MESSAGE_SETTINGS: Final = ("message", "key")
_END_EVENT_FRAGMENT: Final = (
    f'<bpmn:definitions xmlns:bpmn="{BPMN}"><bpmn:process id="piece"><bpmn:startEvent id="start" />'
    '<bpmn:endEvent id="end" /><bpmn:sequenceFlow id="way" sourceRef="start" targetRef="end" />'
    "</bpmn:process></bpmn:definitions>"
).encode()
_JOINS: Final = (bpmn("parallelGateway"), bpmn("inclusiveGateway"), bpmn("complexGateway"))
_START = bpmn("startEvent")
_END = bpmn("endEvent")
_BOUNDARY = bpmn("boundaryEvent")


class DiagramSteps:
    """An in-memory editor that treats a BPMN file as a list of steps. Call `written` to get the edited file.

    An impossible edit leaves the file unchanged and raises `ChangeRefused`, whose `why` is one of these codes:

    - `unknown`: The step or sequence flow does not exist.
    - `start`: The step is a starting point, so it cannot be moved or have an incoming flow.
    - `end`: Nothing can follow the step.
    - `several`: The step has more than one outgoing flow.
    - `apart`: The steps are not in the same sub-process.
    - `itself`: The step would follow itself.
    - `twice`: The steps are already connected.
    - `event`: The step is not an activity, so it cannot have a boundary event.
    - `join`: The step is a gateway that waits for several incoming flows.
    """

    def __init__(self, data: bytes, file: str = "", limits: Limits = _DEFAULT_LIMITS) -> None:
        self._document = BpmnDocument(data, file, limits)

    def written(self) -> bytes:
        """Return the BPMN file with all edits applied, and without the collisions that they caused in its drawing."""
        self._document.untangle()
        return self._document.to_bytes()

    def parsed(self) -> Definitions:
        """Return the parsed model of the file with all edits applied."""
        return self._document.parsed()

    def steps(self) -> tuple[Step, ...]:
        """Return the steps in the order of the process flow."""
        return steps_in(self._document.root)

    def processes(self) -> dict[str, str]:
        """Return the process names by ID, omitting unnamed processes."""
        processes = self._document.root.iterchildren(PROCESS)
        return {str(xml.get("id")): str(xml.get("name")) for xml in processes if xml.get("name")}

    def lanes(self) -> dict[str, str]:
        """Return the lane names by ID, omitting unnamed lanes."""
        lanes = self._document.root.iter(LANE)
        return {str(xml.get("id")): str(xml.get("name")) for xml in lanes if xml.get("id") and xml.get("name")}

    def inner_lanes(self) -> list[str]:
        """Return the lanes that can contain steps directly, named as in `Step.lane`."""
        lanes = (lane for process in self._document.root.iterchildren(PROCESS) for lane in inner_lanes(process))
        return list(dict.fromkeys(lane.get("name") or str(lane.get("id")) for lane in lanes))

    def put_into_lanes(self, lanes: Mapping[str, str]) -> None:
        """Move steps into lanes and recompute the layout. `lanes` maps step IDs to lane names.

        Missing lanes are created and empty lanes are removed. A step without a lane joins the lane of its predecessor.
        """
        steps = [step for step in self.steps() if not step.depth]
        if not all(lanes.values()) or lanes.keys() - {step.id for step in steps if not step.attached_to}:
            _refuse("unknown")
        changed = {step.scope for step in steps if lanes.get(step.id, step.lane) != step.lane}
        for process in list(self._document.root.iterchildren(PROCESS)):
            if process.get("id") in changed:
                put_into_lanes(
                    self._document, process, [step for step in steps if step.scope == process.get("id")], lanes
                )
        if changed:
            self.lay_out()

    def close_gaps(self) -> None:
        """Remove the space and the lanes that removed steps have left empty."""
        close_gaps(self._document)

    def insert(self, piece: bytes, place: str, *, name: str = "", lane: str = "", joining: Collection[str] = ()) -> str:
        """Insert a process fragment into a sequence flow or after a step, and return the ID of its first step.

        Args:
            piece: A BPMN file with one process and one start event. Its end event with the ID `next` marks where the
                surrounding process continues.
            place: The ID of the sequence flow or step.
            name: A name for the fragment's first step.
            lane: The name of an existing or new lane for a fragment of one row. The default is the lane of `place`.
            joining: The IDs of further sequence flows that will lead to the fragment.
        """
        from saanphaen.engine.bpmn.steps.piece import read_fragment

        source, flow = self._resolve_insertion_point(place)
        fragment = read_fragment(piece, self._document)
        if flow is not None:
            if fragment.exit_flow is None:
                _refuse("end")
            fragment = fragment.without_end()
        source_id = str(source.get("id"))
        parent = source.getparent()
        assert parent is not None  # a flow node is in a process
        plane = DiagramPlane.containing(self._document.root, source_id)
        position = parent.index(source) + 1
        for part in reversed((*fragment.steps, *fragment.flows)):
            insert_element(parent, part, position)
        for new_flow in fragment.flows:
            self._document.add_flow_references(new_flow)
        self._copy_lanes(source_id, [str(xml.get("id")) for xml in fragment.steps])
        if name:
            self.rename(fragment.block.entry, name)
        fits = self._connect_block(
            plane,
            fragment.block,
            fragment.block.entry,
            after_step=source,
            into_flow=flow,
            exit_flow=fragment.exit_flow,
            lane=lane,
        )
        self._save_drawing(plane, fits=fits)
        if lane and not shift_to_lane(self._document, [str(xml.get("id")) for xml in fragment.steps], lane, joining):
            self.lay_out()
        self._redirect_flows(joining, fragment.block.entry)
        return fragment.block.entry

    def insert_before(self, piece: bytes, step: str, *, name: str = "") -> str:
        """Insert a fragment before a step, like `insert`. All incoming flows except loops back pass through it."""
        is_join = self._require_step(step).tag in _JOINS
        flow_ids = forward_flows_to(step, self.steps())
        if not flow_ids or (is_join and len(flow_ids) > 1):
            _refuse("join" if flow_ids else "start")
        return self.insert(piece, flow_ids[-1], name=name, joining=flow_ids[:-1])

    def redirect(self, ways: Collection[str], target: str) -> None:
        """Point the sequence flows `ways` at another step, keeping their names and conditions."""
        for flow_id in ways:
            self._check_new_flow(reference(self._require_flow(flow_id).get("sourceRef")), target)
        self._redirect_flows(ways, target)

    def move(self, step: str, place: str) -> None:
        """Move a step and its boundary events into another flow or after another step, and close the gap."""
        xml = self._require_step(step)
        source, flow = self._resolve_insertion_point(place)
        incoming, outgoing = self._flows_of(step)
        moved_ids = self._ids_with_attachments(xml)
        if xml.tag in (_START, _BOUNDARY):
            _refuse("start")
        if flow is not None and xml.tag == _END:
            _refuse("end")
        if flow is not None and flow in (*incoming, *outgoing):
            return  # the step is already there
        if source.get("id") in moved_ids:
            _refuse("itself")
        if xml.getparent() is not source.getparent():
            _refuse("apart")
        if len(outgoing) > 1:
            _refuse("several")
        plane = DiagramPlane.containing(self._document.root, step)
        block = plane.board.block_for_step(step, moved_ids) if plane is not None else None
        attached_flow_ids = {str(step_flow.get("id")) for step_flow in (*incoming, *outgoing)}
        external_edges = {} if plane is None else plane.board.external_edges(moved_ids, attached_flow_ids)
        fits = self._bypass_step(step, plane, moved_ids)
        self._copy_lanes(str(source.get("id")), [step])
        if flow is None:
            self._document.purge(str(step_flow.get("id")) for step_flow in outgoing)
        exit_flow = next((step_flow for step_flow in outgoing if step_flow.getparent() is not None), None)
        fits = self._connect_block(plane, block, step, after_step=source, into_flow=flow, exit_flow=exit_flow) and fits
        fits = (
            fits
            and plane is not None
            and all(plane.board.connect(flow_id, *ends) for flow_id, ends in external_edges.items())
        )
        self._save_drawing(plane, fits=fits)

    def remove(self, step: str) -> None:
        """Remove a step and its boundary events, and connect its predecessors to its successor."""
        xml = self._require_step(step)
        parent = xml.getparent()
        if xml.tag == _START and parent is not None and len(list(parent.iterchildren(_START))) == 1:
            _refuse("start")
        if len(self._flows_of(step)[1]) > 1:
            _refuse("several")
        plane = DiagramPlane.containing(self._document.root, step)
        fits = self._bypass_step(step, plane, self._ids_with_attachments(xml))
        self._document.purge({step})
        self._save_drawing(plane, fits=fits)

    def connect(self, source: str, target: str) -> str:
        """Add a sequence flow between two steps and return its ID."""
        self._check_new_flow(source, target)
        plane = DiagramPlane.containing(self._document.root, source)
        flow_id = self._document.add_flow(self._require_step(source), target)
        self._save_drawing(plane, fits=plane is not None and plane.board.connect(flow_id, source, target))
        return flow_id

    def attach(self, step: str, event: EventKind, *, interrupts: bool, target: str = "") -> str:
        """Attach a boundary event to an activity and return the event's ID.

        Args:
            step: The ID of the activity.
            event: The kind of event. A timer is set to seven days; use `assign` to change that.
            interrupts: Whether the event cancels the activity.
            target: The step in the same sub-process that follows the event. The default is an end event.
        """
        host = self._require_step(step)
        parent = self._require_step(step).getparent()
        if NODE_KINDS[str(host.tag)] not in ACTIVITIES or parent is None:
            _refuse("event")
        if target and (
            self._require_step(target).getparent() is not parent
            or self._require_step(target).tag in (_START, _BOUNDARY)
        ):
            _refuse("apart")
        event_id = self._document.generate_id("event")
        xml = insert_element(
            parent, etree.Element(_BOUNDARY, {"id": event_id, "attachedToRef": step}), parent.index(host) + 1
        )
        if not interrupts:
            xml.set("cancelActivity", "false")
        definition = insert_element(xml, etree.Element(bpmn(f"{event.value}EventDefinition")))
        if event is EventKind.TIMER:
            insert_element(definition, etree.Element(bpmn("timeDuration"))).text = "P7D"
        self._copy_lanes(step, [event_id])
        plane = DiagramPlane.containing(self._document.root, step)
        if plane is not None:
            plane.board.attach_boundary_event(event_id, step)
            plane.write()
        if target:
            self.connect(event_id, target)
        else:
            self.insert(_END_EVENT_FRAGMENT, event_id)
        return event_id

    def disconnect(self, way: str) -> None:
        """Remove the sequence flow with the ID `way`."""
        self._require_flow(way)
        self._document.purge({way})

    def rename(self, element: str, name: str) -> None:
        """Rename a step, lane or sequence flow. An empty name removes the name."""
        lanes = (xml for xml in self._document.root.iter(LANE) if xml.get("id") == element)
        step = next(lanes, self._document.node(element))
        xml = self._require_flow(element) if step is None else step
        if name:
            xml.set("name", name)
        elif "name" in xml.attrib:
            del xml.attrib["name"]

    def assign(self, step: str, setting: str, value: str) -> None:
        """Set one of a step's `Step.settings`, such as `role`, `form` or `due`. An empty value removes it."""
        xml = self._require_step(step)
        if setting in _MESSAGE_SETTINGS:
            settings = {**dict.fromkeys(_MESSAGE_SETTINGS, ""), **message_settings(xml), setting: value}
            write_message(self._document, xml, name=settings["message"], key=settings["key"])
        else:
            write_setting(xml, setting, value)

    def bring(self, step: str, result: str, *, before: str = "") -> None:
        """Make a step's result variable available to later steps. If it was renamed, `before` is its old name."""
        map_result_variable(self._require_step(step), result, before)

    def map_input(self, step: str, target: str, source: str) -> None:
        """Add or replace the input mapping that gives a step the variable `target`."""
        write_input(self._require_step(step), target, source)

    def rename_output(self, step: str, old_target: str, target: str) -> None:
        """Make a step's output mapping write another variable."""
        rename_output(self._require_step(step), old_target, target)

    def set_header(self, step: str, key: str, value: str) -> None:
        """Add or replace a task header of a step."""
        write_header(self._require_step(step), key, value)

    def repeat(self, task: str, loop: MultiInstance | None) -> None:
        """Make a task run once for each item of the loop's input collection, or only once if `loop` is None."""
        write_loop(self._require_step(task), loop)

    def decide(self, way: str, condition: str, *, otherwise: bool = False) -> None:
        """Set a sequence flow's condition (empty for none), or make it the default flow with `otherwise`."""
        flow = self._require_flow(way)
        for old in list(flow.iterchildren(CONDITION_EXPRESSION)):
            remove_element(old)
        if condition and not otherwise:
            insert_element(flow, etree.Element(CONDITION_EXPRESSION)).text = condition
        source = self._require_step(reference(flow.get("sourceRef")))
        if otherwise:
            source.set("default", way)
        elif source.get("default") == way:
            del source.attrib["default"]

    def lay_out(self) -> None:
        """Recompute the layout of the whole diagram."""
        self._document.lay_out()

    def _require_step(self, step: str) -> etree._Element:
        xml = self._document.node(step)
        return _refuse("unknown") if xml is None else xml

    def _require_flow(self, flow_id: str) -> etree._Element:
        xml = self._document.flow(flow_id)
        return _refuse("unknown") if xml is None else xml

    def _check_new_flow(self, source: str, target: str) -> None:
        source_xml = self._require_step(source)
        target_xml = self._require_step(target)
        if source_xml is target_xml:
            _refuse("itself")
        if source_xml.tag == _END:
            _refuse("end")
        if target_xml.tag in (_START, _BOUNDARY):
            _refuse("start")
        if source_xml.getparent() is not target_xml.getparent():
            _refuse("apart")
        if any(reference(flow.get("targetRef")) == target for flow in self._flows_of(source)[1]):
            _refuse("twice")

    def _redirect_flows(self, flow_ids: Iterable[str], target: str) -> None:
        for flow_id in flow_ids:
            flow = self._require_flow(flow_id)
            plane = DiagramPlane.containing(self._document.root, target)
            self._document.redirect_flow(flow, target)
            source = reference(flow.get("sourceRef"))
            self._save_drawing(plane, fits=plane is not None and plane.board.connect(flow_id, source, target))

    def _resolve_insertion_point(self, place: str) -> tuple[etree._Element, etree._Element | None]:
        """Return the step to insert after, and the flow to insert into if `place` is a flow."""
        flow = self._document.flow(place)
        source = self._require_step(place if flow is None else reference(flow.get("sourceRef")))
        if source.tag == _END:
            _refuse("end")
        return source, flow

    def _flows_of(self, step: str) -> tuple[list[etree._Element], list[etree._Element]]:
        """Return the incoming and the outgoing flows of a step."""
        return self._document.flows("targetRef", step), self._document.flows("sourceRef", step)

    def _ids_with_attachments(self, step: etree._Element) -> set[str]:
        """Return the IDs of a step, its content and its boundary events."""
        parent = step.getparent()
        boundary_events = [] if parent is None else list(parent.iterchildren(_BOUNDARY))
        elements = [step, *(xml for xml in boundary_events if reference(xml.get("attachedToRef")) == step.get("id"))]
        return ids_in(*elements)

    def _copy_lanes(self, model_step: str, steps: Iterable[str]) -> None:
        """Put steps into the same lanes as `model_step`."""
        node_refs = [(text_of(xml), xml) for xml in self._document.root.iter(FLOW_NODE_REF)]
        model_refs = [xml for name, xml in node_refs if name == model_step]
        for step in steps:
            step_refs = [xml for name, xml in node_refs if name == step]
            if [xml.getparent() for xml in step_refs] == [xml.getparent() for xml in model_refs]:
                continue
            for xml in step_refs:
                remove_element(xml)
            for xml in model_refs:
                lane = xml.getparent()
                assert lane is not None
                insert_element(lane, etree.Element(FLOW_NODE_REF), lane.index(xml) + 1).text = step

    def _bypass_step(self, step: str, plane: DiagramPlane | None, shape_ids: set[str]) -> bool:
        """Redirect a step's incoming flows to its successor. Return whether the drawing could be updated."""
        incoming, outgoing = self._flows_of(step)
        target = reference(outgoing[0].get("targetRef")) if outgoing else ""
        redirected = [flow for flow in incoming if target not in ("", step, reference(flow.get("sourceRef")))]
        for flow in redirected:
            self._document.redirect_flow(flow, target)
        self._document.purge({str(flow.get("id")) for flow in incoming if flow not in redirected})
        exit_flow_id = str(outgoing[0].get("id")) if outgoing else ""
        return plane is not None and plane.board.remove_shapes(
            shape_ids, [str(flow.get("id")) for flow in redirected], exit_flow_id
        )

    def _connect_block(
        self,
        plane: DiagramPlane | None,
        block: LayoutBlock | None,
        entry: str,
        *,
        after_step: etree._Element,
        into_flow: etree._Element | None,
        exit_flow: etree._Element | None,
        lane: str = "",
    ) -> bool:
        """Connect a block after `after_step`, or into `into_flow`. Return whether it fits the drawing.

        `entry` is the ID of the block's first step. `exit_flow` is the block's outgoing flow, if it already has one.
        """
        board = plane.board if plane is not None else None
        if into_flow is None:
            flow_id = self._document.add_flow(after_step, entry)
            return (
                board is not None and block is not None and board.put_after(str(after_step.get("id")), block, flow_id)
            )
        target = reference(into_flow.get("targetRef"))
        self._document.redirect_flow(into_flow, entry)
        if exit_flow is None:
            onward_id = self._document.add_flow(self._require_step(entry), target)
        else:
            onward_id = str(exit_flow.get("id"))
            self._document.redirect_flow(exit_flow, target)
        place_block = put_in_column if lane else Board.insert_on_flow
        return (
            board is not None and block is not None and place_block(board, str(into_flow.get("id")), block, onward_id)
        )

    def _save_drawing(self, plane: DiagramPlane | None, *, fits: bool) -> None:
        """Write the edited drawing, or recompute the layout if there is no drawing or the edit does not fit."""
        if plane is not None and fits:
            plane.write()
        else:
            self._document.lay_out()


def _refuse(why: str) -> NoReturn:
    raise ChangeRefused(why=why)
