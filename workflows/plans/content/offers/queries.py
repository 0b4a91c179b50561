"""Reading offers: those that count, how each stands, and what was sealed with it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from sqlalchemy import ColumnElement, exists, select
from sqlalchemy.orm import Session

from workflows.plans.content.models import ContentObject, Offer, SealedProject
from workflows.plans.content.new_plan.copying import copies_in
from workflows.plans.content.objects.kinds import Activity, Body, Project
from workflows.plans.content.objects.rows import read_file
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.storage.sealing import sealed_bytes
from workflows.plans.data_requests.inputs import external_cluster, find_cluster
from workflows.plans.editions.lifecycle import find_edition, last_edition
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import ClusterInput, Document, Edition
from workflows.plans.states import FINAL_STATES, EditionState, InputState, Level


class State(StrEnum):
    """How an offer stands."""

    OPEN = "open"
    TAKEN = "taken"
    MERGED = "merged"
    DECLINED = "declined"
    WITHDRAWN = "withdrawn"
    REPLACED = "replaced"  # by a later one of the same project, before it was answered
    LATE = "late"  # never stored: it is open, and its addendum is not settled
    KEPT = "kept"  # stored only on import: its addendum is kept for later, or the cluster's plan has ended
    GONE = "gone"  # stored only on import: it was taken or merged, and the cluster has removed that project


IN_THE_PLAN: Final = frozenset({State.TAKEN, State.MERGED})
ANSWERS: Final = (State.TAKEN, State.MERGED, State.DECLINED)
VOID: Final = frozenset({State.WITHDRAWN, State.REPLACED})


@dataclass(frozen=True, slots=True)
class Offered:
    """An offer, and the addendum with which it came, if it was late."""

    row: Offer
    state: State
    addendum: ClusterInput | None

    @property
    def key(self) -> tuple[str, str]:
        """Its province and its project there."""
        return self.row.province, self.row.uid

    @property
    def reason(self) -> str:
        """What the cluster has said to it, or to its addendum."""
        if self.state is State.GONE:  # what it said was of the taking
            return ""
        return self.addendum.comment if self.addendum and self.state is State.KEPT else self.row.reason

    @property
    def waits(self) -> bool:
        """Whether the cluster owes an answer: also where it has removed the project into which it went."""
        return self.state in {State.OPEN, State.LATE, State.GONE}

    @property
    def is_kept(self) -> bool:
        """Whether its addendum was kept for a later edition, which is final."""
        return self.addendum is not None and self.addendum.state == InputState.CARRIED_OVER

    @property
    def is_admitted(self) -> bool:
        """Whether it came in time, or its addendum was taken in."""
        return self.addendum is None or self.addendum.state in {InputState.RECEIVED, InputState.ACCEPTED}


def find_offer_holder(session: Session, province: Document, now: dt.datetime) -> Document | None:
    """Return the plan that holds a province's offers: the cluster's, or its own if the cluster is external."""
    if (cluster := find_cluster(session, province)) is not None:
        return cluster
    can_offer = not province.is_action_plan and not province.is_registered
    return province if can_offer and external_cluster(session, province, now) else None


def get_offer_holder(session: Session, province: Document, now: dt.datetime) -> Document:
    """Return the same, or raise `PlanNotFound`."""
    if (holder := find_offer_holder(session, province, now)) is None:
        raise PlanNotFound(f"Expected a cluster for {province.unit} in this cycle, but there is none.")
    return holder


def offers_to(session: Session, cluster: Document, *only: ColumnElement[bool]) -> list[Offered]:
    """Return all that a cluster's plan was ever offered, the earliest first."""
    stands = exists().where(ContentObject.document_id == Offer.document_id, ContentObject.uid == Offer.into)
    wanted = select(Offer, ClusterInput, stands).outerjoin(ClusterInput, ClusterInput.id == Offer.input_id)
    found = session.execute(wanted.where(Offer.document_id == cluster.id, *only).order_by(Offer.id))
    return [Offered(row, _state(cluster, row, addendum, stands=there), addendum) for row, addendum, there in found]


def counting(offers: Iterable[Offered]) -> dict[tuple[str, str], Offered]:
    """Return the offer that counts for each project: the latest, unless that is void and an earlier one is not."""
    found: dict[tuple[str, str], Offered] = {}
    for one in offers:
        if one.state not in VOID or one.key not in found or found[one.key].state in VOID:
            found[one.key] = one
    return found


def sent_by(session: Session, cluster: Document, province: str, *only: ColumnElement[bool]) -> list[Offer]:
    """Return the offers that count of those that a province has sent itself."""
    offers = offers_to(session, cluster, Offer.province == province, Offer.sent_by.is_not(None), *only)
    return [one.row for one in counting(offers).values() if one.state not in VOID]


def listed(offers: Sequence[Offer]) -> dict[str, str]:
    """Return offers as the two texts of a province's input."""
    notes = dict.fromkeys(one.note for one in offers)
    return {"projects": "\n".join(one.name for one in offers), "summary": "\n".join(notes)}


def offers_of(session: Session, cluster: Document, key: tuple[str, str]) -> list[Offered]:
    """Return all offers of one project of a province."""
    return offers_to(session, cluster, Offer.province == key[0], Offer.uid == key[1])


def with_its_others(
    session: Session, cluster: Document, offer_id: int, *only: ColumnElement[bool]
) -> tuple[Offered, list[Offered]]:
    """Return an offer, and all offers of its project.

    Raises:
        PlanNotFound: The cluster's plan has no such offer.
    """
    row = session.scalar(select(Offer).where(Offer.id == offer_id, Offer.document_id == cluster.id, *only))
    if row is None:
        raise PlanNotFound(f"Expected an offer {offer_id} to {cluster.plan_key}, but there is none.")
    every = offers_of(session, cluster, (row.province, row.uid))
    return next(one for one in every if one.row is row), every


def homes_in(content: Content, offers: Iterable[Offered]) -> dict[tuple[str, str], str]:
    """Return for projects of provinces the uid of the cluster's project that was made of each, or holds it."""
    copies = {key: one.uid for key, one in copies_in(content).items() if isinstance(one.body, Project)}
    held = (one for one in offers if one.state in IN_THE_PLAN and one.row.into in content.items)
    return copies | {one.key: one.row.into for one in held}


def answered_otherwise(offers: Sequence[Offered], content: Content, item: Item[Body], *, since: dt.datetime) -> bool:
    """Tell whether a removed copy has no place any more: its offer was since declined, or stands in the plan anew."""
    if (came := item.derived_from) is None or not isinstance(item.body, Project | Activity):
        return False
    keys = {(came.unit, came.uid), *(one.key for one in offers if one.row.sha256 == came.offer)}
    own = [one.row for one in offers if one.key in keys]
    if not any(row.answered_at is not None and row.answered_at >= since for row in own):
        return False
    home = next((row.into for row in reversed(own) if row.into), "")
    return home not in (item.uid, item.parent) or (came.unit, came.uid) in copies_in(content)


def sealed_last(session: Session, cluster: Document) -> Edition | None:
    """Return the newest edition that no answer changes any more."""
    last = last_edition(session, cluster)
    if last is None or last.state != EditionState.DRAFT:
        return last
    return find_edition(session, cluster, last.number - 1) if last.number > 1 else None


def held_in(session: Session, cluster: Document, items: Iterable[Item[Body]]) -> list[Offered]:
    """Return the offers that went into the projects among some objects of a plan."""
    uids = [one.uid for one in items if isinstance(one.body, Project)] if cluster.level == Level.CLUSTER else []
    return list(counting(offers_to(session, cluster, Offer.into.in_(uids))).values()) if uids else []


def lines_of(session: Session, offers: Sequence[Offered]) -> dict[str, SealedProject]:
    """Return the projects of offers as the search has them, by their hashes."""
    wanted = select(SealedProject).where(SealedProject.sha256.in_({one.row.sha256 for one in offers}))
    return {one.sha256: one for one in session.scalars(wanted)} if offers else {}


def sealed_with(session: Session, offer: Offer) -> Content:
    """Return the project as it was offered; raises SealBroken where that is gone or another."""
    return read_file(sealed_bytes(session, offer.sha256))


def _state(cluster: Document, row: Offer, addendum: ClusterInput | None, *, stands: bool) -> State:
    if cluster.level != Level.CLUSTER:  # An external cluster states in its file what has become of the offer.
        return State(row.state)
    if row.state in IN_THE_PLAN and not stands:
        return State.GONE
    late = addendum.state if addendum is not None else None
    if row.state == State.OPEN and (late == InputState.CARRIED_OVER or cluster.state in FINAL_STATES):
        return State.KEPT
    return State.LATE if row.state == State.OPEN and late == InputState.ADDENDUM else State(row.state)
