"""The workbook in which projects, indicators and activities are exported and imported again.

Each line carries its uid and a stamp of its cells, by which it is known on return who has changed it.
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

_UID, _STAMP = "uid", "stamp"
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
        "set": "ชุดโครงการ", "name": "ชื่อโครงการ", "issue": "ประเด็นการพัฒนา", "programme": "แผนงาน",
        "indicator": "ตัวชี้วัด", "unit": "หน่วยงานรับผิดชอบ", "place": "พื้นที่ดำเนินการ", "source": "แหล่งงบประมาณ",
        MONEY: "งบประมาณ (บาท) พ.ศ.", TOTAL: "รวม (บาท)",
        "guideline": "แนวทางการพัฒนา", "reason": "หลักการและเหตุผล", "objectives": "วัตถุประสงค์", "output": "ผลผลิต",
        "outcome": "ผลลัพธ์", "target_group": "กลุ่มเป้าหมาย", POINT: "พิกัด", **_OURS,
    },
    ListKind.INDICATORS: {
        "measure": "ชื่อตัวชี้วัด", "unit": "หน่วยนับ", "place": "พื้นที่", VALUES: "ค่าจริง พ.ศ.",
        TARGETS: "ค่าเป้าหมาย พ.ศ.", **_OURS,
    },
    ListKind.ACTIVITIES: {
        PROJECT: "โครงการ", "name": "ชื่อกิจกรรม", "unit": "หน่วยงานรับผิดชอบ", "place": "พื้นที่ดำเนินการ",
        "source": "แหล่งงบประมาณ", "expense": "งบรายจ่าย", MONEY: "งบประมาณ (บาท) พ.ศ.", **_OURS,
    },
}  # fmt: skip
_YEARLY: Final = (MONEY, VALUES, TARGETS)
_MOST_DIGITS: Final = 15
"""That a spreadsheet keeps of a number."""


@dataclass(frozen=True, slots=True)
class Table:
    """One sheet, to be written; money is in baht."""

    name: str
    headings: Sequence[str]
    rows: Sequence[Sequence[Value]]
    locked: Collection[int] = ()  # columns, from 0
    offered: Mapping[int, str] = field(default_factory=dict)  # by column, the formula of its list


def tables_of(content: Content, *, only: Collection[str] | None = None, offices: Sequence[str] = ()) -> list[Table]:
    """Return the projects, indicators and activities of a plan, or `only` some, and the names to choose from."""
    uids = content.items if only is None else only
    projects = {one.uid: project_cells(content, one) for one in content.every(Project) if one.uid in uids}
    indicators = {one.uid: indicator_cells(one) for one in content.every(Indicator) if one.uid in uids}
    activities = {one.uid: activity_cells(content, one) for one in content.every(Activity) if one.parent in projects}
    names = {
        name: [one.body.name for one in content.every(kind) if one.body.name and is_of_the_plan(content, one)]
        for name, kind in _CHOSEN.items()
    } | {"unit": list(offices)}
    lists = {
        name: f"'{_CHOICES}'!${letters(at)}$2:${letters(at)}${len(its) + 1}"
        for at, (name, its) in enumerate(names.items())
        if its
    }
    headings = [_HEADINGS[ListKind.PROJECTS][name] for name in names]
    return [
        _table(ListKind.PROJECTS, projects, content, lists),
        _table(ListKind.INDICATORS, indicators, content, {}),
        Table(_CHOICES, headings, list(zip_longest(*names.values())), locked=range(len(names))),
        _table(ListKind.ACTIVITIES, activities, content, lists),
    ]


def returned_tables(left: Sequence[tuple[Line, str]], *, heading: str) -> list[Table]:
    """Return lines as they came, each with its reasons under a heading; mended, the workbook can be sent again."""
    tables = []
    for kind in ListKind:
        own = [(line, reasons) for line, reasons in left if line.kind is kind]
        columns = _columns(kind, {name for line, _reasons in own for name in line.cells})
        whole = (({**line.cells, _UID: line.uid, _STAMP: line.stamp}, reasons) for line, reasons in own)
        rows = [[reasons, *(_written(cells.get(name)) for name in columns)] for cells, reasons in whole]
        tables += [Table(_SHEETS[kind], [heading, *columns.values()], rows)] if rows else []
    return tables


def is_ours(opened: Opened) -> bool:
    """Tell whether a file is a workbook that went out from here."""
    return any(_kind_of(sheet) for sheet in opened.sheets if sheet.rows)


def read_workbook(opened: Opened) -> Listed:
    """Return the lines of an exported workbook, without the activities that nobody has edited or copied."""
    kinds = [(sheet, _kind_of(sheet)) for sheet in opened.sheets if sheet.rows and sheet.name != _CHOICES]
    findings = [Finding(code=Code.HIDDEN_SHEET, sheet=name) for name in opened.hidden]
    findings += [Finding(code=Code.SHEET_UNUSED, sheet=sheet.name) for sheet, kind in kinds if kind is None]
    lines = [line for sheet, kind in kinds if kind for line in _lines(sheet, kind, findings)]
    uses = Counter(line.uid for line in lines if line.uid and line.kind is ListKind.ACTIVITIES)
    return Listed(
        [one for one in lines if uses[one.uid or ""] != 1 or not is_as_stamped(one.cells, one.stamp)], findings
    )


def _table(
    kind: ListKind, lines: Mapping[str, Mapping[str, Value]], content: Content, lists: Mapping[str, str]
) -> Table:
    used = {name for cells in lines.values() for name in cells}
    used |= {f"{name}.{year}" for name in (MONEY, TARGETS) for year in content.frame.years}
    columns = _columns(kind, used)
    whole = ({**cells, _UID: uid, _STAMP: stamp_of(cells)} for uid, cells in lines.items())
    rows = [[_written(cells.get(name)) for name in columns] for cells in whole]
    lists = {**lists, REMOVE: f'"{REMOVING[0]}"'}
    locked = [at for at, name in enumerate(columns) if name in (_UID, _STAMP)]
    offered = {at: lists[name] for at, name in enumerate(columns) if name in lists}
    return Table(_SHEETS[kind], list(columns.values()), rows, locked, offered)


def _columns(kind: ListKind, used: Collection[str]) -> dict[str, str]:
    columns: dict[str, str] = {}
    for name, heading in _HEADINGS[kind].items():
        if name == POINT and name not in used:
            continue
        years = sorted(int(year) for one in used if (year := one.removeprefix(f"{name}.")).isdecimal())
        of_years = {f"{name}.{year}": f"{heading} {to_buddhist_year(year)}" for year in years}
        columns |= of_years if name in _YEARLY else {name: heading}
    return columns


def _written(value: Value) -> Value:
    number = to_baht(value) if isinstance(value, int) else value
    if isinstance(number, Decimal) and len(number.normalize().as_tuple().digits) > _MOST_DIGITS:
        return f"{number:f}"
    return None if number == "" else number


def _kind_of(sheet: Sheet) -> ListKind | None:
    said = {canonical(shown(value)) for value in sheet.rows[0].values}
    named = {ListKind.PROJECTS: "name", ListKind.INDICATORS: "measure", ListKind.ACTIVITIES: "name"}
    return next((kind for kind, name in named.items() if {_OURS[_UID], _HEADINGS[kind][name]} <= said), None)


def _field_of(kind: ListKind, heading: str) -> str | None:
    for name, called in _HEADINGS[kind].items():
        if name not in _YEARLY and heading == called:
            return name
        if name in _YEARLY and heading.startswith(called) and (year := read_year(heading.removeprefix(called))):
            return f"{name}.{year}"
    return None


def _lines(sheet: Sheet, kind: ListKind, findings: list[Finding]) -> Iterator[Line]:
    sheet = prepare_exported(sheet, findings)
    columns: dict[str, int] = {}
    for at, heading in enumerate(canonical(shown(value)) for value in sheet.rows[0].values):
        if (name := _field_of(kind, heading)) and name not in columns:
            columns[name] = at
        elif heading:
            findings.append(Finding(code=Code.COLUMN_UNUSED, sheet=sheet.name, column=letters(at), text=heading))
    for row, column in sheet.uncomputed:
        findings.append(Finding(code=Code.UNCOMPUTED, at=Place(sheet.name, row), text=f"{letters(column)}{row}"))
    unknown = set(sheet.uncomputed)
    for row_of in sheet.rows[1:]:
        cells: dict[str, Value] = {}
        written: dict[str, str] = {}
        for name, at in columns.items():
            value = in_unit(row_of.values[at], 1) if at < len(row_of.values) else None
            if (row_of.number, at) in unknown:
                continue
            if name.partition(".")[0] not in (*_YEARLY, TOTAL):
                cells[name] = shown(value).strip()
            else:
                number = read_number(value) if kind is ListKind.INDICATORS else read_money(value)
                written[name] = shown(value)
                cells[name] = number if number is not None or says_nothing(value) else shown(value)
        uid, stamp = (str(cells.pop(name, "")) for name in (_UID, _STAMP))
        yield Line(
            kind=kind, at=Place(sheet.name, row_of.number), cells=cells, uid=uid or None, stamp=stamp, written=written
        )
