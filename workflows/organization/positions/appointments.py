"""Registers people, appoints them to positions and ends their appointments. Nothing is ever deleted.

Writes call `enforce_two_person_rule`, which raises an error if the named action needs a second person's approval and
does not have it. Error messages call an appointment a "holding".
"""

from __future__ import annotations

import datetime as dt
import secrets
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import and_, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.organization.errors import (
    OfficeRefused,
    PeriodRefused,
    PositionTaken,
    UnknownPerson,
    UnknownRecord,
    UnknownRole,
)
from saanphaen.workflows.organization.models import ActingOrder, Person, Position, PositionAppointment, Unit
from saanphaen.workflows.organization.positions.cluster_head import (
    CLUSTER_HEAD_ROLE,
    NEW_GOVERNOR_REASON,
    appoint_cluster_heads,
)
from saanphaen.workflows.organization.positions.corrections import logging_in_bulk, stage_corrections
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.positions.term_history import TermChangeKind
from saanphaen.workflows.organization.roles import Role, role_of, split_group
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule

REAPPOINTMENT_REASON: Final = "ได้รับแต่งตั้งใหม่"
"""The reason of the correction by which an appointment clears a departure."""


def register_person(session: Session, name: str, *, email: str | None = None, person_id: str | None = None) -> Person:
    """Add a person to the staff register. They get a random id unless `person_id` is given.

    Raises:
        UnknownPerson: The id is the system actor's, or the name is empty.
    """
    if person_id == SYSTEM.id:
        raise UnknownPerson("Expected an id that is not the engine's, but got that one.")
    (person,) = register_people(session, [(name, email)], ids=[person_id or secrets.token_hex(8)])
    return person


def register_people(
    session: Session,
    names_and_emails: Sequence[tuple[str, str | None]],
    *,
    ids: Sequence[str] = (),
    reusing: Sequence[Person] = (),
) -> Sequence[Person]:
    """Add several people to the staff register. A record in `reusing` is reopened for a person with the same name.

    Raises:
        UnknownPerson: A name is empty.
    """
    if not all(name.strip() for name, _email in names_and_emails):
        raise UnknownPerson("Expected a name, but got none.")
    keys = ids or [secrets.token_hex(8) for _ in names_and_emails]
    unused = {person.name: person for person in reusing}
    people = []
    for key, (name, email) in zip(keys, names_and_emails, strict=True):
        person = unused.pop(tidy(name), None) or Person(id=key, name=tidy(name))
        person.email = normalize_email(email)
        person.left_at = None
        people.append(person)
    session.add_all(people)
    session.flush()
    return people


def normalize_email(email: str | None) -> str | None:
    """Return an email address as the register stores it: in lower case, so that lookups match."""
    return (email or "").strip().lower() or None


def correct_person(
    session: Session,
    person_id: str,
    *,
    name: str,
    email: str | None,
    reason: str = "",
    actor: Actor,
    now: dt.datetime,
    from_staff_import: bool = False,
) -> Person:
    """Correct a person's name and email address. The history keeps the old name, but not the old address.

    Raises:
        UnknownPerson: There is no such person, or the name is empty.
    """
    (person,) = correct_people(
        session, {person_id: (name, email)}, reason=reason, actor=actor, now=now, from_staff_import=from_staff_import
    )
    return person


def correct_people(
    session: Session,
    names_and_emails: Mapping[str, tuple[str, str | None]],
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
    from_staff_import: bool = False,
) -> Sequence[Person]:
    """Correct several people, given by id, like `correct_person`, with only a few queries in total."""
    enforce_two_person_rule(session, actor, "appoint", "account_access")
    people = get_people(session, names_and_emails)
    with logging_in_bulk(session):
        for person in people:
            name, email = names_and_emails[person.id]
            if not name.strip():
                raise UnknownPerson(f"Expected a name for {person.id}, but got none.", person=person.id)
            values = {"name": tidy(name), "email": normalize_email(email)}
            stage_corrections(
                session, person, values, reason=reason, actor=actor, now=now, from_staff_import=from_staff_import
            )
    return people


def get_people(session: Session, person_ids: Collection[str]) -> Sequence[Person]:
    """Return several people like `get_person`, in the given order and with one query."""
    people = {person.id: person for person in session.scalars(select(Person).where(Person.id.in_(person_ids)))}
    return [people.get(person_id) or get_person(session, person_id) for person_id in person_ids]


def get_person(session: Session, person_id: str) -> Person:
    """Return a person.

    Raises:
        UnknownPerson: There is no such person.
    """
    person = session.get(Person, person_id)
    if person is None:
        raise UnknownPerson(f"Expected a person of the register, but {person_id!r} was not found.", person=person_id)
    return person


def record_departure(
    session: Session, person_id: str, *, at: dt.datetime, reason: str, actor: Actor, now: dt.datetime | None = None
) -> None:
    """Record that a person leaves, which ends all their appointments, acting orders and permissions at `at`.

    If `at` is in the past, pass the time of recording as `now`. What the person did until then stays valid.

    Raises:
        UnknownPerson: There is no such person.
        PeriodRefused: No reason is given.
    """
    record_departures(session, [person_id], at=at, reason=reason, actor=actor, now=now)


def record_departures(
    session: Session,
    person_ids: Collection[str],
    *,
    at: dt.datetime,
    reason: str,
    actor: Actor,
    now: dt.datetime | None = None,
) -> None:
    """Record that several people leave like `record_departure`, with only a few queries in total."""
    enforce_two_person_rule(session, actor, "dismiss")
    people = get_people(session, person_ids)
    if not reason.strip():
        raise PeriodRefused("Expected a reason for the end, but there is none.")
    for person in people:
        person.left_at = at
    terms: list[PositionAppointment | ActingOrder] = []
    for table in (PositionAppointment, ActingOrder):
        is_unexpired = or_(table.valid_to.is_(None), table.valid_to > at)
        terms += session.scalars(select(table).where(table.person_id.in_(person_ids), is_unexpired))
    for term in terms:
        if isinstance(term, PositionAppointment) or term.absence_id is None:  # other orders end with their absence
            end_term(term, max(at, term.valid_from), reason, actor, now=now, change_kind=TermChangeKind.LEFT)
    session.flush()


@dataclass(frozen=True, slots=True)
class ProposedAppointment:
    """An appointment that has not been stored yet."""

    person_id: str
    position: str
    start: dt.datetime
    end: dt.datetime | None = None
    title: str = ""
    # The id of the predecessor's appointment.
    replaces: int | None = None


def get_position(session: Session, code: str) -> Position:
    """Return a position.

    Raises:
        UnknownRole: The unit has no such position.
    """
    position = session.get(Position, code)
    if position is None:
        raise _unknown_position_error(code)
    return position


def _unknown_position_error(code: str) -> UnknownRole:
    return UnknownRole(f"Expected a position `role@unit` of the organisation, but got {code!r}.", position=code)


def appoint(
    session: Session,
    person_id: str,
    position: str,
    *,
    start: dt.datetime,
    end: dt.datetime | None = None,
    title: str = "",
    replaces: int | None = None,
    actor: Actor,
    now: dt.datetime,
) -> PositionAppointment:
    """Appoint a person to a position for a period.

    Args:
        session: The database session.
        person_id: The person to appoint.
        position: The position, as `role@unit`.
        start: The start of the appointment.
        end: The end of the appointment, or None if it is open-ended.
        title: The job title, such as นักวิเคราะห์นโยบายและแผนชำนาญการ.
        replaces: The id of the predecessor's appointment. The predecessor's open tasks go to the new holder.
        actor: The person who makes the appointment.
        now: The current time.

    Raises:
        OfficeRefused: The office is closed.
        UnknownPerson: There is no such person.
        UnknownRole: There is no such position.
        PeriodRefused: The appointment ends before it begins.
        PositionTaken: The person already holds the position then, or it allows only one holder and has one.
    """
    proposal = ProposedAppointment(
        person_id=person_id, position=position, start=start, end=end, title=title, replaces=replaces
    )
    (appointment,) = appoint_all(session, [proposal], actor=actor, now=now)
    return appointment


def appoint_all(
    session: Session, proposals: Sequence[ProposedAppointment], *, actor: Actor, now: dt.datetime
) -> Sequence[PositionAppointment]:
    """Make several appointments like `appoint`, either all or none, with only a few queries in total.

    Raises:
        OfficeRefused: An office is closed.
        UnknownPerson: There is no such person.
        UnknownRole: There is no such position.
        PeriodRefused: An appointment ends before it begins.
        PositionTaken: A person already holds the position then, or it allows only one holder and has one.
    """
    enforce_two_person_rule(session, actor, "appoint")
    if not proposals:
        return []
    _check_people(session, {proposal.person_id for proposal in proposals})
    clear_departures(session, proposals, actor, now)
    roles = _roles_at_open_offices(session, {proposal.position for proposal in proposals})
    competing_by_key = _competing_appointments(session, proposals, roles)
    appointments = []
    for proposal in proposals:
        check_period(proposal.start, proposal.end)
        # All appointments to a single-holder position compete, so their key names no person.
        competing = competing_by_key[
            proposal.position, "" if roles[proposal.position].has_single_holder else proposal.person_id
        ]
        if (existing := _existing_cluster_headship(proposal, competing)) is not None:
            appointments.append(existing)
            continue
        _check_no_overlap(proposal, competing)
        appointment = PositionAppointment(
            person_id=proposal.person_id,
            position=proposal.position,
            valid_from=proposal.start,
            valid_to=proposal.end,
            recorded_at=now,
            recorded_by=actor.id,
            end_reason="",
            title=" ".join(proposal.title.split()),
            replaces=proposal.replaces,
        )
        competing.append(appointment)
        appointments.append(appointment)
    session.add_all(appointments)
    session.flush()
    appoint_cluster_heads(
        session,
        appointments,
        end_predecessor=lambda predecessor, at: end_term(predecessor, at, NEW_GOVERNOR_REASON, actor, now=now),
        actor=actor,
        now=now,
    )
    return appointments


def _existing_cluster_headship(
    proposal: ProposedAppointment, competing: Iterable[PositionAppointment]
) -> PositionAppointment | None:
    """Return the appointment as cluster head that the person already has, as governor, from the same start."""
    if split_group(proposal.position)[0] != CLUSTER_HEAD_ROLE:
        return None
    return next(
        (other for other in competing if (other.person_id, other.valid_from) == (proposal.person_id, proposal.start)),
        None,
    )


def check_position_free(
    session: Session, proposal: ProposedAppointment, *, appointment_id: int, now: dt.datetime
) -> None:
    """Check that an appointment's new dates do not conflict with another appointment.

    Args:
        session: The database session.
        proposal: The appointment with its new dates.
        appointment_id: The id of the appointment that is being changed.
        now: The current time. An appointment that is over by then may belong to a closed office.

    Raises:
        OfficeRefused: The office is closed, and the appointment would continue.
        PeriodRefused: The appointment ends before it begins.
        PositionTaken: The person already holds the position then, or it allows only one holder and has one.
    """
    check_period(proposal.start, proposal.end)
    if proposal.end is None or proposal.end > now:
        _roles_at_open_offices(session, {proposal.position})
    role = role_of(split_group(proposal.position)[0])
    competing_by_key = _competing_appointments(session, [proposal], {proposal.position: role})
    _check_no_overlap(
        proposal,
        [other for competing in competing_by_key.values() for other in competing if other.id != appointment_id],
    )


def _check_no_overlap(proposal: ProposedAppointment, competing: Iterable[PositionAppointment]) -> None:
    for other in competing:
        if _overlaps_proposal(other, proposal):
            raise PositionTaken(
                f"Expected {proposal.position} to be free from {proposal.start.isoformat()}, "
                f"but {other.person_id} holds it.",
                position=proposal.position,
                by=other.person_id,
                since=other.valid_from,
                until=other.valid_to,
            )


def end_appointment(
    session: Session,
    appointment_id: int,
    *,
    end: dt.datetime,
    reason: str,
    actor: Actor,
    now: dt.datetime | None = None,
) -> PositionAppointment:
    """End an appointment at a moment. An existing end can be made earlier, but never later.

    A governor stops heading the cluster too. If `end` is in the past, pass the time of recording as `now`.

    Raises:
        UnknownRecord: There is no such appointment.
        PeriodRefused: The new end is before the start or after the current end, or no reason is given.
    """
    enforce_two_person_rule(session, actor, "dismiss")
    appointment = get_appointment(session, appointment_id)
    end_term(appointment, end, reason, actor, now=now)
    session.flush()
    return appointment


def get_appointment(session: Session, appointment_id: int) -> PositionAppointment:
    """Return an appointment by its id.

    Raises:
        UnknownRecord: There is no such appointment.
    """
    appointment = session.get(PositionAppointment, appointment_id)
    if appointment is None:
        raise UnknownRecord(f"Expected an appointment, but {appointment_id} was not found.", holding=appointment_id)
    return appointment


def check_period(start: dt.datetime, end: dt.datetime | None) -> None:
    """Check that a period ends after it begins.

    Raises:
        PeriodRefused: The period is empty or ends before it begins.
    """
    if end is not None and end <= start:
        raise PeriodRefused(f"Expected an end after {start.isoformat()}, but got {end.isoformat()}.")


def _check_people(session: Session, people: Collection[str]) -> None:
    registered = set(session.scalars(select(Person.id).where(Person.id.in_(people))))
    if missing := sorted(set(people) - registered):
        raise UnknownPerson(f"Expected a person of the register, but {missing[0]!r} was not found.", person=missing[0])


def clear_departures(
    session: Session, proposals: Sequence[ProposedAppointment], actor: Actor, now: dt.datetime
) -> None:
    """Clear the past or pending departure of people whose appointment lasts beyond it, and beyond now."""
    leavers = select(Person).where(
        Person.id.in_({proposal.person_id for proposal in proposals}), Person.left_at.is_not(None)
    )
    people = {person.id: person for person in session.scalars(leavers)}
    for proposal in proposals:
        person = people.get(proposal.person_id)
        if person and person.left_at and (proposal.end is None or proposal.end > max(person.left_at, now)):
            stage_corrections(session, person, {"left_at": None}, reason=REAPPOINTMENT_REASON, actor=actor, now=now)
    session.flush()


def _roles_at_open_offices(session: Session, positions: Collection[str]) -> dict[str, Role]:
    """Return the role of each position. Raise an error if a position is unknown or its office is closed."""
    query = select(Position.code, Position.role, Unit.code, Unit.closed_at).join(Unit, Unit.code == Position.unit)
    roles = {}
    for position, role, unit, closed_at in session.execute(query.where(Position.code.in_(positions))):
        if closed_at is not None:
            raise OfficeRefused(f"Expected an open office, but {unit} is closed.", unit=unit)
        roles[position] = role_of(role)
    if missing := sorted(set(positions) - roles.keys()):
        raise _unknown_position_error(missing[0])
    return roles


def _competing_appointments(
    session: Session, proposals: Sequence[ProposedAppointment], roles: Mapping[str, Role]
) -> dict[tuple[str, str], list[PositionAppointment]]:
    """Return the appointments that could conflict with the proposed ones, keyed by position and person.

    The person in the key is empty for a position that allows only one holder.
    """
    single_holder_positions = [position for position, role in roles.items() if role.has_single_holder]
    same_person = and_(
        PositionAppointment.person_id.in_({proposal.person_id for proposal in proposals}),
        PositionAppointment.position.in_(roles.keys() - single_holder_positions),
    )
    earliest_start = min(proposal.start for proposal in proposals)
    query = select(PositionAppointment).where(
        or_(PositionAppointment.position.in_(single_holder_positions), same_person),
        or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > earliest_start),
    )
    competing_by_key: dict[tuple[str, str], list[PositionAppointment]] = defaultdict(list)
    for appointment in session.scalars(query):
        competing_by_key[
            appointment.position, "" if roles[appointment.position].has_single_holder else appointment.person_id
        ].append(appointment)
    return competing_by_key


def _overlaps_proposal(appointment: PositionAppointment, proposal: ProposedAppointment) -> bool:
    """Return whether an appointment overlaps a proposed one. A cancelled appointment overlaps nothing."""
    start = appointment.valid_from
    end = appointment.valid_to
    lasts_past_start = end is None or (end > proposal.start and end > start)
    return lasts_past_start and (proposal.end is None or start < proposal.end)
