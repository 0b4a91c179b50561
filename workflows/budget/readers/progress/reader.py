"""Reads a progress sheet, or a plain project list as if it were one without figures."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Final

from workflows.budget.readers.progress.extra_columns import Marks, mark_columns, marks_of
from workflows.budget.readers.progress.figures import COMPLETE
from workflows.budget.readers.progress.headings import MARKS, TABLE_KIND, field_of
from workflows.budget.readers.progress.records import ProgressLine, latest
from workflows.budget.readers.progress.rows import TableRows, is_summary
from workflows.core.money import to_baht
from workflows.imports.readers.columns import IGNORE
from workflows.imports.readers.errors import no_table
from workflows.imports.readers.figures import unused_row
from workflows.imports.readers.findings import Code, Finding, Place
from workflows.imports.readers.interpretation.choices import Aspect, Choice, Choices, Origin
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import Interpretation, RowRole
from workflows.imports.readers.pipeline.driver import Reading, interpret
from workflows.imports.readers.pipeline.layouts import sheet_tables
from workflows.imports.readers.pipeline.repeated_sheets import repeated_sheets, without_sheets
from workflows.imports.readers.sheets import Opened, letters
from workflows.imports.readers.tables import table_below
from workflows.imports.readers.values.areas import full_name
from workflows.imports.readers.vocabulary.budget_names import units_in_title
from workflows.plans.content.project_reader.reader import read_projects

_OTHER_SOURCE: Final = re.compile("กระทรวง|กรม|อปท|อบจ|อบต|เทศบาล|ท้องถิ่น|เอกชน")


def read_progress(
    content: bytes | Opened, *, province: str, fiscal_year: int | None = None, choices: Choices | None = None
) -> Reading[ProgressLine]:
    """Read the rows of all periods, or raise `FileUnreadable`. Another year than `fiscal_year` (C.E.) is a question."""

    def read(opened: Opened, interpreter: Interpreter) -> Reading[ProgressLine]:
        lines: list[ProgressLine] = []
        findings: list[Finding] = []
        for table in (one for sheet in opened.sheets for one in sheet_tables(sheet, interpreter, TABLE_KIND)):
            lines += TableRows(table, interpreter, findings, fiscal_year).lines(province)
            if (named := units_in_title(" ".join(table.above)[:1000])) and province not in named:
                findings.append(Finding(code=Code.OTHER_PROVINCE, kind="title", text=full_name(min(named))))
        if not lines:
            raise no_table("progress", [one for one in findings if one.code is Code.OTHER_UNITS][:1])
        skipped = repeated_sheets((one.at, (one.title, one.as_of, one.allotted, one.paid)) for one in lines)
        lines = [one for one in lines if one.at.sheet not in skipped]
        summaries = {one.at: one.name for one in _summaries(lines) if not interpreter.chosen_role(one.at)}
        interpreter.roles.update(dict.fromkeys(summaries, RowRole.TOTAL))
        findings += [unused_row(at, [name]) for at, name in summaries.items()]
        lines = [one for one in lines if one.at not in summaries]
        findings = [*dict.fromkeys(without_sheets(findings, skipped)), *_oddities(lines)]
        return Reading(lines, findings, to_baht(sum(one.allotted or 0 for one in latest(lines))))

    return interpret(content, choices, read)


def read_year_list(
    opened: Opened, *, province: str, members: Collection[str], fiscal_year: int, choices: Choices
) -> Reading[ProgressLine]:
    """Read a project list with its money of one fiscal year (C.E.), without the projects that others pay for."""
    choices = {key: value for key, value in choices.items() if value not in MARKS}  # `_marks` finds these columns.
    found = read_projects(opened, province=province, members=members, choices=choices)
    marks, used, interpretation = _marks(opened, found.interpretation)
    findings = [one for one in found.findings if (one.sheet, one.column) not in used and one.code is not Code.NO_YEAR]
    lines, has_years = [], any(any(one.money.values()) for one in found.lines)
    for one in found.lines:
        if not one.name or _OTHER_SOURCE.search(one.source or ""):
            findings.append(unused_row(one.at, [one.source or "", one.name]))
        elif has_years and not any(one.money.values()):
            findings.append(unused_row(one.at, [one.name]))
        else:
            years = [year for year, amount in one.money.items() if amount] or [fiscal_year]
            line = ProgressLine(
                at=one.at, name=one.name[:1900], unit=one.unit or "", issue=one.issue or "", place=one.place or "",
                year=fiscal_year if fiscal_year in years else years[0],
                allotted=one.money.get(fiscal_year) if has_years else one.total,
            )  # fmt: skip
            lines.append(replace(line, **marks[one.at]) if one.at in marks else line)
    return Reading(lines, findings, interpretation=interpretation)


def _marks(
    opened: Opened, interpretation: Interpretation
) -> tuple[dict[Place, Marks], set[tuple[str | None, str]], Interpretation]:
    """Return the marks of a project list's rows, their columns, and an interpretation that names those columns."""
    marks: dict[Place, Marks] = {}
    sheets, used = {one.name: one for one in opened.sheets}, set()
    layouts = list(interpretation.tables)
    named: dict[str, Choice] = {}
    for index, layout in enumerate(interpretation.tables):
        if not layout.header_rows:
            continue
        sheet, top = sheets[layout.sheet], layout.header_rows[0]
        sheet = replace(sheet, rows=[row for row in sheet.rows if top - 4 <= row.number <= layout.range.last_row])
        table = table_below(sheet, field_of, range(top, layout.header_rows[-1] + 1))
        taken = {at for at, one in layout.columns.items() if one.origin is Origin.USER}
        table = replace(table, columns=[one for one in table.columns if one.at not in taken])
        marks |= {Place(sheet.name, row): one for row, one in marks_of(table).items()}
        columns = dict(layout.columns)
        for name, at in mark_columns(table).items():
            used.add((sheet.name, letters(at)))
            old = columns.get(at) or Choice(aspect=Aspect.COLUMN, subject=letters(at), sheet=sheet.name, value=IGNORE)
            if old.value == IGNORE and at not in taken:
                columns[at] = named[old.key] = replace(old, value=name, origin=Origin.FILE)
        layouts[index] = replace(layout, columns=columns)
    choices = [named.get(one.key, one) for one in interpretation.choices]
    return marks, used, replace(interpretation, tables=layouts, choices=choices)


def _summaries(lines: Sequence[ProgressLine]) -> list[ProgressLine]:
    """Return the rows that repeat the projects' whole budget by category, issue or office, once or several times."""
    if not (found := [one for one in lines if is_summary(one)]):
        return []
    repeated = sum(one.allotted or 0 for one in latest(found))
    whole = sum(one.allotted or 0 for one in latest(lines)) - repeated
    return found if whole and repeated in (whole, 2 * whole, 3 * whole) else []


def _oddities(lines: Sequence[ProgressLine]) -> Iterator[Finding]:
    earlier: dict[tuple[int | None, str], ProgressLine] = {}
    for line in sorted(lines, key=lambda one: one.as_of or dt.date.min):
        if line.allotted is not None and (line.paid or 0) > line.allotted:
            yield Finding(code=Code.OVERSPENT, at=line.at)
        if line.as_of and line.expected_end and line.expected_end.last < line.as_of and line.progress != COMPLETE:
            yield Finding(code=Code.LATE, at=line.at)
        before = earlier.get((line.year, line.identity))
        if before and before.as_of != line.as_of:
            for name in ("paid", "progress"):
                old, new = getattr(before, name), getattr(line, name)
                if None not in (old, new) and new < old:
                    yield Finding(code=Code.WENT_BACK, at=line.at, field=name)
        elif before and (line.paid or 0) >= 0:
            yield Finding(code=Code.DUPLICATE, at=before.at, other=line.at, kind="project")
        earlier[line.year, line.identity] = line
