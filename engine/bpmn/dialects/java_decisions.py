"""Translates the DMN decision calls of the Java engines (Camunda 7, Activiti and Flowable).

`foreign.peek` reads an attribute, `take` also removes it, and `put` writes this engine's equivalent. Validation reports
the attributes that remain. A binding says which version of the decision is called.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.bpmn.dialects.editing import ForeignSettings, as_setting_value, drop, has_no_children_except
from saanphaen.engine.bpmn.parse_context import text_of
from saanphaen.engine.bpmn.vocabulary import bpmn, saanphaen

BINDINGS: Final = frozenset({"latest", "deployment", "versionTag"})
# The values of `mapDecisionResult`. The first is the default.
_RESULT_SHAPES: Final = ("resultList", "singleResult", "collectEntries", "singleEntry")
_DECISION_KEY_FIELDS: Final = ("decisionTableReferenceKey", "decisionServiceReferenceKey")


def translate_decision_call(foreign: ForeignSettings) -> None:
    """Translate the decision of a business rule task, with its binding and the shape of its result."""
    binding = foreign.peek("decisionRefBinding")
    tag = None
    if binding is None or binding in BINDINGS:
        foreign.take("decisionRefBinding")
        tag = foreign.take("decisionRefVersionTag")
    elif binding == "version":  # validation does not accept this binding for decisions
        foreign.take("decisionRefBinding")
        foreign.take("decisionRefVersion")
    shape = foreign.peek("mapDecisionResult") or _RESULT_SHAPES[0]
    if shape in _RESULT_SHAPES:
        foreign.take("mapDecisionResult")
    called = foreign.put(
        "calledDecision",
        decisionId=foreign.take("decisionRef"),
        resultVariable=foreign.take("resultVariable"),
        bindingType=binding or "latest",
        versionTag=tag,
    )
    called.set(saanphaen("resultAs"), shape)


def translate_decision_task(foreign: ForeignSettings) -> None:
    """Translate a Flowable decision task. The outputs of the decision become variables."""
    fields = {
        str(field.get("name")): field for field in foreign.children("field") if has_no_children_except(field, "string")
    }
    field_values = {name: field.get("stringValue") or text_of(field) for name, field in fields.items()}
    keys = [field_values.pop(name) for name in _DECISION_KEY_FIELDS if field_values.get(name)]
    # Translate only a task that names one decision and has all its other options switched off.
    if (
        len(keys) != 1
        or len(fields) < len(foreign.children("field"))
        or any(text != "false" for text in field_values.values())
    ):
        return
    foreign.take("type")
    for field in fields.values():
        drop(field)
    foreign.xml.tag = bpmn("businessRuleTask")
    binding = "deployment" if foreign.take_if_true("sameDeployment") else "latest"
    called = foreign.put("calledDecision", decisionId=as_setting_value(keys[0]), bindingType=binding)
    called.set(saanphaen("resultAs"), "variables")
