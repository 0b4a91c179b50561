"""Takes back from the offices all parts of a plan that has come to its end: nobody can write them any more."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from sqlalchemy import func, or_, select

from engine import Prepared
from workflows.content.assigned import take_back_parts
from workflows.content.models import ContentAssignment
from workflows.duties import TimedDuty
from workflows.plans.models import Document
from workflows.plans.states import FINAL_STATES

if TYPE_CHECKING:
    from engine import UnitOfWork

_BATCH: Final = 5
_ENDED: Final = "แผนนี้สิ้นสุดการจัดทำแล้ว"
_HAS_LEFT_PARTS: Final = (
    Document.id.in_(select(ContentAssignment.document_id)),  # few: only plans at work keep theirs
    or_(*(Document.state == str(state) for state in sorted(FINAL_STATES))),
)


class PartsOfEndedPlans(TimedDuty):
    """Due as soon as such a plan has any (engine.Duty): the work that ends a plan cannot end other runs."""

    next_due = Prepared(select(func.min(Document.opened_at).label("due")).where(*_HAS_LEFT_PARTS))

    def run(self, uow: UnitOfWork) -> int:
        """End the tasks of a batch of plans; returns how many plans."""
        wanted = select(Document).where(*_HAS_LEFT_PARTS).order_by(Document.id).limit(_BATCH)
        ended = uow.session.scalars(wanted.with_for_update(skip_locked=True)).all()
        for document in ended:
            take_back_parts(uow, document, None, reason=_ENDED)
        return len(ended)
