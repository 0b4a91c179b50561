"""The standard's own words for people and work: resource roles, the implementation of a task, and scripts in FEEL.

Source: BPMN 2.0.2, 10.3.1 (resource assignment), 10.3.3 (implementation of service and send tasks; script tasks),
10.3.4 (human performers and potential owners). The standard leaves the language of an assignment open; as the Java
engines read it, it is `user(a), group(b)`, and a plain name is a group. A resource is known by its name.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from lxml import etree

from engine.bpmn.dialects.editing import Foreign, drop, is_text
from engine.bpmn.dialects.performers import take_people
from engine.bpmn.parse_context import ParseContext, is_marked, text_of
from engine.bpmn.vocabulary import bpmn, local, saanphaen, zeebe

USER_TASK: Final = bpmn("userTask")
WORKING: Final = frozenset({bpmn("serviceTask"), bpmn("sendTask"), bpmn("businessRuleTask")})
_LANGUAGES: Final = {bpmn("scriptTask"): "scriptFormat", bpmn("globalScriptTask"): "scriptLanguage"}
_FEEL: Final = re.compile(
    r"feel|(text|application)/(x-)?feel|https?://www\.omg\.org/spec/(DMN|FEEL)/\S*", re.IGNORECASE
)
_TYPE: Final = re.compile(r"[^\W\d][\w. -]*")
_TECHNOLOGIES: Final = frozenset({"webService", "unspecified", "other"})  # what the drafts of BPMN 2.0 had
_SETTINGS: Final = tuple(zeebe(name) for name in ("taskDefinition", "calledDecision", "script"))


def translate(xml: etree._Element, context: ParseContext, resources: Mapping[str, str]) -> None:
    """Write anew who does a user task, and which work an implementation names; `resources` are names by id."""
    if xml.tag == USER_TASK:
        take_people(Foreign(xml, (), context), resources)
    elif xml.tag in WORKING:
        _work(xml, context)
    elif xml.tag in _LANGUAGES:
        _script(xml, context)


def _work(xml: etree._Element, context: ParseContext) -> None:
    """Take the name of an implementation as the type of work, unless the task says otherwise what it does."""
    name = (xml.get("implementation") or "").strip()
    if not name or name in _TECHNOLOGIES or name.startswith("##") or xml.get("messageRef"):
        return
    said = next(xml.iterdescendants(*_SETTINGS), None)
    if said is not None:  # that is what is done
        del xml.attrib["implementation"]
        if name not in said.attrib.values():
            Foreign(xml, (), context).says_otherwise("implementation", local(str(said.tag)))
    elif _TYPE.fullmatch(name):
        del xml.attrib["implementation"]
        Foreign(xml, (), context).put("taskDefinition", type=name)


def _script(xml: etree._Element, context: ParseContext) -> None:
    """Let a script in FEEL make a context, whose entries are variables: the standard names none for its result."""
    script = xml.find(bpmn("script"))
    language = _LANGUAGES[str(xml.tag)]
    if script is None or not is_text(script):
        return
    if not _FEEL.fullmatch((xml.get(language) or "").strip()) and not is_marked(text_of(script)):
        return
    if next(xml.iterdescendants(*_SETTINGS), None) is None:
        made = Foreign(xml, (), context).put("script", expression=f"={text_of(script).removeprefix('=')}")
        made.set(saanphaen("resultAs"), "variables")
        drop(script)
        xml.attrib.pop(language, None)
