"""Stores the files of upload fields in task forms, and decides who reads them.

A field's answer names its file, as in `case-file:12`. The answer alone grants nothing: a file is read through a task.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, Text, cast, exists, func, select

from saanphaen.engine import EngineTables, HistoryEntry, Task, TaskState
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.deadlines.conversation.models import CaseFile
from saanphaen.workflows.deadlines.conversation.permissions import TASKS
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.custom_cases import is_custom_case
from saanphaen.workflows.organization.requests.readers import request_of_task, takes_part
from saanphaen.workflows.organization.supervision import is_outside_office
from saanphaen.workflows.processes.claiming import claim_for_work
from saanphaen.workflows.processes.tasks.draft_sharing import is_left_to_others
from saanphaen.workflows.processes.tasks.models import TaskDraft

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_FILES_PER_TASK: Final = 100
"""The most files that one task receives, including those that were replaced."""
_PREFIX: Final = "case-file:"
_INSTANCES: Final = EngineTables.instances
_MAX_COMPLETIONS_READ: Final = 1_000


@dataclass(frozen=True, slots=True)
class CompletedForm:
    """A completed task with the files that it submitted, by field key."""

    task: Task
    files: Mapping[str, CaseFile]


@dataclass(frozen=True, slots=True)
class TaskFiles:
    """The files that a task's people can read, by answer, and the forms up to that task, oldest first."""

    readable: Mapping[str, CaseFile]
    forms: tuple[CompletedForm, ...] = ()


def file_answer(file_id: int) -> str:
    """Return the answer that names a file."""
    return f"{_PREFIX}{file_id}"


def is_file_answer(answer: object) -> bool:
    """Return whether an answer names a file."""
    return isinstance(answer, str) and answer.startswith(_PREFIX)


def attach_to_form(uow: UnitOfWork, task_id: str, file: Attachment, *, quota: int) -> str:
    """Claim a task, record a file for its form and return the answer. A file that is sent twice is stored once.

    Raises:
        FileRefused: The task has too many files, or those of its instance would exceed `quota` bytes.
    """
    task = claim_for_work(uow, task_id)
    existing = uow.session.scalars(select(CaseFile).filter_by(task_id=int(task.id))).all()
    for other in existing:
        if (other.name, other.sha256) == (file.name, file.stored.sha256):
            return file_answer(other.id)
    if len(existing) >= MAX_FILES_PER_TASK:
        raise FileRefused(reason="many", limit=MAX_FILES_PER_TASK)
    sizes = select(func.sum(CaseFile.size)).join(TASKS, TASKS.c.id == CaseFile.task_id)
    used_bytes = uow.session.scalar(sizes.where(TASKS.c.instance_id == int(task.instance_id)))
    if int(used_bytes or 0) + file.stored.size > quota:
        raise FileRefused(reason="case_quota", limit=quota)
    row = CaseFile(
        task_id=int(task.id),
        author=uow.actor.id,
        name=file.name,
        sha256=file.stored.sha256,
        size=file.stored.size,
        media_type=file.stored.media_type,
    )
    uow.session.add(row)
    uow.session.flush()
    return file_answer(row.id)


def files_in_use(read: UnitOfWork, author: str) -> ColumnElement[bool]:
    """Return the condition for a person's files that others need.

    The file of a submitted form is evidence, and that of a draft belongs to whoever continues the task.
    """
    is_named = TaskDraft.typed.contains(f'"{_PREFIX}' + cast(CaseFile.id, Text()) + '"')
    is_for_others = (TaskDraft.person_id != author) | is_left_to_others(read, author)
    in_draft = exists().where(TaskDraft.task_id == cast(CaseFile.task_id, Text()), is_for_others, is_named)
    return CaseFile.id.in_(_submitted_file_ids(read, author)) | in_draft


def _submitted_file_ids(read: UnitOfWork, author: str) -> set[int]:
    """Return a person's files that a completed form names. Replaced and abandoned uploads are left out."""
    query = select(CaseFile.id, TASKS.c.instance_id).join(TASKS, TASKS.c.id == CaseFile.task_id)
    files = read.session.execute(query.where(CaseFile.author == author)).all()
    answers = {
        answer
        for instance in {str(instance_id) for _file_id, instance_id in files}
        for entry in _completions(read, instance)
        for answer in mapping(entry.details.get("variables")).values()
        if is_file_answer(answer)
    }
    return {file_id for file_id, _instance_id in files if file_answer(file_id) in answers}


def _completions(read: UnitOfWork, instance_id: str) -> Iterator[HistoryEntry]:
    """Yield the audit entries of all tasks that were completed in an instance, oldest first."""
    last_seq = 0
    while entries := read.history.of_instance(instance_id, after=last_seq, kinds=("task_completed",)):
        yield from entries
        last_seq = entries[-1].seq


def may_read_files(task: Task, person: str, positions: Collection[str]) -> bool:
    """Return whether a person who can see a task also reads its files. Waiting for the task is not enough."""
    return task.is_offered_to(person, positions) or person in {task.assignee, task.completed_by}


def files_of_task(read: UnitOfWork, task: Task) -> TaskFiles:
    """Return a task's own files, and those that were submitted in its case before it began.

    A custom case includes the processes that it calls. In any other process, an agency or partner reads only its own
    position's files, because files are not masked.
    """
    is_custom = is_custom_case(task.process_id, task.business_key)
    in_case = _INSTANCES.c.id == int(task.instance_id)
    if is_custom:
        own = _INSTANCES.alias()
        root = select(own.c.root_id).where(own.c.id == int(task.instance_id)).scalar_subquery()
        in_case = _INSTANCES.c.root_id == root
    query = select(CaseFile, TASKS.c.instance_id).join(TASKS, TASKS.c.id == CaseFile.task_id)
    rows = read.session.execute(query.join(_INSTANCES, _INSTANCES.c.id == TASKS.c.instance_id).where(in_case)).all()
    files: dict[str, CaseFile] = {file_answer(file.id): file for file, _instance in rows}
    answers_by_task = {
        str(entry.details["task"]): mapping(entry.details.get("variables"))
        for instance in {str(instance) for _file, instance in rows}
        for entry in reversed(read.history.latest(instance, limit=_MAX_COMPLETIONS_READ, kinds=("task_completed",)))
    }
    readable = {answer: file for answer, file in files.items() if str(file.task_id) == task.id}
    is_guest = not is_custom and any(map(is_outside_office, task.candidate_groups))
    forms = []
    for earlier in sorted(read.tasks.named(answers_by_task).values(), key=lambda earlier: int(earlier.id)):
        if not _precedes(earlier, task) or (is_guest and earlier.candidate_groups != task.candidate_groups):
            continue
        named = {key: str(answer) for key, answer in answers_by_task[earlier.id].items() if is_file_answer(answer)}
        readable |= {
            answer: files[answer]
            for answer in named.values()
            if answer in files and str(files[answer].task_id) == earlier.id
        }
        forms.append(
            CompletedForm(earlier, {key: readable[answer] for key, answer in named.items() if answer in readable})
        )
    return TaskFiles(readable, tuple(forms))


def files_of_request(read: UnitOfWork, request_id: str) -> dict[str, CaseFile]:
    """Return the files that were uploaded to the forms of a request, by the answers that name them."""
    query = select(CaseFile).join(TASKS, TASKS.c.id == CaseFile.task_id)
    query = query.join(_INSTANCES, _INSTANCES.c.id == TASKS.c.instance_id).where(
        _INSTANCES.c.root_id == int(request_id)
    )
    return {file_answer(file.id): file for file in read.session.scalars(query)}


def is_file_of_readable_request(read: UnitOfWork, file: CaseFile, person: str) -> bool:
    """Return whether a file was submitted in a request in which a person takes part."""
    task = read.tasks.named([str(file.task_id)])[str(file.task_id)]
    request = request_of_task(read.session, task)
    if request is None or not takes_part(read.session, request, person, read.now):
        return False
    completions = read.history.latest(task.instance_id, limit=_MAX_COMPLETIONS_READ, kinds=("task_completed",))
    forms = (mapping(entry.details.get("variables")) for entry in completions if entry.details["task"] == task.id)
    return task.state is TaskState.COMPLETED and file_answer(file.id) in next(forms, {}).values()


def _precedes(earlier: Task, task: Task) -> bool:
    """Return whether a task was completed before `task` began, or is `task` itself and completed."""
    if earlier.state is not TaskState.COMPLETED or earlier.ended_at is None:
        return False
    return earlier.id == task.id or (int(earlier.id) < int(task.id) and earlier.ended_at <= task.created_at)
