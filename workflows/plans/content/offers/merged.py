"""What a merged offer has brought into a project of the cluster, and how that leaves it again."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.plans.content.models import ContentChange, Offer
from workflows.plans.content.objects.kinds import Activity, Body, Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.offers.queries import ANSWERS, IN_THE_PLAN, Offered, State, offers_to, sealed_with
from workflows.plans.content.storage.working_copy import Act, WorkingCopy
from workflows.plans.editions.lifecycle import get_document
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
    judged = [
        every
        for every in by_project.values()
        if not (sealed_at and any(one.row.answered_at and one.row.answered_at > sealed_at for one in every))
    ]
    return {part.uid for its in _strays(session, content, judged) for parts in its.values() for part in parts}


def strays_of(session: Session, content: Content, every: Sequence[Offered]) -> dict[str, list[Item[Body]]]:
    """Return the same of the offers of one project, by the cluster's projects in which they stay."""
    return next(_strays(session, content, [every]))


def _strays(
    session: Session, content: Content, projects: Sequence[Sequence[Offered]]
) -> Iterator[dict[str, list[Item[Body]]]]:
    holders: dict[str, list[str]] = {}
    for uid, hashes in content.of_projects(_offers_within).items():
        for sha256 in hashes:
            holders.setdefault(sha256, []).append(uid)
    written = _written(session, content, [one for every in projects for one in every])
    for every in projects:
        answered = [one.row for one in every if one.row.state in ANSWERS]
        row = next((one for one in reversed(answered) if one.state in IN_THE_PLAN), None)
        uids = (uid for one in every if answered for uid in holders.get(one.row.sha256, ()))
        found = {uid: parts_from(content, uid, answered[0], every) for uid in uids}
        if row is not None and row.into in found:
            parts = found[row.into] if row.state == State.MERGED else []
            found[row.into] = _not_brought(session, row, parts, answered, written)
        yield {uid: parts for uid, parts in found.items() if parts}


def _offers_within(content: Content, project: Item[Project]) -> set[str]:
    return {one.derived_from.offer for one in content.within(project.uid)[1:] if one.derived_from}


def _written(session: Session, content: Content, offers: Sequence[Offered]) -> dict[str, list[dt.datetime]]:
    """Return when the parts of merged offers were written, up to the last such answer; in one question."""
    merged = [one for one in offers if one.row.state == State.MERGED and one.row.into in content.items]
    if not (last := max((one.row.answered_at for one in merged if one.row.answered_at), default=None)):
        return {}
    uids = {part.uid for into in {one.row.into for one in merged} for part in content.within(into)[1:]}
    its = ContentChange.document_id == merged[0].row.document_id, ContentChange.uid.in_(uids)
    wanted = select(ContentChange.uid, ContentChange.at).where(*its, ContentChange.at <= last)
    written: dict[str, list[dt.datetime]] = {}
    for uid, at in session.execute(wanted.where(ContentChange.act != Act.MOVED)):
        written.setdefault(uid, []).append(at)
    return written


def _not_brought(
    session: Session, row: Offer, parts: list[Item[Body]], answered: Sequence[Offer],
    written: Mapping[str, Sequence[dt.datetime]],
) -> list[Item[Body]]:  # fmt: skip
    """Return the parts that a merge found changed by hand and left so: it was one without activities and money."""
    by_answers, by_hand = {one.answered_at for one in answered}, []
    for one in parts:
        before = [at for at in written.get(one.uid, ()) if row.answered_at and at <= row.answered_at]
        if before and max(before) not in by_answers:
            by_hand.append(one)
    brought = _brought(session, row) if by_hand else {}
    return [one for one in by_hand if not _is_unchanged(one, brought)]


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
