"""Loads the ledger's facts from the database, and has the positions derived from them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from functools import cache
from itertools import chain
from typing import Any, Final, NamedTuple

from sqlalchemy import Executable, Select, bindparam, case, exists, func, select
from sqlalchemy.orm import Session, SessionTransaction

from saanphaen.workflows.budget.ledger.balances.budgets import TRANSFERS, apply_movement, derive_budgets
from saanphaen.workflows.budget.ledger.balances.known_lines import current_lines, still_stands
from saanphaen.workflows.budget.ledger.balances.lapses import CarryException, YearEndDecision
from saanphaen.workflows.budget.ledger.balances.letters import allotted_lines, apply_letters, in_counting_order
from saanphaen.workflows.budget.ledger.balances.positions import BudgetPosition, YearPosition
from saanphaen.workflows.budget.ledger.balances.reported_amounts import standing_amounts
from saanphaen.workflows.budget.ledger.balances.revision import LedgerRevision, ledger_revision
from saanphaen.workflows.budget.ledger.balances.spending import derive_spending
from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending
from saanphaen.workflows.budget.ledger.contracts.loading import HAS_CONTRACTS, load_contracts
from saanphaen.workflows.budget.ledger.lines import Allotment, AssignedLine, assigned_lines, statements_in_force
from saanphaen.workflows.budget.ledger.models import (
    BudgetYear,
    LedgerStatement,
    Movement,
    ReportedSpending,
    Reservation,
    StatementLine,
    YearActivity,
    YearEnd,
)
from saanphaen.workflows.budget.ledger.reconciliation import (
    SpendingFigure,
    SpendingSheet,
    counted_lines,
    imported_figures,
)
from saanphaen.workflows.budget.ledger.states import ProjectState, ScreeningOutcome, StatementKind
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.read_cache import is_reading
from saanphaen.workflows.core.fiscal_years import fiscal_year_end

_LOADED: Final = "loaded_year_positions"


class Excerpt(NamedTuple):
    """The facts to load: the lines with some keys, and the reports and contracts of some projects."""

    statements: Sequence[LedgerStatement]  # All that are in force.
    project_ids: Collection[int]
    keys: Collection[str]


class _Loaded(NamedTuple):
    position: YearPosition
    revision: LedgerRevision | None  # None in a read-only transaction, where nothing changes.
    savepoint: SessionTransaction | None


def load_year_position(session: Session, year_id: int) -> YearPosition:
    """Return the position of one year. Callers share it, so they must not change it."""
    return load_year_positions(session, [year_id])[year_id]


def load_year_positions(
    session: Session, year_ids: Collection[int], *, all_sheets: bool = True
) -> dict[int, YearPosition]:
    """Return the positions of any number of years, which a reading loads with a fixed number of queries.

    A transaction derives a position again only if the year's revision has changed.

    Without `all_sheets`, the figures are the same and load faster, but `sheets` may lack the earlier ones, and
    `unexplained_falls` is not reliable.
    """
    if not all_sheets:
        return {key: derive_position(year) for key, year in load_budgets(session, year_ids, all_sheets=False).items()}
    loaded: dict[int, _Loaded] = session.info.setdefault(_LOADED, {})
    revisions = {key: None if is_reading(session) else ledger_revision(session, key) for key in year_ids}
    outdated_ids = [key for key, revision in revisions.items() if not _is_current(loaded.get(key), revision)]
    for key, year in load_budgets(session, outdated_ids).items():
        loaded[key] = _Loaded(derive_position(year), revisions[key], session.get_nested_transaction())
    return {key: loaded[key].position for key in revisions}


def _is_current(loaded: _Loaded | None, revision: LedgerRevision | None) -> bool:
    return loaded is not None and loaded.revision == revision and still_stands(loaded.savepoint)


def derive_position(year: YearPosition) -> YearPosition:
    """Complete a position from `load_budgets` with its recalls and its spending."""
    apply_letters(year)
    derive_spending(year)
    return year


def load_budgets(
    session: Session,
    year_ids: Collection[int],
    *,
    all_sheets: bool = True,
    without_statement: int | None = None,
    excerpt: Excerpt | None = None,
) -> dict[int, YearPosition]:
    """Return positions that have their budgets and all dated facts, but neither recalls nor spending yet."""
    if not year_ids:
        return {}
    session.flush()
    if excerpt:
        statements = excerpt.statements
    else:
        statements = statements_in_force(session, year_ids, without_statement=without_statement)
    if not all_sheets:
        statements = _without_earlier_files(_without_restated_sheets(session, statements))
    lines = assigned_lines(session, statements, keys=excerpt.keys) if excerpt else current_lines(session, statements)
    years = _read_statements(year_ids, statements, lines)
    values = {"year_ids": list(year_ids)}
    reservations = session.execute(_reservations_query(), values).all()
    movements = session.scalars(_movements_query(), values).all()
    activities = _activities_query()
    if excerpt:
        named_ids = {key for assigned in chain.from_iterable(lines.values()) for key in assigned.portions}
        named_ids.update(key for _year_id, key, _amount in reservations)
        named_ids.update(key for move in movements for key in (move.source_id, move.target_id) if key)
        activities = activities.where(YearActivity.id.in_(named_ids) | YearActivity.project_id.in_(excerpt.project_ids))
    _read_activities(session, years, activities)
    for year_id, activity_id, amount in reservations:
        years[year_id].activity_or_pool(activity_id).reserved = int(amount)
    for move in movements:
        apply_movement(years[move.year_id], move)
        if move.kind in TRANSFERS:
            years[move.year_id].transfers.append(move)
    for year in years.values():
        derive_budgets(year)
        if statement := year.statements.get(StatementKind.SPENDING):
            year.imported, year.unattributed = imported_figures(year.lines[statement.kind], statement.as_of)
    project_ids = excerpt.project_ids if excerpt else None
    _add_contracts(session, {year_id: year for year_id, year in years.items() if year.has_contracts}, project_ids)
    _add_reports(session, years, project_ids)
    return years


@cache
def _reservations_query() -> Executable:
    columns = (Reservation.year_id, Reservation.activity_id)
    totals = select(*columns, func.sum(Reservation.amount)).group_by(*columns)
    return totals.where(Reservation.year_id.in_(bindparam("year_ids", expanding=True)))


@cache
def _movements_query() -> Select[Movement]:
    return select(Movement).where(Movement.year_id.in_(bindparam("year_ids", expanding=True))).order_by(Movement.id)


@cache
def _years_query() -> Executable:
    has_reports = exists().where(ReportedSpending.year_id == BudgetYear.id).correlate(BudgetYear)
    query = select(BudgetYear.id, BudgetYear.fiscal_year, BudgetYear.opened_at, HAS_CONTRACTS, has_reports, YearEnd)
    query = query.outerjoin_from(BudgetYear, YearEnd)
    return query.where(BudgetYear.id.in_(bindparam("year_ids", expanding=True))).order_by(YearEnd.id)


@cache
def _activities_query() -> Select[Any]:
    query = select(YearActivity.__table__).where(YearActivity.year_id.in_(bindparam("year_ids", expanding=True)))
    return query.order_by(YearActivity.position, YearActivity.id)


@cache
def _reports_query() -> Select[Any]:
    query = select(ReportedSpending.__table__).order_by(ReportedSpending.as_of, ReportedSpending.report_id)
    return query.where(ReportedSpending.year_id.in_(bindparam("year_ids", expanding=True)))


def _read_statements(
    year_ids: Collection[int], statements: Sequence[LedgerStatement], lines: Mapping[int, Sequence[AssignedLine]]
) -> dict[int, YearPosition]:
    years = {year_id: YearPosition({}, {}) for year_id in year_ids}
    for statement in statements:
        year = years[statement.year_id]
        year.statements[statement.kind] = statement
        year.lines[statement.kind] = lines[statement.id]
        if statement.kind == StatementKind.SPENDING:
            year.sheets.append(SpendingSheet(statement, lines[statement.id]))
        elif statement.kind == StatementKind.ALLOTMENT:
            year.allotments.append(Allotment(statement, lines[statement.id]))
    for year in years.values():
        if year.allotments:
            year.allotments = in_counting_order(year.allotments)
            year.statements[StatementKind.ALLOTMENT] = year.allotments[-1].statement
            year.lines[StatementKind.ALLOTMENT] = allotted_lines(year.allotments)
        year.replaced_sheets = [sheet for sheet in year.sheets if not sheet.statement.is_partial][:-1]
        year.sheets = [sheet for sheet in year.sheets if sheet not in year.replaced_sheets]
        if any(sheet.statement.is_partial for sheet in year.sheets):
            year.lines[StatementKind.SPENDING] = counted_lines(year.sheets)
    return years


def _read_decision(row: YearEnd | None) -> YearEndDecision | None:
    if row is None or row.is_reversal:
        return None
    disputes = {entry[0]: entry[1] for entry in row.disputes or ()}
    exceptions = {key: CarryException(dt.date.fromisoformat(day), *amounts) for key, day, *amounts in row.exceptions}
    recorded_on = day_of(row.recorded_at)
    return YearEndDecision(recorded_on, exceptions, row.first_recorded_on or recorded_on, disputes)


def _read_activities(session: Session, years: Mapping[int, YearPosition], activities: Executable) -> None:
    values = {"year_ids": list(years)}
    for year_id, fiscal_year, opened_at, has_contracts, has_reports, year_end in session.execute(
        _years_query(), values
    ):
        years[year_id].dates["requested"] = day_of(opened_at)
        years[year_id].has_contracts = has_contracts
        years[year_id].has_reports = has_reports
        years[year_id].last_day = fiscal_year_end(fiscal_year)
        years[year_id].year_end = _read_decision(year_end)
    for row in session.execute(activities, values).all():
        year = years[row.year_id]
        position = year.activities[row.id] = BudgetPosition()
        year.project_activities.setdefault(row.project_id, []).append(row.id)
        year.activity_names[row.id] = row.name
        year.activity_projects[row.id] = row.project_id
        if row.state == ProjectState.DROPPED:
            continue
        position.requested = row.requested
        if row.outcome:
            position.supported = row.supported if row.outcome == ScreeningOutcome.Y1 else 0
            position.standby = row.supported if row.outcome == ScreeningOutcome.Y2 else 0
        if row.screened_on:
            year.dates["supported"] = max(row.screened_on, year.dates.get("supported", dt.date.min))


def _add_contracts(session: Session, years: Mapping[int, YearPosition], project_ids: Collection[int] | None) -> None:
    """Load the contracts of years whose budgets are set."""
    if not years:
        return
    funded = {
        project_id: [key for key in activity_ids if year.activities[key].budget]
        for year in years.values()
        for project_id, activity_ids in year.project_activities.items()
    }
    for year_id, contracts in load_contracts(session, list(years), funded, project_ids).items():
        for activity_id in contracts.by_activity.keys() - years[year_id].activities.keys():  # Outside an excerpt.
            del contracts.by_activity[activity_id]
        years[year_id].contracts = contracts


def _add_reports(session: Session, years: Mapping[int, YearPosition], project_ids: Collection[int] | None) -> None:
    """Load the figures of the reports in force. A total from version 1.0.0 gets the contracts that it left out."""
    if not any(year.has_reports for year in years.values()):
        return
    query = _reports_query()
    if project_ids is not None:
        activity_ids = select(YearActivity.id).where(YearActivity.project_id.in_(project_ids))
        query = query.where(ReportedSpending.activity_id.in_(activity_ids))
    rows = session.execute(query, {"year_ids": list(years)}).all()
    for row, paid, stated_total in standing_amounts(rows):
        year = years[row.year_id]
        total = stated_total
        if total is not None and row.omitted_contracts:
            shares = year.contracts.shares_of([row.activity_id])
            omitted = [share for share in shares if share.contract.id in row.omitted_contracts]
            total += ActivitySpending((), omitted, omitted).contracted(row.as_of)
        figure = SpendingFigure(row.as_of, None if total is None else max(0, total - (paid or 0)), paid, row.report_id)
        year.reported.setdefault(row.activity_id, []).append(figure)


def _without_earlier_files(statements: Sequence[LedgerStatement]) -> Sequence[LedgerStatement]:
    """Leave out the allotment files before each year's latest, which cannot change a figure."""
    files = [item for item in statements if item.kind == StatementKind.ALLOTMENT and not item.is_letter]
    earlier = set(files) - set({file.year_id: file for file in files}.values())
    return [statement for statement in statements if statement not in earlier]


def _without_restated_sheets(session: Session, statements: Sequence[LedgerStatement]) -> Sequence[LedgerStatement]:
    """Leave out a year's earlier sheets if its newest one states all that they state, on its own date.

    Those sheets cannot change a figure, unless the year has contracts or a year end, which read earlier figures.
    """
    sheets = {statement.id: statement for statement in statements if statement.kind == StatementKind.SPENDING}
    newest_ids = set({sheet.year_id: sheet.id for sheet in sheets.values()}.values())
    if len(sheets) == len(newest_ids):
        return statements
    is_newest = LedgerStatement.id.in_(newest_ids) & (StatementLine.as_of == LedgerStatement.as_of)
    restated_key = case((is_newest & StatementLine.paid.is_not(None), StatementLine.key))
    committed_key = case((StatementLine.committed.is_not(None), StatementLine.key))
    restated_committed_key = case((is_newest, committed_key))
    eligible_years = select(BudgetYear.id).where(
        BudgetYear.id.in_({sheet.year_id for sheet in sheets.values()}),
        BudgetYear.id.not_in(select(YearEnd.year_id)),
        ~HAS_CONTRACTS,
    )
    query = (
        select(LedgerStatement.year_id)
        .join(StatementLine)
        .where(LedgerStatement.id.in_(sheets), LedgerStatement.year_id.in_(eligible_years))
        .group_by(LedgerStatement.year_id)
        .having(func.count(StatementLine.key.distinct()) == func.count(restated_key.distinct()))
        .having(func.count(committed_key.distinct()) == func.count(restated_committed_key.distinct()))
    )
    year_ids = set(session.scalars(query))
    restated_ids = {sheet.id for sheet in sheets.values() if sheet.year_id in year_ids} - newest_ids
    return [statement for statement in statements if statement.id not in restated_ids]
