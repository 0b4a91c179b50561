"""Finds opinions, meetings, agreements and stakeholders for the global search.

Each source has one function that finds ranked hits and one that describes them. A result's `tone` is the style of its
status badge: "done" for success and "due" for a warning.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import ColumnElement, select

from saanphaen.web.core.composition import current_access, present_user
from saanphaen.web.core.search.sources import Result, SearchRequest, SearchSource, index_source, ranked
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.labels import DISPOSITIONS, label
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.organization.search import unit_result
from saanphaen.web.participation.committees.labels import STAGES
from saanphaen.web.participation.opinions.labels import STATES as OPINION_STATES
from saanphaen.web.participation.partnerships.labels import STATES as AGREEMENT_STATES
from saanphaen.web.plans.search import searched_plans
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.core.search.models import SearchEntry
from saanphaen.workflows.core.search.queries import ReadableEntries, SearchHit, find_entries, load_entries
from saanphaen.workflows.core.search.terms import MAX_LENGTH, Rank, SearchTerms, normalised
from saanphaen.workflows.core.search.typing_errors import TypedWord
from saanphaen.workflows.organization.directory.search_scope import (
    DirectoryAccess,
    find_units,
    matches_any_unit,
    readable_units,
    similar_unit_names,
)
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess
from saanphaen.workflows.participation.committees.models import Meeting, MeetingStage
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.participation.partnerships.states import State
from saanphaen.workflows.participation.search.opinions import (
    OpinionSearchHit,
    find_opinions,
    opinion_text,
    unmasked_opinions,
)
from saanphaen.workflows.participation.search.records import MEETINGS
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.plans.access.edition_access import Reader
from saanphaen.workflows.plans.models import Consultation, Opinion
from saanphaen.workflows.plans.states import OpinionState

_MINUTES: Final = re.compile(r"(?:signed )?\bminutes\b|(?:รายงาน|บันทึก)(?:การ)?ประชุม")


def _find_opinions(search: SearchRequest) -> list[tuple[Rank, OpinionSearchHit]]:
    plans = searched_plans(search).values()
    matches = find_opinions(
        search.read.session, search.terms, plans, present_user().actor, limit=search.limit, translate=search.translate
    )
    return [(Rank.PART_IN_TITLE, opinion) for opinion in matches]


def _opinion_entries(search: SearchRequest) -> list[ReadableEntries]:
    return [unmasked_opinions(searched_plans(search).values(), present_user().actor)]


def _similar_masked_opinions(search: SearchRequest, typed: TypedWord) -> Iterator[str]:
    plans = [plan for plan in searched_plans(search).values() if plan.reader is Reader.PARTNER]
    actor = present_user().actor
    for half in typed.halves if plans else ():
        terms = SearchTerms((half,))
        hits = find_opinions(search.read.session, terms, plans, actor, limit=search.limit, translate=None)
        yield from (normalised(hit.partner_text or "") for hit in hits)


def _describe_opinions(search: SearchRequest, matches: Sequence[OpinionSearchHit]) -> Iterator[Result]:
    query = select(Opinion, Consultation).join(Consultation).where(Opinion.id.in_([match.id for match in matches]))
    opinions = {opinion.id: (opinion, consultation) for opinion, consultation in search.read.session.execute(query)}
    for match in matches:
        opinion, consultation = opinions[match.id]
        plan = searched_plans(search)[consultation.document_id]
        # `partner_text` is set if the user belongs to a partner office, which has limited access to the plan.
        reads_answer = match.partner_text is None or match.is_assigned or consultation.answered_at is not None
        status, tone = _opinion_status(opinion) if reads_answer else ("", "")
        yield Result(
            title=opinion_text(opinion) if match.partner_text is None else match.partner_text,
            url=_opinion_url(match, opinion, plan.key, consultation.round),
            icon="chat-left-text",
            context=[translated(plan.title)],
            status=status,
            tone=tone,
        )


def _opinion_status(opinion: Opinion) -> tuple[str, str]:
    if opinion.state != OpinionState.IN:
        return label(OPINION_STATES, opinion.state), ""
    if opinion.disposition is None:
        return _("Not answered yet"), "due"
    return label(DISPOSITIONS, opinion.disposition), "done" if opinion.disposition == "accepted" else ""


def _opinion_url(match: OpinionSearchHit, opinion: Opinion, plan_key: str, number: int) -> str:
    place = plan_url_arguments(plan_key)
    if match.partner_text is None:
        return url_for("opinions.register", **place, number=number, state=opinion.state, only=opinion.id)
    if match.is_assigned:
        return url_for("opinions.group", **place, number=number, group_id=opinion.group_id)
    # This is the plan's own list of opinions, which partners may read.
    return url_for("plans.spoken", **place, round=number, after=opinion.id - 1)


def _readable_units(_search: SearchRequest) -> list[str]:
    access = current_access(ParticipationAccess)
    return readable_units(access, access.may_read)


def _meeting_entries(search: SearchRequest) -> list[ReadableEntries]:
    return [ReadableEntries("meeting", search.shared(_readable_units))]


def _find_meetings(search: SearchRequest) -> list[tuple[Rank, SearchHit]]:
    """Find meetings. A search for "minutes" also finds the committee meetings whose minutes are final."""
    session = search.read.session
    units = search.shared(_readable_units)
    hits = find_entries(session, search.terms, "meeting", units, limit=search.limit)
    if _MINUTES.search(search.terms.text):
        terms = SearchTerms.parse(_MINUTES.sub(" committee ", search.terms.text))
        final = select(Meeting.id).where(Meeting.stage.in_((MeetingStage.SIGNED, MeetingStage.CONCLUDED)))
        has_minutes = (SearchEntry.source == MEETINGS.name) & SearchEntry.record.in_(final)
        minutes = find_entries(session, terms, "meeting", units, has_minutes, limit=search.limit)
        listed = {hit.id for hit in minutes}
        hits = minutes + [hit for hit in hits if hit.id not in listed]
    return ranked(hits)


def _describe_meetings(search: SearchRequest, hits: Sequence[SearchHit]) -> Iterator[Result]:
    session = search.read.session
    entries = load_entries(session, hits)
    meetings: dict[int, Meeting] = {}
    consultations: dict[int, Consultation] = {}
    if ids := [entry.record for entry in entries if entry.source == MEETINGS.name]:
        meetings = {row.id: row for row in session.scalars(select(Meeting).where(Meeting.id.in_(ids)))}
    if ids := [entry.record for entry in entries if entry.source != MEETINGS.name]:
        consultations = {row.id: row for row in session.scalars(select(Consultation).where(Consultation.id.in_(ids)))}
    for entry in entries:
        if entry.source == MEETINGS.name:
            yield _committee_meeting(entry, meetings[entry.record])
        else:
            yield _consultation(entry, consultations[entry.record])


def _committee_meeting(entry: SearchEntry, meeting: Meeting) -> Result:
    status, tone = STAGES[MeetingStage(meeting.stage)]
    return Result(
        title=_("Committee meeting %(number)s", number=meeting.number),
        url=url_for("committees.show", meeting_id=meeting.id),
        icon="calendar-event",
        context=[short_date(meeting.day), area_name(meeting.unit)],
        status=status,
        tone=tone,
        text=entry.text,
    )


def _consultation(entry: SearchEntry, consultation: Consultation) -> Result:
    return Result(
        title=_("Consultation meeting"),
        url=url_for("invitations.show", unit=entry.scope, round_id=consultation.id),
        icon="calendar-event",
        context=[short_date(consultation.held_on or consultation.meeting_date), area_name(entry.scope)],
        status=_("Meeting held") if consultation.held_on else _("Meeting planned"),
        tone="done" if consultation.held_on else "",
        text=entry.text,
    )


def _agreement_entries(_search: SearchRequest) -> list[ReadableEntries]:
    access = current_access(PlanningOfficeAccess)
    return [ReadableEntries("agreement", readable_units(access, access.may_read))]


def _describe_agreements(search: SearchRequest, hits: Sequence[SearchHit]) -> Iterator[Result]:
    session = search.read.session
    query = select(Partnership.id, Partnership.state).where(Partnership.id.in_([hit.record for hit in hits]))
    states = {row.id: State(row.state) for row in session.execute(query)}
    for entry in load_entries(session, hits):
        status, tone = AGREEMENT_STATES[states[entry.record]]
        yield Result(
            title=entry.title,
            url=url_for("partnerships.show", partnership_id=entry.record),
            icon="people",
            context=[area_name(entry.scope)],
            status=status,
            tone=tone,
            text=entry.text,
        )


def _is_stakeholder(search: SearchRequest) -> ColumnElement[bool]:
    """Select the offices in the registers that the user reads. A head finds the office's own page instead."""
    registers = [unit for unit in search.shared(_readable_units) if unit in provinces()]
    return Unit.parent.in_(registers) & Unit.closed_at.is_(None) & ~current_access(DirectoryAccess).headed_units


def _find_stakeholders(search: SearchRequest) -> Iterator[tuple[Rank, Unit]]:
    if not matches_any_unit(search.read.session, search.terms):
        return
    for unit in find_units(search.read.session, search.terms, search.shared(_is_stakeholder), limit=search.limit):
        yield search.terms.rank(unit.name_th, unit.name_en), unit


def _similar_stakeholders(search: SearchRequest, typed: TypedWord) -> Sequence[str]:
    return similar_unit_names(search.read.session, typed, search.shared(_is_stakeholder), limit=search.limit)


def _describe_stakeholders(_search: SearchRequest, units: Sequence[Unit]) -> Iterator[Result]:
    for unit in units:
        yield unit_result(unit, url_for("stakeholders.register", unit=unit.parent, q=unit.name_th[:MAX_LENGTH]))


SOURCES: Final = (
    SearchSource(
        "opinions", _find_opinions, _describe_opinions, _opinion_entries, similar_texts=_similar_masked_opinions
    ),
    SearchSource("meetings", _find_meetings, _describe_meetings, _meeting_entries),
    index_source("agreements", _agreement_entries, _describe_agreements),
    SearchSource("offices", _find_stakeholders, _describe_stakeholders, similar_texts=_similar_stakeholders),
)
