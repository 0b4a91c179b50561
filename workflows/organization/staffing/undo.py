"""Undoes a staff import. The register never deletes a term, so new rows are cancelled or closed instead.

The import recorded a `WrittenRow` for each row that it touched. Its `before` has the previous values of the changed
columns, and is empty for a row that the import added. The import's `scope` is the code of its province.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, ClassVar

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import SYSTEM
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import (
    UNDO_REASON,
    Dependency,
    NothingToUndo,
    StaffRecord,
    Use,
    WrittenRow,
    require_unused,
)
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference
from saanphaen.workflows.organization.approvals.undo import UndoImport, load_undo_record, require_undoable
from saanphaen.workflows.organization.errors import OfficeRefused, PositionTaken
from saanphaen.workflows.organization.models import Absence, Person, PositionAppointment, Unit
from saanphaen.workflows.organization.positions.appointments import (
    ProposedAppointment,
    check_position_free,
    get_people,
    get_person,
)
from saanphaen.workflows.organization.positions.corrections import logging_in_bulk, stage_corrections
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.positions.term_history import (
    TermChangeKind,
    logging_term_change,
    record_import_operator,
)
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.organization.staffing.accounts import connected_accounts, update_accounts
from saanphaen.workflows.organization.staffing.judgement import RegisterRow, Term, judge
from saanphaen.workflows.organization.staffing.preview import KeptDryRun, register_differences
from saanphaen.workflows.organization.staffing.rules import StaffingRules
from saanphaen.workflows.organization.staffing.undo_dependencies import staff_dependencies
from saanphaen.workflows.organization.staffing.undo_record import written_rows
from saanphaen.workflows.organization.structure.office_listener import announce_offices
from saanphaen.workflows.organization.units import get_unit, invalidate_name_caches

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class UndoStaffImport(UndoImport):
    """Cancel the imported appointments, resume the ended ones, and restore dates, names and email addresses."""

    kind: ClassVar[str] = "undo_staff_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.STAFF,)
    covers: ClassVar[tuple[str, ...]] = ("appoint", "dismiss", "acting_order", "account_access")
    is_bulk: ClassVar[bool] = True

    # These are not stored with the command. A record is kept under the JSON that it was parsed from.
    _records: dict[str | None, Any] = field(default_factory=dict, init=False, repr=False, compare=False)
    # The rows of each import that a transaction has locked to check them.
    _checked_rows: dict[tuple[Session, int], dict[RegisterRow, WrittenRow]] = field(
        default_factory=dict, init=False, repr=False, compare=False
    )
    _dry_run: KeptDryRun = field(default_factory=KeptDryRun, init=False, repr=False, compare=False)

    @override
    def authorize(self, uow: UnitOfWork, stored_import: StoredImport, /) -> None:
        uow.session.get_one(Unit, stored_import.scope, with_for_update=True)
        if uow.actor is not SYSTEM:
            rules = StaffingRules(uow)
            rules.require(rules.heads_unit(stored_import.scope))
            record = self._record_of(stored_import)
            keys = [row.key for row in record.rows if row.table == PositionAppointment.__tablename__]
            positions = select(PositionAppointment.position).where(PositionAppointment.id.in_(keys)).distinct()
            rules.require(*map(rules.may_staff, uow.session.scalars(positions).all()))

    @override
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        return self.assess(uow)[0]

    @override
    def assess(self, uow: UnitOfWork, /) -> tuple[Sequence[str], Callable[[], Sequence[ApprovalDifference]]]:
        change = self._dry_run.try_change(uow, self.apply, self.load_import(uow).undo)
        return judge(uow, change), lambda: register_differences(uow, change)

    @override
    def dependencies(self, uow: UnitOfWork, stored_import: StoredImport, /) -> Iterable[Dependency]:
        record = self._record_of(stored_import)
        if not record.rows:
            raise NothingToUndo
        rows = self._checked_rows[uow.session, stored_import.id] = written_rows(uow.session, record)
        return staff_dependencies(uow, stored_import, record, rows)

    @override
    def written_items(self, uow: UnitOfWork, stored_import: StoredImport, /) -> dict[str, str]:
        terms = [row for row in self._imported_rows(uow, stored_import) if isinstance(row, PositionAppointment)]
        names = {person.id: person.name for person in get_people(uow.session, {row.person_id for row in terms})}
        return {str(row.id): names[row.person_id] for row in terms}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        return self.assess(uow)[1]()

    @override
    def reverse(self, uow: UnitOfWork, stored_import: StoredImport, /) -> None:
        session = uow.session
        rows = self._imported_rows(uow, stored_import)
        enforce_two_person_rule(session, uow.actor, "appoint", "dismiss")
        with logging_in_bulk(session):
            for row, written in rows.items():
                if written.before:
                    _restore(uow, row, written.before)
                else:
                    _remove(uow, row)
        resumed = [
            row
            for row, written in rows.items()
            if isinstance(row, PositionAppointment) and {"valid_from", "valid_to"} & written.before.keys()
        ]
        require_unused(_conflicts(uow, resumed))
        if _keys_with_changed(rows, "name_th"):
            invalidate_name_caches(session)
        announce_offices(uow, stored_import.scope, *(row.code for row in rows if isinstance(row, Unit)))
        if accounts := connected_accounts(session):
            accounts.revoke_links(
                uow, [row.id for row, written in rows.items() if isinstance(row, Person) and not written.before]
            )
        update_accounts(uow, renamed=_keys_with_changed(rows, "name"), readdressed=_keys_with_changed(rows, "email"))
        # This comes last, because the accounts ask whether the address that they lose was unchecked.
        for row, written in rows.items():
            if isinstance(row, Person) and "email" in written.before:
                row.email_supplied_by = written.before.get("email_supplied_by", "")
        if self.operator:
            record_import_operator(session, stored_import.scope, self.operator, actor=uow.actor, now=uow.now)

    def _imported_rows(self, uow: UnitOfWork, stored_import: StoredImport) -> dict[RegisterRow, WrittenRow]:
        record = self._record_of(stored_import)
        return self._checked_rows.get((uow.session, stored_import.id)) or written_rows(uow.session, record)

    def _record_of(self, stored_import: StoredImport) -> StaffRecord:
        require_undoable(stored_import)
        if stored_import.undo not in self._records:
            self._records[stored_import.undo] = load_undo_record(stored_import, StaffRecord)
        record: StaffRecord = self._records[stored_import.undo]
        return record


def _keys_with_changed(rows: Mapping[RegisterRow, WrittenRow], column: str) -> list[str]:
    return [written.key for written in rows.values() if column in written.before]


def _correct(uow: UnitOfWork, row: Unit | Person | PositionAppointment, values: Mapping[str, object]) -> None:
    stage_corrections(
        uow.session, row, values, reason=UNDO_REASON, actor=uow.actor, now=uow.now, from_staff_import=True
    )


def _remove(uow: UnitOfWork, row: RegisterRow) -> None:
    """Retire a row that the import added: close the office, mark the person as left, or cancel the term."""
    if isinstance(row, Unit):
        _correct(uow, row, {"closed_at": uow.now})
    elif isinstance(row, Person):
        row.left_at = uow.now
        row.email = None
        row.email_supplied_by = ""
    else:
        end_term(row, row.valid_from, UNDO_REASON, uow.actor, now=uow.now)


def _restore(uow: UnitOfWork, row: RegisterRow, before: Mapping[str, Any]) -> None:
    if not isinstance(row, Term):
        _correct(uow, row, {column: value for column, value in before.items() if column != "email_supplied_by"})
        return
    if isinstance(row, PositionAppointment) and "title" in before:
        _correct(uow, row, {"title": before["title"]})
    change_kind = TermChangeKind.TAKEN_BACK if "valid_to" in before else TermChangeKind.SUBSTITUTE
    change_kind = TermChangeKind.DAYS if "valid_from" in before else change_kind
    with logging_term_change(row, change_kind, reason=UNDO_REASON, actor=uow.actor, now=uow.now):
        for column in sorted(before):  # ended_at resets ended_request_id, so it comes first
            setattr(row, column, before[column])
    if isinstance(row, Absence):
        row.handed_at = row.returned_at = None  # Its tasks move again.
    elif "valid_to" in before:
        row.settled_at = None


def _conflicts(uow: UnitOfWork, resumed: Sequence[PositionAppointment]) -> Iterator[Dependency]:
    """Yield a dependency for each resumed appointment whose position is now taken or whose office has closed."""
    for row in resumed:
        try:
            check_position_free(
                uow.session,
                ProposedAppointment(row.person_id, row.position, row.valid_from, row.valid_to),
                appointment_id=row.id,
                now=uow.now,
            )
        except PositionTaken as error:
            yield Dependency(Use.APPOINTED, get_person(uow.session, str(error.facts["by"])).name)
        except OfficeRefused:
            yield Dependency(Use.EDITED, get_unit(uow.session, split_group(row.position)[1]).name_th)
