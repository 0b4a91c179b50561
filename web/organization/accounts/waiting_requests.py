"""Closes the waiting requests about an account whose purpose has been met in another way.

Otherwise a request about a lost phone could later remove the new one, and a second request to close an account could
close it again after it was reopened.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.payloads import load_payload
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState

RESET_SECOND_FACTOR: Final = "reset_second_factor"
SET_ACCOUNT_CLOSED: Final = "set_account_closed"


@dataclass(frozen=True)
class _AboutAccount:
    """The field that all account commands have."""

    account: int


def expire_requests(session: Session, kind: str, account_id: int, *, now: dt.datetime) -> None:
    """Mark the waiting requests of one kind about an account as out of date."""
    waiting = select(ChangeRequest).filter_by(state=RequestState.WAITING, kind=kind)
    for request in session.scalars(waiting).all():
        if load_payload(request.payload, _AboutAccount).account == account_id:
            changes.expire(session, request, now)
