"""Queries the public part of partnerships: the commitments of signed agreements that are marked as public."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.workflows.core.personal_data.masking import PUBLIC
from saanphaen.workflows.participation.partnerships.models import Commitment, Partnership
from saanphaen.workflows.participation.partnerships.queries import (
    CommitmentTotal,
    commitments_query,
    in_signed_agreement,
    totals_of,
)

_PAGE_SIZE: Final = 20


class Support(NamedTuple):
    """The totals, and a page of commitments with their masked descriptions."""

    totals: Sequence[CommitmentTotal]
    rows: Sequence[tuple[Commitment, str]]
    page: Page


def public_partner_support(session: Session, unit: str, uid: str | None = None) -> Support:
    """Return what partners have publicly promised to a project, or else to the whole unit."""
    condition = in_signed_agreement(unit, None if uid is None else [uid], public=True)
    totals = totals_of(session, condition)
    page = offset_page("partners", sum(total.commitments for total in totals), size=_PAGE_SIZE)
    rows = session.scalars(commitments_query(condition).offset((page.number - 1) * _PAGE_SIZE).limit(_PAGE_SIZE))
    return Support(totals, [(commitment, PUBLIC.mask(commitment.description)) for commitment in rows], page)


def supported_uids(session: Session, unit: str) -> set[str]:
    """Return the UIDs of the objects that have public support. An empty UID means the plan as a whole."""
    query = select(Commitment.about).join(Partnership).where(in_signed_agreement(unit, public=True))
    return set(session.scalars(query.distinct()))
