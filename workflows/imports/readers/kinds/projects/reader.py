"""Finds and reads the tables of a project list: what is to be done, where and by whom, and the money for each year.

The reader also finds the sheets that would count money twice: copies, summaries and other versions of a list.

A line is one finished project, and a draft is a project whose rows are still being collected. The interpreter records
the reader's guesses and questions, and applies the user's choices.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.garbage_collection import collector_paused
from saanphaen.workflows.imports.readers.account.rules import AccountRules
from saanphaen.workflows.imports.readers.columns import ColumnFields
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.figures import ROW_NUMBER, YEAR, figures_table_kind, read_figures
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    reads_hidden,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import CheckKind, Interpretation
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.duplicates import duplicate_findings
from saanphaen.workflows.imports.readers.kinds.projects.records import ProjectLine
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.layouts import with_heading_meanings
from saanphaen.workflows.imports.readers.pipeline.repeated_sheets import (
    SUMMARY_SHEET_NAME,
    repeated_sheets,
    unless_included,
    without_sheets,
)
from saanphaen.workflows.imports.readers.pipeline.validation import ALLOWED_VALUES
from saanphaen.workflows.imports.readers.sheets import CellRef, OpenedFile, Sheet, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetColumn, SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import declared_scale, is_blank_cell, named_scale, read_number
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.imports.readers.vocabulary.budget_headings import is_budget_extract

if TYPE_CHECKING:
    from saanphaen.workflows.imports.readers.kinds.projects.drafts import ProjectDraft
    from saanphaen.workflows.imports.readers.kinds.projects.totals import Total

__all__ = ["ProjectLine", "ProjectList", "read_projects"]

_MIN_SHARED_PROJECTS: Final = 3
_SAMPLED_PROJECTS: Final = 200

BySheet = Mapping[str, Sequence[ProjectLine]]

_YEAR: Final = re.compile(r"\d{4}|ปี")
_FIELDS: Final = (*headings.LABELS, ROW_NUMBER, YEAR, headings.MONEY, headings.TOTAL)
_BASE_TABLE_KIND: Final = figures_table_kind(
    headings.field_for_heading, headings.is_project_header, headings.LABELS, _FIELDS, headings.NAME
)
_ACCOUNT: Final = AccountRules[ProjectLine](
    amounts=(headings.MONEY, headings.TOTAL),
    knows_heading=lambda heading: headings.field_for_heading(heading) or headings.NO_BUDGET.search(heading),
    satang_of=lambda line: line.satang,
)


def sheets_to_skip(lines: Sequence[ProjectLine], interpreter: Interpreter) -> set[str]:
    """Return the sheets that repeat others. Ask the user where the project names do not prove it."""
    sheets: defaultdict[str, list[ProjectLine]] = defaultdict(list)
    for line in lines:
        sheets[line.at.sheet or ""].append(line)
    if len(sheets) == 1:
        return set()
    skipped = _named_summaries(lines) or repeated_sheets((line.at, _identity(line)) for line in lines)
    others = {name: sheet_lines for name, sheet_lines in sheets.items() if name not in skipped}
    doubts = [(name, "read", "similar_sheets") for name in _similar_sheets(others)]
    for name, default, reason in doubts or [
        (name, "skip", "summary_sheet") for name in _summary_sheets_by_amount(others)
    ]:
        proposal = InterpretationChoice(
            aspect=Aspect.SHEET,
            sheet=name,
            value=default,
            origin=ChoiceOrigin.ASSUMED,
            source=CellRef(name, sheets[name][0].at.row),
            options=ALLOWED_VALUES[Aspect.SHEET],
        )
        if interpreter.ask(proposal, reason, text=name).value == "skip":
            skipped.add(name)
    return unless_included(skipped, interpreter.user_choices)


def _identity(line: ProjectLine) -> Hashable:
    return line.name, line.place, tuple(line.money.items()) or line.total


def _named_summaries(lines: Sequence[ProjectLine]) -> set[str]:
    """Return the sheets that are named as summaries and list only projects and groups from other sheets."""
    summaries = {sheet for sheet in {line.at.sheet for line in lines} if sheet and SUMMARY_SHEET_NAME.search(sheet)}
    others = [line for line in lines if line.at.sheet not in summaries]
    known_names = {text for line in others for text in (line.name, line.set, line.programme, line.issue, line.at.sheet)}
    return summaries - {line.at.sheet for line in lines if line.name not in known_names}


def _similar_sheets(sheets: BySheet) -> Iterator[str]:
    """Yield the sheets that share most of their projects with others."""
    keys = {name: {(_identity(line), line.unit) for line in lines} for name, lines in sheets.items()}
    seen = Counter(key for sheet_keys in keys.values() for key in sheet_keys)
    for name, sheet_keys in keys.items():
        shared = sum(seen[key] > 1 for key in sheet_keys)
        if shared >= _MIN_SHARED_PROJECTS and 2 * shared > len(sheet_keys):
            yield name


def _summary_sheets_by_amount(sheets: BySheet) -> Iterator[str]:
    """Yield the sheet whose few rows have as much money as all other sheets together, in the same years."""
    sums = {name: sum(line.satang for line in lines) for name, lines in sheets.items()}
    years = {name: {year for line in lines for year in line.money} for name, lines in sheets.items()}
    seen = Counter(year for sheet_years in years.values() for year in sheet_years)
    grand_total = sum(sums.values())
    count = sum(map(len, sheets.values()))
    for name, lines in sheets.items():
        if (
            2 * sums[name] == grand_total > 0
            and 3 * len(lines) <= count
            and all(seen[year] > 1 for year in years[name])
        ):
            yield name


@dataclass(frozen=True, slots=True)
class ProjectList:
    """The projects that were read from a file, with the reader's findings."""

    lines: Sequence[ProjectLine]
    findings: Sequence[ReaderFinding]
    interpretation: Interpretation = field(default_factory=Interpretation, compare=False)


def read_projects(
    content: bytes | OpenedFile,
    *,
    province: str,
    members: Collection[str] = (),
    column_fields: ColumnFields | None = None,
    choices: Choices | None = None,
) -> ProjectList:
    """Read a list of projects.

    Args:
        content: The file.
        province: The code of the province, such as `TH-52`, or of the cluster that owns the list.
        members: The provinces of a cluster.
        column_fields: The fields that a user has assigned to columns.
        choices: The choices that override the detected interpretation.

    Raises:
        FileUnreadable: The file is not a list of projects. The error's `reason` says why.
    """
    areas = AreaLookup(province, members)
    with collector_paused():
        opened = open_file(content, with_hidden=reads_hidden(choices)) if isinstance(content, bytes) else content
        if not choices and not column_fields and is_budget_extract(opened):
            raise no_table("projects", (), looks_like="budget")
        reading = interpret(
            opened,
            with_heading_meanings(opened, TABLE_KIND, column_fields, choices),
            partial(_read, areas=areas),
            compare_records=partial(duplicate_findings, areas=areas),
            account=_ACCOUNT,
        )
        findings = [*_other_province(reading.lines, areas), *reading.findings]
        return ProjectList(reading.lines, findings, reading.interpretation)


def _other_province(lines: Sequence[ProjectLine], areas: AreaLookup) -> list[ReaderFinding]:
    """Warn if a list has no locations, and most of its names or offices lie in one other province.

    A long list is sampled evenly. A single project in another province may be a study visit.
    """
    if len(lines) <= 1 or any(line.place for line in lines):
        return []
    sample = lines[:: len(lines) // _SAMPLED_PROJECTS + 1]
    other = areas.other_province([f"{line.unit or ''} {line.name}" for line in sample], may_be_bare=False)
    return [ReaderFinding(code=Code.OTHER_PROVINCE, text=thai_area_name(other))] if other else []


def _are_numbered_across_sheets(drafts: Sequence[ProjectDraft]) -> bool:
    """Return whether the other sheets fill every gap in the running numbers of a sheet."""
    numbers = {draft.entries[0].number for draft in drafts}
    return len({draft.at.sheet for draft in drafts}) > 1 and numbers == {str(index + 1) for index in range(len(drafts))}


def _read(opened: OpenedFile, interpreter: Interpreter, *, areas: AreaLookup) -> Reading[ProjectLine]:
    """Read all sheets once. Totals are checked last, because a total can cover several sheets."""
    from saanphaen.workflows.imports.readers.kinds.projects.outline import ProjectSheetOutline
    from saanphaen.workflows.imports.readers.kinds.projects.rows import ProjectSheetReader
    from saanphaen.workflows.imports.readers.kinds.projects.totals import RunningSums
    from saanphaen.workflows.imports.readers.kinds.projects.units import confirm_units

    drafts: list[ProjectDraft] = []
    totals: list[Total] = []

    def read_sheet(sheet: Sheet, tables: list[SheetTable], findings: list[ReaderFinding]) -> list[ProjectLine]:
        outline = ProjectSheetOutline(sheet.name, areas, drafts, totals)
        return ProjectSheetReader(sheet, outline, areas, interpreter, findings).lines(tables)

    lines, findings = read_figures(opened, interpreter, TABLE_KIND, read_sheet, kind="projects")
    if _are_numbered_across_sheets(drafts):
        # No row is missing, so the checks of each sheet's running numbers are made to agree.
        interpreter.checks = [
            replace(check, stated=check.read) if check.kind is CheckKind.RUNNING_NUMBERS else check
            for check in interpreter.checks
        ]
    repeated = sheets_to_skip(lines, interpreter)
    if totals := [total for total in totals if total.source.sheet not in repeated]:
        checks, mismatches = RunningSums(
            [None if draft.at.sheet in repeated else draft.money for draft in drafts]
        ).verify(totals)
        interpreter.checks += checks
        findings += mismatches
        confirm_units(totals, interpreter)
    lines = [line for line in lines if line.at.sheet not in repeated]
    satang = sum(line.satang for line in lines)
    omitted = sum(draft.omitted_amounts for draft in drafts if draft.at.sheet not in repeated)
    findings = [*dict.fromkeys(without_sheets(findings, repeated))]
    return Reading(lines, findings, to_baht(satang), unreadable_amounts=omitted)


def _detect_tables(sheet: Sheet) -> list[SheetTable]:
    """Return the tables. Wrapped lines that resemble headings stay rows of their table."""
    rows = {row.number: row for row in sheet.rows}
    pages: list[SheetTable] = []
    for table in map(_with_whole_headings, _without_false_headers(_BASE_TABLE_KIND.detect(sheet), rows)):
        previous_table = pages[-1] if pages else table
        pages.append(table)
        if table.span or table.columns == previous_table.columns:
            continue
        header = [rows[number] for number in table.header_rows]
        if repeated_rows := _repeated_header(
            header, table.rows, [rows[number] for number in previous_table.header_rows], previous_table
        ):
            below = [row for row in (*header, *table.rows) if row.number > repeated_rows[-1]]
            pages[-2] = replace(
                previous_table, rows=[*previous_table.rows, *(row for row in header if row.number < repeated_rows[0])]
            )
            pages[-1] = replace(table, columns=previous_table.columns, header_rows=repeated_rows, rows=below)
    return pages


TABLE_KIND: Final = replace(
    _BASE_TABLE_KIND, single_fields=headings.LABELS, detect=_detect_tables, text_fields=(headings.OFFICE,)
)


def _without_false_headers(tables: Sequence[SheetTable], rows: Mapping[int, SheetRow]) -> list[SheetTable]:
    """Join each table whose header is really data to the table before it."""
    pages: list[tuple[SheetTable, list[SheetRow], list[int]]] = []
    for table in tables:
        if pages and not table.span and _has_false_header(table, pages[-1][0]):
            pages[-1][1].extend([*(rows[number] for number in table.header_rows), *table.rows])
            pages[-1][2].extend(table.repeated_rows)
        else:
            pages.append((table, [*table.rows], [*table.repeated_rows]))
    return [replace(table, rows=body, repeated_rows=repeated) for table, body, repeated in pages]


def _repeated_header(
    header: Sequence[SheetRow],
    below: Sequence[SheetRow],
    previous_header: Sequence[SheetRow],
    previous_table: SheetTable,
) -> tuple[int, ...]:
    """Return the rows that repeat an earlier header, unless the other rows add a unit or a year to its money."""
    header_values = [row.values for row in previous_header]
    repeated_rows = tuple(
        row.number for row in (*header, *below[: len(header_values) - 1]) if row.values in header_values
    )
    others = [row for row in header if row.number not in repeated_rows]
    added = (text for column in _money_columns(previous_table) for text in _column_texts(others, column.at))
    is_changed = any(declared_scale(text) or _YEAR.search(text) for text in added)
    return repeated_rows if len(repeated_rows) == len(header_values) and not is_changed else ()


def _has_false_header(table: SheetTable, previous_table: SheetTable) -> bool:
    """Return whether a table's header is really data of the numbered list before it.

    A real header also covers the column of running numbers, or has its own amounts below it.
    """
    numbers = previous_table.columns_with_field(ROW_NUMBER)
    if not numbers or table.columns[0].at <= numbers[0] or table.columns_with_field(ROW_NUMBER):
        return False
    if {column.field for column in previous_table.columns} - {ROW_NUMBER} <= {column.field for column in table.columns}:
        return False
    shared = (
        {column.at for column in _money_columns(previous_table)} if _column_texts(table.rows, numbers[0]) else set()
    )
    for column in _money_columns(table):
        if column.at in shared and column.field == headings.MONEY and named_scale(column.heading) in (None, 1):
            continue  # It is a note on the funding of the amount above.
        texts = _column_texts(table.rows, column.at)
        if 2 * sum(read_number(text) is not None for text in texts) > len(texts):
            return False
    return True


def _money_columns(table: SheetTable) -> list[SheetColumn]:
    return [
        column
        for column in table.columns
        if (column.field or "").startswith((headings.MONEY, headings.TOTAL, YEAR_FIELD_PREFIX))
    ]


def _column_texts(rows: Sequence[SheetRow], index: int) -> list[str]:
    return [
        format_cell_value(row.values[index])
        for row in rows
        if index < len(row.values) and not is_blank_cell(row.values[index])
    ]


def _with_whole_headings(table: SheetTable) -> SheetTable:
    """Move the first rows of a table into its header while they only complete headings, as `(บาท)` or หลัก does."""
    from saanphaen.workflows.imports.readers.kinds.projects.money_columns import is_schedule

    while len(table.rows) > 1 and table.rows[0].number not in table.sheet.data_rows:
        row = table.rows[0]
        texts = {index: text for index, value in enumerate(row.values) if (text := tidy(format_cell_value(value)))}
        columns = {column.at: column for column in table.columns}
        months = [index for index, text in texts.items() if is_schedule(SheetColumn(index, text, None, levels=(text,)))]
        for index in (index for index in months if index - 1 in columns):  # A year is typed above its first month only.
            columns.setdefault(index, replace(columns[index - 1], at=index))
        extended = {index: _extend_heading(column, texts[index]) for index, column in columns.items() if index in texts}
        fitting = sum(
            bool(index in months or declared_scale(texts[index]) or _field(column.heading))
            for index, column in extended.items()
        )
        is_plain = all(not any(map(str.isdigit, text)) and not text.isascii() for text in texts.values())
        if not is_plain or 2 * fitting < len(texts) or texts.keys() & {*table.columns_with_field(headings.NAME)}:
            break
        table = replace(
            table,
            columns=[extended.get(at, columns[at]) for at in sorted(columns)],
            rows=table.rows[1:],
            header_rows=(*table.header_rows, row.number),
        )
    return table


def _extend_heading(column: SheetColumn, text: str) -> SheetColumn:
    heading = f"{column.heading} {text}"
    return replace(column, heading=heading, levels=(*column.levels, text), field=column.field or _field(heading))


def _field(heading: str) -> str | None:
    return headings.field_for_heading(plain_heading(heading))
