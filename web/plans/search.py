"""Finds plans, cycles, chapters, projects and letters for the global search.

Each source has one function that finds ranked hits and one that describes them. In an index entry, `record` is the
plan's ID and `part` is the UID of an object in it. The working copy is a plan's editable draft.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from functools import cache, lru_cache, partial
from typing import Final

import orjson
from flask import url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from sqlalchemy import Select, bindparam, select

from saanphaen.web.core.composition import present_user
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.search.sources import LANGUAGES, Identity, Result, SearchRequest, SearchSource, ranked
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.labels import CYCLE_STATES, label
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.core.text.translated_names import in_both_languages, translated
from saanphaen.web.plans.documents.letter_page import LETTER_NAMES, letters_url
from saanphaen.web.plans.plan_page.status import plan_status_label
from saanphaen.web.plans.working_copy import content_edit_url, plan_url_arguments, reads_working_copy
from saanphaen.workflows.core.database.read_cache import once_per_reading, shared_row
from saanphaen.workflows.core.search.keywords import common_era_years
from saanphaen.workflows.core.search.models import SearchEntry
from saanphaen.workflows.core.search.queries import ReadableEntries, SearchHit, find_readable, load_entries
from saanphaen.workflows.core.search.terms import Rank, SearchTerms, bare_name, normalised, normalised_name
from saanphaen.workflows.organization.directory.search_scope import unit_keywords
from saanphaen.workflows.plans.access.edition_access import Reader
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.queries import load_working_copy
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.rules.steps import STAGE_NAMES
from saanphaen.workflows.plans.search.content import DRAFTS, PASSAGE, PROJECT, ReadableContent
from saanphaen.workflows.plans.search.letters import readable_letters
from saanphaen.workflows.plans.search.scope import VisiblePlan, visible_plans
from saanphaen.workflows.plans.states import DocumentState
from saanphaen.workflows.plans.tracking.plan_status import first_day_of, pending_steps_by_plan, plan_statuses, status_at

_working_copy: Final = once_per_reading(load_working_copy)
# The style of the status badge for each plan state: "due" is a warning and "late" an error.
_TONES: Final = {"announced": "done", "approved": "done", "submitted": "active", "returned": "due", "rejected": "late"}


def searched_plans(search: SearchRequest) -> dict[int, VisiblePlan]:
    """Return the plans that the user sees, by ID."""
    return search.shared(_load_plans)


def _load_plans(search: SearchRequest) -> dict[int, VisiblePlan]:
    return visible_plans(search.read.session, user_visibility(), present_user().actor.capacity)


def _find_plans(search: SearchRequest) -> Iterator[tuple[Rank, VisiblePlan]]:
    title_matches = 0
    for plan, text in zip(searched_plans(search).values(), search.shared(_plan_texts), strict=True):
        if title_matches < search.limit and search.terms.are_in(text):
            rank = search.terms.rank(*in_both_languages(plan.title))
            title_matches += rank <= Rank.TITLE
            yield rank, plan


def _plan_texts(search: SearchRequest) -> list[str]:
    return [_searchable_plan_text(plan.title, plan.key, plan.unit) for plan in searched_plans(search).values()]


@lru_cache(maxsize=4_096)
def _searchable_plan_text(title: str, key: str, unit: str) -> str:
    return normalised(
        " ".join((*in_both_languages(title), "B.E.", key, common_era_years(f"{title} {key}"), unit_keywords(unit)))
    )


def _statuses(search: SearchRequest, plan_ids: set[int]) -> dict[int, str]:
    """Return the statuses that the plans' own pages show."""
    session = search.read.session
    rows = session.execute(select(Document, Cycle).join(Cycle).where(Document.id.in_(plan_ids))).all()
    documents = [document for document, _cycle in rows]
    first_days = {document.id: first_day_of(document, cycle) for document, cycle in rows}
    drafts = [document for document in documents if document.state == DocumentState.DRAFTING]
    pending = pending_steps_by_plan(session, drafts, search.read.now) if drafts else {}
    statuses = {}
    for plan_id, standing in plan_statuses(session, documents).items():
        open_stages = {step.stage for step in pending.get(plan_id, ())}
        stage = next((stage for stage in reversed(list(STAGE_NAMES)) if stage in open_stages), "")
        statuses[plan_id] = plan_status_label(status_at(standing, first_days[plan_id], search.read.now), stage)
    return statuses


def _describe_plans(search: SearchRequest, plans: Sequence[VisiblePlan]) -> Iterator[Result]:
    statuses = _statuses(search, {plan.id for plan in plans})
    for plan in plans:
        yield Result(
            title=translated(plan.title),
            url=url_for("plans.plan", **plan_url_arguments(plan.key)),
            icon="journal-text",
            status=statuses[plan.id],
            tone=_TONES.get(plan.state, ""),
        )


def _cycles(search: SearchRequest) -> Sequence[Cycle]:
    cycle_ids = {plan.cycle_id for plan in searched_plans(search).values()}
    return search.read.session.scalars(_cycles_statement(), {"ids": list(cycle_ids)}).all()


@cache
def _cycles_statement() -> Select[Cycle]:
    return select(Cycle).where(Cycle.id.in_(bindparam("ids", expanding=True))).order_by(Cycle.id.desc())


def _cycle_texts(search: SearchRequest) -> list[str]:
    return [normalised_name(name) for cycle in search.shared(_cycles) for name in in_both_languages(cycle.name)]


def _find_cycles(search: SearchRequest) -> Iterator[tuple[Rank, Cycle]]:
    for cycle in search.shared(_cycles):
        if search.terms.match(*in_both_languages(cycle.name), "B.E.", cycle.code, cycle.circular_number or ""):
            yield Rank.PART_IN_TITLE, cycle


def _describe_cycles(_search: SearchRequest, cycles: Sequence[Cycle]) -> Iterator[Result]:
    for cycle in cycles:
        yield Result(
            title=translated(cycle.name),
            url=url_for("cycles.cycle", code=cycle.code),
            icon="kanban",
            context=[_("Planning cycle"), cycle.circular_number],
            status=label(CYCLE_STATES, cycle.state),
        )


def _readable_content(search: SearchRequest) -> ReadableContent:
    read = search.read
    plans = searched_plans(search).values()
    unit_plan = next((plan for plan in plans if plan.reader is Reader.OWN), None)
    may_read_drafts = unit_plan is not None and reads_working_copy(read, read.session.get_one(Document, unit_plan.id))
    return ReadableContent.of(read, plans, present_user().actor.groups, drafts=may_read_drafts)


def _find_content(category: str, search: SearchRequest) -> list[tuple[Rank, SearchHit]]:
    content = search.shared(_readable_content)
    return ranked(content.find(search.read.session, search.terms, category, limit=search.limit))


def _content_source(group: str, category: str, icon: str) -> SearchSource[SearchHit]:
    return SearchSource(
        group,
        partial(_find_content, category),
        partial(_describe_content, icon),
        lambda search: search.shared(_readable_content).entries(category),
        identify=_identify_content,
    )


def _identify_content(search: SearchRequest, hit: SearchHit) -> Identity:
    plan = searched_plans(search)[hit.record]
    keys = [(plan.unit, hit.kind, key) for key in (hit.part, bare_name(hit.title_words)) if key.strip()]
    # An office may read both the working copy and an edition of one plan.
    return Identity(keys, (hit.category, plan.id), lambda: (translated(plan.title), _content_url(search, plan, hit)))


def _describe_content(icon: str, search: SearchRequest, hits: Sequence[SearchHit]) -> Iterator[Result]:
    """Describe objects of plans. They get no status, because that of the plan would be mistaken for their own."""
    plans = searched_plans(search)
    for hit, entry in zip(hits, load_entries(search.read.session, hits), strict=True):
        plan = plans[entry.record]
        yield Result(
            title=_title(search, entry) or str(KINDS[entry.kind]),
            url=_content_url(search, plan, hit),
            icon=icon,
            context=[
                KINDS[entry.kind],
                translated(plan.title),
                _("Working copy") if entry.source == DRAFTS.name else "",
            ],
            text=entry.text,
        )


def _title(search: SearchRequest, entry: SearchEntry) -> str:
    """Return an entry's title, with its number if it is a development issue in a working copy.

    The index cannot hold the number because it depends on the other issues.
    """
    if entry.source != DRAFTS.name or entry.kind != Kind.ISSUE:
        return entry.title
    session = search.read.session
    content = _working_copy(session, shared_row(session, Document, entry.record))
    return item_label(content, content.items.get(entry.part, entry.title))


def _content_url(search: SearchRequest, plan: VisiblePlan, hit: SearchHit) -> str:
    if hit.category in (PROJECT, PASSAGE):  # Working copies have other categories.
        return url_for("plans.content.show", **plan_url_arguments(plan.key), file_id=hit.scope, to=hit.part)
    session = search.read.session
    document = shared_row(session, Document, plan.id)
    if document.is_action_plan and hit.kind == Kind.PROJECT:
        return url_for("proposals.show", document_id=plan.id, uid=hit.part)
    if hit.kind == Kind.PROJECT:
        return url_for("projects.overview", **plan_url_arguments(plan.key), uid=hit.part)
    return content_edit_url(_working_copy(session, document), hit.part)


def _letter_entries(search: SearchRequest) -> list[ReadableEntries]:
    return [readable_letters(searched_plans(search).values())]


def _find_letters(search: SearchRequest) -> list[tuple[Rank, SearchHit]]:
    session = search.read.session
    letters = search.shared(_letter_entries)
    hits = find_readable(session, search.terms, letters, limit=search.limit)
    # The index has the printed name of a letter, which may differ from its name on the pages.
    if kinds := [
        kind for kind in LETTER_NAMES if search.terms.match(*(_letter_name(kind, code) for code in LANGUAGES))
    ]:
        is_other = SearchEntry.kind.in_(kinds) & SearchEntry.id.not_in([hit.id for hit in hits])
        if len(hits) < search.limit:
            hits += find_readable(session, SearchTerms(("letter",)), letters, is_other, limit=search.limit)
    return [(min(hit.rank, Rank.PART_IN_TITLE), hit) for hit in hits]


@cache
def _letter_name(kind: LetterKind, language: str) -> str:
    with force_locale(language):
        return str(LETTER_NAMES[kind])


def _describe_letters(search: SearchRequest, hits: Sequence[SearchHit]) -> Iterator[Result]:
    plans = searched_plans(search)
    for entry in load_entries(search.read.session, hits):
        plan = plans[entry.record]
        facts = orjson.loads(entry.facts)
        name = LETTER_NAMES[LetterKind(entry.kind)] if entry.kind else _("Recorded from paper")
        yield Result(
            title=f"{name} {facts['number']}".strip(),
            url=letters_url(plan.key),
            icon="send",
            context=[translated(plan.title)],
            status=short_date(dt.date.fromisoformat(facts["date"])),
        )


SOURCES: Final = (
    SearchSource("plans", _find_plans, _describe_plans, texts=_plan_texts, titles=_plan_texts),
    _content_source("plans", PASSAGE, "file-earmark-text"),
    SearchSource("plans", _find_cycles, _describe_cycles, texts=_cycle_texts),
    _content_source("projects", PROJECT, "folder2-open"),
    SearchSource("letters", _find_letters, _describe_letters, _letter_entries),
)
