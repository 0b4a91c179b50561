"""Ends the returns that earlier releases left open after an action plan's call had closed or its list was sent on."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.plans.content.assignments.open_returns import end_returns, last_closed_at, open_returns
from saanphaen.workflows.plans.content.models import ContentAssignment
from saanphaen.workflows.plans.content.ownership.assigned_parts import AssignedPart
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _plans_with_outdated_returns(read: UnitOfWork) -> set[int]:
    plans = read.session.scalars(select(Document).where(Document.id.in_(select(ContentAssignment.document_id)))).all()
    return {plan.id for plan in plans if _outdated_returns(read, plan)}


def _outdated_returns(read: UnitOfWork, plan: Document) -> list[AssignedPart]:
    if (closed_at := last_closed_at(read.session, plan.id)) is None:
        return []
    return [part for part in open_returns(read, plan) if read.instances.get(part.instance_id).started_at < closed_at]


def _end_outdated_returns(uow: UnitOfWork, plan_id: int, _installation: Installation) -> None:
    plan = uow.session.get_one(Document, plan_id, with_for_update=True)
    end_returns(uow, plan, _outdated_returns(uow, plan))


CONVERSION: Final = Conversion(
    "Ending the returns of lists that were sent", _plans_with_outdated_returns, _end_outdated_returns
)
