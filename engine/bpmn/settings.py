"""Reads the `zeebe:` (Camunda 8) and `saanphaen:` extension elements into settings.

XML that is not interpreted is recorded as "unread", for validation to report. `Attributes.close` does that for the
attributes that were not taken.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.model import (
    CallSettings,
    DecisionSettings,
    ElementKind,
    Expression,
    Mapping_,
    ScriptSettings,
    UserTaskSettings,
    WorkSettings,
)
from saanphaen.engine.bpmn.parse_context import Attributes, ParseContext
from saanphaen.engine.bpmn.vocabulary import ACTIVITIES, EVENTS, SAANPHAEN, local, namespace, saanphaen, zeebe

_KINDS_WITH_WORKER = frozenset(
    {
        ElementKind.SERVICE_TASK,
        ElementKind.BUSINESS_RULE_TASK,
        ElementKind.SEND_TASK,
        ElementKind.END_EVENT,
        ElementKind.INTERMEDIATE_THROW_EVENT,
    }
)
_USER_TASK = frozenset({ElementKind.USER_TASK})

_NO_EXPRESSION = Expression("", is_feel=False)
_NULL = Expression("null", is_feel=True)  # the value of an input without a source


@dataclass(slots=True)
class Settings:
    """The settings collected from the extension elements of one node."""

    # The attributes of the user task and of its form, by their XML names.
    user_task: dict[str, Expression | None] = field(default_factory=dict)
    form: dict[str, str | None] = field(default_factory=dict)
    inputs: list[Mapping_] = field(default_factory=list)
    outputs: list[Mapping_] = field(default_factory=list)
    # Whether all results become variables even if there are output mappings.
    brings_all: bool = False
    # The task type, which selects the handler or external worker.
    work_type: Expression | None = None
    retries: Expression | None = None
    headers: dict[str, str] = field(default_factory=dict)
    has_task_definition: bool = False
    call: CallSettings | None = None
    script: ScriptSettings | None = None
    decision: DecisionSettings | None = None
    version_tag: str | None = None
    # This and the next two fields apply to ad-hoc sub-processes.
    active_elements: Expression | None = None
    output_collection: str | None = None
    output_element: Expression | None = None
    properties: dict[str, str] = field(default_factory=dict)

    def user_task_settings(self) -> UserTaskSettings:
        """Return the settings of a user task; all are optional."""
        settings = self.user_task
        return UserTaskSettings(
            name=settings.get("name"),
            assignee=settings.get("assignee"),
            candidate_groups=settings.get("candidateGroups"),
            candidate_users=settings.get("candidateUsers"),
            due_date=settings.get("dueDate"),
            follow_up_date=settings.get("followUpDate"),
            priority=settings.get("priority"),
            form_id=self.form.get("formId"),
            form_key=self.form.get("formKey"),
            form_binding=self.form.get("bindingType") or "latest",
            headers=dict(self.headers),
        )

    def work_settings(self) -> WorkSettings | None:
        """Return the settings for a handler or worker, or None if the node has no task definition."""
        if not self.has_task_definition:
            return None
        return WorkSettings(self.work_type or _NO_EXPRESSION, self.retries, dict(self.headers))


def read_extensions(
    xml: etree._Element, settings: Settings, kind: ElementKind | None, element_id: str | None, context: ParseContext
) -> None:
    """Read a bpmn:extensionElements. Settings that do not apply to this kind of element stay unread."""
    seen: set[str] = set()
    for child in xml.iterchildren("*"):
        tag = str(child.tag)
        if namespace(tag) == SAANPHAEN:
            _read_saanphaen_element(child, settings, element_id, context)
            continue
        reader, kinds = _READERS.get(tag, (None, None))
        if reader is None or (kinds is not None and kind not in kinds):
            context.record_unread(child, element_id)
            continue
        if tag in seen:
            context.report(rules.DOUBLED_SETTING, child, element_id, setting=local(tag))
        seen.add(tag)
        reader(child, settings, element_id, context)


def read_saanphaen_attributes(attributes: Attributes, properties: dict[str, str]) -> None:
    """Take the `saanphaen:` attributes of any element into its properties."""
    for name in attributes:
        if namespace(name) == SAANPHAEN:
            properties[f"saanphaen:{local(name)}"] = attributes.text(name) or ""


def _read_saanphaen_element(
    xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext
) -> None:
    key = f"saanphaen:{local(str(xml.tag))}"
    properties = settings.properties
    attributes = {f"{key}.{local(str(name))}": str(value) for name, value in xml.attrib.items()}
    text = (xml.text or "").strip()
    if key in properties or attributes.keys() & properties.keys():
        context.report(rules.DOUBLED_SETTING, xml, element_id, setting=key)
    properties.update(attributes)
    properties[key] = text
    for child in xml.iterchildren("*"):
        context.record_unread(child, element_id)


def _record_unread_children(xml: etree._Element, element_id: str | None, context: ParseContext) -> None:
    for child in xml.iterchildren("*"):
        context.record_unread(child, element_id)


def _user_task_reader(*names: str) -> Callable[[etree._Element, Settings, str | None, ParseContext], None]:
    def read(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
        attributes = Attributes(xml, context, element_id)
        for name in names:
            settings.user_task[name] = attributes.expression(name)
        attributes.close()
        _record_unread_children(xml, element_id, context)

    return read


def _read_form(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
    attributes = Attributes(xml, context, element_id)
    settings.form = {
        "formId": attributes.name("formId"),
        "formKey": attributes.text("formKey") or attributes.text("externalReference"),
        "bindingType": attributes.text("bindingType"),
    }
    attributes.close()
    _record_unread_children(xml, element_id, context)


def _read_mappings(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
    container_attributes = Attributes(xml, context, element_id)
    settings.brings_all = container_attributes.flag(saanphaen("bringsAll"), default=False)
    container_attributes.close()
    for child in xml.iterchildren("*"):
        tag = str(child.tag)
        if tag not in (zeebe("input"), zeebe("output")):
            context.record_unread(child, element_id)
            continue
        attributes = Attributes(child, context, element_id)
        default_source = _NULL if tag == zeebe("input") and child.get("source") is None else _NO_EXPRESSION
        source = attributes.expression("source") or default_source
        mapping = Mapping_(source, (attributes.text("target") or "").strip())
        if tag == zeebe("input"):
            settings.inputs.append(mapping)
        else:
            settings.outputs.append(mapping)
        attributes.close()
        _record_unread_children(child, element_id, context)


def _read_task_definition(
    xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext
) -> None:
    attributes = Attributes(xml, context, element_id)
    settings.has_task_definition = True
    settings.work_type = attributes.expression("type")
    settings.retries = attributes.expression("retries")
    attributes.close()
    _record_unread_children(xml, element_id, context)


def _read_headers(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
    _read_pairs(Attributes(xml, context, element_id), (zeebe("header"), "key"), settings.headers, context)


def _read_properties(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
    _read_pairs(Attributes(xml, context, element_id), (zeebe("property"), "name"), settings.properties, context)


def _read_pairs(
    container: Attributes, tag_and_key: tuple[str, str], pairs: dict[str, str], context: ParseContext
) -> None:
    container.close()
    tag, key = tag_and_key
    element_id = container.element_id
    for child in container.xml.iterchildren("*"):
        if child.tag != tag:
            context.record_unread(child, element_id)
            continue
        attributes = Attributes(child, context, element_id)
        name = attributes.name(key) or ""
        if name in pairs:
            context.report(rules.DOUBLED_SETTING, child, element_id, setting=name)
        pairs[name] = attributes.text("value") or ""
        attributes.close()
        _record_unread_children(child, element_id, context)


def _read_call(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
    attributes = Attributes(xml, context, element_id)
    settings.call = CallSettings(
        process_id=attributes.expression("processId") or _NO_EXPRESSION,
        binding=attributes.text("bindingType") or "latest",
        version_tag=attributes.name("versionTag"),
        version=attributes.whole_number("version"),
        propagate_all_parent_variables=attributes.flag("propagateAllParentVariables", default=True),
        propagate_all_child_variables=attributes.flag("propagateAllChildVariables", default=True),
    )
    attributes.close()
    _record_unread_children(xml, element_id, context)


def _read_decision(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
    attributes = Attributes(xml, context, element_id)
    settings.decision = DecisionSettings(
        result_as=attributes.text(saanphaen("resultAs")) or "",
        decision_id=attributes.expression("decisionId") or _NO_EXPRESSION,
        result_variable=attributes.name("resultVariable"),
        binding=attributes.text("bindingType") or "latest",
        version_tag=attributes.name("versionTag"),
    )
    attributes.close()
    _record_unread_children(xml, element_id, context)


def _read_script(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
    attributes = Attributes(xml, context, element_id)
    source = attributes.expression("expression") or _NO_EXPRESSION
    result_as = attributes.text(saanphaen("resultAs")) or ""
    settings.script = ScriptSettings(source, attributes.name("resultVariable"), result_as)
    attributes.close()
    _record_unread_children(xml, element_id, context)


def _read_ad_hoc(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
    attributes = Attributes(xml, context, element_id)
    settings.active_elements = attributes.expression("activeElementsCollection")
    settings.output_collection = attributes.name("outputCollection")
    settings.output_element = attributes.expression("outputElement")
    attributes.close()
    _record_unread_children(xml, element_id, context)


def _read_version_tag(xml: etree._Element, settings: Settings, element_id: str | None, context: ParseContext) -> None:
    attributes = Attributes(xml, context, element_id)
    settings.version_tag = attributes.name("value")
    attributes.close()
    _record_unread_children(xml, element_id, context)


_Reader = Callable[[etree._Element, Settings, str | None, ParseContext], None]  # noqa: SLF001 - lxml's type name

# The reader of each setting and the element kinds that it applies to. None means all kinds and the process.
_READERS: dict[str, tuple[_Reader, frozenset[ElementKind | None] | frozenset[ElementKind] | None]] = {
    zeebe("userTask"): (_user_task_reader(), _USER_TASK),
    zeebe("assignmentDefinition"): (_user_task_reader("assignee", "candidateGroups", "candidateUsers"), _USER_TASK),
    zeebe("taskSchedule"): (_user_task_reader("dueDate", "followUpDate"), _USER_TASK),
    zeebe("priorityDefinition"): (_user_task_reader("priority"), _USER_TASK),
    zeebe("formDefinition"): (_read_form, _USER_TASK),
    zeebe("ioMapping"): (_read_mappings, ACTIVITIES | EVENTS),
    zeebe("taskDefinition"): (_read_task_definition, _KINDS_WITH_WORKER),
    zeebe("taskHeaders"): (_read_headers, _KINDS_WITH_WORKER | _USER_TASK),
    zeebe("calledElement"): (_read_call, frozenset({ElementKind.CALL_ACTIVITY})),
    zeebe("calledDecision"): (_read_decision, frozenset({ElementKind.BUSINESS_RULE_TASK})),
    zeebe("script"): (_read_script, frozenset({ElementKind.SCRIPT_TASK})),
    zeebe("adHoc"): (_read_ad_hoc, frozenset({ElementKind.AD_HOC_SUB_PROCESS})),
    zeebe("versionTag"): (_read_version_tag, frozenset({None})),
    zeebe("properties"): (_read_properties, None),
}
