"""Turns a cluster's answers into the entries of a file, and applies those entries to the province's offers.

An offer is a project that a province proposes for the joint plan of its cluster. If the two use different
installations, they exchange offers and answers in files. `into` is the cluster's project that took in an offer.
`VOID_OFFER_STATES` offers were withdrawn or replaced, `KEPT` ones are deferred, and `GONE` ones were accepted and later
removed.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from workflows.plans.content.models import Offer
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.masking import mask_content
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.offers.queries import ACCEPTED_OFFER_STATES, VOID_OFFER_STATES, OfferState, offers_to
from workflows.plans.content.offers.sending import create_offer
from workflows.plans.content.public_editions import find_public_content
from workflows.plans.content.storage.offer_notifications import notify_of_offers
from workflows.plans.content.storage.removed_offers import OfferFate
from workflows.plans.models import Document
from workflows.plans.paper_records.exchange.offers import offer_reference
from workflows.plans.paper_records.exchange.package import AnswerEntry, AnswerOutcome, ExchangePackage

if TYPE_CHECKING:
    from engine import UnitOfWork


def answer_entries(session: Session, cluster: Document, province: str) -> tuple[AnswerEntry, ...]:
    """Return the current outcome of each offer from one province."""
    entries = {}
    for offered in offers_to(session, cluster, Offer.province == province):
        if offered.state in VOID_OFFER_STATES:
            continue
        offer = offered.row
        is_in_plan = offered.state in ACCEPTED_OFFER_STATES
        entries[offer.reference, offer.uid, offer.edition] = AnswerEntry(
            reference=offer.reference,
            uid=offer.uid,
            edition=offer.edition,
            name=offer.name,
            outcome=AnswerOutcome.OPEN if offered.state is OfferState.LATE else AnswerOutcome(offered.state),
            reason=mask_content(offered.reason),
            into_uid=offer.into if is_in_plan else "",
            into_name=mask_content(offer.into_name) if is_in_plan else "",
        )
    return tuple(entries.values())


def import_answers(uow: UnitOfWork, province: Document, package: ExchangePackage) -> None:
    """Record the answers that have changed, and notify the planners. Answers to unknown offers are skipped."""
    offers = _offers_by_key(uow.session, province)
    for answer in package.answers:
        key = answer.reference, answer.uid, answer.edition
        if key not in offers:
            if (content := _find_source_content(uow.session, province, answer)) is None:
                continue
            offers[key] = create_offer(uow, province, content, answer.uid, previous_offer=None, edition=answer.edition)
            uow.session.add(offers[key])
            uow.session.flush()
        if answer.outcome is not AnswerOutcome.OPEN:
            _record_answer(uow, province, offers[key], answer)


def unknown_answers(session: Session, province: Document, package: ExchangePackage) -> list[AnswerEntry]:
    """Return the answers to offers that the province does not have, for example after it restored a backup."""
    offers = _offers_by_key(session, province)
    unmatched = (answer for answer in package.answers if (answer.reference, answer.uid, answer.edition) not in offers)
    return [answer for answer in unmatched if _find_source_content(session, province, answer) is None]


def _offers_by_key(session: Session, province: Document) -> dict[tuple[str, str, int], Offer]:
    rows = (offered.row for offered in offers_to(session, province))
    return {(offer_reference(offer) if offer.sent_by else "", offer.uid, offer.edition): offer for offer in rows}


def _find_source_content(session: Session, province: Document, answer: AnswerEntry) -> Content | None:
    """Return the edition from which the cluster copied the answer's project, if there is one."""
    content = None if answer.reference else find_public_content(session, province, answer.edition)
    if content is None or answer.uid not in {project.uid for project in content.every(Project)}:
        return None
    return content


def _record_answer(uow: UnitOfWork, province: Document, offer: Offer, answer: AnswerEntry) -> None:
    """Record an answer, even for an offer whose withdrawal reached the cluster too late."""
    state = OfferState(answer.outcome)
    if (offer.state, offer.reason, offer.into) == (state, answer.reason, answer.into_uid):
        return
    if state is OfferState.KEPT and offer.state in VOID_OFFER_STATES:
        return
    offer.state = state
    offer.reason = answer.reason
    offer.into = answer.into_uid
    offer.into_name = answer.into_name
    offer.answered_at = uow.now
    offer.answered_by = uow.actor.id
    # `turn` counts how often the offer was answered or withdrawn.
    offer.turn += 1
    if state is not OfferState.KEPT:
        notify_of_offers(
            uow.session, province, [offer], now=uow.now, fate=OfferFate.REMOVED if state is OfferState.GONE else ""
        )
