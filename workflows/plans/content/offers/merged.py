"""Tracks what a merged offer added to a cluster's project, and removes it when the answer changes.

An offer is a project that a province proposes for its cluster's plan. Merging it adds its parts, such as activities, to
the cluster's project whose uid is `into`. Each part records the offer's hash in `derived_from`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

import orjson
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.models import ContentChange, Offer
from saanphaen.workflows.plans.content.objects.funders import paid_by
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.offers.queries import (
    ACCEPTED_OFFER_STATES,
    ANSWERED_OFFER_STATES,
    OfferState,
    OfferWithState,
    offered_content,
    offers_to,
)
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction, WorkingCopy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PlanLevel


def with_project_defaults(project: Body, part: Item[Body]) -> Item[Body]:
    """Return an activity with its project's places and offices where it has none, for use in another project."""
    if not (isinstance(project, Project) and isinstance(body := part.body, Activity)):
        return part
    places = body.places or project.places
    parties = body.parties or project.parties
    return replace(part, body=replace(body, places=places, parties=parties))


def parts_from_offers(content: Content, into: str, row: Offer, offers: Sequence[OfferWithState]) -> list[Item[Body]]:
    """Return the parts of a cluster's project that came from any offer of the same provincial project."""
    hashes = {offer.row.sha256 for offer in offers if offer.key == (row.province, row.uid)}
    return [part for part in content.subtree(into)[1:] if part.derived_from and part.derived_from.offer in hashes]


def source_province(project: Item[Body], cluster: Document) -> str:
    """Return the province from which a cluster's project was taken, or an empty string for its own project."""
    origin = project.derived_from
    return origin.unit if origin and cluster.level == PlanLevel.CLUSTER and origin.unit != cluster.unit else ""


def remnants_of_offer(
    content: Content, into: str, row: Offer, offers: Sequence[OfferWithState]
) -> tuple[list[Item[Body]], set[str]]:
    """Return the parts and provinces that a project still has from an offer.

    For the project that currently holds the offer, only the parts are returned.
    """
    provinces = _provinces_from(content, into, row, offers) if into != row.into else set()
    return parts_from_offers(content, into, row, offers), provinces


def find_stray_offer_parts(session: Session, content: Content, *, sealed_at: dt.datetime | None = None) -> set[str]:
    """Return the uids of stray parts, which remain in a cluster's plan although their offer's answer excludes them.

    `sealed_at` is when the edition was submitted. A project whose offer was answered later is ignored, because the
    answer does not apply to that edition.
    """
    items = content.items.values()
    if not any(item.derived_from and item.derived_from.offer for item in items):
        return set()
    by_project: dict[tuple[str, str], list[OfferWithState]] = {}
    for offer in offers_to(session, get_document(session, content.frame.plan)):
        by_project.setdefault(offer.key, []).append(offer)
    applicable = [
        project_offers
        for project_offers in by_project.values()
        if not (
            sealed_at and any(offer.row.answered_at and offer.row.answered_at > sealed_at for offer in project_offers)
        )
    ]
    return {
        part.uid for strays in _find_strays(session, content, applicable) for parts in strays.values() for part in parts
    }


def stray_parts_by_project(
    session: Session, content: Content, project_offers: Sequence[OfferWithState]
) -> dict[str, list[Item[Body]]]:
    """Return the stray parts from the offers of one project, by the uid of the cluster's project that has them."""
    return next(_find_strays(session, content, [project_offers]))


def _find_strays(
    session: Session, content: Content, offers_by_project: Sequence[Sequence[OfferWithState]]
) -> Iterator[dict[str, list[Item[Body]]]]:
    """Yield the stray parts for each offered project, by the uid of the cluster's project that has them."""
    projects_by_offer_hash: dict[str, list[str]] = {}
    for uid, hashes in content.map_projects(_offer_hashes_within).items():
        for sha256 in hashes:
            projects_by_offer_hash.setdefault(sha256, []).append(uid)
    change_times = _load_change_times(
        session, content, [offer for project_offers in offers_by_project for offer in project_offers]
    )
    for project_offers in offers_by_project:
        answered = [offer.row for offer in project_offers if offer.row.state in ANSWERED_OFFER_STATES]
        row = next((offer for offer in reversed(answered) if offer.state in ACCEPTED_OFFER_STATES), None)
        uids = (uid for offer in project_offers if answered for uid in projects_by_offer_hash.get(offer.row.sha256, ()))
        strays = {uid: parts_from_offers(content, uid, answered[0], project_offers) for uid in uids}
        if row is not None and row.into in strays:
            parts = strays[row.into] if row.state == OfferState.MERGED else []
            strays[row.into] = _parts_left_by_merge(session, row, parts, answered, change_times)
        yield {uid: parts for uid, parts in strays.items() if parts}


def _offer_hashes_within(content: Content, project: Item[Project]) -> set[str]:
    return {part.derived_from.offer for part in content.subtree(project.uid)[1:] if part.derived_from}


def _load_change_times(
    session: Session, content: Content, offers: Sequence[OfferWithState]
) -> dict[str, list[dt.datetime]]:
    """Return when the parts of merged offers were changed, up to the latest merge, using one query."""
    merged = [offer for offer in offers if offer.row.state == OfferState.MERGED and offer.row.into in content.items]
    if not (last_merge := max((offer.row.answered_at for offer in merged if offer.row.answered_at), default=None)):
        return {}
    uids = {part.uid for into in {offer.row.into for offer in merged} for part in content.subtree(into)[1:]}
    conditions = ContentChange.document_id == merged[0].row.document_id, ContentChange.uid.in_(uids)
    # An answer empties the amounts of an edited part that it leaves behind, which does not make the part its own.
    empties_money = (ContentChange.field == "money") & func.coalesce(ContentChange.new, "").in_(("", "[]", "null"))
    query = select(ContentChange.uid, ContentChange.at).where(
        *conditions, ContentChange.at <= last_merge, ~empties_money
    )
    change_times: dict[str, list[dt.datetime]] = {}
    for uid, changed_at in session.execute(query.where(ContentChange.act != ChangeAction.MOVED)):
        change_times.setdefault(uid, []).append(changed_at)
    return change_times


def _parts_left_by_merge(
    session: Session,
    row: Offer,
    parts: list[Item[Body]],
    answered: Sequence[Offer],
    change_times: Mapping[str, Sequence[dt.datetime]],
) -> list[Item[Body]]:
    """Return the manually edited parts that a merge left unchanged, because it excluded activities and money."""
    answer_times = {offer.answered_at for offer in answered}
    edited_parts = []
    for part in parts:
        earlier_changes = [
            changed_at
            for changed_at in change_times.get(part.uid, ())
            if row.answered_at and changed_at <= row.answered_at
        ]
        if earlier_changes and max(earlier_changes) not in answer_times:
            edited_parts.append(part)
    offered_parts = _offered_parts(session, row) if edited_parts else {}
    return [part for part in edited_parts if not _is_unchanged(part, offered_parts)]


def _offered_parts(session: Session, row: Offer) -> dict[str, Body]:
    """Return the bodies of an offer's parts as a merge adds them, by uid."""
    project, *parts = offered_content(session, row).subtree(row.uid)
    return {part.uid: _comparable(with_project_defaults(project.body, part)) for part in parts}


def _is_unchanged(part: Item[Body], offered_parts: Mapping[str, Body]) -> bool:
    return part.derived_from is not None and offered_parts.get(part.derived_from.uid) == _comparable(part)


def _provinces_from(content: Content, into: str, row: Offer, offers: Sequence[OfferWithState]) -> set[str]:
    """Return the provinces of an offer that a cluster's project serves, and that no other offer in it names."""
    body = content.items[into].body
    accepted = (offer for offer in offers if offer.state in ACCEPTED_OFFER_STATES and offer.row.into == into)
    other_provinces = {
        code for offer in accepted if offer.key != (row.province, row.uid) for code in offer.row.provinces.split()
    }
    return set(body.provinces if isinstance(body, Project) else ()) & set(row.provinces.split()) - other_provinces


def undo_merge(session: Session, copy: WorkingCopy, row: Offer, offers: Sequence[OfferWithState], into: str) -> None:
    """Remove what a merged offer added to the project `into`, however its amounts have been cut or moved since.

    A part whose text has been edited stays. `offers` must contain the offers of the same provincial project, and those
    that went into the same cluster project.
    """
    content = copy.subtree_content(into)
    offered_parts = {uid: _without_money(body) for uid, body in _offered_parts(session, row).items()}
    for part in reversed(parts_from_offers(content, into, row, offers)):
        if _is_unchanged(replace(part, body=_without_money(part.body)), offered_parts) and not copy.has_parts(part.uid):
            copy.remove(part.uid)
    offer_rows = [offer.row for offer in offers if offer.key == (row.province, row.uid)]
    added_provinces = _provinces_added_at(session, copy, into, {offer_row.answered_at for offer_row in offer_rows})
    removed_provinces = added_provinces & {
        code for offer_row in offer_rows for code in _provinces_from(content, into, offer_row, offers)
    }
    body = content.items[into].body
    assert isinstance(body, Project)
    copy.change(into, replace(body, provinces=tuple(code for code in body.provinces if code not in removed_provinces)))


def _without_money(body: Body) -> Body:
    return replace(body, money=()) if isinstance(body, Activity) else body


def _provinces_added_at(
    session: Session, copy: WorkingCopy, uid: str, moments: Collection[dt.datetime | None]
) -> set[str]:
    """Return the provinces that were last added to a project at one of these times, and thus not manually."""
    query = select(ContentChange).filter_by(document_id=copy.document.id, uid=uid, field="provinces")
    added_at: dict[str, dt.datetime] = {}
    for change in session.scalars(query.order_by(ContentChange.id)):
        old, new = (set(orjson.loads(codes_json or "[]")) for codes_json in (change.old, change.new))
        added_at |= dict.fromkeys(new - old, change.at)
    return {code for code, moment in added_at.items() if moment in moments}


def _comparable(part: Item[Body]) -> Body:
    """Return a body without link targets, and with one wording for the province's and the cluster's budget."""
    body = paid_by([part], Funder.CLUSTER)[0].body
    return replace(body, links=tuple(replace(link, uid=None) for link in body.links))
