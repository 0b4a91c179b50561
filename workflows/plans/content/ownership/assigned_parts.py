"""Tracks the parts of a plan that are assigned to offices.

An office can read its part, and can change it while its task is open.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Task, TaskFilter
from saanphaen.workflows.organization.roles import UnitKind, split_group
from saanphaen.workflows.plans.content.models import ContentAssignment, Offer
from saanphaen.workflows.plans.content.ownership.contract import CONTRACT, SUBMIT_PART
from saanphaen.workflows.plans.editions.lifecycle import plan_behind
from saanphaen.workflows.plans.models import Document, PlanStep
from saanphaen.workflows.processes.bindings.binding import MAX_TASKS, action_of, stop_instance

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_ASSIGNED: Final = 200
PROPOSE: Final = "propose"
"""The step of an action plan in which an office may write the projects that it leads."""
PROPOSER_ROLES: Final[Mapping[str, str]] = {
    UnitKind.AGENCY: "agency",
    UnitKind.DISTRICT: "district_office",
    UnitKind.LOCAL: "local_government",
}
"""The role that proposes projects in each kind of office."""
_MAX_PROPOSAL_TASKS: Final = 1000
NO_POSITION: Final = ""
"""The position of a part whose process instance, or whose plan's, was stopped. The worker later withdraws the part."""


@dataclass(frozen=True, slots=True)
class AssignedPart:
    """An object, including its descendants, that a position is assigned to write."""

    uid: str
    position: str
    instance_id: str
    task: Task | None  # None once the office has submitted the part
    needs_task: bool = True

    @property
    def is_open(self) -> bool:
        """Whether the office may change the part."""
        return self.task is not None or not self.needs_task


def assigned_parts(
    read: UnitOfWork, document: Document, *, positions: Collection[str] | None = None
) -> dict[str, AssignedPart]:
    """Return the assigned parts by uid, optionally only those assigned to the given positions."""
    if document.is_intake:
        return _admitted_to_intake(read, document, positions or ())
    query = select(ContentAssignment).where(ContentAssignment.document_id == document.id).limit(MAX_ASSIGNED)
    position_condition = (
        ContentAssignment.position != NO_POSITION if positions is None else ContentAssignment.position.in_(positions)
    )
    rows = read.session.scalars(query.where(position_condition)).all()
    parts = {row.uid: AssignedPart(row.uid, row.position, row.run, _open_task(read, row)) for row in rows}
    return parts | _asked_for_proposals(read, document, positions) if document.is_action_plan else parts


def assigned_uids(session: Session, plan_key: str) -> list[str]:
    """Return the uids of the objects that are assigned to any office, whether or not they were submitted."""
    query = select(ContentAssignment.uid).join(Document).where(Document.plan_key == plan_key)
    query = query.where(ContentAssignment.position != NO_POSITION).order_by(ContentAssignment.uid)
    return list(session.scalars(query.limit(MAX_ASSIGNED)))


def _admitted_to_intake(read: UnitOfWork, intake: Document, positions: Collection[str]) -> dict[str, AssignedPart]:
    """Return a placeholder part for each position whose office is invited or has made a proposal.

    Drafting needs no task, because a draft affects nothing until it is sent.
    """
    plan = plan_behind(read.session, intake)
    parts = {}
    for position in positions:
        if position.partition("@")[0] in PROPOSER_ROLES.values():
            invitation = select(ContentAssignment).filter_by(document_id=intake.id, position=position)
            proposal = select(Offer).filter_by(document_id=plan.id, province=split_group(position)[1])
            if read.session.scalar(select(invitation.exists() | proposal.exists())):
                parts[position] = AssignedPart(position, position, "", None, needs_task=False)
    return parts


def _asked_for_proposals(
    read: UnitOfWork, document: Document, positions: Collection[str] | None
) -> dict[str, AssignedPart]:
    """Return a placeholder part for each position that was asked to propose projects for an action plan.

    The part has the position's open task, if there is one.
    """
    steps = (
        select(PlanStep.groups)
        .filter_by(document_id=document.id, element_id=PROPOSE, discarded=False)
        .limit(_MAX_PROPOSAL_TASKS)
    )
    tasks_by_position: dict[str, Task | None] = {
        position: None for groups in read.session.scalars(steps) for position in groups.split(",")
    }
    task_filter = TaskFilter(business_key=document.plan_key, element_id=PROPOSE, candidate_groups=positions)
    tasks_by_position |= {
        position: task
        for task in read.tasks.find(task_filter, limit=_MAX_PROPOSAL_TASKS)
        for position in task.candidate_groups
    }
    parts = (
        AssignedPart(f"{PROPOSE}:{position}", position, task.instance_id if task else "", task)
        for position, task in tasks_by_position.items()
    )
    return {part.uid: part for part in parts if part.position and (positions is None or part.position in positions)}


def is_call_for_proposals(uid: str) -> bool:
    """Return whether a part is the placeholder of an office that was asked to propose projects."""
    return uid.startswith(f"{PROPOSE}:")


def withdraw_parts(uow: UnitOfWork, document: Document, uids: Collection[str] | None, *, reason: str) -> None:
    """Withdraw the assignments of some objects, or of all if `uids` is None, and end their tasks.

    The caller must have checked the actor's permission.
    """
    query = select(ContentAssignment).where(ContentAssignment.document_id == document.id).limit(MAX_ASSIGNED)
    for row in [row for row in uow.session.scalars(query) if uids is None or row.uid in uids]:
        stop_instance(uow, row.run, reason)
        uow.session.delete(row)
    uow.session.flush()


def _open_task(read: UnitOfWork, row: ContentAssignment) -> Task | None:
    """Return the office's own task. While a step that was added to the diagram is open, the office cannot write."""
    tasks = read.tasks.find(TaskFilter(instance_id=row.run), limit=MAX_TASKS)
    return next((task for task in tasks if action_of(read, CONTRACT, task) == SUBMIT_PART), None)
