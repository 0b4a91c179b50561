"""Classifies the XML that the BPMN reader left unread. Anything not listed as harmless is a problem.

An `Unread` is an element or attribute that the model cannot represent. Its `owner` is the tag of its parent, and
`inside` is the tag of a flow node or sequence flow that is nested in it.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from saanphaen.engine.bpmn.model import Unread
from saanphaen.engine.bpmn.rules import WITHOUT_EFFECT
from saanphaen.engine.bpmn.vocabulary import BPMN, SAANPHAEN, ZEEBE, local, namespace
from saanphaen.engine.problems import Problem, Rule
from saanphaen.engine.validation.catalogue import refused as refusal_rules

_URI: Final = re.compile(r"\s*([a-z][a-z0-9+.-]*://|urn:|##)", re.IGNORECASE)
_XSI: Final = "http://www.w3.org/2001/XMLSchema-instance"

# Notes, drawings and declarations that are never executed.
HARMLESS_ELEMENTS: Final = frozenset(
    {
        "documentation",
        "extensionElements",
        "textAnnotation",
        "text",
        "association",
        "group",
        "category",
        "categoryValue",
        "participant",
        "messageFlow",
        "messageFlowAssociation",
        "participantAssociation",
        "conversation",
        "subConversation",
        "callConversation",
        "conversationLink",
        "conversationAssociation",
        "dataObject",
        "dataObjectReference",
        "dataStore",
        "dataStoreReference",
        "itemDefinition",
        "interface",
        "resource",
        "partnerEntity",
        "partnerRole",
        "endPoint",
        "extension",
        "import",
        "relationship",
        "auditing",
        "monitoring",
        "partitionElement",
        "categoryValueRef",
        "operationRef",
        "interfaceRef",
        "endPointRef",
        "supportedInterfaceRef",
        "supports",
        "ioBinding",
        "rendering",
        "dataState",
        "participantMultiplicity",
        "choreographyRef",
        "choreography",
        "globalChoreographyTask",
        "globalConversation",
    }
)

# Root elements that describe how processes communicate. Their own flows and events are not executed.
_CHOREOGRAPHY_ELEMENTS: Final = frozenset(
    {(BPMN, "choreography"), (BPMN, "globalChoreographyTask"), (BPMN, "globalConversation")}
)

# A resource role assigns the work on a user task. On any other element it is only a description.
_ROLES: Final = frozenset({"potentialOwner", "humanPerformer", "performer", "resourceRole"})
_USER_TASK_TAGS: Final = frozenset({f"{{{BPMN}}}userTask", f"{{{BPMN}}}globalUserTask"})

# Attributes that have no effect, whatever their value or element.
HARMLESS_ATTRIBUTES: Final = frozenset(
    {
        "id",
        "name",
        "targetNamespace",
        "expressionLanguage",
        "typeLanguage",
        "exporterVersion",
        "gatewayDirection",
        "processType",
        "isClosed",
        "isImmediate",
        "definitionalCollaborationRef",
        "itemRef",
        "structureRef",
        "itemSubjectRef",
        "evaluatesToTypeRef",
        "partitionElementRef",
        "operationRef",
    }
)

# Attributes that have no effect if they have one of these values.
HARMLESS_VALUES: Final[Mapping[str, frozenset[str]]] = {
    "implementation": frozenset(
        {"", "##unspecified", "##Unspecified", "##WebService", "##Other", "webService", "unspecified", "other"}
        | {"http://docs.oasis-open.org/ns/bpel4people/ws-humantask/protocol/200803"}  # WS-HumanTask
    ),
    "isForCompensation": frozenset({"false", "0"}),
    "instantiate": frozenset({"false", "0"}),
    "parallelMultiple": frozenset({"false", "0"}),
    "triggeredByEvent": frozenset({"false", "0"}),
    "waitForCompletion": frozenset({"true", "1"}),
    "method": frozenset({"", "##Compensate", "##compensate", "Compensate", "compensate"}),
    "scriptLanguage": frozenset({"feel", "FEEL", "text/feel"}),
    "scriptFormat": frozenset({"feel", "FEEL", "text/feel"}),
    "default": frozenset({""}),
}

# Colours, templates, simulation figures and layout of modelers.
HARMLESS_NAMESPACES: Final = (
    "http://camunda.org/schema/modeler/",
    "http://flowable.org/modeler",
    "http://flowable.org/design",
    "http://activiti.com/modeler",
    "http://www.activiti.com/modeler",
    "http://bpmn.io/schema/",
    "http://bpmn.io/schema/bpmn/biocolor/",
    "http://www.omg.org/spec/BPMN/non-normative/color",
    "http://www.omg.org/spec/BPMN/20100524/DI",
    "http://www.omg.org/spec/DD/",
    "http://www.bpsim.org/schemas/",
    "http://www.signavio.com",
    "http://www.w4.eu/spec/",
    "http://www.trisotech.com/",
    "http://www.w3.org/XML/1998/namespace",
    _XSI,
)
_HARMLESS_ZEEBE_NAMES: Final = (
    "modelerTemplate",
    "modelerTemplateVersion",
    "modelerTemplateIcon",
    "modelerConfigurationTemplate",
    "modelerConfigurationName",
    "properties",  # the reader keeps these where the model allows it
)
_HARMLESS: Final = frozenset(
    {(BPMN, name) for name in HARMLESS_ELEMENTS} | {(ZEEBE, name) for name in _HARMLESS_ZEEBE_NAMES}
)

# The namespaces of other engines, whose extensions affect execution.
ENGINE_NAMESPACES: Final = (
    "http://camunda.org/schema/1.0/bpmn",
    "http://activiti.",
    "http://www.activiti.",
    "http://flowable.",
    "http://www.jboss.org/",
    "http://spiffworkflow.org/",
    "http://www.bonitasoft.",
    "http://www.kie.org/",
    "http://jbpm.",
    "http://operaton.org/",
)

_ELEMENT_RULES: Final[Mapping[tuple[str, str], Rule]] = {
    (ZEEBE, "executionListeners"): refusal_rules.LISTENER,
    (ZEEBE, "taskListeners"): refusal_rules.LISTENER,
    (ZEEBE, "userTaskForm"): refusal_rules.EMBEDDED_FORM,
    (ZEEBE, "linkedResources"): refusal_rules.NOT_EXECUTED,
    (ZEEBE, "conditionalFilter"): refusal_rules.NOT_EXECUTED,
    (ZEEBE, "agentDefinition"): refusal_rules.NOT_EXECUTED,
    (BPMN, "script"): refusal_rules.FOREIGN_SCRIPT,
    (BPMN, "ioSpecification"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "dataInputAssociation"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "dataOutputAssociation"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "property"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "dataInput"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "dataOutput"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "inputSet"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "outputSet"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "loopDataInputRef"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "loopDataOutputRef"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "inputDataItem"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "outputDataItem"): refusal_rules.DATA_ASSOCIATION,
    (BPMN, "correlationKey"): refusal_rules.CORRELATION,
    (BPMN, "correlationProperty"): refusal_rules.CORRELATION,
    (BPMN, "correlationSubscription"): refusal_rules.CORRELATION,
    (BPMN, "potentialOwner"): refusal_rules.RESOURCE_ROLE,
    (BPMN, "humanPerformer"): refusal_rules.RESOURCE_ROLE,
    (BPMN, "performer"): refusal_rules.RESOURCE_ROLE,
    (BPMN, "resourceRole"): refusal_rules.RESOURCE_ROLE,
}
# The rules for other engines' extensions, by local name. They apply in every engine's namespace.
_FOREIGN_RULES: Final[Mapping[str, Rule]] = {
    **dict.fromkeys(("executionListener", "taskListener", "eventListener"), refusal_rules.LISTENER),
    **dict.fromkeys(("formData", "formProperty", "formField"), refusal_rules.EMBEDDED_FORM),
    **dict.fromkeys(
        ("resource", "script", "preScript", "postScript", "onEntry-script", "onExit-script"),
        refusal_rules.FOREIGN_SCRIPT,
    ),
    **dict.fromkeys(
        ("class", "delegateExpression", "expression", "type", "field", "connector"), refusal_rules.FOREIGN_CODE
    ),
    **dict.fromkeys(
        ("variableMappingClass", "variableMappingDelegateExpression", "ruleFlowGroup"), refusal_rules.FOREIGN_CODE
    ),
    **dict.fromkeys(("serviceimplementation", "serviceinterface", "serviceoperation"), refusal_rules.FOREIGN_CODE),
}
_NAMESPACE_RULES: Final = {
    ZEEBE: refusal_rules.MISPLACED_SETTING,
    SAANPHAEN: refusal_rules.MISPLACED_SETTING,
    BPMN: refusal_rules.NOT_EXECUTED,
}
_ATTRIBUTE_RULES: Final[Mapping[str, Rule]] = {
    "scriptFormat": refusal_rules.FOREIGN_SCRIPT,
    "protocol": WITHOUT_EFFECT,  # the commit protocol of a transaction
}


def violated_rule(unread: Unread) -> Rule | None:
    """Return the rule that an unread element or attribute breaks; None when it is known to be harmless."""
    tag = unread.attribute or unread.tag
    tag_namespace = namespace(tag)
    name = local(tag)
    if unread.attribute and not tag_namespace:
        return _violated_attribute_rule(unread, name)
    if tag_namespace.startswith(HARMLESS_NAMESPACES) or (tag_namespace, name) in _HARMLESS:
        return None
    if tag_namespace == BPMN and name in _ROLES and unread.owner not in _USER_TASK_TAGS:
        return None
    if tag_namespace == BPMN and name.startswith("signavio"):
        return None  # Signavio styling that other tools have saved in the BPMN namespace
    if tag_namespace.startswith(ENGINE_NAMESPACES):
        return _FOREIGN_RULES.get(name, refusal_rules.FOREIGN_EXTENSION)
    return _ELEMENT_RULES.get((tag_namespace, name)) or _NAMESPACE_RULES.get(
        tag_namespace, refusal_rules.UNKNOWN_EXTENSION
    )


def check_unread(
    unread: Iterable[Unread], file: str, *, non_executable_ids: frozenset[str], unsupported_ids: frozenset[str]
) -> Iterator[Problem]:
    """Yield a problem for each unread element or attribute that matters.

    Non-executable processes and the unsupported elements that the whitelist rejected have already been reported.
    """
    reported_tags: set[str] = set()
    unread = tuple(unread)
    ids_with_foreign_code = {
        entry.element_id for entry in unread if entry.attribute and violated_rule(entry) is refusal_rules.FOREIGN_CODE
    }
    ids_with_foreign_script = {
        entry.element_id for entry in unread if entry.attribute == "scriptFormat" and violated_rule(entry) is not None
    }
    for entry in unread:
        # A script is rejected for its language, and a field together with the code that receives it.
        is_script_text = entry.tag == f"{{{BPMN}}}script" and not entry.attribute
        is_foreign_script = is_script_text and entry.element_id in ids_with_foreign_script
        is_foreign_field = local(entry.tag) == "field" and entry.element_id in ids_with_foreign_code
        is_non_executable = bool(entry.process) and entry.process in non_executable_ids
        if is_foreign_script or is_foreign_field or is_non_executable:
            continue
        own_rule = violated_rule(entry)
        rule = own_rule or _rule_for_hidden_node(entry)
        follows_from_rejection = entry.element_id in unsupported_ids and rule in (
            refusal_rules.NOT_EXECUTED,
            refusal_rules.MISPLACED_SETTING,
        )
        if rule is None or follows_from_rejection:
            continue
        tag = entry.attribute or entry.tag
        if rule is refusal_rules.UNKNOWN_EXTENSION:  # report each tag once, because such files repeat it on every shape
            if tag in reported_tags:
                continue
            reported_tags.add(tag)
        yield rule.problem(
            element_id=entry.element_id,
            file=file,
            line=entry.line,
            name=entry.inside if own_rule is None else local(tag),
            namespace=namespace(tag) or 'xmlns=""',
            value=entry.value,
        )


def _rule_for_hidden_node(entry: Unread) -> Rule | None:
    """Return the rule that even a harmless element breaks if it hides a flow node, which would never be executed."""
    return refusal_rules.NOT_EXECUTED if entry.inside and not _is_root_choreography(entry) else None


def _is_root_choreography(unread: Unread) -> bool:
    """Return whether an element is a choreography or conversation outside any process."""
    return not unread.process and (namespace(unread.tag), local(unread.tag)) in _CHOREOGRAPHY_ELEMENTS


def _violated_attribute_rule(unread: Unread, name: str) -> Rule | None:
    if namespace(unread.tag) in (ZEEBE, SAANPHAEN) and name != "id":
        return refusal_rules.MISPLACED_SETTING
    if name in HARMLESS_ATTRIBUTES or unread.value.strip() in HARMLESS_VALUES.get(name, ()):
        return None
    if name == "implementation" and _URI.match(unread.value):
        return WITHOUT_EFFECT  # a URI only says how to reach a service; other settings define the work
    return _ATTRIBUTE_RULES.get(name, refusal_rules.NOT_EXECUTED)
