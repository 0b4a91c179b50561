"""Lists the steps of a BPMN diagram in reading order, and finds an instance's position in the diagram.

A token marks an element at which a running instance currently is. A repair is an administrator's manual change to an
instance, which can skip steps.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

from lxml import etree

from saanphaen.engine import DeploymentRejected, DiagramSteps, HistoryEntry
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.skipped_tasks import repair_skip_label
from saanphaen.workflows.processes.repairs.bypassed_steps import bypassed_steps
from saanphaen.workflows.processes.stages import divide_into_stages

BPMN = "{http://www.omg.org/spec/BPMN/20100524/MODEL}"
SAANPHAEN_NAMESPACE = "{https://saanphaen.org/schema/1.0}"
STEP_TAGS = (
    "userTask",
    "manualTask",
    "serviceTask",
    "scriptTask",
    "sendTask",
    "receiveTask",
    "callActivity",
    "subProcess",
)
WAIT_TAGS = ("intermediateCatchEvent", "eventBasedGateway")
_STEP_ENDINGS: Final = ("instance_repaired", "task_completed", "task_cancelled")
_MAX_ENTRIES: Final = 1_000


@dataclass(frozen=True, slots=True)
class Step:
    """The displayed details of one process step."""

    element_id: str
    name: str
    kind: str
    lane: str = ""
    documentation: str = ""
    legal_basis: str = ""


@dataclass(frozen=True, slots=True)
class InstancePosition:
    """An instance's token `marks`, the elements that have tokens (`here`) and those it has passed (`done`)."""

    marks: list[dict[str, object]]
    here: frozenset[str]
    done: list[str]
    skipped: Mapping[str, str]  # the elements that a repair skipped, each with a text that names who did so


def find_instance_position(
    read: Reading, instance_id: str, *, late: Collection[str] = (), first: str | None = None
) -> InstancePosition:
    """Return an instance's position. `late` elements are marked even if an incident has removed their token.

    The viewer opens at the first mark. That is `first` if given, and otherwise a user task rather than an element that
    only waits for an event.
    """
    tokens = read.instances.tokens(instance_id)
    counts: dict[str, int] = {}
    for token in sorted(tokens, key=lambda token: (token.element_id != first, token.kind != "user_task")):
        counts.setdefault(token.element_id, 0)
        if not token.whole:
            counts[token.element_id] += 1
    # A `whole` token represents an entire multi-instance step, so it counts only if the step has no other token.
    counts = {element: count or 1 for element, count in counts.items()}
    active_elements = frozenset(counts)
    counts |= dict.fromkeys(sorted(set(late) - active_elements), 1)
    marks: list[dict[str, object]] = [
        {"element": element, "count": count, "late": element in late} for element, count in counts.items()
    ]
    entered = read.history.entered(instance_id) - active_elements
    skipped, abandoned = _find_unfinished_steps(read, instance_id)
    return InstancePosition(marks, active_elements, sorted(entered - abandoned), skipped)


def _find_unfinished_steps(read: Reading, instance_id: str) -> tuple[dict[str, str], set[str]]:
    """Return the steps that a repair bypassed and nobody did since, and those whose tasks were all cancelled."""
    entries = read.history.latest(instance_id, kinds=_STEP_ENDINGS, limit=_MAX_ENTRIES)
    skipped: dict[str, HistoryEntry] = {}
    for entry in reversed(entries):
        if entry.kind == "instance_repaired":
            process = read.deployments.process(read.instances.get(instance_id).definition_id)
            steps: Any = entry.details.get("steps", ())
            left = {element for step in steps for element in step.get("at", ())}
            skipped |= dict.fromkeys(left.intersection(bypassed_steps(process, entry.details)), entry)
        elif entry.kind == "task_completed":
            skipped.pop(entry.element_id or "", None)
    cancelled, completed = (
        {entry.element_id or "" for entry in entries if entry.kind == kind}
        for kind in ("task_cancelled", "task_completed")
    )
    labels = {element: repair_skip_label(read, entry) for element, entry in skipped.items()}
    return labels, cancelled - completed


def steps_of(xml: bytes, process_id: str) -> tuple[Step, ...]:
    """Return the steps of a process, ordered by stage. The result is cached, as the XML is immutable."""
    parser = etree.XMLParser(resolve_entities=False, no_network=True, load_dtd=False, huge_tree=False)
    root = etree.fromstring(xml, parser)
    process = next((candidate for candidate in root.iter(f"{BPMN}process") if candidate.get("id") == process_id), None)
    if process is None:
        return ()
    lanes = {
        (reference.text or "").strip(): lane.get("name", "")
        for lane in process.iter(f"{BPMN}lane")
        for reference in lane.iter(f"{BPMN}flowNodeRef")
    }
    places = {key: place for place, key in enumerate(_reading_order(xml, process_id))}
    steps = [_step(element, lanes) for element in _elements(process)]
    return tuple(sorted(steps, key=lambda step: places.get(step.element_id, len(places))))


def _elements(process: etree._Element) -> Iterator[etree._Element]:
    steps, waits = ({f"{BPMN}{name}" for name in names} for names in (STEP_TAGS, WAIT_TAGS))
    for element in process.iter():
        if element.get("id") and (element.tag in steps or (element.tag in waits and element.get("name"))):
            yield element


def _step(element: etree._Element, lanes: dict[str, str]) -> Step:
    identifier = element.get("id", "")
    documentation = element.findtext(f"{BPMN}documentation") or ""
    return Step(
        element_id=identifier,
        name=element.get("name") or identifier,
        kind=etree.QName(element).localname,
        lane=lanes.get(identifier, ""),
        documentation=documentation.strip(),
        legal_basis=element.get(f"{SAANPHAEN_NAMESPACE}legalBasis", ""),
    )


def _reading_order(xml: bytes, process_id: str) -> list[str]:
    try:
        processes = DiagramSteps(xml).parsed().processes
    except DeploymentRejected:  # deployed under higher limits, so the order of the file applies
        return []
    stages = (stage for process in processes if process.id == process_id for stage in divide_into_stages(process))
    return [key for stage in stages for key in stage.elements]
