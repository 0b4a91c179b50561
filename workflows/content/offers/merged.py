"""What a merged offer has brought into a project of the cluster, and how that leaves it again."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

import orjson
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.content.kinds import Activity, Body, Project
from workflows.content.models import ContentChange, Offer
from workflows.content.offers.queries import ANSWERS, IN_THE_PLAN, Offered, State, offers_to, sealed_with
from workflows.content.tree import Content, Item
from workflows.content.working_copy import Act, WorkingCopy
from workflows.plans.documents import get_document
from workflows.plans.models import Document
from workflows.plans.states import Level


def speaking_for(project: Body, part: Item[Body]) -> Item[Body]:
    """Return an activity with the places and offices of its project, which it leaves, where it names none."""
    if not (isinstance(project, Project) and isinstance(body := part.body, Activity)):
        return part
    places, parties = body.places or project.places, body.parties or project.parties
    return replace(part, body=replace(body, places=places, parties=parties))


def parts_from(content: Content, into: str, row: Offer, offers: Sequence[Offered]) -> list[Item[Body]]:
    """Return the parts of a cluster's project that came with an offer, or with another of the same project."""
    hashes = {one.row.sha256 for one in offers if one.key == (row.province, row.uid)}
    return [one for one in content.within(into)[1:] if one.derived_from and one.derived_from.offer in hashes]


def province_behind(project: Item[Body], cluster: Document) -> str:
    """Return the province from which a cluster's project was taken; nothing for one of its own."""
    came = project.derived_from
    return came.unit if came is not None and came.unit != cluster.unit else ""


def left_in(content: Content, into: str, row: Offer, offers: Sequence[Offered]) -> tuple[list[Item[Body]], set[str]]:
    """Return the parts and provinces that a project still has of an offer; of the one that holds it, the parts."""
    provinces = _provinces_from(content, into, row, offers) if into != row.into else set()
    return parts_from(content, into, row, offers), provinces


def strays_in(session: Session, content: Content, *, sealed_at: dt.datetime | None = None) -> set[str]:
    """Return the parts of offers that stay in a cluster's plan against their answers; later ones judge no edition."""
    items = content.items.values() if content.frame.level == Level.CLUSTER else ()
    if not any(one.derived_from and one.derived_from.offer for one in items):
        return set()
    by_project: dict[tuple[str, str], list[Offered]] = {}
    for one in offers_to(session, get_document(session, content.frame.plan)):
        by_project.setdefault(one.key, []).append(one)
    later = {
        key
        for key, every in by_project.items()
        if sealed_at and any(one.row.answered_at and one.row.answered_at > sealed_at for one in every)
    }
    found = (strays_of(session, content, every) for key, every in by_project.items() if key not in later)
    return {part.uid for its in found for parts in its.values() for part in parts}


def strays_of(session: Session, content: Content, every: Sequence[Offered]) -> dict[str, list[Item[Body]]]:
    """Return the same of the offers of one project, by the cluster's projects in which they stay."""
    answered, hashes = [one.row for one in every if one.row.state in ANSWERS], {one.row.sha256 for one in every}
    row = next((one for one in reversed(answered) if one.state in IN_THE_PLAN), None)
    holders = (uid for uid, its in content.of_projects(_offers_within).items() if answered and its & hashes)
    found = {uid: parts_from(content, uid, answered[0], every) for uid in holders}
    if row is not None and row.into in found:
        parts = found[row.into]
        found[row.into] = _not_brought(session, row, parts, answered) if row.state == State.MERGED else []
    return {uid: parts for uid, parts in found.items() if parts}


def _offers_within(content: Content, project: Item[Project]) -> set[str]:
    return {one.derived_from.offer for one in content.within(project.uid)[1:] if one.derived_from}


def _not_brought(session: Session, row: Offer, parts: list[Item[Body]], answered: Sequence[Offer]) -> list[Item[Body]]:
    """Return the parts that a merge found changed by hand and left so: it was one without activities and money."""
    wanted = select(ContentChange.uid, func.max(ContentChange.at)).where(ContentChange.document_id == row.document_id)
    wanted = wanted.where(ContentChange.uid.in_([one.uid for one in parts]), ContentChange.at <= row.answered_at)
    written = session.execute(wanted.where(ContentChange.act != Act.MOVED).group_by(ContentChange.uid))
    by_hand = {uid for uid, at in written if at not in {one.answered_at for one in answered}}
    brought = _brought(session, row) if by_hand else {}
    return [one for one in parts if one.uid in by_hand and not _is_unchanged(one, brought)]


def _brought(session: Session, row: Offer) -> dict[str, Body]:
    top, *parts = sealed_with(session, row).within(row.uid)
    return {one.uid: _unlinked(speaking_for(top.body, one).body) for one in parts}


def _is_unchanged(part: Item[Body], brought: Mapping[str, Body]) -> bool:
    return part.derived_from is not None and brought.get(part.derived_from.uid) == _unlinked(part.body)


def _provinces_from(content: Content, into: str, row: Offer, offers: Sequence[Offered]) -> set[str]:
    """Return the provinces of an offer that a cluster's project serves, and that no other offer in it names."""
    body = content.items[into].body
    held = (one for one in offers if one.state in IN_THE_PLAN and one.row.into == into)
    others = {code for one in held if one.key != (row.province, row.uid) for code in one.row.provinces.split()}
    return set(body.provinces if isinstance(body, Project) else ()) & set(row.provinces.split()) - others


def take_out(session: Session, copy: WorkingCopy, row: Offer, offers: Sequence[Offered]) -> None:
    """Take out of its project what a merged offer has brought, as far as nobody has changed that.

    `offers` are those of the same project, and those that went into the same one.
    """
    content, brought = copy.part(row.into), _brought(session, row)
    for part in reversed(parts_from(content, row.into, row, offers)):
        if _is_unchanged(part, brought) and not copy.has_parts(part.uid):
            copy.remove(part.uid)
    own = [one.row for one in offers if one.key == (row.province, row.uid)]
    added = _ticked_at(session, copy, row.into, {one.answered_at for one in own})
    leaving = added & {code for one in own for code in _provinces_from(content, row.into, one, offers)}
    body = content.items[row.into].body
    assert isinstance(body, Project)
    copy.change(row.into, replace(body, provinces=tuple(one for one in body.provinces if one not in leaving)))


def _ticked_at(session: Session, copy: WorkingCopy, uid: str, moments: Collection[dt.datetime | None]) -> set[str]:
    """Return the provinces that a project was last given at one of these moments, and so not by hand."""
    wanted = select(ContentChange).filter_by(document_id=copy.document.id, uid=uid, field="provinces")
    ticked: dict[str, dt.datetime] = {}
    for change in session.scalars(wanted.order_by(ContentChange.id)):
        old, new = (set(orjson.loads(one or "[]")) for one in (change.old, change.new))
        ticked |= dict.fromkeys(new - old, change.at)
    return {code for code, at in ticked.items() if at in moments}


def _unlinked(body: Body) -> Body:
    return replace(body, links=tuple(replace(one, uid=None) for one in body.links))
