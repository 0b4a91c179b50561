"""Spares a transaction from reading the same statements' lines for each position that it derives."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session, SessionTransaction

from saanphaen.workflows.budget.ledger.lines import AssignedLine, assigned_lines
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Share, StatementLine
from saanphaen.workflows.core.database.read_cache import is_reading

_KNOWN: Final = "known_statement_lines"


class _KnownLines(NamedTuple):
    lines: list[AssignedLine]
    last_share_id: int  # The newest share of the statement's year when the lines were read.
    savepoint: SessionTransaction | None


def still_stands(savepoint: SessionTransaction | None) -> bool:
    """Return whether nothing can have been rolled back that was read in this savepoint, or outside any."""
    return savepoint is None or savepoint.is_active


def current_lines(session: Session, statements: Sequence[LedgerStatement]) -> dict[int, list[AssignedLine]]:
    """Return `assigned_lines`, and read only those that are new to the transaction or whose shares may have changed."""
    if is_reading(session) or not statements:
        return assigned_lines(session, statements)
    session.flush()
    known: dict[int, _KnownLines] = session.info.setdefault(_KNOWN, {})
    newest = select(LedgerStatement.year_id, StatementLine.statement_id, func.max(Share.id))
    newest = newest.join_from(Share, StatementLine).join(
        LedgerStatement, LedgerStatement.id == StatementLine.statement_id
    )
    newest = newest.where(Share.year_id.in_({statement.year_id for statement in statements}))
    of_statement: dict[int, int] = {}
    of_year: dict[int, int] = {}
    for year_id, statement_id, share_id in session.execute(newest.group_by(*newest.selected_columns[:2])):
        of_statement[statement_id] = share_id
        of_year[year_id] = max(share_id, of_year.get(year_id, 0))

    def is_current(statement: LedgerStatement) -> bool:
        if (entry := known.get(statement.id)) is None or not still_stands(entry.savepoint):
            return False
        # A line without confirmed shares inherits them, so the shares of any statement can change it.
        inherits = not all(assigned.version for assigned in entry.lines)
        newest_id = of_year.get(statement.year_id, 0) if inherits else of_statement.get(statement.id, 0)
        return newest_id <= entry.last_share_id

    if outdated := [statement for statement in statements if not is_current(statement)]:
        lines = assigned_lines(session, outdated)
        savepoint = session.get_nested_transaction()
        known |= {row.id: _KnownLines(lines[row.id], of_year.get(row.year_id, 0), savepoint) for row in outdated}
    return {statement.id: known[statement.id].lines for statement in statements}
