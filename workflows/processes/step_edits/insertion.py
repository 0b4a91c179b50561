"""Inserts a step or an approval into a process draft, complete with its form, gateway and return flow.

An approval is a task whose assignee either approves the work or returns it to an earlier task. A candidate group is the
expression for the position that may take a task.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import count
from typing import Final

from engine import ChangeRefused, DiagramSteps, Step
from workflows.organization.assignees import role_at_level
from workflows.organization.positions.lane_roles import role_named
from workflows.organization.positions.role_names import SHIPPED_ROLE_NAMES, RoleNames
from workflows.processes.deploy_rules.lost_results import names_read
from workflows.processes.step_edits import templates
from workflows.processes.step_edits.assignees import candidate_group_for_role, selected_candidate_group
from workflows.processes.step_edits.edit import Edit, StepEditRefused
from workflows.processes.step_edits.outline import CORRECTION, SelectedStep

MAX_NAME: Final = 255
MAX_DAYS: Final = 999
_DEFAULT_DUE: Final = "working-days:5"
_DUE_PATTERN: Final = re.compile(r"(?:working|calendar)-days:[1-9][0-9]{0,2}|cycle:\w+", re.ASCII)
_INVALID_XML_CHARACTERS: Final = re.compile("[\x00-\x1f\ud800-\udfff\ufffe\uffff]")


@dataclass(frozen=True, slots=True)
class NewStep:
    """The settings of a step to insert."""

    name: str
    role: str = ""  # Empty to use the selected step's role.
    due: str = _DEFAULT_DUE  # `working-days:N`, `calendar-days:N`, `cycle:STEP`, or empty for none
    approval: bool = False
    return_to: str = ""  # the ID of a task, `CORRECTION`, or empty for the recommended task


def insert_step(
    files: Mapping[str, bytes],
    file: str,
    new: NewStep,
    *,
    before: str = "",
    after: str = "",
    names: RoleNames = SHIPPED_ROLE_NAMES,
) -> Edit:
    """Insert a step before or after another one in the diagram `file`. `names` is used to find the role's lane.

    Raises:
        ChangeRefused: Nothing can be inserted there.
        StepEditRefused: A setting of the new step is not valid.
    """
    selected = SelectedStep(files, file, before or after)
    name = " ".join(new.name.split())
    if not 0 < len(name) <= MAX_NAME or _INVALID_XML_CHARACTERS.search(name):
        raise StepEditRefused(f"Expected a name of 1 to {MAX_NAME} printable characters.", field="name")
    if new.due and not _DUE_PATTERN.fullmatch(new.due):
        raise StepEditRefused(f"Expected a due date such as {_DEFAULT_DUE}, but got {new.due!r}.", field="due")
    candidate_group = candidate_group_for_role(selected, new.role)
    if before and _depends_on_selected_step(selected, candidate_group):
        raise ChangeRefused(why="too_early")
    flows = [flow.id for flow in selected.insertion_flows(before=bool(before), approval=new.approval)]
    diagram = DiagramSteps(files[file], file)
    forms = dict[str, bytes]()

    def add_task(places: Sequence[str], title: str, group: str, due: str, *, approval: bool) -> tuple[str, str]:
        """Insert a task with a new form at the given flows or step. Return its ID and its result variable."""
        key = _unused_key("approval" if approval else "step", {**files, **forms}, file, title)
        forms[f"{key}.form"] = templates.form(key, approval=approval)
        fragment = templates.fragment(key, approval=approval)
        lane = _choose_lane(diagram, selected.step.id, group, names)
        task = diagram.insert(fragment, places[0], name=title, lane=lane, joining=places[1:])
        diagram.assign(task, "role", group)
        diagram.assign(task, "due", f'="{due}"' if due else "")
        return task, key

    task, result_variable = add_task(flows or [after], name, candidate_group, new.due, approval=new.approval)
    if new.approval:
        target = _return_target(selected, new.return_to, before=bool(before))
        # `ways` are a step's outgoing flows. An approval's only flow leads to its gateway.
        gateway = _find_step(diagram, task).ways[0].target
        return_flow = diagram.connect(gateway, task if target == CORRECTION else target)
        diagram.decide(return_flow, f'={result_variable}.outcome = "return"')
        diagram.rename(return_flow, templates.RETURN)
        if target == CORRECTION:
            add_task(
                [return_flow],
                templates.CORRECT,
                selected_candidate_group(selected) or candidate_group,
                _DEFAULT_DUE,
                approval=False,
            )
    return Edit(files, {file: diagram.written(), **forms}, task)


def _depends_on_selected_step(selected: SelectedStep, group: str) -> bool:
    """Return whether a candidate group reads a result that only the selected service task gives."""
    step = selected.step
    others = (other for other in selected.process.elements.values() if other.id != step.id)
    results = {output.target for output in step.outputs} - {
        output.target for other in others for output in other.outputs
    }
    return step.work is not None and not results.isdisjoint(names_read(group.removeprefix("=")))


def _return_target(selected: SelectedStep, requested_target: str, *, before: bool) -> str:
    targets = selected.return_targets(before=before)
    if requested_target and requested_target not in targets:
        raise StepEditRefused(
            f"Expected a return to one of {targets}, but got {requested_target!r}.", field="return_to"
        )
    return requested_target or targets[0]


def _choose_lane(diagram: DiagramSteps, selected: str, group: str, names: RoleNames) -> str:
    """Return the name of the role's lane, which may be new. Lanes that are not named after roles are left alone."""
    selected_lane = _find_step(diagram, selected).lane
    role = role_at_level(group) or group.lstrip('="').partition("@")[0]
    lanes = {role_named(lane, names): lane for lane in diagram.inner_lanes()}
    if not selected_lane or role not in names.roles or not any(lanes):
        return selected_lane
    used_lanes = (step.lane for step in diagram.steps() if step.lane and step.settings.get("role") == group)
    return lanes.get(role) or next(used_lanes, names.roles[role].name_th)


def _find_step(diagram: DiagramSteps, step_id: str) -> Step:
    return next(step for step in diagram.steps() if step.id == step_id)


def _unused_key(stem: str, files: Mapping[str, bytes], file: str, name: str) -> str:
    """Return an unused name for a form and a variable. The hash prevents clashes between concurrent insertions."""
    keys = (
        f"{stem}_{hashlib.sha256(files[file] + f'{name}{attempt}'.encode()).hexdigest()[:6]}" for attempt in count()
    )
    return next(key for key in keys if not any(key.encode() in content for content in files.values()))
