"""Takes the money of unconfirmed funding sources out of the own budget of drafts. Sealed editions stay as they are."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.plans.content.editing.funder_choices import propose_funders
from saanphaen.workflows.plans.editions.lifecycle import latest_edition_status
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import FINAL_STATES, EditionState, FileRole

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _plans_with_drafts(read: UnitOfWork) -> Iterable[int]:
    drafts = select(Edition.document_id).join(PlanFile, PlanFile.edition_id == Edition.id)
    with_content = drafts.where(Edition.state == EditionState.DRAFT, PlanFile.role == FileRole.CONTENT)
    return read.session.scalars(
        select(Document.id).where(Document.id.in_(with_content), Document.state.not_in(FINAL_STATES))
    )


def _propose(uow: UnitOfWork, document_id: int, _installation: Installation) -> None:
    document = uow.session.get_one(Document, document_id, with_for_update=True)
    _number, is_draft = latest_edition_status(uow.session, document)
    if is_draft:
        propose_funders(uow, document)


CONVERSION: Final = Conversion("Proposing the funders of drafts", _plans_with_drafts, _propose, batch_size=10)
