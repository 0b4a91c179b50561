"""What anybody may read: public pages ask here, and get only sealed editions, opened rounds and released texts."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.core.personal_data.masking import PUBLIC, PUBLIC_VENUE
from workflows.imports.readers.values.areas import full_name
from workflows.organization.models import Unit
from workflows.organization.structure.installation_scope import is_external, served_units
from workflows.organization.units import cluster_at, members_at
from workflows.participation.opinions.early_closing import shortenings_of
from workflows.participation.opinions.forums import notes_of
from workflows.participation.opinions.public_stages import Stage, Station, stations_of
from workflows.participation.opinions.rounds import Round, get_round
from workflows.plans.content.baselines.public import without_unreleased_baselines
from workflows.plans.content.diff.block_text import block_lines
from workflows.plans.content.objects.kinds import Body, Section
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.objects.values import Place
from workflows.plans.content.public_editions import find_sealed, sealed_files
from workflows.plans.content.storage.images import sealed_images
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import IS_IN, Consultation, Cycle, Decision, Document, Edition, Opinion, PlanFile
from workflows.plans.queries.letters import called_in
from workflows.plans.queries.skipped_decisions import CONSULTING, left_out_under
from workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from workflows.plans.states import FINAL_STATES, DocumentState, EditionState, FileRole, Level
from workflows.plans.tracking.skipped_reviews import finished_with_skips

if TYPE_CHECKING:
    from engine import UnitOfWork

_MOST_LISTED: Final = 100  # years of a unit, rounds of a plan
_RELEASED: Final = IS_IN & (Opinion.public_text != "")
_LEADS_IN: Final = re.compile(r"://|\w\.\w+/|meeting id|passcode|password|รหัส", re.IGNORECASE)
"""Of what was typed as the place of a meeting: it may hold the way into its online room."""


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
    """A round with what its public pages are headed and addressed by."""

    unit: Unit
    is_open: bool  # the public may send opinions now
    early_closings: Sequence[EarlyClosing]

    @property
    def at(self) -> dict[str, Any]:
        """What its addresses are made of."""
        cycle = self.document.plan_key.rpartition("/")[0]
        return {"unit": self.unit.code, "cycle": cycle, "number": self.consultation.round}


class Skip(NamedTuple):
    """A step of consultation that was left out; never who did so, and why only of a round that was opened to all."""

    name: str
    reason: str
    legal_basis: str
    at: dt.datetime
    round: int | None


@dataclass(frozen=True, slots=True)
class PublicPlan:
    """A plan that has begun, with its public rounds, the newest first."""

    document: Document
    at: Mapping[str, str]  # what its addresses are made of
    stations: Sequence[Station]
    rounds: Sequence[PublicRound]
    skips: Sequence[Skip]
    approved: int | None  # the number of that edition
    has_skipped_review: bool = False  # then that edition is final, but is not called approved

    @property
    def open_round(self) -> PublicRound | None:
        """The newest round that takes opinions now."""
        return next((one for one in self.rounds if one.is_open), None)

    @property
    def current_round(self) -> PublicRound | None:
        """The open round, or else the newest."""
        return self.open_round or next(iter(self.rounds), None)

    @property
    def stage(self) -> Stage | None:
        """Where it stands; None once it has ended."""
        return next((one.stage for one in self.stations if one.is_now), None)


class Forum(NamedTuple):
    """The meeting of a round, without what its invitation says to the invited alone."""

    day: dt.date
    time: dt.time | None
    place: str
    is_online: bool
    is_over: bool
    notes: Mapping[str, str]


class Released(NamedTuple):
    """An opinion as a person has released it."""

    text: str
    about: str | None
    at: dt.datetime


def public_units(session: Session) -> Sequence[Unit]:
    """Return all provinces and clusters, as a Thai dictionary sorts them."""
    found = session.scalars(select(Unit).where(Unit.kind.in_(Level), Unit.closed_at.is_(None)))
    return sorted(found, key=lambda one: one.name_order)


def units_beside(session: Session, unit: Unit, *, now: dt.datetime) -> list[Unit]:
    """Return the cluster of a province, or the provinces of a cluster, unless they are external."""
    is_cluster = unit.kind == Level.CLUSTER
    codes = members_at(session, unit.code, now) if is_cluster else [cluster_at(session, unit.code, now) or ""]
    served = served_units(session, now)
    return [session.get_one(Unit, code) for code in codes if code and (served is None or code in served)]


def open_until(session: Session, *, now: dt.datetime) -> dict[str, dt.datetime | None]:
    """Return the units that take opinions now, and until when."""
    return {one.document.unit: one.consultation.window_closes_at for one in _open_rounds(session, now)}


def plans_of(session: Session, unit: Unit) -> dict[str, Document]:
    """Return the development plans of a unit that have begun, by the codes of their cycles, the newest first."""
    wanted = select(Cycle.code, Document).join(Cycle, Cycle.id == Document.cycle_id)
    hidden = (DocumentState.PLANNED, DocumentState.SUPERSEDED)
    wanted = wanted.where(Document.unit == unit.code, Document.state.not_in(hidden), DEVELOPMENT_CYCLE)
    found = session.execute(wanted.order_by(Cycle.fiscal_year.desc(), Cycle.id.desc()).limit(_MOST_LISTED))
    return {row[0]: row[1] for row in found}


def find_plan(session: Session, unit: Unit, cycle: str | None, *, now: dt.datetime) -> PublicPlan | None:
    """Return the plan of a cycle; without one that which takes opinions, else the newest, else None.

    Raises:
        PlanNotFound: The unit has begun none in the cycle that is named, or is external and has none at all.
    """
    plans = plans_of(session, unit)
    if cycle and cycle not in plans:
        raise PlanNotFound(f"Expected a plan of {unit.code} in {cycle!r}, but there is none.", plan=cycle)
    if not plans:
        if is_external(session, unit.code, now):
            raise PlanNotFound(f"Expected a unit that plans here, but {unit.code} is external.", plan=unit.code)
        return None
    if not cycle:
        heard = {one.document.id for one in _open_rounds(session, now, Document.unit == unit.code)}
        cycle = max(plans, key=lambda code: plans[code].id in heard)
    document = plans[cycle]
    rounds = _rounds_of(session, document)
    return PublicPlan(
        document,
        {"unit": unit.code, "cycle": cycle},
        stations_of(session, document, rounds[0] if rounds else None, now=now),
        [as_public(session, Round(one, document), now=now) for one in rounds if _is_public(one)],
        skips_of(session, document),
        approved_edition(session, document),
        has_skipped_review=bool(finished_with_skips(session, [document])),
    )


def approved_edition(session: Session, document: Document) -> int | None:
    """Return the number of the edition that was approved; None until then."""
    if document.state not in {DocumentState.APPROVED, DocumentState.ANNOUNCED}:
        return None
    # A unit can go back to an older edition, so the last decision counts. A registered plan may have none.
    decided = select(Decision.edition_number).filter_by(document_id=document.id, corrects=None)
    last = decided.where(Decision.edition_number.is_not(None)).order_by(Decision.id.desc()).limit(1)
    newest = select(func.max(Edition.number)).filter_by(document_id=document.id, state=EditionState.DECIDED)
    number: int | None = session.scalar(select(func.coalesce(last.scalar_subquery(), newest.scalar_subquery())))
    return number


def skips_of(session: Session, document: Document) -> list[Skip]:
    """Return what the law asks of a consultation, and a plan has gone on without."""
    left_out = [one for one in left_out_under(session, [document.plan_key]) if one.legal_basis]
    rounds = {one.process_instance_id: one for one in _rounds_of(session, document)} if left_out else {}
    skips = []
    for one in left_out:
        held = rounds.get(one.run)
        if held or one.element_id == CONSULTING:
            reason = one.reason if held and _is_public(held) else ""
            skips.append(Skip(one.name, reason, one.legal_basis, one.at, held.round if held else None))
    return skips


def public_unit(session: Session, code: str) -> Unit:
    """Return a province or cluster, however its code is capitalised.

    Raises:
        PlanNotFound: There is none.
    """
    unit = session.get(Unit, code.upper()) if code.isprintable() else None
    if unit is None or unit.kind not in set(Level):
        raise PlanNotFound(f"Expected a province or cluster {code!r}, but there is none.", plan=code)
    return unit


def public_round(session: Session, unit: str, cycle: str, number: int, *, now: dt.datetime) -> PublicRound:
    """Return a round whose window has opened, or whose answers were published.

    Raises:
        PlanNotFound: There is none, or it is not public.
    """
    whose = public_unit(session, unit)
    key = f"{cycle}/{whose.code}/{number}"
    found = get_round(session, key) if key.isprintable() else None
    if found is None or not _is_public(found.consultation):
        raise PlanNotFound(f"Expected a public round {key!r}, but there is none.", plan=key)
    return as_public(session, found, now=now)


def as_public(session: Session, round_: Round, *, now: dt.datetime) -> PublicRound:
    """Return a round as public pages name it, for whoever may know of it."""
    unit, closings = session.get_one(Unit, round_.document.unit), early_closings(session, round_)
    return PublicRound(round_.consultation, round_.document, unit, _is_open(round_, now), closings)


def early_closings(session: Session, round_: Round) -> list[EarlyClosing]:
    """Return each shortening of a round's comment period, with personal data in its reason masked."""
    return [
        EarlyClosing(
            one.advertised_day,
            one.last_day,
            one.order_number,
            one.order_date,
            PUBLIC.mask(one.reason or ""),
            bool(one.paper_id),
        )
        for one in shortenings_of(session, round_)
    ]


def find_draft(session: Session, round_: Round) -> Content | None:
    """Return the content that was put before the public; None where there are only files, or it never was."""
    return public_content(session, round_.document, _shown_edition(round_))


def public_content(session: Session, document: Document, number: int | None) -> Content | None:
    """Return the content of a sealed edition without the catalogue's unreleased and withdrawn figures."""
    content = find_sealed(session, document, number)
    return without_unreleased_baselines(session, content) if content else None


def shows_image(session: Session, round_: Round, sha256: str) -> bool:
    """Return whether that content holds an image."""
    return has_image(session, round_.document, _shown_edition(round_), sha256)


def has_image(session: Session, document: Document, number: int | None, sha256: str) -> bool:
    """Return whether a sealed edition holds an image."""
    content_hash = sealed_hash(session, document, number)
    return content_hash is not None and sha256 in sealed_images(session, content_hash)


def draft_books(session: Session, round_: Round) -> list[PlanFile]:
    """Return the uploaded plan books of that edition; none of its other files is public."""
    return sealed_files(session, round_.document, _shown_edition(round_), FileRole.PLAN)


def approved_books(session: Session, plan: PublicPlan) -> list[PlanFile]:
    """Return those of the edition that was approved."""
    return sealed_files(session, plan.document, plan.approved, FileRole.PLAN)


def sealed_hash(session: Session, document: Document, number: int | None) -> str | None:
    """Return the hash of the content that `find_sealed` would read."""
    return next((file.sha256 for file in sealed_files(session, document, number, FileRole.CONTENT)), None)


def passages_of(body: Body) -> list[str]:
    """Return the text of a chapter, with a line for each paragraph, footnote, caption and table row."""
    return [line for block in body.blocks for line in block_lines(block)] if isinstance(body, Section) else []


def places_in_words(places: Iterable[Place]) -> str:
    """Return where something is."""
    return ", ".join(dict.fromkeys(filter(None, (one.text.strip() or full_name(one.area or "") for one in places))))


def find_forum(read: UnitOfWork, round_: Round) -> Forum | None:
    """Return the meeting of a round that was opened to the public; None also where the plan went on without it."""
    held = round_.consultation
    day = held.held_on or held.meeting_date
    if day is None or held.window_opens_at is None or not (held.held_on or _is_running(round_)):
        return None
    as_called = held.process_instance_id and day == held.meeting_date
    time = called_in(read, str(held.process_instance_id)).time if as_called else None
    is_online = held.channel in {"online", "hybrid"}
    place = "" if held.channel == "online" or (is_online and _LEADS_IN.search(held.place)) else held.place
    is_over = held.held_on is not None or day < day_of(read.now)
    return Forum(
        day,
        time,
        PUBLIC_VENUE.mask(place),
        is_online,
        is_over,
        notes_of(read.session, round_)[0],
    )


def spoken_of(session: Session, round_: Round, uids: Collection[str]) -> set[str | None]:
    """Return those of some objects about which an opinion is released."""
    wanted = select(Opinion.about).where(Opinion.consultation_id == round_.id, _RELEASED, Opinion.about.in_(uids))
    return set(session.scalars(wanted.distinct()))


def released_lengths(session: Session, round_: Round, *, about: str | None) -> dict[int, int]:
    """Return how long each released text is, by id and the newest first: what pages are made of."""
    wanted = select(Opinion.id, func.length(Opinion.public_text)).where(Opinion.consultation_id == round_.id, _RELEASED)
    wanted = wanted.where(Opinion.about == about) if about else wanted
    return {row[0]: row[1] for row in session.execute(wanted.order_by(Opinion.id.desc()))}


def released(session: Session, ids: Collection[int]) -> list[Released]:
    """Return some of these."""
    wanted = select(Opinion.public_text, Opinion.about, Opinion.given_at).where(Opinion.id.in_(ids), _RELEASED)
    return [*map(Released._make, session.execute(wanted.order_by(Opinion.id.desc())))]


def _rounds_of(session: Session, document: Document) -> Sequence[Consultation]:
    wanted = select(Consultation).filter_by(document_id=document.id).order_by(Consultation.round.desc())
    return session.scalars(wanted.limit(_MOST_LISTED)).all()


def _open_rounds(session: Session, now: dt.datetime, *only: ColumnElement[bool]) -> list[Round]:
    wanted = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
    found = (Round(*row) for row in session.execute(wanted.where(Consultation.window_closes_at >= now, *only)))
    return [one for one in found if _is_open(one, now)]


def _is_public(held: Consultation) -> bool:
    return bool(held.window_opens_at or held.published_at)


def _is_running(round_: Round) -> bool:
    return round_.takes_opinions and round_.document.state not in FINAL_STATES


def _is_open(round_: Round, now: dt.datetime) -> bool:
    opens, closes = round_.consultation.window_opens_at, round_.consultation.window_closes_at
    return bool(_is_running(round_) and opens and closes and opens <= now < closes)


def _shown_edition(round_: Round) -> int | None:
    return round_.consultation.edition_number if round_.consultation.window_opens_at else None
