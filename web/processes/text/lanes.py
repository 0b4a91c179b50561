"""Lanes show who does the steps: whose a lane is, and which steps stand in the lane of somebody else."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import TypedDict

from flask_babel import gettext as _

from engine import Element, Process, Step
from web.core.text.escalation import lane_words, present_names, role_words
from web.core.text.translated_names import translated
from web.processes.blueprint import blueprint
from web.processes.text.choices import Choice, Choices
from web.processes.text.expressions.diagram_values import read_who, usual_unit, write_who
from workflows.organization.positions.lane_roles import role_named
from workflows.organization.roles import find_role

blueprint.add_app_template_global(lane_words)


class Owner(TypedDict):
    """Whose a lane is: the role, and how a step of it is written."""

    role: str
    who: str


class Stray(TypedDict):
    """A step in the lane of another role than its own."""

    id: str
    lane: str
    text: str


class Lanes(TypedDict):
    """The lanes that are somebody's, by name, and the steps that stand elsewhere than they belong."""

    owners: dict[str, Owner]
    strays: list[Stray]


def lanes_of(processes: Iterable[Process], names: Iterable[str] = ()) -> Lanes:
    """Return whose the lanes are: of the role that they are called by, else of the one that does most of their steps.

    `names` are those of lanes that may be empty.
    """
    tasks: dict[str, list[tuple[Element, tuple[str, str]]]] = {name: [] for name in names}
    for element, who in _tasks(processes):
        tasks.setdefault(element.lane or "", []).append((element, who))
    owners = {lane: owner for lane, own in tasks.items() if lane and (owner := _owner(lane, [who for _e, who in own]))}
    strays = [
        Stray(id=element.id, lane=lane, text=_told(element, lane, role))
        for lane, owner in owners.items()
        for element, (role, _unit) in tasks[lane]
        if role != owner["role"]
    ]
    return {"owners": owners, "strays": strays}


def lane_choices(lanes: Sequence[str], choices: Choices) -> dict[str, list[Choice]]:
    """Return where a step can be put: the lanes that there are, and a new one for each role that has none."""
    names = present_names()
    have = {role_named(lane, names) for lane in lanes}
    there: list[Choice] = [{"value": lane, "label": lane_words(lane)} for lane in lanes]
    new: list[Choice] = [
        {"value": one["label"], "label": one["label"]} for one in choices["roles"] if one["value"] not in have
    ]
    return {words: found for words, found in ((str(_("Existing lanes")), there), (str(_("Add a lane")), new)) if found}


def lanes_by_role(steps: Sequence[Step], lanes: Sequence[str]) -> dict[str, str]:
    """Return for each task of one role the lane of that role: its own, another one, or a new one."""
    doers = ((step, read_who(step.settings.get("role", ""))) for step in steps if not step.depth)
    tasks = [(step, who) for step, who in doers if who is not None and find_role(who[0]) is not None]
    owners = {lane: _owner(lane, [who for step, who in tasks if step.lane == lane]) for lane in lanes}
    role_of = {lane: owner["role"] for lane, owner in owners.items() if owner}
    lane_of = {role: lane for lane, role in reversed(role_of.items())}
    return {
        step.id: step.lane if role_of.get(step.lane) == role else lane_of.get(role) or role_words(role)
        for step, (role, _unit) in tasks
    }


def _tasks(processes: Iterable[Process]) -> Iterator[tuple[Element, tuple[str, str]]]:
    """Yield the tasks of one known role each, with role and unit."""
    for process in processes:
        for element in process.elements.values():
            groups = element.user_task.candidate_groups if element.user_task is not None else None
            who = read_who(f"={groups.text}" if groups.is_feel else groups.text) if groups is not None else None
            if who is not None and find_role(who[0]) is not None:
                yield element, who


def _owner(lane: str, doers: list[tuple[str, str]]) -> Owner | None:
    counts = Counter(role for role, _unit in doers)
    role = role_named(lane, present_names()) or next((one for one in counts if 2 * counts[one] > len(doers)), "")
    if not role:
        return None
    usual = usual_unit(role)
    unit = next((unit for (one, unit), _count in Counter(doers).most_common() if one == role), usual)
    return {"role": role, "who": write_who(role, unit)}


def _told(element: Element, lane: str, role: str) -> str:
    facts = {"step": translated(element.name) or _("Task"), "lane": lane_words(lane), "role": role_words(role)}
    return str(_("“%(step)s” is in the lane “%(lane)s”, but is done by %(role)s.", **facts))
