"""Reads what has happened in a request, with the same few queries however long it has run."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from saanphaen.engine import HistoryEntry, Instance, Process, Task, TaskFilter, TaskState
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.skipped_tasks import repair_authors
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.organization.requests.readers import Request
from saanphaen.workflows.organization.safeguards.excluded_people import has_rounds
from saanphaen.workflows.processes.rounds import is_decision, is_outdated_decision, runs_side_by_side
from saanphaen.workflows.processes.tasks.return_paths import repeats_after_return, returns_to

MAX_ENTRIES: Final = 500
CREATED: Final = "task_created"
COMPLETED: Final = "task_completed"
REOPENED: Final = "task_reopened"
CANCELLED: Final = "task_cancelled"
TIMER_FIRED: Final = "timer_fired"
REPAIRED: Final = "instance_repaired"
_KINDS: Final = (CREATED, COMPLETED, REOPENED, CANCELLED, TIMER_FIRED, REPAIRED)


class Completion(NamedTuple):
    """A completed task with its audit entry."""

    task: Task
    entry: HistoryEntry


class RequestRecord:
    """The instances, tasks and audit entries of a request. Lists have the oldest first."""

    def __init__(self, read: Reading, request: Request) -> None:
        self.read = read
        self.request = request
        self.instances: Mapping[str, Instance] = {
            instance.id: instance for instance in read.instances.find(root_id=request.id, limit=MAX_ENTRIES)
        }
        self.root = self.instances.get(request.id) or read.instances.get(request.id)
        self.entries: Sequence[HistoryEntry] = read.history.of_tree(request.id, limit=MAX_ENTRIES, kinds=_KINDS)[::-1]
        self.tasks = read.tasks.named({text(entry.details, "task") for entry in self.entries} - {""})
        self.open_tasks = read.tasks.find(TaskFilter(root_id=request.id), limit=MAX_ENTRIES)

    def process_of(self, instance_id: str) -> Process:
        """Return the present version of one of the request's processes."""
        return self.read.deployments.process(self.instances.get(instance_id, self.root).definition_id)

    def task_of(self, entry: HistoryEntry) -> Task:
        """Return the task that an entry is about."""
        return self.tasks[text(entry.details, "task")]

    @lazy_property
    def names(self) -> HistoricalNames:
        """The names of the requester and of everybody who has acted."""
        people = {person for entry in self.entries for person in repair_authors(entry)}
        return directory().names_then(self.read.session, {self.request.requester, *people})

    @lazy_property
    def position_titles(self) -> dict[str, str]:
        """The titles of the positions in which people have acted."""
        positions = {split_capacity(entry.capacity)[0] for entry in self.entries if entry.kind == COMPLETED}
        known = {position for position in (*positions, self.request.position) if "@" in position}
        return directory().group_titles(self.read.session, known)

    @lazy_property
    def completions(self) -> list[Completion]:
        """The completions that have not been withdrawn."""
        latest = {self.task_of(entry).id: entry for entry in self.entries if entry.kind == COMPLETED}
        return [
            Completion(self.task_of(entry), entry)
            for entry in self.entries
            if latest.get(text(entry.details, "task")) is entry and self.task_of(entry).state is TaskState.COMPLETED
        ]

    @lazy_property
    def rounds(self) -> list[list[Completion]]:
        """The completions in groups, in each of which a later one replaces the earlier ones."""
        groups: dict[tuple[object, ...], list[Completion]] = {}
        for completion in self.completions:
            groups.setdefault(self.round_key(completion.task), []).append(completion)
        return list(groups.values())

    def round_key(self, task: Task) -> tuple[object, ...]:
        """Return the key that a task shares with those that repeat it, but not with those that run beside it."""
        process = self.process_of(task.instance_id)
        if has_rounds(process.elements.get(task.element_id)):
            return (task.instance_id, task.element_id, task.candidate_groups, self._places_in_role.get(task.id))
        return (task.id,) if runs_side_by_side(process, task.element_id) else (task.instance_id, task.element_id)

    @lazy_property
    def _places_in_role(self) -> dict[str, int]:
        """Numbers the tasks that one step opens together for the same role, as it does for two deputies."""
        places: dict[str, int] = {}
        opened: Counter[tuple[object, ...]] = Counter()
        for entry in self.entries:
            if entry.kind != CREATED:
                opened.clear()
                continue
            task = self.task_of(entry)
            key = (task.instance_id, task.element_id, task.candidate_groups)
            places[task.id] = opened[key]
            opened[key] += 1
        return places

    @lazy_property
    def first_entry(self) -> HistoryEntry | None:
        """The entry of the first completion, even if that was withdrawn."""
        return next((entry for entry in self.entries if entry.kind == COMPLETED), None)

    def is_sending(self, entry: HistoryEntry) -> bool:
        """Return whether a completion is of the step at which the requester wrote the request."""
        first = self.first_entry
        if first is None or first.actor != self.request.requester:
            return False
        return (first.instance_id, first.element_id) == (entry.instance_id, entry.element_id)

    def is_verdict(self, entry: HistoryEntry) -> bool:
        """Return whether a completion decides on the request. The requester's form can have buttons too."""
        return is_decision(entry) and not self.is_sending(entry)

    @lazy_property
    def returns_to_correct(self) -> dict[str, list[Completion]]:
        """The returns that each open task has to answer, by task ID. A task beside a returned one has none."""
        returns = [done for done in self.completions if _is_return(done.entry)]
        found = {task.id: [done for done in returns if self._is_answered_by(done, task)] for task in self.open_tasks}
        return {task_id: pending for task_id, pending in found.items() if pending}

    def _is_answered_by(self, returned: Completion, task: Task) -> bool:
        """Return whether a task is the first to get returned work. After parallel steps, it opens at their join."""
        later = self.completions[self.completions.index(returned) + 1 :]
        if task.instance_id != returned.task.instance_id:
            return not later and int(task.id) > int(returned.task.id) and task.created_at >= returned.entry.at
        is_answered = any(self.round_key(done.task) == self.round_key(task) for done in later)
        process = self.process_of(task.instance_id)
        has_opened_since = task.created_at >= returned.entry.at
        return has_opened_since and not is_answered and returns_to(process, returned.task.element_id, task.element_id)

    def no_longer_counts(self, decision: Completion) -> bool:
        """Return whether an agreement was given to work that has since been returned or done again."""
        entry = decision.entry
        if not self.is_verdict(entry) or _is_return(entry):
            return False
        process = self.process_of(entry.instance_id)
        later = [
            other.entry
            for other in self.completions
            if other.entry.instance_id == entry.instance_id and other.entry.seq > entry.seq
        ]
        returns = (other.element_id or "" for other in later if _is_return(other))
        return is_outdated_decision(process, entry, later) or any(
            repeats_after_return(process, approval, entry.element_id or "") for approval in returns
        )


def _is_return(completion: HistoryEntry) -> bool:
    return completion.details.get("outcome") == "return"
