"""Tells administrators of what waits for their approval, and who has proposed it what became of it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

import engine
from engine import SYSTEM
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.notifications.models import Notification
from workflows.notifications.muting import take_back
from workflows.organization.approvals.models import RequestState
from workflows.organization.approvals.notices import RequestNotice, approvers
from workflows.organization.roles import ADMIN

SETTLED: Final = "settled"
"""The reason that stands in the delivery log of what needs nobody any more."""

_DECIDED: Final = frozenset({"approved", "returned", "refused"})
_ENDS_WAITING: Final = _DECIDED | {"approved_alone", "withdrawn"}
_N: Final = Notification.__table__.c


class ProposalNotices:
    """A listener of the engine: four eyes need somebody who knows that they are asked."""

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Tell of a proposal, or of what became of it."""
        if not isinstance(event, engine.events.DraftMoved):
            return
        if event.kind in _ENDS_WAITING:
            settle_proposal(session, approvers(session, now), about=_of_draft(event), now=now)
        if event.kind == "proposed":
            others = approvers(session, now) - set(event.authors)
            _tell(session, event, others, MessageKind.PROPOSAL_WAITS, now=now)
        elif event.proposed_by and _is_told(event):
            _tell(session, event, {event.proposed_by} - {event.actor}, MessageKind.PROPOSAL_DECIDED, now=now)


def _is_told(event: engine.events.DraftMoved) -> bool:
    """Tell whether the author hears of it: of a decision, and when it takes effect on a later day."""
    return event.kind in _DECIDED or (event.kind in {"deployed", "unchanged"} and event.actor == SYSTEM.id)


def tell_of_proposal(
    session: Session,
    kind: MessageKind,
    people: Collection[str],
    facts: Mapping[str, object],
    *,
    about: str,
    what: str,
    now: dt.datetime,
) -> None:
    """Tell people of what waits for a second person, or of the decision; `about` names it, `what` the event."""
    said = {**facts, "group": ADMIN}
    notices = [Notice(person_id=one, kind=kind, key=f"{about}{what}", facts=said) for one in sorted(people)]
    notify(session, notices, now=now)


def settle_proposal(
    session: Session,
    people: Collection[str],
    *,
    about: str,
    now: dt.datetime,
    kind: MessageKind = MessageKind.PROPOSAL_WAITS,
) -> None:
    """Take back what asks for a decision that nobody has to make any more: read in the list, and not sent later."""
    asked = select(_N.id).where(
        _N.person_id.in_(people),
        _N.key.startswith(about, autoescape=True),
        _N.kind == str(kind),
    )
    take_back(session, asked, reason=SETTLED, now=now)


def notify_of_request(session: Session, notice: RequestNotice, now: dt.datetime) -> None:
    """Notify people that an approval request is waiting or has been answered."""
    kind = MessageKind.PROPOSAL_WAITS if notice.state == RequestState.WAITING else MessageKind.PROPOSAL_DECIDED
    tell_of_proposal(session, kind, notice.people, notice.facts, about=notice.key, what=str(notice.state), now=now)


def withdraw_request_notices(session: Session, key: str, people: Collection[str], now: dt.datetime) -> None:
    """Withdraw the notifications that ask people to answer an approval request."""
    settle_proposal(session, people, about=key, now=now)


def _tell(
    session: Session, event: engine.events.DraftMoved, people: Collection[str], kind: MessageKind, *, now: dt.datetime
) -> None:
    later = event.kind == "approved" and event.effective_at is not None and event.effective_at > now
    facts = {
        "draft": event.draft_id,
        "name": event.title,
        "result": event.kind,
        "note": event.note if event.kind != "refused" else "",  # what the gate says stands on the page of the draft
        "effective": event.effective_at.isoformat() if event.effective_at and later else None,
    }
    what = f"{event.revision}:{event.kind}"
    tell_of_proposal(session, kind, people, facts, about=_of_draft(event), what=what, now=now)


def _of_draft(event: engine.events.DraftMoved) -> str:
    return f"draft:{event.draft_id}:"
