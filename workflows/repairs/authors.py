"""Who has asked for a position or an order, and who has approved it: the request was answered in its transaction."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.organization.models import ActingOrder, Holding
from workflows.repairs.models import ActRequest
from workflows.repairs.requests import RequestState

_ACTS: Final = {Holding: ("appoint", "dismiss", "account_access"), ActingOrder: ("acting_order", "appoint")}


def authors_of(session: Session, terms: Sequence[Holding | ActingOrder]) -> list[tuple[str, str]]:
    """Return for each of some terms who asked and who approved; the second is empty where it was not for two."""
    asked = select(ActRequest.act, ActRequest.answered_at, ActRequest.asked_by, ActRequest.answered_by).where(
        ActRequest.answered_at.in_({term.recorded_at for term in terms}), ActRequest.state == RequestState.APPROVED
    )
    done = session.execute(asked.order_by(ActRequest.id.desc())).all() if terms else []
    found = []
    for term in terms:
        fitting = (
            (asker, approver or "")
            for act, at, asker, approver in done
            if at == term.recorded_at and act in _ACTS[type(term)] and term.recorded_by in (asker, approver)
        )
        found.append(next(fitting, (term.recorded_by, "")))
    return found
