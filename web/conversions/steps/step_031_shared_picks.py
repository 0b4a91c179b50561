"""Records what the frozen editions of action plans have picked, which versions up to 1.1.0 did not store.

Without these records, a national total counts a project twice if a province and its cluster have both picked it.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.linking.shared_picks import record_picks
from saanphaen.workflows.plans.content.models import SealedPick
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.states import EditionState, FileRole

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _files_without_picks(read: UnitOfWork) -> Iterable[int]:
    query = (
        select(PlanFile.id, Document)
        .join(Edition, Edition.id == PlanFile.edition_id)
        .join(Document, Document.id == Edition.document_id)
        .where(Edition.state != EditionState.DRAFT, PlanFile.role == FileRole.CONTENT)
        .where(PlanFile.sha256.not_in(select(SealedPick.sha256)))
    )
    return [file_id for file_id, document in read.session.execute(query) if document.is_action_plan]


def _record(uow: UnitOfWork, file_id: int, _installation: Installation) -> None:
    with suppress(SealBroken):  # A damaged edition must not stop the upgrade.
        record_picks(uow.session, uow.session.get_one(PlanFile, file_id))


CONVERSION: Final = Conversion("Linking action plans to planned projects", _files_without_picks, _record, batch_size=10)
