"""The diagrams and forms as shipped: each process with the forms that its tasks use, and the stage of each element."""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import Final

from lxml import etree

from workflows.core.process_ids import ORDER

TABLES: Final = {"action-plan": ("saanphaen-eligibility", "saanphaen-readiness", "saanphaen-envelope")}
"""The decision tables that the application evaluates outside the steps of their process."""
_FOLDER: Final = Path(__file__).parent
_BPMN: Final = "{http://www.omg.org/spec/BPMN/20100524/MODEL}"
_ZEEBE: Final = "{http://camunda.org/schema/zeebe/1.0}"
_SAANPHAEN: Final = "{https://saanphaen.org/schema/1.0}"


def bundle(process_id: str) -> dict[str, bytes]:
    """Return the files of any shipped process by name: its diagram, forms and decision tables."""
    return _files(_FOLDER if process_id in ORDER else _FOLDER / "parts", process_id)


def form(form_id: str) -> bytes | None:
    """Return a form of the shipped processes; None where none of them has one of this name."""
    found = next((file for file in _FOLDER.glob("*.form") if file.stem == form_id), None)
    return found.read_bytes() if found is not None else None


def ready_piece(name: str) -> dict[str, bytes]:
    """Return the files of a piece that is put into other processes: its diagram first, then its forms."""
    return _files(_FOLDER / "pieces", name)


@cache
def messages() -> frozenset[str]:
    """Return the names of the messages between the shipped processes, which are deployed one by one."""
    found = (node for process_id in ORDER for node in _tree(process_id).iter(f"{_BPMN}message"))
    return frozenset(str(message.get("name")) for message in found)


@cache
def legal_bases() -> tuple[str, ...]:
    """Return the laws on which steps of the shipped processes rest, each once."""
    nodes = (node for process_id in ORDER for node in _tree(process_id).iter() if isinstance(node.tag, str))
    return tuple(sorted({law for node in nodes if (law := node.get(f"{_SAANPHAEN}legalBasis"))}))


@cache
def required_by(process_id: str) -> dict[str, str]:
    """Return the steps of a shipped process that the law asks for, each with that law; none of any other process."""
    nodes = _tree(process_id).iter("*") if process_id in ORDER else ()
    return {str(node.get("id")): law for node in nodes if (law := node.get(f"{_SAANPHAEN}requiredBy"))}


@cache
def flows_of(process_id: str) -> frozenset[tuple[str, str, str]]:
    """Return the flows of a shipped process, each with source, target and condition; none of any other process."""
    flows = _tree(process_id).iter(f"{_BPMN}sequenceFlow") if process_id in ORDER else ()
    asked = ((flow, flow.findtext(f"{_BPMN}conditionExpression", "").strip().removeprefix("=")) for flow in flows)
    return frozenset(
        (str(one.get("sourceRef")), str(one.get("targetRef")), " ".join(text.split())) for one, text in asked
    )


@cache
def stages() -> dict[tuple[str, str], str]:
    """Return the stage of each element that has one, by process and element."""
    return {
        (process_id, str(node.get("id"))): str(node.get(f"{_SAANPHAEN}stage"))
        for process_id in ORDER
        for node in _tree(process_id).iter()
        if isinstance(node.tag, str) and node.get(f"{_SAANPHAEN}stage") and node.get("id")
    }


def stage_of(process_id: str, element_id: str) -> str:
    """Return the stage of an element; one that a changed diagram brought in is a stage of its own."""
    return stages().get((process_id, element_id), element_id)


@cache
def _words() -> dict[tuple[str, str], str]:
    return {
        (process_id, str(parent.get("id"))): parent.get(f"{_SAANPHAEN}legalBasis") or " ".join(str(node.text).split())
        for process_id in ORDER
        for node in _tree(process_id).iter(f"{_BPMN}documentation")
        if node.text and (parent := node.getparent()) is not None and parent.get("id")
    }


def basis_of(process_id: str, element_id: str) -> str:
    """Return what the shipped diagram says about an element: its law, else its explanation; or nothing."""
    return _words().get((process_id, element_id), "")


def _files(folder: Path, name: str) -> dict[str, bytes]:
    tree = _tree(name, folder)
    forms = sorted({str(form.get("formId")) for form in tree.iter(f"{_ZEEBE}formDefinition")})
    called = (str(one.get("decisionId")) for one in tree.iter(f"{_ZEEBE}calledDecision"))
    tables = sorted({*called, *TABLES.get(name, ())})
    files = (f"{name}.bpmn", *(f"{form}.form" for form in forms), *(f"{table}.dmn" for table in tables))
    return {file: (folder / file).read_bytes() for file in files}


def _tree(name: str, folder: Path = _FOLDER) -> etree._ElementTree:
    return etree.parse(folder / f"{name}.bpmn", etree.XMLParser(resolve_entities=False, no_network=True))
