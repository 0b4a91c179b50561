"""Classifies the rows of a table of projects as data, group headings, titles, totals or notes.

An entry is one such row. The rules use its Thai wording, running number, merged cells and neighbours: โครงการ means
"project", กิจกรรม "activity", รวม "total" and (ต่อ) "continued".
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise, zip_longest
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.number_words import SPELLED_AMOUNT
from saanphaen.workflows.imports.readers.figures import OF_DISTRICT, ROW_NUMBER, RowCells, RowReader, unused_row
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.budgets import RowMoney
from saanphaen.workflows.imports.readers.kinds.projects.context import year_in
from saanphaen.workflows.imports.readers.kinds.projects.layout import Layout
from saanphaen.workflows.imports.readers.kinds.projects.offices import office_in, office_prefix
from saanphaen.workflows.imports.readers.kinds.projects.stated_totals import parse_stated_figures
from saanphaen.workflows.imports.readers.non_data_rows import (
    BARE_TOTAL,
    CARRIED_FORWARD,
    POSSIBLE_TOTAL,
    SUM_WORD,
    TOTAL_LABEL,
)
from saanphaen.workflows.imports.readers.values.amounts import declared_scale

ACTIVITY_PREFIX: Final = re.compile(
    r"(?:\d[\d.]*\)? ?)?กิจกรรม(?:(?:ที่)? ?[\d๐-๙:]|หลัก|ย่อย)|[-•] ?[^\d]|งบ(?:ลงทุน|ดำเนินงาน)$"
)
PROJECT_PREFIX: Final = re.compile(r"[\d๐-๙.) ]*โครงการ.")
# The number of projects, or the label of the sum in words, either of which can stand in place of "total".
_SUMMARY: Final = re.compile(r"จำนวนโครงการ|จำนวน ?\d+ ?โครงการ|\(?ตัวอักษร")
_ONLY_LABEL: Final = re.compile(f"(?:{SUM_WORD}|ยอด|งบประมาณ|จำนวน|โครงการ| )+")
# Labels of calculated figures: a percentage, balance, average or ceiling.
_DERIVED: Final = re.compile(r"(?:คิดเป็น)?ร้อยละ|(?:งบประมาณ|เงิน|ยอด)?คงเหลือ|(?:ค่า)?เฉลี่ย|กรอบวงเงิน")
_TITLE: Final = re.compile(r"บัญชี|\(?แบบ ?[ก-ฮ]{1,2}\.|รายละเอียดโครงการ|แผน(?:พัฒนา|การดำเนิน|ปฏิบัติ)|\(ต่อ\)$")
_YEAR_HEADING: Final = re.compile(r"(?:โครงการ ?)?(?:ประจำ)?ปี|พ\.ศ")
_PAGE_NUMBER: Final = re.compile(r"\d{1,3}")
_OFFICE_OR_DISTRICT_NAME: Final = re.compile(r"[\d.) ]*(?:อำเภอ|สำนักงาน|ที่ทำการ|เทศบาล|องค์การ) ?\S+")
_NUMBERED_GROUP: Final = re.compile(r"\S+ ?(?:ที่ ?\d|:)")
_MAX_DECLARATION_LENGTH: Final = 40


@dataclass(slots=True)
class ClassifiedRow:
    """One row with its role."""

    cells: RowCells
    layout: Layout
    money: RowMoney = field(default_factory=RowMoney)
    # the unit of the row's amounts, in baht
    scale: int = 1
    role: RowRole = RowRole.DATA
    # the running number, such as "2.1"
    number: str | None = None
    group: tuple[str, str] | None = None
    """The level and name of the group that a heading begins. A heading without one is a title."""
    texts: dict[str, str] = field(default_factory=dict)
    years: Sequence[int] = ()
    shares_amount: bool = False
    """Whether the row's money cell is merged with the one above."""
    starts_project: bool = False
    is_page_number: bool = False
    is_wrapped: bool = False
    """Whether the row continues the texts of the row above."""
    is_breakdown: bool = False
    """Whether the row's amount is included in that of the activity above."""
    is_activity: bool = False
    """Whether the amounts show that the row is part of the project above."""
    repeats_project: bool = False
    """Whether the row is one of several activities that each appear beside the name of their project."""
    is_subtotal: bool = False
    """Whether the amounts show that the row is the sum of other projects."""
    subtotal_groups: dict[str, str] = field(default_factory=dict)
    """The groups named by the subtotals above the row."""

    @property
    def name(self) -> str:
        """The text in the row's own name cell."""
        return self.texts.get(headings.NAME, "") if self.layout.name in self.cells.texts else ""

    @property
    def activity(self) -> str:
        """The text in the column of activities."""
        return self.cells.texts.get(self.layout.columns.get(headings.ACTIVITY, -1), "")

    @property
    def own_texts(self) -> dict[str, str]:
        """The texts without those of merged cells that begin further up."""
        columns = self.layout.text_columns
        return {key: text for key, text in self.texts.items() if key not in columns or columns[key] in self.cells.texts}


def unit_declared_by(cells: RowCells) -> int | None:
    """Return the scale of a row that only declares a currency unit, such as `หน่วย : ล้านบาท`."""
    texts = {*cells.texts.values()}
    text = texts.pop() if len(texts) == 1 else ""
    is_short = 0 < len(text) <= _MAX_DECLARATION_LENGTH and not PROJECT_PREFIX.match(text) and text != "บาท"
    return declared_scale(text) if is_short else None


def is_page_title(text: str) -> bool:
    """Return whether a text names a form, a plan or a fiscal year."""
    return bool(_TITLE.match(text) or (_YEAR_HEADING.match(text) and year_in(text)))


def is_total_label(text: str) -> bool:
    """Return whether a text begins like the label of a total."""
    return bool(POSSIBLE_TOTAL.match(text) or _SUMMARY.match(text))


class RowClassifier:
    """Gives the rows of one table their roles."""

    def __init__(
        self,
        layout: Layout,
        rows: RowReader,
        merged_spans: Mapping[int, Sequence[tuple[int, int]]],
        findings: list[ReaderFinding],
    ) -> None:
        self._layout = layout
        self._rows = rows
        self._merged_spans = merged_spans
        self._findings = findings
        # An umbrella is a row such as 2 that groups the projects 2.1, 2.2 and so on.
        self._is_numbered = self._has_umbrellas = False
        self._first_child: dict[RowLocation, str] = {}  # the name of row 2.1, by the place of row 2
        self._next: ClassifiedRow | None = None  # the row below the current one, on the same page
        self._project_number: str | None = None  # the number of the last project
        self._office_prefixes: set[str] = set()  # the first letters of the office headings seen so far
        self._open_row = -1  # the last row that a project's text can continue from

    def classify(self, entries: Sequence[ClassifiedRow]) -> None:
        """Set the role of each entry that is not yet a title, and read the data rows."""
        body = [entry for entry in entries if entry.role is RowRole.DATA]
        self._read_numbers(body)
        numbered = [entry for entry in body if entry.number]
        self._is_numbered = 4 * len(numbered) > sum(entry.money.has_amount for entry in body)
        self._first_child = {
            entry.cells.at: next_entry.cells.texts.get(self._layout.name, "")
            for entry, next_entry in pairwise(numbered)
            if next_entry.number == f"{entry.number}.1"
        }
        project_count = sum(bool(PROJECT_PREFIX.match(name)) for name in self._first_child.values())
        self._has_umbrellas = 4 * project_count >= len(self._first_child)
        page_starts = self._layout.guesses.page_starts
        resumed = page_starts | {
            next_entry.cells.at.row for entry, next_entry in pairwise(entries) if entry.is_page_number
        }
        for entry, following in zip_longest(body, body[1:]):
            row = entry.cells.at.row
            self._next = None if following is None or following.cells.at.row in page_starts else following
            if row in resumed and self._open_row > 0:
                self._open_row = row - 1
            entry.role = self._layout.guesses.chosen_role(row) or self._role(entry)
            if entry.role is RowRole.DATA:
                self._read_data_row(entry)
            if entry.group or (entry.number and not self._is_activity(entry)):
                self._project_number = entry.number if entry.role is RowRole.DATA else None
            if entry.role is RowRole.DATA or self._open_row == row - 1:
                self._open_row = -1 if entry.group and "(ต่อ)" not in entry.group[1] else row

    def _read_numbers(self, body: Sequence[ClassifiedRow]) -> None:
        """Set each row's running number. An activity's number may begin its name, even if there is a number column."""
        last_number = None
        for entry in body:
            entry.number = self._layout.number(entry.cells)
            last_number = entry.number or last_number
            if last_number and not entry.number and entry.money.has_amount:
                number = self._layout.number_in_name(entry.cells)
                entry.number = number if number and number.startswith(f"{last_number}.") else None

    def _is_activity(self, entry: ClassifiedRow) -> bool:
        return bool(self._project_number and entry.number and entry.number.startswith(f"{self._project_number}."))

    def _begins_group(self, entry: ClassifiedRow) -> bool:
        """Recognise a heading that is directly above a numbered project, even if it looks like data."""
        name = entry.cells.texts.get(self._layout.name)
        if entry.number or not name or self._next is None or not self._next.number:
            return False
        if len(entry.cells.texts) > 1:
            group = None if entry.is_wrapped else headings.parse_group_heading(name)
            entry.group = group if group and _NUMBERED_GROUP.match(name) else None
        elif (self._project_number is None or office_prefix(name) in self._office_prefixes) and office_in(name) == name:
            self._office_prefixes.add(office_prefix(name))
            entry.group = headings.OFFICE, name
        return entry.group is not None

    def _read_data_row(self, entry: ClassifiedRow) -> None:
        cells = entry.cells
        money = entry.money
        layout = self._layout
        entry.texts = layout.read_texts(cells, self._findings)
        entry.shares_amount = not money.has_amount and any(
            self._rows.is_merged(cells, column) for column in layout.year_by_money_column
        )
        entry.years = layout.read_years(cells, money)
        if len(entry.years) == 1 and not money.years:
            money.years[entry.years[0]] = money.total
        for first, last in self._merged_spans.get(cells.at.row, ()):
            years = [
                *dict.fromkeys(
                    year for column in range(first, last + 1) if (year := layout.year_by_money_column.get(column))
                )
            ]
            if len(years) > 1 and money.years[years[0]] == money.amount > 0:  # one amount, merged over several years
                money.total = money.amount
                money.years[years[0]] = None
                entry.years = years

    def _labels(self, cells: RowCells) -> Iterator[tuple[int, str]]:
        """Yield the column and text of each cell with letters.

        A money cell counts only if it is the row's sole text.
        """
        is_alone = len({*cells.texts.values()}) == 1
        for column, text in cells.texts.items():
            if (is_alone or column not in self._layout.year_by_money_column) and any(map(str.isalpha, text)):
                yield column, text

    def _role(self, entry: ClassifiedRow) -> RowRole:
        if entry.cells.is_record:
            return RowRole.DATA
        if self._begins_group(entry):
            return RowRole.HEADING
        if entry.is_wrapped or (self._is_activity(entry) and entry.money.has_amount):
            return RowRole.DATA
        return self._role_from_text(entry)

    def _role_from_text(self, entry: ClassifiedRow) -> RowRole:
        cells = entry.cells
        labels = dict(self._labels(entry.cells))
        if not labels:
            is_page = _PAGE_NUMBER.fullmatch(" ".join(cells.texts.values())) and entry.scale == 1 and not self._next
            return RowRole.NOTE if is_page else RowRole.DATA
        column, text = next(iter(labels.items()))
        is_alone = len({*labels.values()}) == 1
        if (entry.number is None or (is_alone and BARE_TOTAL.fullmatch(text))) and self._is_total(entry, labels):
            return RowRole.TOTAL
        if entry.number is None and is_alone and entry.money.has_amount and _DERIVED.match(text):
            return self._report_unused(cells)
        name = cells.texts.get(self._layout.name, "")
        child = self._first_child.get(cells.at, "")
        if name and not is_alone and self._has_umbrellas and PROJECT_PREFIX.match(child):
            entry.group = headings.parse_group_heading(name) or (headings.SET, name)
            return RowRole.HEADING
        has_activities = child.lstrip("0123456789.) ").startswith(("กิจกรรม", "ค่า"))
        if child and self._next and PROJECT_PREFIX.match(name) and not PROJECT_PREFIX.match(child):
            # In a list of only names and amounts, a project is no barer than its activities.
            has_activities = has_activities or len(dict(self._labels(self._next.cells))) == 1
        if (
            not is_alone
            or has_activities
            or self._rows.is_merged(cells, self._layout.name)
            or ACTIVITY_PREFIX.match(text)
        ):
            return RowRole.DATA
        return self._role_of_lone_text(entry, column, text)

    def _is_wide(self, cells: RowCells, column: int) -> bool:
        """Return whether a cell is merged across another column that is in use."""
        spans = (
            range(first + 1, last + 1) for first, last in self._merged_spans.get(cells.at.row, ()) if first == column
        )
        return any(not self._layout.used_columns.isdisjoint(span) for span in spans)

    def _is_total(self, entry: ClassifiedRow, labels: Mapping[int, str]) -> bool:
        """Return whether a row is a total.

        A project may also begin with รวม, so a total needs a figure or bare label.
        """
        column, text = next(iter(labels.items()))
        text = canonical(text)
        name_column = self._layout.name
        if CARRIED_FORWARD.match(text) or (len(labels) == 1 and SPELLED_AMOUNT.fullmatch(text.strip("()- "))):
            return True
        if not is_total_label(text):
            return False
        if not entry.money.has_amount and not entry.money.unreadable:
            if BARE_TOTAL.fullmatch(text) or _ONLY_LABEL.fullmatch(text) or column < name_column:
                return True
            statement = parse_stated_figures(" ".join(entry.cells.texts.values()))
            return statement is not None and (column == name_column or column not in self._layout.text_columns.values())
        if TOTAL_LABEL.match(text) or _SUMMARY.match(text):
            return True
        return len(labels) == 1 and (column != name_column or self._is_numbered or self._is_wide(entry.cells, column))

    def _role_of_lone_text(self, entry: ClassifiedRow, column: int, text: str) -> RowRole:
        """Classify a row with a single text, which may be a title, a group heading, a note or part of a project."""
        cells = entry.cells
        layout = self._layout
        is_parent = cells.at in self._first_child
        follows_data = self._open_row == cells.at.row - 1
        is_below_text = follows_data and column in layout.text_columns.values()
        is_in_margin = self._is_wide(cells, column) or (column < layout.name and not is_below_text)
        may_be_title = not entry.number and (is_in_margin or not follows_data or text.startswith("แบบ "))  # "Form"
        if may_be_title and is_page_title(text) and not _is_funded_project(entry, text):
            return RowRole.HEADING
        precedes_number_one = self._next is not None and self._next.number == "1" and column == layout.name
        may_continue = follows_data and not (is_in_margin or precedes_number_one or entry.number)
        group = self._group(entry, column, text, may_continue=may_continue)
        # Among numbered projects, a name without a number or an amount is a heading unless it continues the row above.
        is_bare_name = column == layout.name and not (entry.number or entry.money.has_amount or may_continue)
        stands_apart = is_in_margin or is_parent or (is_bare_name and self._is_numbered)
        if group is None and not stands_apart:
            return RowRole.DATA
        group = group or office_or_district(text)
        if group is None and (headings.SET in layout.columns or cells.at.row >= layout.guesses.last_row):
            return self._report_unused(cells)
        is_counted = column == layout.name and entry.number and ROW_NUMBER in layout.columns
        if (group is None or is_counted) and not is_parent:
            self._findings.append(unused_row(cells.at, [text], Code.HEADING_GUESSED))
        entry.group = group or (headings.SET, text)
        return RowRole.HEADING

    def _group(self, entry: ClassifiedRow, column: int, text: str, *, may_continue: bool) -> tuple[str, str] | None:
        """Return the group that a lone text names. A wrapped line can begin with the same words as a heading."""
        layout = self._layout
        group = headings.parse_group_heading(text)
        following = self._next
        level = next(
            (candidate for candidate in (*headings.GROUPS, OF_DISTRICT) if layout.columns.get(candidate) == column),
            None,
        )
        if level and (column < layout.name or not may_continue or group):
            return level, text
        if may_continue and group and not entry.money.has_amount:
            is_vague = group[0] == "other" and not re.search(r"\d|:|การพัฒนา", text)
            return None if column > layout.name or is_vague else group
        is_above_projects = (
            following is not None and following.money.has_amount and not (entry.number and following.number)
        )
        if not group and column == layout.name and is_above_projects and (entry.money.has_amount or not may_continue):
            return office_or_district(text) if _OFFICE_OR_DISTRICT_NAME.fullmatch(text) else None
        return group

    def _report_unused(self, cells: RowCells) -> RowRole:
        self._findings.append(unused_row(cells.at, cells.texts.values()))
        return RowRole.NOTE


def office_or_district(heading: str) -> tuple[str, str] | None:
    """Return the level and name of the office or district that a heading names."""
    text = heading.lstrip("0123456789๐๑๒๓๔๕๖๗๘๙.) ")
    if text.startswith(("อำเภอ", "อ.")):
        return OF_DISTRICT, text
    return (headings.OFFICE, office) if (office := office_in(text)) else None


def _is_funded_project(entry: ClassifiedRow, text: str) -> bool:
    """Return whether a row with a single text has an amount, and is not the heading of a year."""
    return entry.money.has_amount and not _YEAR_HEADING.match(text)
