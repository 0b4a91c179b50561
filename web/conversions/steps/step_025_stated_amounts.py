"""Reads from the plans the amounts that each side of a proposal requests, which earlier releases did not store."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from sqlalchemy import exists, select, update

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.models import Offer, ProposalStatement, ProposalTask
from saanphaen.workflows.plans.content.offers.follow_up import restate
from saanphaen.workflows.plans.content.offers.record import load_proposals
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _plans_without_statements(read: UnitOfWork) -> Iterable[int]:
    has_statements = exists().where(ProposalStatement.document_id == Offer.document_id)
    return read.session.scalars(select(Offer.document_id).where(~has_statements))


def _state_amounts(uow: UnitOfWork, document_id: int, _installation: Installation) -> None:
    """Store the statements. An empty state then makes the worker start or end the tasks."""
    plan = uow.session.get_one(Document, document_id, with_for_update=True)
    with suppress(SealBroken):  # The amounts of a damaged edition stay unknown.
        restate(uow, plan, load_proposals(uow.session, plan))
    uow.session.execute(update(ProposalTask).filter_by(document_id=plan.id).values(plan_state=""))


CONVERSION: Final = Conversion(
    "Reading the amounts of shared projects", _plans_without_statements, _state_amounts, batch_size=5
)
