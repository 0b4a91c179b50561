"""The standard's human performers and potential owners as the Java engines read them: `user(a), group(b)`."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from lxml import etree

from engine.bpmn.dialects.editing import Foreign, drop, is_formal, only_expression, parts_of_role
from engine.bpmn.parse_context import is_marked, text_of
from engine.bpmn.vocabulary import EXTENSION_ELEMENTS, bpmn, local, reference, zeebe

_PART: Final = re.compile(r"\s*(?:(user|group)\s*\(\s*([^()]*?)\s*\)|([^(),]+?))\s*(?:,|$)")
_ONE_USER: Final = re.compile(r"\Auser\s*\(\s*([^()\s]+)\s*\)\Z")
_PERFORMERS: Final = (bpmn("humanPerformer"), bpmn("performer"))
_DESCRIBING: Final = (bpmn("performer"), bpmn("resourceRole"))


def take_people(foreign: Foreign, resources: Mapping[str, str]) -> None:
    """Take who may do a user task; what cannot be read so stays, and the gate tells of it.

    Args:
        foreign: The user task.
        resources: The names of the file's resources by id; a potential owner that refers to one is a group.
    """
    for xml in list(foreign.xml.iterchildren(*_PERFORMERS)):
        name = _ONE_USER.sub(r"\1", only_expression(xml)) or _resource(xml, resources)
        if name and ("(" not in name or is_marked(name)):
            foreign.put("assignmentDefinition", assignee=name)
            drop(xml)
    users: list[str] = []
    groups: list[str] = []
    for xml in list(foreign.xml.iterchildren(bpmn("potentialOwner"))):
        text, resource = only_expression(xml), _resource(xml, resources)
        if text.startswith("="):  # FEEL tells a list of groups
            foreign.put("assignmentDefinition", candidateGroups=text)
            drop(xml)
            continue
        found = ([], [resource]) if resource and "," not in resource else _people(text)
        if found is None:
            continue
        users += found[0]
        groups += found[1]
        drop(xml)
    for xml in list(foreign.xml.iterchildren(*_PERFORMERS, bpmn("potentialOwner"), bpmn("resourceRole"))):
        if _only_describes(xml, foreign):
            _pass_over(xml, foreign, resources)
    for setting, names in (("candidateUsers", users), ("candidateGroups", groups)):
        if names:
            _add(foreign, setting, names)


def _only_describes(role: etree._Element, foreign: Foreign) -> bool:
    """Tell whether a role says nothing that could be worked out, and leaves nothing open of who may do the task.

    The resource of a human performer or potential owner is meant to keep others out, unless our own setting does that.
    """
    expressions = [xml for xml in role.iterdescendants(bpmn("expression"), bpmn("formalExpression")) if text_of(xml)]
    if any(map(is_formal, expressions)):
        return False
    if role.find(bpmn("resourceRef")) is None or role.tag in _DESCRIBING:
        return True
    own = foreign.xml.find(f"{EXTENSION_ELEMENTS}/{zeebe('assignmentDefinition')}")
    return own is not None and own not in foreign.context.made and any(own.attrib.values())


def _pass_over(role: etree._Element, foreign: Foreign, resources: Mapping[str, str]) -> None:
    """Take out a role that only describes; tell of its broken id, else that it changes nothing."""
    named = role.find(bpmn("resourceRef"))
    if named is None or reference(text_of(named)) in resources:
        foreign.without_effect(local(str(role.tag)))
    else:
        with foreign.context.describing():
            foreign.context.dangling(named, foreign.element_id, "resourceRef", reference(text_of(named)))
    drop(role)


def _add(foreign: Foreign, setting: str, names: list[str]) -> None:
    """Put names beside those that the task names already."""
    found = foreign.put("assignmentDefinition")
    written = found.attrib.pop(setting, None)
    if written is not None and not str(written).startswith("="):
        names = list(dict.fromkeys([*str(written).split(","), *names]))
    elif written is not None:
        found.set(setting, str(written))  # a list that is worked out: `put` tells of the contradiction
    foreign.put("assignmentDefinition", **{setting: ",".join(names)})


def _resource(role: etree._Element, resources: Mapping[str, str]) -> str:
    """Return the name of the resource that a role refers to; empty where there is more in it."""
    named = role.find(bpmn("resourceRef"))
    if named is None or any(part.tag != named.tag for part in parts_of_role(role)):
        return ""
    if named.attrib or set(role.attrib) - {"id", "name"}:
        return ""
    return resources.get(reference(text_of(named)), "")


def _people(text: str) -> tuple[list[str], list[str]] | None:
    """Return users and groups of a list such as `user(a), group(b), c`; a plain name is a group."""
    users: list[str] = []
    groups: list[str] = []
    place = 0
    while place < len(text):
        found = _PART.match(text, place)
        if found is None:
            return None
        kind, named, plain = found.groups()
        (users if kind == "user" else groups).append(named if kind else plain)
        place = found.end()
    return (users, groups) if users or groups else None
