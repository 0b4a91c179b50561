"""Finds the translatable texts in diagrams and forms, and makes translated copies of diagrams for display."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Final

from lxml import etree

from saanphaen.workflows.organization.translations.catalogue import has_thai

_BPMN: Final = "{http://www.omg.org/spec/BPMN/20100524/MODEL}"
_SAANPHAEN: Final = "{https://saanphaen.org/schema/1.0}"
_ATTRIBUTES: Final = ("name", f"{_SAANPHAEN}legalBasis", f"{_SAANPHAEN}requiredBy", f"{_SAANPHAEN}stageName")
_FORM_TEXTS: Final = frozenset(
    {
        "label",
        "dateLabel",
        "timeLabel",
        "description",
        "text",
        "explain",
        "say",
        "patternMessage",
        "prefixAdorner",
        "submitLabel",
        "confirm",
    }
)
_OPTION_TEXT: Final = re.compile(r'\b(?:label|explain)"?\s*:\s*"([^"\\]*)"')


def source_texts(files: Mapping[str, bytes]) -> list[str]:
    """Return each Thai text of a process's diagrams, forms and decision tables once. Unreadable files are skipped."""
    texts: list[str] = []
    for name, content in sorted(files.items(), key=lambda file: file[0].lower().endswith(".form")):
        try:
            if name.lower().endswith((".bpmn", ".xml")):
                texts += _diagram_texts(content)
            elif name.lower().endswith(".form"):
                texts += _form_texts("", json.loads(content))
            elif name.lower().endswith(".dmn"):
                texts += _decision_texts(content)
        except (etree.XMLSyntaxError, ValueError, RecursionError):
            continue  # the draft's validation reports the file
    return list(dict.fromkeys(text.strip() for text in texts if has_thai(text)))


def option_texts(expression: str) -> list[str]:
    """Return the labels and explanations that are written in a formula for options, and so are not user data."""
    return _OPTION_TEXT.findall(expression)


def translate_diagram(xml: bytes, translate: Callable[[str], str]) -> bytes:
    """Return a copy of a diagram with translated labels. The copy is for display and must not be saved."""
    try:
        root = _parse(xml)
    except etree.XMLSyntaxError:
        return xml
    for node in root.iter(f"{_BPMN}*"):
        if name := node.get("name"):
            node.set("name", translate(name))
        if node.tag == f"{_BPMN}text" and node.text:
            node.text = translate(node.text)
    return etree.tostring(root, encoding="utf-8", xml_declaration=True)


def _parse(xml: bytes) -> etree._Element:
    return etree.fromstring(xml, etree.XMLParser(resolve_entities=False, no_network=True, load_dtd=False))


def _diagram_texts(xml: bytes) -> Iterator[str]:
    for node in _parse(xml).iter(f"{_BPMN}*"):
        yield from (node.get(name, "") for name in _ATTRIBUTES)
        if node.tag in {f"{_BPMN}documentation", f"{_BPMN}text"}:
            yield node.text or ""


def _decision_texts(xml: bytes) -> Iterator[str]:
    root = _parse(xml)
    yield from (node.get("name", "") for node in root.iter("{*}decision"))
    yield from (node.get("label", "") for node in root.iter("{*}input", "{*}output"))
    yield from (node.findtext("{*}text", "") for node in root.iter("{*}annotationEntry"))
    yield from (node.findtext("{*}description", "") for node in root.iter("{*}rule"))
    for node in root.iter("{*}outputEntry"):
        yield from re.findall(r'^"([^"\\]*)"$', node.findtext("{*}text", "").strip())


def _form_texts(key: str, value: object) -> Iterator[str]:
    if isinstance(value, dict):
        for name, child in value.items():
            yield from _form_texts(name, child)
    elif isinstance(value, list):
        for child in value:
            yield from _form_texts(key, child)
    elif isinstance(value, str) and key == "valuesExpression":
        yield from option_texts(value)
    elif isinstance(value, str) and key in _FORM_TEXTS:
        yield value
