"""Makes sure that a user task which another tool restricts is never open to everybody here.

`find_restrictions` looks at the file before its translation. `refuse_lost_restrictions` then reports each of those
tasks that the translation left without an assignment.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.dialects.editing import ForeignSettings, filled_inputs
from saanphaen.engine.bpmn.juel import feel_string
from saanphaen.engine.bpmn.parse_context import ParseContext, text_of
from saanphaen.engine.bpmn.vocabulary import EXTENSION_ELEMENTS, FLOW_NODE_REF, LANE, bpmn, local, zeebe

_USER_TASK: Final = bpmn("userTask")
_ROLES: Final = (bpmn("humanPerformer"), bpmn("potentialOwner"), bpmn("performer"))
_EXPRESSIONS: Final = (bpmn("expression"), bpmn("formalExpression"))
_SETTINGS: Final = frozenset({"assignee", "candidateUsers", "candidateGroups", "ActorId", "GroupId", "SwimlaneActorId"})
_INITIATOR_LANE: Final = re.compile(r"(process.?)?initiator", re.IGNORECASE)  # "Process Initiator"


def find_restrictions(root: etree._Element) -> dict[etree._Element, str]:
    """Return the name of the setting, in any notation, that says who does each user task."""
    return {task: name for task in root.iter(_USER_TASK) if (name := next(_restricting_settings(task), ""))}


def offer_to_lanes(root: etree._Element, context: ParseContext) -> dict[etree._Element, str]:
    """Offer each unassigned task to the group that its lane names, as SpiffWorkflow does.

    The lane of the process's initiator names no group, so its tasks are returned to be refused.
    """
    untranslated = {}
    for task, lane in _lanes_of_tasks(root).items():
        name = str(lane.get("name") or "").strip()
        if _INITIATOR_LANE.fullmatch(name):
            untranslated[task] = f"lane {name}"
        elif name and not _is_assigned(task):
            ForeignSettings(task, (), context).put("assignmentDefinition", candidateGroups=f"=[{feel_string(name)}]")
    return untranslated


def find_swimlane_tasks(root: etree._Element) -> dict[etree._Element, str]:
    """Return the tasks that share a lane with an assigned task. jBPM gives them all to the same person."""
    lanes = _lanes_of_tasks(root)
    assigned_lanes = {lane for task, lane in lanes.items() if _is_assigned(task)}
    return {
        task: f"lane {lane.get('name') or lane.get('id')}" for task, lane in lanes.items() if lane in assigned_lanes
    }


def refuse_lost_restrictions(restrictions: Mapping[etree._Element, str], context: ParseContext) -> None:
    """Report the restricted tasks that have no assignment. Validation reports a role that is still in the tree."""
    for task, name in restrictions.items():
        if not _is_assigned(task) and next(task.iterchildren(*_ROLES), None) is None:
            ForeignSettings(task, (), context).report_lost_assignment(name)


def _restricting_settings(task: etree._Element) -> Iterator[str]:
    for role in task.iterchildren(*_ROLES):
        if any(map(text_of, role.iterdescendants(*_EXPRESSIONS))):
            yield local(str(role.tag))
    names = [local(str(name)) for name, value in task.attrib.items() if str(value).strip()]
    names += [local(str(child.tag)) for child in task.iterfind(f"{EXTENSION_ELEMENTS}/*") if text_of(child)]
    yield from (name for name in (*names, *filled_inputs(task)) if name in _SETTINGS)


def _is_assigned(task: etree._Element) -> bool:
    settings = task.iterfind(f"{EXTENSION_ELEMENTS}/{zeebe('assignmentDefinition')}")
    return any(str(value).strip() for setting in settings for value in setting.attrib.values())


def _lanes_of_tasks(root: etree._Element) -> dict[etree._Element, etree._Element]:
    """Return the innermost lane of each user task, or else of the sub-process around it."""
    lane_by_id = {text_of(node): lane for lane in root.iter(LANE) for node in lane.iterchildren(FLOW_NODE_REF)}
    lanes = {}
    for task in root.iter(_USER_TASK):
        listed_ids = [str(xml.get("id")) for xml in (task, *task.iterancestors()) if xml.get("id") in lane_by_id]
        if listed_ids:
            lanes[task] = lane_by_id[listed_ids[0]]
    return lanes
