"""Imports the budget bill, the budget act or an allotment from a file into the ledger.

The file becomes a statement, which is a dated list of budget lines. Each line is paired with the same line of an
earlier statement, so that it inherits that line's division among activities (its shares). The `scope` of the stored
import is the budget year's id.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.balances.letters import allotted_lines, line_totals
from saanphaen.workflows.budget.ledger.command_support import writable_year
from saanphaen.workflows.budget.ledger.lines import current_statements, load_statement_lines, statement_is_valid
from saanphaen.workflows.budget.ledger.matching.pairing import assign_pairing_keys
from saanphaen.workflows.budget.ledger.models import LedgerStatement, StatementLine
from saanphaen.workflows.budget.ledger.statements import (
    NewLine,
    NewStatement,
    earliest_statement_day,
    find_duplicate_statement,
    record_statement,
)
from saanphaen.workflows.budget.ledger.states import Expense, StatementKind
from saanphaen.workflows.budget.ledger.typed.manual_entry import record_typed_statement
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.budget_names import CAPITAL, CATEGORIES
from saanphaen.workflows.imports.readers.cells.editing import values_at, with_values
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.interpretation.model import StatedDate
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import BudgetLine, read_budget
from saanphaen.workflows.imports.readers.masking import mask_cells
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.readers.vocabulary.budget_headings import CODE, TABLE_KIND
from saanphaen.workflows.imports.reading import TableReader
from saanphaen.workflows.imports.store import ParsedFile, mark_applied, options_of, require_ready

STAGES: Final = (StatementKind.BILL, StatementKind.ACT, StatementKind.ALLOTMENT)
# Matches "N items in total" in a line that bundles several works.
_ITEM_COUNT: Final = re.compile(r"รวม ?(\d{1,4}) ?รายการ")
_EXPENSES: Final = dict.fromkeys(CATEGORIES, Expense.CURRENT) | {CAPITAL: Expense.CAPITAL}


@dataclass(frozen=True, slots=True)
class BudgetFile:
    """The parsed content of a budget file, as an import stores it."""

    lines: Sequence[BudgetLine]
    findings: Sequence[ReaderFinding]
    unreadable_lines: Sequence[BudgetLine] = ()
    dates: Sequence[StatedDate] = ()


@dataclass(frozen=True, slots=True)
class StatementRecord:
    """The statement that an import added, if any, and the letter that explains the file's falls."""

    statement_id: int | None
    letter_id: int | None = None


class BudgetReader(TableReader):
    """Reads a file for one unit and fiscal year (B.E.)."""

    kinds = (ImportKind.BUDGET.value,)

    def __init__(self, unit: str, fiscal_year: int, stage: str) -> None:
        self._unit = unit
        self._year = to_common_year(fiscal_year)
        self.options = {"stage": stage}

    @override
    def read(self, opened: OpenedFile, _kind: str, choices: Choices, /) -> ParsedFile:
        reading = read_budget(opened, province=self._unit, fiscal_year=self._year, choices=choices)
        content = dump(
            BudgetFile(reading.lines, reading.findings, reading.unreadable_lines, reading.interpretation.dates)
        )
        return ParsedFile(content, reading.interpretation, self.mask(opened, choices), rows=len(reading.lines))

    @override
    def mask(self, opened: OpenedFile, _choices: Choices, /) -> OpenedFile:
        return mask_except_codes(opened, TABLE_KIND)


def mask_except_codes(opened: OpenedFile, kind: TableKind) -> OpenedFile:
    """Mask personal data in a file, except in budget codes, which can look like personal numbers."""
    sheets = []
    for sheet, masked in zip(opened.sheets, mask_cells(opened).sheets, strict=True):
        tables = kind.detect(sheet)
        codes = [
            (row.number, column_index)
            for table in tables
            for column_index in table.columns_with_field(CODE)
            for row in table.rows
        ]
        sheets.append(with_values(masked, values_at(sheet, codes)))
    return replace(opened, sheets=sheets)


def load_budget_file(stored: StoredImport) -> BudgetFile:
    """Return the lines and findings of an import."""
    return _parsed_file(stored.content)


@lru_cache(maxsize=1)  # One request asks for the same file several times.
def _parsed_file(content: str) -> BudgetFile:
    return build(parse(content), BudgetFile)


def stage_of(stored: StoredImport) -> StatementKind:
    """Return the kind of statement that the file was uploaded as: a bill, an act or an allotment."""
    return StatementKind(options_of(stored)["stage"])


def stage_statements(session: Session, year_id: int) -> list[LedgerStatement]:
    """Return a year's valid bill, act and allotments in that order."""
    query = select(LedgerStatement).where(
        LedgerStatement.year_id == year_id, LedgerStatement.kind.in_(STAGES), statement_is_valid()
    )
    return sorted(
        session.scalars(query),
        key=lambda statement: (STAGES.index(StatementKind(statement.kind)), statement.as_of, statement.id),
    )


def related_statements(session: Session, year_id: int, stage: StatementKind) -> list[LedgerStatement]:
    """Return the current statements to pair lines with: the same stage first, then earlier stages, then others."""
    current = current_statements(session, [year_id])[year_id]
    order = dict.fromkeys([*STAGES[STAGES.index(stage) :: -1], *STAGES, StatementKind.REGISTERED])
    return [current[kind] for kind in order if kind in current]


def total_lines(session: Session, statement: LedgerStatement) -> list[StatementLine]:
    """Return the lines of a statement. For a valid letter, return all that was allotted up to it."""
    if not statement.is_letter:
        return [assigned.line for assigned in load_statement_lines(session, statement)]
    allotments = load_year_position(session, statement.year_id).allotments
    count = [allotment.statement for allotment in allotments].index(statement) + 1
    return [total.line for total in line_totals(allotted_lines(allotments[:count]))]


def latest_totals(session: Session, year_id: int, stage: StatementKind) -> LedgerStatement | None:
    """Return the latest valid statement of a stage that lists the whole year, which a letter does not."""
    query = select(LedgerStatement).filter_by(year_id=year_id, kind=stage, is_partial=False).where(statement_is_valid())
    return session.scalar(query.order_by(LedgerStatement.as_of.desc(), LedgerStatement.id.desc()).limit(1))


def paired_lines(session: Session, stored: StoredImport, statements: Sequence[LedgerStatement]) -> list[NewLine]:
    """Return the file's lines with the keys through which they inherit confirmed shares.

    A row with an unreadable amount keeps its lines from the current statement of the same stage.
    """
    file = load_budget_file(stored)
    earlier = (total_lines(session, statement) for statement in statements)
    lines = assign_pairing_keys([_new_line(line) for line in file.lines], earlier)
    if file.unreadable_lines and statements and statements[0].kind == stage_of(stored):
        lines += _kept_lines(session, statements[0], file.unreadable_lines, {line.key for line in lines})
    return lines


def _kept_lines(
    session: Session, statement: LedgerStatement, unreadable: Sequence[BudgetLine], used_keys: Collection[str]
) -> list[NewLine]:
    """Return copies of a statement's unused lines that have the code or the text of an unreadable row."""
    unused = [line for line in total_lines(session, statement) if line.key not in used_keys]
    keys = {line.key for line in assign_pairing_keys([_new_line(line) for line in unreadable], [unused])}
    names = {(line.project, line.text) for line in unreadable}  # A row has a line for each of its money columns.
    return [
        NewLine(
            line.text,
            line.amount,
            umbrella=line.umbrella,
            category=line.category,
            code=line.code,
            item_count=line.item_count,
            expense=Expense(line.expense) if line.expense else None,
            key=line.key,
        )
        for line in unused
        if line.key in keys or (line.umbrella, line.text) in names
    ]


def is_kept_as_history(session: Session, stored: StoredImport, as_of: dt.date) -> bool:
    """Return whether a file of this date would not count, because a newer document of its stage does."""
    stage = stage_of(stored)
    latest = latest_totals(session, int(stored.scope), stage)
    if latest is None or latest.as_of <= as_of:
        return False
    related = related_statements(session, int(stored.scope), stage)
    return _replaced_statement(related, NewStatement(stage, as_of, paired_lines(session, stored, related))) is None


def _replaced_statement(related: Sequence[LedgerStatement], new: NewStatement) -> LedgerStatement | None:
    """Return the current bill or act, unless it is newer and has other lines. The same lines correct its date."""
    current = next((other for other in related if other.kind == new.kind), None)
    if current is None or new.kind is StatementKind.ALLOTMENT:
        return None
    return current if current.as_of <= new.as_of or current.sha256 == new.sha256 else None


def prepare_statement(session: Session, stored: StoredImport, as_of: dt.date, reference: str = "") -> NewStatement:
    """Pair a file's lines with the ledger's, without writing. The result holds while the year's revision does."""
    year_id = int(stored.scope)
    stage = stage_of(stored)
    lines = paired_lines(session, stored, related_statements(session, year_id, stage))
    if stage is StatementKind.ALLOTMENT:
        lines = _divided_like_letters(session, year_id, lines)
    return NewStatement(stage, as_of, lines, reference, stored.name, stored.sha256 or "")


def apply_statement(
    uow: UnitOfWork, stored: StoredImport, new_statement: NewStatement, *, letter: NewStatement | None = None
) -> None:
    """Record a prepared file, unless the ledger has the same lines under this date. A bill or act can replace another.

    A file of allotments returns no money. `letter` says why its totals have fallen, and is recorded with it.
    """
    session = uow.session
    year_id = int(stored.scope)
    year = writable_year(uow, year_id)
    require_ready(stored)
    today = day_of(uow.now)
    earliest = earliest_statement_day(new_statement.kind, year.fiscal_year, today)
    ensure_recorded_date(new_statement.as_of, today, earliest, field="as_of")
    related = related_statements(session, year_id, new_statement.kind)
    letter_id = record_typed_statement(uow, year_id, letter).statement.id if letter else None
    replaced = _replaced_statement(related, new_statement)
    if replaced and not find_duplicate_statement(session, year_id, new_statement):
        new_statement = replace(new_statement, supersedes_id=replaced.id)
        if replaced.sha256 == new_statement.sha256:  # A corrected date keeps the document's number.
            new_statement = replace(new_statement, reference=new_statement.reference or replaced.reference)
    statement, created = record_statement(uow, year_id, new_statement)
    outcome = {"created": created or letter is not None, "lines": len(new_statement.lines), "total": statement.total}
    mark_applied(stored, outcome=outcome, rejected=dump(replace(load_budget_file(stored), lines=())), now=uow.now)
    stored.undo = dump(StatementRecord(statement.id if created else None, letter_id))


def _divided_like_letters(session: Session, year_id: int, lines: Sequence[NewLine]) -> list[NewLine]:
    """Give a shared line the shares that its letters add up to, if the file states the same total."""
    allotted = allotted_lines(load_year_position(session, year_id).allotments)
    divided_keys = {assigned.line.key for assigned in allotted if assigned.line.meaning and assigned.version}
    shares = {
        (total.line.key, total.line.amount): total.shares
        for total in line_totals(allotted)
        if total.line.key in divided_keys and len(total.shares) > 1 and not total.remainder
    }
    return [replace(line, shares=shares.get((line.key, line.amount), line.shares)) for line in lines]


def _new_line(line: BudgetLine) -> NewLine:
    count = _ITEM_COUNT.search(line.text)
    return NewLine(
        line.text,
        line.amount,
        umbrella=line.project,
        category=line.category,
        code=line.code,
        item_count=int(count[1]) if count else None,
        expense=_EXPENSES.get(line.category),
    )
