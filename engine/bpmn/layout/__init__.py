"""Appends an automatic layout to BPMN files that have none, so that they can be displayed."""

from __future__ import annotations

import re
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.flow_names import write_generated_flow_ids
from saanphaen.engine.bpmn.hardened_xml import decode_xml, parse
from saanphaen.engine.bpmn.layout.drawing import draw
from saanphaen.engine.bpmn.layout.drawn import new_diagram
from saanphaen.engine.bpmn.layout.scene import read_scene
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.model import Definitions
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.bpmn.vocabulary import BPMNDI, DIAGRAM, SEQUENCE_FLOW

_ENCODING: Final = re.compile(r"""(<\?xml\b[^>]*?\bencoding\s*=\s*["'])[^"']*""")
_ROOT_CLOSING_TAG: Final = re.compile(r"</[^<>]*>(?:\s|<!--.*?-->|<\?.*?\?>)*\Z", re.DOTALL)
_DEFAULT_LIMITS: Final = Limits()


def with_layout(data: bytes, file: str = "", limits: Limits = _DEFAULT_LIMITS) -> bytes:
    """Return a BPMN file with an automatic layout added. A file that already has a layout is returned unchanged.

    Raises:
        UnreadableXml: The data is not BPMN 2.0 XML, is unsafe, or exceeds the limits. This is a `DeploymentRejected`.
    """
    if b"BPMNShape" in data:
        return data
    definitions = read(data, file, limits)
    root = parse(data, file, limits)
    if root.find(f".//{{{BPMNDI}}}BPMNShape") is not None:  # the byte search above misses UTF-16 files
        return data
    drawing = draw(definitions, read_scene(root, definitions))
    # `plane` is the ID of the process or collaboration to draw. It is empty if there is none.
    if not drawing.plane or (not drawing.shapes and root.find(DIAGRAM) is not None):
        return data
    text = _prepare_text(data, file, root, definitions)
    closing_tag = _ROOT_CLOSING_TAG.search(text)
    if closing_tag is None:
        return data
    diagram = new_diagram(drawing)
    etree.indent(diagram, space="  ", level=1)
    position = closing_tag.start()
    return f"{text[:position]}  {etree.tostring(diagram, encoding='unicode')}\n{text[position:]}".encode()


def in_utf_8(data: bytes, file: str = "") -> bytes:
    """Convert a BPMN file to UTF-8 and update its XML declaration, so that browsers can read it.

    Raises:
        UnreadableXml: The file's encoding is not supported. This is a `DeploymentRejected`.
    """
    return _ENCODING.sub(r"\g<1>UTF-8", decode_xml(data, file), count=1).encode()


def _prepare_text(data: bytes, file: str, root: etree._Element, definitions: Definitions) -> str:
    """Return the file as text. It is rewritten only to add missing flow IDs or remove empty diagrams."""
    empty_diagrams = list(root.iterchildren(DIAGRAM))
    if not empty_diagrams and all(xml.get("id") for xml in root.iter(SEQUENCE_FLOW)):
        return in_utf_8(data, file).decode()
    for xml in empty_diagrams:
        root.remove(xml)
    write_generated_flow_ids(root, definitions)
    return etree.tostring(root, encoding="utf-8", xml_declaration=True).decode()
