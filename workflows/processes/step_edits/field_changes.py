"""Rewrites the conditions of steps after a question has changed between a single and a multiple choice."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import Final

from saanphaen.engine import DeploymentRejected, DiagramSteps
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.step_conditions import read_conditions
from saanphaen.workflows.processes.step_edits.conditions import require_possible, write_conditions
from saanphaen.workflows.processes.step_edits.edit import StepEditRefused
from saanphaen.workflows.processes.step_edits.outline import SelectedStep, setting_text
from saanphaen.workflows.processes.step_edits.subjects import condition_subjects

_CHOICES: Final = frozenset({"choice", "choices"})


def follow_field_changes(before: Mapping[str, bytes], after: Mapping[str, bytes]) -> dict[str, bytes]:
    """Return the diagrams whose conditions had to be rewritten for the fields in `after`.

    A condition that would lose its meaning stays as it is, and the check of the draft then refuses it at its field.
    """
    diagrams = {}
    for file in (name for name in after if name.lower().endswith((".bpmn", ".xml"))):
        with suppress(DeploymentRejected):
            diagram = DiagramSteps(after[file], file)
            for step, guard in (pair for process in diagram.parsed().processes for pair in guards_of(process).items()):
                stored = setting_text(guard.applying_flow.condition)
                if expression := _rewritten(stored, SelectedStep(before, file, step), SelectedStep(after, file, step)):
                    diagram.decide(guard.applying_flow.id, f"={expression}")
                    diagrams[file] = diagram.written()
    return diagrams


def _rewritten(stored: str, before: SelectedStep, after: SelectedStep) -> str:
    """Return a step's conditions for the present fields, or an empty string if they need not or cannot change."""
    subjects = condition_subjects(after)
    old_kinds = {subject.name: subject.kind for subject in condition_subjects(before)}
    changed = {subject.name for subject in subjects if {subject.kind, old_kinds.get(subject.name)} == _CHOICES}
    conditions = read_conditions(stored) or ()
    if not any(condition.subject in changed for condition in conditions):
        return ""
    try:
        expression = write_conditions(conditions, subjects)
        require_possible(expression, subjects)
    except StepEditRefused:
        return ""
    return expression
