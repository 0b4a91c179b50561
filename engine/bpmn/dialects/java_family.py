"""Translates Camunda 7, Activiti, Flowable and Operaton, which share attributes but not namespaces.

The XML tree is edited in place before the BPMN reader parses it. `foreign` holds the settings that one XML element has
for the other engine. Its `peek` reads an attribute, `take` also removes it, and `put` writes the equivalent setting of
this engine.

A setting with an equivalent is rewritten for the reader. A setting that has no effect in this engine, where every step
is a transaction, is removed. Validation rejects whatever remains. The translation follows the extension attributes and
elements in the Camunda 7 reference and in the Flowable and Activiti user guides.

These settings have rules of their own:

- A task names a deployed form with `formRef` (binding `latest` or `deployment`), a plain `formKey`, or
  `camunda-forms:…:name.form`.
- `mapDecisionResult` selects all matching rows (`resultList`, the default), one row, one value or a value of each row.
- By default, a call passes no variables without `in` and `out`. These accept `source`, `sourceExpression`,
  `variables="all"` and `businessKey`.
- A task with `inputOutput` also keeps the variables with which it is completed.
- A service task with a plain `expression` does nothing unless it has a result variable.
- An `errorRef` to an undeclared error is used as the error code.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.dialects.duplicate_settings import drop_duplicate_attributes, drop_overridden_settings
from saanphaen.engine.bpmn.dialects.editing import (
    ForeignSettings,
    as_feel,
    as_setting_value,
    drop,
    has_no_children_except,
    is_expression_text,
    is_text_only_element,
)
from saanphaen.engine.bpmn.dialects.forms import translate_form_fields
from saanphaen.engine.bpmn.dialects.java_decisions import BINDINGS, translate_decision_call, translate_decision_task
from saanphaen.engine.bpmn.dialects.java_events import (
    drop_redundant_variable_filter,
    translate_catch_variables,
    translate_error,
    translate_error_fields,
    translate_message,
    translate_signal,
)
from saanphaen.engine.bpmn.dialects.java_loops import VARIABLE_PATH, translate_loop
from saanphaen.engine.bpmn.dialects.parameters import translate_parameters
from saanphaen.engine.bpmn.dialects.quartz import translate_cron
from saanphaen.engine.bpmn.juel import Untranslatable, feel_string
from saanphaen.engine.bpmn.parse_context import ParseContext, has_feel_prefix, text_of
from saanphaen.engine.bpmn.vocabulary import EXTENSION_ELEMENTS, PROCESS, bpmn, local, reference, saanphaen, zeebe

NAMESPACES: Final = frozenset(
    {
        "http://camunda.org/schema/1.0/bpmn",
        "http://camunda.org/bpmn",
        "http://www.camunda.com/fox",
        "http://activiti.org/bpmn",
        "http://flowable.org/bpmn",
        "http://operaton.org/schema/1.0/bpmn",
    }
)

# These attributes are removed silently. In this engine each step is a transaction that ends at the next wait state,
# history is always kept, and a failed job is always retried.
WITHOUT_EFFECT: Final = frozenset(
    {"async", "asyncBefore", "asyncAfter", "asyncLeave", "asyncLeaveExclusive", "asynchronous", "exclusive"}
    | {"historyTimeToLive", "isStartableInTasklist", "diagramRelationId", "errorMessage", "formFieldValidation"}
    | {"modelerTemplate", "modelerTemplateVersion", "modelerTemplateIcon", "modelerTemplateAppliesTo"}
    | {"historyLevel", "isEagerExecutionFetching", "inheritBusinessKey", "parallelInSameTransaction"}
)
_REPORTED_WITHOUT_EFFECT: Final = frozenset(
    {"jobPriority", "taskPriority", "candidateStarterUsers", "candidateStarterGroups", "category", "owner"}
    | {"processInstanceName"}
)
_UNUSED_ROLES: Final = ("potentialStarter", "customResource")  # the engine does nothing with these roles
# These attributes have no effect when they have the listed value.
NEUTRAL_VALUES: Final = {
    **dict.fromkeys(
        ("terminateAll", "terminateMultiInstance", "triggerable", "useLocalScopeForResultVariable"), "false"
    ),
    **dict.fromkeys(("inheritVariables", "completeAsync", "useLocalScopeForOutParameters", "sameDeployment"), "false"),
    "errorVariableLocalScope": "false",
    **dict.fromkeys(("storeResultVariableAsTransient", "autoStoreVariables", "fallbackToDefaultTenant"), "false"),
    "scope": "global",
}
_NUMERIC_TYPES: Final = frozenset({"int", "integer", "long", "short", "double", "float", "decimal"})
_NUMBER: Final = re.compile(r"-?\d+(\.\d+)?", re.ASCII)
_USER_TASK_SETTINGS: Final[Mapping[str, tuple[str, str]]] = {
    "assignee": ("assignmentDefinition", "assignee"),
    "candidateUsers": ("assignmentDefinition", "candidateUsers"),
    "candidateGroups": ("assignmentDefinition", "candidateGroups"),
    "dueDate": ("taskSchedule", "dueDate"),
    "followUpDate": ("taskSchedule", "followUpDate"),
    "priority": ("priorityDefinition", "priority"),
}
_INITIATOR_PLACEHOLDER: Final = "$INITIATOR"  # what the modeler of Flowable writes for the variable `initiator`
_INITIATOR: Final = saanphaen("initiator")
_FORM_FILE: Final = re.compile(r"camunda-forms:(?:deployment|bpmn|app):(?:.*/)?([^/:]+?)(?:\.form)?")
_PLAIN_KEY: Final = re.compile(r"[\w-]+")
# An ISO 8601 repeating interval such as R3/PT5M. The group is the number of repetitions.
_RETRIES: Final = re.compile(r"R(\d{1,4})/\S+")
_EXTERNAL_TASK_TYPES: Final = frozenset({"external", "external-worker"})


def translate(xml: etree._Element, context: ParseContext) -> None:
    """Translate the Java engines' settings of one BPMN element."""
    foreign = ForeignSettings(xml, NAMESPACES, context)
    if foreign.duplicate_attributes:
        drop_duplicate_attributes(xml, foreign.duplicate_attributes, context)
    if context.has_zeebe_settings:
        drop_overridden_settings(foreign)
    for name in foreign.names():
        if name in WITHOUT_EFFECT or foreign.peek(name) == NEUTRAL_VALUES.get(name):
            foreign.take(name)
        elif name in _REPORTED_WITHOUT_EFFECT:
            foreign.take(name)
            foreign.report_no_effect(name)
    handler = _TRANSLATORS.get(local(str(xml.tag)))
    if handler is not None:
        handler(foreign)
    _translate_extensions(foreign)


def _translate_user_task(foreign: ForeignSettings) -> None:
    if foreign.take_if_true("sameDeployment"):
        foreign.report_no_effect("sameDeployment")  # a form always comes from the instance's own bundle
    for name, (setting, attribute) in _USER_TASK_SETTINGS.items():
        value = foreign.take(name)
        if value is not None and value.strip():
            value = "${initiator}" if value == _INITIATOR_PLACEHOLDER else value
            foreign.put(setting, **{attribute: as_setting_value(value)})
    reference = foreign.take("formRef")
    if reference is not None:
        binding = foreign.peek("formRefBinding")
        if binding in (None, "latest", "deployment"):
            foreign.take("formRefBinding")
        foreign.put("formDefinition", formId=reference, bindingType=binding or "latest")
    key = foreign.take("formKey")
    if key is not None:
        file = _FORM_FILE.fullmatch(key)
        if file is not None or _PLAIN_KEY.fullmatch(key):
            foreign.put("formDefinition", formId=file[1] if file else key)
        else:
            foreign.put("formDefinition", formKey=key)
    if reference is None and key is None:
        translate_form_fields(foreign)


def _translate_implementation(foreign: ForeignSettings) -> None:
    """Translate a task's implementation: an external worker, a decision or an expression.

    A worker that is named on a message event definition is set on the enclosing event.
    """
    event = foreign.xml.getparent() if local(str(foreign.xml.tag)) == "messageEventDefinition" else None
    if foreign.peek("type") in _EXTERNAL_TASK_TYPES and foreign.has_attribute("topic"):
        foreign.take("type")
        target = foreign if event is None else ForeignSettings(event, NAMESPACES, foreign.context)
        target.put("taskDefinition", type=as_setting_value(foreign.take("topic") or ""))
    elif event is None and foreign.has_attribute("decisionRef"):
        translate_decision_call(foreign)
    elif event is None and foreign.peek("type") == "dmn":
        translate_decision_task(foreign)
    elif event is None and foreign.has_attribute("expression"):
        _translate_expression_task(foreign)


def _translate_message_event(foreign: ForeignSettings) -> None:
    _translate_implementation(foreign)
    translate_message(foreign)


def _translate_signal_event(foreign: ForeignSettings) -> None:
    """Translate a signal. The variables that it carries become input mappings of the event."""
    translate_signal(foreign)
    event = _parent_settings(foreign)
    for child in foreign.children("in"):
        if (
            has_no_children_except(child)
            and "businessKey" not in child.attrib
            and _translate_variable_mapping(child, "in", event)
        ):
            drop(child)


def _translate_multi_instance(foreign: ForeignSettings) -> None:
    translate_loop(foreign, _parent_settings(foreign))


def _parent_settings(foreign: ForeignSettings) -> ForeignSettings:
    """Return the foreign settings of the enclosing event or activity."""
    parent = foreign.xml.getparent()
    return foreign if parent is None else ForeignSettings(parent, NAMESPACES, foreign.context)


def _translate_expression_task(foreign: ForeignSettings) -> None:
    """Convert a service task that only evaluates an expression to a script task.

    Without a result variable, it becomes a plain task that does nothing.
    """
    expression = foreign.peek("expression") or ""
    if not is_expression_text(expression):
        return
    try:
        as_feel(expression)
    except Untranslatable:
        for name in ("resultVariable", "resultVariableName"):
            foreign.take(name)  # validation rejects the expression itself
        return
    foreign.take("expression")
    result_variables = [foreign.take("resultVariable"), foreign.take("resultVariableName")]
    if not any(result_variables):
        foreign.report_no_effect("expression")
        foreign.xml.tag = bpmn("task")
        return
    foreign.xml.tag = bpmn("scriptTask")
    foreign.put("script", expression=expression, resultVariable=result_variables[0] or result_variables[1])


def _translate_script(foreign: ForeignSettings) -> None:
    """Translate a FEEL or `${…}` script and its result variable. Other languages remain for validation."""
    xml = foreign.xml
    script = xml.find(bpmn("script"))
    language = (xml.get("scriptFormat") or "").lower()
    text = "" if script is None else text_of(script)
    is_supported = any(name in language for name in ("feel", "juel")) or has_feel_prefix(text)
    if language and not is_supported:
        foreign.take("resultVariable")  # validation rejects the script for its language
    if script is None or not is_supported or not is_text_only_element(script):
        return
    expression = text if is_expression_text(text) else f"={text.removeprefix('=')}"
    if "feel" not in language and not is_expression_text(text):
        return
    drop(script)
    xml.attrib.pop("scriptFormat", None)
    result = foreign.take("resultVariable")
    foreign.put("script", expression=expression, resultVariable=result)


def _translate_call_activity(foreign: ForeignSettings) -> None:
    xml = foreign.xml
    called = xml.get("calledElement")
    if called is None:
        return
    key = foreign.take("businessKey")
    if key:
        foreign.map_input(as_setting_value(key), "business_key")
    passes_all_variables = foreign.take_if_true("inheritVariables")
    returns_all_variables = False
    for child in foreign.children():
        direction = local(str(child.tag))
        if direction not in ("in", "out") or not has_no_children_except(child):
            continue
        if child.get("variables") == "all" and set(map(str, child.attrib)) == {"variables"}:
            passes_all_variables |= direction == "in"
            returns_all_variables |= direction == "out"
        elif not _translate_variable_mapping(child, direction, foreign):
            continue
        drop(child)
    del xml.attrib["calledElement"]
    foreign.put(
        "calledElement",
        processId=as_setting_value(called),
        **_take_called_version(foreign),
        propagateAllParentVariables=str(passes_all_variables).lower(),
        propagateAllChildVariables=str(returns_all_variables).lower(),
    )


def _take_called_version(foreign: ForeignSettings) -> dict[str, str | None]:
    """Take the attributes that select the called version, and return their Zeebe equivalents."""
    binding = foreign.peek("calledElementBinding")
    tag = version = None
    if binding == "version":
        foreign.take("calledElementBinding")
        version = foreign.take("calledElementVersion")
    if binding is None or binding in BINDINGS:
        foreign.take("calledElementBinding")
        tag = foreign.take("calledElementVersionTag")
    if foreign.peek("calledElementType") == "key":
        foreign.take("calledElementType")
    if foreign.take_if_true("sameDeployment"):
        binding = "deployment"
    return {"bindingType": binding or "latest", "versionTag": tag, "version": version}


def _translate_variable_mapping(child: etree._Element, direction: str, foreign: ForeignSettings) -> bool:
    """Translate one `in` or `out` mapping. Return False if it has no equivalent, as for local variables."""
    attributes = dict(child.attrib.items())
    if direction == "in" and set(attributes) == {"businessKey"}:
        # the caller's own key is inherited anyway
        if "processBusinessKey" not in str(attributes["businessKey"]):
            foreign.map_input(as_setting_value(str(attributes["businessKey"])), "business_key")
        return True
    target = str(attributes.pop("target", ""))
    expression = attributes.pop("sourceExpression", None)
    name = attributes.pop("source", None)
    if attributes or not target or (expression is None) == (name is None):
        return False
    if name is not None and not VARIABLE_PATH.fullmatch(str(name)):
        return False
    source = f"={name}" if name is not None else as_setting_value(str(expression))
    if direction == "in":
        foreign.map_input(source, target)
    else:
        foreign.map_output(source, target)
    return True


def _translate_timer_cycle(foreign: ForeignSettings) -> None:
    """Translate a timer cycle and its end date, which these engines store in a separate attribute."""
    translate_cron(foreign.xml)
    end = foreign.take("endDate")
    if end:
        foreign.xml.set(saanphaen("until"), as_setting_value(end))


def _translate_data_object(foreign: ForeignSettings) -> None:
    """Translate the initial value of a data object according to its type."""
    (value, *others) = foreign.children("value") or (None,)
    if value is None or others or not is_text_only_element(value):
        return
    text = text_of(value)
    kind = reference(foreign.xml.get("itemSubjectRef"))
    is_literal = (kind in _NUMERIC_TYPES and _NUMBER.fullmatch(text)) or (
        kind == "boolean" and text in ("true", "false")
    )
    if has_feel_prefix(text):
        initial_value = text
    elif is_literal:
        initial_value = f"={text}"
    else:
        initial_value = f"={feel_string(text)}"
    foreign.xml.set(saanphaen("firstValue"), initial_value)
    drop(value)


def _drop_empty_condition(foreign: ForeignSettings) -> None:
    """Remove an empty condition, which these engines treat as no condition."""
    if not text_of(foreign.xml) and is_text_only_element(foreign.xml):
        foreign.report_no_effect("conditionExpression")
        drop(foreign.xml)


def _translate_process(foreign: ForeignSettings) -> None:
    tag = foreign.take("versionTag")
    if tag:
        foreign.put("versionTag", value=tag)


def _translate_start_event(foreign: ForeignSettings) -> None:
    """Move a start event's initiator variable to the process. An event sub-process has no initiator.

    A start form has no effect, because the caller passes the variables to the engine.
    """
    if foreign.take("formKey") or foreign.take("formRef"):
        foreign.take("formRefBinding")
        foreign.report_no_effect("formKey")
    translate_error_fields(foreign)
    for child in (*foreign.children("formData"), *foreign.children("formProperty")):
        foreign.report_no_effect(local(str(child.tag)))
        drop(child)
    process = foreign.xml.getparent()
    name = foreign.peek("initiator")
    if process is not None and process.tag != PROCESS and process.get("triggeredByEvent") != "true":
        foreign.take("initiator")  # modelers write it everywhere, but no user starts a sub-process
    elif name and process is not None and process.tag == PROCESS and process.get(_INITIATOR) in (None, name):
        process.set(_INITIATOR, str(foreign.take("initiator")))


def _drop_ignored_extensions(foreign: ForeignSettings) -> None:
    """Remove extensions that have no effect, and the parameters of connectors, which are rejected anyway."""
    for connector in foreign.children("connector"):
        for parameters in connector.findall("{*}inputOutput"):
            drop(parameters)
    for child in foreign.children():
        if local(str(child.tag)) in WITHOUT_EFFECT and is_text_only_element(child):
            drop(child)
    for name in _UNUSED_ROLES:
        for child in foreign.children(name):
            foreign.report_no_effect(name)
            drop(child)


def _translate_extensions(foreign: ForeignSettings) -> None:
    """Translate the extension elements that any BPMN element can have: parameters, properties and retries."""
    translate_parameters(foreign)
    _drop_ignored_extensions(foreign)
    for child in foreign.children("properties"):
        if child.attrib or not all(
            is_text_only_element(property_xml, "name", "value") for property_xml in child.iterchildren("*")
        ):
            continue
        for property_xml in list(child.iterchildren("*")):
            foreign.add_property(
                str(property_xml.get("name") or property_xml.get("id") or ""), str(property_xml.get("value") or "")
            )
        drop(child)
    for child in foreign.children("failedJobRetryTimeCycle"):
        if not is_text_only_element(child):
            continue
        cycle = _RETRIES.fullmatch(text_of(child))
        task_definition = foreign.xml.find(f"{EXTENSION_ELEMENTS}/{zeebe('taskDefinition')}")
        if cycle is not None and task_definition is not None:
            foreign.put("taskDefinition", retries=cycle[1])
        else:
            foreign.report_no_effect("failedJobRetryTimeCycle")
        drop(child)


_TRANSLATORS: Final[Mapping[str, Callable[[ForeignSettings], None]]] = {
    "userTask": _translate_user_task,
    "serviceTask": _translate_implementation,
    "sendTask": _translate_implementation,
    "businessRuleTask": _translate_implementation,
    "messageEventDefinition": _translate_message_event,
    "signalEventDefinition": _translate_signal_event,
    "scriptTask": _translate_script,
    "callActivity": _translate_call_activity,
    "multiInstanceLoopCharacteristics": _translate_multi_instance,
    "timeCycle": _translate_timer_cycle,
    "process": _translate_process,
    "startEvent": _translate_start_event,
    "boundaryEvent": translate_error_fields,
    "errorEventDefinition": translate_error,
    "escalationEventDefinition": translate_catch_variables,
    "conditionalEventDefinition": drop_redundant_variable_filter,
    "dataObject": _translate_data_object,
    "conditionExpression": _drop_empty_condition,
}
