"""Translates standard performers and potential owners in the Java engines' `user(a), group(b)` syntax.

A performer becomes the assignee of a user task, and potential owners become its candidate users and groups.
`foreign.put` writes these settings into the XML tree, and the translated role is removed from it.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.dialects.editing import ForeignSettings, drop, is_formal, parts_of_role, role_expression_text
from saanphaen.engine.bpmn.parse_context import has_feel_prefix, text_of
from saanphaen.engine.bpmn.vocabulary import EXTENSION_ELEMENTS, bpmn, local, reference, zeebe

_CANDIDATE: Final = re.compile(r"\s*(?:(user|group)\s*\(\s*([^()]*?)\s*\)|([^(),]+?))\s*(?:,|$)")
_ONE_USER: Final = re.compile(r"\Auser\s*\(\s*([^()\s]+)\s*\)\Z")
_PERFORMERS: Final = (bpmn("humanPerformer"), bpmn("performer"))
_DESCRIPTIVE_ROLES: Final = (bpmn("performer"), bpmn("resourceRole"))


def translate_resource_roles(foreign: ForeignSettings, resources: Mapping[str, str]) -> None:
    """Translate the roles that assign a user task. Unsupported roles remain for validation to report.

    Args:
        foreign: The user task.
        resources: The names of the file's resources by id; a potential owner that refers to one is a group.
    """
    for xml in list(foreign.xml.iterchildren(*_PERFORMERS)):
        name = _ONE_USER.sub(r"\1", role_expression_text(xml)) or _resource_name(xml, resources)
        if name and ("(" not in name or has_feel_prefix(name)):
            foreign.put("assignmentDefinition", assignee=name)
            drop(xml)
    users: list[str] = []
    groups: list[str] = []
    for xml in list(foreign.xml.iterchildren(bpmn("potentialOwner"))):
        text = role_expression_text(xml)
        resource = _resource_name(xml, resources)
        if text.startswith("="):  # a FEEL expression yields a list of groups
            foreign.put("assignmentDefinition", candidateGroups=text)
            drop(xml)
            continue
        candidates = ([], [resource]) if resource and "," not in resource else _parse_candidates(text)
        if candidates is None:
            continue
        users += candidates[0]
        groups += candidates[1]
        drop(xml)
    for xml in list(foreign.xml.iterchildren(*_PERFORMERS, bpmn("potentialOwner"), bpmn("resourceRole"))):
        if _only_describes(xml, foreign):
            _drop_descriptive_role(xml, foreign, resources)
    for setting, names in (("candidateUsers", users), ("candidateGroups", groups)):
        if names:
            _add_candidates(foreign, setting, names)


def _only_describes(role: etree._Element, foreign: ForeignSettings) -> bool:
    """Return whether a role is only descriptive: it has no formal expression and restricts nobody.

    The resource of a human performer or potential owner is meant to exclude other users. Such a role is descriptive
    only if the task also has this engine's assignment setting.
    """
    expressions = [xml for xml in role.iterdescendants(bpmn("expression"), bpmn("formalExpression")) if text_of(xml)]
    if any(map(is_formal, expressions)):
        return False
    if role.find(bpmn("resourceRef")) is None or role.tag in _DESCRIPTIVE_ROLES:
        return True
    assignment = foreign.xml.find(f"{EXTENSION_ELEMENTS}/{zeebe('assignmentDefinition')}")
    return (
        assignment is not None
        and assignment not in foreign.context.generated_settings
        and any(assignment.attrib.values())
    )


def _drop_descriptive_role(role: etree._Element, foreign: ForeignSettings, resources: Mapping[str, str]) -> None:
    """Remove a descriptive role, and report either its dangling reference or that it has no effect."""
    resource_ref = role.find(bpmn("resourceRef"))
    if resource_ref is None or reference(text_of(resource_ref)) in resources:
        foreign.report_no_effect(local(str(role.tag)))
    else:
        with foreign.context.descriptive_part():
            foreign.context.report_dangling(
                resource_ref, foreign.element_id, "resourceRef", reference(text_of(resource_ref))
            )
    drop(role)


def _add_candidates(foreign: ForeignSettings, setting: str, names: list[str]) -> None:
    """Add names to the candidate users or groups that the task already has."""
    assignment = foreign.put("assignmentDefinition")
    existing_value = assignment.attrib.pop(setting, None)
    if existing_value is not None and not str(existing_value).startswith("="):
        names = list(dict.fromkeys([*str(existing_value).split(","), *names]))
    elif existing_value is not None:
        assignment.set(setting, str(existing_value))  # an expression cannot be extended; `put` reports that
    foreign.put("assignmentDefinition", **{setting: ",".join(names)})


def _resource_name(role: etree._Element, resources: Mapping[str, str]) -> str:
    """Return the name of the resource that a role refers to, or "" if the role contains anything else."""
    resource_ref = role.find(bpmn("resourceRef"))
    if resource_ref is None or any(part.tag != resource_ref.tag for part in parts_of_role(role)):
        return ""
    if resource_ref.attrib or set(role.attrib) - {"id", "name"}:
        return ""
    return resources.get(reference(text_of(resource_ref)), "")


def _parse_candidates(text: str) -> tuple[list[str], list[str]] | None:
    """Return users and groups of a list such as `user(a), group(b), c`; a plain name is a group."""
    users: list[str] = []
    groups: list[str] = []
    position = 0
    while position < len(text):
        match = _CANDIDATE.match(text, position)
        if match is None:
            return None
        kind, wrapped_name, plain_name = match.groups()
        name = wrapped_name if kind else plain_name
        if kind == "user":
            users.append(name)
        else:
            groups.append(name)
        position = match.end()
    return (users, groups) if users or groups else None
