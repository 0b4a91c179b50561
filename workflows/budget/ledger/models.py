"""The tables of budget years, their projects and the ledger. All amounts are in satang (1/100 baht).

A year opens when its action plan (the budget request) is submitted, or is registered from a spreadsheet. The year's
pool holds the money that activities have given up.
"""

from __future__ import annotations

import datetime as dt
from typing import Annotated, Any

from sqlalchemy import (
    JSON,
    BigInteger,
    ColumnElement,
    ForeignKey,
    Index,
    ScalarSelect,
    SQLColumnExpression,
    UniqueConstraint,
    false,
    func,
    select,
)
from sqlalchemy.ext.hybrid import hybrid_property
from sqlalchemy.orm import Mapped, aliased, column_property, mapped_column, relationship

from saanphaen.engine import Base
from saanphaen.workflows.budget.ledger.states import ProjectState, StatementKind
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.models import Document

Amount = Annotated[int, mapped_column(BigInteger())]


class BudgetYear(Base):
    """One fiscal year of a province or cluster. Every command on its money locks this row."""

    __tablename__ = "budget_year"
    __table_args__ = (UniqueConstraint("unit", "fiscal_year"),)

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(ForeignKey(Unit.code))
    fiscal_year: Mapped[int] = mapped_column(index=True)  # Buddhist era
    # The action plan. None if the year was registered from a spreadsheet.
    document_id: Mapped[Ref | None] = mapped_column(ForeignKey(Document.id), index=True)
    edition_number: Mapped[int | None]
    process_instance_id: Mapped[Ref | None] = mapped_column(ForeignKey("bpm_process_instance.id"), index=True)
    opened_at: Mapped[Moment]
    # Whether the process was last told that the year is closed. Later figures can open the year again.
    was_closed: Mapped[bool] = mapped_column(default=False, server_default=false())


class CheckSchedule(Base):
    """The next time at which a year's tasks for completion checks and the year end are compared with its records."""

    __tablename__ = "completion_schedule"

    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id), primary_key=True)
    check_at: Mapped[Moment | None] = mapped_column(index=True)
    # The upgrade from 1.0.0 sets the id of the last report, or 0. It is None once the year's amounts are compared.
    upgraded_after_report: Mapped[Ref | None]


class ReentryRequest(Base):
    """A request to repeat a step of a year's process, because its result was taken back."""

    __tablename__ = "budget_reentry"

    process_instance_id: Mapped[Ref] = mapped_column(ForeignKey("bpm_process_instance.id"), primary_key=True)
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id), index=True)
    action: Mapped[Txt]  # The name of the step's action, such as "year.record_act".


class YearProject(Base):
    """A project of the plan in force."""

    __tablename__ = "budget_project"
    __table_args__ = (UniqueConstraint("year_id", "uid"),)

    id: Mapped[Key]
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id))
    uid: Mapped[Txt] = mapped_column(index=True)  # as in the plan's content
    code: Mapped[Txt]
    name: Mapped[Txt]
    issue_uid: Mapped[Txt]
    issue_name: Mapped[Txt]
    owner: Mapped[Txt] = mapped_column(index=True)  # the office's code, or empty if only its name is known
    typed_owner: Mapped[Txt] = mapped_column("owner_name")  # The name that a plan, a sheet or a planner gave.
    registered_owner: Mapped[str | None] = column_property(
        select(Unit.name_th).where(Unit.code == owner).correlate_except(Unit).scalar_subquery()
    )
    district: Mapped[Txt]  # The district's code. Empty for several districts or none.
    rank: Mapped[int | None]
    # The part of the action plan: 1 for key projects and 2 for the others.
    part: Mapped[int | None]
    flagship: Mapped[bool]
    # Whether this is the unit's administration budget instead of a real project.
    administration: Mapped[bool]
    state: Mapped[Txt] = mapped_column(default=ProjectState.ACTIVE)
    brief: Mapped[Txt] = mapped_column(deferred=True)  # a content file with the project and its parts, or empty
    codes: Mapped[dict[str, str]] = mapped_column(JSON)  # The project's code in each external system.
    corrected: Mapped[list[str]] = mapped_column(JSON, default=list)  # Fields that a resubmission must keep.
    amended: Mapped[bool] = mapped_column(default=False)  # Set by an approved change, which resubmissions keep.
    revision: Mapped[int] = mapped_column(default=1)
    # The same project in an earlier year, as a planner confirmed it. Equal uids need no confirmation.
    continues_id: Mapped[Ref | None] = mapped_column(ForeignKey("budget_project.id"))
    # The dates of work that spans years are stored in its first year.
    planned_end: Mapped[Day | None]
    extended_end: Mapped[Day | None]
    extension_letter: Mapped[Txt] = mapped_column(default="", server_default="")

    @hybrid_property
    def owner_name(self) -> str:
        """The office's name in the register, or else the typed name."""
        return self.registered_owner or self.typed_owner

    @owner_name.inplace.expression
    @classmethod
    def _owner_name_expression(cls) -> ColumnElement[str]:
        return func.coalesce(cls.registered_owner, cls.typed_owner)


class YearActivity(Base):
    """An activity of a project in force. Money belongs to activities."""

    __tablename__ = "budget_activity"
    __table_args__ = (UniqueConstraint("year_id", "uid"),)

    id: Mapped[Key]
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id))
    project_id: Mapped[Ref] = mapped_column(ForeignKey(YearProject.id), index=True)
    uid: Mapped[Txt]
    name: Mapped[Txt]
    position: Mapped[int]
    state: Mapped[Txt] = mapped_column(default=ProjectState.ACTIVE)
    requested: Mapped[Amount | None]
    # The `ScreeningOutcome` of the national review.
    outcome: Mapped[Txt | None]
    # The amount that the national review supports.
    supported: Mapped[Amount | None]
    screened_on: Mapped[Day | None]
    district: Mapped[Txt] = mapped_column(server_default="")  # From the activity's row in a registered sheet.


class LedgerRecord(Base):
    """The base of ledger rows, which store who recorded them and when. Triggers make the tables append-only."""

    __abstract__ = True

    id: Mapped[Key] = mapped_column(sort_order=-1)
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id), index=True, sort_order=-1)
    recorded_by: Mapped[Txt]
    # The position in which the author was working.
    capacity: Mapped[Txt]
    recorded_at: Mapped[Moment]


class LedgerStatement(LedgerRecord):
    """A document that lists a year's money, such as the bill, the act, an allotment letter or a file of allotments."""

    __tablename__ = "budget_statement"

    kind: Mapped[Txt]
    as_of: Mapped[Day]
    reference: Mapped[Txt]  # such as the number of a letter
    file_name: Mapped[Txt]
    file_sha256: Mapped[Txt]
    sha256: Mapped[Txt]  # The hash of the lines.
    total: Mapped[Amount]
    stated_total: Mapped[Amount | None]
    supersedes_id: Mapped[Ref | None] = mapped_column(ForeignKey("budget_statement.id"), index=True)
    # Version 1.1.0 stored the id of the last transfer that the lines include. Only the upgrade reads it.
    last_movement: Mapped[Ref] = mapped_column(default=0)
    # A partial statement holds only the rows of one spending sheet or allotment letter. Any other lists the whole year.
    is_partial: Mapped[bool] = mapped_column(server_default=false())
    is_inferred: Mapped[bool] = mapped_column(server_default=false())  # An upgrade derived this letter from totals.

    @property
    def is_letter(self) -> bool:
        """Whether this is an allotment letter, whose signed lines add to the allotments before it."""
        return self.is_partial and self.kind == StatementKind.ALLOTMENT


class Withdrawal(LedgerRecord):
    """Marks a statement as recorded in error."""

    __tablename__ = "budget_withdrawal"

    statement_id: Mapped[Ref] = mapped_column(ForeignKey(LedgerStatement.id), unique=True)
    reason: Mapped[Txt]


class StatementLine(Base):
    """A line of a statement. Append-only by trigger."""

    __tablename__ = "budget_line"
    __table_args__ = (Index("ix_budget_line_statement", "statement_id", "position"),)

    id: Mapped[Key]
    statement_id: Mapped[Ref] = mapped_column(ForeignKey(LedgerStatement.id))
    position: Mapped[int]
    key: Mapped[Txt]  # the same for paired lines in a year's statements
    text: Mapped[Txt]
    umbrella: Mapped[Txt]  # The umbrella project under which the budget lists the line.
    category: Mapped[Txt]
    code: Mapped[Txt]  # The code in GFMIS, the government's accounting system.
    as_of: Mapped[Day | None]  # The date of the line's spending, which can be older than the statement.
    item_count: Mapped[int | None]
    expense: Mapped[Txt | None]
    amount: Mapped[Amount]
    committed: Mapped[Amount | None]
    paid: Mapped[Amount | None]
    # Whether `committed` is the value of the contracts, including payments that the line does not state.
    includes_paid: Mapped[bool] = mapped_column(server_default=false())
    meaning: Mapped[Txt | None]  # The `LineMeaning` of a letter's line. Other lines have none.


class Share(LedgerRecord):
    """The part of a line that a person assigned to an activity. A line's highest `version` counts."""

    __tablename__ = "budget_share"

    line_id: Mapped[Ref] = mapped_column(ForeignKey(StatementLine.id), index=True)
    version: Mapped[int]
    activity_id: Mapped[Ref | None] = mapped_column(ForeignKey(YearActivity.id))  # None clears the line
    amount: Mapped[Amount]
    # Whether the line's spending counts undivided for several activities of one project.
    is_project_row: Mapped[bool] = mapped_column(default=False, server_default=false())
    # Releases up to 1.1.0 divided such spending. A year whose end was recorded by then keeps that division.
    committed: Mapped[Amount | None]
    paid: Mapped[Amount | None]


class ReportedSpending(Base):
    """An activity's totals on the day of a progress report. Append-only by trigger."""

    __tablename__ = "budget_reported_spending"

    report_id: Mapped[Ref] = mapped_column(ForeignKey("progress_report.id"), primary_key=True)
    activity_id: Mapped[Ref] = mapped_column(ForeignKey(YearActivity.id), primary_key=True)
    is_withdrawal: Mapped[bool] = mapped_column(primary_key=True, default=False)
    withdrawn_amount: Mapped[Txt] = mapped_column(primary_key=True, default="", server_default="")  # `ReportedAmount`
    year_id: Mapped[Ref] = mapped_column(ForeignKey(BudgetYear.id), index=True)
    as_of: Mapped[Day]
    total: Mapped[Amount | None]  # The paid plus the unpaid money, with all contracts. None if it was not stated.
    paid: Mapped[Amount]
    # The ids of the contracts that a total from version 1.0.0 leaves out. Their shares are added when it is read.
    omitted_contracts: Mapped[list[int] | None] = mapped_column(JSON)
    # Version 1.0.0 stored a total without the contracts on record. Only the upgrade reads these two columns.
    contracted: Mapped[Amount] = mapped_column(default=0)
    uncovered_shares: Mapped[list[list[int]] | None] = mapped_column(JSON)


class Movement(LedgerRecord):
    """Money that moves after it is budgeted. A negative amount reverses an earlier movement."""

    __tablename__ = "budget_movement"

    kind: Mapped[Txt]
    source_id: Mapped[Ref | None] = mapped_column(ForeignKey(YearActivity.id))  # None is the year's pool
    target_id: Mapped[Ref | None] = mapped_column(ForeignKey(YearActivity.id))
    amount: Mapped[Amount]
    effective_on: Mapped[Day]
    until: Mapped[Day | None]  # The last day of a carry-over.
    reference: Mapped[Txt]  # The cause of the movement, such as `change:12`.
    # The order or reason that justifies the movement.
    basis: Mapped[Txt]


class YearEnd(LedgerRecord):
    """A year-end decision or its reversal. A year's last row counts, and its audit trail has the reasons."""

    __tablename__ = "budget_year_end"

    is_reversal: Mapped[bool] = mapped_column(default=False)
    first_recorded_on: Mapped[Day | None]  # Corrections and the expiry repeat this day. A reversal has none.
    # Each entry is an activity's id, followed by the fields of a `CarryException`.
    exceptions: Mapped[list[list[Any]]] = mapped_column(JSON, default=list)
    # Each entry is an activity's id, and the disagreement that the planner saw when deciding its carry-over.
    disputes: Mapped[list[list[Any]] | None] = mapped_column(JSON)


class Reservation(LedgerRecord):
    """Money that is held for a pending change. A negative amount frees it."""

    __tablename__ = "budget_reservation"

    reference: Mapped[Txt]
    activity_id: Mapped[Ref | None] = mapped_column(ForeignKey(YearActivity.id))  # None is the year's pool
    amount: Mapped[Amount]


class YearEvent(LedgerRecord):
    """An entry of a year's audit trail."""

    __tablename__ = "budget_event"

    action: Mapped[Txt]
    detail: Mapped[Txt]
    amount: Mapped[Amount | None]


class ContractVersion(LedgerRecord):
    """A contract's terms from one day on, or a withdrawal. The id of the first version identifies the contract."""

    __tablename__ = "budget_contract"

    project_id: Mapped[Ref] = mapped_column(ForeignKey(YearProject.id), index=True)
    first_id: Mapped[Ref | None] = mapped_column(ForeignKey("budget_contract.id"), index=True)
    # The version that this row marks as recorded in error. Withdrawing the first one withdraws the whole contract.
    withdraws_id: Mapped[Ref | None] = mapped_column(ForeignKey("budget_contract.id"), index=True)
    number: Mapped[Txt]
    contractor: Mapped[Txt]
    is_company: Mapped[bool]  # Only the name of a juristic person may be published.
    value: Mapped[Amount]
    signed_on: Mapped[Day]
    ends_on: Mapped[Day | None]
    # The day of the amendment or cancellation, or None for the signed terms. A day's latest version counts.
    changed_on: Mapped[Day | None]
    is_cancelled: Mapped[bool] = mapped_column(default=False)
    reason: Mapped[Txt] = mapped_column(default="")
    # Version 1.0.0 noted which total included the contract, and the last report before it. Only the upgrade reads them.
    included_on: Mapped[Day | None]
    last_report: Mapped[Ref] = mapped_column(default=0)
    shares: Mapped[list[ContractShare]] = relationship(order_by="ContractShare.id")


class ContractShare(Base):
    """The part of a contract that one activity pays in one fiscal year. The ledger may not have that year yet."""

    __tablename__ = "budget_contract_share"

    id: Mapped[Key]
    version_id: Mapped[Ref] = mapped_column(ForeignKey(ContractVersion.id), index=True)
    fiscal_year: Mapped[int]  # Buddhist era
    activity_uid: Mapped[Txt]
    amount: Mapped[Amount]
    # A compensation adds a share to the first version. It names the share that lapsed, and the transfer's day.
    # Further such rows lower it or raise it again.
    lapsed_year: Mapped[int | None]
    lapsed_uid: Mapped[Txt | None]
    moved_on: Mapped[Day | None]


def contract_end(project_id: SQLColumnExpression[int]) -> ScalarSelect[dt.date | None]:
    """Return the first agreed end of a project's contracts that have shares in later years, as a subquery.

    A correction replaces that end. An amendment or a cancellation does not, because it grants the project no time.
    """
    version = aliased(ContractVersion)
    newer = aliased(ContractVersion)
    year = aliased(BudgetYear)
    contract_id = func.coalesce(version.first_id, version.id)
    withdrawn = select(ContractVersion.withdraws_id).where(ContractVersion.withdraws_id.is_not(None)).correlate(None)
    corrections = select(newer.id).where(
        newer.first_id == contract_id,
        newer.id > version.id,
        newer.changed_on.is_not_distinct_from(version.changed_on),
        newer.withdraws_id.is_(None),
        newer.id.not_in(withdrawn),
    )
    return (
        select(version.ends_on)
        .join(year, year.id == version.year_id)
        .join(ContractShare, ContractShare.version_id == version.id)
        .where(version.project_id == project_id, version.ends_on.is_not(None))
        .where(ContractShare.fiscal_year > year.fiscal_year, ContractShare.moved_on.is_(None))
        .where(version.id.not_in(withdrawn), contract_id.not_in(withdrawn), ~corrections.exists())
        .order_by(func.coalesce(version.changed_on, version.signed_on), version.ends_on.desc())
        .limit(1)
        .scalar_subquery()
    )
