"""Reads statements and their lines, with the shares that each line has or inherits from a paired line.

A statement is a dated list of budget lines, such as the budget act. A share is the part of a line that a planner has
assigned to one activity. Lines of different statements are paired if they have the same `key`.
"""

from __future__ import annotations

from collections import defaultdict, namedtuple
from collections.abc import Collection, Mapping, Sequence
from functools import cache
from typing import Any, Final, NamedTuple, cast

from sqlalchemy import ColumnElement, CompoundSelect, Executable, Integer, Select, bindparam, exists, select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.budget.ledger.models import (
    BudgetYear,
    LedgerStatement,
    Share,
    StatementLine,
    Withdrawal,
    YearProject,
)
from saanphaen.workflows.budget.ledger.states import LineMeaning, ProjectState, StatementKind
from saanphaen.workflows.core.fiscal_years import fiscal_year_end

PlainLine: Final = cast("Any", namedtuple("PlainLine", StatementLine.__table__.columns.keys()))  # noqa: PYI024 (the table names the fields)
"""A line that belongs to no session, with the attributes of `StatementLine`."""


class Portion(NamedTuple):
    """An activity's part of a line. Only a line that an earlier release divided has `committed` and `paid`."""

    amount: int
    committed: int | None = None
    paid: int | None = None


class AssignedLine(NamedTuple):
    """A line with its shares by activity id."""

    line: StatementLine
    portions: Mapping[int, Portion]
    version: int  # The version of the line's own confirmed shares, or 0 if it has none.
    previous: Mapping[int, int]  # the shares of a paired line, even if they no longer fit
    is_project_row: bool = False  # Its spending counts undivided for its activities, which belong to one project.

    @property
    def shares(self) -> dict[int, int]:
        """The satang of each activity."""
        return {activity: portion.amount for activity, portion in self.portions.items()}

    @property
    def remainder(self) -> int:
        """The satang that belong to no activity yet."""
        remainder = self.line.amount
        for portion in self.portions.values():
            remainder -= portion.amount
        return remainder


class Allotment(NamedTuple):
    """An allotment letter or a file of totals, with its lines."""

    statement: LedgerStatement
    lines: Sequence[AssignedLine]


class AllotmentChange(NamedTuple):
    """What a letter or file added to an activity's allotment. A file's change has no meaning."""

    statement: LedgerStatement
    activity_id: int | None
    amount: int
    meaning: LineMeaning | None = None


class _Confirmation(NamedTuple):
    """The shares that a planner last confirmed for one line."""

    version: int
    line_amount: int
    portions: dict[int, Portion]
    is_of_letter: bool
    is_project_row: bool


@cache
def statement_is_valid() -> ColumnElement[bool]:
    """Return the condition for statements that are neither withdrawn nor superseded."""
    return _is_valid_despite(select(Withdrawal.statement_id))


def _is_valid_despite(withdrawn: Select[int] | CompoundSelect[int]) -> ColumnElement[bool]:
    later = aliased(LedgerStatement)
    # What a letter has replaced stays replaced, because withdrawing a letter must take all its amounts away.
    is_letter = (later.kind == StatementKind.ALLOTMENT) & later.is_partial
    superseded = exists().where(later.supersedes_id == LedgerStatement.id, is_letter | later.id.not_in(withdrawn))
    return LedgerStatement.id.not_in(withdrawn) & ~superseded


@cache
def year_is_in_use() -> ColumnElement[bool]:
    """Return the SQL condition that excludes years whose registration was undone.

    Such years stay in the database, because the ledger keeps their history.
    """
    projects = select(YearProject.id).where(YearProject.year_id == BudgetYear.id).correlate(BudgetYear)
    statements = (
        select(LedgerStatement.id)
        .where(LedgerStatement.year_id == BudgetYear.id, statement_is_valid())
        .correlate(BudgetYear)
    )
    # OFFSET makes PostgreSQL look up one project for each year instead of reading all projects.
    has_current_projects = projects.where(YearProject.state != ProjectState.DROPPED).offset(0).exists()
    return BudgetYear.document_id.is_not(None) | has_current_projects | statements.exists() | ~projects.exists()


@cache
def _valid_statements_query(*, omits_statement: bool) -> Select[LedgerStatement, int]:
    omitted = select(bindparam("without_statement", type_=Integer))
    is_valid = (
        _is_valid_despite(select(Withdrawal.statement_id).union(omitted)) if omits_statement else statement_is_valid()
    )
    query = select(LedgerStatement, BudgetYear.fiscal_year).join(BudgetYear)
    query = query.where(LedgerStatement.year_id.in_(bindparam("year_ids", expanding=True)), is_valid)
    return query.order_by(LedgerStatement.as_of.desc(), LedgerStatement.id.desc())


def statements_in_force(
    session: Session, year_ids: Collection[int], *, without_statement: int | None = None
) -> Sequence[LedgerStatement]:
    """Return each year's latest complete statement of each kind and all its partial ones, oldest first.

    A spending statement that was replaced after 30 September is included, because the year end rests on it.
    So are all allotment files, because each shows whether a total has fallen.
    The statement with the id `without_statement` counts as withdrawn.
    """
    replaced_kinds = set()
    statements = []
    query = _valid_statements_query(omits_statement=without_statement is not None)
    values = {"year_ids": list(year_ids), "without_statement": without_statement}
    for statement, fiscal_year in session.execute(query, values):
        if statement.is_partial or statement.kind == StatementKind.ALLOTMENT:
            statements.append(statement)
        elif (statement.year_id, statement.kind) not in replaced_kinds:
            statements.append(statement)
            if statement.kind != StatementKind.SPENDING or statement.as_of <= fiscal_year_end(fiscal_year):
                replaced_kinds.add((statement.year_id, statement.kind))
    return statements[::-1]


def current_statements(session: Session, year_ids: Collection[int]) -> dict[int, dict[str, LedgerStatement]]:
    """Return the latest valid statement of each kind, by year id and kind."""
    statements: dict[int, dict[str, LedgerStatement]] = {year_id: {} for year_id in year_ids}
    for statement in statements_in_force(session, year_ids):
        latest = statements[statement.year_id].get(statement.kind)
        is_in_file = statement.is_letter and latest and not latest.is_letter and latest.as_of == statement.as_of
        if not is_in_file:
            statements[statement.year_id][statement.kind] = statement
    return statements


def load_statement_lines(session: Session, statement: LedgerStatement) -> list[AssignedLine]:
    """Return the lines of a statement in their order."""
    return assigned_lines(session, [statement])[statement.id]


def assigned_lines(
    session: Session, statements: Sequence[LedgerStatement], *, keys: Collection[str] | None = None
) -> dict[int, list[AssignedLine]]:
    """Return the lines of several statements by statement id, in two queries. `keys` selects only some lines.

    The lines are plain tuples with the attributes of `StatementLine`, which load much faster than the model.
    """
    session.flush()
    years = {statement.id: statement.year_id for statement in statements}
    values = {"statements": list(years), "years": list(set(years.values())), "keys": list(keys or ())}
    by_key = keys is not None
    connection = session.connection()
    confirmed = _confirmations(connection.execute(_shares_query(by_key=by_key), values).all())
    lines_by_statement: dict[int, list[AssignedLine]] = {statement_id: [] for statement_id in years}
    for row in connection.execute(_lines_query(by_key=by_key), values).all():
        line = PlainLine(*row)
        lines_by_statement[line.statement_id].append(
            _resolve_shares(line, confirmed.get((years[line.statement_id], line.key), {}))
        )
    return lines_by_statement


def keys_of_activities(session: Session, year_id: int, activity_ids: Collection[int]) -> Sequence[str]:
    """Return the keys of the lines in which some activities have ever had a share."""
    shared = select(StatementLine.key).join(Share).where(Share.year_id == year_id, Share.activity_id.in_(activity_ids))
    return session.scalars(shared.distinct()).all()


@cache
def _lines_query(*, by_key: bool) -> Executable:
    is_own = StatementLine.statement_id.in_(bindparam("statements", expanding=True))
    query = select(StatementLine.__table__).where(is_own).order_by(StatementLine.statement_id, StatementLine.position)
    return query.where(StatementLine.key.in_(bindparam("keys", expanding=True))) if by_key else query


@cache
def _shares_query(*, by_key: bool) -> Executable:
    """Select the statements' own shares, and those that their other lines may inherit."""
    is_own = StatementLine.statement_id.in_(bindparam("statements", expanding=True))
    is_confirmed = exists().where(Share.line_id == StatementLine.id).correlate(StatementLine)
    is_inherited = StatementLine.key.in_(select(StatementLine.key).where(is_own, ~is_confirmed).correlate(None))
    query = (
        select(Share.year_id, StatementLine.key, StatementLine.id, StatementLine.amount, StatementLine.meaning)
        .add_columns(Share.version, Share.activity_id, Share.amount, Share.committed, Share.paid)
        .add_columns(Share.is_project_row)
        .join_from(Share, StatementLine)
        # This join only keeps PostgreSQL from reading the lines of all years.
        .join(LedgerStatement, LedgerStatement.id == StatementLine.statement_id)
        .where(LedgerStatement.year_id.in_(bindparam("years", expanding=True)))
        .order_by(Share.id)
    )
    if by_key:  # Given the shares' year too, PostgreSQL might start from all its shares instead of the few lines.
        return query.where(StatementLine.key.in_(bindparam("keys", expanding=True)))
    return query.where(Share.year_id.in_(bindparam("years", expanding=True)), is_own | is_inherited)


def _confirmations(shares: Sequence[Sequence[Any]]) -> dict[tuple[int, str], dict[int, _Confirmation]]:
    """Return the last confirmation of each line, grouped by year and pairing key."""
    confirmations: defaultdict[tuple[int, str], dict[int, _Confirmation]] = defaultdict(dict)
    for row in shares:
        year_id, key, line_id, line_amount, meaning, version, activity_id, amount, committed, paid, is_project_row = row
        paired = confirmations[year_id, key]
        if line_id not in paired or paired[line_id].version != version:
            paired[line_id] = _Confirmation(version, line_amount, {}, meaning is not None, is_project_row)
        if activity_id is not None:
            paired[line_id].portions[activity_id] = Portion(amount, committed, paid)
    return confirmations


def _resolve_shares(line: StatementLine, paired: Mapping[int, _Confirmation]) -> AssignedLine:
    """Return a line with its confirmed shares, or else with a paired line's shares if they need no prorating."""
    if confirmed := paired.get(line.id):
        return AssignedLine(line, confirmed.portions, confirmed.version, {}, confirmed.is_project_row)
    if not paired:
        return AssignedLine(line, {}, 0, {})
    newest_first = sorted(paired.values(), key=lambda confirmation: -confirmation.version)
    if line.meaning or all(confirmation.is_of_letter for confirmation in newest_first):
        return _inherit_with_letters(line, newest_first)
    newest_first = [confirmation for confirmation in newest_first if not confirmation.is_of_letter]
    # A first instalment may cover only some activities of a line, so prefer a split of the same amount.
    newest_activities = newest_first[0].portions.keys()
    same_amount = (
        confirmation
        for confirmation in newest_first
        if confirmation.line_amount == line.amount
        and newest_activities
        and confirmation.portions.keys() >= newest_activities
    )
    source = next(same_amount, newest_first[0])
    shares = previous = {activity: portion.amount for activity, portion in source.portions.items()}
    is_shared = (
        any(confirmation.portions.keys() > shares.keys() for confirmation in newest_first)
        and line.amount > source.line_amount
    )
    # A line that belonged wholly to one activity stays with it. Other shares are inherited only if they still fit.
    if list(shares.values()) == [source.line_amount] and not is_shared:
        shares = dict.fromkeys(shares, line.amount)
    elif not min(0, line.amount) <= sum(shares.values()) <= max(0, line.amount):
        shares = {}
    portions = {activity: Portion(amount) for activity, amount in shares.items()}
    is_project_row = source.is_project_row and bool(shares) and sum(shares.values()) == line.amount
    return AssignedLine(line, portions, 0, previous, is_project_row)


def _inherit_with_letters(line: StatementLine, newest_first: Sequence[_Confirmation]) -> AssignedLine:
    """Return a line that inherits to or from a letter, which holds only a part of its budget line.

    It belongs to the one activity that has the whole budget line. A shared line is divided only like a total of the
    same amount.
    """
    totals = [confirmation for confirmation in newest_first if not confirmation.is_of_letter]
    # A letter may have divided the line since its latest total was assigned.
    relevant = [known for known in newest_first if not totals or known.version >= totals[0].version]
    previous = {key: abs(portion.amount) for known in reversed(relevant) for key, portion in known.portions.items()}
    is_whole = [portion.amount for portion in relevant[-1].portions.values()] == [relevant[-1].line_amount]
    # A first instalment may cover only one activity of a shared line.
    is_shared = any(len(total.portions) > 1 and total.line_amount > totals[0].line_amount for total in totals)
    portions = {}
    if len(previous) == 1 and is_whole and not is_shared:
        portions = dict.fromkeys(previous, Portion(line.amount))
    elif totals and totals[0].line_amount == abs(line.amount):
        sign = -1 if line.amount < 0 else 1
        portions = {key: Portion(sign * portion.amount) for key, portion in totals[0].portions.items()}
    return AssignedLine(line, portions, 0, previous)
