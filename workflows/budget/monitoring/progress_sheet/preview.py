"""Calculates the changes that importing a progress sheet would make, for both the preview and the import.

Each row of the office's sheet is matched with a target, which is a project or activity in the budget ledger. A row's
`result` is its screening outcome, where Y2 means that the project is in reserve and has no budget yet.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import BudgetPosition, sum_positions
from saanphaen.workflows.budget.ledger.lines import AssignedLine, Portion
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Movement, StatementLine
from saanphaen.workflows.budget.ledger.owners import is_own_office
from saanphaen.workflows.budget.ledger.reconciliation import SpendingSheet, counted_lines
from saanphaen.workflows.budget.ledger.states import ScreeningOutcome, StatementKind
from saanphaen.workflows.budget.ledger.years import ProjectRow, find_year
from saanphaen.workflows.budget.monitoring.progress_sheet.matching import (
    RowTarget,
    RowTargets,
    digest,
    index_rows_by_key,
)
from saanphaen.workflows.budget.monitoring.progress_sheet.projects import new_projects
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import (
    ProgressLine,
    earlier_periods,
    latest_lines,
    sum_known_amounts,
)

# The actions for an unmatched row: add it as a project, ignore it, or count it only in the year's total.
NEW = "new"
SKIP = "skip"
UNASSIGNED = "unassigned"
_SUSPICIOUS_FACTOR: Final = 10


@dataclass(frozen=True, slots=True)
class PreviewAnswers:
    """The choices that the planner makes on the preview page."""

    as_of: dt.date | None  # None until the file or the planner has given the date of the figures.
    rows: Mapping[str, str] = field(default_factory=dict)  # a target's key, NEW, SKIP or UNASSIGNED by row key
    updates_budget: bool = False
    confirmed: str = ""  # The `fingerprint` of the doubtful figures that the planner has confirmed.
    shown: str = ""  # The `effect` of the preview that the planner saw, if any.


class DoubtfulFigure(NamedTuple):
    """A figure that needs confirmation, and the one that it conflicts with."""

    reason: str
    line: ProgressLine
    amount: int
    other: int


def received_budget(line: ProgressLine) -> int | None:
    """Return the money that a row has received. A Y2 project has none until it spends."""
    is_waiting = line.result in (ScreeningOutcome.Y2, ScreeningOutcome.UNSUPPORTED) and not (
        line.paid or line.committed
    )
    return None if is_waiting else line.allotted


def _keyed_rows(lines: Sequence[ProgressLine]) -> dict[str, ProgressLine]:
    return index_rows_by_key(
        line if line.result and received_budget(line) is None else line.with_zeros() for line in lines
    )


class SheetRow(NamedTuple):
    """A row to store, with the date of its figures. `target` is None if the row is unassigned."""

    key: str
    day: dt.date
    line: ProgressLine
    target: RowTarget | None


class SheetPreview:
    """Compares a file's rows with a unit's fiscal year (B.E.), which need not be open."""

    def __init__(
        self, session: Session, unit: str, fiscal_year: int, lines: Sequence[ProgressLine], answers: PreviewAnswers
    ) -> None:
        self._session = session
        self.unit = unit
        self.fiscal_year = fiscal_year
        self.answers = answers
        # Without a date, the preview shows the figures as the newest ones. They cannot be imported yet.
        self.as_of = answers.as_of or dt.date.max
        self.year = find_year(session, unit, fiscal_year)
        self.targets = RowTargets(session, self.year.id if self.year else None)
        # A year that comes from an action plan takes no new projects from a sheet.
        self.may_add_projects = self.year is None or self.year.document_id is None
        # Whether the sheet supplies the year's first projects.
        self.registers_year = self.may_add_projects and not self.targets.projects
        year_lines = [line for line in lines if line.year in (None, to_common_year(fiscal_year))]
        self._year_lines = year_lines
        rows = _keyed_rows(latest_lines(year_lines))
        self.other_year_row_count = len(lines) - len(year_lines)
        self.superseded_row_count = len(year_lines) - len(rows)
        self.has_figures = any(line.has_figures for line in year_lines)
        self.lines: dict[str, ProgressLine] = {}
        self.matched: dict[str, RowTarget] = {}
        self.unmatched: dict[str, tuple[ProgressLine, str]] = {}  # Each row with the action chosen for it.
        self.new: dict[str, ProgressLine] = {}
        newest = max((line.as_of for line in year_lines if line.has_figures and line.as_of), default=None)
        for key, line in rows.items():
            older_date = line.as_of if line.as_of and newest and line.as_of < newest else None
            self._classify_row(
                key, replace(line, as_of=min(older_date or self.as_of, self.as_of)), is_old=bool(older_date)
            )
        self.outdated = self._find_outdated_rows()

    def _classify_row(self, key: str, line: ProgressLine, *, is_old: bool) -> None:
        """Match a row with a target, or else apply the planner's choice or the default action to it.

        A row that is not matched, added or skipped counts in the year's total until a planner assigns it.
        """
        target = self.targets.find(key, line)
        if target is None:
            default = NEW if self.registers_year or (self.may_add_projects and not self.has_figures) else UNASSIGNED
            # The newest sheet may spell the name differently.
            default = SKIP if is_old and not line.code else default
            choice = self.answers.rows.get(key, "")
            target = self.targets.by_key.get(choice)
            choice = choice if target or choice in self.actions else default
            if not self.registers_year or default == SKIP:
                self.unmatched[key] = line, choice
            if choice == SKIP:
                return
            if choice == NEW:
                self.new[key] = line
        self.lines[key] = line
        if target:
            self.matched[key] = target

    @property
    def actions(self) -> tuple[str, ...]:
        """The actions that are available for an unmatched row, apart from choosing its target."""
        return (UNASSIGNED, NEW, SKIP) if self.may_add_projects else (UNASSIGNED, SKIP)

    def _find_outdated_rows(self) -> set[str]:
        """Return the rows for which the ledger, or another row, has newer spending."""
        position = self.targets.balances
        # The date of the newest spending, by line key and by activity id.
        days = defaultdict[object, dt.date](lambda: dt.date.min)
        for assigned in position.lines.get(StatementKind.SPENDING, ()):
            for line_or_activity in (assigned.line.key, *assigned.portions):
                days[line_or_activity] = max(
                    days[line_or_activity], assigned.line.as_of or position.statements[StatementKind.SPENDING].as_of
                )
        activity_ids = {key: [activity.id for activity in target.activities] for key, target in self.matched.items()}
        for key in (key for key in activity_ids if self.lines[key].has_spending):
            days |= {activity_id: max(days[activity_id], self.day(key)) for activity_id in activity_ids[key]}
        newest = {key: min(days[activity_id] for activity_id in ids) for key, ids in activity_ids.items() if ids}
        return {key for key in self.lines if max(days[key], newest.get(key, dt.date.min)) > self.day(key)}

    @cached_property
    def history_rows(self) -> set[str]:
        """The rows whose spending is stored but does not count now, because a sheet or a report is newer."""
        reported = {key for key, target in self.matched.items() if self._is_reported_since(target, self.day(key))}
        return {key for key in self.outdated | reported | self.replaced_rows if self.lines[key].has_spending}

    @cached_property
    def unassigned_rows(self) -> set[str]:
        """The rows that have spending but get no project."""
        return {key for key, line in self.lines.items() if line.has_spending} - self.matched.keys() - self.new.keys()

    @cached_property
    def replaced_rows(self) -> set[str]:
        """The unassigned rows that the ledger would drop, because a newer sheet may list them under other names."""
        sheets = self.targets.balances.sheets
        oldest = min(map(self.day, self.unassigned_rows), default=dt.date.max)
        if all(sheet.statement.as_of <= oldest for sheet in sheets):
            return set()
        draft = self._draft_sheet(max(sheet.statement.id for sheet in sheets) + 1)
        return self.unassigned_rows - {assigned.line.key for assigned in counted_lines([*sheets, draft])}

    def _draft_sheet(self, statement_id: int) -> SpendingSheet:
        """Return the rows as an unsaved sheet without amounts. New activities get negative ids."""
        activity_ids = {key: [activity.id for activity in target.activities] for key, target in self.matched.items()}
        activity_ids |= {key: [-number] for number, key in enumerate(self.new, 1)}
        lines = []
        for key, row in self.lines.items():
            if row.has_spending:
                line = StatementLine(
                    statement_id=statement_id,
                    key=key,
                    text=row.title,
                    code=row.code,
                    as_of=self.day(key),
                    amount=0,
                    paid=0,
                )
                lines.append(AssignedLine(line, dict.fromkeys(activity_ids.get(key, ()), Portion(0)), 0, {}))
        return SpendingSheet(LedgerStatement(id=statement_id, as_of=self.as_of, is_partial=True), lines)

    @property
    def effect(self) -> str:
        """A hash of the parts of the preview that depend on the date and on the choices for rows."""
        targets = {key: target.key for key, target in self.matched.items()}
        budgets = {target.key: amount for target, amount in self.differing_budgets.items()}
        parts: list[object] = [list(self.lines), list(self.new), targets, budgets, sorted(self.history_rows)]
        if self.targets.balances.year_end:  # The date decides what is carried over and what lapses.
            parts.append(self.as_of)
        return digest(repr(tuple(parts)))

    @property
    def is_after_carry_over(self) -> bool:
        """Whether the sheet is dated after the last day for paying carried money."""
        return self.answers.as_of is not None and self.targets.balances.is_after_carry_over(self.as_of)

    @property
    def is_unconfirmed(self) -> bool:
        """Whether there are doubtful figures that the planner has not confirmed."""
        return bool(self.doubts) and self.answers.confirmed != self.fingerprint

    @property
    def is_unseen(self) -> bool:
        """Whether the import would do something other than the preview that the planner saw."""
        return self.answers.shown not in {"", self.effect}

    def earlier_rows(self, targets: RowTargets, matched: Mapping[str, RowTarget]) -> Iterator[SheetRow]:
        """Yield the rows of the file's earlier periods, oldest first. `targets` includes the projects that it adds.

        Such a row follows the choice for its latest version. Without one, it needs a target that no other row of its
        period has, because its money could otherwise count twice.
        """
        for day, lines in earlier_periods(self._year_lines).items():
            rows = _keyed_rows(lines)
            taken = {activity.id for key in rows if key in matched for activity in matched[key].activities}
            for key, line in rows.items():
                is_decided = key in self.lines or key in self.unmatched
                target = matched.get(key) if is_decided else targets.find(key, line)
                is_free = target is not None and taken.isdisjoint(activity.id for activity in target.activities)
                if line.has_figures and (key in self.lines or is_free):
                    yield SheetRow(key, min(day, self.as_of), line, target)

    def day(self, key: str) -> dt.date:
        """Return the date of a row's figures."""
        return self.lines[key].as_of or self.as_of

    def by_target(self) -> dict[RowTarget, list[ProgressLine]]:
        """Return the matched rows by target, without the outdated rows."""
        lines_by_target = defaultdict(list)
        for key, target in self.matched.items():
            if key not in self.outdated:
                lines_by_target[target].append(self.lines[key])
        return lines_by_target

    @cached_property
    def projects(self) -> list[ProjectRow]:
        """The projects to add.

        Y2 projects are funded by rank, so a list that has Y2 projects but no ranks is ranked in its own order.
        """
        used_uids = {project.uid for project in self.targets.projects}
        rows = new_projects(self._session, self.unit, self.fiscal_year, self.new, used_uids) if self.new else []
        if any(row.rank for row in rows) or all(line.result != ScreeningOutcome.Y2 for line in self.new.values()):
            return rows
        last_rank = max([len(used_uids), *(project.rank or 0 for project in self.targets.projects)])
        return [replace(row, rank=rank) for rank, row in enumerate(rows, last_rank + 1)]

    @property
    def unowned_project_count(self) -> int:
        """The number of new projects whose owner is neither a registered office nor the unit's own office."""
        return sum(not (project.owner or is_own_office(project.owner_name, self.unit)) for project in self.projects)

    def unfunded_total(self, result: str) -> int:
        """Return the total of the rows that have this screening result and get no budget."""
        return sum(
            line.allotted or 0
            for line in self.lines.values()
            if line.result == result and received_budget(line) is None
        )

    @cached_property
    def differing_budgets(self) -> dict[RowTarget, int]:
        """The budgets that the sheet states differently from the ledger, with or without their recalled money.

        The sheet states no budget for a target if the budget in one of its rows is unreadable.
        """
        stated = {
            target: sum_known_amounts(*map(received_budget, lines))
            for target, lines in self.by_target().items()
            if not any(line.has_unreadable_budget for line in lines)
        }
        return {
            target: budget
            for target, budget in stated.items()
            if budget is not None
            and sum(self.targets.budget(target).values()) - budget not in (0, self._recalled(target))
        }

    def _recalled(self, target: RowTarget) -> int:
        return sum(self.targets.balances.activity_or_pool(activity.id).recalled for activity in target.activities)

    @cached_property
    def may_update_budget(self) -> bool:
        """Whether the sheet may replace the ledger's budgets.

        It may not once money has been moved, because it is unknown whether the sheet includes those movements.
        A recorded year end also fixes the budgets.
        """
        moved = select(Movement.id).where(Movement.year_id == (self.year.id if self.year else 0)).limit(1)
        basis = self.targets.balances.basis
        return (
            self.may_add_projects
            and (not basis or basis.kind == StatementKind.REGISTERED)
            and not self.targets.balances.has_year_end
            and not self._session.scalar(moved)
        )

    @cached_property
    def doubts(self) -> list[DoubtfulFigure]:
        """The figures that are probably typing errors."""
        single_rows = [
            (None, [line]) for key, line in self.lines.items() if key not in self.matched or key in self.outdated
        ]
        return [
            doubt
            for target, lines in (*self.by_target().items(), *single_rows)
            for doubt in self._find_doubts(target, lines)
        ]

    @property
    def fingerprint(self) -> str:
        """A hash of the doubtful figures, so that a confirmation covers only the figures that were shown."""
        return digest(repr([(doubt.reason, doubt.line.at, doubt.amount, doubt.other) for doubt in self.doubts]))

    def _with_newer_reports(self, target: RowTarget, day: dt.date) -> set[int]:
        balances = self.targets.balances
        activity_ids = (activity.id for activity in target.activities if balances.has_office_figures(activity.id))
        return {key for key in activity_ids if (balances.spending_of(key).last_office_day or day) > day}

    def _is_reported_since(self, target: RowTarget, day: dt.date) -> bool:
        """Return whether a row counts for nothing now. A project's row counts until each funded activity reports."""
        if len(target.activities) == 1:
            return bool(self._with_newer_reports(target, day))
        reports = [
            self.targets.balances.reported.get(key, ()) for key, budget in self.targets.budget(target).items() if budget
        ]
        return bool(reports) and all(
            any(report.as_of > day and report.committed is not None for report in figures) for figures in reports
        )

    def _ledger_position(self, target: RowTarget | None, day: dt.date) -> BudgetPosition:
        """Return the money with which a row is compared. A report that is newer than the row does not count."""
        balances = self.targets.balances
        activity_ids = [activity.id for activity in target.activities] if target else []
        whole = balances.whole_project(target.project.id) if target and activity_ids[1:] else None
        positions = balances.spending_positions_of(activity_ids) if whole else balances.activities
        recorded = sum_positions(positions[key] for key in activity_ids if key in positions)
        if target and self._with_newer_reports(target, day):
            figures = [balances.imported[key] for key in activity_ids if key in balances.imported]
            figures = [whole.spending.row.figures[-1]] if whole else figures
            recorded.paid = sum_known_amounts(*(figure.paid for figure in figures))
            recorded.committed = sum_known_amounts(*(figure.committed for figure in figures))
        return recorded

    def _find_doubts(self, target: RowTarget | None, lines: Sequence[ProgressLine]) -> Iterator[DoubtfulFigure]:
        recorded = self._ledger_position(target, lines[0].as_of or self.as_of)
        paid = sum_known_amounts(*(line.paid for line in lines))
        sheet_budget = sum_known_amounts(*map(received_budget, lines))
        spent = (paid or 0) + sum(line.unpaid or 0 for line in lines)
        budget = min((amount for amount in (sheet_budget, recorded.budget) if amount is not None), default=None)
        if (
            sheet_budget
            and recorded.budget
            and max(sheet_budget, recorded.budget) >= _SUSPICIOUS_FACTOR * min(sheet_budget, recorded.budget)
        ):
            yield DoubtfulFigure("budget_jump", lines[0], sheet_budget, recorded.budget)
        elif budget is not None and spent > budget:
            yield DoubtfulFigure("overspent", lines[0], spent, budget)
        elif paid is not None and paid < (recorded.paid or 0):
            yield DoubtfulFigure("went_back", lines[0], paid, recorded.paid or 0)
        elif paid and recorded.paid and 0 < _SUSPICIOUS_FACTOR * recorded.paid <= paid:
            yield DoubtfulFigure("paid_jump", lines[0], paid, recorded.paid)
        yield from _falling_contracts(lines, recorded)
        # The reader has already asked about rows with one identity.
        distinct = {(line.title, line.allotted, line.paid, line.identity) for line in lines}
        if len({row[:-1] for row in distinct}) < len(distinct):
            yield DoubtfulFigure("repeated", lines[0], paid or 0, 0)


def _falling_contracts(lines: Sequence[ProgressLine], recorded: BudgetPosition) -> Iterator[DoubtfulFigure]:
    """Yield a doubt if a commitment falls by more than the new payments explain."""
    if all(line.paid is None for line in lines):  # The known payments stay in force.
        lines = [replace(lines[0], paid=recorded.paid), *lines[1:]]
    unpaid = sum_known_amounts(*(line.unpaid for line in lines))
    if unpaid is None or recorded.committed is None or unpaid >= recorded.committed:
        return
    used = unpaid + sum(line.paid or 0 for line in lines)
    used_before = recorded.committed + (recorded.paid or 0)
    if used < used_before:
        yield DoubtfulFigure("contract_fell", lines[0], used, used_before)
