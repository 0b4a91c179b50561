"""Lets a province offer projects from its draft plan for inclusion in its cluster's plan.

Each offered project is sealed, which means stored as a read-only file. After the cluster's cut-off date, offers are
sent as an addendum. If the cluster uses another installation, the province's own plan holds the offers.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import update

from workflows.core.database.entry_notes.commands import note_withdrawal
from workflows.organization.geography import cluster_of, provinces_overlapping
from workflows.plans.content.errors import ContentRefused
from workflows.plans.content.models import Offer
from workflows.plans.content.new_plan.copying import detach_with_parts
from workflows.plans.content.objects.codec import clean_content_text
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.rows import file_of_items
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.offers.errors import GainUntold, NothingOffered, OfferChanged, OfferNameless, TooManyOffers
from workflows.plans.content.offers.queries import (
    ACCEPTED_OFFER_STATES,
    OfferState,
    OfferWithState,
    filter_current_offers,
    get_offer_holder,
    get_offer_with_history,
    input_texts,
    offers_sent_by,
    offers_to,
)
from workflows.plans.content.projects.project_index import index_once
from workflows.plans.content.storage.cache import get_working_content
from workflows.plans.content.storage.offer_notifications import notify_of_offers
from workflows.plans.content.storage.sealing import store_sealed
from workflows.plans.content.storage.working_copy import get_writable_plan
from workflows.plans.data_requests.inputs import (
    ADDENDUM_MESSAGE,
    add_addendum,
    save_offers_as_input,
    takes_only_addenda,
)
from workflows.plans.editions.lifecycle import latest_edition_status
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from engine import UnitOfWork

MAX_TEXT_LENGTH: Final = 5_000
MAX_OFFERS: Final = 500
"""The limit for one province and one plan, including offers that were sent again."""
OFFER_ENTRY: Final = "cluster_offer"


def offer_projects(
    uow: UnitOfWork, plan_key: str, uids: Sequence[str], *, note: str, provinces: Collection[str] = ()
) -> list[Offer]:
    """Offer projects in their current state, and return the new offers.

    The offers serve the sender's province and `provinces`. An open offer of the same project is replaced. An unchanged
    project that awaits an answer or is in the cluster's plan is not sent again.

    Raises:
        NotAuthorized: The actor is not a writer of the plan.
        PlanNotFound: The plan has no such project, or no cluster.
        NothingOffered: No project is named.
        OfferNameless: A project has no name.
        GainUntold: The note, which explains how the provinces benefit together, is empty.
        TooManyOffers: The province would exceed `MAX_OFFERS`.
    """
    session = uow.session
    province = get_writable_plan(uow, plan_key)
    cluster = _locked_holder(uow, province)
    content = get_working_content(session, province)
    _ensure_projects(content, uids)
    if not (note := clean_offer_text(note, field="note")):
        raise GainUntold(field="note")
    served_provinces = " ".join(sorted({province.unit} | (set(provinces) & set(member_provinces(cluster)))))
    earlier_offers = offers_to(session, cluster, Offer.province == province.unit)
    offers_by_project = filter_current_offers(earlier_offers)
    latest_number, is_draft = latest_edition_status(session, province)
    edition = latest_number if is_draft else latest_number + 1
    new_offers = []
    for uid in dict.fromkeys(uids):
        previous_offer = offers_by_project.get((province.unit, uid))
        if previous_offer is None or not _is_already_offered(
            previous_offer, offer_hash(content, uid), note, served_provinces
        ):
            row = create_offer(uow, cluster, content, uid, previous_offer=previous_offer, edition=edition)
            row.note = note
            row.provinces = served_provinces
            row.sent_by = uow.actor.id
            new_offers.append(row)
    if len(earlier_offers) + len(new_offers) > MAX_OFFERS:
        raise TooManyOffers(most=MAX_OFFERS)
    session.add_all(new_offers)
    session.flush()
    if not new_offers or cluster is province:  # An external cluster learns of them from a file.
        return new_offers
    if not takes_only_addenda(cluster):
        _update_cluster_input(uow, province, cluster)
    elif _send_as_addendum(uow, province, cluster, new_offers):
        return new_offers
    notify_of_offers(session, cluster, new_offers, now=uow.now)
    return new_offers


def withdraw(uow: UnitOfWork, plan_key: str, offer_id: int, reason: str = "") -> None:
    """Withdraw an offer that has not been answered.

    Raises:
        NotAuthorized: The actor is not a writer of the plan.
        PlanNotFound: The province has made no such offer.
        OfferChanged: The offer has been answered or sent again.
    """
    province = get_writable_plan(uow, plan_key)
    cluster = _locked_holder(uow, province)
    offered, _project_offers = get_offer_with_history(uow.session, cluster, offer_id, Offer.province == province.unit)
    row = offered.row
    if row.state == OfferState.WITHDRAWN:
        return
    if row.state != OfferState.OPEN:
        raise OfferChanged(state=row.state)
    mark_withdrawn(row)
    note_withdrawal(uow, OFFER_ENTRY, row.id, reason)
    if cluster is province:
        return
    if offered.addendum is not None:
        remaining_offers = offers_sent_by(uow.session, cluster, province.unit, Offer.input_id == row.input_id)
        offered.addendum.projects = input_texts(remaining_offers)["projects"]
    else:
        _update_cluster_input(uow, province, cluster)
    notify_of_offers(uow.session, cluster, [row], now=uow.now)


def mark_withdrawn(offer: Offer) -> None:
    """Set an open offer's state to withdrawn. The caller updates the cluster's inputs."""
    offer.state = OfferState.WITHDRAWN
    offer.turn += 1


def create_offer(
    uow: UnitOfWork,
    cluster: Document,
    source: Content,
    uid: str,
    *,
    previous_offer: OfferWithState | None,
    edition: int,
) -> Offer:
    """Seal a province's project and return a new open offer, which replaces an open `previous_offer`."""
    sha256 = store_sealed(uow.session, _offer_file(source, uid))
    index_once(uow.session, sha256)
    if previous_offer is not None and previous_offer.row.state == OfferState.OPEN:
        previous_offer.row.state = OfferState.REPLACED
    return Offer(
        document_id=cluster.id,
        province=source.frame.unit,
        uid=uid,
        edition=edition,
        sha256=sha256,
        name=" ".join(source.items[uid].body.name.split()),
        note="",
        provinces=source.frame.unit,
        sent_at=uow.now,
        state=OfferState.OPEN,
        turn=0,
        reason="",
        into="",
        into_name="",
    )


def offer_hash(content: Content, uid: str) -> str:
    """Return the hash with which a project would be offered now."""
    return hashlib.sha256(_offer_file(content, uid)).hexdigest()


def clean_offer_text(typed: str, *, field: str) -> str:
    """Return a cleaned note or reason. Raise `ContentRefused` if it is too long."""
    if len(text := clean_content_text(typed).strip()) > MAX_TEXT_LENGTH:
        raise ContentRefused(f"Expected at most {MAX_TEXT_LENGTH} characters, but got {len(text)}.", field=field)
    return text


def member_provinces(holder: Document) -> list[str]:
    """Return the provinces that the offers in a plan can serve."""
    return provinces_overlapping(cluster_of(holder.unit) or holder.unit)


def _locked_holder(uow: UnitOfWork, province: Document) -> Document:
    """Lock and return the plan that holds the offers, so that its cut-off, answers and other offers must wait."""
    holder = get_offer_holder(uow.session, province, uow.now)
    uow.session.refresh(holder, with_for_update=True)
    return holder


def _ensure_projects(content: Content, uids: Sequence[str]) -> None:
    if not uids:
        raise NothingOffered(field="uid")
    for uid in uids:
        if uid not in content.items or not isinstance(content.items[uid].body, Project):
            raise PlanNotFound(f"Expected a project {uid!r} in {content.frame.plan}, but there is none.", uid=uid)
        if not content.items[uid].body.name.strip():
            raise OfferNameless(uid=uid)


def _is_already_offered(previous_offer: OfferWithState, sha256: str, note: str, served_provinces: str) -> bool:
    row = previous_offer.row
    is_unanswered = previous_offer.state in {OfferState.OPEN, OfferState.LATE}
    is_pending = is_unanswered and (row.note, row.provinces) == (note, served_provinces)
    return row.sha256 == sha256 and (is_pending or row.state in ACCEPTED_OFFER_STATES)


def _update_cluster_input(uow: UnitOfWork, province: Document, cluster: Document) -> None:
    offers = offers_sent_by(uow.session, cluster, province.unit)
    save_offers_as_input(uow.session, province, **input_texts(offers), actor=uow.actor, now=uow.now)


def _send_as_addendum(uow: UnitOfWork, province: Document, cluster: Document, new_offers: Sequence[Offer]) -> bool:
    """Record offers as their province's addendum, and return whether the cluster gets a task for it."""
    addendum, message = add_addendum(uow.session, province, **input_texts(new_offers), actor=uow.actor, now=uow.now)
    for row in new_offers:
        row.input_id = addendum.id
    uow.session.flush()
    if message is not None:
        with uow.as_system():
            uow.messages.correlate(ADDENDUM_MESSAGE, cluster.plan_key, message)
    return message is not None


def _offer_file(content: Content, uid: str) -> bytes:
    return file_of_items(content.frame, detach_with_parts(content, uid))


def detach_offers(session: Session, input_id: int) -> None:
    """Unlink offers from their addendum, so that they count as ordinary offers when a cluster's plan starts again."""
    session.execute(update(Offer).filter_by(input_id=input_id).values(input_id=None))
