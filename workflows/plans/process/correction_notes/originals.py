"""Finds the record that a note is to correct, and checks that the actor's position made it.

In the audit trail, only completed tasks and administrators' actions take notes.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select

from saanphaen.engine import Actor, HistoryEntry, InstanceNotFound, InstanceState, Task, TaskState, UnitOfWork
from saanphaen.workflows.core.form_values import mapping, number
from saanphaen.workflows.organization.approvals.models import ApprovalRequest, RequestState
from saanphaen.workflows.organization.approvals.queries import is_from_system
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.positions.capacities import Directory, split_capacity
from saanphaen.workflows.organization.requests.readers import is_kept_from
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.plans.editions.lifecycle import find_document, planner_group_of
from saanphaen.workflows.plans.models import Document, IssuedFile, PaperRecord, PaperRecordKind
from saanphaen.workflows.plans.paper_records.recording import LETTER_NUMBER_FIELD
from saanphaen.workflows.plans.process.correction_notes.errors import OriginalNotFound
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind, original_of_entry
from saanphaen.workflows.plans.rules.paper_source import paper_record_of_task
from saanphaen.workflows.plans.rules.registry_numbers import numbered_completions

PAPER_CORRECTION: Final = "paper_correction"
"""The kind of the approval request that corrects a paper record."""
_KEY: Final = re.compile(r"([0-9]{1,18})(?:-([1-9][0-9]{0,8}))?")


@dataclass(frozen=True, slots=True)
class Original:
    """A record that the actor may correct."""

    kind: OriginalKind
    key: str
    record: Task | ApprovalRequest | IssuedFile | HistoryEntry
    at: dt.datetime
    instance_id: str | int | None  # The case whose audit trail repeats the note.
    takes_letter_number: bool = False


def correctable_original(read: UnitOfWork, actor: Actor, kind: str, key: str) -> Original:
    """Return an original, or raise `OriginalNotFound`. A task that was done on paper gives its paper record."""
    parts = _KEY.fullmatch(key)
    if parts is None or bool(parts[2]) != (kind == OriginalKind.AUDIT_ENTRY):
        raise OriginalNotFound
    groups = Directory().groups_of(read.session, actor, read.now)
    match kind:
        case OriginalKind.TASK:
            return _task(read, actor, groups, key)
        case OriginalKind.PAPER_RECORD:
            return _paper_record(read, groups, int(key))
        case OriginalKind.ISSUED_FILE:
            return _issued_file(read, groups, int(key))
        case OriginalKind.AUDIT_ENTRY:
            return _audit_entry(read, groups, parts[1], int(parts[2]))
    raise OriginalNotFound


def is_authors_position(capacity: str, groups: Collection[str]) -> bool:
    """Return whether one of the positions is the one in which an author was working."""
    return split_capacity(capacity)[0] in groups


def may_correct(kind: str, capacity: str, groups: Collection[str]) -> bool:
    """Return whether these positions may correct a record of this kind that somebody made in this capacity."""
    return is_authors_position(capacity, groups) and (kind != OriginalKind.AUDIT_ENTRY or administers(groups))


def _task(read: UnitOfWork, actor: Actor, groups: Collection[str], task_id: str) -> Original:
    task = read.tasks.named([task_id]).get(task_id)
    if task is None or task.state is not TaskState.COMPLETED or is_kept_from(read.session, task, actor.id, read.now):
        raise OriginalNotFound
    completions = numbered_completions(read, task.instance_id)
    completion = next((entry for entry in completions if entry.details.get("task") == task.id), None)
    if completion is None or not is_authors_position(completion.capacity, groups):
        raise OriginalNotFound
    answers = mapping(completion.details.get("variables"))
    paper = paper_record_of_task(read.session, task.id)
    if request_id := paper.request_id if paper else number(mapping(answers.get("paper")), "request"):
        return _paper_record(read, groups, request_id)
    if task.completed_by != actor.id and not task.is_offered_to(actor.id, groups):
        raise OriginalNotFound
    # The number of a plan's own letter is corrected on its letters page, which also prints the letter again.
    takes_number = LETTER_NUMBER_FIELD in answers and find_document(read.session, task.business_key or "") is None
    # The note's audit entry prevents reopening. For a completed sub-process, the caller's trail decides.
    instance = read.instances.get(task.instance_id)
    caller_id = instance.parent_id if instance.state is InstanceState.COMPLETED else None
    return Original(OriginalKind.TASK, task.id, task, completion.at, caller_id or instance.id, takes_number)


def _paper_record(read: UnitOfWork, groups: Collection[str], request_id: int) -> Original:
    """Return a confirmed paper record. The unit's planners correct one that the server's operator entered."""
    request = read.session.get(ApprovalRequest, request_id)
    if request is None or request.state != RequestState.APPROVED:
        raise OriginalNotFound
    capacity = planner_of(request.unit) if request.operator else request.capacity
    if is_from_system(request) or request.kind == PAPER_CORRECTION or not is_authors_position(capacity, groups):
        raise OriginalNotFound
    instances = select(Document.process_instance_id).join(PaperRecord).where(PaperRecord.request_id == request.id)
    instance_id = read.session.scalar(instances.limit(1))
    takes_number = request.kind != PaperRecordKind.BEFORE_ADOPTION
    return Original(OriginalKind.PAPER_RECORD, str(request.id), request, request.asked_at, instance_id, takes_number)


def _issued_file(read: UnitOfWork, groups: Collection[str], serial: int) -> Original:
    file = read.session.get(IssuedFile, serial)
    if file is None:
        raise OriginalNotFound
    document = read.session.get_one(Document, file.document_id)
    if planner_group_of(document) not in groups:
        raise OriginalNotFound
    instance_id = document.process_instance_id
    return Original(OriginalKind.ISSUED_FILE, str(file.id), file, file.issued_at, instance_id, takes_letter_number=True)


def _audit_entry(read: UnitOfWork, groups: Collection[str], instance_id: str, seq: int) -> Original:
    """Return the entry of an administrator's action. Other positions correct their entries through their tasks."""
    try:
        entries = read.history.of_instance(instance_id, after=seq - 1, limit=1)
    except InstanceNotFound as error:
        raise OriginalNotFound from error
    for entry in entries:
        kind, key = original_of_entry(entry)
        if kind is OriginalKind.AUDIT_ENTRY and may_correct(kind, entry.capacity, groups):
            return Original(kind, key, entry, entry.at, entry.instance_id)
    raise OriginalNotFound
