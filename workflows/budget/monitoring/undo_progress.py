"""Undoes the import of a progress sheet, including the registration of its projects."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from typing_extensions import override

from workflows.budget.ledger.command_support import keeping_funds, stamp
from workflows.budget.ledger.follow_up import stop_if_unused
from workflows.budget.ledger.lines import is_in_use, is_valid
from workflows.budget.ledger.models import BudgetYear, Statement, Withdrawal, YearProject
from workflows.budget.ledger.statements import withdraw_statement
from workflows.budget.ledger.years import open_year, row_of
from workflows.budget.monitoring.progress_sheet.imports import SheetRecord, lock_scope, split_scope
from workflows.budget.monitoring.progress_sheet.matching import Targets
from workflows.budget.monitoring.releases.commands import withdraw_year
from workflows.budget.monitoring.reports.models import Report
from workflows.budget.monitoring.reports.recording import withdraw_reports
from workflows.budget.monitoring.reports.status import in_force
from workflows.imports.models import ImportKind, StoredImport
from workflows.imports.undo import UNDO_REASON, Dependency, NothingToUndo, Use
from workflows.organization.approvals.differences import Difference, dry_run, text
from workflows.organization.approvals.undo import UndoImport, label, record_of

if TYPE_CHECKING:
    from engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class UndoProgressImport(UndoImport):
    """Withdraw the statements and reports, and drop the added projects."""

    kind: ClassVar[str] = "undo_progress_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.PROGRESS,)

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        lock_scope(uow, stored.scope)

    @override
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        session = uow.session
        record = record_of(stored, SheetRecord)
        if not (record.projects or record.statements or record.reports):
            raise NothingToUndo
        targets = Targets(session, record.year_id)
        imported = session.scalars(select(Statement).where(Statement.id.in_(record.statements), is_valid())).all()
        later = {
            kind: statement for kind, statement in targets.position.statements.items() if statement not in imported
        }
        # A later statement may repeat the imported lines.
        if any(statement.kind in later for statement in imported):
            return [Dependency(Use.EDITED, stored.name)]
        funded = {key for kind in later for line in targets.position.lines[kind] for key in line.portions}
        used = {
            target.project.id
            for target in targets.by_key.values()
            if any(activity.id in funded for activity in target.activities)
        }
        reported = select(Report.project_id).where(in_force([record.year_id]), Report.id.not_in(record.reports))
        used |= {*session.scalars(reported), *(project.id for project in targets.projects if project.amended)}
        used &= set(record.projects)
        with dry_run(uow), keeping_funds(uow, record.year_id):  # Raises `FundsInUse` before the user confirms.
            session.add_all(
                Withdrawal(**stamp(uow, record.year_id), statement_id=statement.id, reason="") for statement in imported
            )
        return [Dependency(Use.EDITED, session.get_one(YearProject, key).name) for key in sorted(used)]

    @override
    def written_items(self, _uow: UnitOfWork, _stored: StoredImport, /) -> dict[str, str]:
        return {}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[Difference]:
        return [Difference((text(self.stored(uow).name),), label("added"), label("withdrawn"))]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        record = record_of(stored, SheetRecord)
        for statement_id in reversed(record.statements):
            withdraw_statement(uow, record.year_id, statement_id, UNDO_REASON)
        if added := set(record.projects):
            remaining = (
                project for project in Targets(uow.session, record.year_id).projects if project.id not in added
            )
            year = open_year(uow, *split_scope(stored.scope), [row_of(uow.session, project) for project in remaining])
            stop_if_unused(uow, year, UNDO_REASON)
            if not uow.session.scalar(select(BudgetYear.id).filter_by(id=year.id).where(is_in_use())):
                withdraw_year(uow, year.id)
        withdraw_reports(uow, record.year_id, record.reports)
