"""Reads the tables of projects in a file, sheet by sheet.

An entry is one classified row, a draft is a project whose rows are being collected, and a line is a finished project.

The reader asks the user about rows, columns and cells whose money or name would otherwise be lost or wrong.
`guesses.ask` records such a question and returns the user's answer, or the proposed value if there is none yet.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import groupby, pairwise, zip_longest
from typing import Final

from saanphaen.workflows.core.money import SATANG_PER_BAHT, format_whole_baht, to_baht
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.figures import (
    OF_PROVINCE,
    PLACE,
    ROW_NUMBER,
    YEAR,
    RowCells,
    RowReader,
    unused_row,
)
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation, quote_figures
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.budgets import shifted_field
from saanphaen.workflows.imports.readers.kinds.projects.drafts import ProjectDraft
from saanphaen.workflows.imports.readers.kinds.projects.layout import Layout
from saanphaen.workflows.imports.readers.kinds.projects.leading_activities import with_projects_first
from saanphaen.workflows.imports.readers.kinds.projects.offices import office_in_note, office_in_source, office_within
from saanphaen.workflows.imports.readers.kinds.projects.outline import ProjectSheetOutline
from saanphaen.workflows.imports.readers.kinds.projects.printed_lines import mark_printed_lines
from saanphaen.workflows.imports.readers.kinds.projects.record_starts import (
    mark_project_starts,
    unmark_records_if_nested,
)
from saanphaen.workflows.imports.readers.kinds.projects.records import ProjectLine
from saanphaen.workflows.imports.readers.kinds.projects.repeated_names import join_repeated_names
from saanphaen.workflows.imports.readers.kinds.projects.row_kinds import (
    PROJECT_PREFIX,
    ClassifiedRow,
    RowClassifier,
    is_page_title,
    unit_declared_by,
)
from saanphaen.workflows.imports.readers.kinds.projects.scope import (
    assign_context,
    assign_offices,
    assign_years,
    title_value,
)
from saanphaen.workflows.imports.readers.kinds.projects.subtotals import mark_subtotals
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import KEEP, TableGuesses, section_subjects
from saanphaen.workflows.imports.readers.kinds.projects.units import IMPOSSIBLE_BAHT, decide_scales, unit_clues
from saanphaen.workflows.imports.readers.merged_cells import horizontal_merges
from saanphaen.workflows.imports.readers.owners.names import OwnerName, column_of_budget_units, owner_headings
from saanphaen.workflows.imports.readers.owners.places import provinces_of_places
from saanphaen.workflows.imports.readers.owners.selection import OwnedRow, OwnerSelection
from saanphaen.workflows.imports.readers.pipeline.counts import check_running_numbers
from saanphaen.workflows.imports.readers.sheets import CellRef, Sheet, SheetRow, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import MIN_PROJECT_SATANG, named_scale
from saanphaen.workflows.imports.readers.values.areas import AreaLookup

# a leading zero marks a code rather than an amount
_MEANT_AS_AMOUNT: Final = re.compile(r"\d|^#")

_MIN_BLANK_SHARE: Final = 0.25
"""The share of blank cells from which a group column is read as naming each group only at its first project."""

_Part = tuple[Layout, list[ClassifiedRow]]
"""One table of a sheet, with the rows of all its pages."""


class ProjectSheetReader:
    """Classifies the rows of one sheet, collects them into projects and completes each project."""

    def __init__(
        self,
        sheet: Sheet,
        outline: ProjectSheetOutline,
        areas: AreaLookup,
        interpreter: Interpreter,
        findings: list[ReaderFinding],
    ) -> None:
        self._sheet = sheet
        self._outline = outline
        self._areas = areas
        self._interpreter = interpreter
        self._findings = findings
        self._rows = RowReader(sheet, findings, interpreter)
        self._merged_spans = horizontal_merges(sheet)
        self._sheet_unit = unit_clues([(sheet.name or "", CellRef(sheet.name))])
        self._last_unit: Sequence[Clue] = ()
        self._owner_headings: dict[Layout, Mapping[int, OwnerName]] = {}
        self._title_texts: set[str] = set()
        self._titles: list[SheetRow] = []  # the title rows that are still to be read, from the bottom up

    def lines(self, tables: Sequence[SheetTable]) -> list[ProjectLine]:
        """Return the projects in the sheet's tables. Each stage handles all tables before the next one begins."""
        self._find_titles(tables)
        parts = self._read_tables(tables)
        self._owner_headings = {layout: _mark_owner_headings(entries, layout) for layout, entries in parts}
        self._read_money(parts)
        self._classify_rows(parts)
        drafted = [(layout, self._build_drafts(entries, layout)) for layout, entries in parts]
        self._outline.close()
        sections = {
            field: section_subjects(
                (title_value(draft, field), draft.at.row) for _layout, drafts in drafted for draft in drafts
            )
            for field in (YEAR, headings.OFFICE)
        }
        lines: list[ProjectLine] = []
        for layout, drafts in drafted:
            completed = list(self._complete(drafts, layout, sections))
            if any(line.parts and line.activities for line in completed):
                self._mark_as_used(layout.columns[headings.ACTIVITY])
            lines += completed
        self._report_unused_offices(parts, {line.unit for line in lines})
        return lines

    def _mark_as_used(self, column: int) -> None:
        """Withdraw the finding that nothing is imported from a column."""
        unused = (Code.COLUMN_UNUSED, self._sheet.name, column_to_letters(column))
        self._findings[:] = [
            finding for finding in self._findings if (finding.code, finding.sheet, finding.column) != unused
        ]

    def _report_unused_offices(self, parts: Sequence[_Part], used: Collection[str | None]) -> None:
        """Report each note that calls an office responsible if no project has that office.

        If a table has no column for the office, an unused office in a source note or a title is reported too.
        """
        for layout, entries in parts:
            finders: dict[RowRole, list[Callable[[str], str | None]]] = {RowRole.NOTE: [office_in_note]}
            if headings.OFFICE not in layout.columns:
                finders[RowRole.NOTE].append(office_in_source)
                finders[RowRole.HEADING] = [office_within] if None in used else []
            self._findings += [
                unused_row(entry.cells.at, [text])
                for entry in entries
                for find in finders.get(entry.role, ())
                for text in entry.cells.texts.values()
                if not entry.group and (office := find(text)) and office not in used
            ]

    def _find_titles(self, tables: Sequence[SheetTable]) -> None:
        """Find the rows outside the tables that hold only their titles."""
        self._title_texts = {text for table in tables for text in table.title_texts}
        in_tables = {row.number for table in tables for row in table.rows}
        others = (row for row in reversed(self._sheet.rows) if row.number not in in_tables)
        self._titles = [row for row in others if self._title_texts.issuperset(self._cells(row).texts.values())]

    def _read_tables(self, tables: Sequence[SheetTable]) -> list[_Part]:
        """Read each table that has project names. Consecutive tables with the same columns are pages of one table."""
        parts: list[_Part] = []
        for _columns, matching_tables in groupby(
            tables, lambda table: [(column.at, plain_heading(column.heading)) for column in table.columns]
        ):
            pages = list(matching_tables)
            layout = Layout(TableGuesses(pages, self._interpreter), self._rows)
            if layout.has_names:
                parts.append((layout, self._entries(pages, layout)))
            else:
                rows = (self._cells(row) for page in pages for row in page.rows)
                self._findings += [
                    unused_row(cells.at, cells.texts.values()) for cells in rows if len(pages) < len(tables)
                ]
        return parts

    def _classify_rows(self, parts: Sequence[_Part]) -> None:
        """Give each row its role, and leave out a summary that repeats the money of the list."""
        for layout, entries in parts:
            RowClassifier(layout, self._rows, self._merged_spans, self._findings).classify(entries)
        self._findings += skip_summary([entry for _layout, entries in parts for entry in entries])

    def _cells(self, row: SheetRow, span: range | None = None) -> RowCells:
        hidden = self._sheet.hidden_columns
        values = ((column, value) for column, value in enumerate(row.values) if span is None or column in span)
        texts = {
            column: text
            for column, value in values
            if column not in hidden and (text := tidy(format_cell_value(value)))
        }
        return RowCells(
            RowLocation(self._sheet.name, row.number), {column: row.values[column] for column in texts}, texts
        )

    def _entries(self, pages: Sequence[SheetTable], layout: Layout) -> list[ClassifiedRow]:
        """Return the rows of a table in order, with its titles and notes."""
        entries = []
        for page in pages:
            cells_by_row = {
                cells.at.row: cells
                for cells in self._rows.read_rows(page, layout.used_columns, layout.year_by_money_column)
            }
            for row in page.rows:
                while self._titles and self._titles[-1].number < row.number:
                    entries.append(ClassifiedRow(self._cells(self._titles.pop()), layout, role=RowRole.HEADING))
                if cells := cells_by_row.get(row.number):
                    cells = layout.guesses.corrected(cells, (layout.name, *layout.year_by_money_column))
                    entries.append(
                        ClassifiedRow(cells, layout, role=RowRole.HEADING if unit_declared_by(cells) else RowRole.DATA)
                    )
                else:
                    entries.append(self._note_or_title(self._cells(row, page.span), layout))
        entries = [entry for entry in entries if entry.cells.texts]
        if not layout.guesses.table.record_rows:
            mark_printed_lines(entries, self._merged_spans)
        return entries

    def _note_or_title(self, cells: RowCells, layout: Layout) -> ClassifiedRow:
        """Classify a non-data row. The titles of the next page can follow a note or a signature directly."""
        text = " ".join(cells.texts.values())
        is_title = text in self._title_texts and (
            headings.parse_group_heading(text) or unit_declared_by(cells) or is_page_title(text)
        )
        return ClassifiedRow(cells, layout, role=RowRole.HEADING if is_title else RowRole.NOTE)

    def _read_money(self, parts: Sequence[_Part]) -> None:
        """Read the amounts of all data rows.

        Tables share the choice of a currency unit only if they have the same declaration and money headings.
        """
        row_groups = [
            (
                (
                    frozenset(clue.value for clue in declared),
                    tuple(plain_heading(column.heading) for column in layout.money_columns),
                ),
                declared,
                body,
            )
            for layout, entries in parts
            for declared, body in self._by_currency_unit(entries)
        ]
        sections = section_subjects((key, body[0].cells.at.row) for key, _declared, body in row_groups)
        for key, declared, body in row_groups:
            layout = body[0].layout
            rows = [entry.cells for entry in body]
            scales = decide_scales(layout.money_columns, rows, declared, sections[key], layout.guesses)
            for entry in body:
                entry.money = layout.read_money(entry.cells, scales)
                entry.scale = max(scales.values(), default=1)
            is_stated = declared or any(named_scale(column.heading) for column in layout.money_columns)
            largest = max(body, key=lambda entry: entry.money.amount)
            if 0 < largest.money.amount < MIN_PROJECT_SATANG and not is_stated:
                quote = quote_figures(largest.cells.texts.get(layout.name, ""), [to_baht(largest.money.amount)])
                self._findings.append(ReaderFinding(code=Code.SMALL_AMOUNTS, sheet=self._sheet.name, quote=quote))

    def _build_drafts(self, entries: Sequence[ClassifiedRow], layout: Layout) -> list[ProjectDraft]:
        ask_about_rows(entries)
        unmark_records_if_nested(entries, layout.guesses)
        entries = with_projects_first(entries, layout.guesses)
        self._findings += mark_subtotals(entries, layout, self._interpreter.checks)
        joined = join_repeated_names(entries, layout.guesses)
        entries = joined or entries
        is_numbered = mark_project_starts(entries, layout.guesses) and not joined  # The numbers count the activities.
        drafts = self._collect(entries, layout)
        for draft in drafts:
            checks, findings = draft.combine()
            self._interpreter.checks += checks
            self._findings += findings
        if is_numbered and ROW_NUMBER in layout.columns:
            check_running_numbers(
                self._interpreter,
                layout.guesses.table,
                layout.columns[ROW_NUMBER],
                [draft.at.row for draft in drafts],
            )
        self._findings += flag_doubtful_cells(drafts, layout)
        return drafts

    def _complete(
        self, drafts: Sequence[ProjectDraft], layout: Layout, sections: Mapping[str, Mapping[Hashable, str]]
    ) -> Iterator[ProjectLine]:
        if shift := assign_years(drafts, layout, sections[YEAR]):
            self._follow_shifted_years(drafts, layout, shift)
        assign_offices(drafts, layout, sections[headings.OFFICE], self._areas)
        assign_context(drafts, layout)
        foreign = self._of_other_owners(drafts, layout)
        layout.guesses.ask_about_cells({position.row for position in foreign})
        for draft in drafts:
            if draft.at in foreign:
                self._interpreter.roles |= {entry.cells.at: RowRole.REJECTED for entry in draft.entries}
            else:
                yield draft.to_project_line(self._areas, self._findings)

    def _follow_shifted_years(self, drafts: Sequence[ProjectDraft], layout: Layout, shift: int) -> None:
        """Move a table's totals and unreadable amounts along with the years of its projects."""
        for total in self._outline.totals_in(layout.guesses.table):
            total.shift_years(shift)
        rows = {entry.cells.at for draft in drafts for entry in draft.entries if entry.money.unreadable}
        self._findings[:] = [
            replace(finding, field=shifted_field(finding.field, shift))
            if finding.code is Code.UNREADABLE and finding.at in rows and finding.field
            else finding
            for finding in self._findings
        ]

    def _of_other_owners(self, drafts: Sequence[ProjectDraft], layout: Layout) -> set[RowLocation]:
        """Return the projects that are left out because they belong to another province or budget unit (office)."""
        column = layout.province_column
        budget_unit_column = column_of_budget_units(layout.guesses.table)
        rows = []
        for draft in drafts:
            name = draft.texts.get(OF_PROVINCE)
            if not name and column is not None:
                name = self._rows.text(draft.entries[0].cells, column, OF_PROVINCE)
            budget_unit = None
            if budget_unit_column is not None:
                budget_unit = self._rows.text(draft.entries[0].cells, budget_unit_column, OF_PROVINCE)
            rows.append(OwnedRow(draft.at, name or "", draft.money.amount, budget_unit))
        areas = self._areas
        selection = OwnerSelection(
            self._interpreter, areas.unit_code, areas.province_codes, Aspect.OTHER_PROVINCES, confirms_others=True
        )
        places = {draft.at: place for draft in drafts if (place := draft.texts.get(PLACE))}
        provinces: dict[RowLocation, str] = {}
        if not any(row.name for row in rows):
            provinces = provinces_of_places(places, areas, only_outside=bool(self._owner_headings[layout]))
        located = [row._replace(name=provinces[row.at]) for row in rows if row.at in provinces]
        rows = [row for row in rows if row.at not in provinces]
        left_out = selection.leave_out(located, layout.columns.get(PLACE), unit_column=budget_unit_column)
        return left_out | selection.leave_out(rows, column, self._owner_headings[layout], budget_unit_column)

    def _by_currency_unit(
        self, entries: Sequence[ClassifiedRow]
    ) -> Iterator[tuple[Sequence[Clue], list[ClassifiedRow]]]:
        """Yield the groups of rows that share a currency unit, each with the clues for it.

        A unit in a title applies to the rows below it, and one in a note to the rows above. The sheet's name is a clue
        for the first group. A later table without any clue keeps the unit of the one before, unless its headings all
        state their own.
        """
        body: list[ClassifiedRow] = []
        clues, self._sheet_unit = self._sheet_unit, []
        for entry in entries:
            if entry.role is RowRole.DATA:
                body.append(entry)
                continue
            at = entry.cells.at
            declared = unit_clues(
                (text, CellRef(at.sheet, at.row, column)) for column, text in entry.cells.texts.items()
            )
            known = {clue.value for clue in clues}
            if all(clue.value in known for clue in declared):
                continue
            if body and entry.role is RowRole.HEADING and at.row < self._sheet.rows[-1].number:
                yield self._with_last_unit(clues, entry.layout), body
                body = []
                clues = []
            clues = [*clues, *declared]
        if body:
            yield self._with_last_unit(clues, body[0].layout), body
        else:
            self._last_unit = clues or self._last_unit

    def _with_last_unit(self, clues: Sequence[Clue], layout: Layout) -> Sequence[Clue]:
        self._last_unit = clues or self._last_unit
        are_stated = all(named_scale(column.heading) for column in layout.money_columns)
        return clues if are_stated else self._last_unit

    def _collect(self, entries: Sequence[ClassifiedRow], layout: Layout) -> list[ProjectDraft]:
        """Give each row to its project, or to the outline."""
        outline = self._outline
        drafts = list[ProjectDraft]()
        written_once = [group for group in headings.GROUPS if self._is_written_once(entries, layout.columns.get(group))]
        self._mark_closing_lines(entries, layout)
        for entry, following in zip_longest(entries, entries[1:]):
            position = entry.cells.at
            if position.row in layout.guesses.page_starts:
                outline.new_page()
            if entry.role is RowRole.DATA and not entry.starts_project:
                self._reclassify_data_row(entry, following, drafts)
            unreadable = entry.money.unreadable if entry.role is RowRole.DATA else {}
            if entry.role is RowRole.HEADING or entry.is_subtotal:
                outline.add_heading(entry)
            elif entry.role is RowRole.TOTAL:
                total = outline.total(entry)
                unreadable = {} if total.counts or total.statement else entry.money.unreadable
            elif entry.role is not RowRole.DATA:
                outline.add_note(entry)
            elif entry.starts_project or not drafts:
                drafts.append(outline.project(entry, written_once))
            else:
                outline.extend(drafts[-1], entry)
                if entry.own_texts or entry.money.has_amount or unreadable:
                    self._findings.append(ReaderFinding(code=Code.JOINED, at=position, other=drafts[-1].at))
            self._findings += [
                ReaderFinding(code=Code.UNREADABLE, at=position, field=field, text=text)
                for field, text in unreadable.items()
            ]
            # Tables can be side by side, so a role that another table gave to this row may have to stay.
            if self._interpreter.roles.get(position) not in (RowRole.DATA, RowRole.REJECTED):
                self._interpreter.roles[position] = entry.role
        return drafts

    def _mark_closing_lines(self, entries: Sequence[ClassifiedRow], layout: Layout) -> None:
        """Mark text below a total or a signer's name as notes, so that it does not continue the last project."""
        is_closed = False
        for entry in entries:
            cells = entry.cells
            first = next(iter(cells.texts.values()))
            if entry.starts_project or entry.is_wrapped or cells.at.row in layout.guesses.page_starts:
                is_closed = False
            elif entry.role is RowRole.TOTAL:
                is_closed = True
            elif entry.role is RowRole.DATA and not entry.money.has_amount:
                # A signer's name is printed in brackets, beginning with Mr or Mrs.
                is_closed = is_closed or (len(cells.texts) == 1 and first.startswith(("(นาย", "(นาง")))
                if is_closed and not layout.guesses.chosen_role(cells.at.row):
                    entry.role = RowRole.NOTE
                    self._findings.append(unused_row(cells.at, cells.texts.values()))

    def _reclassify_data_row(
        self, entry: ClassifiedRow, following: ClassifiedRow | None, drafts: Sequence[ProjectDraft]
    ) -> None:
        """Give a row the role that the user chose, or mark one without text as a note, a total or a nameless project.

        A row that stays unchanged continues the project above it.
        """
        if chosen_role := entry.layout.guesses.chosen_role(entry.cells.at.row):
            entry.role = chosen_role
            return
        if entry.own_texts or entry.activity or entry.years or headings.NAME in entry.texts:
            return
        if not entry.money.amount:
            if entry.number or not drafts:
                entry.role = RowRole.NOTE  # an empty line of a form
            return
        if not drafts or self._outline.is_sum(entry.money.amount):
            entry.role = RowRole.TOTAL
            return
        is_last = following is None or following.role in (RowRole.HEADING, RowRole.NOTE)
        is_bare = entry.cells.texts.keys() <= entry.layout.year_by_money_column.keys()
        has_money = any(project_row.money.amount for project_row in drafts[-1].entries)
        if has_money and is_bare and is_last:
            # An amount below that of the last project is too small to be a total.
            if MIN_PROJECT_SATANG <= entry.money.amount < drafts[-1].entries[0].money.amount:
                entry.starts_project = True
            else:
                entry.role = RowRole.TOTAL

    def _is_written_once(self, entries: Sequence[ClassifiedRow], column: int | None) -> bool:
        """Return whether a group column names each group only once, beside its first project."""
        if column is None or not self._rows.may_fill_down(column):
            return False
        starts = [
            entry.cells for entry in entries if entry.starts_project and not self._rows.is_merged(entry.cells, column)
        ]
        texts = [cells.texts.get(column) for cells in starts]
        if texts.count(None) < _MIN_BLANK_SHARE * len(texts) or any(
            text and text == next_text for text, next_text in pairwise(texts)
        ):
            return False
        empty = (cells for above, cells in pairwise(starts) if column in above.texts and column not in cells.texts)
        first_empty = next(empty, None)
        return first_empty is None or self._rows.repeats_above(first_empty.at, column)


def _mark_owner_headings(entries: Sequence[ClassifiedRow], layout: Layout) -> Mapping[int, OwnerName]:
    """Return the headings of provinces. If a table begins with one, none of them is a project or continues one."""
    table = layout.guesses.table
    top = max(table.header_rows, default=0)
    body = [entry for entry in entries if entry.cells.at.row > top and entry.role is not RowRole.NOTE]
    candidates = {
        entry.cells.at.row: entry
        for entry in body
        if min(entry.cells.texts) <= layout.name
        and layout.guesses.chosen_role(entry.cells.at.row) in (None, RowRole.HEADING)
    }
    found = owner_headings(table, ((row, entry.cells.texts) for row, entry in candidates.items()))
    begins_with_heading = bool(body) and body[0].cells.at.row in found
    for row in found.keys() & candidates.keys():
        entry = candidates[row]
        if begins_with_heading and len(entry.cells.texts) == 1:
            entry.role = RowRole.HEADING
            entry.is_wrapped = False
        elif entry.is_wrapped:
            del found[row]
    return found


def skip_summary(entries: Sequence[ClassifiedRow]) -> list[ReaderFinding]:
    """Ask about a short numbered block of bare labels, above or below a list, that has as much money as the list."""
    blocks: list[list[ClassifiedRow]] = [[]]
    for entry in entries:
        if entry.number and entry.number.isdecimal() and entry.money.amount and entry.role is RowRole.DATA:
            if entry.number == "1" and blocks[-1]:
                blocks.append([])
            blocks[-1].append(entry)
    grand_total = sum(entry.money.amount for block in blocks for entry in block)
    count = sum(map(len, blocks))
    for block in (blocks[0], blocks[-1]):
        is_short = 1 < len(block) <= count // 3
        block_total = sum(entry.money.amount for entry in block)
        equals_other_rows = block_total == grand_total - block_total
        has_only_labels = all(
            entry.texts.keys() == {headings.NAME} and not PROJECT_PREFIX.match(entry.name) for entry in block
        )
        if not (is_short and equals_other_rows and has_only_labels):
            continue
        position = block[0].cells.at
        answer = block[0].layout.guesses.ask(
            "summary_rows",
            Aspect.OTHER_TABLE,
            "skip",
            CellRef(position.sheet, position.row),
            subject=str(position.row),
            options=("skip", "read"),
        )
        if answer == "skip":
            for entry in block:
                entry.role = RowRole.NOTE
                entry.number = None
            return [unused_row(entry.cells.at, [entry.name]) for entry in block]
    return []


def ask_about_rows(entries: Sequence[ClassifiedRow]) -> None:
    """Ask about a few huge amounts, and about rows that are numbered like a project but were not read as one."""
    rows_with_money = [entry for entry in entries if entry.role is RowRole.DATA and entry.money.amount]
    huge = [entry for entry in rows_with_money if entry.money.amount >= IMPOSSIBLE_BAHT * SATANG_PER_BAHT]
    if 2 * len(huge) < len(rows_with_money):
        for entry in huge:
            _ask_role(entry, "huge_amount", RowRole.REJECTED)
    listed = [entry for entry in entries if entry.number or (entry.role is RowRole.DATA and entry.money.amount)]
    for entry, following in zip_longest(listed, listed[1:]):
        number = entry.number or ""
        if entry.role in (RowRole.HEADING, RowRole.NOTE) and entry.money.amount and number.isdecimal():
            has_rows_below = following is not None and following.number != str(int(number) + 1)
            if not has_rows_below:
                _ask_role(entry, "numbered_row_unused", entry.role)


def _ask_role(entry: ClassifiedRow, reason: str, alternative: RowRole) -> None:
    position = entry.cells.at
    entry.layout.guesses.ask(
        reason,
        Aspect.ROW,
        entry.role,
        CellRef(position.sheet, position.row),
        subject=str(position.row),
        options=(RowRole.DATA, alternative),
        text=format_whole_baht(entry.money.amount),
    )


def flag_doubtful_cells(drafts: Sequence[ProjectDraft], layout: Layout) -> list[ReaderFinding]:
    """Record missing names and tiny or unreadable amounts. If most are tiny, the currency unit is in doubt instead."""
    guesses = layout.guesses
    tiny = [draft for draft in drafts if 0 < draft.money.amount < MIN_PROJECT_SATANG]
    if 2 * len(tiny) > sum(bool(draft.money.amount) for draft in drafts):
        tiny = []
    for draft in drafts:
        if headings.NAME not in draft.texts and draft.entries[0].number and draft.money.amount:
            guesses.offer_correction(draft.entries[0].cells, layout.name)
        for entry in (row for row in draft.entries if row.money.unreadable and row.money.total is None):
            for column in layout.year_by_money_column:
                text = entry.cells.texts.get(column, "")
                is_amount = _MEANT_AS_AMOUNT.search(text) or guesses.correction(entry.cells.at.row, column)
                if is_amount and text in entry.money.unreadable.values():
                    guesses.offer_correction(entry.cells, column)
    return [_tiny_amount(draft, layout) for draft in tiny]


def _tiny_amount(draft: ProjectDraft, layout: Layout) -> ReaderFinding:
    cells = (
        CellRef(entry.cells.at.sheet, entry.cells.at.row, column)
        for entry in draft.entries
        for column, year in layout.year_by_money_column.items()
        if column in entry.cells.texts and (entry.money.years.get(year) if year else entry.money.total)
    )
    if cell := next(cells, None):
        layout.guesses.decide(Aspect.CELL, KEEP, cell, subject=cell.address)
    quote = quote_figures(draft.texts.get(headings.NAME, ""), [to_baht(draft.money.amount)])
    return ReaderFinding(code=Code.TINY_AMOUNT, at=draft.at, cell=cell, quote=quote)
