"""What the step dialog offers at one place in a diagram, with labels in the reader's language."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import ChangeRefused, ElementKind, form_ids
from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.text.escalation import current_role_names, role_display_name
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.roles import LEVELS
from saanphaen.web.processes.text.expressions.known_values import KnownValue, plan_total_value, unit_value
from saanphaen.web.processes.text.versions import describe_setting_value, listed_roles
from saanphaen.workflows.core.calendar.late_choice import LateAction
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationPolicy
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import (
    POLICY_ATTRIBUTE,
    is_own_case,
    read_escalation_policies,
)
from saanphaen.workflows.organization.assignees import ACTION_PLAN, PLANNING_PROCESSES, PROCESSES_FOR_BOTH_LEVELS
from saanphaen.workflows.processes.calendar_steps import ACTION_CALENDAR, CALENDAR
from saanphaen.workflows.processes.deploy_rules.step_settings.late_steps import is_reserved
from saanphaen.workflows.processes.parallel_blocks import is_join
from saanphaen.workflows.processes.step_edits import (
    CORRECTION,
    TOTAL,
    UNIT,
    NewStep,
    SelectedStep,
    Subject,
    candidate_group_of_task,
    condition_subjects,
    first_role_in,
    group_templates_by_level,
    has_refusal,
    offered_roles,
    read_step,
    returns_for_existing_approval,
    returns_for_new_approval,
)
from saanphaen.workflows.processes.tasks.return_paths import tasks_ahead

CHANGE: Final = "change"
"""The action that edits the selected step. `before` and `after` insert a new one beside it."""
NEW_ROLE: Final = "+"
"""The option of a role list that creates a role."""
_INITIAL_DUE: Final = "working-days:3"


class StepChoices:
    """The dialog's initial settings and options. A place that allows no such edit raises `ChangeRefused`."""

    def __init__(self, files: Mapping[str, bytes], file: str, step: str, act: str) -> None:
        self._selected = SelectedStep(files, file, step)
        self._process = self._selected.process
        self.is_new = act != CHANGE
        self.is_before = act in {"before", CHANGE}
        self._stored = None if self.is_new else read_step(files, file, step)
        if not self.is_new and self._stored is None:
            raise ChangeRefused(why="no_settings")
        self.initial = self._stored.step if self._stored else self._initial_new_step()
        # The name in the reader's language. The step keeps its stored name unless the user changes this one.
        self.shown_name = " ".join(translated(self.initial.name).split())
        self.allows_refusal = self._selected.allows_refusal if self.is_new else has_refusal(self._selected)
        self.selected_name = self._step_name(step)
        self.is_for_both_levels = self._process.id in PROCESSES_FOR_BOTH_LEVELS
        targets = self._stored.return_targets if self._stored else self._selected.return_targets(before=self.is_before)
        self.return_targets = {
            target: _("A new correction step") if target == CORRECTION else self._step_name(target)
            for target in targets
        }

    @property
    def is_first_step(self) -> bool:
        """Whether the new step follows the start of the process."""
        step = self._selected.step
        return step.kind is ElementKind.START_EVENT and step.scope == self._process.id

    @property
    def is_after_join(self) -> bool:
        """Whether the new step follows parallel steps."""
        return not self.is_before and is_join(self._selected.step)

    @property
    def late_actions(self) -> dict[str, str]:
        """The labels of what can be done if the step is late. Telling nobody in particular follows the policy."""
        actions = {LateAction.TELL: _("Tell")}
        stored = self.initial.if_late.action
        if self.is_new or stored is LateAction.PASS or not is_reserved(self._process, self._selected.step):
            actions[LateAction.PASS] = _("Pass it to")
        if stored is LateAction.LAPSE or self._selected.allows_refusal:
            actions[LateAction.LAPSE] = _("End the request")
        return {str(action): label for action, label in actions.items()}

    @property
    def late_roles(self) -> dict[str, str]:
        """The names of the roles that can be chosen for a late task, by code."""
        stored = self.initial.if_late.role
        return self.roles | ({stored: role_display_name(stored)} if stored else {})

    def policies(self, step: NewStep) -> list[EscalationPolicy]:
        """Return the escalation policy of a step with these settings, and then the others that some units have."""
        with current_or_new_reading() as read:
            policies = read_escalation_policies(read.session)
        task = self._selected.step
        named = "" if self.is_new else task.properties.get(POLICY_ATTRIBUTE, "")
        roles = [role or first_role_in(candidate_group_of_task(task)) for role in step.roles]
        is_own = is_own_case(self._process.id, None)
        found = (
            policies.policy_for(self._process.id, "" if self.is_new else task.id, role, named, unit, is_own=is_own)
            for unit in sorted({"", *(target.unit for target in policies.uses)})
            for role in (roles if step.everyone else roles[:1])
        )
        return list(dict.fromkeys(found))

    def waits_for_join(self, target: str) -> bool:
        """Return whether work that is returned to a target leaves a parallel branch, and so waits for the others."""
        if target not in self._process.elements:
            return False
        flows = self._selected.insertion_flows(before=self.is_before, approval=True) if self._selected.blocks else []
        return bool(flows) and self._selected.block_left_by_return(flows[0], target) is not None

    def repeats_parallel_steps(self, target: str) -> bool:
        """Return whether work that is returned to a target passes through parallel steps again."""
        selected = self._selected
        repeated = set(tasks_ahead(self._process, target)) if target in self._process.elements else set()
        done = {task.id for task in selected.earlier_tasks(before=self.is_before)}
        blocks = (block for block in selected.blocks.values() if block.inside.isdisjoint({target, selected.step.id}))
        return self.waits_for_join(target) or any(block.inside & repeated & done for block in blocks)

    @property
    def form_id(self) -> str:
        """The ID of the selected step's form, or an empty string if the draft has no form for it."""
        task = self._selected.step.user_task
        return task.form_id if task and task.form_id and task.form_id in form_ids(self._selected.files) else ""

    @cached_property
    def recommended_return(self) -> str:
        """The target to which the work is returned unless the user chooses another, or nothing if there is none."""
        if not self.is_new:
            return self.initial.return_to
        return next(returns_for_new_approval(self._selected, before=self.is_before), "")

    @cached_property
    def offered_returns(self) -> dict[str, str]:
        """The return targets that the dialog lists. Each takes a legal check, so previews and saves do not ask."""
        offered = (
            returns_for_new_approval(self._selected, before=self.is_before)
            if self.is_new
            else returns_for_existing_approval(self._selected)
        )
        return {target: self.return_targets[target] for target in offered}

    def can_edit(self, setting: str) -> bool:
        """Return whether the dialog can change a setting. The others are edited in the diagram."""
        return self._stored is None or setting in self._stored.editable

    @cached_property
    def current_assignee(self) -> str:
        """Who does the selected step, or an empty string if a new step cannot go to the same people."""
        return describe_setting_value(candidate_group_of_task(self._selected.step))

    @cached_property
    def current_roles(self) -> list[str]:
        """The names of the selected step's roles, if it has a list of them."""
        return listed_roles(candidate_group_of_task(self._selected.step))

    @cached_property
    def roles(self) -> dict[str, str]:
        """The names of the roles that can work here, by code."""
        offered = offered_roles(self._selected, current_role_names().roles.values())
        return {code: role_display_name(code) for code in offered}

    def stand_in_for_new_role(self, level: str, step: NewStep) -> str:
        """Return a role of this level that the step does not name. Its due dates are those that a new role will get."""
        roles = current_role_names().roles
        named = {*step.roles, step.if_late.role}
        return next((code for code in self.roles if roles[code].level == level and code not in named), "")

    @property
    def levels(self) -> dict[str, str]:
        """The kinds of unit in which a new role could work here."""
        usable = group_templates_by_level(self._selected)
        return {level: str(label) for level, label in LEVELS.items() if level in usable}

    @cached_property
    def calendar_steps(self) -> dict[str, str]:
        """The dates of the cycle's calendar that can be a due date here."""
        if self._process.id not in PLANNING_PROCESSES:
            return {}
        steps = ACTION_CALENDAR if self._process.id == ACTION_PLAN else CALENDAR
        return {f"cycle:{step.code}": translated(step.name) for step in steps}

    @cached_property
    def units(self) -> dict[str, str]:
        """The names of the units that run the process, by code."""
        return dict(unit_value(self._process).choices)

    @cached_property
    def subjects(self) -> dict[str, Subject]:
        """What a condition can ask about here, by name."""
        return {subject.name: subject for subject in condition_subjects(self._selected, before=self.is_before)}

    @cached_property
    def known_values(self) -> dict[str, KnownValue]:
        """The label and options of each subject, by name."""
        return {name: self._labelled(subject) for name, subject in self.subjects.items()}

    def _initial_new_step(self) -> NewStep:
        """Return an approval, or a task where nobody has done any work that could be approved."""
        is_nested = self._selected.step.scope != self._process.id
        follows_work = is_nested or bool(self._selected.earlier_tasks(before=self.is_before))
        return NewStep("", due=_INITIAL_DUE, approval=follows_work)

    def _labelled(self, subject: Subject) -> KnownValue:
        if subject.name == TOTAL:
            return plan_total_value()
        if subject.name == UNIT:
            return unit_value(self._process)
        options = {code: translated(label) for code, label in subject.options.items()}
        if subject.kind == "boolean":
            options = {"true": _("yes"), "false": _("no")}
        label = f"{translated(subject.label) or subject.name} ({self._step_name(subject.step)})"
        return KnownValue(subject.name, label, subject.kind, tuple(options.items()))

    def _step_name(self, step: str) -> str:
        element = self._process.elements[step]
        return translated(element.name) or str(_("the parallel steps") if is_join(element) else _("an unnamed step"))
