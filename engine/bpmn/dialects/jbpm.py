"""Translates jBPM and related tools, which put assignees in data inputs and work items on plain tasks.

`foreign` holds the settings that one XML element has for the other engine. Its `peek` reads an attribute, `take` also
removes it, and `put` writes the equivalent setting of this engine.

The translation follows the BPMN 2.0 chapter of the jBPM documentation. Scripts, rule flow groups and conditions in
Java, MVEL or DRL have no equivalent and remain for validation to report.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.data_items import variable_name
from saanphaen.engine.bpmn.dialects.editing import (
    ForeignSettings,
    as_setting_value,
    declare,
    drop,
    filled_inputs,
    has_no_children_except,
    role_expression_text,
)
from saanphaen.engine.bpmn.dialects.quartz import translate_cron
from saanphaen.engine.bpmn.parse_context import ParseContext, text_of
from saanphaen.engine.bpmn.vocabulary import SIGNAL, bpmn, local

NAMESPACES: Final = frozenset({"http://www.jboss.org/drools", "http://www.jboss.org/drools/flow"})

WITHOUT_EFFECT: Final = frozenset(
    {"packageName", "version", "dtype", "elementname", "selectable", "bgcolor", "bordercolor", "fontcolor", "fontsize"}
    | {"dg", "boundaryca", "erefname", "esccode", "msgref", "actrefname"}  # duplicates of standard attributes
    | {"dockerinfo", "bendpoints", "width", "height"}
    | {"scriptFormat"}  # for entry and exit scripts, which name their own format
)
# These attributes have no effect when they have the listed value.
_NEUTRAL_VALUES: Final = {"adHoc": "false", "waitForCompletion": "true", "independent": "false", "priority": "1"}
_ASSIGNMENT_INPUTS: Final = frozenset({"ActorId", "GroupId"})
_EXCLUDED_USERS: Final = "ExcludedOwnerId"
# The data inputs of a user task that become properties, which the engine only stores.
_PROPERTY_INPUTS: Final = frozenset(
    {"TaskName", "NodeName", "Comment", "Description", "Skippable", "Locale", "Content"}
)
_KNOWN_METADATA: Final = frozenset(
    {"elementname", "customAsync", "customTags", "customDescription", "customSLADueDate"}
    | {"isAutoConnection.source", "isAutoConnection.target"}
)
_JBPM_DURATION: Final = re.compile(
    r"(?=.)(\d{1,9}d)?\s*(\d{1,9}h)?\s*(\d{1,9}m(?!s))?\s*(\d{1,9}s)?\s*(?:(\d{1,12})(?:ms)?)?", re.ASCII
)
_WORK_TASKS: Final = frozenset({"task", "serviceTask", "sendTask"})
_SCRIPTS: Final = frozenset({"onEntry-script", "onExit-script"})


def translate(xml: etree._Element, context: ParseContext) -> None:
    """Translate the jBPM settings of one BPMN element."""
    foreign = ForeignSettings(xml, NAMESPACES, context)
    for name in foreign.names():
        if name in WITHOUT_EFFECT or foreign.peek(name) == _NEUTRAL_VALUES.get(name):
            foreign.take(name)
    tag = local(str(xml.tag))
    if tag in _WORK_TASKS and foreign.has_attribute("taskName"):
        xml.tag = bpmn("serviceTask")
        foreign.put("taskDefinition", type=foreign.take("taskName"))
    elif tag in _TRANSLATORS:
        _TRANSLATORS[tag](foreign)
    if foreign.has_attribute("language") and xml.get("language") is None:
        xml.set("language", str(foreign.take("language")))
    _drop_ignored_extensions(foreign)


def _drop_ignored_extensions(foreign: ForeignSettings) -> None:
    """Remove empty scripts, imports, globals and known metadata. An SLA due date remains for validation."""
    for child in foreign.children():
        name = local(str(child.tag))
        if name in _SCRIPTS and has_no_children_except(child, "script") and not text_of(child):
            drop(child)
        if not has_no_children_except(child, "metaValue"):
            continue
        if name == "metaData" and child.get("name") in _KNOWN_METADATA - {"customSLADueDate"}:
            drop(child)
        elif name in ("import", "global"):
            foreign.report_no_effect(name)
            drop(child)


def _translate_duration(foreign: ForeignSettings) -> None:
    """Write `2d3h10s`, or milliseconds, as an ISO 8601 duration."""
    duration = _to_iso_duration(text_of(foreign.xml)) if has_no_children_except(foreign.xml) else None
    if duration is not None:
        foreign.xml.text = duration


def _to_iso_duration(text: str) -> str | None:
    match = _JBPM_DURATION.fullmatch(text)
    if match is None:
        return None
    days, hours, minutes, seconds, milliseconds = (part and part.rstrip("dhms") for part in match.groups())
    whole_seconds, thousandths = divmod(int(milliseconds or 0), 1000)
    time_part = ""
    if hours:
        time_part += f"{hours}H"
    if minutes:
        time_part += f"{minutes}M"
    if seconds or milliseconds:
        fraction = f".{thousandths:03}" if thousandths else ""
        time_part += f"{int(seconds or 0) + whole_seconds}{fraction}S"
    date_part = f"{days}D" if days else ""
    return f"P{date_part}T{time_part}" if time_part else f"P{date_part}"


def _translate_timer_cycle(foreign: ForeignSettings) -> None:
    """Translate a timer cycle to an ISO 8601 repeating interval or to the reader's cron syntax.

    The form `delay###period` is translated only if the delay and the period are equal.
    """
    xml = foreign.xml
    delay, _, period = text_of(xml).partition("###")
    time = _to_iso_duration(delay) if has_no_children_except(xml) else None
    if time is not None and time == _to_iso_duration(period or delay):
        xml.text = f"R/{time}"
        return
    if xml.get("language") == "cron":
        del xml.attrib["language"]
    translate_cron(xml)


def _declare_signal(foreign: ForeignSettings) -> None:
    """Declare a signal that an event names without a declaration."""
    name = (foreign.xml.get("signalRef") or "").strip()
    root = foreign.xml.getroottree().getroot()
    if name and all(signal.get("id") != name for signal in root.iterchildren(SIGNAL)):
        declared = declare(foreign, "signal", f"signal_of_{foreign.element_id}", name=as_setting_value(name))
        foreign.xml.set("signalRef", str(declared.get("id")))


def _translate_user_task(foreign: ForeignSettings) -> None:
    form = foreign.take("taskName")  # jBPM finds the task's form by this name
    if form:
        foreign.add_property("taskName", form)
    inputs = {
        str(data_input.get("id")): str(data_input.get("name"))
        for data_input in foreign.xml.iterfind(f"{bpmn('ioSpecification')}/{bpmn('dataInput')}")
    }
    constant_inputs = dict(_read_constant_inputs(foreign.xml, inputs))
    actors = _names_in_input(foreign, "ActorId")
    for owner in list(foreign.xml.iterchildren(bpmn("potentialOwner"))):
        actor = role_expression_text(owner)
        if actor:
            actors.append(actor)
            drop(owner)
    if len(actors) == 1 and "," not in actors[0]:
        foreign.put("assignmentDefinition", assignee=as_setting_value(actors[0]))  # a sole owner is assigned directly
    elif actors:
        foreign.put("assignmentDefinition", candidateUsers=",".join(actors))
    if groups := _names_in_input(foreign, "GroupId"):
        foreign.put("assignmentDefinition", candidateGroups=as_setting_value(",".join(groups)))
    if _EXCLUDED_USERS in filled_inputs(foreign.xml):
        foreign.report_lost_assignment(_EXCLUDED_USERS)
    for name, (text, _) in constant_inputs.items():
        if name in _PROPERTY_INPUTS and text:
            foreign.add_property(name, text)
    _remove_inputs(foreign.xml, inputs, _ASSIGNMENT_INPUTS | _PROPERTY_INPUTS)


def _read_constant_inputs(xml: etree._Element, inputs: dict[str, str]) -> Iterator[tuple[str, tuple[str, list[str]]]]:
    """Yield `(name, (text, [input ID]))` for each data input that is assigned a fixed text."""
    for association in xml.iterchildren(bpmn("dataInputAssociation")):
        target = association.find(bpmn("targetRef"))
        value = association.find(f"{bpmn('assignment')}/{bpmn('from')}")
        if target is not None and value is not None and _is_simple_association(association):
            yield inputs.get(text_of(target), ""), (text_of(value), [text_of(target)])


def _names_in_input(foreign: ForeignSettings, name: str) -> list[str]:
    """Return the texts that fill an input, with a variable written as `#{manager}`. Report any other source."""
    texts = []
    for association in filled_inputs(foreign.xml).get(name, ()):
        fixed_texts = [text_of(value) for value in association.iterfind(f"{bpmn('assignment')}/{bpmn('from')}")]
        variables = [_variable_of(source) for source in association.iterchildren(bpmn("sourceRef"))]
        values = [text for text in fixed_texts if text] or [f"#{{{variable}}}" for variable in variables if variable]
        if values and _is_simple_association(association):
            texts += values
        else:
            foreign.report_lost_assignment(name)
    return texts


def _variable_of(source: etree._Element) -> str:
    """Return the variable that a `sourceRef` reads, or "" if no scope around it declares one with that ID."""
    item_id = text_of(source)
    for scope in source.iterancestors():
        for item in scope.iterchildren(bpmn("property"), bpmn("dataObject")):
            if item.get("id") == item_id:
                return variable_name(str(item.get("name") or ""), item_id)
    return ""


def _is_simple_association(association: etree._Element) -> bool:
    attribute_names = {
        local(str(name)) for descendant in association.iterdescendants("*") for name in descendant.attrib
    }
    return attribute_names <= {"id", "type"} and has_no_children_except(
        association, "sourceRef", "targetRef", "assignment", "from", "to"
    )


def _remove_inputs(xml: etree._Element, inputs: dict[str, str], names: frozenset[str]) -> None:
    """Remove the named inputs' declarations, set entries and associations, and any emptied specification."""
    removed_ids = {input_id for input_id, name in inputs.items() if name in names}
    for association in list(xml.iterchildren(bpmn("dataInputAssociation"))):
        target = association.find(bpmn("targetRef"))
        if target is not None and text_of(target) in removed_ids and _is_simple_association(association):
            drop(association)
    for specification in list(xml.iterchildren(bpmn("ioSpecification"))):
        for input_xml in list(specification.iterchildren(bpmn("dataInput"))):
            if input_xml.get("id") in removed_ids and has_no_children_except(input_xml):
                drop(input_xml)
        for input_xml in list(specification.iterfind(f"{bpmn('inputSet')}/{bpmn('dataInputRefs')}")):
            if text_of(input_xml) in removed_ids:
                drop(input_xml)
        if has_no_children_except(specification, "inputSet", "outputSet"):
            drop(specification)


_TRANSLATORS: Final[Mapping[str, Callable[[ForeignSettings], None]]] = {
    "userTask": _translate_user_task,
    "timeCycle": _translate_timer_cycle,
    "signalEventDefinition": _declare_signal,
    "timeDuration": _translate_duration,
}
