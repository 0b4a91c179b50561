"""Undoes the import of the Comptroller General's report."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from typing_extensions import override

from saanphaen.workflows.budget.monitoring.national.commands import lock_scope
from saanphaen.workflows.budget.monitoring.national.imports import ReportRecord
from saanphaen.workflows.budget.monitoring.national.models import SpendingReport
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import Dependency, NothingToUndo
from saanphaen.workflows.organization.approvals.undo import UndoByWithdrawal, load_undo_record

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class UndoSpendingImport(UndoByWithdrawal):
    """Withdraw the report with its targets, so that the previous one counts again."""

    kind: ClassVar[str] = "undo_spending_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.SPENDING,)

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        lock_scope(uow, stored.scope)

    @override
    def dependencies(self, _uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        if load_undo_record(stored, ReportRecord).report_id is None:
            raise NothingToUndo
        return []

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        uow.session.get_one(SpendingReport, load_undo_record(stored, ReportRecord).report_id).withdrawn_at = uow.now
