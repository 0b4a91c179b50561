"""Undoes the import of a stakeholder list, unless its entries have been edited or used since.

The undo record lists each written entry with its earlier values in `before`, which is empty for an added office.
`stored.scope` is the code of the province or cluster.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import ClassVar

from sqlalchemy import delete, select
from typing_extensions import override

from saanphaen.engine import Base, UnitOfWork
from saanphaen.workflows.core.places.geography import cluster_of
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import UNDO_REASON, Dependency, NothingToUndo, Use
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, text
from saanphaen.workflows.organization.approvals.undo import UndoImport, load_undo_record, undo_label_cell
from saanphaen.workflows.organization.models import ActingOrder, Position, PositionAppointment, Unit
from saanphaen.workflows.organization.positions.corrections import stage_corrections
from saanphaen.workflows.organization.staffing.undo_dependencies import used_offices
from saanphaen.workflows.organization.structure.office_listener import announce_offices
from saanphaen.workflows.organization.structure.undone_imports import is_undone_term
from saanphaen.workflows.participation.stakeholders.commands import entry_version
from saanphaen.workflows.participation.stakeholders.imports import ListRecord, locked_registers
from saanphaen.workflows.participation.stakeholders.models import Profile
from saanphaen.workflows.participation.stakeholders.queries import stakeholders_by_code
from saanphaen.workflows.plans.models import Consultation, Document, Invitation


@dataclass(frozen=True, slots=True)
class UndoStakeholderImport(UndoImport):
    """Close the added offices and restore the changed entries."""

    kind: ClassVar[str] = "undo_stakeholder_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.STAKEHOLDERS,)

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        locked_registers(uow, stored.scope)

    @override
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        written = load_undo_record(stored, ListRecord).entries
        if not written:
            raise NothingToUndo
        present = stakeholders_by_code(uow.session, [entry.code for entry in written])
        added = {entry.code for entry in written if not entry.before}
        uses = [(Use.EDITED, entry.code) for entry in written if entry_version(present[entry.code]) != entry.version]
        for province in sorted({present[code].province for code in added}):
            offices = {code for code in added if present[code].province == province}
            uses += used_offices(uow, province, offices)
            uses += ((Use.TAKES_PART, code) for code in _offices_in_use(uow, stored, province, offices))
        return [Dependency(use, present[code].name) for use, code in uses]

    @override
    def written_items(self, uow: UnitOfWork, stored: StoredImport, /) -> dict[str, str]:
        codes = [entry.code for entry in load_undo_record(stored, ListRecord).entries]
        return {code: entry.name for code, entry in stakeholders_by_code(uow.session, codes).items()}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        stored = self.load_import(uow)
        names = self.written_items(uow, stored)
        return [
            ApprovalDifference(
                (text(names[entry.code]),),
                undo_label_cell("changed" if entry.before else "added"),
                undo_label_cell("restored" if entry.before else "unlisted"),
            )
            for entry in load_undo_record(stored, ListRecord).entries
        ]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        registers = locked_registers(uow, stored.scope)
        register_by_office = {code: register for register in registers for code in register.offices}
        written = load_undo_record(stored, ListRecord).entries
        for code, key in load_undo_record(stored, ListRecord).aliases:
            register_by_office[code].set_alias(uow.session, code, key, is_confirmed=False)
        for entry in written:
            register = register_by_office[entry.code]
            office = register.offices[entry.code]
            if entry.before:
                register.write(uow, office, entry.before, reason=UNDO_REASON)
            else:
                closing = {"closed_at": uow.now}
                stage_corrections(
                    uow.session,
                    office,
                    closing,
                    reason=UNDO_REASON,
                    actor=uow.actor,
                    now=uow.now,
                    from_staff_import=True,
                )
        uow.session.execute(
            delete(Profile).where(Profile.unit.in_([entry.code for entry in written if not entry.before]))
        )
        for register in registers:
            announce_offices(uow, register.province)


def _offices_in_use(uow: UnitOfWork, stored: StoredImport, province: str, codes: set[str]) -> Iterator[str]:
    """Yield the offices that have staff, were invited since the import, or appear in another feature's records."""
    session = uow.session
    positions = select(Position.unit).where(Position.unit.in_(codes))
    yield from session.scalars(positions.join(PositionAppointment).where(~is_undone_term()))
    yield from session.scalars(positions.join(ActingOrder))
    invited = (
        select(Invitation.name)
        .join(Consultation)
        .join(Document)
        .where(Document.unit.in_([province, cluster_of(province)]), Invitation.invited_at >= stored.applied_at)
    )
    yield from session.scalars(
        select(Unit.code).where(Unit.code.in_(codes), Unit.name_th.in_(invited) | Unit.owes_data)
    )
    for table in Base.metadata.tables.values():
        for key in table.foreign_keys:
            if key.target_fullname == "org_unit.code" and not table.name.startswith(("org_", "stakeholder_")):
                yield from session.scalars(select(key.parent).where(key.parent.in_(codes)).distinct())
