"""Content from another plan: last year's keeps its ids, a cluster's copy gets its own and names its origin."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.richtext.walk import images
from workflows.plans.content.errors import ContentBegun
from workflows.plans.content.models import ContentObject
from workflows.plans.content.new_plan.previous_results import add_results
from workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project, Section
from workflows.plans.content.objects.tree import Content, Item, Origin
from workflows.plans.content.objects.values import Stage, YearValue
from workflows.plans.content.queries import edition_content
from workflows.plans.content.storage.image_uses import inherit_uses
from workflows.plans.content.storage.sealing import file_of
from workflows.plans.content.storage.working_copy import WorkingCopy, new_uid, writing
from workflows.plans.errors import PlanNotFound
from workflows.plans.handover.file_copies import announced_last
from workflows.plans.models import Document

if TYPE_CHECKING:
    from engine import UnitOfWork


def can_carry_over(session: Session, document: Document) -> bool:
    """Tell whether the unit of a plan has announced an earlier one with content."""
    last = announced_last(session, document)
    if last is None or file_of(session, last) is None:
        return False
    if not session.get_one(Document, last.document_id).is_registered:
        return True
    return session.scalar(select(ContentObject.uid).filter_by(document_id=last.document_id).limit(1)) is not None


def carry_over(uow: UnitOfWork, plan_key: str) -> int:
    """Begin a plan with the content that its unit has announced last, each object unseen; returns how many there are.

    Where the plan's years are later ones, targets, periods and what was asked for move with them, and what was
    reached is written into the results so far. What was set aside is open again.

    Raises:
        PlanNotFound: No plan of the unit was announced with content.
        ContentBegun: The plan has content already.
    """
    with writing(uow, plan_key) as copy:
        if copy.has_parts(None):
            raise ContentBegun(plan=plan_key)
        last = announced_last(uow.session, copy.document)
        if last is None:
            raise PlanNotFound(f"Expected an announced plan before {plan_key}, but there is none.", plan=plan_key)
        source = edition_content(uow, uow.session.get_one(Document, last.document_id).plan_key, last.number).content
        later = copy.frame.first_year - source.frame.first_year
        for chapter in source.every(Section):
            inherit_uses(
                uow.session, copy.document.id, chapter.uid, {one.sha256 for one in images(chapter.body.blocks)}
            )
        for item in source.items.values():
            body = replace(item.body, answers=tuple(one for one in item.body.answers if one.likeness))
            copy.add(replace(item, body=moved(body, later) if later else body, unseen=True))
        if later:
            add_results(uow, copy)
    return len(source.items)


def detached(source: Content, uid: str) -> list[Item[Body]]:
    """Return an object with its parts as they leave their plan.

    What they served there stays as a typed name; their codes and answers, and money beyond what was asked, stay there.
    """
    items = source.within(uid)
    own, found = {item.uid for item in items}, []
    for item in items:
        links = tuple(
            replace(link, uid=linked.uid if linked.uid in own else None, typed=linked.body.name)
            if (linked := source.linked(link))
            else replace(link, uid=None)
            for link in item.body.links
        )
        body = replace(item.body, links=links, answers=(), codes=())
        body = moved(body, 0) if isinstance(body, Activity) else body
        found.append(Item(uid=item.uid, body=body, parent=item.parent if item.parent in own else None))
    return found


def bring(copy: WorkingCopy, items: Sequence[Item[Body]], origin: Origin, *, into: str | None = None) -> str:
    """Add a detached object with its parts under new uids, and return its own.

    With `into` only its parts come, below that object; those that came there before say again what their origins say.
    """
    top, *parts = items
    there = copy.part(into).items.values() if into is not None else ()
    had = {one.derived_from.uid: one.uid for one in there if one.derived_from is not None}
    uids = {one.uid: had.get(one.uid) or new_uid() for one in parts} | {top.uid: into or new_uid()}
    for item in parts if into is not None else items:
        body = replace(item.body, links=tuple(replace(one, uid=uids.get(one.uid or "")) for one in item.body.links))
        if item.uid in had:
            copy.change(had[item.uid], body)
        else:
            came = replace(origin, uid=item.uid)
            copy.add(Item(uid=uids[item.uid], body=body, parent=uids.get(item.parent or ""), derived_from=came))
    return uids[top.uid]


def copies_in(content: Content) -> dict[tuple[str, str], Item[Body]]:
    """Return the objects that were copied from other plans, in whichever year, by the unit and uid of their origin."""
    copies = ((one.derived_from, one) for one in content.items.values() if one.derived_from is not None)
    return {(origin.unit, origin.uid): one for origin, one in copies}


def moved(body: Body, later: int) -> Body:
    """Return an object for later years; what was measured stays in its year, and money is asked for anew."""
    if isinstance(body, Activity):
        asked = (one for one in body.money if one.stage is Stage.ASKED)
        return replace(body, money=tuple(replace(one, year=one.year + later) for one in asked))
    if isinstance(body, Project):
        first, last = (year and year + later for year in (body.first_year, body.last_year))
        return replace(body, first_year=first, last_year=last)
    if isinstance(body, Indicator):
        years = {one.year: replace(one, target=None) for one in body.values if one.actual is not None}
        for one in body.values:
            if one.target is not None:
                year = one.year + later
                years[year] = replace(years.get(year, YearValue(year=year)), target=one.target)
        return replace(body, values=tuple(years.values()))
    return body
