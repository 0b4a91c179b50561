"""Finds the role that owns each lane, and the steps that are in another role's lane."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import TypedDict

from flask_babel import gettext as _

from saanphaen.engine import Element, Process, Step
from saanphaen.web.core.text.escalation import current_role_names, lane_display_name, role_display_name
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.text.choices import Choices, PickerOption
from saanphaen.web.processes.text.expressions.diagram_values import default_unit_of_role, read_assignee, write_assignee
from saanphaen.workflows.organization.roles import find_role
from saanphaen.workflows.processes.lane_roles import role_named

blueprint.add_app_template_global(lane_display_name)


class LaneOwner(TypedDict):
    """The role that owns a lane, and the assignee expression for its steps."""

    role: str
    who: str


class MisplacedStep(TypedDict):
    """A step that is in another role's lane."""

    id: str
    lane: str
    text: str


class Lanes(TypedDict):
    """The owners of the lanes, by lane name, and the misplaced steps."""

    owners: dict[str, LaneOwner]
    strays: list[MisplacedStep]


def analyse_lanes(processes: Iterable[Process], names: Iterable[str] = ()) -> Lanes:
    """Return each lane's owner: the role that it is named after, or else the role with most of its steps.

    `names` adds lanes that may have no steps.
    """
    tasks: dict[str, list[tuple[Element, tuple[str, str]]]] = {name: [] for name in names}
    for element, assignee in _single_role_tasks(processes):
        tasks.setdefault(element.lane or "", []).append((element, assignee))
    owners: dict[str, LaneOwner] = {}
    for lane, lane_tasks in tasks.items():
        if lane and (owner := _lane_owner(lane, [assignee for _element, assignee in lane_tasks])):
            owners[lane] = owner
    strays = [
        MisplacedStep(id=element.id, lane=lane, text=_describe_misplaced_step(element, lane, role))
        for lane, owner in owners.items()
        for element, (role, _unit) in tasks[lane]
        if role != owner["role"]
    ]
    return {"owners": owners, "strays": strays}


def lane_choices(lanes: Sequence[str], choices: Choices) -> dict[str, list[PickerOption]]:
    """Return the lanes that a step can move to: the existing ones, and a new one for each other role."""
    names = current_role_names()
    roles_with_lane = {role_named(lane, names) for lane in lanes}
    existing: list[PickerOption] = [{"value": lane, "label": lane_display_name(lane)} for lane in lanes]
    new: list[PickerOption] = [
        {"value": role["label"], "label": role["label"]}
        for role in choices["roles"]
        if role["value"] not in roles_with_lane
    ]
    groups = ((str(_("Existing lanes")), existing), (str(_("Add a lane")), new))
    return {heading: options for heading, options in groups if options}


def lanes_by_role(steps: Sequence[Step], lanes: Sequence[str]) -> dict[str, str]:
    """Return the lane for each single-role task: its current lane, another of its role, or a new one."""
    assignees = ((step, read_assignee(step.settings.get("role", ""))) for step in steps if not step.depth)
    tasks = [
        (step, assignee) for step, assignee in assignees if assignee is not None and find_role(assignee[0]) is not None
    ]
    owners = {lane: _lane_owner(lane, [assignee for step, assignee in tasks if step.lane == lane]) for lane in lanes}
    role_of = {lane: owner["role"] for lane, owner in owners.items() if owner}
    lane_of = {role: lane for lane, role in reversed(role_of.items())}
    return {
        step.id: step.lane if role_of.get(step.lane) == role else lane_of.get(role) or role_display_name(role)
        for step, (role, _unit) in tasks
    }


def _single_role_tasks(processes: Iterable[Process]) -> Iterator[tuple[Element, tuple[str, str]]]:
    """Yield the tasks that are assigned to one known role, each with its role and unit."""
    for process in processes:
        for element in process.elements.values():
            groups = element.user_task.candidate_groups if element.user_task is not None else None
            if groups is None:
                continue
            assignee = read_assignee(f"={groups.text}" if groups.is_feel else groups.text)
            if assignee is not None and find_role(assignee[0]) is not None:
                yield element, assignee


def _lane_owner(lane: str, assignees: list[tuple[str, str]]) -> LaneOwner | None:
    """Return the role that a lane is named after, or else the role that has more than half of its tasks."""
    counts = Counter(role for role, _unit in assignees)
    role = role_named(lane, current_role_names()) or next(
        (code for code in counts if 2 * counts[code] > len(assignees)), ""
    )
    if not role:
        return None
    default_unit = default_unit_of_role(role)
    unit = next((unit for (code, unit), _count in Counter(assignees).most_common() if code == role), default_unit)
    return {"role": role, "who": write_assignee(role, unit)}


def _describe_misplaced_step(element: Element, lane: str, role: str) -> str:
    facts = {
        "step": translated(element.name) or _("Task"),
        "lane": lane_display_name(lane),
        "role": role_display_name(role),
    }
    return str(_("“%(step)s” is in the lane “%(lane)s”, but is done by %(role)s.", **facts))
