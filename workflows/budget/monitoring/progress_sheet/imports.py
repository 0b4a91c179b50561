"""Imports a sheet into a fiscal year: new projects, their budget, spending and progress, in one transaction.

Turns a sheet's rows into progress reports. Activities that the sheet omits keep what was last said about them.
"""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, TypeAlias

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import UnitOfWork
from workflows.budget.ledger.command_support import lock_year
from workflows.budget.ledger.errors import InvalidEntry
from workflows.budget.ledger.follow_up import hold_process
from workflows.budget.ledger.imports import mask_except_codes
from workflows.budget.ledger.models import BudgetYear
from workflows.budget.ledger.permissions import access_of
from workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from workflows.budget.ledger.states import Outcome, StatementKind
from workflows.budget.ledger.years import find_year, open_year, row_of, set_screening
from workflows.budget.monitoring.progress_sheet import ledger_lines
from workflows.budget.monitoring.progress_sheet.matching import Target, Targets
from workflows.budget.monitoring.progress_sheet.preview import Answers, Review
from workflows.budget.monitoring.reports.models import Report
from workflows.budget.monitoring.reports.recording import NewReport, record_reports
from workflows.budget.monitoring.reports.status import COMPLETE, in_force
from workflows.budget.readers.progress.headings import TABLE_KIND
from workflows.budget.readers.progress.reader import read_progress, read_year_list
from workflows.budget.readers.progress.records import ProgressLine
from workflows.core.calendar import day_of
from workflows.core.fiscal_years import to_common_year
from workflows.imports.codec import build, dump, parse
from workflows.imports.errors import PreviewOutdated
from workflows.imports.models import StoredImport
from workflows.imports.readers.findings import Finding
from workflows.imports.readers.interpretation.choices import Choices
from workflows.imports.readers.sheets import Opened
from workflows.imports.reading import TableReader
from workflows.imports.store import Parsed, mark_applied, require_ready
from workflows.organization.geography import provinces_around
from workflows.organization.models import Unit

_Part: TypeAlias = dict[str, Any]
"""Whichever of `percent`, `end` (an ISO date), `note` and `obstacles` are known."""


@dataclass(frozen=True, slots=True)
class SheetFile:
    """What an import stores of a file."""

    lines: Sequence[ProgressLine]
    findings: Sequence[Finding]


@dataclass(frozen=True, slots=True)
class SheetRecord:
    """The ids of what an import has added."""

    year_id: int
    projects: Sequence[int]
    statements: Sequence[int]
    reports: Sequence[int]


class SheetReader(TableReader):
    """Reads a progress sheet, or else a project list, for one unit and fiscal year (B.E.)."""

    def __init__(self, unit: str, fiscal_year: int, kind: str = "") -> None:
        self._unit, self._year = unit, to_common_year(fiscal_year)
        self.kinds = (kind,) if kind else ("progress", "projects")

    @override
    def read(self, opened: Opened, kind: str, choices: Choices, /) -> Parsed:
        unit, year = self._unit, self._year
        if kind == "progress":
            found = read_progress(opened, province=unit, fiscal_year=year, choices=choices)
        else:
            found = read_year_list(
                opened, province=unit, members=provinces_around(unit), fiscal_year=year, choices=choices
            )
        content = dump(SheetFile(found.lines, found.findings))
        return Parsed(content, found.interpretation, self.mask(opened, choices), rows=len(found.lines))

    @override
    def mask(self, opened: Opened, _choices: Choices, /) -> Opened:
        return mask_except_codes(opened, TABLE_KIND)


def file_of(stored: StoredImport) -> SheetFile:
    """Return the rows and findings of an import."""
    return build(parse(stored.content), SheetFile)


def split_scope(scope: str) -> tuple[str, int]:
    """Return the unit and fiscal year of an import."""
    unit, _slash, year = scope.partition("/")
    return unit, int(year)


def review_of(session: Session, stored: StoredImport, answers: Answers) -> Review:
    """Return what an import would do."""
    return Review(session, *split_scope(stored.scope), file_of(stored).lines, answers)


def lock_scope(uow: UnitOfWork, scope: str) -> None:
    """Check that the actor keeps the unit's ledger, and lock the year, which need not be open."""
    unit, fiscal_year = split_scope(scope)
    access_of(uow).require_write(unit)
    uow.session.get(Unit, unit, with_for_update={"key_share": True})
    if year := find_year(uow.session, unit, fiscal_year):
        hold_process(uow, year.id)
        lock_year(uow, year.id)


def apply_sheet(uow: UnitOfWork, stored: StoredImport, answers: Answers) -> SheetRecord:
    """Import a previewed sheet. Doubtful figures must have been confirmed."""
    lock_scope(uow, stored.scope)
    require_ready(stored)
    review = review_of(uow.session, stored, answers)
    if answers.as_of > day_of(uow.now):
        raise InvalidEntry(field="as_of")
    if not review.lines or (review.doubts and answers.confirmed != review.fingerprint):
        raise PreviewOutdated(target=True)
    year = _add_projects(uow, review)
    targets = Targets(uow.session, year.id)
    single = {one.activities[0].uid: one for one in targets.by_key.values() if len(one.activities) == 1}
    matched = review.matched | {key: single[key] for key in review.new}

    def record(kind: StatementKind, lines: Sequence[NewLine]) -> list[int]:
        current = targets.position.statements.get(kind)
        day = max(answers.as_of, current.as_of if current else dt.date.min)
        new = NewStatement(kind, day, lines, file_name=stored.name, file_sha256=stored.sha256 or "")
        new = replace(new, last_movement=current.last_movement if current else 0)
        recorded = record_statement(uow, year.id, new) if lines else None
        return [recorded.statement.id] if recorded and recorded.created else []

    statements = record(StatementKind.REGISTERED, ledger_lines.budget_lines(review, targets, matched))
    statements += record(StatementKind.SPENDING, ledger_lines.spending_lines(review, targets, matched))
    reports = record_reports(uow, year.id, list(reports_of(uow.session, year.id, review, targets, matched)))
    done = SheetRecord(year.id, sorted({matched[key].project.id for key in review.new}), statements, reports)
    outcome = {
        "as_of": answers.as_of.isoformat(),
        "projects": len(done.projects), "statements": len(statements), "reports": len(reports),
        "unassigned": sum(line.has_spending and key not in matched for key, line in review.lines.items()),
    }  # fmt: skip
    mark_applied(stored, outcome=outcome, rejected=dump(replace(file_of(stored), lines=())), now=uow.now)
    stored.undo = dump(done)
    return done


def _add_projects(uow: UnitOfWork, review: Review) -> BudgetYear:
    if review.year and not review.new:
        return review.year
    kept = [row_of(uow.session, one) for one in review.targets.projects]
    year = open_year(uow, review.unit, review.fiscal_year, [*kept, *review.projects])
    results = {
        key: (Outcome(one.result), 0 if one.result == Outcome.UNSUPPORTED else one.allotted or 0)
        if one.result
        else None
        for key, one in review.new.items()
    }
    set_screening(uow, year.id, results, on=review.answers.as_of)
    return year


def reports_of(
    session: Session, year_id: int, review: Review, targets: Targets, matched: Mapping[str, Target]
) -> Iterator[NewReport]:
    """Yield a report for each project about whose work the sheet says something."""
    projects, history = defaultdict(list), defaultdict(list)
    for key, target in matched.items():
        projects[target.project.id].append(key)
    for report in session.scalars(select(Report).where(in_force([year_id])).order_by(Report.as_of, Report.id)):
        history[report.project_id].append(report)
    for project_id, keys in projects.items():
        day, rows = max(map(review.day, keys)), [_weighted(review.lines[key]) for key in keys]
        by_activity = defaultdict(list)
        for key, row in zip(keys, rows, strict=True):
            for activity in matched[key].activities:
                by_activity[str(activity.id)].append(row)
        parts = {key: _combined(some) for key, some in by_activity.items()}
        budgets = {str(key): amount for key, amount in targets.budget(targets.by_key[f"P{project_id}"]).items()}
        known = _known([one for one in history[project_id] if one.as_of <= day], budgets)
        omitted = [(known[key], amount) for key, amount in budgets.items() if amount and key not in parts]
        if whole := _whole(rows, omitted, is_repeated=all(known[key] == one for key, one in parts.items())):
            percent = int(whole["percent"]) if "percent" in whole else None
            end = dt.date.fromisoformat(whole["end"]) if "end" in whole else None
            yield NewReport(
                project_id, day, percent, end, whole.get("note"), obstacles=whole.get("obstacles"), parts=parts
            )


def _whole(rows: Sequence[tuple[_Part, int]], omitted: Sequence[tuple[_Part, int]], *, is_repeated: bool) -> _Part:
    """Return the project's new values. Finished rows say nothing about when the omitted work will end."""
    stated = _combined(rows)
    if omitted and stated.get("percent") == COMPLETE:
        if is_repeated:
            return {}
        if "end" not in _combined(omitted):
            stated.pop("end", None)
    return {name: value for name, value in _combined([*rows, *omitted]).items() if name in stated}


def _part(percent: float | None, end: dt.date | str | None, note: str | None, obstacles: str | None = None) -> _Part:
    values = {"percent": percent, "end": str(end) if end else None, "note": note or None, "obstacles": obstacles}
    return {name: value for name, value in values.items() if value is not None}


def _weighted(line: ProgressLine) -> tuple[_Part, int]:
    end, note = line.expected_end.last if line.expected_end else None, line.note if line.remark is None else line.remark
    return _part(line.progress, end, note, line.obstacles), line.allotted or 1


def _combined(parts: Sequence[tuple[_Part, int]]) -> _Part:
    """Return the latest end, all notes, and the progress weighted by budget if every part states one."""
    percent = None
    if all("percent" in one for one, _ in parts):
        done = sum(round(one["percent"] * 100) * weight for one, weight in parts)
        percent = done // sum(weight for _, weight in parts) / 100
    return _part(
        percent, max(one.get("end", "") for one, _ in parts), _joined(parts, "note"), _joined(parts, "obstacles")
    )


def _joined(parts: Sequence[tuple[_Part, int]], name: str) -> str | None:
    texts = dict.fromkeys(text for one, _ in parts if name in one for text in one[name].split("; "))
    return "; ".join(filter(None, texts))[:2000] if texts else None


def _known(reports: Sequence[Report], activities: Collection[str]) -> dict[str, _Part]:
    """Return what was last said about each activity. A new end of the whole project applies to all of them."""
    known: dict[str, _Part] = {key: {} for key in activities}
    end = None
    for report in reports:
        stored = json.loads(report.parts or "{}")
        for key, part in known.items():
            if report.parts is None:
                part.update(_part(None, None if report.expected_end == end else report.expected_end, None))
            elif key in stored:
                part.pop("note", None)
                part.pop("obstacles", None)
                part.update(stored[key])
        end = report.expected_end or end
    return known
