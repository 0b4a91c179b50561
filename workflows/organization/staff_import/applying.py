"""Imports a staff list into the register as it was previewed: offices, people and their positions, all or nothing.

A staff list is a spreadsheet of a province's employees, and a term is one appointment to a position. `propose` works
out the changes, and this module writes them.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.core.errors import CHANGED_MEANWHILE, N_, DomainError
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.errors import require_answered
from saanphaen.workflows.imports.readers.kinds.staff import StaffList
from saanphaen.workflows.organization.models import (
    Position,
    PositionAppointment,
    RegisterCorrection,
    Unit,
    covers,
)
from saanphaen.workflows.organization.positions.appointments import (
    ProposedAppointment,
    appoint_all,
    correct_people,
    get_appointment,
    record_departures,
    register_people,
)
from saanphaen.workflows.organization.positions.corrections import log_correction, logging_in_bulk, stage_corrections
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.positions.recorded_work import WorkPeriod
from saanphaen.workflows.organization.positions.reversals import move_handover, moving_headships
from saanphaen.workflows.organization.positions.term_history import TermChangeKind, logging_term_change
from saanphaen.workflows.organization.roles import group, split_group
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.organization.search_index import postponed_indexing, split_titles_and_name
from saanphaen.workflows.organization.staff_import.people_matching import differing_fields
from saanphaen.workflows.organization.staff_import.preview import (
    MayStaff,
    StaffImportChoices,
    StaffImportProposal,
    propose,
)
from saanphaen.workflows.organization.staff_import.proposed_term import AppointmentChangeKind, ProposedTerm
from saanphaen.workflows.organization.staff_import.register_loading import load_register_snapshot, work_in
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm
from saanphaen.workflows.organization.structure.offices import (
    KINDS_OWING_DATA,
    OfficeCorrection,
    OfficeToAdd,
    add_offices,
    correct_offices,
)
from saanphaen.workflows.organization.structure.register_version import RegisterVersion
from saanphaen.workflows.organization.structure.undone_imports import is_undone_term, undone_people

__all__ = ["ListChanged", "StaffImportResult", "StaffMatcher", "import_staff_list", "preview_staff_import"]


@dataclass(frozen=True, slots=True)
class StaffImportTotals:
    """Totals for the imported lines.

    `lines` equals `people` plus the number of repeated lines (`again`). Each person is a current, future or former
    holder. The field names are stored as JSON keys in the outcome of the import.
    """

    lines: int
    people: int
    positions: int
    present: int
    """The number of people who hold a position today."""
    coming: int
    """The number of people who will hold a position later."""
    over: Sequence[str]
    """The ids of the people whose appointments have ended."""
    again: Sequence[tuple[int, str]]
    """The zero-based number and the person's id for each line that repeats the person of an earlier line."""


def calculate_totals(
    session: Session, terms: Sequence[ProposedTerm], ids: Mapping[int, str], now: dt.datetime
) -> StaffImportTotals:
    """Return the totals after everything is written. `ids` maps the `id()` of each listed person to their id."""
    lines_and_people = sorted((number, ids[id(term.who)]) for term in terms for number in term.lines)
    first_lines: dict[str, int] = {}
    for number, person in lines_and_people:
        first_lines.setdefault(person, number)
    holders = select(PositionAppointment.person_id).where(PositionAppointment.person_id.in_(first_lines))
    current_holders = set(session.scalars(holders.where(covers(PositionAppointment, now))))
    future_holders = set(session.scalars(holders.where(PositionAppointment.valid_from > now))) - current_holders
    return StaffImportTotals(
        lines=len(lines_and_people),
        people=len(first_lines),
        positions=len({term.position for term in terms}),
        present=len(current_holders),
        coming=len(future_holders),
        over=[person for person in first_lines if person not in current_holders and person not in future_holders],
        again=[(number, person) for number, person in lines_and_people if first_lines[person] != number],
    )


class ListChanged(DomainError):
    """Expected the register as it was when the list was previewed, but it has changed; nothing was imported.

    The staff register changed after the preview, so nothing was imported.
    """

    code = "list_changed"
    user_message = CHANGED_MEANWHILE


class StaffPairsOpen(DomainError):
    """Expected an answer for each person or office that may be a registered one; nothing was imported."""

    code = "staff_pairs_open"
    user_message = N_("Nothing was imported. First answer whether the similar people or offices are the same.")


@dataclass(frozen=True, slots=True)
class SeenPreview:
    """The preview that a user saw: the answers that it used, and the fingerprint of its changes."""

    choice: StaffImportChoices
    fingerprint: str


@dataclass(frozen=True, slots=True)
class StaffImportResult:
    """The result of importing a staff list."""

    proposal: StaffImportProposal
    totals: StaffImportTotals
    people: Sequence[str]
    """The ids of all imported people, whether new or already registered."""
    # The number of people who were added.
    new: int
    # The number of registered people whose details or appointments changed.
    changed: int
    # The number of offices that were created.
    offices: int
    # The number of appointments that ended because the holder was replaced or is missing from the list.
    ended: int
    people_with_new_email: Sequence[str] = ()
    """The ids of the people whose email address changed."""
    renamed: Sequence[str] = ()
    """The ids of the people whose name changed."""


@dataclass(frozen=True, slots=True)
class _Match:
    """A proposal, with the version of the register and the answers to all that `propose` asked on the way."""

    proposal: StaffImportProposal
    choice: StaffImportChoices
    version: RegisterVersion
    permissions: Mapping[str, bool]
    work: Sequence[tuple[Sequence[KnownTerm], Mapping[int, WorkPeriod]]]


class StaffMatcher:
    """Proposes the changes of one list, and keeps each proposal for as long as it holds.

    A command matches the list before it takes the write lock. Its dry run and its real run then only check that
    everything from which the proposal was made is still the same.
    """

    def __init__(self, staff_list: StaffList, province: str) -> None:
        self.staff_list = staff_list
        self._province = province
        self._matches: list[_Match] = []

    def propose(
        self, session: Session, choice: StaffImportChoices, *, may_staff: MayStaff, now: dt.datetime
    ) -> StaffImportProposal:
        """Return what importing the list would change now. The caller must not modify the result."""
        for match in reversed(self._matches):
            if (
                match.choice == choice
                and match.version.holds(session, now)
                and all(may_staff(position) == answer for position, answer in match.permissions.items())
                and all(work_in(session, terms) == work for terms, work in match.work)
            ):
                return match.proposal
        # The match keeps a copy, because the caller may add answers to its own choice.
        self._matches.append(self._match(session, deepcopy(choice), may_staff, now))
        return self._matches[-1].proposal

    def _match(self, session: Session, choice: StaffImportChoices, may_staff: MayStaff, now: dt.datetime) -> _Match:
        permissions: dict[str, bool] = {}
        work: list[tuple[Sequence[KnownTerm], Mapping[int, WorkPeriod]]] = []

        def noting_permission(position: str) -> bool:
            permissions[position] = may_staff(position)
            return permissions[position]

        def noting_work(terms: Sequence[KnownTerm]) -> Mapping[int, WorkPeriod]:
            work.append((terms, periods := work_in(session, terms)))
            return periods

        version = RegisterVersion.of(session, now)  # It is read first, so that it is never newer than the snapshot.
        register = load_register_snapshot(session, self._province, self.staff_list.emails, now)
        register.work_in = noting_work
        proposal = propose(self.staff_list, register, choice, may_staff=noting_permission)
        for name in (tidy(listed.name) for listed in proposal.people):
            _ = name_order(name), split_titles_and_name(name)  # They are cached for the transaction that writes.
        return _Match(proposal, choice, version, permissions, work)


def preview_staff_import(
    session: Session,
    staff_list: StaffList,
    province: str,
    choice: StaffImportChoices,
    *,
    may_staff: MayStaff,
    now: dt.datetime,
) -> StaffImportProposal:
    """Return what importing a list would change now."""
    register = load_register_snapshot(session, province, staff_list.emails, now)
    return propose(staff_list, register, choice, may_staff=may_staff)


def import_staff_list(
    session: Session,
    staff_list: StaffList,
    province: str,
    choice: StaffImportChoices,
    *,
    may_staff: MayStaff,
    reason: str,
    actor: Actor,
    now: dt.datetime,
    seen: SeenPreview | None = None,
    matcher: StaffMatcher | None = None,
) -> StaffImportResult:
    """Import a list into the register, except for the lines that still wait for an answer.

    Args:
        session: The database session.
        staff_list: The list to import.
        province: The province or cluster that the list is about, or `NATION`.
        choice: The user's answers and unticked lines.
        may_staff: Returns whether the actor may appoint people to a position.
        reason: The reason to record with every end and correction.
        actor: The person who imports the list.
        now: The current time.
        seen: The preview that the user saw, or None if there was none.
        matcher: The list's matcher, if it has made its proposals before this transaction.

    Raises:
        ListChanged: With the same answers, the import would now differ from the preview.
        QuestionsOpen: A question about how to read the file is still unanswered.
        StaffPairsOpen: The user has not said whether a person or office is a similar one in the register.
    """
    require_answered(staff_list.interpretation)
    enforce_two_person_rule(session, actor, "appoint", "dismiss")
    session.scalars(select(Unit).where(Unit.code == province).with_for_update()).one()  # one import at a time
    matcher = matcher or StaffMatcher(staff_list, province)
    today = moment_of(day_of(now), dt.time())
    proposal = matcher.propose(session, choice, may_staff=may_staff, now=now)
    if seen is not None:
        is_unchanged = seen.choice == choice
        previewed = proposal if is_unchanged else matcher.propose(session, seen.choice, may_staff=may_staff, now=now)
        if previewed.fingerprint != seen.fingerprint:
            raise ListChanged
    if proposal.open_pairs:
        raise StaffPairsOpen
    governor_ids = (term.known.id for term in proposal.terms if term.known and term.position.startswith("governor@"))
    governorships = [get_appointment(session, appointment_id) for appointment_id in governor_ids]
    with postponed_indexing(session), moving_headships(session, governorships, reason=reason, actor=actor, now=now):
        _rename_offices(session, proposal, reason=reason, actor=actor, now=now)
        offices = _create_offices(session, proposal)
        _require_data_from_newly_staffed_offices(session, proposal, today=today, reason=reason, actor=actor, now=now)
        ids = _write_people(session, proposal, province, reason=reason, actor=actor, now=now)
        _correct_starts(session, proposal, reason=reason, actor=actor, now=now)
        ended = _apply_ends_and_titles(session, proposal, today=today, reason=reason, actor=actor, now=now)
        _appoint(session, proposal.terms, offices, ids, today=today, actor=actor, now=now)
    new = sum(listed.person is None for listed in proposal.people)
    changed = {
        id(term.who) for term in proposal.terms if term.who.person and (term.changes or any(differing_fields(term.who)))
    }
    readdressed = [
        listed.person.id for listed in proposal.people if listed.person and "email" in differing_fields(listed)
    ]
    renamed = [listed.person.id for listed in proposal.people if listed.person and "name" in differing_fields(listed)]
    total = calculate_totals(session, proposal.terms, ids, now)
    return StaffImportResult(
        proposal=proposal,
        totals=total,
        people=[*ids.values()],
        new=new,
        changed=len(changed),
        offices=len(offices),
        ended=ended,
        people_with_new_email=readdressed,
        renamed=renamed,
    )


def _rename_offices(
    session: Session, proposal: StaffImportProposal, *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    names = {office.code: office.name for office in proposal.renamed_offices}
    offices = {office.code: office for office in session.scalars(select(Unit).where(Unit.code.in_(names)))}
    corrections = {
        office: OfficeCorrection(
            name_th=names[office.code],
            name_en="" if office.name_en == office.name_th else office.name_en,
            sector=office.sector,
            owes_data=office.owes_data,
        )
        for office in map(offices.__getitem__, names)
    }
    correct_offices(session, corrections, reason=reason, actor=actor, now=now, from_staff_import=True)


def _create_offices(session: Session, proposal: StaffImportProposal) -> Mapping[str, str]:
    """Create the new offices, and return their codes by their placeholders."""
    by_province: dict[str, dict[str, OfficeToAdd]] = defaultdict(dict)
    for office in proposal.offices:
        by_province[office.province][office.mark] = OfficeToAdd(
            kind=office.kind,
            name_th=office.name,
            sector=None if office.takes_part else "",
            owes_data=None if office.takes_part else False,
        )
    return {
        mark: unit.code
        for province, offices in by_province.items()
        for mark, unit in zip(offices, add_offices(session, province, [*offices.values()]), strict=True)
    }


def _require_data_from_newly_staffed_offices(
    session: Session, proposal: StaffImportProposal, *, today: dt.datetime, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Require plan data from each existing office that gets its first staff, as from a new office.

    This concerns offices that were only invited to consultations so far. An office that a user has excused stays so.
    """
    codes = {split_group(term.position)[1] for term in proposal.terms if term.new_appointment_start(today)}
    staffed = (
        select(PositionAppointment.id).join(Position).where(Position.unit == Unit.code, ~is_undone_term()).exists()
    )
    excused = select(RegisterCorrection.id).filter_by(unit=Unit.code, what="owes_data", by_list=False).exists()
    offices = select(Unit).where(
        Unit.code.in_(codes), Unit.kind.in_(KINDS_OWING_DATA), Unit.sector != "", ~Unit.owes_data
    )
    for office in session.scalars(offices.where(~staffed, ~excused)).all():
        stage_corrections(
            session, office, {"owes_data": True}, reason=reason, actor=actor, now=now, from_staff_import=True
        )


def _write_people(
    session: Session, proposal: StaffImportProposal, province: str, *, reason: str, actor: Actor, now: dt.datetime
) -> Mapping[int, str]:
    """Register the new people and correct the existing ones from the list. Return the ids of all of them."""
    newcomers = [listed for listed in proposal.people if listed.person is None]
    registered = register_people(
        session, [(listed.name, listed.email or None) for listed in newcomers], reusing=undone_people(session, province)
    )
    ids = {id(listed): person.id for listed, person in zip(newcomers, registered, strict=True)}
    existing = [listed for listed in proposal.people if listed.person is not None]
    extended = {id(term.who) for term in proposal.terms if AppointmentChangeKind.GOES_ON in term.changes}
    corrected = {}
    returning = set()
    for listed in existing:
        changed_fields = set(differing_fields(listed))
        if listed.person and (changed_fields or id(listed) in extended):
            corrected[listed.person.id] = (
                listed.name if "name" in changed_fields else listed.person.name,
                listed.email if "email" in changed_fields else listed.person.email,
            )
            if id(listed) in extended:
                returning.add(listed.person.id)
    if corrected:
        for person in correct_people(session, corrected, reason=reason, actor=actor, now=now, from_staff_import=True):
            if person.id in returning:
                stage_corrections(session, person, {"left_at": None}, reason=reason, actor=actor, now=now)
    return ids | {id(listed): listed.person.id for listed in existing if listed.person}


def _correct_starts(
    session: Session, proposal: StaffImportProposal, *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Apply the list's first days. The proposal has made sure that the positions are free once its ends apply."""
    corrections = {moved.appointment.id: moved for term in proposal.terms if (moved := term.start_correction)}
    for appointment in session.scalars(
        select(PositionAppointment).where(PositionAppointment.id.in_(corrections))
    ).all():
        moved = corrections[appointment.id]
        if moved.predecessor:
            predecessor = get_appointment(session, moved.predecessor.id)
            move_handover(session, predecessor, moved.start, reason=reason, actor=actor, now=now)
        start = {"valid_from": moved.start}
        with logging_term_change(appointment, TermChangeKind.DAYS, reason=reason, actor=actor, now=now):
            stage_corrections(session, appointment, start, reason=reason, actor=actor, now=now, from_staff_import=True)


def _apply_ends_and_titles(
    session: Session, proposal: StaffImportProposal, *, today: dt.datetime, reason: str, actor: Actor, now: dt.datetime
) -> int:
    """Apply the list's ends and job titles, and return how many replaced or missing holders were ended.

    An appointment ends because of an earlier last day or a successor, or because its holder is missing from the list
    and the user chose to end it.
    """
    missing_terms = [missing for missing in proposal.gone if missing.id in proposal.ending]
    listed_ends = {
        term.known.id: term.end
        for term in proposal.terms
        if term.known and term.end and AppointmentChangeKind.ENDS in term.changes
    }
    ends: dict[int, dt.datetime] = {}
    for key, end in (
        *proposal.ended.items(),
        # A person who moves leaves when their new appointment starts.
        *((term.gives_up.id, term.new_appointment_start(today) or today) for term in proposal.terms if term.gives_up),
        *((missing.id, proposal.start_times_by_person.get(missing.person, now)) for missing in missing_terms),
        *listed_ends.items(),
    ):
        ends[key] = min(end, ends.get(key, end))
    dated_ids = {
        term.known.id
        for term in proposal.terms
        if term.known and any(proposal.lines[number].end for number in term.lines)
    }
    titles = {
        term.known.id: term.title
        for term in proposal.terms
        if term.known and AppointmentChangeKind.TITLE in term.changes
    }
    appointments = session.scalars(
        select(PositionAppointment).where(PositionAppointment.id.in_(ends.keys() | titles.keys()))
    ).all()
    with logging_in_bulk(session):  # Only neighbouring rows with the same changed columns share a statement.
        for appointment in appointments:
            if appointment.id in titles:
                stage_corrections(
                    session,
                    appointment,
                    {"title": titles[appointment.id]},
                    reason=reason,
                    actor=actor,
                    now=now,
                    from_staff_import=True,
                )
    with logging_in_bulk(session):
        for appointment in appointments:
            if appointment.id in ends:
                end = max(ends[appointment.id], appointment.valid_from)
                if appointment.id in dated_ids:  # The log tells the next list that it may correct this last day.
                    log_correction(
                        session,
                        appointment,
                        "valid_to",
                        end,
                        reason=reason,
                        actor=actor,
                        now=now,
                        from_staff_import=True,
                    )
                end_term(appointment, end, reason, actor, now=now)
    if leaving := sorted(proposal.leaving):
        record_departures(session, leaving, at=now, reason=reason, actor=actor, now=now)
    return len(proposal.ended) + len(proposal.ending)


def _appoint(
    session: Session,
    terms: Sequence[ProposedTerm],
    offices: Mapping[str, str],
    ids: Mapping[int, str],
    *,
    today: dt.datetime,
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Create the new appointments, including those that extend an existing appointment."""
    appointments = []
    for term in terms:
        role, office = split_group(term.position)
        position = group(role, offices.get(office, office))
        start = term.new_appointment_start(today)
        if start is None:
            continue
        predecessor_id = term.follows.id if term.follows else None
        appointments.append(
            ProposedAppointment(
                person_id=ids[id(term.who)],
                position=position,
                start=start,
                end=term.end,
                title=term.title,
                replaces=predecessor_id,
            )
        )
    appoint_all(session, appointments, actor=actor, now=now)
