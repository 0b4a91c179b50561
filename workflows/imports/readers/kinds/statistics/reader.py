"""Finds the statistical tables in an uploaded file and reads them as series of values.

The entry point is `read_indicators`. Each series is an `IndicatorLine`, and a finding is a warning for the import
preview. The `Interpreter` records each decision on how to read the file (a choice), applies the user's answers and
collects open questions. The importing unit is the province or cluster that uploads the file. For a plan, only the
yearly values of that unit are kept.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from itertools import pairwise, takewhile, zip_longest
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.garbage_collection import collector_paused
from saanphaen.workflows.imports.readers.account.rules import AccountRules
from saanphaen.workflows.imports.readers.columns import ColumnFields
from saanphaen.workflows.imports.readers.figures import TABLE_TITLE, figures_table_kind, read_figures, unused_row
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
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole
from saanphaen.workflows.imports.readers.kinds.statistics.checks import check_values, is_additive
from saanphaen.workflows.imports.readers.kinds.statistics.context import FileContext
from saanphaen.workflows.imports.readers.kinds.statistics.examples import TableFacts
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    CATEGORY_LABEL,
    DIMENSION,
    FIELDS,
    ISSUE,
    LABEL_FIELDS,
    MEASURE,
    OTHER,
    VALUE,
    field_of,
    identifies_indicator_table,
    mistranslated_years,
)
from saanphaen.workflows.imports.readers.kinds.statistics.locations import LocationLevel, compared_areas
from saanphaen.workflows.imports.readers.kinds.statistics.measures import names_area, split_unit
from saanphaen.workflows.imports.readers.kinds.statistics.missing_values import missing_reason
from saanphaen.workflows.imports.readers.kinds.statistics.periods import Frequency, ParsedPeriod, split_period
from saanphaen.workflows.imports.readers.kinds.statistics.rows import DataSheetReader
from saanphaen.workflows.imports.readers.kinds.statistics.series import (
    IndicatorLine,
    ValueCell,
    ValueRow,
    build_series,
    group_duplicates,
)
from saanphaen.workflows.imports.readers.kinds.statistics.subjects import subject_of, words_not_in
from saanphaen.workflows.imports.readers.kinds.statistics.table.default_area import with_default_area
from saanphaen.workflows.imports.readers.kinds.statistics.table.page_headers import complete_repeated_headers
from saanphaen.workflows.imports.readers.non_data_rows import is_note
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.layouts import with_heading_meanings
from saanphaen.workflows.imports.readers.pipeline.validation import ALLOWED_VALUES, NONE
from saanphaen.workflows.imports.readers.sheets import CellRef, OpenedFile, Sheet, SheetRow, Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetTable, guessed_tables, table_below
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

# The ways to turn monthly, quarterly or daily values into a yearly one.
SUM = "sum"
MEAN = "mean"
LAST = "last"
SKIP = "skip"
_PERIODS_PER_YEAR: Final = {Frequency.QUARTER: 4, Frequency.MONTH: 12, Frequency.DAY: 365}
_MEAN_DIGITS: Final = 4

_TABLES_BY_HEADINGS: Final = figures_table_kind(field_of, identifies_indicator_table, LABEL_FIELDS, FIELDS, MEASURE)
_ACCOUNT: Final = AccountRules[IndicatorLine](
    amounts=(VALUE,),
    knows_heading=lambda heading: field_of(heading) in (OTHER, *LABEL_FIELDS),
    areas_of=lambda line: (((cell.at, cell.column), line.area) for cell in line.figures.values()),
)
_MAX_UNREADABLE: Final = 20  # A table with at most this many unreadable cells or rows is accepted.
_TABLE_NUMBER: Final = re.compile(r"(?:ตาราง(?:ที่)?|table) ?\d[\d.-]*", re.IGNORECASE)
_MAX_TITLE_ROWS: Final = 5
_SAMPLE_ROWS: Final = 20
_MAIN_REGIONS: Final = frozenset({"กลาง", "เหนือ", "ตะวันออกเฉียงเหนือ", "ใต้"})
_ALL_REGIONS: Final = _MAIN_REGIONS | {"ตะวันออก", "ตะวันตก"}
_REGION_SAMPLE: Final = 100  # rows


def drop_other_areas(
    lines: Sequence[IndicatorLine], file: FileContext, findings: list[ReaderFinding]
) -> list[IndicatorLine]:
    """Remove the series of other areas, and replace the findings for their rows with a single one."""
    places = dict.fromkeys((line.location, figure.at) for line in lines for figure in line.figures.values())
    places |= dict.fromkeys((line.location, line.at) for line in lines)
    left_out = {location for location, at in places if not file.takes(location, at)}
    others = [line for line in lines if line.location in left_out]
    if not others:
        return list(lines)
    placed = (line for line in lines if line.area or line.location.within or not line.is_total)  # not mixed totals
    local_lines = [line for line in placed if line.location not in left_out]
    rows = {figure.at for line in lines for figure in line.figures.values()}
    rows -= {figure.at for line in local_lines for figure in line.figures.values()}
    file.interpreter.roles.update(dict.fromkeys(rows, RowRole.REJECTED))
    findings[:] = [finding for finding in findings if finding.at not in rows]
    names = {
        location.area or location.place for location in (*file.skipped_locations, *(line.location for line in others))
    }
    findings.append(
        ReaderFinding(code=Code.OTHER_AREAS, kind=None if file.for_plan else "chosen", text=str(len(names)))
    )
    provinces = {line.location.province for line in others}
    if not local_lines and len(provinces) == 1 and (province := provinces.pop()):
        findings.append(ReaderFinding(code=Code.OTHER_PROVINCE, text=thai_area_name(province)))
    return local_lines


def to_yearly_series(
    lines: Sequence[IndicatorLine], interpreter: Interpreter, findings: list[ReaderFinding]
) -> list[IndicatorLine]:
    """Turn shorter periods into years as the user chooses. A yearly value that the file states takes precedence."""
    result = [line for line in lines if line.frequency is Frequency.YEAR]
    yearly = {(line.measure, line.unit, line.location): line for line in reversed(result)}
    incomplete: set[int] = set()
    for line in (line for line in lines if line.frequency is not Frequency.YEAR):
        key = (line.measure, line.unit, line.location)
        stated = yearly[key].values if key in yearly else {}
        years: defaultdict[int, list[ValueCell]] = defaultdict(list)
        for figure in (figure for figure in line.figures_by_date() if figure.value is not None):
            year = figure.period.reporting_year(is_fiscal=line.is_fiscal)
            if stated.get(year) is None:
                years[year].append(figure)
            else:
                findings.append(ReaderFinding(code=Code.YEARLY_TOTAL_USED))
        if not years or (method := _ask_aggregation_method(line, interpreter)) == SKIP:
            continue
        for year, figures in years.items():
            if method != LAST and len(figures) < _PERIODS_PER_YEAR[line.frequency]:
                incomplete.add(year)
                continue
            if key not in yearly:
                yearly[key] = replace(line, frequency=Frequency.YEAR, figures={})
                result.append(yearly[key])
            yearly[key].figures[ParsedPeriod(year)] = _aggregate_year(year, figures, method)
    if years_text := ", ".join(str(to_buddhist_year(year)) for year in sorted(incomplete) if year):
        findings.append(ReaderFinding(code=Code.INCOMPLETE_YEAR, text=years_text))
    return result


def _ask_aggregation_method(line: IndicatorLine, interpreter: Interpreter) -> str:
    """Ask how to get a yearly value, once for amounts and once for rates, which must not be added."""
    subject, method = ("amounts", SUM) if is_additive(line) else ("rates", MEAN)
    is_once_a_year = len({period[1:] for period in line.figures}) == 1
    proposal = InterpretationChoice(
        aspect=Aspect.YEARLY_VALUE,
        subject=subject,
        value=LAST if is_once_a_year else method,
        origin=ChoiceOrigin.ASSUMED,
        source=CellRef(line.at.sheet, line.at.row),
        options=(SUM, MEAN, LAST, SKIP),
    )
    name = line.name or line.measure
    return interpreter.ask(proposal, "yearly_value" if name else "yearly_value_unnamed", measure=name or "").value


def _aggregate_year(year: int, figures: Sequence[ValueCell], method: str) -> ValueCell:
    used = figures[-1:] if method == LAST else figures
    value = sum((figure.value for figure in used if figure.value), Decimal(0))
    value = Decimal(f"{value / len(used):.{_MEAN_DIGITS}f}") if method == MEAN else value
    return used[0]._replace(
        period=ParsedPeriod(year), value=value, is_provisional=any(figure.is_provisional for figure in used)
    )


@dataclass(frozen=True, slots=True)
class IndicatorList:
    """The series of a file, the findings about them, and how the file was read."""

    lines: Sequence[IndicatorLine]
    findings: Sequence[ReaderFinding]
    interpretation: Interpretation
    tables: Sequence[TableFacts] = ()


@collector_paused()
def read_indicators(
    content: bytes | OpenedFile,
    *,
    province: str,
    members: Collection[str] = (),
    column_fields: ColumnFields | None = None,
    choices: Choices | None = None,
    for_plan: bool = False,
    omitted_subject_keys: Collection[str] = (),
    other_provinces: str = "read",
) -> IndicatorList:
    """Read indicators, wherever a file has its measures, areas and periods: in rows, columns, titles or sheet names.

    `province` is the code of the importing unit, and `members` are its provinces if it is a cluster. `column_fields`
    maps column keys to the fields that the user chose, and `choices` holds the user's other answers. With `for_plan`,
    the result holds only yearly values of the importing unit.

    `omitted_subject_keys` identifies the table subjects (topics from titles) to leave out of the series' names.
    `other_provinces` is the default for the rows of other provinces: "read" or "skip".

    Raises:
        FileUnreadable: The file has no such table; `reason` says why.
    """
    table_kind = replace(INDICATOR_TABLES, fields=(*FIELDS, ISSUE)) if for_plan else INDICATOR_TABLES
    # `interpret` may read the file several times, so keep the tables of each attempt.
    passes: list[tuple[Sequence[IndicatorLine], Sequence[TableFacts]]] = []

    def read(opened: OpenedFile, interpreter: Interpreter) -> Reading[IndicatorLine]:
        opened = replace(opened, sheets=list(map(with_full_regions, opened.sheets)))
        file = FileContext(
            province,
            tuple(sorted(members or [province])),
            interpreter,
            for_plan=for_plan,
            takes_others=other_provinces == "read",
        )
        file.omitted_subject_keys = omitted_subject_keys
        file.has_one_sheet = sum(bool(sheet.rows) for sheet in opened.sheets) == 1
        file.has_numbered_sheets = {"1", "2"} <= {sheet.name for sheet in opened.sheets}

        def read_sheet(sheet: Sheet, tables: list[SheetTable], findings: list[ReaderFinding]) -> list[ValueRow]:
            is_only_table = len(tables) == 1 and file.has_one_sheet
            sheet_findings: list[ReaderFinding] = []
            rows = list(DataSheetReader(sheet, file, sheet_findings, is_only_table=is_only_table).read_values(tables))
            if _is_understood(rows, for_plan=for_plan):
                findings += sheet_findings
                return rows
            interpreter.roles.update(dict.fromkeys((row.at for row in rows), RowRole.REJECTED))
            return []

        rows, findings = read_figures(opened, interpreter, table_kind, read_sheet, kind="indicators")
        lines = build_series(with_default_area(file, rows), findings)
        findings += _unused_block_headings(file, rows, lines)
        partly_read = {
            location.province for location in file.skipped_locations
        }  # The parts of their totals were not all read.
        checkable = [
            line
            for line in lines
            if line.location.level is LocationLevel.PROVINCE or line.location.province not in partly_read
        ]
        findings += check_values(checkable, interpreter)
        if for_plan:
            lines = to_yearly_series(drop_other_areas(lines, file, findings), interpreter, findings)
            lines = [replace(line, issue=file.issues.get(line.at, "")) for line in lines]
        elif _offers_other_provinces(lines, file, other_provinces):
            lines = drop_other_areas(lines, file, findings)
        lines = _name_unnamed_series(lines, interpreter, findings, is_required=for_plan)
        passes.append((lines, file.tables))
        return Reading(lines, group_duplicates(findings))

    source = open_file(content, with_hidden=reads_hidden(choices)) if isinstance(content, bytes) else content
    reading = interpret(
        source,
        with_heading_meanings(source, INDICATOR_TABLES, column_fields, choices),
        read,
        keep_provisional_marks=True,
        reads_series=True,
        account=_ACCOUNT,
    )
    tables = next(tables for lines, tables in passes if lines is reading.lines)
    return IndicatorList(reading.lines, reading.findings, reading.interpretation, tables)


def _unused_block_headings(
    file: FileContext, rows: Sequence[ValueRow], lines: Sequence[IndicatorLine]
) -> list[ReaderFinding]:
    """Report each heading of a block of rows whose words are in none of the names of the series below it."""
    if not file.block_headings:
        return []
    heading_by_row = {row.at: row.subject.sections[1] for row in rows}
    names = {
        (figure.at.sheet, heading_by_row.get(figure.at, ""), line.measure or "")
        for line in lines
        for figure in line.figures.values()
    }
    unused = {(sheet, heading) for sheet, heading, _name in names} - {
        (sheet, heading) for sheet, heading, name in names if not words_not_in(subject_of([heading], [name]), [name])
    }
    return [unused_row(at, [key[1]]) for key, at in file.block_headings.items() if key in unused]


def _is_understood(rows: Sequence[ValueRow], *, for_plan: bool) -> bool:
    """Return False if many cells that were taken for values hold text or nothing, and few hold numbers.

    A plan may list its indicators before it has any values.
    """
    figures = [figure for row in rows for figure in row.figures]
    numbers = sum(figure.value is not None for figure in figures)
    texts = Counter(figure.text for figure in figures if figure.value is None)
    unreadable = sum(count for text, count in texts.items() if missing_reason(text) is None)
    if unreadable > _MAX_UNREADABLE:
        return numbers >= unreadable
    return bool(numbers) or for_plan or len(rows) <= _MAX_UNREADABLE


def _offers_other_provinces(lines: Sequence[IndicatorLine], file: FileContext, proposal: str) -> bool:
    """Return whether a file mixes the unit with other provinces, and offer one choice for all of those."""
    areas = {line.location for line in lines}
    is_mixed = any(area.province and file.is_elsewhere(area) for area in areas) and any(
        map(file.is_in_importing_unit, areas)
    )
    if not is_mixed and not file.interpreter.owner_groups:
        return False
    aspect = Aspect.OTHER_PROVINCES
    choice = InterpretationChoice(
        aspect=aspect, value=proposal, origin=ChoiceOrigin.ASSUMED, options=ALLOWED_VALUES[aspect]
    )
    file.interpreter.decide(choice)
    return True


def _name_unnamed_series(
    lines: list[IndicatorLine], interpreter: Interpreter, findings: list[ReaderFinding], *, is_required: bool
) -> list[IndicatorLine]:
    """Let the user name the measure of each sheet that does not name it."""
    names = {}
    for sheet, place in {line.at.sheet: line.at for line in reversed(lines) if line.measure is None}.items():
        source = CellRef(sheet, place.row, 0)
        proposal = InterpretationChoice(
            aspect=Aspect.CONTEXT, subject=MEASURE, sheet=sheet, value="", origin=ChoiceOrigin.ASSUMED, source=source
        )
        name = (interpreter.ask(proposal, "measure_unstated") if is_required else interpreter.decide(proposal)).value
        if name and name != NONE:
            names[sheet] = name
        else:
            findings.append(ReaderFinding(code=Code.MISSING, at=place, field=MEASURE))
    return [
        line if line.measure else replace(line, measure=names.get(line.at.sheet), name=names.get(line.at.sheet))
        for line in lines
    ]


def _detect_tables(sheet: Sheet) -> list[SheetTable]:
    """Find the tables of a sheet, after joining split titles and completing repeated page headers."""
    sheet = _with_joined_titles(sheet)
    tables = _find_tables(sheet)
    if not tables or tables[0].span or sheet.has_one_header:
        return tables
    completed, repeated = complete_repeated_headers(sheet, tables[0].header_rows)
    if completed is sheet:
        return tables
    first, *others = _find_tables(completed) or tables
    return [replace(first, repeated_rows=[*first.repeated_rows, *repeated]), *others]


def _with_joined_titles(sheet: Sheet) -> Sheet:
    """Join a title whose number, subject and year have their own cells, so that it is not taken for headings."""

    def joined(row: SheetRow) -> SheetRow:
        first = row.values[0]
        if not isinstance(first, str) or not _TABLE_NUMBER.fullmatch(first.strip()):
            return row
        return SheetRow(row.number, [" ".join(format_cell_value(value) for value in row.values if value is not None)])

    rows = list(map(joined, sheet.rows))
    return sheet if rows == sheet.rows else replace(sheet, rows=rows)


def _find_tables(sheet: Sheet) -> list[SheetTable]:
    """Find tables by their headings, or else by guessing. Tables that are side by side are separated."""
    tables = _TABLES_BY_HEADINGS.detect(sheet)
    if not tables:
        return list(filter(_is_statistical, map(_with_whole_header, guessed_tables(sheet, field_of))))
    starts = _further_label_columns([table for table in tables if table.header_rows == tables[0].header_rows])
    starts = starts or _repeated_headings(tables[0])
    if not starts:
        return _with_titles(sheet, _with_translated_years(sheet, tables))
    side_tables = []
    for start, stop in pairwise([0, *starts, max(len(row.values) for row in sheet.rows)]):
        rows = (SheetRow(row.number, [*[None] * start, *row.values[start:stop]]) for row in sheet.rows)
        side = replace(sheet, rows=[row for row in rows if any(value is not None for value in row.values)])
        side_tables += [
            replace(table, sheet=sheet, span=range(start, stop))
            for table in _with_titles(side, _TABLES_BY_HEADINGS.detect(side))
        ]
    return side_tables


def _with_translated_years(sheet: Sheet, tables: Sequence[SheetTable]) -> list[SheetTable]:
    """Keep a row of Common Era years in the header above it. If they are wrong, it looks like a header of its own."""
    joined = [*tables[:1]]
    for table in tables[1:]:
        above = joined[-1]
        header = range(above.header_rows[0], table.header_rows[-1] + 1)
        is_adjacent = not above.rows and above.header_rows[-1] + 1 == table.header_rows[0]
        whole = table_below(sheet, field_of, header) if is_adjacent else None
        if whole and any(map(mistranslated_years, whole.columns)):
            joined[-1] = replace(above, header_rows=whole.header_rows, columns=whole.columns, rows=table.rows)
        else:
            joined.append(table)
    return joined


def _with_whole_header(table: SheetTable) -> SheetTable:
    """Extend a guessed header row to the rows above and below it that share its heading of the labels."""
    rows = {row.number: row.values for row in table.sheet.rows}
    first = table.header_rows[0]
    last = table.header_rows[-1]

    def is_header(number: int) -> bool:
        cells = [value for value in rows.get(number, ()) if value is not None]
        return len(cells) > 1 and all(map(_is_text, cells)) and not TABLE_TITLE.match(format_cell_value(cells[0]))

    while rows[first][0] is None and is_header(first - 1):
        first -= 1
    while is_header(last + 1) and rows[last + 1][0] is None:
        last += 1
    return table_below(table.sheet, field_of, range(first, last + 1))


def _further_label_columns(tables: Sequence[SheetTable]) -> list[int]:
    """Return where further tables begin beside the first: at labels after which the years start again."""
    years = {
        column.at: column.field
        for table in tables
        for column in table.columns
        if (column.field or "").startswith(YEAR_FIELD_PREFIX)
    }
    rows = tables[0].rows[:_SAMPLE_ROWS]
    starts = []
    for before, after in pairwise(sorted(years)):
        if years[after] == years[min(years)]:
            between = range(before + 1, after)
            for position in between:
                text_count = sum(position < len(row.values) and _is_text(row.values[position]) for row in rows)
                if rows and text_count * 3 >= len(rows):
                    starts.append(position)
                    break
    return starts


def _repeated_headings(table: SheetTable) -> list[int]:
    """Return where the headings start again, as they do when a long list is printed in two halves."""
    columns = [column for column in table.columns if column.heading]
    pairs = [(column.heading, after.heading) for column, after in pairwise(columns)]
    if not pairs or len(set(pairs[0])) == 1 or not any(column.field in LABEL_FIELDS for column in columns[:2]):
        return []
    return [columns[index].at for index, pair in enumerate(pairs) if index and pair == pairs[0]]


def _is_text(value: Value) -> bool:
    return isinstance(value, str) and sum(map(str.isalpha, value)) > 1 and not is_blank_cell(value)


def _with_titles(sheet: Sheet, tables: list[SheetTable]) -> list[SheetTable]:
    """Recognize titles of several cells above later tables, such as a province and a unit in one row."""
    indexes = {row.number: index for index, row in enumerate(sheet.rows)}
    for number in range(1, len(tables)):
        before = tables[number - 1]
        table = tables[number]
        first = indexes[before.header_rows[-1]] + 1
        end = indexes[table.header_rows[0]]
        rows = [*takewhile(_is_title, reversed(sheet.rows[max(first, end - _MAX_TITLE_ROWS) : end]))][::-1]
        titles = [
            (CellRef(sheet.name, row.number, position), tidy(format_cell_value(value)))
            for row in rows
            for position, value in enumerate(row.values)
            if value is not None
        ]
        if len(titles) > len(rows):
            tables[number - 1] = replace(before, rows=[row for row in before.rows if row not in rows])
            repeated = [*table.repeated_rows, *(row.number for row in rows)]
            tables[number] = replace(
                table, titles=titles, title_texts=[text for _cell, text in titles], repeated_rows=repeated
            )
    return tables


def _is_title(row: SheetRow) -> bool:
    first, *others = texts = [tidy(format_cell_value(value)) for value in row.values if value is not None]
    return not is_note(texts) and bool(TABLE_TITLE.match(first) or all(split_unit(text)[1] for text in others))


def _is_statistical(table: SheetTable) -> bool:
    """Return whether a table with unknown headings has periods, areas or sexes across it, or areas down it."""
    texts = [column.heading for column in table.columns]
    if any(text[:1].isdigit() and not any(split_period(text)[0]) for text in texts):
        return False  # The first row holds values.
    if sum(any(period) and not rest for period, rest in map(split_period, texts)) > 1:
        return True
    compared = compared_areas(texts)
    if sum(bool(CATEGORY_LABEL.fullmatch(text)) or text in compared or names_area(text) for text in texts) > 1:
        return True
    rows = table.rows[:_SAMPLE_ROWS]
    names = {text for row in rows for value in row.values if (text := format_cell_value(value))[:1].isalpha()}
    return 2 * sum(map(names_area, names)) > max(len(rows), 2)


INDICATOR_TABLES: Final = replace(_TABLES_BY_HEADINGS, detect=_detect_tables, label_field=DIMENSION, has_figures=True)


def with_full_regions(sheet: Sheet) -> Sheet:
    """Add `ภาค` (region) to the names in rows and columns that list all main regions.

    Elsewhere, a word such as `กลาง` can mean "medium" instead of "Central".
    """
    top = sheet.rows[:_REGION_SAMPLE]
    rows = {row.number for row in top if _lists_regions(row.values)}
    columns = {
        position for position, cells in enumerate(zip_longest(*(row.values for row in top))) if _lists_regions(cells)
    }
    if not rows and not columns:
        return sheet

    def completed(row: SheetRow) -> SheetRow:
        cells = enumerate(row.values)
        return SheetRow(
            row.number,
            [
                _full_region_name(cell) if row.number in rows or position in columns else cell
                for position, cell in cells
            ],
        )

    return replace(sheet, rows=list(map(completed, sheet.rows)))


def _lists_regions(values: Iterable[Value]) -> bool:
    return _MAIN_REGIONS.issubset(value.strip() for value in values if isinstance(value, str))


def _full_region_name(value: Value) -> Value:
    return f"ภาค{value.strip()}" if isinstance(value, str) and value.strip() in _ALL_REGIONS else value
