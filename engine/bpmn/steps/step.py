"""Lists the steps of a diagram in flow order, each with its outgoing sequence flows."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from lxml import etree

from saanphaen.engine.bpmn.model import ElementKind, EventKind
from saanphaen.engine.bpmn.parse_context import text_of
from saanphaen.engine.bpmn.steps.messages import message_settings
from saanphaen.engine.bpmn.steps.settings import condition_setting_names, settings_of
from saanphaen.engine.bpmn.vocabulary import (
    CONDITION_EXPRESSION,
    EVENT_DEFINITIONS,
    FLOW_NODE_REF,
    LANE,
    LANE_SET,
    NODE_KINDS,
    PROCESS,
    SEQUENCE_FLOW,
    reference,
)
from saanphaen.engine.bpmn.walks import walk_from


@dataclass(frozen=True, slots=True)
class Way:
    """An outgoing sequence flow of a `Step`. `condition` is the text in the file; `otherwise` marks a default flow."""

    id: str
    target: str
    name: str = ""
    condition: str = ""
    otherwise: bool = False


@dataclass(frozen=True, slots=True)
class Step:
    """An activity, event or gateway as `DiagramSteps` lists it.

    `scope` is the enclosing process or sub-process, and `depth` is the number of enclosing sub-processes.
    """

    id: str
    kind: ElementKind
    event: EventKind
    name: str
    scope: str
    depth: int = 0
    attached_to: str = ""  #: For a boundary event, the ID of its activity.
    settings: Mapping[str, str] = field(default_factory=dict)
    """Editable settings, such as `role`, `form`, `due`, `work` and `process`."""
    ways: tuple[Way, ...] = ()
    asks: tuple[str, ...] = ()  #: The settings that hold conditions (`condition`, `until` or `again`).
    lane: str = ""  #: The name of the innermost lane, or its ID if it has no name.


def steps_in(root: etree._Element) -> tuple[Step, ...]:
    """Return all steps of a file. The content of a sub-process directly follows the sub-process."""
    flows_by_source: dict[str, list[etree._Element]] = {}
    for flow in root.iter(SEQUENCE_FLOW):
        flows_by_source.setdefault(reference(flow.get("sourceRef")), []).append(flow)
    lanes = (lane for process in root.iterchildren(PROCESS) for lane in inner_lanes(process))
    lane_by_step = {
        text_of(xml): lane.get("name") or str(lane.get("id")) for lane in lanes for xml in lane.iter(FLOW_NODE_REF)
    }
    steps: list[Step] = []
    waiting = [(xml, 0) for xml in reversed(list(root.iterchildren(PROCESS)))]
    while waiting:
        xml, depth = waiting.pop()
        if xml.tag != PROCESS:
            steps.append(_read_step(xml, depth - 1, flows_by_source.get(str(xml.get("id")), ()), lane_by_step))
        children = [child for child in xml.iterchildren(*NODE_KINDS) if child.get("id")]
        waiting += [(child, depth + 1) for child in reversed(_sort_in_flow_order(children, flows_by_source))]
    return tuple(steps)


def forward_flows_to(step: str, steps: Sequence[Step]) -> list[str]:
    """Return the flows by which an instance can first reach a step (no loops back), in step order."""
    successors = {other_step.id: [flow.target for flow in other_step.ways] for other_step in steps}
    for other_step in steps:
        successors.get(other_step.attached_to, []).append(other_step.id)
    start_ids = successors.keys() - {target for targets in successors.values() for target in targets}
    earlier_ids = set(walk_from(start_ids, lambda step_id: () if step_id == step else successors.get(step_id, ()))) - {
        step
    }
    return [
        flow.id
        for other_step in steps
        if other_step.id in earlier_ids
        for flow in other_step.ways
        if flow.target == step
    ]


def inner_lanes(process: etree._Element) -> list[etree._Element]:
    """Return the lanes of a process that contain no other lanes."""
    lanes = (lane for lane_set in process.iterchildren(LANE_SET) for lane in lane_set.iter(LANE))
    return [lane for lane in lanes if next(lane.iterdescendants(LANE), None) is None]


def _read_step(
    xml: etree._Element, depth: int, flows: Iterable[etree._Element], lane_by_step: Mapping[str, str]
) -> Step:
    parent = xml.getparent()
    event = next((kind for tag, kind in EVENT_DEFINITIONS.items() if xml.find(tag) is not None), EventKind.NONE)
    default = xml.get("default")
    return Step(
        id=str(xml.get("id")),
        kind=NODE_KINDS[str(xml.tag)],
        event=event,
        name=xml.get("name") or "",
        scope="" if parent is None else parent.get("id") or "",
        depth=depth,
        attached_to=reference(xml.get("attachedToRef")),
        settings=settings_of(xml) | message_settings(xml),
        ways=tuple(_read_flow(flow, default) for flow in flows),
        asks=condition_setting_names(xml),
        lane=lane_by_step.get(str(xml.get("id")), ""),
    )


def _read_flow(flow: etree._Element, default: str | None) -> Way:
    condition = flow.find(CONDITION_EXPRESSION)
    return Way(
        id=str(flow.get("id")),
        target=reference(flow.get("targetRef")),
        name=flow.get("name") or "",
        condition="" if condition is None else text_of(condition),
        otherwise=default is not None and flow.get("id") == default,
    )


def _sort_in_flow_order(
    nodes: Sequence[etree._Element], flows_by_source: Mapping[str, Sequence[etree._Element]]
) -> list[etree._Element]:
    """Sort the nodes of one scope so that each follows its predecessors and branches stay together."""
    nodes_by_id = {str(xml.get("id")): xml for xml in nodes}
    successors: dict[str, list[str]] = {name: [] for name in nodes_by_id}
    with_predecessor: set[str] = set()
    for name, xml in nodes_by_id.items():
        host = reference(xml.get("attachedToRef"))
        if host in nodes_by_id:
            successors[host].append(name)
            with_predecessor.add(name)
        targets = [reference(flow.get("targetRef")) for flow in flows_by_source.get(name, ())]
        successors[name] = [target for target in targets if target in nodes_by_id] + successors[name]
        with_predecessor |= {target for target in successors[name] if target != name}
    # The order is the reverse post-order of a depth-first search.
    post_order: list[str] = []
    seen: set[str] = set()
    for root in (*reversed([name for name in nodes_by_id if name not in with_predecessor]), *nodes_by_id):
        if root in seen:
            continue
        seen.add(root)
        stack: list[tuple[str, Iterator[str]]] = [(root, reversed(successors[root]))]
        while stack:
            name, remaining_successors = stack[-1]
            successor = next(remaining_successors, None)
            if successor is None:
                post_order.append(name)
                stack.pop()
            elif successor not in seen:
                seen.add(successor)
                stack.append((successor, reversed(successors[successor])))
    return [nodes_by_id[name] for name in reversed(post_order)]
