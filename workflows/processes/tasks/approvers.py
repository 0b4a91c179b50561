"""Tells the people who agreed to a request in an office's own process that the request is changing."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.notifications.kinds import MessageKind, RequestChange
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.processes.rounds import WITHOUT_DECISION, runs_side_by_side
from saanphaen.workflows.processes.tasks.return_paths import repeats_after_return

if TYPE_CHECKING:
    from saanphaen.engine import HistoryEntry, Process, Task, UnitOfWork

_OBJECTIONS: Final = frozenset({"return", "reject", "refuse"})


def notify_approvers(uow: UnitOfWork, task: Task, change: RequestChange, *, reason: str = "") -> None:
    """Notify those whose agreement is affected by a change.

    `task` is the request that was corrected, or else the approval that returns the work or is asked to.
    """
    if task.process_id in SHIPPED:
        return
    process = uow.deployments.process(task.definition_id)

    def is_affected(agreement: HistoryEntry) -> bool:
        if change is RequestChange.CORRECTED:
            return int(text(agreement.details, "task")) > int(task.id)
        return repeats_after_return(process, task.element_id, agreement.element_id or "")

    standing = _standing_completions(uow, process, task)
    agreements = {entry.actor: entry for entry in standing if _is_agreement(entry) and is_affected(entry)}
    agreements.pop(uow.actor.id, None)
    approvals = uow.tasks.named([text(entry.details, "task") for entry in agreements.values()])
    notices = []
    for person, entry in agreements.items():
        approval = approvals[text(entry.details, "task")]
        facts = {
            "task_id": approval.id,
            "name": approval.name,
            "process_id": approval.process_id,
            "business_key": approval.business_key,
            "group": split_capacity(entry.capacity)[0],
            "how": change,
            "reason": reason,
        }
        key = f"agreement:{approval.id}:{change}:{uow.now.isoformat()}"
        notices.append(Notice(person_id=person, kind=MessageKind.TAKEN_BACK, key=key, facts=facts, urgent=True))
    notify(uow.session, notices, now=uow.now)


def _standing_completions(read: UnitOfWork, process: Process, task: Task) -> list[HistoryEntry]:
    """Return the completions of a task's case that were neither withdrawn nor replaced by a later round."""
    completions: dict[object, HistoryEntry] = {}
    for entry in read.history.of_instance(task.instance_id, kinds=("task_completed", "task_reopened")):
        completions.pop(entry.details["task"], None)
        if entry.kind == "task_completed":
            completions[entry.details["task"]] = entry
    standing: list[HistoryEntry] = []
    for entry in completions.values():
        steps = [earlier.element_id for earlier in standing]
        if entry.element_id in steps and not runs_side_by_side(process, entry.element_id or ""):
            del standing[steps.index(entry.element_id) :]  # What followed the step's last round rested on it.
        standing.append(entry)
    return standing


def _is_agreement(completion: HistoryEntry) -> bool:
    """Return whether a task was completed with consent. A program may send the outcome only as a variable."""
    outcome = text(completion.details, "outcome") or text(mapping(completion.details.get("variables")), "outcome")
    return bool(outcome) and outcome not in WITHOUT_DECISION | _OBJECTIONS
