"""Prepares DMN decisions for display. Tables become columns and rules, and other logic becomes text."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from lxml import etree

from saanphaen.engine.bpmn.hardened_xml import parse_any_xml
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.rules import UnreadableXml
from saanphaen.engine.decisions.reader import DMN_XML_DEPTH
from saanphaen.engine.decisions.vocabulary import DECISION, KNOWLEDGE, child, children, text_of


@dataclass(frozen=True, slots=True)
class WrittenRule:
    """A row of a decision table. An input cell that is empty or `-` matches any value."""

    inputs: tuple[str, ...]
    outputs: tuple[str, ...]
    annotations: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class WrittenTable:
    """A decision table prepared for display.

    Each of `inputs` is a label and an expression. The expression is empty if it equals the label.
    """

    hit_policy: str
    aggregation: str
    inputs: tuple[tuple[str, str], ...]
    outputs: tuple[str, ...]
    rules: tuple[WrittenRule, ...]
    output_names: tuple[str, ...] = ()  # The keys under which the outputs appear in a result.
    otherwise: tuple[str, ...] = ()  # The default value of each output, used when no rule matches.


@dataclass(frozen=True, slots=True)
class WrittenDecision:
    """A DMN decision or business knowledge model prepared for display, as a table or as expression text."""

    id: str
    name: str
    table: WrittenTable | None
    text: str


def written_decisions(data: bytes, limits: Limits) -> tuple[WrittenDecision, ...]:
    """Return a DMN file's decisions for display, in document order. An unreadable file gives an empty result."""
    try:
        root = parse_any_xml(data, "", replace(limits, max_depth=max(limits.max_depth, DMN_XML_DEPTH)))
    except UnreadableXml:
        return ()
    return tuple(_read_decision(xml) for xml in children(root, DECISION, KNOWLEDGE))


def _read_decision(xml: etree._Element) -> WrittenDecision:
    logic = child(xml, "encapsulatedLogic")
    container = xml if logic is None else logic
    table = child(container, "decisionTable")
    return WrittenDecision(
        id=str(xml.get("id") or xml.get("name", "")),
        name=xml.get("name", ""),
        table=None if table is None else _read_table(table),
        text=text_of(child(container, "literalExpression")),
    )


def _read_table(xml: etree._Element) -> WrittenTable:
    return WrittenTable(
        hit_policy=(xml.get("hitPolicy") or "UNIQUE").strip(),
        aggregation=(xml.get("aggregation") or "").strip(),
        inputs=tuple(_read_input_column(column) for column in children(xml, "input")),
        outputs=tuple(column.get("label") or column.get("name") or "" for column in children(xml, "output")),
        rules=tuple(
            WrittenRule(
                inputs=tuple(text_of(cell) for cell in children(rule, "inputEntry")),
                outputs=tuple(text_of(cell) for cell in children(rule, "outputEntry")),
                annotations=tuple(_read_annotations(rule)),
            )
            for rule in children(xml, "rule")
        ),
        output_names=tuple(column.get("name") or "" for column in children(xml, "output")),
        otherwise=tuple(text_of(child(column, "defaultOutputEntry")) for column in children(xml, "output")),
    )


def _read_input_column(xml: etree._Element) -> tuple[str, str]:
    expression = text_of(child(xml, "inputExpression"))
    label = xml.get("label") or expression
    return label, "" if label == expression else expression


def _read_annotations(rule: etree._Element) -> Iterator[str]:
    """Yield a rule's annotations, including its description, which older DMN versions use for that purpose."""
    description = child(rule, "description")
    texts = ["".join(description.itertext()).strip()] if description is not None else []
    yield from filter(None, [*texts, *(text_of(entry) for entry in children(rule, "annotationEntry"))])
