"""Loads the shipped diagrams with their forms, and reads the stage and legal basis of their elements.

The main planning processes, which `PLANNING_CYCLE_PROCESSES` lists, are in this folder. The other shipped processes are
in `parts`, and the editor's building blocks are in `pieces`. A stage is a named phase of planning that groups several
elements.
"""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import Final

from lxml import etree

from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES

TABLES: Final = {"action-plan": ("saanphaen-eligibility", "saanphaen-readiness", "saanphaen-envelope")}
"""The decision tables that the application evaluates outside the steps of their process."""
_FOLDER: Final = Path(__file__).parent
_BPMN: Final = "{http://www.omg.org/spec/BPMN/20100524/MODEL}"
_ZEEBE: Final = "{http://camunda.org/schema/zeebe/1.0}"
_SAANPHAEN: Final = "{https://saanphaen.org/schema/1.0}"


def bundle(process_id: str) -> dict[str, bytes]:
    """Return the files of any shipped process by name: its diagram, forms and decision tables."""
    return _files(_FOLDER if process_id in PLANNING_CYCLE_PROCESSES else _FOLDER / "parts", process_id)


def form(form_id: str) -> bytes | None:
    """Return a form of the shipped processes, or None if no form has this ID."""
    form_file = next((file for file in _FOLDER.glob("*.form") if file.stem == form_id), None)
    return form_file.read_bytes() if form_file is not None else None


def any_form(form_id: str) -> bytes | None:
    """Like `form`, but also search the processes outside the planning cycle and the building blocks."""
    form_file = next((file for file in _FOLDER.rglob("*.form") if file.stem == form_id), None)
    return form_file.read_bytes() if form_file is not None else None


def building_block_files(name: str) -> dict[str, bytes]:
    """Return the files of a building block for other processes: its diagram first, then its forms."""
    return _files(_FOLDER / "pieces", name)


@cache
def messages() -> frozenset[str]:
    """Return the names of the messages between the shipped processes, which are deployed one by one."""
    message_nodes = (
        node for process_id in PLANNING_CYCLE_PROCESSES for node in _tree(process_id).iter(f"{_BPMN}message")
    )
    return frozenset(str(message.get("name")) for message in message_nodes)


@cache
def legal_bases() -> tuple[str, ...]:
    """Return the distinct laws that steps of the shipped processes cite as their legal basis."""
    nodes = (
        node
        for process_id in PLANNING_CYCLE_PROCESSES
        for node in _tree(process_id).iter()
        if isinstance(node.tag, str)
    )
    return tuple(sorted({law for node in nodes if (law := node.get(f"{_SAANPHAEN}legalBasis"))}))


@cache
def legally_required_steps(process_id: str) -> dict[str, str]:
    """Map each legally required step of a shipped process to its law. Other processes have no such steps."""
    nodes = _tree(process_id).iter("*") if process_id in PLANNING_CYCLE_PROCESSES else ()
    return {str(node.get("id")): law for node in nodes if (law := node.get(f"{_SAANPHAEN}requiredBy"))}


@cache
def flows_of(process_id: str) -> frozenset[tuple[str, str, str]]:
    """Return the source, target and condition of each flow of a shipped process, or nothing for other processes."""
    flows = _tree(process_id).iter(f"{_BPMN}sequenceFlow") if process_id in PLANNING_CYCLE_PROCESSES else ()
    flow_conditions = (
        (flow, flow.findtext(f"{_BPMN}conditionExpression", "").strip().removeprefix("=")) for flow in flows
    )
    return frozenset(
        (str(flow.get("sourceRef")), str(flow.get("targetRef")), " ".join(text.split()))
        for flow, text in flow_conditions
    )


@cache
def stages() -> dict[tuple[str, str], str]:
    """Return the stage of each element that has one, by process and element."""
    return {
        (process_id, str(node.get("id"))): str(node.get(f"{_SAANPHAEN}stage"))
        for process_id in PLANNING_CYCLE_PROCESSES
        for node in _tree(process_id).iter()
        if isinstance(node.tag, str) and node.get(f"{_SAANPHAEN}stage") and node.get("id")
    }


def stage_of(process_id: str, element_id: str) -> str:
    """Return the stage of an element. An element that an edited diagram added is a stage of its own."""
    return stages().get((process_id, element_id), element_id)


@cache
def _bases_by_element() -> dict[tuple[str, str], str]:
    return {
        (process_id, str(parent.get("id"))): parent.get(f"{_SAANPHAEN}legalBasis") or " ".join(str(node.text).split())
        for process_id in PLANNING_CYCLE_PROCESSES
        for node in _tree(process_id).iter(f"{_BPMN}documentation")
        if node.text and (parent := node.getparent()) is not None and parent.get("id")
    }


def legal_basis_of(process_id: str, element_id: str) -> str:
    """Return an element's legal basis in the shipped diagram, or else its documentation, or an empty string."""
    return _bases_by_element().get((process_id, element_id), "")


def _files(folder: Path, name: str) -> dict[str, bytes]:
    tree = _tree(name, folder)
    forms = sorted({str(form.get("formId")) for form in tree.iter(f"{_ZEEBE}formDefinition")})
    called = (str(node.get("decisionId")) for node in tree.iter(f"{_ZEEBE}calledDecision"))
    tables = sorted({*called, *TABLES.get(name, ())})
    files = (f"{name}.bpmn", *(f"{form}.form" for form in forms), *(f"{table}.dmn" for table in tables))
    return {file: (folder / file).read_bytes() for file in files}


def _tree(name: str, folder: Path = _FOLDER) -> etree._ElementTree:
    return etree.parse(folder / f"{name}.bpmn", etree.XMLParser(resolve_entities=False, no_network=True))


@cache
def task_ids(process_id: str) -> frozenset[str]:
    """Return the IDs of the user tasks of any shipped process."""
    diagram = etree.fromstring(bundle(process_id)[f"{process_id}.bpmn"], etree.XMLParser(resolve_entities=False))
    return frozenset(str(task.get("id")) for task in diagram.iter(f"{_BPMN}userTask"))
