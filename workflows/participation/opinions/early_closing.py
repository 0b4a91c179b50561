"""Ends a public comment period before its advertised date, which requires an official order.

The order comes from the plan's signer, who is the governor or the head of the cluster. The signer gives it online, or
signs it by hand (a wet signature) for staff to record.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, ConcurrentUpdate, NotAuthorized
from saanphaen.workflows.core.calendar import day_of, end_of
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.participation.opinions.comment_period import open_until
from saanphaen.workflows.participation.opinions.errors import ClosingDateRefused, ClosingOrderIncomplete, WindowClosed
from saanphaen.workflows.participation.opinions.models import Shortening
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round
from saanphaen.workflows.plans.editions.lifecycle import signer_of
from saanphaen.workflows.plans.models import Document, PaperRecord, PaperRecordKind
from saanphaen.workflows.plans.rules.paper_source import paper_audit_details

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

SHORTENED: Final = "comment_period_shortened"
MAX_NUMBER_LENGTH: Final = 80


@dataclass(frozen=True, slots=True)
class ClosingOrder:
    """An order to close the comment period at the end of `last_day`. All its fields are public."""

    last_day: dt.date
    number: str
    reason: str


def may_order_early_closing(read: UnitOfWork, document: Document, actor: Actor) -> bool:
    """Return whether the position in which the actor works signs for the plan's unit.

    The system actor never does.
    """
    return group(signer_of(document), document.unit) in Directory().groups_of(read.session, actor, read.now)


def check_order(round_: Round, order: ClosingOrder, now: dt.datetime) -> dt.datetime:
    """Return the closing time that an order would replace.

    Raises:
        WindowClosed: The comment period is not open.
        ClosingDateRefused: The new day is in the past, or does not shorten the period.
        ClosingOrderIncomplete: The number or the reason is empty or too long.
    """
    closes = open_until(round_, now)
    if closes is None or round_.is_final:
        raise WindowClosed
    if not day_of(now) <= order.last_day < day_of(closes):
        raise ClosingDateRefused(field="last_day", limit=day_of(closes))
    if not 0 < len(tidy(order.number)) <= MAX_NUMBER_LENGTH:
        raise ClosingOrderIncomplete(field="document_number")
    if not 0 < len(tidy(order.reason)) <= MAX_REASON_LENGTH:
        raise ClosingOrderIncomplete(field="reason")
    return closes


def shorten_comment_period(
    uow: UnitOfWork, round_: Round, order: ClosingOrder, *, paper: PaperRecord | None = None
) -> None:
    """Carry out the actor's own order, or an order from a confirmed paper record.

    The errors of `check_order` can also be raised.

    Raises:
        NotAuthorized: The actor is not the signer, and has no paper record of this order.
        ConcurrentUpdate: The closing date has just changed.
    """
    session = uow.session
    consultation = round_.consultation
    is_allowed = (
        _is_record_of(paper, round_, order, uow.now)
        if paper
        else may_order_early_closing(uow, round_.document, uow.actor)
    )
    if not is_allowed:
        raise NotAuthorized(act="shorten_comment_period")
    advertised = check_order(round_, order, uow.now)
    closes = end_of(order.last_day)
    if consultation.process_instance_id is not None:  # the instance is locked before the round, as in the service tasks
        instance_id = str(consultation.process_instance_id)
        entry = {"round": consultation.round, "advertised_day": day_of(advertised), **asdict(order)}
        if paper:
            entry |= {"paper": paper_audit_details(session, paper)}
        uow.history.attest(instance_id, SHORTENED, entry, element_id=None)
        with uow.as_system():
            uow.jobs.move_timers(instance_id, due_at=advertised, to=closes)
    lock_round(session, round_)
    if consultation.window_closes_at != advertised:
        raise ConcurrentUpdate
    consultation.window_closes_at = closes
    consultation.shortened_at = uow.now
    shortening = Shortening(
        consultation_id=consultation.id,
        advertised_day=day_of(advertised),
        last_day=order.last_day,
        order_number=tidy(order.number),
        order_date=paper.dated if paper else day_of(uow.now),
        reason=tidy(order.reason),
        paper_id=paper.id if paper else None,
    )
    session.add(shortening)
    session.flush()


def shortenings_of(session: Session, round_: Round) -> list[Shortening]:
    """Return how a round's comment period was shortened, oldest first."""
    if round_.consultation.shortened_at is None:
        return []
    return list(session.scalars(select(Shortening).filter_by(consultation_id=round_.id).order_by(Shortening.id)))


def restore_advertised_date(session: Session, round_: Round, now: dt.datetime) -> None:
    """Reopen a period that an earlier release closed without an order, if its advertised date is still ahead."""
    consultation = round_.consultation
    for shortening in shortenings_of(session, round_)[-1:]:
        if (
            shortening.order_number is None
            and open_until(round_, now) is None
            and now < end_of(shortening.advertised_day)
        ):
            consultation.window_closes_at = end_of(shortening.advertised_day)
            consultation.shortened_at = None
            session.delete(shortening)
    if consultation.window_closes_at is not None and day_of(consultation.window_closes_at) == day_of(now):
        consultation.window_closes_at = end_of(day_of(now))  # closing during the last day itself left no `Shortening`


def _is_record_of(paper: PaperRecord, round_: Round, order: ClosingOrder, now: dt.datetime) -> bool:
    """Return whether a paper record is the wet signature of this order.

    Only an approval command stores a wet signature. A record from an earlier transaction cannot be used again.
    """
    expected = (PaperRecordKind.WET_SIGNATURE, round_.document.id, tidy(order.number), now)
    return (paper.kind, paper.document_id, paper.reference, paper.entered_at) == expected
