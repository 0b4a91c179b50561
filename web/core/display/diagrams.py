"""A diagram for people: its steps in words and reading order, and where a run stands on it."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

from lxml import etree

from engine import DeploymentRejected, DiagramSteps, HistoryEntry, RepairAct
from web.core.composition import Reading
from web.core.display.skipped_tasks import skipped_in_repair
from workflows.processes.stages import stages_of

BPMN = "{http://www.omg.org/spec/BPMN/20100524/MODEL}"
OWN = "{https://saanphaen.org/schema/1.0}"
STEPS = ("userTask", "manualTask", "serviceTask", "scriptTask", "sendTask", "receiveTask", "callActivity", "subProcess")
WAITS = ("intermediateCatchEvent", "eventBasedGateway")


@dataclass(frozen=True, slots=True)
class Step:
    """One step of a process, in words."""

    element_id: str
    name: str
    kind: str
    lane: str = ""
    documentation: str = ""
    legal_basis: str = ""


@dataclass(frozen=True, slots=True)
class Standing:
    """Where a run stands: the marks of its tokens, the elements with one, and those that it has passed."""

    marks: list[dict[str, object]]
    here: frozenset[str]
    done: list[str]
    skipped: Mapping[str, str]  # of these, what nobody has done, and who went past it by a repair


def standing_of(read: Reading, instance_id: str, *, late: Collection[str] = (), first: str | None = None) -> Standing:
    """Return where a run stands; `late` elements are marked so, also where a stuck run has no token any more.

    The diagram opens at the first mark: at `first`, else where somebody has work, not at what only listens.
    """
    tokens = read.instances.tokens(instance_id)
    counts: dict[str, int] = {}
    for token in sorted(tokens, key=lambda token: (token.element_id != first, token.kind != "user_task")):
        counts[token.element_id] = counts.get(token.element_id, 0) + (not token.whole)
    counts = {element: count or 1 for element, count in counts.items()}  # the whole alone is there until all are done
    here = frozenset(counts)
    counts |= dict.fromkeys(sorted(set(late) - here), 1)
    marks: list[dict[str, object]] = [
        {"element": element, "count": count, "late": element in late} for element, count in counts.items()
    ]
    return Standing(marks, here, sorted(read.history.entered(instance_id) - here), _skipped(read, instance_id))


def _skipped(read: Reading, instance_id: str) -> dict[str, str]:
    """Return the steps that a repair has gone past, and that nobody has finished since."""
    skipped: dict[str, HistoryEntry] = {}
    for line in reversed(read.history.latest(instance_id, kinds=("instance_repaired",))):
        steps: Any = line.details.get("steps", ())
        passed = (step for step in steps if step["act"] in {RepairAct.SKIP, RepairAct.LEAVE_OUT})
        skipped |= {element: line for step in passed for element in step.get("at", ())}
    finished = read.history.latest(instance_id, kinds=("task_completed",)) if skipped else []
    since = {line.element_id for line in finished if line.seq > skipped.get(line.element_id or "", line).seq}
    return {element: skipped_in_repair(read, line) for element, line in skipped.items() if element not in since}


@lru_cache(maxsize=64)
def steps_of(xml: bytes, process_id: str) -> tuple[Step, ...]:
    """Return the steps of a process stage by stage; the bytes are immutable, so the answer is kept."""
    parser = etree.XMLParser(resolve_entities=False, no_network=True, load_dtd=False, huge_tree=False)
    root = etree.fromstring(xml, parser)
    process = next((found for found in root.iter(f"{BPMN}process") if found.get("id") == process_id), None)
    if process is None:
        return ()
    lanes = {
        (reference.text or "").strip(): lane.get("name", "")
        for lane in process.iter(f"{BPMN}lane")
        for reference in lane.iter(f"{BPMN}flowNodeRef")
    }
    places = {key: place for place, key in enumerate(_reading_order(xml, process_id))}
    found = [_step(element, lanes) for element in _elements(process)]
    return tuple(sorted(found, key=lambda step: places.get(step.element_id, len(places))))


def step_of(xml: bytes, process_id: str, element_id: str) -> Step | None:
    """Return one step, None when the diagram has none with this id."""
    return next((step for step in steps_of(xml, process_id) if step.element_id == element_id), None)


def _elements(process: etree._Element) -> Iterator[etree._Element]:
    steps, waits = ({f"{BPMN}{name}" for name in names} for names in (STEPS, WAITS))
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
        legal_basis=element.get(f"{OWN}legalBasis", ""),
    )


def _reading_order(xml: bytes, process_id: str) -> list[str]:
    try:
        processes = DiagramSteps(xml).parsed().processes
    except DeploymentRejected:  # deployed under higher limits, so the order of the file applies
        return []
    stages = (stage for process in processes if process.id == process_id for stage in stages_of(process))
    return [key for stage in stages for key in stage.elements]
