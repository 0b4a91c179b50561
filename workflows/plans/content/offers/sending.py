"""A province offers projects of its working copy, each sealed by itself; after the cluster's closing as an addendum."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Sequence
from typing import TYPE_CHECKING, Final

from workflows.organization.geography import cluster_of, provinces_around
from workflows.plans.content.errors import ContentRefused
from workflows.plans.content.models import Offer
from workflows.plans.content.new_plan.copying import detached
from workflows.plans.content.objects.codec import clean
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.rows import file_of_items
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.offers.errors import GainUntold, NothingOffered, OfferChanged, OfferNameless, TooManyOffers
from workflows.plans.content.offers.queries import (
    IN_THE_PLAN,
    Offered,
    State,
    counting,
    get_offer_holder,
    listed,
    offers_to,
    sent_by,
    with_its_others,
)
from workflows.plans.content.projects.project_index import index_once
from workflows.plans.content.storage.cache import content_of
from workflows.plans.content.storage.offer_notifications import tell_of_offers
from workflows.plans.content.storage.sealing import keep_sealed
from workflows.plans.content.storage.working_copy import writable
from workflows.plans.data_requests.inputs import (
    ADDENDUM_MESSAGE,
    add_addendum,
    keep_offered,
    takes_only_addenda,
)
from workflows.plans.editions.lifecycle import last_number
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document

if TYPE_CHECKING:
    from engine import UnitOfWork

LONGEST_TEXT: Final = 5_000
MOST_OFFERS: Final = 500
"""Of one province to one plan, with those that were sent anew."""


def offer(
    uow: UnitOfWork, plan_key: str, uids: Sequence[str], *, note: str, provinces: Collection[str] = ()
) -> list[Offer]:
    """Offer projects as they stand, for the own and some further provinces; returns the offers that are new.

    One that is still open is replaced. What the cluster has before it or in its plan unchanged is not sent again.

    Raises:
        NotAuthorized: The actor is none of the plan's writers.
        PlanNotFound: The plan has no such project, or no cluster.
        NothingOffered: No project is named.
        OfferNameless: One has no name.
        GainUntold: The note is empty.
        TooManyOffers: The province has made as many as it may.
    """
    session, province = uow.session, writable(uow, plan_key)
    cluster, content = _locked_holder(uow, province), content_of(session, province)
    _ensure_projects(content, uids)
    if not (note := said_in(note, field="note")):
        raise GainUntold(field="note")
    serves = " ".join(sorted({province.unit} | (set(provinces) & set(member_provinces(cluster)))))
    earlier = offers_to(session, cluster, Offer.province == province.unit)
    had, (last, is_draft) = counting(earlier), last_number(session, province)
    made = []
    for uid in dict.fromkeys(uids):
        before = had.get((province.unit, uid))
        if before is None or not _stands(before, hash_of(content, uid), note, serves):
            row = sealed_offer(uow, cluster, content, uid, before=before, edition=last + (not is_draft))
            row.note, row.provinces, row.sent_by = note, serves, uow.actor.id
            made.append(row)
    if len(earlier) + len(made) > MOST_OFFERS:
        raise TooManyOffers(most=MOST_OFFERS)
    session.add_all(made)
    session.flush()
    if not made or cluster is province:  # An external cluster learns of them from a file.
        return made
    if not takes_only_addenda(cluster):
        _as_input(uow, province, cluster)
    elif _as_addendum(uow, province, cluster, made):
        return made
    tell_of_offers(session, cluster, made, now=uow.now)
    return made


def withdraw(uow: UnitOfWork, plan_key: str, offer_id: int) -> None:
    """Take back an offer that has no answer.

    Raises:
        NotAuthorized: The actor is none of the plan's writers.
        PlanNotFound: The province has made no such offer.
        OfferChanged: It has its answer, or was sent anew.
    """
    province = writable(uow, plan_key)
    cluster = _locked_holder(uow, province)
    offered, _every = with_its_others(uow.session, cluster, offer_id, Offer.province == province.unit)
    row = offered.row
    if row.state == State.WITHDRAWN:
        return
    if row.state != State.OPEN:
        raise OfferChanged(state=row.state)
    row.state, row.turn = State.WITHDRAWN, row.turn + 1
    if cluster is province:
        return
    if offered.addendum is not None:
        left = sent_by(uow.session, cluster, province.unit, Offer.input_id == row.input_id)
        offered.addendum.projects = listed(left)["projects"]
    else:
        _as_input(uow, province, cluster)
    tell_of_offers(uow.session, cluster, [row], now=uow.now)


def sealed_offer(
    uow: UnitOfWork, cluster: Document, source: Content, uid: str, *, before: Offered | None, edition: int
) -> Offer:
    """Seal a project of a province, and return its open offer, which replaces an open one `before` it."""
    sha256 = keep_sealed(uow.session, _file(source, uid))
    index_once(uow.session, sha256)
    if before is not None and before.row.state == State.OPEN:
        before.row.state = State.REPLACED
    return Offer(
        document_id=cluster.id, province=source.frame.unit, uid=uid, edition=edition, sha256=sha256,
        name=" ".join(source.items[uid].body.name.split()), note="", provinces=source.frame.unit, sent_at=uow.now,
        state=State.OPEN, turn=0, reason="", into="", into_name="",
    )  # fmt: skip


def hash_of(content: Content, uid: str) -> str:
    """Return the hash with which a project would be offered now."""
    return hashlib.sha256(_file(content, uid)).hexdigest()


def said_in(typed: str, *, field: str) -> str:
    """Return what one side says to the other; raises ContentRefused where it is too long."""
    if len(said := clean(typed).strip()) > LONGEST_TEXT:
        raise ContentRefused(f"Expected at most {LONGEST_TEXT} letters, but got {len(said)}.", field=field)
    return said


def member_provinces(holder: Document) -> list[str]:
    """Return the provinces that the offers in a plan can serve."""
    return provinces_around(cluster_of(holder.unit) or holder.unit)


def _locked_holder(uow: UnitOfWork, province: Document) -> Document:
    """Return the plan that holds the offers. Its closing, answers and other offers wait for this transaction."""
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


def _stands(before: Offered, sha256: str, note: str, serves: str) -> bool:
    row = before.row
    waits = before.state in {State.OPEN, State.LATE} and (row.note, row.provinces) == (note, serves)
    return row.sha256 == sha256 and (waits or row.state in IN_THE_PLAN)


def _as_input(uow: UnitOfWork, province: Document, cluster: Document) -> None:
    offers = sent_by(uow.session, cluster, province.unit)
    keep_offered(uow.session, province, **listed(offers), actor=uow.actor, now=uow.now)


def _as_addendum(uow: UnitOfWork, province: Document, cluster: Document, made: Sequence[Offer]) -> bool:
    """Let offers be a late input of their province; tells whether the cluster gets a task by it."""
    sent, message = add_addendum(uow.session, province, **listed(made), actor=uow.actor, now=uow.now)
    for row in made:
        row.input_id = sent.id
    uow.session.flush()
    if message is not None:
        with uow.as_system():
            uow.messages.correlate(ADDENDUM_MESSAGE, cluster.plan_key, message)
    return message is not None


def _file(content: Content, uid: str) -> bytes:
    return file_of_items(content.frame, detached(content, uid))
