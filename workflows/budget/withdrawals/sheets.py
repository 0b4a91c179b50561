"""Finds the spending statements and progress reports that one imported sheet added. They are one entry."""

from __future__ import annotations

from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.lines import statement_is_valid
from saanphaen.workflows.budget.ledger.models import LedgerRecord, LedgerStatement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.monitoring.progress_sheet.imports import SheetRecord
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.states import ReportSource
from saanphaen.workflows.budget.monitoring.reports.status import reports_in_force
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.organization.approvals.undo import load_undo_record


class ImportedSheet(NamedTuple):
    """The parts of a sheet that are in force. A sheet with several months has a statement for each."""

    statements: list[LedgerStatement]
    reports: list[ProgressReport]


def sheet_of(session: Session, record: LedgerRecord) -> ImportedSheet:
    """Return the sheet that added a statement or report. It is empty for any other record.

    The record of an import is deleted after 30 days. Its rows are then recognised by their common author and moment.
    """
    is_spending = isinstance(record, LedgerStatement) and record.kind == StatementKind.SPENDING and record.file_name
    is_progress = isinstance(record, ProgressReport) and record.source == ReportSource.SHEET
    if not (is_spending or is_progress):
        return ImportedSheet([], [])
    together = {"year_id": record.year_id, "recorded_by": record.recorded_by, "recorded_at": record.recorded_at}
    statements = select(LedgerStatement).filter_by(**together, kind=StatementKind.SPENDING)
    statements = statements.where(LedgerStatement.file_name != "", statement_is_valid())
    reports = select(ProgressReport).filter_by(**together, source=ReportSource.SHEET)
    reports = reports.where(reports_in_force([record.year_id]))
    imports = select(StoredImport).filter_by(kind=ImportKind.PROGRESS, state=ImportState.APPLIED)
    imports = imports.where(StoredImport.applied_at == record.recorded_at, StoredImport.undo.is_not(None))
    for stored in session.scalars(imports).all():
        added = load_undo_record(stored, SheetRecord)
        if record.id in (added.statements if is_spending else added.reports):
            statements = statements.where(LedgerStatement.id.in_(added.statements))
            reports = reports.where(ProgressReport.id.in_(added.reports))
    return ImportedSheet(list(session.scalars(statements)), list(session.scalars(reports)))


def with_rest_of_sheet(session: Session, record: LedgerRecord) -> list[LedgerRecord]:
    """Return a record with everything else that its sheet added, if it is a spending statement."""
    sheet = sheet_of(session, record) if isinstance(record, LedgerStatement) else ImportedSheet([], [])
    return list(dict.fromkeys([record, *sheet.statements, *sheet.reports]))
