"""Writes the settings of a step into a diagram. Inserting and changing a step share these operations."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from itertools import count

from saanphaen.engine import DiagramSteps, Step
from saanphaen.workflows.organization.positions.role_names import RoleNames
from saanphaen.workflows.processes.lane_roles import role_named
from saanphaen.workflows.processes.parallel_blocks import flows_into_joins
from saanphaen.workflows.processes.rounds import is_return
from saanphaen.workflows.processes.step_conditions import Condition
from saanphaen.workflows.processes.step_edits import templates
from saanphaen.workflows.processes.step_edits.assignees import candidate_group_of_task, first_role_in
from saanphaen.workflows.processes.step_edits.branch_returns import defer_return
from saanphaen.workflows.processes.step_edits.conditions import require_possible, write_conditions
from saanphaen.workflows.processes.step_edits.outline import SelectedStep
from saanphaen.workflows.processes.step_edits.reading import objection_flows, return_flow_of
from saanphaen.workflows.processes.step_edits.removal import remove_guard
from saanphaen.workflows.processes.step_edits.requesters import requesting_tasks
from saanphaen.workflows.processes.step_edits.settings import DEFAULT_DUE
from saanphaen.workflows.processes.step_edits.subjects import TOTAL, condition_subjects


class StepWriter:
    """A diagram under edit, with the forms and tasks that the edit has added. `names` is used to find a role's lane."""

    def __init__(self, files: Mapping[str, bytes], file: str, names: RoleNames) -> None:
        self.diagram = DiagramSteps(files[file], file)
        self.forms = dict[str, bytes]()
        self.plain_tasks = list[str]()
        self._files = files
        self._file = file
        self._names = names

    def changes(self) -> dict[str, bytes]:
        """Return the edited diagram and the new forms by file name."""
        return {self._file: self.diagram.written(), **self.forms}

    def select(self, step: str) -> SelectedStep:
        """Return a step of the diagram as it is now."""
        return SelectedStep({**self._files, **self.changes()}, self._file, step)

    def find(self, step_id: str) -> Step:
        """Return a step with its lane and its outgoing flows."""
        return next(step for step in self.diagram.steps() if step.id == step_id)

    def add_task(
        self,
        places: Sequence[str],
        name: str,
        group: str,
        *,
        beside: str,
        objections: Sequence[str] = (),
        joins_next_stage: bool = False,
    ) -> tuple[str, str]:
        """Insert a task with a new form at the given flows or step. Return its ID and its result variable.

        With any of `templates.OBJECTIONS`, the task is an approval. The caller draws their flows.
        """
        key = self._unused_key("approval" if objections else "step", name)
        self.forms[f"{key}.form"] = templates.form(key, objections)
        fragment = templates.fragment(key, approval=bool(objections))
        if joins_next_stage:
            fragment = templates.joining_next_stage(fragment)
        task = self.diagram.insert(
            fragment, places[0], name=name, lane=self.lane_for(group, beside), joining=places[1:]
        )
        self.diagram.assign(task, "role", group)
        if not objections:
            self.plain_tasks.append(task)
        return task, key

    def add_correction(self, approval: str, return_flow: str, group: str = "") -> None:
        """Insert a correction task into a return flow. It goes to `group`, the requester, or else the approver."""
        if not group:
            selected = self.select(approval)
            tasks = (task for task in requesting_tasks(selected) if task.scope == selected.step.scope)
            group = next(filter(None, map(candidate_group_of_task, (*tasks, selected.step))), "")
        task, _key = self.add_task([return_flow], templates.CORRECT, group, beside=approval)
        self.diagram.assign(task, "due", f'="{DEFAULT_DUE}"')

    def defer_return_until_join(self, approval: str) -> None:
        """Lead an approval's return through the join, if it goes from a parallel branch to a step before the split."""
        selected = self.select(approval)
        decision = selected.outcome_branching(selected.step)
        returned = return_flow_of(selected)
        if decision is None or returned is None:
            return
        if block := selected.block_left_by_return(decision.approved_flow, returned.target):
            arrivals = flows_into_joins(selected.process, block, decision.approved_flow, selected.blocks.values())
            defer_return(self.diagram, selected.process, block, returned, arrivals)

    def set_roles(self, step: str, group: str, *, everyone: bool) -> None:
        """Give a step to a candidate group or a list of them. With `everyone`, each gets its own task."""
        selected = self.select(step)
        task = selected.step
        if task.user_task is None:
            self.diagram.map_input(step, templates.RECIPIENTS, group)
            return
        key = templates.result_key(task)
        flows = objection_flows(selected)
        self.diagram.assign(step, "role", f"={templates.ROLE_VARIABLE}" if everyone else group)
        self.diagram.repeat(step, templates.loop(key, group, list(flows)) if everyone else None)
        if everyone == (task.multi_instance is not None):
            return
        answer = templates.answer_variable(key)
        self.diagram.rename_output(step, *((key, answer) if everyone else (answer, key)))
        for outcome, flow in flows.items():
            self.diagram.decide(flow.id, templates.objection_condition(key, outcome, everyone=everyone))

    def set_conditions(self, step: str, conditions: Sequence[Condition]) -> None:
        """Add, change or remove the guard around a step."""
        selected = self.select(step)
        subjects = condition_subjects(selected)
        expression = write_conditions(conditions, subjects)
        require_possible(expression, subjects)
        if not conditions:
            remove_guard(self.diagram, selected.guard)
            return
        if selected.guard is None:
            self._add_guard(selected)
            selected = self.select(step)
        guard = selected.guards[step]
        self.diagram.decide(guard.applying_flow.id, f"={expression}")
        reads_total = any(condition.subject == TOTAL for condition in conditions)
        if reads_total and guard.facts is None:
            self._insert_ahead(templates.PLAN_FACTS_FRAGMENT, selected, guard.split.incoming)
        elif not reads_total and guard.facts is not None:
            self.diagram.remove(guard.facts.id)

    def lane_for(self, group: str, beside: str) -> str:
        """Return the lane of a group's first role, which may be new. Without lanes for roles, use that of `beside`."""
        current_lane = self.find(beside).lane
        role = first_role_in(group)
        lanes = {role_named(lane, self._names): lane for lane in self.diagram.inner_lanes()}
        if not current_lane or role not in self._names.roles or not any(lanes):
            return current_lane
        used_lanes = (step.lane for step in self.diagram.steps() if step.lane and step.settings.get("role") == group)
        return lanes.get(role) or next(used_lanes, self._names.roles[role].name_th)

    def _add_guard(self, selected: SelectedStep) -> None:
        """Draw a split and a merge around a step. Work that a later step returns to it is still always corrected."""
        task = selected.step
        decision = selected.outcome_branching(task)
        onward = decision.approved_flow.id if decision else task.outgoing[0]
        merge = self.diagram.insert(templates.MERGE_FRAGMENT, onward, lane=self.find(task.id).lane)
        flows = (selected.process.flows[flow] for flow in task.incoming)
        entering = [flow.id for flow in flows if selected.is_earlier(flow.source) or not is_return(flow)]
        split = self._insert_ahead(templates.SPLIT_FRAGMENT, selected, entering or task.incoming)
        skipping = self.diagram.connect(split, merge)
        self.diagram.decide(skipping, "", otherwise=True)
        self.diagram.rename(skipping, templates.NO)

    def _insert_ahead(self, fragment: bytes, selected: SelectedStep, flows: Sequence[str]) -> str:
        """Lead flows through a fragment, which is drawn on the flow by which a case first arrives."""
        first, *others = sorted(flows, key=lambda flow: not selected.is_earlier(selected.process.flows[flow].source))
        return self.diagram.insert(fragment, first, lane=self.find(selected.step.id).lane, joining=others)

    def _unused_key(self, stem: str, name: str) -> str:
        """Return an unused name for a form and a variable. The hash prevents clashes between concurrent insertions."""
        contents = (*self._files.values(), *self.forms.values())
        seeds = (self._files[self._file] + f"{name}{attempt}".encode() for attempt in count())
        keys = (f"{stem}_{hashlib.sha256(seed).hexdigest()[:6]}" for seed in seeds)
        return next(key for key in keys if not any(key.encode() in content for content in contents))
