"""Common edits of a draft, each as one function of its files: insert a step or an approval, and remove a step."""

from workflows.processes.step_edits.assignees import group_templates_by_level, selected_candidate_group
from workflows.processes.step_edits.edit import Edit, StepEditRefused, unused_forms
from workflows.processes.step_edits.insertion import MAX_DAYS, MAX_NAME, NewStep, insert_step
from workflows.processes.step_edits.outline import CORRECTION, SelectedStep
from workflows.processes.step_edits.removal import remove_step

__all__ = [
    "CORRECTION",
    "MAX_DAYS",
    "MAX_NAME",
    "Edit",
    "NewStep",
    "SelectedStep",
    "StepEditRefused",
    "group_templates_by_level",
    "insert_step",
    "remove_step",
    "selected_candidate_group",
    "unused_forms",
]
