"""The queries with which the public site reads plans, consultation rounds and opinions.

They return only sealed editions (submitted and read-only), public rounds, and opinion texts that a moderator has
released. An external unit is a province or cluster that does not plan in this installation.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.personal_data.masking import PUBLIC, PUBLIC_VENUE
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.structure.installation_scope import is_external, served_units
from saanphaen.workflows.organization.units import cluster_at, cluster_members_at
from saanphaen.workflows.participation.opinions.early_closing import shortenings_of
from saanphaen.workflows.participation.opinions.forums import forum_notes_of
from saanphaen.workflows.participation.opinions.online_access import has_online_access_details
from saanphaen.workflows.participation.opinions.public_stages import PublicStage, StageProgress, stage_progress_of
from saanphaen.workflows.participation.opinions.rounds import Round, get_round
from saanphaen.workflows.plans.content.baselines.public import without_unreleased_baselines
from saanphaen.workflows.plans.content.diff.block_text import block_lines
from saanphaen.workflows.plans.content.objects.kinds import Body, Section
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Place
from saanphaen.workflows.plans.content.publication.chapters import without_citizen_numbers
from saanphaen.workflows.plans.content.publication.editions import (
    approved_edition,
    find_public_content,
    public_edition_files,
)
from saanphaen.workflows.plans.content.publication.rule import Book, books_of, released_books
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import IS_ADMITTED, Consultation, Cycle, Document, Opinion
from saanphaen.workflows.plans.queries.letters import invitation_of
from saanphaen.workflows.plans.queries.skipped_decisions import CONSULT_STEP, skips_for_keys
from saanphaen.workflows.plans.rules.correction_notes import corrected_original_of_signature, corrections_for
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import FINAL_STATES, DocumentState, FileRole, PlanLevel
from saanphaen.workflows.plans.tracking.skipped_reviews import finished_with_skips

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_LISTED: Final = 100  # applies to a unit's plans and to a plan's rounds
_RELEASED: Final = IS_ADMITTED & (Opinion.public_text != "")


class EarlyClosing(NamedTuple):
    """A shortened comment period. It has no order if an earlier release closed it."""

    advertised_day: dt.date
    last_day: dt.date
    order_number: str | None
    order_date: dt.date | None
    reason: str
    is_from_paper: bool


@dataclass(frozen=True, slots=True)
class PublicRound(Round):
    """A round with the details that its public pages need for their headings and URLs."""

    unit: Unit
    is_open: bool  # the public may send opinions now
    early_closings: Sequence[EarlyClosing]

    @property
    def at(self) -> dict[str, Any]:
        """The URL parameters of the round's public pages."""
        cycle = self.document.plan_key.rpartition("/")[0]
        return {"unit": self.unit.code, "cycle": cycle, "number": self.consultation.round}


class SkippedConsultationStep(NamedTuple):
    """A consultation step that was skipped.

    It never names who skipped it, and has a reason only if the round is public.
    """

    name: str
    reason: str
    legal_basis: str
    at: dt.datetime
    round: int | None


@dataclass(frozen=True, slots=True)
class PublicPlan:
    """A plan that has begun, with its public rounds, the newest first."""

    document: Document
    at: Mapping[str, str]  # the URL parameters of the plan's public pages
    stages: Sequence[StageProgress]
    rounds: Sequence[PublicRound]
    skips: Sequence[SkippedConsultationStep]
    approved_edition_number: int | None  # the number of the approved edition
    has_skipped_review: bool = False  # if true, that edition is called final instead of approved

    @property
    def open_round(self) -> PublicRound | None:
        """The newest round that takes opinions now."""
        return next((round_ for round_ in self.rounds if round_.is_open), None)

    @property
    def current_round(self) -> PublicRound | None:
        """The open round, or else the newest."""
        return self.open_round or next(iter(self.rounds), None)

    @property
    def stage(self) -> PublicStage | None:
        """The plan's current stage, or None after it has ended."""
        return next((progress.stage for progress in self.stages if progress.is_now), None)


class Forum(NamedTuple):
    """The public details of a round's meeting, without the details that are meant only for invitees."""

    day: dt.date
    time: dt.time | None
    place: str
    is_online: bool
    is_over: bool
    notes: Mapping[str, str]
    corrections: Sequence[EntryNote] = ()
    # A correction that may tell how to join online is only for invitees.
    has_private_correction: bool = False


class ReleasedOpinion(NamedTuple):
    """An opinion with the text that a moderator has released."""

    text: str
    # the UID of the part of the plan that it concerns
    about: str | None
    at: dt.datetime


def public_units(session: Session) -> Sequence[Unit]:
    """Return all provinces and clusters in Thai alphabetical order."""
    units = session.scalars(select(Unit).where(Unit.kind.in_(PlanLevel), Unit.closed_at.is_(None)))
    return sorted(units, key=lambda unit: unit.name_order)


def related_units(session: Session, unit: Unit, *, now: dt.datetime) -> list[Unit]:
    """Return the cluster of a province, or the provinces of a cluster, unless they are external."""
    is_cluster = unit.kind == PlanLevel.CLUSTER
    codes = cluster_members_at(session, unit.code, now) if is_cluster else [cluster_at(session, unit.code, now) or ""]
    served = served_units(session, now)
    return [session.get_one(Unit, code) for code in codes if code and (served is None or code in served)]


def closing_times_by_unit(session: Session, *, now: dt.datetime) -> dict[str, dt.datetime | None]:
    """Return the units that take opinions now, and until when."""
    return {round_.document.unit: round_.consultation.window_closes_at for round_ in _open_rounds(session, now)}


def plans_of(session: Session, unit: Unit) -> dict[str, Document]:
    """Return the development plans of a unit that have begun, by the codes of their cycles, the newest first.

    A cancelled plan is listed only if the public was asked about it.
    """
    query = select(Cycle.code, Document).join(Cycle, Cycle.id == Document.cycle_id)
    hidden = (DocumentState.PLANNED, DocumentState.SUPERSEDED)
    query = query.where(Document.unit == unit.code, Document.state.not_in(hidden), DEVELOPMENT_CYCLE)
    was_public = Consultation.window_opens_at.is_not(None) | Consultation.published_at.is_not(None)
    public_rounds = select(Consultation.id).where(Consultation.document_id == Document.id, was_public)
    query = query.where((Document.state != DocumentState.CANCELLED) | public_rounds.exists())
    rows = session.execute(query.order_by(Cycle.fiscal_year.desc(), Cycle.id.desc()).limit(_MAX_LISTED))
    return {row[0]: row[1] for row in rows}


def cycle_in_force(session: Session, unit: Unit, *, now: dt.datetime) -> str | None:
    """Return the cycle code of the unit's newest announced development plan whose period has started."""
    query = select(Cycle.code).join(Document, Document.cycle_id == Cycle.id)
    query = query.where(Document.unit == unit.code, Document.state == DocumentState.ANNOUNCED, DEVELOPMENT_CYCLE)
    query = query.where(Cycle.plan_from <= fiscal_year(day_of(now)))
    return session.scalar(query.order_by(Cycle.fiscal_year.desc(), Cycle.id.desc()).limit(1))


def find_plan(session: Session, unit: Unit, cycle: str | None, *, now: dt.datetime) -> PublicPlan | None:
    """Return a unit's plan in a cycle, or None if the unit has no plans.

    Without `cycle`, return the plan that is open for opinions, or else the newest.

    Raises:
        PlanNotFound: The unit has no plan in the named cycle, or is external and has no plans at all.
    """
    plans = plans_of(session, unit)
    if cycle and cycle not in plans:
        raise PlanNotFound(f"Expected a plan of {unit.code} in {cycle!r}, but there is none.", plan=cycle)
    if not plans:
        if is_external(session, unit.code, now):
            raise PlanNotFound(f"Expected a unit that plans here, but {unit.code} is external.", plan=unit.code)
        return None
    if not cycle:
        open_plan_ids = {round_.document.id for round_ in _open_rounds(session, now, Document.unit == unit.code)}
        cycle = max(
            plans, key=lambda code: (plans[code].id in open_plan_ids, plans[code].state != DocumentState.CANCELLED)
        )
    document = plans[cycle]
    rounds = _rounds_of(session, document)
    return PublicPlan(
        document=document,
        at={"unit": unit.code, "cycle": cycle},
        stages=stage_progress_of(session, document, rounds[0] if rounds else None, now=now),
        rounds=[
            as_public(session, Round(consultation, document), now=now)
            for consultation in rounds
            if _is_public(consultation)
        ],
        skips=skipped_consultation_steps(session, document),
        approved_edition_number=approved_edition(session, document),
        has_skipped_review=bool(finished_with_skips(session, [document])),
    )


def skipped_consultation_steps(session: Session, document: Document) -> list[SkippedConsultationStep]:
    """Return the legally required consultation steps that a plan has skipped."""
    skipped_steps = [step for step in skips_for_keys(session, [document.plan_key]) if step.legal_basis]
    rounds = (
        {consultation.process_instance_id: consultation for consultation in _rounds_of(session, document)}
        if skipped_steps
        else {}
    )
    skips = []
    for step in skipped_steps:
        consultation = rounds.get(step.instance_id)
        if consultation or step.element_id == CONSULT_STEP:
            reason = step.reason if consultation and _is_public(consultation) else ""
            skips.append(
                SkippedConsultationStep(
                    step.name, reason, step.legal_basis, step.at, consultation.round if consultation else None
                )
            )
    return skips


def public_unit(session: Session, code: str) -> Unit:
    """Return a province or cluster, however its code is capitalised.

    Raises:
        PlanNotFound: No province or cluster has this code.
    """
    unit = session.get(Unit, code.upper()) if code.isprintable() else None
    if unit is None or unit.kind not in set(PlanLevel):
        raise PlanNotFound(f"Expected a province or cluster {code!r}, but there is none.", plan=code)
    return unit


def public_round(session: Session, unit: str, cycle: str, number: int, *, now: dt.datetime) -> PublicRound:
    """Return a round whose comment period has opened, or whose answers were published.

    Raises:
        PlanNotFound: The round does not exist or is not public.
    """
    owner = public_unit(session, unit)
    key = f"{cycle}/{owner.code}/{number}"
    round_ = get_round(session, key) if key.isprintable() else None
    if round_ is None or not _is_public(round_.consultation):
        raise PlanNotFound(f"Expected a public round {key!r}, but there is none.", plan=key)
    return as_public(session, round_, now=now)


def as_public(session: Session, round_: Round, *, now: dt.datetime) -> PublicRound:
    """Add the details that public pages need to a round. The caller checks that the reader may see the round."""
    unit = session.get_one(Unit, round_.document.unit)
    closings = early_closings(session, round_)
    return PublicRound(round_.consultation, round_.document, unit, _is_open(round_, now), closings)


def early_closings(session: Session, round_: Round) -> list[EarlyClosing]:
    """Return each shortening of a round's comment period, with personal data in its reason masked."""
    return [
        EarlyClosing(
            advertised_day=shortening.advertised_day,
            last_day=shortening.last_day,
            order_number=shortening.order_number,
            order_date=shortening.order_date,
            reason=PUBLIC.mask(shortening.reason or ""),
            is_from_paper=bool(shortening.paper_id),
        )
        for shortening in shortenings_of(session, round_)
    ]


def find_draft(session: Session, round_: Round) -> Content | None:
    """Return the draft that was shown to the public, or None if it was not shown or consists only of files."""
    return public_content(session, round_.document, shown_edition(round_))


def public_content(session: Session, document: Document, number: int | None) -> Content | None:
    """Return the content of a frozen edition without citizen numbers and unreleased or withdrawn figures."""
    content = find_public_content(session, document, number)
    return without_unreleased_baselines(session, without_citizen_numbers(content)) if content else None


def draft_books(session: Session, round_: Round) -> list[Book]:
    """Return the books of a round's public draft that the public may get. The edition's other files are not public."""
    return released_books(session, round_.document, shown_edition(round_))


def approved_books(session: Session, plan: PublicPlan) -> list[Book]:
    """Return the uploaded books of the approved edition that the public may get."""
    return released_books(session, plan.document, plan.approved_edition_number)


def find_book(session: Session, plan: PublicPlan, file_id: int) -> Book | None:
    """Return a book of a plan's public drafts or approved edition, even if its `hold` keeps it private."""
    numbers = {plan.approved_edition_number, *map(shown_edition, plan.rounds)}
    books = (book for number in numbers for book in books_of(session, plan.document, number))
    return next((book for book in books if book.original.id == file_id), None)


def sealed_hash(session: Session, document: Document, number: int | None) -> str | None:
    """Return the hash of the content that `find_public_content` would read."""
    return next((file.sha256 for file in public_edition_files(session, document, number, FileRole.CONTENT)), None)


def passages_of(body: Body) -> list[str]:
    """Return the text of a chapter, with a line for each paragraph, footnote, caption and table row."""
    return [line for block in body.blocks for line in block_lines(block)] if isinstance(body, Section) else []


def format_places(places: Iterable[Place]) -> str:
    """Return the distinct names of places, separated by commas."""
    return ", ".join(
        dict.fromkeys(filter(None, (place.text.strip() or thai_area_name(place.area or "") for place in places)))
    )


def find_forum(read: UnitOfWork, round_: Round) -> Forum | None:
    """Return the meeting of a round that was opened to the public, or None if the plan continued without it."""
    consultation = round_.consultation
    day = consultation.held_on or consultation.meeting_date
    if day is None or consultation.window_opens_at is None or not (consultation.held_on or _is_running(round_)):
        return None
    invitation = invitation_of(read, consultation)
    kind, key = corrected_original_of_signature(read.session, invitation.signing_task_id)
    corrections = corrections_for(read.session, kind, key)
    public_corrections = [
        note for note in corrections if consultation.channel != "online" and not has_online_access_details(note.reason)
    ]
    is_online = consultation.channel in {"online", "hybrid"}
    place = (
        ""
        if consultation.channel == "online" or (is_online and has_online_access_details(consultation.place))
        else consultation.place
    )
    is_over = consultation.held_on is not None or day < day_of(read.now)
    return Forum(
        day=day,
        time=invitation.time if day == consultation.meeting_date else None,
        place=PUBLIC_VENUE.mask(place),
        is_online=is_online,
        is_over=is_over,
        notes=forum_notes_of(read.session, round_),
        corrections=public_corrections,
        has_private_correction=len(public_corrections) < len(corrections),
    )


def uids_with_opinions(session: Session, round_: Round, uids: Collection[str]) -> set[str | None]:
    """Return the UIDs among `uids` that are the subject of a released opinion."""
    query = select(Opinion.about).where(Opinion.consultation_id == round_.id, _RELEASED, Opinion.about.in_(uids))
    return set(session.scalars(query.distinct()))


def released_lengths(session: Session, round_: Round, *, about: str | None) -> dict[int, int]:
    """Return the length of each released text by opinion ID, newest first, for pagination."""
    query = select(Opinion.id, func.length(Opinion.public_text)).where(Opinion.consultation_id == round_.id, _RELEASED)
    query = query.where(Opinion.about == about) if about else query
    return {row[0]: row[1] for row in session.execute(query.order_by(Opinion.id.desc()))}


def released_opinions(session: Session, ids: Collection[int]) -> list[ReleasedOpinion]:
    """Return the released opinions with these IDs, newest first."""
    query = select(Opinion.public_text, Opinion.about, Opinion.given_at).where(Opinion.id.in_(ids), _RELEASED)
    return [*map(ReleasedOpinion._make, session.execute(query.order_by(Opinion.id.desc())))]


def _rounds_of(session: Session, document: Document) -> Sequence[Consultation]:
    query = select(Consultation).filter_by(document_id=document.id).order_by(Consultation.round.desc())
    return session.scalars(query.limit(_MAX_LISTED)).all()


def _open_rounds(session: Session, now: dt.datetime, *conditions: ColumnElement[bool]) -> list[Round]:
    query = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
    rounds = (Round(*row) for row in session.execute(query.where(Consultation.window_closes_at >= now, *conditions)))
    return [round_ for round_ in rounds if _is_open(round_, now)]


def _is_public(consultation: Consultation) -> bool:
    return bool(consultation.window_opens_at or consultation.published_at)


def _is_running(round_: Round) -> bool:
    return round_.takes_opinions and round_.document.state not in FINAL_STATES


def _is_open(round_: Round, now: dt.datetime) -> bool:
    opens = round_.consultation.window_opens_at
    closes = round_.consultation.window_closes_at
    return bool(_is_running(round_) and opens and closes and opens <= now < closes)


def shown_edition(round_: Round) -> int | None:
    """Return the number of the edition that a round put to the public, if it did."""
    return round_.consultation.edition_number if round_.consultation.window_opens_at else None
