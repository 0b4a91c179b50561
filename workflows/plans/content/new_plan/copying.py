"""Copies content from another plan.

Content from last year's plan keeps its uids. A project that a cluster copies from a province gets new uids and records
its origin. An announced plan has been approved and is in force. A registered plan was approved on paper and entered
afterwards.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.richtext.walk import images
from saanphaen.workflows.plans.content.baselines.commands import with_latest_baselines
from saanphaen.workflows.plans.content.errors import ContentBegun
from saanphaen.workflows.plans.content.linking.issues import find_issue, with_derived_issues
from saanphaen.workflows.plans.content.linking.merged_offices import with_merged_offices
from saanphaen.workflows.plans.content.linking.offices import with_linked_offices
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.new_plan.default_chapters import add_chapters
from saanphaen.workflows.plans.content.new_plan.previous_results import RESULT_SOURCE, add_results
from saanphaen.workflows.plans.content.objects.issue_numbers import title_key, without_number
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Issue, Project, Section
from saanphaen.workflows.plans.content.objects.name_matching import matching_key
from saanphaen.workflows.plans.content.objects.rows import load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import Content, Item, ObjectOrigin
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Stage, YearValue
from saanphaen.workflows.plans.content.queries import edition_content
from saanphaen.workflows.plans.content.storage.image_uses import inherit_uses, is_evidence
from saanphaen.workflows.plans.content.storage.sealing import find_content_file
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy, new_uid
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.file_copies import last_announced_edition
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def can_carry_over(session: Session, document: Document) -> bool:
    """Return whether the plan's unit has announced an earlier plan with content."""
    last_edition = last_announced_edition(session, document)
    if last_edition is None or find_content_file(session, last_edition) is None:
        return False
    if not session.get_one(Document, last_edition.document_id).is_registered:
        return True
    return (
        session.scalar(select(ContentObject.uid).filter_by(document_id=last_edition.document_id).limit(1)) is not None
    )


def follows_earlier_period(session: Session, document: Document) -> bool:
    """Return whether the unit's last announced plan covers other years, so that this plan does not revise it."""
    if (last_edition := last_announced_edition(session, document)) is None:
        return False
    previous = session.get_one(Document, last_edition.document_id)
    return load_plan_frame(session, previous).first_year != load_plan_frame(session, document).first_year


def previous_content(read: UnitOfWork, document: Document) -> Content:
    """Return the plan that the unit announced last, with its offices and issues linked, or raise `PlanNotFound`."""
    previous, number = _previous_edition(read.session, document)
    content = edition_content(read, previous.plan_key, number).content
    return with_linked_offices(read.session, with_merged_offices(read.session, with_derived_issues(content)))


def carry_over(uow: UnitOfWork, plan_key: str) -> int:
    """Begin a plan with the content that its unit announced last, and return the number of objects.

    Every object is marked as not reviewed, and dismissed findings are open again. For a new period, targets and
    amounts move to the new years, baselines move to the latest value, finished or contracted one-off works stay out,
    and the results are written into their chapter. A registered plan has no chapters, so the standard ones are added.

    Raises:
        PlanNotFound: No plan of the unit was announced with content.
        ContentBegun: The plan has content already.
    """
    with edit_working_copy(uow, plan_key) as copy:
        if copy.has_parts(None):
            raise ContentBegun(plan=plan_key)
        source = previous_content(uow, copy.document)
        projects = {project.uid for project in source.every(Project)}
        if copy.frame.first_year != source.frame.first_year:
            projects -= RESULT_SOURCE.get().funded_one_offs(uow.session, copy.document, day_of(uow.now))
        return _fill_empty_plan(uow, copy, source, projects)


def carry_projects(uow: UnitOfWork, plan_key: str, uids: Collection[str]) -> int:
    """Copy the chosen projects of the previous plan that a plan lacks. An empty plan begins as in `carry_over`.

    Return the number of projects that were copied.
    """
    with edit_working_copy(uow, plan_key) as copy:
        source = previous_content(uow, copy.document)
        if not copy.has_parts(None):
            _fill_empty_plan(uow, copy, source, set(uids))
            return len(copy.content().every(Project))
        draft = copy.content()
        projects = projects_to_carry(source, draft).intersection(uids)
        missing = _with_parts_and_sets(source, projects)
        for item in source.items.values():
            if item.uid in missing and copy.find(item.uid) is None:
                links = tuple(_carried_link(link, source, copy, missing) for link in item.body.links)
                links = tuple(_with_known_issue(link, draft) for link in links)
                _add_carried(copy, source, replace(item, body=replace(item.body, links=links)))
    return len(projects)


def projects_to_carry(source: Content, draft: Content) -> set[str]:
    """Return the uids of the previous plan's projects that a draft has neither copied nor added under the same name."""
    added_names = {
        matching_key(project.body.name) for project in draft.every(Project) if project.uid not in source.items
    }
    added_names.discard("")
    return {
        project.uid
        for project in source.every(Project)
        if project.uid not in draft.items and matching_key(project.body.name) not in added_names
    }


def _with_known_issue(link: Link, draft: Content) -> Link:
    """Link a typed issue name to the draft's issue of that name, or to the only issue that writers matched it to."""
    if link.kind is not Kind.ISSUE or link.uid or not (key := title_key(link.typed)):
        return link
    if issue := find_issue(draft, link.typed):
        return replace(link, uid=issue.uid)
    draft_links = {other for item in draft.items.values() for other in item.body.links if other.kind is Kind.ISSUE}
    uids = {other.uid for other in draft_links if other.uid in draft.items and title_key(other.typed) == key}
    return replace(link, uid=uids.pop()) if len(uids) == 1 else link


def _previous_edition(session: Session, document: Document) -> tuple[Document, int]:
    if (last_edition := last_announced_edition(session, document)) is None:
        key = document.plan_key
        raise PlanNotFound(f"Expected an announced plan before {key}, but there is none.", plan=key)
    return session.get_one(Document, last_edition.document_id), last_edition.number


def _fill_empty_plan(uow: UnitOfWork, copy: WorkingCopy, source: Content, projects: Collection[str]) -> int:
    """Copy the previous plan with only the chosen projects, and return the number of objects added."""
    session = uow.session
    is_new_period = copy.frame.first_year != source.frame.first_year
    previous, _number = _previous_edition(session, copy.document)
    needs_outline = (is_new_period or previous.is_registered) and not source.every(Section)
    added_chapters = add_chapters(copy) if needs_outline else 0
    if is_new_period:
        source = with_latest_baselines(session, source, RESULT_SOURCE.get().latest_actuals(session, previous))
    for chapter in source.every(Section):
        hashes = {image.sha256 for image in images(chapter.body.blocks)}
        pictures = {sha256 for sha256 in hashes if not is_evidence(session, previous.id, sha256)}
        inherit_uses(session, copy.document.id, chapter.uid, pictures)
    left_out = _with_parts_and_sets(source, source.items) - _with_parts_and_sets(source, projects)
    for item in source.items.values():
        if item.uid not in left_out:
            _add_carried(copy, source, item)
    if is_new_period:
        add_results(uow, copy)
    return len(source.items) - len(left_out) + added_chapters


def _with_parts_and_sets(source: Content, uids: Collection[str]) -> set[str]:
    return {
        item.uid
        for project in source.every(Project)
        if project.uid in uids
        for item in source.with_parts_and_set(project)
    }


def _carried_link(link: Link, source: Content, copy: WorkingCopy, copied_uids: Collection[str]) -> Link:
    """Keep only the name of a linked object that the new plan does not have."""
    target = source.linked(link)
    if target is None or target.uid in copied_uids or copy.can_edit(target.uid):
        return link
    return replace(link, uid=None, typed=target.body.name)


def _add_carried(copy: WorkingCopy, source: Content, item: Item[Body]) -> None:
    year_offset = copy.frame.first_year - source.frame.first_year
    # Dismissals of findings are dropped, but the classifications of similar projects are kept.
    body = replace(item.body, answers=tuple(answer for answer in item.body.answers if answer.likeness))
    if year_offset and isinstance(body, Issue):
        body = replace(body, name=without_number(body.name))
    copy.add(replace(item, body=shift_years(body, year_offset) if year_offset else body, unseen=True))


def detach_with_parts(source: Content, uid: str, *, keeps_links: bool = False) -> list[Item[Body]]:
    """Return an object and its parts, prepared for copying into another plan.

    Links to other objects of the source plan keep only the name, unless `keeps_links` is set. Codes, answers to
    findings and all amounts except requests are dropped.
    """
    items = source.subtree(uid)
    copied_uids = {item.uid for item in items}
    copies = []
    for item in items:
        links = tuple(
            replace(link, uid=linked.uid if keeps_links or linked.uid in copied_uids else None, typed=linked.body.name)
            if (linked := source.linked(link))
            else replace(link, uid=None)
            for link in item.body.links
        )
        body = replace(item.body, links=links, answers=(), codes=())
        body = shift_years(body, 0) if isinstance(body, Activity) else body
        copies.append(Item(uid=item.uid, body=body, parent=item.parent if item.parent in copied_uids else None))
    return copies


def add_detached(
    copy: WorkingCopy,
    items: Sequence[Item[Body]],
    origin: ObjectOrigin,
    *,
    into: str | None = None,
    uid: str = "",
    keeps_links: bool = False,
) -> str:
    """Add a detached object and its parts under new uids, and return the object's uid, which `uid` can set.

    With `into`, only the parts are added, below that object. Parts that were copied there before are overwritten with
    the current version of their origin. With `keeps_links`, links to objects that the plan has are kept.
    """
    root, *parts = items
    existing_items = copy.subtree_content(into).items.values() if into is not None else ()
    copy_uids = {
        existing.derived_from.uid: existing.uid for existing in existing_items if existing.derived_from is not None
    }
    uids = {part.uid: copy_uids.get(part.uid) or new_uid() for part in parts} | {root.uid: into or uid or new_uid()}
    linked_uids = (link.uid for item in items for link in item.body.links if keeps_links and link.uid)
    uids = {uid: uid for uid in linked_uids if copy.can_edit(uid)} | uids
    for item in parts if into is not None else items:
        body = replace(item.body, links=tuple(replace(link, uid=uids.get(link.uid or "")) for link in item.body.links))
        if item.uid in copy_uids:
            copy.change(copy_uids[item.uid], body)
        else:
            item_origin = replace(origin, uid=item.uid)
            copy.add(Item(uid=uids[item.uid], body=body, parent=uids.get(item.parent or ""), derived_from=item_origin))
    return uids[root.uid]


def copies_by_origin(content: Content) -> dict[tuple[str, str], Item[Body]]:
    """Return the objects that were copied from other plans, in whichever year, by the unit and uid of their origin."""
    copies = ((item.derived_from, item) for item in content.items.values() if item.derived_from is not None)
    return {(origin.unit, origin.uid): item for origin, item in copies}


def shift_years(body: Body, year_offset: int) -> Body:
    """Return an object shifted to later years.

    Measured values stay in their year. Of an activity's money, only the requests are kept.
    """
    if isinstance(body, Activity):
        requests = (amount for amount in body.money if amount.stage is Stage.ASKED)
        return replace(body, money=tuple(replace(amount, year=amount.year + year_offset) for amount in requests))
    if isinstance(body, Project):
        first_year, last_year = (year and year + year_offset for year in (body.first_year, body.last_year))
        return replace(body, first_year=first_year, last_year=last_year)
    if isinstance(body, Indicator):
        years = {
            year_value.year: replace(year_value, target=None)
            for year_value in body.values
            if year_value.actual is not None
        }
        for year_value in body.values:
            if year_value.target is not None:
                year = year_value.year + year_offset
                years[year] = replace(years.get(year, YearValue(year=year)), target=year_value.target)
        return replace(body, values=tuple(years.values()))
    return body
