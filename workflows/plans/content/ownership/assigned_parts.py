"""Which parts of a plan are given to offices: an office reads its part, and changes it while its task is open."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from engine import Task, TaskFilter
from workflows.plans.content.models import ContentAssignment
from workflows.plans.content.ownership.contract import CONTRACT, HAND_IN
from workflows.plans.models import Document, Step
from workflows.processes.bindings.binding import MAX_TASKS, action_of, stop_instance

if TYPE_CHECKING:
    from engine import UnitOfWork

MOST_ASSIGNED: Final = 200
PROPOSE: Final = "propose"
"""The step of an action plan in which an office may write the projects that it leads."""
_MAX_ASKED: Final = 1000
NOBODY: Final = ""
"""The position of a part whose run, or whose plan's run, was stopped, until the worker takes it back."""


@dataclass(frozen=True, slots=True)
class Assigned:
    """An object, with all below it, that a position is to write."""

    uid: str
    position: str
    run: str
    task: Task | None  # None: the office has handed it in


def assigned_parts(read: UnitOfWork, document: Document, *, to: Collection[str] | None = None) -> dict[str, Assigned]:
    """Return the parts that are given to offices, or to one of some positions, by their uid."""
    wanted = select(ContentAssignment).where(ContentAssignment.document_id == document.id).limit(MOST_ASSIGNED)
    whose = ContentAssignment.position != NOBODY if to is None else ContentAssignment.position.in_(to)
    rows = read.session.scalars(wanted.where(whose)).all()
    given = {row.uid: Assigned(row.uid, row.position, row.run, _open_task(read, row)) for row in rows}
    return given | _asked_for_proposals(read, document, to) if document.is_action_plan else given


def _asked_for_proposals(read: UnitOfWork, document: Document, to: Collection[str] | None) -> dict[str, Assigned]:
    """Return an entry without an object for each position that was asked. An open task replaces an ended one."""
    steps = select(Step.groups).filter_by(document_id=document.id, element_id=PROPOSE).limit(_MAX_ASKED)
    asked: dict[str, Task | None] = {one: None for groups in read.session.scalars(steps) for one in groups.split(",")}
    wanted = TaskFilter(business_key=document.plan_key, element_id=PROPOSE, candidate_groups=to)
    asked |= {one: task for task in read.tasks.find(wanted, limit=_MAX_ASKED) for one in task.candidate_groups}
    found = (Assigned(f"{PROPOSE}:{one}", one, task.instance_id if task else "", task) for one, task in asked.items())
    return {one.uid: one for one in found if one.position and (to is None or one.position in to)}


def take_back_parts(uow: UnitOfWork, document: Document, uids: Collection[str] | None, *, reason: str) -> None:
    """End the tasks of those of some objects, or of all, that are given to offices; the caller has asked the policy."""
    wanted = select(ContentAssignment).where(ContentAssignment.document_id == document.id).limit(MOST_ASSIGNED)
    for row in [row for row in uow.session.scalars(wanted) if uids is None or row.uid in uids]:
        stop_instance(uow, row.run, reason)
        uow.session.delete(row)
    uow.session.flush()


def _open_task(read: UnitOfWork, row: ContentAssignment) -> Task | None:
    """Return the office's own task. While a step that was added to the diagram is open, the office cannot write."""
    tasks = read.tasks.find(TaskFilter(instance_id=row.run), limit=MAX_TASKS)
    return next((task for task in tasks if action_of(read, CONTRACT, task) == HAND_IN), None)
