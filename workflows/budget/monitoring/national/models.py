"""Imported national reports and entered targets. Amounts are in satang, and years in the Buddhist era.

`scope` is the province or cluster that recorded a row, or the nation. A row counts only within its scope.
"""

from __future__ import annotations

from decimal import Decimal

from sqlalchemy import JSON, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.budget.ledger.models import Amount
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.data.models import ExactDecimal


class SpendingReport(Base):
    """One week's report of the Comptroller General's Department."""

    __tablename__ = "spending_report"
    __table_args__ = (Index("ix_spending_report_year", "fiscal_year", "scope", "as_of"),)

    id: Mapped[Key]
    scope: Mapped[Txt]
    fiscal_year: Mapped[int]
    as_of: Mapped[Day]
    file_name: Mapped[Txt]
    sha256: Mapped[Txt]  # The hash of the figures.
    targets: Mapped[list[tuple[int, str, str, str]]] = mapped_column(JSON)  # month, expense, measure and per cent
    recorded_by: Mapped[Txt]
    recorded_at: Mapped[Moment]
    withdrawn_at: Mapped[Moment | None]


class UnitSpending(Base):
    """One unit's figures in a report. Current expenditure is the total less capital expenditure."""

    __tablename__ = "spending_figure"

    report_id: Mapped[Ref] = mapped_column(ForeignKey(SpendingReport.id), primary_key=True)
    unit: Mapped[Txt] = mapped_column(primary_key=True)
    budget: Mapped[Amount]
    committed: Mapped[Amount]
    paid: Mapped[Amount]
    capital_budget: Mapped[Amount | None]
    capital_committed: Mapped[Amount | None]
    capital_paid: Mapped[Amount | None]


class TargetEntry(Base):
    """A target that someone entered. A revision adds a row."""

    __tablename__ = "spending_target"
    __table_args__ = (Index("ix_spending_target_year", "fiscal_year", "scope"),)

    id: Mapped[Key]
    scope: Mapped[Txt]
    fiscal_year: Mapped[int]
    month: Mapped[int]  # 1 is October
    # "all", "current" or "capital".
    expense: Mapped[Txt]
    # "paid", or "used" for paid plus committed.
    measure: Mapped[Txt]
    percent: Mapped[Decimal | None] = mapped_column(ExactDecimal())  # None removes the target
    source: Mapped[Txt]
    recorded_by: Mapped[Txt]
    recorded_at: Mapped[Moment]
