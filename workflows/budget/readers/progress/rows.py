"""Reads the rows of one table, without its headings and subtotals."""

from __future__ import annotations

import datetime as dt
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Final

from workflows.budget.readers.budget.outline import Entry, Level, assign_roles, level_of, subtotal_checks
from workflows.budget.readers.budget.rows import BULLET, is_total
from workflows.budget.readers.progress import headings as fields
from workflows.budget.readers.progress import periods, split_rows
from workflows.budget.readers.progress.extra_columns import marks_of
from workflows.budget.readers.progress.figures import Figures
from workflows.budget.readers.progress.records import ProgressLine, added
from workflows.budget.readers.unit_codes import rows_of_other_units
from workflows.core.fiscal_years import FIRST_FISCAL_MONTH
from workflows.core.money import SATANG_PER_BAHT
from workflows.core.thai import canonical
from workflows.imports.readers.figures import NUMBER, OF_DISTRICT, OF_PROVINCE, PLACE, YEAR, Cells, Rows, unused_row
from workflows.imports.readers.findings import Code, Finding
from workflows.imports.readers.interpretation.choices import Aspect, CellRef
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import RowRole
from workflows.imports.readers.tables import Table
from workflows.imports.readers.values.amounts import says_nothing
from workflows.imports.readers.values.date_order import month_first_columns
from workflows.imports.readers.values.dates import ToldDate, month_of, read_cell
from workflows.imports.readers.values.office_headings import title_office
from workflows.imports.readers.values.years import read_year
from workflows.imports.readers.vocabulary.budget_names import category_of, units_named
from workflows.plans.content.project_reader.headings import group_of
from workflows.plans.content.project_reader.suggested_choices import Proposals

_FIGURES: Final = (*fields.MONEY, fields.PROGRESS)
_IDENTIFYING: Final = (
    "name",
    "activity",
    "unit",
    "category",
    "quarter",
    "month",
    NUMBER,
    YEAR,
    PLACE,
    OF_DISTRICT,
    OF_PROVINCE,
)
_DETAILS: Final = ("unit", "code", PLACE, OF_DISTRICT)
_OFFICE: Final = re.compile("สำนักงาน|สนง|ที่ทำการ|ที่ว่าการ|อำเภอ|แขวงทางหลวง|เทศบาล|องค์การ|อบ[จต]|ตำรวจภูธร")
_DERIVED: Final = re.compile(
    r"(?:คิดเป็น|ร้อยละ|%|(?:งบประมาณ|งบ|ยอด|เงิน)*คงเหลือ|เป้าหมาย(?:การ)?(?:ไตรมาส|เบิก|ใช้จ่าย|$)|[สูงต่ำ/]+กว่าเป้า).{0,30}"
)
_YEAR_SECTION: Final = re.compile(r"[\d. ]*(?:เงินกัน|งบ|ปีงบ)")
_REPORT_DATE: Final = re.compile("วัน|เวลา|time|date", re.IGNORECASE)
_NO_OBSTACLE: Final = re.compile("[- ]*(?:ไม่(?:มี|พบ)|none|no)(?:ปัญหา|และ|อุปสรรค|[-/. ])*", re.IGNORECASE)
_MAX_TEXT: Final = 1900


class TableRows:
    """One pass over a table. `wanted` is the fiscal year (C.E.) that the file is imported into, if any."""

    def __init__(self, table: Table, interpreter: Interpreter, findings: list[Finding], wanted: int | None) -> None:
        self._interpreter, self._findings, self._proposals = interpreter, findings, Proposals([table], interpreter)
        self._rows, self._marks = Rows(table.sheet, findings, interpreter), marks_of(table)
        self._columns = {name: table.of_field(name) for name in fields.TABLE_KIND.fields}
        months_at = [one.at for one in table.columns if one.field == "month" and not _REPORT_DATE.search(one.heading)]
        self._has_report_dates = not (months_at or self._columns["quarter"])
        if not self._has_report_dates:  # A stated period outranks the day on which a row was reported.
            self._columns["month"] = months_at
        self._numeric = [at for name in _FIGURES for at in self._columns[name]]
        self._width = max((one.at + 1 for one in table.columns), default=0)
        taken = [at for columns in self._columns.values() for at in columns]
        cells = self._rows.of(table, taken, [*self._numeric, *self._columns["code"]])
        if satang := [at for at in self._columns[fields.SATANG_PART] if at - 1 in self._numeric]:
            cells = [split_rows.with_satang(row, satang) for row in cells]
        self._obstacles = {one.at for one in table.columns if fields.OBSTACLES.search(one.heading)}
        self._cells = [self._proposals.corrected(row, self._numeric) for row in self._joined(cells)]
        self._figures = Figures(self._proposals, self._cells, self._rows.notes, findings)
        self._month_first = month_first_columns(
            table, [*self._columns["expected_end"], *self._columns["month"]], interpreter
        )
        years = set(filter(None, map(self._year_of, self._cells)))
        months = [one.last for row in self._cells if months_at and (one := self._month(row))]
        # GFMIS writes October to December with the fiscal year, and offices with the calendar year.
        years = years or {one.year for one in months if one.month < FIRST_FISCAL_MONTH}
        period = periods.table_period(self._proposals, self._figures.columns[fields.PAID], years, wanted)
        self._year, self._day, self._stated_month = period
        self._has_years = self._year in years

    def lines(self, province: str) -> list[ProgressLine]:
        """Return the rows of a province or cluster."""
        entries = [self._entry(cells) for cells in self._cells]
        self._flatten(entries)
        assign_roles(entries, self._proposals, max(self._figures.scales.values(), default=1))
        self._keep_figures_of_parents(entries)
        self._check_totals(entries)
        sheet = self._proposals.table.sheet.name or ""
        groups, lines = {"unit": _group(sheet).get("unit", "")}, []
        for entry in entries:
            cells = entry.cells
            if entry.role is RowRole.HEADING:
                groups.update(_group(entry.text))
            elif entry.role is RowRole.DATA:
                line, area = self._line(entry, groups), self._text(cells, OF_PROVINCE)
                if province.startswith("TH-") and province not in (units_named(area) or {province}):
                    self._findings.append(Finding(code=Code.OTHER_UNITS, text=area))
                    entry.role = RowRole.REJECTED
                elif line.title and len(cells.texts) > 1 and not self._is_split(cells):
                    lines.append(line)
                else:
                    self._findings.append(unused_row(cells.at, list(cells.texts.values())))
                    entry.role = RowRole.REJECTED
            self._interpreter.roles[cells.at] = entry.role or RowRole.DATA
        self._proposals.ask_about_cells(())
        return self._cumulative(self._in_sections(self._with_own_codes(lines, province)))

    def _with_own_codes(self, lines: list[ProgressLine], province: str) -> list[ProgressLine]:
        foreign = rows_of_other_units({line.at.row: line.code for line in lines}, province, self._proposals)
        for line in (line for line in lines if line.at.row in foreign):
            self._findings.append(unused_row(line.at, [line.title]))
            self._interpreter.roles[line.at] = RowRole.REJECTED
        return [line for line in lines if line.at.row not in foreign]

    def _joined(self, rows: Sequence[Cells]) -> Iterator[Cells]:
        """Yield the rows, with actual figures and instalments joined to their project."""
        columns = self._columns
        paid = {one.at: "สะสม" in one.heading for one in self._proposals.table.columns if one.field == fields.PAID}
        results = set(self._numeric) - set(columns[fields.ALLOTTED])
        names = [*columns["name"], *columns["activity"]]
        others = {*self._numeric, *columns["code"], *columns["mark"]} - set(paid)
        payments = split_rows.payment_rows(rows, names, paid, others)
        keys = [at for name in _IDENTIFYING for at in columns[name]]

        def continues(above: Cells, row: Cells) -> bool:
            is_detail = split_rows.is_actual(above, row) or split_rows.is_instalment(row, names, paid, others)
            is_detail = is_detail and len(row.texts) > 1
            if row.at.row in payments and not any(map(is_total, above.texts.values())):
                is_detail = is_detail or split_rows.is_same_project(above, row, keys)
            return is_detail and len(above.texts) > 1 and not self._proposals.chosen_role(row.at.row)

        answer = ""
        for group in split_rows.grouped(rows, continues):
            row, *parts = group
            if parts and split_rows.is_actual(row, parts[0]):
                self._marks[parts[0].at.row] = self._marks[row.at.row]
                row = split_rows.with_actual(row, parts.pop(0), results)
            if parts and split_rows.is_ambiguous(row, parts, paid):
                answer = answer or self._proposals.ask(
                    "payment_rows", Aspect.YEARLY_VALUE, "last" if all(paid.values()) else "sum",
                    CellRef(row.at.sheet, parts[0].at.row), subject="payment_rows", options=("sum", "last", "skip"),
                    text=str(parts[0].at.row),
                )  # fmt: skip
                row = row if answer == "skip" else split_rows.with_payments(row, parts, paid, add=answer == "sum")
            elif parts:
                row, agrees = split_rows.with_instalments(row, parts, paid)
                self._findings += [unused_row(one.at, list(one.texts.values())) for one in parts if not agrees]
            self._interpreter.roles.update({one.at: RowRole.NOTE for one in group if one.at != row.at})
            yield row

    def _in_sections(self, lines: list[ProgressLine]) -> list[ProgressLine]:
        """Apply the headings within a table that name another year, or a quarter for which the projects repeat."""
        by_row = {one.at: one for one in lines}
        year: int | None = None
        month: int | None = None
        repeats = 3 * len({one.identity for one in lines}) <= 2 * len(lines)
        for cells in self._cells:
            if line := by_row.get(cells.at):
                its_year = year or line.year
                day = periods.month_end(its_year, month) if its_year and month else line.as_of
                by_row[cells.at] = replace(line, year=its_year, as_of=day and min(day, line.as_of or day))
            elif _YEAR_SECTION.match(text := " ".join(cells.texts.values())) and not self._has_years:
                year = periods.named_year(text) or (year if category_of(text) else None)
            elif repeats and len(cells.texts) == 1:
                month = periods.quarter_month(text) or month
        return list(by_row.values())

    def _is_split(self, cells: Cells) -> bool:
        """Tell whether an amount without quotes was split at its commas, which shifts the cells after it."""
        is_long = self._proposals.table.sheet.delimiter == "," and max(cells.texts) >= self._width
        return is_long and any(re.fullmatch(r"\d{3}(?:\.\d\d)?", cells.texts.get(at + 1, "")) for at in self._numeric)

    def _text(self, cells: Cells, name: str) -> str:
        texts = (self._rows.text(cells, at, name) for at in self._columns[name])
        return " ".join(filter(None, texts))[:_MAX_TEXT]

    def _is_filled(self, cells: Cells, name: str) -> bool:
        return any(
            not says_nothing(cells.values.get(at)) or self._rows.is_merged(cells, at) for at in self._columns[name]
        )

    def _has_figures(self, cells: Cells) -> bool:
        columns = (at for at in self._numeric if at not in self._columns[fields.ALLOTTED])
        return not all(says_nothing(cells.values.get(at)) for at in columns)

    def _entry(self, cells: Cells) -> Entry:
        words = (at for at, text in cells.texts.items() if at not in self._numeric and any(map(str.isalpha, text)))
        first = self._rows.text(cells, next(words, -1), "name") or ""
        name, activity = self._text(cells, "name"), self._text(cells, "activity")
        text, code = activity or name or first, self._marks[cells.at.row]["code"]
        number = canonical(periods.plain_number(self._text(cells, NUMBER) or self._text(cells, "rank")))
        number = "" if any(map(str.isalpha, number)) else number
        if bullet := BULLET.match(text):
            number, text = number or canonical(bullet[1]), text[bullet.end() :]
        summed = fields.ALLOTTED if self._figures.columns[fields.ALLOTTED] else fields.PAID
        entry = Entry(
            cells=cells, text=text, amounts=self._amounts(cells, summed), number=number.rstrip("."),
            level=level_of(text), role=self._proposals.chosen_role(cells.at.row),
        )  # fmt: skip
        entry.other_amounts = [self._figures.amount(cells, fields.PAID)]
        entry.details = frozenset(one for one in _DETAILS if self._is_filled(cells, one))
        entry.may_be_subtotal = not self._text(cells, "mark")
        is_listed = bool(number or code) and bool(name or activity)
        if entry.role:
            return entry
        if not entry.may_be_subtotal:
            entry.role = RowRole.DATA
        elif not is_listed and _DERIVED.fullmatch(text):
            entry.role, entry.amounts = RowRole.NOTE, {}
        elif not is_listed and (is_total(text) or is_total(first) or (entry.amounts and not (text or code or number))):
            entry.role = RowRole.TOTAL
        elif len(cells.texts) == 1 and entry.level is not Level.PROJECT and _group(text):
            entry.role, entry.level = RowRole.HEADING, Level.PROGRAMME
        elif not is_listed and entry.level is Level.ITEM and _OFFICE.match(text) and not self._text(cells, "unit"):
            entry.level = Level.PROJECT  # It is an office's subtotal if the rows below add up to it.
            entry.indent = (0, -1)
        elif activity and self._columns["name"]:
            entry.role, entry.indent = RowRole.DATA, (0 if name else 1, 0)
        elif not entry.amounts and (self._has_figures(cells) or (not number and len(cells.texts) > 1)):
            entry.role = RowRole.DATA
        return entry

    def _amounts(self, cells: Cells, name: str) -> dict[int, int]:
        amount = self._figures.amount(cells, name)
        return {} if amount is None else {one.at: amount for one in self._figures.columns[name][-1:]}

    def _flatten(self, entries: Sequence[Entry]) -> None:
        """In a flat list only some names begin with โครงการ. Such a row is no heading if the next one looks alike."""
        shared = [at for name in ("code", "unit") for at in self._columns[name]]
        levels = {entry: entry.level for entry in entries}
        for below, entry in pairwise(reversed(entries)):
            is_alike = any(at in entry.cells.texts and at in below.cells.texts for at in shared)
            is_flat = below.level is Level.ITEM and levels[below] in (Level.ITEM, entry.level)
            if is_alike and is_flat and entry.level in (Level.PROJECT, Level.ACTIVITY):
                entry.level = Level.ITEM if entry.style[:2] == below.style[:2] else entry.level

    def _keep_figures_of_parents(self, entries: Sequence[Entry]) -> None:
        """A project that states its spending only once counts as a whole, and its activities are left out."""
        for one in entries:
            is_project = one.role is RowRole.HEADING and one.children and not _group(one.text)
            is_alone = not any(part.children or self._has_figures(part.cells) for part in one.children)
            if is_project and is_alone and self._amounts(one.cells, fields.PAID):
                one.role = RowRole.DATA
                for part in one.children:
                    part.role, part.amounts = RowRole.NOTE, {}

    def _check_totals(self, entries: Sequence[Entry]) -> None:
        scale = max(self._figures.scales.values(), default=1)
        rounding = scale * SATANG_PER_BAHT // 200 if scale > 1 else 0
        totals = [one for one in entries if one.role is not RowRole.NOTE]
        for rows in (totals, self._payments(totals)):
            whole = sum(one.amount for one in rows if one.role is RowRole.DATA)
            for entry, check in subtotal_checks(rows, rounding, 0):
                self._interpreter.checks.append(replace(check, is_partial=check.read * SATANG_PER_BAHT != whole))
                if not check.agrees:
                    computed, difference = (
                        int(check.read * SATANG_PER_BAHT),
                        int((check.stated - check.read) * SATANG_PER_BAHT),
                    )
                    self._findings.append(
                        Finding(code=Code.TOTAL_MISMATCH, at=entry.cells.at, computed=computed, difference=difference)
                    )

    def _payments(self, entries: Sequence[Entry]) -> list[Entry]:
        """Return the rows with their payments as amounts. A heading keeps its own only if its parts state any."""
        below: Counter[Entry | None] = Counter()
        rows = []
        for entry in reversed(entries):
            amounts = self._amounts(entry.cells, fields.PAID)
            if entry.role is RowRole.HEADING and not (below[entry] and self._figures.columns[fields.ALLOTTED]):
                amounts = {}
            rows.append(replace(entry, amounts=amounts, below=below[entry]))
            below[entry.parent] += sum(amounts.values()) if amounts else below[entry]
        return rows[::-1]

    def _line(self, entry: Entry, groups: dict[str, str]) -> ProgressLine:
        cells, figures = entry.cells, self._figures
        above = _project_of(entry)
        is_part = above and (above.level is Level.PROJECT or above.number or entry.indent[0])
        project = above if above and is_part else entry
        name, activity = project.text, "" if project is entry else entry.text
        if not self._text(cells, "name") and not self._text(cells, "activity"):
            name = ""
        elif project is entry and self._columns["name"] and self._text(cells, "activity"):
            name, activity = self._text(cells, "name") or groups.get("name") or name, entry.text
        groups["name"] = name
        own, its = self._marks[cells.at.row], self._marks[project.cells.at.row]
        texts = {
            one: self._text(cells, one) or self._text(project.cells, one) or groups.get(one, "")
            for one in ("unit", "issue", "category", PLACE, OF_DISTRICT)
        }
        note, remark, obstacles = self._notes(cells) or self._notes(project.cells) or ("", "", None)
        figures.report_unreadable(cells)
        money = {one: figures.amount(cells, one) for one in fields.MONEY}
        is_standby = bool(money[fields.STANDBY]) and not money[fields.ALLOTTED]
        if figures.columns[fields.PAID] and (money[fields.PAID] or 0) > (money[fields.ALLOTTED] or 0) > 0:
            self._proposals.offer_correction(cells, figures.columns[fields.PAID][-1].at)
        year = (self._has_years and self._year_of(cells)) or self._year
        progress = figures.progress(cells)
        return ProgressLine(
            at=cells.at, name=name, activity=activity, code=own["code"] or its["code"], mark=self._text(cells, "mark"),
            unit=texts["unit"], issue=texts["issue"], note=note, category=texts["category"] or entry.category,
            place=texts[OF_DISTRICT] or texts[PLACE], year=year, as_of=self._as_of(cells, year),
            obstacles=obstacles, remark=remark, month=self._stated_month,
            allotted=money[fields.STANDBY if is_standby else fields.ALLOTTED],
            committed=money[fields.ORDERS if figures.columns[fields.ORDERS] else fields.COMMITTED],
            includes_paid=figures.includes_paid, paid=added(money[fields.PAID], money[fields.ON_BEHALF]),
            progress=figures.progress(project.cells) if progress is None else progress,
            expected_end=self._end(cells) or self._end(project.cells), rank=its["rank"], flagship=its["flagship"],
            result="Y2" if is_standby else own["result"] or its["result"], dashes=figures.dashes(cells),
        )  # fmt: skip

    def _notes(self, cells: Cells) -> tuple[str, str, str | None] | None:
        """Return all of a row's notes, its remarks and its obstacles, unless it has none of them."""
        texts = {at: text for at in self._columns["note"] if (text := self._rows.text(cells, at, "note"))}
        denied = {at for at in self._obstacles if _NO_OBSTACLE.fullmatch(cells.texts.get(at, ""))}
        note, remark, obstacles = (
            " ".join(text for at, text in texts.items() if at in columns)[:_MAX_TEXT]
            for columns in (set(texts), texts.keys() - self._obstacles, self._obstacles - denied)
        )
        return (note, remark, obstacles or ("" if denied else None)) if note or denied else None

    def _year_of(self, cells: Cells) -> int | None:
        return read_year(re.sub(r"(?<=^2)[,. ]|[.,]00?$", "", periods.plain_number(self._text(cells, YEAR))))

    def _month(self, cells: Cells) -> ToldDate | None:
        told = (read_cell(cells.values.get(at), month_first=at in self._month_first) for at in self._columns["month"])
        return next(told, None)

    def _as_of(self, cells: Cells, year: int | None) -> dt.date | None:
        told, name, quarter = self._month(cells), self._text(cells, "month"), self._text(cells, "quarter")
        if told and self._has_report_dates:
            return min(told.last, self._day or told.last)
        month = told.last.month if told else name and month_of(name)
        month = month or periods.quarter_month(f"Q {periods.plain_number(quarter)}")
        for field, text, value in (
            ("quarter", quarter, month),
            ("month", name, month),
            (YEAR, self._text(cells, YEAR), year),
        ):
            if text and not value:
                self._findings.append(Finding(code=Code.UNREADABLE, at=cells.at, field=field, text=text[:80]))
        return periods.month_end(year, month) if year and month else told.last if told else self._day

    def _end(self, cells: Cells) -> ToldDate | None:
        """Of several dates, an expected one takes precedence over that of the contract."""
        columns = [one for one in self._proposals.table.columns if one.at in self._columns["expected_end"]]
        for at in (one.at for one in sorted(columns, key=lambda one: "คาด" not in one.heading)):
            if told := read_cell(cells.values.get(at), month_first=at in self._month_first):
                return told
            if at in cells.values and (text := self._rows.text(cells, at, "expected_end")):
                self._findings.append(Finding(code=Code.UNREADABLE, at=cells.at, field="expected_end", text=text[:80]))
        return None

    def _cumulative(self, lines: list[ProgressLine]) -> list[ProgressLine]:
        """Add up a table with a row for each month, if the user says that its payments are monthly."""
        if not self._columns["month"] or len({one.identity for one in lines}) == len(lines):
            return lines
        cell = self._proposals.table.heading_cell(self._columns["month"][0])
        if (
            self._proposals.ask("monthly_payments", Aspect.YEARLY_VALUE, "last", cell, options=("last", "sum"))
            == "last"
        ):
            return lines
        sums: dict[tuple[int | None, str], ProgressLine] = {}
        for line in sorted(lines, key=lambda one: one.as_of or dt.date.min):
            before = sums.get((line.year, line.identity), replace(line, paid=None))
            paid, allotted = added(before.paid, line.paid), line.allotted or before.allotted
            sums[line.year, line.identity] = replace(line, paid=paid, allotted=allotted)
        return list(sums.values())


def is_summary(line: ProgressLine) -> bool:
    """Tell whether a line is named after an expense category, an issue or an office."""
    return not (line.code or line.mark) and bool(category_of(line.name) or _group(line.name))


def _project_of(entry: Entry) -> Entry | None:
    """Return the outermost heading that may be a row's project. A subtotal of projects is none."""
    chain = [one for one in _parents(entry) if one.level >= Level.PROJECT and not _group(one.text)]
    for at, heading in enumerate(chain):
        if not (heading.last_part and any(one.level is Level.PROJECT for one in (*chain[at + 1 :], entry))):
            return heading
    return None


def _parents(entry: Entry) -> Iterator[Entry]:
    """Yield the headings above a row, outermost first, without expense categories."""
    if above := entry.parent:
        yield from _parents(above)
        if above.role is RowRole.HEADING and not category_of(above.text):
            yield above


def _group(text: str) -> dict[str, str]:
    """Return the issue or office that a heading names."""
    if found := group_of(text):
        return {found[0]: found[1]}
    return {"unit": title_office(text) or text} if _OFFICE.match(text) else {}
