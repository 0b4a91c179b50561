"""Decides what prefills a task's form: its own last answers, but no parallel answers or other steps' comments."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from itertools import takewhile
from typing import Final

from sqlalchemy.orm import Session

from engine import HistoryEntry, Task
from web.core.composition import Reading
from web.core.task_forms import TaskForm
from web.processes.tasks.form_drafts.renamed_answers import answers_in_version
from workflows.core.database.read_cache import once_per_reading
from workflows.core.process_ids import SHIPPED
from workflows.organization.assignees import PLANNING_PROCESSES
from workflows.organization.custom_cases import is_multi_instance_step
from workflows.processes import definitions
from workflows.processes.deploy_rules.lost_results import answers_in

_MAX_ENTRIES_READ: Final = 200
_WITHOUT_DECISION: Final = frozenset({None, "submit", "done"})
_COMMENT: Final = "comment"
_TASK_CREATED = "task_created"
_TASK_COMPLETED = "task_completed"


def without_parallel_answers(read: Reading, task: Task, variables: Mapping[str, object]) -> Mapping[str, object]:
    """Remove the variables that the form asks for and that another task has set since this one began."""
    if task.process_id in PLANNING_PROCESSES or task.form_id is None:
        return variables
    entries = _task_entries(read.session, read, task.instance_id)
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


def with_own_last_answers(
    read: Reading, task: Task, form: TaskForm, variables: Mapping[str, object]
) -> Mapping[str, object]:
    """Add the answers of this step's previous round, so that returned work comes back as it was sent.

    A variable in which the step stores an answer wins, because a later step or a repair may have corrected it. So does
    an input mapping. Decisions and their reasons start empty. Shipped steps prefill themselves through `source`.
    """
    process = read.deployments.process(task.definition_id)
    is_shipped = task.process_id in SHIPPED and task.element_id in definitions.task_ids(task.process_id)
    if is_shipped or is_multi_instance_step(process, task.element_id):
        return variables
    step = process.elements[task.element_id]
    answers = _last_answers(read, task, form)
    stored = set(answers) if step.brings_all or not step.outputs else {output.target for output in step.outputs}
    current = ((stored - {_COMMENT}) | {mapping.target for mapping in step.inputs}) & variables.keys()
    return {**variables, **{key: answers[key] for key in answers.keys() & form.written_keys() - current}}


def _last_answers(read: Reading, task: Task, form: TaskForm) -> Mapping[str, object]:
    """Return the last answers at the task's step, unless the step was somebody else's then."""
    last = _last_completion(read, task)
    if last is None:
        return {}
    (earlier,) = read.tasks.named([str(last.details["task"])]).values()
    if not task.is_offered_to(last.actor, earlier.candidate_groups):
        return {}
    answers = answers_in_version(read, earlier, last.details.get("variables"), task.definition_id)
    return answers if last.details.get("outcome") in _WITHOUT_DECISION else form.without_decision(answers)


def keys_answered_before(read: Reading, task: Task) -> set[str]:
    """Return the keys of the fields that were filled in when the task's step was last completed."""
    last = _last_completion(read, task)
    if last is None:
        return set()
    (earlier,) = read.tasks.named([str(last.details["task"])]).values()
    answers = answers_in_version(read, earlier, last.details.get("variables"), task.definition_id)
    return {key for key, answer in answers.items() if answer is not None}


def _last_completion(read: Reading, task: Task) -> HistoryEntry | None:
    entries = _task_entries(read.session, read, task.instance_id)
    return next(
        (entry for entry in entries if (entry.kind, entry.element_id) == (_TASK_COMPLETED, task.element_id)), None
    )


@once_per_reading
def _task_entries(_session: Session, read: Reading, instance_id: str) -> list[HistoryEntry]:
    return read.history.latest(instance_id, limit=_MAX_ENTRIES_READ, kinds=(_TASK_CREATED, _TASK_COMPLETED))
