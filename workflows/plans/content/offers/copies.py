"""Copies a proposal's revision into the receiver's plan, and recognises a copy that nobody has edited."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import fields, replace
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.typed_values.funding_sources import Funder, funder_of
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.new_plan.copying import add_detached
from saanphaen.workflows.plans.content.objects.codec import to_json
from saanphaen.workflows.plans.content.objects.funders import paid_by, source_of_total
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item, ObjectOrigin
from saanphaen.workflows.plans.content.objects.values import Link
from saanphaen.workflows.plans.content.offers.errors import NothingToMergeInto
from saanphaen.workflows.plans.content.offers.events import ProposalAction, Side
from saanphaen.workflows.plans.content.offers.merged import with_project_defaults
from saanphaen.workflows.plans.content.offers.queries import (
    OfferWithState,
    is_from_office,
    offered_content,
)
from saanphaen.workflows.plans.content.offers.record import Proposal, load_proposals
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy
from saanphaen.workflows.plans.states import PlanLevel

_OTHER_SOURCE: Final = "แหล่งอื่น"


def add_revision(
    copy: WorkingCopy,
    row: Offer,
    revision: Content,
    origin: ObjectOrigin,
    revisions: Sequence[OfferWithState],
    *,
    into: str | None,
    with_parts: bool = True,
    funder: str = "",
    former_uid: str = "",
) -> str:
    """Create a project from a revision, or add its parts to the project `into`, and return the project's uid.

    The revision's provinces are added to those that the project serves. A cluster's copy names the cluster's
    budget, except for the money of third parties. With `funder`, a province lists all money under it. A project that
    is created again gets its `former_uid`.
    """
    if into is not None and not isinstance(getattr(copy.find(into), "body", None), Project):
        raise NothingToMergeInto(field="into")
    keeps_links = is_from_office(copy.document, row.province)
    offered = revision.subtree(row.uid)
    project, *parts = (
        [_funded_by(item, funder) for item in offered] if keeps_links else paid_by(offered, Funder.CLUSTER)
    )
    if into is None:
        into = add_detached(copy, [project, *parts], origin, uid=former_uid, keeps_links=keeps_links)
    elif with_parts:
        parts = [with_project_defaults(project.body, part) for part in parts]
        add_detached(copy, [project, *parts], origin, into=into, keeps_links=keeps_links)
        _drop_outdated(copy, row, revisions, into, current_uids={part.uid for part in parts})
    content = copy.subtree_content(into)
    host = content.items[into]
    body = host.body
    is_own_copy = host.derived_from is not None and host.derived_from.uid == row.uid
    if is_own_copy and not any(content.money(into).values()):
        body = body.with_typed_text("source", _source_for(funder) if funder else source_of_total(project.body))
    assert isinstance(body, Project)
    copy.change(into, replace(body, provinces=tuple(sorted({*body.provinces, *row.provinces.split()}))))
    return into


def update_project_fields(session: Session, copy: WorkingCopy, uid: str, earlier: Offer, later: Offer) -> None:
    """Give a copied project the fields that its sender has revised, except those that the receiver has edited."""
    old, new = (offered_content(session, row).items[row.uid].body for row in (earlier, later))
    new = replace(new, links=tuple(_within_plan(link, copy) for link in new.links))
    body = copy.subtree_content(uid).items[uid].body
    current, old = (compared.with_typed_text("source", "") for compared in (body, old))
    unedited = [field.name for field in fields(body) if getattr(current, field.name) == getattr(old, field.name)]
    copy.change(uid, replace(body, **{name: getattr(new, name) for name in unedited}))


def is_unedited(session: Session, copy: WorkingCopy, uid: str, proposal: Proposal) -> bool:
    """Return whether a copied project holds only what answers put there, and no other proposal is merged into it."""
    tenant_uids = session.scalars(select(Offer.uid).filter_by(document_id=copy.document.id, into=uid)).all()
    tenants = load_proposals(session, copy.document, Offer.uid.in_(tenant_uids))
    if any(other.key != proposal.key and other.acceptance and other.acceptance.target == uid for other in tenants):
        return False
    answers = [
        event
        for event in proposal.events_of(Side.RECEIVER)
        if event.act in (ProposalAction.ACCEPT, ProposalAction.REFER)
    ]
    copied = set()
    for event in answers:
        row = proposal.revision_of(event).row
        funder = event.target_name if event.act == ProposalAction.REFER else ""
        project, *parts = (_funded_by(item, funder) for item in offered_content(session, row).subtree(row.uid))
        merged_parts = (with_project_defaults(project.body, part) for part in parts)
        copied |= {_written_fields(item) for item in (project, *parts, *merged_parts)}
    return all(_written_fields(item) in copied for item in copy.subtree_content(uid).subtree(uid))


def _written_fields(item: Item[Body]) -> bytes:
    """Serialise an object without what only places it in a plan or under a funder."""
    body = replace(paid_by([item], Funder.CLUSTER)[0].body, links=(), answers=()).with_typed_text("source", "")
    return to_json(replace(body, provinces=()) if isinstance(body, Project) else body)


def _within_plan(link: Link, copy: WorkingCopy) -> Link:
    return link if copy.can_edit(link.uid or "") else replace(link, uid=None)


def _funded_by(item: Item[Body], funder: str) -> Item[Body]:
    """Name a funder as the source of an activity's money."""
    if not funder or not isinstance(item.body, Activity):
        return item
    money = tuple(replace(amount, source=_source_for(funder), funder=None) for amount in item.body.money)
    return replace(item, body=replace(item.body, money=money))


def _source_for(funder: str) -> str:
    """Name a funder in words that cannot be read as the province's budget."""
    wordings = funder, f"{funder} ({_OTHER_SOURCE})", _OTHER_SOURCE
    return next(wording for wording in wordings if funder_of(wording, PlanLevel.PROVINCE) is not Funder.PROVINCE)


def _drop_outdated(
    copy: WorkingCopy, row: Offer, project_offers: Sequence[OfferWithState], into: str, *, current_uids: Collection[str]
) -> None:
    """Remove the parts of earlier offers that the offered project no longer has, because they would count twice."""
    hashes = {offer.row.sha256 for offer in project_offers}
    project, *parts = copy.subtree_content(into).subtree(into)
    for part in reversed(parts):
        origin = part.derived_from
        is_from_same_project = origin is not None and (
            origin.offer in hashes or replace(origin, uid=row.uid) == project.derived_from
        )
        if origin is not None and is_from_same_project and origin.uid not in current_uids:
            copy.remove(part.uid)
