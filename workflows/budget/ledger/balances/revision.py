"""Tells cheaply whether anything has changed from which a year's position is derived."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from typing import NamedTuple

from sqlalchemy import Executable, bindparam, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import (
    BudgetYear,
    ContractShare,
    ContractVersion,
    LedgerStatement,
    Movement,
    ReportedSpending,
    Reservation,
    Share,
    Withdrawal,
    YearActivity,
    YearEnd,
    YearEvent,
    YearProject,
)


class LedgerRevision(NamedTuple):
    """Two revisions of a year are equal only if its projects and its money are, unless a rollback lies between them."""

    counts: Sequence[object]  # The tables of the ledger are append-only, so their sizes show every change.
    activities: Sequence[object]


def ledger_revision(session: Session, year_id: int) -> LedgerRevision:
    """Return the revision of a year, with two queries."""
    session.flush()
    queries = _counts_query(), _activities_query()
    return LedgerRevision(*(session.connection().execute(query, {"year_id": year_id}).all() for query in queries))


@cache
def _counts_query() -> Executable:
    """Count the year's entries. Contracts can come from other years, and links between years leave an event there."""
    other = BudgetYear.__table__.alias("other_year")
    years_of_unit = select(other.c.id).where(other.c.unit == BudgetYear.unit).correlate(BudgetYear)
    contracts_of_unit = select(ContractVersion.id).where(ContractVersion.year_id.in_(years_of_unit))
    own_tables = (LedgerStatement, Withdrawal, Share, Movement, Reservation, YearEnd, ReportedSpending)
    conditions = [
        *(table.year_id == BudgetYear.id for table in own_tables),
        ContractVersion.year_id.in_(years_of_unit),
        ContractShare.version_id.in_(contracts_of_unit),  # A compensation adds shares to an existing version.
        YearEvent.year_id.in_(years_of_unit.where(other.c.id != BudgetYear.id)),
    ]
    counts = (select(func.count()).where(condition).correlate(BudgetYear).scalar_subquery() for condition in conditions)
    return select(BudgetYear.opened_at, BudgetYear.document_id, *counts).where(BudgetYear.id == bindparam("year_id"))


@cache
def _activities_query() -> Executable:
    project = (YearProject.revision, YearProject.state, YearProject.owner, YearProject.continues_id)
    query = select(YearActivity.__table__, *project).join_from(YearActivity, YearProject)
    return query.where(YearActivity.year_id == bindparam("year_id")).order_by(YearActivity.id)
