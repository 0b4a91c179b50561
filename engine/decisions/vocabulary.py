"""DMN's XML names, and helpers for reading them. Versions 1.1 to 1.6 differ in little but their namespace."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from lxml import etree

VERSIONS: Final = {
    "http://www.omg.org/spec/DMN/20151101/dmn.xsd": "1.1",
    "http://www.omg.org/spec/DMN/20151101/dmn11.xsd": "1.1",  # as older tools write it
    "http://www.omg.org/spec/DMN/20180521/MODEL/": "1.2",
    "https://www.omg.org/spec/DMN/20191111/MODEL/": "1.3",
    "https://www.omg.org/spec/DMN/20211108/MODEL/": "1.4",
    "https://www.omg.org/spec/DMN/20230324/MODEL/": "1.5",
    "https://www.omg.org/spec/DMN/20240513/MODEL/": "1.6",
}
INPUT: Final = "inputData"
DECISION: Final = "decision"
KNOWLEDGE: Final = "businessKnowledgeModel"
SERVICE: Final = "decisionService"
# The elements of a decision requirements graph (DRG).
GRAPH_ELEMENT_TAGS: Final = frozenset({INPUT, DECISION, KNOWLEDGE, SERVICE})
# A boxed expression is decision logic that is written as XML structure.
BOXED_EXPRESSION_TAGS: Final = frozenset(
    {"literalExpression", "decisionTable", "context", "list", "relation", "invocation", "functionDefinition"}
    | {"conditional", "for", "every", "some", "filter"}
)
# Elements for diagrams, documentation and business context, which are never evaluated.
IGNORED_TAGS: Final = frozenset(
    {"description", "extensionElements", "question", "allowedAnswers", "authorityRequirement", "DMNDI"}
    | {"knowledgeSource", "textAnnotation", "association", "group", "elementCollection"}
    | {"performanceIndicator", "organizationUnit", "organisationalUnit", "businessContextElement"}
    | {"supportedObjective", "impactedPerformanceIndicator", "decisionMaker", "decisionOwner"}
    | {"usingProcess", "usingTask"}
)


def local_name(xml: etree._Element) -> str:
    """Return a tag without its namespace."""
    return str(xml.tag).rpartition("}")[2]


def namespace(xml: etree._Element) -> str:
    """Return the namespace of a tag; empty when it has none."""
    tag = str(xml.tag)
    return tag[1:].partition("}")[0] if tag.startswith("{") else ""


def children(xml: etree._Element, *names: str) -> Iterator[etree._Element]:
    """Yield the DMN child elements with the given local names in document order, or all if no name is given."""
    for child in xml.iterchildren("*"):
        if namespace(child) in VERSIONS and (not names or local_name(child) in names):
            yield child


def child(xml: etree._Element, *names: str) -> etree._Element | None:
    """Return the first child element with one of these local names."""
    return next(children(xml, *names), None)


def text_of(xml: etree._Element | None) -> str:
    """Return the content of an expression's `text` child, without surrounding whitespace."""
    text_element = None if xml is None else child(xml, "text")
    return "" if text_element is None else "".join(text_element.itertext()).strip()


def is_feel(language: str | None) -> bool:
    """Return whether an expression language is FEEL, given by name or by any version's URI. FEEL is the default."""
    return language is None or not language.strip() or "feel" in language.lower()
