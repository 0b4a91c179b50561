"""Common edits of a draft, each as one function of its files: insert, read, change and remove a step."""

from saanphaen.workflows.processes.step_conditions import Condition, read_conditions
from saanphaen.workflows.processes.step_edits.added_approvals import AddedApproval, added_approvals
from saanphaen.workflows.processes.step_edits.assignees import (
    candidate_group_of_task,
    first_role_in,
    group_templates_by_level,
    offered_roles,
)
from saanphaen.workflows.processes.step_edits.change import change_step
from saanphaen.workflows.processes.step_edits.due_dates import read_due
from saanphaen.workflows.processes.step_edits.edit import Edit, StepConditionRefused, StepEditRefused, unused_forms
from saanphaen.workflows.processes.step_edits.field_changes import follow_field_changes
from saanphaen.workflows.processes.step_edits.insertion import insert_step
from saanphaen.workflows.processes.step_edits.offered_returns import (
    returns_for_existing_approval,
    returns_for_new_approval,
)
from saanphaen.workflows.processes.step_edits.outline import CORRECTION, SelectedStep, is_objection
from saanphaen.workflows.processes.step_edits.reading import StepSettings, has_refusal, read_step
from saanphaen.workflows.processes.step_edits.removal import remove_step
from saanphaen.workflows.processes.step_edits.settings import (
    KEEP_DUE,
    MAX_CONDITIONS,
    MAX_DAYS,
    MAX_NAME,
    MAX_NOTICE,
    MAX_ROLES,
    MAX_UNIT_DUES,
    NewStep,
    UnitDue,
)
from saanphaen.workflows.processes.step_edits.subjects import TOTAL, UNIT, Subject, condition_subjects, unit_choices
from saanphaen.workflows.processes.step_edits.templates import PLAN_FACTS_FRAGMENT

__all__ = [
    "CORRECTION",
    "KEEP_DUE",
    "MAX_CONDITIONS",
    "MAX_DAYS",
    "MAX_NAME",
    "MAX_NOTICE",
    "MAX_ROLES",
    "MAX_UNIT_DUES",
    "PLAN_FACTS_FRAGMENT",
    "TOTAL",
    "UNIT",
    "AddedApproval",
    "Condition",
    "Edit",
    "NewStep",
    "SelectedStep",
    "StepConditionRefused",
    "StepEditRefused",
    "StepSettings",
    "Subject",
    "UnitDue",
    "added_approvals",
    "candidate_group_of_task",
    "change_step",
    "condition_subjects",
    "first_role_in",
    "follow_field_changes",
    "group_templates_by_level",
    "has_refusal",
    "insert_step",
    "is_objection",
    "offered_roles",
    "read_conditions",
    "read_due",
    "read_step",
    "remove_step",
    "returns_for_existing_approval",
    "returns_for_new_approval",
    "unit_choices",
    "unused_forms",
]
