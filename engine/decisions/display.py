"""Decisions as they are written, for people to read: tables with their columns and rules, other logic as text."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from lxml import etree

from engine.bpmn.hardened_xml import parse_any
from engine.bpmn.limits import Limits
from engine.bpmn.rules import UnreadableXml
from engine.decisions.reader import DEPTH
from engine.decisions.vocabulary import DECISION, KNOWLEDGE, child, children, text_of


@dataclass(frozen=True, slots=True)
class WrittenRule:
    """A row of a table; an input that is empty or `-` fits anything."""

    inputs: tuple[str, ...]
    outputs: tuple[str, ...]
    annotations: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class WrittenTable:
    """A decision table; of an input the label and, where it says something else, the expression."""

    hit_policy: str
    aggregation: str
    inputs: tuple[tuple[str, str], ...]
    outputs: tuple[str, ...]
    rules: tuple[WrittenRule, ...]
    output_names: tuple[str, ...] = ()  # as results have them
    otherwise: tuple[str, ...] = ()  # of each output: what it is when no rule fits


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
        root = parse_any(data, "", replace(limits, max_depth=max(limits.max_depth, DEPTH)))
    except UnreadableXml:
        return ()
    return tuple(_decision(xml) for xml in children(root, DECISION, KNOWLEDGE))


def _decision(xml: etree._Element) -> WrittenDecision:
    logic = child(xml, "encapsulatedLogic")
    around = xml if logic is None else logic
    table = child(around, "decisionTable")
    return WrittenDecision(
        id=str(xml.get("id") or xml.get("name", "")),
        name=xml.get("name", ""),
        table=None if table is None else _table(table),
        text=text_of(child(around, "literalExpression")),
    )


def _table(xml: etree._Element) -> WrittenTable:
    return WrittenTable(
        hit_policy=(xml.get("hitPolicy") or "UNIQUE").strip(),
        aggregation=(xml.get("aggregation") or "").strip(),
        inputs=tuple(_input(each) for each in children(xml, "input")),
        outputs=tuple(each.get("label") or each.get("name") or "" for each in children(xml, "output")),
        rules=tuple(
            WrittenRule(
                inputs=tuple(text_of(cell) for cell in children(rule, "inputEntry")),
                outputs=tuple(text_of(cell) for cell in children(rule, "outputEntry")),
                annotations=tuple(_annotations(rule)),
            )
            for rule in children(xml, "rule")
        ),
        output_names=tuple(each.get("name") or "" for each in children(xml, "output")),
        otherwise=tuple(text_of(child(each, "defaultOutputEntry")) for each in children(xml, "output")),
    )


def _input(xml: etree._Element) -> tuple[str, str]:
    expression = text_of(child(xml, "inputExpression"))
    label = xml.get("label") or expression
    return label, "" if label == expression else expression


def _annotations(rule: etree._Element) -> Iterator[str]:
    """Yield what is remarked of a rule, which older versions of the standard write as its description."""
    description = child(rule, "description")
    texts = ["".join(description.itertext()).strip()] if description is not None else []
    yield from filter(None, [*texts, *(text_of(each) for each in children(rule, "annotationEntry"))])
