"""Translates the multi-instance settings of the Java engines, which name collections by variable.

The Java engines are Camunda 7, Activiti, Flowable and Operaton. `foreign` holds the settings that one XML element has
for the other engine. Its `peek` reads an attribute, `take` also removes it, and `put` writes the equivalent setting of
this engine. Validation reports the settings that remain.
"""

from __future__ import annotations

import re
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.dialects.editing import (
    ForeignSettings,
    as_variable,
    drop,
    has_no_children_except,
    is_expression_text,
)
from saanphaen.engine.bpmn.juel import feel_string
from saanphaen.engine.bpmn.vocabulary import local

VARIABLE_PATH: Final = re.compile(r"[^\W\d]\w*(\.[^\W\d]\w*)*")
"""Matches a variable name or a dotted path into a variable."""


def translate_loop(foreign: ForeignSettings, activity: ForeignSettings) -> None:
    """Translate the collection of a multi-instance activity and the variables that each iteration sees."""
    collection = foreign.peek("collection")
    if collection is not None and not (is_expression_text(collection) or VARIABLE_PATH.fullmatch(collection.strip())):
        return
    foreign.take("collection")
    source = None if collection is None else as_variable(collection)
    if source is not None or foreign.has_attribute("elementVariable"):
        foreign.put("loopCharacteristics", inputCollection=source, inputElement=foreign.take("elementVariable"))
    index = foreign.take("elementIndexVariable")
    if index:
        # `loopCounter` starts at 1, but the index starts at 0.
        activity.map_input("=loopCounter - 1", index)
    for aggregation in foreign.children("variableAggregation"):
        _translate_aggregation(aggregation, foreign)


def _translate_aggregation(xml: etree._Element, foreign: ForeignSettings) -> None:
    """Translate a variable aggregation, which collects variables from every iteration into a list."""
    target = xml.get("target")
    parts = list(xml.iterchildren("*"))
    if not target or set(map(str, xml.attrib)) != {"target"} or not has_no_children_except(xml, "variable"):
        return
    entries: list[str] = []
    for part in parts:
        source = part.get("source")
        if (
            local(str(part.tag)) != "variable"
            or not source
            or not VARIABLE_PATH.fullmatch(source)
            or set(part.attrib) - {"source", "target"}
        ):
            return
        entries.append(f"{feel_string(part.get('target') or source)}: {source}")
    foreign.put("loopCharacteristics", outputCollection=target, outputElement=f"={{{', '.join(entries)}}}")
    drop(xml)
