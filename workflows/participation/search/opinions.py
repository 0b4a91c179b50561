"""Indexes and finds opinions. The index holds neither their senders nor phone and ID numbers.

A partner is an organisation with limited access to a plan. It finds only the opinions that the plan's page shows it and
those of the topics assigned to it, with names masked, and none that a moderator has decided not to show.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from functools import cache, lru_cache
from itertools import islice
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import ColumnElement, Row, Select, bindparam, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.personal_data.masking import PUBLIC, STAFF
from saanphaen.workflows.core.search.models import SearchEntry
from saanphaen.workflows.core.search.queries import ReadableEntries, find_entries, find_readable
from saanphaen.workflows.core.search.sources import Changes, IndexableEntry, IndexSource
from saanphaen.workflows.core.search.terms import SearchTerms, Translate, normalised
from saanphaen.workflows.organization.directory.search_scope import unit_keywords
from saanphaen.workflows.plans.access.edition_access import SPEAKER_NAME_READERS, Reader, reads_held_opinions
from saanphaen.workflows.plans.access.partner_masking import compile_name_pattern, names_on_record
from saanphaen.workflows.plans.models import Consultation, Document, Opinion, OpinionGroup
from saanphaen.workflows.plans.queries.consultation_opinions import AWAITS_RELEASE, FROM_TASKS
from saanphaen.workflows.plans.search.scope import VisiblePlan
from saanphaen.workflows.plans.states import OpinionState

if TYPE_CHECKING:
    from saanphaen.engine import Actor, UnitOfWork

_BATCH_SIZE: Final = 100
_MAX_MASKED: Final = 2_000  # matches that one search checks against a partner's masking


class OpinionSearchHit(NamedTuple):
    """A matching opinion."""

    id: int
    partner_text: str | None = None  # set if the user is a partner of the plan
    is_assigned: bool = False  # the partner reads it only because their office answers its topic


def unmasked_opinions(plans: Collection[VisiblePlan], actor: Actor) -> ReadableEntries:
    """Return the opinions that the user may read as the index has them."""
    staff_plans = [plan for plan in plans if plan.reader in SPEAKER_NAME_READERS]
    plan_by_unit = {plan.unit: plan for plan in staff_plans}
    units = {unit for unit, plan in plan_by_unit.items() if reads_held_opinions(actor.capacity, plan)}
    with_held = tuple(str(plan.id) for plan in staff_plans if plan.unit in units)
    return ReadableEntries("opinion", [plan.id for plan in staff_plans], [_is_readable(with_held)])


@lru_cache(maxsize=64)  # The same condition object lets the search reuse its statements.
def _is_readable(plans_with_held: tuple[str, ...]) -> ColumnElement[bool]:
    return (SearchEntry.kind == OpinionState.IN) | (SearchEntry.scope + "").in_(plans_with_held)


def find_opinions(
    session: Session,
    terms: SearchTerms,
    plans: Collection[VisiblePlan],
    actor: Actor,
    *,
    limit: int,
    translate: Translate | None,
) -> list[OpinionSearchHit]:
    """Return the opinions that match the terms after they are masked for this user."""
    hits = find_readable(session, terms, [unmasked_opinions(plans, actor)], limit=limit)
    partner_plans = {plan.id: plan for plan in plans if plan.reader is Reader.PARTNER}
    masked = islice(_find_as_partner(session, terms, partner_plans, actor.groups, translate), limit - len(hits))
    return [*(OpinionSearchHit(hit.record) for hit in hits), *masked]


def opinion_text(opinion: Opinion) -> str:
    """Return an opinion and its subject without phone and ID numbers."""
    return _joined(opinion.text, opinion.on_what)


def _joined(*texts: str) -> str:
    return " · ".join(STAFF.mask(text) for text in texts if text.strip("-– "))


def _find_as_partner(
    session: Session,
    terms: SearchTerms,
    plans: dict[int, VisiblePlan],
    groups: Collection[str],
    translate: Translate | None,
) -> Iterator[OpinionSearchHit]:
    hits = find_entries(session, terms, "opinion", plans, limit=_MAX_MASKED)
    pattern_of = cache(lambda plan_id: compile_name_pattern(names_on_record(session, plan_id)))
    for opinion, plan_id, is_on_plan_page in _partner_opinions(session, [hit.record for hit in hits], groups):
        profile = replace(STAFF if is_on_plan_page else PUBLIC, known_names=pattern_of(plan_id))
        text = _joined(*opinion.outside_words)
        visible = " ".join(piece for piece, kind in profile.split_by_data_kind(text) if not kind)
        if translate:
            visible += f" {translate(visible)}"
        if terms.are_in(normalised(f"{visible} {unit_keywords(plans[plan_id].unit)}")):
            yield OpinionSearchHit(opinion.id, profile.mask(text), is_assigned=not is_on_plan_page)


def _partner_opinions(
    session: Session, opinion_ids: list[int], groups: Collection[str]
) -> Iterator[Row[Opinion, int, bool]]:
    """Yield the opinions that a partner may read, the newest first. Callers need few, so they load in batches."""
    remaining = iter(sorted(opinion_ids, reverse=True))
    while batch := list(islice(remaining, _BATCH_SIZE)):
        yield from session.execute(_partner_statement(), {"ids": batch, "groups": list(groups)}).all()


@cache
def _partner_statement() -> Select[Opinion, int, bool]:
    topics = select(OpinionGroup.id).where(OpinionGroup.owner.in_(bindparam("groups", expanding=True)))
    is_on_plan_page = FROM_TASKS & ~AWAITS_RELEASE
    return (
        select(Opinion, Consultation.document_id, is_on_plan_page)
        .join(Consultation)
        .where(Opinion.id.in_(bindparam("ids", expanding=True)), Opinion.state == OpinionState.IN)
        .where(is_on_plan_page | Opinion.group_id.in_(topics), Opinion.public_text.is_distinct_from(""))
        .order_by(Opinion.id.desc())
    )


def _index_entries(read: UnitOfWork, changes: Changes) -> Iterator[IndexableEntry]:
    opinions = select(Opinion, Document.id, Document.unit).select_from(Opinion).join(Consultation).join(Document)
    is_indexed = Opinion.state.not_in((OpinionState.WITHDRAWN, OpinionState.WITHHELD))
    for opinion, plan_id, unit in read.session.execute(opinions.where(Opinion.id.in_(changes), is_indexed)):
        yield IndexableEntry(
            record=opinion.id,
            category="opinion",
            scope=plan_id,
            kind=opinion.state,
            text=opinion_text(opinion),
            keywords=unit_keywords(unit),
        )


OPINIONS: Final = IndexSource("opinion", _index_entries)
