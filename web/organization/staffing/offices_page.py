"""Loads the data for an office's page: its staff, its sub-offices and its corrections."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_login import current_user
from sqlalchemy import select

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.change_authors import describe_authors
from saanphaen.web.core.inputs import Code, OneOf, Query, SearchText
from saanphaen.web.core.pagination import PAGE_SIZE, Page, offset_page
from saanphaen.web.core.text.escalation import current_role_names
from saanphaen.web.organization.staffing.substitutes import SubstitutionNotice, list_substitutions
from saanphaen.web.organization.staffing.terms import CorrectionView, describe_corrections
from saanphaen.workflows.core.places.districts import districts_of
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.approvals.authors import STAFFING_ACTIONS, RecordOrigin
from saanphaen.workflows.organization.directory.staff import (
    OfficeFilter,
    OfficeMember,
    count_members,
    count_offices,
    count_people,
    members_of_positions,
    offices_below,
)
from saanphaen.workflows.organization.directory.vacancies import (
    OPTIONAL_ROLES,
    count_vacancies,
    filter_vacant_positions,
    units_in_area,
)
from saanphaen.workflows.organization.models import Position, Unit
from saanphaen.workflows.organization.positions.corrections import corrections_of
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind, role_of, split_group
from saanphaen.workflows.organization.staffing.rules import POLICY
from saanphaen.workflows.organization.structure.installation_scope import is_external, offered_positions

_MAX_QUERY_LENGTH: Final = 100


class OfficeQuery(Query):
    """The filters of the list of sub-offices."""

    kind = OneOf(IN_PROVINCES)
    text = SearchText(limit=_MAX_QUERY_LENGTH, name="q")
    closed = Code()


@dataclass(frozen=True, slots=True)
class OfficeView:
    """The data that the page of an office displays."""

    unit: Unit
    parent: Unit | None  # Set only if the user may open the parent unit.
    positions: Sequence[str]
    titles: Mapping[str, str]
    fillable_positions: Collection[str]  # The positions that the user may fill.
    vacant: Collection[str]
    people: Sequence[OfficeMember]
    people_page: Page
    substitutes: Sequence[SubstitutionNotice]
    offices: Sequence[Unit]
    offices_page: Page
    office_filter: OfficeFilter
    counts: Mapping[str, int]  # Staff counts of this unit and each listed office, including their sub-offices.
    missing_districts: int
    vacancies: int  # Includes all subordinate units.
    corrections: Sequence[CorrectionView]
    names: Mapping[RecordOrigin, str]  # The names of the authors of the corrections.

    @property
    def is_office(self) -> bool:
        """Whether the unit is an office in a province. Only those can be added, corrected and closed."""
        return self.unit.kind in IN_PROVINCES

    @property
    def single_holder_positions(self) -> Collection[str]:
        """The positions that have one holder at a time, for which a successor can be named."""
        return {position for position in self.positions if role_of(split_group(position)[0]).has_single_holder}

    @property
    def is_province(self) -> bool:
        """Whether the unit is a province, to which offices can be added."""
        return self.unit.kind == UnitKind.PROVINCE


def load_office_view(read: Reading, unit: Unit) -> OfficeView:
    """Load an office with the filter and page numbers from the query string."""
    session = read.session
    now = read.now
    actor = current_user.actor
    position_codes = session.scalars(
        select(Position.code).where(Position.unit == unit.code, offered_positions(session, now))
    )
    role_order = list(current_role_names().roles)
    positions = sorted(position_codes, key=lambda code: role_order.index(split_group(code)[0]))
    people_page = offset_page("people", count_members(session, positions, now))
    query = OfficeQuery()
    office_filter = OfficeFilter(kind=query.kind, text=query.text, include_closed=query.closed == "1")
    offices_page = offset_page("page", count_offices(session, unit.code, office_filter))
    sub_offices = offices_below(session, unit.code, office_filter, limit=PAGE_SIZE, skip=offices_page.offset)
    corrections = corrections_of(session, unit, limit=20)
    parent = session.get(Unit, unit.parent) if unit.parent else None
    if parent is not None and parent.kind == UnitKind.REGION and is_external(session, parent.code, now):
        parent = session.get(Unit, NATION)
    required_positions = [position for position in positions if split_group(position)[0] not in OPTIONAL_ROLES]
    areas = units_in_area(session, unit.code, now)
    return OfficeView(
        unit=unit,
        parent=parent if parent is not None and POLICY.heads_unit(session, parent.code, actor, now) else None,
        positions=positions,
        titles=directory().group_titles(session, positions),
        fillable_positions=set(filter(POLICY.staffing_predicate(session, actor, now), positions)),
        vacant=()
        if is_external(session, unit.code, now)
        else filter_vacant_positions(session, required_positions, now),
        people=members_of_positions(session, positions, now, limit=PAGE_SIZE, skip=people_page.offset),
        people_page=people_page,
        substitutes=list_substitutions(read, positions),
        offices=sub_offices,
        offices_page=offices_page,
        office_filter=office_filter,
        counts=count_people(session, [unit.code, *(office.code for office in sub_offices)], now),
        missing_districts=_missing_districts(read, unit),
        vacancies=0 if unit.kind in IN_PROVINCES else sum(count_vacancies(session, areas, now).values()),
        corrections=describe_corrections(corrections),
        names=describe_authors(
            session, STAFFING_ACTIONS, ((row.recorded_by, row.recorded_at, row.request_id) for row in corrections)
        ),
    )


def _missing_districts(read: Reading, unit: Unit) -> int:
    """Return how many districts of a province have no office in the register."""
    codes = {district.code for district in districts_of(unit.code)}
    registered_codes = read.session.scalars(select(Unit.code).where(Unit.code.in_(codes))).all() if codes else ()
    return len(codes) - len(registered_codes)
