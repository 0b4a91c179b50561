"""Indexes and finds the chapters, projects and other objects of working copies and sealed editions.

A working copy is a plan's editable content, and a sealed edition is a read-only version, stored as one content file.
`Reader.OWN` belongs to the province or cluster that writes the plan, and a partner is an outside office.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import TYPE_CHECKING, Final, Self

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.richtext.walk import texts
from saanphaen.workflows.core.search.models import SearchEntry
from saanphaen.workflows.core.search.queries import ReadableEntries, SearchHit, find_entries
from saanphaen.workflows.core.search.sources import Changes, IndexableEntry, IndexSource
from saanphaen.workflows.core.search.terms import SearchTerms, bare_name
from saanphaen.workflows.organization.directory.search_scope import unit_keywords
from saanphaen.workflows.plans.access.edition_access import Reader
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import (
    Activity,
    AnnualBasis,
    Body,
    Issue,
    Project,
    ProjectSet,
    Section,
)
from saanphaen.workflows.plans.content.objects.rows import item_from_row, read_file
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.change_log import Log
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.models import Document, PlanFile
from saanphaen.workflows.plans.search.scope import ReadableFiles, VisiblePlan, newest_files, readable_files
from saanphaen.workflows.plans.states import FINAL_STATES, PAST_DRAFTING_STATES

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

PROJECT: Final = "project"
PASSAGE: Final = "passage"


@dataclass(frozen=True, slots=True)
class ReadableContent:
    """The versions that a user searches: the working copy of a plan that is being written, or else a sealed edition."""

    draft_plan_ids: list[int]
    files: Iterable[int]
    assigned_uids: Mapping[int, list[str]]  # the objects that an office reads in others' working copies, by plan

    @classmethod
    def of(cls, read: UnitOfWork, plans: Collection[VisiblePlan], groups: Collection[str], *, drafts: bool) -> Self:
        """Find the content that a user may search. `drafts` is false for a head who may not read working copies."""
        own_unit_plans = [plan for plan in plans if plan.reader is Reader.OWN] if drafts else []
        files = readable_files(read.session, own_unit_plans)
        draft_ids = [
            plan.id for plan in own_unit_plans if plan.state not in PAST_DRAFTING_STATES or plan.id not in files
        ]
        partner_plans = (plan for plan in plans if plan.reader is Reader.PARTNER and plan.state not in FINAL_STATES)
        assigned = {plan.id: uids for plan in partner_plans if (uids := _assigned_objects(read, plan.id, groups))}
        sealed = ReadableFiles(read.session, [plan for plan in plans if plan.id not in draft_ids])
        return cls(draft_ids, sealed, assigned)

    def entries(self, category: str) -> list[ReadableEntries]:
        """Return the readable index entries, drafts first."""
        in_drafts = f"draft_{category}"
        assigned = (
            ReadableEntries(in_drafts, [plan_id], [SearchEntry.part.in_(uids)])
            for plan_id, uids in self.assigned_uids.items()
        )
        return [ReadableEntries(in_drafts, self.draft_plan_ids), *assigned, ReadableEntries(category, self.files)]

    def find(self, session: Session, terms: SearchTerms, category: str, *, limit: int) -> list[SearchHit]:
        """Return the matching objects, drafts first."""
        find = partial(find_entries, session, terms, limit=limit, distinct=_without_namesake_activities)
        return [hit for part in self.entries(category) for hit in find(part.category, part.scopes, *part.conditions)]


def _without_namesake_activities(hits: list[SearchHit]) -> list[SearchHit]:
    """Drop an activity if a project of the same name and plan is listed."""
    projects = {_plan_and_name(hit) for hit in hits if hit.kind == Kind.PROJECT}
    return [hit for hit in hits if hit.kind != Kind.ACTIVITY or _plan_and_name(hit) not in projects]


def _plan_and_name(hit: SearchHit) -> tuple[int, str]:
    return hit.record, bare_name(hit.title_words)


def _assigned_objects(read: UnitOfWork, plan_id: int, groups: Collection[str]) -> list[str]:
    document = read.session.get_one(Document, plan_id)
    parts = assigned_parts(read, document, positions=groups)
    is_past_drafting = document.state in PAST_DRAFTING_STATES
    if not parts or (is_past_drafting and not any(part.is_open for part in parts.values())):
        return []
    content = get_working_content(read.session, document)
    share = OfficeShare.of(read.session, content, parts)
    return [uid for uid in content.items if share.sees(content, uid)]


def _draft_entries(read: UnitOfWork, changes: Changes) -> Iterator[IndexableEntry]:
    for document in read.session.scalars(select(Document).where(Document.id.in_(changes))).all():
        objects = select(ContentObject).filter_by(document_id=document.id)
        for content_object in map(
            item_from_row, read.session.scalars(objects.where(ContentObject.uid.in_(changes[document.id])))
        ):
            if entry := _entry(document, content_object.uid, content_object.body):
                yield replace(entry, category=f"draft_{entry.category}")


def _edition_entries(read: UnitOfWork, changes: Changes) -> Iterator[IndexableEntry]:
    session = read.session
    for plan_id, files in newest_files(session, changes).items():
        document = session.get_one(Document, plan_id)
        shown = Log(session, plan_id).without_erased_names
        for file_id, _readers in files:
            content = read_file(sealed_bytes(session, session.get_one(PlanFile, file_id).sha256))
            for content_object in content.items.values():
                if entry := _entry(document, content_object.uid, content_object.body, shown):
                    yield replace(entry, scope=file_id, title=shown(item_label(content, content_object)))


def _entry(document: Document, uid: str, body: Body, shown: Callable[[str], str] = str) -> IndexableEntry | None:
    if isinstance(body, AnnualBasis):
        return None
    return IndexableEntry(
        record=document.id,
        part=uid,
        category=PROJECT if isinstance(body, ProjectSet | Project | Activity) else PASSAGE,
        scope=document.id,
        kind=body.kind,
        title=body.display_name,
        text=" · ".join(map(shown, filter(None, _searchable_texts(body)))),
        keywords=unit_keywords(document.unit),
    )


def _searchable_texts(body: Body) -> Iterator[str]:
    if isinstance(body, Section):
        yield from (text.text for block in body.blocks for text in texts(block) if text.role != "link")
    if isinstance(body, Project | Activity):
        yield from (party.name for party in body.parties)
        yield from (place.text or thai_area_name(place.area or "") for place in body.places)
    if isinstance(body, Project | Issue):
        yield body.objectives
    if isinstance(body, Project):
        yield from (body.output, body.outcome, body.target_group, body.reason)


DRAFTS: Final = IndexSource("draft", _draft_entries)
EDITIONS: Final = IndexSource("edition", _edition_entries, batch_size=1)
