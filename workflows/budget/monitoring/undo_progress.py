"""Undoes the import of a progress sheet, including the registration of its projects.

A statement is the list of budget or spending lines that the import added to the ledger. A dependency is a later use of
the imported data, which prevents the undo.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.budget.ledger.command_support import audit_columns, protect_funds_in_use
from saanphaen.workflows.budget.ledger.follow_up import stop_if_unused
from saanphaen.workflows.budget.ledger.lines import (
    assigned_lines,
    statement_is_valid,
    statements_in_force,
    year_is_in_use,
)
from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerRecord, LedgerStatement, Withdrawal, YearProject
from saanphaen.workflows.budget.ledger.statements import withdraw_statement
from saanphaen.workflows.budget.ledger.withdrawing import withdrawing
from saanphaen.workflows.budget.ledger.years import load_project_row, open_year
from saanphaen.workflows.budget.monitoring.progress_sheet.imports import SheetRecord, lock_scope, split_scope
from saanphaen.workflows.budget.monitoring.progress_sheet.matching import RowTargets
from saanphaen.workflows.budget.monitoring.releases.commands import unpublish_year_progress
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import withdraw_reports
from saanphaen.workflows.budget.monitoring.reports.status import reports_in_force
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import UNDO_REASON, Dependency, NothingToUndo, Use
from saanphaen.workflows.organization.approvals.differences import dry_run
from saanphaen.workflows.organization.approvals.undo import UndoByWithdrawal, load_undo_record

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class UndoProgressImport(UndoByWithdrawal):
    """Withdraw the statements and reports, and drop the added projects."""

    kind: ClassVar[str] = "undo_progress_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.PROGRESS,)

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        lock_scope(uow, stored.scope)

    @override
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        session = uow.session
        record = load_undo_record(stored, SheetRecord)
        if not (record.projects or record.statements or record.reports):
            raise NothingToUndo
        targets = RowTargets(session, record.year_id)
        imported = session.scalars(
            select(LedgerStatement).where(LedgerStatement.id.in_(record.statements), statement_is_valid())
        ).all()
        in_force = statements_in_force(session, [record.year_id])
        # A later complete statement may repeat the imported lines.
        if any(statement not in in_force for statement in imported):
            return [Dependency(Use.EDITED, stored.name)]
        others = assigned_lines(session, [statement for statement in in_force if statement not in imported])
        funded = {key for lines in others.values() for line in lines for key in line.portions}
        used = {
            target.project.id
            for target in targets.by_key.values()
            if any(activity.id in funded for activity in target.activities)
        }
        reported = select(ProgressReport.project_id).where(
            reports_in_force([record.year_id]), ProgressReport.id.not_in(record.reports)
        )
        used |= {*session.scalars(reported), *(project.id for project in targets.projects if project.amended)}
        used |= {
            key
            for key in record.projects
            if any(contract.project_id == key for contract in targets.balances.contracts.in_force(key))
        }
        used &= set(record.projects)
        with dry_run(uow), protect_funds_in_use(uow, record.year_id):  # Raises `FundsInUse` before the user confirms.
            session.add_all(
                Withdrawal(**audit_columns(uow, record.year_id), statement_id=statement.id, reason="")
                for statement in imported
            )
        return [Dependency(Use.EDITED, session.get_one(YearProject, key).name) for key in sorted(used)]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        record = load_undo_record(stored, SheetRecord)
        reason = self.reason or UNDO_REASON
        with withdrawing(uow, imported_records(uow.session, record), reason, self.wrong_repeats):
            for statement_id in reversed(record.statements):
                withdraw_statement(uow, record.year_id, statement_id, reason)
            withdraw_reports(uow, record.year_id, record.reports, reason)
        if added := set(record.projects):
            remaining = (
                project for project in RowTargets(uow.session, record.year_id).projects if project.id not in added
            )
            year = open_year(
                uow, *split_scope(stored.scope), [load_project_row(uow.session, project) for project in remaining]
            )
            stop_if_unused(uow, year, UNDO_REASON)
            if not uow.session.scalar(select(BudgetYear.id).filter_by(id=year.id).where(year_is_in_use())):
                unpublish_year_progress(uow, year.id)


def imported_records(session: Session, record: SheetRecord) -> list[LedgerRecord]:
    """Return the statements and reports of an import that are in force."""
    statements = select(LedgerStatement).where(LedgerStatement.id.in_(record.statements), statement_is_valid())
    reports = select(ProgressReport).where(ProgressReport.id.in_(record.reports), reports_in_force([record.year_id]))
    return [*session.scalars(statements), *session.scalars(reports)]
