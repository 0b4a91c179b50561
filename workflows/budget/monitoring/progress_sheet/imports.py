"""Imports a sheet into a fiscal year: new projects, their budget, spending and progress, in one transaction.

A progress sheet is an office's own spreadsheet of projects. Each row is matched with a target, which is a project or
one of its activities. The rows then become progress reports, and lines of two ledger statements: the registered budget
and the spending. Every row is stored with its date, even if newer figures are known.
"""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import accumulate, groupby, pairwise
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.balances.budgets import basis_lines
from saanphaen.workflows.budget.ledger.balances.revision import ledger_revision
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.follow_up import lock_year_process
from saanphaen.workflows.budget.ledger.imports import mask_except_codes
from saanphaen.workflows.budget.ledger.lines import AssignedLine, Portion
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.ledger.reconciliation import line_without_activities
from saanphaen.workflows.budget.ledger.statements import (
    NewLine,
    NewStatement,
    find_duplicate_statement,
    record_statement,
)
from saanphaen.workflows.budget.ledger.states import Expense, ScreeningOutcome, StatementKind
from saanphaen.workflows.budget.ledger.years import ProjectRow, find_year, open_year, set_screening
from saanphaen.workflows.budget.monitoring.progress_sheet.matching import RowTarget, RowTargets
from saanphaen.workflows.budget.monitoring.progress_sheet.preview import (
    PreviewAnswers,
    SheetPreview,
    SheetRow,
    received_budget,
)
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, record_reports
from saanphaen.workflows.budget.monitoring.reports.sheet_progress import (
    Progress,
    combine_progress,
    make_progress,
    report_fields,
)
from saanphaen.workflows.budget.monitoring.reports.status import reports_in_force
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import start_of_fiscal_year, why_not_record_date
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.interpretation.model import StatedDate
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader
from saanphaen.workflows.imports.store import ParsedFile, mark_applied, require_ready
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.structure.offices import office_codes_by_name
from saanphaen.workflows.plans.content.linking.source_editions import source_for_year


@dataclass(frozen=True, slots=True)
class SheetFile:
    """The parsed content of a progress sheet, as an import stores it."""

    lines: Sequence[ProgressLine]
    findings: Sequence[ReaderFinding]
    dates: Sequence[StatedDate] = ()


@dataclass(frozen=True, slots=True)
class SheetRecord:
    """The ids of the records that an import added, which are needed to undo it."""

    year_id: int
    projects: Sequence[int]
    statements: Sequence[int]
    reports: Sequence[int]


class ProgressSheetReader(TableReader):
    """Reads a progress sheet, or else a project list, for one unit and fiscal year (B.E.)."""

    def __init__(self, unit: str, fiscal_year: int, kind: str = "") -> None:
        self._unit = unit
        self._year = to_common_year(fiscal_year)
        self.kinds = (kind,) if kind else ("progress", "projects")

    @override
    def read(self, opened: OpenedFile, kind: str, choices: Choices, /) -> ParsedFile:
        from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress, read_year_list

        unit = self._unit
        year = self._year
        if kind == "progress":
            reading = read_progress(opened, province=unit, fiscal_year=year, choices=choices)
        else:
            reading = read_year_list(
                opened, province=unit, members=provinces_overlapping(unit), fiscal_year=year, choices=choices
            )
        content = dump(SheetFile(reading.lines, reading.findings, reading.interpretation.dates))
        return ParsedFile(content, reading.interpretation, self.mask(opened, choices), rows=len(reading.lines))

    @override
    def mask(self, opened: OpenedFile, _choices: Choices, /) -> OpenedFile:
        from saanphaen.workflows.imports.readers.kinds.budget.progress.headings import TABLE_KIND

        return mask_except_codes(opened, TABLE_KIND)


def load_sheet_file(stored: StoredImport) -> SheetFile:
    """Return the rows and findings of an import."""
    return _parsed_file(stored.content)


@lru_cache(maxsize=1)  # One request asks for the same file several times.
def _parsed_file(content: str) -> SheetFile:
    return build(parse(content), SheetFile)


def split_scope(scope: str) -> tuple[str, int]:
    """Return the unit and fiscal year of an import."""
    unit, _slash, year = scope.partition("/")
    return unit, int(year)


def build_sheet_preview(session: Session, stored: StoredImport, answers: PreviewAnswers) -> SheetPreview:
    """Return the preview of an import under the user's answers."""
    return SheetPreview(session, *split_scope(stored.scope), load_sheet_file(stored).lines, answers)


def lock_scope(uow: UnitOfWork, scope: str) -> None:
    """Check that the actor may write to the unit's ledger, and lock the unit and its year, if that is open."""
    unit, fiscal_year = split_scope(scope)
    budget_access_of(uow).require_write(unit)
    uow.session.get(Unit, unit, with_for_update={"key_share": True})
    if year := find_year(uow.session, unit, fiscal_year):
        lock_year_process(uow, year.id)
        lock_year(uow, year.id)


def why_not_import_sheet(preview: SheetPreview, today: dt.date) -> DomainError | None:
    """Return why a sheet cannot be imported with the date that the planner has given it.

    It does not check permission.
    """
    after = [start_of_fiscal_year(preview.fiscal_year)] if preview.has_figures else []
    day = preview.answers.as_of
    return why_not_record_date(day, today, *after, field="as_of") if day else None


class SheetEntries(NamedTuple):
    """The statements and reports that a sheet adds to the ledger."""

    statements: Sequence[NewStatement]
    reports: Sequence[NewReport]


@dataclass(frozen=True, slots=True)
class PreparedSheet:
    """A matched and checked sheet. It needs no further query, and holds while `sheet_target_version` stays the same."""

    preview: SheetPreview
    projects: Sequence[ProjectRow]  # The new ones.
    budgets: Mapping[RowTarget, int]  # The corrections that the planner has accepted.
    entries: SheetEntries | None  # None if there are new projects, whose ids the entries need.
    row_counts: Mapping[str, int]
    rejected: str


def sheet_target_version(session: Session, scope: str) -> object:
    """Return a value that changes with everything against which `prepare_sheet` matches a sheet."""
    unit, fiscal_year = split_scope(scope)
    year = find_year(session, unit, fiscal_year)
    offices = [office_codes_by_name(session, province) for province in provinces_overlapping(unit)]
    return year and ledger_revision(session, year.id), offices, source_for_year(session, unit, fiscal_year)


def prepare_sheet(session: Session, stored: StoredImport, answers: PreviewAnswers, today: dt.date) -> PreparedSheet:
    """Match and check a sheet without writing. It must have a date, and its doubtful figures must be confirmed."""
    require_ready(stored)
    preview = build_sheet_preview(session, stored, answers)
    if refusal := why_not_import_sheet(preview, today):
        raise refusal
    if not (preview.lines and answers.as_of) or preview.is_unseen or preview.is_unconfirmed:
        raise PreviewOutdated(target=True)
    budgets = preview.differing_budgets if answers.updates_budget and preview.may_update_budget else {}
    has_new_projects = preview.year is None or preview.new
    return PreparedSheet(
        preview,
        preview.projects,
        budgets,
        None if has_new_projects else _sheet_entries(stored, preview, budgets, preview.targets, preview.matched),
        {
            "history": len(preview.history_rows),
            "unassigned": len(preview.unassigned_rows - preview.history_rows),
            "replaced": len(preview.replaced_rows),
        },
        dump(replace(load_sheet_file(stored), lines=())),
    )


def apply_sheet(uow: UnitOfWork, stored: StoredImport, answers: PreviewAnswers) -> SheetRecord:
    """Prepare and store a sheet in one transaction."""
    lock_scope(uow, stored.scope)
    return store_sheet(uow, stored, prepare_sheet(uow.session, stored, answers, day_of(uow.now)))


def store_sheet(uow: UnitOfWork, stored: StoredImport, sheet: PreparedSheet) -> SheetRecord:
    """Store a prepared sheet. The caller has called `lock_scope`, and has made sure that the sheet still holds."""
    preview = sheet.preview
    if preview.year and sheet.entries:
        year_id, project_ids, entries = preview.year.id, [], sheet.entries
    else:
        year_id = _add_projects(uow, sheet).id
        targets = RowTargets(uow.session, year_id)
        by_activity_uid = {
            target.activities[0].uid: target for target in targets.by_key.values() if len(target.activities) == 1
        }
        matched = preview.matched | {key: by_activity_uid[key] for key in preview.new}
        project_ids = sorted({matched[key].project.id for key in preview.new})
        entries = _sheet_entries(stored, preview, sheet.budgets, targets, matched)
    statements, reports = _record_entries(uow, year_id, entries)
    outcome = {
        **sheet.row_counts,
        "as_of": preview.as_of.isoformat(),
        "projects": len(project_ids),
        "statements": len(statements),
        "reports": len(reports),
        "history": sheet.row_counts["history"] if statements else 0,
        "statement_id": statements[-1] if statements else None,
    }
    mark_applied(stored, outcome=outcome, rejected=sheet.rejected, now=uow.now)
    record = SheetRecord(year_id, project_ids, statements, reports)
    stored.undo = dump(record)
    return record


def _add_projects(uow: UnitOfWork, sheet: PreparedSheet) -> BudgetYear:
    preview = sheet.preview
    year = open_year(uow, preview.unit, preview.fiscal_year, sheet.projects, replaces=())
    results: dict[str, tuple[ScreeningOutcome, int] | None] = {}
    for key, line in preview.new.items():
        if line.result:
            supported = 0 if line.result == ScreeningOutcome.UNSUPPORTED else line.allotted or 0
            results[key] = (ScreeningOutcome(line.result), supported)
        else:
            results[key] = None
    if preview.year or any(results.values()):  # A year that is registered again may have earlier results.
        set_screening(uow, year.id, results, on=preview.as_of)
    return year


def _sheet_entries(
    stored: StoredImport,
    preview: SheetPreview,
    budgets: Mapping[RowTarget, int],
    targets: RowTargets,
    matched: Mapping[str, RowTarget],
) -> SheetEntries:
    """Convert the rows. Each earlier month gets its own statement. `targets` includes the sheet's new projects."""
    as_of = preview.as_of
    blank = NewStatement(StatementKind.SPENDING, as_of, (), file_name=stored.name, file_sha256=stored.sha256 or "")
    earlier = list(preview.earlier_rows(targets, matched))
    latest = [SheetRow(key, preview.day(key), line, matched.get(key)) for key, line in preview.lines.items()]
    months = [list(rows) for _month, rows in groupby(earlier, key=lambda row: row.day.replace(day=1))]
    statements = [
        replace(blank, as_of=max(row.day for row in rows), lines=_spending_lines(rows, targets), is_partial=True)
        for rows in (*months, latest)
        if any(row.line.has_spending for row in rows)
    ]
    if lines := _budget_lines(preview, budgets, targets, matched):
        budget = replace(blank, kind=StatementKind.REGISTERED, lines=lines)
        if current := targets.balances.statements.get(budget.kind):
            budget = replace(budget, as_of=max(as_of, current.as_of))
        statements.insert(0, budget)
    return SheetEntries(statements, list(_progress_reports([*earlier, *latest], targets)))


def _record_entries(uow: UnitOfWork, year_id: int, entries: SheetEntries) -> tuple[list[int], list[int]]:
    """Record a sheet, and return the ids of its statements and reports.

    Nothing is stored if the whole sheet is a repetition. Otherwise its repeated rows are stored too, so that they
    survive the undo of another import.
    """
    statements, reports = entries
    repeats_money = all(find_duplicate_statement(uow.session, year_id, statement) for statement in statements)
    if repeats_money and _repeats_reports(uow.session, year_id, reports):
        return [], []
    recorded = [record_statement(uow, year_id, statement) for statement in statements]
    return [statement.id for statement, created in recorded if created], record_reports(uow, year_id, reports)


def _repeats_reports(session: Session, year_id: int, reports: Sequence[NewReport]) -> bool:
    """Return whether each report equals the last one that a sheet gave for its project and day."""
    query = select(ProgressReport.project_id, ProgressReport.as_of, ProgressReport.parts).order_by(ProgressReport.id)
    rows = session.execute(query.where(reports_in_force([year_id]), ProgressReport.parts.is_not(None)))
    last = {(row.project_id, row.as_of): row.parts for row in rows}
    return all(json.loads(last.get((report.project_id, report.as_of), "{}")) == report.parts for report in reports)


def _progress_reports(rows: Sequence[SheetRow], targets: RowTargets) -> Iterator[NewReport]:
    """Yield a report for each project and day whose progress the rows state."""
    projects: defaultdict[tuple[dt.date, int], dict[str, tuple[RowTarget, tuple[Progress, int]]]] = defaultdict(dict)
    for row in rows:
        if row.target:
            projects[row.day, row.target.project.id][row.key] = row.target, _weighted_progress(row.line)
    for (day, project_id), project_rows in projects.items():
        weighted = [progress for _target, progress in project_rows.values()]
        by_activity = defaultdict(list)
        for target, progress in project_rows.values():
            for activity in target.activities:
                by_activity[str(activity.id)].append(progress)
        parts: dict[str, object] = {key: combine_progress(activity_rows) for key, activity_rows in by_activity.items()}
        fields = report_fields(combine_progress(weighted))
        if all(value in (None, "") for value in fields.values()):
            continue
        # "P" and a project's id form the key of the target that covers the whole project.
        budgets = targets.budget(targets.by_key[f"P{project_id}"])
        if omitted := {str(key): amount for key, amount in budgets.items() if amount and str(key) not in parts}:
            parts |= {"rows": list(map(list, weighted)), "omitted": omitted}
            fields |= {"percent": None, "expected_end": None}  # `with_omitted_activities` derives these.
        yield NewReport(project_id, day, parts=parts, **fields)


def _weighted_progress(line: ProgressLine) -> tuple[Progress, int]:
    """Return a row's progress, and its budget as the weight for averaging."""
    end = line.expected_end.last if line.expected_end else None
    note = line.note if line.remark is None else line.remark
    return make_progress(line.progress, end, note, line.obstacles), line.allotted or 1


def _budget_lines(
    preview: SheetPreview, updated: Collection[RowTarget], targets: RowTargets, matched: Mapping[str, RowTarget]
) -> list[NewLine]:
    """Return the registered budget's lines with the sheet's additions and accepted corrections.

    The list is empty if the sheet neither adds nor corrects anything. Accepting a budget is the planner's decision, so
    it takes effect even if the sheet is older than the registered budget.
    """
    lines = [
        _build_ledger_line(key, line, Portion(amount), matched[key], targets)
        for key, line in preview.lines.items()
        if (amount := received_budget(line)) is not None and (key in preview.new or matched.get(key) in updated)
    ]
    replaced = {activity_id for line in lines for activity_id in line.shares or ()}
    earlier = basis_lines(targets.balances) if lines and not preview.registers_year else ()
    remaining = (line_without_activities(assigned, replaced) for assigned in earlier)
    return [*(_copy_budget_line(assigned) for assigned in remaining if assigned), *lines]


def _spending_lines(rows: Sequence[SheetRow], targets: RowTargets) -> list[NewLine]:
    """Return the rows with spending, and the unassigned rows, which keep their earlier figures by being listed."""
    lines = []
    for key, day, line, target in rows:
        if line.has_spending or target is None:
            amount = line.allotted or (line.paid or 0) + (line.unpaid or 0)
            new_line = _build_ledger_line(key, line, Portion(amount, line.unpaid, line.paid), target, targets)
            lines.append(replace(new_line, as_of=day, includes_paid=line.includes_paid and line.paid is None))
    return lines


def _build_ledger_line(
    key: str, line: ProgressLine, money: Portion, target: RowTarget | None, targets: RowTargets
) -> NewLine:
    """Convert a row to a ledger line, whose budget the target's activities share. Its spending is never divided."""
    budgets = targets.budget(target) if target else {}
    shares = dict(zip(budgets, _divide_amount(money.amount, list(budgets.values())), strict=True))
    # The Thai category says "recurrent" or "operating" for current expenditure, and "investment" for capital.
    is_current = any(word in line.category for word in ("ประจำ", "ดำเนินงาน"))
    expense: Expense | None = None
    if "ลงทุน" in line.category:
        expense = Expense.CAPITAL
    elif is_current:
        expense = Expense.CURRENT
    return NewLine(
        line.title,
        money.amount,
        umbrella=target.name[:2000] if target and target.name != line.title else "",
        category=line.category,
        code=line.code,
        expense=expense,
        committed=money.committed,
        paid=money.paid,
        key=key,
        shares=shares if target else None,
    )


def _divide_amount(amount: int, weights: list[int]) -> list[int]:
    """Divide an amount in proportion, exactly to the satang."""
    edges = [0, *accumulate(weights if any(weights) else [1] * len(weights))]
    return [amount * end // edges[-1] - amount * start // edges[-1] for start, end in pairwise(edges)]


def _copy_budget_line(assigned: AssignedLine) -> NewLine:
    line = assigned.line
    return NewLine(
        line.text,
        line.amount,
        umbrella=line.umbrella,
        category=line.category,
        code=line.code,
        expense=Expense(line.expense) if line.expense else None,
        key=line.key,
        shares=assigned.portions or None,
    )
