"""Content from another plan: last year's keeps its ids, a cluster's copy gets its own and names its origin."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.core.richtext.walk import images
from workflows.plans.content.baselines.commands import with_latest_baselines
from workflows.plans.content.errors import ContentBegun
from workflows.plans.content.linking.issues import with_issues
from workflows.plans.content.linking.merged_offices import with_merged_offices
from workflows.plans.content.linking.offices import with_offices
from workflows.plans.content.models import ContentObject
from workflows.plans.content.new_plan.default_chapters import add_chapters
from workflows.plans.content.new_plan.previous_results import RESULT_SOURCE, add_results
from workflows.plans.content.objects.issue_numbers import without_number
from workflows.plans.content.objects.kinds import Activity, Body, Indicator, Issue, Project, Section
from workflows.plans.content.objects.rows import frame_of
from workflows.plans.content.objects.tree import Content, Item, Origin
from workflows.plans.content.objects.values import Link, Stage, YearValue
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


def follows_earlier_period(session: Session, document: Document) -> bool:
    """Tell whether the unit's last announced plan covers other years, so that this plan is no revision of it."""
    if (last := announced_last(session, document)) is None:
        return False
    previous = session.get_one(Document, last.document_id)
    return frame_of(session, previous).first_year != frame_of(session, document).first_year


def previous_content(read: UnitOfWork, document: Document) -> Content:
    """Return the plan that the unit announced last, with its offices and issues linked, or raise `PlanNotFound`."""
    previous, number = _previous_edition(read.session, document)
    content = edition_content(read, previous.plan_key, number).content
    return with_offices(read.session, with_merged_offices(read.session, with_issues(content)))


def carry_over(uow: UnitOfWork, plan_key: str) -> int:
    """Begin a plan with the content that its unit announced last, and return the number of objects.

    Every object is marked as not reviewed, and dismissed findings are open again. For a new period, targets and
    amounts move to the new years, baselines move to the latest value, finished or contracted one-off works stay out,
    and the results are written into their chapter. A registered plan has no chapters, so the standard ones are added.

    Raises:
        PlanNotFound: No plan of the unit was announced with content.
        ContentBegun: The plan has content already.
    """
    with writing(uow, plan_key) as copy:
        if copy.has_parts(None):
            raise ContentBegun(plan=plan_key)
        source = previous_content(uow, copy.document)
        projects = {project.uid for project in source.every(Project)}
        if copy.frame.first_year != source.frame.first_year:
            projects -= RESULT_SOURCE.get().funded_one_offs(uow.session, copy.document, day_of(uow.now))
        return _begin(uow, copy, source, projects)


def carry_projects(uow: UnitOfWork, plan_key: str, uids: Collection[str]) -> None:
    """Copy the chosen projects of the previous plan that a plan lacks. An empty plan begins as in `carry_over`."""
    with writing(uow, plan_key) as copy:
        source = previous_content(uow, copy.document)
        if not copy.has_parts(None):
            _begin(uow, copy, source, set(uids))
            return
        missing = _with_parts_and_sets(source, {uid for uid in uids if copy.find(uid) is None})
        for item in source.items.values():
            if item.uid in missing and copy.find(item.uid) is None:
                links = tuple(_kept_link(link, source, copy, missing) for link in item.body.links)
                _add_carried(copy, source, replace(item, body=replace(item.body, links=links)))


def _previous_edition(session: Session, document: Document) -> tuple[Document, int]:
    if (last := announced_last(session, document)) is None:
        key = document.plan_key
        raise PlanNotFound(f"Expected an announced plan before {key}, but there is none.", plan=key)
    return session.get_one(Document, last.document_id), last.number


def _begin(uow: UnitOfWork, copy: WorkingCopy, source: Content, projects: Collection[str]) -> int:
    session = uow.session
    is_new_period = copy.frame.first_year != source.frame.first_year
    previous, _number = _previous_edition(session, copy.document)
    needs_outline = (is_new_period or previous.is_registered) and not source.every(Section)
    added_chapters = add_chapters(copy) if needs_outline else 0
    if is_new_period:
        source = with_latest_baselines(session, source, RESULT_SOURCE.get().latest_actuals(session, previous))
    for chapter in source.every(Section):
        inherit_uses(session, copy.document.id, chapter.uid, {image.sha256 for image in images(chapter.body.blocks)})
    left_out = _with_parts_and_sets(source, source.items) - _with_parts_and_sets(source, projects)
    for item in source.items.values():
        if item.uid not in left_out:
            _add_carried(copy, source, item)
    if is_new_period:
        add_results(uow, copy)
    return len(source.items) - len(left_out) + added_chapters


def _with_parts_and_sets(source: Content, uids: Collection[str]) -> set[str]:
    return {item.uid for project in source.every(Project) if project.uid in uids for item in source.around(project)}


def _kept_link(link: Link, source: Content, copy: WorkingCopy, arriving: Collection[str]) -> Link:
    """Keep only the name of a linked object that the new plan does not have."""
    target = source.linked(link)
    if target is None or target.uid in arriving or copy.reaches(target.uid):
        return link
    return replace(link, uid=None, typed=target.body.name)


def _add_carried(copy: WorkingCopy, source: Content, item: Item[Body]) -> None:
    later = copy.frame.first_year - source.frame.first_year
    body = replace(item.body, answers=tuple(answer for answer in item.body.answers if answer.likeness))
    if later and isinstance(body, Issue):
        body = replace(body, name=without_number(body.name))
    copy.add(replace(item, body=moved(body, later) if later else body, unseen=True))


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
