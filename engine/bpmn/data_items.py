"""Holds the data items of a BPMN file by ID and maps them to variable names."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from lxml import etree

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.bpmn.vocabulary import FEEL_KEYWORDS
from saanphaen.engine.name_patterns import ONE_WORD

_DEFAULT_ATTRIBUTES = {("isCollection", "false")}  # Some tools write a default, and the editor leaves it out.
_WORD = re.compile(ONE_WORD)
_PLACEHOLDER = "__targetRef_placeholder"  # modelers add it when an association needs a target


@dataclass(slots=True)
class Association:
    """A data association. Its XML is kept so that it can be reported if the engine cannot execute it."""

    xml: etree._Element
    is_input: bool
    sources: list[str] = field(default_factory=list)
    target: str = ""
    transformation: Expression | None = None
    assignments: list[tuple[Expression, str]] = field(default_factory=list)


@dataclass(slots=True)
class LoopData:
    """The IDs of the data items with which standard BPMN describes a multi-instance loop."""

    # The list that the loop iterates over.
    collection: str = ""
    # One iteration's member of that list.
    item: str = ""
    # The list that collects the outputs.
    results: str = ""
    # One iteration's output.
    result: str = ""


@dataclass(slots=True)
class DataItems:
    """The items of one file by id, and the associations by the element they belong to."""

    items: dict[str, str] = field(default_factory=dict)  # name by id
    references: dict[str, str] = field(default_factory=dict)  # data object by id of its reference
    # The name of a reference, by the ID of its data object, which often has no name of its own.
    reference_names: dict[str, str] = field(default_factory=dict)
    # The ID of the enclosing process or sub-process, by data object ID.
    object_scopes: dict[str, str] = field(default_factory=dict)
    initial_values: dict[str, Expression] = field(default_factory=dict)  # by data object
    associations: dict[str, list[Association]] = field(default_factory=dict)
    loops: dict[str, LoopData] = field(default_factory=dict)
    source_texts: dict[str, list[str]] = field(default_factory=dict)  # data elements as text, by owner ID

    def record_source_text(self, xml: etree._Element, owner: str) -> None:
        """Store a data element and its descendants as one line of text under the owner's ID."""
        descriptions = []
        for node in xml.iter("*"):
            stated = sorted(set(node.attrib.items()) - _DEFAULT_ATTRIBUTES)
            attributes = " ".join(f"{name}={value!r}" for name, value in stated)
            descriptions.append(f"{node.tag!s} {attributes} {(node.text or '').strip()}")
        self.source_texts.setdefault(owner, []).append("; ".join(descriptions))

    def declare_loop_collections(self, loop: LoopData) -> None:
        """Treat a loop's collection references as variable names if no data item has them as its ID."""
        for name in (loop.collection, loop.results):
            if _WORD.fullmatch(name) and name not in self.references:
                self.items.setdefault(name, name)

    def variable(self, item_id: str) -> str | None:
        """Return the variable name of an item, or None if the item is unknown or unsupported."""
        item_id = self.references.get(item_id, item_id)
        if item_id not in self.items:
            return None
        return variable_name(self.items[item_id] or self.reference_names.get(item_id, ""), item_id)

    def is_placeholder(self, item_id: str) -> bool:
        """Return whether an item exists only to give an association a target."""
        return self.items.get(item_id) == _PLACEHOLDER


def variable_name(name: str, item_id: str) -> str:
    """Return the item's name if it is a valid variable name, otherwise a name derived from its ID."""
    if _WORD.fullmatch(name.strip()) and name.strip() not in FEEL_KEYWORDS:
        return name.strip()
    word = re.sub(r"\W", "_", item_id)
    return word if _WORD.fullmatch(word) else f"_{word}"
