"""Lists the local needs that agencies reported along with their data, and adds chosen ones to the plan."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.personal_data.masking import PUBLIC_ANSWER
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.kinds import Need
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind, NeedSource
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid, edit_working_copy
from saanphaen.workflows.plans.models import DataReturn, Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_LIST_MARK: Final = re.compile(r"^(?:[-–•*]|\(?\d{1,2}[.)](?!\d))\s*")


@dataclass(frozen=True, slots=True)
class AgencyNeed:
    """One line of an agency's needs, with personal data masked. `uid` is the id that it gets in the plan."""

    uid: str
    office: str
    text: str


def agency_needs(session: Session, plan: Document) -> list[AgencyNeed]:
    """Return the needs in the replies to a plan's request for data, agency by agency."""
    replies = select(DataReturn).filter_by(document_id=plan.id).where(DataReturn.needs != "").order_by(DataReturn.id)
    return [
        AgencyNeed(derive_uid("agency need", reply.unit, text), reply.name, text)
        for reply in session.scalars(replies)
        for text in dict.fromkeys(
            _LIST_MARK.sub("", tidy(line)) for line in PUBLIC_ANSWER.mask(reply.needs).splitlines()
        )
        # "none"
        if text not in {"", "ไม่มี"}
    ]


def need_uids(session: Session, plan: Document) -> set[str]:
    """Return the ids of the needs in a plan's working copy."""
    return set(session.scalars(select(ContentObject.uid).filter_by(document_id=plan.id, kind=Kind.NEED)))


def adopt_agency_need(uow: UnitOfWork, plan_key: str, uid: str) -> bool:
    """Add a need once, with the agency as its source. Return False if no reply states it."""
    with edit_working_copy(uow, plan_key) as copy:
        need = next((need for need in agency_needs(uow.session, copy.document) if need.uid == uid), None)
        if need and copy.find(uid) is None:
            copy.add(Item(uid=uid, body=Need(name=f"{need.text} (ที่มา: {need.office})", source=NeedSource.AGENCY)))
    return need is not None
