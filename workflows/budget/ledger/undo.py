"""Undoes the import of a budget statement (a bill, an act or an allotment).

The ledger keeps the statement, marked as withdrawn. The `scope` of the stored import is the budget year's id.

The undo is refused if the statement's money is reserved or has been moved. Confirmed shares and added projects are kept
for a corrected file.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from typing_extensions import override

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.command_support import writable_year
from saanphaen.workflows.budget.ledger.follow_up import lock_year_process
from saanphaen.workflows.budget.ledger.imports import StatementRecord
from saanphaen.workflows.budget.ledger.lines import statement_is_valid
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Withdrawal
from saanphaen.workflows.budget.ledger.statements import funds_in_use_without, replacing_letter, withdraw_statement
from saanphaen.workflows.budget.ledger.withdrawing import withdrawing
from saanphaen.workflows.core.errors import ensure_possible
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import UNDO_REASON, Dependency, NothingToUndo, Use
from saanphaen.workflows.organization.approvals.undo import UndoByWithdrawal, load_undo_record

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class UndoBudgetImport(UndoByWithdrawal):
    """Withdraw the statement. The ledger refuses this if its money is reserved or has been moved."""

    kind: ClassVar[str] = "undo_budget_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.BUDGET,)

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        lock_year_process(uow, int(stored.scope))
        writable_year(uow, int(stored.scope))

    @override
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        valid = select(LedgerStatement.id).where(LedgerStatement.id == _statement_id(uow, stored), statement_is_valid())
        if not uow.session.scalar(valid):
            return [Dependency(Use.EDITED, stored.name)]
        statement = uow.session.get_one(LedgerStatement, _statement_id(uow, stored))
        position = load_year_position(uow.session, statement.year_id)
        ensure_possible(funds_in_use_without(uow.session, position, statement))  # Before the user confirms.
        return []

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        statement_ids = [_statement_id(uow, stored)]
        if letter_id := load_undo_record(stored, StatementRecord).letter_id:
            while correction := replacing_letter(uow.session, letter_id):
                letter_id = correction.id
            statement_ids.append(letter_id)
        reason = self.reason or UNDO_REASON
        with withdrawing(uow, [uow.session.get_one(LedgerStatement, key) for key in statement_ids], reason):
            for statement_id in statement_ids:
                withdraw_statement(uow, int(stored.scope), statement_id, reason)


def _statement_id(uow: UnitOfWork, stored: StoredImport) -> int:
    statement_id = load_undo_record(stored, StatementRecord).statement_id
    if statement_id is None or uow.session.scalar(select(Withdrawal.id).filter_by(statement_id=statement_id)):
        raise NothingToUndo
    return statement_id
