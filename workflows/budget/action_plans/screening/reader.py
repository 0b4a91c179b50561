"""Reads a list of screening results against the submitted projects.

The reader recognises headings and outcomes as people write them, and finds the project or activity that each row names.
Names that are only similar never match.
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

from workflows.budget.action_plans.screening.errors import Problem
from workflows.budget.action_plans.screening.results import UNSUPPORTED, Y1, Y2, Result, as_requested, problem_of
from workflows.budget.action_plans.screening.submission import RequestedActivity, RequestedProject
from workflows.core.money import SATANG_PER_BAHT, format_fixed_baht, to_baht
from workflows.core.spreadsheets import unescape
from workflows.core.thai import canonical, tidy
from workflows.imports.readers.errors import no_table
from workflows.imports.readers.findings import Place
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, Choice, Choices, Origin
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import Check, CheckKind, RowRole
from workflows.imports.readers.merged_cells import filled_down
from workflows.imports.readers.non_data_rows import is_note, is_signature
from workflows.imports.readers.pipeline.driver import Reading, interpret
from workflows.imports.readers.pipeline.layouts import TableKind, sheet_tables
from workflows.imports.readers.sheets import Opened, Row, Sheet, Value, shown
from workflows.imports.readers.tables import Column, Table, find_tables, plain_heading
from workflows.imports.readers.values.amounts import declared_scale, named_scale, read_money, read_number, says_nothing
from workflows.imports.readers.values.areas import province_code

_PREFIX: Final = re.compile(
    r"^[-–•'\s]*(?:\(?\d{1,4}(?:\.\d+)+\.?|\(?\d{1,4}[.)])?\s*"
    r"(?:(?:โครงการ|กิจกรรม(?:หลัก|ย่อย)?)(?:\s*ที่\s*[\d.]+)?[\s:]*){0,2}"
)

_SCALES: Final = {"baht": 1, "thousand": 1_000, "million": 1_000_000}
_IMPLAUSIBLE_CUT: Final = 500  # An amount that is this many times below its request is in another unit.
_TICKS: Final = frozenset("✓✔√☑/xXüP\uf0fc\uf050")  # including the ticks of the Wingdings fonts
_TOTAL: Final = re.compile(r"(?:ยอด|ผล)?รวม|(?:grand|sub)? ?total", re.IGNORECASE)
_GRAND_TOTAL: Final = re.compile(r"ทั้งสิ้น|ทั้งหมด|grand", re.IGNORECASE)
_GROUP: Final = re.compile(r"[\d. ]*(?:ประเด็น|ยุทธศาสตร์|แผนงาน|แนวทาง|ส่วนที่|(?:กลุ่ม)?จังหวัด)")
OUTCOME_COLUMNS: Final = {"funded": Y1, "reserve": Y2, "unsupported": UNSUPPORTED}
_NO: Final = "ไม่(?:เห็นควร|ควร|ได้รับ|ให้)?(?:การ)?(?:สนับสนุน|ผ่าน|เห็นชอบ|อนุมัติ|จัดสรร)|เห็นควรไม่|unsupported|notsupported"
_HEADINGS: Final = {
    "mark": r"^(?:รหัสอ้างอิง|reference)",
    "remark": r"^(?:เหตุผล|หมายเหตุ|ความเห็น|ข้อสังเกต|reason|remark|note|comment)",
    "result": r"y1.*y2(?!.*บาท)|^(?:ผล(?:การ)?(?:พิจารณา|กลั่นกรอง)?|มติ|สถานะ|(?:screening)?result|outcome)$",
    "funded": r"^(?!.*y2).*(?:y1|ภายในกรอบ)",
    "reserve": r"^(?!.*y1).*(?:y2|เกินกรอบ)|^(?:โครงการ)?สำรอง(?:บาท)?$",
    "unsupported": rf"^(?:วงเงิน|งบประมาณ)?(?:ที่)?(?:{_NO}|ปรับลด)",
    "requested": r"^(?:วงเงิน|งบ|จำนวนเงิน|คำขอ|เสนอขอ|ขอรับ)(?:(?<=ขอ)|(?<=ขอรับ)|.*(?:ขอ(?!ง)|เสนอ))|^(?:amount)?request",
    "supported": r"^(?:วงเงิน|งบ|จำนวนเงิน|เห็นควร|ได้รับ).*(?:สนับสนุน|อนุมัติ|เห็นชอบ|ได้รับ|จัดสรร|ผ่าน)"
    r"|^(?:amount)?(?:supp|approv)",
    "money": r"^(?:วงเงิน|งบประมาณ|จำนวนเงิน|amount|budget)(?:ปี|พศ|\d|รวม|หน่วย|ล้าน|พัน|บาท|baht|thb|million)*$",
    "name": r"^(?:ชื่อ|รายชื่อ|แผนงาน)*(?:โครงการ|รายการ)(?:และ)?(?:กิจกรรม(?:หลัก)?)?$|^project(?:name|activity)?$",
    "activity": r"^(?:ชื่อ)?กิจกรรม(?:หลัก|ย่อย|สำคัญ)?$|^activity(?:name)?$",
    "number": r"^(?:ลำดับ(?:ที่|ความสำคัญ)?|ที่|no|rank)$",
    "province": r"^(?:จังหวัด(?:กลุ่มจังหวัด)?|province)$",
}
_OUTCOMES: Final = {
    Y1: r"y1(?!\d)|ในกรอบ",
    Y2: r"y2(?!\d)|(?<!ไม่)เกินกรอบ|^(?:บัญชี|โครงการ|เห็นควร|สนับสนุน|เป็น)*สำรอง$|^reserve$",
    UNSUPPORTED: rf"{_NO}|^(?:n|no|ตัด|ตัดออก)$",
}
_GENERAL: Final = ("money", "supported", "result")


def outcome_in(text: str) -> str:
    """Return the one outcome that a text names, or an empty string."""
    plain = plain_heading(text)
    outcomes = [outcome for outcome, pattern in _OUTCOMES.items() if re.search(pattern, plain)]
    return outcomes[0] if len(outcomes) == 1 and (outcomes[0] == UNSUPPORTED or "ไม่" not in plain) else ""


def _field_of(heading: str) -> str | None:
    if re.match(r"รวม.*y1.*y2", heading):
        return "money"
    return next((field for field, pattern in _HEADINGS.items() if re.search(pattern, heading)), None)


def _is_enough(fields: Collection[str]) -> bool:
    return not {"name", "activity"}.isdisjoint(fields) and not {*_GENERAL, *OUTCOME_COLUMNS}.isdisjoint(fields)


def _is_record(row: Row) -> bool:
    """Return whether a row holds data instead of headings. The text `Y1` can occur in both."""
    texts = [shown(value) for value in row.values if value is not None]
    if any(re.fullmatch(r"[\d,. ]+", text) for text in texts):
        return True
    fields = [_field_of(plain_heading(text)) for text in texts]
    return sum(field_name in OUTCOME_COLUMNS for field_name in fields) == 1 and {"name", "activity"}.isdisjoint(fields)


def _refined(column: Column) -> Column:
    """Give a budget column below a heading such as `Y1` the meaning of that heading."""
    parent_fields = (_field_of(plain_heading(text)) for text in column.levels[:-1])
    specific = next((field_name for field_name in parent_fields if field_name in (*OUTCOME_COLUMNS, "requested")), None)
    if specific and column.field in _GENERAL:
        return replace(column, field=specific)
    is_count = specific and re.fullmatch("(?:จำนวน)?(?:โครงการ|กิจกรรม)?", plain_heading(column.levels[-1]))
    return replace(column, field=None) if is_count else column


def _detect(sheet: Sheet) -> list[Table]:
    tables = find_tables(sheet, _field_of, _is_enough, _is_record)
    return [replace(table, columns=[_refined(column) for column in table.columns]) for table in tables]


KIND: Final = TableKind(field_of=_field_of, is_enough=_is_enough, detect=_detect, fields=(*_HEADINGS,), required="name")


class Match(NamedTuple):
    """A whole project, one of its activities, or the reason why a row names neither."""

    project: RequestedProject | None = None
    activity: RequestedActivity | None = None
    problem: Problem | None = None

    @property
    def activities(self) -> Sequence[RequestedActivity]:
        """The activities that the row covers."""
        if self.activity:
            return [self.activity]
        return self.project.activities if self.project else []


class Matcher:
    """Matches rows from top to bottom. An activity belongs to the project that was named last."""

    def __init__(self, projects: Sequence[RequestedProject]) -> None:
        self._by_uid: dict[str, Match] = {}
        self._projects: dict[str, list[Match]] = defaultdict(list)
        self._activities: dict[tuple[str, str], list[Match]] = defaultdict(list)
        self._current: Match | None = None
        for project in projects:
            self._projects[_key(project.name)].append(Match(project))
            for activity in project.activities:
                match = self._by_uid[activity.uid] = Match(project, activity)
                # The empty uid finds the activity when no project has been named.
                for project_uid in (project.uid, ""):
                    self._activities[project_uid, _key(activity.name or project.name)].append(match)

    def match(self, uid: str, name: str, activity: str, rank: str) -> Match:
        """Return the project or activity that a row names. One column may hold both kinds of name."""
        if uid in self._by_uid:
            return self._by_uid[uid]
        if name:
            projects = self._projects.get(_key(name), [])
            same_rank = [
                candidate
                for candidate in projects
                if candidate.project and str(candidate.project.rank) == rank.rstrip(".")
            ]
            may_be_activity = not activity and not same_rank and not (projects and "โครงการ" in name)
            if (
                may_be_activity
                and self._current
                and (activity_match := self._activity(name)).problem is not Problem.UNKNOWN
            ):
                return activity_match
            if may_be_activity and not projects and name.lstrip("0123456789.) ").startswith(("กิจกรรม", "-")):
                return self._activity(name)
            self._current = _only(same_rank or projects)
            if not activity:
                return self._current
        return self._activity(activity)

    def _activity(self, name: str) -> Match:
        if self._current and self._current.problem:
            return self._current
        project = self._current.project if self._current else None
        match = _only(self._activities.get((project.uid if project else "", _key(name)), []))
        return match._replace(project=match.project or project)


def _only(matches: Sequence[Match]) -> Match:
    if len(matches) == 1:
        return matches[0]
    return Match(problem=Problem.AMBIGUOUS if matches else Problem.UNKNOWN)


def _key(name: str) -> str:
    """Normalise a name for comparison by removing its numbering, prefixes, spaces and punctuation."""
    text = canonical(name)
    # A separator between digits is significant: kilometre 1.25 is not kilometre 12.5.
    return plain_heading(re.sub(r"(?<=\d)[./+-](?=\d)", "x", _PREFIX.sub("", text))) or plain_heading(text)


@dataclass(frozen=True, slots=True)
class Line:
    """A row with its results by activity, or with the reason why it gives none."""

    at: Place
    text: str
    results: Mapping[str, Result] = field(default_factory=dict)
    problem: Problem | None = None


@dataclass(frozen=True, slots=True)
class _Record:
    row: Row
    match: Match
    section: str  # The outcome that a heading above the row names.


def read_screening(
    file: bytes | Opened, projects: Sequence[RequestedProject], unit: str, choices: Choices | None = None
) -> Reading[Line]:
    """Read the rows of a unit, or raise `FileUnreadable`."""

    def read_once(opened: Opened, interpreter: Interpreter) -> Reading[Line]:
        matcher = Matcher(projects)
        tables = [table for sheet in opened.sheets for table in sheet_tables(sheet, interpreter, KIND)]
        lines = _without_repeats([line for table in tables for line in _Rows(table, interpreter).lines(matcher, unit)])
        if not lines:
            raise no_table("screening", [])
        return Reading(lines, [], to_baht(sum(result.satang for result in results_from(lines).values())))

    return interpret(file, choices, read_once)


def results_from(lines: Sequence[Line]) -> dict[str, Result]:
    """Return the results of all rows by activity."""
    return {uid: result for line in lines for uid, result in line.results.items()}


def _without_repeats(lines: Sequence[Line]) -> list[Line]:
    """Reject rows that contradict each other, or that may be parts of one amount because they share a sheet."""
    stated = defaultdict(set)
    sheets = defaultdict(list)
    for line in lines:
        for uid, result in line.results.items():
            stated[uid].add((result.outcome, result.satang))
            sheets[uid].append(line.at.sheet)
    repeated = {uid for uid, names in sheets.items() if len(stated[uid]) > 1 or len(set(names)) < len(names)}
    return [
        line if repeated.isdisjoint(line.results) else Line(line.at, line.text, {}, Problem.REPEATED) for line in lines
    ]


class _Rows:
    """Reads the screening results from one table of a sheet."""

    def __init__(self, table: Table, interpreter: Interpreter) -> None:
        self._table = table
        self._interpreter = interpreter
        self._columns = {column.field: column for column in table.columns if column.field and not column.is_hidden}
        self._amount = "supported" if "supported" in self._columns else "money"
        self._merged = filled_down(table.sheet)
        self._totals: list[Row] = []
        self._scales: dict[str, int] = {}

    def lines(self, matcher: Matcher, unit: str) -> Iterator[Line]:
        records = list(self._records(matcher, unit))
        money_fields = [name for name in ("funded", "reserve", self._amount) if name in self._columns]
        self._scales = {name: self._scale(name, records) for name in money_fields}
        counted: list[_Record] = []
        for project, group in groupby(records, lambda record: record.match.project):
            first, *rest = group
            project_records = [first, *rest]
            if (
                project
                and rest
                and first.match == Match(project)
                and all(record.match != first.match for record in rest)
            ):
                project_records = self._within_project(first, rest)
            counted += project_records
        for name in money_fields:
            self._check_total(name, counted)
        return map(self._line, counted)

    def _within_project(self, project: _Record, activities: Sequence[_Record]) -> list[_Record]:
        """Choose between a project's row and its activities' rows, so that no money counts twice."""
        fields = ("result", self._amount, *OUTCOME_COLUMNS)
        if not any(self._text(record.row, name) for record in activities for name in fields):
            return [project]
        for name in self._scales:
            self._check(name, project.row, activities, is_partial=True)
        outcome = outcome_in(self._text(project.row, "result"))
        return [replace(record, section=outcome or record.section) for record in activities]

    def _records(self, matcher: Matcher, unit: str) -> Iterator[_Record]:
        """Yield the data rows with their matches. Also record each row's role and collect the total rows."""
        has_outcomes = not {"result", *OUTCOME_COLUMNS}.isdisjoint(self._columns)
        titles = (*reversed(self._table.above), self._table.sheet.name or "")
        section = next(filter(None, map(outcome_in, titles)), "")
        province = unit
        for row in self._table.rows:
            texts = [text for value in row.values if (text := tidy(shown(value)))] or [""]
            uid, name, activity, rank = (
                self._text(row, field_name) for field_name in ("mark", "name", "activity", "number")
            )
            texts.sort(key=(name or activity).__ne__)  # The name comes first, wherever its column is.
            if (province_name := self._text(row, "province")) and re.fullmatch(r"TH-\d\d", unit):
                province = province_code(province_name) or ("" if "กลุ่ม" in province_name else unit)
            should_match = province == unit and (uid or name or activity)
            match = matcher.match(uid, name, activity, rank) if should_match else Match(problem=Problem.UNKNOWN)
            role = self._interpreter.chosen_role(self._place(row))
            if not role:
                role = _role(texts) if match.problem else RowRole.DATA
            self._interpreter.roles[self._place(row)] = role
            if role is RowRole.DATA:
                yield _Record(row, match, "" if has_outcomes else section)
            elif role is RowRole.TOTAL:
                self._totals.append(row)
            elif role is RowRole.HEADING:
                section = outcome_in(texts[0]) or (section if _GROUP.match(texts[0]) else "")

    def _line(self, record: _Record) -> Line:
        """Return the results for the activities that a row covers, or the row's problem."""
        row = record.row
        activities = record.match.activities
        names = dict.fromkeys(filter(None, (self._text(row, "name"), self._text(row, "activity"))))
        line = Line(self._place(row), " · ".join(names))
        stated = record.match.problem or self._stated(record)
        if isinstance(stated, Problem):
            return replace(line, problem=stated)
        outcome, column = stated
        reason = self._text(row, "remark")
        results = {activity.uid: as_requested(activity, outcome, reason) for activity in activities}
        if outcome != UNSUPPORTED and self._text(row, column):
            satang = self._money(row, column)
            requested = sum(activity.satang for activity in activities)
            if satang is None:
                return replace(line, problem=Problem.AMOUNT)
            if abs(satang - requested) > self._rounding(row, column):
                if len(activities) > 1:
                    return replace(line, problem=Problem.UNDIVIDED if satang < requested else Problem.TOO_MUCH)
                results = {activities[0].uid: Result(outcome, satang, reason)}
        problem = next(filter(None, (problem_of(activity, results[activity.uid]) for activity in activities)), None)
        return replace(line, problem=problem) if problem else replace(line, results=results)

    def _stated(self, record: _Record) -> tuple[str, str] | Problem:
        """Return a row's outcome, and the column that has its amount."""
        row = record.row
        result_text = self._text(record.row, "result")
        filled_fields = [name for name in ("funded", "reserve") if self._is_filled(row, name)]
        outcome = outcome_in(result_text) if result_text else record.section
        if filled_fields:
            if len(filled_fields) > 1 or outcome_in(result_text) not in ("", OUTCOME_COLUMNS[filled_fields[0]]):
                return Problem.BOTH
            return OUTCOME_COLUMNS[filled_fields[0]], self._amount if self._text(
                row, filled_fields[0]
            ) in _TICKS else filled_fields[0]
        if self._is_filled(row, "unsupported") or (self._text(row, "funded") and self._text(row, "reserve")):
            outcome = outcome if result_text else UNSUPPORTED
        if outcome == UNSUPPORTED and self._is_filled(row, "supported"):
            return Problem.UNSUPPORTED_AMOUNT
        return (outcome, self._amount) if outcome else Problem.OUTCOME

    def _scale(self, name: str, records: Sequence[_Record]) -> int:
        """Return a column's multiplier, such as 1,000 for thousands of baht.

        The preview asks the user about the unit if the amounts would be far below the requests.
        """
        table = self._table
        column = self._columns[name]
        notes = [*(self._text(row, name) for row in table.rows[:1]), *table.above]  # A row of units may come first.
        stated_scale = named_scale(column.heading) or next(filter(None, map(declared_scale, notes)), None)
        scale = stated_scale or 1
        choice = Choice(
            aspect=Aspect.MONEY_UNIT,
            sheet=table.sheet.name,
            subject=table.subject(column.at) if stated_scale else "",
            value=next((word for word, multiplier in _SCALES.items() if multiplier == scale), str(scale)),
            options=(*_SCALES,),
            origin=Origin.FILE if stated_scale else Origin.ASSUMED,
            source=table.heading_cell(column.at),
        )
        ratios = []
        for record in records:
            value = self._value(record.row, name)
            satang = read_money(value, scale=scale) or (read_number(value) or 0) * scale * SATANG_PER_BAHT
            if satang > 0 and not record.match.problem:
                ratios.append(
                    (sum(activity.satang for activity in record.match.activities) / Decimal(satang), Decimal(satang))
                )
        if ratios and (median := median_low(ratios))[0] > _IMPLAUSIBLE_CUT:
            choice = self._interpreter.ask(choice, "amounts_too_small", text=format_fixed_baht(median[1]))
        else:
            choice = self._interpreter.decide(choice)
        return _SCALES.get(choice.value) or int(choice.value)

    def _check_total(self, name: str, records: Sequence[_Record]) -> None:
        """Check a column against its total row, if exactly one row can be the total of the table."""
        grand_totals = [row for row in self._totals if any(_GRAND_TOTAL.search(shown(value)) for value in row.values)]
        if (
            len(rows := grand_totals or self._totals) == 1
            and records
            and (grand_totals or rows[0].number > records[-1].row.number)
        ):
            self._check(name, rows[0], records, is_partial=False)

    def _check(self, name: str, total: Row, records: Sequence[_Record], *, is_partial: bool) -> None:
        if (stated := self._money(total, name)) is not None:
            row_sum = sum(self._money(record.row, name) or 0 for record in records)
            tolerance = sum(self._rounding(row, name) for row in (total, *(record.row for record in records)))
            check = Check(
                kind=CheckKind.MONEY,
                source=CellRef(self._table.sheet.name, total.number, self._columns[name].at),
                stated=to_baht(stated),
                read=to_baht(row_sum),
                tolerance=to_baht(tolerance),
                is_partial=is_partial,
            )
            self._interpreter.checks.append(check)

    def _rounding(self, row: Row, name: str) -> int:
        """Return the satang that are lost when millions are printed with the usual four decimals."""
        return 50 * SATANG_PER_BAHT if self._scales[name] == _SCALES["million"] and self._is_filled(row, name) else 0

    def _place(self, row: Row) -> Place:
        return Place(self._table.sheet.name, row.number)

    def _value(self, row: Row, name: str) -> Value:
        if name not in self._columns:
            return None
        index = self._columns[name].at
        value = row.values[index] if index < len(row.values) else None
        if value is None and (row.number, index) in self._merged and name in ("result", "remark", "supported", "money"):
            # An amount that is merged over several rows must not be read as empty, which means "as requested".
            return self._merged[row.number, index] if name in ("result", "remark") else "?"
        return value

    def _text(self, row: Row, name: str) -> str:
        text = unescape(tidy(shown(self._value(row, name))))
        return "" if name in ("activity", "remark") and not text.strip("-–") else text

    def _money(self, row: Row, name: str) -> int | None:
        return read_money(self._value(row, name), scale=self._scales[name])

    def _is_filled(self, row: Row, name: str) -> bool:
        value = self._value(row, name)
        return not says_nothing(value) and read_money(value) != 0


def _role(texts: Sequence[str]) -> RowRole:
    """Classify a row that names no submitted project."""
    if _TOTAL.match(texts[0]):
        return RowRole.TOTAL
    if is_note(texts) or all(map(declared_scale, texts)) or is_signature(texts, is_signed=False):
        return RowRole.NOTE
    is_section = outcome_in(texts[0]) and not any(map(outcome_in, texts[1:]))
    return RowRole.HEADING if is_section or len(texts) == 1 or _GROUP.match(texts[0]) else RowRole.DATA
