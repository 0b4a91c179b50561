"""The workbook in which projects, indicators and activities are exported and imported again.

Each row carries its uid and a stamp, which holds hashes of its cells. On import, the stamp shows whether the file or
the plan changed.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from itertools import zip_longest
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.cells.preparation import prepare_exported
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.kinds.projects.headings import POINT, STRATEGY
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_amount, read_number
from saanphaen.workflows.imports.readers.values.scales import in_unit
from saanphaen.workflows.imports.readers.values.years import read_year
from saanphaen.workflows.plans.content.imports.activities import PROJECT, activity_cells
from saanphaen.workflows.plans.content.imports.indicators import indicator_cells
from saanphaen.workflows.plans.content.imports.lines import (
    MONEY,
    REMOVAL_WORDS,
    REMOVE,
    TARGETS,
    TOTAL,
    VALUES,
    ListKind,
    ListRow,
    ParsedList,
    Value,
)
from saanphaen.workflows.plans.content.imports.listed_activities import own_activities, with_activities
from saanphaen.workflows.plans.content.imports.projects import project_cells
from saanphaen.workflows.plans.content.imports.row_stamps import matches_stamp, row_stamp
from saanphaen.workflows.plans.content.objects.kinds import (
    Activity,
    Body,
    Guideline,
    Indicator,
    Issue,
    Programme,
    Project,
    ProjectSet,
)
from saanphaen.workflows.plans.content.objects.name_matching import is_link_target, matching_key
from saanphaen.workflows.plans.content.objects.tree import Content

_UID = "uid"
_STAMP = "stamp"
_LISTED: Final = "list-"
"""Begins the stamp that ties a rejected row of an office's list to its activities, even if its name is corrected."""
_SYSTEM_HEADINGS: Final = {REMOVE: "ลบออกจากแผน (พิมพ์ ลบ)", _UID: "รหัสในระบบ (ห้ามแก้ไข)", _STAMP: "รุ่นของแถว (ห้ามแก้ไข)"}
_SHEETS: Final = {ListKind.PROJECTS: "โครงการ", ListKind.INDICATORS: "ตัวชี้วัด", ListKind.ACTIVITIES: "กิจกรรม"}
_CHOICES_SHEET: Final = "รายการให้เลือก"
_CHOICE_KINDS: Final[Mapping[str, type[Body]]] = {
    "set": ProjectSet,
    "issue": Issue,
    "programme": Programme,
    "guideline": Guideline,
    "indicator": Indicator,
}
_HEADINGS: Final[Mapping[ListKind, Mapping[str, str]]] = {
    ListKind.PROJECTS: {
        "set": "ชุดโครงการ",
        "name": "ชื่อโครงการ",
        "issue": "ประเด็นการพัฒนา",
        "programme": "แผนงาน",
        "indicator": "ตัวชี้วัด",
        "unit": "หน่วยงานรับผิดชอบ",
        "place": "พื้นที่ดำเนินการ",
        "source": "แหล่งงบประมาณ",
        MONEY: "งบประมาณ (บาท) พ.ศ.",
        TOTAL: "รวม (บาท)",
        "guideline": "แนวทางการพัฒนา",
        "reason": "หลักการและเหตุผล",
        "objectives": "วัตถุประสงค์",
        "output": "ผลผลิต",
        "outcome": "ผลลัพธ์",
        "target_group": "กลุ่มเป้าหมาย",
        POINT: "พิกัด",
        STRATEGY: "ยุทธศาสตร์ชาติ",
        **_SYSTEM_HEADINGS,
    },
    ListKind.INDICATORS: {
        "measure": "ชื่อตัวชี้วัด",
        "unit": "หน่วยนับ",
        "place": "พื้นที่",
        VALUES: "ค่าจริง พ.ศ.",
        TARGETS: "ค่าเป้าหมาย พ.ศ.",
        **_SYSTEM_HEADINGS,
    },
    ListKind.ACTIVITIES: {
        PROJECT: "โครงการ",
        "name": "ชื่อกิจกรรม",
        "unit": "หน่วยงานรับผิดชอบ",
        "place": "พื้นที่ดำเนินการ",
        "source": "แหล่งงบประมาณ",
        "expense": "งบรายจ่าย",
        MONEY: "งบประมาณ (บาท) พ.ศ.",
        **_SYSTEM_HEADINGS,
    },
}
_YEARLY_FIELDS: Final = (MONEY, VALUES, TARGETS)
_MAX_DIGITS: Final = 15
"""The number of significant digits that a spreadsheet keeps."""


@dataclass(frozen=True, slots=True)
class WorkbookSheet:
    """A sheet to export. Amounts are in baht."""

    name: str
    headings: Sequence[str]
    rows: Sequence[Sequence[Value]]
    locked: Collection[int] = ()  # zero-based indexes of the read-only columns
    dropdowns: Mapping[int, str] = field(default_factory=dict)  # the formula of each column's drop-down list


def build_export_sheets(
    content: Content, *, only: Collection[str] | None = None, offices: Sequence[str] = ()
) -> list[WorkbookSheet]:
    """Return the sheets for a plan's projects, indicators, activities and drop-down choices.

    `only` limits the export to the projects and indicators with those uids.
    """
    uids = content.items if only is None else only
    projects = {
        project.uid: project_cells(content, project) for project in content.every(Project) if project.uid in uids
    }
    indicators = {
        indicator.uid: indicator_cells(indicator) for indicator in content.every(Indicator) if indicator.uid in uids
    }
    activities = {
        activity.uid: activity_cells(content, activity)
        for activity in content.every(Activity)
        if activity.parent in projects
    }
    names = {
        name: [
            content_object.body.name
            for content_object in content.every(kind)
            if content_object.body.name and is_link_target(content, content_object)
        ]
        for name, kind in _CHOICE_KINDS.items()
    } | {"unit": list(offices)}
    dropdowns = {
        name: f"'{_CHOICES_SHEET}'!${column_to_letters(column)}$2:${column_to_letters(column)}${len(options) + 1}"
        for column, (name, options) in enumerate(names.items())
        if options
    }
    headings = [_HEADINGS[ListKind.PROJECTS][name] for name in names]
    return [
        _build_sheet(ListKind.PROJECTS, projects, content, dropdowns),
        _build_sheet(ListKind.INDICATORS, indicators, content, {}),
        WorkbookSheet(_CHOICES_SHEET, headings, list(zip_longest(*names.values())), locked=range(len(names))),
        _build_sheet(ListKind.ACTIVITIES, activities, content, dropdowns),
    ]


def build_rejected_row_sheets(rejected_rows: Sequence[tuple[ListRow, str]], *, heading: str) -> list[WorkbookSheet]:
    """Return sheets with the rejected rows as they were submitted, and the reasons under `heading`.

    The sender can fix the rows and import the workbook again. The activities of a project get a sheet of their own.
    """
    rejected_rows = [
        (line, reasons if line.kind is row.kind else "")
        for number, (row, reasons) in enumerate(rejected_rows, 1)
        for line in _with_own_activities(row, f"{_LISTED}{number}")
    ]
    tables = []
    for kind in ListKind:
        rows_of_kind = [(line, reasons) for line, reasons in rejected_rows if line.kind is kind]
        columns = _column_headings(kind, {name for line, _reasons in rows_of_kind for name in line.cells})
        stamped_rows = (({**line.cells, _UID: line.uid, _STAMP: line.stamp}, reasons) for line, reasons in rows_of_kind)
        rows = [[reasons, *(_export_value(cells.get(name)) for name in columns)] for cells, reasons in stamped_rows]
        if rows:
            tables.append(WorkbookSheet(_SHEETS[kind], [heading, *columns.values()], rows))
    return tables


def _with_own_activities(row: ListRow, stamp: str) -> Iterator[ListRow]:
    activities = own_activities(row)
    yield replace(row, stamp=stamp) if activities else row
    for activity in activities:
        yield replace(activity, cells={**activity.cells, PROJECT: row.text("name")}, stamp=stamp)


def is_exported_workbook(opened: OpenedFile) -> bool:
    """Return whether a file is a workbook that this application exported."""
    return any(_kind_of(sheet) for sheet in opened.sheets if sheet.rows)


def read_workbook(opened: OpenedFile) -> ParsedList:
    """Return the rows of an exported workbook, without the activities that nobody has edited or copied."""
    kinds = [(sheet, _kind_of(sheet)) for sheet in opened.sheets if sheet.rows and sheet.name != _CHOICES_SHEET]
    findings = [ReaderFinding(code=Code.HIDDEN_SHEET, sheet=name) for name in opened.hidden]
    findings += [ReaderFinding(code=Code.SHEET_UNUSED, sheet=sheet.name) for sheet, kind in kinds if kind is None]
    lines = [line for sheet, kind in kinds if kind for line in _read_sheet_rows(sheet, kind, findings)]
    lines = _with_next_uids(_with_listed_activities(lines, findings))
    activity_counts = Counter(line.uid for line in lines if line.uid and line.kind is ListKind.ACTIVITIES)
    return ParsedList(
        [line for line in lines if activity_counts[line.uid or ""] != 1 or not matches_stamp(line.cells, line.stamp)],
        findings,
    )


def _with_listed_activities(lines: Sequence[ListRow], findings: list[ReaderFinding]) -> list[ListRow]:
    """Give each rejected row of an office's list its activities again, including those typed under its name."""
    projects = {line.stamp: line for line in lines if line.kind is ListKind.PROJECTS and line.stamp.startswith(_LISTED)}
    by_name = {matching_key(project.text("name")): project for project in projects.values()}
    activities: defaultdict[RowLocation, list[ListRow]] = defaultdict(list)
    others = []
    for line in lines:
        project = projects.get(line.stamp) if line.stamp else by_name.get(matching_key(line.text(PROJECT)))
        if project and line.kind is ListKind.ACTIVITIES:
            activities[project.at] += [] if line.requests_removal else [line]
        elif line.kind is not ListKind.ACTIVITIES or not line.stamp.startswith(_LISTED):
            others.append(line)
        else:  # Its project's row was deleted.
            findings.append(ReaderFinding(code=Code.ROW_UNUSED, at=line.at, text=line.text("name")))
    for index, line in enumerate(others):
        if listed := activities.get(line.at):
            others[index] = with_activities(line, listed)
            unused = () if others[index].activities else listed
            findings += (ReaderFinding(code=Code.ROW_UNUSED, at=row.at, text=row.text("name")) for row in unused)
    return others


def _with_next_uids(lines: Sequence[ListRow]) -> list[ListRow]:
    """Tell each activity which one follows it, so that an inserted row keeps its place."""
    placed = []
    following: str | None = None
    for line in reversed(lines):
        is_activity = line.kind is ListKind.ACTIVITIES
        placed.append(replace(line, next_uid=following) if is_activity else line)
        following = (line.uid or following) if is_activity else None
    return placed[::-1]


def _build_sheet(
    kind: ListKind, lines: Mapping[str, Mapping[str, Value]], content: Content, dropdowns: Mapping[str, str]
) -> WorkbookSheet:
    used_fields = {name for cells in lines.values() for name in cells}
    used_fields |= {f"{name}.{year}" for name in (MONEY, TARGETS) for year in content.frame.years}
    columns = _column_headings(kind, used_fields)
    stamped_rows = ({**cells, _UID: uid, _STAMP: row_stamp(cells)} for uid, cells in lines.items())
    rows = [[_export_value(cells.get(name)) for name in columns] for cells in stamped_rows]
    dropdowns = {**dropdowns, REMOVE: f'"{REMOVAL_WORDS[0]}"'}
    locked = [column for column, name in enumerate(columns) if name in (_UID, _STAMP)]
    column_dropdowns = {column: dropdowns[name] for column, name in enumerate(columns) if name in dropdowns}
    return WorkbookSheet(_SHEETS[kind], list(columns.values()), rows, locked, column_dropdowns)


def _column_headings(kind: ListKind, used_fields: Collection[str]) -> dict[str, str]:
    """Return a sheet's headings by field name, with a column for each year in use."""
    columns: dict[str, str] = {}
    for name, heading in _HEADINGS[kind].items():
        if name in (POINT, STRATEGY) and name not in used_fields:
            continue
        years = sorted(
            int(year) for field_name in used_fields if (year := field_name.removeprefix(f"{name}.")).isdecimal()
        )
        year_columns = {f"{name}.{year}": f"{heading} {to_buddhist_year(year)}" for year in years}
        columns |= year_columns if name in _YEARLY_FIELDS else {name: heading}
    return columns


def _export_value(value: Value) -> Value:
    """Convert a value for a spreadsheet. Satang become baht, and a number with too many digits becomes text."""
    number = to_baht(value) if isinstance(value, int) else value
    if isinstance(number, Decimal) and len(number.normalize().as_tuple().digits) > _MAX_DIGITS:
        return f"{number:f}"
    return None if number == "" else number


def _kind_of(sheet: Sheet) -> ListKind | None:
    headings = {canonical(format_cell_value(value)) for value in sheet.rows[0].values}
    name_fields = {ListKind.PROJECTS: "name", ListKind.INDICATORS: "measure", ListKind.ACTIVITIES: "name"}
    return next(
        (kind for kind, name in name_fields.items() if {_SYSTEM_HEADINGS[_UID], _HEADINGS[kind][name]} <= headings),
        None,
    )


def _field_of(kind: ListKind, heading: str) -> str | None:
    for name, expected_heading in _HEADINGS[kind].items():
        if name not in _YEARLY_FIELDS and heading == expected_heading:
            return name
        if (
            name in _YEARLY_FIELDS
            and heading.startswith(expected_heading)
            and (year := read_year(heading.removeprefix(expected_heading)))
        ):
            return f"{name}.{year}"
    return None


def _read_sheet_rows(sheet: Sheet, kind: ListKind, findings: list[ReaderFinding]) -> Iterator[ListRow]:
    sheet = prepare_exported(sheet, findings)
    columns: dict[str, int] = {}
    for index, heading in enumerate(canonical(format_cell_value(value)) for value in sheet.rows[0].values):
        if (name := _field_of(kind, heading)) and name not in columns:
            columns[name] = index
        elif heading:
            findings.append(
                ReaderFinding(code=Code.COLUMN_UNUSED, sheet=sheet.name, column=column_to_letters(index), text=heading)
            )
    for row, column in sheet.uncomputed:
        findings.append(
            ReaderFinding(
                code=Code.UNCOMPUTED, at=RowLocation(sheet.name, row), text=f"{column_to_letters(column)}{row}"
            )
        )
    uncomputed_cells = set(sheet.uncomputed)
    for sheet_row in sheet.rows[1:]:
        cells: dict[str, Value] = {}
        raw_numbers: dict[str, str] = {}
        for name, index in columns.items():
            # This workbook's columns are in plain units, not in thousands or millions.
            value = in_unit(sheet_row.values[index], 1) if index < len(sheet_row.values) else None
            if (sheet_row.number, index) in uncomputed_cells:
                continue
            if name.partition(".")[0] not in (*_YEARLY_FIELDS, TOTAL):
                cells[name] = format_cell_value(value).strip()
            else:
                number = read_number(value) if kind is ListKind.INDICATORS else read_amount(value, 1)
                raw_numbers[name] = format_cell_value(value)
                cells[name] = number if number is not None or is_blank_cell(value) else format_cell_value(value)
        uid, stamp = (str(cells.pop(name, "")) for name in (_UID, _STAMP))
        yield ListRow(
            kind=kind,
            at=RowLocation(sheet.name, sheet_row.number),
            cells=cells,
            uid=uid or None,
            stamp=stamp,
            written=raw_numbers,
        )
