"""Finds what a staffing command would change by making a dry run, so that no side effect is missed.

The result is the before-and-after table that an approver sees. Each cell consists of `CodedValue`s, which the web layer
translates into the reader's language.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache
from typing import TYPE_CHECKING, ClassVar, Final, TypeAlias, TypeVar, final

from sqlalchemy import event, func, select
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import get_history, instance_state
from typing_extensions import override

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, dry_run, text
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.delegation.dependent_terms import update_dependent_terms
from saanphaen.workflows.organization.models import Absence, ActingOrder, Person, PositionAppointment, Unit, overlaps
from saanphaen.workflows.organization.positions.acting_orders import displayed_acting_kind
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.safeguards.account_status import units_manage_staff
from saanphaen.workflows.organization.safeguards.last_administrator import check_administrator_remains
from saanphaen.workflows.organization.search_index import postponed_indexing
from saanphaen.workflows.organization.staffing.accounts import connected_accounts, without_terms
from saanphaen.workflows.organization.staffing.judgement import ComparedRows, RegisterRow, StaffChange, Term, judge
from saanphaen.workflows.organization.staffing.notices import STAFF_NOTIFIER
from saanphaen.workflows.organization.structure.register_version import RegisterVersion

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

Result = TypeVar("Result")
Cell: TypeAlias = tuple[CodedValue, ...]

_TABLES: Final[tuple[type[RegisterRow], ...]] = (Unit, Person, PositionAppointment, ActingOrder, Absence)


class StaffingCommand(ChangeCommand[Result]):
    """A command that writes to the staff register. Whatever `apply` writes there is judged and shown."""

    covers: ClassVar[tuple[str, ...]] = ("appoint", "dismiss")
    needs_rehearsal: ClassVar[bool] = False

    def notes(self, _uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        """Return the rows that the approver sees below those of the register."""
        return ()

    def try_out(self, uow: UnitOfWork, apply: Callable[[UnitOfWork], object], /) -> StaffChange:
        """Return what `apply` would change. A bulk command asks its `KeptDryRun` instead."""
        return try_change(uow, apply)

    @final
    @override
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        return self.assess(uow)[0]

    @final
    @override
    def assess(self, uow: UnitOfWork, /) -> tuple[Sequence[str], Callable[[], Sequence[ApprovalDifference]]]:
        change = self.try_out(uow, self._apply_and_note_supplier)
        return judge(uow, change), lambda: [*register_differences(uow, change), *self.notes(uow)]

    @final
    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        return self.assess(uow)[1]()

    @override
    def is_advice(self, row: ApprovalDifference, /) -> bool:
        return row.item[0] == staff_label("check_identity")

    def _apply_and_note_supplier(self, uow: UnitOfWork) -> Result:
        """Apply the command, and record who supplied each address that it writes, other than the actor's own."""
        addressed: set[Person] = set()

        def collect(*_flush: object) -> None:
            people = (row for row in (*uow.session.new, *uow.session.dirty) if isinstance(row, Person))
            addressed.update(person for person in people if get_history(person, "email").has_changes())

        with _before_each_flush(uow.session, collect):
            result = self.apply(uow)
        is_trusted = uow.actor is SYSTEM or administers(uow.actor.groups)
        for person in addressed:
            if person.id != uow.actor.id:
                person.email_supplied_by = "" if is_trusted or not person.email else uow.actor.id
        return result

    @override
    def run(self, uow: UnitOfWork, /) -> Result:
        """Apply the command, and let the invitations follow the terms.

        Somebody who loses their last term before using their account loses the invitation too. The people whom the
        command appoints are invited if the installation does so.
        """
        accounts = connected_accounts(uow.session)
        if accounts is None:
            return self._apply_and_note_supplier(uow)
        newest = uow.session.scalar(select(func.max(PositionAppointment.id))) or 0
        with _written_rows(uow.session) as (_added, changed):
            result = self._apply_and_note_supplier(uow)
        concerned = {row.person_id for row in changed if isinstance(row, PositionAppointment | ActingOrder)}
        if unplaced := without_terms(uow.session, concerned, uow.now):
            accounts.revoke_links(uow, unplaced - accounts.in_use(uow.session, unplaced))
        if accounts.welcome is None:
            return result
        added = select(PositionAppointment).where(
            PositionAppointment.id > newest,
            PositionAppointment.recorded_by == uow.actor.id,
            overlaps(PositionAppointment, uow.now, None),
        )
        if appointments := uow.session.scalars(added.order_by(PositionAppointment.id)).all():
            accounts.welcome(uow, appointments)
        return result

    @override
    def as_of(self, value: CodedValue, requested_on: dt.date, today: dt.date, /) -> CodedValue:
        """Move the default dates from the day of the request to today.

        A term without a date starts on the day of the approval, and its predecessor ends the day before.
        """
        if value == CodedValue("first_day", str(requested_on)):
            return CodedValue("first_day", str(today))
        if value == CodedValue("last_day", str(requested_on - dt.timedelta(days=1))):
            return CodedValue("last_day", str(today - dt.timedelta(days=1)))
        return value


def staff_label(code: str) -> CodedValue:
    """Return a fixed phrase, which the web layer translates."""
    return CodedValue("staff_label", code)


@contextmanager
def _written_rows(session: Session) -> Iterator[tuple[set[RegisterRow], set[RegisterRow]]]:
    """Collect the rows of the register that a block adds, and those that it changes."""
    added: set[RegisterRow] = set()
    changed: set[RegisterRow] = set()

    def collect(*_flush: object) -> None:
        added.update(row for row in session.new if isinstance(row, RegisterRow))
        changed.update(row for row in session.dirty if isinstance(row, RegisterRow))

    with _before_each_flush(session, collect):
        yield added, changed


@contextmanager
def _before_each_flush(session: Session, listener: Callable[..., None]) -> Iterator[None]:
    event.listen(session, "before_flush", listener)
    try:
        yield
        session.flush()
    finally:
        event.remove(session, "before_flush", listener)


def try_change(uow: UnitOfWork, apply: Callable[[UnitOfWork], object]) -> StaffChange:
    """Return every office, person, term, acting order and absence that `apply` would add or change."""
    session = uow.session
    with dry_run(uow), postponed_indexing(session, is_rolled_back=True):
        with _written_rows(session) as (added, changed):
            apply(uow)
            update_dependent_terms(session, STAFF_NOTIFIER.get().acting_end_moved)
            check_administrator_remains(session)
        after = {row: _copy(row) for row in added | changed}
    _reload(session, changed - added)
    return StaffChange(uow, {copy: None if row in added else row for row, copy in after.items()})


class KeptDryRun:
    """Keeps the dry run of a bulk command, so that it and the real run need not hold the write lock together.

    Only the written rows are kept. They are judged again in each transaction, with the rules and accounts that it sees.
    """

    def __init__(self) -> None:
        self._version: RegisterVersion | None = None
        self._inputs: tuple[object, ...] = ()
        self._pairs: Mapping[RegisterRow, RegisterRow | None] = {}
        self._stamps: Sequence[tuple[RegisterRow, str]] = ()  # The columns that the dry run set to its "now".
        self._compared: ComparedRows = {}

    def try_change(self, uow: UnitOfWork, apply: Callable[[UnitOfWork], object], *inputs: object) -> StaffChange:
        """Return what `try_change` would. `inputs` is all that decides the writes, besides the register and actor.

        The result is valid only until the next call, which moves its immediate starts and ends to that call's moment.
        """
        inputs = (uow.actor, *inputs)
        if self._version and self._inputs == inputs and self._version.holds(uow.session, uow.now):
            for row, column in self._stamps:
                vars(row)[column] = uow.now
            return StaffChange(uow, self._pairs, self._compared)
        version = RegisterVersion.of(uow.session, uow.now)
        change = try_change(uow, apply)
        self._pairs = {row: before and _copy(before) for row, before in change.pairs.items()}
        self._stamps = [
            (row, column)
            for row, before in self._pairs.items()
            for column, value in vars(row).items()
            if value == uow.now and getattr(before, column, None) != value
        ]
        self._version, self._inputs, self._compared = version, inputs, change.compared
        return change


def register_differences(read: UnitOfWork, change: StaffChange) -> list[ApprovalDifference]:
    """Return the rows of a change that its approver sees."""
    addresses = _addresses_of_appointed(read.session, change)
    if (key := frozenset(addresses.items())) not in change.compared:
        change.compared[key] = _Comparison(change.pairs, addresses, read.now).rows()
    return [*change.compared[key], *sorted(_identity_warnings(read.session, change))]


def _addresses_of_appointed(session: Session, change: StaffChange) -> dict[str, str]:
    """Return the addresses of the registered people who are appointed, if an appointment sends an invitation.

    The state of the account does not matter. The requester must not learn it, and a first sign-in must not make the
    request outdated.
    """
    people = {row.person_id for before, row in change.terms if before is None and isinstance(row, PositionAppointment)}
    if not people or not units_manage_staff(session):
        return {}
    stored = session.execute(select(Person.id, Person.email).where(Person.id.in_(people)))
    addresses = {person: change.people[person].email if person in change.people else email for person, email in stored}
    return {person: address for person, address in addresses.items() if address}


def _identity_warnings(session: Session, change: StaffChange) -> Iterator[ApprovalDifference]:
    """Show the approver each unchecked address that comes together with a protected position."""
    for person_id in change.unchecked_signers:
        person = change.people.get(person_id) or session.get_one(Person, person_id)
        yield ApprovalDifference((staff_label("check_identity"), text(person.name)), (), (text(person.email or ""),))


def _copy(row: RegisterRow) -> RegisterRow:
    """Return a copy outside the session, which the rollback leaves as it is."""
    copy: RegisterRow = row.__mapper__.class_manager.new_instance()
    loaded = vars(row)
    vars(copy).update({key: loaded[key] if key in loaded else getattr(row, key) for key in _columns_of(type(row))})
    return copy


@cache
def _columns_of(table: type[RegisterRow]) -> Sequence[str]:
    return [column.key for column in table.__mapper__.column_attrs]


def _reload(session: Session, rows: Collection[RegisterRow]) -> None:
    """Load the rows that the rollback expired with one query for each table."""
    for table in _TABLES:
        if keys := [key for row in rows if isinstance(row, table) for key in instance_state(row).identity or ()]:
            session.scalars(select(table).where(table.__mapper__.primary_key[0].in_(keys))).all()


class _Comparison:
    """Compares changed rows with their earlier state, which is None for a new row.

    New rows are described by name, never by id.
    """

    def __init__(
        self, pairs: Mapping[RegisterRow, RegisterRow | None], addresses: Mapping[str, str], now: dt.datetime
    ) -> None:
        self._pairs = pairs
        self._addresses = addresses
        self._now = now
        added = [row for row, before in pairs.items() if before is None]
        self._new_people = {row.id: row.name for row in added if isinstance(row, Person)}
        self._new_offices = {row.code: row.name_th for row in added if isinstance(row, Unit)}
        self._appointed = {row.person_id for row in added if isinstance(row, PositionAppointment)}
        self._new_appointments = {row.id for row in added if isinstance(row, PositionAppointment)}
        edges = [
            edge
            for row in pairs
            if isinstance(row, PositionAppointment)
            for edge in (row.valid_from, row.valid_to)
            if edge
        ]
        # The starts and ends of the changed appointments. An order or absence that now ends at one of them ends because
        # of it.
        self._term_edges = {*edges, *(max(edge, now) for edge in edges)}

    def rows(self) -> list[ApprovalDifference]:
        """Return the differences by table, and in each table the changes before the additions."""
        keyed_differences = [
            (_TABLES.index(type(row)), before is None, difference)
            for row, before in self._pairs.items()
            for difference in self._compare(row, before)
            if difference.before != difference.after
        ]
        return [difference for _table, _is_new, difference in sorted(keyed_differences)]

    def _compare(self, row: RegisterRow, before: RegisterRow | None) -> Iterator[ApprovalDifference]:
        if isinstance(row, Unit):
            old_status = (staff_label("closed" if before.closed_at else "open"),) if isinstance(before, Unit) else ()
            heading = (staff_label("office"), text(row.name_th), CodedValue("office_kind", row.kind))
            obligations = [staff_label("owes_data")] if row.owes_data else []
            if isinstance(before, Unit):
                yield ApprovalDifference(
                    (staff_label("name"), staff_label("office")), (text(before.name_th),), (text(row.name_th),)
                )
            if isinstance(before, Unit) and not (before.closed_at or row.closed_at):
                yield ApprovalDifference(
                    heading, (staff_label("owes_data"),) if before.owes_data else (), tuple(obligations)
                )
            obligations += [CodedValue("invited_sector", row.sector)] if row.sector else []
            yield ApprovalDifference(
                heading,
                old_status,
                (staff_label("closed" if row.closed_at else "open"), *(() if old_status else obligations)),
            )
        elif isinstance(row, Person):
            yield from self._compare_person(row, before if isinstance(before, Person) else None)
        elif isinstance(before, Term):
            shorter = row.valid_to is not None and (before.valid_to is None or row.valid_to < before.valid_to)
            ends_with_term = shorter and not isinstance(row, PositionAppointment) and row.valid_to in self._term_edges
            after = (staff_label("ends_with_term"),) if ends_with_term else self._term_details(row, before)
            yield ApprovalDifference(
                self._term_heading(row, shorter=shorter), self._term_details(before, before), after
            )
        else:
            yield ApprovalDifference(self._term_heading(row, shorter=False), (), self._term_details(row, None))

    def _compare_person(self, row: Person, before: Person | None) -> Iterator[ApprovalDifference]:
        address = (text(row.email),) if row.email else ()
        if before is None:
            yield ApprovalDifference((staff_label("new_person"),), (), (text(row.name), *address))
            return
        person_value = CodedValue("person_with_positions", row.id)
        yield ApprovalDifference((staff_label("name"), person_value), (text(before.name),), (text(row.name),))
        yield ApprovalDifference(
            (staff_label("email"), person_value), (text(before.email),) if before.email else (), address
        )
        old_end, new_end = (self._end_value(left_at, before.left_at) for left_at in (before.left_at, row.left_at))
        account = [staff_label("account_ends")] if row.left_at is not None and old_end != new_end else []
        yield ApprovalDifference((staff_label("service"), person_value), (old_end,), (new_end, *account))

    def _term_heading(self, row: Term, *, shorter: bool) -> Cell:
        """Return the cell that identifies a term: its person, and the position, order or absence."""
        person_value = self._person(row.person_id)
        if isinstance(row, Absence):
            return staff_label("absence"), person_value
        if isinstance(row, ActingOrder):
            return (
                CodedValue("ending_order", row.person_id) if shorter and self._term_edges else person_value,
                CodedValue("acting", f"{displayed_acting_kind(row.kind, row.position)}:{row.position}"),
                CodedValue("order", f"{row.dated}:{row.number}") if row.dated else text(row.number),
            )
        role, office = split_group(row.position)
        if office in self._new_offices:
            return person_value, CodedValue("role", role), text(self._new_offices[office])
        return person_value, CodedValue(
            "left_position" if shorter and row.person_id in self._appointed else "position", row.position
        )

    def _person(self, person: str) -> CodedValue:
        return text(self._new_people[person]) if person in self._new_people else CodedValue("person", person)

    def _term_details(self, row: Term, before: Term | None) -> Cell:
        """Return the cell with a term's dates and its substitute, or its job title, predecessor and address."""
        if row.valid_to == row.valid_from:
            return (staff_label("cancelled"),)
        start = CodedValue("first_day", str(day_of(row.valid_from)))
        if before is None and row.valid_from == self._now:
            start = staff_label("starts_today")
        days = start, self._end_value(row.valid_to, before.valid_to if before else None)
        if isinstance(row, Absence):
            return *days, staff_label("substitute"), self._person(row.substitute_id)
        if not isinstance(row, PositionAppointment):
            return days
        title = [text(row.title)] if row.title else []
        takes_over = before is None and row.replaces and row.replaces not in self._new_appointments
        succeeds = [CodedValue("succeeds", str(row.replaces))] if takes_over else []
        address = self._addresses.get(row.person_id) if before is None else None
        return *days, *title, *succeeds, *((staff_label("email"), text(address)) if address else ())

    def _end_value(self, end: dt.datetime | None, before: dt.datetime | None) -> CodedValue:
        if end is None:
            return staff_label("no_end")
        is_immediate = end != before and end == self._now
        return staff_label("ends_now") if is_immediate else CodedValue("last_day", str(last_day(end)))
