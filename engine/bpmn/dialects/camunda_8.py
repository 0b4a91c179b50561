"""Translates the Camunda 8 settings that the reader does not know, and drops those without effect."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

from lxml import etree

from engine.bpmn import rules
from engine.bpmn.dialects.duplicate_settings import drop_script
from engine.bpmn.dialects.editing import Foreign, drop
from engine.bpmn.dialects.filters import says_nothing_new
from engine.bpmn.dialects.forms import form_name, take_written_form
from engine.bpmn.parse_context import ParseContext, text_of
from engine.bpmn.vocabulary import CONDITION, EXTENSION_ELEMENTS, ZEEBE, bpmn, local, zeebe

SPACES: Final = frozenset({ZEEBE})

_EMBEDDED: Final = "camunda-forms:bpmn:"
_SCRIPT_TASK: Final = bpmn("scriptTask")
_START: Final = bpmn("startEvent")


def translate(xml: etree._Element, context: ParseContext) -> None:
    """Translate the Camunda 8 settings of one BPMN element."""
    foreign = Foreign(xml, SPACES, context)
    if foreign.take("retryCounter"):
        foreign.without_effect("retryCounter")
    extensions = xml.find(EXTENSION_ELEMENTS)
    if extensions is None:
        return
    settings = {str(setting.tag) for setting in extensions.iterchildren("*")}
    if xml.tag == _SCRIPT_TASK:
        drop_script(xml, context)
    if xml.tag == _SCRIPT_TASK and zeebe("script") not in settings and zeebe("taskDefinition") in settings:
        xml.tag = bpmn("serviceTask")  # a script that a worker runs is a service task
    for setting in list(extensions.iterchildren(*_BY_SETTING)):
        _BY_SETTING[str(setting.tag)](setting, foreign)


def _tell(setting: etree._Element, foreign: Foreign) -> None:
    foreign.context.report(rules.WITHOUT_EFFECT, setting, foreign.element_id, name=local(str(setting.tag)))
    drop(setting)


def _form(setting: etree._Element, foreign: Foreign) -> None:
    """Refer to an embedded form by its ID in the bundle. Drop a start form, which the host shows."""
    if foreign.xml.tag == _START:
        _tell(setting, foreign)
        return
    key = str(setting.get("formKey"))
    name = form_name(setting, key.removeprefix(_EMBEDDED))
    if key.startswith(_EMBEDDED) and name in foreign.context.forms:
        del setting.attrib["formKey"]
        setting.set("formId", name)


def _filter(setting: etree._Element, foreign: Foreign) -> None:
    condition = foreign.xml.find(CONDITION)
    names = setting.get("variableNames")
    events = setting.get("variableEvents")
    if condition is not None and says_nothing_new(text_of(condition), names, events):
        drop(setting)


def _called(setting: etree._Element, foreign: Foreign) -> None:
    """Translate the older attribute for the called process, and the business key of its instance."""
    if setting.get("processId") is None and setting.get("processIdExpression"):
        setting.set("processId", str(setting.attrib.pop("processIdExpression")))
    if setting.get("businessId"):
        foreign.map_input(str(setting.attrib.pop("businessId")), "business_key")


_BY_SETTING: Final[Mapping[str, Callable[[etree._Element, Foreign], None]]] = {
    zeebe("jobPriorityDefinition"): _tell,  # jobs are taken in the order in which they fall due
    zeebe("userTaskForm"): take_written_form,
    zeebe("formDefinition"): _form,
    zeebe("conditionalFilter"): _filter,
    zeebe("calledElement"): _called,
}
