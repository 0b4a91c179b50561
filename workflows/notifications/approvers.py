"""Tells the people who agreed to a request in an office's own process that the request is changing."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from workflows.core.form_values import mapping, text
from workflows.core.process_ids import SHIPPED
from workflows.notifications.kinds import MessageKind, RequestChange
from workflows.notifications.messages import Notice, notify
from workflows.organization.positions.capacities import split_capacity

if TYPE_CHECKING:
    from engine import HistoryEntry, Task, UnitOfWork

_OBJECTIONS: Final = frozenset({"return", "reject", "refuse"})


def notify_approvers(uow: UnitOfWork, task: Task, change: RequestChange, *, reason: str = "") -> None:
    """Notify those who agreed in a task's case. A correction concerns only those who agreed after that task."""
    if task.process_id in SHIPPED:
        return
    agreements = {
        entry.actor: entry
        for entry in _standing_agreements(uow, task.instance_id)
        if change is not RequestChange.CORRECTED or int(text(entry.details, "task")) > int(task.id)
    }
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


def _standing_agreements(read: UnitOfWork, instance_id: str) -> list[HistoryEntry]:
    """Return the completions that agreed to the request as it was last sent, without those that were withdrawn."""
    completions: dict[object, HistoryEntry] = {}
    for entry in read.history.of_instance(instance_id, kinds=("task_completed", "task_reopened")):
        completions.pop(entry.details["task"], None)
        if entry.kind == "task_completed":
            completions[entry.details["task"]] = entry
    agreements: list[HistoryEntry] = []
    done_steps = set()
    for entry in completions.values():
        outcome = text(entry.details, "outcome") or text(mapping(entry.details.get("variables")), "outcome")
        if outcome and outcome not in _OBJECTIONS:
            agreements.append(entry)
        elif not outcome and entry.element_id in done_steps:  # The request was sent again.
            agreements.clear()
        done_steps.add(entry.element_id)
    return agreements
