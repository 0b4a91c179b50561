"""Reads a progress sheet, which is an office's spreadsheet of projects with their spending and progress.

A plain project list is read as a progress sheet without figures. Its marks are the optional columns: code, rank,
screening result and flagship flag.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.typed_values.funding_sources import is_area_money
from saanphaen.workflows.imports.readers.budget_names import units_in_title
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.figures import unused_row
from saanphaen.workflows.imports.readers.findings import AMOUNT_DOUBTS, Code, ReaderFinding, RowLocation, quote_figures
from saanphaen.workflows.imports.readers.interpretation.account import Fate
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole
from saanphaen.workflows.imports.readers.kinds.budget.progress.extra_columns import (
    Marks,
    mark_columns,
    read_optional_columns,
)
from saanphaen.workflows.imports.readers.kinds.budget.progress.figures import COMPLETE
from saanphaen.workflows.imports.readers.kinds.budget.progress.headings import ACCOUNT, MARKS, TABLE_KIND, field_of
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine, latest_lines, newest_line
from saanphaen.workflows.imports.readers.kinds.budget.progress.rows import TableRows, is_summary
from saanphaen.workflows.imports.readers.kinds.projects.reader import ProjectLine, read_projects
from saanphaen.workflows.imports.readers.owners.selection import with_members
from saanphaen.workflows.imports.readers.pipeline.doubts import with_doubts
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret, question_finding, with_fewer_doubts
from saanphaen.workflows.imports.readers.pipeline.layouts import sheet_tables
from saanphaen.workflows.imports.readers.pipeline.repeated_sheets import (
    repeated_sheets,
    unless_included,
    without_sheets,
)
from saanphaen.workflows.imports.readers.sheets import OpenedFile, column_to_letters
from saanphaen.workflows.imports.readers.tables import table_below
from saanphaen.workflows.imports.readers.values.areas import AreaLookup

_SAMPLED_PLACES: Final = 200


def read_progress(
    content: bytes | OpenedFile, *, province: str, fiscal_year: int | None = None, choices: Choices | None = None
) -> Reading[ProgressLine]:
    """Read the rows of all periods, or raise `FileUnreadable`.

    If the file is for a year other than `fiscal_year` (C.E.), the reading includes a question about it.
    """

    def read(opened: OpenedFile, interpreter: Interpreter) -> Reading[ProgressLine]:
        lines: list[ProgressLine] = []
        findings: list[ReaderFinding] = []
        tables = [table for sheet in opened.sheets for table in sheet_tables(sheet, interpreter, TABLE_KIND)]
        table_of: dict[RowLocation, TableRows] = {}
        for table in tables:
            rows = TableRows(table, interpreter, findings, fiscal_year, is_only_table=len(tables) == 1)
            table_lines = rows.lines(province)
            lines += table_lines
            table_of |= {line.at: rows for line in table_lines}
            if (title_units := units_in_title(" ".join(table.title_texts)[:1000])) and province not in title_units:
                findings.append(
                    ReaderFinding(code=Code.OTHER_PROVINCE, kind="title", text=thai_area_name(min(title_units)))
                )
        if not lines:
            raise no_table("progress", ())
        skipped = repeated_sheets((line.at, (line.title, line.as_of, line.allotted, line.paid)) for line in lines)
        skipped = unless_included(skipped, interpreter.user_choices)
        lines = [line for line in lines if line.at.sheet not in skipped]
        summaries = {line.at: line.name for line in _summary_lines(lines) if not interpreter.chosen_role(line.at)}
        interpreter.roles.update(dict.fromkeys(summaries, RowRole.TOTAL))
        findings += [unused_row(place, [name]) for place, name in summaries.items()]
        lines = [line for line in lines if line.at not in summaries]
        findings = [*dict.fromkeys(without_sheets(findings, skipped)), *_find_anomalies(lines)]
        if newest := newest_line(lines, fiscal_year):
            interpreter.dates += table_of[newest.at].dates_of(newest)
        latest = latest_lines(lines)
        baht = to_baht(sum(line.allotted or 0 for line in latest))
        return Reading(lines, findings, baht, unreadable_amounts=sum(line.has_unreadable_budget for line in latest))

    return _with_province_question(interpret(content, choices, read, account=ACCOUNT), province, choices or {})


def read_year_list(
    opened: OpenedFile, *, province: str, members: Collection[str], fiscal_year: int, choices: Choices
) -> Reading[ProgressLine]:
    """Read a project list with its amounts for one fiscal year (C.E.), skipping projects that others fund."""
    choices = {key: value for key, value in choices.items() if value not in MARKS}  # `_read_marks` finds these columns.
    reading = read_projects(opened, province=province, members=members, choices=choices)
    marks, used_columns, interpretation = _read_marks(opened, reading.interpretation)
    findings = _without_settled_findings(reading.findings, used_columns, interpretation)
    lines: list[ProgressLine] = []
    has_years = any(any(project.money.values()) for project in reading.lines)
    for project in reading.lines:
        if not project.name or not is_area_money(project.source or ""):
            findings.append(unused_row(project.at, [project.source or "", project.name]))
        elif has_years and not any(project.money.values()):
            findings.append(unused_row(project.at, [project.name]))
        else:
            lines += _lines_of_project(project, marks, fiscal_year, has_years=has_years)
    if not has_years:  # The user has already chosen the year.
        questions = [question for question in interpretation.questions if question.reason != "no_budget_year"]
        interpretation = replace(interpretation, questions=questions)
    findings = _without_doubts_about_unused_rows(findings, lines)
    interpretation, findings = with_fewer_doubts(interpretation, findings, choices)
    return _with_province_question(Reading(lines, findings, interpretation=interpretation), province, choices)


def _with_province_question(reading: Reading[ProgressLine], unit: str, choices: Choices) -> Reading[ProgressLine]:
    """Ask whether the file is the right one, if its title or most of its places belong to another province."""
    findings = [*reading.findings, *_find_other_province(reading.lines, unit)]
    elsewhere = (finding for finding in findings if finding.code is Code.OTHER_PROVINCE)
    interpretation = with_doubts(reading.interpretation, elsewhere, choices)
    new_questions = interpretation.questions[len(reading.interpretation.questions) :]
    return replace(reading, findings=[*findings, *map(question_finding, new_questions)], interpretation=interpretation)


def _without_settled_findings(
    findings: Sequence[ReaderFinding], used_columns: Collection[tuple[str | None, str]], interpretation: Interpretation
) -> list[ReaderFinding]:
    """Drop what the project reader reports about the columns of marks, a missing year, or a withdrawn question."""
    asked = {question.choice.key for question in interpretation.questions}

    def is_settled(finding: ReaderFinding) -> bool:
        is_withdrawn = finding.code is Code.QUESTION and finding.field not in asked
        return is_withdrawn or finding.code is Code.NO_YEAR or (finding.sheet, finding.column) in used_columns

    return [finding for finding in findings if not is_settled(finding)]


def _lines_of_project(
    project: ProjectLine, marks: Mapping[RowLocation, Marks], fiscal_year: int, *, has_years: bool
) -> Iterator[ProgressLine]:
    """Yield a project, or its activities, with its marks. An activity may have a code and a result of its own."""
    funded_years = [year for year, amount in project.money.items() if amount] or [fiscal_year]
    line = ProgressLine(
        at=project.at,
        name=project.name[:1900],
        unit=project.unit or "",
        issue=project.issue or "",
        place=project.place or "",
        year=fiscal_year if fiscal_year in funded_years else funded_years[0],
        allotted=project.money.get(fiscal_year) if has_years else project.total,
    )
    if project.at in marks:
        line = replace(line, **marks[project.at])
    for part in _divide_into_activities(line, project, fiscal_year):
        own = replace(part, **marks[part.at]) if part.at in marks else part
        yield replace(part, code=own.code or part.code, result=own.result or part.result)


def _without_doubts_about_unused_rows(
    findings: Sequence[ReaderFinding], lines: Sequence[ProgressLine]
) -> list[ReaderFinding]:
    """Drop the doubts about amounts in rows that are not imported anyway."""
    reported = {finding.at for finding in findings if finding.code is Code.ROW_UNUSED}
    unused = reported.difference(line.at for line in lines)
    return [
        finding
        for finding in findings
        if finding.code not in AMOUNT_DOUBTS or unused.isdisjoint((finding.at, finding.other))
    ]


def _find_other_province(lines: Sequence[ProgressLine], unit: str) -> Iterator[ReaderFinding]:
    """Yield a finding if most locations lie in one province outside the unit. A long list is sampled evenly."""
    places = [line.place for line in lines if line.place]
    sample = places[:: len(places) // _SAMPLED_PLACES + 1]
    if other := AreaLookup(unit, with_members(unit) - {unit}).other_province(sample):
        yield ReaderFinding(code=Code.OTHER_PROVINCE, text=thai_area_name(other))


def _divide_into_activities(line: ProgressLine, project: ProjectLine, fiscal_year: int) -> list[ProgressLine]:
    """Return a row for each activity if they add up to the project's budget, or else one row that names them all."""
    parts = [
        replace(
            line,
            at=activity.at,
            activity=activity.name[:1900],
            place=activity.place or line.place,
            allotted=activity.money.get(fiscal_year) if any(activity.money.values()) else activity.total,
        )
        for activity in project.activities
    ]
    if len(parts) > 1 and sum(part.allotted or 0 for part in parts) == line.allotted:
        return parts
    return [replace(line, activity="; ".join(part.activity for part in parts)[:1900])]


def _read_marks(
    opened: OpenedFile, interpretation: Interpretation
) -> tuple[dict[RowLocation, Marks], set[tuple[str | None, str]], Interpretation]:
    """Return the marks of a project list's rows, their columns, and an interpretation that names those columns."""
    marks: dict[RowLocation, Marks] = {}
    sheets = {sheet.name: sheet for sheet in opened.sheets}
    used_columns = set()
    layouts = list(interpretation.tables)
    mark_choices: dict[str, InterpretationChoice] = {}
    for index, layout in enumerate(interpretation.tables):
        if not layout.header_rows:
            continue
        sheet = sheets[layout.sheet]
        top = layout.header_rows[0]
        # The four rows above the header are kept, because they may hold the table's title.
        sheet = replace(sheet, rows=[row for row in sheet.rows if top - 4 <= row.number <= layout.range.last_row])
        table = table_below(sheet, field_of, range(top, layout.header_rows[-1] + 1))
        user_columns = {
            column_index for column_index, choice in layout.columns.items() if choice.origin is ChoiceOrigin.USER
        }
        table = replace(table, columns=[column for column in table.columns if column.at not in user_columns])
        marks |= {RowLocation(sheet.name, row): row_marks for row, row_marks in read_optional_columns(table).items()}
        columns = dict(layout.columns)
        for name, column_index in mark_columns(table).items():
            used_columns.add((sheet.name, column_to_letters(column_index)))
            old = columns.get(column_index) or InterpretationChoice(
                aspect=Aspect.COLUMN, subject=column_to_letters(column_index), sheet=sheet.name, value=IGNORE
            )
            if old.value == IGNORE and column_index not in user_columns:
                columns[column_index] = mark_choices[old.key] = replace(old, value=name, origin=ChoiceOrigin.FILE)
        layouts[index] = replace(layout, columns=columns)
    choices = [mark_choices.get(choice.key, choice) for choice in interpretation.choices]
    account = [
        replace(column, choice=mark, fate=Fate.CODE, formula="")
        if (mark := mark_choices.get(column.choice.key))
        else column
        for column in interpretation.account
    ]
    questions = [question for question in interpretation.questions if question.choice.key not in mark_choices]
    return (
        marks,
        used_columns,
        replace(interpretation, tables=layouts, choices=choices, account=account, questions=questions),
    )


def _summary_lines(lines: Sequence[ProgressLine]) -> list[ProgressLine]:
    """Return the rows that repeat the projects' whole budget by category, issue or office, once or several times."""
    if not (summaries := [line for line in lines if is_summary(line)]):
        return []
    summaries_total = sum(line.allotted or 0 for line in latest_lines(summaries))
    projects_total = sum(line.allotted or 0 for line in latest_lines(lines)) - summaries_total
    return (
        summaries
        if projects_total and summaries_total in (projects_total, 2 * projects_total, 3 * projects_total)
        else []
    )


def _find_anomalies(lines: Sequence[ProgressLine]) -> Iterator[ReaderFinding]:
    """Yield findings for overspent, late and duplicate projects, and for figures that have decreased."""
    earlier: dict[tuple[int | None, str], ProgressLine] = {}
    for line in sorted(lines, key=lambda line: line.as_of or dt.date.min):
        paid = line.paid or 0
        if line.allotted is not None and paid > line.allotted:
            yield ReaderFinding(code=Code.OVERSPENT, at=line.at)
        is_past_its_end = line.as_of and line.expected_end and line.expected_end.last < line.as_of
        if is_past_its_end and line.progress != COMPLETE:
            yield ReaderFinding(code=Code.LATE, at=line.at)
        previous = earlier.get((line.year, line.identity))
        if previous and previous.as_of != line.as_of:
            yield from _find_decreases(previous, line)
        elif previous and paid >= 0:  # A negative payment corrects the earlier row, and does not duplicate it.
            yield _duplicate_finding(previous, line)
        earlier[line.year, line.identity] = line


def _find_decreases(previous: ProgressLine, line: ProgressLine) -> Iterator[ReaderFinding]:
    """Yield a finding for the spending and for the progress if it is lower than in a project's earlier row."""
    for name, old, new in (("paid", previous.paid, line.paid), ("progress", previous.progress, line.progress)):
        if old is not None and new is not None and new < old:
            yield ReaderFinding(code=Code.WENT_BACK, at=line.at, field=name)


def _duplicate_finding(first: ProgressLine, second: ProgressLine) -> ReaderFinding:
    amounts = (line.paid if line.allotted is None else line.allotted for line in (first, second))
    quote = quote_figures(second.title, map(to_baht, amounts))
    return ReaderFinding(code=Code.DUPLICATE, at=first.at, other=second.at, kind="project", quote=quote)
