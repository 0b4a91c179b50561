"""Translates the Camunda 8 settings that the BPMN reader does not know, and drops those without effect.

The XML tree is edited in place before it is read. `ForeignSettings.take` returns an attribute and removes it. The
bundle is the set of files that is deployed with the diagram.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.dialects.duplicate_settings import drop_script
from saanphaen.engine.bpmn.dialects.editing import ForeignSettings, drop
from saanphaen.engine.bpmn.dialects.filters import is_redundant_filter
from saanphaen.engine.bpmn.dialects.forms import extract_embedded_form, form_name
from saanphaen.engine.bpmn.parse_context import ParseContext, text_of
from saanphaen.engine.bpmn.vocabulary import CONDITION, EXTENSION_ELEMENTS, ZEEBE, bpmn, local, zeebe

NAMESPACES: Final = frozenset({ZEEBE})

_EMBEDDED_FORM_PREFIX: Final = "camunda-forms:bpmn:"
_SCRIPT_TASK: Final = bpmn("scriptTask")
_START: Final = bpmn("startEvent")


def translate(xml: etree._Element, context: ParseContext) -> None:
    """Translate the Camunda 8 settings of one BPMN element."""
    foreign = ForeignSettings(xml, NAMESPACES, context)
    if foreign.take("retryCounter"):
        foreign.report_no_effect("retryCounter")
    extensions = xml.find(EXTENSION_ELEMENTS)
    if extensions is None:
        return
    settings = {str(setting.tag) for setting in extensions.iterchildren("*")}
    if xml.tag == _SCRIPT_TASK:
        drop_script(xml, context)
    if xml.tag == _SCRIPT_TASK and zeebe("script") not in settings and zeebe("taskDefinition") in settings:
        xml.tag = bpmn("serviceTask")  # a script that a worker runs is a service task
    for setting in list(extensions.iterchildren(*_TRANSLATORS)):
        _TRANSLATORS[str(setting.tag)](setting, foreign)


def _drop_without_effect(setting: etree._Element, foreign: ForeignSettings) -> None:
    foreign.context.report(rules.WITHOUT_EFFECT, setting, foreign.element_id, name=local(str(setting.tag)))
    drop(setting)


def _translate_form(setting: etree._Element, foreign: ForeignSettings) -> None:
    """Refer to an embedded form by its ID in the bundle. Drop a start form, which the application shows."""
    if foreign.xml.tag == _START:
        _drop_without_effect(setting, foreign)
        return
    key = str(setting.get("formKey"))
    name = form_name(setting, key.removeprefix(_EMBEDDED_FORM_PREFIX))
    if key.startswith(_EMBEDDED_FORM_PREFIX) and name in foreign.context.forms:
        del setting.attrib["formKey"]
        setting.set("formId", name)


def _drop_redundant_filter(setting: etree._Element, foreign: ForeignSettings) -> None:
    condition = foreign.xml.find(CONDITION)
    names = setting.get("variableNames")
    events = setting.get("variableEvents")
    if condition is not None and is_redundant_filter(text_of(condition), names, events):
        drop(setting)


def _translate_called_element(setting: etree._Element, foreign: ForeignSettings) -> None:
    """Translate the older attribute for the called process, and the business key of its instance."""
    if setting.get("processId") is None and setting.get("processIdExpression"):
        setting.set("processId", str(setting.attrib.pop("processIdExpression")))
    if setting.get("businessId"):
        foreign.map_input(str(setting.attrib.pop("businessId")), "business_key")


_TRANSLATORS: Final[Mapping[str, Callable[[etree._Element, ForeignSettings], None]]] = {
    zeebe("jobPriorityDefinition"): _drop_without_effect,  # jobs are taken in the order in which they fall due
    zeebe("userTaskForm"): extract_embedded_form,
    zeebe("formDefinition"): _translate_form,
    zeebe("conditionalFilter"): _drop_redundant_filter,
    zeebe("calledElement"): _translate_called_element,
}
