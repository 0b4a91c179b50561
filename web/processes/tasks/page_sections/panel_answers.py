"""Keeps the answers of parallel tasks, and the comments of other steps, from prefilling a task's form."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from itertools import takewhile
from typing import Final

from engine import Task
from web.core.composition import Reading
from workflows.organization.assignees import PLANNING_PROCESSES
from workflows.processes.deploy_rules.lost_results import answers_in

_MAX_ENTRIES_READ: Final = 200
_COMMENT: Final = "comment"
_TASK_CREATED = "task_created"
_TASK_COMPLETED = "task_completed"


def without_parallel_answers(read: Reading, task: Task, variables: Mapping[str, object]) -> Mapping[str, object]:
    """Remove the variables that the form asks for and that another task has set since this one began."""
    if task.process_id in PLANNING_PROCESSES or task.form_id is None:
        return variables
    entries = read.history.latest(task.instance_id, limit=_MAX_ENTRIES_READ, kinds=(_TASK_CREATED, _TASK_COMPLETED))
    newer_entries = takewhile(lambda entry: entry.details.get("task") != task.id, entries)
    submissions = (entry.details.get("variables") for entry in newer_entries if entry.kind == _TASK_COMPLETED)
    answered = {name for answers in submissions if isinstance(answers, Mapping) for name in answers}
    if not answered:
        return variables
    form = json.loads(read.deployments.form(task.definition_id, task.form_id) or b"{}")
    excluded = answered & {name.partition(".")[0] for name in answers_in(form)}
    return {name: value for name, value in variables.items() if name not in excluded}


def without_others_comments(
    read: Reading, task: Task, field_names: Collection[str], variables: Mapping[str, object]
) -> Mapping[str, object]:
    """Remove any comment or reason that another step stored under a name that this form also uses."""
    text_names = {name for name in field_names if isinstance(variables.get(name), str) and variables[name]}
    if not text_names:
        return variables
    excluded: set[str] = set()
    for entry in read.history.latest(task.instance_id, limit=_MAX_ENTRIES_READ, kinds=(_TASK_COMPLETED,)):
        answers = entry.details.get("variables")
        if not isinstance(answers, Mapping):
            continue
        if entry.element_id != task.element_id:
            reason = entry.details.get(_COMMENT) if "outcome" in entry.details else None
            unchanged = (name for name in text_names & answers.keys() if answers[name] == variables[name])
            excluded |= {name for name in unchanged if name == _COMMENT or answers[name] == reason}
        # Entries are newest first, and only the latest step that wrote a name counts.
        text_names -= answers.keys()
    return {name: value for name, value in variables.items() if name not in excluded}
