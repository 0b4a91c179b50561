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
        session, done = uow.session, record_of(stored, SheetRecord)
        if not (done.projects or done.statements or done.reports):
            raise NothingToUndo
        targets = Targets(session, done.year_id)
        own = session.scalars(select(Statement).where(Statement.id.in_(done.statements), is_valid())).all()
        later = {kind: one for kind, one in targets.position.statements.items() if one not in own}
        if any(one.kind in later for one in own):  # The later statement can repeat its lines.
            return [Dependency(Use.EDITED, stored.name)]
        funded = {key for kind in later for line in targets.position.lines[kind] for key in line.portions}
        used = {one.project.id for one in targets.by_key.values() if any(its.id in funded for its in one.activities)}
        reported = select(Report.project_id).where(in_force([done.year_id]), Report.id.not_in(done.reports))
        used |= {*session.scalars(reported), *(one.id for one in targets.projects if one.amended)}
        used &= set(done.projects)
        with dry_run(uow), keeping_funds(uow, done.year_id):  # This refuses before the user confirms.
            session.add_all(Withdrawal(**stamp(uow, done.year_id), statement_id=one.id, reason="") for one in own)
        return [Dependency(Use.EDITED, session.get_one(YearProject, key).name) for key in sorted(used)]

    @override
    def written_items(self, _uow: UnitOfWork, _stored: StoredImport, /) -> dict[str, str]:
        return {}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[Difference]:
        return [Difference((text(self.stored(uow).name),), label("added"), label("withdrawn"))]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        done = record_of(stored, SheetRecord)
        for statement_id in reversed(done.statements):
            withdraw_statement(uow, done.year_id, statement_id, UNDO_REASON)
        if added := set(done.projects):
            kept = (one for one in Targets(uow.session, done.year_id).projects if one.id not in added)
            year = open_year(uow, *split_scope(stored.scope), [row_of(uow.session, one) for one in kept])
            stop_if_unused(uow, year, UNDO_REASON)
            if not uow.session.scalar(select(BudgetYear.id).filter_by(id=year.id).where(is_in_use())):
                withdraw_year(uow, year.id)
        withdraw_reports(uow, done.year_id, done.reports)
