"""Reads a list of screening results against the submitted projects.

National screening gives each activity an outcome: Y1 (funded), Y2 (in reserve) or unsupported. The reader recognises
headings and outcomes as people write them, and finds the project or activity that each row names. Names that are only
similar never match.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from itertools import groupby
from statistics import median_low
from typing import Final, NamedTuple

from saanphaen.workflows.budget.action_plans.screening.errors import ScreeningProblem
from saanphaen.workflows.budget.action_plans.screening.results import (
    UNSUPPORTED,
    Y1,
    Y2,
    ScreeningResult,
    find_result_problem,
    result_for_full_request,
)
from saanphaen.workflows.budget.action_plans.screening.submission import RequestedActivity, RequestedProject
from saanphaen.workflows.core.money import SATANG_PER_BAHT, format_fixed_baht, to_baht
from saanphaen.workflows.core.spreadsheets import unescape
from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.core.typed_values.numbers import PLAIN_UNIT_WORD
from saanphaen.workflows.imports.readers.budget_names import units_named_exactly
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind, RowRole
from saanphaen.workflows.imports.readers.merged_cells import filled_down
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL_LABEL, WHOLE_TABLE_WORD, is_note, is_signature
from saanphaen.workflows.imports.readers.owners.selection import OwnerSelection, with_members
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind, sheet_tables
from saanphaen.workflows.imports.readers.sheets import CellRef, OpenedFile, Sheet, SheetRow, Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable, find_tables, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import (
    declared_scale,
    is_blank_cell,
    named_scale,
    read_amount,
    read_money,
    read_number,
)
from saanphaen.workflows.imports.readers.values.scales import MONEY_UNITS

# Matches a bullet, numbering, and the Thai words for "project" and "activity" at the start of a name.
_PREFIX: Final = re.compile(
    r"^[-–•'\s]*(?:\(?\d{1,4}(?:\.\d+)+\.?|\(?\d{1,4}[.)])?\s*"
    r"(?:(?:โครงการ|กิจกรรม(?:หลัก|ย่อย)?)(?:\s*ที่\s*[\d.]+)?[\s:]*){0,2}"
)

_IMPLAUSIBLE_CUT: Final = 500  # An amount that is this many times below its request is in another unit.
_TICKS: Final = frozenset("✓✔√☑/xXüP\uf0fc\uf050")  # including the ticks of the Wingdings fonts
# Matches a heading that groups projects by issue, strategy, programme, approach, part or province.
_GROUP_HEADING: Final = re.compile(r"[\d. ]*(?:ประเด็น|ยุทธศาสตร์|แผนงาน|แนวทาง|ส่วนที่|(?:กลุ่ม)?จังหวัด)")
OUTCOME_COLUMNS: Final = {"funded": Y1, "reserve": Y2, "unsupported": UNSUPPORTED}
_UNSUPPORTED_PATTERN: Final = (
    "ไม่(?:เห็นควร|ควร|ได้รับ|ให้)?(?:การ)?(?:สนับสนุน|ผ่าน|เห็นชอบ|อนุมัติ|จัดสรร)|เห็นควรไม่|unsupported|notsupported"
)
# The headings of each field. "mark" is the activity's uid in a prefilled sheet, and "number" is the project's rank.
_HEADING_PATTERNS: Final = {
    "mark": r"^(?:รหัสอ้างอิง|reference)",
    "remark": r"^(?:เหตุผล|หมายเหตุ|ความเห็น|ข้อสังเกต|reason|remark|note|comment)",
    "result": r"y1.*y2(?!.*บาท)|^(?:ผล(?:การ)?(?:พิจารณา|กลั่นกรอง)?|มติ|สถานะ|(?:screening)?result|outcome)$",
    "funded": r"^(?!.*y2).*(?:y1|ภายในกรอบ)",
    "reserve": r"^(?!.*y1).*(?:y2|เกินกรอบ)|^(?:โครงการ)?สำรอง(?:บาท)?$",
    "unsupported": rf"^(?:วงเงิน|งบประมาณ)?(?:ที่)?(?:{_UNSUPPORTED_PATTERN}|ปรับลด)",
    "requested": r"^(?:วงเงิน|งบ|จำนวนเงิน|คำขอ|เสนอขอ|ขอรับ)(?:(?<=ขอ)|(?<=ขอรับ)|.*(?:ขอ(?!ง)|เสนอ))|^(?:amount)?request",
    "supported": r"^(?:วงเงิน|งบ|จำนวนเงิน|เห็นควร|ได้รับ).*(?:สนับสนุน|อนุมัติ|เห็นชอบ|ได้รับ|จัดสรร|ผ่าน)"
    r"|^(?:amount)?(?:supp|approv)",
    "money": rf"^(?:วงเงิน|งบประมาณ|จำนวนเงิน|amount|budget)(?:ปี|พศ|\d|รวม|หน่วย|{PLAIN_UNIT_WORD})*$",
    "name": r"^(?:ชื่อ|รายชื่อ|แผนงาน)*(?:โครงการ|รายการ)(?:และ)?(?:กิจกรรม(?:หลัก)?)?$|^project(?:name|activity)?$",
    "activity": r"^(?:ชื่อ)?กิจกรรม(?:หลัก|ย่อย|สำคัญ)?$|^activity(?:name)?$",
    "number": r"^(?:ลำดับ(?:ที่|ความสำคัญ)?|ที่|no|rank)$",
    "province": r"^(?:จังหวัด(?:กลุ่มจังหวัด)?|province)$",
}
_OUTCOME_PATTERNS: Final = {
    Y1: r"y1(?!\d)|ในกรอบ",
    Y2: r"y2(?!\d)|(?<!ไม่)เกินกรอบ|^(?:บัญชี|โครงการ|เห็นควร|สนับสนุน|เป็น)*สำรอง$|^reserve$",
    UNSUPPORTED: rf"{_UNSUPPORTED_PATTERN}|^(?:n|no|ตัด|ตัดออก)$",
}
_GENERIC_FIELDS: Final = ("money", "supported", "result")


def parse_outcome(text: str) -> str:
    """Return the one outcome that a text names, or an empty string."""
    plain = plain_heading(text)
    outcomes = [outcome for outcome, pattern in _OUTCOME_PATTERNS.items() if re.search(pattern, plain)]
    # A text with "ไม่" (not) never means Y1 or Y2.
    return outcomes[0] if len(outcomes) == 1 and (outcomes[0] == UNSUPPORTED or "ไม่" not in plain) else ""


def _field_for_heading(heading: str) -> str | None:
    if re.match(r"รวม.*y1.*y2", heading):
        return "money"
    return next((field for field, pattern in _HEADING_PATTERNS.items() if re.search(pattern, heading)), None)


def _has_required_columns(fields: Collection[str]) -> bool:
    return not {"name", "activity"}.isdisjoint(fields) and not {*_GENERIC_FIELDS, *OUTCOME_COLUMNS}.isdisjoint(fields)


def _is_data_row(row: SheetRow) -> bool:
    """Return whether a row holds data instead of headings. The text `Y1` can occur in both."""
    texts = [format_cell_value(value) for value in row.values if value is not None]
    if any(re.fullmatch(r"[\d,. ]+", text) for text in texts):
        return True
    fields = [_field_for_heading(plain_heading(text)) for text in texts]
    return sum(field_name in OUTCOME_COLUMNS for field_name in fields) == 1 and {"name", "activity"}.isdisjoint(fields)


def _refine_column(column: SheetColumn) -> SheetColumn:
    """Give a budget column below a heading such as `Y1` the meaning of that heading."""
    parent_fields = (_field_for_heading(plain_heading(text)) for text in column.levels[:-1])
    specific = next((field_name for field_name in parent_fields if field_name in (*OUTCOME_COLUMNS, "requested")), None)
    if specific and column.field in _GENERIC_FIELDS:
        return replace(column, field=specific)
    is_count = specific and re.fullmatch("(?:จำนวน)?(?:โครงการ|กิจกรรม)?", plain_heading(column.levels[-1]))
    return replace(column, field=None) if is_count else column


def _detect_tables(sheet: Sheet) -> list[SheetTable]:
    tables = find_tables(sheet, _field_for_heading, _has_required_columns, _is_data_row)
    return [replace(table, columns=[_refine_column(column) for column in table.columns]) for table in tables]


KIND: Final = TableKind(
    field_of=_field_for_heading,
    is_enough=_has_required_columns,
    detect=_detect_tables,
    fields=(*_HEADING_PATTERNS,),
    required_field="name",
    single_fields=[field for field in _HEADING_PATTERNS if field not in _GENERIC_FIELDS],
)


class RowMatch(NamedTuple):
    """A whole project, one of its activities, or the reason why a row names neither."""

    project: RequestedProject | None = None
    activity: RequestedActivity | None = None
    problem: ScreeningProblem | None = None

    @property
    def activities(self) -> Sequence[RequestedActivity]:
        """The activities that the row covers."""
        if self.activity:
            return [self.activity]
        return self.project.activities if self.project else []


class RowMatcher:
    """Matches rows from top to bottom. An activity belongs to the project that was named last."""

    def __init__(self, projects: Sequence[RequestedProject]) -> None:
        self._by_uid: dict[str, RowMatch] = {}
        self._projects: dict[str, list[RowMatch]] = defaultdict(list)
        self._activities: dict[tuple[str, str], list[RowMatch]] = defaultdict(list)
        self._current: RowMatch | None = None
        for project in projects:
            self._projects[_name_key(project.name)].append(RowMatch(project))
            for activity in project.activities:
                match = self._by_uid[activity.uid] = RowMatch(project, activity)
                # The empty uid finds the activity when no project has been named.
                for project_uid in (project.uid, ""):
                    self._activities[project_uid, _name_key(activity.name or project.name)].append(match)

    def match(self, uid: str, name: str, activity: str, rank: str) -> RowMatch:
        """Return the project or activity that a row names. One column may hold both kinds of name."""
        if uid in self._by_uid:
            return self._by_uid[uid]
        if name:
            projects = self._projects.get(_name_key(name), [])
            same_rank = [
                candidate
                for candidate in projects
                if candidate.project and str(candidate.project.rank) == rank.rstrip(".")
            ]
            # "โครงการ" means project, and "กิจกรรม" means activity.
            may_be_activity = not activity and not same_rank and not (projects and "โครงการ" in name)
            if (
                may_be_activity
                and self._current
                and (activity_match := self._match_activity(name)).problem is not ScreeningProblem.UNKNOWN
            ):
                return activity_match
            if may_be_activity and not projects and _is_named_as_activity(name):
                return self._match_activity(name)
            self._current = _single_match(same_rank or projects)
            if not activity:
                return self._current
        return self._match_activity(activity)

    def _match_activity(self, name: str) -> RowMatch:
        if self._current and self._current.problem:
            return self._current
        project = self._current.project if self._current else None
        match = _single_match(self._activities.get((project.uid if project else "", _name_key(name)), []))
        return match._replace(project=match.project or project)


def _is_named_as_activity(name: str) -> bool:
    return name.lstrip("0123456789.) ").startswith(("กิจกรรม", "-"))


def _single_match(matches: Sequence[RowMatch]) -> RowMatch:
    if len(matches) == 1:
        return matches[0]
    return RowMatch(problem=ScreeningProblem.AMBIGUOUS if matches else ScreeningProblem.UNKNOWN)


def _name_key(name: str) -> str:
    """Normalise a name for comparison by removing its numbering, prefixes, spaces and punctuation."""
    text = canonical(name)
    # A separator between digits is significant: kilometre 1.25 is not kilometre 12.5.
    return plain_heading(re.sub(r"(?<=\d)[./+-](?=\d)", "x", _PREFIX.sub("", text))) or plain_heading(text)


@dataclass(frozen=True, slots=True)
class ScreeningLine:
    """A row with its results by activity, or with the reason why it gives none."""

    at: RowLocation
    text: str
    results: Mapping[str, ScreeningResult] = field(default_factory=dict)
    problem: ScreeningProblem | None = None


@dataclass(frozen=True, slots=True)
class _MatchedRow:
    row: SheetRow
    match: RowMatch
    inherited_outcome: str  # The outcome that a heading or the project's row above this row names.


def read_screening(
    file: bytes | OpenedFile, projects: Sequence[RequestedProject], unit: str, choices: Choices | None = None
) -> Reading[ScreeningLine]:
    """Read the rows of a unit, or raise `FileUnreadable`."""

    def read_once(opened: OpenedFile, interpreter: Interpreter) -> Reading[ScreeningLine]:
        matcher = RowMatcher(projects)
        tables = [table for sheet in opened.sheets for table in sheet_tables(sheet, interpreter, KIND)]
        lines = _reject_repeats(
            [line for table in tables for line in _ScreeningTableReader(table, interpreter).lines(matcher, unit)]
        )
        if not lines:
            raise no_table("screening", [])
        return Reading(lines, [], to_baht(sum(result.satang for result in results_by_activity(lines).values())))

    return interpret(file, choices, read_once)


def results_by_activity(lines: Sequence[ScreeningLine]) -> dict[str, ScreeningResult]:
    """Return the results of all rows by activity."""
    return {uid: result for line in lines for uid, result in line.results.items()}


def _reject_repeats(lines: Sequence[ScreeningLine]) -> list[ScreeningLine]:
    """Reject rows that contradict each other, or that may be parts of one amount because they share a sheet."""
    stated = defaultdict(set)
    sheets = defaultdict(list)
    for line in lines:
        for uid, result in line.results.items():
            stated[uid].add((result.outcome, result.satang))
            sheets[uid].append(line.at.sheet)
    repeated = {uid for uid, names in sheets.items() if len(stated[uid]) > 1 or len(set(names)) < len(names)}
    return [
        line if repeated.isdisjoint(line.results) else ScreeningLine(line.at, line.text, {}, ScreeningProblem.REPEATED)
        for line in lines
    ]


class _ScreeningTableReader:
    """Reads the screening results from one table of a sheet."""

    def __init__(self, table: SheetTable, interpreter: Interpreter) -> None:
        self._table = table
        self._interpreter = interpreter
        self._columns = {column.field: column for column in table.columns if column.field and not column.is_hidden}
        self._amount_field = "supported" if "supported" in self._columns else "money"
        self._merged = filled_down(table.sheet)
        self._total_rows: list[SheetRow] = []
        self._has_other_owners = False
        self._scales: dict[str, int] = {}

    def lines(self, matcher: RowMatcher, unit: str) -> Iterator[ScreeningLine]:
        money_fields = [name for name in ("funded", "reserve", self._amount_field) if name in self._columns]
        # The sums by province need the units before any row is matched.
        self._scales = {name: self._decide_scale(name, ()) for name in money_fields}
        records = list(self._match_rows(matcher, unit))
        self._scales = {name: self._decide_scale(name, records) for name in money_fields}
        counted: list[_MatchedRow] = []
        for project, group in groupby(records, lambda record: record.match.project):
            first, *rest = group
            project_records = [first, *rest]
            if (
                project
                and rest
                and first.match == RowMatch(project)
                and all(record.match != first.match for record in rest)
            ):
                project_records = self._choose_counted_rows(first, rest)
            counted += project_records
        if not self._has_other_owners:  # Otherwise the totals include rows that were not read.
            for name in money_fields:
                self._check_total(name, counted)
        return map(self._read_line, counted)

    def _choose_counted_rows(self, project: _MatchedRow, activities: Sequence[_MatchedRow]) -> list[_MatchedRow]:
        """Choose between a project's row and its activities' rows, so that no money counts twice."""
        fields = ("result", self._amount_field, *OUTCOME_COLUMNS)
        if not any(self._text(record.row, name) for record in activities for name in fields):
            return [project]
        for name in self._scales:
            self._add_sum_check(name, project.row, activities, is_partial=True)
        outcome = parse_outcome(self._text(project.row, "result"))
        return [replace(record, inherited_outcome=outcome or record.inherited_outcome) for record in activities]

    def _texts(self, row: SheetRow) -> list[str]:
        """Return the texts of a row. The name comes first, wherever its column is."""
        texts = [text for value in row.values if (text := tidy(format_cell_value(value)))] or [""]
        return sorted(texts, key=(self._text(row, "name") or self._text(row, "activity")).__ne__)

    def _is_record(self, row: SheetRow) -> bool:
        """Return whether a row can give a result, as far as that is known before it is matched with a project."""
        texts = self._texts(row)
        role = self._interpreter.chosen_role(self._row_location(row)) or _classify_row(texts)
        if role is not RowRole.HEADING:
            return role is RowRole.DATA
        if "province" in self._columns:
            return len(texts) > 1 and bool(self._text(row, "province"))
        return not parse_outcome(texts[0]) and not units_named_exactly(texts[0])

    def _project_amounts(
        self, records: Mapping[RowLocation, SheetRow], projects: Collection[RowLocation]
    ) -> dict[RowLocation, int]:
        """Return the satang of each project's row, or of its activities if that row does not add them up."""
        amounts: dict[RowLocation, int] = {}
        project: RowLocation | None = None
        has_total = False
        for place, row in records.items():
            money = {name: self._money(row, name) or 0 for name in self._scales}
            satang = money.get("funded", 0) + money.get("reserve", 0) or money.get(self._amount_field, 0)
            name = self._text(row, "name")
            is_activity = bool(self._text(row, "activity")) or _is_named_as_activity(name)
            is_same_project = project and name in ("", self._text(records[project], "name"))
            if has_total and is_activity and (is_same_project or _is_named_as_activity(name)):
                continue
            if place in projects:
                project = place
                has_total = bool(satang) and not is_activity
            if project and satang:
                amounts[project] = amounts.get(project, 0) + satang
        return amounts

    def _rows_of(self, unit: str) -> Iterator[SheetRow]:
        """Yield the rows without those of other provinces. An activity's row follows its project."""
        records = {self._row_location(row): row for row in self._table.rows if self._is_record(row)}
        fields = ("name", "province") if "name" in self._columns else ("mark", "activity")
        projects = {place for place, row in records.items() if any(self._text(row, name) for name in fields)}
        selection = OwnerSelection(self._interpreter, unit, with_members(unit))
        left_out = selection.leave_out_of(self._table, projects, self._project_amounts(records, projects))
        is_left_out = False
        for row in self._table.rows:
            place = self._row_location(row)
            if place in projects:
                is_left_out = place in left_out
            if is_left_out and place in records:
                self._interpreter.roles[place] = RowRole.REJECTED
                self._has_other_owners = True
            else:
                yield row

    def _match_rows(self, matcher: RowMatcher, unit: str) -> Iterator[_MatchedRow]:
        """Yield the data rows with their matches. Also record each row's role and collect the total rows."""
        has_outcomes = not {"result", *OUTCOME_COLUMNS}.isdisjoint(self._columns)
        titles = (*reversed(self._table.title_texts), self._table.sheet.name or "")
        section = next(filter(None, map(parse_outcome, titles)), "")
        for row in self._rows_of(unit):
            texts = self._texts(row)
            uid, name, activity, rank = (
                self._text(row, field_name) for field_name in ("mark", "name", "activity", "number")
            )
            should_match = uid or name or activity
            match = (
                matcher.match(uid, name, activity, rank) if should_match else RowMatch(problem=ScreeningProblem.UNKNOWN)
            )
            role = self._interpreter.chosen_role(self._row_location(row))
            if not role:
                role = (
                    _classify_row(texts)
                    if match.problem and row.number not in self._table.record_rows
                    else RowRole.DATA
                )
            self._interpreter.roles[self._row_location(row)] = role
            if role is RowRole.DATA:
                yield _MatchedRow(row, match, "" if has_outcomes else section)
            elif role is RowRole.TOTAL:
                self._total_rows.append(row)
            elif role is RowRole.HEADING:
                section = parse_outcome(texts[0]) or (section if _GROUP_HEADING.match(texts[0]) else "")

    def _read_line(self, record: _MatchedRow) -> ScreeningLine:
        """Return the results for the activities that a row covers, or the row's problem.

        A row is rejected if it has both a Y1 and a Y2 amount, or cuts a project of several activities without naming
        one.
        """
        row = record.row
        activities = record.match.activities
        names = dict.fromkeys(filter(None, (self._text(row, "name"), self._text(row, "activity"))))
        line = ScreeningLine(self._row_location(row), " · ".join(names))
        stated = record.match.problem or self._read_outcome(record)
        if isinstance(stated, ScreeningProblem):
            return replace(line, problem=stated)
        outcome, column = stated
        reason = self._text(row, "remark")
        results = {activity.uid: result_for_full_request(activity, outcome, reason) for activity in activities}
        if outcome != UNSUPPORTED and self._text(row, column):
            satang = self._money(row, column)
            requested = sum(activity.satang for activity in activities)
            if satang is None:
                return replace(line, problem=ScreeningProblem.AMOUNT)
            if abs(satang - requested) > self._rounding_tolerance(row, column):
                if len(activities) > 1:
                    return replace(
                        line, problem=ScreeningProblem.UNDIVIDED if satang < requested else ScreeningProblem.TOO_MUCH
                    )
                results = {activities[0].uid: ScreeningResult(outcome, satang, reason)}
        problem = next(
            filter(None, (find_result_problem(activity, results[activity.uid]) for activity in activities)), None
        )
        return replace(line, problem=problem) if problem else replace(line, results=results)

    def _read_outcome(self, record: _MatchedRow) -> tuple[str, str] | ScreeningProblem:
        """Return a row's outcome, and the column that has its amount."""
        row = record.row
        result_text = self._text(record.row, "result")
        filled_fields = [name for name in ("funded", "reserve") if self._is_filled(row, name)]
        outcome = parse_outcome(result_text) if result_text else record.inherited_outcome
        if filled_fields:
            if len(filled_fields) > 1 or parse_outcome(result_text) not in ("", OUTCOME_COLUMNS[filled_fields[0]]):
                return ScreeningProblem.BOTH
            outcome_field = filled_fields[0]
            is_ticked = self._text(row, outcome_field) in _TICKS
            return OUTCOME_COLUMNS[outcome_field], self._amount_field if is_ticked else outcome_field
        if self._is_filled(row, "unsupported") or (self._text(row, "funded") and self._text(row, "reserve")):
            outcome = outcome if result_text else UNSUPPORTED
        if outcome == UNSUPPORTED and self._is_filled(row, "supported"):
            return ScreeningProblem.UNSUPPORTED_AMOUNT
        return (outcome, self._amount_field) if outcome else ScreeningProblem.OUTCOME

    def _decide_scale(self, field_name: str, records: Sequence[_MatchedRow]) -> int:
        """Return a column's multiplier, such as 1,000 for thousands of baht.

        The preview asks the user about the unit if the amounts would be far below the requests.
        """
        table = self._table
        column = self._columns[field_name]
        notes = [
            *(self._text(row, field_name) for row in table.rows[:1]),
            *table.title_texts,
        ]  # A row of units may come first.
        stated_scale = named_scale(column.heading) or next(filter(None, map(declared_scale, notes)), None)
        scale = stated_scale or 1
        choice = InterpretationChoice(
            aspect=Aspect.MONEY_UNIT,
            sheet=table.sheet.name,
            subject=table.subject(column.at) if stated_scale else "",
            value=next((word for word, multiplier in MONEY_UNITS.items() if multiplier == scale), str(scale)),
            options=(*MONEY_UNITS,),
            origin=ChoiceOrigin.FILE if stated_scale else ChoiceOrigin.ASSUMED,
            source=table.heading_cell(column.at),
        )
        # Each entry holds the request divided by the amount in the cell, and that amount.
        ratios = []
        for record in records:
            value = self._value(record.row, field_name)
            satang = read_money(value, scale=scale) or (read_number(value) or 0) * scale * SATANG_PER_BAHT
            if satang > 0 and not record.match.problem:
                ratios.append(
                    (sum(activity.satang for activity in record.match.activities) / Decimal(satang), Decimal(satang))
                )
        if ratios and (median := median_low(ratios))[0] > _IMPLAUSIBLE_CUT:
            choice = self._interpreter.ask(choice, "amounts_too_small", text=format_fixed_baht(median[1]))
        else:
            choice = self._interpreter.decide(choice)
        return MONEY_UNITS.get(choice.value) or int(choice.value)

    def _check_total(self, field_name: str, records: Sequence[_MatchedRow]) -> None:
        """Check a column against its total row, if exactly one row can be the total of the table."""
        grand_totals = [
            row
            for row in self._total_rows
            if any(WHOLE_TABLE_WORD.search(format_cell_value(value)) for value in row.values)
        ]
        if (
            len(rows := grand_totals or self._total_rows) == 1
            and records
            and (grand_totals or rows[0].number > records[-1].row.number)
        ):
            self._add_sum_check(field_name, rows[0], records, is_partial=False)

    def _add_sum_check(
        self, field_name: str, total: SheetRow, records: Sequence[_MatchedRow], *, is_partial: bool
    ) -> None:
        if (stated := self._money(total, field_name)) is not None:
            row_sum = sum(self._money(record.row, field_name) or 0 for record in records)
            tolerance = sum(
                self._rounding_tolerance(row, field_name) for row in (total, *(record.row for record in records))
            )
            check = Check(
                kind=CheckKind.MONEY,
                source=CellRef(self._table.sheet.name, total.number, self._columns[field_name].at),
                stated=to_baht(stated),
                read=to_baht(row_sum),
                tolerance=to_baht(tolerance),
                is_partial=is_partial,
            )
            self._interpreter.checks.append(check)

    def _rounding_tolerance(self, row: SheetRow, field_name: str) -> int:
        """Return the satang that are lost when millions are printed with the usual four decimals.

        An amount in millions that is within 50 baht of the request therefore counts as the requested amount.
        """
        return (
            50 * SATANG_PER_BAHT
            if self._scales[field_name] == MONEY_UNITS["million"] and self._is_filled(row, field_name)
            else 0
        )

    def _row_location(self, row: SheetRow) -> RowLocation:
        return RowLocation(self._table.sheet.name, row.number)

    def _value(self, row: SheetRow, field_name: str) -> Value:
        if field_name not in self._columns:
            return None
        index = self._columns[field_name].at
        value = row.cell(index)
        if (
            value is None
            and (row.number, index) in self._merged
            and field_name in ("result", "remark", "supported", "money")
        ):
            # An amount that is merged over several rows must not be read as empty, which means "as requested".
            return self._merged[row.number, index] if field_name in ("result", "remark") else "?"
        return value

    def _text(self, row: SheetRow, field_name: str) -> str:
        text = unescape(tidy(format_cell_value(self._value(row, field_name))))
        return "" if field_name in ("activity", "remark") and not text.strip("-–") else text

    def _money(self, row: SheetRow, field_name: str) -> int | None:
        return read_amount(self._value(row, field_name), self._scales[field_name])

    def _is_filled(self, row: SheetRow, field_name: str) -> bool:
        value = self._value(row, field_name)
        return not is_blank_cell(value) and read_money(value) != 0


def _classify_row(texts: Sequence[str]) -> RowRole:
    """Classify a row that names no submitted project."""
    if TOTAL_LABEL.match(texts[0]):
        return RowRole.TOTAL
    if is_note(texts) or all(map(declared_scale, texts)) or is_signature(texts, in_signature_block=False):
        return RowRole.NOTE
    is_section = parse_outcome(texts[0]) and not any(map(parse_outcome, texts[1:]))
    return RowRole.HEADING if is_section or len(texts) == 1 or _GROUP_HEADING.match(texts[0]) else RowRole.DATA
