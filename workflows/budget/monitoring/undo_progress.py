"""Undoes the import of a progress sheet, including the registration of its projects.

A statement is the list of budget or spending lines that the import added to the ledger. A dependency is a later use of
the imported data, which prevents the undo.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.balances.known_lines import current_lines
from saanphaen.workflows.budget.ledger.follow_up import stop_if_unused
from saanphaen.workflows.budget.ledger.lines import (
    statement_is_valid,
    statements_in_force,
    year_is_in_use,
)
from saanphaen.workflows.budget.ledger.models import (
    BudgetYear,
    LedgerRecord,
    LedgerStatement,
    YearActivity,
    YearProject,
)
from saanphaen.workflows.budget.ledger.statements import funds_in_use_without, withdraw_statement
from saanphaen.workflows.budget.ledger.states import ProjectState, StatementKind
from saanphaen.workflows.budget.ledger.withdrawing import withdrawing
from saanphaen.workflows.budget.ledger.years import open_year
from saanphaen.workflows.budget.monitoring.progress_sheet.imports import SheetRecord, lock_scope, split_scope
from saanphaen.workflows.budget.monitoring.releases.commands import unpublish_year_progress
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import withdraw_reports
from saanphaen.workflows.budget.monitoring.reports.status import reports_in_force
from saanphaen.workflows.core.errors import ensure_possible
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import UNDO_REASON, Dependency, NothingToUndo, Use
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
        imported = session.scalars(
            select(LedgerStatement).where(LedgerStatement.id.in_(record.statements), statement_is_valid())
        ).all()
        in_force = statements_in_force(session, [record.year_id])
        # A later complete statement may repeat the imported lines.
        if any(statement not in in_force for statement in imported):
            return [Dependency(Use.EDITED, stored.name)]
        used = _projects_in_use(session, record, [statement for statement in in_force if statement not in imported])
        for statement in (statement for statement in imported if statement.kind != StatementKind.SPENDING):
            position = load_year_position(session, record.year_id)
            ensure_possible(funds_in_use_without(session, position, statement))  # Before the user confirms.
        return [Dependency(Use.EDITED, session.get_one(YearProject, key).name) for key in sorted(used)]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        record = load_undo_record(stored, SheetRecord)
        reason = self.reason or UNDO_REASON
        with withdrawing(uow, imported_records(uow.session, record), reason, self.wrong_repeats):
            for statement_id in reversed(record.statements):
                withdraw_statement(uow, record.year_id, statement_id, reason)
            withdraw_reports(uow, record.year_id, record.reports, reason)
        if record.projects:
            added = uow.session.scalars(select(YearProject.uid).where(YearProject.id.in_(record.projects))).all()
            year = open_year(uow, *split_scope(stored.scope), [], replaces=added)
            stop_if_unused(uow, year, UNDO_REASON)
            if not uow.session.scalar(select(BudgetYear.id).filter_by(id=year.id).where(year_is_in_use())):
                unpublish_year_progress(uow, year.id)


def _projects_in_use(session: Session, record: SheetRecord, other_statements: Sequence[LedgerStatement]) -> set[int]:
    """Return the ids of the added projects that have since got other lines, reports, changes or contracts."""
    if not record.projects:
        return set()
    position = load_year_position(session, record.year_id)
    others = current_lines(session, other_statements)
    funded = {key for lines in others.values() for line in lines for key in line.portions}
    in_force = select(YearProject.id).filter_by(year_id=record.year_id).where(YearProject.state != ProjectState.DROPPED)
    activities = in_force.add_columns(YearActivity.id).join(YearActivity).where(YearActivity.state == YearProject.state)
    used = {project_id for project_id, activity_id in session.execute(activities) if activity_id in funded}
    reported = select(ProgressReport.project_id).where(
        reports_in_force([record.year_id]), ProgressReport.id.not_in(record.reports)
    )
    used |= {*session.scalars(reported), *session.scalars(in_force.where(YearProject.amended))}
    used |= {
        key
        for key in record.projects
        if any(contract.project_id == key for contract in position.contracts.in_force(key))
    }
    return used.intersection(record.projects)


def imported_records(session: Session, record: SheetRecord) -> list[LedgerRecord]:
    """Return the statements and reports of an import that are in force."""
    statements = select(LedgerStatement).where(LedgerStatement.id.in_(record.statements), statement_is_valid())
    reports = select(ProgressReport).where(ProgressReport.id.in_(record.reports), reports_in_force([record.year_id]))
    return [*session.scalars(statements), *session.scalars(reports)]
