"""Translates standard BPMN resource roles, task implementations and FEEL scripts to engine settings.

Source: BPMN 2.0.2, 10.3.1 (resource assignment), 10.3.3 (implementation of service and send tasks; script tasks),
10.3.4 (human performers and potential owners). The standard leaves the language of an assignment open; as the Java
engines read it, it is `user(a), group(b)`, and a plain name is a group. A resource is known by its name.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.dialects.editing import ForeignSettings, drop, is_text_only_element
from saanphaen.engine.bpmn.dialects.performers import translate_resource_roles
from saanphaen.engine.bpmn.parse_context import ParseContext, has_feel_prefix, text_of
from saanphaen.engine.bpmn.vocabulary import bpmn, local, saanphaen, zeebe

USER_TASK: Final = bpmn("userTask")
TASKS_WITH_IMPLEMENTATION: Final = frozenset({bpmn("serviceTask"), bpmn("sendTask"), bpmn("businessRuleTask")})
_LANGUAGE_ATTRIBUTES: Final = {bpmn("scriptTask"): "scriptFormat", bpmn("globalScriptTask"): "scriptLanguage"}
_FEEL_LANGUAGE: Final = re.compile(
    r"feel|(text|application)/(x-)?feel|https?://www\.omg\.org/spec/(DMN|FEEL)/\S*", re.IGNORECASE
)
_TASK_TYPE: Final = re.compile(r"[^\W\d][\w. -]*")
_TECHNOLOGIES: Final = frozenset({"webService", "unspecified", "other"})  # values from the drafts of BPMN 2.0
_IMPLEMENTATION_SETTINGS: Final = tuple(zeebe(name) for name in ("taskDefinition", "calledDecision", "script"))


def translate(xml: etree._Element, context: ParseContext, resources: Mapping[str, str]) -> None:
    """Translate a task's roles, implementation or script. `resources` maps resource IDs to names."""
    if xml.tag == USER_TASK:
        translate_resource_roles(ForeignSettings(xml, (), context), resources)
    elif xml.tag in TASKS_WITH_IMPLEMENTATION:
        _translate_implementation(xml, context)
    elif xml.tag in _LANGUAGE_ATTRIBUTES:
        _translate_script(xml, context)


def _translate_implementation(xml: etree._Element, context: ParseContext) -> None:
    """Use the implementation's name as the task type, unless a setting already defines what the task does."""
    name = (xml.get("implementation") or "").strip()
    # Values such as `##WebService` name a technology, not a task type.
    if not name or name in _TECHNOLOGIES or name.startswith("##") or xml.get("messageRef"):
        return
    setting = next(xml.iterdescendants(*_IMPLEMENTATION_SETTINGS), None)
    if setting is not None:  # the setting takes precedence
        del xml.attrib["implementation"]
        if name not in setting.attrib.values():
            ForeignSettings(xml, (), context).report_conflict("implementation", local(str(setting.tag)))
    elif _TASK_TYPE.fullmatch(name):
        del xml.attrib["implementation"]
        ForeignSettings(xml, (), context).put("taskDefinition", type=name)


def _translate_script(xml: etree._Element, context: ParseContext) -> None:
    """Translate a FEEL script so that the entries of the context it returns become variables.

    The standard has no attribute that names a result variable.
    """
    script = xml.find(bpmn("script"))
    language_attribute = _LANGUAGE_ATTRIBUTES[str(xml.tag)]
    if script is None or not is_text_only_element(script):
        return
    if not _FEEL_LANGUAGE.fullmatch((xml.get(language_attribute) or "").strip()) and not has_feel_prefix(
        text_of(script)
    ):
        return
    if next(xml.iterdescendants(*_IMPLEMENTATION_SETTINGS), None) is None:
        setting = ForeignSettings(xml, (), context).put("script", expression=f"={text_of(script).removeprefix('=')}")
        setting.set(saanphaen("resultAs"), "variables")
        drop(script)
        xml.attrib.pop(language_attribute, None)
