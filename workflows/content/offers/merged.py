"""What a merged offer has brought into a project of the cluster, and how that leaves it again."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import replace

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.content.kinds import Activity, Body, Project
from workflows.content.models import ContentChange, Offer
from workflows.content.offers.queries import IN_THE_PLAN, Offered, sealed_with
from workflows.content.tree import Content, Item
from workflows.content.working_copy import WorkingCopy
from workflows.plans.models import Document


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
    content = copy.part(row.into)
    top, *parts = sealed_with(session, row).within(row.uid)
    brought = {one.uid: _unlinked(speaking_for(top.body, one).body) for one in parts}
    for part in reversed(parts_from(content, row.into, row, offers)):
        assert part.derived_from is not None
        if brought.get(part.derived_from.uid) == _unlinked(part.body) and not copy.has_parts(part.uid):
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
