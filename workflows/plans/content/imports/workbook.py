"""The workbook in which projects, indicators and activities are exported and imported again.

Each row carries its uid and a stamp of its cells. On import, the stamp shows whether the file or the plan changed.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from itertools import zip_longest
from typing import Final

from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.money import to_baht
from workflows.core.thai import canonical
from workflows.imports.readers.cells.preparation import prepare_exported
from workflows.imports.readers.findings import Code, Finding, Place
from workflows.imports.readers.sheets import Opened, Sheet, letters, shown
from workflows.imports.readers.values.amounts import read_money, read_number, says_nothing
from workflows.imports.readers.values.scales import in_unit
from workflows.imports.readers.values.years import read_year
from workflows.plans.content.imports.activities import PROJECT, activity_cells
from workflows.plans.content.imports.indicators import indicator_cells
from workflows.plans.content.imports.lines import (
    MONEY,
    REMOVE,
    REMOVING,
    TARGETS,
    TOTAL,
    VALUES,
    Line,
    Listed,
    ListKind,
    Value,
)
from workflows.plans.content.imports.projects import project_cells
from workflows.plans.content.imports.row_stamps import is_as_stamped, stamp_of
from workflows.plans.content.objects.kinds import (
    Activity,
    Body,
    Guideline,
    Indicator,
    Issue,
    Programme,
    Project,
    ProjectSet,
)
from workflows.plans.content.objects.name_matching import is_of_the_plan
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.project_reader.headings import POINT

_UID = "uid"
_STAMP = "stamp"
_OURS: Final = {REMOVE: "ลบออกจากแผน (พิมพ์ ลบ)", _UID: "รหัสในระบบ (ห้ามแก้ไข)", _STAMP: "รุ่นของแถว (ห้ามแก้ไข)"}
_SHEETS: Final = {ListKind.PROJECTS: "โครงการ", ListKind.INDICATORS: "ตัวชี้วัด", ListKind.ACTIVITIES: "กิจกรรม"}
_CHOICES: Final = "รายการให้เลือก"
_CHOSEN: Final[Mapping[str, type[Body]]] = {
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
        **_OURS,
    },
    ListKind.INDICATORS: {
        "measure": "ชื่อตัวชี้วัด",
        "unit": "หน่วยนับ",
        "place": "พื้นที่",
        VALUES: "ค่าจริง พ.ศ.",
        TARGETS: "ค่าเป้าหมาย พ.ศ.",
        **_OURS,
    },
    ListKind.ACTIVITIES: {
        PROJECT: "โครงการ",
        "name": "ชื่อกิจกรรม",
        "unit": "หน่วยงานรับผิดชอบ",
        "place": "พื้นที่ดำเนินการ",
        "source": "แหล่งงบประมาณ",
        "expense": "งบรายจ่าย",
        MONEY: "งบประมาณ (บาท) พ.ศ.",
        **_OURS,
    },
}
_YEARLY: Final = (MONEY, VALUES, TARGETS)
_MOST_DIGITS: Final = 15
"""The number of significant digits that a spreadsheet keeps."""


@dataclass(frozen=True, slots=True)
class Table:
    """A sheet to export. Amounts are in baht."""

    name: str
    headings: Sequence[str]
    rows: Sequence[Sequence[Value]]
    locked: Collection[int] = ()  # zero-based indexes of the read-only columns
    offered: Mapping[int, str] = field(default_factory=dict)  # the formula of each column's drop-down list


def tables_of(content: Content, *, only: Collection[str] | None = None, offices: Sequence[str] = ()) -> list[Table]:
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
            if content_object.body.name and is_of_the_plan(content, content_object)
        ]
        for name, kind in _CHOSEN.items()
    } | {"unit": list(offices)}
    dropdowns = {
        name: f"'{_CHOICES}'!${letters(column)}$2:${letters(column)}${len(options) + 1}"
        for column, (name, options) in enumerate(names.items())
        if options
    }
    headings = [_HEADINGS[ListKind.PROJECTS][name] for name in names]
    return [
        _table(ListKind.PROJECTS, projects, content, dropdowns),
        _table(ListKind.INDICATORS, indicators, content, {}),
        Table(_CHOICES, headings, list(zip_longest(*names.values())), locked=range(len(names))),
        _table(ListKind.ACTIVITIES, activities, content, dropdowns),
    ]


def returned_tables(rejected_rows: Sequence[tuple[Line, str]], *, heading: str) -> list[Table]:
    """Return sheets with the rejected rows as they were submitted, and the reasons under `heading`.

    The sender can fix the rows and import the workbook again.
    """
    tables = []
    for kind in ListKind:
        rows_of_kind = [(line, reasons) for line, reasons in rejected_rows if line.kind is kind]
        columns = _columns(kind, {name for line, _reasons in rows_of_kind for name in line.cells})
        stamped_rows = (({**line.cells, _UID: line.uid, _STAMP: line.stamp}, reasons) for line, reasons in rows_of_kind)
        rows = [[reasons, *(_written(cells.get(name)) for name in columns)] for cells, reasons in stamped_rows]
        if rows:
            tables.append(Table(_SHEETS[kind], [heading, *columns.values()], rows))
    return tables


def is_ours(opened: Opened) -> bool:
    """Return whether a file is a workbook that this application exported."""
    return any(_kind_of(sheet) for sheet in opened.sheets if sheet.rows)


def read_workbook(opened: Opened) -> Listed:
    """Return the rows of an exported workbook, without the activities that nobody has edited or copied."""
    kinds = [(sheet, _kind_of(sheet)) for sheet in opened.sheets if sheet.rows and sheet.name != _CHOICES]
    findings = [Finding(code=Code.HIDDEN_SHEET, sheet=name) for name in opened.hidden]
    findings += [Finding(code=Code.SHEET_UNUSED, sheet=sheet.name) for sheet, kind in kinds if kind is None]
    lines = [line for sheet, kind in kinds if kind for line in _lines(sheet, kind, findings)]
    activity_counts = Counter(line.uid for line in lines if line.uid and line.kind is ListKind.ACTIVITIES)
    return Listed(
        [line for line in lines if activity_counts[line.uid or ""] != 1 or not is_as_stamped(line.cells, line.stamp)],
        findings,
    )


def _table(
    kind: ListKind, lines: Mapping[str, Mapping[str, Value]], content: Content, dropdowns: Mapping[str, str]
) -> Table:
    used_fields = {name for cells in lines.values() for name in cells}
    used_fields |= {f"{name}.{year}" for name in (MONEY, TARGETS) for year in content.frame.years}
    columns = _columns(kind, used_fields)
    stamped_rows = ({**cells, _UID: uid, _STAMP: stamp_of(cells)} for uid, cells in lines.items())
    rows = [[_written(cells.get(name)) for name in columns] for cells in stamped_rows]
    dropdowns = {**dropdowns, REMOVE: f'"{REMOVING[0]}"'}
    locked = [column for column, name in enumerate(columns) if name in (_UID, _STAMP)]
    column_dropdowns = {column: dropdowns[name] for column, name in enumerate(columns) if name in dropdowns}
    return Table(_SHEETS[kind], list(columns.values()), rows, locked, column_dropdowns)


def _columns(kind: ListKind, used_fields: Collection[str]) -> dict[str, str]:
    """Return a sheet's headings by field name, with a column for each year in use."""
    columns: dict[str, str] = {}
    for name, heading in _HEADINGS[kind].items():
        if name == POINT and name not in used_fields:
            continue
        years = sorted(
            int(year) for field_name in used_fields if (year := field_name.removeprefix(f"{name}.")).isdecimal()
        )
        year_columns = {f"{name}.{year}": f"{heading} {to_buddhist_year(year)}" for year in years}
        columns |= year_columns if name in _YEARLY else {name: heading}
    return columns


def _written(value: Value) -> Value:
    """Convert a value for a spreadsheet. Satang become baht, and a number with too many digits becomes text."""
    number = to_baht(value) if isinstance(value, int) else value
    if isinstance(number, Decimal) and len(number.normalize().as_tuple().digits) > _MOST_DIGITS:
        return f"{number:f}"
    return None if number == "" else number


def _kind_of(sheet: Sheet) -> ListKind | None:
    headings = {canonical(shown(value)) for value in sheet.rows[0].values}
    name_fields = {ListKind.PROJECTS: "name", ListKind.INDICATORS: "measure", ListKind.ACTIVITIES: "name"}
    return next((kind for kind, name in name_fields.items() if {_OURS[_UID], _HEADINGS[kind][name]} <= headings), None)


def _field_of(kind: ListKind, heading: str) -> str | None:
    for name, expected_heading in _HEADINGS[kind].items():
        if name not in _YEARLY and heading == expected_heading:
            return name
        if (
            name in _YEARLY
            and heading.startswith(expected_heading)
            and (year := read_year(heading.removeprefix(expected_heading)))
        ):
            return f"{name}.{year}"
    return None


def _lines(sheet: Sheet, kind: ListKind, findings: list[Finding]) -> Iterator[Line]:
    sheet = prepare_exported(sheet, findings)
    columns: dict[str, int] = {}
    for index, heading in enumerate(canonical(shown(value)) for value in sheet.rows[0].values):
        if (name := _field_of(kind, heading)) and name not in columns:
            columns[name] = index
        elif heading:
            findings.append(Finding(code=Code.COLUMN_UNUSED, sheet=sheet.name, column=letters(index), text=heading))
    for row, column in sheet.uncomputed:
        findings.append(Finding(code=Code.UNCOMPUTED, at=Place(sheet.name, row), text=f"{letters(column)}{row}"))
    uncomputed_cells = set(sheet.uncomputed)
    for sheet_row in sheet.rows[1:]:
        cells: dict[str, Value] = {}
        raw_numbers: dict[str, str] = {}
        for name, index in columns.items():
            value = in_unit(sheet_row.values[index], 1) if index < len(sheet_row.values) else None
            if (sheet_row.number, index) in uncomputed_cells:
                continue
            if name.partition(".")[0] not in (*_YEARLY, TOTAL):
                cells[name] = shown(value).strip()
            else:
                number = read_number(value) if kind is ListKind.INDICATORS else read_money(value)
                raw_numbers[name] = shown(value)
                cells[name] = number if number is not None or says_nothing(value) else shown(value)
        uid, stamp = (str(cells.pop(name, "")) for name in (_UID, _STAMP))
        yield Line(
            kind=kind,
            at=Place(sheet.name, sheet_row.number),
            cells=cells,
            uid=uid or None,
            stamp=stamp,
            written=raw_numbers,
        )
