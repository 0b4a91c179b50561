"""Prepares the preview of a spreadsheet import of projects or indicators into a plan.

The proposal says what each row (`line`, located by `at`) and each cell would do. A cell's `doubt` is a warning from
comparing it with the plan, and a finding is a problem from reading the file. The state `LEFT` means rejected, and
`DOUBTFUL` means imported with a warning.
"""

from __future__ import annotations

import hashlib
import re
from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Mapping, Sequence
from dataclasses import dataclass, replace
from operator import itemgetter
from typing import Final, cast

from flask_babel import gettext as _

from saanphaen.web.core.text.imports.causes import format_notice, notices
from saanphaen.web.core.text.imports.doubts import doubt_lines
from saanphaen.web.core.text.imports.interpretation import question_text, value_label
from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding, describe_row_location
from saanphaen.web.core.text.plan_content import (
    FINDINGS_AFFECTING_TOTAL,
    cell_title,
    describe_guess,
    describe_import_cell,
    describe_unknown_names,
    format_cell_value,
)
from saanphaen.web.core.text.years import reader_year
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, InterpretationChoice
from saanphaen.workflows.plans.content.imports.lines import (
    DOUBTS_NEEDING_NO_FIX,
    MANUAL_EDIT_DOUBTS,
    MONEY,
    REMOVE,
    TARGETS,
    TOTAL,
    VALUES,
    Doubt,
    ImportOutcomeState,
    ListKind,
    Value,
    comparable_text,
)
from saanphaen.workflows.plans.content.imports.preview import (
    NAME_CELLS,
    ListImportProposal,
    ProposedCell,
    ProposedRow,
    cell_of_finding,
)
from saanphaen.workflows.plans.content.imports.projects import project_cells
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.projects.budget_totals import omitted_amounts_by_project
from saanphaen.workflows.plans.states import is_action_key

NEEDS_CHECKING: Final = "odd"
"""The filter for rows with a warning other than an unmatched name, which most rows of a first list have."""
_MAX_QUOTED_LENGTH: Final = 80
EDITED: Final = "edited"
ROW_FILTERS: Final = (
    EDITED,
    ImportOutcomeState.CONFLICT,
    ImportOutcomeState.LEFT,
    NEEDS_CHECKING,
    ImportOutcomeState.DOUBTFUL,
    ImportOutcomeState.NEW,
    ImportOutcomeState.CHANGED,
    ImportOutcomeState.REMOVED,
    ImportOutcomeState.UNCHANGED,
)
_MAX_GUESSES: Final = 200
_MAX_LABEL_LENGTH: Final = 100
_AREA_CODE_PATTERN: Final = re.compile(r"TH-[0-9]{2}|[0-9]{4}|[0-9]{6}")


@dataclass(frozen=True, slots=True)
class PreviewCell:
    """One cell of the preview, formatted for display."""

    title: str
    state: ImportOutcomeState
    old: str  # Empty unless the import replaces this value.
    new: str
    doubts: Sequence[str]
    is_unmatched: bool = False  # True if an unmatched name is the cell's only warning.


@dataclass(frozen=True, slots=True)
class ProjectsWithTotal:
    """A set of projects with their total budget in satang."""

    projects: Sequence[Item[Project]]
    satang: int
    unread: int  # The number of amounts that could not be parsed, which the total omits.


def _sum_projects(content: Content, *, excluding: Collection[str] = ()) -> ProjectsWithTotal:
    """Return the projects and total of a plan or of an office's share, without the UIDs in `excluding`."""
    excluded_uids = set(excluding)
    unread = omitted_amounts_by_project(content)
    projects = [project for project in content.every(Project) if project.uid not in excluded_uids]
    satang = sum(sum(content.money(project.uid).values()) for project in projects)
    return ProjectsWithTotal(projects, satang, sum(unread[project.uid] for project in projects))


def totals_after_import(
    content: Content, listed_uids: Collection[str] | None, added_count: int
) -> dict[str, ProjectsWithTotal | None]:
    """Return all projects after an import, and the projects that are missing from the imported list.

    Projects count as missing only if the list is a new version of the whole, meaning that it names at least half of the
    existing projects.
    """
    if listed_uids is None:
        return {"total": None, "lacking": None}
    total = _sum_projects(content)
    unlisted = _sum_projects(content, excluding=listed_uids)
    return {
        "total": total,
        "lacking": unlisted if 0 < 2 * len(unlisted.projects) <= len(total.projects) - added_count else None,
    }


class ListReview:
    """A proposed list import, with the file reader's findings grouped by row."""

    def __init__(self, proposal: ListImportProposal) -> None:
        self.proposal = proposal
        self._findings_by_row: defaultdict[RowLocation | None, list[ReaderFinding]] = defaultdict(list)
        places = {line.at for line in proposal.lines}
        self._numbers = {line.at: str(number) for number, line in enumerate(proposal.lines)}
        for finding in proposal.findings:
            if finding.code not in (Code.QUESTION, Code.ASSUMED):
                belongs_to_row = finding.at in places and finding.code is not Code.JOINED
                self._findings_by_row[finding.at if belongs_to_row else None].append(finding)

    def lines(self, state: str = "") -> list[ProposedRow]:
        """Return the rows that match a state or filter, or all rows if `state` is empty.

        `DOUBTFUL` and `LEFT` match the rows that have a cell in that state.
        """
        if state == EDITED:
            return list(filter(self.is_edited, self.proposal.lines))
        if state == NEEDS_CHECKING:
            return [
                line
                for line in self.proposal.lines
                if self._findings_by_row[line.at] or any(map(_needs_checking, line.cells))
            ]
        if state in (ImportOutcomeState.DOUBTFUL, ImportOutcomeState.LEFT):
            return [line for line in self.proposal.lines if any(cell.state == state for cell in _fixable_cells(line))]
        if state == ImportOutcomeState.UNCHANGED:
            return [line for line in self.proposal.lines if line.state == state and not self.is_edited(line)]
        return [line for line in self.proposal.lines if state in ("", line.state)]

    def is_edited(self, line: ProposedRow) -> bool:
        """Return whether a row differs from an edit that somebody made in the plan."""
        return any(cell.doubt in MANUAL_EDIT_DOUBTS for cell in line.cells)

    def number(self, line: ProposedRow) -> str:
        """Return the value that identifies a row in the form."""
        return self._numbers[line.at]

    def ticked(self, numbers: Collection[str], state: str = "") -> set[RowLocation]:
        """Return the locations of the rows in a state that are ticked in the form."""
        ticks = set(numbers)
        return {line.at for line in self.lines(state) if self.number(line) in ticks or "all" in ticks}

    def counts(self) -> Mapping[str, int]:
        """Return the number of rows for each filter."""
        return {state: len(self.lines(state)) for state in ROW_FILTERS}

    def other_province_warning(self) -> str:
        """Return a warning if the list seems to belong to another province, or else ""."""
        return next(
            (
                describe_import_finding(finding)
                for finding in self._findings_by_row[None]
                if finding.code is Code.OTHER_PROVINCE
            ),
            "",
        )

    def headline(self) -> str:
        """Return the reason why nothing is imported if the table covers only other areas, or else ""."""
        if self.proposal.lines or all(finding.code is not Code.OTHER_AREAS for finding in self._findings_by_row[None]):
            return ""
        return str(_("Nothing goes into the plan: this table has only values for the whole country or other areas."))

    def incomplete_years(self) -> str:
        """Return the notice about years that are skipped because they lack some months."""
        return next(
            (
                describe_import_finding(finding)
                for finding in self._findings_by_row[None]
                if finding.code is Code.INCOMPLETE_YEAR
            ),
            "",
        )

    def other_years(self) -> str:
        """Return the notice about rows that an action plan skips because their money is in other years."""
        return next(
            (
                describe_import_finding(finding)
                for finding in self._findings_by_row[None]
                if finding.code is Code.OTHER_YEARS
            ),
            "",
        )

    def describe_total(self) -> str:
        """Return the list's total, and say which years it covers."""
        frame = self.proposal.after.frame
        total = format_baht(self.satang())
        years = {cell.field for cell in self._yearly_amount_cells() if cell.new}
        if not is_action_key(frame.plan) or years != {f"{MONEY}.{frame.fiscal_year}"}:
            return str(_("The total for all years is %(baht)s baht.", baht=total))
        year = reader_year(frame.fiscal_year)
        message = _("The total for fiscal year %(year)s only is %(baht)s baht.", year=year, baht=total)
        if self.totals_without_year() or any(finding.code is Code.NO_YEAR for finding in self.proposal.findings):
            return str(message)
        return " ".join((message, _("It includes any amounts without a year.")))

    def warnings_affecting_total(self) -> list[tuple[str, list[RowLocation]]]:
        """Return each kind of warning that can affect the total, with the locations of its rows."""
        lines = [line for line in self.proposal.lines if line.kind is not ListKind.INDICATORS]
        warnings: list[tuple[str | None, RowLocation]] = [
            (cell.doubt, line.at)
            for line in lines
            for cell in _fixable_cells(line)
            if not self._is_explained(line, cell)
        ]
        irrelevant_rows = {
            line.at for line in self.proposal.lines if not _fixable_cells(line) or line.kind is ListKind.INDICATORS
        }
        warnings += [
            (finding.code, finding.at)
            for finding in self.proposal.findings
            if lines and finding.at and finding.at not in irrelevant_rows
        ]
        rows = {
            kind: sorted({place for warning_kind, place in warnings if warning_kind == kind})
            for kind in FINDINGS_AFFECTING_TOTAL
        }
        return [(str(FINDINGS_AFFECTING_TOTAL[kind]), places) for kind, places in rows.items() if places]

    def _is_explained(self, line: ProposedRow, cell: ProposedCell) -> bool:
        """Return whether an amount is small because of an odd point, so that a hint at millions would mislead."""
        findings = self._findings_by_row[line.at]
        return cell.doubt is Doubt.SMALL_AMOUNT and any(finding.code is Code.ODD_NUMBER for finding in findings)

    def unknown_name_messages(self) -> list[str]:
        """Return a message for each column with unknown names, the one that affects most rows first."""
        cells = ((line.kind, cell) for line in self.proposal.lines for cell in _fixable_cells(line))
        counts = Counter((cell.field, kind) for kind, cell in cells if cell.doubt is Doubt.KEPT_AS_TYPED)
        return [describe_unknown_names(field, kind, row_count) for (field, kind), row_count in counts.most_common()]

    def questions(self) -> list[tuple[int, ProposedRow]]:
        """Return the rows that are paired with an object of the plan, with their indexes, unanswered ones first."""
        paired = [(line.pair.is_open, number, line) for number, line in enumerate(self.proposal.lines) if line.pair]
        return [(number, line) for _is_open, number, line in sorted(paired, key=lambda entry: not entry[0])]

    def pair_wording(self, line: ProposedRow) -> tuple[str, str, str]:
        """Return the question about a paired row, and the labels of the answers "same" and "different"."""
        row = describe_row_location(line.at)
        if line.kind is ListKind.INDICATORS:
            return (
                _("%(row)s: is it an indicator that the plan has already?", row=row),
                _("Same indicator: update it with the file's values"),
                _("Different indicator: add it and keep both"),
            )
        return (
            _("%(row)s: is it a project that the plan has already?", row=row),
            _("Same project: update it with the file's values"),
            _("Different project: add it and keep both"),
        )

    def side_by_side(self, line: ProposedRow) -> list[tuple[str, str, str]]:
        """Return the title, the plan's value and the list's value of a paired row's cells.

        Of the cells that agree, only those that identify a project or an indicator are included.
        """
        assert line.pair is not None
        old = self.proposal.gone[line.pair.gone]
        new = {cell.field: cell.new for cell in line.cells}
        yearly = sorted(field for field in {*old, *new} if field.partition(".")[0] in (MONEY, VALUES, TARGETS))
        identifying = [NAME_CELLS[line.kind], "unit", "place", *yearly]
        differing = [
            field for field, value in new.items() if value and comparable_text(value) != comparable_text(old.get(field))
        ]
        return [
            (cell_title(field, line.kind), _filled_text(field, old), _filled_text(field, new))
            for field in dict.fromkeys((*identifying, *differing))
            if field != TOTAL or not yearly
        ]

    def pairable_rows(self) -> list[tuple[int, str]]:
        """Return the index and the label of each row that the user can pair by hand."""
        return [
            (number, f"{describe_row_location(line.at)}: {shortened(line.name, _MAX_LABEL_LENGTH)}")
            for number, line in enumerate(self.proposal.lines)
            if line.pair or (line.kind is not ListKind.ACTIVITIES and line.state is ImportOutcomeState.NEW)
        ]

    def pairable_objects(self) -> list[tuple[str, str]]:
        """Return the uid and the label of each object that the list lacks, in the order of their labels."""
        labels = (
            (
                uid,
                " · ".join(
                    shortened(_filled_text(field, cells), _MAX_LABEL_LENGTH)
                    for field in ("name", "measure", "place")
                    if cells.get(field)
                ),
            )
            for uid, cells in self.proposal.gone.items()
        )
        return sorted(labels, key=itemgetter(1))

    def guesses(self) -> list[tuple[str, str, str, str, int]]:
        """Return the name matches to confirm: key, column, typed name, proposed name and row count."""
        guesses = self.proposal.guesses()[:_MAX_GUESSES]
        return [(guess.key, *describe_guess(guess, lines[0].kind), len(lines)) for guess, lines in guesses]

    def unanswered(self) -> int:
        """Return the number of `questions` that have no answer yet."""
        return len(self.proposal.open_pairs())

    def figure_questions(self) -> list[tuple[InterpretationChoice, str, list[str], dict[str, str]]]:
        """Return the choice of each question about figures, its wording, its rows, and the labels of its answers."""
        return [
            (
                question.choice,
                question_text(question, ""),
                doubt_lines(question.findings),
                {value: value_label(Aspect.DOUBT, value, "") for value in question.choice.options},
            )
            for question in self.proposal.figure_questions
        ]

    def satang(self) -> int:
        """Return the sum of the list's yearly amounts, without the rows that are marked for removal."""
        if any(line.kind is ListKind.ACTIVITIES for line in self.proposal.lines):
            return 0  # Edited activities outdate the sums on the project sheet, so only the plan's total is shown.
        return sum(cell.new for cell in self._yearly_amount_cells() if isinstance(cell.new, int))

    def totals_without_year(self) -> list[int]:
        """Return the totals of the rows that have no amount in any year, which `satang` therefore excludes."""
        rows = (line.cells for line in self.proposal.lines if not line.is_struck)
        undated = (row for row in rows if not any(cell.new for cell in row if cell.field.startswith(f"{MONEY}.")))
        totals = (cell.new for row in undated for cell in row if cell.field == TOTAL)
        return [total for total in totals if isinstance(total, int) and total > 0]

    def count_unparsed_amounts(self) -> int:
        """Count the yearly amount cells that do not contain a number."""
        return sum(isinstance(cell.new, str) for cell in self._yearly_amount_cells())

    def referenced_uids(self, *, include_possible_matches: bool = False) -> list[str] | None:
        """Return the UIDs of the objects that the list refers to, or None if it has only indicators.

        `include_possible_matches` adds the candidates of the unanswered `questions`.
        """
        has_projects = any(line.kind is not ListKind.INDICATORS for line in self.proposal.lines)
        possible_uids = (
            line.pair.gone for line in self.proposal.open_pairs() if line.pair and include_possible_matches
        )
        return sorted({*self.proposal.meant, *possible_uids}) if has_projects else None

    def notices(self) -> list[str]:
        """Return the notices about the whole file: skipped rows, columns and sheets, and wrong totals."""
        return notices(self._file_findings())

    def row_notices(self) -> list[str]:
        """Return the `notices` ungrouped, with one for each row, for the workbook."""
        return [format_notice([finding]) for finding in self._file_findings()]

    def _file_findings(self) -> list[ReaderFinding]:
        return [
            finding
            for finding in self._findings_by_row[None]
            if finding.code not in (Code.OTHER_PROVINCE, Code.OTHER_YEARS)
        ]

    def cells(self, line: ProposedRow) -> list[PreviewCell]:
        """Return the cells of a row, plus one for each finding on a field that has no cell."""
        cells = [self._format_cell(line, cell) for cell in line.cells]
        fields = {cell.field for cell in line.cells}
        other_findings = (
            finding for finding in self._findings_by_row[line.at] if cell_of_finding(finding, line.kind) not in fields
        )
        return cells + [
            PreviewCell(
                cell_title(cell_of_finding(finding, line.kind), line.kind),
                ImportOutcomeState.DOUBTFUL,
                "",
                "",
                [describe_import_finding(finding)],
            )
            for finding in other_findings
        ]

    def reasons(self, line: ProposedRow) -> str:
        """Return a row's location in the file, followed by all its warnings."""
        return "\n".join(
            [describe_row_location(line.at), *(warning for cell in self.cells(line) for warning in cell.doubts)]
        )

    def first_record(self) -> list[str]:
        """Return the name and the other values of the file's first row."""
        line = next(iter(self.proposal.lines), None)
        if line is None:
            return []
        cells = (cell for cell in self.cells(line) if cell.new and cell.new != line.name)
        return [line.name, *(f"{cell.title}: {shortened(cell.new, _MAX_QUOTED_LENGTH)}" for cell in cells)]

    def effects(self) -> list[Hashable]:
        """Return an entry for each row that is added, changed or held back, and for each notice and question."""
        plain_states = (ImportOutcomeState.NEW, ImportOutcomeState.UNCHANGED)
        rows = [(line.at, line.state) for line in self.proposal.lines if line.state not in plain_states]
        edits = [(line.at, cell.field) for line in self.proposal.lines if self.is_edited(line) for cell in line.cells]
        pairs = [(line.at, line.pair.gone) for _number, line in self.questions() if line.pair]
        notices = [self.other_years(), self.incomplete_years(), len(self.totals_without_year())]
        return [*self.new_row_locations(), *rows, *edits, *pairs, *self.guesses(), *filter(None, notices)]

    def fingerprint(self) -> str:
        """Return a hash that detects whether the import would still do what the preview showed.

        If the list adds projects, the hash also covers the names of all projects in the plan.
        """
        row_states = [
            (line.state, [(cell.state, cell.old, cell.taken_for) for cell in line.cells]) for line in self.lines()
        ]
        project_names = (
            sorted(project.body.name for project in self.proposal.after.every(Project)) if self.adds_projects() else []
        )
        return hashlib.sha256(ascii((row_states, self.guesses(), project_names)).encode()).hexdigest()

    def new_row_locations(self) -> set[RowLocation]:
        """Return the locations of the rows that add an object."""
        return {line.at for line in self.lines(ImportOutcomeState.NEW)}

    def counts_by_state(self) -> Mapping[str, int]:
        """Return the number of rows in each state, such as new, changed and unchanged."""
        return Counter(str(line.state) for line in self.proposal.lines)

    def adds_projects(self) -> bool:
        """Return whether any row adds a project."""
        return any(line.kind is ListKind.PROJECTS for line in self.lines(ImportOutcomeState.NEW))

    def count_without_set(self) -> int:
        """Count the projects that are not put into the set that they name."""
        return sum(cell.doubt is Doubt.OTHER_SET for line in self.proposal.lines for cell in line.cells)

    def count_partly_imported(self) -> int:
        """Count the rows that are imported in part, because one of their cells is rejected."""
        return sum(
            line.state in (ImportOutcomeState.NEW, ImportOutcomeState.CHANGED)
            for line in self.lines(ImportOutcomeState.LEFT)
        )

    def _yearly_amount_cells(self) -> list[ProposedCell]:
        lines = (line for line in self.proposal.lines if not line.is_struck)
        return [cell for line in lines for cell in line.cells if cell.field.startswith(f"{MONEY}.")]

    def _format_cell(self, line: ProposedRow, cell: ProposedCell) -> PreviewCell:
        doubts = [describe_import_cell(cell, line.kind)] if cell.doubt and not self._is_explained(line, cell) else []
        finding_messages = [
            describe_import_finding(finding)
            for finding in self._findings_by_row[line.at]
            if cell_of_finding(finding, line.kind) == cell.field
        ]
        if _is_money(cell) and any(money_cell.doubt is Doubt.EDITED for money_cell in filter(_is_money, line.cells)):
            finding_messages = [
                _("Based on the list's figures, excluding changes in the plan: %(finding)s", finding=message)
                for message in finding_messages
            ]
        doubts += finding_messages
        is_derived = cell.new is None or cell.state is ImportOutcomeState.UNCHANGED
        if cell.field == TOTAL and is_derived and line.state is ImportOutcomeState.CHANGED and line.uid:
            after = self.proposal.after
            total = project_cells(after, cast("Item[Project]", after.items[line.uid]))[TOTAL]
            cell = cell if total == cell.old else replace(cell, new=total, state=ImportOutcomeState.CHANGED)
        old = cell_text(cell.field, cell.old)
        new = cell_text(cell.field, cell.new)
        # A conflict elsewhere in the row holds this cell back too.
        if line.state is ImportOutcomeState.CONFLICT and cell.doubt is None and cell.new and old != new:
            return PreviewCell(
                cell_title(cell.field, line.kind), ImportOutcomeState.LEFT, old if cell.old else "", new, doubts
            )
        if cell.doubt in (Doubt.EDITED, Doubt.DIVIDED) or (cell.doubt is Doubt.CONFLICT and cell.field != REMOVE):
            # Show the value that stays in the plan, because the total counts that value.
            return PreviewCell(cell_title(cell.field, line.kind), ImportOutcomeState.DOUBTFUL, "", old, doubts)
        if cell.state is ImportOutcomeState.UNCHANGED:  # An empty cell in the file does not clear the stored value.
            return PreviewCell(cell_title(cell.field, line.kind), cell.state, "", old if cell.old else new, doubts)
        is_only_unmatched = cell.doubt is Doubt.KEPT_AS_TYPED and len(doubts) == 1
        is_replaced = bool(cell.old) and old != new and cell.state is not ImportOutcomeState.LEFT
        return PreviewCell(
            cell_title(cell.field, line.kind), cell.state, old if is_replaced else "", new, doubts, is_only_unmatched
        )


def cell_text(field: str, value: Value) -> str:
    """Return the value of a cell, with an area's name in place of its code."""
    text = format_cell_value(value)
    return thai_area_name(text) if field == "place" and _AREA_CODE_PATTERN.fullmatch(text) else text


def _filled_text(field: str, cells: Mapping[str, Value]) -> str:
    return cell_text(field, cells[field]) if cells.get(field) else ""


def _fixable_cells(line: ProposedRow) -> list[ProposedCell]:
    """Return the cells of a row that the uploader could fix. A removed project has none."""
    is_removed = any(cell.doubt is Doubt.REMOVED for cell in line.cells)
    return [] if is_removed else [cell for cell in line.cells if cell.doubt not in DOUBTS_NEEDING_NO_FIX]


def _is_money(cell: ProposedCell) -> bool:
    return cell.field.partition(".")[0] in (MONEY, TOTAL)


def _needs_checking(cell: ProposedCell) -> bool:
    return cell.doubt not in (None, Doubt.KEPT_AS_TYPED, Doubt.CONFLICT, *DOUBTS_NEEDING_NO_FIX)
