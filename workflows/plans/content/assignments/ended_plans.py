"""Withdraws the assigned parts of plans that have ended or whose process instance was stopped.

A part is a piece of a plan that an office was asked to write, in a process instance of its own (`run`). The listener
only marks an assignment with `NO_POSITION`, and the scheduled job then withdraws it.
"""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, or_, select, update
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import InstanceState, Prepared
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.plans.content.models import ContentAssignment
from saanphaen.workflows.plans.content.ownership.assigned_parts import MAX_ASSIGNED, NO_POSITION, withdraw_parts
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.states import FINAL_STATES

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_BATCH_SIZE: Final = 5
_PLAN_ENDED_REASON: Final = "แผนนี้สิ้นสุดการจัดทำแล้ว"
# The intake of a call for projects never starts, so only its cycle has an opening time.
_OPENED_AT: Final = func.coalesce(
    Document.opened_at, select(Cycle.opened_at).where(Cycle.id == Document.cycle_id).scalar_subquery()
)
_HAS_LEFTOVER_PARTS: Final = (
    Document.id.in_(select(ContentAssignment.document_id)),  # few rows, as only open plans keep assignments
    or_(
        *(Document.state == str(state) for state in sorted(FINAL_STATES)),
        Document.id.in_(select(ContentAssignment.document_id).where(ContentAssignment.position == NO_POSITION)),
    ),
)


def unassign_parts_on_stop(session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG001
    """Unassign parts when the instance of their plan, or their own instance, is stopped.

    This function is an engine event listener.
    """
    if isinstance(event, engine.events.InstanceEnded) and event.state != InstanceState.COMPLETED:
        plan_ids = select(Document.id).where(Document.process_instance_id == int(event.instance_id))
        is_affected = ContentAssignment.document_id.in_(plan_ids) | (ContentAssignment.run == event.instance_id)
        session.execute(update(ContentAssignment).where(is_affected).values(position=NO_POSITION))


class PartsOfEndedPlans(ScheduledJob):
    """A scheduled job that is due as soon as an ended or stopped plan still has assigned parts or invitations.

    A separate job is needed because the work that ends a plan cannot end other process instances.
    """

    next_due = Prepared(select(func.min(_OPENED_AT).label("due")).where(*_HAS_LEFTOVER_PARTS))

    def run(self, uow: UnitOfWork) -> int:
        """End the offices' tasks for a batch of plans, and return the number of plans."""
        query = select(Document).where(*_HAS_LEFTOVER_PARTS).order_by(Document.id).limit(_BATCH_SIZE)
        documents = uow.session.scalars(query.with_for_update(skip_locked=True)).all()
        for document in documents:
            unassigned_uids = select(ContentAssignment.uid).filter_by(document_id=document.id, position=NO_POSITION)
            uids = (
                None
                if document.state in FINAL_STATES
                else set(uow.session.scalars(unassigned_uids.limit(MAX_ASSIGNED)))
            )
            withdraw_parts(uow, document, uids, reason=_PLAN_ENDED_REASON)
        return len(documents)
