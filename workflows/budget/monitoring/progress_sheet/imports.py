"""Imports a sheet into a fiscal year: new projects, their budget, spending and progress, in one transaction.

A progress sheet is an office's own spreadsheet of projects. Each row is matched with a target, which is a project or
one of its activities. The rows then become progress reports, and lines of two ledger statements: the registered budget
and the spending. Activities that the sheet omits keep what was last reported about them.
"""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate, pairwise
from typing import Any, TypeAlias

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import UnitOfWork
from workflows.budget.ledger.command_support import lock_year
from workflows.budget.ledger.errors import InvalidEntry
from workflows.budget.ledger.follow_up import lock_year_process
from workflows.budget.ledger.imports import mask_except_codes
from workflows.budget.ledger.lines import AssignedLine, Portion
from workflows.budget.ledger.models import BudgetYear
from workflows.budget.ledger.permissions import budget_access_of
from workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from workflows.budget.ledger.states import Expense, ScreeningOutcome, StatementKind
from workflows.budget.ledger.years import find_year, load_project_row, open_year, set_screening
from workflows.budget.monitoring.progress_sheet.matching import RowTarget, RowTargets
from workflows.budget.monitoring.progress_sheet.preview import PreviewAnswers, SheetPreview, received_budget
from workflows.budget.monitoring.reports.models import ProgressReport
from workflows.budget.monitoring.reports.recording import NewReport, record_reports
from workflows.budget.monitoring.reports.status import COMPLETE, REPORT_ORDER, reports_in_force
from workflows.budget.readers.progress.headings import TABLE_KIND
from workflows.budget.readers.progress.reader import read_progress, read_year_list
from workflows.budget.readers.progress.records import ProgressLine, sum_known_amounts
from workflows.core.calendar import day_of
from workflows.core.fiscal_years import to_common_year
from workflows.imports.codec import build, dump, parse
from workflows.imports.errors import PreviewOutdated
from workflows.imports.models import StoredImport
from workflows.imports.readers.findings import ReaderFinding
from workflows.imports.readers.interpretation.choices import Choices
from workflows.imports.readers.sheets import OpenedFile
from workflows.imports.reading import TableReader
from workflows.imports.store import ParsedFile, mark_applied, require_ready
from workflows.organization.geography import provinces_overlapping
from workflows.organization.models import Unit
from workflows.plans.content.objects.name_matching import matching_key

_Progress: TypeAlias = dict[str, Any]
"""Progress values with the optional keys `percent`, `end` (an ISO date), `note` and `obstacles`."""


@dataclass(frozen=True, slots=True)
class SheetFile:
    """The parsed content of a progress sheet, as an import stores it."""

    lines: Sequence[ProgressLine]
    findings: Sequence[ReaderFinding]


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
        unit = self._unit
        year = self._year
        if kind == "progress":
            reading = read_progress(opened, province=unit, fiscal_year=year, choices=choices)
        else:
            reading = read_year_list(
                opened, province=unit, members=provinces_overlapping(unit), fiscal_year=year, choices=choices
            )
        content = dump(SheetFile(reading.lines, reading.findings))
        return ParsedFile(content, reading.interpretation, self.mask(opened, choices), rows=len(reading.lines))

    @override
    def mask(self, opened: OpenedFile, _choices: Choices, /) -> OpenedFile:
        return mask_except_codes(opened, TABLE_KIND)


def load_sheet_file(stored: StoredImport) -> SheetFile:
    """Return the rows and findings of an import."""
    return build(parse(stored.content), SheetFile)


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


def apply_sheet(uow: UnitOfWork, stored: StoredImport, answers: PreviewAnswers) -> SheetRecord:
    """Import a previewed sheet. Doubtful figures must have been confirmed."""
    lock_scope(uow, stored.scope)
    require_ready(stored)
    preview = build_sheet_preview(uow.session, stored, answers)
    if answers.as_of > day_of(uow.now):
        raise InvalidEntry(field="as_of")
    if not preview.lines or (preview.doubts and answers.confirmed != preview.fingerprint):
        raise PreviewOutdated(target=True)
    year = _add_projects(uow, preview)
    targets = RowTargets(uow.session, year.id)
    by_activity_uid = {
        target.activities[0].uid: target for target in targets.by_key.values() if len(target.activities) == 1
    }
    matched = preview.matched | {key: by_activity_uid[key] for key in preview.new}

    def record_lines(kind: StatementKind, lines: Sequence[NewLine]) -> list[int]:
        current = targets.balances.statements.get(kind)
        day = max(answers.as_of, current.as_of if current else dt.date.min)
        new_statement = NewStatement(kind, day, lines, file_name=stored.name, file_sha256=stored.sha256 or "")
        new_statement = replace(new_statement, last_movement=current.last_movement if current else 0)
        recorded = record_statement(uow, year.id, new_statement) if lines else None
        return [recorded.statement.id] if recorded and recorded.created else []

    statements = record_lines(StatementKind.REGISTERED, budget_lines(preview, targets, matched))
    statements += record_lines(StatementKind.SPENDING, spending_lines(preview, targets, matched))
    reports = record_reports(uow, year.id, list(reports_from_sheet(uow.session, year.id, preview, targets, matched)))
    sheet_record = SheetRecord(year.id, sorted({matched[key].project.id for key in preview.new}), statements, reports)
    outcome = {
        "as_of": answers.as_of.isoformat(),
        "projects": len(sheet_record.projects),
        "statements": len(statements),
        "reports": len(reports),
        "unassigned": sum(line.has_spending and key not in matched for key, line in preview.lines.items()),
    }
    mark_applied(stored, outcome=outcome, rejected=dump(replace(load_sheet_file(stored), lines=())), now=uow.now)
    stored.undo = dump(sheet_record)
    return sheet_record


def _add_projects(uow: UnitOfWork, preview: SheetPreview) -> BudgetYear:
    if preview.year and not preview.new:
        return preview.year
    existing_rows = [load_project_row(uow.session, project) for project in preview.targets.projects]
    year = open_year(uow, preview.unit, preview.fiscal_year, [*existing_rows, *preview.projects])
    results: dict[str, tuple[ScreeningOutcome, int] | None] = {}
    for key, line in preview.new.items():
        if line.result:
            supported = 0 if line.result == ScreeningOutcome.UNSUPPORTED else line.allotted or 0
            results[key] = (ScreeningOutcome(line.result), supported)
        else:
            results[key] = None
    set_screening(uow, year.id, results, on=preview.answers.as_of)
    return year


def reports_from_sheet(
    session: Session, year_id: int, preview: SheetPreview, targets: RowTargets, matched: Mapping[str, RowTarget]
) -> Iterator[NewReport]:
    """Yield a report for each project whose progress the sheet states."""
    projects = defaultdict(list)
    history = defaultdict(list)
    for key, target in matched.items():
        projects[target.project.id].append(key)
    for report in session.scalars(select(ProgressReport).where(reports_in_force([year_id])).order_by(*REPORT_ORDER)):
        history[report.project_id].append(report)
    for project_id, keys in projects.items():
        day = max(map(preview.day, keys))
        rows = [_weighted_progress(preview.lines[key]) for key in keys]
        by_activity = defaultdict(list)
        for key, row in zip(keys, rows, strict=True):
            for activity in matched[key].activities:
                by_activity[str(activity.id)].append(row)
        parts = {key: _combine_progress(activity_rows) for key, activity_rows in by_activity.items()}
        # "P" and a project's id form the key of the target that covers the whole project.
        budgets = {str(key): amount for key, amount in targets.budget(targets.by_key[f"P{project_id}"]).items()}
        last_progress = _last_activity_progress(
            [earlier for earlier in history[project_id] if earlier.as_of <= day], budgets
        )
        omitted = [(last_progress[key], amount) for key, amount in budgets.items() if amount and key not in parts]
        if progress := _project_progress(
            rows, omitted, is_repeated=all(last_progress[key] == part for key, part in parts.items())
        ):
            percent = int(progress["percent"]) if "percent" in progress else None
            end = dt.date.fromisoformat(progress["end"]) if "end" in progress else None
            yield NewReport(
                project_id, day, percent, end, progress.get("note"), obstacles=progress.get("obstacles"), parts=parts
            )


def _project_progress(
    rows: Sequence[tuple[_Progress, int]], omitted: Sequence[tuple[_Progress, int]], *, is_repeated: bool
) -> _Progress:
    """Combine the sheet's rows and the omitted activities into the project's new progress.

    The end date of finished rows is not taken as the end date of the omitted work.
    """
    stated = _combine_progress(rows)
    if omitted and stated.get("percent") == COMPLETE:
        if is_repeated:
            return {}
        if "end" not in _combine_progress(omitted):
            stated.pop("end", None)
    return {name: value for name, value in _combine_progress([*rows, *omitted]).items() if name in stated}


def _make_progress(
    percent: float | None, end: dt.date | str | None, note: str | None, obstacles: str | None = None
) -> _Progress:
    values = {"percent": percent, "end": str(end) if end else None, "note": note or None, "obstacles": obstacles}
    return {name: value for name, value in values.items() if value is not None}


def _weighted_progress(line: ProgressLine) -> tuple[_Progress, int]:
    """Return a row's progress, and its budget as the weight for averaging."""
    end = line.expected_end.last if line.expected_end else None
    note = line.note if line.remark is None else line.remark
    return _make_progress(line.progress, end, note, line.obstacles), line.allotted or 1


def _combine_progress(parts: Sequence[tuple[_Progress, int]]) -> _Progress:
    """Return the latest end, all notes, and the progress weighted by budget if every part states one."""
    percent = None
    if all("percent" in part for part, _ in parts):
        weighted_sum = sum(round(part["percent"] * 100) * weight for part, weight in parts)
        percent = weighted_sum // sum(weight for _, weight in parts) / 100
    return _make_progress(
        percent,
        max(part.get("end", "") for part, _ in parts),
        _join_texts(parts, "note"),
        _join_texts(parts, "obstacles"),
    )


def _join_texts(parts: Sequence[tuple[_Progress, int]], name: str) -> str | None:
    texts = dict.fromkeys(text for part, _ in parts if name in part for text in part[name].split("; "))
    return "; ".join(filter(None, texts))[:2000] if texts else None


def _last_activity_progress(reports: Sequence[ProgressReport], activities: Collection[str]) -> dict[str, _Progress]:
    """Return the last reported progress of each activity. A project's new end date applies to all activities."""
    progress_by_activity: dict[str, _Progress] = {key: {} for key in activities}
    end = None
    for report in reports:
        stored = json.loads(report.parts or "{}")
        for key, part in progress_by_activity.items():
            if report.parts is None:
                part.update(_make_progress(None, None if report.expected_end == end else report.expected_end, None))
            elif key in stored:
                part.pop("note", None)
                part.pop("obstacles", None)
                part.update(stored[key])
        end = report.expected_end or end
    return progress_by_activity


def budget_lines(preview: SheetPreview, targets: RowTargets, matched: Mapping[str, RowTarget]) -> list[NewLine]:
    """Return the registered budget's lines with the sheet's additions and accepted corrections.

    The list is empty if the sheet neither adds nor corrects anything.
    """
    updated = preview.differing_budgets if preview.answers.updates_budget and preview.may_update_budget else {}
    lines = [
        _build_ledger_line(key, line, Portion(amount), matched[key], targets)
        for key, line in preview.lines.items()
        if (amount := received_budget(line)) is not None and (key in preview.new or matched.get(key) in updated)
    ]
    replaced = {activity_id for line in lines for activity_id in line.shares or ()}
    basis = targets.balances.basis
    earlier = targets.balances.lines[basis.kind] if basis and lines and not preview.registers_year else ()
    return [
        *(remaining for earlier_line in earlier if (remaining := _line_without_activities(earlier_line, replaced))),
        *lines,
    ]


def spending_lines(preview: SheetPreview, targets: RowTargets, matched: Mapping[str, RowTarget]) -> list[NewLine]:
    """Return the sheet's spending, and the earlier lines that it does not replace, each with its own date."""
    position = targets.balances
    earlier = {earlier_line.line.key: earlier_line for earlier_line in position.lines.get(StatementKind.SPENDING, ())}
    lines = []
    for key, row in preview.lines.items():
        if row.has_spending and key not in preview.outdated:
            line = replace(row, paid=earlier[key].line.paid) if row.paid is None and key in earlier else row
            target = matched.get(key)
            amount = line.allotted or (line.paid or 0) + (line.unpaid or 0)
            new_line = _build_ledger_line(key, line, Portion(amount, line.unpaid, line.paid), target, targets)
            lines.append(replace(new_line, as_of=preview.day(key)))
    keys = {line.key for line in lines}
    fresh = [line for line in lines if line.key not in earlier]  # Such a row may be an earlier one under another name.
    replaced = {activity_id for line in fresh for activity_id in line.shares or ()}
    names = {name for line in fresh for name in (line.code, matching_key(line.text)) if name}
    assigned = {key for earlier_line in earlier.values() for key in earlier_line.portions}
    covers_all_assigned = bool(assigned) and assigned <= {
        activity_id for line in lines for activity_id in line.shares or ()
    }
    for key, earlier_line in earlier.items() if lines else ():
        is_renamed = not names.isdisjoint((earlier_line.line.code, matching_key(earlier_line.line.text)))
        is_gone = not earlier_line.portions and key not in preview.lines and (covers_all_assigned or is_renamed)
        if key not in keys and not is_gone and (remaining := _line_without_activities(earlier_line, replaced)):
            lines.append(
                replace(remaining, as_of=earlier_line.line.as_of or position.statements[StatementKind.SPENDING].as_of)
            )
    return lines


def _build_ledger_line(
    key: str, line: ProgressLine, money: Portion, target: RowTarget | None, targets: RowTargets
) -> NewLine:
    """Convert a row to a ledger line, dividing its money among the target's activities by their budgets."""
    weights = targets.budget(target) if target else {}
    parts = [_divide_amount(satang, list(weights.values())) for satang in money]
    shares = {
        activity_id: Portion(amount or 0, committed, paid)
        for activity_id, amount, committed, paid in zip(weights, *parts, strict=True)
    }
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


def _divide_amount(amount: int | None, weights: list[int]) -> list[int | None]:
    """Divide an amount in proportion, exactly to the satang."""
    if amount is None or not weights:
        return [None] * len(weights)
    edges = [0, *accumulate(weights if any(weights) else [1] * len(weights))]
    return [amount * end // edges[-1] - amount * start // edges[-1] for start, end in pairwise(edges)]


def _line_without_activities(assigned: AssignedLine, activities: Collection[int]) -> NewLine | None:
    """Return an earlier line without the shares of some activities, unless nothing remains."""
    line = assigned.line
    remaining = {key: part for key, part in assigned.portions.items() if key not in activities}
    removed = [part for key, part in assigned.portions.items() if key in activities]
    if removed and not remaining and not assigned.remainder:
        return None
    return NewLine(
        line.text,
        line.amount - sum(part.amount for part in removed),
        umbrella=line.umbrella,
        category=line.category,
        code=line.code,
        expense=Expense(line.expense) if line.expense else None,
        key=line.key,
        shares=remaining or None,
        committed=sum_known_amounts(*(part.committed for part in remaining.values())) if removed else line.committed,
        paid=sum_known_amounts(*(part.paid for part in remaining.values())) if removed else line.paid,
    )
