"""Lets a province or cluster hide a file of its plan from partners, and release it again.

Partners are the outside offices that are consulted on the plan. A submitted file is read-only, so each choice is stored
as a separate `Withholding` record.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import NothingToChange
from saanphaen.workflows.plans.editions.files import get_file
from saanphaen.workflows.plans.errors import PlanNotFound, ReasonRequired
from saanphaen.workflows.plans.models import Document, PlanFile, Withholding
from saanphaen.workflows.plans.states import WITHHOLDABLE

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_WITHHOLDINGS: Final = 500


def get_withholdable_file(session: Session, document: Document, file_id: int) -> PlanFile:
    """Return a file of a plan that its unit may withhold.

    Raises:
        PlanNotFound: The plan has no such file, or partners' access to this kind of file is fixed.
    """
    file = get_file(session, file_id)
    if file.document_id != document.id or file.role not in WITHHOLDABLE:
        raise PlanNotFound(
            f"Expected an attachment, survey or book of this plan, but {file_id} is not one.", file=file_id
        )
    return file


def set_withheld(uow: UnitOfWork, document: Document, file_id: int, *, withholds: bool, reason: str) -> bool:
    """Withhold or release a file and all its copies. Return whether its state changed.

    Raises:
        PlanNotFound: The file cannot be withheld.
        ReasonRequired: There is no reason.
        NothingToChange: The file already has this state, for another reason.
    """
    if not reason.strip():
        raise ReasonRequired("Expected a reason for sharing a file with partners or withholding it, but there is none.")
    session = uow.session
    actor_columns = {"actor": uow.actor.id, "capacity": uow.actor.capacity, "at": uow.now}
    session.refresh(document, with_for_update=True)
    file = get_withholdable_file(session, document, file_id)
    file_columns = {"sha256": file.sha256, "withholds": withholds, "reason": reason}
    if file.withheld == withholds:
        if not session.scalar(select(Withholding.id).filter_by(document_id=document.id, **file_columns).limit(1)):
            raise NothingToChange
        return False
    session.add(Withholding(document_id=document.id, name=file.name, **file_columns, **actor_columns))
    session.flush()
    session.expire(file)
    return True


def list_withholdings(session: Session, document: Document) -> Sequence[Withholding]:
    """Return the records of a plan's files being withheld or released, the latest first."""
    query = select(Withholding).where(Withholding.document_id == document.id)
    return session.scalars(query.order_by(Withholding.id.desc()).limit(_MAX_WITHHOLDINGS)).all()
