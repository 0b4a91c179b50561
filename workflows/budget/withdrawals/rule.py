"""Deals with everything that rests on a withdrawn entry, in the same way for every kind of entry.

The ledger derives most figures and statuses, so they follow by themselves. What people have decided since does not. It
is withdrawn with the entry if it can easily be made again, and otherwise the withdrawal is refused.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances.known_lines import current_lines
from saanphaen.workflows.budget.ledger.models import (
    BudgetYear,
    ContractVersion,
    LedgerRecord,
    LedgerStatement,
    YearActivity,
)
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.spans import load_spans
from saanphaen.workflows.budget.ledger.statements import withdraw_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import append_withdrawals, withdraw_figure
from saanphaen.workflows.budget.project_changes.compensation import compensations
from saanphaen.workflows.budget.withdrawals.errors import PlannerMustWithdraw
from saanphaen.workflows.budget.withdrawals.money import MoneyUses
from saanphaen.workflows.budget.withdrawals.repeats import Repeat, find_repeats
from saanphaen.workflows.budget.withdrawals.results import StatedResults
from saanphaen.workflows.budget.withdrawals.sheets import with_rest_of_sheet
from saanphaen.workflows.organization.positions.capacities import split_capacity

_IS_WITHDRAWING: Final = "is_withdrawing_budget_entry"
_NOT_RELEASED: Final = (StatementKind.BILL, StatementKind.ALLOTMENT)


@contextmanager
def settle_dependents(
    uow: UnitOfWork, records: Sequence[LedgerRecord], reason: str, wrong_repeats: Collection[str]
) -> Iterator[None]:
    """Implement `ledger.withdrawing`. A nested block leaves the work to the outer one, which sees the result."""
    session = uow.session
    if not records or session.info.get(_IS_WITHDRAWING):
        yield
        return
    entry = whole_entry(session, records)
    since = min(record.recorded_at for record in entry)
    project_ids = projects_of(session, entry)
    years = concerned_years(session, entry)
    wrong = [repeat for repeat in find_repeats(session, entry) if repeat.key in wrong_repeats] if wrong_repeats else []
    uses = [MoneyUses(uow, year, since) for year in years]
    results = [StatedResults(uow, year, since, project_ids) for year in years]
    session.info[_IS_WITHDRAWING] = True
    try:
        yield
        withdrawn = set(records)
        _withdraw_rest_of_sheet(uow, [record for record in entry if record not in withdrawn], reason)
    finally:
        del session.info[_IS_WITHDRAWING]
    for repeat in wrong:
        _withdraw_repeat(uow, years[0].unit, repeat, reason)
    for money in uses:
        money.settle(reason)
    for result in results:
        result.settle(reason)


def whole_entry(session: Session, records: Sequence[LedgerRecord]) -> list[LedgerRecord]:
    """Return the rows that are withdrawn together with these."""
    return list(dict.fromkeys(part for record in records for part in with_rest_of_sheet(session, record)))


def projects_of(session: Session, records: Sequence[LedgerRecord]) -> set[int]:
    """Return the ids of the projects for which these rows state figures that a release shows."""
    project_ids = {row.project_id for row in records if isinstance(row, ProgressReport | ContractVersion)}
    if statements := [row for row in records if isinstance(row, LedgerStatement) and row.kind not in _NOT_RELEASED]:
        lines = current_lines(session, statements).values()
        activity_ids = {key for assigned in lines for line in assigned for key in line.portions}
        project_ids.update(session.scalars(select(YearActivity.project_id).where(YearActivity.id.in_(activity_ids))))
    return project_ids


def concerned_years(session: Session, records: Sequence[LedgerRecord]) -> Sequence[BudgetYear]:
    """Return the rows' year, and those that share their progress or contract or pay their debts, latest first."""
    year_ids = {records[0].year_id}
    if project_ids := {row.project_id for row in records if isinstance(row, ProgressReport | ContractVersion)}:
        linked = load_spans(session, year_ids, all_links=True).linked
        year_ids |= {year.year_id for project_id in project_ids for year in linked.get(project_id, ())}
    own = session.get_one(BudgetYear, records[0].year_id)
    year_ids |= {change.year_id for change in compensations(session, own.unit, own.fiscal_year).values()}
    query = select(BudgetYear).where(BudgetYear.id.in_(year_ids))
    return session.scalars(query.order_by(BudgetYear.fiscal_year.desc())).all()


def _withdraw_rest_of_sheet(uow: UnitOfWork, rest: Sequence[LedgerRecord], reason: str) -> None:
    for statement in (record for record in rest if isinstance(record, LedgerStatement)):
        withdraw_statement(uow, statement.year_id, statement.id, reason)
    if reports := [record for record in rest if isinstance(record, ProgressReport)]:
        append_withdrawals(uow, reports[0].year_id, [report.id for report in reports], reason)


def _withdraw_repeat(uow: UnitOfWork, unit: str, repeat: Repeat, reason: str) -> None:
    access = budget_access_of(uow)
    for report in repeat.reports:
        if not (access.may_write(unit) or split_capacity(report.capacity)[0] in access.groups):
            raise PlannerMustWithdraw
        withdraw_figure(uow, report, repeat.activity_id, repeat.amount, reason)
