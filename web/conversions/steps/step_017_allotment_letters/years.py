"""Converts the allotments of one year, and asks its planners to confirm what the conversion had to infer."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.web.conversions.changed_figures import ask_to_review, changed_figures
from saanphaen.web.conversions.conversion import Installation
from saanphaen.web.conversions.steps.step_017_allotment_letters.differences import Entry, infer_letters
from saanphaen.web.conversions.steps.step_017_allotment_letters.former_rule import former_position
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.balances.letters import inferred_minus_lines
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.follow_up import is_closed, lock_year_process
from saanphaen.workflows.budget.ledger.lines import assigned_lines, statement_is_valid
from saanphaen.workflows.budget.ledger.models import LedgerStatement
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, append_lines
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.calendar import day_of


def years_with_allotments(read: UnitOfWork) -> Iterable[int]:
    """Return the IDs of the years that have a valid allotment."""
    query = select(LedgerStatement.year_id).filter_by(kind=StatementKind.ALLOTMENT)
    return read.session.scalars(query.where(statement_is_valid()))


def convert_year(uow: UnitOfWork, year_id: int, _installation: Installation) -> None:
    """Convert a year. Its planners get a task if a figure has changed, or if it is open and has minus lines."""
    with uow.as_system():
        lock_year_process(uow, year_id)
        year = lock_year(uow, year_id)
        former = convert_allotments(uow, year_id)
        current = load_year_position(uow.session, year_id)
        changes = changed_figures(former.projects, current.projects) if former else {}
        if changes or (inferred_minus_lines(current) and not is_closed(year, current, day_of(uow.now))):
            ask_to_review(uow, year, changes)


def convert_allotments(uow: UnitOfWork, year_id: int) -> YearPosition | None:
    """Store the letters of a locked year, and return its position before. Do nothing if it already has letters."""
    query = select(LedgerStatement, statement_is_valid()).filter_by(year_id=year_id, kind=StatementKind.ALLOTMENT)
    rows = uow.session.execute(query.order_by(LedgerStatement.as_of, LedgerStatement.id)).all()
    valid = [statement for statement, is_valid in rows if is_valid]
    if not valid or any(statement.is_letter for statement, _is_valid in rows):
        return None
    former = former_position(uow.session, year_id)
    lines = assigned_lines(uow.session, valid)
    entries: list[Entry] = []
    for statement in valid:
        # A letter of a file's day would count as included in the file, so such an entry stays a total too.
        is_on_day_of_total = any(entry.stays_total and entry.statement.as_of == statement.as_of for entry in entries)
        entries.append(Entry(statement, lines[statement.id], is_on_day_of_total or _is_from_file(uow, statement)))
    for entry, letter_lines in infer_letters(entries, former):
        _store_letter(uow, entry, letter_lines)
    return former


def _is_from_file(uow: UnitOfWork, statement: LedgerStatement) -> bool:
    """Return whether a statement was imported, or corrects one that was."""
    while statement.supersedes_id:
        statement = uow.session.get_one(LedgerStatement, statement.supersedes_id)
    return bool(statement.file_name or statement.file_sha256)


def _store_letter(uow: UnitOfWork, entry: Entry, lines: Sequence[NewLine]) -> None:
    """Store a letter under the number, date and author of its entry, which it replaces unless that stays a total."""
    source = entry.statement
    names = ("year_id", "kind", "as_of", "reference", "recorded_by", "capacity", "recorded_at")
    new = NewStatement(StatementKind.ALLOTMENT, source.as_of, lines, is_partial=True)
    letter = LedgerStatement(
        **{name: getattr(source, name) for name in names},
        file_name="",
        file_sha256="",
        sha256=new.sha256,
        total=sum(line.amount for line in lines),
        supersedes_id=None if entry.stays_total else source.id,
        is_partial=True,
        is_inferred=True,
    )
    append_lines(uow, letter, lines)
