"""Loads the part of the staff register that a list is compared with, in a few queries however long the list is."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import partial
from typing import Final

from sqlalchemy import ColumnElement, or_, select, true
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import NATION, clusters, lead_province_of
from saanphaen.workflows.imports.undo import UNDO_REASON
from saanphaen.workflows.organization.models import (
    Person,
    Position,
    PositionAppointment,
    RegisterCorrection,
    Unit,
)
from saanphaen.workflows.organization.positions.recorded_work import WorkPeriod, recorded_work
from saanphaen.workflows.organization.positions.role_names import role_names
from saanphaen.workflows.organization.roles import UnitKind, is_custom_role
from saanphaen.workflows.organization.safeguards.unchecked_addresses import with_unchecked_address
from saanphaen.workflows.organization.staff_import.register_snapshot import (
    KnownOffice,
    KnownPerson,
    KnownTerm,
    RegisterSnapshot,
)
from saanphaen.workflows.organization.structure.undone_imports import is_undone_office, is_undone_term

_CORRECTABLE_COLUMNS: Final = ("name", "email", "title", "valid_from", "valid_to")


def load_register_snapshot(session: Session, scope: str, emails: Collection[str], now: dt.datetime) -> RegisterSnapshot:
    """Load the register's data for a province, the clusters and the nation, and for people with these emails.

    The scope `NATION` loads the whole register.
    """
    session.flush()
    cluster = scope if scope in clusters() else ""
    province = lead_province_of(cluster) if cluster else scope
    is_in_province = true() if scope == NATION else Unit.parent == province
    is_in_scope = or_(is_in_province, Unit.code.in_([province, NATION, *clusters()]))
    units = session.execute(
        select(Unit.code, Unit.kind, Unit.name_th, Unit.closed_at, Unit.merged_into).where(
            is_in_scope, ~is_undone_office()
        )
    ).all()
    former_names: dict[str | None, list[str]] = defaultdict(list)
    renames = select(RegisterCorrection).join(Unit, Unit.code == RegisterCorrection.unit)
    renames = renames.where(is_in_province, RegisterCorrection.what == "name_th").order_by(RegisterCorrection.id)
    manual_renames: dict[str | None, list[bool]] = defaultdict(list)
    for rename in session.scalars(renames):
        if rename.by_list and rename.reason == UNDO_REASON:  # The name of a withdrawn import was never the office's.
            del former_names[rename.unit][-1:], manual_renames[rename.unit][-1:]
        else:
            former_names[rename.unit].append(rename.before)
            manual_renames[rename.unit].append(not rename.by_list)
    for unit in units:
        if unit.merged_into:
            former_names[unit.merged_into].append(unit.name_th)
    offices = {
        code: KnownOffice(
            code=code,
            kind=UnitKind(kind),
            name=name,
            is_closed=closed_at is not None,
            former_names=tuple(former_names.get(code, ())),
            is_merged=bool(merged_into),
            corrected=frozenset({"office"} if any(manual_renames.get(code, [])[-1:]) else ()),
        )
        for code, kind, name, closed_at, merged_into in units
    }
    positions = select(Position.code).join(Unit, Unit.code == Position.unit).where(is_in_scope)
    staff_ids = select(PositionAppointment.person_id).where(
        PositionAppointment.position.in_(positions), ~is_undone_term()
    )
    terms = {
        term.id: term for term in _load_terms(session, PositionAppointment.person_id.in_(staff_ids))
    }  # at any unit
    people = {person.id: person for person in _load_people(session, Person.id.in_(staff_ids), now)}
    matched_by_email = {person.id: person for person in _load_people(session, Person.email.in_(emails), now)}
    terms |= {
        term.id: term
        for term in _load_terms(session, PositionAppointment.person_id.in_(matched_by_email.keys() - people.keys()))
    }
    roles = role_names(session).roles.values()
    added_roles = [role.code for role in roles if is_custom_role(role.code) and role.level is UnitKind.PROVINCE]
    return RegisterSnapshot(
        province=province,
        now=now,
        offices=offices,
        people=people | matched_by_email,
        terms=[terms[key] for key in sorted(terms)],
        added_roles=added_roles,
        cluster=cluster,
        work_in=partial(work_in, session),
    )


def work_in(session: Session, terms: Sequence[KnownTerm]) -> Mapping[int, WorkPeriod]:
    """Return when people have worked in these appointments, by the id of the appointment."""
    if not terms:
        return {}
    work = recorded_work(session, {(term.person, term.position) for term in terms}, min(term.start for term in terms))
    return {
        term.id: period
        for term in terms
        if (period := work.get((term.person, term.position))) and period.last >= term.start
    }


def _load_terms(session: Session, condition: ColumnElement[bool]) -> Iterator[KnownTerm]:
    listed_end = select(RegisterCorrection.id).where(
        RegisterCorrection.person_id == PositionAppointment.person_id,
        RegisterCorrection.recorded_at == PositionAppointment.ended_at,
        RegisterCorrection.what == "valid_to",
        RegisterCorrection.by_list,
    )
    query = select(
        PositionAppointment.id,
        PositionAppointment.person_id,
        PositionAppointment.position,
        PositionAppointment.valid_from,
        PositionAppointment.valid_to,
        PositionAppointment.title,
        PositionAppointment.ended_by.is_not(None),
        listed_end.exists(),
        PositionAppointment.replaces,
    )
    return (KnownTerm(*row) for row in session.execute(query.where(condition, ~is_undone_term())))


def _load_people(session: Session, condition: ColumnElement[bool], now: dt.datetime) -> Iterator[KnownPerson]:
    query = select(
        RegisterCorrection.person_id, RegisterCorrection.what, RegisterCorrection.before, RegisterCorrection.by_list
    )
    query = query.join(Person, Person.id == RegisterCorrection.person_id).where(
        condition, RegisterCorrection.what.in_(_CORRECTABLE_COLUMNS)
    )
    corrections: dict[str | None, list[tuple[str, str, bool]]] = defaultdict(list)
    for person, column, before, by_list in session.execute(query.order_by(RegisterCorrection.id)):
        corrections[person].append((column, before, by_list))
    rows = session.execute(select(Person.id, Person.name, Person.email, Person.left_at).where(condition)).all()
    unchecked = with_unchecked_address(session, [row.id for row in rows])
    for person, name, email, left_at in rows:
        person_corrections = corrections.get(person, ())
        former = tuple(before for column, before, _by_list in person_corrections if column == "name")
        last_was_import = {column: by_list for column, _before, by_list in person_corrections}
        corrected = frozenset(column for column, by_list in last_was_import.items() if not by_list)
        past_departure = left_at if left_at is not None and left_at <= now else None
        yield KnownPerson(
            id=person,
            name=name,
            email=email or "",
            left=past_departure,
            former=former,
            corrected=corrected,
            has_unchecked_address=person in unchecked,
        )
