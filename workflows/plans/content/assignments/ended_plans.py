"""Takes back from the offices the parts of a plan that has come to its end, or whose run was stopped."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, or_, select, update
from sqlalchemy.orm import Session

import engine
from engine import InstanceState, Prepared
from workflows.core.jobs.scheduled import TimedDuty
from workflows.plans.content.models import ContentAssignment
from workflows.plans.content.ownership.assigned_parts import MOST_ASSIGNED, NOBODY, take_back_parts
from workflows.plans.models import Document
from workflows.plans.states import FINAL_STATES

if TYPE_CHECKING:
    from engine import UnitOfWork

_BATCH: Final = 5
_ENDED: Final = "แผนนี้สิ้นสุดการจัดทำแล้ว"
_HAS_LEFT_PARTS: Final = (
    Document.id.in_(select(ContentAssignment.document_id)),  # few: only plans at work keep theirs
    or_(
        *(Document.state == str(state) for state in sorted(FINAL_STATES)),
        Document.id.in_(select(ContentAssignment.document_id).where(ContentAssignment.position == NOBODY)),
    ),
)


def leave_parts_of_stopped(session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG001
    """Let no office have the parts of a run that is stopped: a plan's, or the part's own (a listener of the engine)."""
    if isinstance(event, engine.events.InstanceEnded) and event.state != InstanceState.COMPLETED:
        of_run = select(Document.id).where(Document.process_instance_id == int(event.instance_id))
        left = ContentAssignment.document_id.in_(of_run) | (ContentAssignment.run == event.instance_id)
        session.execute(update(ContentAssignment).where(left).values(position=NOBODY))


class PartsOfEndedPlans(TimedDuty):
    """Due as soon as such a plan has any (engine.Duty): the work that ends a plan cannot end other runs."""

    next_due = Prepared(select(func.min(Document.opened_at).label("due")).where(*_HAS_LEFT_PARTS))

    def run(self, uow: UnitOfWork) -> int:
        """End the tasks of a batch of plans; returns how many plans."""
        wanted = select(Document).where(*_HAS_LEFT_PARTS).order_by(Document.id).limit(_BATCH)
        ended = uow.session.scalars(wanted.with_for_update(skip_locked=True)).all()
        for document in ended:
            left = select(ContentAssignment.uid).filter_by(document_id=document.id, position=NOBODY)
            uids = None if document.state in FINAL_STATES else set(uow.session.scalars(left.limit(MOST_ASSIGNED)))
            take_back_parts(uow, document, uids, reason=_ENDED)
        return len(ended)
