"""Decides what prefills a task's form: its own last answers, but no parallel answers or other steps' comments."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import HistoryEntry, Process, Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms import TaskForm
from saanphaen.web.processes.tasks.form_drafts.renamed_answers import answers_in_version
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.assignees import PLANNING_PROCESSES
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.decision_tasks import SHIPPED_DECISIONS
from saanphaen.workflows.processes.deploy_rules.lost_results import answers_in
from saanphaen.workflows.processes.rounds import is_decision, runs_side_by_side

_MAX_ENTRIES_READ: Final = 200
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

    Three things win over an old answer: a value from live records, an input mapping, and a variable in which the step
    stores the answer, because a later step or a repair may have corrected it. Decisions and their reasons start empty.
    """
    process = read.deployments.process(task.definition_id)
    step = process.elements[task.element_id]
    outputs = {output.target for output in step.outputs}
    is_shipped = task.process_id in SHIPPED and task.element_id in definitions.task_ids(task.process_id)
    # A shipped step that has not stored its result is in its first round, which needs no query.
    if is_shipped and (_is_formal_decision(task, form) or (outputs and outputs.isdisjoint(task.variables))):
        return variables
    last = _previous_round(read, process, task, only_if_returned=is_shipped) if form.written_keys() else None
    if last is None:
        return variables
    answers = _answers_of(read, last, task)
    answers = form.without_decision(answers) if is_decision(last) else answers
    stored = set(answers) if step.brings_all or not step.outputs else outputs
    live = {name for name, value in variables.items() if value and value != task.variables.get(name)}
    current = ((stored - {_COMMENT}) | {mapping.target for mapping in step.inputs} | live) & variables.keys()
    return {**variables, **{key: answers[key] for key in answers.keys() & form.written_keys() - current}}


def _is_formal_decision(task: Task, form: TaskForm) -> bool:
    """Return whether a shipped step records a resolution or a signature, whose number and date are new each time."""
    return form.schema.outcome is not None or (task.process_id, task.element_id) in SHIPPED_DECISIONS


def _previous_round(read: Reading, process: Process, task: Task, *, only_if_returned: bool) -> HistoryEntry | None:
    """Return the completion whose work the task repeats, unless the step was somebody else's then.

    With `only_if_returned`, a step that comes round for new work, such as the next batch's circular, has none.
    """
    entries = _task_entries(read.session, read, task.instance_id)
    completions = [entry for entry in entries if entry.kind == _TASK_COMPLETED]
    own = [entry for entry in completions if entry.element_id == task.element_id]
    is_side_by_side = runs_side_by_side(process, task.element_id)
    if process.elements[task.element_id].multi_instance is not None:
        own = _of_same_position(read, task, own)
    elif is_side_by_side:
        own = [entry for entry in _causes(entries, task.id) if entry.element_id == task.element_id]
    if not own:
        return None
    last = own[0]
    was_returned = any(entry.seq > last.seq and entry.details.get("outcome") == "return" for entry in completions)
    if (only_if_returned or is_side_by_side) and not was_returned:
        return None
    return last if task.is_offered_to(last.actor, _task_of(read, last).candidate_groups) else None


def _of_same_position(read: Reading, task: Task, completions: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Return a repeated step's completions for the task's position, if the positions tell its tasks apart."""
    tasks = read.tasks.named([str(entry.details["task"]) for entry in completions])
    pairs = ((entry, tasks[str(entry.details["task"])]) for entry in completions)
    same = [(entry, earlier) for entry, earlier in pairs if earlier.candidate_groups == task.candidate_groups]
    has_one_task_per_round = len({earlier.created_at for _entry, earlier in same}) == len(same)
    return [entry for entry, _earlier in same] if has_one_task_per_round else []


def _causes(entries: Sequence[HistoryEntry], task_id: str) -> Iterator[HistoryEntry]:
    """Yield the completion that opened a task, then the one that opened the completed task, and so on."""
    is_opened = False
    for entry in entries:  # newest first
        if entry.kind == _TASK_CREATED:
            is_opened |= entry.details.get("task") == task_id
        elif is_opened:
            yield entry
            task_id = str(entry.details["task"])
            is_opened = False


def keys_answered_before(read: Reading, task: Task) -> set[str]:
    """Return the keys of the fields that were filled in when the task's step was last completed."""
    entries = _task_entries(read.session, read, task.instance_id)
    own = (entry for entry in entries if (entry.kind, entry.element_id) == (_TASK_COMPLETED, task.element_id))
    last = next(own, None)
    return {key for key, answer in _answers_of(read, last, task).items() if answer is not None} if last else set()


def _answers_of(read: Reading, completion: HistoryEntry, task: Task) -> Mapping[str, object]:
    """Return the answers of a completion under the keys of the task's version."""
    earlier = _task_of(read, completion)
    return answers_in_version(read, earlier, completion.details.get("variables"), task.definition_id)


def _task_of(read: Reading, completion: HistoryEntry) -> Task:
    return _completed_task(read.session, read, str(completion.details["task"]))


@once_per_reading
def _completed_task(_session: Session, read: Reading, task_id: str) -> Task:
    return read.tasks.named([task_id])[task_id]


@once_per_reading
def _task_entries(_session: Session, read: Reading, instance_id: str) -> list[HistoryEntry]:
    return read.history.latest(instance_id, limit=_MAX_ENTRIES_READ, kinds=(_TASK_CREATED, _TASK_COMPLETED))
