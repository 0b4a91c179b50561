"""What the page of an office shows: its people a page at a time, the offices in it, what was corrected."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import request
from flask_login import current_user
from sqlalchemy import select

from web.core.composition import Reading, directory
from web.core.display.change_authors import who_did
from web.core.pagination import PAGE_SIZE, Page, offset_page
from web.core.text.escalation import present_names
from web.organization.staffing.substitutes import StandIn, stand_ins
from web.organization.staffing.terms import Corrected, as_corrected
from workflows.organization.approvals.authors import OF_STAFF, Written
from workflows.organization.directory.staff import (
    Member,
    OfficeFilter,
    count_members,
    count_offices,
    count_people,
    members_of,
    offices_below,
)
from workflows.organization.directory.vacancies import UNNEEDED, count_vacancies, places_of, vacant_among
from workflows.organization.geography import NATION
from workflows.organization.models import Position, Unit
from workflows.organization.positions.corrections import corrections_of
from workflows.organization.roles import IN_PROVINCES, UnitKind, role_of, split_group
from workflows.organization.staffing.rules import POLICY
from workflows.organization.structure.districts import districts_of
from workflows.organization.structure.installation_scope import is_external, offered_positions

_LONGEST_SEARCH: Final = 100


@dataclass(frozen=True, slots=True)
class OfficeView:
    """An office as its page shows it."""

    unit: Unit
    parent: Unit | None  # where the reader may go up to
    positions: Sequence[str]
    titles: Mapping[str, str]
    may: Collection[str]  # positions whose holders the reader appoints
    vacant: Collection[str]
    people: Sequence[Member]
    people_part: Page
    stand_ins: Sequence[StandIn]
    offices: Sequence[Unit]
    offices_part: Page
    wanted: OfficeFilter
    counts: Mapping[str, int]  # of people here and in each of the offices, with all that lies in them
    missing_districts: int
    vacancies: int  # in all that it is made of
    corrections: Sequence[Corrected]
    names: Mapping[Written, str]  # of who corrected

    @property
    def is_office(self) -> bool:
        """Whether it is an office in a province: only these are added, corrected and closed."""
        return self.unit.kind in IN_PROVINCES

    @property
    def sole(self) -> Collection[str]:
        """The positions that one person holds at a time: for these a successor is prepared."""
        return {position for position in self.positions if role_of(split_group(position)[0]).sole}

    @property
    def is_province(self) -> bool:
        """Whether offices are added in it."""
        return self.unit.kind == UnitKind.PROVINCE


def view_of(read: Reading, unit: Unit) -> OfficeView:
    """Return an office with the parts that the address asks for."""
    session, now, who = read.session, read.now, current_user.actor
    found = session.scalars(select(Position.code).where(Position.unit == unit.code, offered_positions(session, now)))
    order = list(present_names().roles)
    positions = sorted(found, key=lambda code: order.index(split_group(code)[0]))
    people = offset_page("people", count_members(session, positions, now))
    wanted = _wanted()
    offices = offset_page("page", count_offices(session, unit.code, wanted))
    in_it = offices_below(session, unit.code, wanted, limit=PAGE_SIZE, skip=offices.offset)
    corrections = corrections_of(session, unit, limit=20)
    parent = session.get(Unit, unit.parent) if unit.parent else None
    if parent is not None and parent.kind == UnitKind.REGION and is_external(session, parent.code, now):
        parent = session.get(Unit, NATION)
    needed = [one for one in positions if split_group(one)[0] not in UNNEEDED]
    inside = places_of(session, unit.code, now)
    return OfficeView(
        unit=unit,
        parent=parent if parent is not None and POLICY.heads(session, parent.code, who, now) else None,
        positions=positions,
        titles=directory().group_titles(session, positions),
        may=set(filter(POLICY.staffing(session, who, now), positions)),
        vacant=() if is_external(session, unit.code, now) else vacant_among(session, needed, now),
        people=members_of(session, positions, now, limit=PAGE_SIZE, skip=people.offset),
        people_part=people,
        stand_ins=stand_ins(read, positions),
        offices=in_it,
        offices_part=offices,
        wanted=wanted,
        counts=count_people(session, [unit.code, *(one.code for one in in_it)], now),
        missing_districts=_missing_districts(read, unit),
        vacancies=0 if unit.kind in IN_PROVINCES else sum(count_vacancies(session, inside, now).values()),
        corrections=as_corrected(corrections),
        names=who_did(session, OF_STAFF, ((row.recorded_by, row.recorded_at, row.request_id) for row in corrections)),
    )


def _wanted() -> OfficeFilter:
    """Return which offices the address asks for."""
    kind = request.args.get("kind", "")
    return OfficeFilter(
        kind=UnitKind(kind) if kind in set(IN_PROVINCES) else None,
        text=request.args.get("q", "")[:_LONGEST_SEARCH].strip(),
        closed=request.args.get("closed") == "1",
    )


def _missing_districts(read: Reading, unit: Unit) -> int:
    """Return how many districts of a province have no office in the register."""
    codes = {district.code for district in districts_of(unit.code)}
    known = read.session.scalars(select(Unit.code).where(Unit.code.in_(codes))).all() if codes else ()
    return len(codes) - len(known)
