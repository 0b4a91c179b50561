"""Reads the rows of an exported workbook, or of an office's own list of projects or indicators.

A finding is a problem that the reader noticed in the file. `choices` holds the user's answers to the reader's
questions, and `column_fields` the meanings that the user gave to columns. An action plan is the budget request for one
year.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import takewhile

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.data.imports.measure_choices import with_measure_choices
from saanphaen.workflows.imports.readers.columns import ColumnFields
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason, no_table
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.kinds.projects import ProjectLine, read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.readers.pipeline.driver import with_fewer_doubts
from saanphaen.workflows.imports.readers.sheets import OpenedFile, format_cell_value, join_truncated
from saanphaen.workflows.imports.readers.values.amounts import MIN_PROJECT_SATANG, would_lose_digits
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.imports.readers.vocabulary.budget_headings import is_budget_extract
from saanphaen.workflows.plans.content.imports.lines import (
    FILE_KINDS,
    MONEY,
    TARGETS,
    TOTAL,
    VALUES,
    ListKind,
    ListRow,
    ParsedList,
    Value,
)
from saanphaen.workflows.plans.content.imports.listed_activities import with_activity_rows
from saanphaen.workflows.plans.content.imports.workbook import is_exported_workbook, read_workbook
from saanphaen.workflows.plans.content.objects.tree import PlanFrame
from saanphaen.workflows.plans.states import is_action_key

_TEXT_FIELDS = ("set", "name", "issue", "programme", "indicator", "unit", "place", "source")
_CHOICE_CODES = (Code.QUESTION, Code.ASSUMED)
_PLACE_CODES = (Code.UNKNOWN_AREA, Code.AREA_GUESSED)


def read_list(
    file: bytes | OpenedFile,
    frame: PlanFrame,
    kind: ListKind | None = None,
    column_fields: Mapping[ListKind, ColumnFields] | None = None,
    *,
    choices: Choices | None = None,
) -> ParsedList:
    """Read a file for a plan. Without a `kind`, try it as a list of projects and then of indicators.

    Raises:
        FileUnreadable: The file cannot be read as such a list. The error's `reason` says why.
    """
    opened = open_file(file) if isinstance(file, bytes) else file
    if is_exported_workbook(opened):
        workbook = read_workbook(opened)
        kinds = {kind, ListKind.ACTIVITIES} if kind is ListKind.PROJECTS else {kind}
        lines = [line for line in workbook.lines if kind is None or line.kind in kinds]
        return _check_province(opened, replace(workbook, lines=lines), frame)
    errors = []
    for list_kind in [kind] if kind else FILE_KINDS:
        try:
            return read_as(opened, frame, list_kind, choices or {}, (column_fields or {}).get(list_kind))
        except FileUnreadable as error:
            if error.reason is not UnreadableReason.NO_TABLE:
                raise
            errors.append(error)
    raise unreadable_list_error(opened, frame, kind, errors)


def read_as(
    opened: OpenedFile, frame: PlanFrame, kind: ListKind, choices: Choices, column_fields: ColumnFields | None = None
) -> ParsedList:
    """Read an office's file as one kind of list, or raise `FileUnreadable`."""
    if not choices and not column_fields and is_budget_extract(opened):
        raise no_table(kind, (), looks_like="budget")
    reader = _read_project_list if kind is ListKind.PROJECTS else _read_indicator_list
    return _check_province(
        opened, reader(opened, frame, provinces_overlapping(frame.unit), column_fields or {}, choices), frame
    )


def unreadable_list_error(
    opened: OpenedFile, frame: PlanFrame, kind: ListKind | None, errors: Sequence[FileUnreadable]
) -> FileUnreadable:
    """Combine the errors of the readers that were tried, and name the kind of list that the file may be."""
    causes = list(dict.fromkeys(cause for error in errors for cause in error.causes))
    likely_kind = detect_other_list_kind(opened, frame, instead_of=kind)
    combined_error = no_table(str(kind or "projects or indicators"), causes, looks_like=likely_kind)
    combined_error.interpretation = errors[0].interpretation
    combined_error.found_table = errors[0].found_table
    combined_error.first_row = errors[0].first_row
    return combined_error


def _check_province(opened: OpenedFile, parsed_list: ParsedList, frame: PlanFrame) -> ParsedList:
    if any(finding.code is Code.OTHER_PROVINCE for finding in parsed_list.findings):
        return parsed_list
    return replace(
        parsed_list, findings=[*_other_province_findings(opened, parsed_list.lines, frame), *parsed_list.findings]
    )


def _other_province_findings(opened: OpenedFile, lines: Sequence[ListRow], frame: PlanFrame) -> list[ReaderFinding]:
    """Return the finding that most places of a list, or else its title, belong to another province."""
    areas = AreaLookup(frame.unit, provinces_overlapping(frame.unit))
    if other_province := areas.other_province([place for line in lines if (place := line.text("place"))]):
        return [ReaderFinding(code=Code.OTHER_PROVINCE, text=thai_area_name(other_province))]
    sheet_names = {line.at.sheet for line in lines}
    titles = []
    for sheet in (candidate for candidate in opened.sheets if candidate.name in sheet_names):
        rows = ({format_cell_value(value) for value in row.values if value is not None} for row in sheet.rows)
        titles += [text for texts in takewhile(lambda texts: len(texts) <= 1, rows) for text in texts]
    other_province = areas.other_province([" ".join(titles)], may_be_bare=False) if titles else None
    return (
        [ReaderFinding(code=Code.OTHER_PROVINCE, kind="title", text=thai_area_name(other_province))]
        if other_province
        else []
    )


def detect_other_list_kind(opened: OpenedFile, frame: PlanFrame, *, instead_of: ListKind | None) -> str | None:
    """Return which other kind of list a file plainly is: `budget`, `staff`, `projects` or `indicators`."""
    if is_budget_extract(opened):
        return "budget"
    members = provinces_overlapping(frame.unit)
    with suppress(FileUnreadable):
        people = read_staff(opened, province=frame.unit).lines
        if 2 * sum(bool(person.position and (person.title or person.email)) for person in people) > len(people):
            return "staff"
    with suppress(FileUnreadable):
        if instead_of is ListKind.INDICATORS and read_projects(opened, province=frame.unit, members=members).lines:
            return ListKind.PROJECTS
        if instead_of is ListKind.PROJECTS:
            lines = read_indicators(opened, province=frame.unit, members=members).lines
            return ListKind.INDICATORS if any(line.measure and line.unit for line in lines) else None
    return None


def _read_project_list(
    file: OpenedFile, frame: PlanFrame, members: Collection[str], column_fields: ColumnFields, choices: Choices
) -> ParsedList:
    project_list = read_projects(
        file, province=frame.unit, members=members, column_fields=column_fields, choices=choices
    )
    undated_columns = [
        finding.field for finding in project_list.findings if finding.kind == "no_budget_year" and finding.field
    ]
    if undated_columns and is_action_key(frame.plan):  # an action plan has only one year, so nobody needs to be asked
        choices = {**dict.fromkeys(undated_columns, str(frame.fiscal_year)), **choices}
        project_list = read_projects(
            file, province=frame.unit, members=members, column_fields=column_fields, choices=choices
        )
    unreadable_cells = _unreadable_number_cells(project_list.findings)
    continuation_cells: defaultdict[RowLocation | None, list[tuple[str, Value]]] = defaultdict(list)
    # A JOINED finding marks a row (`at`) that continues the project in an earlier row (`other`).
    for finding in (finding for finding in project_list.findings if finding.code is Code.JOINED):
        continuation_cells[finding.other] += unreadable_cells[finding.at].items()
    lines = []
    has_year = any(frame.fiscal_year in line.money for line in project_list.lines)
    year_cell = f"{MONEY}.{frame.fiscal_year}"
    skipped_rows = list[RowLocation]()
    dated_rows = set[RowLocation]()
    for line in project_list.lines:
        cells: dict[str, Value] = {name: getattr(line, name) for name in _TEXT_FIELDS}
        cells |= line.more
        cells |= {f"{MONEY}.{year}": amount for year, amount in line.money.items()} | {TOTAL: line.total}
        cells |= unreadable_cells.pop(line.at, {})
        is_total_read = not isinstance(cells[TOTAL], str)
        for name, text in continuation_cells[line.at]:
            cells[name] = _with_continuation_amount(cells.get(name), str(text))
        if is_action_key(frame.plan):
            cells = _for_one_year(cells, frame.fiscal_year, has_column=has_year)
            if cells.get(year_cell):
                dated_rows.add(line.at)
            elif has_year and any(line.money.values()):
                skipped_rows.append(line.at)
                continue
        incomplete = _incomplete_cells(line, cells, dict(continuation_cells[line.at]), is_total_read=is_total_read)
        row = ListRow(kind=ListKind.PROJECTS, at=line.at, cells=cells, area=line.area, incomplete=incomplete)
        lines.append(with_activity_rows(row, line))
    imported_rows = {line.at for line in lines}
    interpretation = project_list.interpretation
    findings = [
        finding for finding in project_list.findings if finding.code is not Code.NO_YEAR or finding.at not in dated_rows
    ]
    if skipped_rows:
        findings = _with_other_years(
            findings, skipped_rows, name_sheets=len({line.at.sheet for line in project_list.lines}) > 1
        )
        interpretation, findings = with_fewer_doubts(interpretation, findings, choices)
    findings = [finding for finding in findings if not _is_reported_at_cell(finding, imported_rows)]
    return ParsedList(lines, findings, interpretation=interpretation)


def _incomplete_cells(
    line: ProjectLine, cells: Collection[str], unreadable_below: Collection[str], *, is_total_read: bool
) -> list[str]:
    """Return the yearly cells that lack an unreadable amount of a project's continuation rows, or its unreadable total.

    An unreadable total is missing from the years if they hold only the totals that were read.
    """
    lacks_total = not is_total_read or TOTAL in unreadable_below
    affects_years = lacks_total and sum(filter(None, line.money.values())) in (0, line.total)
    return [name for name in cells if name.startswith(f"{MONEY}.") and (affects_years or name in unreadable_below)]


def _with_other_years(
    findings: Sequence[ReaderFinding], rows: Sequence[RowLocation], *, name_sheets: bool
) -> list[ReaderFinding]:
    """Replace the warnings about rows that were left out with one finding that names those rows."""
    skipped = set(rows)
    remaining = (
        finding
        for finding in findings
        if finding.code in _CHOICE_CODES or skipped.isdisjoint((finding.at, finding.other))
    )
    names = [f"{position.sheet}!{position.row}" if name_sheets else str(position.row) for position in rows]
    return [*remaining, ReaderFinding(code=Code.OTHER_YEARS, text=join_truncated(names))]


def _for_one_year(cells: dict[str, Value], year: int, *, has_column: bool) -> dict[str, Value]:
    """Return the cells that apply to an action plan's single year.

    From a list of several years only that year is taken. An amount without a year counts for that year.
    """
    year_cell = f"{MONEY}.{year}"
    yearly_cells = {name for name in cells if name.startswith(f"{MONEY}.")}
    if has_column and yearly_cells - {year_cell}:
        return {name: value for name, value in cells.items() if name == year_cell or name not in {TOTAL, *yearly_cells}}
    return cells if yearly_cells or cells[TOTAL] is None else cells | {year_cell: cells[TOTAL], TOTAL: None}


def _with_continuation_amount(amount: Value, text: str) -> Value:
    """Return a project's cell with a continuation row's amount appended as text, if rounding would lose digits."""
    if not would_lose_digits(text) or (isinstance(amount, int) and amount >= MIN_PROJECT_SATANG):
        return amount
    if not amount:
        return text
    return f"{to_baht(amount) if isinstance(amount, int) else amount} + {text}"


def _read_indicator_list(
    file: OpenedFile, frame: PlanFrame, members: Collection[str], column_fields: ColumnFields, choices: Choices
) -> ParsedList:
    """Read a list of indicators. Values for the cycle's fiscal year and later years become targets."""
    indicator_list = read_indicators(
        file, province=frame.unit, members=members, column_fields=column_fields, choices=choices, for_plan=True
    )
    indicator_list = with_measure_choices(indicator_list, choices)
    unreadable_cells = _unreadable_number_cells(indicator_list.findings)
    lines = []
    for line in indicator_list.lines:
        place = line.guessed_from or line.place or line.area
        cells: dict[str, Value] = {"measure": line.measure, "unit": line.unit, "place": place}
        if line.issue:
            cells["issue"] = line.issue
        for year, value in line.values.items():
            figure = unreadable_cells[line.at].pop(f"{VALUES}.{year}", None) if value is None else value
            cells[f"{TARGETS if year >= frame.fiscal_year else VALUES}.{year}"] = figure
        lines.append(
            ListRow(kind=ListKind.INDICATORS, at=line.at, cells=cells, area=line.area, provisional=line.provisional)
        )
    # A guessed area is reported at its cell instead.
    findings = [finding for finding in indicator_list.findings if finding.code is not Code.AREA_GUESSED]
    return ParsedList(lines, findings, interpretation=indicator_list.interpretation)


def _unreadable_number_cells(findings: Sequence[ReaderFinding]) -> defaultdict[RowLocation | None, dict[str, Value]]:
    """Return the text of the numeric cells that could not be read, by row and field."""
    texts: defaultdict[RowLocation | None, dict[str, Value]] = defaultdict(dict)
    for finding in filter(_is_unreadable_number, findings):
        texts[finding.at][finding.field or ""] = finding.text
    return texts


def _is_unreadable_number(finding: ReaderFinding) -> bool:
    name, _point, year = (finding.field or "").partition(".")
    return finding.code is Code.UNREADABLE and (name == TOTAL or (name in (MONEY, VALUES) and year.isdecimal()))


def _is_reported_at_cell(finding: ReaderFinding, lines: Collection[RowLocation]) -> bool:
    return finding.at in lines and (
        finding.code in (*_PLACE_CODES, Code.MISSING, Code.TINY_AMOUNT) or _is_unreadable_number(finding)
    )
